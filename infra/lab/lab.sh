#!/usr/bin/env bash
# Machines of their own on this one: network namespaces with an address each.
# Needs root, iproute2, nftables, vde-wirefilter and what was built here.
#   bash infra/lab/lab.sh up [REGIONS [NODES]]      regions (1 to 3, default 2) with so many nodes each (default 1), joined by invitation
#   bash infra/lab/lab.sh on MACHINE COMMAND...     runs a command there, as in: on us-east lepton nodes
#   bash infra/lab/lab.sh ask REGION PATH           what its API answers there, as in: ask us-east /api/v1/nodes
#   bash infra/lab/lab.sh add MACHINE ADDRESS       one more machine on the same switch, with nothing on it
#   bash infra/lab/lab.sh start MACHINE COMMAND...  the same as on, in the background, with a log in its home folder
#   bash infra/lab/lab.sh cut MACHINE               nothing reaches it any more, and it reaches nobody
#   bash infra/lab/lab.sh loss MACHINE PERCENT      so much of what comes and goes there is lost
#   bash infra/lab/lab.sh delay MACHINE MS          what comes and goes there takes so many milliseconds, each way
#   bash infra/lab/lab.sh heal MACHINE              its network is whole again
#   bash infra/lab/lab.sh check [delay]             can a lab be made here, and one with delay? Says why not
#   bash infra/lab/lab.sh down                      ends everything and removes it
# LEPTON_LAB names the lab (default: lab), so that several may stand side by side.
# LEPTON_LAB_PROGRAM names another lepton.dll than the one that was built here.
set -eu
lab=${LEPTON_LAB:-lab}
home=${TMPDIR:-/tmp}/lepton-lab-$lab
root=$(cd "$(dirname "$0")/../.." && pwd)
program=${LEPTON_LAB_PROGRAM:-$root/src/Lepton.Cli/bin/Release/net11.0/lepton.dll}
all_regions=(us-east eu-west ap-south)

say() { printf '%s\n' "$*" >&2; }
fail() { say "error: $*"; exit 2; }
usage() { sed -n '2,16s/^# //p' "$0" >&2; exit 2; }

need() {
  local tool
  for tool in "$@"; do
    command -v "${tool%%:*}" >/dev/null || fail "'${tool%%:*}' is not here. Run: apt-get install ${tool##*:}"
  done
}

known() { [ -d "$home/$1" ] || fail "There is no machine '$1' in this lab."; }

whole_number() {
  [[ $1 =~ ^[1-9][0-9]{0,3}$ ]] && [ "$1" -le "$2" ] || fail "'$1' is not a whole number from 1 to $2."
}

percent() { [[ $1 =~ ^(100|[1-9]?[0-9])$ ]] || fail "'$1' is not a whole number from 0 to 100."; }

can() {
  [ "$(id -u)" = 0 ] || fail "Only root may make network namespaces."
  need ip:iproute2 nft:nftables unshare:util-linux
  ip netns add "$lab-try" 2>/dev/null || fail "Network namespaces cannot be made here. This may be a container without that permission."
  ip netns del "$lab-try"
}

can_delay() {
  need wirefilter:vde-wirefilter
  [ -c /dev/net/tun ] || fail "There is no /dev/net/tun, which a delay needs."
}

wire_of() { echo "w$(printf '%s' "$1" | cksum | cut -d' ' -f1)"; }

# All machines hang on one switch, in a namespace of its own.
add() {
  local name=$1 address=$2 space=$lab-$1 wire
  if ! ip netns list | grep -q "^$lab-switch\b"; then
    ip netns add "$lab-switch"
    ip -n "$lab-switch" link add switch type bridge
    ip -n "$lab-switch" link set switch up
  fi
  wire=$(wire_of "$name")
  ip netns add "$space"
  ip -n "$space" link set lo up
  ip -n "$lab-switch" link add "$wire" type veth peer name eth0 netns "$space"
  ip -n "$lab-switch" link set "$wire" master switch up
  ip -n "$space" address add "$address/16" dev eth0
  ip -n "$space" link set eth0 up
  ip -n "$space" route add default dev eth0
  mkdir -p "$home/$name" "$home/bin"
  printf '#!/bin/sh\nexec dotnet "%s" "$@"\n' "$program" >"$home/bin/lepton"
  chmod +x "$home/bin/lepton"
}

# A machine has its own network, host name and home folder; of the disk it sees what this one has.
on() {
  local name=$1
  shift
  known "$name"
  (cd "$home/$name" && exec ip netns exec "$lab-$name" unshare -u sh -c 'hostname "$0"; exec "$@"' "${name##*.}" \
    env -u http_proxy -u https_proxy -u HTTP_PROXY -u HTTPS_PROXY "HOME=$home/$name" "PATH=$home/bin:$PATH" "$@")
}

# In the background, with a log.
start() {
  local name=$1
  shift
  on "$name" "$@" >>"$home/$name/log" 2>&1 </dev/null &
  disown
}

