"""Tests of sync between whole nodes over real libp2p: members' nodes get each other's operations, strangers' do not."""

from contextlib import closing
from dataclasses import replace
from functools import partial
from pathlib import Path

import msgspec
import pytest
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted, Rejected
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.p2p.join_requests import JOIN_PROTOCOL
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.p2p.sync import CROWDED
from folkmoot.engine.p2p.sync_initiator import SyncInitiator
from folkmoot.engine.p2p.sync_messages import MAX_FRAME, MAX_JOIN, Acknowledgement, Hello, Operations, encode_frame
from folkmoot.engine.p2p.sync_responder import SyncResponder
from folkmoot.engine.p2p.sync_session import SYNC_PROTOCOL
from folkmoot.engine.storage.store import Store
from folkmoot.engine.transport import HostSettings, Stream, open_host
from folkmoot.loopback_nodes import LOOPBACK, QUICK
from folkmoot.runtime.run import Node
from folkmoot.testing import connected, node_at, settled
from folkmoot_protocol.council.charter import KNOWN_RULES, Charter
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Content, Draft, Envelope
from tests.support.councils.small_councils import Invitation, Person, Teller, World, seed, small_charter
from tests.vectors.council_histories import PunctualWitness, open_ballot, run_tellers

from .councils import (
    GUARD,
    HALL,
    all_envelopes,
    connect_pairs,
    council_at,
    make_people,
    run_node_of,
    submit,
    wait_until_in_sync,
    write_operation,
)

pytestmark = pytest.mark.trio

ADA, BEN, CLEO = make_people(3)


FIRST_RULES = small_charter(rules=["folkmoot/1"])
"""The charter of a council with the first version of the rules, under which one of two members can remove the other."""


def council_of(*members: Person, charter: Charter | None = None) -> World:
    """Return a council of these members, each with a node. Its teller has a separate node."""
    world = World(founder=members[0], charter=charter or small_charter())
    for member in members[1:]:
        world.admit(member, *list(members[: members.index(member)]))
    return world


async def test_a_fresh_node_gets_everything(tmp_path: Path) -> None:
    world = council_of(ADA, BEN)
    for n in range(30):
        world.say(ADA, "comment.write", {"on": world.council.id, "text": 0}, (world.council.id,), texts=(f"{n}",))
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada, run_node_of(tmp_path, BEN) as ben:
            await submit(ada, all_envelopes(world))
            await ben.service.fetch_council(world.council.id, [(ADA.node, ())])
            await connect_pairs((ben, ada))
            await wait_until_in_sync(world.council.id, ada, ben, operations=len(world.said))
            assert [e.encode() for e in ben.service.list_envelopes(world.council.id)] == [
                e.encode() for e in ada.service.list_envelopes(world.council.id)
            ]


async def test_a_fresh_node_does_not_fetch_a_log_while_it_greets_a_peer_that_brings_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    world = council_of(ADA, BEN)
    id = world.council.id
    store = Store(tmp_path / "ben.db")
    service = CouncilService(store, lambda: world.clock, BEN.node)
    await service.fetch_council(id, [(ADA.node, ())])
    fetching: set[bytes] = set()
    received: list[int] = []
    answered = trio.Event()

    async def answer(stream: Stream) -> None:
        send = stream.send

        async def ask_before_greeting(frame: bytes) -> None:
            monkeypatch.setattr(stream, "send", send)
            async with await ben.open(ADA.node, SYNC_PROTOCOL) as own:
                received.append((await SyncInitiator(service, own, fetching).run(id)).received)
            await send(frame)

        monkeypatch.setattr(stream, "send", ask_before_greeting)
        received.append((await SyncResponder(service, stream, fetching).run()).received)
        answered.set()

    with closing(store), trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada, open_host(HostSettings(BEN.node_seed)) as ben:
            await submit(ada, all_envelopes(world))
            ben.handle(SYNC_PROTOCOL, answer)
            await ben.dial(ada.host.addresses[0])
            await answered.wait()
    assert sum(received) == len(service.councils[id]) == len(world.said)


