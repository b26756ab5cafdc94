"""A schedule that a server has."""

from __future__ import annotations

from datetime import datetime
from urllib.parse import quote

from ._client import Client
from ._http import Connection, Json, whole
from ._job import Job, _accepted

ROUTE = "/api/v1/schedules"


class Schedule:
    """A spec that is submitted at each due time. Its properties ask the server."""

    def __init__(self, connection: Connection, detail: Json) -> None:
        self.name: str = detail["name"]
        self.team: str = detail["team"]
        self.user: str | None = detail.get("user")
        self._connection = connection
        self._route = f"{ROUTE}/{quote(detail['id'], safe='')}"

    def __repr__(self) -> str:
        return f"<Schedule {self.team}/{self.name}>"

    @property
    def state(self) -> str:
        return str(self.info()["state"])

    @property
    def next_times(self) -> list[datetime]:
        """The next five due times, in the schedule's time zone. A paused schedule has none."""
        return [datetime.fromisoformat(due) for due in self.info()["nextTimes"]]

    def info(self) -> Json:
        return self._connection.get(self._route)

    def jobs(self) -> list[Job]:
        """The jobs of the latest runs, newest first."""
        return [Job(self._connection, run["job"]) for run in self.info()["runs"] if run.get("job")]

    def run(self) -> Job:
        """Submits a job now, also while the schedule is paused or another of its jobs runs."""
        answer = self._connection.send("POST", f"{self._route}:run", {})
        return Job(self._connection, _accepted(self._connection, answer))

    def pause(self) -> None:
        self._connection.send("POST", f"{self._route}:pause", {})

    def resume(self) -> None:
        """Continues with the next due time. Those of the pause get no job."""
        self._connection.send("POST", f"{self._route}:resume", {})

    def remove(self) -> None:
        """Removes the schedule. Its jobs continue."""
        self._connection.send("DELETE", self._route)


def schedule(name: str, *, team: str | None = None, client: Client | None = None) -> Schedule:
    """Finds a schedule by its name or id, also one that the command line submitted."""
    connection = (client or Client())._connection
    return Schedule(connection, connection.get(f"{ROUTE}/{quote(name, safe='')}", team=team))


def schedules(*, team: str | None = None, client: Client | None = None) -> list[Schedule]:
    """Lists the schedules of a team. Without one, an operator gets those of all teams."""
    connection = (client or Client())._connection
    return [Schedule(connection, detail) for detail in whole(connection.get(ROUTE, team=team))]


def apply(connection: Connection, spec: Json | str) -> Schedule:
    if connection.failover.others:
        connection.region()
    # The region that has just answered has the files, so the spec goes to no other.
    detail = connection.post_spec(ROUTE, spec, at=connection.server)
    for note in detail.get("notes") or []:
        connection.say(f"note: {note}")
    when = f"next due at {detail['nextTimes'][0]}" if detail["nextTimes"] else "paused"
    connection.say(f"schedule {detail['name']} is {when}")
    return Schedule(connection, detail)
