"""Tests in which a node talks to js-libp2p in both directions: handshake, ping, streams and gossip. js-libp2p also
follows a council.

The first use fetches js-libp2p with npm; the tests are skipped without npm or a network.
"""

import json
import shutil
import subprocess
from functools import cache
from pathlib import Path

import pytest
import trio

from node.testing import address
from node.transport import Connected, Host
from tests.network.councils import all_envelopes, make_people, run_node_of, submit
from tests.network.libp2p_hosts import ECHO, echo, host_settings, request_echo, run_hosts, wait_for_peer_event
from tests.small_councils import World, small_charter

pytestmark = [pytest.mark.slow, pytest.mark.long, pytest.mark.oracle]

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
        self.said: dict[str, dict[str, object]] = {}
        self._changed = trio.Event()

    async def listen(self) -> None:
        rest = b""
        assert self.process.stdout is not None
        async for data in self.process.stdout:
            *lines, rest = (rest + data).split(b"\n")
            for line in lines:
                event = json.loads(line)
                self.said[event.pop("what")] = event
                self._changed.set()
                self._changed = trio.Event()

    async def hears(self, what: str) -> dict[str, object]:
        while what not in self.said:
            await self._changed.wait()
        return self.said[what]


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
    assert (await script.hears("heard"))["text"] == "from Python"
    assert await anext(messages) == (peer, b"from JavaScript")
    await host.disconnect(peer)
    assert await host.dial(address) == peer, "and it can be dialled"
    assert await request_echo(host, peer) == b"are you there?"


async def accept_all(publisher: bytes, data: bytes) -> bool:
    return True


@pytest.mark.trio
async def test_ping_streams_and_gossip_work_with_js_libp2p() -> None:
    node = find_node_with_libp2p()
    async with run_hosts(host_settings(1, gossip=True), limit=LIMIT) as (host,), trio.open_nursery() as nursery:
        command = [node, str(PEER / "peer.mjs"), host.addresses[0]]
        process = await trio.lowlevel.open_process(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        script = Script(process)
        nursery.start_soon(script.listen)
        try:
            await run_exchanges(host, script)
        finally:
            process.kill()
            with trio.CancelScope(shield=True):
                await process.wait()
        nursery.cancel_scope.cancel()


@pytest.mark.trio
async def test_js_libp2p_follows_a_public_council(tmp_path: Path) -> None:
    """The script, which was written from the protocol's documentation alone, computes the same state from the log.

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
        command = [node, str(PEER / "sync.mjs"), address(server), council.id.hex()]
        done = await trio.run_process(command, capture_stdout=True, capture_stderr=True, check=False)
    assert done.returncode == 0, done.stderr.decode()
    count = len(council)
    assert json.loads(done.stdout) == {"operations": count, "promised": count, "digest": council.digest().hex()}
