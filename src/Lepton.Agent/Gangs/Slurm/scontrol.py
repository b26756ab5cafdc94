"""The one use of scontrol that works in Lepton. The first argument is the folder that sbatch.py has made."""

import os
import sys

words = sys.argv[2:]
if words[:1] != ["show"] or words[1:2] not in (["hostname"], ["hostnames"]) or "[" in "".join(words):
    sys.exit("scontrol: Lepton has only `scontrol show hostnames`, for names without ranges.")
print((words[2] if words[2:] else os.environ.get("SLURM_JOB_NODELIST", "")).replace(",", "\n"))
