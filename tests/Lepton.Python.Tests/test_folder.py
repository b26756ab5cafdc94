import io
import os
import re
import shutil
import tarfile
import unittest
from unittest import mock

from support import LEPTON, ROOT, FleetTest, FolderTest

import lepton_orleans as lp
from lepton_orleans._archive import SDK_FOLDER, pack

PATTERNS = r"""
# a comment
*.log
!keep.log
/top.txt
build/
docs/**/*.tmp
**/cache
data/*
!data/small.csv
a?c
[xy]-[!0-9].bin
n[[:digit:]].txt
\#hash
blank\ 
trail   
deep/**
open[
"""  # noqa: W291
NAMES = """a.log keep.log sub/keep.log sub/b.log top.txt sub/top.txt build/x sub/build docs/a.tmp docs/x/y/b.tmp c.tmp
    sub/cache/x data/big.csv data/small.csv abc abbc x-a.bin y-1.bin n1.txt nn.txt #hash trail deep/a/b open[ A.LOG
    sub/own.txt own.txt ü.log""".split()  # noqa: SIM905

needs_git = unittest.skipUnless(shutil.which("git"), "This test needs Git.")


class FolderTests(FolderTest):
    def members(self, *named: str) -> dict[str, tarfile.TarInfo]:
        with pack(self.folder, named, (), {}) as archive:
            archive.file.seek(0)
            self.notes = archive.notes
            with tarfile.open(fileobj=io.BytesIO(archive.file.read())) as tar:
                return {m.name: m for m in tar if not m.isdir() and not m.name.startswith(SDK_FOLDER)}

    def test_credentials_stay_and_their_lookalikes_travel(self) -> None:
        lines = (ROOT / "tests/Lepton.Folders.Tests/credentials.txt").read_text().splitlines()[1:]
        cases = [[*line.split(" ", 2), "x"] for line in lines]
        for _, name, content, *_ in cases:
            self.put(name, content.replace("\\n", "\n"))
        self.assertEqual({case[1] for case in cases if case[0] == "travels"}, set(self.members()))

    def test_only_a_rule_of_leptonignore_includes_credentials(self) -> None:
        for name in (".env", ".netrc", ".pypirc", ".ssh/work", "conf/id_rsa"):
            self.put(name, "x")
        self.put(".gitignore", ".*ignore\n.pypirc\n!.netrc\n")
        self.put(".leptonignore", "!.env\n!.ssh/\n!conf/\n")
        self.assertEqual({".env", ".ssh/work"}, set(self.members(".netrc")))
        self.assertIn("credentials are not uploaded: .netrc, .pypirc, conf/id_rsa. ", self.notes[0])

    def test_all_clients_have_the_same_patterns_for_credentials(self) -> None:
        ours, theirs = (
            [text.split() for text in re.findall(r' r?"""\n(.*?)""",', source, re.DOTALL)]
            for source in (
                (ROOT / "src/python/lepton_orleans/_credentials.py").read_text(),
                (ROOT / "src/Lepton.Folders/Ignoring/CredentialFiles.cs").read_text(),
            )
        )
        self.assertEqual((3, theirs), (len(ours), ours))

    def test_a_download_travels_only_where_it_has_changed_or_is_named(self) -> None:
        (self.folder / "got" / "best").mkdir(parents=True)
        for name in ("model", "named", "edited", "best/model"):
            (self.folder / "got" / name).touch()
            os.utime(self.folder / "got" / name, (1000, 2000 if name == "edited" else 1000))
        (self.folder / ".leptonignore").write_text("!got/best/\nlepton\n.leptonignore\n")
        (self.folder / "lepton").mkdir()
        (self.folder / "lepton" / "downloads").write_text(f"1000000 1000000 {self.folder / 'got'}\n")

        with mock.patch.dict(os.environ, XDG_STATE_HOME=str(self.folder)):
            self.assertEqual({"got/named", "got/edited", "got/best/model"}, set(self.members("got/named")))
        self.assertIn("not uploaded again: got. ", self.notes[0])

    @needs_git
    def test_sends_what_git_tracks_or_does_not_ignore(self) -> None:
        self.call("git", "init", "-q")
        for name in [*NAMES, "blank ", "excluded", "users", "build/tracked"]:
            self.put(name)
        self.put(".gitignore", PATTERNS)
        self.put("sub/.gitignore", "\ufeffown.txt\r\n!b.log\r\n")
        self.put(".git/info/exclude", "excluded")
        self.put("../git/ignore", "users")
        self.call("git", "add", "-f", "build/tracked")
        for self.folder in (self.folder, self.folder / "sub"):  # noqa: B020
            listed = self.call("git", "-C", self.folder, "ls-files", "-zco", "--exclude-standard")
            self.assertEqual(set(listed.split("\0")[:-1]), set(self.members()))

    @needs_git
    def test_case_counts_where_it_does_for_git(self) -> None:
        self.call("git", "init", "-q")
        self.put("Logs/a")
        self.put(".gitignore", "logs/")
        self.assertIn("Logs/a", self.members())
        self.call("git", "config", "core.ignoreCase", "true")
        self.assertNotIn("Logs/a", self.members())

    def test_a_note_names_scripts_with_crlf(self) -> None:
        for name, text in {"run.sh": "set -e\r\n", "good.sh": "set -e\n", "notes.txt": "a\r\n"}.items():
            self.put(name, text)
        self.members()
        self.assertTrue(self.notes[0].endswith(": run.sh. Save them with LF"), self.notes)

    def test_a_note_names_what_only_git_ignores(self) -> None:
        for name in ("data/train.bin", "old.bin", "__pycache__/a", "env/pyvenv.cfg"):
            self.put(name)
        self.put(".gitignore", "*.bin\n__pycache__\nenv")
        self.put(".leptonignore", "old.bin")
        self.members()
        self.assertIn("not uploaded: data/train.bin. ", self.notes[0])

    def test_a_named_path_travels_although_it_is_ignored(self) -> None:
        for name in ("data/a", "data/b", "models/x/y"):
            self.put(name)
        self.put(".leptonignore", "data\nmodels\n".encode("utf-16"))
        self.assertEqual({".leptonignore", "data/a", "models/x/y"}, set(self.members("data/a", "models")))

    def test_keeps_links_inside_follows_those_that_lead_out_and_notes_the_rest(self) -> None:
        self.put("sub/file")
        os.symlink(self.folder / "sub/file", "sub/inside")
        os.symlink(self.put("../elsewhere", "four"), "outside")
        os.symlink(self.home / "none", "broken")
        os.symlink(self.home, "loop")
        os.mkfifo("pipe")
        members = self.members()
        self.assertEqual({"sub/file", "sub/inside", "outside"}, set(members))
        self.assertEqual(("../sub/file", 4), (members["sub/inside"].linkname, members["outside"].size))
        self.assertEqual(["'broken'", "'loop'", "'pipe'"], [note.split()[0] for note in self.notes])

    def test_refuses_too_much_and_names_the_largest(self) -> None:
        os.truncate(self.put("data/sparse"), 2**30 + 1)
        with self.refused(r"data \(1,024.0 MiB\).*\.leptonignore"):
            self.members()


