"""The programs that the tier runs, as tasks and by hand: program.py NAME [ARGUMENT...]."""

import http.server
import os
import sys
import time
from collections.abc import Callable
from typing import TYPE_CHECKING

from context import Context

if TYPE_CHECKING or "FAKE_CUDA" not in os.environ:
    import frameworks as gpu
else:
    import stand_ins as gpu


def count() -> None:
    print("gpus", gpu.count_gpus())


def tick(file: str) -> None:
    """Records when it had its context. It then ends at once."""
    Context()
    with open(file, "a") as times:
        print(time.time(), file=times)


def hold(framework: str, size: str, until: str, then: str = "0") -> None:
    """Holds so many bytes until a file exists, and then asks for more."""
    allocate = gpu.allocate_with_jax if framework == "jax" else gpu.allocate
    held = [allocate(int(size))]
    print("holds", flush=True)
    while not os.path.exists(until):
        time.sleep(0.05)
    if int(then):
        held.append(allocate(int(then)))


def fault() -> None:
    gpu.fault()


def train(waits_at: str = "0") -> None:
    """The first attempt keeps the GPU busy at that step, until it is stopped."""

    def after_step(step: int, compute: Callable[[], object]) -> None:
        print(f"\nreached {step}.", flush=True)
        while step == int(waits_at) and os.environ["LEPTON_ATTEMPT"] == "1":
            compute()

    print("\nweights", gpu.train(after_step))


def serve() -> None:
    model = gpu.load_model()

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            token = model(7)
            self.send_response(200)
            self.end_headers()
            self.wfile.write(str(token).encode())

    http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()


class Predict:
    def __init__(self) -> None:
        self._model = gpu.load_model()

    def __call__(self, batch: list[int]) -> list[int]:
        return [self._model(token) for token in batch]


def map_tokens() -> None:
    """Runs the model on a worker of the fleet, and then here."""
    import lepton_orleans as lp

    tokens = list(range(1000))
    variables = {name: value for name, value in os.environ.items() if name.startswith("FAKE_")}
    mapped = list(lp.task(gpus=1, env=variables)(Predict).map(tokens, workers=1, batch=50))
    print("equal", sum(one == other for one, other in zip(mapped, Predict()(tokens), strict=True)))


if __name__ == "__main__":
    globals()[sys.argv[1]](*sys.argv[2:])
