"""Sends one request. It follows no redirect, so the key reaches no other address."""

import contextlib
import http.client
import socket
import ssl
import urllib.request
from functools import cached_property
from typing import Any

from ._address import is_https, is_loopback
from ._errors import LeptonError

Response = http.client.HTTPResponse


class Request(urllib.request.Request):
    """Another thread can abort it, also while its answer is read."""

    connect_seconds: float | None = None
    link: socket.socket | None = None

    def abort(self) -> None:
        if self.link:
            with contextlib.suppress(OSError):
                # The method of a TLS socket would drop state that the reading thread still uses.
                socket.socket.shutdown(self.link, socket.SHUT_RDWR)


class Transport:
    def __init__(self, server: str, authority: str | None) -> None:
        self._authority = authority
        self._proxies = urllib.request.getproxies()
        if is_https(server):
            _ = self._trust

    def open(self, request: Request, timeout: float) -> Response:
        opener = urllib.request.OpenerDirector()
        opener.add_handler(_Handler(self))
        if not is_loopback(request.full_url):
            opener.add_handler(urllib.request.ProxyHandler(self._proxies))
        response: Response = opener.open(request, timeout=timeout)
        return response

    @cached_property
    def _trust(self) -> ssl.SSLContext:
        """One authority counts for all regions."""
        try:
            return ssl.create_default_context(cafile=self._authority)
        except OSError as error:
            raise LeptonError(f"The certificate authority '{self._authority}' cannot be read: {error}.") from None


class _Handler(urllib.request.AbstractHTTPHandler):
    http_request = https_request = urllib.request.AbstractHTTPHandler.do_request_

    def __init__(self, transport: Transport) -> None:
        super().__init__()
        self._transport = transport

    def http_open(self, request: Request) -> Response:
        return self.do_open(_Plain, request, owner=request)

    def https_open(self, request: Request) -> Response:
        return self.do_open(_Secure, request, owner=request, context=self._transport._trust)


class _Plain(http.client.HTTPConnection):
    def __init__(self, host: str, *args: Any, **options: Any) -> None:
        self._owner: Request = options.pop("owner")
        super().__init__(host, *args, **options)

    def connect(self) -> None:
        timeout = self.timeout
        self.timeout = self._owner.connect_seconds or timeout
        super().connect()
        self.sock.settimeout(timeout)
        self._owner.link = self.sock


class _Secure(_Plain, http.client.HTTPSConnection):
    pass
