#!/bin/bash
#SBATCH --mem=512M --chdir=data --output=words.txt --open-mode=append
echo delta
sort -r words.txt >sorted.txt
cd "$SLURM_SUBMIT_DIR"
echo "after the job" >>notes.txt
mkdir -p runs/a/b && : >"runs/a/b/an empty file"
printf '#!/bin/sh\n' >runs/tool && chmod +x runs/tool
echo temporary >scratch && rm scratch
