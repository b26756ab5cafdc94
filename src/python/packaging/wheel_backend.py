"""Builds the package with the standard library alone, so that it installs from its source without an index.

As a program: python3 wheel_backend.py FOLDER [VERSION]
"""

import base64
import hashlib
import io
import re
import runpy
import sys
import tarfile
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
PACKAGE = "lepton_orleans"
VERSION: str = runpy.run_path(str(ROOT / PACKAGE / "_version.py"))["VERSION"]

METADATA = """\
Metadata-Version: 2.1
Name: lepton-orleans
Version: {version}
Summary: Runs Python functions, commands and sweeps on a Lepton GPU fleet
License: MIT
Classifier: Typing :: Typed
Requires-Python: >=3.10
Requires-Dist: cloudpickle>=2.1
Provides-Extra: optuna
Requires-Dist: optuna>=4; extra == "optuna"
Provides-Extra: submitit
Requires-Dist: submitit>=1.5; extra == "submitit"
"""
WHEEL = "Wheel-Version: 1.0\nGenerator: wheel_backend\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
ENTRY_POINTS = """\
[submitit]
executor = lepton_orleans.submitit:LeptonExecutor
job_environment = lepton_orleans.submitit:LeptonJobEnvironment
"""


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    return _wheel(wheel_directory, VERSION, _sources())


def build_editable(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    return _wheel(wheel_directory, VERSION, {f"{PACKAGE}.pth": f"{ROOT}\n".encode()})


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    own = {name: (ROOT / name).read_bytes() for name in ("pyproject.toml", "LICENSE", "packaging/wheel_backend.py")}
    files = {**_sources(), **own, "PKG-INFO": METADATA.format(version=VERSION).encode()}
    with tarfile.open(Path(sdist_directory, f"{PACKAGE}-{VERSION}.tar.gz"), "w:gz") as tar:
        for name, content in files.items():
            info = tarfile.TarInfo(f"{PACKAGE}-{VERSION}/{name}")
            info.size = len(content)
            tar.addfile(info, io.BytesIO(content))
    return f"{PACKAGE}-{VERSION}.tar.gz"


def _sources() -> dict[str, bytes]:
    paths = [*sorted((ROOT / PACKAGE).glob("*.py")), ROOT / PACKAGE / "py.typed"]
    return {f"{PACKAGE}/{path.name}": path.read_bytes() for path in paths}


def _wheel(folder: str, version: str, files: dict[str, bytes]) -> str:
    info, wheel = f"{PACKAGE}-{version}.dist-info", f"{PACKAGE}-{version}-py3-none-any.whl"
    texts = {"METADATA": METADATA.format(version=version), "WHEEL": WHEEL, "entry_points.txt": ENTRY_POINTS}
    files = {**files, **{f"{info}/{name}": text.encode() for name, text in texts.items()}}
    files[f"{info}/LICENSE"] = (ROOT / "LICENSE").read_bytes()
    record = [f"{name},sha256={_digest(content)},{len(content)}\n" for name, content in files.items()]
    files[f"{info}/RECORD"] = "".join([*record, f"{info}/RECORD,,\n"]).encode()
    with zipfile.ZipFile(Path(folder, wheel), "w") as archive:
        for name, content in files.items():
            entry = zipfile.ZipInfo(name)
            entry.external_attr = 0o100644 << 16
            archive.writestr(entry, content, zipfile.ZIP_DEFLATED)
    return wheel


def _digest(content: bytes) -> str:
    return base64.urlsafe_b64encode(hashlib.sha256(content).digest()).decode().rstrip("=")


def _python_version(version: str) -> str:
    """Writes a version of NuGet as Python does: 1.2.0-rc.1 becomes 1.2.0rc1, and 1.2.0-ci becomes 1.2.0.dev0+ci."""
    release, _, suffix = version.partition("+")[0].lower().partition("-")
    if not re.fullmatch(r"\d+(\.\d+)*", release):
        sys.exit(f"'{version}' is not a version. For example: 0.2.1")
    if known := re.fullmatch(r"(?:(a)lpha|(b)eta|(rc))\.?(\d+)", suffix):
        return release + "".join(known.groups(""))
    return f"{release}.dev0+{re.sub('[^a-z0-9]+', '.', suffix)}" if suffix else release


if __name__ == "__main__":
    packed = _python_version(sys.argv[2]) if sys.argv[2:] else VERSION
    sources = _sources()
    sources[f"{PACKAGE}/_version.py"] = sources[f"{PACKAGE}/_version.py"].replace(VERSION.encode(), packed.encode())
    print(_wheel(sys.argv[1], packed, sources))
