"""How far a run or job is."""

from __future__ import annotations

import re
from dataclasses import dataclass
from datetime import datetime

from ._http import Json


@dataclass(frozen=True)
class Progress:
    """What is not known is `None`."""

    step: int | None
    total_steps: int | None
    steps_per_second: float | None
    estimated_end: datetime | None


def progress_of(info: Json) -> Progress:
    known = info.get("progress", {})
    end = known.get("estimatedEnd")
    # Before 3.11, Python reads neither seven decimals nor a Z.
    at = datetime.fromisoformat(re.sub(r"\.\d+", "", end).replace("Z", "+00:00")) if end else None
    return Progress(known.get("step"), known.get("totalSteps"), known.get("stepsPerSecond"), at)
