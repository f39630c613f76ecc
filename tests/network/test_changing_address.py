"""Test of a computer that gets a new address while its node runs, for instance by changing from Wi-Fi to cable."""

import errno
import subprocess
import sys
from collections.abc import Iterator

import ifaddr
import pytest
import trio

from tests.soak.network_links import can_use_namespaces, create_namespaces
from tests.support.nodes.node_processes import ROOT

from .libp2p_hosts import host_settings, run_hosts


@pytest.mark.long
@pytest.mark.skipif(not can_use_namespaces(), reason="only in a network namespace can a test change addresses")
def test_a_node_is_found_at_its_new_address() -> None:
    with create_namespaces(1) as namespaces:
        subprocess.run(
            namespaces.command(0, [sys.executable, "-m", "tests.network.changing_address"]), cwd=ROOT, check=True
        )


@pytest.mark.trio
async def test_node_that_cannot_read_its_addresses_keeps_the_known_ones(monkeypatch: pytest.MonkeyPatch) -> None:
    attempts = [trio.Event(), trio.Event()]
    remaining: Iterator[trio.Event] = iter(attempts)

    def fail() -> None:
        next(remaining, attempts[-1]).set()
        raise OSError(errno.EMFILE, "Too many open files")

    async with run_hosts(host_settings(1, listen=("/ip4/0.0.0.0/tcp/0",), look_interval=0.01)) as (host,):
        known = host.addresses
        monkeypatch.setattr(ifaddr, "get_adapters", fail)
        for attempt in attempts:
            await attempt.wait()
        assert host.addresses == known
