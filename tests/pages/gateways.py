"""Test helpers that run a gateway, a public server that forwards phones to councils' web servers.

It uses names below `gate.test`. A certificate authority (Debian's pebble) and a council's web server run locally too.
"""

import contextlib
import os
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.runtime.demo.village import free_ports
from tests.pages.halls import SETTINGS, RunningHall, run_hall
from tests.pages.other_councils import found_kiln_lane
from tests.support.councils.small_councils import World, seed
from tests.support.nodes.node_processes import ROOT, NodeProcess
from tests.support.services.certificate_authority import run_authority
from tests.warm_moot import PreloadedMoot

PROGRAM = f"{ROOT / 'tests' / 'loopback_dns'}:{ROOT}"
"""The PYTHONPATH of a node: the program, and a module that resolves the host names of these tests."""
NAME = "millstreet.gate.test"
_WARM_MOOT_VARIABLE = "WARM_MOOT"


@contextlib.contextmanager
def run_gateway(
    home: Path, phones: int, domain: str = "gate.test", ip: str = "127.0.0.1", warm: PreloadedMoot | None = None
) -> Iterator[NodeProcess]:
    """Run a gateway until the block ends.

    home: its data folder.
    phones: the port to which phones connect.
    domain: the domain below which it gives names to councils' web servers.
    ip: the local address on which it listens.
    warm: a preloaded `moot`, which starts at once.
    """
    node = NodeProcess(home, NodeKeys(seed("node", domain), seed("teller", domain)), warm=warm)
    node.program = PROGRAM
    (port,) = free_ports(1)
    (home / "settings.toml").write_text(
        f'listen = ["/ip4/{ip}/tcp/{port}"]\nmdns = false\napi_port = 0\nhall_port = 0\n'
        f'gate = "{domain}"\ngate_listen = ["/ip4/{ip}/tcp/{phones}"]\n'
    )
    node.begin()
    try:
        node.ready()
        yield node
    finally:
        node.end(signal.SIGTERM)


def run_moot(home: Path, *args: str) -> subprocess.CompletedProcess[str]:
    """Run a `moot` command for the node in `home`. It resolves the host names of these tests."""
    program = os.environ.get(_WARM_MOOT_VARIABLE)
    return subprocess.run(
        [*([sys.executable, "-m", "cli"] if program is None else [program]), *args],
        check=False,
        env={**os.environ, "MOOT_HOME": str(home), "PYTHONPATH": PROGRAM},
        capture_output=True,
        text=True,
        cwd=home,
    )


def moot(home: Path, *args: str, code: int | None = 0) -> str:
    """Do what `run_moot` does, and return the output. code: the expected exit code; None accepts any."""
    result = run_moot(home, *args)
    assert code in (None, result.returncode), result.stderr
    return result.stdout


def offer_name(gate: NodeProcess, name: str) -> list[str]:
    """Let the gateway offer a name; return the `moot` arguments with which an administrator accepts it."""
    return moot(gate.home, "gate", "invite", name).splitlines()[-1].split()[1:]


@contextlib.contextmanager
def run_gateway_and_hall(
    folder: Path,
    warm: PreloadedMoot,
    seconds: int = 90 * 86_400,
    others: Sequence[World] = (),
    past: Callable[[World], None] = lambda world: None,
) -> Iterator[tuple[NodeProcess, RunningHall]]:
    """Run a gateway and a council's web server behind it, and yield both.

    warm: the fixture `resolving_moot`.
    seconds: how long the web server's certificates are valid.
    others: more councils on the web server.
    past: writes the council's history.
    """
    phone_port, hall_port = free_ports(2)
    with (
        run_authority(folder / "authority", phone_port, seconds) as url,
        run_gateway(folder / "gate", phone_port, warm=warm) as gate,
        run_hall(
            folder / "hall",
            f'{SETTINGS.replace("hall_port = 0", f"hall_port = {hall_port}")}hall_authority = "{url}"\n',
            past=past,
            others=[found_kiln_lane(), *others],
            program=PROGRAM,
            warm=warm,
        ) as hall,
    ):
        moot(hall.node.home, *offer_name(gate, "millstreet"))
        hall.url = f"https://{NAME}:{phone_port}"
        yield gate, hall
