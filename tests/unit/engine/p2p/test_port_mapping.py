"""Tests of the rules for asking a router and for calling a peer. Nothing here contacts a router."""

from pathlib import Path

import ifaddr
import pytest
import trio
import trio.testing

from folkmoot.engine.p2p.call_back import CallLimits
from folkmoot.engine.p2p.port_mapping import CONSENT_FILE, Consent
from folkmoot.engine.transport.upnp_router import is_outside_ip
from folkmoot.support import home_network
from folkmoot.support.home_network import HomeNetwork, find_default_route, find_hardware_address
from folkmoot.views.messages.reach import SIMILAR_NETWORKS
from tests.support.nodes.homes import run_in_thread

ROUTER = "02:00:00:00:00:01"


def test_consent_covers_only_the_network_and_the_router_for_which_it_was_given() -> None:
    consent = Consent(True, "192.168.1.0/24", ROUTER)
    assert consent.covers(HomeNetwork("192.168.1.77", ROUTER))
    assert not consent.covers(HomeNetwork("192.168.2.77", ROUTER))
    assert not consent.covers(HomeNetwork("192.168.1.77", "02:00:00:00:00:02"))
    assert not consent.covers(HomeNetwork("192.168.1.77", ""))
    assert not Consent(False, "192.168.1.0/24", ROUTER).covers(HomeNetwork("192.168.1.77", ROUTER))


def test_the_router_is_that_of_the_preferred_default_route() -> None:
    routes = """Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT
        wlan0 00000000 0A00000A 0003 0 0 600 00000000 0 0 0
        eth0 00000000 0A01010A 0003 0 0 100 00000000 0 0 0
        tun0 00000000 0A02020A 0003 0 0 0 00000080 0 0 0"""
    assert find_default_route(routes) == ("eth0", "10.1.1.10")
    assert find_default_route(routes.splitlines()[0]) is None
    neighbours = f"""IP address HW type Flags HW address Mask Device
        10.1.1.10 0x1 0x0 00:00:00:00:00:00 * wlan0
        10.1.1.10 0x1 0x2 {ROUTER} * eth0"""
    assert [find_hardware_address(neighbours, name, "10.1.1.10") for name in ("eth0", "wlan0")] == [ROUTER, ""]


def test_a_vpn_is_not_the_home_network(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    ips = {"utun3": "10.8.0.2", "tun0": "10.9.0.2", "bridge100": "192.168.64.1", "en0": "192.168.1.7"}
    adapters = [ifaddr.Adapter(name, name, [ifaddr.IP(ip, 24, name)]) for name, ip in ips.items()]
    monkeypatch.setattr(ifaddr, "get_adapters", lambda: adapters)
    monkeypatch.setattr(home_network, "_TABLES", tmp_path)
    home = HomeNetwork("192.168.1.7", "")
    assert home_network.find_home_network() == home, "without Linux's tables"
    for interface, expected in (("en0", home), ("tun0", None)):
        (tmp_path / "route").write_text(f"Iface\n{interface} 00000000 0A00000A 0003 0 0 50 00000000")
        assert home_network.find_home_network() == expected


@pytest.mark.parametrize(
    "text", ["", "0.0.0.0", "127.0.0.1", "192.168.1.2", "100.64.0.2", "224.0.0.1", "2a00::1", "x/y"]
)
def test_a_routers_address_must_be_public(text: str) -> None:
    assert not is_outside_ip(text)
    assert is_outside_ip("11.22.33.1")


def test_calls_are_limited_for_each_peer_for_each_address_and_in_all() -> None:
    async def count() -> None:
        limits = CallLimits()
        assert limits.allow(b"ana", "192.0.2.1")
        assert not limits.allow(b"ana", "192.0.2.2")
        assert not limits.allow(b"ben", "192.0.2.1")
        assert sum(limits.allow(bytes([n]), f"198.51.100.{n}") for n in range(100)) == 29
        await trio.sleep(61)
        assert limits.allow(b"ana", "192.0.2.1")

    trio.run(count, clock=trio.testing.MockClock(autojump_threshold=0))


@pytest.mark.slow
def test_a_node_that_a_test_starts_has_no_router_and_claims_nothing(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    with run_in_thread(tmp_path / "home") as node:
        done = node.home.moot("node", "port", "open")
        assert (done.code, "never asks a router" in done.err) == (1, True)
        monkeypatch.setattr(home_network, "_TABLES", tmp_path)  # As on macOS and Windows.
        assert SIMILAR_NETWORKS[:50] in node.home.moot("node", "port", "open").err
        assert not (node.home.path / CONSENT_FILE).exists()
        for words in (("node", "status"), ("node", "port", "check"), ("doctor",)):
            assert "has no address at which computers outside its network" in node.home.moot(*words).out
