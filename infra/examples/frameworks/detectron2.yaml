apiVersion: lepton.dev/v1
kind: Task
name: detectron2
files: .
resources: {cpus: 1, memory: 2GiB}
run:
  command: [python, with_detectron2.py, --resume]
checkpoint: {folder: output}
progressPattern: 'iter: (?<step>\d+)'
estimate: {steps: 400}
