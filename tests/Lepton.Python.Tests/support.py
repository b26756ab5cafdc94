"""A real fleet that all tests share, and a folder and environment for each test."""

import atexit
import contextlib
import io
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import zipfile
from collections.abc import Callable
from functools import cache
from importlib import metadata
from importlib.util import find_spec
from pathlib import Path
from typing import Any
from unittest import mock

import lepton_orleans as lp

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
LEPTON = Path(os.environ.get("LEPTON_TEST_PROGRAMS") or ROOT / "src/Lepton.Cli/bin/Release/net11.0", "lepton")
# This limit only ends a test that hangs.
LIMIT = 300

_ENVIRONMENT = {k: v for k, v in os.environ.items() if not k.startswith("LEPTON_") and k != "SSL_CERT_FILE"}


def eventually(what: str, condition: Callable[[], Any]) -> Any:
    end = time.monotonic() + LIMIT
    while not (found := condition()):
        if time.monotonic() > end:
            raise AssertionError(f"Waited in vain for {what}.")
        time.sleep(0.1)
    return found


def reserved_port() -> int:
    """The socket stays bound, so no other test gets the port; a server that reuses addresses can listen on it."""
    holder = socket.socket()
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", 0))
    atexit.register(holder.close)
    return holder.getsockname()[1]


def start(folder: Path, arguments: list[object], is_ready: Callable[[], Any]) -> Callable[[], None]:
    """Starts `lepton`, and returns what stops it."""
    # Tasks get the real interpreter as python3, since a version manager's stand-in starts slowly.
    (folder / "bin").mkdir()
    (folder / "bin" / "python3").symlink_to(os.path.realpath(sys.executable))
    env = {**_ENVIRONMENT, "PATH": f"{folder / 'bin'}:{_ENVIRONMENT['PATH']}", "XDG_CONFIG_HOME": str(folder)}
    with (folder / "log").open("wb") as log:
        process = subprocess.Popen(
            [LEPTON, *map(str, arguments)], cwd=folder, env=env, stdin=subprocess.DEVNULL, stdout=log, stderr=log
        )

    def stop() -> None:
        process.send_signal(signal.SIGTERM)
        process.wait(LIMIT)

    def is_up() -> bool:
        if process.poll() is not None:
            raise AssertionError(f"lepton has ended:\n{(folder / 'log').read_text()}")
        with contextlib.suppress(lp.LeptonError):
            return bool(is_ready())
        return False

    try:
        eventually("lepton to start", is_up)
    except BaseException:
        stop()
        raise
    return stop


@cache
def fleet() -> str:
    folder, port = Path(tempfile.mkdtemp(prefix="lepton-python-fleet-")), reserved_port()
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    ports = ["--port", port, "--silo-port", reserved_port(), "--gateway-port", reserved_port()]
    connection = lp.Client(f"http://127.0.0.1:{port}", retry_seconds=0)._connection
    arguments = ["up", "--regions", "us-east", "--cpus", 8, "--containers", "none", "--home", folder / "home", *ports]
    atexit.register(start(folder, arguments, lambda: connection.get("/api/v1/nodes")["items"]))
    return connection.server


def pack_installed(name: str, folder: Path) -> None:
    """Makes a wheel of an installed package, since tests use no package index."""
    version, source = metadata.version(name), Path(find_spec(name).origin).parent
    with zipfile.ZipFile(folder / f"{name}-{version}-py3-none-any.whl", "w") as wheel:
        for path in source.rglob("*.py"):
            wheel.write(path, path.relative_to(source.parent))
        info = f"{name}-{version}.dist-info"
        wheel.writestr(f"{info}/METADATA", f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n")
        wheel.writestr(f"{info}/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
        wheel.writestr(f"{info}/RECORD", "".join(f"{name},,\n" for name in [*wheel.namelist(), f"{info}/RECORD"]))


class FolderTest(unittest.TestCase):
    """The test runs in an empty folder, with no settings. `said` holds what the SDK printed."""

    def setUp(self) -> None:
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        signal.signal(signal.SIGALRM, lambda *_: self.fail("The test hangs."))
        signal.alarm(2 * LIMIT)
        stack.callback(signal.alarm, 0)
        self.home = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="lepton-python-"))).resolve()
        self.folder = self.home / "my project"
        self.folder.mkdir()
        own = {"XDG_CONFIG_HOME": str(self.home), "XDG_STATE_HOME": str(self.home)}
        stack.enter_context(mock.patch.dict(os.environ, {**_ENVIRONMENT, **own}, clear=True))
        stack.callback(os.chdir, os.getcwd())
        os.chdir(self.folder)
        self.said = stack.enter_context(contextlib.redirect_stderr(io.StringIO()))

    def put(self, name: str, content: str | bytes = "") -> Path:
        path = self.folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content.encode() if isinstance(content, str) else content)
        return path

    def call(self, *command: object, typed: str = "") -> str:
        words = [str(word) for word in command]
        done = subprocess.run(words, input=typed, capture_output=True, text=True, timeout=LIMIT, check=False)
        self.assertEqual(0, done.returncode, done.stdout + done.stderr)
        return done.stdout

    def refused(self, words: str) -> Any:
        return self.assertRaisesRegex(lp.LeptonError, words)

    def script(self, *command: str) -> str:
        os.environ["PYTHONPATH"] = f"{ROOT}/src/python"
        return self.call(sys.executable, "-B", *command)

    def wheel(self) -> Path:
        return self.home / self.call(sys.executable, ROOT / "src/python/packaging/wheel_backend.py", self.home).strip()


class FleetTest(FolderTest):
    """The folder holds the module `steps`, and the SDK's default server is the shared fleet."""

    def setUp(self) -> None:
        super().setUp()
        os.environ["LEPTON_SERVER"] = fleet()
        source = self.put("steps.py", (HERE / "steps.py").read_bytes())
        moved = mock.patch("steps.__file__", str(source))
        moved.start()
        self.addCleanup(moved.stop)
