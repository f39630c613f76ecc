"""How a commune answers a ballot of its federation: what its members have said so far, and the form for it."""

from typing import Any, NamedTuple

from folkmoot.engine.councils.voters_decide import has_low_quorum
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH
from folkmoot.views.messages.ballots.ballot_status import describe_ballot_status
from folkmoot.views.messages.ballots.opener_choices import describe_counting_choices
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS, format_choice
from folkmoot.views.messages.discussion.attachments import find_missing_part
from folkmoot.views.messages.federation import parent_council as words
from folkmoot.views.messages.federation.answer_force import describe_answer_force
from folkmoot.views.messages.federation.binding_decisions import describe_binding_outcome, describe_parent_result
from folkmoot.views.messages.federation.plain_rankings import reword_seat_rankings
from folkmoot.views.messages.federation.repeated_endorsements import describe_repetition
from folkmoot.views.messages.federation.sheet_formats import SheetFormats
from folkmoot.views.messages.federation.waiting_effects import find_asked_effect
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.messages.tellers.key_checks import check_ballot_keys
from folkmoot.views.pending.ballots import list_allowed_openers
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.ballots.ballot_states import is_open
from folkmoot.views.queries.ballots.turnout import count_needed_voters
from folkmoot.views.queries.federation import answer_ballots
from folkmoot.views.queries.federation.answer_force import build_answer_force
from folkmoot.views.queries.federation.answer_windows import AnswerWindow
from folkmoot.views.queries.federation.binding_decisions import build_binding_answer, get_endorsement_title
from folkmoot.views.queries.federation.councils_above import find_item_above
from folkmoot.views.queries.federation.endorsements import get_endorsement
from folkmoot.views.queries.federation.implied_answers import find_implied_answer
from folkmoot.views.queries.federation.instructions import (
    ProposedInstruction,
    count_needed_answers,
    list_proposed_instructions,
    own_instruction,
)
from folkmoot.views.queries.federation.leads import find_lead_standing
from folkmoot.views.queries.federation.matters import is_bound_by
from folkmoot.views.queries.federation.pledges_between_councils import find_matching_ballot, sum_own_pledges
from folkmoot.views.queries.federation.requested_instructions import list_requested_instructions
from folkmoot.views.schemas.ballots import QuestionAnswer
from folkmoot.views.schemas.endorsements import EndorsementAnswer
from folkmoot.views.schemas.leads import AnswerStanding
from folkmoot.web.components.ballots.ballot_form import build_ballot_form
from folkmoot.web.components.ballots.voted_texts import can_show_all, describe_voted_change
from folkmoot.web.components.discussion.change import ChangeView
from folkmoot.web.components.federation.answer_totals import build_totals_view, describe_own_totals
from folkmoot.web.components.federation.decision_path import build_decision_path
from folkmoot.web.components.federation.matters import describe_scope_for_commune, get_ballot_matter
from folkmoot.web.components.federation.parent_council import get_mandate
from folkmoot.web.components.federation.question_rows import find_own_seat
from folkmoot.web.components.motions.last_answer import build_answer_line
from folkmoot.web.components.tellers.tellers import describe_parent_silence
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.tellers.ballot_question import check_choice


class _OwnVote(NamedTuple):
    """The accepted ballot on a commune's answer.

    quorum: how many have to vote; None if votes differ in weight.
    """

    id: str
    voted: int
    quorum: int | None


class _ProposedAnswer(NamedTuple):
    """An answer that the delegates want to send further up. A plain yes or no would be taken for one's own answer.

    words: None unless it is one of the usual answers, such as no.
    original: the id of the vote that it answers, if the reader may see that.
    """

    words: str | None
    original: str | None


