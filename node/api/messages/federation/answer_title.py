"""Recognise a commune's ballot on a question from above by its terms and its title, as answer_votes.js does."""

from typing import Final

from node.api.messages.discussion.attachments import attachment_text
from node.councils.visitor_view import CouncilSource
from protocol.council.council import Council
from protocol.council.operations.ballot_effects import read_effect
from protocol.council.operations.ballots import OpenBallot
from protocol.council.operations.seats import Instruct
from protocol.council.voting.ballot import Ballot
from protocol.tellers.question_fields import BallotQuestion

ANSWER_TITLE: Final = "Do we say yes to the common council's question?"
"""The signed title. It is the same in all languages, so that a phone can tell that it asks nothing else."""


def find_answered_question(service: CouncilSource, ballot: Ballot) -> Ballot | None:
    """Return the endorsement to which a simple majority of visible votes in `ballot` would say yes, if it is here.

    Return None for any other terms, under which a no might help a minority to win.
    """
    body, effect = ballot.body, read_effect(ballot.body.effect)
    if not isinstance(effect, Instruct) or effect.split != [(1, 1, "yes")] or effect.allowed:
        return None
    question, parent = BallotQuestion("majority-simple/1"), service.councils.get(effect.parent)
    plain = OpenBallot(body.epoch, question, body.title, body.deadline, body.text, effect=body.effect)
    above = None if parent is None or body != plain else parent.box.ballots.get(effect.ballot)
    return above if above is not None and above.endorsing else None


def has_standard_words(service: CouncilSource, council: Council, ballot: Ballot) -> bool:
    """Return whether a ballot has `ANSWER_TITLE`, and no text, file or reason."""
    body, envelope = ballot.body, service.find_envelope(council.id, ballot.id)
    has_more = envelope is None or len(envelope.operation.contents) > 1 or (body.effect or {}).get("why")
    return not has_more and attachment_text(service, council, ballot.id, body.title) == ANSWER_TITLE
