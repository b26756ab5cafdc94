"""The names that a function's code uses."""

import dis
import types
from dataclasses import dataclass
from functools import lru_cache

_COMPUTED = frozenset({"getattr", "vars", "globals", "eval"})


@dataclass(frozen=True)
class Names:
    globals: tuple[str, ...]
    attributes: frozenset[str]
    imports: tuple[str, ...]

    @property
    def are_computed(self) -> bool:
        """Whether the code may read attributes that it does not name."""
        return "__dict__" in self.attributes or not _COMPUTED.isdisjoint(self.globals)


@lru_cache(maxsize=4096)
def names_of(code: types.CodeType) -> Names:
    """Includes the functions, classes and comprehensions inside the code."""
    variables: list[str] = []
    attributes: set[str] = set()
    imports: list[str] = []
    for step in dis.get_instructions(code):
        if step.opname in ("LOAD_GLOBAL", "LOAD_NAME"):
            variables.append(step.argval)
        elif step.opname == "IMPORT_NAME":
            imports.append(step.argval)
        elif step.opcode in dis.hasname:
            attributes.add(step.argval)
    for inner in (names_of(constant) for constant in code.co_consts if isinstance(constant, types.CodeType)):
        variables += inner.globals
        attributes |= inner.attributes
        imports += inner.imports
    return Names(tuple(dict.fromkeys(variables)), frozenset(attributes), tuple(imports))
