"""The pages of a proposal: its state, its text with the latest changes and comments, and the form for changing it."""

from typing import Final

from litestar import Response, get
from litestar.params import FromPath, FromQuery

from node import features
from node.api.messages import status
from node.api.messages.consequences import list_withdrawal_consequences
from node.api.messages.objections import find_earlier_objection, list_objections
from node.api.messages.reader_context import remove_final_note
from node.api.messages.strongly_affected import describe_affected_to_author
from node.api.queries import proposals
from node.api.queries.proposal_status import find_proposed_matter
from node.api.schemas import ProposalAnswer, VersionAnswer
from node.web.components.assignments import build_assignment_section, build_decision_kind
from node.web.components.comment_threads import group_comments
from node.web.components.matters import build_matter_field, describe_scope
from node.web.components.pending_items import (
    describe_silent_members,
    find_next_item,
    is_recently_decided,
    list_status_notes,
)
from node.web.components.repetitions import find_proposal_repetition
from node.web.components.strongly_affected import build_affected_section
from node.web.formatted_text import MAX_TEXT_LENGTH, diff_texts
from node.web.rendering import get_reader, render_page
from node.web.visits import AccessDenied, Visit, VisitDependency
from protocol.council.discussion.proposals import Proposal, Version
from protocol.council.operations.proposals import Amend
from protocol.ids import format_operation_id, parse_operation_id

_MAX_COMMENTS: Final = 50
"""The number of comments that the page of a proposal shows at first. These are the latest ones."""
_OLDER_COMMENTS: Final = 200
"""The number of older comments that each press adds."""


@get("/c/{council:str}/p/{proposal:str}", sync_to_thread=False)
def show_proposal(
    visit: VisitDependency,
    proposal: FromPath[str],
    text: FromQuery[str | None] = None,
    words: FromQuery[int] = _MAX_COMMENTS,
) -> Response[str]:
    """Show a proposal.

    text: the id of the version to show, by default the latest.
    words: how many of the latest comments to show.
    """
    found = _get_proposal(visit, proposal)
    it = proposals.build_proposal_answer(
        visit.service, visit.council, found, newest=(shown_words := max(words, _MAX_COMMENTS))
    )
    latest = [one for one in it.versions if one.latest]
    holds = None if it.adopted is None else next((one for one in latest if one.version == it.adopted.version), None)
    shown = next((one for one in it.versions if one.version == text), holds or latest[-1])
    reader, me = get_reader(visit), format_operation_id(visit.me)
    no = find_earlier_objection(visit.service, visit.council, visit.me, found)
    refused = (
        None if no is None else next((one for one in it.versions if one.version == format_operation_id(no[0])), None)
    )
    before = _find_earlier_text(it, me) or refused or _find_commented_text(visit, found, it)
    marked = None
    # Texts that are too long to be shown in full are not compared. The page then says how much is missing.
    if shown.latest and before is not None and before.text and shown.text and len(shown.text) <= MAX_TEXT_LENGTH:
        marked = diff_texts(before.text, shown.text)
    assert it.standing is not None
    talk = group_comments(it.comments)
    here = {one.said.comment for one in talk}
    against = list_objections(visit.service, visit.council, [parse_operation_id(shown.version)])
    yes = {*it.standing.agree, *_list_adopters(it)}  # who agreed later no longer refuses
    refusing = {who: id for who, id in against.items() if format_operation_id(who) not in yes}
    waits = any(one.waits and one.said.on == latest[-1].version and one.said.author.membership == me for one in talk)
    decided = shown is holds and is_recently_decided(visit, it.standing.settled) and me in _list_adopters(it)
    replies = {
        touch.touch: [said for one in talk if one.said.on == touch.touch for said in (one.said, *one.answers)]
        for touch in it.touched
    }
    return render_page(
        visit,
        "proposal.html",
        "proposals",
        it=it,
        visibility=visit.council.charter.visibility,
        assemblies=visit.council.charter.assembly is not None,
        state=remove_final_note(status.describe_proposal_status(it, reader), reader.language),
        text=shown,
        scope=describe_scope(visit, find_proposed_matter(visit.council, found, parse_operation_id(shown.version))),
        opens=_find_file_pages(visit, shown),
        whole=f"{visit.path}/operations/{shown.version}/contents/{found.versions[parse_operation_id(shown.version)].body.text}",
        latest=latest,
        others=[one for one in reversed(it.versions) if one is not shown],
        before=before,
        noes=[
            (visit.names.person(who).name, f"#{id}" if id in here else f"{visit.path}/w/{id}")
            for who, id in ((who, format_operation_id(id)) for who, id in refusing.items())
        ],
        refused=visit.me in refusing,
        yes=yes,
        waits=waits and latest[-1].author.membership != me,
        decided=decided,
        after=find_next_item(visit, it.proposal)
        if waits or decided or visit.me in refusing or me in it.standing.agree
        else None,
        given=[one.version for one in it.versions if _has_assented(it, one, me)],
        marked=marked,
        names=[visit.names.person(parse_operation_id(one)).name for one in it.standing.agree],
        notes=list_status_notes(visit, it.proposal),
        unheard=describe_silent_members(visit, it.proposal),
        heard=build_affected_section(it.touched, latest[-1].version if it.state == "open" else None, reader),
        wrote=describe_affected_to_author(it, reader),
        doing=None if it.adopted is None else build_assignment_section(visit, it.proposal, it.adopted.version, it.deed),
        kind=build_decision_kind(visit, found.id),
        repeat=find_proposal_repetition(visit, it, is_rule=bool(build_decision_kind(visit, found.id).rule)),
        effect=None
        if it.adopted is None
        else features.find_in_features(
            visit.service.faults, "pages", "find_effect_link", visit, parse_operation_id(it.adopted.version)
        ),
        undone=[one.words for one in list_withdrawal_consequences(visit.service, visit.council, visit.names, found.id)],
        own=_list_own_attachments(visit, it, found.versions[parse_operation_id(shown.version)]),
        anew=f"{visit.path}/p/{it.proposal}/change",
        threads=[one for one in talk if one.said.on not in replies],
        replies=replies,
        unread=visit.hall.list_muted_suffixes(visit.browser),
        earlier=max(0, it.standing.comments - shown_words),
        more=shown_words + _OLDER_COMMENTS,
        # Next to an earlier text no one is asked to agree, since the assent would be to the latest one.
        asks=shown.latest and "motion.assent" in visit.get_actions(it.proposal).allowed,
    )


