#!/bin/bash
#SBATCH --ntasks=2 --nodes=1 --mem=512M
bash steps.bash
