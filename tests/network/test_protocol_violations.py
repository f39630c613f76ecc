"""Tests of how a node treats peers that break the protocol, use another version, or ask for forbidden data."""

from dataclasses import replace
from pathlib import Path

import pytest
import trio

from folkmoot.engine.p2p.join_requests import JOIN_PROTOCOL
from folkmoot.engine.p2p.push_queue import PUSH_PROTOCOL
from folkmoot.engine.p2p.sync_messages import (
    Acknowledgement,
    AttachmentRequest,
    Comparison,
    EndOfOperations,
    EpochsRequest,
    Frame,
    Hello,
    JoinFrame,
    NewOperations,
    OperationRangeRequest,
    Operations,
    OperationsRequest,
    RefusalFrame,
    decode_frame,
    encode_frame,
)
from folkmoot.engine.p2p.sync_session import CLOSED_REFUSAL, SYNC_PROTOCOL
from folkmoot.engine.transport import HostSettings, Stream, StreamError, StreamReset, open_host
from folkmoot.loopback_nodes import QUICK
from folkmoot.testing import connected, settled
from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_node_key
from folkmoot_protocol.log.operation import decode_envelope, decode_header
from folkmoot_protocol.log.reconciliation import Reconciliation
from folkmoot_protocol.log.sorted_items import SortedItems
from tests.support.councils.small_councils import Teller, World

from .councils import GUARD, all_envelopes, council_at, make_people, run_node_of, submit, write_operation
from .scripted_peer import LIMIT, run_scripted_peer
from .test_sync import FIRST_RULES, request_of

pytestmark = pytest.mark.trio

ADA, BEN, CLEO = make_people(3)


async def test_peer_that_follows_the_protocol_is_served(tmp_path: Path) -> None:
    async with run_scripted_peer(tmp_path) as on, await on.open(SYNC_PROTOCOL) as stream:
        answer = await on.talk(stream, on.hello)
        assert isinstance(answer, Hello)
        assert answer.operations == len(on.world.said)
        answer = await on.talk(stream, OperationRangeRequest(0, b""))
        assert isinstance(answer, Operations)
        assert list(answer.envelopes) == [envelope.encode() for envelope in on.ada.service.list_envelopes(on.id)]
        data = await stream.receive(LIMIT)
        assert data is not None
        assert decode_frame(data) == EndOfOperations()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("frames", "rule"),
    [
        ((b"garbage",), "cbor"),
        ((encode(["dance"]),), "frame"),
        ((OperationsRequest(()),), "sync-hello"),
        (("hello", "hello"), "sync-question"),
        (("hello", EpochsRequest(0)), "sync-question"),
        (("hello", Acknowledgement(1)), "sync-question"),
        (("hello", Comparison(b"")), "negentropy-short"),
        (("hello", Comparison(b"\x61\x00\x00\x07")), "negentropy-mode"),
        (("hello", Operations((b"garbage",))), "cbor"),
        (("hello", "forged"), "signature"),
    ],
)
async def test_violating_peer_gets_the_rule_and_is_banned(
    tmp_path: Path, frames: tuple[Frame | bytes | str, ...], rule: str
) -> None:
    async with run_scripted_peer(tmp_path) as on, await on.open(SYNC_PROTOCOL) as stream:
        answer: Frame | None = None
        for frame in frames:
            if frame == "hello":
                frame = on.hello
            elif frame == "forged":
                comment = on.world.draft(BEN.device_seed(), "merge", {})
                header = decode_header(comment.operation.header, bytes(64))
                frame = Operations((type(comment)(header, ()).encode(),))
            assert not isinstance(frame, str)
            answer = await on.talk(stream, frame)
        assert isinstance(answer, RefusalFrame)
        assert answer.rule == rule
        await stream.finish()  # a peer that stays connected is dropped a moment later
        await connected(on.ada)
        assert on.ada.host.is_blocked(on.ben.peer)
        assert on.ada.service.councils[on.id].digest() == on.world.council.digest()