async def test_a_second_core_verifies_from_the_first_frame_of_a_long_log(tmp_path: Path) -> None:
    world = council_of(ADA, BEN)
    envelopes = all_envelopes(world)
    settings = msgspec.structs.replace(LOOPBACK, examiners=1)
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada, run_node_of(tmp_path, BEN, settings=settings) as ben:
            await submit(ben, envelopes)
            await connect_pairs((ada, ben))
            for ahead, has_workers in ((1999, False), (2000, True)):
                async with await ada.host.open(BEN.node, SYNC_PROTOCOL) as stream:
                    await stream.send(encode_frame(Hello(world.council.id, len(envelopes) + ahead, 0, ())))
                    await stream.receive(MAX_FRAME)
                    await stream.send(encode_frame(Operations((envelopes[0],))))
                    assert await stream.receive(MAX_FRAME) == encode_frame(Acknowledgement(1))
                assert ben.service._signature_pool.has_workers == has_workers


async def test_nodes_sync_after_a_partition(tmp_path: Path) -> None:
    world = council_of(ADA, BEN)
    id = world.council.id
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada, run_node_of(tmp_path, BEN) as ben:
            for node in (ada, ben):
                await submit(node, all_envelopes(world))
            for n in range(40):
                await write_operation(ada, ADA, id, "comment.write", {"on": id, "text": 0}, (id,), texts=(f"Ada {n}",))
                await write_operation(ben, BEN, id, "comment.write", {"on": id, "text": 0}, (id,), texts=(f"Ben {n}",))
            assert council_at(ada, id).digest() != council_at(ben, id).digest()
            await connect_pairs((ada, ben))
            await wait_until_in_sync(id, ada, ben, operations=len(world.said) + 80)


@pytest.mark.parametrize(("dialler", "listener"), [(ADA, BEN), (BEN, ADA)], ids=["Ada", "Ben"])
async def test_nodes_sync_as_soon_as_they_connect(tmp_path: Path, dialler: Person, listener: Person) -> None:
    world = council_of(ADA, BEN)
    id = world.council.id
    for who in (ADA, BEN):
        async with run_node_of(tmp_path, who) as node:
            await submit(node, all_envelopes(world))
            await write_operation(node, who, id, "comment.write", {"on": id, "text": 0}, (id,), texts=(who.name,))
    # After the restart, nothing waits to be pushed, and no regular round comes during the test.
    pace = replace(QUICK, every=86_400, visit=86_400)
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, dialler, pace=pace) as one, run_node_of(tmp_path, listener, pace=pace) as two:
            await connect_pairs((one, two))
            await wait_until_in_sync(id, one, two, operations=len(world.said) + 2)


@pytest.mark.slow
async def test_new_operations_reach_all_connected_nodes(tmp_path: Path) -> None:
    world = council_of(ADA, BEN, CLEO)
    id = world.council.id
    with trio.fail_after(GUARD):
        async with (
            run_node_of(tmp_path, ADA) as ada,
            run_node_of(tmp_path, BEN) as ben,
            run_node_of(tmp_path, CLEO) as cleo,
        ):
            for node in (ada, ben, cleo):
                await submit(node, all_envelopes(world))
            await connect_pairs((ada, ben), (cleo, ben))
            before = len(council_at(ada, id))
            for n in range(5):
                await write_operation(ada, ADA, id, "comment.write", {"on": id, "text": 0}, (id,), texts=(f"{n}",))
                await wait_until_in_sync(id, ada, ben, cleo, operations=before + n + 1)


