"""Tests of phones in the same network as the council's computer: if the router leads its names there, they need no
internet, and no gateway that forwards them.
"""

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

from node import private_files
from node.demo.village import free_ports
from node.gateway.lease import NameLease
from node.home.config import Config, Settings
from node.run import serve
from node.testing import node_at
from node.tls import create_unverified_context
from protocol.keys import derive_public_key
from tests.small_councils import World, wire
from tests.tls_certificates import certified

OLD, NEW = "mill.gate.test", "mill.beside.test"


def asked(port: int, name: str, host: str) -> tuple[int, str]:
    """Connect to the council's web server as a phone does. Return the status of the response, and the certificate.

    name: the domain name in the TLS handshake. host: the one in the HTTP request.
    """
    trust = create_unverified_context()
    with closing(http.client.HTTPSConnection("127.0.0.1", port, timeout=60, context=trust)) as phone:
        phone.sock = trust.wrap_socket(socket.create_connection(("127.0.0.1", port), 60), server_hostname=name)
        shown = ssl.DER_cert_to_PEM_cert(phone.sock.getpeercert(binary_form=True) or b"")
        phone.request("GET", "/", headers={"host": host, "accept": "text/html"})
        answer = phone.getresponse()
        answer.read()
        return answer.status, shown


@pytest.mark.trio
async def test_each_name_that_a_gate_lends_is_answered_here_too(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    known = socket.getaddrinfo

    def cut_off(host: Any, *more: Any, **named: Any) -> Any:
        if str(host).endswith(".test"):
            raise socket.gaierror(socket.EAI_NONAME, "the line is down")
        return known(host, *more, **named)

    async with node_at(tmp_path) as node:
        await node.service.submit([wire(one) for one in World().said])
    shown = [certified(tmp_path / "hall" / "gates" / name, name) for name in (OLD, NEW)]
    loans = [
        NameLease(derive_public_key(bytes([number]) * 32), 4747, name) for number, name in enumerate((OLD, NEW), 1)
    ]
    private_files.write(tmp_path / "hall" / "gate.json", msgspec.json.encode({"edition": 1, "holds": {"loans": loans}}))
    monkeypatch.setattr(socket, "getaddrinfo", cut_off)
    (port,) = free_ports(1)
    settings = Settings(listen=("/ip4/127.0.0.1/tcp/0",), mdns=False, api_port=0, hall_port=0, hall_indoors=port)
    async with trio.open_nursery() as nursery:
        await nursery.start(partial(serve, Config(tmp_path, settings)))
        while True:
            try:
                (await trio.open_tcp_stream("127.0.0.1", port)).socket.close()
                break
            except OSError:
                await trio.lowlevel.checkpoint()
        for name, certificate in zip((OLD, NEW), shown, strict=True):
            status, seen = await trio.to_thread.run_sync(asked, port, name, name)
            assert (status, seen) == (403, certificate), "strangers are told that this is for members"
        with pytest.raises(ssl.SSLError):
            await trio.to_thread.run_sync(asked, port, "other.test", "other.test")
        nursery.cancel_scope.cancel()
