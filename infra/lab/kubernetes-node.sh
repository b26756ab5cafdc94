#!/usr/bin/env bash
# The first process in the namespaces that kubernetes.sh makes: sets up the node, and starts the parts of Kubernetes.
set -eu
[ $$ = 1 ] || { echo "This would change the machine. Run kubernetes.sh instead." >&2; exit 2; }
lab=$1 address=$2 pods=$3 services=$4 cpus=$5
cd "$lab"
export KUBECONFIG=$lab/kubeconfig HOME=$lab/home
# /proc is still the machine's, and so tells the pid by which others enter the lab.
read -r pid _ </proc/self/stat
echo "$pid" >pid

await() {
  local end=$((SECONDS + 300)) file
  until "$@" >/dev/null 2>&1; do
    for file in pids/*; do [ -e "/proc/$(<"$file")" ] || { echo "${file#*/} has ended." >&2; exit 1; }; done
    [ "$SECONDS" -lt "$end" ] || { echo "This did not work within 5 minutes: $*" >&2; exit 1; }
    sleep 0.2
  done
}

# cover FILE TEXT: within the lab, the file has this text.
cover() {
  local copy
  copy=$(mktemp -p /run)
  echo "$2" >"$copy"
  chmod 644 "$copy"
  mount --bind "$copy" "$1"
}

mount_file_systems() {
  local folder controllers
  mount -t proc proc /proc
  for folder in /run /var/lib /var/log; do mount -t tmpfs -o mode=755 tmpfs "$folder"; done
  umount --recursive --lazy /sys/fs/cgroup
  mount -t tmpfs tmpfs /sys/fs/cgroup
  while read -r controllers; do
    mkdir "/sys/fs/cgroup/$controllers"
    mount -t cgroup -o "$controllers" cgroup "/sys/fs/cgroup/$controllers"
  done < <(cut -d/ -f5 cgroups)
  # These settings have no namespace, and a kubelet changes them unless they have the values that it wants.
  cover /proc/sys/vm/overcommit_memory 1
  cover /proc/sys/vm/panic_on_oom 0
  cover /proc/sys/kernel/panic 10
  cover /proc/sys/kernel/panic_on_oops 1
  cover /proc/sys/kernel/keys/root_maxkeys 1000000
  cover /proc/sys/kernel/keys/root_maxbytes 25000000
  mount --make-rshared /
}

