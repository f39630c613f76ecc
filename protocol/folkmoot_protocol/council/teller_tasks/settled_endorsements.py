"""Endorsements that end before their deadline, because the silent councils could no longer change the result.

Tellers allow weeks for a question that needs a majority of all members of each council. So that one silent council
does not delay everything for that long, such a ballot ends once its usual time is over and it is *settled*. Only the
councils' decisions settle it, never their leads.
"""

from collections.abc import Collection, Set
from typing import Final, NamedTuple

from ...ids import Membership
from ...time_units import DAY_MS, DAY_SECONDS
from ..core import CoreCouncil
from ..epoch.consent import Consent
from ..federation.adopted_texts import EndorsementReply, EndorsementResult
from ..federation.endorsement_consent import find_endorsement_fault, is_endorsed
from ..operations.ballot_effects import read_effect
from ..operations.seats import Instruct
from ..voting.ballot import Ballot
from ..voting.endorsement import meets_threshold
from .accepting_endorsements import is_gathering_due, is_opened_by_teller

__all__ = ["USUAL_NOTICE", "find_usual_end", "list_settling_reports"]

USUAL_NOTICE: Final = 7 * DAY_SECONDS
"""How long councils have to answer if the charter does not say, and before a settled ballot can end, seconds."""


def find_usual_end(council: CoreCouncil, ballot: Ballot, arrival: int = 0) -> int | None:
    """Return from when on a ballot ends if it is settled, ms, or None if being settled does not end it.

    arrival: when it reached the teller, ms, since its opener could backdate it.
    """
    if not ballot.endorsing or not (
        is_opened_by_teller(council, ballot) or is_gathering_due(council, ballot.body.endorses)
    ):
        return None
    if not ballot.charter.behaviour.leads_count or any(one.check for one in (ballot.charter, council.head.charter)):
        return None
    margin = DAY_MS if ballot.profile.n > 1 else 0
    end = max(arrival, council.time_of(ballot.id)) + 1000 * max(ballot.notice, USUAL_NOTICE) + margin
    return end if end + DAY_MS < ballot.body.deadline else None


def list_settling_reports(council: CoreCouncil, ballot: Ballot) -> list[Collection[bytes]] | None:
    """List the reports of each answer that settles an endorsement. None if it is open, or a report is outstanding."""
    standpoints = ballot.standpoints
    for state in (council.head, council.coming()):  # A changed answer may have arrived, and wait for its epoch.
        asked = ballot.roll.keys() & state.seats.keys()
        if any(standpoints.lack(seat, state.seats[seat], frozenset()) for seat in asked):
            return None
    yeses = standpoints.list_standing_yeses(only_decided=True)
    present = _predict(council, ballot, ballot.roll.keys() & yeses.keys())
    if present.passes:
        return list(yeses.values())
    refusals = standpoints.list_standing_refusals()
    best = _predict(council, ballot, ballot.roll.keys() - refusals.keys())
    if not best.is_given:
        return list(refusals.values())
    # New seats can put the door out of reach. A lapse then lets all be asked, but too few yeses would be a refusal.
    return [*yeses.values(), *refusals.values()] if best.lapses and present.lapses else None


class _Outcome(NamedTuple):
    """Whether the councils that were asked give an endorsement, and whether the door refuses that result."""

    is_given: bool
    lapses: bool

    @property
    def passes(self) -> bool:
        return self.is_given and not self.lapses


def _predict(council: CoreCouncil, ballot: Ballot, yes: Set[Membership]) -> _Outcome:
    """Return the outcome if just these councils said yes, and the next epoch applied the result."""
    assert ballot.body.endorses is not None
    state = council.coming()
    asked = frozenset(ballot.roll)
    result = EndorsementResult(ballot.body.endorses, ballot.epoch, meets_threshold(ballot, yes), frozenset(yes), asked)
    relay = read_effect(ballot.body.effect)
    effect = EndorsementReply(relay.parent, relay.ballot, result.given) if isinstance(relay, Instruct) else result
    consent = Consent("ballot", dict.fromkeys(yes, b""), asked=asked, voted=frozenset(yes))
    return _Outcome(is_endorsed(state, result), bool(find_endorsement_fault(state, effect, consent)))
