"""The pages of a proposal: its state, its text with the latest changes and comments, and the form for changing it."""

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
from node.web.components.discussion import build_discussion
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


@get("/c/{council:str}/p/{proposal:str}", sync_to_thread=False)
def show_proposal(
    visit: VisitDependency, proposal: FromPath[str], text: FromQuery[str | None] = None, words: FromQuery[int] = 0
) -> Response[str]:
    """Render a proposal's page: its text with the latest changes, who has agreed, and the comments.

    text: the id of the version to show, by default the latest.
    words: how many of the latest comments to show.
    """
    record = _get_proposal(visit, proposal)
    answer = proposals.build_proposal_answer(visit.service, visit.council, record, newest=0)
    latest = [version for version in answer.versions if version.latest]
    in_force = None if answer.adopted is None else answer.get_text()
    shown = next((version for version in answer.versions if version.version == text), answer.get_text())
    reader, me = get_reader(visit), format_operation_id(visit.me)
    objection = find_earlier_objection(visit.service, visit.council, visit.me, record)
    objected_version = (
        None
        if objection is None
        else next(
            (version for version in answer.versions if version.version == format_operation_id(objection[0])), None
        )
    )
    baseline = _find_earlier_text(answer, me) or objected_version or _find_commented_text(visit, record, answer)
    diff = None
    # Texts that are too long to be shown in full are not compared. The page then says how much is missing.
    if shown.latest and baseline is not None and baseline.text and shown.text and len(shown.text) <= MAX_TEXT_LENGTH:
        diff = diff_texts(baseline.text, shown.text)
    assert answer.standing is not None
    discussion = build_discussion(
        visit,
        record.id,
        parse_operation_id(shown.version),
        words=words,
        supporters={*answer.standing.agree, *_list_adopters(answer)},
    )
    threads = discussion.threads
    shown_ids = {thread.said.comment for thread in threads}
    objections = list_objections(visit.service, visit.council, [parse_operation_id(shown.version)])
    supporters = {*answer.standing.agree, *_list_adopters(answer)}  # A later agreement cancels an objection.
    objectors = {member: id for member, id in objections.items() if format_operation_id(member) not in supporters}
    awaits_reply = any(
        thread.waits and thread.said.on == latest[-1].version and thread.said.author.membership == me
        for thread in threads
    )
    decided = shown is in_force and is_recently_decided(visit, answer.standing.settled) and me in _list_adopters(answer)
    return render_page(
        visit,
        "proposal.html",
        "proposals",
        it=answer,
        visibility=visit.council.charter.visibility,
        assemblies=visit.council.charter.assembly is not None,
        state=remove_final_note(status.describe_proposal_status(answer, reader), reader.language),
        text=shown,
        scope=describe_scope(visit, find_proposed_matter(visit.council, record, parse_operation_id(shown.version))),
        opens=_find_file_pages(visit, shown),
        whole=f"{visit.path}/operations/{shown.version}/contents/{record.versions[parse_operation_id(shown.version)].body.text}",
        latest=latest,
        others=[version for version in reversed(answer.versions) if version is not shown],
        before=baseline,
        noes=[
            (visit.names.person(member).name, f"#{id}" if id in shown_ids else f"{visit.path}/w/{id}")
            for member, id in ((member, format_operation_id(id)) for member, id in objectors.items())
        ],
        refused=visit.me in objectors,
        yes=supporters,
        waits=awaits_reply and latest[-1].author.membership != me,
        decided=decided,
        after=find_next_item(visit, answer.proposal)
        if awaits_reply or decided or visit.me in objectors or me in answer.standing.agree
        else None,
        given=[version.version for version in answer.versions if _has_assented(answer, version, me)],
        marked=diff,
        names=[visit.names.person(parse_operation_id(member)).name for member in answer.standing.agree],
        notes=list_status_notes(visit, answer.proposal),
        unheard=describe_silent_members(visit, answer.proposal),
        heard=build_affected_section(answer.touched, latest[-1].version if answer.state == "open" else None, reader),
        wrote=describe_affected_to_author(answer, reader),
        doing=None
        if answer.adopted is None
        else build_assignment_section(visit, answer.proposal, answer.adopted.version, answer.deed),
        kind=build_decision_kind(visit, record.id),
        repeat=find_proposal_repetition(visit, answer, is_rule=bool(build_decision_kind(visit, record.id).rule)),
        effect=None
        if answer.adopted is None
        else features.find_in_features(
            visit.service.faults, "pages", "find_effect_link", visit, parse_operation_id(answer.adopted.version)
        ),
        undone=[
            consequence.words
            for consequence in list_withdrawal_consequences(visit.service, visit.council, visit.names, record.id)
        ],
        own=_list_own_attachments(visit, answer, record.versions[parse_operation_id(shown.version)]),
        anew=f"{visit.path}/p/{answer.proposal}/change",
        discussion=discussion,
        replies=discussion.replies,
        unread=visit.hall.list_muted_suffixes(visit.browser),
        # An earlier version has no button for agreeing, since the assent would apply to the latest one.
        asks=shown.latest and "motion.assent" in visit.get_actions(answer.proposal).allowed,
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
    indexes = {body.text, body.title, body.note, *(body.files or ())} - visit.council.erased(version.id)
    return " ".join(str(index) for index in sorted(index for index in indexes if index is not None))


def _find_file_pages(visit: Visit, version: VersionAnswer) -> dict[int, str]:
    """Return attachment index -> page address for the files of a proposal's version that open in the browser.

    An example is an attached app (one HTML file). Files that can only be downloaded are left out.
    """
    if not version.files:
        return {}
    version_id = parse_operation_id(version.version)
    return dict(features.collect_from_features(visit.service.faults, "pages", "list_openable_files", visit, version_id))


@get("/c/{council:str}/p/{proposal:str}/change", sync_to_thread=False)
def show_proposal_editor(
    visit: VisitDependency, proposal: FromPath[str], text: FromQuery[str | None] = None
) -> Response[str]:
    """Show the form for changing the text of a proposal.

    text: the id of the version from which the member starts, by default the latest.
    """
    record = _get_proposal(visit, proposal)
    answer = proposals.build_proposal_answer(visit.service, visit.council, record, newest=0)
    latest = [version for version in answer.versions if version.latest][-1]
    shown = next((version for version in answer.versions if version.version == text), latest)
    return render_page(
        visit,
        "edit_proposal.html",
        "proposals",
        it=answer,
        text=shown,
        matters=build_matter_field(
            visit, find_proposed_matter(visit.council, record, parse_operation_id(shown.version))
        ),
    )


def _get_proposal(visit: Visit, id: str) -> Proposal:
    proposal = visit.council.talk.proposals.get(parse_operation_id(id))
    if proposal is None:
        raise AccessDenied
    return proposal


def _has_assented(proposal: ProposalAnswer, version: VersionAnswer, me: str) -> bool:
    """Return whether the membership `me` has agreed to an open motion to adopt this version of a proposal.

    An agreement is ignored if it was withdrawn, or if its member or device no longer belongs to the council.
    """
    motions = [motion for motion in proposal.motions if motion.motion in version.motions and motion.state == "open"]
    return any(assent.counts and assent.member.membership == me for motion in motions for assent in motion.assents)


def _list_adopters(proposal: ProposalAnswer) -> set[str | None]:
    """Return the membership ids of those whose agreement adopted a version of the proposal."""
    adopted = [motion for motion in proposal.motions if motion.state == "effective"]
    return {assent.member.membership for motion in adopted for assent in motion.assents if assent.counts}


def _find_earlier_text(proposal: ProposalAnswer, me: str) -> VersionAnswer | None:
    """Return the version that a member should compare the latest version with.

    This is the last version that they agreed to, or otherwise the version in force. None if that is the latest version,
    or if there is none.

    me: the id of the membership.
    """
    assented = {
        motion.motion for motion in proposal.motions if any(assent.member.membership == me for assent in motion.assents)
    }
    agreed = [version for version in proposal.versions if not assented.isdisjoint(version.motions)]
    if agreed:
        return None if agreed[-1].latest else agreed[-1]
    in_force = None if proposal.adopted is None else proposal.adopted.version
    return next((version for version in proposal.versions if version.version == in_force and not version.latest), None)


def _find_commented_text(visit: Visit, proposal: Proposal, answer: ProposalAnswer) -> VersionAnswer | None:
    """Return the version of a proposal on which the reader last commented.

    None if there is none, or if the reader has written or commented on the latest version.
    """
    talk, latest = visit.council.talk, {entry.version for entry in answer.versions if entry.latest}
    for version in reversed(proposal.ordered()):
        id = format_operation_id(version.id)
        has_commented = any(talk.remarks[remark].author == visit.me for remark in talk.thread.get(version.id, ()))
        if id in latest and (has_commented or version.author == visit.me):
            return None
        if has_commented:
            return next((entry for entry in answer.versions if entry.version == id), None)
    return None


ROUTES = [show_proposal_editor, show_proposal]
