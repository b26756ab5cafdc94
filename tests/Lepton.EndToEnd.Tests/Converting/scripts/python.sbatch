#!/usr/bin/env python3
# Arguments: --seed|7
#SBATCH --mem=512M --array=4 --output=python-%a.out
import os
import sys

print(sys.argv[1:], os.environ["SLURM_ARRAY_TASK_ID"])
sys.exit(42)
