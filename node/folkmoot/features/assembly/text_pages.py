"""Show how a version of an agenda item's text differs from the announced one, for the chair and for voters."""

from typing import NamedTuple

from folkmoot.formats.texts.changes import Differences
from folkmoot.views.queries.discussion.text_changes import compare_in_thread
from folkmoot.web.components.ballots.voted_texts import make_impersonal
from folkmoot.web.components.discussion.change import ChangeView, build_change
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import parse_operation_id


class ItemText(NamedTuple):
    """A version that is or can be put to the vote. differences: from the announced one, or None for that one itself."""

    change: ChangeView
    differences: Differences | None


async def build_item_text(visit: Visit, announced: bytes, version: bytes, ballot: str | None = None) -> ItemText:
    """Compare a version with the text in force, and with the `announced` one of the same proposal.

    ballot: the id of the vote on it.
    """
    vote = None if ballot is None else visit.council.ballot_box.ballots[parse_operation_id(ballot)]
    found = None if version == announced else await compare_in_thread(visit.service, visit.council, announced, version)
    return ItemText(make_impersonal(await build_change(visit, version, vote)), found)
