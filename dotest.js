// `node dotest` is ./dotest.sh for any shell, including cmd.exe and PowerShell.
import launch from './scripts/run.cjs'

launch('tools/bin/dotest.js', process.argv.slice(2))
