"""Tests: to which computers a hosted council may connect. Its members can list any address."""

import socket
from contextlib import closing

import pytest

from node.hosting.outgoing_connections import LocalHostAddress, OutgoingConnections, is_allowed_target


@pytest.mark.parametrize(
    ("ip", "public"),
    [
        ("1.1.1.1", True),
        ("2606:4700::1111", True),
        ("127.0.0.1", False),
        ("::1", False),
        ("::ffff:127.0.0.1", False),
        ("::ffff:1.1.1.1", True),
        ("64:ff9b::a01:203", False),
        ("64:ff9b::101:101", True),
        ("2002:a01:203::1", False),
        ("10.1.2.3", False),
        ("192.168.1.1", False),
        ("169.254.1.1", False),
        ("fe80::1%eth0", False),
        ("fd00::1", False),
        ("100.64.0.1", False),
        ("0.0.0.0", False),
        ("224.0.0.1", False),
    ],
)
def test_only_public_addresses_are_allowed(ip: str, public: bool) -> None:
    assert is_allowed_target(ip, local=False) is public


def test_local_host_allows_loopback_but_not_private_addresses() -> None:
    assert [is_allowed_target(ip, local=True) for ip in ("127.0.0.1", "::1", "10.1.2.3")] == [True, True, False]


async def connect_to(listener: socket.socket, entrance: LocalHostAddress, name: str) -> None:
    stream = await OutgoingConnections(entrance).connect(name, listener.getsockname()[1])
    await stream.aclose()


@pytest.mark.trio
async def test_a_council_reaches_the_gateway_by_name_and_no_other_service_of_its_server() -> None:
    with closing(socket.create_server(("127.0.0.1", 0))) as listener:
        entrance = LocalHostAddress("valley.test", "0.0.0.0", listener.getsockname()[1])
        await connect_to(listener, entrance, "abcdefghjk.valley.test")
        listener.accept()[0].close()
        with pytest.raises(OSError, match="not public"):
            await connect_to(listener, entrance, "127.0.0.1")
