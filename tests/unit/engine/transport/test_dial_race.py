"""Dialling several addresses together, and the limits for addresses that others chose. Nothing is sent here."""

import math

import ifaddr
import pytest
import trio
import trio.lowlevel
from trio.testing import MockClock

from folkmoot.engine.transport import DialTarget, Unreachable
from folkmoot.engine.transport.dial_race import HandshakeTurns, race_dials
from folkmoot.engine.transport.public_dial import connect_to_first, drop_nearby_ips, select_allowed_ips
from folkmoot.support.peer_addresses import parse_address

HOME, GATE, OTHER = TARGETS = [
    DialTarget(parse_address(f"{host}/tcp/443")) for host in ("/ip4/10.0.0.2", "/dns/mill.example", "/ip4/10.0.0.3")
]


@pytest.mark.trio
async def test_silent_address_delays_the_next_by_a_quarter_second(autojump_clock: MockClock) -> None:
    started = {}

    async def dial(target: DialTarget) -> None:
        started[target] = trio.current_time()
        await trio.sleep(0.125 if target == GATE else math.inf)

    assert await race_dials(TARGETS, dial, 15) == GATE
    assert started == {HOME: 0, GATE: 0.25}


@pytest.mark.trio
async def test_fault_at_one_address_does_not_hide_a_good_one(autojump_clock: MockClock) -> None:
    async def dial(target: DialTarget) -> None:
        if target != OTHER:
            raise KeyError

    assert await race_dials(TARGETS, dial, 15) == OTHER
    assert trio.current_time() == 0
    with pytest.raises(KeyError):
        await race_dials([HOME, GATE], dial, 15)


@pytest.mark.trio
async def test_failure_names_the_public_address(autojump_clock: MockClock) -> None:
    async def dial(target: DialTarget) -> None:
        await trio.sleep_forever()

    with pytest.raises(Unreachable, match=r"mill\.example.*no answer within 15 seconds"):
        await race_dials(TARGETS, dial, 15)
    assert trio.current_time() == 15.5


@pytest.mark.trio
async def test_silent_handshake_delays_the_next_by_two_seconds(autojump_clock: MockClock) -> None:
    turns = HandshakeTurns()

    async def dial(target: DialTarget) -> None:
        async with turns.take():
            await trio.sleep(0 if target == GATE else 10)

    assert await race_dials([HOME, GATE], dial, 15) == GATE
    assert trio.current_time() == 2.25


OWN_IPS = ["11.0.0.1", "2a00:1:2:3::5", "127.0.0.1"]


@pytest.mark.parametrize(
    ("ip", "port"),
    [
        *((ip, 4747) for ip in ("127.0.0.1", "::1", "0.0.0.0", "10.1.2.3", "169.254.1.1", "100.64.0.1", "224.0.0.1")),
        *((ip, 4747) for ip in ("fe80::1%eth0", "fd00::1", "::ffff:127.0.0.1", "64:ff9b::a01:203", "2002:a01:203::1")),
        *((ip, 4747) for ip in ("11.0.0.1", "::ffff:11.0.0.1", "64:ff9b::b00:1", "2a00:1:2:3::9")),
        *((ip, 4747) for ip in ("fec0::1", "::10.0.0.1", "64:ff9b:1::a00:1")),
        *(("11.0.0.2", port) for port in (0, 22, 25, 80, 1023)),
    ],
)
def test_private_and_own_addresses_and_ports_of_services_are_refused(ip: str, port: int) -> None:
    with pytest.raises(OSError, match=r"not public|another service"):
        select_allowed_ips([ip], port, OWN_IPS)


def test_own_router_and_neighbours_are_left_out(monkeypatch: pytest.MonkeyPatch) -> None:
    adapter = ifaddr.Adapter("eth0", "eth0", [ifaddr.IP("11.0.5.1", 24, "eth0")])
    monkeypatch.setattr(ifaddr, "get_adapters", lambda: [adapter])
    own = ["/dns/mill.example/tcp/443", "/ip4/11.0.0.1/tcp/23456"]
    ips = ["11.0.0.1", "::ffff:11.0.0.1", "11.0.5.2", "::ffff:11.0.5.2", "11.0.0.2"]
    assert drop_nearby_ips(ips, 8443, own) == ["11.0.0.2"]
    assert drop_nearby_ips(ips, 34567, own) == ["11.0.0.1", "::ffff:11.0.0.1", "11.0.0.2"]


def test_only_the_first_four_public_addresses_of_a_name_are_dialled() -> None:
    public = ["2a00:1:2:4::5", "::ffff:11.0.0.2", "11.0.0.3", "11.0.0.4", "11.0.0.5"]
    for port in (443, 1024):
        assert select_allowed_ips(["10.0.0.1", *public], port, OWN_IPS) == public[:4]


@pytest.mark.trio
async def test_later_address_of_a_name_is_tried_if_the_first_is_silent(autojump_clock: MockClock) -> None:
    async def connect(ip: str, port: int) -> str:
        if ip == "refusing":
            raise ConnectionRefusedError
        await trio.sleep(math.inf if ip == "silent" else 0)
        return ip

    assert await connect_to_first(["silent", "refusing", "working"], 443, connect) == "working"
