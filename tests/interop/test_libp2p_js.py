"""Tests in which a node talks to js-libp2p in both directions: handshake, ping, streams and gossip. The example peer
also joins a council.

The first use fetches js-libp2p with npm; the tests are skipped without npm or a network.
"""

import json
import shutil
import subprocess
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from functools import cache
from pathlib import Path

import pytest
import trio

from folkmoot.engine.p2p.sync_initiator import SyncInitiator
from folkmoot.engine.p2p.sync_session import SYNC_PROTOCOL
from folkmoot.engine.serialization.invitation_ticket import Ticket, TicketNode, format_ticket
from folkmoot.engine.transport import Connected, Host
from folkmoot.runtime.run import Node
from folkmoot.testing import address
from folkmoot_protocol.ids import format_operation_id
from tests.network.councils import (
    GUARD,
    HALL,
    all_envelopes,
    council_at,
    make_people,
    run_node_of,
    submit,
    write_operation,
)
from tests.network.libp2p_hosts import ECHO, echo, host_settings, request_echo, run_hosts, wait_for_peer_event
from tests.support.councils.small_councils import World, small_charter
from tests.support.harness.repetitions import covered_by

# A second worker would use js-libp2p while the first is still installing it.
pytestmark = [pytest.mark.slow, pytest.mark.long, pytest.mark.oracle, pytest.mark.xdist_group("js-libp2p")]

PEER = Path(__file__).parent / "libp2p"
TOPIC = "/folkmoot/council/1"
LIMIT = 60.0


@cache
def find_node_with_libp2p() -> str:
    """Return the path of Node.js, with js-libp2p next to the script; skip the test if it is not available."""
    node, npm = shutil.which("node"), shutil.which("npm")
    if node is None or npm is None:
        pytest.skip("Node.js and npm are not installed here")
    if not (PEER / "node_modules" / "libp2p").is_dir():
        command = [npm, "install", "--no-audit", "--no-fund", "--no-package-lock", "--ignore-scripts"]
        try:
            done = subprocess.run(command, check=False, capture_output=True, text=True, cwd=PEER, timeout=300)
        except subprocess.TimeoutExpired:
            pytest.skip("npm could not fetch js-libp2p within five minutes")
        if done.returncode:
            pytest.skip(f"npm could not fetch js-libp2p: {done.stderr.strip().splitlines()[-1:]}")
    return node


class Script:
    """A running js-libp2p script, and its output."""

    def __init__(self, process: trio.Process) -> None:
        self.process = process
        self.said: list[dict[str, object]] = []
        self._changed = trio.Event()

    async def listen(self) -> None:
        rest = b""
        assert self.process.stdout is not None
        async for data in self.process.stdout:
            *lines, rest = (rest + data).split(b"\n")
            for line in lines:
                self.said.append(json.loads(line))
                self._changed.set()
                self._changed = trio.Event()

    async def hears(self, what: str, **details: object) -> dict[str, object]:
        """Wait for an event with these details, and return it."""
        while not (found := [event for event in self.said if event.items() >= {"what": what, **details}.items()]):
            await self._changed.wait()
        return found[0]


@asynccontextmanager
async def run_script(name: str, *arguments: str, folder: Path = PEER) -> AsyncIterator[Script]:
    command = [find_node_with_libp2p(), str(PEER / name), *arguments]
    process = await trio.lowlevel.open_process(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, cwd=folder)
    script = Script(process)
    async with process.stdin, process.stdout, trio.open_nursery() as nursery:
        nursery.start_soon(script.listen)
        try:
            yield script
        finally:
            print(*script.said, sep="\n")  # noqa: T201  # shown if the test fails
            process.kill()
            with trio.CancelScope(shield=True):
                await process.wait()


async def run_exchanges(host: Host, script: Script) -> None:
    """Run every exchange between the node's libp2p host and the js-libp2p script: ping, streams in both directions, and
    gossip.
    """
    host.handle(ECHO, echo)
    messages = await host.subscribe(TOPIC, accept_all)
    address = (await script.hears("listening"))["address"]
    assert isinstance(address, str)
    assert isinstance((await script.hears("pinged"))["milliseconds"], int | float)
    (peer,) = host.list_connected_peers()
    await wait_for_peer_event(host.events(), Connected, peer)
    assert (await script.hears("echoed"))["same"] is True
    assert await request_echo(host, peer, bytes(100_000)) == bytes(100_000), "and the other way round"
    await host.wait_for_subscriber(TOPIC, peer)
    await host.publish(TOPIC, b"from Python")
    assert await script.hears("heard") == {"what": "heard", "text": "from Python", "type": "signed"}
    assert await anext(messages) == (peer, b"from JavaScript")
    await host.disconnect(peer)
    assert await host.dial(address) == peer, "and it can be dialled"
    assert await request_echo(host, peer) == b"are you there?"


