"""A callback that Lightning loads by itself. It reports the training's progress to the agent."""

from __future__ import annotations

import contextlib
import importlib
import math
import os
import sys
import time
from typing import Any

_BASES = {"LeptonProgress": "lightning.pytorch", "LeptonProgressPL": "pytorch_lightning"}
_REPORT_EVERY_SECONDS = 0.5


class _Progress:
    _total = 0
    _reported_at = -math.inf

    def on_train_start(self, trainer: Any, *_: Any) -> None:
        total = getattr(trainer, "estimated_stepping_batches", 0)
        # global_step counts the steps of all optimizers, and only max_steps is in that unit.
        if len(trainer.optimizers) > 1:
            total = trainer.max_steps
        self._total = int(total) if 0 < total < math.inf else 0
        # PET_NNODES counts only the members that train together. Batch scripts and MPI remove it.
        sizes = (os.environ.get(name, "") for name in ("PET_NNODES", "LEPTON_ROLE_SIZE", "LEPTON_GANG_SIZE"))
        members = int(next(filter(str.isdigit, sizes), "1"))
        if trainer.world_size < members:
            advice = f"Give the Trainer num_nodes={members}"
            print(f"[lepton: Lightning trains without the other members of the gang. {advice}]", file=sys.stderr)

    def on_train_batch_end(self, trainer: Any, *_: Any, **__: Any) -> None:
        if time.monotonic() - self._reported_at >= _REPORT_EVERY_SECONDS:
            self.on_train_end(trainer)

    on_validation_batch_end = on_test_batch_end = on_predict_batch_end = on_train_batch_end

    def on_train_end(self, trainer: Any, *_: Any) -> None:
        self._reported_at = time.monotonic()
        if trainer.local_rank == 0:
            # A full disk must not end the training here.
            with contextlib.suppress(OSError), open(os.environ.get("LEPTON_METRICS_FILE", os.devnull), "a") as metrics:
                metrics.write(f"lepton.progress {self._total} {trainer.global_step}\n")

    def on_exception(self, trainer: Any, _: Any, exception: BaseException) -> None:
        # Lightning would exit with 0, as if the training were complete.
        if isinstance(exception, SystemExit) and type(exception).__name__ == "SIGTERMException" and not exception.code:
            exception.code = f"SIGTERM has stopped the training at step {trainer.global_step}."


def __getattr__(name: str) -> Any:
    """Makes the callback's class for one of Lightning's two packages. Spawned processes find it by its name."""
    if name not in _BASES:
        raise AttributeError(name)
    return globals().setdefault(name, type(name, (_Progress, importlib.import_module(_BASES[name]).Callback), {}))
