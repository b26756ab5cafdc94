"""Deletes ended jobs, or their working files."""

from collections.abc import Sequence
from dataclasses import dataclass

from ._errors import LeptonError
from ._http import Connection

_IDS_AT_A_TIME = 100


@dataclass(frozen=True)
class DeletedJob:
    """What became of one job. `skipped` says why it was not deleted, and `earlier` who had deleted it before."""

    id: str
    name: str | None
    bytes: int
    skipped: str | None = None
    earlier: str | None = None


def delete(connection: Connection, ids: Sequence[str], **query: object) -> list[DeletedJob]:
    """Tries all jobs. Then it raises the first failure, unless that is a kept job which a filter has matched."""
    jobs: list[DeletedJob] = []
    failures: list[LeptonError] = []
    for at in range(0, max(1, len(ids)), _IDS_AT_A_TIME):
        cursor, some = None, list(ids[at : at + _IDS_AT_A_TIME])
        while True:
            page = connection.send("POST", "/api/v1/jobs:delete", None, job=some, cursor=cursor, **query)
            for item in page["items"]:
                why = item.get("skipped") or {}
                jobs.append(
                    DeletedJob(item["id"], item.get("name"), item["bytes"], why.get("detail"), item.get("earlier"))
                )
                if why and (ids or why["code"] != "Conflict"):
                    failures.append(LeptonError(why["detail"], why.get("hint", ""), why["code"], why["status"]))
            for region in page.get("missing", []):
                left_out = f"The jobs of {region} are left out, because there was no answer."
                failures.append(LeptonError(left_out, "Repeat the call when it is back.", code="RegionUnreachable"))
            if not (cursor := page.get("nextCursor")):
                break
    if failures:
        raise failures[0]
    return jobs
