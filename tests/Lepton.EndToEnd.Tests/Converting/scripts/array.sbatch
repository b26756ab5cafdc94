#!/bin/bash
#SBATCH --job-name=words --array=1-5:2%2 --mem=512M
#SBATCH --output=%x-%3a.out
line=$(( (SLURM_ARRAY_TASK_ID + 1) / 2 ))
sed -n "${line}p" data/words.txt >"word-$SLURM_ARRAY_TASK_ID.txt"
echo "$SLURM_ARRAY_TASK_ID of $SLURM_ARRAY_TASK_COUNT: $SLURM_ARRAY_TASK_MIN to $SLURM_ARRAY_TASK_MAX"
echo "by $SLURM_ARRAY_TASK_STEP" >&2
