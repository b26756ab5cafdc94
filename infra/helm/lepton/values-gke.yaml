# GKE Standard. These values follow Google's documents, and were not tried there.
# infra/docs/operate/kubernetes-clouds.md says what the cluster needs.

region:
  storage:
    # The silo waits for this disk at each commit, so it is an SSD.
    className: premium-rwo
  service:
    # With type LoadBalancer, the address is private.
    annotations: {networking.gke.io/load-balancer-type: Internal}

agent:
  # Container-Optimized OS mounts /var with noexec. Programs can run below /var/lib/toolbox, which outlives a reboot.
  stateFolder: /var/lib/toolbox/lepton
