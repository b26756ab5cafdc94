import hashlib
import os
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer

from support import FolderTest, reserved_port

import lepton_orleans as lp
from lepton_orleans._files import Stored

Answer = tuple[int, dict[str, str], bytes] | None

ACCEPTED = (201, {}, b'{"job": "us-east.1", "tasks": 1}')


class HttpTests(FolderTest):
    def serve(self, *answers: Answer) -> tuple[str, list[dict[str, str]]]:
        """Starts a server that gives these answers in turn; for None it hangs up. Returns the headers it gets."""
        seen: list[dict[str, str]] = []

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                self.rfile.read(int(self.headers.get("Content-Length", 0)))
                seen.append(dict(self.headers))
                if answer := answers[min(len(seen), len(answers)) - 1]:
                    self.send_response(answer[0])
                    for header in {"Content-Length": str(len(answer[2])), **answer[1]}.items():
                        self.send_header(*header)
                    self.end_headers()
                    self.wfile.write(answer[2])

            do_POST = do_GET

        server = HTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        return f"http://127.0.0.1:{server.server_port}", seen

    def test_repeats_a_submit_under_the_same_key(self) -> None:
        server, seen = self.serve(None, (503, {}, b"<html>"), (429, {"Retry-After": "0"}, b"{}"), ACCEPTED)
        self.assertEqual("us-east.1", lp.Client(server).submit({}).id)
        lp.Client(server).submit({})
        keys = [headers["Idempotency-Key"] for headers in seen]
        self.assertEqual([keys[0]] * 4, keys[:4])
        self.assertNotEqual(keys[0], keys[4])

    def test_repeats_no_refusal(self) -> None:
        server, seen = self.serve((422, {}, b'{"code": "NeverFits", "detail": "Too big.", "hint": "Ask less."}'))
        with self.refused("Too big. Ask less.") as caught:
            lp.Client(server).submit({})
        self.assertEqual(("NeverFits", 422, 1), (caught.exception.code, caught.exception.status, len(seen)))

    def test_follows_no_redirect(self) -> None:
        other, seen_by_other = self.serve(ACCEPTED)
        for status in (301, 302, 303, 307, 308):
            server, seen = self.serve((status, {"Location": other}, b""))
            with self.refused(f"redirects to {other}"):
                lp.Client(server, token="key").attach("job")
            self.assertEqual("Bearer key", seen[0]["Authorization"])
        self.assertEqual([], seen_by_other)

    def test_sends_nothing_for_this_machine_to_a_proxy(self) -> None:
        (proxy, seen_by_proxy), (server, seen) = self.serve(ACCEPTED), self.serve(ACCEPTED)
        os.environ.update(http_proxy=proxy, no_proxy="", NO_PROXY="")
        lp.Client(server, token="key").submit({})
        self.assertEqual((1, []), (len(seen), seen_by_proxy))

    def test_says_how_to_get_a_server(self) -> None:
        with self.refused("does not answer.*lepton up"):
            lp.Client(f"http://127.0.0.1:{reserved_port()}", retry_seconds=0).attach("job")

    def stored(self, server: str, name: str, retry_seconds: float = 60) -> Stored:
        connection = lp.Client(server, retry_seconds=retry_seconds)._connection
        return Stored(connection, "/outputs", {name: {"sha256": hashlib.sha256(b"whole").hexdigest()}})

    def test_a_download_is_whole_or_absent(self) -> None:
        server, _ = self.serve((200, {}, b"wrong"), (200, {"Content-Length": "5"}, b"wh"), (200, {}, b"whole"))
        with self.refused("damaged"):
            lp.File("a", self.stored(server, "a", retry_seconds=0)).download()
        self.assertEqual([], os.listdir())
        self.assertEqual(b"whole", lp.File("a", self.stored(server, "a")).download().read_bytes())

    def test_a_download_continues_where_it_stopped(self) -> None:
        rest = (206, {"Content-Range": "bytes 2-4/5"}, b"ole")
        server, seen = self.serve((200, {"Content-Length": "5"}, b"who"), rest)
        with self.refused("incomplete"):
            lp.File("a", self.stored(server, "a", retry_seconds=0)).download()
        for _ in range(2):
            self.assertEqual(b"whole", lp.File("a", self.stored(server, "a")).download().read_bytes())
        self.assertEqual(([None, "bytes=2-"], ["a"]), ([headers.get("Range") for headers in seen], os.listdir()))

    def test_a_list_that_lacks_a_region_is_an_error(self) -> None:
        server, _ = self.serve((200, {}, b'{"items": [], "missing": [{"region": "eu-west", "why": "No answer."}]}'))
        with self.refused("lacks eu-west"):
            lp.schedules(client=lp.Client(server))

    def test_no_name_of_an_output_leads_out_of_the_folder(self) -> None:
        server, seen = self.serve((200, {}, b"whole"))
        for name in ("../out", f"{self.home}/out"):
            with self.refused("cannot be the name"):
                lp.Folder(".", self.stored(server, name)).download(".")
        self.assertEqual([], seen)
