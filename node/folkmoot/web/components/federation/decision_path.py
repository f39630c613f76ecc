"""Trace how a parent council's question was answered.

The trace starts with what one member wanted, continues with how the member's council voted, and ends with the votes
in the parent council.
"""

from typing import NamedTuple

from msgspec.structs import replace

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.ballots.vote_counts import format_choice
from folkmoot.views.messages.federation import parent_council as words
from folkmoot.views.messages.federation.plain_rankings import reword_ranking, reword_seat_rankings
from folkmoot.views.messages.federation.seat_status import translate_choice
from folkmoot.views.messages.federation.shared_votes import describe_sharing
from folkmoot.views.queries.federation.requested_instructions import list_requested_instructions
from folkmoot.views.schemas.answer_totals import AnswerTotals
from folkmoot.views.schemas.ballots import BallotAnswer, VoterAnswer
from folkmoot.views.schemas.mandates import WordAnswer
from folkmoot.web.components.motions.last_answer import build_answer_line
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.tellers.question_fields import BallotQuestion


class PathStep(NamedTuple):
    """One line in the summary of a parent council's ballot: the reader's choice, our council's vote, or all votes.

    words: the sentence to show.
    address: the page with the details.
    votes: how each voter voted at this step, by name.
    """

    words: str
    address: str | None = None
    votes: tuple[tuple[str, str], ...] = ()


def build_decision_path(
    visit: Visit,
    ballot: BallotAnswer,
    question: BallotQuestion,
    seat: VoterAnswer | None,
    parent: str,
    totals: AnswerTotals | None,
) -> list[PathStep]:
    """Return the steps that a page shows to explain how a parent council's ballot was decided.

    They are, in order: the choice that the reader supported, how this council voted, and how all voted.

    question: the ballot's, as it is shown.
    seat: this council's entry among the ballot's voters, None if it has none.
    parent: the parent council's id.
    totals: the members' answers, if the page shows them as advice.
    """
    language = get_reader(visit).language
    proposed = list_requested_instructions(visit.service, visit.council, parse_operation_id(ballot.ballot), visit.me)
    own_choice = next((choice for choice in proposed if choice.own == "yes"), None)
    if own_choice is None:
        own_choice = next((choice for choice in proposed if choice.own), None)
    if own_choice is not None:
        own_choice = replace(own_choice, words=reword_ranking(own_choice.words, question, language))
    adopted = next((choice for choice in proposed if choice.decided), None)
    line = build_answer_line(visit, parse_operation_id(ballot.ballot))
    # If the council decided otherwise, the next step says so.
    can_lead = (
        seat is not None
        and seat.seat is not None
        and (seat.seat.standing or seat.seat.shared or seat.seat.later_shared)
    )
    if can_lead and own_choice is not None and own_choice.own == "yes":
        own_words = language.gettext("You said: %(what)s.", what=translate_choice(own_choice.words, language))
    elif line is not None and (own_choice is None or (line.is_shown and line.fate != "instructed")):
        own_words = line.words
    elif own_choice is None and any(_has_voted(visit, choice) for choice in proposed):
        own_words = language.gettext("You took part in our vote on this.")
    else:
        own_words = _describe_own_instruction(own_choice, language)
    steps = [PathStep(own_words, None if own_choice is None else _get_item_path(visit, own_choice))]
    if seat is not None and seat.seat is not None:
        address = f"{visit.path}/federation/{parent}/delegate" if adopted is None else _get_item_path(visit, adopted)
        vote = reword_seat_rankings(seat.seat, question, language)
        steps.append(PathStep(words.describe_seat_vote(vote, language, has_ended=True, totals=totals), address))
    votes = () if ballot.endorsement is not None else tuple(_list_votes(ballot, question, language))
    return [*steps, PathStep(language.gettext("Votes"), None, votes)]


def _has_voted(visit: Visit, item: WordAnswer) -> bool:
    return item.sort == "ballot" and bool(visit.council.ballot_box.ballots[parse_operation_id(item.id)].own(visit.me))


def _get_item_path(visit: Visit, item: WordAnswer) -> str:
    return f"{visit.path}/{'b' if item.sort == 'ballot' else 'm'}/{item.id}"


def _describe_own_instruction(own_choice: WordAnswer | None, language: Language) -> str:
    """Describe which choice the reader supported as this council's vote in a parent council.

    own_choice: the proposed choice that the reader answered; None if they answered none.
    """
    if own_choice is None:
        return language.gettext("You did not answer here.")
    choice_text = translate_choice(own_choice.words, language)
    if own_choice.own != "yes":
        return language.gettext("You did not want us to say: %(what)s.", what=choice_text)
    if own_choice.decided:
        return language.gettext("You said: %(what)s, and so did we.", what=choice_text)
    return language.ngettext(
        "You said: %(what)s. %(yes)s of the %(needed)s needed said the same.",
        "You said: %(what)s. %(yes)s of the %(needed)s needed said the same.",
        own_choice.yes,
        what=choice_text,
        yes=own_choice.yes,
        needed=own_choice.needed,
    )


def _list_votes(ballot: BallotAnswer, question: BallotQuestion, language: Language) -> list[tuple[str, str]]:
    """List the votes that were counted in a parent council's ballot: the voter's name, and the choice."""
    votes = []
    for entry in ballot.votes:
        if entry.seat is not None and entry.seat.shared is not None:
            votes.append((entry.voter.name, describe_sharing(entry.seat.shared, language)))
        elif entry.seat is not None and entry.seat.vote is not None:
            choice = reword_ranking(entry.seat.vote, question, language)
            votes.append((entry.voter.name, translate_choice(choice, language)))
        elif entry.seat is None and entry.cast is not None and entry.cast.choice is not None and entry.cast.counted:
            votes.append((entry.voter.name, format_choice(ballot.question, entry.cast.choice, language)))
    return votes
