"""The page of a proposal: its text or another version, the reader's answer, its history and the discussion."""

from typing import Any, Final, Literal, NamedTuple

from litestar import Response, get
from litestar.params import FromPath, FromQuery
from msgspec.structs import replace

from folkmoot.formats.texts.changes import Differences
from folkmoot.views.messages.discussion.attachments import load_title, proposal_title
from folkmoot.views.messages.discussion.current_text import is_version_erased
from folkmoot.views.messages.discussion.proposal_status import describe_proposal_status
from folkmoot.views.messages.reader_context import StatusText, remove_final_note
from folkmoot.views.queries.discussion.alternatives import Wording
from folkmoot.views.queries.discussion.discussion_period import build_discussion_end
from folkmoot.views.queries.discussion.drafts import is_draft
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses, is_reserved
from folkmoot.views.queries.discussion.proposals import build_proposal_answer
from folkmoot.views.queries.discussion.text_changes import compare_in_thread
from folkmoot.views.queries.motions.doubtful_decisions import describe_adoption_doubt
from folkmoot.views.queries.motions.withdrawal_consequences import list_withdrawal_consequences
from folkmoot.views.schemas import ProposalAnswer, VersionAnswer
from folkmoot.web import hooks
from folkmoot.web.components.ballots.repetitions import find_proposal_repetition
from folkmoot.web.components.ballots.strongly_affected import build_proposal_section
from folkmoot.web.components.discussion.carried_change import build_carried_change, find_successor
from folkmoot.web.components.discussion.change import build_change, mark_opened
from folkmoot.web.components.discussion.change_messages import add_changes
from folkmoot.web.components.discussion.discussion import build_discussion
from folkmoot.web.components.discussion.own_answer import (
    build_own_answer,
    describe_amendment,
    find_shown_text,
    get_shown_text,
)
from folkmoot.web.components.discussion.paragraph_notes import build_paragraph_notes
from folkmoot.web.components.discussion.proposal_editing import build_editing, build_erasure, get_proposal, get_version
from folkmoot.web.components.discussion.proposal_notices import list_notices, list_rivals
from folkmoot.web.components.discussion.text_history import Period, list_periods
from folkmoot.web.components.federation.matters import build_draft_matter_field, describe_scope
from folkmoot.web.components.federation.upward_proposals import build_upward_section
from folkmoot.web.components.motions.assignments import build_assignment_section, build_decision_kind
from folkmoot.web.components.motions.last_answer import build_answer_line
from folkmoot.web.components.pending_items import find_next_item, is_recently_decided, list_version_warnings
from folkmoot.web.rendering import NavigationTab, get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.discussion.proposals import Proposal, Version
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

Role = Literal["text", "alternative", "earlier", "adopted", "history"]
"""What a version is to its proposal. `adopted`: it is decided, but an earlier one is still in force."""
_MAX_VERSIONS: Final = 60
"""The number of versions that the history has at first."""


class _View(NamedTuple):
    """The version that the page shows.

    wording: None if the version is only history.
    is_open: whether members can agree to it.
    """

    version: Version
    role: Role
    wording: Wording | None
    is_open: bool


