"""Symbolic links and empty folders in a download."""

import os
from pathlib import Path
from typing import Any
from unittest.mock import Mock

from support import FolderTest

from lepton_orleans import Folder, LeptonError
from lepton_orleans._files import Stored

FILES: dict[str, Any] = {
    "step/model": {"sha256": "m"},
    "latest/model": {"sha256": "m", "via": "latest", "viaTarget": "step"},
    "logs": {"sha256": "", "folder": True},
    "data": {"sha256": "", "link": "/datasets/all"},
}


def write(route: str, target: Path, sha256: str) -> None:
    target.parent.mkdir(parents=True, exist_ok=True)
    target.write_text(sha256)


def folder(name: str, files: dict[str, Any]) -> Folder:
    return Folder(name, Stored(Mock(download=write), "", files))


class LinkTests(FolderTest):
    def test_links_and_empty_folders_arrive_also_a_second_time(self) -> None:
        for _ in range(2):
            folder(".", FILES).download("got")
            self.assertEqual(["step", "/datasets/all"], [os.readlink(f"got/{name}") for name in ("latest", "data")])
            self.assertEqual(("m", []), (Path("got/latest/model").read_text(), os.listdir("got/logs")))

    def test_a_link_without_its_target_arrives_as_a_copy(self) -> None:
        self.assertEqual("m", (folder("latest", FILES).download("got") / "model").read_text())

    def test_nothing_is_written_through_a_link(self) -> None:
        os.mkdir("outside")
        folder(".", {"way": {"sha256": "", "link": "../outside"}}).download("got")
        self.assertRaises(LeptonError, folder(".", {"way/file": {"sha256": "x"}}).download, "got")
        folder(".", {"way": {"sha256": "x"}}).download("got")
        self.assertEqual([], os.listdir("outside"))
