/** Installs Debian packages on machines where apt needs no password. */
import { execa } from 'execa'

const INSTALL = `
  apt-get update -qq
  for names; do
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \\
      -o DPkg::Lock::Timeout=600 $names && exit
  done`

/**
 * Prints the notice and installs packages, if apt is available. This changes the system,
 * so it happens only in CI or with RAFT_APT=1.
 *
 * @param alternatives space-separated package lists; the first that installs wins.
 */
export async function installWithApt(
  notice: string,
  choices: readonly string[],
): Promise<void> {
  if (process.env.CI !== 'true' && process.env.RAFT_APT !== '1') return
  if (!(await succeeds('apt-get', '--version'))) return
  const isRoot = process.getuid?.() === 0
  if (!isRoot && !(await succeeds('sudo', '-n', 'true'))) return
  process.stderr.write(`${notice}\n`)
  const shell = isRoot ? ['sh'] : ['sudo', '-n', 'sh']
  await succeeds(...shell, '-c', INSTALL, 'apt', ...choices)
}

/** Whether a command exists and succeeds. */
export async function succeeds(...[command = '', ...args]: string[]): Promise<boolean> {
  const { failed } = await execa(command, args, { reject: false })
  return !failed
}
