#!/bin/bash
#SBATCH --mem=512M
# The comparison has to find each of these differences.
if [ "$SLURM_CLUSTER_NAME" = lab ]; then
  echo one >differs; touch missing mode; exit 5
fi
echo two >differs; touch extra mode; chmod +x mode; exit 6
