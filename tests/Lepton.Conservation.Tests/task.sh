#!/bin/sh
# The program of every task. It copies files from the plain folder into its own folders, notes there what it has done,
# waits until the test unlocks GATE, and exits with FIRST in its first run and with LATER in the others.
#   task.sh FOLDER GATE FIRST LATER
task=$1/${LEPTON_INDEX:-0} run=1 files=first code=$3 stopped=
trap 'stopped=yes' TERM
while [ -e "$task/began.$run" ]; do run=$((run + 1)) files=later code=$4; done
echo "$LEPTON_TASK_ID $LEPTON_ATTEMPT $LEPTON_REGION/$LEPTON_NODE $files" >"$task/began.$run"
echo "This is run $run of $task."

copy() { [ ! -d "$1" ] || cp -dR --preserve=mode --remove-destination "$1/." "$2"; }
copy "$LEPTON_OUTPUTS_TRAIN" "$task/given.$run" && [ -n "$LEPTON_OUTPUTS_TRAIN" ] && : >"$task/read.$run"
if ! { copy "$task/$files/work" . && copy "$task/$files/out" "$LEPTON_OUTPUT_DIR" &&
  copy "$task/$files/checkpoint" "$CHECKPOINT_DIR"; }; then
  # The disk is full. A plain disk would hold what has been written so far.
  mkdir "$task/part.$run"
  copy . "$task/part.$run/work"
  copy "$LEPTON_OUTPUT_DIR" "$task/part.$run/out"
  copy "$CHECKPOINT_DIR" "$task/part.$run/checkpoint"
  stopped=yes
fi
: >"$task/wrote.$run"

if [ -z "$stopped" ] && [ -e "$2" ]; then
  flock --shared "$2" true &
  wait
fi
[ -z "$stopped" ] || exit 1
exit "$code"
