import json
import threading
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from unittest import mock

from support import FolderTest

import lepton_orleans as lp
from lepton_orleans import _failover, _regions

JOB = "us-east.9A"


class Region(ThreadingHTTPServer):
    """A small server of a fleet. From the first call that `is_lost_at` picks, it hangs up or hangs."""

    def __init__(self, name: str) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.name, self.url, self.others = name, f"http://127.0.0.1:{self.server_port}", ""
        self.is_lost_at: Callable[[str], bool] = lambda _: False
        self.gap = 0
        self.hangs, self.closed = False, threading.Event()
        self.calls: list[tuple[str, dict[str, str], bytes]] = []

    def lose(self) -> None:
        self.is_lost_at = lambda _: True

    def got(self, start: str) -> list[tuple[str, dict[str, str], bytes]]:
        return [call for call in self.calls if call[0].startswith(start)]


class Handler(BaseHTTPRequestHandler):
    server: Region

    def do_GET(self) -> None:
        region, call = self.server, f"{self.command} {self.path}"
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if region.is_lost_at(call):
            region.lose()
            if region.hangs:
                region.closed.wait()
            return
        region.calls.append((call, dict(self.headers), body))
        status = 404 if self.command == "HEAD" else 200
        if region.gap and "/jobs/" in call:
            region.gap, status = region.gap - 1, 503
        answer = {"id": JOB, "job": JOB, "tasks": 1, "region": region.name, "code": "RegionUnreachable"}
        self.send_response(status)
        self.send_header("Lepton-Region", region.name)
        self.send_header("Lepton-Other-Regions", region.others)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(json.dumps(answer).encode())

    do_POST = do_PUT = do_HEAD = do_GET

    def log_message(self, *_: Any, **__: Any) -> None:
        pass


class FailoverTests(FolderTest):
    """Each client stands for a new process, which is given only the address of us-east."""

    def setUp(self) -> None:
        super().setUp()
        self.east, self.west = self.start("us-east"), self.start("eu-west")
        self.east.others, self.west.others = f"eu-west={self.west.url}/", f"us-east={self.east.url}/"
        self.client().attach(JOB)

    def start(self, name: str) -> Region:
        region = Region(name)
        threading.Thread(target=region.serve_forever, args=(0.01,)).start()
        for end in (region.server_close, region.shutdown, region.closed.set):
            self.addCleanup(end)
        return region

    def client(self, retry_seconds: float = 60) -> lp.Client:
        return lp.Client(self.east.url, token="key", retry_seconds=retry_seconds)

    def test_finds_the_living_region_and_outlasts_the_takeover(self) -> None:
        self.east.lose()
        self.west.gap = 2
        job = self.client().attach(JOB)
        job.info()
        self.assertEqual(f"{self.west.url}/jobs/{JOB}", job.url)
        line = f"lepton: {self.east.url} does not answer; using eu-west at {self.west.url}\n"
        self.assertEqual(line, self.said.getvalue())
        self.assertEqual([None, *["Bearer key"] * 4], [call[1].get("Authorization") for call in self.west.calls])

    def test_leaves_a_region_that_hangs(self) -> None:
        self.east.hangs = True
        self.east.lose()
        # Only the guard can end the call, as it has no time limit of its own.
        with (
            mock.patch.multiple(_failover, _SLOW_SECONDS=0.01, _PROBE_SECONDS=0.2),
            mock.patch("lepton_orleans._http._SILENCE_SECONDS", None),
        ):
            self.assertEqual(JOB, self.client().attach(JOB).id)

    def test_sends_a_submit_on_only_under_a_key_that_names_a_region(self) -> None:
        self.east.lose()
        client = self.client(retry_seconds=0)
        client.submit({}, "us-east/k")
        with self.refused("does not answer"):
            client.submit({}, "bare")
        client.submit({})
        keys = [call[1]["Idempotency-Key"].partition("/")[0] for call in self.west.got("POST")]
        self.assertEqual(["us-east", "eu-west"], keys)

    def test_brings_the_folder_when_the_region_is_lost_during_a_submit(self) -> None:
        for method, owner in (("PUT", "eu-west"), ("POST", "us-east")):
            with self.subTest(method), mock.patch.object(lp.Job, "_watched"):
                self.west.calls.clear()
                self.east.is_lost_at = lambda call, start=method: call.startswith(start)  # type: ignore[misc]
                with lp.Pipeline("train", client=self.client(), folder=self.folder):
                    lp.run("true")
                ((upload, _, _),), ((_, headers, spec),) = self.west.got("PUT"), self.west.got("POST")
                files = {"uri": f"artifact:{upload.rpartition('/')[2]}", "region": owner}
                self.assertEqual(files, json.loads(spec)["files"])
                self.assertEqual(owner, headers["Idempotency-Key"].partition("/")[0])

    def test_forgets_a_region_that_was_removed(self) -> None:
        self.east.others = ""
        self.client().attach(JOB)
        self.east.lose()
        with self.refused("does not answer"):
            self.client(retry_seconds=0).attach(JOB)
        self.assertEqual([], self.west.calls)

    def test_shows_the_stored_key_to_its_fleet_and_to_no_stranger(self) -> None:
        stranger = self.start("other")
        settings = self.home / "lepton" / "config.yaml"
        settings.write_text(f'contexts:\n  default:\n    server: "{self.east.url}"\n    token: "kept"\n')
        settings.chmod(0o600)
        for region in (self.west, stranger):
            lp.Client(region.url).attach(JOB)
        self.assertEqual(["Bearer kept", None], [r.calls[0][1].get("Authorization") for r in (self.west, stranger)])

    def test_takes_only_addresses_to_which_a_key_may_go(self) -> None:
        named = "a=https://a/, b=http://b/, c=http://127.0.0.1:1/, d=https://localhost/, e=file:///x, nonsense"
        self.assertEqual(["a"], list(_regions.parse(named, "https://far")))
        self.assertEqual(["a", "d"], list(_regions.parse(named, "https://127.0.0.1")))
        self.assertEqual(["a", "c", "d"], list(_regions.parse(named, "http://127.0.0.1")))
