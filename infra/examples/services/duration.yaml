# The best model of the duration example, in every region. Each replica knows the past tasks of its own region.
apiVersion: lepton.dev/v1
kind: Service
name: duration
files: .                         # the sample's program, its data and best.zip
run: exec dotnet Lepton.Sample.dll serve --model best.zip --input "data/$LEPTON_REGION.csv.gz" --port "$PORT"
resources: {cpus: 0.5, memory: 512MiB}
placement: {regions: [us-east, eu-west, ap-south]}
replicas: {min: 1, max: 2, target: 4}
ready: /health
paths: [/predict, /health]
requests: {idempotent: true}
