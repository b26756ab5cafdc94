"""Calls to the REST API. Each can be repeated safely, so transient failures are retried."""

import contextlib
import hashlib
import http.client
import json
import os
import random
import re
import ssl
import sys
import time
import urllib.error
import uuid
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import IO, Any, TypeVar
from urllib.parse import urlencode

from ._errors import LeptonError
from ._failover import Failover, may_go_elsewhere
from ._settings import Settings
from ._transport import Request, Transport
from ._version import VERSION

T = TypeVar("T")
Json = dict[str, Any]
Response = http.client.HTTPResponse

_SILENCE_SECONDS = 120


class Connection:
    def __init__(self, settings: Settings, retry_seconds: float, quiet: bool) -> None:
        self._token = settings.token
        self.retry_seconds = retry_seconds
        self._quiet = quiet
        self._has_answered = False
        self.trusted_jobs: set[str] = set()
        self._transport = Transport(settings.server, settings.authority)
        self.failover = Failover(settings.server, self._transport, self.say)

    @property
    def server(self) -> str:
        """The given server, or the region that is called in its place."""
        return self.failover.current

    def region(self) -> str:
        """The region of a server that has just answered."""
        return self.failover.recent_region or str(self.get("/api/v1/version")["region"])

    def say(self, line: str) -> None:
        if not self._quiet:
            print(f"lepton: {line}", file=sys.stderr, flush=True)

    def get(self, path: str, **query: object) -> Json:
        return self.call("GET", path, _json, query)

    def wait_for(self, path: str, seconds: int, **query: object) -> Json:
        """A long poll, which the server holds for up to so many seconds."""
        return self.call("GET", path, _json, {**query, "wait": seconds}, held_seconds=seconds)

    def send(self, method: str, path: str, body: Json | None = None, **query: object) -> Json:
        headers = {"Content-Type": "application/json"}
        if method == "POST":
            headers["Idempotency-Key"] = uuid.uuid4().hex
        data = b"" if body is None else json.dumps(body, ensure_ascii=False).encode()
        return self.call(method, path, _json, query, headers, data)

    def post_spec(
        self, path: str, spec: Json | str, key: str = "", at: str = "", bring: Callable[[str], None] | None = None
    ) -> Json:
        """A spec that is a text goes as YAML."""
        if isinstance(spec, str):
            headers, body = {"Content-Type": "application/yaml"}, spec.encode(errors="surrogateescape")
        else:
            headers = {"Content-Type": "application/json", "Idempotency-Key": key or uuid.uuid4().hex}
            body = json.dumps(spec, ensure_ascii=False).encode()
        return self.call("POST", path, _json, headers=headers, body=body, at=at, bring=bring)

    def open(self, method: str, path: str, headers: Mapping[str, str], body: bytes | None, timeout: float) -> Response:
        """Sends a request only once, since it may not be safe to repeat. The caller closes the answer."""
        request = Request(self.server + path, body, self._headers(headers), method=method)
        try:
            return self._transport.open(request, timeout)
        except (OSError, http.client.HTTPException) as error:
            reason = getattr(error, "reason", None) or error
            if isinstance(reason, TimeoutError):
                raise LeptonError(f"{path} has not answered within {timeout} s.", code="Timeout") from None
            raise _unreachable(self.server, reason) from None

    def items(self, path: str, **query: object) -> Iterator[Json]:
        """Yields the entries of all pages of a list."""
        cursor = None
        while True:
            page = self.get(path, limit=500, cursor=cursor, **query)
            yield from whole(page)
            if not (cursor := page.get("nextCursor")):
                return

    def download(self, path: str, target: Path, sha256: str) -> None:
        """Writes the file whole and with this hash, or not at all. It continues an earlier try."""
        if target.is_file() and _hash(target) == sha256:
            return
        target.parent.mkdir(parents=True, exist_ok=True)
        name = hashlib.sha256(os.fsencode(sha256 + target.name)).hexdigest()[:32]
        partial = target.with_name(f".lepton-{name}")
        partial.touch()

        def rest() -> dict[str, str]:
            # The last byte is fetched again, so that a range is never empty.
            return {"Range": f"bytes={size - 1}-"} if (size := partial.stat().st_size) else {}

        def save(response: Response) -> None:
            given = re.match(r"bytes (\d+)-", response.headers.get("Content-Range", ""))
            with partial.open("r+b") as file:
                file.seek(int(given[1]) if given else 0)
                while chunk := response.read(1 << 20):
                    file.write(chunk)
                file.truncate()
                if file.tell() < int(response.headers.get("Content-Length", 0)) + (int(given[1]) if given else 0):
                    raise http.client.HTTPException(f"'{target.name}' arrived incomplete")
            if _hash(partial) != sha256:
                partial.write_bytes(b"")
                raise http.client.HTTPException(f"'{target.name}' arrived incomplete or damaged")

        try:
            self.call("GET", path, save, each_try=rest)
            os.replace(partial, target)
        finally:
            if partial.exists() and not partial.stat().st_size:
                partial.unlink()

    def call(
        self,
        method: str,
        path: str,
        read: Callable[[Response], T],
        query: Mapping[str, object] | None = None,
        headers: Mapping[str, str] | None = None,
        body: bytes | IO[bytes] | None = None,
        at: str = "",
        bring: Callable[[str], None] | None = None,
        held_seconds: float = 0,
        each_try: Callable[[], dict[str, str]] = dict,
    ) -> T:
        """`at` binds the call to one server. `bring` takes the files of a spec to a server before it is called.

        A long poll that is silent for `held_seconds` is no sign of a lost server. `each_try` gives further headers.
        """
        given = {k: str(v).lower() if isinstance(v, bool) else v for k, v in (query or {}).items() if v is not None}
        target = path + (f"?{urlencode(given, doseq=True)}" if given else "")
        sent = self._headers(headers or {})
        may_move = not at and may_go_elsewhere(method, path, sent.get("Idempotency-Key", ""))
        pause, first_failure, moves = 0.1, None, 0
        while True:
            server = self.server if may_move else at or self.failover.given
            if bring:
                bring(server)
            asked_pause, patience = 0.0, self.retry_seconds
            if body is not None and not isinstance(body, bytes):
                sent["Content-Length"] = str(body.seek(0, os.SEEK_END))
                body.seek(0)
            request = Request(server + target, body, sent | each_try(), method=method)
            request.keeps_connection = True
            guard = self.failover.guard(server, request, held_seconds) if may_move or at else contextlib.nullcontext()
            try:
                with guard, self._transport.open(request, _SILENCE_SECONDS) as response:
                    self._has_answered = True
                    self.failover.learn(server, response)
                    if response.status < 300:
                        return read(response)
                    failure = refusal(response)
                    after = response.headers.get("Retry-After", "")
                    asked_pause = float(after) if after.isdecimal() else 0.0
            except (
                urllib.error.URLError, http.client.HTTPException, ConnectionError, TimeoutError, ssl.SSLError
            ) as error:
                failure = _unreachable(server, getattr(error, "reason", None) or error)
                # A server that has never answered is more likely not started than restarting.
                patience = patience if self._has_answered else min(patience, 2)
            # A proxy in front of a lost region answers without a code of Lepton.
            is_of_proxy = failure.code == "Http" and failure.status > 500
            is_silent = is_of_proxy or failure.code in ("Unreachable", "Untrusted")
            if is_silent and (may_move or at) and moves <= len(self.failover.others) and self.failover.leave(server):
                if at:
                    raise failure
                moves += 1
                continue
            first_failure = first_failure or time.monotonic()
            wait = max(asked_pause, pause * random.uniform(0.5, 1))
            if not failure.is_transient or time.monotonic() + wait - first_failure > patience:
                raise failure
            time.sleep(wait)
            pause = min(pause * 2, 5)

    def _headers(self, given: Mapping[str, str]) -> dict[str, str]:
        sent = {"User-Agent": f"lepton-orleans/{VERSION}", **given}
        if self._token:
            sent["Authorization"] = f"Bearer {self._token}"
        return sent


