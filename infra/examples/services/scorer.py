"""Scores the risk of a payment by a logistic model. Its weights are made up."""

import json
import math
import os
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def risk(amount: float, abroad: bool) -> float:
    return 1 / (1 + math.exp(6 - 0.6 * math.log1p(amount) - 1.5 * abroad))


class Scorer(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    # Without this, the body waits 40 ms for the acknowledgement of the headers.
    disable_nagle_algorithm = True

    def do_GET(self) -> None:
        self.answer(200 if self.path == "/health" else 404, {})

    def do_POST(self) -> None:
        try:
            payment = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            score = risk(float(payment["amount"]), bool(payment.get("abroad")))
        except (KeyError, TypeError, ValueError):
            self.answer(400, {"error": 'Send JSON like {"amount": 120, "abroad": true}.'})
        else:
            self.answer(200, {"risk": round(score, 4)})

    def answer(self, status: int, fields: dict[str, object]) -> None:
        body = json.dumps(fields).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


ThreadingHTTPServer(("127.0.0.1", int(os.environ["PORT"])), Scorer).serve_forever()
