"""What earlier results on an agenda item allow, and what the council's epochs need to know about a new one."""

from collections.abc import Iterable, Mapping
from typing import Any, Final

from msgspec.structs import replace

from ...errors import Refusal
from ...ids import Membership
from ..epoch.agenda_state import ItemRound
from ..epoch.record import Decision
from ..membership.persons import Persons
from ..operations.assemblies import OpenItem
from ..operations.ballot_effects import read_effect
from ..operations.kinds import Adopt, Elect
from ..voting.ballot_operation import CouncilLookup
from ..voting.consequences import find_failed_election
from ..voting.decision_record import read_decision
from .agenda import TOO_MANY_SEATS
from .item_ballot import ItemBallot
from .rounds import ItemProgress, read_count

__all__ = ["ALREADY_DECIDED", "check_further_round", "complete_decision", "has_result", "list_deciding_certificates"]

ALREADY_DECIDED: Final = Refusal(
    "item-decided", "the item was decided already. Only a changed text can be asked again."
)


def has_result(body: OpenItem, record: Mapping[str, Any]) -> bool:
    """Return whether a certified vote decides an item of an `assembly.call`, so that it cannot be voted on again.

    record: the fields of the result that the tellers signed.
    """
    decided = record["outcome"] == "decided" and "refused" not in record["result"]
    return decided and find_failed_election(body, record) is None


def list_deciding_certificates(ask: CouncilLookup, votes: Iterable[ItemBallot], epoch: int) -> list[bytes]:
    """Return the ids of those certificates of these votes on an `assembly.call` that have a result.

    epoch: a vote is left out if the members replaced the tellers after its opening, up to this epoch.
    """
    return [
        certificate
        for ballot in votes
        if not _is_replaced_since(ask, ballot.epoch, epoch)
        for certificate, (_, certified) in ballot.certificates.items()
        if has_result(ballot.body, read_decision(certified.record))
    ]


def _is_replaced_since(ask: CouncilLookup, opening_epoch: int, epoch: int) -> bool:
    later = map(ask.link, range(opening_epoch + 1, epoch + 1))
    return any(effect.get("by") == "members" for link in later for effect in link.effects)


def check_further_round(earlier: ItemProgress, body: OpenItem, persons: Persons) -> Refusal | None:
    """Return why the earlier results on an item of an `assembly.convene` rule out this opening, or None."""
    effect = read_effect(body.effect)
    if earlier.is_finished or (isinstance(effect, Adopt) and effect.version in earlier.versions):
        return ALREADY_DECIDED
    if not isinstance(effect, Elect):
        return None
    if body.question.seats > earlier.free_seats:
        return TOO_MANY_SEATS
    candidates = {persons.first(Membership(who)) for who in effect.candidates if who is not None}
    if not candidates.isdisjoint(map(persons.first, earlier.winners)):
        return Refusal("item-winner", "one of the candidates has already been elected under this item.")
    return None


def complete_decision(
    ask: CouncilLookup, decision: Decision, ballot: ItemBallot, record: Mapping[str, Any], epoch: int
) -> Decision:
    """Return the decision of a vote on an agenda item, with what epochs need to know about that item.

    record, epoch: the fields of its certificate, and the number of the epoch on which that builds.
    """
    decision = replace(decision, announced=ballot.announced)
    earlier = ballot.earlier
    if earlier is None:
        return replace(decision, item=ballot.item if has_result(ballot.body, record) else None)
    count = read_count(ballot.body, record)
    if count is None:
        return decision
    rejected = ask.version_of(count.version) if count.version is not None and decision.effect is None else None
    # Every node has these memberships, however many later epochs it knows.
    ends = tuple(
        frozenset(member for member in ask.persons.all(who) if ask.persons.since[member] <= epoch)
        for who in earlier.item.ends
    )
    round = ItemRound(ballot.item[:2], earlier.step, count, earlier.has_turnout(count), rejected, ends)
    return replace(decision, round=round)
