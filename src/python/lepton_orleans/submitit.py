"""The plugin behind `submitit.AutoExecutor(folder, cluster="lepton")`. Tasks need submitit too."""

import io
import math
import sys
import tempfile
from pathlib import Path
from typing import Any, TypeVar

import cloudpickle
from submitit.core import core, utils

from . import _generators
from ._client import Client
from ._errors import LeptonError
from ._files import name_in
from ._logs import ENDED
from ._options import merged, spec_name
from ._pipeline import Pipeline
from ._run import Run
from ._steps import sweep
from ._submitit_worker import CALLS, RESULT, LeptonJobEnvironment
from ._version import VERSION

__all__ = ["LeptonExecutor", "LeptonJob", "LeptonJobEnvironment"]

R_co = TypeVar("R_co", covariant=True)

_SHARED = {"name", "timeout_min", "mem_gb", "nodes", "cpus_per_task", "gpus_per_node", "tasks_per_node"}
_OF_JOB = {"folder", "include", "setup", "queue", "priority"}
_OWN = {"array_parallelism", "python", "options", "stderr_to_stdout"}

_STATES = {
    "Succeeded": "COMPLETED", "Failed": "FAILED", "Rejected": "FAILED", "Preempted": "FAILED", "TimedOut": "TIMEOUT",
    "Cancelled": "CANCELLED", "Superseded": "CANCELLED", "Running": "RUNNING", "Stopping": "COMPLETING",
}

# submitit finds a job's environment by an entry point, so the copy of the SDK on the node declares one.
_DECLARED = {
    "METADATA": f"Metadata-Version: 2.1\nName: lepton-orleans\nVersion: {VERSION}\n",
    "entry_points.txt": "[submitit]\njob_environment = lepton_orleans.submitit:LeptonJobEnvironment\n",
}


class _Watcher(core.InfoWatcher):
    def get_info(self, job_id: str, mode: str = "standard") -> dict[str, str]:
        return {"JobID": job_id, "State": self.get_state(job_id)}

    def get_state(self, job_id: str, mode: str = "standard") -> str:
        return _STATES.get(_run_of(job_id).state, "PENDING")

    def register_job(self, job_id: str) -> None:
        """The server is asked for each state, so there is nothing to remember."""


def _run_of(job_id: str) -> Run[Any]:
    """A job of submitit may be pickled, so it holds only its id."""
    job, _, index = job_id.rpartition("_")
    run: Run[Any] = Run("call", int(index))
    run._link = (Client()._connection, f"{job}/{index}")
    return run


class LeptonJob(core.Job[R_co]):
    """Its id is that of the Lepton job, `_`, and the index of the task."""

    watcher = _Watcher()
    _results_timeout_s = 0
    _is_cut_off = False

    def done(self, force_check: bool = False) -> bool:
        """Downloads the log and the result into the executor's folder once the task has ended."""
        if self.paths.result_pickle.exists() or self.paths.stdout.exists():
            return True
        try:
            is_done, self._is_cut_off = self._fetch(), False
        except LeptonError as error:
            if not error.is_transient:
                raise
            if not self._is_cut_off:
                _run_of(self.job_id)._connection.say(f"still waiting for job {self.job_id}, but {error}")
            is_done, self._is_cut_off = False, True
        return is_done

    def _fetch(self) -> bool:
        run = _run_of(self.job_id)
        task = run.info()
        if task["state"] not in ENDED:
            return False
        log = run.log() + (f"\n{task['state']}: {task['message']}\n" if task.get("message") else "")
        if RESULT in run.outputs.names():
            run.outputs[RESULT].download(self.paths.result_pickle)
        self.paths.folder.mkdir(parents=True, exist_ok=True)
        for path in (self.paths.stderr, self.paths.stdout):
            path.write_text(log, encoding="utf-8")
        return True

    def cancel(self, check: bool = True) -> None:
        try:
            _run_of(self.job_id).cancel()
        except LeptonError:
            if check:
                raise

    def _get_logs_string(self, name: str) -> str | None:
        """A task has one log for stdout and stderr."""
        if self.paths.stdout.exists():
            return self.paths.stdout.read_text(encoding="utf-8")
        return _run_of(self.job_id).log() or None


