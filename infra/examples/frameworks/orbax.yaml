apiVersion: lepton.dev/v1
kind: Gang
name: orbax
gang: {size: 2}
files: .
resources: {cpus: 1, memory: 2GiB}
run:
  command: [python, with_orbax.py]
checkpoint: {folder: out, shared: true}    # The first member renames the folder that all have written to.
progressPattern: 'step (?<step>\d+) of (?<total>\d+)'