async def test_large_attachment_is_fetched_after_its_operation(tmp_path: Path) -> None:
    world = council_of(ADA, BEN)
    id = world.council.id
    plan = Content(b"s" * 16, bytes(range(256)) * 4000)
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada, run_node_of(tmp_path, BEN) as ben:
            for node in (ada, ben):
                await submit(node, all_envelopes(world))
            await connect_pairs((ben, ada))
            operation = await write_operation(
                ada, ADA, id, "comment.write", {"on": id, "text": 0}, (id,), texts=("the plan",), files=(plan,)
            )
            await settled(ben, lambda: ben.service.find_attachment(id, operation, 1) == plan)
            assert ben.service.list_missing_attachments(id) == []


async def test_erased_content_is_deleted_on_every_node(tmp_path: Path) -> None:
    world = council_of(ADA, BEN)
    id = world.council.id
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada, run_node_of(tmp_path, BEN) as ben:
            for node in (ada, ben):
                await submit(node, all_envelopes(world))
            await connect_pairs((ben, ada))
            comment = await write_operation(
                ada, ADA, id, "comment.write", {"on": id, "text": 0}, (id,), texts=("in anger",)
            )
            await wait_until_in_sync(id, ada, ben)
            assert ben.service.find_attachment(id, comment, 0) is not None
            await write_operation(ada, ADA, id, "talk.erase", {"operation": comment, "attachments": [0]}, (comment,))
            await wait_until_in_sync(id, ada, ben)
            assert ben.service.find_attachment(id, comment, 0) is None


async def test_a_founding_operation_reaches_its_teller_which_returns_the_epochs(tmp_path: Path) -> None:
    """The teller's node is busy when the council's founding operation is first delivered to it."""
    world = World(founder=ADA)
    id = world.council.id
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada, run_node_of(tmp_path, HALL) as hall:

            async def crowded(stream: Stream) -> None:
                hall.host.handle(JOIN_PROTOCOL, hall.syncer._receive)
                await stream.receive(MAX_JOIN)
                await stream.send(encode_frame(CROWDED))

            hall.host.handle(JOIN_PROTOCOL, crowded)
            await connect_pairs((ada, hall))
            await submit(ada, all_envelopes(world))
            await wait_until_in_sync(id, ada, hall, operations=1)
            await write_operation(ada, ADA, id, "member.absent", {})
            await wait_until_in_sync(id, ada, hall, operations=3)
            assert council_at(ada, id).head.number == 1


async def test_node_that_is_not_on_the_roll_gets_nothing(tmp_path: Path) -> None:
    world = council_of(ADA, BEN)
    id = world.council.id
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada, run_node_of(tmp_path, CLEO) as stranger:
            await submit(ada, all_envelopes(world))
            for council in (id, b"x" * 32):
                await stranger.service.fetch_council(council, [(ADA.node, ())])
            await connect_pairs((stranger, ada))
            # An existing council looks like an unknown one.
            assert await get_refusal_rule(stranger, ADA.node, id) == "closed"
            assert await get_refusal_rule(stranger, ADA.node, b"x" * 32) == "closed"
            assert id not in stranger.service.councils
            # Ada's node records which rules a stranger's program supports, since the stranger may join one day.
            rules = tuple(sorted(KNOWN_RULES))
            await settled(
                ada,
                lambda: any(
                    (one.peer, one.rules) == (CLEO.node, rules) for one in ada.peer_connections.list_known_peers()
                ),
            )


async def get_refusal_rule(node: Node, peer: bytes, council: bytes) -> str | None:
    """Ask a peer for a council's operations; return the rule with which it refuses that, or None if it does not."""
    async with await node.host.open(peer, SYNC_PROTOCOL) as stream:
        report = await SyncInitiator(node.service, stream).run(council)
    return report.refused.rule if report.refused is not None else None


