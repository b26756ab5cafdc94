apiVersion: lepton.dev/v1
kind: Gang
name: tensorflow
gang: {size: 2}
files: .
resources: {cpus: 1, memory: 2GiB}
run:
  command: [python, with_tensorflow.py]
checkpoint: {folder: out}
