"""Tell from the operation that opens a ballot what it asks, whom it can elect, and who chose its weights."""

from collections.abc import Mapping
from typing import Any

from folkmoot.formats.parsing.elections import NO_ONE, NONE_OF_THEM, TickedElection
from folkmoot.formats.parsing.pledges import PledgeRound, parse_pledge_settings
from folkmoot_protocol.council.assembly.elections import ELECTION_RULE
from folkmoot_protocol.council.charter import Charter
from folkmoot_protocol.council.operations.assemblies import OpenItem
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.kinds import Elect
from folkmoot_protocol.council.operations.seats import ElectDelegates
from folkmoot_protocol.tellers.question_fields import BallotQuestion


def list_candidates(body: OpenBallot) -> list[bytes | None]:
    """Return whom each option elects: a membership, a delegate's person key, or None.
    Empty unless it is an election.
    """
    effect = read_effect(body.effect) if body.question.options else None
    if isinstance(effect, ElectDelegates):
        return [None if delegate is None else delegate.person for delegate in effect.candidates]
    return list(effect.candidates) if isinstance(effect, Elect) else []


def has_chosen_weights(body: OpenBallot) -> bool:
    """Return whether a ballot's weights come from its opener, and not from the charter."""
    is_weighted = bool(body.weights) or (body.classes is not None and body.classes.by == "shares")
    return is_weighted and body.endorses is None


def wins_only_by_chosen_weights(body: OpenBallot, record: Mapping[str, Any]) -> bool:
    """Return whether what won with the opener's weights does not win with one vote each.

    record: the fields of the signed result.
    """
    if "equal" not in record or not has_chosen_weights(body):
        return False
    weighted = record["result"]["elected"]
    equal = record["equal"]["elected"]
    is_ordered = isinstance(read_effect(body.effect), ElectDelegates)
    return bool(weighted and (weighted != equal if is_ordered else set(weighted) != set(equal)))


def opens_election_without_effect(body: OpenBallot) -> bool:
    """Return whether a ballot without an effect has the question of an election, by ticks or ranked, as for a post."""
    question = body.question
    if body.effect is not None or question.rule != ELECTION_RULE or len(question.options) < 2:
        return False
    last = len(question.options) - 1
    return question.options[last] in (NO_ONE, NONE_OF_THEM) and question.settings == {"status_quo": last}


def elects_people(body: OpenBallot) -> bool:
    """Return whether a ballot's options are candidates: for an office, a mandate, a post or a role in a committee."""
    return bool(list_candidates(body)) or opens_election_without_effect(body)


def list_no_one_options(body: OpenBallot) -> list[int]:
    """List the options of an election that stand for no one."""
    if opens_election_without_effect(body):
        return [len(body.question.options) - 1]
    return [option for option, candidate in enumerate(list_candidates(body)) if candidate is None]


def opens_election(body: OpenBallot) -> bool:
    """Return whether a ballot is an election in which voters tick candidates."""
    if body.question.rule != ELECTION_RULE or len(body.question.options) < 2:
        return False
    is_ticked = isinstance(body, OpenItem) or body.question.options[-1] == NO_ONE
    last = len(body.question.options) - 1
    return is_ticked and list_no_one_options(body) == [last] and body.question.settings == {"status_quo": last}


def opens_ranked_election(body: OpenBallot) -> bool:
    """Return whether a ballot is a ranked election as pages and commands offer it, with an option for no one."""
    question = body.question
    last = len(question.options) - 1
    is_ranked = question.rule == ELECTION_RULE and question.settings == {"status_quo": last} and body.committee is None
    return is_ranked and list_no_one_options(body) == [last] and question.options[last] == NONE_OF_THEM


def get_ballot_question(body: OpenBallot, charter: Charter) -> BallotQuestion:
    """Return a ballot's question, as a `TickedElection` or a `PledgeRound` if it is one."""
    return classify_question(body, is_weighted=charter.ballots.classes is not None)


def classify_question(body: OpenBallot, *, is_weighted: bool) -> BallotQuestion:
    """Do as `get_ballot_question`, without the charter. is_weighted: whether that gives weights or classes
    to the votes.

    A ballot with any other effect is never a `PledgeRound`, so that an election cannot be disguised as one. Nor is a
    ballot whose votes have weights or are counted by classes, since the amounts would be multiplied.
    """
    question = body.question
    if opens_election(body):
        return TickedElection(question.rule, question.options, question.seats, question.settings)
    has_effect = body.effect is not None or body.endorses is not None
    has_own_weights = bool(body.weights) or body.classes is not None
    if has_effect or is_weighted or has_own_weights or parse_pledge_settings(question) is None:
        return question
    return PledgeRound(question.rule, question.options, question.seats, question.settings)
