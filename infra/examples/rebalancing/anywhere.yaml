# Four trainings that may run in any region, first choice us-east. Each counts steps and saves them.
apiVersion: lepton.dev/v1
kind: TaskArray
name: anywhere
array: {count: 4}
resources: {cpus: 0.2, accelerators: H100}
checkpoint: {every: 10s}
estimate: {runtime: 2h}
placement: {regions: [us-east, eu-west, ap-south], ordered: true}
run:
  script: |
    saved=$LEPTON_CHECKPOINT_DIR/step
    step=$(cat "$saved" 2>/dev/null || echo 0)
    echo "resumes from step $step in $LEPTON_REGION"
    trap 'echo "$step" >"$saved"; exit 0' TERM
    while true; do step=$((step + 1)); echo "$step" >"$saved"; sleep 1; done
