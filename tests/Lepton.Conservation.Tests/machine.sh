#!/usr/bin/env bash
# The first process of a machine, in a PID namespace of its own. It obeys the lines of its stdin. When that ends, so
# does every process of the machine.
#   machine.sh LOG AGENT...
[ $$ = 1 ] || exit 2
exec >>"$1" 2>&1
shift
while read -r order; do
  case $order in
    start) "$@" </dev/null & agent=$! ;;
    kill) kill -KILL "$agent"; wait "$agent" ;;
    freeze) kill -STOP -1 ;;
    thaw) kill -CONT -1 ;;
  esac
done
kill -KILL -1
wait
