import json
from concurrent import futures
from typing import Any
from unittest import mock

from support import LIMIT, FleetTest, FolderTest

import lepton_orleans as lp
from lepton_orleans import _spec_file
from lepton_orleans._service_wait import ServiceWait

SERVER = """\
import json, os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        said = json.dumps([os.environ["WORD"], self.command, self.path, body]).encode()
        self.send_response(418 if self.path == "/tea" else 200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", len(said))
        self.end_headers()
        self.wfile.write(said)

    do_POST = do_PUT = do_GET

ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
"""

SPEC = """\
apiVersion: lepton.dev/v1
kind: Service
name: echo
files: code  # The folder lies beside this file.
run: {command: [python3, server.py], env: {WORD: first}}
resources: {cpus: 0.1, memory: 128MiB}
requests: {wait: 2m}
update: {steady: 0s}
"""


class ServiceTests(FleetTest):
    def test_deploys_calls_updates_rolls_back_and_removes(self) -> None:
        self.put("app/code/server.py", SERVER)
        echo = lp.deploy(self.put("app/echo.yaml", SPEC))
        self.addCleanup(lambda: [left.remove() for left in lp.services()])
        self.assertEqual("Ready", echo.wait(LIMIT).state)
        self.assertEqual(["first", "GET", "/a%20b?c=1", ""], echo.call("a b?c=1"))
        self.assertEqual(["first", "POST", "/", '{"n": 1}'], lp.service("echo").call("/", {"n": 1}))
        with echo.request("PUT", "/tea", b"raw") as answer:
            self.assertEqual((418, ["first", "PUT", "/tea", "raw"]), (answer.status, json.load(answer)))
        with self.refused("echo answered 418.*first"):
            echo.call("/tea")
        with self.refused("leads out of the service"):
            echo.call("/%2e%2e/other")
        self.assertEqual([echo.address], [one.address for one in lp.services()])
        self.assertEqual(1, lp.deploy("app/echo.yaml").status().revision)

        command = ["python3", "-c", "import lepton_orleans, server"]
        more = {"requests": {"wait": "2m"}, "update": {"steady": "0s"}}
        options = {"cpus": 0.1, "memory": "128MiB", "env": {"WORD": "second"}, "spec": more}
        status = lp.serve("echo", command, folder="app/code", replicas=(1, 2), ready="/up", **options).wait(LIMIT)
        self.assertEqual((2, 1, 2, "second"), (status.revision, status.min, status.max, echo.call()[0]))
        status = echo.scale(max=3).rollback().wait(LIMIT)
        self.assertEqual((1, 3, "first"), (status.revision, status.max, echo.call()[0]))
        self.assertEqual(3, echo.restart().status().revision)

        self.assertEqual("Removed", echo.remove().wait(LIMIT).state)
        self.assertEqual("Cancelled", lp.attach(status.replicas[0]).wait(LIMIT))
        with self.refused("no service 'echo'"):
            lp.service("echo")


class ServiceSpecTests(FolderTest):
    def test_refuses_the_wrong_kind_and_missing_files_before_any_request(self) -> None:
        with mock.patch("lepton_orleans._http.Connection.call", side_effect=AssertionError):
            with self.refused(r"makes no job.*lp\.deploy"):
                lp.Client().submit({"kind": "Service"})
            with self.refused("kind is Job, not Service"):
                lp.deploy(self.put("job.yaml", "kind: Job\ntasks: [{name: a}]\n"))
            with self.refused("no folder.*app/code"):
                lp.deploy(self.put("app/echo.json", '{"kind": "Service", "files": "code"}'))
            with self.refused("cannot be read"):
                lp.deploy("absent.yaml")

    def test_changes_one_field_of_yaml_and_keeps_the_other_lines_in_place(self) -> None:
        for entry in ("files: my code # Note.", "'files': \"my code\"\r", "files:\n  # Note.\n\n  my code"):
            text = f"run:\n  files: inner\n{entry}\nname: a\n"
            self.assertEqual("my code", _spec_file.field(text, "files"))
            gap = "\n" * entry.count("\n")
            changed = _spec_file.with_field(text, "files", {"uri": "x"})
            self.assertEqual(f'run:\n  files: inner\nfiles: {{"uri": "x"}}{gap}\nname: a\n', changed)


class ServiceWaitTests(FolderTest):
    def wait(self, *answers: Any, timeout: float | None = None) -> Any:
        waiting = ServiceWait("echo", {"state": "Updating", "revision": 2}, lambda _: None)
        with mock.patch("lepton_orleans._service_wait.time.sleep"):
            return waiting.until_done(mock.Mock(side_effect=answers), timeout)

    def failing(self, job: str) -> dict[str, Any]:
        region = {"region": "eu", "state": "Failing", "lastFailure": {"job": job, "message": "Exit code 1."}}
        return {"state": "Failing", "revision": 2, "regions": [region]}

    def test_outlasts_an_outage_and_two_failed_replicas(self) -> None:
        away, ready = lp.LeptonError("Away.", code="Unreachable"), {"state": "Ready", "revision": 2, "regions": []}
        self.assertIs(ready, self.wait(away, *map(self.failing, "aabb"), ready))

    def test_ends_at_the_third_failed_replica_or_the_timeout(self) -> None:
        with self.refused("keep failing in eu: Exit code 1. See: lepton logs c"):
            self.wait(*map(self.failing, "abc"))
        self.assertRaises(futures.TimeoutError, self.wait, self.failing("a"), timeout=0)

    def test_says_why_another_revision_is_current(self) -> None:
        other = {"state": "Ready", "revision": 1, "changedBy": "ada", "regions": []}
        with self.refused("ada has changed echo"):
            self.wait(other)
        with self.refused("Revision 2 of echo was rolled back: It crashed"):
            self.wait({**other, "revisions": [{"number": 2, "failure": "It crashed."}]})
