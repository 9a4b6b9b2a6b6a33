#!/bin/sh
# Installs packages if any are missing. To detect that, we compare against pnpm's copy
# of the lockfile and our own list of what was installed.
cd "$(dirname "$0")/.." || exit 1

# Check this first: on an older Node, everything else fails with a stack trace.
version=$(node --version 2>/dev/null) || version=none
number=${version#v}
minor=${number#*.}
number=$((${number%%.*} * 1000 + ${minor%%.*}))
if [ "$number" -lt 20019 ]; then
  echo "Node 20.19 or later is needed (found: $version). Install one from nodejs.org." >&2
  exit 1
fi
if [ "$number" -ge 21000 ] && [ "$number" -lt 22002 ]; then
  echo "Node $version has no CRC-32. Install 22.2 or later from nodejs.org." >&2
  exit 1
fi

# Tests symlink node_modules from another checkout. Leave those packages alone.
[ -L node_modules ] && exit 0

# ls fails when a pattern has no match, which is fine here.
packages() {
  LC_ALL=C ls node_modules node_modules/@* node_modules/.pnpm/*/node_modules \
    ./*/node_modules ./*/node_modules/@* 2>/dev/null || :
}
cmp -s pnpm-lock.yaml node_modules/.pnpm/lock.yaml &&
  packages | cmp -s - node_modules/.packages && exit 0
if [ "$number" -ge 22002 ] && [ "$number" -lt 22012 ]; then
  echo "Node $version works, though some of the tools ask for 22.12 or later." >&2
fi
echo 'Installing the packages that the lockfile names (once) …' >&2
# `npm install` knows neither the workspace nor the lockfile, so replace what it installed.
[ -f node_modules/.package-lock.json ] && rm -rf node_modules
# --ignore-scripts skips building the package, which a clone doesn't need. Without the last
# option, pnpm would prompt before replacing packages and block other installs.
npx --yes --package=pnpm@10.34.10 -- pnpm install --frozen-lockfile --ignore-scripts \
  --reporter=append-only --config.confirm-modules-purge=false >&2 || exit
packages >node_modules/.packages
# Without a lockfile of its own, a later `npm install` reads pnpm's symlinks and crashes.
[ -f package-lock.json ] || echo '{"lockfileVersion":3,"packages":{"":{}}}' >package-lock.json
