"""The steps of the tier. Each raises if Lepton is wrong, and otherwise returns what it has measured."""

import itertools
import json
import os
import re
import signal
import statistics
import time
from pathlib import Path

from fleet import PROGRAM, Fleet, expect

Facts = dict[str, object]
GPU = "--gpus 1"
MIB = 1 << 20


def _since(start: float) -> float:
    return round(time.monotonic() - start, 2)


def _share(fraction: float) -> str:
    return f"{GPU} --cpus 0.5 --set resources.fraction={fraction}"


def _part(fleet: Fleet, fraction: float) -> int:
    return int(fleet.card()["memoryBytes"] * fraction)


def _sees_used(fleet: Fleet, size: int) -> None:
    fleet.until("the agent sees the memory", lambda: fleet.card().get("figures", {}).get("memoryUsedBytes", 0) >= size)


def up(fleet: Fleet) -> Facts:
    fleet.up()
    check = fleet.until("the GPU is checked", lambda: fleet.card().get("check"))
    card = fleet.card()
    expect((card["state"], check["outcome"], card["emulated"]) == ("Healthy", "Passed", False), f"the GPU is {card}")
    return {"model": card["model"], "mib": card["memoryBytes"] // MIB, "check": check["message"]}


def doctor(fleet: Fleet) -> Facts:
    report = Path("gpus.ini").resolve()
    report.unlink(missing_ok=True)
    said = fleet.lepton("doctor", "--run", "--report", report, check=False)
    verdicts = {name: verdict for verdict, name in re.findall(r"^(\w+) +run/\S+/(\S+)", said, re.MULTILINE)}

    # The fake driver has no device files. Limits on cores and memory depend on the machine's control groups.
    for name in ["start", "gpu-compute"] + ([] if fleet.fakes else ["gpu", "gpu-index"]):
        expect(verdicts.get(name) == "ok", f"the check {name} has not passed")
    expect("[gpu0]" in report.read_text(), "the report has no GPU")
    expect(fleet.card()["uuid"] not in report.read_text(), "the report has the GPU's UUID")
    return {"failures": re.findall(r"^fail +(\S+)", said, re.MULTILINE)}


def driver(fleet: Fleet) -> Facts:
    """A task sees the GPU that it was granted, and no other task does."""
    for job, count in ((fleet.submit(GPU, "count"), 1), (fleet.submit("", "count"), 0)):
        fleet.ends(job)
        fleet.prints(job, f"gpus {count}")
    return {}


def handover(fleet: Fleet) -> Facts:
    """How long the GPU idles, from the last work of one program until the next has its context."""
    loop, tasks = fleet.folder / "loop", fleet.folder / "tasks"
    fleet.call("sh", "-ec", 'for _ in $(seq 11); do "$@"; done', "sh", *PROGRAM, "tick", loop)
    fleet.ends(fleet.submit(f"{GPU} --array 11", "tick", tasks))
    facts: Facts = {}
    for file in (loop, tasks):
        gaps = [later - earlier for earlier, later in itertools.pairwise(map(float, file.read_text().split()))]
        expect(len(gaps) == 10, f"{len(gaps) + 1} of 11 programs have run in the {file.name}")
        facts[file.name] = {"median_s": round(statistics.median(gaps), 2), "worst_s": round(max(gaps), 2)}
    return facts


def training(fleet: Fleet) -> Facts:
    """A training is preempted at step 30, resumes from step 20, and ends with the weights of an undisturbed run."""
    settings = fleet.folder / "settings.yaml"
    settings.write_text("planning: {minimumRun: 1s}\n")
    fleet.lepton("settings", "apply", settings)
    job = fleet.submit(f"{GPU} --checkpoint-folder out", "train", 30)
    fleet.prints(job, "reached 30.")
    asked, ticks = time.time(), fleet.folder / "urgent"
    fleet.ends(fleet.submit(f"{GPU} --priority 90", "tick", ticks))
    attempts = fleet.ends(job)
    expect([attempt["end"] for attempt in attempts] == ["Preempted", "Completed"], f"its attempts are {attempts}")
    resumed = fleet.log(job)
    expect("reached 21." in resumed and "reached 20." not in resumed, "it has not resumed from step 20")
    weights = re.findall(r"weights \w+", fleet.call(*PROGRAM, "train"))[0]
    expect(weights in resumed, f"an undisturbed run has the {weights}")
    return {"urgent_on_gpu_after_s": round(float(ticks.read_text()) - asked, 2)}


def shares(fleet: Fleet) -> Facts:
    """JAX and PyTorch each fill 70 % of their share of one card, at the same time."""
    go, fractions = fleet.folder / "shares", {"jax": 0.25, "torch": 0.5}
    jobs = {name: fleet.submit(_share(f), "hold", name, _part(fleet, f * 0.7), go) for name, f in fractions.items()}
    for job in jobs.values():
        fleet.prints(job, "holds")
    _sees_used(fleet, _part(fleet, 0.75 * 0.7))
    go.touch()
    facts: Facts = {}
    for name, job in jobs.items():
        peak, share = fleet.ends(job)[0]["usage"]["peakMemoryBytes"], _part(fleet, fractions[name])
        expect(share * 0.7 <= peak <= share, f"{name} has held {peak} bytes of a share of {share}")
        facts[name] = {"held_mib": peak // MIB, "share_mib": share // MIB}
    return facts


def overrun(fleet: Fleet) -> Facts:
    """A task that takes twice its share is ended."""
    job = fleet.submit(_share(0.1), "hold", "torch", _part(fleet, 0.2), fleet.folder / "never")
    attempt = fleet.ends(job, "Failed")[0]
    expect(attempt["end"] == "OutOfMemory", f"it has ended as {attempt}")
    return {"message": attempt["message"]}


def full(fleet: Fleet) -> Facts:
    """A task can fill its card. When it asks for more, its status says that the GPU's memory ran out."""
    go, size = fleet.folder / "full", _part(fleet, 1) - 1536 * MIB
    job = fleet.submit(GPU, "hold", "torch", size, go, _part(fleet, 2))
    fleet.prints(job, "holds")
    _sees_used(fleet, size)
    go.touch()
    attempt = fleet.ends(job, "Failed")[0]
    expect("ran out of GPU memory" in fleet.lepton("status", job), "its status does not name the cause")
    expect(attempt["usage"]["peakMemoryBytes"] >= size, f"it is said to have used {attempt['usage']}")
    return {"message": attempt["message"]}


def unused(fleet: Fleet) -> Facts:
    """A task that never opens its GPU is told so."""
    job = fleet.lepton("run", "-d", "-q", *GPU.split(), "--", "sleep", 14).strip()
    fleet.jobs.append(job)
    fleet.ends(job)
    fleet.prints(job, "never seen on its GPU")
    return {}


def fault(fleet: Fleet) -> Facts:
    """A kernel that fails is its task's fault, and the card keeps working."""
    job = fleet.submit(GPU, "fault")
    attempts = fleet.ends(job, "Failed")
    expect([attempt["end"] for attempt in attempts] == ["ExitNonZero"], f"its attempts are {attempts}")
    expect(re.search("CUDA|cuCtxSynchronize", fleet.log(job)), "it has failed for another reason")
    fleet.until("the fault is counted", lambda: fleet.card().get("applicationFaults"))
    fleet.ends(fleet.submit(GPU, "tick", fleet.folder / "after-fault"))
    expect(fleet.card()["state"] == "Healthy", f"the GPU is {fleet.card()}")
    return {"message": attempts[0]["message"]}


def foreign(fleet: Fleet) -> Facts:
    """A task waits while another program has half of the card, and is told which."""
    go, ticks, size = fleet.folder / "foreign", fleet.folder / "after-foreign", _part(fleet, 0.5)
    other = fleet.by_hand("foreign", "hold", "torch", size, go)
    fleet.until("the program is seen", lambda: fleet.card().get("foreignMemoryBytes", 0) >= size)
    job = fleet.submit(GPU, "tick", ticks)
    fleet.until("the program is named", lambda: f"pid {other.pid}" in fleet.lepton("explain", job, check=False))
    expect(not ticks.exists(), "the task has started beside it")
    go.touch()
    expect(other.wait(fleet.left()) == 0, "the other program has failed")
    ended = time.time()
    fleet.ends(job)
    return {"on_gpu_after_s": round(float(ticks.read_text()) - ended, 2)}


def service(fleet: Fleet) -> Facts:
    """A service without replicas starts one for its first request."""
    spec = fleet.folder / "programs/service.json"
    spec.write_text(json.dumps({
        "apiVersion": "lepton.dev/v1", "kind": "Service", "name": "model", "files": ".", "resources": {"gpus": 1},
        "run": {"command": [*PROGRAM, "serve"], "env": fleet.fakes}, "ready": "/", "paths": ["/"],
        "replicas": {"min": 0, "max": 1}, "update": {"steady": "1s"},
    }))
    fleet.lepton("submit", spec)
    start, path = time.monotonic(), "/services/default/model/"
    token = fleet.until("the service answers", lambda: fleet.get(path))
    first, start = _since(start), time.monotonic()
    expect(token.isdigit() and all(fleet.get(path) == token for _ in range(100)), "its answers differ")
    return {"first_answer_s": first, "next_100_s": _since(start)}


def mapping(fleet: Fleet) -> Facts:
    """A map from Python gives the results of a loop."""
    expect("equal 1000" in fleet.call(*PROGRAM, "map_tokens"), "its results differ")
    return {}


def agent(fleet: Fleet) -> Facts:
    """A task keeps its GPU while its agent is killed and replaced."""

    def agents() -> list[int]:
        return [pid for pid, words in fleet.descendants().items() if re.search(r"Lepton\.Agent\b.* --region", words)]

    def next_reading() -> None:
        last = fleet.card().get("figures", {}).get("at")
        fleet.until("the agent reads the GPU", lambda: fleet.card().get("figures", {}).get("at", last) != last)

    go, size = fleet.folder / "agent", _part(fleet, 0.1)
    job = fleet.submit(GPU, "hold", "torch", size, go)
    fleet.prints(job, "holds")
    (old,) = agents()
    os.kill(old, signal.SIGKILL)
    start = time.monotonic()
    fleet.until("another agent runs", lambda: set(agents()) - {old})
    next_reading()
    back = _since(start)
    next_reading()
    card = fleet.card()
    expect(card["granted"] == 1 and not card.get("foreignPrograms"), f"the GPU is {card}")
    go.touch()
    attempts = fleet.ends(job)
    expect(len(attempts) == 1 and attempts[0]["usage"]["peakMemoryBytes"] >= size, f"its attempts are {attempts}")
    return {"back_after_s": back}


def down(fleet: Fleet) -> Facts:
    """A fleet that is stopped leaves no process, not even a task that holds the GPU."""
    job = fleet.submit(GPU, "hold", "torch", MIB, fleet.folder / "never")
    fleet.prints(job, "holds")
    assert fleet.process is not None
    fleet.process.terminate()
    expect(fleet.process.wait(fleet.left()) == 0, "lepton up has failed")
    fleet.until("no process is left", lambda: not fleet.call("pgrep", "-f", fleet.folder, check=False))
    return {}


ALL = [up, doctor, driver, handover, training, shares, overrun, full, unused, fault, foreign, service, mapping, agent,
       down]
