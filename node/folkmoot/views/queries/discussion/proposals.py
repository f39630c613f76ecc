"""Proposals as the API shows them: versions, motions and comments."""

from bisect import insort
from collections.abc import Container, Mapping
from functools import partial
from heapq import nlargest
from typing import Literal

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import (
    attachment_text,
    list_attached_files,
    proposal_title,
    version_number,
)
from folkmoot.views.messages.discussion.current_text import find_base_version, is_version_erased, list_latest_versions
from folkmoot.views.messages.federation.waiting_effects import describe_ballot_title
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.handovers import build_handover_answer, find_deciding_committee
from folkmoot.views.queries.ballots.strongly_affected import list_affected_by_proposal
from folkmoot.views.queries.ballots.text_votes import find_deciding_vote, format_vote_warnings, map_version_ballots
from folkmoot.views.queries.cache import cached_by_texts
from folkmoot.views.queries.discussion.alternatives import carries_data, is_same_wording
from folkmoot.views.queries.discussion.comments import list_comments
from folkmoot.views.queries.discussion.proposal_status import (
    ProposalStatuses,
    VersionBallot,
    get_adoption,
    list_comment_ids,
    map_proposed_matters,
)
from folkmoot.views.queries.discussion.suggestions import build_suggestion_answer, list_suggestions
from folkmoot.views.queries.federation.endorsements import find_proposal_endorsement
from folkmoot.views.queries.federation.matters import list_bound_councils
from folkmoot.views.queries.latest_first import sort_latest_first
from folkmoot.views.queries.motions.assignments import build_assignment_answer
from folkmoot.views.queries.motions.motions import build_motion_answer
from folkmoot.views.queries.motions.rules_and_tasks import is_rule
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.schemas import AdoptedAnswer, ProposalAnswer, ProposalLine, VersionAnswer
from folkmoot.views.schemas.annotations import SummaryAnswer
from folkmoot.views.schemas.proposals import AlternativeAnswer, AmendmentAnswer, CurrentAnswer, ProposalVote
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal, Version
from folkmoot_protocol.council.epoch.motions import MotionCount
from folkmoot_protocol.council.operations.annotations import SayInApp
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


def list_proposals(
    service: CouncilSource, council: Council, since: int = 0, most: int | None = None
) -> list[ProposalLine]:
    """List the proposals, the latest first.

    since: only those with a version signed after this time (ms).
    most: the largest number to return.
    """
    statuses = ProposalStatuses(service, council, PeopleNames(service, council))
    selected = [
        item
        for item in _sort_proposals(council)
        if since <= 0 or any(version.time > since for version in item.versions.values())
    ]
    return service.faults.build_each(
        "features",
        "a proposal in a list",
        selected[: None if most is None else max(0, most)],
        partial(build_proposal_line, service, council, statuses),
    )


def build_proposal_line(
    service: CouncilSource, council: Council, statuses: ProposalStatuses, proposal: Proposal
) -> ProposalLine:
    """Summarize a proposal for the API's lists: its title, author, state, number of versions, and who agrees to it."""
    return ProposalLine(
        proposal=format_operation_id(proposal.id),
        title=proposal_title(service, council, proposal),
        author=statuses.names.person(proposal.author),
        time=proposal.ordered()[0].time,
        state=_get_state(council, proposal),
        versions=len(proposal.versions),
        stands=_describe_state(service, council, proposal),
        standing=statuses.build_standing(proposal),
    )


def is_erased(council: Council, proposal: Proposal) -> bool:
    """Return whether every version of a proposal was erased, so that no one can agree to it any more."""
    return all(is_version_erased(council, version) for version in proposal.versions)


def list_open_proposals(council: Council) -> list[Proposal]:
    """List the proposals that are neither adopted, withdrawn nor erased, the latest first."""
    untouched, others, places = _list_unadopted(council)
    proposals = list(untouched)
    for proposal in others:
        if _get_state(council, proposal) == "open" and not is_erased(council, proposal):
            insort(proposals, proposal, key=lambda one: places[one.id])
    return proposals


@cached_by_texts
def _list_unadopted(council: Council) -> tuple[list[Proposal], list[Proposal], dict[bytes, int]]:
    """Return the proposals that were not adopted as `(untouched, others, places)`, each list with the latest first.

    untouched: the proposals with no withdrawal and no erased version. These are open without a further check.
    others: the rest, some of which may still be open.
    places: the position of each proposal among all of them, by its id.
    """
    erased = council.discussion.erasures.keys() | {operation for operation, _ in council.head.erased}
    unadopted = [item for item in _sort_proposals(council) if item.id not in council.head.adopted]
    places = {item.id: place for place, item in enumerate(unadopted)}
    others = [item for item in unadopted if item.withdrawn or not erased.isdisjoint(item.versions)]
    other_ids = {item.id for item in others}
    return [item for item in unadopted if item.id not in other_ids], others, places