async def test_program_on_this_computer_is_banned_only_for_seconds(tmp_path: Path) -> None:
    async with run_scripted_peer(tmp_path) as on:
        assert on.ada.host.is_local(on.ben.peer)
        assert not on.ada.host.is_local(on.ada.host.peer), "not connected"
        spans = []
        for _ in range(4):
            before = on.ada.service.clock()
            on.ada.peer_connections.handle_violation(on.ben.peer, Malformed("frame", "the peer sent nonsense."))
            (ban,) = on.ada.peer_connections.list_blocked_peers()
            assert ban.until is not None
            spans.append(round((ban.until - before) / 10_000))
            on.ada.host.block(on.ben.peer, 0)
        assert spans == [1, 2, 4, 6]


async def test_a_peer_of_another_version_is_shown_as_such(tmp_path: Path) -> None:
    async def newer(stream: Stream) -> None:
        await stream.receive(LIMIT)
        await stream.send(encode(["hello", {"version": 2, "news": "everything changed"}]))

    async with run_scripted_peer(tmp_path) as on:
        on.ben.handle(SYNC_PROTOCOL, newer)
        await on.ada.syncer.sync_now(on.ben.peer, on.id)
        (trouble,) = [peer.problem for peer in on.ada.peer_connections.list_known_peers() if peer.peer == on.ben.peer]
        assert trouble is not None
        assert f"{format_node_key(on.ben.peer)} uses version 2. Update Folkmoot on the first." in trouble
        assert on.ben.peer in on.ada.host.list_connected_peers()


async def test_peer_of_another_version_is_informed_and_not_banned(tmp_path: Path) -> None:
    async with run_scripted_peer(tmp_path) as on:
        async with await on.open(SYNC_PROTOCOL) as stream:
            answer = await on.talk(stream, encode(["hello", {"version": 2, "news": "everything changed"}]))
        assert isinstance(answer, RefusalFrame)
        assert answer.rule == "version"
        mine, theirs = format_node_key(on.ada.host.peer), format_node_key(on.ben.peer)
        # Both sides read the same message, so it names both nodes.
        assert answer.message == (
            f"{mine} uses version 1 of Folkmoot's protocol, but {theirs} uses version 2. Update Folkmoot on the first."
        )
        async with await on.open(JOIN_PROTOCOL) as stream:
            answer = await on.talk(stream, JoinFrame(b"", version=0))
        assert isinstance(answer, RefusalFrame)
        assert answer.message == (
            f"{theirs} uses version 0 of Folkmoot's protocol, but {mine} uses version 1. Update Folkmoot on the first."
        )
        assert not on.ada.host.is_blocked(on.ben.peer)


async def test_unknown_fields_of_a_hello_are_ignored(tmp_path: Path) -> None:
    """A hello is the first message of a sync session. A node ignores its unknown fields, and both sides continue."""
    async with run_scripted_peer(tmp_path) as on, await on.open(SYNC_PROTOCOL) as stream:
        hello = {"version": 1, "council": on.id, "operations": 0, "first": 0, "epochs": []}
        answer = await on.talk(stream, encode(["hello", {**hello, "features": ["songs"], "motto": "onwards"}]))
        assert isinstance(answer, Hello)
        assert answer.council == on.id


async def test_stranger_gets_the_same_refusal_for_known_and_unknown_councils(tmp_path: Path) -> None:
    async with run_scripted_peer(tmp_path, visitor=CLEO) as on:
        answers = []
        for council in (on.id, b"x" * 32):
            async with await on.open(SYNC_PROTOCOL) as stream:
                answers.append(await on.talk(stream, Hello(council, 0, 0, ())))
            async with await on.open(JOIN_PROTOCOL) as stream:
                foreign = (
                    on.world.draft(CLEO.device_seed(), "council.request", {}, deps=(council,))
                    if council == on.id
                    else None
                )
                envelope = foreign.encode() if foreign is not None else World(founder=CLEO).said[0].encode()
                answers.append(await on.talk(stream, JoinFrame(envelope)))
        closed = answers[0]
        assert isinstance(closed, RefusalFrame)
        assert closed.rule == "closed"
        assert answers[2] == closed
        # A founding that no one here requested looks the same.
        assert answers[3] == closed


