"""Find the words of a vote that answer ballots pass down: in the original if its log is here, or else in their copy."""

from collections.abc import Mapping
from typing import NamedTuple

from folkmoot.engine.councils.passed_questions import list_accepted_answers, read_instruction, shares_debate
from folkmoot.engine.councils.question_words import QuestionWords, read_carried_words, read_own_words
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.ballots.vote_counts import ANSWER_LABELS
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.light_client.instruction import Instruction


class PassingTier(NamedTuple):
    """A middle tier with the accepted ballots that its tellers opened on a question, which comes from `parent`."""

    council: Council
    parent: bytes
    ballots: list[Ballot]


class WayUp(NamedTuple):
    """The tiers through which an answer rises, the nearest first, as far as their logs are here.

    origin: the council that asks. None if the logs here do not lead to it, or the tiers below may not read it.
    """

    tiers: list[PassingTier]
    origin: Council | None


def find_passing_tier(council: Council, question: bytes) -> PassingTier | None:
    """Return how a council's tellers pass a question on. None unless they have accepted a ballot on it."""
    if not council.charter.behaviour.tellers_start_answers:
        return None
    ballots = sorted(list_accepted_answers(council, question), key=lambda one: one.id)
    effect = read_instruction(ballots[0]) if ballots else None
    return None if effect is None else PassingTier(council, effect.parent, ballots)


def read_passed_instruction(council: Council, ballot: Ballot) -> Instruct | None:
    """Return the effect of any ballot on an answer to a vote that the council's tellers pass on, or else None."""
    effect = read_instruction(ballot)
    if effect is None or not council.charter.behaviour.tellers_start_answers:
        return None
    return effect if ballot.opener is None or find_passing_tier(council, effect.ballot) is not None else None


def follow_question(councils: Mapping[bytes, Council], middle: Council, question: bytes) -> WayUp:
    """Return the way from a middle tier up to a question. It has no tiers if that one does not pass it on."""
    tiers = list[PassingTier]()
    tier = find_passing_tier(middle, question)
    while tier is not None and all(one.council is not tier.council for one in tiers):
        tiers.append(tier)
        parent = councils.get(tier.parent)
        if parent is None or not shares_debate(parent):
            break
        if question in parent.ballot_box.ballots:
            return WayUp(tiers, parent)
        tier = find_passing_tier(parent, question)
    return WayUp(tiers, None)


def read_passed_words(service: CouncilSource, way: WayUp, question: bytes) -> QuestionWords | None:
    """Return a question's words, or None if they were erased or have not arrived. Only a copy has a sheet."""
    if way.origin is not None:
        return read_own_words(service, way.origin, way.origin.ballot_box.ballots[question]).words
    copies = (read_carried_words(service, one).words for tier in reversed(way.tiers) for one in tier.ballots)
    # A later copy can add an annex that was missing. Among equals, the one from the highest tier comes first.
    return max(filter(None, copies), key=lambda words: len(words.text), default=None)


def find_passed_title(service: CouncilSource, council: bytes, question: bytes) -> str | None:
    """Return the title of a question that the council with this id passes on, or None."""
    if (middle := service.councils.get(council)) is None:
        return None
    words = read_passed_words(service, follow_question(service.councils, middle, question), question)
    return None if words is None else words.title


def read_whole_answer(told: Instruction | None) -> str | None:
    """Return the one word to which an instruction gives the whole vote, or None."""
    if told is None or len(told.split) != 1:
        return None
    share, choice = told.split[0]
    return choice if share == 1 and isinstance(choice, str) and choice in ANSWER_LABELS else None
