"""The server and key of the command line: an argument goes before the environment, and that before the file."""

import os
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from ._address import DEFAULT_SERVER, is_https, is_loopback, place
from ._errors import LeptonError
from ._regions import has_named
from ._text import read_text
from ._yaml import read_maps


@dataclass(frozen=True)
class Settings:
    server: str
    token: str | None = field(repr=False)
    authority: str | None


def load(server: str | None, token: str | None, context: str | None, authority: str | None) -> Settings:
    server = server or os.environ.get("LEPTON_SERVER")
    token = token or os.environ.get("LEPTON_TOKEN")
    context = context or os.environ.get("LEPTON_CONTEXT")
    try:
        kept = _context(context)
    except LeptonError:
        if not server or context:
            raise
        kept = {}
    kept_server = kept.get("server") or DEFAULT_SERVER
    server = (server or kept_server).rstrip("/")
    called = place(server)
    # The key in the file goes only to the server that gave it, and to the regions that this server has named.
    if not token and kept.get("token") and (place(kept_server) == called or has_named(kept_server, server)):
        token = kept["token"]
    token = token.strip() if token else None
    if token and not (token.isascii() and token.isprintable()):
        raise LeptonError("The key has characters that no key has.", "Copy it again.")
    if token and not is_https(server) and not is_loopback(server):
        raise LeptonError(f"The key would go to {server} unencrypted.", "Use an https address, or a tunnel.")
    return Settings(server, token, authority or os.environ.get("SSL_CERT_FILE") or None)


def _path() -> Path:
    folder = os.environ.get("XDG_CONFIG_HOME", "")
    home = Path(os.environ.get("HOME") or os.path.expanduser("~"))
    return (Path(folder) if os.path.isabs(folder) else home / ".config") / "lepton" / "config.yaml"


def _context(name: str | None) -> dict[str, str]:
    path = _path()
    try:
        file = read_maps(read_text(path)) if path.exists() else {}
        contexts = _checked(file)
    except (OSError, ValueError) as error:
        raise LeptonError(f"'{path}' cannot be read: {error}.", "Correct the file, or remove it.") from None
    if os.name == "posix" and any("token" in c for c in contexts.values()) and path.stat().st_mode & 0o066:
        raise LeptonError(f"'{path}' holds a key, and others on this machine can read it.", f"Run: chmod 600 {path}")
    chosen = name or file.get("current") or "default"
    if chosen not in contexts and chosen != "default":
        raise LeptonError(f"'{path}' has no context '{chosen}'.", f"It has: {', '.join(contexts) or 'none'}.")
    return contexts.get(chosen, {})


def _checked(file: dict[str, Any]) -> dict[str, dict[str, str]]:
    contexts = file.get("contexts") or {}
    if unknown := file.keys() - {"current", "contexts"}:
        raise ValueError(f"there is no setting '{min(unknown)}'")
    if not isinstance(contexts, dict) or isinstance(file.get("current"), dict):
        raise ValueError("'contexts' must be a map, and 'current' a name")
    for name, values in contexts.items():
        if not isinstance(values or {}, dict) or not all(isinstance(v, str) for v in (values or {}).values()):
            raise ValueError(f"the context '{name}' must be a map of texts")
        if unknown := (values or {}).keys() - {"server", "output", "token"}:
            raise ValueError(f"there is no setting '{min(unknown)}'")
    return {name: values or {} for name, values in contexts.items()}
