#!/usr/bin/env bash
# Runs a server or sends it a request: ./raft.sh PART COMMAND …. See ./raft.sh part4 --help.
root=$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")") || exit
. "$root/scripts/require-node.sh"
# Under load, a request lives for about 50 ms. A larger young generation lets its objects
# die before they are promoted to the old generation, which costs more to collect.
exec node --max-semi-space-size=64 "$root/scripts/raft.cjs" "$@"
