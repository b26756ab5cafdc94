"""The launcher of `lepton notebook`, with a shell script in place of JupyterLab."""

import os
import re
import shutil
import subprocess
import sys
import zipfile
from pathlib import Path

from support import LIMIT, ROOT, FolderTest

EDITS = """
echo edited >a.py; rm gone.py; mkdir -p new/empty env; echo cells >new/work.ipynb; echo '{"files": 1}' >manifest.json
echo tool >.tool; chmod +x .tool; ln -s a.py link; touch env/pyvenv.cfg; rm -r was; echo file >was
echo raw >"$(printf 'x\\377')"
"""
# The launcher is ready for a signal when it has started its second thread.
STOP = "until grep -q 'Threads:.2' /proc/$PPID/status; do sleep 0.1; done; kill $PPID; exec sleep 600"


class NotebookTests(FolderTest):
    def setUp(self) -> None:
        super().setUp()
        for name in ("a.py", "gone.py", "same.py", "was/folder"):
            self.put(f"sent/{name}", "original\n")

    def attempt(self, script: str, *, is_fresh: bool = True) -> str:
        if is_fresh:
            shutil.rmtree("work", ignore_errors=True)
            shutil.copytree("sent", "work")
        self.put("bin/jupyter-lab", f"#!/bin/sh\n{script}").chmod(0o755)
        env = {"PATH": f"{Path('bin').resolve()}:{os.environ['PATH']}", "NOTEBOOK_IDLE_SECONDS": "600"}
        env["PYTHONPATH"] = os.pathsep.join(sys.path)
        for variable, folder in (("CHECKPOINT_DIR", "saved"), ("LEPTON_OUTPUT_DIR", "out")):
            os.makedirs(folder, exist_ok=True)
            env[variable] = os.path.abspath(folder)
        command = [sys.executable, "-B", ROOT / "src/Lepton.Cli/Sessions/notebook.py"]
        done = subprocess.run(command, cwd="work", env=env, capture_output=True, text=True, timeout=LIMIT, check=False)
        self.assertEqual("", done.stderr)
        return done.stdout

    def test_changes_outlive_several_attempts_and_are_in_the_archive(self) -> None:
        self.attempt(EDITS + STOP)
        self.attempt("rm manifest.json")
        seen = self.attempt("cat link new/work.ipynb was x*; test -x .tool -a -d new/empty && echo *.* e*")
        self.assertEqual("edited\ncells\nfile\nraw\na.py same.py e*\n", seen)
        with zipfile.ZipFile("out/notebooks.zip") as archive:
            names = [".tool", "a.py", "link", "new/", "new/empty/", "new/work.ipynb", "was", "x\\xff"]
            self.assertEqual((names, b"edited\n"), (archive.namelist(), archive.read("a.py")))

    def test_credentials_are_named_and_not_kept_unless_a_rule_includes_them(self) -> None:
        said = self.attempt("echo '!.env' >.leptonignore; echo a >.env; echo b >.netrc")
        self.assertRegex(said, "Not kept, holds credentials .*: '.netrc'")
        self.assertRegex(Path("saved/left-out.txt").read_text(), "^holds credentials .*: '.netrc'")
        with zipfile.ZipFile("out/notebooks.zip") as archive:
            self.assertEqual([".env", ".leptonignore"], archive.namelist())
        self.assertEqual(".env\n", self.attempt("ls -A | grep -e env -e netrc"))

    def test_a_kill_loses_nothing_that_was_saved_at_an_interval(self) -> None:
        wait = "until grep -qs edited ../saved/files/a.py && [ -e ../saved/manifest.json ]; do sleep 0.1; done"
        self.attempt(f"echo edited >a.py; {wait}; kill -9 $PPID")
        self.assertEqual("edited\n", self.attempt("cat a.py"))

    def test_later_files_of_a_lasting_folder_are_left_alone(self) -> None:
        self.attempt(EDITS)
        for name in ("a.py", "gone.py"):
            self.put(f"work/{name}", "later\n")
        self.assertEqual("later\nlater\n", self.attempt("cat a.py gone.py", is_fresh=False))

    def test_a_data_set_pushes_out_nothing(self) -> None:
        self.put("sent/link.py", "import os\nfor i in range(20_500): os.symlink(f'/all/{i}', f'set/{i}')")
        self.attempt(f"echo notes >notes; mkdir set .cache; echo kept >.cache/mine; {sys.executable} link.py")
        self.assertEqual("notes\nkept\n20500\n", self.attempt("cat notes .cache/mine; ls set | wc -l"))

    def test_a_large_file_is_left_to_the_agent_at_the_end(self) -> None:
        self.attempt("trap 'truncate -s 9M big; exit' TERM; kill $PPID; while :; do sleep 0.1; done")
        self.assertEqual(os.path.realpath("work/big"), os.path.realpath("saved/files/big"))

    def test_the_agent_has_the_same_rules_for_what_can_be_made_again(self) -> None:
        ours = (ROOT / "src/Lepton.Cli/Sessions/changes.py").read_text().replace("\\Z", "\\z")
        theirs = (ROOT / "src/Lepton.Agent/Attempts/Remakable.cs").read_text()
        for rule, other in (
            (r'r"""\n(.*?)""",', r'"""\n(.*?)""",'),
            (r'OF_HUB = re.compile\(r"(.*?)"', r'Regex\(@"(.*?)"'),
            (r"OF_VENV = {(.*?)}", r"name is (.*?);"),
        ):
            mine, agents = re.findall(rule, ours, re.DOTALL)[0], re.findall(other, theirs, re.DOTALL)[0]
            self.assertEqual(mine.replace('",', '" or').split(), agents.split())
