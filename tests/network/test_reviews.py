"""Tests on real nodes: a coalition, another council, reviews a federation's texts.

Its questions must be answered before a text is in force.
"""

from pathlib import Path

import pytest
import trio

from folkmoot.runtime.run import read_clock
from folkmoot.testing import settled
from folkmoot.views.queries.federation.reviews import find_review
from folkmoot_protocol.council.federation.reviews import list_open_questions
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.light_client.reviews import compute_question_id
from tests.support.federations.endorsing_federations import MORE_THAN_HALF, TieredWorld, found_commune
from tests.support.federations.federations import VALLEY, found_parent
from tests.support.harness.clocks import HASTE, Clock

from .councils import GUARD, council_at
from .federations import decide, decide_answer, list_answered_seats, open_endorsement, run_federation_nodes

pytestmark = pytest.mark.trio


def build_valley() -> TieredWorld:
    """Return a federation with two communes and a coalition that reviews its texts.

    All of its operations are an hour old.
    """
    below = [found_commune("mill"), found_commune("barn"), found_commune("civic")]
    check = {"council": format_operation_id(below[2].id), "stay": 0, "questions": 1}
    parent = found_parent(endorsement=MORE_THAN_HALF, check=check)
    for world in (parent, *(child.world for child in below)):
        world.clock = read_clock() - 3_600_000
    return TieredWorld(parent, VALLEY, below)


@pytest.mark.long
async def test_reviewed_text_waits_until_its_questions_are_answered(tmp_path: Path, clock: Clock) -> None:
    above = build_valley()
    proposal, version = above.adopt()
    with trio.fail_after(HASTE * GUARD):
        async with run_federation_nodes(tmp_path, above) as (hall, nodes), trio.open_nursery() as nursery:
            council = council_at(hall, above.id)
            question = {"kind": "ask", "parent": above.id, "subject": version, "text": "Who pays?"}
            await decide(nodes[2], above.below[2], question)
            await settled(hall, lambda: list_open_questions(council.head, version) == ("Who pays?",))
            ballot = await open_endorsement(hall, above, version)
            for index in range(2):
                nursery.start_soon(decide_answer, nodes[index], above.below[index], above, ballot, "yes")
            await settled(hall, lambda: len(list_answered_seats(council, ballot)) == 2)
            with clock.hurrying():
                await settled(hall, lambda: council.head.referred[proposal].endorsed)
            assert council.head.in_force(proposal) is None
            question_id = compute_question_id(version, "Who pays?")
            await decide(
                hall, above, {"kind": "answer", "subject": version, "question": question_id, "text": "All of us."}
            )
            await settled(hall, lambda: proposal not in council.head.referred)
            # The coalition reads the text, and the answer to its question.
            coalition_view = council_at(nodes[2], above.id)
            await settled(nodes[2], lambda: coalition_view.head.number == council.head.number)
            review = find_review(nodes[2].service, coalition_view, version)
            assert review is not None
            assert [(one.text, one.answer) for one in review.questions] == [("Who pays?", "All of us.")]
            assert review.state == "in force"
