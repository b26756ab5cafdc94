# A learner and three samplers learn to balance a pole on a cart. The nodes need a python with PyTorch.
apiVersion: lepton.dev/v1
kind: Gang
name: balance
gang:
  endsWith: learner
  roles:
    - name: learner
      run: {command: [python, learner.py]}
      resources: {memory: 2GiB}
    - name: sampler
      count: 3
      restartAlone: true
      run: {command: [python, sampler.py]}
files: .
resources: {cpus: 0.5, memory: 1GiB}
checkpoint: {folder: out}
