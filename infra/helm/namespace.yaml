# Agents and tasks use the node's folders, which only a privileged namespace allows.
# See infra/docs/operate/kubernetes-install.md.
apiVersion: v1
kind: Namespace
metadata:
  name: lepton
  labels:
    pod-security.kubernetes.io/enforce: privileged
