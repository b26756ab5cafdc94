"""A service that a server has."""

from __future__ import annotations

import http.client
import json
from collections.abc import Mapping
from typing import Any
from urllib.parse import quote, unquote

from ._errors import LeptonError
from ._http import Connection, Json, Response, refusal
from ._service_status import ServiceStatus
from ._service_wait import ServiceWait

ROUTE = "/api/v1/services"

_SHOWN_BYTES = 2000


class Service:
    """Each change returns the service at once, so `service.restart().wait()` waits for it."""

    def __init__(self, connection: Connection, detail: Json) -> None:
        self.name: str = detail["name"]
        self.team: str = detail["team"]
        self.user: str | None = detail.get("owner") or None
        self.address: str = detail["address"]
        self._connection = connection
        self._changed: Json | None = None

    def __repr__(self) -> str:
        return f"<Service {self.team}/{self.name}>"

    @property
    def url(self) -> str:
        """Its page in the dashboard."""
        return f"{self._connection.server}/service/{self.team}/{self.name}"

    @property
    def state(self) -> str:
        return self.status().state

    def status(self) -> ServiceStatus:
        return ServiceStatus.of(self.info())

    def info(self) -> Json:
        """The service with its regions, replicas and revisions, as the REST API gives it."""
        return self._connection.get(self._route, team=self.team)

    def wait(self, timeout: float | None = None) -> ServiceStatus:
        """Waits until it is ready or idle, or gone after `remove`. Raises if the last change has failed."""
        waiting = ServiceWait(self.name, self._changed, self._connection.say)
        try:
            settled = waiting.until_done(self.info, timeout)
        except LeptonError:
            self._changed = None
            raise
        if settled["state"] != "Removed":
            self._changed = None
        return ServiceStatus.of(settled)

    def scale(self, *, min: int | None = None, max: int | None = None) -> Service:
        """Sets the replicas of each region, until the spec is deployed again."""
        bounds = {name: value for name, value in (("min", min), ("max", max)) if value is not None}
        return self._note(self._connection.send("POST", f"{self._route}:scale", bounds, team=self.team))

    def restart(self) -> Service:
        """Replaces all replicas, as an update does."""
        return self._note(self._connection.send("POST", f"{self._route}:restart", team=self.team))

    def rollback(self, to: int | None = None) -> Service:
        """Goes back to a revision; by default to the last good one before the current."""
        # The request names its revision, so that a repeated one does not go back twice.
        revision = self.info().get("previousRevision") if to is None else to
        return self._note(self._connection.send("POST", f"{self._route}:rollback", team=self.team, revision=revision))

    def promote(self) -> Service:
        """Ends the canary: its revision replaces the stable one."""
        return self._note(self._connection.send("POST", f"{self._route}:promote", team=self.team))

    def stop(self) -> Service:
        """Ends all replicas, and keeps the service with its revisions."""
        return self._note(self._connection.send("POST", f"{self._route}:stop", team=self.team))

    def start(self) -> Service:
        """Lets a stopped service run replicas again."""
        return self._note(self._connection.send("POST", f"{self._route}:start", team=self.team))

    def remove(self) -> Service:
        """Removes it in all regions. Its replicas drain first."""
        return self._note(self._connection.send("DELETE", self._route, team=self.team))

    def call(self, path: str = "/", body: object = None, *, timeout: float = 600) -> Any:
        """Gets a path, or posts `body` to it as JSON. Returns the parsed answer if it is JSON, and else its bytes."""
        with self.request("GET" if body is None else "POST", path, body, timeout=timeout) as response:
            try:
                if response.status >= 300:
                    raise self._failure(response)
                data = response.read()
            except (OSError, http.client.HTTPException) as error:
                raise LeptonError(f"The answer of {self.name} broke off: {error!r}.", code="Unreachable") from None
        if not data or not response.headers.get_content_type().endswith(("/json", "+json")):
            return data
        try:
            return json.loads(data)
        except ValueError as error:
            raise LeptonError(f"The answer of {self.name} is not JSON: {error}.", code="NotJson") from None

    def request(
        self,
        method: str,
        path: str = "/",
        body: object = None,
        *,
        headers: Mapping[str, str] | None = None,
        timeout: float = 600,
    ) -> Response:
        """Returns the open answer, whatever its status. A body of bytes goes as it is, and any other as JSON."""
        if ".." in unquote(path.partition("?")[0]).split("/"):
            raise LeptonError(f"The path '{path}' leads out of the service.", "Write it without '..'.")
        data, sent = None, {}
        if isinstance(body, bytes):
            data, sent = body, {"Content-Type": "application/octet-stream"}
        elif body is not None:
            data, sent = json.dumps(body).encode(), {"Content-Type": "application/json"}
        # The call goes to the client's own server, so the key reaches no other address.
        target = f"/services/{self.team}/{self.name}/" + quote(path.removeprefix("/"), safe="%/?&=:@+,;$!*'()")
        return self._connection.open(method, target, {**sent, **(headers or {})}, data, timeout)

    @property
    def _route(self) -> str:
        return f"{ROUTE}/{self.name}"

    def _note(self, changed: Json) -> Service:
        self._changed, self.address = changed, changed["address"]
        for note in changed.get("notes") or []:
            self._connection.say(f"service {self.name}: {note}")
        return self

    def _failure(self, response: Response) -> LeptonError:
        if "Lepton-Replica" not in response.headers:
            return refusal(response)
        said = response.read(_SHOWN_BYTES).decode(errors="replace")
        return LeptonError(f"{self.name} answered {response.status}: {said}", "", "ServiceAnswer", response.status)
