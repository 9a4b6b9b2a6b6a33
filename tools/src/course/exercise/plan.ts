import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { UsageError } from '../../base/cli/exit.ts'
import { listParts } from '../../base/parts/find.ts'

/** Defines a part's exercise: its stages, in the order you would build them. */
const PLAN_FILE = 'exercise.json'

/** A common bug in a method. */
const knownBugSchema = z.strictObject({
  /** A regular expression for the failing test's name or message. */
  when: z.string(),
  /** The hint, phrased to follow the method's name and a colon. */
  says: z.string(),
  /** These override the method's own heading and reason. */
  chapter: z.string().optional(),
  reason: z.string().optional(),
})

/** `src/raft.ts#ConsensusModule.requestVote`, as an excerpt names it. */
const symbolName = z.string().regex(/^src\/[\w./-]+#\S+$/)

const symbolSchema = z.strictObject({
  symbol: symbolName,
  /** Sections of the paper or the thesis. */
  sections: z.string(),
  /** A requirement that the method's doc comment doesn't state. */
  rule: z.string().optional(),
  /**
   * Lines that are provided because the part doesn't teach them. They run from the line
   * that starts with `from` to the one that starts with `to`, or to the end.
   */
  given: z.strictObject({ from: z.string(), to: z.string().optional() }).optional(),
  /**
   * The methods that our solution splits this one into. They count as part of it, so an
   * exercise leaves them out, and the student may structure the code in any way.
   */
  helpers: z.array(z.string()).optional(),
  /** The chapter heading that explains the method, if it isn't the stage's. */
  chapter: z.string().optional(),
  /** Why Raft requires this behavior, in two sentences. */
  reason: z.string().optional(),
  mistakes: z.array(knownBugSchema).optional(),
})

/** A chapter section that teaches what some of the tests check. */
const topicSchema = z.strictObject({
  /** A regular expression for the failing test's name. */
  when: z.string(),
  chapter: z.string(),
  sections: z.string(),
})

const stageSchema = z.strictObject({
  /** The ability that the cluster gains with this stage. */
  title: z.string(),
  write: z.array(symbolSchema),
  /** The paper sections to review when the stage fails. */
  read: z.string(),
  /** The chapter heading to review. */
  chapter: z.string(),
  /**
   * What to review instead, if the stage's methods serve several topics. The first match
   * wins. A method or known bug with its own `chapter` keeps it.
   */
  topics: z.array(topicSchema).optional(),
  /**
   * Test names. The last stage omits this, and gets the remaining tests in `files` that
   * are not tagged `slow`.
   */
  tests: z.array(z.string()).optional(),
})

const planSchema = z.strictObject({
  /** The lesson of the exercise, in one sentence. */
  teaches: z.string(),
  /** The tests, relative to the part. None of them waits in real time. */
  files: z.array(z.string()),
  /** More test files. Of these, only the tests that a stage lists are graded. */
  pickFrom: z.array(z.string()).optional(),
  /**
   * Why methods from earlier exercises must change in this part, for their TODO. A method
   * is named like `Sessions.expire`, and a class stands for all of its methods.
   */
  updates: z
    .array(
      z.strictObject({
        methods: z.array(z.string()),
        why: z.string(),
        /** What to review if no requirement matches a failure of these methods. */
        read: topicSchema.omit({ when: true }).optional(),
        /** A regular expression for its names in our code, if a method has several. */
        code: z.string().optional(),
      }),
    )
    .optional(),
  /** The updates that teach nothing new. We offer one command that gives them all. */
  plumbing: z.array(symbolName).optional(),
  /** The methods in which this part only rewords a log message. They get no TODO. */
  logWording: z.array(symbolName).optional(),
  /** Fields that keep their type in this part, but not their meaning. */
  changedFields: z
    .array(
      z.strictObject({
        symbol: symbolName,
        /** A regular expression for the code after the name, in the uses to check. */
        followedBy: z.string(),
        /** Short, since it goes on one line above each use. */
        why: z.string(),
      }),
    )
    .optional(),
  /**
   * Bugs that any method can have, from this part on. They outrank a method's own, so
   * `when` should match an assertion that no other bug fails.
   */
  mistakes: z
    .array(knownBugSchema.required().extend({ sections: z.string() }))
    .optional(),
  /**
   * What to review for a failed test or invariant when no known bug matches, from
   * this part on. A student may meet a requirement in any method, so that is a poor guide.
   */
  requirements: z
    .array(topicSchema.extend({ reason: z.string().optional() }))
    .optional(),
  stages: z.array(stageSchema),
})

export type KnownBug = z.infer<typeof knownBugSchema>
export type SymbolToWrite = z.infer<typeof symbolSchema>
export type Stage = z.infer<typeof stageSchema>
export type ExercisePlan = z.infer<typeof planSchema>

/** The parts that have an exercise, in order. */
export function partsWithExercise(root: string): string[] {
  return listParts(root).filter((part) => existsSync(join(root, part, PLAN_FILE)))
}

/** @throws UsageError if the part has no exercise, or its plan is invalid. */
export function readPlan(root: string, part: string): ExercisePlan {
  const parts = partsWithExercise(root)
  if (!parts.includes(part)) {
    throw new UsageError(
      `there is no exercise for ${part}; choose from ${parts.join(', ')}`,
    )
  }
  const file = join(root, part, PLAN_FILE)
  const { data, error } = planSchema.safeParse(JSON.parse(readFileSync(file, 'utf8')))
  if (data) return data
  throw new UsageError(`${part}/${PLAN_FILE}: ${z.prettifyError(error)}`)
}

/** The plans of a part and of the earlier ones, latest first. */
export function plansUpTo(
  root: string,
  part: string,
): { readonly part: string; readonly plan: ExercisePlan }[] {
  const parts = partsWithExercise(root)
  return parts
    .slice(0, parts.indexOf(part) + 1)
    .toReversed()
    .map((each) => ({ part: each, plan: readPlan(root, each) }))
}

/** The methods that a plan assigns, in the order of its stages. */
export function methodsOf({ stages }: ExercisePlan): SymbolToWrite[] {
  return stages.flatMap(({ write }) => write)
}

/** The methods that a part's exercise and the earlier ones assign. */
export function methodsUpTo(root: string, part: string): SymbolToWrite[] {
  return plansUpTo(root, part).flatMap(({ plan }) => methodsOf(plan))
}

/** Why a declaration like `Sessions.expire` changes in the plan's part. */
export function updatesFor(
  { updates = [] }: ExercisePlan,
  name: string,
): NonNullable<ExercisePlan['updates']> {
  return updates.filter(({ methods }) =>
    methods.some((each) => `${name}.`.startsWith(`${each}.`)),
  )
}

/** The symbols of a method's `helpers`. */
export function helperSymbols({ symbol, helpers = [] }: SymbolToWrite): string[] {
  return helpers.map((name) => symbol.slice(0, -shortName(symbol).length) + name)
}

/** Maps each helper in a part's code to the method that it's part of, as symbols. */
export function helperOwners(root: string, part: string): Map<string, string> {
  return new Map(
    methodsUpTo(root, part).flatMap((method) =>
      helperSymbols(method).map((each) => [each, method.symbol]),
    ),
  )
}

/** Splits a symbol into its file, relative to the part, and its name. */
export function parseSymbol(symbol: string): {
  readonly file: string
  readonly name: string
} {
  // Only the first '#' separates them: the name of a #private member has one too.
  const [file = '', ...name] = symbol.split('#')
  return { file, name: name.join('#') }
}

/** A symbol's name without its file and class. */
export function shortName(symbol: string): string {
  const { name } = parseSymbol(symbol)
  return name.slice(name.lastIndexOf('.') + 1)
}
