"""Read from a ballot what the council's other decisions depend on, under the rules `folkmoot/3`.

Examples are who voted against a change, which ends their support for motions that propose it, and which text has to
stay readable while the ballot runs.
"""

from collections.abc import Mapping
from typing import Any, Final

from ...ids import Membership
from ...time_units import DAY_MS
from ..epoch.record import BallotOutcome, EffectVote
from ..operations.ballot_effects import read_effect
from ..operations.ballots import CastBody, OpenBallot
from ..operations.kinds import Adopt, Elect
from ..operations.seats import ElectDelegates
from .ballot import Ballot, VerifiedDecision
from .decision_record import is_decision_adopted, read_decision

__all__ = [
    "MAX_TEXT_PINNING",
    "can_still_adopt",
    "find_failed_election",
    "find_proposed_text",
    "get_ballot_outcome",
    "get_effect_vote",
]

MAX_TEXT_PINNING: Final = 90 * DAY_MS
"""A ballot that lasts longer than this, in ms, does not keep its text readable.

Otherwise a ballot could prevent an author from erasing a text for ever.
"""
_FOR: Final = ("yes", "agree")
_AGAINST: Final = ("no", "disagree", "block")


def get_effect_vote(ballot: Ballot, cast: CastBody) -> EffectVote | None:
    """Return the change that a ballot proposes (its effect, such as an admission), and whether a vote (`cast`) is
    against it: `no`, `disagree` or `block`.

    None if the ballot has no effect, or if its votes are not public.
    """
    effect = None if ballot.body.hidden or ballot.secret else read_effect(ballot.body.effect)
    return None if effect is None else EffectVote(effect, cast.choice in _AGAINST)


def get_ballot_outcome(ballot: Ballot, certified: VerifiedDecision) -> BallotOutcome:
    """Return who could vote in a decided ballot, whose votes counted, and who is known to have voted against it.

    The result also says whether an election failed, and whether the ballot protected its text from being erased. The
    council's next epoch uses these facts to weigh the ballot against motions on the same subject.

    certified: the ballot's result with the tellers' signatures.
    """
    record = read_decision(certified.record)
    instance = ballot.instances[record["instance"]]
    casts = ballot.counted(instance, record["value"])
    voters = frozenset(ballot.whose(cast) for cast in casts)
    against = frozenset[Membership]()
    if ballot.body.hidden:
        against = frozenset(ballot.whose(cast) for cast in casts if cast.choice in _AGAINST)
    elif ballot.secret:
        choices = ballot.choices(certified) or []
        if sum(choice in _AGAINST for choice in choices) > sum(choice in _FOR for choice in choices):
            against = voters
    opposed_effect = read_effect(ballot.body.effect) if against else None
    asked = frozenset(ballot.terms(instance, record["value"]).roll)
    return BallotOutcome(
        asked,
        voters,
        opposed_effect,
        against,
        find_failed_election(ballot.body, record),
        ballot.lasts <= MAX_TEXT_PINNING,
    )


def find_failed_election(body: OpenBallot, record: Mapping[str, Any]) -> Elect | ElectDelegates | None:
    """Detect an election in which only options that are not people won, such as "none of these".

    Return the ballot's effect (the appointment that it was meant to make) in that case, otherwise None.

    body: the operation that opened the ballot.
    record: the fields of its signed result.
    """
    effect = read_effect(body.effect)
    if not isinstance(effect, Elect | ElectDelegates) or "result" not in record:
        return None
    elected = [effect.candidates[option] for option in record["result"]["elected"]]
    return effect if elected and not any(elected) else None


def find_proposed_text(ballot: Ballot) -> bytes | None:
    """Return the id of the text that a ballot would adopt, if the ballot protects it from being erased, otherwise None.

    A protected text stays readable until the ballot ends, even if its author erases it. A ballot that runs for longer
    than `MAX_TEXT_PINNING` protects no text.
    """
    effect = read_effect(ballot.body.effect)
    protects_text = ballot.charter.behaviour.ballots_protect_texts and ballot.lasts <= MAX_TEXT_PINNING
    return effect.version if protects_text and isinstance(effect, Adopt) else None


def can_still_adopt(ballot: Ballot) -> bool:
    """Return whether a ballot has adopted the text that it proposes, or may still do so.

    An undecided ballot may still adopt it if the tellers have agreed to count it and it was not withdrawn.
    """
    certified = ballot.certified
    if certified:
        return is_decision_adopted(read_decision(certified[max(certified)].record))
    return ballot.accepted() and ballot.called_off() is None
