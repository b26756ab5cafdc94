# shellcheck shell=bash
# Prepares what some tests need of the machine: disks that fail, and a Podman that can start containers.

# The words to put before a command that needs the disks. Empty where this user may not mount.
with_disks=()

# Tests fill a small file system and write to a read-only one. Each project mounts both in a mount namespace of its own,
# so they go away with it, however it ends.
prepare_disks() {
  local namespace
  mkdir "$1/small" "$1/readonly"
  for namespace in -m -rm; do
    with_disks=(unshare "$namespace" sh infra/testing/with-disks.sh "$1")
    "${with_disks[@]}" true 2>/dev/null && return
  done
  with_disks=()
  say "This user may not mount, so tests of failing disks are skipped. Run as root, or allow user namespaces."
}

# Podman asks for more open files and processes than a root without CAP_SYS_RESOURCE may grant. A container without
# any program shows that, as limits are set before the program is looked for.
prepare_podman() {
  [ -z "${CONTAINERS_CONF:-}" ] && command -v podman >/dev/null || return 0
  mkdir "$1/empty"
  [[ $(podman run --rm --network none --rootfs "$1/empty" /none 2>&1 </dev/null) == *rlimit* ]] || return 0
  export CONTAINERS_CONF=$1/containers.conf
  printf '[containers]\ndefault_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]\n' >"$CONTAINERS_CONF"
}
