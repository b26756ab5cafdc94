# Work that may lose its machine at any moment: it saves how far it is, and resumes from there.
apiVersion: lepton.dev/v1
kind: Task
name: resume
resources: {cpus: 0.5, memory: 64MiB}
checkpoint: 10s
retry: {max: 5, on: [nodeLost, leaseExpired, exitNonZero]}
run:
  script: |
    step=$(cat "$CHECKPOINT_DIR/step" 2>/dev/null || echo 0)
    echo "begins at step $step"
    while [ "$step" -lt 20 ]; do
      step=$((step + 1))
      echo "$step" > "$CHECKPOINT_DIR/new" && mv "$CHECKPOINT_DIR/new" "$CHECKPOINT_DIR/step"
    done
