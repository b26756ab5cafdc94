#!/usr/bin/env bash
# Runs a test program, and ends it when no test has finished for LIMIT seconds. The program's output must go to LOG,
# with "[FINISHED]" in a line for each test. While more threads want to run than there are cores, a second counts for
# only its share, so a busy machine extends the limit.
#   bash infra/testing/watchdog.sh LIMIT LOG COMMAND...
set -u
limit=$1 log=$2 interval=10

# The watch runs beside the program, which takes over this process.
watch_progress() {
  local cores finished=0 count load stalled_ms=0
  cores=$(nproc)
  while ((stalled_ms < limit * 1000)); do
    sleep "$interval"
    kill -0 $$ 2>/dev/null || return
    count=$(grep -acF '[FINISHED]' "$log")
    load=$(head -n 1 /proc/loadavg)
    load=${load%%.*}
    stalled_ms=$((count != finished ? 0 : stalled_ms + interval * 1000 * cores / (load > cores ? load : cores)))
    finished=$count
  done
  echo "No test has finished for $limit seconds, so the project is ended."
  kill -TERM $$
  sleep 30
  kill -KILL -- -$$ 2>/dev/null
}

watch_progress &
exec "${@:3}"
