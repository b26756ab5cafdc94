#!/bin/bash
#SBATCH --nodes=2 --ntasks-per-node=2 --mem=512M --output=tasks.out --error=/dev/null
echo "once, for $SLURM_NTASKS tasks on $(scontrol show hostnames | wc -l) nodes"
mkdir parts && echo shared >input
srun sh -c 'echo "$(cat input) $SLURM_PROCID $SLURM_LOCALID $SLURM_NODEID" >"parts/$SLURM_PROCID"'
cat parts/* >all.txt
srun --label printenv SLURM_NODEID | sort
srun --output=rank-%2t.log printenv SLURM_LOCALID
srun --nodes=1 --ntasks=1 --relative=1 echo "from the second node"
