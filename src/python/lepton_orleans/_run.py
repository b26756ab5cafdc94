"""One task of a job, as a future."""

import json
import math
import re
import threading
import time
from collections.abc import Iterator, Mapping
from concurrent.futures import Future
from dataclasses import dataclass
from typing import Any, TypeVar

from . import _logs
from ._errors import LeptonError, TaskFailed, also_as
from ._files import File, Folder, Stored
from ._http import Connection, Json, Response
from ._progress import Progress, progress_of
from ._ranking import Facts
from ._tags import TAG
from ._trust import require_trust
from ._values import RESULT_FILE, decode, parameter_value

R = TypeVar("R")

# The last points of a curve may reach the server after the end of their task.
_CURVE_SECONDS = 30
# The server cancels a task whose dependency, set-up or gang has failed. For its future that is a failure.
# No field of a task tells these from a cancel that somebody asked for, so the words of its message must.
_FOR_A_FAILURE = re.compile(
    r"^dependency \S+ tasks? \d|^task \d+: (On \d+ nodes, )?the set-up |, which it waited for, "
    r"|^Task \d+ of its gang ended |^No majority of the copies "
)


@dataclass(frozen=True)
class Explanation:
    """Why a task is in its state, and what would help."""

    state: str
    reason: str | None
    evidence: str
    next: list[str]

    def __str__(self) -> str:
        return " ".join([f"{self.reason or self.state}: {self.evidence}".rstrip(".: ") + ".", *self.next])


@dataclass(frozen=True)
class Checkpoint:
    attempt: int
    step: int | None
    saved_at: str
    files: Folder


