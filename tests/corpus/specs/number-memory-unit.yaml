apiVersion: lepton.dev/v1
kind: Task
name: t
run: {command: [/bin/true]}
resources: {memory: 40}
