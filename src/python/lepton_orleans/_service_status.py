"""What the regions say of a service at one moment."""

from __future__ import annotations

from dataclasses import dataclass

from ._http import Json


@dataclass(frozen=True)
class ServiceStatus:
    """The counts are those of all regions that answer, and the traffic is that of the last minute."""

    state: str
    revision: int | None
    ready: int
    desired: int
    min: int
    max: int
    replicas: list[str]
    """The ids of their jobs."""
    waits: dict[str, str]
    """What each region waits for, or why it does not answer."""
    requests_per_second: float
    latency_p50_ms: float | None
    latency_p99_ms: float | None
    errors: int
    refused: int
    usd_per_hour: float | None

    @classmethod
    def of(cls, service: Json) -> ServiceStatus:
        regions, traffic = service["regions"], service["traffic"]
        return cls(
            state=service["state"],
            revision=service.get("revision"),
            ready=service["ready"],
            desired=service["desired"],
            min=service["min"],
            max=service["max"],
            replicas=[replica["job"] for region in regions for replica in region.get("replicas") or []],
            waits={region["region"]: region["waits"] for region in regions if region.get("waits")},
            requests_per_second=traffic["requestsPerSecond"],
            latency_p50_ms=traffic.get("latencyP50Ms"),
            latency_p99_ms=traffic.get("latencyP99Ms"),
            errors=traffic["errors"],
            refused=traffic["refused"],
            usd_per_hour=service.get("usdPerHour"),
        )
