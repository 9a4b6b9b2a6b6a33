#!/bin/sh
# Installs missing packages, then runs a program. Exercises and puzzles from earlier
# releases call this; new code should use run.cjs, which needs no shell.
sh scripts/install.sh || exit
case $1 in
  *.ts) exec node --import tsx "$@" ;;
  *) exec "$@" ;;
esac
