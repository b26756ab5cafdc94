# A risk score within 200 ms. A request without an answer after 50 ms goes to a second replica too.
apiVersion: lepton.dev/v1
kind: Service
name: scorer
files: .
run: [python3, scorer.py]
resources: {cpus: 0.1, memory: 64MiB}
replicas: {min: 2, max: 8, target: 2}
ready: /health
paths: [/]
requests: {deadline: 200ms, idempotent: true, hedgeAfter: 50ms}
