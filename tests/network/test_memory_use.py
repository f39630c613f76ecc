"""Tests: a node process frees its memory after every attack that peers can make on it."""

from pathlib import Path
from signal import SIGKILL

import pytest
import trio

from tests.support.councils.small_councils import World, small_charter
from tests.support.nodes.node_processes import NodeProcess

from .councils import HALL, all_envelopes, keys_of, make_people
from .hostile_peers import BESIEGERS, AttackTarget

ADA, *ATTACKERS = make_people(6)
_MAX_GROWTH = 1.10  # relative to the memory before; allocators keep less than that for themselves
_PATIENCE = 120
_WAVES = [wave for name, wave in BESIEGERS.items() if name != "good operations"]


@pytest.mark.slow
@pytest.mark.long
@pytest.mark.skipif(not Path("/proc/self/status").exists(), reason="memory is read from /proc, which this system lacks")
def test_memory_is_freed_after_every_attack(tmp_path: Path) -> None:
    world = World(founder=ADA, charter=small_charter(visibility="public"))
    for number, person in enumerate(ATTACKERS):
        world.admit(person, ADA, *ATTACKERS[:number])
    for n in range(100):
        world.say(ADA, "comment.write", {"on": world.council.id, "text": 0}, (world.council.id,), texts=(f"{n}" * 200,))
    node = NodeProcess(tmp_path / "hall", keys_of(HALL))
    node.settle("/ip4/127.0.0.1/tcp/0")
    node.hold(all_envelopes(world))
    node.begin()
    try:
        node.ready()
        address = node.ask("GET", "/v1/node")["addresses"][0]
        siege = AttackTarget(address, HALL.node, world.council.id, ATTACKERS, 30)
        trio.run(_attack, siege)  # the first wave allocates what exists only once per process
        before = node.memory()
        siege.strength = 300
        trio.run(_attack, siege)
        trio.run(_wait_for_memory_below, node, round(before * _MAX_GROWTH))
        assert node.ask("GET", "/v1/councils")[0]["operations"] == len(world.said), "it is up, and holds what it held"
    finally:
        node.end(SIGKILL)


async def _attack(siege: AttackTarget) -> None:
    with trio.fail_after(_PATIENCE):
        for wave in _WAVES:
            await wave(siege)


async def _wait_for_memory_below(node: NodeProcess, max_bytes: int) -> None:
    """Wait until the node uses at most this many bytes of memory, after it has closed the connections of attackers."""
    with trio.move_on_after(_PATIENCE):
        while node.memory() > max_bytes:
            node.ask("GET", "/v1/peers")
            await trio.lowlevel.checkpoint()
    assert node.memory() <= max_bytes