@pytest.mark.slow
async def test_removed_member_gets_no_later_operations(tmp_path: Path) -> None:
    world = council_of(ADA, BEN, CLEO)
    id = world.council.id
    cleo_membership = world.council.head.persons()[CLEO.key]
    with trio.fail_after(GUARD):
        async with (
            run_node_of(tmp_path, HALL) as hall,
            run_node_of(tmp_path, ADA) as ada,
            run_node_of(tmp_path, CLEO) as cleo,
        ):
            for node in (hall, ada, cleo):
                await submit(node, all_envelopes(world))
            await connect_pairs((ada, hall), (cleo, hall), (cleo, ada))
            effect = {"kind": "remove", "membership": cleo_membership}
            motion = await write_operation(ada, ADA, id, "motion.move", {"effect": effect})
            await settled(hall, lambda: motion in council_at(hall, id))
            await write_operation(hall, BEN, id, "motion.assent", {"motion": motion}, (motion,))
            # Her own node receives the removal, but none of the operations written afterwards.
            for node in (ada, cleo):
                await settled(node, partial(is_off, node, id, CLEO))
            comment = await write_operation(
                ada, ADA, id, "comment.write", {"on": id, "text": 0}, (id,), texts=("among us",)
            )
            await wait_until_in_sync(id, ada, hall)
            for peer in (ADA.node, HALL.node):
                assert await get_refusal_rule(cleo, peer, id) == "closed"
            assert len(council_at(cleo, id)) == len(world.said) + 3
            assert comment not in council_at(cleo, id)


async def test_removed_member_gets_the_removal_even_after_later_epochs(tmp_path: Path) -> None:
    """The teller's node receives both signed changes at once, and no other node is connected to hers."""
    world = council_of(ADA, BEN, charter=FIRST_RULES)
    id, before = world.council.id, all_envelopes(world)
    world.move(ADA, {"kind": "remove", "membership": world.council.head.persons()[BEN.key]})
    assert world.epoch() is not None
    log_length = len(world.said)
    world.say(ADA, "member.absent", {})
    assert world.epoch() is not None
    no_polling = replace(QUICK, every=1e9)
    with trio.fail_after(GUARD):
        async with (
            run_node_of(tmp_path, HALL, pace=no_polling) as hall,
            run_node_of(tmp_path, BEN, pace=no_polling) as ben,
        ):
            for node in (hall, ben):
                await submit(node, before)
            await connect_pairs((ben, hall))
            while not (
                hall.gossip._peer_queues
                and HALL.node in ben.syncer._peers
                and id in ben.syncer._peers[HALL.node].shared_epochs
            ):
                await trio.lowlevel.checkpoint()
            await submit(hall, all_envelopes(world))
            await settled(ben, partial(is_off, ben, id, BEN))
            assert len(council_at(ben, id)) == log_length


def is_off(node: Node, council: bytes, who: Person) -> bool:
    """Return whether someone's node no longer belongs to a member, according to another node."""
    return who.node not in council_at(node, council).head.entitled()


async def test_member_who_left_while_offline_gets_the_departure_and_nothing_later(tmp_path: Path) -> None:
    world = council_of(ADA, BEN, CLEO)
    id = world.council.id
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, HALL) as hall, run_node_of(tmp_path, ADA) as ada:
            for node in (hall, ada):
                await submit(node, all_envelopes(world))
            await connect_pairs((ada, hall))
            effect = {"kind": "remove", "membership": world.council.head.persons()[CLEO.key]}
            motion = await write_operation(hall, ADA, id, "motion.move", {"effect": effect})
            await write_operation(hall, BEN, id, "motion.assent", {"motion": motion}, (motion,))
            await settled(ada, partial(is_off, ada, id, CLEO))
            await write_operation(ada, ADA, id, "comment.write", {"on": id, "text": 0}, (id,), texts=("among us",))
            await write_operation(ada, ADA, id, "member.absent", {})
            await settled(ada, lambda: council_at(ada, id).head.number == 4)
            async with run_node_of(tmp_path, CLEO) as cleo:
                await submit(cleo, all_envelopes(world))
                await connect_pairs((cleo, ada))
                await settled(cleo, partial(is_off, cleo, id, CLEO))
                assert council_at(cleo, id).head.number == 3
                assert len(council_at(cleo, id)) == len(world.said) + 3
                assert await get_refusal_rule(cleo, ADA.node, id) == "closed"
                assert len(council_at(cleo, id)) == len(world.said) + 3