@get("/c/{council:str}/p/{proposal:str}")
async def show_proposal(
    visit: VisitDependency,
    proposal: FromPath[str],
    text: FromQuery[str | None] = None,
    words: FromQuery[int] = 0,
    cards: FromQuery[int] = _MAX_VERSIONS,
    history: FromQuery[bool] = False,
) -> Response[str]:
    """Render a proposal's page.

    An open page that updates itself names its version in the header `reads`, and keeps it. So a text never changes
    between reading it and agreeing to it.

    text: the id of the version to show, by default the proposal's text.
    words: how many of the latest comments to show, if more than usual.
    cards: how many versions the history shows, if more than usual.
    history: whether to show the history in place of the text.
    """
    record = get_proposal(visit, proposal)
    most = max(cards, _MAX_VERSIONS)
    statuses = ProposalStatuses(visit.service, visit.council, visit.names)
    read = find_shown_text(visit, record)
    wanted = text or (read.version if read else None)
    view = _choose_view(visit, statuses, record, None if history else wanted)
    current = statuses.arrange(record).current.version
    answer = build_proposal_answer(
        visit.service, visit.council, record, statuses=statuses, brief=True, texts={current.id, view.version.id}
    )
    shown = answer.get_version(format_operation_id(view.version.id))
    periods = list_periods(visit, record)
    fresh = get_shown_text(visit, record, view.version)
    own = (
        build_own_answer(visit, statuses, record, view.version, view.wording) if view.wording and view.is_open else None
    )
    supporters = _list_adopters(visit, statuses, record, view)
    supporters |= set(map(format_operation_id, view.wording.yes if view.wording else ()))
    values = {
        **_describe_version(visit, statuses, record, answer, view),
        **_describe_decision(visit, statuses, record, answer, view),
        "editing": build_editing(visit, record),
    }
    changed = discussion = notes = None
    if own or view.role in ("alternative", "adopted"):
        changed = await build_change(visit, view.version.id, also=view.wording.ids if view.wording else ())
    if carried := build_carried_change(visit, statuses, record, view.version):
        changed = carried.change
        shown = replace(shown, author=changed.author, text=changed.text.text)
        values["title"] = changed.title
        values["scope"] = describe_scope(visit, own.matter or "") if own else values["scope"]
    if own and own.standing.ballot and changed and not history:  # The header and the button name that vote already.
        values["notices"] = [one for one in values["notices"] if one.address != changed.vote]
    # A download saves the discussion with the proposal's text, and not again with each version.
    has_discussion = not history and not (visit.is_for_download and text)
    if not history:
        mark_opened(visit, view.version.id)
    if has_discussion:
        # Beside a message about another version, "agrees" would mislead.
        stances = set() if values["rivals"] or (len(periods) > 1 and not own) else supporters
        discussion = build_discussion(
            visit, record.id, view.version.id, words=words, supporters=stances, affected=view.is_open
        )
        await add_changes(visit, discussion, statuses, record)
        notes = (
            build_paragraph_notes(visit, record, shown.text, discussion.messages.values())
            if view.role == "text"
            else None
        )
    tab: NavigationTab = "decided" if answer.adopted and view.role == "text" else "proposals"
    is_done = values["decided"] or (own and own.state != "asked")
    return render_page(
        visit,
        "proposal.html",
        tab,
        it=answer,
        text=shown,
        reads=read or fresh,
        was_changed=text is None and view.role != "text",
        is_overtaken=read is not None and read.holds != fresh.holds,
        matters=build_draft_matter_field(visit.council, record.id),
        is_draft=is_draft(visit.council, record.id),
        is_discussed=own
        and build_discussion_end(visit.hall.local, visit.council, record.id).at <= get_reader(visit).now,
        own=own,
        line=build_answer_line(visit, view.version.id),
        changed=changed,
        carried=carried,
        proposes=describe_amendment(visit, shown.author.name, changed.total if changed else 0),
        after=find_next_item(visit, answer.proposal) if is_done else None,
        periods=[period for period in periods if period.version is view.version],
        history=[
            await _describe_period(visit, answer, period, statuses.find_origin(record, period.version))
            for period in periods[:most]
        ]
        if history
        else None,
        most=most,
        names=sorted(visit.names.person(parse_operation_id(member)).name for member in supporters),
        heard=build_proposal_section(visit, record, answer.touched, shown.version if view.is_open else None),
        discussion=discussion,
        has_discussion=has_discussion,
        notes=notes,
        upward=build_upward_section(visit, record.id, view.version.id),
        **values,
    )


async def _describe_period(
    visit: Visit, answer: ProposalAnswer, period: Period, origin: Version
) -> tuple[Period, VersionAnswer, Differences | None]:
    """Return a period with its version, and with what that changed. origin: the version that it was merged from."""
    old = period.before
    new = period.version
    differences = None if old is None else await compare_in_thread(visit.service, visit.council, old.id, new.id)
    return (
        period,
        replace(answer.get_version(format_operation_id(origin.id)), version=format_operation_id(new.id)),
        differences,
    )


def _choose_view(visit: Visit, statuses: ProposalStatuses, proposal: Proposal, wanted: str | None) -> _View:
    versions = statuses.arrange(proposal)
    adopted = visit.council.head.adopted.get(proposal.id)
    version = get_version(proposal, wanted) or versions.current.version
    version = find_successor(statuses, proposal, version, decided="reads" in visit.browser.headers)
    wording = versions.find(version.id)
    carried = statuses.find_carried(proposal, version.id)
    if carried is not None and carried.wording is None:
        return _View(version, "alternative", Wording(version), carried.text is not None)
    role: Role = "history"
    if version is versions.current.version:
        role = "text"
    elif adopted is not None and adopted.version == version.id:
        role = "adopted"
    elif wording is not None:
        role = "earlier" if any(wording is one for one in versions.earlier) else "alternative"
    return _View(version, role, wording, any(wording is one for one in statuses.list_open(proposal)))


