"""Recognise a council's ballot on a question from above by its terms and its title, as answer_votes.js does."""

from typing import Final

from folkmoot.engine.councils.passed_questions import ANSWER_MARGIN_MS, TIER_RULE, TIER_TITLE
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.federation.passed_words import read_passed_instruction
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.tellers.ballot_question import check_choice
from folkmoot_protocol.tellers.question_fields import BallotQuestion

ANSWER_TITLE: Final = "Do we say yes to the common council's question?"
"""The signed title. It is the same in all languages, so that a phone can tell that it asks nothing else."""


def compute_answer_deadline(above: Ballot) -> int:
    """Return when a council's ballot on its answer to `above` ends, in ms."""
    return above.body.deadline - ANSWER_MARGIN_MS


def find_answered_question(service: CouncilSource, ballot: Ballot) -> Ballot | None:
    """Return the endorsement to which a simple majority of visible votes in `ballot` would say yes, if it is here.

    Return None for any other terms, under which a no might help a minority to win.
    """
    body = ballot.body
    effect = read_effect(ballot.body.effect)
    if not isinstance(effect, Instruct) or effect.split != [(1, 1, "yes")] or effect.allowed:
        return None
    question = BallotQuestion("majority-simple/1")
    parent = service.councils.get(effect.parent)
    plain = OpenBallot(body.epoch, question, body.title, body.deadline, body.text, effect=body.effect)
    above = None if parent is None or body != plain else parent.ballot_box.ballots.get(effect.ballot)
    return above if above is not None and above.endorsing else None


def read_tier_instruction(service: CouncilSource, council: Council, ballot: Ballot) -> Instruct | None:
    """Return the effect of a middle tier's ballot on one answer to an ordinary vote. None for other terms or words.

    Once tellers pass a vote on, the communes' answers count in every ballot on it, so terms and words do not matter.
    """
    body = ballot.body
    if (passed := read_passed_instruction(council, ballot)) is not None:
        return passed
    effect = read_effect(body.effect) if body.question.rule == TIER_RULE and ballot.asks_councils else None
    if not isinstance(effect, Instruct) or [part[:2] for part in effect.split] != [(1, 1)] or effect.allowed:
        return None
    parent = service.councils.get(effect.parent)
    deadline = body.deadline
    has_had_seat = parent is not None and bool(parent.branch.seats_of(council.id))
    if effect.parent not in council.head.parents and not has_had_seat:
        return None  # Otherwise each ballot of a chain in one council could take its title from the one before.
    if parent is not None and (above := parent.ballot_box.ballots.get(effect.ballot)) is not None:
        if above.endorsing or check_choice(above.body.question, effect.split[0][2]) is not None:
            return None
        deadline = compute_answer_deadline(above)
    plain = OpenBallot(body.epoch, BallotQuestion(TIER_RULE), body.title, deadline, effect=body.effect)
    return effect if body == plain and has_standard_words(service, council, ballot, TIER_TITLE) else None


def has_standard_words(service: CouncilSource, council: Council, ballot: Ballot, title: str = ANSWER_TITLE) -> bool:
    """Return whether a ballot has this title, and no text, file or reason."""
    body = ballot.body
    envelope = service.find_envelope(council.id, ballot.id)
    has_more = envelope is None or len(envelope.operation.contents) > 1 or (body.effect or {}).get("why")
    return not has_more and attachment_text(service, council, ballot.id, body.title) == title
