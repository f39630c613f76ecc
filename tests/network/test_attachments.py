"""Tests of attachments over an unreliable connection: a download resumes without repeating the part
that has arrived.
"""

from dataclasses import replace
from pathlib import Path

import pytest
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.p2p.sync_initiator import AttachmentKey, SyncInitiator
from folkmoot.engine.p2p.sync_messages import AttachmentChunk, AttachmentHeader, Frame
from folkmoot.engine.p2p.sync_responder import SyncResponder
from folkmoot.engine.p2p.sync_session import SYNC_PROTOCOL, SyncReport
from folkmoot.engine.storage.store import Store
from folkmoot.engine.transport import HostSettings, Stream, StreamReset
from folkmoot.loopback_nodes import QUICK
from folkmoot.runtime.run import Node
from folkmoot.testing import settled
from folkmoot_protocol.log.operation import Content
from tests.support.councils.small_councils import Person, World, attachment, wire

from .councils import GUARD, all_envelopes, connect_pairs, make_people, run_node_of, submit
from .libp2p_hosts import LOOPBACK, run_hosts

pytestmark = pytest.mark.trio

ADA, BEN = make_people(2)
PICTURE = attachment("A larch. " * 30_000)
RECEIVED_BYTES = 100_000  # bytes that arrive before the connection breaks


class ObservedInitiator(SyncInitiator):
    """A `SyncInitiator` that sets the event `came` when a chunk of an attachment arrives."""

    came: trio.Event

    async def _expect(self) -> Frame:
        frame = await super()._expect()
        if isinstance(frame, AttachmentChunk):
            self.came.set()
        return frame


class FailingResponder(SyncResponder):
    """A `SyncResponder` that breaks the connection after it has sent the first chunk of the first attachment.

    asked: the offsets from which the other side requested the attachment.
    """

    first: bytes
    asked: list[int]
    came: trio.Event

    async def _send_attachment(self, operation: bytes, index: int, begin: int) -> None:
        self.asked.append(begin)
        if len(self.asked) > 1:
            return await super()._send_attachment(operation, index, begin)
        await self._send(AttachmentHeader(PICTURE.salt, len(PICTURE.data)))
        await self._send(AttachmentChunk(self.first))
        await self.came.wait()
        await self._stream.reset()
        raise StreamReset("The line broke.")


async def load_service(file: Path, who: Person, envelopes: list[bytes]) -> CouncilService:
    service = CouncilService(Store(file), lambda: 0, who.node)
    service.load()
    await service.submit(envelopes)
    return service


@pytest.mark.parametrize("first", [PICTURE.data[:RECEIVED_BYTES], bytes(RECEIVED_BYTES)], ids=["right", "wrong"])
async def test_interrupted_attachment_resumes_where_it_stopped(tmp_path: Path, first: bytes) -> None:
    world = World(founder=ADA)
    world.admit(BEN, ADA)
    id, came, offsets, begun = world.council.id, trio.Event(), list[int](), dict[AttachmentKey, bytes]()
    comment = world.say(BEN, "comment.write", {"on": id, "text": 0}, (id,), texts=("Look", PICTURE.data.decode()))
    async with run_hosts(HostSettings(ADA.node_seed), HostSettings(BEN.node_seed, listen=LOOPBACK)) as (ada, ben):
        await ada.dial(ben.addresses[0])
        hers = await load_service(tmp_path / "ada", ADA, [wire(envelope) for envelope in world.said])
        his = await load_service(tmp_path / "ben", BEN, [wire(envelope) for envelope in world.said])
        assert await his.add_attachment(id, comment, 1, PICTURE) is None

        async def answer(stream: Stream) -> None:
            session = FailingResponder(his, stream)
            session.first, session.asked, session.came = first, offsets, came
            await session.run()

        async def ask() -> SyncReport:
            async with await ada.open(ben.peer, SYNC_PROTOCOL) as stream:
                session = ObservedInitiator(hers, stream, partial=begun)
                session.came = came
                report = await session.run(id)
                await stream.finish()
                return report

        ben.handle(SYNC_PROTOCOL, answer)
        with pytest.raises(StreamReset):
            await ask()
        report = await ask()
        if first != PICTURE.data[:RECEIVED_BYTES]:
            # The peer that sends the rest is not to blame for a wrong first chunk, so the download restarts from zero.
            assert offsets.pop() == 0
        assert report.contents == 1
        assert hers.find_attachment(id, comment, 1) == PICTURE
        assert offsets == [0, RECEIVED_BYTES]
        assert not begun


@pytest.mark.slow
async def test_late_attachment_is_forwarded_at_once(tmp_path: Path) -> None:
    """A member writes an operation whose attachment reaches Ada's node later than the operation itself.

    Nodes do not sync periodically in this test, and no one reconnects. The attachment can therefore only reach Ben and
    Cleo through the message that announces its arrival.
    """
    cleo = make_people(3)[2]
    no_periodic_sync = replace(QUICK, every=1e9)
    world = World(founder=ADA)
    world.admit(BEN, ADA)
    world.admit(cleo, ADA, BEN)
    id = world.council.id
    with trio.fail_after(GUARD):
        async with (
            run_node_of(tmp_path, ADA, pace=no_periodic_sync) as hers,
            run_node_of(tmp_path, BEN, pace=no_periodic_sync) as his,
            run_node_of(tmp_path, cleo, pace=no_periodic_sync) as far,
        ):
            for node in (hers, his, far):
                await submit(node, all_envelopes(world))
            await connect_pairs((hers, his), (his, far))
            missed = {node.host.peer: trio.Event() for node in (hers, his)}

            def watch(node: Node) -> None:
                find_attachment = node.service.find_attachment

                def find_and_record(council: bytes, operation: bytes, index: int) -> Content | None:
                    found = find_attachment(council, operation, index)
                    if found is None:
                        missed[node.host.peer].set()
                    return found

                node.service.find_attachment = find_and_record  # type: ignore[method-assign]  # first reports that it is missing

            watch(hers)
            watch(his)
            comment = world.say(
                ADA, "comment.write", {"on": id, "text": 0}, (id,), texts=("Look", PICTURE.data.decode())
            )
            await submit(hers, [wire(world.said[-1])])
            for event in missed.values():
                await event.wait()
            assert await hers.service.add_attachment(id, comment, 1, PICTURE) is None
            await settled(far, lambda: far.service.find_attachment(id, comment, 1) == PICTURE)
