# shellcheck shell=bash
# Installs Kubernetes, etcd and Helm for infra/lab/kubernetes.sh into the user's cache, by micromamba.

kubernetes_packages=(kubernetes-{server,node,client}"=1.34.3" etcd=3.4.16 kubernetes-helm=4.2.0)

# Prints the folder of the tools, or fails. The lock keeps two runs from installing at once.
kubernetes_tools() (
  command -v micromamba >/dev/null || exit 1
  cache=${XDG_CACHE_HOME:-$HOME/.cache}/lepton-tests
  sum=$(sha256sum <<<"${kubernetes_packages[*]}") && mkdir -p "$cache" || exit 1
  folder=$cache/kubernetes-${sum:0:12}
  exec 9>"$folder.lock" && flock 9 || exit 1
  if [ ! -e "$folder/.installed" ]; then
    echo "Installing Kubernetes, etcd and Helm into $folder." >&2
    rm -rf "$folder"
    if ! micromamba create -y -q -p "$folder" --override-channels -c conda-forge "${kubernetes_packages[@]}" \
      >"$folder.log" 2>&1 </dev/null; then
      tail -n 3 "$folder.log" >&2
      exit 1
    fi
    mkdir "$folder/path" || exit 1
    for program in etcd helm kubectl kubelet kube-{apiserver,controller-manager,scheduler,proxy}; do
      ln -s "../bin/$program" "$folder/path/" || exit 1
    done
    : >"$folder/.installed" || exit 1
  fi
  echo "$folder"
)
