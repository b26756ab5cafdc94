"""A random generator that is pickled once for several tasks draws the same numbers in each."""

UNNAMED = "An argument or an attribute"

_CLASSES = ("Random", "RandomState", "Generator")
_MODULES = ("random", "numpy.random", "torch")


def is_generator(item: object) -> bool:
    return type(item).__name__ in _CLASSES and type(item).__module__.startswith(_MODULES)


def warning(name: str, is_map: bool = False) -> str:
    receiver, or_class = ("worker", ", or in the constructor of a class") if is_map else ("task", "")
    return (
        f"warning: {name} is a random generator. Each {receiver} gets a copy, and draws the same numbers. "
        f"Create it in the function{or_class}."
    )
