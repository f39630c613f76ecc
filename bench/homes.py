"""How soon two homes behind routers connect at a gate, and how soon they do again after both addresses have changed.

Real nodes run in the network namespaces of `tests/network/lab.py`, whose links have no delay. This needs root.
"""

import tempfile
import time
from collections.abc import Callable
from contextlib import nullcontext
from pathlib import Path
from statistics import median
from typing import Any

from folkmoot.engine.transport import HostSettings
from folkmoot.engine.transport.gateway_dial import build_client_hello
from folkmoot.errors import Refused
from folkmoot_protocol.ids import parse_node_key
from tests.network.lab import GUARD_SECONDS, IS_AVAILABLE, Computer, Lab, open_lab
from tests.network.lab_councils import DOMAIN, QUICK, add_gate, is_in_sync, propose, use_meeting_point, wait_for_sync
from tests.warm_moot import start_preloaded_moot

ONLY_BY_NAME = True
"""It needs root, and waits for minutes."""
_CONNECT_TARGET = 5.0
_RECOVER_TARGET = 60.0
_IDLE_SECONDS = 20.0


def run(quick: bool) -> dict[str, Any]:
    """Measure in seconds. In a quick run, the nodes' clock is hurried while they wait.

    `connect` is from typing `moot join` until the nodes are connected, and `connect_limit` is a bare connection through
    the gate. `recover` and `recover_slowest` are from the change of both addresses until a proposal that was written
    right after it has arrived. `recover_limit` is the silence after which a node tests its connection.
    """
    if not IS_AVAILABLE:
        raise Refused("bench", "This benchmark needs root, and the programs ip, nft and conntrack.")
    with tempfile.TemporaryDirectory() as folder, start_preloaded_moot(Path(folder)) as warm:
        (Path(folder) / "lab").mkdir()
        with open_lab(Path(folder) / "lab", warm) as lab:
            return _measure(lab, quick)


def _measure(lab: Lab, quick: bool) -> dict[str, Any]:
    clock = lab.warm.clock
    gate, mill, barn = add_gate(lab), lab.add_home("mill", random_ports=True), lab.add_home("barn", random_ports=True)
    mill.sign("mill", "council", "found", "--name", "Mill", *QUICK)
    use_meeting_point(gate, mill)
    ticket = mill.sign("mill", "invite", "--json").json["ticket"]
    barn.do("node", "start")
    bare = median(_time_bare_connection(barn, gate, mill) for _ in range(5))
    start = clock.current_time()
    barn.sign("barn", "join", ticket)
    _wait_until(lambda: barn.is_connected(mill), 0.01)
    connect = clock.current_time() - start
    mill.sign("mill", "admit", "--all", "--wait-for", "1", "--wait")
    wait_for_sync("Mill", mill, barn, hurry=quick)
    recoveries = []
    for number in range(1 if quick else 5):
        with clock.hurrying() if quick else nullcontext():
            # Each round starts at another point between two pings.
            idle_until = clock.current_time() + _IDLE_SECONDS + 3 * number
            while clock.current_time() < idle_until:
                time.sleep(0.1)
            start = clock.current_time()
            mill.change_address()
            barn.change_address()
            propose(mill, "Mill", f"Number {number}")
            _wait_until(lambda: is_in_sync("Mill", mill, barn), 0.1)
            recoveries.append(clock.current_time() - start)
    return {
        "connect": connect,
        "connect_limit": bare,
        "recover": median(recoveries),
        "recover_slowest": max(recoveries),
        "recover_limit": HostSettings(bytes(32)).quick_ping_interval,
    }


def _time_bare_connection(source: Computer, gate: Computer, target: Computer) -> float:
    """Return the seconds until the node behind a gate has accepted a connection, before any handshake."""
    hello = build_client_hello(f"{target.name}.{DOMAIN}", parse_node_key(target.peer))
    with source.namespace.create_socket() as sock:
        sock.settimeout(GUARD_SECONDS)
        start = time.perf_counter()
        sock.connect((gate.ip, 443))
        sock.sendall(hello)
        if not sock.recv(1):
            raise ConnectionError("The gate did not pass the connection on.")
        return time.perf_counter() - start


def _wait_until(condition: Callable[[], bool], interval: float) -> None:
    deadline = time.monotonic() + GUARD_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError("The homes did not find each other.")
        time.sleep(interval)


def table(result: dict[str, Any]) -> str:
    """Show each time beside its target and its limit."""
    return (
        f"connect, with the command itself:  {result['connect']:6.2f} s   target {_CONNECT_TARGET:g} s   "
        f"limit {result['connect_limit']:.3f} s (a bare connection through the gate)\n"
        f"recover after both addresses changed: {result['recover']:.1f} s, at most {result['recover_slowest']:.1f} s   "
        f"target {_RECOVER_TARGET:g} s   limit up to {result['recover_limit']:g} s (until the next ping)\n"
    )
