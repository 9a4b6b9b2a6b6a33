import { plansUpTo } from './plan.ts'

/**
 * Sorts failed tests so that the likeliest cause comes first. Later rules build on earlier
 * ones, so that is the order of the exercises, after the stages that assign a suspect.
 *
 * @param suspects methods, named as in a plan.
 */
export function sortByRelevance<Test extends { readonly name: string }>(
  tests: readonly Test[],
  { root, part }: { readonly root: string; readonly part: string },
  suspects: readonly string[] = [],
): Test[] {
  const stages = plansUpTo(root, part)
    .toReversed()
    .flatMap(({ plan }) => plan.stages)
  const suspectStages = stages.filter(({ write }) =>
    write.some(({ symbol }) => suspects.includes(symbol)),
  )
  const order = [...suspectStages, ...stages].flatMap(({ tests = [] }) => tests)
  const rank = ({ name }: Test) =>
    order.includes(name) ? order.indexOf(name) : order.length
  return tests.toSorted((a, b) => rank(a) - rank(b))
}
