"""Hold an admission while several tellers count a ballot that has closed. Times are in ms.

In a later epoch than the admission's, the door would count the newcomer against the result, although she could not
vote. A sole teller finishes the count first.
"""

from typing import Final

from ...time_units import DAY_MS
from ..core import CoreCouncil
from ..epoch.record import ComposedEpoch
from ..voting.ballot import Ballot

__all__ = ["find_hold_end"]

_ADMITTING_KINDS: Final = frozenset({"admit", "seat"})
_URGENT_KINDS: Final = frozenset(
    {"remove", "leave", "rekey", "revoke-device", "revoke-node", "tellers", "suspend", "recall", "mandate", "part"}
    | {"lead", "instruct", "carried"}
)
"""The entries that are never held: those that can end someone's access, and answers that have a deadline above."""


def find_hold_end(council: CoreCouncil, key: bytes, record: ComposedEpoch, now: int) -> int | None:
    """Return until when at most the teller with this key holds the next epoch, or None if it does not.

    That is a day after the close, so that a ballot which is never counted does not delay each later admission.
    """
    kinds = {effect["kind"] for effect in record.effects}
    if not council.charter.behaviour.one_door or kinds.isdisjoint(_ADMITTING_KINDS):
        return None
    if not kinds.isdisjoint(_URGENT_KINDS) or record.state.history.waiting:  # A removal may wait behind a full epoch.
        return None
    closes = (_get_close_time(ballot, key) for ballot in council.ballot_box.running.values() if _awaits_result(ballot))
    return max((at + DAY_MS for at in closes if at <= now < at + DAY_MS), default=None)


def _awaits_result(ballot: Ballot) -> bool:
    return ballot.profile.n > 1 and ballot.accepted() and not ballot.withdrawn()


def _get_close_time(ballot: Ballot, key: bytes) -> int:
    """Return a ballot's deadline, or when this teller closed it early. Another teller's close could be a lie."""
    attempt = ballot.current
    return min([attempt.deadline, *(close.at for close in attempt.closes.values() if close.teller == key)])
