"""Work out what came of asking the member councils. The API's three vocabularies for that are columns of one table."""

from typing import Final, Literal, NamedTuple

from node.engine.councils.visitor_view import CouncilSource
from node.engine.federation.endorsement_ballots import find_lapse_reason
from node.views.messages.federation.referrals import Referral, find_referral
from node.views.queries.ballots.ballot_states import is_undecided
from node.views.queries.federation.endorsement_subjects import find_epoch_in_force
from node.views.queries.federation.late_instructions import find_referral_failure
from node.views.queries.federation.repeated_endorsements import find_void_cause
from protocol.council.council import Council
from protocol.council.federation.adopted_texts import EndorsementReply, EndorsementResult
from protocol.council.voting.ballot import Ballot

Stage = Literal[
    "delegates", "voting", "communes", "agreed", "in force", "replaced", "decided", "answered", "refused", "lapsed"
]
"""`agreed`: enough communes said yes, but something delays it. `decided`: by the delegates alone. `answered`: the
federation has its answer to a question from further up.
"""
Outcome = Literal[
    "unasked",
    "asked",
    "unrecorded",
    "ineffective",
    "endorsed",
    "in force",
    "amended",
    "replaced",
    "returned",
    "refused",
    "superseded",
    "failed",
    "answered",
    "unanswered",
    "overtaken",
]


class OutcomeTerms(NamedTuple):
    """An outcome as `EndorsementAnswer.state`, as a question's stage, and as `BindingAnswer.state` if it is a result."""

    state: Literal["waits", "asked", "endorsed", "returned", "in force", "answered", "lapsed"]
    stage: Stage
    binding: Literal["holds", "replaced", "refused", "soon", "answered", "lapsed"] | None


TERMS: Final[dict[Outcome, OutcomeTerms]] = {
    "unasked": OutcomeTerms("waits", "communes", None),
    "asked": OutcomeTerms("asked", "communes", None),
    # Counted, but no epoch has recorded the result yet.
    "unrecorded": OutcomeTerms("asked", "communes", None),
    # The answers had no effect, so the decision still waits.
    "ineffective": OutcomeTerms("lapsed", "communes", "lapsed"),
    "endorsed": OutcomeTerms("endorsed", "agreed", "soon"),
    "in force": OutcomeTerms("in force", "in force", "holds"),
    # A charter that has been changed since. Most of it usually still applies.
    "amended": OutcomeTerms("in force", "in force", "replaced"),
    "replaced": OutcomeTerms("in force", "replaced", "replaced"),
    # Unlike after `refused`, the councils can be asked again.
    "returned": OutcomeTerms("returned", "refused", "refused"),
    "refused": OutcomeTerms("returned", "refused", "refused"),
    # Another version was adopted before this one came into force.
    "superseded": OutcomeTerms("lapsed", "lapsed", "lapsed"),
    "failed": OutcomeTerms("lapsed", "lapsed", "lapsed"),
    # The rest are for a question from further up. `overtaken`: it was not counted, and no answer is needed any more.
    "answered": OutcomeTerms("answered", "answered", "answered"),
    "unanswered": OutcomeTerms("lapsed", "lapsed", "lapsed"),
    "overtaken": OutcomeTerms("asked", "lapsed", None),
}


def find_outcome(
    service: CouncilSource, council: Council, subject: bytes, ballot: Ballot | None, referral: Referral | None
) -> Outcome:
    """Return what has become of a decision that needs an endorsement.

    subject: the id of a version, or the digest of another effect.
    ballot: the one in which the member councils are asked, if they are.
    referral: the course of the decision, if it is this council's own and no text.
    """
    if ballot is not None and ballot.body.effect is not None:
        return _find_relay_outcome(service, council, ballot)
    if referral is not None and (outcome := _find_effect_outcome(service, council, referral, ballot)):
        return outcome
    if subject in council.head.waiting():
        return "unasked" if ballot is None else _read_count(council, ballot)
    if find_epoch_in_force(council, subject) is not None:
        current = council.head.in_force(council.talk.proposal_of.get(subject, b""))
        return "in force" if current is not None and current.version == subject else "replaced"
    return "refused" if ballot is not None and _read_count(council, ballot) == "returned" else "superseded"


def find_ballot_outcome(service: CouncilSource, council: Council, ballot: Ballot) -> Outcome:
    """Return what came of the answers in one ballot. If they failed, a later ballot does not change that."""
    subject = ballot.body.endorses
    assert subject is not None
    referral = None if ballot.body.effect is not None else find_referral(council, subject, ballot.epoch)
    outcome, count = find_outcome(service, council, subject, ballot, referral), _read_count(council, ballot)
    follows_count = referral is None or referral.effect["kind"] == "charter"
    return count if count == "ineffective" or (count == "returned" and follows_count) else outcome


def _find_relay_outcome(service: CouncilSource, council: Council, ballot: Ballot) -> Outcome:
    count = _read_count(council, ballot)
    if count == "asked" and not is_undecided(service, council, ballot):
        return "overtaken"
    return "unanswered" if count == "ineffective" else count


def _find_effect_outcome(
    service: CouncilSource, council: Council, referral: Referral, ballot: Ballot | None
) -> Outcome | None:
    """Return the outcome of a decision that is no text, or None while it follows from the ballot, as a text's does.

    Only an epoch shows it, since a decision about a seat does not follow the ballot's own count.
    """
    is_charter = referral.effect["kind"] == "charter"
    if referral.state != "returned" and find_referral_failure(service, council, referral):
        return "failed"
    if referral.state == "in force":
        return "amended" if is_charter and council.charter.digest() != referral.subject else "in force"
    if is_charter and referral.subject in council.head.waiting():
        return None  # Like a text, it can be reviewed, and asked about again.
    if referral.state == "returned":
        return "refused"
    if council.head.pending[referral.subject].endorsed:
        return "endorsed"
    if ballot is None or not ballot.certified or find_void_cause(council, ballot):
        return None
    return "ineffective" if ballot.id in council.head.decided else "unrecorded"


def _read_count(council: Council, ballot: Ballot) -> Outcome:
    """Return what a ballot's own count says, whatever has become of its subject."""
    if find_void_cause(council, ballot) or find_lapse_reason(council, ballot):
        return "ineffective"
    if ballot.final is None:
        return "asked"
    result = ballot.effect(ballot.final)
    if isinstance(result, EndorsementReply):
        return "answered"
    if isinstance(result, EndorsementResult) and not result.given:
        return "returned"
    return "unrecorded" if council.settled.keys().isdisjoint(ballot.certificates) else "endorsed"
