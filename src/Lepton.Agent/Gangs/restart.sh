# shellcheck shell=sh
# Runs a command until it succeeds, or has failed too often in a row. The first argument is the number of restarts.
# A run of five minutes renews that number. When the attempt is stopped, SIGTERM ends this shell at once.
lepton_most=$1 lepton_used=0 lepton_all=0
shift
while :; do
  lepton_began=$(date +%s) lepton_run=$LEPTON_ATTEMPT_ID/$lepton_all
  (LEPTON_MEMBER_RUN=$lepton_run LEPTON_RESTART_COUNT=$lepton_all exec "$@") && exit
  lepton_code=$?
  [ $(($(date +%s) - lepton_began)) -lt 300 ] || lepton_used=0
  [ "$lepton_used" -lt "$lepton_most" ] || exit $lepton_code

  # The processes that the program has left behind may hold its GPUs and its port.
  grep -lsF "LEPTON_MEMBER_RUN=$lepton_run" /proc/[0-9]*/environ |
    while IFS=/ read -r _ _ lepton_pid _; do kill -KILL "$lepton_pid" 2>/dev/null; done
  lepton_used=$((lepton_used + 1)) lepton_all=$((lepton_all + 1))
  echo "lepton: exit code $lepton_code. This member restarts alone: $lepton_used of $lepton_most in a row." >&2
  echo "restarts $lepton_all" >>"$LEPTON_METRICS_FILE"
  sleep $((lepton_used < 6 ? 1 << (lepton_used - 1) : 30))
done
