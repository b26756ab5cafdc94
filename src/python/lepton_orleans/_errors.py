"""What the SDK raises."""


class LeptonError(Exception):
    """A refusal of the server or of the SDK. Match on `code`; the text may change."""

    def __init__(self, message: str, hint: str = "", code: str = "Usage", status: int = 0) -> None:
        super().__init__(f"{message} {hint}".strip())
        self.hint = hint
        self.code = code
        self.status = status

    @property
    def is_transient(self) -> bool:
        """Whether the same call may succeed later."""
        return self.code == "Unreachable" or self.status in (429, 502, 503, 504)


class TaskFailed(LeptonError):
    """A task ended without success. The message holds its traceback and the end of its log."""

    def __init__(self, message: str, task: str = "", state: str = "", traceback: str = "", log: str = "") -> None:
        parts = [message]
        if traceback:
            parts.append(f"Remote traceback:\n{traceback.rstrip()}")
        if before := (log.replace(traceback, "") if traceback else log).rstrip():
            parts.append(f"The end of its log:\n{before}")
        super().__init__("\n\n".join(parts), code="TaskFailed")
        self.task = task
        self.state = state
        self.traceback = traceback
        self.log = log
