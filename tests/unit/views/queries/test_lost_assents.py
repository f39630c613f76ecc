"""Tests of version 3 of the council's rules, under which agreement to a motion can expire.

A motion that had enough may then need one more: members are asked again.
"""

import pytest

from folkmoot.views.messages.json_data import effect_data
from folkmoot.views.messages.motions.motion_status import describe_motion_status
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries import councils
from folkmoot.views.queries.discussion.proposals import list_proposals
from folkmoot.views.queries.motions.assent_operations import build_assent_plan
from folkmoot.views.queries.motions.committees import build_coming_state, list_committees
from folkmoot.views.queries.motions.motions import build_motion_answer as shown
from folkmoot.views.queries.motions.related_items import list_related_items
from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person
from tests.support.nodes.council_on_node import ADA, BEN, CLEO, CouncilOnNode
from tests.support.nodes.proposals_on_node import hall, membership
from tests.vectors.council_histories import charter_change, decide

__all__ = ["hall"]

pytestmark = pytest.mark.trio


async def upgrade_rules(hall: CouncilOnNode) -> None:
    decide(hall.world, [ADA, BEN, CLEO], charter_change(hall.world, rules=["folkmoot/3"]))
    await hall.settle()


def motion_status(hall: CouncilOnNode, motion: bytes, who: Person) -> str:
    council = hall.council
    answer = shown(hall.service, council, PeopleNames(hall.service, council), council.motions[motion])
    return describe_motion_status(
        answer, Reader(now=hall.clock[0], me=format_operation_id(membership(hall, who)))
    ).words


def pending_ids(hall: CouncilOnNode, who: Person) -> list[str]:
    return [turn.id for turn in list_inbox_items(hall.service, hall.council, membership(hall, who))]


async def test_only_earlier_supporters_are_asked_again_after_another_decision(hall: CouncilOnNode) -> None:
    await upgrade_rules(hall)
    office = {"kind": "office", "office": "Cashier"}
    bens = hall.world.move(ADA, {**office, "members": [membership(hall, BEN)]})
    decide(hall.world, [CLEO, BEN], {**office, "members": [membership(hall, CLEO)]})
    await hall.settle()
    assert (
        motion_status(hall, bens, ADA) == "You agreed before we decided otherwise. If you still want this, agree again."
    )
    assert (pending_ids(hall, ADA), pending_ids(hall, BEN)) == ([format_operation_id(bens)], [])
    assert build_assent_plan(hall.service, hall.council, bens, membership(hall, ADA)).assent == [
        format_operation_id(bens)
    ]


async def test_a_motion_by_a_departed_member_is_not_asked_about(hall: CouncilOnNode) -> None:
    await upgrade_rules(hall)
    motion = hall.world.move(CLEO, {"kind": "office", "office": "Cashier", "members": [membership(hall, BEN)]})
    await hall.settle()
    assert pending_ids(hall, ADA) == [format_operation_id(motion)]
    decide(hall.world, [ADA, BEN], {"kind": "remove", "membership": membership(hall, CLEO)})
    await hall.settle()
    assert pending_ids(hall, ADA) == []
    chosen = decide(
        hall.world, [ADA, BEN], {"kind": "office", "office": "Gardener", "members": [membership(hall, BEN)]}
    )
    decide(hall.world, [ADA, BEN], {"kind": "office", "office": "Gardener", "members": []})
    await hall.settle()
    assert motion_status(hall, chosen, ADA) == "What was decided here no longer applies: no one has that task now."


async def test_supporters_are_told_that_one_more_assent_is_needed(hall: CouncilOnNode) -> None:
    await upgrade_rules(hall)
    motion = hall.world.move(ADA, {"kind": "office", "office": "Cashier", "members": [membership(hall, BEN)]})
    for person in (BEN, CLEO):
        hall.world.say(person, "member.absent", {})
    await hall.settle()
    assert "One more yes decides it" in motion_status(hall, motion, ADA)
    assert pending_ids(hall, ADA) == [format_operation_id(motion)]
    assert build_assent_plan(hall.service, hall.council, motion, membership(hall, ADA)).assent == [
        format_operation_id(motion)
    ]
    hall.world.assent(ADA, motion)
    await hall.settle()
    assert hall.council.head.offices["Cashier"] == (membership(hall, BEN),)


async def test_supporters_who_voted_against_it_since_are_reminded_of_that(hall: CouncilOnNode) -> None:
    await upgrade_rules(hall)
    effect = {"kind": "office", "office": "Cashier", "members": [membership(hall, BEN)]}
    motion = hall.world.move(ADA, effect)
    deadline = hall.clock[0] + 600_000
    body = {"epoch": hall.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0, "effect": effect}
    ballot = hall.world.say(BEN, "ballot.open", {**body, "deadline": deadline}, texts=("Shall he?",))
    hall.world.say(ADA, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "no"}, (ballot,))
    await hall.settle()
    assert "voted against it since" in motion_status(hall, motion, ADA)
    assert motion_status(hall, motion, BEN).startswith("No one agrees any more.")
    assert [id for who in (ADA, BEN, CLEO) for id in pending_ids(hall, who) if id == format_operation_id(motion)] == []


