#!/bin/sh
# Pretends to train for $1 steps: 50 a second on an H100, and 20 on any other GPU.
case $LEPTON_DEVICE_MODELS in *H100*) pause=0.2 ;; *) pause=0.5 ;; esac
saved=$LEPTON_CHECKPOINT_DIR/step
step=$(cat "$saved" 2>/dev/null || echo 0)
echo "starts at step $step on $LEPTON_DEVICE_MODELS"
echo "total_steps $1" >>"$LEPTON_METRICS_FILE"
trap 'echo "$step" >"$saved"; exit 0' TERM
while [ "$step" -lt "$1" ]; do
  sleep $pause
  step=$((step + 10))
  echo "loss $((100000 / step)) $step" >>"$LEPTON_METRICS_FILE"
  [ $((step % 100)) -ne 10 ] || echo "$step" >"$saved"
done
