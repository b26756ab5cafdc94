# One short training that takes any GPU.
apiVersion: lepton.dev/v1
kind: Task
name: train
files: .
resources: {gpus: 1, cpus: 0.2, memory: 64MiB}
estimate: {steps: 100}
run: {command: [sh, train.sh, "100"]}