async def test_stranger_who_names_an_epoch_learns_nothing(tmp_path: Path) -> None:
    """A stranger knows the id of a signed state of the council from an exported log, but
    that does not give her access.
    """
    world = council_of(ADA, BEN)
    early = all_envelopes(world)
    world.admit(CLEO, ADA, BEN)
    id = world.council.id
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada, run_node_of(tmp_path, Person("Eve")) as eve:
            await submit(ada, all_envelopes(world))
            await submit(eve, early)
            await connect_pairs((eve, ada))
            assert await get_refusal_rule(eve, ADA.node, id) == "closed"
            assert len(council_at(eve, id)) == len(early)


async def test_a_new_member_sends_the_epoch_that_lists_her(tmp_path: Path) -> None:
    """Cleo was admitted while Ben was offline. His node treats her as a member once hers has sent it that epoch."""
    world = council_of(ADA, BEN)
    before = all_envelopes(world)
    world.admit(CLEO, ADA, BEN)
    id = world.council.id
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, BEN) as ben, run_node_of(tmp_path, CLEO) as cleo:
            await submit(ben, before)
            await submit(cleo, all_envelopes(world))
            await connect_pairs((cleo, ben))
            await wait_until_in_sync(id, ben, cleo, operations=len(world.said))
            assert CLEO.node in council_at(ben, id).head.entitled()


def request_of(
    who: Person, world: World, invitation: Invitation, seed: bytes | None = None, *, time: int = 0, device: int = 0
) -> Envelope:
    """Return a request of `who` to join a council, signed with the key in the invitation code, or with `seed` instead.

    time: its time, in ms.
    device: the number of the device with which she asks.
    """
    seed = seed or invitation.seed
    body = {**who.enrolment(invitation.id, device), **who.listing(invitation.id)}
    draft = Draft(
        world.council.id, derive_public_key(seed), invitation.depth + 1, (invitation.id,), time, "council.request", body
    )
    return draft.signed(seed)


async def test_applicant_with_a_ticket_is_admitted_and_gets_the_log(tmp_path: Path) -> None:
    """Cover the whole process of joining: ticket, request, admission, and the log on the new member's node.

    Ben's node asks only once, when it connects. The teller's node must inform it of the admission.
    """
    no_polling = replace(QUICK, every=1e9, ask=1e9)
    world = World(founder=ADA)
    request = request_of(BEN, world, world.invite(ADA))
    id, request_id = world.council.id, request.operation.id
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, HALL) as hall, run_node_of(tmp_path, BEN, pace=no_polling) as ben:
            await submit(hall, all_envelopes(world))
            await ben.service.request_join(
                request.encode(), [(HALL.node, tuple(hall.peer_connections.list_own_addresses()))]
            )
            await settled(hall, lambda: request_id in council_at(hall, id))
            assert id not in ben.service.councils
            await write_operation(
                hall, ADA, id, "motion.move", {"effect": {"kind": "admit", "request": request_id}}, (request_id,)
            )
            await wait_until_in_sync(id, hall, ben)
            assert [pending.state for pending in ben.service.list_pending_joins()] == ["admitted"]
            comment = await write_operation(
                ben, BEN, id, "comment.write", {"on": id, "text": 0}, (id,), texts=("Here I am.",)
            )
            await settled(hall, lambda: comment in council_at(hall, id))


async def test_request_signed_with_the_wrong_key_is_refused(tmp_path: Path) -> None:
    world = World(founder=ADA)
    wrong = request_of(BEN, world, world.invite(ADA), seed=b"w" * 32)
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, HALL) as hall, run_node_of(tmp_path, BEN) as ben:
            await submit(hall, all_envelopes(world))
            await ben.service.request_join(
                wrong.encode(), [(HALL.node, tuple(hall.peer_connections.list_own_addresses()))]
            )
            await settled(ben, lambda: ben.service.list_pending_joins()[0].state == "refused")
            assert "key of an invitation" in ben.service.list_pending_joins()[0].message
            assert len(council_at(hall, world.council.id)) == len(world.said)


