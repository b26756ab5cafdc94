#!/bin/sh
# Mounts a small and a read-only file system in FOLDER, and runs a command. Start it in a new mount namespace.
#   unshare -m sh infra/testing/with-disks.sh FOLDER COMMAND...
set -eu
export LEPTON_SMALL_DISK="$1/small" LEPTON_READONLY_DISK="$1/readonly"
shift
mount -t tmpfs -o size=8m tmpfs "$LEPTON_SMALL_DISK"
mount -t tmpfs -o size=1m tmpfs "$LEPTON_READONLY_DISK"

# A silo whose disk turned read-only leaves a lock that nobody holds, and the id of a process that is gone.
mkdir "$LEPTON_READONLY_DISK/left"
: >"$LEPTON_READONLY_DISK/left/region.db.lock"
echo "22535 $(hostname)" >"$LEPTON_READONLY_DISK/left/region.db.pid"
mount -o remount,ro "$LEPTON_READONLY_DISK"
exec "$@"
