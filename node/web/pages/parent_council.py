"""The pages of a parent council: who represents us there, what it decides and asks, and what we answer."""

from typing import Any, Final, NamedTuple

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, JSONBody

from node.api.messages import parent_council as words
from node.api.messages import status
from node.api.messages.binding_decisions import describe_binding_decision as words_of
from node.api.messages.binding_decisions import (
    describe_binding_outcome,
    describe_endorsement_figures,
    describe_parent_result,
)
from node.api.messages.reader_context import Reader
from node.api.messages.vote_counts import ANSWER_LABELS, format_choice
from node.api.queries import ballots
from node.api.queries.binding_decisions import build_binding_answer, get_endorsement_title
from node.api.queries.endorsements import get_endorsement
from node.api.queries.instructions import ProposedInstruction, build_instruction_plan, list_proposed_instructions
from node.api.queries.mandates import (
    MANDATE_WARNING_MS,
    is_delegate_key_lost,
    list_delegates,
    list_mandates,
    list_substitutes,
)
from node.api.queries.matters import is_bound_by
from node.api.queries.pledges_between_councils import find_matching_ballot, sum_own_pledges
from node.api.queries.seat_status import list_seat_standings
from node.api.queries.seats import build_seats, find_seat
from node.api.schemas.ballots import BallotAnswer, QuestionAnswer, VoterAnswer
from node.api.schemas.mandates import MandateAnswer, StandAnswer, TellingAnswer
from node.i18n.languages import Language
from node.parsing.pledges import get_ballot_question
from node.web.components.ballot_form import BallotForm, build_ballot_form
from node.web.components.decision_path import build_decision_path
from node.web.components.matters import describe_scope_for_commune, get_ballot_matter
from node.web.components.parent_council import describe_missing_vote, describe_parent_decisions, get_parent_ballot
from node.web.components.parent_membership import encode_delegates
from node.web.components.tellers import describe_parent_silence
from node.web.rendering import get_reader, render_page
from node.web.visits import AccessDenied, Visit, VisitDependency
from protocol.council.council import Council
from protocol.council.voting.ballot import Ballot
from protocol.ids import format_did_key, format_operation_id, parse_operation_id
from protocol.light_client.mandate import MAX_DELEGATES

_MAX_LATEST: Final = 5
_DEFAULT_TERM_SECONDS: Final = 365 * 86_400
"""How long a delegate can represent us in a parent council if the charter sets no term, in seconds."""
_ENDLESS_MANDATE_MS: Final = 32_503_680_000_000
"""The year 3000, in ms. A delegate whose term ends later than this represents us until we choose someone else."""


class InstructionRequest(msgspec.Struct, frozen=True):
    """A member's proposal for how this council should vote in a parent council's ballot.

    why: the reasons to give to the other members of the parent council.
    """

    choice: Any
    why: str = ""


class _InstructionRow(NamedTuple):
    """A row for one choice that some members want this council to vote for in a parent council's ballot.

    There can be several motions for the same choice, which are counted separately.

    words: the choice, as text.
    yes, needed: how many members agree to the best-supported motion, and how many have to.
    mine: whether the reader agrees to that motion.
    apart: how many members agree only to another motion for this choice.
    alone: whether the reader is counted in `apart`.
    why: the reasons given for the choice.
    """

    words: str
    yes: int
    needed: int
    mine: bool
    apart: int
    alone: bool
    why: str
    idle: bool
    """True if enough members agree to the answer, but one more signature is needed, which any member can give by
    agreeing again.
    """


