"""An amendment that another decision has overtaken, as the pages show it: merged into the new text."""

import json
from functools import lru_cache
from typing import NamedTuple

from msgspec.structs import replace

from folkmoot.formats.texts.changes import Differences, compare_texts
from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.messages.discussion.current_text import find_base_version
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses
from folkmoot.views.queries.discussion.text_changes import compare_versions, read_whole_text
from folkmoot.web.components.discussion.change import ChangeView, build_quick_change
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.discussion.proposals import Proposal, Version
from folkmoot_protocol.ids import format_operation_id

_compare_merge = lru_cache(maxsize=16)(compare_texts)


class CarriedChange(NamedTuple):
    """What the pages add to such an amendment.

    settled: what was decided since it was written.
    overlaps: whether it cannot be merged.
    merge: as JSON, the version that agreeing signs first. Empty if someone has signed it.
    """

    change: ChangeView
    settled: Differences
    overlaps: bool = False
    merge: str = ""


def find_successor(statuses: ProposalStatuses, proposal: Proposal, version: Version, *, decided: bool) -> Version:
    """Return the signed merge of a version, else the version itself. decided: also a merge that is the text."""
    carried = statuses.find_carried(proposal, version.id)
    text = statuses.arrange(proposal).current.version
    if carried is not None and carried.wording is not None and version.id not in carried.wording.ids:
        return carried.wording.version
    return (
        text if decided and statuses.find_origin(proposal, text) is statuses.find_origin(proposal, version) else version
    )


def build_carried_change(
    visit: Visit, statuses: ProposalStatuses, proposal: Proposal, version: Version
) -> CarriedChange | None:
    """Return what agreeing to `version` would change now. None unless another decision has overtaken it."""
    service = visit.service
    council = visit.council
    carried = statuses.find_carried(proposal, version.id)
    if carried is None:
        return None
    text = statuses.arrange(proposal).current.version.id
    base = find_base_version(council, proposal).id
    settled = compare_versions(service, council, carried.base, base)
    if carried.wording is not None:
        change = build_quick_change(visit, version.id, also=carried.wording.ids)
        return CarriedChange(change._replace(discarded=None), settled)
    origin = build_quick_change(visit, carried.origin.id, also=carried.ids)
    if carried.text is None:
        differences = compare_versions(service, council, carried.base, carried.origin.id)
        return CarriedChange(origin._replace(differences=differences, discarded=None), settled, overlaps=True)
    change = build_quick_change(visit, carried.files.id)
    change = change._replace(author=origin.author, reason=origin.reason, voices=origin.voices, discarded=None)
    words = _compare_merge(
        read_whole_text(service, council, text) or "",
        carried.text,
        proposal_title(service, council, proposal) or "",
        carried.title,
    )
    files = compare_versions(service, council, text, carried.files.id, quick=True)
    change = change._replace(
        text=replace(change.text, text=carried.text),
        title=carried.title,
        why="in_force",
        lookalike=None,
        vote=None,
        differences=words._replace(added=files.added, removed=files.removed),
        obstacle="long" if len(carried.text) > MAX_TEXT_LENGTH else change.obstacle,
    )
    address = f"{visit.path}/operations/{change.text.version}/contents"
    merge = {
        "proposal": format_operation_id(proposal.id),
        "texts": [carried.text, carried.title],
        "files": [{"address": f"{address}/{file.index}", "name": file.name or ""} for file in change.text.files],
    }
    return CarriedChange(change, settled, merge=json.dumps(merge))
