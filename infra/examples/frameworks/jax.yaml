apiVersion: lepton.dev/v1
kind: Gang
name: jax
gang: {size: 2}
files: .
resources: {cpus: 1, memory: 2GiB}
run:
  command: [python, with_jax.py]