class _GeneratorFinder(cloudpickle.CloudPickler):  # type: ignore[misc]
    """Finds the random generators that submitit pickles with a call."""

    def __init__(self, call: utils.DelayedSubmission) -> None:
        super().__init__(io.BytesIO())
        self.found: dict[int, object] = {}
        self.dump(call)

    def reducer_override(self, item: object) -> Any:
        if _generators.is_generator(item):
            self.found[id(item)] = item
        return super().reducer_override(item)


class LeptonExecutor(core.Executor):
    """An array or a batch is one Lepton job."""

    job_class = LeptonJob

    def __init__(self, folder: str | Path, max_num_timeout: int = 3) -> None:
        super().__init__(folder)
        self._max_num_timeout = max_num_timeout

    @classmethod
    def affinity(cls) -> int:
        """AutoExecutor takes it only when it is named."""
        return -1

    @classmethod
    def _valid_parameters(cls) -> set[str]:
        return _SHARED | _OF_JOB | _OWN

    def _internal_update_parameters(self, **kwargs: Any) -> None:
        if unknown := kwargs.keys() - self._valid_parameters():
            known = ", ".join(sorted(self._valid_parameters()))
            raise ValueError(f"There is no parameter '{min(unknown)}'. The parameters are: {known}.")
        for name in ("nodes", "tasks_per_node"):
            if kwargs.get(name, 1) != 1:
                raise ValueError(f"{name} must be 1 with cluster='lepton'. For several nodes, submit a gang.")
        super()._internal_update_parameters(**kwargs)

    def _internal_process_submissions(self, delayed_submissions: list[utils.DelayedSubmission]) -> list[core.Job[Any]]:
        given = self.parameters
        calls = [self._pickled(call) for call in delayed_submissions]
        of_job = {name: value for name, value in given.items() if name in _OF_JOB}
        name = spec_name(given.get("name", "submitit"))
        with Pipeline(name, parallel=given.get("array_parallelism"), **of_job) as job:
            if len(calls) > 1:
                first, last = (_GeneratorFinder(delayed_submissions[at]).found for at in (0, -1))
                names = {id(value): f"The global '{key}'" for key, value in vars(sys.modules["__main__"]).items()}
                job._warn(names.get(key, _generators.UNNAMED) for key in first.keys() & last.keys())
            project = job._project
            project.added.update({f"{CALLS}/{index}": call for index, call in enumerate(calls)})
            project.added.update({f"lepton_orleans-{VERSION}.dist-info/{n}": t.encode() for n, t in _DECLARED.items()})
            command = [given.get("python", "python3"), "-m", "lepton_orleans._submitit_worker"]
            if project.folder:
                logs = name_in(project.folder, utils.JobPaths.get_first_id_independent_folder(self.folder))
                project.excluded.update([logs] if logs else [])
                command += project.import_folders()
            sweep(command, {"call": range(len(calls))}, **self._options(delayed_submissions))
        jobs: list[core.Job[Any]] = [LeptonJob(self.folder, f"{job.id}_{index}") for index in range(len(calls))]
        for one, call in zip(jobs, calls, strict=True):
            one.paths.folder.mkdir(parents=True, exist_ok=True)
            one.paths.submitted_pickle.write_bytes(call)
        return jobs

    def _pickled(self, call: utils.DelayedSubmission) -> bytes:
        call.set_timeout(self.parameters.get("timeout_min", 0), self._max_num_timeout)
        with tempfile.TemporaryDirectory() as folder:
            call.dump(Path(folder, "call"))
            return Path(folder, "call").read_bytes()

    def _options(self, calls: list[utils.DelayedSubmission]) -> dict[str, Any]:
        given = self.parameters
        options = {
            "name": "call",
            "outputs": RESULT,
            "env": {"SUBMITIT_EXECUTOR": "lepton"},
            "cpus": given.get("cpus_per_task"),
            "gpus": given.get("gpus_per_node"),
            "memory": f"{math.ceil(given['mem_gb'] * 1024)}MiB" if given.get("mem_gb") else None,
            "time_limit": f"{given['timeout_min']}m" if given.get("timeout_min") else None,
        }
        if all(hasattr(call.function, "checkpoint") for call in calls):
            causes = ["nodeLost", "leaseExpired", "deviceFault", "timedOut"]
            options.update(checkpoint="1m", retry={"max": self._max_num_timeout, "on": causes})
        return merged(options, given.get("options", {}))
