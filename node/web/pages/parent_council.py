"""The pages of a parent council: who represents us there, what it decides and asks, and what we answer."""

from typing import Any, Final, NamedTuple

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, JSONBody

from node.api.messages import parent_council as words
from node.api.messages import status
from node.api.messages.attachments import find_missing_part
from node.api.messages.binding_decisions import describe_binding_decision as words_of
from node.api.messages.binding_decisions import (
    describe_binding_outcome,
    describe_endorsement_figures,
    describe_parent_result,
)
from node.api.messages.opener_choices import describe_counting_choices
from node.api.messages.people import PeopleNames
from node.api.messages.reader_context import Reader
from node.api.messages.shown_question import build_shown_question
from node.api.messages.vote_counts import ANSWER_LABELS, format_choice
from node.api.queries import ballots
from node.api.queries.binding_decisions import build_binding_answer, get_endorsement_title
from node.api.queries.councils import count_voters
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
from node.web.components.ballot_form import BallotForm, build_ballot_form
from node.web.components.decision_path import build_decision_path
from node.web.components.matters import describe_scope_for_commune, get_ballot_matter
from node.web.components.parent_council import describe_missing_vote, describe_parent_decisions, get_parent_ballot
from node.web.components.parent_membership import encode_delegates
from node.web.components.tellers import describe_parent_silence
from node.web.components.voted_texts import can_show_all, describe_voted_change, list_parent_texts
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
    reasons: those given for the choice.
    """

    words: str
    yes: int
    needed: int
    mine: bool
    apart: int
    alone: bool
    reasons: tuple[str, ...]
    idle: bool
    """Whether enough members agree to the answer, but one more signature is needed.

    Any member can give it by agreeing again.
    """
    again: bool
    """Whether the reader agreed without knowing that the council had decided on another answer."""


@get("/c/{council:str}/above/{parent:str}", sync_to_thread=False)
def show_parent_council(visit: VisitDependency, parent: FromPath[str]) -> Response[str]:
    """Show a parent council: our delegates, the questions to us, and the outcome of our answers."""
    mandate = _get_mandate(visit, parent)
    reader, parent_council = get_reader(visit), visit.service.councils.get(parse_operation_id(parent))
    standings = [
        standing
        for standing in list_seat_standings(visit.service, visit.council)
        if standing.parent == parent and standing.council == mandate.council
    ]
    running = [standing for standing in standings if standing.ballot.state == "open" and standing.ballot.void is None]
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
        enters=parent_council is not None and visit.hall.find_membership(parent_council, visit.device) is not None,
        ends=mandate.until
        if mandate.state == "running" and (mandate.until or _ENDLESS_MANDATE_MS) < _ENDLESS_MANDATE_MS
        else None,
        rests=me in mandate.resting,
        others=encode_delegates(
            [
                substitute
                for substitute in list_substitutes(visit.council, parse_operation_id(parent))
                if format_did_key(substitute.person) not in mandate.resting
            ]
        ),
        beside=encode_delegates(list_delegates(visit.council, parse_operation_id(parent)))
        if _can_step_in(visit, parent_council, mandate)
        else None,
        person=me,
        term=mandate.limits["term"] if mandate.limits else _DEFAULT_TERM_SECONDS,
        needed=visit.council.charter.thresholds["adoption"].needed(count_voters(visit.council)),
        asks=[(standing, _describe_standing(visit, standing)) for standing in running],
        before=[(standing, _describe_standing(visit, standing)) for standing in standings if standing not in running][
            :_MAX_LATEST
        ],
        decided=[] if parent_council is None else describe_parent_decisions(visit, parent_council)[:_MAX_LATEST],
        standing=describe_missing_vote(visit, parent_council, mandate.parent_name),
        tree=[] if parent_council is None else build_seats(visit.service, parent_council).seats,
    )


def _can_step_in(visit: Visit, parent: Council | None, mandate: MandateAnswer) -> bool:
    """Return whether the reader can be added as a substitute for our delegate without any other change.

    Adding someone starts a new term for the delegate, so this is not possible if our rules limit the number of terms.

    parent: the parent council, None if its log is not on this node.
    """
    member = visit.council.head.members[visit.me]
    return (
        mandate.state == "running"
        and not mandate.void
        and mandate.limits is None
        and 0 < len(mandate.delegates) < MAX_DELEGATES
        and member.seat is None
        and all(delegate.person != format_did_key(member.person) for delegate in mandate.delegates)
        and parent is not None
        and find_seat(parent, visit.council.id) is not None
    )


def _describe_standing(visit: Visit, standing: StandAnswer) -> str:
    parent = visit.service.councils[parse_operation_id(standing.parent)]
    ballot = parent.box.ballots[parse_operation_id(standing.ballot.ballot)]
    is_voting = standing.ballot.state == "open" and not ballot.endorsing
    return words.describe_seat_vote(
        standing.seat, get_reader(visit).language, runs=is_voting, unseen=ballot.body.hidden
    )


@get("/c/{council:str}/asked/{ballot:str}")
async def show_parent_ballot(visit: VisitDependency, ballot: FromPath[str]) -> Response[str]:
    """Show a parent council's question, and this council's answer to it."""
    parent, parent_ballot = get_parent_ballot(visit, ballot)
    service, reader = visit.service, get_reader(visit)
    texts = await list_parent_texts(visit, parent, parent_ballot)
    answer = ballots.build_ballot_answer(service, parent, parent_ballot)
    seat = next((vote for vote in answer.votes if vote.voter.person == format_operation_id(visit.council.id)), None)
    language = reader.language
    seat_vote = None if seat is None else seat.seat
    # The seat has no delegate if the ballot ends after the mandate.
    can_vote = parent_ballot.endorsing or (seat_vote is not None and seat_vote.delegate is not None)
    instructions = [
        _build_instruction_row(instruction, answer.question, visit.me, language)
        for instruction in list_proposed_instructions(visit.council, parent_ballot.id)
    ]
    parent_names = PeopleNames(service, parent)
    form = build_ballot_form(build_shown_question(parent_names, parent_ballot), visit.me, parent_ballot.id)
    own_round = find_matching_ballot(service, parent, parent_ballot, visit.council)
    own_sums = (
        None
        if own_round is None or form.giving is None
        else sum_own_pledges(service, visit.council, own_round, form.giving)
    )
    endorsement = get_endorsement(service, parent, parent_ballot.id) if parent_ballot.endorsing else None
    title = answer.title if endorsement is None else get_endorsement_title(service, parent, parent_ballot)
    mandate = _get_mandate(visit, format_operation_id(parent.id))
    outcome, summary = _describe_outcome(visit, parent, parent_ballot, answer)
    matter = get_ballot_matter(parent, parent_ballot)
    can_agree = can_show_all(texts) and find_missing_part(service, parent, parent_ballot.id) != "text"
    return render_page(
        visit,
        "parent_ballot.html",
        "us",
        it=answer,
        texts=texts,
        asked=form._replace(amounts=own_sums or form.amounts, can_agree=can_agree),
        own=None if own_round is None else format_operation_id(own_round.id),
        ours=own_sums,
        notes=[*answer.notes, *describe_counting_choices(parent_names, parent_ballot)],
        answers=ANSWER_LABELS,
        parent=mandate.parent,
        quiet=describe_parent_silence(visit, parse_operation_id(mandate.parent), get_reader(visit).language),
        parent_name=mandate.parent_name,
        speaks=mandate.delegates[0] if mandate.state == "running" and mandate.delegates and can_vote else None,
        stands=None
        if seat_vote is None
        else words.describe_seat_vote(
            seat_vote,
            reader.language,
            runs=answer.state == "open" and not parent_ballot.endorsing,
            unseen=answer.hidden,
        ),
        wishes=instructions,
        settled=seat is not None and seat.seat is not None and seat.seat.says is not None,
        open=_can_instruct(answer, form, seat, refers_down=parent_ballot.endorsing and visit.council.head.refers),
        text=endorsement,
        scope=describe_scope_for_commune(visit, parent, matter),
        is_bound=is_bound_by(visit.council, parent.id, matter),
        title=describe_voted_change(visit, texts) or title or reader.language.gettext("A vote"),
        came=outcome,
        way=build_decision_path(visit, answer, seat, summary, mandate.parent) if answer.state == "certified" else [],
        figures=("", "") if endorsement is None else describe_endorsement_figures(endorsement, reader.language),
        endorser=lambda endorser: words.describe_endorser(endorser, reader.language),
    )


def _describe_outcome(visit: Visit, parent: Council, ballot: Ballot, answer: BallotAnswer) -> tuple[str, str]:
    """Describe the outcome of a parent council's ballot, in full and in one sentence.

    Both texts are empty while the ballot is open.
    """
    reader = get_reader(visit)
    binding = build_binding_answer(visit.service, parent, ballot, visit.council) if ballot.endorsing else None
    if binding is not None:
        return str(words_of(binding, reader)), describe_binding_outcome(binding, reader)
    if answer.state == "open" or ballot.endorsing:
        return "", ""
    name, matter = visit.names.council(parent.id), get_ballot_matter(parent, ballot)
    summary = None if answer.brief is None else describe_parent_result(name, answer.brief, reader.language, matter)
    if summary is not None:
        return summary, summary
    state = status.describe_ballot_status(answer, Reader(reader.now, None, reader.language))
    return str(state), state.words


def _can_instruct(ballot: BallotAnswer, form: BallotForm, seat: VoterAnswer | None, *, refers_down: bool) -> bool:
    """Return whether members can still decide their council's vote in a parent council's ballot.

    form: the form of that ballot.
    seat: the council's entry among the voters, None if it has none.
    refers_down: whether the council forwards the question to its own member councils, so that its members cannot choose.
    """
    has_seat = seat is not None
    return (
        has_seat
        and not refers_down
        and ballot.state == "open"
        and ballot.void is None
        and not ballot.hidden
        and form.shape != "none"
    )


def _build_instruction_row(
    instruction: ProposedInstruction, question: QuestionAnswer, me: bytes, language: Language
) -> _InstructionRow:
    split, allowed = instruction.effect.split, instruction.effect.allowed
    if allowed:
        text = language.gettext(
            "One of these: %(options)s",
            options=language.join_parts(format_choice(question, choice, language) for choice in allowed),
        )
    elif len(split) == 1 and split[0][0] == split[0][1]:
        text = format_choice(question, split[0][2], language)
    else:
        text = language.join_parts(
            f"{share}/{total} {format_choice(question, part, language)}" for share, total, part in split
        )
    return _InstructionRow(
        text,
        len(instruction.yes),
        instruction.needed,
        me in instruction.yes,
        len(instruction.apart),
        me in instruction.apart,
        instruction.reasons,
        instruction.idle,
        me in instruction.unaware,
    )


@post("/c/{council:str}/asked/{ballot:str}", status_code=200, sync_to_thread=False)
def draft_instruction(
    visit: VisitDependency, ballot: FromPath[str], data: JSONBody[InstructionRequest]
) -> TellingAnswer:
    """Return the operations that a member signs to support a choice as this council's vote in a parent council.

    ballot: the id of the parent council's ballot.
    data: the choice, and the reasons for it.
    """
    parent, parent_ballot = get_parent_ballot(visit, ballot)
    return build_instruction_plan(
        visit.council, parent, parent_ballot, visit.me, data.choice, " ".join(data.why.split())
    )


def _get_mandate(visit: Visit, parent: str) -> MandateAnswer:
    mandate = next((entry for entry in list_mandates(visit.service, visit.council) if entry.parent == parent), None)
    if mandate is None:
        raise AccessDenied
    return mandate


ROUTES = [show_parent_council, show_parent_ballot, draft_instruction]
