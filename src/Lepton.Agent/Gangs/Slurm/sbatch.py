"""Runs a batch script as Slurm does: once, on the first member of a gang. The others run what srun sends them.

Arguments: the script's interpreter with its options, the script, and its own arguments.
"""

from __future__ import annotations

import contextlib
import functools
import itertools
import json
import os
import queue
import re
import shlex
import signal
import socket
import subprocess
import sys
import threading
import time

from folder import Mirror, Version, listing, places, translator
from link import Link, Message, in_thread, relay_address, say
from listener import BACKLOG, Listener
from tasks import Tasks, exit_code, hold_sigterm, release_signals

# These count members, not tasks of srun, and Slurm does not set them.
GANG_VARIABLE = re.compile(
    r"(NODE_|GROUP_|LOCAL_)?RANK|(LOCAL_)?WORLD_SIZE|(PET|OMPI_COMM_WORLD)_\w+|OMPI_MCA_orte_hnp_uri|TF_CONFIG"
    r"|JAX_(NUM_PROCESSES|PROCESS_ID|LOCAL_DEVICE_IDS)"
)
STOP_NEWS_SECONDS = 10

SCRIPT = next((word for word in sys.argv if word.endswith("/.lepton-script")), sys.argv[-1])
WORK = os.path.dirname(os.path.abspath(SCRIPT))
HOME = os.path.join(WORK, ".lepton-slurm")
JOB = os.environ.get("LEPTON_TASK_ID", "").rpartition("/")[0]
ADDRESSES = os.environ.get("LEPTON_GANG_ADDRESSES", "127.0.0.1").split(",")
# The script and its steps do not inherit the key.
KEY = os.fsencode(os.environ.pop("LEPTON_GANG_KEY", ""))
stopped = threading.Event()


def hello() -> Message:
    names = [socket.gethostname(), socket.gethostname().split(".")[0], os.environ.get("LEPTON_NODE", "")]
    return {"job": JOB, "rank": int(os.environ.get("LEPTON_GANG_RANK", 0)), "names": names, "places": places(WORK)}


def install(members: list[Message]) -> None:
    """Puts srun and scontrol on the PATH, and describes the job to them."""
    os.makedirs(HOME, exist_ok=True)
    for name in ("srun", "scontrol"):
        program = os.path.join(os.path.dirname(os.path.abspath(__file__)), f"{name}.py")
        with open(os.path.join(HOME, name), "w") as file:
            file.write(f'#!/bin/sh\nexec {shlex.join([sys.executable, "-EBS", program, HOME])} "$@"\n')
        os.chmod(file.name, 0o755)
    nodes = [[ADDRESSES[member["rank"]], *member["names"]] for member in members]
    with open(os.path.join(HOME, "job.json"), "w") as file:
        json.dump({"nodes": nodes, "streams": [os.fstat(fd)[1:3] for fd in (0, 1, 2)]}, file)
    os.environ["LEPTON_SLURM_DIR"] = HOME
    os.environ["PATH"] = f"{HOME}:{os.environ.get('PATH', os.defpath)}"


class Relay:
    """The first member's end of the link to another member."""

    def __init__(self, link: Link, member: Message, seen: dict[str, Version]) -> None:
        self.link = link
        self._mirror = Mirror(WORK, dict(seen), link, translator(member["places"], places(WORK)))
        self._callers: dict[int, Link] = {}
        self._numbers = itertools.count()
        self._is_lost = False

    def listen(self) -> None:
        try:
            for message, data in self.link:
                if "path" in message:
                    self._mirror.receive(message, data, keeps_own=True)
                elif caller := self._callers.get(message["id"]):
                    caller.send(data, **message)
        except OSError as failure:
            say(f"srun: the files of another member cannot be written: {failure}")
        self._is_lost = True
        for caller in list(self._callers.values()):
            caller.send(lost=True)

    def call(self, caller: Link, step: Message, stdin: bytes) -> None:
        """Only the variables that the script has changed travel, so each member keeps its devices and secrets."""
        number, variables = next(self._numbers), step["variables"]
        self._callers[number] = caller
        if self._is_lost:
            caller.send(lost=True)
        step["unset"] = sorted(os.environ.keys() - variables.keys())
        step["variables"] = {name: value for name, value in variables.items() if os.environ.get(name) != value}
        self._mirror.send_changes()
        self.link.send(stdin, id=number, step=step)
        next(iter(caller), None)
        if not stopped.is_set():
            self.link.send(id=number, stop=True)
        for _ in caller:
            pass
        del self._callers[number]


