#!/bin/sh
# Installs packages if any are missing.
cd "$(dirname "$0")/.." || exit 1
. scripts/require-node.sh
exec node scripts/run.cjs
