/** Validates the options of a public function, whose caller may not use TypeScript. */
import { z } from 'zod'

export const callback = z.custom<(...args: unknown[]) => unknown>(
  (value) => typeof value === 'function',
  'expected a function',
)

/** @throws TypeError, which names the option. */
export function parseOptions<T>(schema: z.ZodType<T>, options: unknown): T {
  const parsed = schema.safeParse(options)
  if (parsed.success) return parsed.data
  const [issue] = parsed.error.issues
  throw new TypeError(`\`${issue?.path.join('.') || 'options'}\`: ${issue?.message}`)
}
