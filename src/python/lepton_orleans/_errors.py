"""What the SDK raises."""

import types
from typing import Any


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


class NotPicklable(LeptonError, TypeError):
    """An argument, a global or a result cannot travel."""


class TaskFailed(LeptonError):
    """A task ended without success. The message holds its traceback and the end of its log."""

    # The exception of the function, if it could be unpickled.
    cause: Exception | None = None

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


def also_as(failure: TaskFailed, cause: Exception) -> TaskFailed:
    """Returns the failure as an instance of its cause's class too. The cause's attributes go before the failure's."""
    failure.cause = cause
    if isinstance(cause, LeptonError):
        return failure
    kind, (base, arguments, attributes) = type(cause), builtin_parts(cause)
    members = {
        "__module__": __package__,
        "__str__": lambda _: str(failure),
        "__reduce__": lambda _: (also_as, (failure, cause)),
    }
    try:
        both = type(f"TaskFailed({kind.__name__})", (TaskFailed, kind), members)
        inherited = {name: value for name, value in vars(failure).items() if not hasattr(kind, name)}
        error: TaskFailed = rebuilt(both, base, arguments, {**inherited, **attributes})
    except Exception:
        # Some classes of compiled packages allow no subclass.
        return failure
    return error


def builtin_parts(error: BaseException) -> tuple[Any, tuple[Any, ...], dict[str, Any]]:
    """Returns the built-in class of an exception, the arguments for that class, and the other attributes."""
    base: Any = next(kind for kind in type(error).__mro__ if kind.__module__ == "builtins")
    _, arguments, *state = base.__reduce__(error)
    return base, arguments, dict(state[0] or {}) if state else {}


def rebuilt(kind: type, base: Any, arguments: tuple[Any, ...], attributes: dict[str, Any]) -> Any:
    """Makes an exception without the constructor of its own class."""
    error = base.__new__(kind, *arguments)
    base.__init__(error, *arguments)
    for name, value in attributes.items():
        if isinstance(getattr(base, name, None), (types.MemberDescriptorType, types.GetSetDescriptorType)):
            base.__setattr__(error, name, value)
        else:
            vars(error)[name] = value
    return error
