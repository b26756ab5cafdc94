#!/usr/bin/env bash
# Runs a Slurm cluster on this machine until it gets SIGTERM. It has two nodes, each with 8 CPUs and 2 GPU files.
#   bash infra/lab/slurm.sh FOLDER PORT [--accounting]
# It needs root, and listens on PORT and the two ports after it. When FOLDER/ready exists, use it with
# SLURM_CONF=FOLDER/slurm.conf. Jobs in the partition "closed" stay pending.
# --accounting adds slurmdbd on a fourth port, and MariaDB for it, so that sacct works.
set -eu
folder=$1 port=$2 host=$(hostname -s)
export SLURM_CONF=$folder/slurm.conf PATH=$PATH:/usr/sbin
mkdir -p "$folder"/{state,n1,n2}
chmod 755 "$folder"
cd "$folder"

cat >slurm.conf <<CONF
ClusterName=lab
SlurmctldHost=$host(127.0.0.1)
SlurmctldPort=$port
AuthInfo=socket=$folder/munge.sock
StateSaveLocation=$folder/state
SlurmdSpoolDir=$folder/%n
SlurmctldPidFile=$folder/slurmctld.pid
SlurmdPidFile=$folder/%n.pid
SlurmdLogFile=$folder/%n.log
ProctrackType=proctrack/linuxproc
MpiDefault=none
SelectType=select/cons_tres
SelectTypeParameters=CR_Core_Memory
SchedulerParameters=batch_sched_delay=0,sched_interval=1
SlurmdParameters=config_overrides
MessageTimeout=60
GresTypes=gpu
NodeName=DEFAULT CPUs=8 RealMemory=64000
NodeName=n1 NodeHostName=$host NodeAddr=127.0.0.1 Port=$((port + 1)) Gres=gpu:2
NodeName=n2 NodeHostName=$host NodeAddr=127.0.0.1 Port=$((port + 2)) Gres=gpu:2
PartitionName=gpu Nodes=ALL Default=YES
PartitionName=closed Nodes=ALL State=DOWN
CONF
ln -s /dev/null gpu0
ln -s /dev/zero gpu1
echo "Name=gpu File=$folder/gpu[0-1]" >gres.conf
[[ $(sinfo -V) == *" 22."* ]] || echo CgroupPlugin=disabled >cgroup.conf
(umask 077 && head -c 128 /dev/urandom >munge.key)

daemons=()
stop() {
  set +e
  squeue -h -o %i | xargs -r scancel --full --signal=KILL
  squeue -h -o %i | xargs -r scancel
  for _ in {1..300}; do [ -n "$(squeue -h)" ] || break; sleep 0.2; done
  kill -KILL "${daemons[@]}"
  wait
}
trap stop EXIT
trap exit TERM

munged -F --force --socket="$folder/munge.sock" --key-file="$folder/munge.key" --pid-file="$folder/munged.pid" \
  --seed-file="$folder/munge.seed" &
daemons+=($!)
until [ -S munge.sock ]; do sleep 0.1; done
if [ "${3:-}" = --accounting ]; then
  cat >>slurm.conf <<CONF
AccountingStorageType=accounting_storage/slurmdbd
AccountingStorageHost=127.0.0.1
AccountingStoragePort=$((port + 3))
AccountingStoragePass=$folder/munge.sock
AccountingStorageTRES=gres/gpu
CONF
  install -m 600 /dev/stdin slurmdbd.conf <<CONF
AuthInfo=socket=$folder/munge.sock
DbdHost=localhost
DbdPort=$((port + 3))
PidFile=$folder/slurmdbd.pid
StorageType=accounting_storage/mysql
StorageHost=localhost
StorageUser=root
CONF
  export MYSQL_UNIX_PORT=$folder/mariadb.sock
  database=(--no-defaults --user=root --datadir="$folder/mariadb" --innodb-log-file-size=8M)
  mariadb-install-db "${database[@]}" --skip-test-db --skip-name-resolve
  mariadbd "${database[@]}" --skip-networking --socket="$MYSQL_UNIX_PORT" &
  daemons+=($!)
  until [ -S mariadb.sock ]; do sleep 0.1; done
  slurmdbd -D &
  daemons+=($!)
  until sacctmgr show clusters &>/dev/null; do sleep 0.2; done
fi
slurmctld -D &
daemons+=($!)
for node in n1 n2; do
  slurmd -D -N $node &
  daemons+=($!)
done
until [ "$(sinfo -h -p gpu -t idle -o %D)" = 2 ]; do sleep 0.1; done
# Debian 12's controller drops the Gres of the NodeName lines.
[[ $(sinfo -h -o %G) == gpu* ]] || scontrol update nodename=n1,n2 gres=gpu:2
touch ready
wait
