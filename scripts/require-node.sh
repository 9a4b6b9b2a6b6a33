# Sourced by the shell scripts, for the one check that run.cjs cannot make.
if ! command -v node >/dev/null; then
  echo 'Node 20.19+ or 22.12+ is needed (found: none). Install one from nodejs.org.' >&2
  exit 1
fi
