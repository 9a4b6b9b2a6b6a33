#!/usr/bin/env bash
# Runs a test of a part, shows what its servers say, and opens the timeline: see --help.
root=$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")") || exit
. "$root/scripts/require-node.sh"
exec node "$root/scripts/run.cjs" tools/bin/dotest.js "$@"
