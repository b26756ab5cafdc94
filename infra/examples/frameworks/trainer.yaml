apiVersion: lepton.dev/v1
kind: Gang
name: trainer
gang: {size: 2}
files: .
resources: {cpus: 1, memory: 2GiB}
run:
  command: [torchrun, with_trainer.py]
  env: {ACCELERATE_TORCH_DEVICE: cpu}    # Trainer needs this to resume on several CPUs.
checkpoint: {folder: out}