@get("/c/{council:str}/above/{parent:str}", sync_to_thread=False)
def show_parent_council(visit: VisitDependency, parent: FromPath[str]) -> Response[str]:
    """Show a parent council: our delegates, the questions to us, and the outcome of our answers."""
    mandate = _get_mandate(visit, parent)
    reader, there = get_reader(visit), visit.service.councils.get(parse_operation_id(parent))
    every = [
        one
        for one in list_seat_standings(visit.service, visit.council)
        if one.parent == parent and one.council == mandate.council
    ]
    running = [one for one in every if one.ballot.state == "open" and one.ballot.void is None]
    me = format_did_key(visit.person)
    return render_page(
        visit,
        "parent_council.html",
        "us",
        mandate=mandate,
        quiet=describe_parent_silence(visit, parse_operation_id(parent), reader.language),
        heading=words.describe_delegate(mandate, me, reader),
        mine=mandate.state == "running" and bool(mandate.delegates) and mandate.delegates[0].person == me,
        lost=mandate.state == "running" and is_delegate_key_lost(visit.council, parse_operation_id(parent)),
        soon=mandate.until is not None and mandate.until - MANDATE_WARNING_MS <= reader.now,
        enters=there is not None and visit.hall.find_membership(there, visit.device) is not None,
        ends=mandate.until
        if mandate.state == "running" and (mandate.until or _ENDLESS_MANDATE_MS) < _ENDLESS_MANDATE_MS
        else None,
        rests=me in mandate.resting,
        others=encode_delegates(
            [
                one
                for one in list_substitutes(visit.council, parse_operation_id(parent))
                if format_did_key(one.person) not in mandate.resting
            ]
        ),
        beside=encode_delegates(list_delegates(visit.council, parse_operation_id(parent)))
        if _can_step_in(visit, there, mandate)
        else None,
        person=me,
        term=mandate.limits["term"] if mandate.limits else _DEFAULT_TERM_SECONDS,
        needed=visit.council.charter.thresholds["adoption"].needed(len(visit.council.head.members)),
        asks=[(one, _describe_standing(visit, one)) for one in running],
        before=[(one, _describe_standing(visit, one)) for one in every if one not in running][:_MAX_LATEST],
        decided=[] if there is None else describe_parent_decisions(visit, there)[:_MAX_LATEST],
        standing=describe_missing_vote(visit, there, mandate.parent_name),
        tree=[] if there is None else build_seats(visit.service, there).seats,
    )


def _can_step_in(visit: Visit, there: Council | None, mandate: MandateAnswer) -> bool:
    """Return whether the reader can be added as a substitute for our delegate without any other change.

    Adding someone starts a new term for the delegate, so this is not possible if our rules limit the number of terms.

    there: the parent council, None if its log is not on this node.
    """
    own = visit.council.head.members[visit.me]
    return (
        mandate.state == "running"
        and not mandate.void
        and mandate.limits is None
        and 0 < len(mandate.delegates) < MAX_DELEGATES
        and own.seat is None
        and all(one.person != format_did_key(own.person) for one in mandate.delegates)
        and there is not None
        and find_seat(there, visit.council.id) is not None
    )


def _describe_standing(visit: Visit, one: StandAnswer) -> str:
    there = visit.service.councils[parse_operation_id(one.parent)]
    ballot = there.box.ballots[parse_operation_id(one.ballot.ballot)]
    votes = one.ballot.state == "open" and not ballot.endorsing
    return words.describe_seat_vote(one.seat, get_reader(visit).language, runs=votes, unseen=ballot.body.hidden)


@get("/c/{council:str}/asked/{ballot:str}", sync_to_thread=False)
def show_parent_ballot(visit: VisitDependency, ballot: FromPath[str]) -> Response[str]:
    """Show a parent council's question, and this council's answer to it."""
    there, found = get_parent_ballot(visit, ballot)
    service, reader = visit.service, get_reader(visit)
    it = ballots.build_ballot_answer(service, there, found)
    seat = next((one for one in it.votes if one.voter.person == format_operation_id(visit.council.id)), None)
    language = reader.language
    stood = None if seat is None else seat.seat
    can_vote = found.endorsing or (
        stood is not None and stood.delegate is not None
    )  # false if the ballot ends after the mandate
    wanted = [
        _build_instruction_row(one, it.question, visit.me, language)
        for one in list_proposed_instructions(visit.council, found.id)
    ]
    question = build_ballot_form(get_ballot_question(found.body, found.charter), visit.me, found.id)
    own = find_matching_ballot(service, there, found, visit.council)
    ours = (
        None
        if own is None or question.giving is None
        else sum_own_pledges(service, visit.council, own, question.giving)
    )
    text = get_endorsement(service, there, found.id) if found.endorsing else None
    title = it.title if text is None else get_endorsement_title(service, there, found)
    mandate = _get_mandate(visit, format_operation_id(there.id))
    came, short = _describe_outcome(visit, there, found, it)
    matter = get_ballot_matter(there, found)
    return render_page(
        visit,
        "parent_ballot.html",
        "us",
        it=it,
        asked=question if ours is None else question._replace(amounts=ours),
        own=None if own is None else format_operation_id(own.id),
        ours=ours,
        answers=ANSWER_LABELS,
        parent=mandate.parent,
        quiet=describe_parent_silence(visit, parse_operation_id(mandate.parent), get_reader(visit).language),
        parent_name=mandate.parent_name,
        speaks=mandate.delegates[0] if mandate.state == "running" and mandate.delegates and can_vote else None,
        stands=None
        if stood is None
        else words.describe_seat_vote(
            stood, reader.language, runs=it.state == "open" and not found.endorsing, unseen=it.hidden
        ),
        wishes=wanted,
        settled=seat is not None and seat.seat is not None and seat.seat.says is not None,
        open=_can_instruct(it, question, seat, passes=found.endorsing and visit.council.head.refers),
        text=text,
        scope=describe_scope_for_commune(visit, there, matter),
        is_bound=is_bound_by(visit.council, there.id, matter),
        title=title or reader.language.gettext("A vote"),
        came=came,
        way=build_decision_path(visit, it, seat, short, mandate.parent) if it.state == "certified" else [],
        figures=("", "") if text is None else describe_endorsement_figures(text, reader.language),
        endorser=lambda one: words.describe_endorser(one, reader.language),
    )


