"""A seated council fetches its parent's log from any node that has it, and gives a stranger none of it."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from dataclasses import replace
from pathlib import Path

import pytest
import trio

from folkmoot.engine.p2p.sync_messages import EpochsRequest, Hello, decode_frame, encode_frame
from folkmoot.engine.p2p.sync_session import CLOSED_REFUSAL, SYNC_PROTOCOL
from folkmoot.engine.transport import HostError, Stream
from folkmoot.loopback_nodes import QUICK
from folkmoot.runtime.run import Node
from folkmoot.testing import connected
from tests.support.councils.small_councils import Teller, World

from .councils import GUARD, all_envelopes, connect_pairs, run_node_of, submit, wait_until_in_sync
from .libp2p_hosts import host_settings, run_hosts
from .test_epoch_delivery import build_valley

pytestmark = pytest.mark.trio

UNREACHABLE = [(bytes([7]) * 32, ())]


@asynccontextmanager
async def run_waiting_node(folder: Path) -> AsyncIterator[tuple[Node, World]]:
    """Run a member's node of a seated council, which cannot reach the node in its invitation. Yield the parent too."""
    parent, child, people, _ = build_valley()
    with trio.fail_after(GUARD):
        async with run_node_of(folder, people[0], pace=replace(QUICK, every=3600, ask=3600, ask_most=3600)) as ada:
            await submit(ada, all_envelopes(child))
            await ada.service.fetch_council(parent.council.id, UNREACHABLE)
            yield ada, parent


async def test_log_comes_from_a_node_that_the_invitation_does_not_name(tmp_path: Path) -> None:
    async with run_waiting_node(tmp_path) as (ada, parent), run_node_of(tmp_path, Teller("valley 0")) as hall:
        await submit(hall, all_envelopes(parent))
        await connect_pairs((hall, ada))
        await wait_until_in_sync(parent.council.id, hall, ada)


@pytest.mark.parametrize("trick", ["has nothing", "needs epochs"])
async def test_stranger_gets_nothing_of_a_log_that_is_half_here(tmp_path: Path, trick: str) -> None:
    received = []
    async with run_waiting_node(tmp_path) as (ada, parent), run_hosts(host_settings(9)) as (stranger,):
        id, done = parent.council.id, trio.Event()
        for envelope in all_envelopes(parent):
            await submit(ada, [envelope])
            if ada.service.councils[id].head.number:
                break
        assert id in ada.service.list_councils_to_fetch()

        async def answer(stream: Stream) -> None:
            with suppress(HostError):  # The node ends the stream in its own way.
                received.append(decode_frame(await stream.receive(1 << 20)))
                await stream.send(encode_frame(Hello(id, 0, 0, ()) if trick == "has nothing" else EpochsRequest(0)))
                while (data := await stream.receive(1 << 20)) is not None:
                    received.append(decode_frame(data))
            done.set()

        stranger.handle(SYNC_PROTOCOL, answer)
        await stranger.dial(ada.host.addresses[0])
        await connected(ada, stranger.peer)
        report = await ada.syncer.sync_now(stranger.peer, id)
        await done.wait()
        assert (report.refused, [type(frame) for frame in received]) == (CLOSED_REFUSAL, [Hello])
        assert id in ada.service.list_councils_to_fetch()
