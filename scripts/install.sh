#!/bin/sh
# Installs missing packages, if there are any: pnpm saves a copy of the lockfile beside
# the packages that it installed, and this script saves a list of them.
cd "$(dirname "$0")/.." || exit 1

# Checked first: on an older version, other programs would end in a stack trace.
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

# A copy that only links to another's packages, as in tests, must not change them.
[ -L node_modules ] && exit 0

# ls fails if one of the patterns has no match, which is no failure here.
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
