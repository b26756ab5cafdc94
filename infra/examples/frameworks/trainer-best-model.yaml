apiVersion: lepton.dev/v1
kind: Gang
name: trainer-best-model
gang: {size: 2}
files: .
resources: {cpus: 1, memory: 2GiB}
run:
  command: [torchrun, with_trainer.py, --load_best_model_at_end]
  env: {ACCELERATE_TORCH_DEVICE: cpu}      # Trainer needs this to resume on several CPUs.
checkpoint: {folder: out, shared: true}    # All members load the best model, which the first has saved.