class SentFolderTests(FleetTest):
    @needs_git
    def test_a_task_finds_the_same_files_as_with_the_command_line(self) -> None:
        self.call("git", "init", "-q")
        for name in NAMES:
            self.put(name)
        self.put(".gitignore", PATTERNS)
        self.put(".leptonignore", "!data/big.csv\n!build/\nsub/\n")
        self.put("list", f"#!/bin/sh\nfind . -name {SDK_FOLDER} -prune -o -print | sort\n").chmod(0o755)
        os.symlink("own.txt", "link")
        found = list(lp.run(["./list"]).follow())
        self.assertEqual(self.call(LEPTON, "run", "-q", "--files", ".", "--", "./list").splitlines(), found)
        self.assertIn("./data/big.csv", found)

    def test_uploads_an_unchanged_folder_once(self) -> None:
        self.put("own", str(self.folder))
        for _ in range(2):
            lp.run("true").result()
        self.assertEqual(1, self.said.getvalue().count("uploading 2 files"))

    def test_files_stay_within_the_residency_of_their_job(self) -> None:
        with lp.job("resident", spec={"placement": {"residency": ["us-east"]}}) as job:
            self.put("own", str(self.folder))
            lp.run("test -f own")
        self.assertEqual("Succeeded", job.wait())
        path = "/data/artifacts/" + job.spec()["files"]["uri"].removeprefix("artifact:")
        self.assertEqual("us-east", job._connection.call("HEAD", path, lambda r: r.headers["Lepton-Within"]))
