"""Tests: honest nodes report false data that communes and federations sign, and still count correctly."""

from dataclasses import replace
from pathlib import Path

import pytest
import trio

from folkmoot.cli.actions.federation.seats import show_seat
from folkmoot.runtime.run import Node, read_clock
from folkmoot.testing import settled
from folkmoot.views.queries.councils import build_council_answer
from folkmoot.views.queries.federation.seats import build_seats
from folkmoot_protocol.council.epoch.signatures import sign_epoch
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Content, Draft
from tests.attacks.councils import forge_epoch
from tests.attacks.test_seated_councils import encode_claimed_roll
from tests.attacks.test_seated_councils import forge_child_epoch as made_up
from tests.support.councils.small_councils import Person, Teller, World, build_epoch_operation, seed
from tests.support.federations.federations import (
    VALLEY,
    build_mandate,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    pack_epochs,
    pack_seals,
    seat_council,
)

from .councils import (
    GUARD,
    all_envelopes,
    connect_pairs,
    council_at,
    run_node_of,
    submit,
    wait_until_in_sync,
    write_operation,
)
from .lying_node import send_envelopes

pytestmark = pytest.mark.trio

QUESTION = {"rule": "majority-simple/1"}
SPAN = 8 * 60_000
"""The time in ms that people have to vote.

Once all votes are in, the test moves the clocks of the nodes forward by it.
"""


class AdjustableClock:
    """A clock that all nodes of a test use, and that the test can set ahead. ahead: ms."""

    def __init__(self) -> None:
        self.ahead = 0

    def __call__(self) -> int:
        return read_clock() + self.ahead


def found_member_commune(parent: World, name: str) -> tuple[World, list[Person], bytes]:
    """Found a commune that is a member of the council `parent`, where Ada is its delegate.

    Return the commune, its people, and the id of its membership.
    """
    child, people = found_test_commune(name)
    child.clock = parent.clock
    seat_id = seat_council(parent, child, people)
    decide(child, people, build_mandate(child, parent, people[0]))
    deliver_epochs(
        parent, seed("node", f"{name} 0"), seat_id, epochs_from(child, parent.council.head.seats[seat_id].number + 1)
    )
    assert parent.epoch() is not None
    return child, people, seat_id


def build_operation(
    node: Node,
    who: bytes,
    council: bytes,
    kind: str,
    body: dict[str, object],
    *parts: bytes,
    needs: tuple[bytes, ...] = (),
) -> bytes:
    """Return an encoded operation that builds on everything that a node holds, without submitting it.

    who: the seed that signs it.
    kind, body: its contents.
    parts: its attachments.
    """
    draft = node.service.get_heads(council, needs)
    contents = tuple(Content(b"", part) for part in parts)
    operation = Draft(
        council, derive_public_key(who), draft.depth, draft.deps, node.service.clock(), kind, body, contents
    )
    return operation.signed(who).encode()


def list_instructed_seats(ballot: Ballot) -> set[bytes]:
    """Return the member councils that have decided how they vote in this ballot, as the ids of their seats."""
    return {seat for seat, one in ballot.obedience().items() if one.point.instruction is not None}


