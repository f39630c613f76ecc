"""Put their changes into the messages that are suggestions or new versions of a proposal."""

from typing import Final
from urllib.parse import urlencode

from folkmoot.views.messages.discussion.current_text import is_version_erased
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses
from folkmoot.views.queries.discussion.text_changes import compare_in_thread
from folkmoot.web.components.discussion.discussion import Discussion
from folkmoot.web.components.discussion.text_comparisons import Compared, compare_for_cards
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal, Version

# Each alternative would undo what the text has gained since it was written. Above these limits, its message leaves that
# out, or the page would grow with the number of alternatives times the number of changes.
_MAX_REPEATED_CHANGES: Final = 5
_MAX_REPEATED_CHARACTERS: Final = 2000


async def add_changes(visit: Visit, discussion: Discussion, statuses: ProposalStatuses, proposal: Proposal) -> None:
    """Give each suggestion and version in `discussion` its differences, and its state with respect to the text."""
    service = visit.service
    council = visit.council
    wanted = dict[bytes, Compared]()
    text = statuses.arrange(proposal).current.version
    waiting = {one.origin.id for one in statuses.list_carried(proposal) if one.wording is None}
    adopted = council.head.adopted.get(proposal.id)
    lineage = _find_lineage(proposal, text)
    for id, message in discussion.messages.items():
        if message.kind not in ("suggestion", "version"):
            continue
        if (base := _find_base(council, proposal, id)) is None:
            message.state = "erased"
            continue
        is_old = adopted is not None and council.dag.epoch[council.dag.rows[id]] < adopted.epoch
        if id in lineage:
            message.state = "history"
        elif is_old and id not in waiting:
            message.state = "old"
        else:
            message.state = "open"
        if message.kind == "version" and not is_old and id not in lineage:
            query = visit.browser.query_params
            message.is_unfolded = query.get("compare") == message.id
            if message.is_unfolded or visit.is_for_download or not await _differs_much(visit, base, text.id):
                base = text.id  # It would replace the text, whichever version its author began with.
            else:
                message.comparison = "?" + urlencode({**query, "around": message.id, "compare": message.id})
        message.differences = await compare_in_thread(service, council, base, id)
        if id not in lineage and text.body.text not in council.erased(text.id):
            wanted[id] = Compared(base, text.id, id)
    for ids, outcome in (await compare_for_cards(visit, wanted.values())).items():
        message = discussion.messages[ids.changed]
        message.paragraphs = outcome.places
        message.has_conflict = outcome.has_conflict
        if outcome.is_contained and message.kind == "suggestion" and message.differences is not None:
            renames = (
                message.differences.title and (await compare_in_thread(service, council, text.id, ids.changed)).title
            )
            message.state = message.state if renames else "contained"


async def _differs_much(visit: Visit, base: bytes, text: bytes) -> bool:
    """Return whether two versions differ in too much to repeat it for each alternative."""
    if base == text:
        return False
    differences = await compare_in_thread(visit.service, visit.council, base, text)
    return differences.total > _MAX_REPEATED_CHANGES or differences.size > _MAX_REPEATED_CHARACTERS


def _find_lineage(proposal: Proposal, text: Version) -> set[bytes]:
    """Return the ids of a version and of those from which it was made."""
    ids = set[bytes]([text.id])
    while text.replaces is not None and text.replaces in proposal.versions:
        text = proposal.versions[text.replaces]
        ids.add(text.id)
    return ids


def _find_base(council: Council, proposal: Proposal, id: bytes) -> bytes | None:
    """Return the version on which a suggestion or a version is based. None if its own words may no longer be shown."""
    suggestion = council.annotations.suggestion(id)
    if suggestion is None:
        return None if is_version_erased(council, id) else proposal.versions[id].replaces
    return None if suggestion.text in council.erased(id) else suggestion.on
