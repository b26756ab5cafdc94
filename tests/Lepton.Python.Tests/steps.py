"""The functions that tests run on the fleet."""

import os
import signal
import subprocess
import sys
import threading
from pathlib import Path

import lepton_orleans as lp


@lp.task(cpus=0.1, memory="128MiB")
def echo(*args: object, **kwargs: object) -> object:
    return args, kwargs


@lp.task
async def double(number: int) -> int:
    return 2 * number


@lp.task
def write_files(source: lp.File) -> dict[str, object]:
    (lp.output_dir() / "shards" / "deep").mkdir(parents=True)
    (lp.output_dir() / "shards" / "deep" / "a b#%ü?.txt").write_text(source.read_text())
    (lp.output_dir() / "shards" / ".hidden").write_text("h")
    Path("tool.sh").write_text("beside the code")
    Path("tool.sh").chmod(0o755)
    return {"shards": lp.Folder(lp.output_dir() / "shards"), "tool": lp.File("tool.sh")}


@lp.task
def read_files(files: dict) -> list[object]:
    return [files["shards"].names(), files["tool"].read_text()]


@lp.task
def divide(by: int) -> float:
    print("about to divide")
    return 1 / by


@lp.task(cpus=0.1, memory="128MiB")
def score(x: float, fails: float | None = None) -> float:
    if x == fails:
        raise ValueError(f"{x} is bad")
    lp.log({"val/loss": (x - 2) ** 2 if x >= 0 else float("nan"), "x": 7}, step=1)
    return (x - 2) ** 2


@lp.task
def pick(runs: lp.Results) -> object:
    return [run.state for run in runs], runs.best().params, runs.best().result(), len(runs.succeeded())


@lp.task(cpus=0.1, memory="128MiB")
def train_until_stopped(loss: float) -> float:
    """Only a loss below 1 ever returns."""
    (lp.output_dir() / "partial").write_text("so far")
    try:
        lp.log({"loss": loss}, step=1)
        lp.log({"loss": loss}, step=2)
        if loss >= 1:
            threading.Event().wait()
    finally:
        (lp.output_dir() / "finally").write_text("cleaned up")
    return loss


@lp.task(checkpoint="1s")
def save_and_stay() -> None:
    (lp.checkpoint_dir() / "state.txt").write_text("epoch 3")
    print("saved")
    threading.Event().wait()


@lp.task
def variable(name: str) -> str:
    return os.environ[name]


@lp.task(cpus=0.1, spec={"gang": {"size": 2}}, retry=0)
def lose_second_member() -> None:
    if os.environ["LEPTON_GANG_RANK"] == "1":
        raise ValueError("the second member is lost")
    threading.Event().wait()


@lp.task
def import_elsewhere() -> int:
    return subprocess.run([sys.executable, "-c", "import lepton_orleans"], cwd="/", check=False).returncode


def where(power: int) -> tuple[int, str, int]:
    import submitit

    return 2**power, submitit.JobEnvironment().job_id, submitit.JobEnvironment().num_tasks


class Resumable:
    """Its first attempt gets SIGTERM, as at a time limit."""

    def __call__(self, begun: bool = False) -> str:
        if not begun:
            os.kill(os.getpid(), signal.SIGTERM)
            threading.Event().wait()
        return f"resumed in attempt {os.environ['LEPTON_ATTEMPT']}"

    def checkpoint(self, begun: bool = False) -> object:
        import submitit

        return submitit.helpers.DelayedSubmission(self, begun=True)
