# shellcheck shell=bash
# Builds what the virtual machines of machines.sh run, once, into the user's cache.
source infra/testing/cache.sh

# disk_of VERSION: prints a folder with the disk of that Debian, and the key of its ssh server's root.
disk_of() {
  local suite=bookworm system packages=systemd-sysv,udev,dbus,libpam-systemd,openssh-server,sudo,iproute2,procps,socat
  packages+=,docker.io,busybox-static,python3,python3-venv,ca-certificates,curl
  [ "$1" = 12 ] || suite=trixie packages+=,docker-cli
  system=$(cached_tools "debian$1" "Debian $1" "" bootstrap "$suite" "$packages") &&
    cached_tools "debian$1-disk" "the disk of Debian $1" "" make_disk "$system" "$(declare -f configure)"
}

# bootstrap FOLDER SUITE PACKAGES: uses this machine's mirror of Debian, or else mmdebstrap's default.
bootstrap() {
  local mirror
  # shellcheck disable=SC2016 # apt expands it.
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Identifier: Packages' | sed -n 1p)
  mkdir "$1" && unshare --mount mmdebstrap --variant=apt --dpkgopt=force-unsafe-io --include="$3" "$2" "$1/root.tar" \
    ${mirror:+"deb $mirror $2 main"}
}

# make_disk FOLDER SYSTEM CONFIGURE: the text of `configure` is an argument, so that a change of it makes a new disk.
make_disk() {
  mkdir -p "$1/root" && tar -xf "$2/root.tar" --numeric-owner -C "$1/root" &&
    ssh-keygen -q -t ed25519 -N '' -C lab -f "$1/key" &&
    env -C "$1/root" bash -ec "$3; configure" &&
    mke2fs -q -t ext4 -E lazy_itable_init=0 -d "$1/root" "$1/disk" 8G &&
    rm -rf --one-file-system "$1/root"
}

configure() {
  local applet
  rm etc/hostname
  : >etc/resolv.conf
  : >etc/apt/sources.list
  echo '127.0.0.1 localhost debian12 debian13' >etc/hosts
  echo 'share /mnt hostfs ro 0 0' >etc/fstab
  install -D -m 600 ../key.pub root/.ssh/authorized_keys
  # The kernel runs without modules, so Docker has no bridge. Tasks use the machine's network anyway.
  mkdir -p etc/docker etc/systemd/system.conf.d
  echo '{"bridge": "none", "iptables": false, "ip6tables": false, "storage-driver": "vfs"}' >etc/docker/daemon.json
  # Mapping memory is expensive in User-mode Linux, so .NET neither maps nor compiles its code twice.
  printf 'DOTNET_%s=0\n' EnableWriteXorExecute TC_CallCounting EnableDiagnostics gcConcurrent >etc/environment
  printf '%s\n' '[Manager]' "DefaultEnvironment=$(xargs <etc/environment)" DefaultTimeoutStartSec=600 \
    >etc/systemd/system.conf.d/lab.conf
  # A shutdown takes the network down, so a service that is not ordered after it loses its region.
  cat >etc/systemd/system/lab-network.service <<'END'
[Unit]
Wants=network.target
Before=network.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=ip address add ${LAB_ADDRESS}/24 dev vec0
ExecStart=ip link set vec0 up
ExecStart=ip route add default dev vec0
ExecStop=ip link set vec0 down
[Install]
WantedBy=multi-user.target
END
  chroot . systemctl -q enable lab-network
  chroot . systemctl -q mask getty.target {apt-daily,apt-daily-upgrade,dpkg-db-backup,e2scrub_all,fstrim}.timer \
    {e2scrub_reap,ldconfig,user@0,modprobe@}.service \
    systemd-{timesyncd,journal-catalog-update,binfmt,modules-load,sysusers,udev-trigger,hwdb-update}.service

  mkdir -p srv/image/bin
  mkdir -m 1777 srv/image/tmp
  for applet in $(chroot . busybox --list); do ln -s busybox "srv/image/bin/$applet"; done
  cp --remove-destination usr/bin/busybox srv/image/bin/busybox
  tar -cf srv/busybox.tar -C srv/image .
}
