# shellcheck shell=bash
# Installs Kubernetes, etcd and Helm for infra/lab/kubernetes.sh into the user's cache, by micromamba.

# Prints the folder of the tools, or fails.
kubernetes_tools() {
  cached_tools kubernetes "Kubernetes, etcd and Helm" \
    "etcd helm kubectl kubelet kube-apiserver kube-controller-manager kube-scheduler kube-proxy" \
    conda_create kubernetes-{server,node,client}"=1.34.3" etcd=3.4.16 kubernetes-helm=4.2.0
}
