"""A job that a server has, and its maps."""

from __future__ import annotations

import json
import threading
import time
import uuid
from collections.abc import Callable, Iterator, Mapping
from concurrent import futures
from typing import Any, Generic, TypeVar

from . import _tables
from ._deleting import DeletedJob, delete
from ._errors import LeptonError, TaskFailed
from ._goodput import Goodput, goodput_of
from ._http import Connection, Json
from ._map import MapProgress, MapReader
from ._progress import Progress, progress_of
from ._run import Run
from ._sweep import Sweep
from ._watch import Watch

R = TypeVar("R")


class Job:
    """`job["train"]` gives the runs of a step."""

    def __init__(self, connection: Connection, id: str | None) -> None:
        self._connection = connection
        self._id = id
        self._steps: dict[str, Sweep[Any]] = {}
        self._watch: Watch | None = None
        self._starting = threading.Lock()

    def __repr__(self) -> str:
        return f"<Job {self._id or 'not submitted'}>"

    @property
    def id(self) -> str:
        if self._id is None:
            raise LeptonError("The job is not submitted yet.", "Leave the `with` block first.")
        return self._id

    @property
    def url(self) -> str:
        """Its page in the dashboard."""
        return f"{self._connection.server}/jobs/{self.id}"

    @property
    def goodput(self) -> Goodput:
        return goodput_of(self._connection.get(f"{self._route}/goodput"))

    @property
    def progress(self) -> Progress:
        return progress_of(self.info())

    @property
    def state(self) -> str:
        return str(self.info()["state"])

    @property
    def user(self) -> str | None:
        """The person or key that made it; None if it was submitted before version 0.4.0."""
        user = self.info().get("user")
        return None if user is None else str(user)

    @property
    def steps(self) -> Mapping[str, Sweep[Any]]:
        self._watched()
        return dict(self._steps)

    @property
    def roles(self) -> Mapping[str, list[Run[Any]]]:
        """The members of each role by rank. In a job of several steps, the keys have the form "step.role"."""
        groups, found = self.info()["groups"], {}
        for group in groups:
            members = list(self[group["name"]]) if "roles" in group else []
            for role in group.get("roles", []):
                name = role["name"] if len(groups) == 1 else f"{group['name']}.{role['name']}"
                found[name], members = members[: role["count"]], members[role["count"] :]
        return found

    def __getitem__(self, step: str) -> Sweep[Any]:
        steps = self.steps
        if found := steps.get(step) or steps.get(step.replace("_", "-")):
            return found
        raise KeyError(f"Job {self.id} has no step '{step}'. It has: {', '.join(steps)}.")

    def map(self, step: str | None = None) -> Map[Any]:
        """The results of a map of this job. A job with several maps needs the name of the step."""
        return Map(self, step and step.replace("_", "-"))

    def info(self) -> Json:
        """The job with its groups and its spec, as the REST API gives it."""
        return self._connection.get(self._route)

    def wait(self, timeout: float | None = None) -> str:
        """Waits until the job has ended, and returns Succeeded, Failed or Cancelled."""
        watch = self._watched()
        watch.join(timeout)
        if watch.is_alive():
            raise futures.TimeoutError(f"Job {self.id} has not ended within {timeout} s.")
        if watch.failure:
            raise watch.failure
        return watch.state

    def cancel(self, reason: str | None = None, force: bool = False) -> bool:
        """Asks all its tasks to stop. Returns False if the job has ended in another way."""
        try:
            self._connection.send("DELETE", self._route, reason=reason, force=force)
        except LeptonError as error:
            if error.code != "AlreadyEnded":
                raise
            return False
        return True

    def update(self, *, priority: int | None = None, queue: str | None = None, time_limit: str | None = None) -> None:
        """Changes the job, with the checks of a submit. Running tasks get only the priority at once."""
        self._change("update", priority=priority, queue=queue, timeLimit=time_limit)

    def hold(self, reason: str | None = None) -> None:
        """Lets no further task start. Running tasks continue."""
        self._change("hold", reason=reason)

    def release(self) -> None:
        """Ends the hold."""
        self._change("release")

    def keep(self, kept: bool = True) -> None:
        """Protects the job and its outputs from deletion and retention, or ends that."""
        self._connection.send("PUT" if kept else "DELETE", f"{self._route}/keep")

    def delete(self, *, working_files: bool = False, dry_run: bool = False) -> DeletedJob:
        """Deletes the ended job with its files and logs, or only its working files."""
        return delete(self._connection, [self.id], workingFiles=working_files, dryRun=dry_run)[0]

    def retry(
        self,
        *,
        failed: bool = False,
        resume: bool | None = None,
        changes: Mapping[str, object] | None = None,
        task: int | None = None,
    ) -> Job:
        """Runs the code that was uploaded again, as a new job. With `failed`, tasks that succeeded are reused.

        With `resume`, tasks resume from their checkpoints, also after a success. It defaults to `failed`.
        With `task`, only the task with that index in the job runs.
        """
        sets = [f"{path}={json.dumps(value)}" for path, value in (changes or {}).items()]
        answer = self._connection.send(
            "POST", f"{self._route}:retry", failed=failed, resume=resume, set=sets or None, task=task
        )
        return Job(self._connection, _accepted(self._connection, answer))

    @property
    def _route(self) -> str:
        return f"/api/v1/jobs/{self.id}"

    def _change(self, verb: str, **values: object) -> None:
        for note in self._connection.send("POST", f"{self._route}:{verb}", None, **values).get("notes") or []:
            self._connection.say(f"note: {note}")

    def _watched(self) -> Watch:
        with self._starting:
            if self._watch is None:
                self._bind()
                self._watch = Watch(self._connection, self.id, (run for step in self._steps.values() for run in step))
                self._watch.start()
            return self._watch

    def _bind(self) -> None:
        ids: dict[str, list[str]] = {}
        for task in sorted(self._all_tasks(), key=lambda task: int(task["id"].rpartition("/")[2])):
            ids.setdefault(task.get("group") or task["name"], []).append(task["id"])
        for name, found in ids.items():
            step = self._steps.setdefault(name, Sweep(name, []))
            # A step of a pipeline has runs already, and more tasks than these if its spec makes it a gang.
            step._runs += [Run(name, index) for index in range(len(step), len(found))]
            for run, task_id in zip(step, found, strict=True):
                run._link = (self._connection, task_id)

    def _all_tasks(self) -> list[Json]:
        """Until a lost region is taken over, the others list only those of its tasks that they remember."""
        end = time.monotonic() + self._connection.retry_seconds
        while True:
            tasks = list(self._connection.items("/api/v1/tasks", job=self.id))
            is_whole = (tasks and "lastHeardAt" not in tasks[0]) or len(tasks) >= self.info()["tasks"]
            if is_whole or time.monotonic() > end:
                return tasks
            time.sleep(1)