def _list_own_attachments(visit: Visit, proposal: ProposalAnswer, version: Version) -> str:
    """Return the attachment indexes of a proposal version's texts and files that the reader, as its author, can erase.

    The result is the value of a form field, such as "0 1 3". Empty if the reader can erase nothing.
    """
    body = version.body
    if (
        not isinstance(body, Amend)
        or version.author != visit.me
        or "proposal.amend" not in visit.get_actions(proposal.proposal).undoable
    ):
        return ""
    written = {body.text, body.title, body.note, *(body.files or ())} - visit.council.erased(version.id)
    return " ".join(str(index) for index in sorted(one for one in written if one is not None))


def _find_file_pages(visit: Visit, text: VersionAnswer) -> dict[int, str]:
    """Return attachment index -> page address for the files of a proposal's version that open in the browser.

    An example is an attached app (one HTML file). Files that can only be downloaded are left out.
    """
    if not text.files:
        return {}
    version = parse_operation_id(text.version)
    return dict(features.collect_from_features(visit.service.faults, "pages", "list_openable_files", visit, version))


@get("/c/{council:str}/p/{proposal:str}/change", sync_to_thread=False)
def show_proposal_editor(
    visit: VisitDependency, proposal: FromPath[str], text: FromQuery[str | None] = None
) -> Response[str]:
    """Show the form for changing the text of a proposal.

    text: the id of the version from which the member starts, by default the latest.
    """
    found = _get_proposal(visit, proposal)
    it = proposals.build_proposal_answer(visit.service, visit.council, found, newest=0)
    latest = [one for one in it.versions if one.latest][-1]
    shown = next((one for one in it.versions if one.version == text), latest)
    return render_page(
        visit,
        "edit_proposal.html",
        "proposals",
        it=it,
        text=shown,
        matters=build_matter_field(
            visit, find_proposed_matter(visit.council, found, parse_operation_id(shown.version))
        ),
    )


def _get_proposal(visit: Visit, named: str) -> Proposal:
    found = visit.council.talk.proposals.get(parse_operation_id(named))
    if found is None:
        raise AccessDenied
    return found


def _has_assented(proposal: ProposalAnswer, version: VersionAnswer, me: str) -> bool:
    """Return whether the membership `me` has agreed to an open motion to adopt this version of a proposal.

    An agreement is ignored if it was withdrawn, or if its member or device no longer belongs to the council.
    """
    moved = [one for one in proposal.motions if one.motion in version.motions and one.state == "open"]
    return any(given.counts and given.member.membership == me for one in moved for given in one.assents)


def _list_adopters(proposal: ProposalAnswer) -> set[str | None]:
    """Return the membership ids of those whose agreement adopted a version of the proposal."""
    done = [one for one in proposal.motions if one.state == "effective"]
    return {given.member.membership for one in done for given in one.assents if given.counts}


def _find_earlier_text(proposal: ProposalAnswer, me: str) -> VersionAnswer | None:
    """Return the version that a member should compare the latest version with.

    This is the last version that they agreed to, or otherwise the version in force. None if that is the latest version,
    or if there is none.

    me: the id of the membership.
    """
    yes = {one.motion for one in proposal.motions if any(given.member.membership == me for given in one.assents)}
    agreed = [one for one in proposal.versions if not yes.isdisjoint(one.motions)]
    if agreed:
        return None if agreed[-1].latest else agreed[-1]
    holds = None if proposal.adopted is None else proposal.adopted.version
    return next((one for one in proposal.versions if one.version == holds and not one.latest), None)


def _find_commented_text(visit: Visit, proposal: Proposal, answer: ProposalAnswer) -> VersionAnswer | None:
    """Return the version of a proposal on which the reader last commented.

    None if there is none, or if the reader has written or commented on the latest version.
    """
    talk, latest = visit.council.talk, {one.version for one in answer.versions if one.latest}
    for version in reversed(proposal.ordered()):
        id = format_operation_id(version.id)
        spoke = any(talk.remarks[remark].author == visit.me for remark in talk.thread.get(version.id, ()))
        if id in latest and (spoke or version.author == visit.me):
            return None
        if spoke:
            return next((one for one in answer.versions if one.version == id), None)
    return None


ROUTES = [show_proposal_editor, show_proposal]
