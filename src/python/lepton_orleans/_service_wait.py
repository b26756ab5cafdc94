"""Waits until a change of a service has taken effect."""

import math
import time
from collections.abc import Callable
from concurrent import futures

from ._errors import LeptonError
from ._http import Json

# A wait gives a revision up after this many replicas have failed in one region.
_FAILURES = 3
_LONGEST_PAUSE_SECONDS = 2


class ServiceWait:
    """`changed` is the server's answer to the change. Without one, the wait takes whichever revision is current."""

    def __init__(self, name: str, changed: Json | None, say: Callable[[str], None]) -> None:
        self._name, self._changed, self._say = name, changed, say
        self._failed: dict[str, set[str]] = {}
        self._said: set[str] = set()

    def until_done(self, ask: Callable[[], Json], timeout: float | None) -> Json:
        pause, end = 0.1, time.monotonic() + (math.inf if timeout is None else timeout)
        while True:
            try:
                service = ask()
            except LeptonError as error:
                if error.code == "NotFound" and self._changed and self._changed["state"] == "Removed":
                    return {**self._changed, "ready": 0, "desired": 0, "regions": []}
                if not error.is_transient:
                    raise
                self._tell(f"still waiting, but {error}")
            else:
                if self._is_done(service):
                    return service
            if (left := end - time.monotonic()) <= 0:
                raise futures.TimeoutError(f"Service {self._name} has not settled within {timeout} s.")
            time.sleep(min(pause, left))
            pause = min(pause * 1.1, _LONGEST_PAUSE_SECONDS)

    def _is_done(self, service: Json) -> bool:
        if self._changed and service.get("revision") != (awaited := self._changed.get("revision")):
            kept = {revision["number"]: revision for revision in service.get("revisions") or []}
            if why := kept.get(awaited, {}).get("failure"):
                raise LeptonError(f"Revision {awaited} of {self._name} was rolled back: {why}", code="ServiceFailed")
            raise LeptonError(f"{service['changedBy']} has changed {self._name} meanwhile.", code="Superseded")
        for region in service["regions"]:
            name, last = region["region"], region.get("lastFailure")
            if region["state"] == "Failing" and last:
                self._tell(f"{name}: {last['message']}")
                self._failed.setdefault(name, set()).add(last["job"])
                if len(self._failed[name]) >= _FAILURES:
                    message = f"Replicas of {self._name} keep failing in {name}: {last['message'].rstrip('.')}."
                    raise LeptonError(message, f"See: lepton logs {last['job']}", "ServiceFailed")
            elif region.get("waits"):
                self._tell(f"{name}: {region['waits']}")
        if service["state"] == "Canary":
            return service["canary"].get("promoteAfterSeconds") is None
        if service["state"] == "Stopped":
            return not any(region.get("replicas") for region in service["regions"])
        return service["state"] in ("Ready", "Idle")

    def _tell(self, line: str) -> None:
        if line not in self._said:
            self._said.add(line)
            self._say(f"service {self._name}: {line}")
