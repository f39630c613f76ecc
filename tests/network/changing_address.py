"""Run two nodes, one of which gets a new network address.

Start it in a network namespace with `python -m tests.network.changing_address`. It needs a process of its own: trio
keeps idle threads, which would stay in that namespace, and the next test would start its programs there.
"""

import subprocess

import trio

from folkmoot.engine.transport import Discovered

from .libp2p_hosts import host_settings, run_hosts


def change_address() -> None:
    """Change the address of this network namespace from 10.77.0.1 to 10.77.0.9."""
    for change in ("del 10.77.0.1/24", "add 10.77.0.9/24"):
        subprocess.run(["ip", "addr", *change.split(), "dev", "line"], check=True)


async def _main() -> None:
    anywhere = {"listen": ("/ip4/0.0.0.0/tcp/0",), "mdns": True, "look_interval": 0.1}
    async with run_hosts(host_settings(1, **anywhere), host_settings(2, **anywhere)) as (one, two):
        assert "/ip4/10.77.0.1/" in one.addresses[0]
        moved = one.addresses_changed
        change_address()
        await moved.wait()
        async for event in two.events():
            if isinstance(event, Discovered) and "/ip4/10.77.0.9/" in event.addresses[0]:
                assert event.addresses == tuple(one.addresses)
                return


if __name__ == "__main__":
    trio.run(_main)
