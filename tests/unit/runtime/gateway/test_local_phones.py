"""Tests: phones in the hall's network need neither internet nor a gateway if the router resolves its names locally."""

import http.client
import socket
import ssl
from contextlib import closing
from functools import partial
from pathlib import Path
from typing import Any

import msgspec
import pytest
import trio

from folkmoot.engine.home.config import Config, Settings
from folkmoot.runtime.demo.village import free_ports
from folkmoot.runtime.gateway.lease import NameLease
from folkmoot.runtime.run import serve
from folkmoot.support import private_files
from folkmoot.support.tls import create_unverified_context
from folkmoot.testing import node_at
from folkmoot_protocol.keys import derive_public_key
from tests.support.councils.small_councils import World, wire
from tests.support.services.tls_certificates import create_certificate

OLD, NEW = "mill.gate.test", "mill.beside.test"
PROXIED = "mill.proxy.test"


def request_page(port: int, name: str, host: str) -> tuple[int, str]:
    """Connect to the hall as a phone does, and return the response status and the certificate.

    name: the domain name in the TLS handshake.
    host: the domain name in the HTTP request.
    """
    context = create_unverified_context()
    with closing(http.client.HTTPSConnection("127.0.0.1", port, timeout=60, context=context)) as phone:
        phone.sock = context.wrap_socket(socket.create_connection(("127.0.0.1", port), 60), server_hostname=name)
        certificate = ssl.DER_cert_to_PEM_cert(phone.sock.getpeercert(binary_form=True) or b"")
        phone.request("GET", "/", headers={"host": host, "accept": "text/html"})
        response = phone.getresponse()
        response.read()
        return response.status, certificate


def request_as_proxy(port: int, headers: dict[str, str]) -> int:
    with closing(http.client.HTTPConnection("127.0.0.1", port, timeout=60)) as proxy:
        proxy.request("GET", "/check", headers={"host": PROXIED, **headers})
        return proxy.getresponse().status


@pytest.mark.slow
@pytest.mark.trio
async def test_every_leased_name_is_also_served_locally(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    real_getaddrinfo = socket.getaddrinfo

    def resolve_offline(host: Any, *args: Any, **kwargs: Any) -> Any:
        if str(host).endswith(".test"):
            raise socket.gaierror(socket.EAI_NONAME, "the line is down")
        return real_getaddrinfo(host, *args, **kwargs)

    async with node_at(tmp_path) as node:
        await node.service.submit([wire(one) for one in World().said])
    certificates = [create_certificate(tmp_path / "hall" / "gates" / name, name) for name in (OLD, NEW)]
    leases = [
        NameLease(derive_public_key(bytes([number]) * 32), 4747, name) for number, name in enumerate((OLD, NEW), 1)
    ]
    private_files.write(
        tmp_path / "hall" / "gate.json", msgspec.json.encode({"edition": 1, "holds": {"loans": leases}})
    )
    monkeypatch.setattr(socket, "getaddrinfo", resolve_offline)
    port, local_port = free_ports(2)
    settings = Settings(
        listen=("/ip4/127.0.0.1/tcp/0",), mdns=False, api_port=0, hall=PROXIED, hall_port=local_port, hall_indoors=port
    )
    async with trio.open_nursery() as nursery:
        await nursery.start(partial(serve, Config(tmp_path, settings)))
        while True:
            try:
                (await trio.open_tcp_stream("127.0.0.1", port)).socket.close()
                break
            except OSError:
                await trio.lowlevel.checkpoint()
        for name, certificate in zip((OLD, NEW), certificates, strict=True):
            status, seen = await trio.to_thread.run_sync(request_page, port, name, name)
            assert (status, seen) == (403, certificate), "strangers are told that this is for members"
        with pytest.raises(ssl.SSLError):
            await trio.to_thread.run_sync(request_page, port, "other.test", "other.test")
        status = await trio.to_thread.run_sync(request_as_proxy, local_port, {"x-forwarded-for": "127.0.0.2"})
        assert status == 200, "phones need the proxy's address to move their keys to the gateway's"
        assert await trio.to_thread.run_sync(request_as_proxy, local_port, {}) == 200, "also if it sets no header"
        nursery.cancel_scope.cancel()
