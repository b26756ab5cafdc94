apiVersion: lepton.dev/v1
kind: Gang
name: dcp
gang: {size: 2}
files: .
resources: {cpus: 1, memory: 2GiB}
run:
  command: [torchrun, with_dcp.py]
checkpoint: {folder: out}
