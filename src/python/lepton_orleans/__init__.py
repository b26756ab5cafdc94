"""Runs Python functions and commands on a Lepton fleet: `import lepton_orleans as lp`."""

from ._client import Client, attach
from ._errors import LeptonError, TaskFailed
from ._files import File, Folder
from ._job import Job
from ._pipeline import Pipeline
from ._results import Result, Results
from ._run import Checkpoint, Explanation, Run
from ._runtime import cache_dir, checkpoint_dir, log, output_dir
from ._space import Distribution, Halving, loguniform, randint, uniform
from ._steps import Options, Task, run, sweep, task
from ._sweep import Sweep
from ._version import VERSION

__version__ = VERSION

job = Pipeline

__all__ = [
    "Checkpoint", "Client", "Distribution", "Explanation", "File", "Folder", "Halving", "Job", "LeptonError",
    "Options", "Pipeline", "Result", "Results", "Run", "Sweep", "Task", "TaskFailed", "attach", "cache_dir",
    "checkpoint_dir", "job", "log", "loguniform", "output_dir", "randint", "run", "sweep", "task", "uniform",
]
