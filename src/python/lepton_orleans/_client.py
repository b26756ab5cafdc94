"""A server, with the key for it."""

from collections.abc import Mapping
from typing import Any, Literal
from urllib.parse import quote

from . import _settings
from ._deleting import DeletedJob, delete
from ._errors import LeptonError
from ._http import Connection
from ._job import Job, submit
from ._storage import Storage, storage_of


class Client:
    """What is not given comes from the environment and the settings of the command line."""

    def __init__(
        self,
        server: str | None = None,
        *,
        token: str | None = None,
        context: str | None = None,
        authority: str | None = None,
        retry_seconds: float = 60,
        quiet: bool = False,
    ) -> None:
        self._connection = Connection(_settings.load(server, token, context, authority), retry_seconds, quiet)

    @property
    def server(self) -> str:
        return self._connection.failover.given

    def attach(self, job: str, *, trust: bool = False) -> Job:
        """Takes the id of a job, a unique prefix of it, or the name of an active job.

        With `trust`, its results are unpickled even if it is of another team. That runs code of that team here.
        """
        found = self._connection.get(f"/api/v1/jobs/{quote(job, safe='')}")["id"]
        if trust:
            self._connection.trusted_jobs.add(found)
        return Job(self._connection, found)

    def submit(self, spec: Mapping[str, Any], idempotency_key: str | None = None) -> Job:
        """Submits a job spec as it is."""
        return Job(self._connection, submit(self._connection, dict(spec), idempotency_key))

    def storage(self, region: str | None = None) -> Storage:
        """What teams, users and the 20 largest jobs store, in all regions or in one."""
        return storage_of(self._connection.get("/api/v1/storage", region=region))

    def delete_jobs(
        self,
        *ids: str,
        older_than: str | None = None,
        name: str | None = None,
        state: str | None = None,
        labels: Mapping[str, str] | None = None,
        queue: str | None = None,
        user: str | None = None,
        working_files: bool = False,
        dry_run: bool = False,
    ) -> list[DeletedJob]:
        """Deletes ended jobs or only their working files: by their ids, or by an age such as "30d" and filters."""
        label = [f"{key}={value}" for key, value in (labels or {}).items()]
        chosen = {"olderThan": older_than, "name": name, "state": state, "label": label, "queue": queue, "user": user}
        return delete(self._connection, ids, workingFiles=working_files, dryRun=dry_run, **chosen)

    def set_queue_state(self, name: str, state: Literal["open", "held", "closed"]) -> None:
        """Holds, closes or opens a queue or cohort in all regions. It takes the key of an admin."""
        verbs = {"open": "open", "held": "hold", "closed": "close"}
        if state not in verbs:
            raise ValueError(f"state is {state!r}. Use open, held or closed.")
        answer = self._connection.send("POST", f"/api/v1/queues/{quote(name, safe='')}:{verbs[state]}")
        for missing in answer.get("missing", []):
            lacks = f"{missing['region']} does not have this state. {missing['why']}"
            if "version" not in answer:
                raise LeptonError(lacks, "Repeat the call for it.", code="RegionUnreachable")
            self._connection.say(f"note: {lacks} It follows when it is back.")


def attach(job: str, client: Client | None = None, *, trust: bool = False) -> Job:
    """Finds a job from any process, also one that the command line submitted."""
    return (client or Client()).attach(job, trust=trust)
