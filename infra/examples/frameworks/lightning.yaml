apiVersion: lepton.dev/v1
kind: Gang
name: lightning
gang: {size: 2}
files: .
resources: {cpus: 1, memory: 2GiB}
run:
  command: [python, with_lightning.py]
checkpoint: {folder: out}
