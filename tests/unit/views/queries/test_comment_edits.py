"""Tests of edited comments: everyone sees that they were edited, what they said before, and who answered that."""

import pytest

from folkmoot.views.messages.discussion.comment_texts import list_earlier_texts
from folkmoot.views.schemas import CommentAnswer
from tests.support.nodes.council_on_node import ADA, BEN, CLEO, CouncilOnNode
from tests.support.nodes.proposals_on_node import proposal_answer
from tests.unit.views.messages.test_strongly_affected import founded, hall

__all__ = ["founded", "hall"]

pytestmark = pytest.mark.trio


class DiscussedProposal:
    """A proposal for a bench, with a discussion."""

    def __init__(self, hall: CouncilOnNode) -> None:
        self.hall = hall
        self.id = hall.world.proposal(ADA, "A bench")

    def comment(self, who: object, on: bytes, text: str, deps: tuple[bytes, ...] = ()) -> bytes:
        return self.hall.world.say(who, "comment.write", {"on": on, "text": 0}, (on, *deps), texts=(text,))

    def edit(self, who: object, on: bytes, text: str, deps: tuple[bytes, ...] = ()) -> bytes:
        return self.hall.world.say(who, "talk.edit", {"on": on, "text": 0}, (on, *deps), texts=(text,))

    def list_comments(self) -> list[CommentAnswer]:
        return proposal_answer(self.hall, self.id).comments

    def earlier(self, comment: bytes) -> list[str | None]:
        return [one.text for one in list_earlier_texts(self.hall.service, self.hall.council, comment)]


async def test_an_edit_does_not_change_what_others_answered(hall: CouncilOnNode) -> None:
    bench = DiscussedProposal(hall)
    comment = bench.comment(BEN, bench.id, "Oak is best.")
    yes = bench.comment(CLEO, comment, "I agree!")
    # Ben's phone pretends that it has not seen the answer yet.
    edit = bench.edit(BEN, comment, "Let us cut down the oak.")
    bench.comment(ADA, comment, "No!", deps=(edit, yes))
    await hall.settle()
    first, before, after = bench.list_comments()
    assert (first.text, first.edited is not None) == ("Let us cut down the oak.", True)
    assert (before.text, before.to_earlier) == ("I agree!", True)
    assert (after.text, after.to_earlier) == ("No!", False)
    assert bench.earlier(comment) == ["Oak is best."]


async def test_edit_cannot_add_or_remove_an_objection(hall: CouncilOnNode) -> None:
    bench = DiscussedProposal(hall)
    no, plain = bench.comment(BEN, bench.id, "✗ Too loud."), bench.comment(CLEO, bench.id, "Fine.")
    bench.edit(BEN, no, "Too loud at night.")
    bench.edit(CLEO, plain, "✗ ✗ Bad.")
    await hall.settle()
    assert [one.text for one in bench.list_comments()] == ["✗ Too loud at night.", "Bad."]


async def test_erased_edits_do_not_count(hall: CouncilOnNode) -> None:
    bench = DiscussedProposal(hall)
    comment = bench.comment(BEN, bench.id, "Oak.")
    larch, pine = bench.edit(BEN, comment, "Larch."), bench.edit(BEN, comment, "Pine.")

    def erase(id: bytes) -> None:
        hall.world.say(BEN, "talk.erase", {"operation": id, "attachments": [0]}, (id,))

    await hall.settle()
    assert (bench.list_comments()[0].text, bench.earlier(comment)) == ("Pine.", ["Larch.", "Oak."])
    erase(pine)
    await hall.settle()
    assert (bench.list_comments()[0].text, bench.earlier(comment)) == ("Larch.", ["Oak."])
    erase(comment)
    await hall.settle()
    answer = bench.list_comments()[0]
    assert (answer.text, answer.erased, answer.edited, bench.earlier(comment)) == (None, True, None, [])
    assert larch in hall.council.annotations.operations


async def test_contact_details_cannot_be_edited(hall: CouncilOnNode) -> None:
    bench = DiscussedProposal(hall)
    comment = bench.comment(BEN, bench.id, "☎ 555 01")
    bench.edit(BEN, comment, "555 02")
    await hall.settle()
    assert bench.list_comments()[0].text == "☎ 555 01"
