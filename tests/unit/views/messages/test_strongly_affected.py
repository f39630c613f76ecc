"""Tests of texts about strongly affected members: what others read before they vote, and what the result says."""

import pytest

from folkmoot.views.messages.ballots.strongly_affected import describe_affected, describe_affected_votes
from folkmoot.views.messages.overview import describe_pending_item
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person
from tests.support.nodes.council_on_node import ADA, BEN, CLEO, HOUR, CouncilOnNode
from tests.support.nodes.proposals_on_node import hall as founded
from tests.support.nodes.proposals_on_node import membership, proposal_answer

__all__ = ["founded"]

pytestmark = pytest.mark.trio


@pytest.fixture
def hall(founded: CouncilOnNode) -> CouncilOnNode:
    for who in (ADA, BEN, CLEO):
        founded.service.set_petname(who.key, who.name)
    return founded


def mark_strongly_affected(hall: CouncilOnNode, who: Person, on: bytes, words: str = "", touched: bool = True) -> bytes:
    body = {"on": on, "touched": touched, **({"text": 0} if words else {})}
    return hall.world.say(who, "talk.touch", body, (on,), texts=(words,) if words else ())


def pending_texts(hall: CouncilOnNode, who: Person) -> list[str]:
    reader = Reader(hall.clock[0])
    return [
        describe_pending_item(one, reader).words
        for one in list_inbox_items(hall.service, hall.council, membership(hall, who))
        if one.kind == "touched"
    ]


async def test_affected_members_are_shown_with_the_proposal_and_its_ballot(hall: CouncilOnNode) -> None:
    bins = hall.world.proposal(BEN, "Bins")
    first = mark_strongly_affected(hall, CLEO, bins, "Below my window. Behind the shed is fine.")
    await hall.settle()
    reader = Reader(hall.clock[0], format_operation_id(membership(hall, CLEO)))
    (annotation,) = proposal_answer(hall, bins).touched
    assert (annotation.text, annotation.earlier) == ("Below my window. Behind the shed is fine.", False)
    assert describe_affected([annotation], reader) == "This strongly affects you."
    assert describe_affected([annotation], Reader(hall.clock[0])) == "This strongly affects Cleo."
    assert describe_affected([], reader) == ""

    body = {"proposal": bins, "replaces": bins, "text": 0}
    shed = hall.world.say(BEN, "proposal.amend", body, (bins,), texts=("Behind the shed.",))
    await hall.settle()
    assert proposal_answer(hall, bins).touched[0].earlier, "it was said of the text before"
    ballot = await hall.open(pins=[shed])
    mark_strongly_affected(hall, ADA, ballot)
    await hall.settle()
    answer = hall.shown(ballot)
    assert answer.asks_touch
    assert [(note.member.name, note.earlier) for note in answer.touched] == [("Cleo", True), ("Ada", False)]
    assert describe_affected(answer.touched, reader) == "This strongly affects you. This strongly affects Ada."
    hall.world.say(CLEO, "talk.erase", {"operation": first, "attachments": [0]}, (first,))
    await hall.settle()
    assert [note.text for note in hall.shown(ballot).touched] == [None, None]


async def test_earlier_voters_are_asked_to_look_again(hall: CouncilOnNode) -> None:
    ballot = await hall.open()
    vote = hall.cast(ADA, ballot, "yes")
    mark_strongly_affected(hall, CLEO, ballot)
    hall.cast(BEN, ballot, "no")
    hall.cast(CLEO, ballot, "no")
    await hall.settle()
    assert pending_texts(hall, ADA) == ["Since you voted, Cleo has said that this strongly affects them."]
    assert pending_texts(hall, BEN) == pending_texts(hall, CLEO) == []
    unheard = {one.voter.name: [who.name for who in one.unheard] for one in hall.shown(ballot).votes}
    assert unheard == {"Ada": ["Cleo"], "Ben": [], "Cleo": []}
    hall.cast(ADA, ballot, "yes", revision=1, replaces=vote)
    await hall.settle()
    assert pending_texts(hall, ADA) == []


async def test_result_says_how_affected_members_voted(hall: CouncilOnNode) -> None:
    quiet, ballot = await hall.open(), await hall.open()
    options = await hall.open(question={"rule": "approval/1", "options": ["Oak", "Larch"]})
    for who in (ADA, BEN):
        hall.cast(who, quiet, "yes")
    for one in (ballot, options):
        for who in (ADA, BEN, CLEO):
            mark_strongly_affected(hall, who, one)
    hall.cast(ADA, ballot, "yes")
    hall.cast(BEN, ballot, "no")
    hall.cast(ADA, options, [0])
    await hall.settle()
    assert describe_affected_votes(hall.shown(ballot), Reader(0)) == "", "not before the end"
    for one in (quiet, ballot, options):
        await hall.end(one)
    assert [describe_affected_votes(hall.shown(one), Reader(0)) for one in (quiet, ballot, options)] == [
        "",
        "Of those strongly affected, Ada voted yes; Ben voted no; Cleo did not vote.",
        "This strongly affected Ada, Ben and Cleo.",
    ]
    hall.cast(CLEO, ballot, "no")
    await hall.settle()
    assert describe_affected_votes(hall.shown(ballot), Reader(0)).endswith("Cleo voted, but that was not counted.")


async def test_strong_effects_are_not_asked_about_in_votes_on_people(hall: CouncilOnNode) -> None:
    ben = membership(hall, BEN)
    effect = {"kind": "office", "office": "cook", "members": [ben]}
    ballot = await hall.open(effect=effect, deadline=hall.clock[0] + HOUR)
    mark_strongly_affected(hall, CLEO, ballot)
    await hall.settle()
    answer = hall.shown(ballot)
    assert (answer.asks_touch, answer.touched) == (False, [])
