"""Addresses of servers."""

import ipaddress
from urllib.parse import urlsplit

from ._errors import LeptonError

DEFAULT_SERVER = "http://127.0.0.1:8080"


def place(server: str) -> tuple[str, int]:
    try:
        parts = urlsplit(server)
        if parts.scheme in ("http", "https") and parts.hostname:
            return parts.hostname, parts.port or (443 if parts.scheme == "https" else 80)
    except ValueError:
        pass
    raise LeptonError(f"'{server}' is not a server address.", f"For example {DEFAULT_SERVER}.")


def origin(server: str) -> str:
    """Is equal for all spellings of one address."""
    host, port = place(server)
    return f"{urlsplit(server).scheme}://{host}:{port}"


def is_https(server: str) -> bool:
    return urlsplit(server).scheme == "https"


def is_loopback(server: str) -> bool:
    host = place(server)[0]
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"
