#!/bin/bash
#SBATCH --nodes=1 --ntasks=2 --mem=512M
srun sh -c 'exit $((SLURM_PROCID + 4))'
echo "the step has ended with $?" >steps.txt
false
set -e
echo "the script has gone on" >>steps.txt
srun --ntasks=1 sh -c 'exit 9'
echo "never" >>steps.txt