class QuickAnswer(NamedTuple):
    """What surrounds the buttons with which a member answers an endorsement.

    answered: how many members support an answer that is not decided yet.
    needed: how many have to give the same one.
    own: the reader's answer in English; None if they have given none, or have to give it again.
    repetition: why the communes are asked again; empty the first time.
    binds: the sentence on what the answers can decide.
    can_vote: whether the charter lets an answer be a vote too.
    opens: whether the reader's yes or no would open the ballot.
    lacks_vote: whether the reader has answered, but not voted accordingly.
    is_vote_crossed: whether the reader has to answer again, because two devices voted differently.
    uncounted: the id of the commune's ballot, between its end and its count.
    can_block: whether the question fails in this ballot without our yes.
    is_also_answer: whether a yes also gives the proposed answer to the original question.
    standing: how the answers stand, if a lead counts.
    """

    ballot: str
    answered: int
    people: int
    needed: int
    own: str | None
    is_decided: bool
    repetition: str
    binds: str
    can_vote: bool
    opens: bool
    lacks_vote: bool
    is_vote_crossed: bool
    vote: _OwnVote | None
    uncounted: str | None
    can_block: bool
    proposed: _ProposedAnswer | None
    is_also_answer: bool
    standing: AnswerStanding | None


class _InstructionRow(NamedTuple):
    """A row for one choice that some members want this council to vote for in a parent council's ballot.

    There can be several motions for the same choice, which are counted separately.

    words: the choice, as text.
    yes, needed: how many members agree to the best-supported motion, and how many have to.
    mine: whether the reader agrees to that motion.
    apart: how many members agree only to another motion for this choice.
    alone: whether the reader is counted in `apart`.
    reasons: those given for the choice.
    is_whole: whether it gives the whole vote to one choice.
    """

    words: str
    yes: int
    needed: int
    mine: bool
    apart: int
    alone: bool
    reasons: tuple[str, ...]
    is_whole: bool
    idle: bool
    """Whether enough members agree to the answer, but one more signature is needed.

    Any member can give it by agreeing again.
    """
    again: bool
    """Whether the reader agreed without knowing that the council had decided on another answer."""

    @property
    def is_own(self) -> bool:
        """Whether the reader agrees to any motion for this choice."""
        return self.mine or self.alone


def build_quick_answer(
    visit: Visit, ballot: Ballot, endorsement: EndorsementAnswer, window: AnswerWindow | None
) -> QuickAnswer:
    """Return how far the reader and their commune are with answering the endorsement in `ballot`."""
    home = visit.council
    head = visit.council.head
    proposed = list_proposed_instructions(home, ballot.id)
    standing = find_lead_standing(visit.service, home, ballot)
    own = [one.effect.split[0][2] for one in proposed if _stands(one, visit.me)]
    decided = own_instruction(home, ballot.council, ballot.id)
    if decided is not None and not proposed:
        instructions = list_requested_instructions(visit.service, home, ballot.id, visit.me)
        own = [one.words for one in instructions if one.decided and one.own == "yes" and one.words in decided.choices]
    ours = next((one for one in endorsement.councils if one.council == format_operation_id(home.id)), None)
    running = [] if decided else answer_ballots.list_answer_ballots(visit.service, home, ballot)
    deciding = answer_ballots.find_deciding_ballot(visit.service, home, ballot, running)
    vote = None
    if deciding is not None:
        choices = answer_ballots.map_choices(home, deciding)
        charter = deciding.charter
        quorum = (
            None
            if charter.shares is not None or charter.ballots.classes
            else count_needed_voters(deciding, len(deciding.roll))
        )
        vote = _OwnVote(format_operation_id(deciding.id), len(choices), quorum)
    standard = [one for one in running if answer_ballots.is_part_of_question(visit.service, home, one)]
    lacks_vote = visit.me in answer_ballots.list_missing_voters(home, standard, proposed)
    is_vote_crossed = answer_ballots.map_crossed_voters(visit.service, home, standard).get(visit.me, False)
    is_first = answer_ballots.needs_answer_ballot(visit.service, home, ballot, running)
    uncounted = None if decided else answer_ballots.find_uncounted_ballot(visit.service, home, ballot)
    if deciding is not None and deciding is not uncounted:
        uncounted = None  # Another vote has taken its place.
    answered = {member for one in proposed for member in one.yes | one.apart}
    own_answer = next((one for one in own if one in ("yes", "no", "abstain")), None)
    if lacks_vote or is_vote_crossed:
        own_answer = None
    opens = is_first and visit.me in list_allowed_openers(home)
    return QuickAnswer(
        format_operation_id(ballot.id),
        len(answered),
        len(head.members),
        count_needed_answers(home, ballot.council, ballot.id),
        own_answer,
        decided is not None,
        describe_repetition(endorsement, ours, visit.names.language),
        binds=describe_force(visit, window),
        can_vote=has_low_quorum(home.charter),
        opens=opens,
        lacks_vote=lacks_vote,
        is_vote_crossed=is_vote_crossed,
        vote=vote,
        uncounted=None if uncounted is None else format_operation_id(uncounted.id),
        can_block=_can_block(endorsement, format_operation_id(home.id)),
        proposed=_find_proposed_answer(visit, ballot) if endorsement.kind == "instruct" else None,
        is_also_answer=find_implied_answer(visit.service, ballot) is not None,
        standing=standing,
    )


