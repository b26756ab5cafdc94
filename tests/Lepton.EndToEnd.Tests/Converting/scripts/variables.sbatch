#!/bin/bash
#SBATCH --job-name=Variables_1 --ntasks=1 --cpus-per-task=2 --mem=600M --time=1-0
#SBATCH --export=ALL,MODE=fast,PRICE=$5
for name in MODE PRICE SLURM_{JOB_NAME,NTASKS,NPROCS,NNODES,JOB_NUM_NODES,PROCID,LOCALID,NODEID} \
    SLURM_{TASKS_PER_NODE,CPUS_PER_TASK,CPUS_ON_NODE,JOB_CPUS_PER_NODE,MEM_PER_NODE,ARRAY_TASK_ID,GPUS_ON_NODE}; do
  echo "$name=$(printenv "$name")"
done >variables.txt
[ "$SLURM_JOB_ID" -gt 0 ] && [ "$SLURM_JOBID" = "$SLURM_JOB_ID" ] && [ "$SLURM_SUBMIT_DIR" -ef . ]