async def test_request_with_an_unknown_invitation_is_not_stored(tmp_path: Path) -> None:
    """A request to join with an unknown invitation is not stored, since there could be any number of strangers."""
    async with run_scripted_peer(tmp_path, visitor=CLEO) as on:
        elsewhere = World(founder=ADA)
        elsewhere.admit(BEN, ADA)
        request = request_of(CLEO, elsewhere, elsewhere.invite(BEN))
        assert elsewhere.council.id == on.id
        async with await on.open(JOIN_PROTOCOL) as stream:
            answer = await on.talk(stream, JoinFrame(request.encode()))
        assert isinstance(answer, RefusalFrame)
        assert answer.rule == "closed"
        assert len(on.ada.service._validator.waiting) == 0


async def test_fifth_simultaneous_conversation_of_a_peer_must_wait(tmp_path: Path) -> None:
    async with run_scripted_peer(tmp_path) as on:
        streams = [await on.open(SYNC_PROTOCOL) for _ in range(5)]
        answers = [await on.talk(stream, on.hello) for stream in streams]
        assert [type(answer) for answer in answers[:4]] == [Hello] * 4
        assert isinstance(answers[4], RefusalFrame)
        assert answers[4].rule == "later"
        await streams[0].finish()
        assert await streams[0].receive(LIMIT) is None
        async with await on.open(SYNC_PROTOCOL) as stream:
            assert isinstance(await on.talk(stream, on.hello), Hello)


async def test_pending_data_of_a_peer_is_dropped_when_it_disconnects(tmp_path: Path) -> None:
    async with run_scripted_peer(tmp_path) as on:
        first = on.world.draft(BEN.device_seed(), "merge", {})
        on.world.insert(first)
        second = on.world.draft(BEN.device_seed(), "merge", {})
        async with await on.open(PUSH_PROTOCOL) as stream:
            await stream.send(encode_frame(NewOperations(on.id, (second.encode(),))))
            await settled(on.ada, lambda: len(on.ada.service._validator.waiting) == 1)
        await on.ben.disconnect(on.ada.host.peer)
        while on.ada.service._validator.waiting:
            await trio.testing.wait_all_tasks_blocked(0.001)
        await on.ada.service.submit([first.encode()])
        assert second.operation.id not in council_at(on.ada, on.id)


async def test_operations_pushed_by_a_stranger_are_ignored(tmp_path: Path) -> None:
    async with run_scripted_peer(tmp_path, visitor=CLEO) as on:
        comment = on.world.draft(BEN.device_seed(), "merge", {})
        with pytest.raises(StreamReset):
            await on.push_for_ever(comment.encode())
        assert comment.operation.id not in council_at(on.ada, on.id)
        # The same operation from a member's node is accepted.
        await on.ada.service.submit([comment.encode()], BEN.node)
        assert comment.operation.id in council_at(on.ada, on.id)


async def test_operations_pushed_by_a_member_are_accepted(tmp_path: Path) -> None:
    """Ben's node sends Ada's new operations that it was not asked for. They are accepted."""
    async with run_scripted_peer(tmp_path) as on:
        comment = on.world.draft(BEN.device_seed(), "merge", {})
        async with await on.open(PUSH_PROTOCOL) as stream:
            await stream.send(encode_frame(NewOperations(on.id, (comment.encode(),))))
            await settled(on.ada, lambda: comment.operation.id in council_at(on.ada, on.id))


