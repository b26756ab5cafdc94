# Two long trainings that keep checkpoints.
apiVersion: lepton.dev/v1
kind: TaskArray
name: long
array: {count: 2}
checkpoint: {every: 1s}
files: .
resources: {gpus: 1, cpus: 0.2, memory: 64MiB}
estimate: {steps: 20000}
run: {command: [sh, train.sh, "20000"]}