def _describe_outcome(visit: Visit, there: Council, found: Ballot, it: BallotAnswer) -> tuple[str, str]:
    """Describe the outcome of a parent council's ballot, in full and in one sentence. Both are empty while it is open.

    there: the parent council.
    found: the ballot.
    it: the API's answer about the ballot.
    """
    reader = get_reader(visit)
    bound = build_binding_answer(visit.service, there, found, visit.council) if found.endorsing else None
    if bound is not None:
        return str(words_of(bound, reader)), describe_binding_outcome(bound, reader)
    if it.state == "open" or found.endorsing:
        return "", ""
    name, matter = visit.names.council(there.id), get_ballot_matter(there, found)
    put = None if it.brief is None else describe_parent_result(name, it.brief, reader.language, matter)
    if put is not None:
        return put, put
    state = status.describe_ballot_status(it, Reader(reader.now, None, reader.language))
    return str(state), state.words


def _can_instruct(it: BallotAnswer, question: BallotForm, seat: VoterAnswer | None, *, passes: bool) -> bool:
    """Return whether members can still decide their council's vote in a parent council's ballot (`it`).

    question: the form of that ballot.
    seat: the council's entry among the voters, None if it has none.
    passes: whether the council forwards the question to its own member councils, so that its members cannot choose.
    """
    voice = seat is not None
    return (
        voice and not passes and it.state == "open" and it.void is None and not it.hidden and question.shape != "none"
    )


def _build_instruction_row(
    one: ProposedInstruction, question: QuestionAnswer, me: bytes, language: Language
) -> _InstructionRow:
    split, allowed = one.effect.split, one.effect.allowed
    if allowed:
        words = language.gettext(
            "One of these: %(options)s",
            options=language.join_parts(format_choice(question, free, language) for free in allowed),
        )
    elif len(split) == 1 and split[0][0] == split[0][1]:
        words = format_choice(question, split[0][2], language)
    else:
        words = language.join_parts(
            f"{share}/{of} {format_choice(question, part, language)}" for share, of, part in split
        )
    return _InstructionRow(
        words, len(one.yes), one.needed, me in one.yes, len(one.apart), me in one.apart, one.effect.why, one.idle
    )


@post("/c/{council:str}/asked/{ballot:str}", status_code=200, sync_to_thread=False)
def draft_instruction(
    visit: VisitDependency, ballot: FromPath[str], data: JSONBody[InstructionRequest]
) -> TellingAnswer:
    """Return the operations that a member signs to support a choice as this council's vote in a parent council.

    ballot: the id of the parent council's ballot.
    data: the choice, and the reasons for it.
    """
    there, found = get_parent_ballot(visit, ballot)
    return build_instruction_plan(visit.council, there, found, visit.me, data.choice, " ".join(data.why.split()))


def _get_mandate(visit: Visit, parent: str) -> MandateAnswer:
    found = next((one for one in list_mandates(visit.service, visit.council) if one.parent == parent), None)
    if found is None:
        raise AccessDenied
    return found


ROUTES = [show_parent_council, show_parent_ballot, draft_instruction]