def _find_proposed_answer(visit: Visit, ballot: Ballot) -> _ProposedAnswer | None:
    asked = find_asked_effect(visit.service, visit.service.councils[ballot.council], ballot)
    if asked is None or not isinstance(effect := asked.sheet.effect, Instruct):
        return None
    is_plain = any([*map(tuple, effect.split)] == [(1, 1, choice)] for choice in ANSWER_LABELS)
    return _ProposedAnswer(
        SheetFormats(asked.sheet, visit.names.language).format_whole_answer(effect.split) if is_plain else None,
        format_operation_id(effect.ballot) if find_item_above(visit.service, visit.council, effect.ballot) else None,
    )


def _can_block(endorsement: EndorsementAnswer, council: str) -> bool:
    others = [one for one in endorsement.councils if one.council != council and one.name != endorsement.concerned]
    return len(others) < endorsement.needed or sum(one.people for one in others) < endorsement.people_needed


def describe_force(visit: Visit, window: AnswerWindow | None) -> str:
    """Say what the answers in the reader's council can do. Empty if it cannot answer."""
    if window is None:
        return ""
    return describe_answer_force(build_answer_force(visit.service, visit.council, window), visit.names.language)


def _is_valid(ballot: Ballot, effect: Instruct) -> bool:
    choices = (*(choice for *_, choice in effect.split), *effect.allowed)
    return all(check_choice(ballot.body.question, choice) is None for choice in choices)


def _stands(answer: ProposedInstruction, member: bytes) -> bool:
    return member in answer.yes - answer.unaware and not answer.idle and len(answer.effect.split) == 1


