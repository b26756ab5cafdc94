"""The uses of scontrol that work in Lepton. The first argument is the folder that sbatch.py has made."""

import os
import sys


def requeue(jobs: list[str]) -> None:
    job, array, index = (os.environ.get(f"SLURM_{name}_ID") for name in ("JOB", "ARRAY_JOB", "ARRAY_TASK"))
    if set(jobs) - {job, f"{array}_{index}"}:
        sys.exit("scontrol: A task can requeue only itself. Use `scontrol requeue $SLURM_JOB_ID`.")
    if "LEPTON_REQUEUE_FILE" not in os.environ:
        sys.exit("scontrol: This task may not be requeued. Set preemption.requeue in its spec.")
    open(os.environ["LEPTON_REQUEUE_FILE"], "w").close()


words = sys.argv[2:]
if words[:1] == ["requeue"]:
    requeue(words[1:])
elif words[:1] != ["show"] or words[1:2] not in (["hostname"], ["hostnames"]) or "[" in "".join(words):
    sys.exit("scontrol: Lepton has only `scontrol show hostnames`, for names without ranges, and `scontrol requeue`.")
else:
    print((words[2] if words[2:] else os.environ.get("SLURM_JOB_NODELIST", "")).replace(",", "\n"))
