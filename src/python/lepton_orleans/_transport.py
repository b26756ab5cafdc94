"""Sends one request. It follows no redirect, so the key reaches no other address."""

import contextlib
import http.client
import socket
import ssl
import urllib.error
import urllib.request
from collections.abc import Callable
from functools import cached_property, partial

from . import _idle
from ._address import is_https, is_loopback
from ._errors import LeptonError

Response = http.client.HTTPResponse


class Request(urllib.request.Request):
    """Another thread can abort it, also while its answer is read."""

    connect_seconds: float | None = None
    link: socket.socket | None = None
    is_aborted = False
    # Its connection may serve later requests. If it only reads, it may use the connection of an earlier one.
    keeps_connection = False

    def abort(self) -> None:
        self.is_aborted = True
        if link := self.link:
            with contextlib.suppress(OSError):
                # The method of a TLS socket would drop state that the reading thread still uses.
                socket.socket.shutdown(link, socket.SHUT_RDWR)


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


class _Response(Response):
    """It hands its connection on when it is closed."""

    release: Callable[[bool], None] | None = None

    def close(self) -> None:
        is_reusable = (self.isclosed() or self.length == 0) and not self.will_close
        release, self.release = self.release, None
        super().close()
        if release:
            release(is_reusable)


class _Handler(urllib.request.AbstractHTTPHandler):
    """The handlers of urllib close each connection. This one gets its requests after urllib has chosen the proxy."""

    http_request = https_request = urllib.request.AbstractHTTPHandler.do_request_

    def __init__(self, transport: Transport) -> None:
        super().__init__()
        self._transport = transport

    def http_open(self, request: Request) -> Response:
        tunnel: str | None = getattr(request, "_tunnel_host", None)
        headers = {name.title(): value for name, value in request.header_items()}
        for_proxy = {name: headers.pop(name) for name in ["Proxy-Authorization"] if tunnel and name in headers}
        # The transport is part of the route, because another one may trust another authority.
        route = (self._transport, request.type, request.host, tunnel)
        if not request.keeps_connection:
            headers["Connection"] = "close"
        elif request.get_method() in ("GET", "HEAD") and (kept := _idle.take(route)):
            try:
                return _exchange(kept, route, request, headers)
            except urllib.error.URLError as error:
                # The server may close an idle connection while a request is on its way. A read is safe to repeat.
                if request.is_aborted or not isinstance(error.reason, (ConnectionError, ssl.SSLError)):
                    raise
        timeout = request.connect_seconds or request.timeout
        link = (
            http.client.HTTPSConnection(request.host, timeout=timeout, context=self._transport._trust)
            if request.type == "https"
            else http.client.HTTPConnection(request.host, timeout=timeout)
        )
        link.response_class = _Response
        if tunnel:
            link.set_tunnel(tunnel, headers=for_proxy)
        return _exchange(link, route, request, headers)

    https_open = http_open


def _exchange(link: http.client.HTTPConnection, route: object, request: Request, headers: dict[str, str]) -> Response:
    try:
        if link.sock is None:
            link.connect()
        link.sock.settimeout(request.timeout)
        request.link = link.sock
        chunked = "Transfer-Encoding" in headers
        link.request(request.get_method(), request.selector, request.data, headers, encode_chunked=chunked)
        response = link.getresponse()
    except BaseException as error:
        link.close()
        if isinstance(error, OSError):
            raise urllib.error.URLError(error) from None
        raise
    if isinstance(response, _Response):
        response.release = partial(_release, link, route, request)
    return response


def _release(link: http.client.HTTPConnection, route: object, request: Request, is_reusable: bool) -> None:
    request.link = None
    if is_reusable and request.keeps_connection and not request.is_aborted:
        _idle.keep(route, link)
    else:
        link.close()
