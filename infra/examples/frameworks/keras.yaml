apiVersion: lepton.dev/v1
kind: Task
name: keras
files: .
resources: {cpus: 1, memory: 2GiB}
run:
  command: [python, with_keras.py]
checkpoint: {folder: out}
