apiVersion: lepton.dev/v1
kind: Gang
name: mpi
gang: {size: 2, mpi: true}
files: .
resources: {cpus: 1, memory: 1GiB}
run:
  command: [mpirun, python, with_mpi.py]