class Map(Generic[R]):
    """Iterating gives the results in the order of the items, and raises the exception of an item that has failed."""

    def __init__(self, job: Job, step: str | None) -> None:
        self.job = job
        self.step = step

    def __repr__(self) -> str:
        return f"<Map {self.step or ''} of {self.job!r}>"

    def __iter__(self) -> Iterator[R]:
        return self.results()

    @property
    def progress(self) -> MapProgress:
        return self._reader().progress()

    def results(self, *, return_exceptions: bool = False) -> Iterator[R]:
        """Yields the results in order. With `return_exceptions`, a failed item yields its `TaskFailed`."""
        for _, result in self._reader().read(True, return_exceptions):
            yield result

    def as_completed(self, *, return_exceptions: bool = False) -> Iterator[tuple[int, R]]:
        """Yields the index and the result of each item, as the workers finish them."""
        yield from self._reader().read(False, return_exceptions)

    def to_pandas(self, *, return_exceptions: bool = False) -> Any:
        """Waits for all results, and returns a data frame with one row for each item.

        The keys of a dict become columns, and any other result lies in `result`. With `return_exceptions`, a failed
        item has its `TaskFailed` in `error`.
        """
        _tables.pandas()
        results = self._reader().read(True, return_exceptions, rows_as_dicts=True)
        return _tables.frame([{"error": row} if isinstance(row, TaskFailed) else row for _, row in results])

    def retry(self) -> Map[R]:
        """Waits for the job's end, and runs the failed and unfinished items again. The new map has all results."""
        self.job.wait()
        job = self.job.retry(failed=True)
        if self.job.id in job._connection.trusted_jobs:
            job._connection.trusted_jobs.add(job.id)
        return Map(job, self.step)

    def _reader(self) -> MapReader:
        return MapReader(self.job._connection, self.job.id, self.step, self._unfinished)

    def _unfinished(self, step: str) -> TaskFailed:
        """The log of a worker that has failed usually holds the cause."""
        state = self.job.wait()
        said = f"Job {self.job.id} ended as {state} with items left: {self.job.info().get('message') or ''}"
        failed = next((worker for worker in self.job[step] if worker.state == "Failed"), None)
        return TaskFailed(said.rstrip(": "), state=state, log=failed.log(tail=40) if failed else "")


def new_key(region: str) -> str:
    """Such a key means the same job in every region."""
    return f"{region}/{uuid.uuid4()}"


def submit(connection: Connection, spec: Json, key: str | None, bring: Callable[[str], None] | None = None) -> str:
    if spec.get("kind") == "Service":
        raise LeptonError("A spec of kind Service makes no job.", "Give it to lp.deploy().", "InvalidSpec")
    if spec.get("schedule"):
        raise LeptonError("A spec with a schedule makes no job now.", "Give it to lp.apply_schedule().", "InvalidSpec")
    if not key and connection.failover.others:
        key = new_key(connection.region())
    return _accepted(connection, connection.post_spec("/api/v1/tasks", spec, key or "", bring=bring))


def _accepted(connection: Connection, answer: Json) -> str:
    for note in answer.get("notes") or []:
        connection.say(f"note: {note}")
    count = answer["tasks"]
    connection.say(f"job {answer['job']} is submitted, with {count:,} task{'s' * (count != 1)}")
    return str(answer["job"])
