"""Runs Python functions and commands on a Lepton fleet: `import lepton_orleans as lp`."""

import importlib
import sys
from typing import TYPE_CHECKING

from ._version import VERSION

# A node runs the copy that travelled with the job, which no installer has checked.
if sys.hexversion < 0x030A0000:
    raise ImportError(
        f"lepton_orleans needs Python 3.10 or later, and {sys.executable} is {sys.version.split()[0]}. "
        'Ask for another with lp.job(setup={"file": "requirements.txt", "python": "3.12"}) or lp.job(python=PATH).'
    )

if TYPE_CHECKING:
    from ._client import Client, attach
    from ._deleting import DeletedJob
    from ._deploy import apply_schedule, deploy, serve, service, services
    from ._errors import LeptonError, TaskFailed
    from ._files import File, Folder
    from ._goodput import Goodput
    from ._items import StoredObject, csv, lines, objects, parquet
    from ._job import Job, Map
    from ._map import MapProgress
    from ._pipeline import Pipeline
    from ._progress import Progress
    from ._results import Result, Results
    from ._run import Checkpoint, Explanation, Run
    from ._runtime import cache_dir, checkpoint_dir, log, output_dir
    from ._schedule import Schedule, schedule, schedules
    from ._service import Service
    from ._service_status import ServiceStatus
    from ._space import Distribution, Halving, loguniform, randint, uniform
    from ._steps import Options, Task, run, sweep, task
    from ._storage import Storage, StorageUse
    from ._sweep import Sweep

    job = Pipeline
else:

    def __getattr__(name: str) -> object:
        """Imports a name when it is first used, so that a task does not load the client."""
        defined = "Pipeline" if name == "job" else name
        for module, names in _MODULES.items():
            if defined in names:
                return globals().setdefault(name, getattr(importlib.import_module(f"{__name__}.{module}"), defined))
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")

    def __dir__() -> list[str]:
        return sorted({*globals(), *__all__})


_MODULES = {
    "_client": ("Client", "attach"),
    "_deleting": ("DeletedJob",),
    "_deploy": ("apply_schedule", "deploy", "serve", "service", "services"),
    "_errors": ("LeptonError", "TaskFailed"),
    "_files": ("File", "Folder"),
    "_goodput": ("Goodput",),
    "_items": ("StoredObject", "csv", "lines", "objects", "parquet"),
    "_job": ("Job", "Map"),
    "_map": ("MapProgress",),
    "_pipeline": ("Pipeline",),
    "_progress": ("Progress",),
    "_results": ("Result", "Results"),
    "_run": ("Checkpoint", "Explanation", "Run"),
    "_runtime": ("cache_dir", "checkpoint_dir", "log", "output_dir"),
    "_schedule": ("Schedule", "schedule", "schedules"),
    "_service": ("Service",),
    "_service_status": ("ServiceStatus",),
    "_space": ("Distribution", "Halving", "loguniform", "randint", "uniform"),
    "_steps": ("Options", "Task", "run", "sweep", "task"),
    "_storage": ("Storage", "StorageUse"),
    "_sweep": ("Sweep",),
}

__version__ = VERSION

__all__ = [
    "Checkpoint", "Client", "DeletedJob", "Distribution", "Explanation", "File", "Folder", "Goodput", "Halving", "Job",
    "LeptonError", "Map", "MapProgress", "Options", "Pipeline", "Progress", "Result", "Results", "Run", "Schedule",
    "Service", "ServiceStatus", "Storage", "StorageUse", "StoredObject", "Sweep", "Task", "TaskFailed",
    "apply_schedule", "attach", "cache_dir",
    "checkpoint_dir", "csv", "deploy", "job", "lines", "log", "loguniform", "objects", "output_dir", "parquet",
    "randint", "run", "schedule", "schedules", "serve", "service", "services", "sweep", "task", "uniform",
]
