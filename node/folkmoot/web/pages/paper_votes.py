"""Votes on paper for members without a phone.

The pages list whom a member helps, print their ballot papers, and have the forms for typing them in.
"""

from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from litestar import Response, get
from litestar.params import FromPath

from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS
from folkmoot.views.messages.discussion.attachments import list_ballot_files
from folkmoot.views.messages.motions.motion_details import describe_open_motion
from folkmoot.views.pending.ballots import build_vote_requests
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.pending.leaving import list_unsettled_items
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.ballots.ballot_states import is_open
from folkmoot.views.queries.ballots.proxies import is_barred
from folkmoot.views.queries.ballots.refused_yes import check_yes
from folkmoot.views.queries.discussion.proposal_status import ProposalStatuses
from folkmoot.views.schemas import FileAnswer
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot.web.components.ballots.ballot_form import BallotForm, build_ballot_form
from folkmoot.web.components.ballots.ballot_notes import find_assembly_path, list_ballot_notes
from folkmoot.web.components.ballots.secret_votes import describe_ballot_secrecy
from folkmoot.web.components.ballots.voted_texts import (
    add_subject,
    can_vote_yes,
    describe_voted_change,
    list_voted_texts,
    make_impersonal,
)
from folkmoot.web.components.discussion.change import ChangeView, build_change
from folkmoot.web.components.discussion.proposal_editing import get_version
from folkmoot.web.components.federation.matters import describe_scope, get_ballot_matter
from folkmoot.web.components.pending_items import describe_pending
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id
from folkmoot_protocol.time_units import DAY_MS


class _PaperBallot(NamedTuple):
    """An open ballot, as it is printed for a member without a phone.

    line: the ballot, with the texts that it decides on.
    asked: the form with the ballot's options for this member.
    voted: whether the member has voted.
    notes: from `list_ballot_notes`.
    answers: the untranslated label of each answer.
    assembly_path: from `find_assembly_path`.
    secrecy: from `describe_ballot_secrecy`.
    """

    line: BallotAnswer
    asked: BallotForm
    voted: bool
    notes: list[str]
    answers: Mapping[str, str]
    assembly_path: str | None
    texts: list[ChangeView]
    headline: str | None
    scope: str
    files: list[FileAnswer]
    secrecy: list[str]


class _PaperAssent(NamedTuple):
    """A proposal, motion or request to join that a member without a phone can agree to on paper.

    id: the id of that item.
    what: the id to which the agreement refers. For a proposal this is the version in `text`, otherwise `id`.
    holds: the id of the proposal's version that is in force, empty if there is none. None for other items.
    """

    id: str
    title: str
    text: ChangeView | None
    what: str
    holds: str | None
    consequences: Sequence[str] = ()


_RECENT_MS: Final = 30 * DAY_MS
"""The age in ms up to which a proposal that few members support is printed for someone who has not answered it."""
_MAX_QUESTIONS: Final = 20
"""The highest number of questions, apart from votes and motions, that are printed for someone at a time."""
_ASSENT_KINDS: Final = ("join", "motion", "proposal", "changed", "alternative", "carried")
"""The kinds of questions that a member answers only by agreeing, such as `motion`."""


@get("/c/{council:str}/paper", sync_to_thread=False)
def show_paper_voters(visit: VisitDependency) -> Response[str]:
    """Show the members whose paper votes the reader enters for them.

    Only the reader's phone knows who they are, so a script fills in the list.
    """
    members = " ".join(format_operation_id(id) for id in visit.council.head.members)
    return render_page(visit, "paper_voters.html", "us", members=members)


