import collections
import os
import unittest
from pathlib import Path, PureWindowsPath, WindowsPath
from unittest import mock

import support  # noqa: F401

from lepton_orleans._local_names import local_names
from lepton_orleans._node_values import _differ_by_folders
from lepton_orleans._values import decode, encode


class WindowsTests(unittest.TestCase):
    def test_downloads_get_the_names_that_the_command_line_gives(self) -> None:
        names = {"a cat?.png": "a cat%3F.png", "runs/aux.json": "runs/%61ux.json", "end./x ": "end%2E/x%20"}
        names |= {"a?": "a%3F~2", "a%3F": "a%3F", "a.png": "a~3.png", "A.png": "A.png", "a~2.png": "a~2.png"}
        self.assertEqual(names, local_names(names, "win32"))
        self.assertEqual({"a": "a~2", "A": "A", "b?": "b?"}, local_names(["a", "A", "b?"], "darwin"))
        self.assertEqual(list(names), [local_names(names, "linux")[name] for name in names])

    def test_a_path_is_read_where_the_class_of_its_writer_cannot_be_made(self) -> None:
        sent = encode(collections.deque([Path("data/a.csv")]))
        with mock.patch("pathlib.PosixPath", WindowsPath), mock.patch("pathlib.Path", PureWindowsPath):
            self.assertEqual("data\\a.csv", str(decode(sent, allow=lambda: None)[0]))

    def test_a_global_that_names_a_windows_folder_gets_the_value_of_the_node(self) -> None:
        places = "C:\\My Project", "C:\\Temp\\run"
        with mock.patch.dict(os.environ, LEPTON_OUTPUT_DIR="/task/out"):
            self.assertTrue(_differ_by_folders(f"{os.getcwd()}/data", "C:\\My Project\\data", *places))
            self.assertTrue(_differ_by_folders("/task/out/m.pt", "C:\\Temp\\run\\lepton_output_dir\\m.pt", *places))
            self.assertFalse(_differ_by_folders(f"{os.getcwd()}/data", "C:\\My Project\\other", *places))