async def test_a_node_that_stopped_catches_up(tmp_path: Path) -> None:
    world = council_of(ADA, BEN)
    id = world.council.id
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada:
            await submit(ada, all_envelopes(world))
            async with run_node_of(tmp_path, BEN) as ben:
                await submit(ben, all_envelopes(world))
                await connect_pairs((ben, ada))
            comment = await write_operation(
                ada, ADA, id, "comment.write", {"on": id, "text": 0}, (id,), texts=("meanwhile",)
            )
            async with run_node_of(tmp_path, BEN) as ben:
                # No one tells it Ada's address again: it has stored it.
                await settled(ben, lambda: comment in council_at(ben, id))
                outcomes = await ben.service.submit(all_envelopes(world))
                assert not any(isinstance(outcome, Accepted) for outcome in outcomes)


async def test_blocking_splits_the_network_and_unblocking_heals_it(tmp_path: Path) -> None:
    world = council_of(ADA, BEN)
    id = world.council.id
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada, run_node_of(tmp_path, BEN) as ben:
            for node in (ada, ben):
                await submit(node, all_envelopes(world))
            await connect_pairs((ben, ada))
            ada.peer_connections.block_peer(BEN.node, None, "a test")
            await connected(ada)
            await connected(ben)
            await write_operation(ada, ADA, id, "comment.write", {"on": id, "text": 0}, (id,), texts=("alone",))
            await write_operation(ben, BEN, id, "comment.write", {"on": id, "text": 0}, (id,), texts=("alone too",))
            assert council_at(ada, id).digest() != council_at(ben, id).digest()
            ada.peer_connections.unblock_peer(BEN.node)
            await wait_until_in_sync(id, ada, ben, operations=len(world.said) + 2)


async def test_branches_exchange_proofs_and_stay_separate_until_one_switches(tmp_path: Path) -> None:
    """The council's teller has signed two different states with the same number, which no honest teller does.

    The nodes that follow one of them keep the other as proof.
    """
    ours, theirs = World(founder=ADA), World(founder=ADA)
    for world in (ours, theirs):
        world.admit(BEN, ADA)
    request = ours.request(ours.invite(ADA), CLEO)
    for envelope in ours.said[-2:]:
        theirs.insert(envelope)
    theirs.say(ADA, "merge", {"only": "there"})
    for world in (ours, theirs):
        motion = world.move(ADA, {"kind": "admit", "request": request}, (request,))
        world.assent(BEN, motion)
        assert world.epoch() is not None
        world.say(BEN, "merge", {"after": "the epoch"})
    id = ours.council.id
    assert ours.council.head.digest != theirs.council.head.digest
    with trio.fail_after(GUARD):
        no_polling = replace(QUICK, every=1e9)
        async with (
            run_node_of(tmp_path, ADA, pace=no_polling) as ada,
            run_node_of(tmp_path, BEN, pace=no_polling) as ben,
        ):
            await submit(ada, all_envelopes(ours))
            await submit(ben, all_envelopes(theirs))
            await connect_pairs((ada, ben))
            for one, other, world in ((ada, BEN, ours), (ben, ADA, theirs)):
                report = await one.syncer.sync_now(other.node, id)
                assert report is not None
                assert report.refused is None
                assert not report.complete
                assert council_at(one, id).head.digest == world.council.head.digest
            for node, other_world in ((ada, theirs), (ben, ours)):
                proof = other_world.council.branch.links[-1].operation
                assert [rival for rival, _ in node.service.list_rivals(id)] == [proof]
                # Operations written on the other branch after the split stay out.
                assert other_world.said[-1].operation.id not in council_at(node, id)
                # Operations written before the split are here, whichever side wrote them.
                assert theirs.said[-5].operation.id in council_at(node, id)
            assert not ada.host.is_blocked(BEN.node)
            ben.syncer._listed_peers[id] = {ADA.node}  # as after any epoch: he lists her already
            ben.service.switch_branch(id, ours.council.head.digest)
            ben.teller.restart_on_branch(id)
            await wait_until_in_sync(id, ada, ben)
            assert ours.said[-1].operation.id in council_at(ben, id)


