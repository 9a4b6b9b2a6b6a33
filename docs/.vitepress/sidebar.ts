/** The site's table of contents. A test checks that the README has the same groups. */

interface Page {
  readonly text: string
  readonly link: string
}

interface Group {
  readonly text: string
  /** The navigation bar links to the first page. */
  readonly items: [Page, ...Page[]]
}

/** In reading order. */
export const CHAPTERS: Page[] = [
  { text: 'Part 0: Consensus and Raft', link: '/part0' },
  { text: 'Part 1: Leader election', link: '/part1' },
  { text: 'Part 2: Log replication', link: '/part2' },
  { text: 'Part 3: Persistence', link: '/part3' },
  { text: 'Part 4: A key/value service', link: '/part4' },
  { text: 'Part 5: Sessions and reads', link: '/part5' },
  { text: 'Part 6: Snapshots', link: '/part6' },
  { text: 'Part 7: Membership changes', link: '/part7' },
  { text: 'Your own state machine', link: '/own-machine' },
  { text: 'Extend it', link: '/extend' },
  { text: 'Raft in production', link: '/production' },
]

/** One group for each kind of reader. */
export const GUIDES: Group[] = [
  {
    text: 'Learning Raft',
    items: [
      { text: 'Setup', link: '/setup' },
      { text: 'Algorithm summary', link: '/algorithm' },
      { text: 'Glossary', link: '/glossary' },
      { text: 'Playground', link: '/playground' },
      { text: 'Problems', link: '/problems' },
      { text: 'Puzzles', link: '/puzzles' },
      { text: 'The Go original', link: '/go' },
    ],
  },
  {
    text: 'Writing or breaking Raft',
    items: [
      { text: 'Exercises', link: '/exercises' },
      { text: 'Projects', link: '/projects' },
      { text: 'Debugging', link: '/debugging' },
      { text: 'Writing a test', link: '/harness' },
      { text: 'Simulation testing', link: '/exploring' },
      { text: 'Model checking', link: '/model-checking' },
      { text: 'The bug gallery', link: '/gallery' },
      { text: 'Invariants', link: '/invariants' },
      { text: 'Storage and transport', link: '/storage' },
    ],
  },
  {
    text: 'Teaching a class',
    items: [{ text: 'Planning and marking', link: '/teaching' }],
  },
  {
    text: 'Checking another system',
    items: [
      { text: 'Cluster logs', link: '/cluster-logs' },
      { text: 'Log format', link: '/log-format' },
      { text: 'Checking histories', link: '/histories' },
      { text: 'The npm package', link: '/package' },
    ],
  },
  {
    text: 'Running this Raft',
    items: [
      { text: 'Running a cluster', link: '/running' },
      { text: 'Deployment recipes', link: '/source/deploy-README-md' },
      { text: 'Membership', link: '/membership' },
      { text: 'Detecting lost data', link: '/start-up' },
      { text: 'Security', link: '/security' },
      { text: 'Replica reference', link: '/replica' },
      { text: 'HTTP API', link: '/http' },
      { text: 'CLI', link: '/cli' },
      { text: 'Benchmarks', link: '/measured' },
      { text: 'Compatibility', link: '/compatibility' },
      { text: 'Changelog', link: '/source/CHANGELOG-md' },
    ],
  },
  {
    text: 'Contributing',
    items: [
      { text: 'How to contribute', link: '/source/CONTRIBUTING-md' },
      { text: 'Architecture', link: '/architecture' },
    ],
  },
]
