# Two short trainings at once, so that each GPU model is measured.
apiVersion: lepton.dev/v1
kind: TaskArray
name: train
array: {count: 2}
files: .
resources: {gpus: 1, cpus: 0.2, memory: 64MiB}
estimate: {steps: 100}
run: {command: [sh, train.sh, "100"]}