async def test_quiet_peers_are_asked_less_and_less_often(tmp_path: Path) -> None:
    tellers = (HALL, Teller("school"), Teller("barn"))
    world = World(founder=ADA, charter=small_charter(tellers="3-absence"), tellers=tellers)
    id = world.council.id
    slow = RetryIntervals(every=3600)
    with trio.fail_after(GUARD):
        async with (
            run_node_of(tmp_path, ADA, pace=slow) as ada,
            run_node_of(tmp_path, HALL, pace=slow) as hall,
            run_node_of(tmp_path, tellers[1], pace=slow) as school,
        ):
            for node in (ada, hall, school):
                await submit(node, all_envelopes(world))
            await connect_pairs((ada, hall), (school, hall))

            def rounds(node: Node, *peers: Node) -> list[int]:
                """Return those of the next twenty rounds in which these nodes are asked."""
                asked = {peer.host.peer for peer in peers}
                return [number for number in range(1, 21) if set(node.syncer._choose_round(id)) == asked]

            while len(ada.syncer._peers) < 1 or len(hall.syncer._peers) < 2:
                await trio.lowlevel.checkpoint()
            assert rounds(ada, hall) == [1, 2, 4, 8, 16]
            await write_operation(
                ada, ADA, id, "comment.write", {"on": id, "text": 0}, (id,), texts=("Is anybody there?",)
            )
            assert rounds(ada, hall) == [1, 2, 4, 8, 16]
            await wait_until_in_sync(id, ada, hall)
            assert rounds(hall, ada, school) == [1, 2, 4, 8, 16]


@pytest.mark.slow
async def test_idle_tellers_sync_every_four_minutes_and_busy_ones_in_every_round(tmp_path: Path) -> None:
    tellers = (HALL, Teller("school"), Teller("barn"))
    world = World(founder=ADA, charter=small_charter(tellers="3-absence"), tellers=tellers)
    tasks = [TellerTasks(world.council, teller.seed, PunctualWitness()) for teller in tellers]
    id, deadline = world.council.id, world.clock + 30 * 86_400_000
    open_ballot(world, tasks, {"rule": "majority-simple/1"}, deadline=deadline)
    run_tellers(world, tasks, 20)

    def run_node(teller: Teller):
        """Run a teller's node without its signing key, so that only the test adds operations."""
        keys = NodeKeys(seed("node", teller.name), seed("unused", teller.name))
        return node_at(tmp_path / teller.name, keys=keys, pace=RetryIntervals(every=3600), clock=lambda: world.clock)

    with trio.fail_after(GUARD):
        async with run_node(HALL) as hall, run_node(tellers[1]) as school:
            for node in (hall, school):
                await submit(node, all_envelopes(world))
            await connect_pairs((school, hall))
            hall.syncer._intervals = RetryIntervals()

            async def count_syncs(asking: Node, asked: Node, seconds: int) -> int:
                """Sync, and return in how many of 16 rounds the hall would ask the school this much later."""
                world.clock += 1
                await asking.syncer.sync_now(asked.host.peer, id)
                while hall.syncer._peers[school.host.peer].synced_at.get(id) != world.clock:
                    await trio.lowlevel.checkpoint()
                world.clock += 1000 * seconds
                return sum(hall.syncer._choose_round(id) == [school.host.peer] for _ in range(16))

            assert await count_syncs(hall, school, 0) == 16  # The operations are new.
            assert await count_syncs(hall, school, 239) == 1
            assert await count_syncs(school, hall, 239) == 1
            assert await count_syncs(hall, school, 240) == 16
            assert await count_syncs(hall, school, -5) == 16
            for minutes, expected in ((-11, 1), (-9, 16), (60, 16)):
                world.clock = deadline + 60_000 * minutes
                assert await count_syncs(hall, school, 0) == expected
            for last_kind, expected in (("teller.propose", 16), ("", 1)):
                if last_kind:
                    run_tellers(world, tasks, 10 * 86_400)
                    request = world.request(world.invite(ADA), BEN)
                    world.move(ADA, {"kind": "admit", "request": request}, (request,))
                run_tellers(world, tasks, 60, last_kind)
                await hall.service.submit(all_envelopes(world))
                assert not council_at(hall, id).ballot_box.running
                assert [await count_syncs(hall, school, 0) for _ in range(2)] == [16, expected]


