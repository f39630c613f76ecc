"""The law that phones accept the words in which an honest server asks for a decision.

This covers the comparisons that need no browser: motions' headings and small print, and the options of ballots.
"""

from collections.abc import Iterator
from typing import Any

from node.api.messages.charter_diff import find_charter_data
from node.api.messages.motion_details import format_motion_question
from node.api.messages.people import PeopleNames
from node.api.messages.shown_question import build_shown_question
from node.api.messages.signed_terms import list_terms
from node.api.queries.motions import build_motion_answer
from node.councils.visitor_view import VisitorView
from protocol.codec import encode
from protocol.council.council import Council
from protocol.council.operations.kinds import Move

__all__ = ["list_questions"]


def list_questions(view: VisitorView, council: Council) -> Iterator[dict[str, Any]]:
    """Yield the words of each open motion and ballot, for `listRefusedWords` in `phone_copies.mjs`."""
    names = PeopleNames(view, council)
    for id, motion in council.motions.items():
        if (
            isinstance(motion.body, Move)
            and (answer := build_motion_answer(view, council, names, motion)).state == "open"
        ):
            effect = view.find_envelope(council.id, id).operation.body["effect"]
            replaced = find_charter_data(council, effect["replaces"]) if effect["kind"] == "charter" else None
            yield {
                "id": id.hex(),
                "heading": format_motion_question(council, names, motion.body.effect, view.language) or answer.words,
                "terms": list_terms(council, names, effect, in_full=True),
                "charter": replaced and encode(replaced).hex(),
            }
    for ballot in council.box.ballots.values():
        if not ballot.final and not ballot.endorsing:
            yield {"id": ballot.id.hex(), "options": list(build_shown_question(names, ballot).options)}
