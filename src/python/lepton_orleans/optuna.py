"""Runs the trials of an Optuna study on the fleet. Only the driver needs Optuna."""

import math
import time
from collections.abc import Callable, Mapping
from concurrent import futures
from contextlib import suppress
from typing import Any

import optuna
from optuna.trial import TrialState

from ._client import Client
from ._errors import LeptonError, TaskFailed
from ._options import spec_name
from ._pipeline import Pipeline
from ._project import Project
from ._run import Run
from ._steps import Task

__all__ = ["optimize"]


def optimize(
    study: optuna.Study,
    task: Task[..., Any],
    suggest: Callable[[optuna.Trial], Mapping[str, object]],
    *,
    n_trials: int,
    parallel: int = 1,
    metric: str | None = None,
    **job: Any,
) -> None:
    """Asks the study for trials, runs each as a job, and tells the study what the function returned.

    `suggest` returns the function's arguments for a trial. The values of `metric` go to the study's pruner.
    All other keywords are those of `lp.job`.
    """
    if n_trials < 1 or parallel < 1:
        raise LeptonError("n_trials and parallel must be 1 or more.")
    if metric and len(study.directions) > 1:
        raise LeptonError("Optuna prunes no study with several objectives.", "Leave metric out.")
    if refused := job.keys() & {"idempotency_key", "dry_run"}:
        raise LeptonError(f"{min(refused)} is for one job, and each trial is a job of its own.")
    jobs = _Jobs(task, job)
    running: dict[Run[Any], optuna.Trial] = {}
    reported: dict[int, set[int]] = {}
    asked: optuna.Trial | None = None
    try:
        while n_trials or running:
            while n_trials and len(running) < parallel:
                asked = study.ask()
                running[jobs.submit(asked, suggest(asked))] = asked
                asked, n_trials = None, n_trials - 1
            futures.wait(running, 1 if metric else None, futures.FIRST_COMPLETED)
            for run, trial in list(running.items()):
                is_done = run.done()
                try:
                    history = run.history(metric) if metric else []
                    has_news = _report(trial, history, reported.setdefault(trial.number, set()))
                    is_pruned = not is_done and has_news and trial.should_prune() and run.cancel()
                except LeptonError as error:
                    # The trial goes on while the server is away, and its run says so.
                    if not error.is_transient:
                        raise
                    time.sleep(1)
                    continue
                if is_done:
                    _tell(study, running.pop(run), run)
                elif is_pruned:
                    study.tell(running.pop(run), state=TrialState.PRUNED)
    finally:
        # Nobody could tell the study of trials that outlive this call.
        for trial in [*running.values(), *([asked] if asked else [])]:
            study.tell(trial, state=TrialState.FAIL)
        for run in running:
            with suppress(LeptonError):
                run.cancel()


class _Jobs:
    """All trials run the folder as it was at the first one, unless a later one names another file."""

    def __init__(self, task: Task[..., Any], options: Mapping[str, Any]) -> None:
        self._task, self._options = task, dict(options)
        self._name = self._options.pop("name", task._called)
        # A client that has had an answer waits for a server that restarts, and a new one does not.
        self._options["client"] = self._options.get("client") or Client()
        self._project: Project | None = None

    def submit(self, trial: optuna.Trial, arguments: Mapping[str, object]) -> Run[Any]:
        with Pipeline(f"{spec_name(self._name)}-{trial.number}", **self._options) as job:
            self._project = job._project = self._project or job._project
            run = self._task.submit(**arguments)
        trial.set_user_attr("lepton_job", job.id)
        return run


def _report(trial: optuna.Trial, history: list[tuple[float, float]], known: set[int]) -> bool:
    new = {int(step): value for step, value in history if int(step) not in known and math.isfinite(value)}
    for step, value in new.items():
        trial.report(value, step)
    known.update(new)
    return bool(new)


def _tell(study: optuna.Study, trial: optuna.Trial, run: Run[Any]) -> None:
    failure = "The task was cancelled." if run.cancelled() else run.exception()
    if failure is None:
        study.tell(trial, run.result())
        return
    trial.set_user_attr("lepton_error", str(failure))
    study.tell(trial, state=TrialState.FAIL)
    run._connection.say(f"trial {trial.number} failed. {failure}")
    if isinstance(failure, BaseException) and not isinstance(failure, TaskFailed):
        raise failure