@cached_by_texts
def _sort_proposals(council: Council) -> list[Proposal]:
    """Return all proposals, the latest first."""
    by_first_version = {
        (item.versions.get(id) or item.ordered()[0]).id: item for id, item in council.discussion.proposals.items()
    }
    return [by_first_version[id] for id in sort_latest_first(council, by_first_version)]


def _get_state(council: Council, proposal: Proposal) -> Literal["open", "adopted", "withdrawn"]:
    if proposal.id in council.head.adopted:
        return "adopted"
    return "withdrawn" if council.withdrawn(proposal.id) else "open"


def _describe_state(service: CouncilSource, council: Council, proposal: Proposal) -> str:
    state = _get_state(council, proposal)
    if proposal.id not in council.head.referred:
        return state
    endorsement = find_proposal_endorsement(service, council, proposal.id)
    return state if endorsement is None else f"{state}; it {endorsement.words}"


def build_proposal_answer(
    service: CouncilSource,
    council: Council,
    proposal: Proposal,
    newest: int | None = None,
    *,
    statuses: ProposalStatuses | None = None,
    brief: bool = False,
    texts: Container[bytes] | None = None,
) -> ProposalAnswer:
    """Build the API's full answer about a proposal: its state, versions and comments, and who agrees to it.

    newest: include only so many of the latest comments, and those that they reply to.
    statuses: to reuse, if the caller has them.
    brief: whether to leave out the motions, comments, suggestions and warnings, which take the most time.
    texts: the ids of the only versions whose text is read, since a member can write any number of long ones.
    """
    statuses = statuses or ProposalStatuses(service, council, PeopleNames(service, council))
    names = statuses.names
    adopted = council.head.adopted.get(proposal.id)
    adoptions = statuses.adoptions.get(proposal.id, [])
    latest = {version.id for version in list_latest_versions(council, proposal)}
    versions = proposal.ordered()
    arranged = statuses.arrange(proposal)
    roots = [version.id for version in versions] + [fact.id for fact in adoptions]
    annotations = council.annotations.about(*proposal.versions)
    # Members can also reply to annotations, such as a statement by someone who is strongly affected.
    roots += [annotation.id for annotation in annotations if not isinstance(annotation.body, SayInApp)]
    shown = None if newest is None or brief else select_newest_comments(council, roots, newest)
    matters = map_proposed_matters(council, proposal) if council.head.seats else {}
    groups = group_twins(council)
    adoptions = [fact for fact in adoptions if groups.is_lead(fact.id)]
    motions: dict[bytes, list[str]] = {}
    for fact in adoptions:
        motions.setdefault(get_adoption(fact).version, []).append(format_operation_id(fact.id))
    vote_warnings = {} if brief else _map_vote_warnings(service, council, statuses, proposal)
    return ProposalAnswer(
        proposal=format_operation_id(proposal.id),
        council=format_operation_id(council.id),
        title=proposal_title(service, council, proposal),
        author=names.person(proposal.author),
        time=versions[0].time,
        state=_get_state(council, proposal),
        adopted=None
        if adopted is None
        else AdoptedAnswer(
            version=format_operation_id(adopted.version),
            number=version_number(proposal, adopted.version),
            epoch=adopted.epoch,
            matter=adopted.matter or None,
            binds=list_bound_councils(council, names, adopted.matter),
        ),
        endorsement=find_proposal_endorsement(service, council, proposal.id),
        versions=[
            _build_version(
                service,
                council,
                names,
                version,
                number,
                version.id in latest,
                motions,
                matters,
                arranged.support,
                has_text=texts is None or version.id in texts,
            )
            for number, version in enumerate(versions, start=1)
        ],
        motions=[] if brief else [build_motion_answer(service, council, names, fact) for fact in adoptions],
        comments=[]
        if brief
        else [comment for root in roots for comment in list_comments(service, council, names, root, shown)],
        standing=statuses.build_standing(proposal),
        touched=list_affected_by_proposal(service, council, names, proposal),
        deed=None if adopted is None else build_assignment_answer(service, council, names, adopted.version),
        summaries=[
            SummaryAnswer(
                format_operation_id(summary.id),
                names.person(summary.author),
                summary.time,
                attachment_text(service, council, summary.id, getattr(summary.body, "text", None)),
            )
            for summary in council.annotations.summaries(proposal.id)
        ],
        rule=is_rule(council, proposal.id),
        closes=hooks.check_closing_report.ask(council, proposal, None if adopted is None else adopted.version),
        current=CurrentAnswer(
            format_operation_id(arranged.current.version.id),
            arranged.current.why,
            format_operation_id(find_base_version(council, proposal).id),
            [format_operation_id(copy.id) for copy in arranged.text.copies],
            carries_data(service, council, arranged.current.version.id),
        ),
        alternatives=[
            AlternativeAnswer(
                format_operation_id(wording.version.id),
                [format_operation_id(copy.id) for copy in wording.copies],
                statuses.format_members(() if wording.best is None else wording.best.yes),
                statuses.get_needed(wording),
            )
            for wording in arranged.alternatives
        ],
        amendments=[
            AmendmentAnswer(
                list(map(format_operation_id, one.ids)),
                one.title,
                one.text,
                None if one.wording is None else format_operation_id(one.wording.version.id),
            )
            for one in statuses.list_carried(proposal)
        ],
        voting=[
            format_operation_id(one.adopts) for one in statuses.list_endangered_ballots(proposal, None) if one.adopts
        ],
        votes=[_build_vote(service, council, one) for one in statuses.list_votes(proposal)],
        handover=None if brief else build_handover_answer(service, council, proposal),
        vote_warnings=vote_warnings,
        deciding_votes={
            id: format_operation_id(ballot.id)
            for id in vote_warnings
            if (ballot := find_deciding_vote(service, council, parse_operation_id(id)))
        },
        suggestions=[
            build_suggestion_answer(service, council, names, *suggestion)
            for suggestion in (() if brief else list_suggestions(council, proposal))
        ],
    )


