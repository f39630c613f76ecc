"""Read from the tellers' closes who was online at a ballot's deadline, and whether the count is held up."""

from typing import Final

from folkmoot_protocol.council.teller_tasks.proposed_closes import (
    ATTENDANCE_PERIOD,
    allows_late_attendance,
    get_latest_end,
    is_last_chance,
)
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.close_attempt import CloseAttempt
from folkmoot_protocol.council.voting.lost_keys import list_awaited_key_holders
from folkmoot_protocol.tellers.ballot_close import TellerClose
from folkmoot_protocol.time_units import HOUR_MS

_DECRYPTION_MS: Final = 2 * HOUR_MS
"""How long working tellers may take to open secret votes. They can first wait an hour for other nodes."""


def is_punctual(attempt: CloseAttempt, close: TellerClose) -> bool:
    """Return whether a teller closed an attempt as soon as it ended."""
    return close.at < attempt.deadline + ATTENDANCE_PERIOD


def was_online(ballot: Ballot, attempt: CloseAttempt, close: TellerClose) -> bool:
    """Return whether a close shows that its teller was on, and in contact with the others, at the deadline.

    In an extension of a ballot that could lapse, a teller that slept may attend too. Its close is then late.
    """
    may_be_late = allows_late_attendance(ballot, attempt) or is_last_chance(ballot, attempt)
    return close.attended and (not may_be_late or is_punctual(attempt, close))


def get_listing_end(ballot: Ballot) -> int:
    """Return until when the tellers heed what arrives, ms: the deadline or, in overtime, the close."""
    latest = get_latest_end(ballot)
    closed = min((close.at + 1 for close in ballot.current.closes.values()), default=latest)
    return min(max(ballot.current.deadline, closed), latest)


def is_count_delayed(ballot: Ballot, now: int) -> bool:
    """Return whether the tellers of a ballot that has ended are not expected to sign a result at once."""
    attempt = ballot.current
    if attempt.number and len({close.teller for close in attempt.closes.values()}) < len(ballot.counting):
        return True  # After an extension, tellers can wait a week for the last close.
    end = min([ballot.get_end(attempt, now), *(close.at for close in attempt.closes.values())])
    absent = set(list_awaited_key_holders(ballot)) - {close.teller for close in attempt.closes.values()}
    is_decrypting = ballot.secret and attempt.agreement.decided is not None and not absent
    return now >= end + (_DECRYPTION_MS if is_decrypting else ATTENDANCE_PERIOD)