def whole(page: Json) -> list[Json]:
    """Returns the entries of a page, unless it lacks those of a region."""
    for missing in page.get("missing") or []:
        lacks = f"The list lacks {missing['region']}. {missing['why']}"
        raise LeptonError(lacks, "Try again when that region is back.", code="RegionUnreachable")
    return list(page["items"])


def _hash(path: Path) -> str:
    digest = hashlib.sha256()
    with path.open("rb") as file:
        while chunk := file.read(1 << 20):
            digest.update(chunk)
    return digest.hexdigest()


def _unreachable(server: str, reason: object) -> LeptonError:
    if isinstance(reason, ssl.SSLCertVerificationError):
        hint = "Set SSL_CERT_FILE to the authority.pem of the fleet."
        return LeptonError(f"{server} is not trusted: {reason.verify_message}.", hint, "Untrusted")
    hint = "Start a fleet with `lepton up`, or set LEPTON_SERVER."
    return LeptonError(f"{server} does not answer: {reason}.", hint, "Unreachable")


def _json(response: Response) -> Json:
    try:
        answer: Json = json.loads(response.read())
    except ValueError:
        raise LeptonError("The answer is not JSON.", "Check that the address is a Lepton server.", "NotJson") from None
    return answer


def refusal(response: Response) -> LeptonError:
    status = response.status
    if status < 400:
        message = f"The server redirects to {response.headers.get('Location')}, and the SDK follows no redirect."
        return LeptonError(message, "Set the address that serves the API.", "Redirected", status)
    try:
        problem = dict(json.loads(response.read(1 << 20)))
    except (ValueError, TypeError):
        problem = {}
    lines = [problem.get("detail") or problem.get("title") or f"The server answered {status} {response.reason}."]
    for number, error in enumerate(problem.get("errors") or []):
        path, message = error.get("path") or "", error.get("message") or ""
        # The detail tells the first error already, and most messages begin with their path.
        if number or message not in lines[0] or path not in lines[0]:
            place = "" if message.startswith(path) else f"{path}: "
            lines.append(f"  {place}{message} {error.get('hint') or ''}".rstrip())
    return LeptonError("\n".join(lines), problem.get("hint") or "", problem.get("code") or "Http", status)
