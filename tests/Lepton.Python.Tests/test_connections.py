import json
import os
import threading
import unittest
import warnings
from concurrent import futures
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

from support import FolderTest

import lepton_orleans as lp
from lepton_orleans import _idle


class Echo(ThreadingHTTPServer):
    """Answers with the path and the caller's port. It hangs up once on a path in `drops`."""

    request_queue_size = 64

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.drops: set[str] = set()
        self.calls: list[str] = []


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Echo

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.calls.append(f"{self.command} {self.path}")
        if self.path in self.server.drops:
            self.server.drops.remove(self.path)
            self.close_connection = True
            return
        body = json.dumps({"path": self.path, "port": self.client_address[1]}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET

    def do_CONNECT(self) -> None:
        self.server.calls.append(f"CONNECT {self.path} {self.headers['Proxy-Authorization']}")
        self.send_error(403)

    def log_message(self, *_: Any, **__: Any) -> None:
        pass


class ConnectionTests(FolderTest):
    def setUp(self) -> None:
        super().setUp()
        self.server = Echo()
        threading.Thread(target=self.server.serve_forever, args=(0.01,)).start()
        for end in (self.server.server_close, self.server.shutdown, _idle._close_all):
            self.addCleanup(end)
        self.connection = lp.Client(self.server.url, retry_seconds=0)._connection

    def port(self) -> int:
        return self.connection.get("/")["port"]

    def test_calls_share_one_connection(self) -> None:
        self.assertEqual(1, len({self.port() for _ in range(5)}))

    def test_each_thread_gets_its_own_answers(self) -> None:
        paths = [f"/{number}" for number in range(200)]
        with futures.ThreadPoolExecutor(8) as pool:
            self.assertEqual(paths, [answer["path"] for answer in pool.map(self.connection.get, paths)])

    def test_an_answer_that_is_not_read_to_its_end_ends_the_connection(self) -> None:
        self.connection.call("GET", "/first", lambda response: response.read(1))
        self.assertEqual({}, {link: kept for link, kept in _idle._idle.copy().items() if self.is_ours(kept[0])})
        self.assertEqual("/second", self.connection.get("/second")["path"])

    def is_ours(self, route: Any) -> bool:
        return route[0] is self.connection._transport

    def test_repeats_only_a_read_when_a_kept_connection_is_closed(self) -> None:
        self.server.drops = {"/read", "/write", "/service"}
        self.port()
        self.assertEqual("/read", self.connection.get("/read")["path"])
        with self.refused("does not answer"):
            self.connection.send("POST", "/write")
        with self.refused("does not answer"):
            self.connection.open("GET", "/service", {}, None, 60)
        self.assertEqual(["GET /", "GET /read", "GET /read", "POST /write", "GET /service"], self.server.calls)

    @unittest.skipUnless(hasattr(os, "fork"), "This system does not fork.")
    def test_a_forked_child_leaves_the_connection_to_its_parent(self) -> None:
        port = self.port()
        with warnings.catch_warnings():
            warnings.simplefilter("ignore", DeprecationWarning)
            child = os.fork()
        if not child:
            status = 1
            try:
                status = int(self.port() == port)
            finally:
                os._exit(status)
        self.assertEqual((0, port), (os.waitpid(child, 0)[1], self.port()))

    def test_a_proxy_gets_the_whole_address_or_a_tunnel(self) -> None:
        proxy = self.server.url.replace("//", "//a:b@")
        os.environ.update(http_proxy=proxy, https_proxy=proxy, no_proxy="", NO_PROXY="")
        plain = lp.Client("http://lepton.invalid")._connection
        first, second = plain.get("/a"), plain.get("/b")
        self.assertEqual(("http://lepton.invalid/b", first["port"]), (second["path"], second["port"]))
        with self.refused("Tunnel connection failed: 403"):
            lp.Client("https://lepton.invalid", retry_seconds=0).attach("job")
        self.assertEqual("CONNECT lepton.invalid:443 Basic YTpi", self.server.calls[-1])
