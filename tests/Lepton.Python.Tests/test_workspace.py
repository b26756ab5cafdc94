"""When the launcher of `lepton dev` counts a workspace as idle."""

import hashlib
import os
import subprocess
import sys
import uuid

from support import LIMIT, ROOT, FolderTest

# Each pause of the launcher's watch runs one line of stdin instead, so no test depends on time.
STEPPED = """
import os, runpy, subprocess, sys, time
sleep = time.sleep
def step(seconds):
    if seconds != 1:
        return sleep(seconds)
    print(end=".")
    subprocess.run(sys.stdin.readline(), shell=True, check=True, stdin=subprocess.DEVNULL)
time.sleep = step
sys.path.insert(0, os.path.dirname(sys.argv[1]))
runpy.run_path(sys.argv[1])
"""
STARTED = "& echo $! >pid; until grep -qx sleep /proc/$!/comm; do sleep 0.05; done"


class WorkspaceTests(FolderTest):
    def intervals(self, *steps: str, **more: str) -> int:
        env = {"PATH": os.environ["PATH"], "WORKSPACE_IDLE_SECONDS": "4", "LEPTON_ATTEMPT_ID": str(uuid.uuid4())}
        env |= more
        env["PYTHONPATH"] = os.pathsep.join(sys.path)
        for variable, folder in (("CHECKPOINT_DIR", "saved"), ("LEPTON_OUTPUT_DIR", "out")):
            os.mkdir(folder)
            env[variable] = os.path.abspath(folder)
        command = [sys.executable, "-Bc", STEPPED, ROOT / "src/Lepton.Cli/Sessions/workspace.py"]
        said = subprocess.check_output(command, input="\n".join(steps), env=env, text=True, timeout=LIMIT)
        return said.index("The workspace was idle")

    def test_a_sleeping_program_is_no_use_and_the_last_file_is_kept(self) -> None:
        self.assertEqual(1 + 4, self.intervals(f"sleep 600 {STARTED}", "", "", "", "echo >last"))
        self.assertTrue(os.path.exists("saved/files/last"))

    def test_an_open_session_is_use(self) -> None:
        end = "kill $(cat pid); while grep -qs . /proc/$(cat pid)/environ; do sleep 0.05; done"
        self.assertEqual(7 + 4, self.intervals(f"LEPTON_SESSION_ID=1 sleep 600 {STARTED}", *[""] * 6, end))

    def test_a_connection_between_two_checks_is_use(self) -> None:
        self.assertEqual(3 + 4, self.intervals("", "", "touch -d tomorrow out/.workspace"))

    def test_a_program_that_computes_is_use(self) -> None:
        self.put("cpu.py", "import os, time\nwhile time.process_time() < 0.2: pass\nos.execlp('sleep', 'sleep', '600')")
        self.assertEqual(3 + 4, self.intervals("", "", f"{sys.executable} cpu.py {STARTED}"))

    def test_a_program_without_the_variables_is_known_by_its_limit(self) -> None:
        self.put("cpu.py", "import os, time\nwhile time.process_time() < 0.2: pass\nos.execlp('sleep', 'sleep', '600')")
        attempt = str(uuid.uuid4())
        locks = int.from_bytes(hashlib.sha256(attempt.encode()).digest()[:4], "big") >> 2 | 1 << 30
        start = f"prlimit --locks={locks}: env -i PATH=$PATH setsid {sys.executable} cpu.py {STARTED}"
        self.assertEqual(3 + 4, self.intervals("", "", start, LEPTON_ATTEMPT_ID=attempt))

    def test_a_busy_gpu_is_use_while_the_workspace_has_a_program(self) -> None:
        source = ROOT / "tests/fakes/nvml/fake_nvml.c"
        subprocess.check_call(["cc", "-shared", "-fPIC", "-pthread", "-o", "libnvidia-ml.so.1", source])
        self.put("devices.ini", "[gpu0]\nuuid = GPU-0\nutil = 90\n")
        self.put("control", "")
        driver = {"LD_LIBRARY_PATH": os.getcwd(), "FAKE_NVML_CONFIG": "devices.ini", "FAKE_NVML_CONTROL": "control"}
        steps = ["", "", f"sleep 600 {STARTED}", "", "", "", "sed -i s/90/0/ devices.ini; echo 'util 0 0' >>control"]
        self.assertEqual(6 + 4, self.intervals(*steps, CUDA_VISIBLE_DEVICES="GPU-0", **driver))
