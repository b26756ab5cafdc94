import os
import re
import shutil
import sys
import unittest
from importlib.util import find_spec

from support import ROOT, FolderTest, pack_installed

import lepton_orleans as lp

SHOW = (
    "import importlib.metadata as m, cloudpickle, lepton_orleans as lp, os; "
    "print(m.version('lepton-orleans'), lp.__version__, os.path.exists(lp.__path__[0] + '/py.typed'))"
)


@unittest.skipUnless(find_spec("pip"), "This test needs pip.")
class InstallTests(FolderTest):
    def installed(self, what: object) -> list[str]:
        pack_installed("cloudpickle", self.home)
        options = ["--no-index", "--find-links", self.home, "--no-cache-dir", "--target", "."]
        self.call(sys.executable, "-m", "pip", "install", *options, what)
        # Without the site folders, only the standard library is there.
        return self.call(sys.executable, "-S", "-c", SHOW).split()

    def test_has_the_version_of_the_other_packages(self) -> None:
        props = (ROOT / "infra/build/Common.props").read_text()
        self.assertEqual([lp.__version__], re.findall("<Version>(.*)</Version>", props))

    def test_the_wheel_of_pack_has_the_version_that_was_asked(self) -> None:
        # The packages for .NET take long, and have a test of their own.
        self.put("../bin/dotnet", "#!/bin/sh\n").chmod(0o755)
        os.environ["PATH"] = f"{self.home}/bin:{os.environ['PATH']}"
        self.call("bash", ROOT / "infra/pack.sh", self.home / "out", "-p:Version=9.1.0-rc.2")
        [wheel] = (self.home / "out").iterdir()
        self.assertEqual(["9.1.0rc2", "9.1.0rc2", "True"], self.installed(wheel))

    @unittest.skipUnless(shutil.which("git"), "This test needs Git.")
    def test_installs_from_a_git_address_without_an_index(self) -> None:
        shutil.copytree(ROOT / "src/python", self.home / "lepton/src/python")
        git = ["git", "-C", self.home / "lepton", "-c", "user.name=test", "-c", "user.email=test@example.com"]
        for command in (["init", "-q"], ["add", "."], ["commit", "-qm", "Add the SDK", "--no-gpg-sign"]):
            self.call(*git, *command)
        address = f"git+file://{self.home}/lepton#subdirectory=src/python"
        self.assertEqual([lp.__version__, lp.__version__, "True"], self.installed(address))
