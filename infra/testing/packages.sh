#!/usr/bin/env bash
# Names the Debian packages that the integration tests need and this machine lacks. With --install it installs them.
# It removes no package, and leaves the services of the new packages stopped and disabled.
#   bash infra/testing/packages.sh [--machines] [--install]
set -u

# PROGRAM:PACKAGES. A program from another source counts: Docker's runc and containerd conflict with Debian's.
needed=(
  shellcheck:shellcheck fish:fish zsh:zsh chromium:chromium "python3:python3 python3-venv" git:git
  podman:podman runc:runc catatonit:catatonit busybox:busybox-static
  /usr/sbin/sshd:openssh-server rsync:rsync "/usr/lib/$HOSTTYPE-linux-gnu/libnss_wrapper.so:libnss-wrapper"
  redis-server:redis-server pg_ctlcluster:postgresql pgbouncer:pgbouncer promtool:prometheus nginx:nginx-light
  ip:iproute2 nft:nftables wirefilter:vde-wirefilter ping:iputils-ping
  containerd:containerd /usr/lib/cni/bridge:containernetworking-plugins dnsmasq:dnsmasq-base iptables:iptables
  slurmctld:slurmctld slurmd:slurmd sbatch:slurm-client munged:munge slurmdbd:slurmdbd mariadbd:mariadb-server
  haproxy:haproxy openssl:openssl curl:curl jq:jq "gcc:gcc libc6-dev"
  "aarch64-linux-gnu-gcc:gcc-aarch64-linux-gnu libc6-dev-arm64-cross"
)

tier=""
if [ "${1:-}" = --machines ]; then
  tier="$1 "
  shift
  needed=(
    curl:curl "gcc:gcc libc6-dev" git:git ip:iproute2
    linux.uml:user-mode-linux mmdebstrap:mmdebstrap mke2fs:e2fsprogs ssh:openssh-client
    "/usr/lib/wine/wine64:wine wine64" python3:python3
  )
fi

fail() { printf '%s\n' "$@" >&2; exit 1; }

installed() { dpkg-query -W -f '${db:Status-Status} ${binary:Package}\n' | sed -nE 's/^(installed|half-\S+) //p'; }

# disable_services PACKAGE...: Debian enables the services of a package when it installs it.
disable_services() {
  local file code=0 systemctl=systemctl
  command -v systemctl >/dev/null || systemctl=true
  while IFS= read -r file; do
    case $file in
      /etc/init.d/*) update-rc.d "${file##*/}" disable ;;
      */user/*) $systemctl -q --global disable "${file##*/}" ;;
      *) $systemctl -q disable "${file##*/}" ;;
    esac || code=1
  done < <(dpkg-query -L "$@" | grep -E '^/etc/init\.d/.|/systemd/(system|user)/[^/@]+\.(service|socket|timer|path)$')
  return "$code"
}

[[ $* =~ ^(--install)?$ ]] || fail "Use: bash infra/testing/packages.sh [--machines] [--install]"
missing=()
for entry in "${needed[@]}"; do
  read -ra packages <<<"${entry#*:}"
  command -v "${entry%%:*}" >/dev/null || [[ $entry = /* && -e ${entry%%:*} ]] || missing+=("${packages[@]}")
done
[ ${#missing[@]} != 0 ] || exit 0

remedy="To install them, run: sudo bash infra/testing/packages.sh $tier--install"
if [ $# = 0 ]; then
  printf '%s\n' "Tests that need these packages are skipped: ${missing[*]}." "$remedy" >&2
  exit 0
fi
command -v apt-get >/dev/null || fail "--install needs apt-get. Install the equivalents of: ${missing[*]}."
[ "$(id -u)" = 0 ] || fail "Only root can install these packages: ${missing[*]}." "$remedy"

echo "Installing system packages: ${missing[*]}." >&2
# These two variables keep SysV init and systemd from starting a service.
export RUNLEVEL=1 SYSTEMD_OFFLINE=1 DEBIAN_FRONTEND=noninteractive
before=$(installed)
install=(apt-get install -y --no-remove --no-upgrade --no-install-recommends "${missing[@]}")
log=$({ apt-get update -qq && "${install[@]}"; } 2>&1 </dev/null)
code=$?
mapfile -t added < <(installed | grep -vxFf <(echo "$before"))
if [ ${#added[@]} != 0 ]; then
  disabled=$(disable_services "${added[@]}" 2>&1) || fail "$disabled" "A new service could not be disabled."
fi
[ "$code" = 0 ] || fail "$(tail -n 12 <<<"$log")" "The installation failed. No package was removed."
