apiVersion: lepton.dev/v1
kind: Gang
name: tf-parameter-server
gang:
  endsWith: chief
  roles:
    - {name: chief}
    - {name: worker, count: 2}
    - {name: ps}
files: .
resources: {cpus: 0.5, memory: 2GiB}
run:
  command: [python, with_parameter_server.py]
