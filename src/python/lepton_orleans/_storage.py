"""Who stores how much."""

from __future__ import annotations

from dataclasses import dataclass

from ._errors import LeptonError
from ._http import Json


@dataclass(frozen=True)
class StorageUse:
    """What a team, a user or a job stores, in bytes. Only a job has `job` and `name`."""

    team: str
    user: str | None
    job: str | None
    name: str | None
    total: int
    outputs: int
    checkpoints: int
    working_files: int
    logs: int


@dataclass(frozen=True)
class Storage:
    """Each list begins with the largest. `free` has the free bytes on the disk of each region."""

    free: dict[str, int]
    teams: list[StorageUse]
    users: list[StorageUse]
    jobs: list[StorageUse]


def storage_of(answer: Json) -> Storage:
    for missing in answer.get("missing", []):
        lacks = f"The jobs of {missing['region']} are not counted: {missing['why']}"
        raise LeptonError(lacks, "Repeat the call when it answers.", code="RegionUnreachable")
    teams, users, jobs = ([_use(one) for one in answer[kind]] for kind in ("teams", "users", "jobs"))
    return Storage({disk["region"]: disk["freeBytes"] for disk in answer["regions"]}, teams, users, jobs)


def _use(one: Json) -> StorageUse:
    sizes = (one[key] for key in ("bytes", "outputBytes", "checkpointBytes", "workingFileBytes", "logBytes"))
    return StorageUse(one["team"], one.get("user"), one.get("job"), one.get("name"), *sizes)