@pytest.mark.long
async def test_lying_commune_is_reported_and_votes_once(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    parent, time = found_parent(), AdjustableClock()
    parent.clock = read_clock() - 3_600_000
    (mill, people, mill_seat), (weir, liars, weir_seat) = (
        found_member_commune(parent, "mill"),
        found_member_commune(parent, "weir"),
    )
    id, node = parent.council.id, seed("node", "weir 0")
    with trio.fail_after(2 * GUARD):
        async with (
            run_node_of(tmp_path, Teller("valley 0"), clock=time) as hall,
            run_node_of(tmp_path, Teller("mill 0"), clock=time) as below,
        ):
            await submit(hall, all_envelopes(parent))
            await submit(below, [*all_envelopes(parent), *all_envelopes(mill)])
            await connect_pairs((below, hall))
            terms = {"epoch": council_at(hall, id).head.digest, "question": QUESTION, "deadline": time() + SPAN}
            ballot = await write_operation(
                hall, VALLEY[0], id, "ballot.open", {"title": 0, **terms}, texts=("A bridge?",)
            )
            yes, no = (
                {"kind": "instruct", "parent": id, "ballot": ballot, "split": [[1, 1, word]]} for word in ("yes", "no")
            )
            forged = forge_epoch(mill, [yes]).data
            both = [made_up(weir, yes), made_up(weir, no)]

            def build_carry(seat: bytes, *epochs: tuple[bytes, bytes, bytes | None]) -> bytes:
                return build_operation(hall, node, id, "seat.carry", {"seat": seat, "epochs": 0}, pack_epochs(epochs))

            cast = {"ballot": ballot, "revision": 0, "choice": "yes"}
            lies = [
                build_carry(mill_seat, (forged, pack_seals(forged, weir.teller), None)),
                build_carry(mill_seat, epochs_from(mill)[0]),
                build_carry(weir_seat, made_up(weir, roll=encode_claimed_roll(-1_000_000))),
                *(build_carry(weir_seat, one) for one in both),
                build_operation(hall, liars[0].device_seed(5), id, "ballot.cast", cast, needs=(ballot,)),
                build_operation(hall, node, id, "merge", {}),
            ]
            answers = await send_envelopes("weir 0", id, lies, hall)
            assert answers == ["taken"] * len(lies)
            # The mill decides, and every node receives both decisions.
            motion = await write_operation(below, people[0], mill.council.id, "motion.move", {"effect": no})
            for person in people[1:]:
                await write_operation(below, person, mill.council.id, "motion.assent", {"motion": motion}, (motion,))
            ballot_box = council_at(hall, id).ballot_box
            await settled(hall, lambda: list_instructed_seats(ballot_box.ballots[ballot]) == {mill_seat, weir_seat})
            time.ahead = SPAN + 1000
            await write_operation(hall, VALLEY[1], id, "member.absent", {})
            await settled(hall, lambda: bool(ballot_box.ballots[ballot].certificates))
            closed = ballot_box.ballots[ballot]
            counted = closed.counted(closed.instances[0], next(iter(closed.instances[0].values)))
            # The weir signed two conflicting answers; everyone counts the one that was applied first.
            applied = council_at(hall, id).head.seats[weir_seat].instructions[id, ballot]
            assert {cast.voter: cast.choice for cast in counted} == {mill_seat: "no", weir_seat: applied.split[0][1]}
            await wait_until_in_sync(id, hall, below)
            seats = {one.seat: one for one in build_seats(hall.service, council_at(hall, id)).seats}
    honest, liar = (seats[format_operation_id(one)] for one in (mill_seat, weir_seat))
    assert sorted(one.rule for one in honest.refused) == ["seat-signatures", "seat-stale"]
    assert (honest.rivals, liar.people, len(liar.rivals)) == ([], 3, 1)
    show_seat(liar)
    printed = capsys.readouterr().out
    assert "WARNING: the counting computer there has signed 2 contradictory decisions" in printed
    assert "the roll has an impossible number of people" in printed


def forge_delegate_epoch(parent: World, seat_id: bytes) -> bytes:
    """Return an encoded false epoch of `parent`, signed by its own teller, that gives a seat another delegate."""
    head = parent.council.head
    eve = Person("Eve").device()
    member = head.members[Membership(seat_id)]
    members = {**head.members, member.membership: replace(member, devices=frozenset({eve}))}
    record = forge_epoch(parent, [{"kind": "return", "membership": seat_id}], replace(head, members=members))
    signature = sign_epoch(parent.teller.seed, record.digest)
    return build_epoch_operation(parent.council, record, [(parent.teller.key, signature)], parent.teller.seed).encode()


@pytest.mark.long
async def test_communes_ignore_a_lying_parent_and_continue(tmp_path: Path) -> None:
    parent = found_parent()
    parent.clock = read_clock() - 3_600_000
    mill, people, seat_id = found_member_commune(parent, "mill")
    id, ben = parent.council.id, VALLEY[1]
    with trio.fail_after(2 * GUARD):
        async with run_node_of(tmp_path, Teller("mill 0")) as below, run_node_of(tmp_path, ben) as member:
            await submit(below, [*all_envelopes(parent), *all_envelopes(mill)])
            await submit(member, all_envelopes(parent))
            before = council_at(below, id).digest()
            assert (
                await send_envelopes("valley 0", id, [forge_delegate_epoch(parent, seat_id)], below, member)
                == ["taken"] * 2
            )
            for honest in (below, member):
                shown = build_council_answer(honest.service, council_at(honest, id), frozenset(), None, {}, digest=True)
                assert "its tellers signed an epoch" in (shown.baseless or "")
                assert shown.state_digest == before.hex()
            # The parent's own members continue, and the commune's decisions remain its own.
            await connect_pairs((below, member))
            await write_operation(
                member, ben, id, "proposal.open", {"title": 0, "text": 1}, texts=("Another teller", "Now.")
            )
            await write_operation(below, people[0], mill.council.id, "member.absent", {})
            await settled(below, lambda: council_at(below, mill.council.id).head.number > mill.council.head.number)
            await wait_until_in_sync(id, below, member)