wait_for() {
  local what=$1 tries=0
  shift
  until "$@" >/dev/null 2>&1; do
    tries=$((tries + 1))
    [ $tries -lt 240 ] || { tail -n 5 "$home"/*/log >&2; fail "$what did not come."; }
    sleep 0.5
  done
}

# Much cheaper than a command of lepton: for whoever asks again and again.
ask() {
  on "$1" bash -c 'exec 3<>/dev/tcp/127.0.0.1/8080 && printf "GET %s HTTP/1.1\r\nHost: 127.0.0.1:8080\r\nConnection: close\r\n\r\n" "$0" >&3 && cat <&3' "$2"
}

is_up() { ask "$1" /readyz | head -n 1 | grep -q ' 200 '; }

all_ready() { [ "$(ask "${all_regions[0]}" /api/v1/nodes | grep -o '"state":"Ready"' | wc -l)" = "$1" ]; }

up() {
  local regions=$1 nodes=$2 r n region line
  [ ! -d "$home" ] || fail "This lab is already up. Run: bash infra/lab/lab.sh down"
  for ((r = 0; r < regions; r++)); do add "${all_regions[r]}" "10.77.$((r + 1)).1"; done
  for ((r = 0; r < regions; r++)); do
    region=${all_regions[r]}
    { echo "region: $region"; echo "dataFolder: data"; echo "https: {certificateLife: ${LEPTON_LAB_CERTIFICATES:-30d}}"; echo "fleet:"
      for ((n = 0; n < regions; n++)); do echo "  - {region: ${all_regions[n]}, https: \"https://10.77.$((n + 1)).1:8443/\"}"; done; } >"$home/$region/$region.yaml"
    if [ "$r" = 0 ]; then
      start "$region" lepton region start "$region.yaml" --first
      wait_for "Region $region" is_up "$region"
    else
      line=$(on "${all_regions[0]}" lepton region invite "$region" -q)
      start "$region" sh -c "exec $line"
    fi
  done
  for ((r = 0; r < regions; r++)); do
    wait_for "Region ${all_regions[r]}" is_up "${all_regions[r]}"
    for ((n = 1; n <= nodes; n++)); do
      region=${all_regions[r]}
      add "$region.n0$n" "10.77.$((r + 1)).$((n + 10))"
      line=$(on "$region" lepton node invite --region "$region" -q)
      start "$region.n0$n" sh -c "exec $line -- --cpus 2 --memory 1GiB --devices none"
    done
  done
  wait_for "One of the nodes" all_ready $((regions * nodes))
  say "$regions regions with $nodes nodes each. Try: bash infra/lab/lab.sh on us-east lepton nodes"
}

filter() { ip netns exec "$lab-$1" nft -f - ; }

drop_nothing() { ip netns exec "$lab-$1" nft delete table inet lab 2>/dev/null || true; }

drop() {
  drop_nothing "$1"
  filter "$1" <<RULES
table inet lab {
  chain in { type filter hook input priority 0; iifname "eth0" $2 drop; }
  chain out { type filter hook output priority 0; oifname "eth0" $2 drop; }
}
RULES
}

links() { ip -n "$lab-switch" link "$@"; }

is_plugged() { ip -n "$lab-switch" -details link show "$1" | grep -q "state forwarding"; }

# Not every kernel has netem. So the wire leads to a bridge of its own, and from there through wirefilter to the switch.
delay() {
  local wire tap
  wire=$(wire_of "$1")
  delay_nothing "$1"
  links add "b$wire" up type bridge
  for tap in "m$wire" "s$wire"; do
    ip -n "$lab-switch" tuntap add "$tap" mode tap
    # wirefilter splits its two plugs at the first colon, so their addresses stand in files.
    echo "tap://$tap" >"$home/$tap"
  done
  links set "m$wire" master "b$wire" up
  links set "s$wire" master switch up
  ip netns exec "$lab-switch" wirefilter --delay "$2" --vde-plug "$home/m$wire:$home/s$wire" \
    --daemon --pidfile "$home/$1.delay" </dev/null
  for tap in "m$wire" "s$wire"; do wait_for "The delay of $1" is_plugged "$tap"; done
  links set "$wire" master "b$wire"
}

delay_nothing() {
  local wire link
  wire=$(wire_of "$1")
  links show "b$wire" >/dev/null 2>&1 || return 0
  links set "$wire" master switch
  kill -KILL "$(cat "$home/$1.delay")" 2>/dev/null || true
  for link in b m s; do links del "$link$wire"; done
  rm -f "$home/$1.delay"
}

down() {
  local space pids tries=0
  spaces() { ip netns list | cut -d' ' -f1 | grep "^$lab-" || true; }
  pids() { for space in $(spaces); do ip netns pids "$space"; done; }
  # Asked first, ended after a while: only what runs in this lab.
  for pid in $(pids); do kill -TERM "$pid" 2>/dev/null || true; done
  while [ -n "$(pids)" ] && [ $tries -lt 40 ]; do sleep 0.25; tries=$((tries + 1)); done
  for pid in $(pids); do kill -KILL "$pid" 2>/dev/null || true; done
  for space in $(spaces); do ip netns del "$space"; done
  rm -rf --one-file-system "$home"
}

case "${1:-}" in
  up) can; up "${2:-2}" "${3:-1}" ;;
  on) [ $# -ge 3 ] || usage; shift; on "$@" ;;
  ask) [ $# = 3 ] || usage; ask "$2" "$3" ;;
  check) can; [ "${2:-}" != delay ] || can_delay ;;
  start) [ $# -ge 3 ] || usage; shift; start "$@" ;;
  add) [ $# = 3 ] || usage; can; add "$2" "$3" ;;
  cut) [ $# = 2 ] || usage; known "$2"; drop "$2" "" ;;
  loss) [ $# = 3 ] || usage; known "$2"; percent "$3"; drop "$2" "numgen random mod 100 < $3" ;;
  delay) [ $# = 3 ] || usage; known "$2"; whole_number "$3" 5000; can_delay; delay "$2" "$3" ;;
  heal) [ $# = 2 ] || usage; known "$2"; drop_nothing "$2"; delay_nothing "$2" ;;
  down) down ;;
  *) usage ;;
esac