class Run(Future[R]):
    """Its result is what the function returned, or the outputs of a command; None if it was stopped early."""

    def __init__(self, step: str, index: int) -> None:
        super().__init__()
        self.step = step
        self.index = index
        self._link: tuple[Connection, str] | None = None
        self._last: Json | None = None
        # The values of the parameters whose text is only a label, by name and label.
        self._labelled: Mapping[str, Mapping[str, object]] = {}
        self._settling = threading.Lock()

    def __repr__(self) -> str:
        return f"<Run {self.step}/{self.index}>"

    @property
    def id(self) -> str:
        return self._bound[1]

    @property
    def role(self) -> str | None:
        """Its role in its gang; None if it has none."""
        role = self._summary().get("role")
        return None if role is None else str(role)

    @property
    def progress(self) -> Progress:
        return progress_of(self.info())

    @property
    def state(self) -> str:
        return self._facts().state

    @property
    def stopped_early(self) -> bool:
        return self._facts().stopped_early

    @property
    def params(self) -> dict[str, Any]:
        return self._facts().params

    @property
    def metrics(self) -> dict[str, float]:
        """The last value of each metric, also while the task runs."""
        return self._facts().metrics

    @property
    def outputs(self) -> Folder:
        """The files that were kept, however the task ended."""
        return Folder(".", self._stored(self._summary()))

    @property
    def working_files(self) -> Folder:
        """The new and changed files of its working folder, however the task ended."""
        return Folder(".", self._stored(self._summary(), "workingFiles"))

    def info(self) -> Json:
        """The task with its attempts, as the REST API gives it."""
        return self._connection.get(self._route)

    def history(self, metric: str) -> list[tuple[float, float]]:
        """The steps and finite values of a metric. Later attempts replace earlier ones."""
        last = self.metrics.get(metric, math.nan) if self._last else math.nan
        give_up = time.monotonic() + _CURVE_SECONDS
        while True:
            curves = self._connection.get(f"{self._route}/metrics", name=metric, points=2000)["series"]
            curves.sort(key=lambda curve: curve["attempt"])
            if not math.isfinite(last) or (curves and curves[-1]["last"] == last) or time.monotonic() > give_up:
                break
            time.sleep(0.2)
        return sorted({s: v for curve in curves for s, v in zip(curve["steps"], curve["values"], strict=True)}.items())

    def explain(self) -> Explanation:
        said = self._connection.get(f"{self._route}/explain")
        return Explanation(said["state"], said.get("reason"), said.get("evidence") or "", said.get("next") or [])

    def log(self, tail: int | None = None, attempt: int | None = None) -> str:
        """The log of the newest attempt so far, or its last lines."""
        return _logs.read(self._connection, self._route, tail, attempt)

    def follow(self) -> Iterator[str]:
        """Yields the lines of the log until the task has ended."""
        return _logs.follow(self._connection, self._route)

    def checkpoints(self) -> list[Checkpoint]:
        """The checkpoints that are kept, the newest first."""
        route, found = f"{self._route}/checkpoints", []
        for item in self._connection.get(route)["items"]:
            stored = Stored(self._connection, f"{route}/{item['id']}", {file["name"]: file for file in item["files"]})
            found.append(Checkpoint(item["attempt"], item.get("step"), item["savedAt"], Folder(".", stored)))
        return found

    def result(self, timeout: float | None = None) -> R:
        _ = self._bound
        return super().result(timeout)

    def exception(self, timeout: float | None = None) -> BaseException | None:
        _ = self._bound
        return super().exception(timeout)

    def running(self) -> bool:
        return not self.done() and self.state == "Running"

    def cancel(self) -> bool:
        """Cancels the task, also while it runs. Returns False if it has ended in another way."""
        if not self.done():
            try:
                self._connection.send("DELETE", self._route)
            except LeptonError as error:
                if error.code != "AlreadyEnded":
                    raise
                return self.state == "Cancelled"
            self._finish(cancelled=True)
        return self.cancelled()

    @property
    def _bound(self) -> tuple[Connection, str]:
        if self._link is None:
            hint = "Leave the `with` block first, or pass the run to a later step as an argument."
            hint += " With a schedule, read the results from lp.schedule(NAME).jobs()."
            raise LeptonError(f"The job of '{self.step}' is not submitted yet.", hint)
        return self._link

    @property
    def _connection(self) -> Connection:
        return self._bound[0]

    @property
    def _route(self) -> str:
        return f"/api/v1/tasks/{self.id}"

    def _summary(self) -> Json:
        return self._last or self.info()

    def _facts(self, task: Json | None = None) -> Facts:
        task = task or self._summary()
        metrics = {metric["name"]: float(metric["value"]) for metric in task.get("metrics") or []}
        metrics.update({name: float(value) for name, value in (task.get("nonFiniteMetrics") or {}).items()})
        params = {
            name: self._labelled.get(name, {}).get(text, parameter_value(text))
            for name, text in (task.get("parameters") or {}).items()
        }
        return Facts(self.index, task["state"], task.get("stoppedEarly", False), params, metrics)

    def _stored(self, task: Json, field: str = "artifacts") -> Stored:
        if any("lists" in file for file in task.get(field) or []):
            task = self._with_files(field)
        files = {file["name"]: file for file in task.get(field) or []}
        return Stored(self._connection, f"{self._route}/outputs", files, self.id)

    def _with_files(self, field: str) -> Json:
        """A task with many files keeps their list in the region where it ran, which may be away."""

        def read(response: Response) -> Json:
            task: Json = json.load(response)
            for file in task.get(field) or []:
                if "lists" in file:
                    raise TimeoutError(f"the list of {file['lists']} files of {self.id} in {file['region']} is missing")
            return task

        return self._connection.call("GET", self._route, read)

    def _settle(self, task: Json | None = None, result_file: bytes | None = None) -> None:
        """Completes the future of a task that has ended. It fetches what it is not given."""
        task = task or self.info()
        self._last = task
        state, message, stored = task["state"], task.get("message") or "", self._stored(task)
        if state == "Cancelled" and not _FOR_A_FAILURE.search(message):
            self._finish(cancelled=True)
            return
        report = None
        if RESULT_FILE in stored.files:
            route = f"{stored.route}/{RESULT_FILE}"
            report = json.loads(result_file or self._connection.call("GET", route, lambda response: response.read()))
        if not self._labelled and "params" in (report or {}):
            values = self._optional(report, "params", stored) or {}
            self._labelled = {name: {task["parameters"][name]: value} for name, value in values.items()}
        if state != "Succeeded":
            said = f"Task {self.step}/{self.index} ({self.id}) ended as {state}: {message}".rstrip(": ")
            trace = (report or {}).get("traceback", "")
            failure = TaskFailed(said, self.id, state, trace, self.log(tail=20 + trace.count("\n")))
            cause = self._optional(report, "error", stored)
            self._finish(error=also_as(failure, cause) if isinstance(cause, Exception) else failure)
        elif report is None:
            self._finish(Folder(".", stored))
        else:
            self._finish(self._decode(report.get("value"), stored))

    def _decode(self, value: Any, stored: Stored) -> Any:
        job = self.id.rpartition("/")[0]
        return decode(
            value, lambda item: _KINDS[item[TAG]](item["name"], stored), lambda: require_trust(self._connection, job)
        )

    def _optional(self, report: Json | None, field: str, stored: Stored) -> Any:
        """Returns None if this process may not or cannot unpickle the field."""
        try:
            return self._decode((report or {}).get(field), stored)
        except LeptonError as error:
            if error.is_transient:
                raise
            return None

    def _finish(self, value: Any = None, error: BaseException | None = None, cancelled: bool = False) -> None:
        if not self._settling.acquire(blocking=False):
            return
        if cancelled:
            super().cancel()
            self.set_running_or_notify_cancel()
        elif error is not None:
            self.set_exception(error)
        else:
            self.set_result(value)


_KINDS: dict[str, type[File] | type[Folder]] = {"file": File, "folder": Folder}
