"""A local fleet on the machine's first GPU, and the means to drive it."""

import contextlib
import json
import os
import shlex
import shutil
import socket
import subprocess
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any, TypeVar

T = TypeVar("T")
PROGRAM = ("python3", "program.py")
ENDED = ("Succeeded", "Failed", "Cancelled")


def expect(condition: object, otherwise: str) -> None:
    if not condition:
        raise AssertionError(otherwise)


def _free_ports(count: int) -> list[str]:
    with contextlib.ExitStack() as stack:
        servers = [stack.enter_context(socket.create_server(("127.0.0.1", 0))) for _ in range(count)]
        return [str(server.getsockname()[1]) for server in servers]


class Fleet:
    """Each wait ends at `deadline`. Each command and its output is added to `transcript`."""

    def __init__(self, lepton: str, folder: Path) -> None:
        self.folder, self.deadline = folder, 0.0
        self.transcript: list[str] = []
        self.jobs: list[str] = []
        self.process: subprocess.Popen[bytes] | None = None
        self._lepton, self._ports = lepton, _free_ports(3)
        self._server = f"http://127.0.0.1:{self._ports[0]}"
        self._work = shutil.copytree(Path(__file__).with_name("programs"), folder / "programs")
        self._others: list[subprocess.Popen[bytes]] = []
        self.fakes = {name: value for name, value in os.environ.items() if name.startswith("FAKE_")}
        self._variables = {name: value for name, value in os.environ.items() if not name.startswith("LEPTON_")} | {
            "LEPTON_SERVER": self._server,
            "LEPTON_HOME": str(folder / "home"),
            "XDG_CONFIG_HOME": str(folder / "config"),
            "CUDA_DEVICE_ORDER": "PCI_BUS_ID",
        }

    def up(self) -> None:
        api, silo, gateway = self._ports
        ports = ("--port", api, "--silo-port", silo, "--gateway-port", gateway)
        options = ("--regions", "1", "--containers", "none", "--visible-devices", "0")
        self.process = self._spawn("up", self._lepton, "up", *ports, *options)
        self._variables["CUDA_VISIBLE_DEVICES"] = self.until("a GPU is offered", self.card)["uuid"]

    def by_hand(self, name: str, *arguments: object) -> subprocess.Popen[bytes]:
        """Starts a program outside of the fleet. Its output goes to NAME.log."""
        self._others.append(self._spawn(name, *PROGRAM, *map(str, arguments)))
        return self._others[-1]

    def call(self, *words: object, check: bool = True) -> str:
        line = [str(word) for word in words]
        self.transcript.append(f"$ {shlex.join(line)}")
        done = subprocess.run(
            line, cwd=self._work, env=self._variables, timeout=self.left(), text=True, errors="replace",
            stdin=subprocess.DEVNULL, capture_output=True)
        self.transcript.append((done.stdout + done.stderr).rstrip())
        expect(not check or done.returncode == 0, f"{shlex.join(line)} has left with {done.returncode}")
        return done.stdout

    def lepton(self, *words: object, check: bool = True) -> str:
        return self.call(self._lepton, *words, check=check)

    def submit(self, options: str, *arguments: object) -> str:
        """Starts a function of program.py as a job, and returns its id."""
        variables = [f"--env={name}={value}" for name, value in self.fakes.items()]
        job = self.lepton("run", "-d", "-q", *options.split(), *variables, "--", *PROGRAM, *arguments).strip()
        self.jobs.append(job)
        return job

    def get(self, path: str) -> str:
        direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        with direct.open(self._server + path, timeout=self.left()) as answer:
            return str(answer.read().decode(errors="replace"))

    def api(self, path: str) -> Any:
        return json.loads(self.get(f"/api/v1/{path}"))

    def card(self) -> Any:
        return next((item["device"] for item in self.api("devices")["items"]), None)

    def task(self, job: str) -> Any:
        return self.api(f"tasks/{job}/0")

    def log(self, job: str) -> str:
        return self.get(f"/api/v1/tasks/{job}/0/logs")

    def prints(self, job: str, text: str) -> None:
        self.until(f"{job} prints '{text}'", lambda: self.task(job)["state"] in ENDED or text in self.log(job))
        expect(text in self.log(job), f"{job} has ended without printing '{text}'")

    def ends(self, job: str, state: str = "Succeeded") -> Any:
        """Returns the attempts of the job's first task."""
        self.until(f"{job} ends", lambda: self.api(f"jobs/{job}")["state"] in ENDED)
        expect(self.api(f"jobs/{job}")["state"] == state, f"{job} has not {state}: {self.task(job).get('message')}")
        return self.task(job)["attempts"]

    def until(self, what: str, look: Callable[[], T]) -> T:
        failure = None
        while time.monotonic() < self.deadline:
            try:
                if found := look():
                    return found
            except OSError as error:
                failure = error
            time.sleep(0.1)
        raise TimeoutError(f"waited in vain until {what}") from failure

    def left(self) -> float:
        return max(0.1, self.deadline - time.monotonic())

    def descendants(self) -> dict[int, str]:
        """Returns the command line of each process below `lepton up`."""
        table = subprocess.check_output(["ps", "-eww", "-o", "pid=,ppid=,args="], text=True, errors="replace")
        rows = [(int(pid), int(up), words) for pid, up, words in (row.split(None, 2) for row in table.splitlines())]
        found = {self.process.pid: ""} if self.process else {}
        while more := {pid: words for pid, parent, words in rows if parent in found and pid not in found}:
            found |= more
        return found

    def clear(self) -> None:
        """Ends what a step has left, and records how its jobs have fared."""
        for process in self._others:
            process.kill()
            process.wait()
        jobs, self.jobs, self._others = self.jobs, [], []
        if self.process is None or self.process.poll() is not None:
            return
        for job in jobs:
            self.lepton("status", job, check=False)
            self.lepton("logs", job, "--tail", 15, check=False)
        self.lepton("devices", "-o", "wide", check=False)
        for service in self.lepton("services", "-o", "name", check=False).split():
            self.lepton("service", "logs", service, check=False)
            self.lepton("service", "remove", service, "--wait", check=False)
        for job in self.lepton("jobs", "--live", "-o", "name", check=False).split():
            self.lepton("cancel", job, "--force", "--wait", check=False)

    def _spawn(self, name: str, *words: str) -> subprocess.Popen[bytes]:
        self.transcript.append(f"$ {shlex.join(words)} >{name}.log &")
        with open(self.folder / f"{name}.log", "w") as log:
            return subprocess.Popen(
                words, cwd=self._work, env=self._variables, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
