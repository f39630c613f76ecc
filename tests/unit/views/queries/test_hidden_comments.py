"""Tests of proposals as the API shows them: comments are hidden with public reasons, never silently.

Summaries and file names are shown with the proposal.
"""

import pytest

from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.schemas import CommentAnswer
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person
from tests.support.nodes.council_on_node import ADA, BEN, CLEO, CouncilOnNode
from tests.support.nodes.proposals_on_node import membership, proposal_answer
from tests.unit.views.messages.test_strongly_affected import founded, hall

__all__ = ["founded", "hall"]

pytestmark = pytest.mark.trio


def list_appeals(hall: CouncilOnNode, who: Person) -> list[str]:
    items = list_inbox_items(hall.service, hall.council, membership(hall, who))
    return [one.id for one in items if one.kind == "folded"]


async def test_appeal_against_hiding_asks_each_other_member_once(hall: CouncilOnNode) -> None:
    bench = hall.world.proposal(ADA, "A bench")
    rude = hall.world.say(BEN, "comment.write", {"on": bench, "text": 0}, (bench,), texts=("Nonsense.",))

    def hide(who: Person, hidden: bool) -> None:
        body = {"on": rude, "hidden": hidden, **({"reason": 0} if hidden else {})}
        hall.world.say(who, "talk.hide", body, (rude,), texts=("Rude.",) if hidden else ())

    def comment() -> CommentAnswer:
        return proposal_answer(hall, bench).comments[0]

    await hall.settle()
    assert comment().folding is None
    hide(ADA, True)
    await hall.settle()
    folding = comment().folding
    assert folding is not None
    assert (folding.folded, folding.appeal) == (True, False)
    assert [(one.member.name, one.reason) for one in folding.words] == [("Ada", "Rude.")]
    assert comment().text == "Nonsense.", "whoever opens it reads it"
    assert list_appeals(hall, CLEO) == []
    hide(BEN, False)
    await hall.settle()
    assert list_appeals(hall, ADA) == list_appeals(hall, CLEO) == [format_operation_id(rude)]
    assert list_appeals(hall, BEN) == []
    hide(ADA, True)
    await hall.settle()
    assert (list_appeals(hall, ADA), list_appeals(hall, CLEO)) == ([], [format_operation_id(rude)])
    hide(CLEO, False)
    await hall.settle()
    folding = comment().folding
    assert folding is not None
    assert (folding.folded, folding.appeal, list_appeals(hall, ADA)) == (False, True, [])


async def test_files_keep_their_names_and_summaries_are_shown_below(hall: CouncilOnNode) -> None:
    body = {"title": 0, "text": 1, "files": [2, 3]}
    bench = hall.world.say(ADA, "proposal.open", body, texts=("A bench", "Oak.", "a", "b"))
    hall.world.say(ADA, "talk.names", {"on": bench, "names": 0}, (bench,), texts=("plan.pdf",))
    hall.world.say(BEN, "talk.summary", {"on": bench, "text": 0}, (bench,), texts=("For: rest.",))
    await hall.settle()
    answer = proposal_answer(hall, bench)
    assert [one.name for one in answer.versions[0].files] == ["plan.pdf", None]
    assert [(one.author.name, one.text) for one in answer.summaries] == [("Ben", "For: rest.")]
