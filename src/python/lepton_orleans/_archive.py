"""Packs a folder together with the SDK, and uploads it. The same folder gives the same bytes."""

import gzip
import hashlib
import io
import os
import stat
import tarfile
import tempfile
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import IO

from ._errors import LeptonError
from ._http import Connection, Json
from ._walk import MOST_BYTES, Entry, Walk

# Tasks have this folder on their PYTHONPATH, so no node needs the SDK installed.
SDK_FOLDER = ".lepton-sdk"


@dataclass(frozen=True)
class Archive:
    file: IO[bytes]
    sha256: str
    notes: list[str]
    summary: str

    def upload(self, connection: Connection, residency: list[str] | None) -> Json:
        """Returns the value of `files` in a spec."""
        for note in self.notes:
            connection.say(f"note: {note}")
        while True:
            region, server = connection.region(), connection.server
            if residency and region not in residency:
                message = f"The files may be in {', '.join(residency)} only, and {server} is in {region}."
                raise LeptonError(message, "Use a server of one of these regions.", "ResidencyForbids")
            try:
                self.put(connection, server, residency)
            except LeptonError as error:
                if not error.is_transient or connection.server == server:
                    raise
            else:
                return {"uri": f"artifact:{self.sha256}", "region": region}

    def put(self, connection: Connection, server: str, residency: list[str] | None) -> None:
        path = f"/data/artifacts/{self.sha256}"
        if not _is_there(connection, server, path, residency):
            connection.say(f"uploading {self.summary}")
            headers = {"Content-Type": "application/octet-stream"}
            if residency:
                headers["Lepton-Within"] = ",".join(residency)
            connection.call("PUT", path, lambda response: response.read(), headers=headers, body=self.file, at=server)


def _is_there(connection: Connection, server: str, path: str, residency: list[str] | None) -> bool:
    try:
        within = connection.call("HEAD", path, lambda response: response.headers.get("Lepton-Within"), at=server)
    except LeptonError as error:
        # An answer to HEAD has no body, so the upload is left to say what is refused.
        if 400 <= error.status < 500:
            return False
        raise
    return within is None or (residency is not None and set(residency) <= set(within.replace(" ", "").split(",")))


@contextmanager
def pack(
    folder: Path | None,
    named: Collection[str],
    excluded: Collection[str],
    added: Mapping[str, bytes | Path],
    with_sdk: bool = True,
) -> Iterator[Archive]:
    """`added` holds further files for the folder of the SDK."""
    walk = Walk(folder, named, {SDK_FOLDER, *excluded}) if folder else None
    if (size := sum(map(_size, added.values()))) + (walk.size if walk else 0) > MOST_BYTES:
        message = f"The arguments, globals and items take {size / 2**20:,.0f} MiB, and with the folder 1 GiB fits."
        raise LeptonError(message, "Put large data into a bucket or a volume, and name it in inputs.", "TooLarge")
    modules = Path(__file__).parent.glob("*.py") if with_sdk else ()
    sources = {f"lepton_orleans/{path.name}": path.read_bytes() for path in modules}
    with tempfile.TemporaryFile() as file:
        with (
            gzip.GzipFile("", "wb", compresslevel=1, fileobj=file, mtime=0) as zipped,
            tarfile.open(fileobj=zipped, mode="w", format=tarfile.GNU_FORMAT, encoding="utf-8") as tar,
        ):
            for entry in walk.entries if walk else []:
                _write(tar, entry)
            for name, content in sorted({**sources, **added}.items()):
                info = tarfile.TarInfo(f"{SDK_FOLDER}/{name}")
                info.size = _size(content)
                with io.BytesIO(content) if isinstance(content, bytes) else content.open("rb") as source:
                    tar.addfile(info, source)
        file.seek(0)
        digest = hashlib.sha256()
        while chunk := file.read(1 << 20):
            digest.update(chunk)
        summary = "the SDK"
        if walk:
            count = sum(stat.S_ISREG(entry.state.st_mode) for entry in walk.entries)
            summary = f"{count:,} file{'s' * (count != 1)} of {folder} ({walk.size / 2**20:,.1f} MiB)"
        yield Archive(file, digest.hexdigest(), walk.notes if walk else [], summary)


def _size(content: bytes | Path) -> int:
    return len(content) if isinstance(content, bytes) else content.stat().st_size


def _write(tar: tarfile.TarFile, entry: Entry) -> None:
    info = tarfile.TarInfo(entry.name)
    # Windows has no execute permission, so there every file gets it.
    info.mode = 0o755 if os.name == "nt" else entry.state.st_mode & 0o777
    if entry.link:
        info.type, info.linkname = tarfile.SYMTYPE, entry.link
        tar.addfile(info)
    elif stat.S_ISDIR(entry.state.st_mode):
        info.type = tarfile.DIRTYPE
        tar.addfile(info)
    else:
        try:
            with entry.path.open("rb") as file:
                now = os.fstat(file.fileno())
                info.size, info.mtime = now.st_size, max(0, int(now.st_mtime))
                tar.addfile(info, file)
        except OSError as error:
            hint = "If a program is changing it, list it in .leptonignore."
            raise LeptonError(f"'{entry.path}' cannot be packed: {error}.", hint) from error
