"""Tests of the port of the node's pages, which need `localhost` on both its IPv4 and its IPv6 address.

Another program on one of them could get members' keys.
"""

import http.client
import socket
from contextlib import ExitStack, closing
from functools import partial
from pathlib import Path

import pytest
import trio

from folkmoot.engine.home.config import STABLE_PORTS, Config, Settings
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.runtime.demo.village import free_ports
from folkmoot.runtime.maintenance.doctor import examine_home
from folkmoot.runtime.run import serve
from folkmoot.runtime.startup.ports import Ports
from folkmoot.testing import node_at
from folkmoot.web import web_server as server
from tests.support.councils.small_councils import World, wire

FAMILIES = {"127.0.0.1": socket.AF_INET, "::1": socket.AF_INET6}


@pytest.fixture(autouse=True)
def _has_ipv6() -> None:
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError:
        pytest.skip("this computer has no IPv6")


def assign_port(home: Path) -> int:
    """Give the pages of a data folder's node a fixed port that no program on this computer uses,
    and return the port.
    """
    (port,) = free_ports(1)
    with closing(Store(home / "folkmoot.db")) as store:
        store.save_fact("hall port", b"%d" % port)
    return port


def occupy_port(host: str, port: int) -> socket.socket:
    return socket.create_server((host, port), family=FAMILIES[host])


def list_local_addresses(ports: Ports, *, used: bool) -> list[tuple[str, int]]:
    """Return the local addresses on which the node's pages listen.

    used: whether people already know the port, so that no other may replace it.
    """
    with ExitStack() as stack:
        sockets = [stack.enter_context(closing(one)) for one in ports.open_local_sockets(secure=False, used=used)]
        return [one.getsockname()[:2] for one in sockets]


@pytest.mark.parametrize("host", FAMILIES)
def test_busy_port_is_replaced_only_if_no_browser_has_used_it(tmp_path: Path, host: str) -> None:
    port = assign_port(tmp_path)
    with closing(Store(tmp_path / "folkmoot.db")) as store:
        ports = Ports(Settings(), store)
        assert list_local_addresses(ports, used=True) == [(one, port) for one in FAMILIES]
        with occupy_port(host, port):
            with pytest.raises(Refused, match=f"Another program on this computer uses http://localhost:{port}"):
                ports.open_local_sockets(secure=False, used=True)
            ((_, other), _) = list_local_addresses(ports, used=False)
            assert other != port
            assert other in STABLE_PORTS
            assert ports.local_port == other
            with pytest.raises(Refused, match=f"Another program uses port {port}"):
                Ports(Settings(hall_port=port), store).open_local_sockets(secure=False, used=True)


def test_local_pages_move_when_the_hall_takes_their_port(tmp_path: Path) -> None:
    port = assign_port(tmp_path)
    with closing(Store(tmp_path / "folkmoot.db")) as store:
        ports = Ports(Settings(hall="mill.test", hall_port=port), store)
        with closing(ports.open_hall_socket()), ExitStack() as stack:
            for one in ports.open_local_sockets(secure=True, used=True):
                assert stack.enter_context(closing(one)).getsockname()[1] != port


def test_a_computer_without_ipv6_has_pages(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    port = assign_port(tmp_path)
    monkeypatch.setattr("folkmoot.api.server._has_address", lambda host: False)
    with closing(Store(tmp_path / "folkmoot.db")) as store:
        assert list_local_addresses(Ports(Settings(), store), used=True) == [("127.0.0.1", port)]


def request_page(address: tuple[str, int], host: str) -> tuple[int, str]:
    with closing(http.client.HTTPConnection(*address, timeout=60)) as connection:
        connection.request("GET", "/", headers={"host": host, "accept": "text/html", "x-forwarded-for": "127.0.0.2"})
        response = connection.getresponse()
        return response.status, response.read().decode()


@pytest.mark.slow
@pytest.mark.trio
async def test_pages_wait_for_their_port_and_need_no_certificate(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(server, "_PORT_RETRY_SECONDS", 0.01)
    async with node_at(tmp_path) as node:
        await node.service.submit([wire(one) for one in World().said])
    port = assign_port(tmp_path)
    settings = Settings(listen=("/ip4/127.0.0.1/tcp/0",), mdns=False, api_port=0, hall="mill.test")
    with occupy_port("::1", port) as other:
        async with trio.open_nursery() as nursery:
            await nursery.start(partial(serve, Config(tmp_path, settings)))
            with pytest.raises(OSError, match="failed"):
                await trio.open_tcp_stream("127.0.0.1", port)
            messages = [
                one.message
                for one in await trio.to_thread.run_sync(list, examine_home(tmp_path))
                if one.check == "hall"
            ]
            assert any(f"uses http://localhost:{port}" in one for one in messages)
            other.close()
            for host in FAMILIES:
                while True:
                    try:
                        status, page = await trio.to_thread.run_sync(request_page, (host, port), f"localhost:{port}")
                        break
                    except ConnectionRefusedError:
                        await trio.lowlevel.checkpoint()
                assert (status, "This page is for members." in page) == (403, True)
            # The hall's name is accepted without TLS, because a local reverse proxy may hold the certificate.
            assert (await trio.to_thread.run_sync(request_page, ("127.0.0.1", port), "mill.test"))[0] == 403
            assert (await trio.to_thread.run_sync(request_page, ("127.0.0.1", port), "other.test"))[0] == 421
            nursery.cancel_scope.cancel()


@pytest.mark.trio
async def test_doctor_reports_a_busy_page_port_under_systemd(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("NOTIFY_SOCKET", "/run/systemd/nobody")  # as under systemd
    settings = Settings(listen=("/ip4/127.0.0.1/tcp/0",), mdns=False, api_port=0)
    with occupy_port("127.0.0.1", assign_port(tmp_path)):
        async with trio.open_nursery() as nursery:
            await nursery.start(partial(serve, Config(tmp_path, settings)))
            failed = [
                one.check for one in await trio.to_thread.run_sync(list, examine_home(tmp_path)) if one.state == "bad"
            ]
            assert "hall" in failed
            nursery.cancel_scope.cancel()
