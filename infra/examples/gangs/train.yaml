apiVersion: lepton.dev/v1
kind: Gang
name: train
gang: {size: 2}                           # two machines with eight GPUs each, or one with sixteen
files: .
resources: {accelerators: H100:8, cpus: 32, memory: 256GiB}
run:
  command: [torchrun, train_torch.py]     # finds the other members and its GPUs by itself
checkpoint: {every: 10m}
preemption: {graceSeconds: 60}            # time to save when it has to stop
outputs: [model.pt]                       # written by the first member
