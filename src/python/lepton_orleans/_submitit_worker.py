"""Runs one pickled call of submitit in a task: python -m lepton_orleans._submitit_worker"""

import json
import os
import shutil
import signal
import sys
from pathlib import Path
from typing import ClassVar

from submitit.core import job_environment, submission, utils

from ._archive import SDK_FOLDER
from ._runtime import checkpoint_dir, output_dir

CALLS = "submitit"
RESULT = "result.pkl"


class LeptonJobEnvironment(job_environment.JobEnvironment):
    """What `submitit.JobEnvironment()` gives inside a task."""

    # These variables are never set, so submitit assumes one process on one node.
    _env: ClassVar[dict[str, str]] = {
        name: f"LEPTON_SUBMITIT_{name.upper()}"
        for name in ("num_tasks", "num_nodes", "node", "global_rank", "local_rank")
    }

    @property
    def raw_job_id(self) -> str:
        return os.environ["LEPTON_TASK_ID"].rpartition("/")[0]

    @property
    def array_job_id(self) -> str:
        return self.raw_job_id

    @property
    def array_task_id(self) -> str:
        return os.environ["LEPTON_GRID_CALL"]

    def _handle_signals(self, paths: utils.JobPaths, submission: utils.DelayedSubmission) -> None:
        if hasattr(submission.function, "checkpoint"):
            signal.signal(signal.SIGTERM, job_environment.SignalHandler(self, paths, submission).checkpoint_and_exit)


def main() -> None:
    # The call lies in the checkpoint folder, where submitit replaces it by what `checkpoint()` returns.
    os.environ["SUBMITIT_FOLDER"] = str(checkpoint_dir())
    sys.path[:0] = [os.path.abspath(folder) for folder in sys.argv[1:]]
    paths = LeptonJobEnvironment().paths
    if not paths.submitted_pickle.exists():
        saved = next(checkpoint_dir().glob("*_submitted.pkl"), None)
        shutil.copy(saved or Path(SDK_FOLDER, CALLS, os.environ["LEPTON_GRID_CALL"]), paths.submitted_pickle)
    try:
        submission.process_job(checkpoint_dir())
    except SystemExit:
        # With a manifest, what `checkpoint()` has just saved counts at once.
        manifest = checkpoint_dir() / "manifest.new"
        manifest.write_text(json.dumps({"files": [paths.submitted_pickle.name]}))
        manifest.replace(manifest.with_suffix(".json"))
        raise
    finally:
        if paths.result_pickle.exists():
            shutil.move(paths.result_pickle, output_dir() / RESULT)


if __name__ == "__main__":
    main()