async def test_voters_are_not_asked_the_same_question_again(hall: CouncilOnNode) -> None:
    await upgrade_rules(hall)
    world = hall.world
    request, text = world.request(world.invite(ADA), Person("Gil")), world.proposal(BEN)
    effects = {
        request: {"kind": "admit", "request": request},
        text: {"kind": "adopt", "proposal": text, "version": text},
        ADA.key: {"kind": "office", "office": "Cashier", "members": [membership(hall, BEN)]},
    }
    for about, effect in effects.items():
        needs = () if about == ADA.key else (about,)
        world.move(ADA, effect, needs)
        terms = {"epoch": hall.council.head.digest, "question": {"rule": "majority-absolute/1"}, "effect": effect}
        body = {"title": 0, "deadline": hall.clock[0] + 600_000, **terms}
        ballot = world.say(ADA, "ballot.open", body, needs, texts=("Shall we?",))
        await hall.settle()
        world.say(CLEO, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "no"}, (ballot,))
    await hall.end(ballot)
    assert pending_ids(hall, CLEO) == []
    assert len(pending_ids(hall, BEN)) == 3  # he wrote the text himself, and his yes would decide it


async def test_two_texts_adopted_while_the_teller_is_offline_apply_in_order(hall: CouncilOnNode) -> None:
    await upgrade_rules(hall)
    world, hall.awake = hall.world, []
    first = world.proposal(BEN)
    decide(world, [ADA, BEN], {"kind": "adopt", "proposal": first, "version": first}, (first,))
    body = {"proposal": first, "replaces": first, "text": 0}
    second = world.say(CLEO, "proposal.amend", body, (first,), texts=("Two stoves.",))
    world.say(BEN, "proposal.withdraw", {"proposal": first}, (first,))  # too late
    await hall.give()
    line = next(one for one in list_proposals(hall.service, hall.council) if one.proposal == format_operation_id(first))
    assert line.standing is not None
    assert (line.state, line.standing.final) == ("open", True)
    effect = build_assent_plan(hall.service, hall.council, second, membership(hall, ADA)).effect
    assert effect is not None
    assert effect["replaces"] == first.hex()
    decide(world, [ADA, BEN], {"kind": "adopt", "proposal": first, "version": second, "replaces": first}, (second,))
    hall.awake = [world.teller]
    await hall.settle()
    assert hall.council.head.adopted[first].version == second


async def test_a_change_while_the_teller_is_offline_builds_on_the_last_decision(hall: CouncilOnNode) -> None:
    """Decisions take no effect while the teller is offline, but members can already make the next motion."""
    await upgrade_rules(hall)
    world, hall.awake = hall.world, []
    ben = membership(hall, BEN)
    for effect in (
        {"kind": "office", "office": "Cashier", "members": [ben]},
        {"kind": "form", "committee": "Roads", "remit": "up to 100", "members": [ben]},
    ):
        decide(world, [ADA, BEN, CLEO], effect)
    world.say(CLEO, "member.absent", {})
    world.say(BEN, "member.absent", {})
    world.say(BEN, "member.return", {})
    await hall.give()
    office, _ = hall.council.pending().motions
    assert (
        build_assent_plan(hall.service, hall.council, office, membership(hall, ADA)).given == []
    )  # it is too late to withdraw an assent
    coming = build_coming_state(hall.service, hall.council)
    assert [(one.office, len(one.members)) for one in coming.offices] == [("Cashier", 1)]
    assert coming.away == [format_operation_id(membership(hall, CLEO))]
    assert [(one.committee, one.remit) for one in coming.committees] == [("Roads", "up to 100")]
    assert councils.list_offices(hall.service, hall.council) == list_committees(hall.service, hall.council) == []
    dismissal = effect_data({"kind": "office", "office": "Cashier", "members": []})
    (related,) = list_related_items(
        hall.service, hall.council, PeopleNames(hall.service, hall.council), dismissal, by_vote=False
    )
    assert related.words.startswith("We have just decided this: give the role 'Cashier' to ")


async def test_two_charter_changes_while_the_teller_is_offline_both_apply(hall: CouncilOnNode) -> None:
    """The teller is offline. A second change of the rules builds on the one that was just decided."""
    await upgrade_rules(hall)
    world, hall.awake = hall.world, []
    people = [ADA, BEN, CLEO]
    decide(world, people, charter_change(world, purpose="to mend the roof"))
    await hall.give()
    answer = councils.build_charter_answer(hall.service, hall.council)
    assert answer.coming is not None
    assert answer.charter["purpose"] != answer.coming["purpose"] == "to mend the roof"
    old = parse_charter(answer.coming)
    effect = {"kind": "charter", "charter": {**old.data(), "name": "Roof"}, "replaces": old.digest()}
    motion = world.move(ADA, effect)
    await hall.give()
    (turn,) = list_inbox_items(hall.service, hall.council, membership(hall, BEN))
    assert (turn.id, turn.words.startswith("change our rules: Our name")) == (format_operation_id(motion), True)
    for person in people[1:]:
        world.assent(person, motion)
    hall.awake = [world.teller]
    await hall.settle()
    assert (hall.council.charter.name, hall.council.charter.purpose) == ("Roof", "to mend the roof")
    assert councils.build_charter_answer(hall.service, hall.council).coming is None