@get("/c/{council:str}/paper/{voter:str}")
async def show_paper_ballots(visit: VisitDependency, voter: FromPath[str]) -> Response[str]:
    """Show the open ballots of a member without a phone (`voter`) to the member who enters their votes for them.

    The ballots are forms on the screen, and ballot papers in print.
    """
    member = get_voter(visit, voter)
    reader = get_reader(visit)
    papers = []
    for ballot in list(visit.council.ballot_box.running.values()):
        if member not in ballot.roll or ballot.drawn or not is_open(visit.service, visit.council, ballot):
            continue
        if ballot.secret and is_barred(ballot, member):
            continue
        papers.append(await _build_paper_ballot(visit, ballot, member))
    papers.sort(key=lambda paper: paper.line.deadline)
    return render_page(
        visit,
        "paper_ballots.html",
        "us",
        who=visit.names.person(member),
        papers=papers,
        voter_has_no_shares=not visit.council.head.members[member].has_vote,
        yeses=[
            assent
            for item in list_inbox_items(
                visit.service, visit.council, member, reader.now - _RECENT_MS, zone=reader.language.zone
            )
            if item.kind in _ASSENT_KINDS and (assent := await _build_paper_assent(visit, item))
        ],
        asked=[
            (
                item.words,
                [(answer.words, encode([answer.kind, answer.body, [*answer.needs]]).hex()) for answer in item.answers],
            )
            for item in list_unsettled_items(visit.service, visit.council, visit.names, member, reader.language.zone)
            if item.answers
        ][:_MAX_QUESTIONS],
    )


async def _build_paper_ballot(visit: Visit, ballot: Ballot, member: Membership) -> _PaperBallot:
    texts = [make_impersonal(one) for one in await list_voted_texts(visit, ballot)]
    form = build_ballot_form(build_shown_question(visit.names, ballot), member, ballot.id)
    form = form._replace(is_barred=is_barred(ballot, member), can_agree=can_vote_yes(visit, ballot, texts))
    return _PaperBallot(
        ballots.build_ballot_answer(visit.service, visit.council, ballot, voter=member),
        form.with_key_check(check_yes(visit.service, visit.council, ballot)),
        _find_vote_request(visit, ballot, member) not in ("vote", "vote-again"),
        list_ballot_notes(visit, ballot),
        ANSWER_LABELS,
        find_assembly_path(visit, ballot),
        texts,
        describe_voted_change(visit, texts),
        describe_scope(visit, get_ballot_matter(visit.council, ballot)),
        list_ballot_files(visit.service, visit.council, ballot.id),
        describe_ballot_secrecy(visit, ballot),
    )


async def _build_paper_assent(visit: Visit, item: TurnAnswer) -> _PaperAssent | None:
    council = visit.council
    id = parse_operation_id(item.id)
    proposal = council.discussion.proposals.get(id)
    if proposal is None:
        title = describe_pending(visit, item, get_reader(visit)).words
        return _PaperAssent(item.id, title, None, item.id, None, describe_open_motion(council, visit.names, id))
    statuses = ProposalStatuses(visit.service, council, visit.names)
    asked = statuses.find_asked(proposal).version
    adopted = council.head.adopted.get(id)
    asked = get_version(proposal, item.page.partition("?text=")[2]) or asked
    if (carried := statuses.find_carried(proposal, asked.id)) is not None and carried.wording is None:
        return None  # No one has signed the merge yet, and the old version would undo the last decision.
    in_force = "" if adopted is None else format_operation_id(adopted.version)
    change = add_subject(visit, make_impersonal(await build_change(visit, asked.id)))
    return _PaperAssent(item.id, change.title, change, change.text.version, in_force)


def _find_vote_request(visit: Visit, ballot: Ballot, member: Membership) -> str | None:
    """Return what a ballot asks of a member, as the kind of its request, such as "vote". None if it asks nothing."""
    requests = build_vote_requests(visit.service, visit.council, ballot, member)
    return requests[member].kind if requests else None


def get_voter(visit: Visit, voter: str) -> Membership:
    """Return the member with this id.

    Raises `AccessDenied` if there is none, or if the member is another council and not a person.
    """
    member = Membership(parse_operation_id(voter))
    record = visit.council.head.members.get(member)
    if record is None or record.seat is not None:
        raise AccessDenied
    return member


ROUTES = [show_paper_voters, show_paper_ballots]