# The node's address is that of the bridge to which its pods are connected.
make_network() {
  local resolver
  hostname n1
  ip link set lo up
  ip link add pods address 02:00:00:00:00:01 type bridge
  ip address add "$address/${pods#*/}" dev pods
  ip link set pods up
  ip route add "$services" dev pods
  mkdir cni /run/names
  # Programs on the node find Services too. The file may be a link into /run, which is empty here.
  resolver=$(realpath -m /etc/resolv.conf)
  [[ $resolver != /run/* ]] || install -D /dev/null "$resolver"
  cover "$resolver" "nameserver $address"$'\nsearch cluster.local'
  cat >cni/pods.conflist <<END
{"cniVersion": "1.0.0", "name": "pods", "plugins": [{
  "type": "bridge", "bridge": "pods", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "$pods", "gateway": "$address"}}]}
END
}

# localhost/busybox:1 is for tests, and is also the sandbox of every pod.
make_busybox_image() {
  local name
  mkdir -p image/root/{bin,etc,tmp}
  chmod 1777 image/root/tmp
  cp "$(command -v busybox)" image/root/bin
  for name in $(busybox --list); do [ -e "image/root/bin/$name" ] || ln -s busybox "image/root/bin/$name"; done
  tar -cf image/layer.tar -C image/root .
  cat >image/config.json <<END
{"os": "linux", "architecture": "$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')",
 "config": {"Env": ["PATH=/bin"], "Cmd": ["sleep", "inf"]},
 "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum image/layer.tar | cut -d' ' -f1)"]}}
END
  echo '[{"RepoTags": ["localhost/busybox:1"], "Config": "config.json", "Layers": ["layer.tar"]}]' >image/manifest.json
  tar -cf busybox.tar -C image manifest.json config.json layer.tar
}

write_credentials() (
  umask 077
  token=$(openssl rand -hex 24)
  openssl ecparam -name prime256v1 -genkey -noout -out accounts.key
  new=(openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 30)
  "${new[@]}" -subj /CN=lab -keyout authority.key -out authority.crt
  "${new[@]}" -subj /CN=apiserver -keyout apiserver.key -out apiserver.crt -CA authority.crt -CAkey authority.key \
    -addext basicConstraints=CA:FALSE \
    -addext "subjectAltName=IP:127.0.0.1,IP:$address,IP:${services%.*}.1,DNS:kubernetes.default.svc"
  echo "$token,admin,admin,system:masters" >tokens.csv
  cat >kubeconfig <<END
apiVersion: v1
kind: Config
current-context: lab
contexts: [{name: lab, context: {cluster: lab, user: admin}}]
clusters:
  - name: lab
    cluster: {server: "https://127.0.0.1:6443", certificate-authority: "$lab/authority.crt"}
users: [{name: admin, user: {token: "$token"}}]
END
)

write_settings() {
  # A root without CAP_SYS_RESOURCE can neither lower an OOM score nor raise a limit.
  cat >containerd.toml <<END
version = 2
root = "$lab/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "localhost/busybox:1"
  disable_apparmor = true
  restrict_oom_score_adj = true
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "$LEPTON_LAB_CNI"
    conf_dir = "$lab/cni"
END
  cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
containerRuntimeEndpoint: unix:///run/containerd/containerd.sock
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$address]
clusterDomain: cluster.local
resolvConf: ""
maxPods: 250
protectKernelDefaults: true
oomScoreAdj: 0
maxOpenFiles: $(ulimit -Hn)
failCgroupV1: false
failSwapOn: false
makeIPTablesUtilChains: false
volumePluginDir: /run/volume-plugins
evictionHard: {memory.available: 1Mi}
imageGCHighThresholdPercent: 100
END
  # As in many clusters, a namespace without a label allows no privileged pods.
  cat >admission.yaml <<END
apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
  - name: PodSecurity
    configuration:
      apiVersion: pod-security.admission.config.k8s.io/v1
      kind: PodSecurityConfiguration
      defaults: {enforce: baseline}
END
}

# The kubelet counts the CPUs of all NUMA nodes. It is shown the first one several times, so that many pods fit.
multiply_processors() {
  local nodes=/sys/devices/system/node real copy
  [ -d $nodes/node0 ] || return 0
  real=("$nodes"/node0/cpu[0-9]*)
  [ ${#real[@]} -lt "$cpus" ] || return 0
  mkdir /run/nodes
  for ((copy = 0; copy * ${#real[@]} < cpus; copy++)); do
    mkdir "/run/nodes/node$copy"
    cp $nodes/node0/{meminfo,distance} "/run/nodes/node$copy"
    ln -s "${real[@]/node\/node0/cpu}" "/run/nodes/node$copy"
  done
  mount --bind /run/nodes $nodes
}

# Stands in for the cluster's DNS: writes a hosts file for each Service, which dnsmasq reads at once.
name_services() {
  local name ip
  while :; do
    while read -r name ip; do
      [[ $ip != [0-9]* ]] || echo "$ip $name.svc.cluster.local" >"/run/names/$name"
    done < <(kubectl get services --all-namespaces --watch \
      -o 'jsonpath={.metadata.name}.{.metadata.namespace} {.spec.clusterIP}{"\n"}')
    sleep 1
  done
}

run() {
  local client=(--kubeconfig kubeconfig --secure-port 0 --leader-elect=false --kube-api-qps 200 --kube-api-burst 400)
  case $1 in
    etcd) exec etcd --data-dir /run/etcd --unsafe-no-fsync ;;
    containerd) exec containerd --config containerd.toml ;;
    apiserver)
      exec kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address "$address" \
        --tls-cert-file apiserver.crt --tls-private-key-file apiserver.key \
        --feature-gates SizeBasedListCostEstimate=false \
        --token-auth-file tokens.csv --authorization-mode RBAC --allow-privileged \
        --admission-control-config-file admission.yaml --service-cluster-ip-range "$services" \
        --service-account-issuer https://kubernetes.default.svc --service-account-key-file accounts.key \
        --service-account-signing-key-file accounts.key --kubelet-preferred-address-types InternalIP
      ;;
    controllers)
      exec kube-controller-manager "${client[@]}" --root-ca-file authority.crt \
        --service-account-private-key-file accounts.key --flex-volume-plugin-dir /run/volume-plugins \
        --use-service-account-credentials
      ;;
    scheduler) exec kube-scheduler "${client[@]}" ;;
    kubelet) exec kubelet --config kubelet.yaml --kubeconfig kubeconfig --node-ip "$address" ;;
    # With these zeros it leaves the machine's connection tracking alone.
    proxy)
      exec kube-proxy --kubeconfig kubeconfig --cluster-cidr "$pods" --oom-score-adj 0 --conntrack-max-per-core 0 \
        --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
      ;;
    dns)
      exec dnsmasq --no-daemon --conf-file=/dev/null --no-resolv --no-hosts --local=/#/ --hostsdir /run/names \
        --listen-address "$address" --bind-interfaces
      ;;
    names) name_services ;;
  esac
}

start() {
  local part
  for part in "$@"; do
    run "$part" </dev/null >>"logs/$part" 2>&1 &
    echo $! >"pids/$part"
  done
}

mount_file_systems
make_network
write_credentials
write_settings
start etcd containerd apiserver dns
multiply_processors
make_busybox_image
await ctr --namespace k8s.io images import busybox.tar
await curl -fsk https://127.0.0.1:6443/readyz
start controllers scheduler kubelet
await kubectl wait --for condition=Ready --timeout 3s node/n1
start proxy names
await kubectl get serviceaccount default
await curl -fsk --max-time 1 "https://${services%.*}.1/readyz"
mkfifo starts
exec 3<>starts
: >ready
while read -r -u 3 part; do start "$part"; done
