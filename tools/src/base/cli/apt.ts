/** Installs Debian packages on machines where apt needs no password. */
import { execa } from 'execa'

const INSTALL_SCRIPT = `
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
  alternatives: readonly string[],
): Promise<void> {
  if (process.env.CI !== 'true' && process.env.RAFT_APT !== '1') return
  if (!(await commandSucceeds('apt-get', '--version'))) return
  const isRoot = process.getuid?.() === 0
  if (!isRoot && !(await commandSucceeds('sudo', '-n', 'true'))) return
  process.stderr.write(`${notice}\n`)
  const shell = isRoot ? ['sh'] : ['sudo', '-n', 'sh']
  await commandSucceeds(...shell, '-c', INSTALL_SCRIPT, 'apt', ...alternatives)
}

/** Whether a command exists and succeeds. */
export async function commandSucceeds(
  ...[command = '', ...args]: string[]
): Promise<boolean> {
  const { failed } = await execa(command, args, { reject: false })
  return !failed
}
