apiVersion: lepton.dev/v1
kind: Task
name: ultralytics
files: .
resources: {cpus: 1, memory: 2GiB}
run:
  command: [python, with_ultralytics.py]
  env: {YOLO_OFFLINE: "true", YOLO_AUTOINSTALL: "false", YOLO_CONFIG_DIR: .}
checkpoint:
  folder: runs
  resumeArgs: resume model=${newest:last.pt}
progressPattern: '^ +(?<step>\d+)/(?<total>\d+) '
