"""Show how a version of an agenda item's text differs from the announced one, for the chair and for voters."""

from typing import NamedTuple

from node.api.messages.current_text import is_version_erased
from node.api.queries.ballot_texts import build_pinned_text
from node.api.schemas.ballots import PinnedText
from node.web.components import text_comparisons
from node.web.components.text_comparisons import Compared, Comparison, Differences
from node.web.visits import Visit


class ItemText(NamedTuple):
    """A version that is or can be put to the vote. differences: from the announced one, or None for that one itself."""

    text: PinnedText
    differences: Differences | None


async def build_item_text(visit: Visit, announced: bytes, version: bytes, *, in_full: bool = False) -> ItemText:
    """Compare a version with the `announced` one of the same proposal.

    in_full: whether to list all differences, however many there are.
    """
    council = visit.council
    text = build_pinned_text(visit.service, council, visit.names, version)
    if version == announced:
        return ItemText(text, None)
    ids, comparison = Compared(announced, announced, version), Comparison(is_known=False)
    if not any(is_version_erased(council, id) for id in ids):
        comparison = (await text_comparisons.compare_for_cards(visit, [ids]))[ids]
    if in_full and comparison.more:
        comparison = await text_comparisons.compare_in_full(visit, ids)
    proposal = council.talk.proposals[council.talk.proposal_of[version]]
    old, new = proposal.versions[announced], proposal.versions[version]
    return ItemText(text, text_comparisons.build_differences(visit, proposal, old, new, comparison))
