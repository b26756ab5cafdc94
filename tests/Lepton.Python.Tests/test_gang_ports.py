"""Connections without the key neither end a member of a gang nor keep the other members out."""

import contextlib
import os
import socket
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAMS = Path(__file__).resolve().parents[2] / "src/Lepton.Agent/Gangs/Slurm"
PATIENCE = 300
OPEN_FILES = 100


class GangPortTests(unittest.TestCase):
    def setUp(self) -> None:
        self.owned = contextlib.ExitStack()
        self.addCleanup(self.owned.close)
        # A socket that is bound but does not listen reserves the port for the member.
        reserved = self.owned.enter_context(socket.socket())
        reserved.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        reserved.bind(("127.0.0.1", 0))
        self.port = reserved.getsockname()[1]

    def start(self, rank: int, program: str, *arguments: str) -> subprocess.Popen[bytes]:
        folder = self.owned.enter_context(tempfile.TemporaryDirectory())
        Path(folder, "script").touch()
        variables = {
            "PATH": os.environ["PATH"], "LEPTON_GANG_RANK": str(rank), "LEPTON_GANG_PORT": str(self.port),
            "LEPTON_GANG_ADDRESSES": "127.0.0.1,127.0.0.1", "LEPTON_GANG_KEY": "key", "LEPTON_MPI_DIR": folder,
        }
        limited = ["sh", "-c", f'ulimit -n {OPEN_FILES}; exec "$@"', "sh", sys.executable, "-EBS"]
        member = subprocess.Popen([*limited, PROGRAMS / program, *arguments], cwd=folder, env=variables)
        self.owned.enter_context(member)
        self.owned.callback(member.kill)
        return member

    def connect(self, member: subprocess.Popen[bytes]) -> socket.socket:
        while True:
            with contextlib.suppress(ConnectionRefusedError):
                return self.owned.enter_context(socket.create_connection(("127.0.0.1", self.port), PATIENCE))
            with contextlib.suppress(subprocess.TimeoutExpired):
                self.fail(f"The member has exited with {member.wait(0.05)}.")

    def crowd(self, member: subprocess.Popen[bytes]) -> None:
        """Opens more idle connections than the member may have files, and waits until it has greeted each."""
        for _ in range(OPEN_FILES + 20):
            self.assertTrue(self.connect(member).recv(1))
            self.assertLess(len(os.listdir(f"/proc/{member.pid}/fd")), OPEN_FILES - 20)

    def test_a_member_of_an_mpi_gang_starts_a_daemon_beside_idle_connections(self) -> None:
        self.crowd(self.start(1, "mpi.py", "member", f"0,{self.port}", "1,1"))

        launcher = self.start(0, "mpi.py", "ssh", f"0,{self.port}", "lepton-member-1", "exit 7")

        self.assertEqual(7, launcher.wait(PATIENCE))

    def test_a_batch_script_starts_beside_idle_connections(self) -> None:
        first = self.start(0, "sbatch.py", "sh", "script")
        self.crowd(first)

        second = self.start(1, "sbatch.py", "sh", "script")

        self.assertEqual([0, 0], [first.wait(PATIENCE), second.wait(PATIENCE)])

    def test_a_long_first_line_is_not_kept(self) -> None:
        peer = self.connect(self.start(1, "mpi.py", "member", f"0,{self.port}", "1,1"))
        peer.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 1 << 16)

        with self.assertRaises(ConnectionError):
            peer.sendall(bytes(15 << 20))
