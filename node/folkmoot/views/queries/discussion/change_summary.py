"""What a terminal prints before a version: its changes, their reason, and who objects."""

from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.texts.places import shorten
from folkmoot.views.messages.discussion.attachments import attachment_text, find_missing_part, format_version_title
from folkmoot.views.messages.discussion.change_lines import NOT_ARRIVED, format_differences
from folkmoot.views.messages.federation.relay_notes import build_relay_notes, describe_blind_yes
from folkmoot.views.messages.motions.objections import list_objections
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.text_votes import format_blocks
from folkmoot.views.queries.discussion.proposal_status import trace_version
from folkmoot.views.queries.discussion.text_changes import (
    compare_in_thread,
    find_basis,
    find_discarded,
    find_lookalike,
    list_assents,
    list_effects,
    list_text_warnings,
    locate_version,
)
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect

_HEADINGS: Final = {
    "in_force": "Differences from the text in force:",
    "agreed": "Changed since you agreed:",
    "answered": "Changed since you answered:",
    "first": "Changed since the first version:",
}


async def summarize_change(service: CouncilSource, council: Council, id: bytes, me: bytes | None) -> list[str]:
    """Return the lines that the member `me` reads before the version or ballot `id`. There may be none."""
    is_version = id in council.discussion.proposal_of
    is_missing = (is_version or id in council.ballot_box.ballots) and bool(find_missing_part(service, council, id))
    lines = await _describe_version(service, council, id, me) if is_version else []
    if (ballot := council.ballot_box.ballots.get(id)) is not None:
        notes = build_relay_notes(service, ballot)
        lines += [notes.caution] if notes.caution else []
        is_missing = is_missing or bool(notes.missing or describe_blind_yes(service, read_effect(ballot.body.effect)))
    return [*lines, NOT_ARRIVED] if is_missing else lines


async def _describe_version(service: CouncilSource, council: Council, id: bytes, me: bytes | None) -> list[str]:
    proposal, version = locate_version(council, id)
    names = PeopleNames(service, council)
    lines = list[str]()
    basis = find_basis(service, council, id, me, latest=True)
    headings = {basis.id: _HEADINGS[basis.why]} if basis and basis.why in _HEADINGS else {}
    if decided := find_discarded(council, id):
        headings[decided] = "Compared with the decided text that is not in force:"
    if rule := find_lookalike(service, council, id):
        title = format_version_title(service, council, rule)
        headings[rule] = (
            f"This resembles “{title}”, which is in force. It would not replace that text. The differences:"
        )
    for old, heading in headings.items():
        found = await compare_in_thread(service, council, old, id)
        lines += [heading, *(f"    {line}" for line in format_differences(found, names.language, marked=True))]
    origin, earlier = trace_version(service, council, names, id)
    if origin is not version:
        lines.append(f"This is the change by {names.person(origin.author).name}, merged into the text decided since.")
    if lines and (note := attachment_text(service, council, origin.id, getattr(origin.body, "note", None))):
        lines.append(f"Reason: {shorten(note)}")
    agree = {member for member, _, one in list_assents(council, proposal) if one == (id, "agreed")}
    objectors = list_objections(service, council, [id, *earlier])
    if against := [names.person(one).name for one in objectors if one not in agree]:
        lines.append(f"Not as it stands: {', '.join(against)}. The reasons are in the comments.")
    if council.head.is_version_in_force(id):
        return lines
    # Member councils read these lines too, but what was said is only for this council's own members.
    blocks = format_blocks(service, council, names, id, reasons=me is not None)
    return [*lines, *blocks, *list_effects(service, council, id), *list_text_warnings(service, council, names, id)]