async def accept_all(publisher: bytes, data: bytes) -> bool:
    return True


@pytest.mark.trio
async def test_ping_streams_and_gossip_work_with_js_libp2p() -> None:
    find_node_with_libp2p()
    async with (
        run_hosts(host_settings(1, gossip=True), limit=LIMIT) as (host,),
        run_script("echo.mjs", host.addresses[0]) as script,
    ):
        await run_exchanges(host, script)


@covered_by(
    "tests/interop/test_libp2p_js.py::test_ping_streams_and_gossip_work_with_js_libp2p",
    "tests/interop/test_libp2p_js.py::test_example_peer_takes_part_in_a_private_council",
)
@pytest.mark.trio
async def test_js_libp2p_follows_a_public_council(tmp_path: Path) -> None:
    """The example peer computes the same state from the log.

    The log arrives in several frames.
    """
    node = find_node_with_libp2p()
    ada, ben = make_people(2)
    world = World(founder=ada, charter=small_charter(visibility="public"))
    world.admit(ben, ada)
    for number in range(200):
        world.say(
            ben, "comment.write", {"on": world.council.id, "text": 0}, (world.council.id,), texts=(f"{number} " * 60,)
        )
    council = world.council
    async with run_node_of(tmp_path, ada) as server:
        await submit(server, all_envelopes(world))
        command = [node, str(PEER / "peer.mjs"), "fetch", address(server), format_operation_id(council.id)]
        done = await trio.run_process(command, capture_stdout=True, capture_stderr=True, check=False)
    assert done.returncode == 0, done.stderr.decode()
    events = [json.loads(line) for line in done.stdout.splitlines()]
    assert {"what": "verified", "operations": len(council), "digest": council.digest().hex()} in events


@pytest.mark.trio
async def test_example_peer_takes_part_in_a_private_council(tmp_path: Path) -> None:
    find_node_with_libp2p()
    world = World(charter=small_charter(visibility="members"))
    ada, id = world.founder, world.council.id
    invitation = world.invite(ada)
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, HALL) as hall:
            await submit(hall, all_envelopes(world))
            nodes = (TicketNode(HALL.node, (address(hall).partition("/p2p/")[0],)),)
            ticket = format_ticket(Ticket(id, "Mill Lane", invitation.id, invitation.seed, invitation.depth, 0, nodes))
            async with run_script("peer.mjs", "join", ticket, "Jo", folder=tmp_path) as peer:
                await peer.hears("waiting")
                assert peer.said[0] == {"what": "waiting"}
                (request,) = hall.service.get_heads(id, ()).deps
                admission = {"effect": {"kind": "admit", "request": request}}
                await write_operation(hall, ada, id, "motion.move", admission, (request,))
                assert (await peer.hears("verified"))["digest"] == council_at(hall, id).digest().hex()

                await peer.process.stdin.send_all(b"Who has a ladder?\n")
                await peer.hears("stored")
                talk = find_talk(hall, id, b"Who has a ladder?")

                # A comment changes the state digest, so only its push can report this one.
                await write_operation(
                    hall, ada, id, "comment.write", {"on": talk, "text": 0}, (talk,), texts=("I do.",)
                )
                await peer.hears("push", digest=council_at(hall, id).digest().hex())
                await peer.hears("operation", kind="comment.write", text="I do.")

                # Copies that lack some of the log, or all of it, get it through the hall's connection to the peer.
                (key,) = hall.host.list_connected_peers()
                log = hall.service.load_envelopes(id, council_at(hall, id).dag.ids)
                for count in (len(log) - 2, 0):
                    async with run_node_of(tmp_path / str(count), ada) as copy:
                        await copy.service.fetch_council(id, [(key, ())])
                        await submit(copy, log[:count])
                        async with await hall.host.open(key, SYNC_PROTOCOL) as stream:
                            assert (await SyncInitiator(copy.service, stream).run(id)).complete
                            await stream.finish()
                        assert council_at(copy, id).digest() == council_at(hall, id).digest()

                await peer.process.stdin.aclose()
                assert await peer.process.wait() == 0


def find_talk(node: Node, council: bytes, title: bytes) -> bytes:
    """Return the id of the only operation whose first attachment is this title."""
    contents = {id: node.service.find_attachment(council, id, 0) for id in council_at(node, council).dag.ids}
    (talk,) = [id for id, content in contents.items() if content is not None and content.data == title]
    return talk