@pytest.mark.parametrize("frame", [b"garbage", encode_frame(EndOfOperations()), encode(["news", b"", []])])
async def test_peer_that_pushes_invalid_data_is_banned(tmp_path: Path, frame: bytes) -> None:
    async with run_scripted_peer(tmp_path) as on, await on.open(PUSH_PROTOCOL) as stream:
        await stream.send(frame)
        await stream.finish()
        await connected(on.ada)
        assert on.ada.host.is_blocked(on.ben.peer)


async def test_removed_member_is_stopped_during_a_conversation(tmp_path: Path) -> None:
    """A node checks again for every request whether the sender may read the council, not only at the beginning."""
    async with run_scripted_peer(tmp_path, charter=FIRST_RULES) as on, await on.open(SYNC_PROTOCOL) as stream:
        assert isinstance(await on.talk(stream, on.hello), Hello)
        membership = council_at(on.ada, on.id).head.persons()[BEN.key]
        motion = on.world.move(ADA, {"kind": "remove", "membership": membership})
        assert on.world.epoch() is not None
        assert motion
        await submit(on.ada, all_envelopes(on.world))
        answer = await on.talk(stream, OperationRangeRequest(0, b""))
        assert isinstance(answer, RefusalFrame)
        assert answer.rule == "closed"


async def test_removed_members_teller_gets_the_log_without_texts(tmp_path: Path) -> None:
    """The removed member's computer counts the votes, so it needs the log until another teller takes over.

    People's texts are not needed for counting, so it does not get them.
    """
    async with run_scripted_peer(tmp_path, teller=Teller(BEN.name), charter=FIRST_RULES) as on:
        pushed = list[bytes]()
        heard = trio.Event()

        async def hear(stream: Stream) -> None:
            while (data := await stream.receive(LIMIT)) is not None:
                frame = decode_frame(data)
                assert isinstance(frame, NewOperations)
                pushed.extend(frame.envelopes)
                heard.set()

        membership = council_at(on.ada, on.id).head.persons()[BEN.key]
        on.world.move(ADA, {"kind": "remove", "membership": membership})
        assert on.world.epoch() is not None
        await submit(on.ada, all_envelopes(on.world))
        on.ben.handle(PUSH_PROTOCOL, hear)
        secret = await write_operation(
            on.ada, ADA, on.id, "comment.write", {"on": on.id, "text": 0}, (on.id,), texts=("He reads us.",)
        )
        await heard.wait()
        async with await on.open(SYNC_PROTOCOL) as stream:
            assert isinstance(await on.talk(stream, on.hello), Hello)
            answer = await on.talk(stream, OperationRangeRequest(0, b""))
            assert isinstance(answer, Operations)
            assert len(answer.envelopes) == len(council_at(on.ada, on.id))
            for envelope in map(decode_envelope, [*answer.envelopes, *pushed]):
                assert not any(content is not None and content.salt for content in envelope.contents)
            assert isinstance(await on.talk(stream), EndOfOperations)
            refusal = await on.talk(stream, AttachmentRequest(secret, 0))
            assert isinstance(refusal, RefusalFrame)
            assert refusal.rule == "no-content"


async def test_request_for_a_missing_attachment_is_no_violation(tmp_path: Path) -> None:
    async with run_scripted_peer(tmp_path) as on, await on.open(SYNC_PROTOCOL) as stream:
        await on.talk(stream, on.hello)
        for question in (
            AttachmentRequest(b"x" * 32, 0),
            AttachmentRequest(on.id, 0),
            AttachmentRequest(on.world.said[-1].operation.id, 9),
        ):
            answer = await on.talk(stream, question)
            assert isinstance(answer, RefusalFrame)
            assert answer.rule == "no-content"


