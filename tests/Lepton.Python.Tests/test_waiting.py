import base64
import json
import unittest
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from unittest import mock

from support import LIMIT, FleetTest

import lepton_orleans as lp
from lepton_orleans._transport import Request, Response, Transport
from lepton_orleans._values import RESULT_FILE
from lepton_orleans._watch import Watch


def array(count: int, value: str = "$LEPTON_INDEX") -> dict[str, Any]:
    """Its tasks write their results as functions do, and start sooner."""
    script = f'printf \'{{"value": %s}}\' "{value}" >"$LEPTON_OUTPUT_DIR/{RESULT_FILE}"'
    spec = {"apiVersion": "lepton.dev/v1", "kind": "TaskArray", "name": "many", "array": {"count": count}}
    return {**spec, "run": {"command": ["sh", "-c", script]}, "outputs": [RESULT_FILE]}


@contextmanager
def requests_of(client: lp.Client) -> Iterator[list[str]]:
    """Records the addresses that the client asks for."""
    seen, transport = [], client._connection._transport

    def send(request: Request, timeout: float) -> Response:
        seen.append(request.full_url)
        return Transport.open(transport, request, timeout)

    with mock.patch.object(transport, "open", send):
        yield seen


class WaitingTests(FleetTest):
    def test_a_thousand_small_results_take_few_requests(self) -> None:
        first, second = lp.Client(), lp.Client()
        # A wait that seems long would add requests for its reason.
        with requests_of(first) as live, mock.patch.object(Watch, "_explain"):
            job = first.submit(array(1000))
            self.assertEqual(list(range(1000)), sorted(run.result() for run in job["many"].as_completed(2 * LIMIT)))
            job.wait(LIMIT)
        with requests_of(second) as later:
            self.assertEqual(list(range(1000)), [run.result(LIMIT) for run in second.attach(job.id)["many"]])
        self.assertLessEqual(len([address for address in live if "/ends?" not in address]), 50)
        self.assertLessEqual(len(later), 50)

    def test_a_large_result_is_downloaded(self) -> None:
        client = lp.Client()
        with requests_of(client) as seen:
            self.assertEqual(7, client.submit(array(1, "$(printf %20000s 7)"))["many"].result(LIMIT))
        self.assertEqual(1, sum("/outputs/" in address for address in seen))


class CursorTests(unittest.TestCase):
    def test_drops_an_end_that_comes_twice_and_loses_none_to_an_outage(self) -> None:
        def page(cursor: str, state: str, *indexes: int) -> dict[str, Any]:
            """The result of task 2 is not inline."""
            files = {index: [{"name": RESULT_FILE, "sha256": str(index)}] for index in indexes}
            items = [{"id": f"job/{i}", "state": "Succeeded", "artifacts": files[i]} for i in indexes]
            contents = {str(i): base64.b64encode(json.dumps({"value": f"{cursor}{i}"}).encode()) for i in (0, 1)}
            return {"items": items, "contents": contents, "cursor": cursor, "state": state, "complete": False}

        outage, server = lp.LeptonError("It is away.", code="Unreachable"), mock.Mock()
        after_restart = page("b", "Succeeded", 0, 1, 2)
        server.wait_for.side_effect = [page("a", "Active", 0), outage, after_restart, after_restart]
        server.call.side_effect = [outage, b'{"value": "downloaded"}']
        runs: list[lp.Run[str]] = [lp.Run("step", index) for index in range(3)]
        for run in runs:
            run._link = (server, f"job/{run.index}")
        Watch(server, "job", runs).run()
        self.assertEqual(["a0", "b1", "downloaded"], [run.result(0) for run in runs])
        self.assertEqual([None, "a", "a", "a"], [call.kwargs["cursor"] for call in server.wait_for.call_args_list])