def _describe_version(
    visit: Visit, statuses: ProposalStatuses, proposal: Proposal, answer: ProposalAnswer, view: _View
) -> dict[str, Any]:
    """Return the template's values about the version itself."""
    service = visit.service
    council = visit.council
    version = view.version
    shown = answer.get_version(format_operation_id(version.id))
    titled = proposal.titled(version.id) or version
    is_title_late = load_title(service, council, titled.id, titled.body.title) is None and not council.erased(titled.id)
    standing = answer.standing if view.wording is None else statuses.build_standing(proposal, view.wording)
    title = None if is_title_late else proposal_title(service, council, proposal, version)
    if not title and shown.text is not None and not is_title_late:
        title = get_reader(visit).language.gettext("A proposal")
    return {
        "role": view.role,
        "title": title,
        "is_erased": is_version_erased(council, version.id)
        and view.role != "adopted"
        and not (view.role == "text" and answer.adopted),
        "is_open": view.is_open,
        "standing": standing,
        "state": _describe_state(visit, replace(answer, standing=standing), shown, view),
        "current": answer.get_text(),
        "scope": describe_scope(visit, shown.matter or ""),
        "opens": _find_file_pages(visit, shown),
        "notices": list_notices(visit, statuses, proposal, version),
        "warnings": list_version_warnings(visit, version.id),
        "rivals": list_rivals(visit, statuses, proposal, version),
        "is_reserved": is_reserved(council, proposal.id),
        "erasure": build_erasure(visit, statuses, proposal, version),
    }


def _describe_state(visit: Visit, answer: ProposalAnswer, shown: VersionAnswer, view: _View) -> StatusText:
    """Return the sentence that says how far the shown version is. answer: with the standing of that version."""
    assert answer.current is not None
    if view.role == "adopted":
        answer = replace(answer, current=replace(answer.current, version=shown.version))
    elif view.role != "text" and answer.state != "withdrawn":
        answer = replace(answer, state="open", current=None, author=shown.author)
    reader = get_reader(visit)
    return remove_final_note(describe_proposal_status(answer, reader), reader.language)


def _describe_decision(
    visit: Visit, statuses: ProposalStatuses, proposal: Proposal, answer: ProposalAnswer, view: _View
) -> dict[str, Any]:
    """Return the template's values about the decision: whether it was just made, who carries it out,
    and how to end it.
    """
    adopted = (
        None if answer.adopted is None or view.role not in ("text", "adopted") else format_operation_id(view.version.id)
    )
    is_last = answer.adopted is not None and answer.adopted.version == adopted
    kind = build_decision_kind(visit, proposal.id)
    faults = visit.service.faults
    assert answer.standing is not None
    can_withdraw = "proposal.open" in visit.get_actions(answer.proposal).undoable
    consequences = (
        list_withdrawal_consequences(visit.service, visit.council, visit.names, proposal.id) if can_withdraw else []
    )
    stopped = {one.version.author for one in statuses.list_open_alternatives(proposal)} - {visit.me}
    return {
        "kind": kind,
        "doubt": is_last and describe_adoption_doubt(visit.council, proposal.id, visit.names.language),
        "decided": is_last
        and is_recently_decided(visit, answer.standing.settled)
        and format_operation_id(visit.me) in _list_adopters(visit, statuses, proposal, view),
        "doing": build_assignment_section(visit, answer.proposal, adopted, answer.deed)
        if adopted and is_last
        else None,
        "effect": None if adopted is None else hooks.find_effect_link.find(faults, visit, view.version.id),
        "repeat": find_proposal_repetition(visit, answer, is_rule=bool(kind.rule)),
        "undone": [consequence.words for consequence in consequences],
        "stopped": sorted(visit.names.person(member).name for member in stopped),
    }


def _list_adopters(visit: Visit, statuses: ProposalStatuses, proposal: Proposal, view: _View) -> set[str]:
    """Return the membership ids of those whose agreement adopted the shown version."""
    members = map(visit.council.membership_of, statuses.find_adopting_assents(proposal, view.version.id) or ())
    return {format_operation_id(member) for member in members if member is not None}


def _find_file_pages(visit: Visit, version: VersionAnswer) -> dict[int, str]:
    """Return attachment index -> page address for the files of a proposal's version that open in the browser.

    An example is an attached app (one HTML file). Files that can only be downloaded are left out.
    """
    if not version.files:
        return {}
    version_id = parse_operation_id(version.version)
    return dict(hooks.list_openable_files.collect(visit.service.faults, visit, version_id))


ROUTES = [show_proposal]
