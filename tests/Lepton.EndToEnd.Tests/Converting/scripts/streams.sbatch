#!/bin/bash
#SBATCH -J streams --mem=512M -o data/job-%j.out -e "100%% of %x.err"
echo "to the output"
echo "to the errors" >&2
cp "data/job-$SLURM_JOB_ID.out" so-far.txt
seq 20000
# A process that is left behind must not keep the job. This one ends with its folder.
while [ -d "$PWD" ]; do sleep 1; done &
exit 3
