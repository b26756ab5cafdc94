#!/bin/sh
#SBATCH -a 0,7 --mem=512M
echo "ran" >"part-$SLURM_ARRAY_TASK_ID"
exit "$SLURM_ARRAY_TASK_ID"
