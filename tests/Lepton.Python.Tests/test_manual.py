import json
import os
import re
import shutil
import signal
import subprocess
import sys
import unittest
from importlib.util import find_spec
from pathlib import Path

from support import ROOT, FolderTest, fleet, pack_installed

import lepton_orleans as lp


@unittest.skipUnless(shutil.which("uv") and find_spec("tqdm"), "This test needs uv and tqdm.")
class ManualTests(FolderTest):
    def test_the_lines_of_from_python_work_although_the_driver_is_killed(self) -> None:
        page = (ROOT / "infra/docs/get-started/python.md").read_text()
        install, packages, drive, fetch = re.findall("```sh\n(.*?)```", page, re.DOTALL)
        for name, text in re.findall(r"Save this as `(\S+)`:\s+```python\n(.*?)```", page, re.DOTALL):
            self.put(name, text)
        self.wheel()
        for name in ("cloudpickle", "tqdm"):
            pack_installed(name, self.home)
        os.environ.update(LEPTON_SERVER=fleet(), PACKAGES=str(self.home), PIP_NO_INDEX="1")
        os.environ.update(PIP_FIND_LINKS=str(self.home), PATH=f"{Path(sys.executable).parent}:{os.environ['PATH']}")
        os.environ.pop("PYTHONPATH", None)
        self.call("bash", "-ec", install + packages)

        shell = ["bash", "-ec", f". .venv/bin/activate; exec {drive}"]
        with subprocess.Popen(shell, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as driver:
            job = os.environ["JOB"] = driver.stdout.readline().strip()
            driver.kill()
            self.assertIn("the environment is built from requirements.txt", driver.stderr.read())
        self.assertEqual(-signal.SIGKILL, driver.returncode)
        self.assertIn("40 runs; the best:", self.call("bash", "-ec", f". .venv/bin/activate; {fetch}"))

        runs, model = lp.attach(job)["train"], json.loads(Path("best.json").read_text())
        rows = runs.rows()
        self.assertEqual((40, {"Succeeded"}), (len({row["lr"] for row in rows}), {row["state"] for row in rows}))
        self.assertEqual(min(row["val_loss"] for row in rows if not row["stopped_early"]), model["val_loss"])
        self.assertAlmostEqual(-2, model["a"] / model["b"], delta=0.5)
        self.assertIn("9/9", runs.best().log())
