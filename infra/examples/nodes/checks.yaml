# For the agent's --checks. Keep the checks whose programs the node has.
# dcgmi fails unless the GPUs are in persistence mode, so enable nvidia-persistenced.
dcgm-quick:
  command: [dcgmi, diag, --run, "1", -i, "{index}"]
  when: [beforeGang]
dcgm-medium:
  command: [dcgmi, diag, --run, "2", -i, "{index}"]
  when: [join, repair, afterFailure]
  timeout: 12m
nccl:
  command: [env, "CUDA_VISIBLE_DEVICES={uuid}", /opt/nccl-tests/build/all_reduce_perf,
            -b, "8", -e, 128M, -f, "2", -g, "{count}"]
  when: [join, repair]
  timeout: 2m
gpud:
  # Fails if the gpud daemon does not answer, or names the components that it finds unhealthy.
  command:
    - sh
    - -c
    - |
      curl -fsSk --noproxy localhost https://localhost:15132/v1/states |
        jq -n '[input[] | select(any(.states[]?; .health == "Unhealthy")).component]
          | if length > 0 then "unhealthy: \(join(", "))" | halt_error(1) else empty end'
  timeout: 10s
