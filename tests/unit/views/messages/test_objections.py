"""Tests of objections to a text: objectors are asked again only if the text changes."""

import pytest

from folkmoot.views.messages.motions.objections import list_objections, parse_objection
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.news import list_news
from tests.support.councils.small_councils import Person
from tests.support.nodes.council_on_node import ADA, BEN, CLEO, CouncilOnNode
from tests.support.nodes.proposals_on_node import hall, membership, move_adoption

__all__ = ["hall"]

pytestmark = pytest.mark.trio


def write_comment(hall: CouncilOnNode, who: Person, on: bytes, words: str) -> bytes:
    return hall.world.say(who, "comment.write", {"on": on, "text": 0}, (on,), texts=(words,))


def amend_proposal(hall: CouncilOnNode, who: Person, proposal: bytes, version: bytes, text: str) -> bytes:
    body = {"proposal": proposal, "replaces": version, "text": 0}
    return hall.world.say(who, "proposal.amend", body, (proposal, version), texts=(text,))


def list_inbox_kinds(hall: CouncilOnNode, who: Person) -> list[str]:
    return [one.kind for one in list_inbox_items(hall.service, hall.council, membership(hall, who))]


async def test_objection_is_recognized_by_its_leading_cross() -> None:
    assert parse_objection(" ✗ Too near the road. ") == "Too near the road."
    assert parse_objection("✗") == ""
    assert parse_objection("Not ✗") is None
    assert parse_objection(None) is None


async def test_an_objector_is_asked_again_when_the_text_changes(hall: CouncilOnNode) -> None:
    bench = hall.world.proposal(BEN, "A bench")
    move_adoption(hall, CLEO, bench)
    second = amend_proposal(hall, BEN, bench, bench, "A bench by the road.")
    await hall.settle()
    assert list_inbox_kinds(hall, CLEO) == ["changed"]
    write_comment(hall, CLEO, second, "How near?")
    await hall.settle()
    assert list_inbox_kinds(hall, CLEO) == ["changed"]
    objection = write_comment(hall, CLEO, second, "✗ Too near.")
    await hall.settle()
    assert list_inbox_kinds(hall, CLEO) == []
    assert list_objections(hall.service, hall.council, [second]) == {membership(hall, CLEO): objection}
    amend_proposal(hall, BEN, bench, second, "A bench in the yard.")
    await hall.settle()
    assert list_inbox_kinds(hall, CLEO) == ["changed"]


async def test_an_objector_is_asked_about_the_new_text_until_they_answer(hall: CouncilOnNode) -> None:
    bench = hall.world.proposal(BEN, "A bench")
    move_adoption(hall, BEN, bench)
    write_comment(hall, CLEO, bench, "✗ Too near the road.")
    await hall.settle()
    assert list_inbox_kinds(hall, CLEO) == []
    second = amend_proposal(hall, BEN, bench, bench, "A bench in the yard.")
    move_adoption(hall, BEN, bench, second)
    await hall.settle()
    later = hall.council.discussion.proposals[bench].versions[second].time
    assert [one.kind for one in list_inbox_items(hall.service, hall.council, membership(hall, CLEO), later)] == [
        "changed"
    ]
    write_comment(hall, CLEO, second, "✗")
    await hall.settle()
    assert list_inbox_kinds(hall, CLEO) == []


async def test_objector_is_not_asked_again_about_a_request_or_motion(hall: CouncilOnNode) -> None:
    request = hall.world.request(hall.world.invite(ADA), Person("Hana"))
    office = hall.world.move(ADA, {"kind": "office", "office": "keys", "members": [membership(hall, ADA)]})
    await hall.settle()
    assert list_inbox_kinds(hall, BEN) == ["join", "motion"]
    write_comment(hall, BEN, request, "✗")
    write_comment(hall, BEN, office, "✗ She has lost them twice.")
    await hall.settle()
    assert list_inbox_kinds(hall, BEN) == []
    assert list_inbox_kinds(hall, CLEO) == ["join", "motion"]


async def test_note_on_a_paper_vote_is_not_reported_as_a_reply(hall: CouncilOnNode) -> None:
    ballot = await hall.open()
    cast = hall.cast(BEN, ballot, "yes")
    write_comment(hall, CLEO, cast, "On paper, with Cleo")
    await hall.settle()
    assert list_news(hall.service, hall.council, membership(hall, BEN), 0)[-1].kind != "answered"
    write_comment(hall, CLEO, cast, "Well done!")
    await hall.settle()
    assert "answered" in [one.kind for one in list_news(hall.service, hall.council, membership(hall, BEN), 0)]
