/**
 * The type of `ADDED` in kv.ts. Types are erased before the code runs, so a server checks
 * a request against a shape, and the compiler checks the shape against the type.
 */
export type Shapes<Operation extends { readonly op: string }> = {
  readonly [Each in Operation as Each['op']]?: Fields<Omit<Each, 'op'>>
}

type Fields<T> = { readonly [Name in keyof T]-?: Shape<T[Name]> }

/** For example 'number', 'string or null', 'condition?', ['string'] or { key: 'string' }. */
type Shape<T> =
  | `${TypeName<T>}${null extends T ? ' or null' : ''}${undefined extends T ? '?' : ''}`
  | (null extends T ? never : undefined extends T ? never : Nested<T>)
  | ((value: unknown) => value is T)

type TypeName<T> =
  | (string extends T ? 'string' : never)
  | (number extends T ? 'number' : never)
  | (boolean extends T ? 'boolean' : never)
  | (AnyCondition extends T ? 'condition' : never)

type AnyCondition =
  { version: number } | { absent: true } | { not: never } | { anyOf: [] }

type Nested<T> = T extends readonly (infer Item)[]
  ? Item[] extends T
    ? readonly [Shape<Item>]
    : never
  : T extends object
    ? Fields<T>
    : never
