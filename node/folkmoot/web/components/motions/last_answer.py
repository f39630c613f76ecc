"""The reader's line on the page of a motion, a proposal or a federation's question."""

from typing import NamedTuple

from folkmoot.views.queries.motions.assent_fate import find_item_fate
from folkmoot.views.queries.motions.assent_lines import describe_assent_fate
from folkmoot.web.visits import Visit


class AnswerLine(NamedTuple):
    """What has become of the reader's last answer.

    is_shown: whether it says something that the rest of the page does not.
    agrees: whether an assent of hers counts towards an open motion.
    """

    fate: str
    words: str
    is_shown: bool
    is_asked: bool
    agrees: bool


def build_answer_line(visit: Visit, id: bytes) -> AnswerLine | None:
    """Return the line about the item `id` (see `find_item_fate`), or None if the reader has not answered it."""
    if (found := find_item_fate(visit.service, visit.council, id, visit.me)) is None:
        return None
    words = describe_assent_fate(visit.service, visit.council, found, visit.names.language)
    is_shown = found.is_noted or found.fate in ("late", "instructed")
    return AnswerLine(found.fate, words, is_shown, found.is_asked, bool(found.standing))