def gather() -> list[tuple[Message, Link]]:
    """Admits each member once, and then frees the gang's port for the script."""
    port = int(os.environ["LEPTON_GANG_PORT"])
    others: dict[int, tuple[Message, Link]] = {}
    arrived: queue.Queue[tuple[Message, Link]] = queue.Queue()
    expected = len(ADDRESSES) - 1
    listener = Listener(KEY, is_first=True, members=expected, admit=lambda member, link: arrived.put((member, link)))
    address = ADDRESSES[0] if ADDRESSES[0].startswith("127.") else ""
    with socket.create_server((address, port), backlog=BACKLOG) as server:
        server.settimeout(0.2)
        accepting = in_thread(listener.serve, server, lambda: len(others) == expected)
        while len(others) < expected:
            member, link = arrived.get()
            rank = member.get("rank")
            if member.get("job") != JOB or rank not in range(1, len(ADDRESSES)) or rank in others:
                link.close()
                continue
            link.send(**hello())
            others[member["rank"]] = member, link
        with contextlib.suppress(OSError):
            server.shutdown(socket.SHUT_RDWR)
        accepting.join()
    return [others[rank] for rank in sorted(others)]


def run_script() -> int:
    others = gather()
    install([hello(), *(member for member, _ in others)])
    seen = dict(listing(WORK))
    relays = [Relay(link, member, seen) for member, link in others]
    server = socket.socket(socket.AF_UNIX)
    with relay_address(HOME) as address:
        server.bind(address)
        os.chmod(address, 0o600)
    server.listen(4096)

    def answer(caller: Link) -> None:
        if request := next(iter(caller), None):
            relays[request[0]["node"] - 1].call(caller, *request)
        caller.close()

    def accept() -> None:
        while True:
            in_thread(answer, Link(server.accept()[0]))

    script = subprocess.Popen(sys.argv[1:])
    hold_sigterm(lambda _: stopped.set())
    for work in (accept, *(relay.listen for relay in relays)):
        in_thread(work)
    code = exit_code(script.wait())
    if code == 128 + signal.SIGTERM and stopped.wait(1):
        # The agent would take this code for a program that died while it saved.
        return 1
    for relay in [] if stopped.is_set() else relays:
        relay.link.send(end=code)
    return code


def run_steps() -> int:
    seen = dict(listing(WORK))
    while True:
        try:
            link = Link(socket.create_connection((ADDRESSES[0], int(os.environ["LEPTON_GANG_PORT"]))))
            break
        except OSError:
            time.sleep(0.2)
    link.require_key(KEY, is_first=False)
    link.send(**hello())
    first = next(iter(link), None)
    if first is None:
        sys.exit("Connection closed by peer: the first member has not admitted this one, or lacks the gang's key.")
    translate = translator(first[0]["places"], places(WORK))
    mirror = Mirror(WORK, seen, link, translate)
    running: dict[int, tuple[Tasks, threading.Event]] = {}
    hold_sigterm(lambda _: stopped.set())

    def run(number: int, tasks: Tasks, ended: threading.Event) -> None:
        tasks.run()
        ended.set()
        if not stopped.is_set():
            mirror.send_changes()
            running.pop(number)
        link.send(id=number, done=True)

    for message, data in link:
        if "path" in message:
            mirror.receive(message, data, keeps_own=False)
        elif step := message.get("step"):
            kept = {name: value for name, value in os.environ.items() if name not in step["unset"]}
            step["variables"] = kept | {name: translate(value) for name, value in step["variables"].items()}
            step["command"], step["folder"] = list(map(translate, step["command"])), translate(step["folder"])
            tasks = Tasks(step, data, functools.partial(link.send, id=message["id"]))
            running[message["id"]] = tasks, threading.Event()
            in_thread(run, message["id"], *running[message["id"]])
        elif "stop" in message and (entry := running.get(message["id"])):
            entry[0].stop()
        elif "end" in message:
            for tasks, _ in list(running.values()):
                tasks.stop()
            if message["end"] == 0:
                return 0
            break
    else:
        # The agents of a gang stop its members at about the same time, and the tasks here may have to save.
        if stopped.wait(STOP_NEWS_SECONDS):
            left = list(running.values())
            for _, ended in left:
                ended.wait()
            return max([1, *(tasks.code for tasks, _ in left)])
    # A member that has succeeded would be left out of a restart. These words blame the first member.
    sys.exit("Connection closed by peer: the batch script has not succeeded.")


def main() -> int:
    for name in list(filter(GANG_VARIABLE.fullmatch, os.environ)):
        del os.environ[name]
    if len(ADDRESSES) > 1:
        if not KEY:
            sys.exit("srun needs the key of the gang, and this member has not got it.")
        return run_script() if hello()["rank"] == 0 else run_steps()
    install([hello()])
    release_signals()
    os.execvp(sys.argv[1], sys.argv[1:])


if __name__ == "__main__":
    sys.exit(main())
