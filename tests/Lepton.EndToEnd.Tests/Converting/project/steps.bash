#!/bin/bash
# The srun of called-file.sbatch, which the converter does not see.
# shellcheck disable=SC2016 # Each task expands these.
srun sh -c 'echo "$SLURM_PROCID of $SLURM_NTASKS" >"called-$SLURM_PROCID.txt"'
