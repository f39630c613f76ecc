"""A program for a computer in the lab: a real `PortMapper`, whose wall clock moves while trio's clock does not.

Its arguments are the data folder and the computer's address in the lab. Each line of input is `open`, `close`, or the
seconds that pass before the next update. It answers with the mapper's state and the outside port that it advertises.
"""

import sys
from pathlib import Path

import trio

from folkmoot.engine.p2p.port_mapping import PortMapper
from folkmoot.engine.transport import HostSettings, open_host
from folkmoot.support.home_network import find_home_network
from folkmoot.support.peer_addresses import parse_address


async def main(home: str, ip: str) -> None:
    network, now = find_home_network(), [1_800_000_000_000]
    if network is None or network.ip != ip:
        sys.exit("This is not the lab's computer.")
    async with open_host(HostSettings(bytes([1]) * 32, listen=("/ip4/0.0.0.0/tcp/4747",))) as host:
        mapper = PortMapper(host, Path(home), lambda: now[0])
        while line := (await trio.to_thread.run_sync(sys.stdin.readline)).strip():
            if line.isdigit():
                now[0] += int(line) * 1000
                await mapper.update()
            else:
                await mapper.answer(open_port=line == "open")
            ports = [parse_address(text).port for text in host.addresses if text.startswith("/ip4/11.")]
            print(mapper.state, *ports, flush=True)  # noqa: T201  # the test reads it


if __name__ == "__main__":
    trio.run(main, *sys.argv[1:])
