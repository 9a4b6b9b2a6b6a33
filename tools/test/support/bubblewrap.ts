import { execaSync } from 'execa'

const PROBE = 'bwrap --unshare-all --ro-bind / / --proc /proc true && command -v bwrap'

/** Its path. Empty if it is missing, or if this machine blocks it. */
export const BUBBLEWRAP = execaSync('sh', ['-c', PROBE], { reject: false }).stdout
