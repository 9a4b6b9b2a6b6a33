/** Runs a command from a cached bundle: `node bundled.js FILE [ARGUMENT …]`. */
import { runCompiled } from './compiled.js'

// The command finds its arguments in their usual place.
process.argv.splice(1, 1)
await runCompiled(process.argv[1] ?? '')
