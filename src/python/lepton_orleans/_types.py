"""Types that the client shares with the code in a task, which must not import the client."""

from typing import Any

Json = dict[str, Any]