def describe_our_answer(
    visit: Visit, parent: Council, parent_ballot: Ballot, texts: list[ChangeView], window: AnswerWindow | None
) -> dict[str, Any]:
    """Return the template's values for a ballot in which this council has a vote."""
    service = visit.service
    reader = get_reader(visit)
    # The other councils' votes are only needed once the ballot has ended.
    only = find_own_seat(visit, parent_ballot) if is_open(service, parent, parent_ballot) else None
    answer = ballots.build_ballot_answer(service, parent, parent_ballot, voter=only)
    seat = next((vote for vote in answer.votes if vote.voter.person == format_operation_id(visit.council.id)), None)
    language = reader.language
    seat_vote = None if seat is None else seat.seat
    # The seat has no delegate if the ballot ends after the mandate.
    can_vote = parent_ballot.endorsing or (seat_vote is not None and seat_vote.delegate is not None)
    instructions = list_instruction_rows(visit, parent, parent_ballot, answer.question)
    advice = build_totals_view(visit, visit.council, parent_ballot) if answer.question.options else None
    totals = None if advice is None else advice.totals
    if totals is not None:  # There can be as many different answers as members.
        instructions = [one for one in instructions if one is instructions[0] or one.mine or one.alone or one.reasons]
    parent_names = PeopleNames(service, parent)
    shown_question = build_shown_question(parent_names, parent_ballot)
    form = build_ballot_form(shown_question, visit.me, parent_ballot.id)
    own_round = find_matching_ballot(service, parent, parent_ballot, visit.council)
    own_sums = (
        None
        if own_round is None or form.giving is None
        else sum_own_pledges(service, visit.council, own_round, form.giving)
    )
    endorsement = get_endorsement(service, parent, parent_ballot.id) if parent_ballot.endorsing else None
    title = (
        describe_voted_change(visit, texts) or answer.title
        if endorsement is None
        else get_endorsement_title(service, parent, parent_ballot)
    )
    mandate = get_mandate(visit, format_operation_id(parent.id))
    matter = get_ballot_matter(parent, parent_ballot)
    can_agree = can_show_all(texts) and find_missing_part(service, parent, parent_ballot.id) != "text"
    if endorsement is not None and (endorsement.missing or len(endorsement.text or "") > MAX_TEXT_LENGTH):
        can_agree = False
    key_check = check_ballot_keys(service, parent, parent_ballot)
    standing = None if seat_vote is None else seat_vote.standing
    outcome = ""
    if endorsement is None and answer.phase != "open":
        told = describe_ballot_status(answer, Reader(reader.now, None, language))
        referred = answer.brief and describe_parent_result(
            parent_names.council(parent.id), answer.brief, language, matter
        )
        outcome = referred or f"{parent_names.council(parent.id)}: {told}"
    elif endorsement is not None and (binding := build_binding_answer(service, parent, parent_ballot, visit.council)):
        outcome = describe_binding_outcome(binding, reader)
    elif answer.phase == "counting":
        outcome = language.gettext("This question is closed, so it needs no more answers.")
    return {
        "it": answer,
        "asked": form._replace(amounts=own_sums or form.amounts, can_agree=can_agree).with_key_check(key_check),
        "own": None if own_round is None else format_operation_id(own_round.id),
        "ours": own_sums,
        "notes": [*answer.notes, *describe_counting_choices(parent_names, parent_ballot)],
        "answers": ANSWER_LABELS,
        "quiet": describe_parent_silence(visit, parse_operation_id(mandate.parent), get_reader(visit).language),
        "speaks": mandate.delegates[0] if mandate.state == "running" and mandate.delegates and can_vote else None,
        "stands": None
        if seat_vote is None
        else words.describe_seat_vote(
            reword_seat_rankings(seat_vote, shown_question, language),
            reader.language,
            runs=answer.takes_votes and not parent_ballot.endorsing,
            has_ended=bool(parent_ballot.certified),
            unseen=answer.hidden,
            totals=totals,
        ),
        "standing": standing,
        "line": build_answer_line(visit, parent_ballot.id),
        "wishes": instructions,
        "advice": advice,
        "option_totals": "" if standing is None else describe_own_totals(visit, parent_ballot),
        "settled": standing is None and seat_vote is not None and seat_vote.says is not None,
        "quick": None if endorsement is None else build_quick_answer(visit, parent_ballot, endorsement, window),
        "scope": describe_scope_for_commune(visit, parent, matter),
        "is_bound": is_bound_by(visit.council, parent.id, matter),
        "title": title or reader.language.gettext("A vote"),
        "outcome_sentence": outcome,
        "way": build_decision_path(visit, answer, shown_question, seat, mandate.parent, totals)
        if parent_ballot.certified
        else [],
    }


def list_instruction_rows(
    visit: Visit, parent: Council, ballot: Ballot, question: QuestionAnswer
) -> list[_InstructionRow]:
    """List the valid choices that members propose for a ballot of `parent`, or of a council above it."""
    return [
        _build_instruction_row(instruction, question, visit.me, visit.names.language)
        for instruction in list_proposed_instructions(visit.council, ballot.id, parent.id)
        if _is_valid(ballot, instruction.effect)
    ]


def _build_instruction_row(
    instruction: ProposedInstruction, question: QuestionAnswer, me: bytes, language: Language
) -> _InstructionRow:
    split = instruction.effect.split
    allowed = instruction.effect.allowed
    is_whole = len(split) == 1 and split[0][0] == split[0][1]
    if allowed:
        text = language.gettext(
            "One of these: %(options)s",
            options=language.join_parts(format_choice(question, choice, language) for choice in allowed),
        )
    elif is_whole:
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
        is_whole,
        instruction.idle,
        me in instruction.unaware,
    )