async def test_operations_that_cannot_be_inserted_are_not_requested_repeatedly(tmp_path: Path) -> None:
    """Ben's program rejects an operation on which all later ones depend.

    A program that does not support a council's new rules does the same.
    """
    world = council_of(ADA, BEN)
    id, before = world.council.id, all_envelopes(world)
    first = world.proposal(ADA)
    world.proposal(ADA)
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, ADA) as ada, run_node_of(tmp_path, BEN) as ben:
            await submit(ben, before)
            await submit(ada, all_envelopes(world))
            ben.service._failed_operations[first] = Rejected(first, Refusal("mistake", "it is left out"))
            await connect_pairs((ada, ben))
            while BEN.node not in ada.syncer._peers or ADA.node not in ben.syncer._peers:
                await trio.lowlevel.checkpoint()
            ada.syncer._peers[BEN.node].scope.cancel()
            peer_state = ben.syncer._peers[ADA.node]
            peer_state.scope.cancel()  # from now on he asks only when the test calls `sync_now`
            await ben.syncer.sync_now(ADA.node, id)
            for proposal in (None, world.proposal(ADA)):
                if proposal is not None:
                    await submit(ada, all_envelopes(world)[-1:])
                await trio.testing.wait_all_tasks_blocked(0.01)
                syncs = 0
                while syncs == 0 or peer_state.due_times:
                    peer_state.due_times.clear()
                    report = await ben.syncer.sync_now(ADA.node, id)
                    assert report is not None
                    assert report.complete
                    assert report.received <= 1 + (proposal is not None), "what waits here already does not come again"
                    syncs += 1
                    assert syncs <= 2, "once more, since it may have come there during the first question"
            ben.service._failed_operations.clear()
            await ben.syncer.sync_now(ADA.node, id)
            await wait_until_in_sync(id, ada, ben)


async def test_operations_written_during_a_comparison_are_requested_afterwards(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Of two operations written while the nodes compare their logs, Ben's node receives only the second.

    This happens with GossipSub, which leaves out large operations.
    """
    world = council_of(ADA, BEN)
    id, before = world.council.id, all_envelopes(world)
    no_polling = replace(QUICK, every=1e9)
    with trio.fail_after(GUARD):
        async with (
            run_node_of(tmp_path, ADA, pace=no_polling) as ada,
            run_node_of(tmp_path, BEN, pace=no_polling) as ben,
        ):
            for node in (ada, ben):
                await submit(node, before)
            await connect_pairs((ben, ada))
            while ADA.node not in ben.syncer._peers or id not in ben.syncer._peers[ADA.node].shared_epochs:
                await trio.lowlevel.checkpoint()

            async def go_on(asking: SyncInitiator, rest: bool) -> None:
                """Continue after the comparison of the logs, during which new operations have been written."""
                monkeypatch.undo()
                ada.gossip._peer_queues.clear()
                for _ in range(2):
                    world.proposal(ADA)
                await submit(ada, all_envelopes(world))
                await ben.service.submit(all_envelopes(world)[-1:], ADA.node)
                await asking._fetch_contents(rest)

            monkeypatch.setattr(SyncInitiator, "_fetch_contents", go_on)
            await ben.syncer.sync_now(ADA.node, id)
            await wait_until_in_sync(id, ada, ben)