def _build_vote(service: CouncilSource, council: Council, vote: VersionBallot) -> ProposalVote:
    standing = find_standing(service, council, vote.ballot)
    return ProposalVote(
        ballot=format_operation_id(vote.ballot.id),
        title=describe_ballot_title(service, council, vote.ballot),
        version=None if vote.version is None else format_operation_id(vote.version),
        end=standing.end,
        all_answered=standing.all_answered,
    )


def _map_vote_warnings(
    service: CouncilSource, council: Council, statuses: ProposalStatuses, proposal: Proposal
) -> dict[str, list[str]]:
    has_no_ballot = map_version_ballots(council).keys().isdisjoint(proposal.versions)
    if has_no_ballot and find_deciding_committee(service, council, proposal) is None:
        return {}
    warnings: dict[str, list[str]] = {}
    for wording in statuses.list_open(proposal):
        lines = format_vote_warnings(service, council, statuses.names, wording.version.id)
        if not lines:
            continue
        for id in proposal.versions:
            if is_same_wording(service, council, wording.version.id, id):
                warnings[format_operation_id(id)] = lines
    return warnings


def _build_version(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    version: Version,
    number: int,
    latest: bool,
    motions: Mapping[bytes, list[str]],
    matters: Mapping[bytes, str],
    support: Mapping[bytes, MotionCount],
    *,
    has_text: bool,
) -> VersionAnswer:
    """Build the API's answer about one version of a proposal, with its title, text, author and attached files.

    motions: version id -> the ids of the motions to adopt that version.
    matters: version id -> its subject, such as `transport`, if it binds only the member councils that delegated that
        subject.
    """
    body = version.body
    base = council.discussion.proposals[council.discussion.proposal_of[version.id]].versions.get(
        version.replaces or b""
    )
    # Without a title, programs would look past the erased one, and show one to which no supporter has agreed.
    has_lost_title = body.title is None and base is not None and base.body.title in council.erased(base.id)
    title = attachment_text(service, council, version.id, body.title)
    is_title_late = title is None and base is not None and body.title not in (None, *council.erased(version.id))
    return VersionAnswer(
        version=format_operation_id(version.id),
        number=number,
        replaces=None if version.replaces is None else format_operation_id(version.replaces),
        author=names.person(version.author),
        time=version.time,
        title="" if has_lost_title or is_title_late else title,
        text=attachment_text(service, council, version.id, body.text) if has_text else None,
        erased=body.text in council.erased(version.id),
        note=attachment_text(service, council, version.id, getattr(body, "note", None)),
        files=list_attached_files(service, council, version.id, body.files or ()),
        motions=motions.get(version.id, []),
        latest=latest,
        matter=matters.get(version.id) or None,
        agree=sorted(map(format_operation_id, support[version.id].yes)) if version.id in support else [],
    )


def select_newest_comments(council: Council, roots: list[bytes], limit: int) -> set[bytes]:
    """Return the ids of the `limit` latest comments on a proposal, plus those of the comments that they reply to.

    "Latest" refers to the order of the log.

    roots: the ids of what members can comment on, such as the proposal's versions and the motions to adopt them.
    """
    remarks = council.discussion.remarks
    latest = nlargest(limit, ((remarks[id].depth, id) for id in list_comment_ids(council, roots)))
    shown = set[bytes]()
    for _, id in latest:
        while id in remarks and id not in shown:
            shown.add(id)
            id = remarks[id].on
    return shown
