"""Decides whose results a client unpickles. Unpickling runs code that the task has chosen."""

from ._errors import LeptonError
from ._http import Connection


def require_trust(connection: Connection, job: str) -> None:
    """A client trusts the jobs of its key's team, those that it has submitted, and those that it was told to."""
    if job in connection.trusted_jobs:
        return
    team = connection.get(f"/api/v1/jobs/{job}").get("team")
    if team is None or team != connection.get("/api/v1/me")["team"]:
        raise LeptonError(
            f"The result is a pickle of the team '{team or 'unknown'}', and to read it runs their code.",
            f"If you trust them, use lp.attach('{job}', trust=True).",
            "UntrustedResult",
        )
    connection.trusted_jobs.add(job)
