# A chat server with OpenAI's API. The nodes need llama-server on their PATH.
apiVersion: lepton.dev/v1
kind: Service
name: chat
files: .                         # model.gguf; keep a model of more than 1 GiB on the nodes
run: [llama-server, --model, model.gguf, --port, "${port}", --parallel, "4", --chat-template, chatml, --offline]
resources: {cpus: 1, memory: 1GiB}
replicas: {min: 1, max: 4, target: 3}
ready: /health
paths: [/v1/chat/completions, /v1/completions, /v1/models]
requests: {limit: 4, route: prefix}