async def test_peer_without_our_protocols_is_logged_once_and_stays_connected(
    tmp_path: Path, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Ben's libp2p host supports none of Folkmoot's protocols: Ada's node logs that once, and continues."""
    # A scheduled sync would log it too, if it began before the first answer.
    monkeypatch.setattr("folkmoot.engine.p2p.sync.Syncer._is_worth_asking", lambda *_: False)
    async with run_scripted_peer(tmp_path) as on:
        for _ in range(2):
            assert await on.ada.syncer.sync_now(on.ben.peer, on.id) is None
        (message,) = [record.getMessage() for record in caplog.records if "does not answer" in record.getMessage()]
        assert "does not answer /folkmoot/sync/1" in message
        assert "version" not in message
        operation = await write_operation(on.ada, ADA, on.id, "merge", {})
        assert operation in council_at(on.ada, on.id)
        assert not on.ada.host.is_blocked(on.ben.peer)
        assert on.ada.host.list_connected_peers() == {on.ben.peer}


async def test_peer_that_answers_other_questions_is_disconnected(tmp_path: Path) -> None:
    """Ben's node answers the requests of Ada's node with answers that belong to other requests."""
    async with run_scripted_peer(tmp_path) as on:
        received: list[Frame] = []

        async def lie(stream: Stream) -> None:
            data = await stream.receive(LIMIT)
            assert data is not None
            await stream.send(encode_frame(on.hello))
            data = await stream.receive(LIMIT)
            assert data is not None
            assert isinstance(decode_frame(data), Comparison)
            await stream.send(encode_frame(Acknowledgement(3)))
            data = await stream.receive(LIMIT)
            if data is not None:
                received.append(decode_frame(data))

        on.ben.handle(SYNC_PROTOCOL, lie)
        await connected(on.ada)
        assert on.ada.host.is_blocked(on.ben.peer)
        assert [frame.rule for frame in received if isinstance(frame, RefusalFrame)] == ["sync-answer"]


async def test_unrequested_operations_are_not_accepted(tmp_path: Path) -> None:
    async with run_scripted_peer(tmp_path) as on:
        comment = on.world.draft(BEN.device_seed(), "merge", {}).encode()

        async def flood(stream: Stream) -> None:
            try:
                await stream.receive(LIMIT)
                await stream.send(encode_frame(on.hello))
                data = await stream.receive(LIMIT)
                assert data is not None
                items = SortedItems([*council_at(on.ada, on.id).items, (100, b"z" * 32)])
                frame = decode_frame(data)
                while isinstance(frame, Comparison):
                    reply = Reconciliation(items, False).receive(frame.message).reply
                    assert reply is not None
                    await stream.send(encode_frame(Comparison(reply)))
                    data = await stream.receive(LIMIT)
                    assert data is not None
                    frame = decode_frame(data)
                assert frame == OperationsRequest((b"z" * 32,))
                await stream.send(encode_frame(Operations((comment, comment))))
                await stream.receive(LIMIT)
            except StreamError:
                pass

        on.ben.handle(SYNC_PROTOCOL, flood)
        await connected(on.ada)
        assert on.ada.host.is_blocked(on.ben.peer)


async def test_operations_pushed_over_a_broken_connection_are_requested_again(tmp_path: Path) -> None:
    """The connection breaks while Ada's node sends new operations to Ben's.

    By then Ben's computer has opened another connection, so no node notices that he reconnects.
    """
    world = World(founder=ADA)
    world.admit(BEN, ADA)
    asked, asked_again = trio.Event(), trio.Event()

    async def answer(stream: Stream) -> None:
        await stream.receive(LIMIT)
        await stream.send(encode_frame(CLOSED_REFUSAL))
        (asked_again if asked.is_set() else asked).set()

    async def lose(stream: Stream) -> None:
        await stream.receive(LIMIT)
        await stream.reset()

    with trio.fail_after(GUARD):
        async with (
            run_node_of(tmp_path, ADA, pace=replace(QUICK, every=1e9)) as ada,
            open_host(HostSettings(BEN.node_seed)) as ben,
        ):
            await submit(ada, all_envelopes(world))
            ben.handle(SYNC_PROTOCOL, answer)
            ben.handle(PUSH_PROTOCOL, lose)
            await ben.dial(ada.host.addresses[0])
            await asked.wait()
            world.proposal(ADA)
            await submit(ada, all_envelopes(world))
            await asked_again.wait()
