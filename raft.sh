#!/usr/bin/env bash
# Runs a server or sends it a request: ./raft.sh PART COMMAND …. See ./raft.sh part4 --help.
root=$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")") || exit
part=${1:-}
usage="usage: ./raft.sh PART COMMAND …, where PART is part4 or later, or your own
       code, like exercises/part4 (see ./raft.sh part4 --help)"
if [[ $part == --help || $part == -h ]]; then
  echo "$usage"
  exit
fi
if [[ $part != *[/.]* && ! -f $root/$part/src/operation/main.ts ]]; then
  echo "$usage" >&2
  exit 2
fi
. "$root/scripts/require-node.sh"
run=$root/scripts/run.cjs
launcher=("$run" "$root/tools/bin/start.js")
if [[ $part == *[/.]* ]]; then part=$(node "$run" tools/bin/find-program.js "$part") || exit; fi
if [[ $part == */* ]]; then launcher+=(--learner "$part"); fi
# Under load, a request lives for about 50 ms. A larger young generation lets its objects
# die before they are promoted to the old generation, which costs more to collect.
exec node --max-semi-space-size=64 "${launcher[@]}" "$root/$part/src/operation/main.ts" "${@:2}"
