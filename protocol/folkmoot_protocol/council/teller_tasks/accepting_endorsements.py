"""Decide which endorsement ballots a teller accepts. Anyone can open one, and chooses its deadline."""

from collections.abc import Callable
from typing import Final

from ...time_units import DAY_MS, HOUR_MS
from ..charter import FEDERATION_NOTICE
from ..core import CoreCouncil
from ..federation.reviews import is_sent_back_since
from ..operations.ballot_effects import read_effect
from ..voting.ballot import Ballot
from ..voting.ballot_terms import compute_endorsement_limit
from ..voting.endorsement import meets_threshold
from .proposed_closes import get_latest_end

__all__ = [
    "GATHERING_TIME",
    "compute_duplicate_wait",
    "find_endorsement_fault",
    "is_gathering_due",
    "is_opened_by_teller",
    "needs_gathering",
]

GATHERING_TIME: Final = 28 * DAY_MS
"""How long tellers give the councils for a question that needs a majority of all their members, ms."""
_DUPLICATE_MARGIN: Final = HOUR_MS
"""How far apart the deadlines of duplicates may be, and how long one waits for the count of the other, ms."""
_SLEEPERS_MARGIN: Final = 14 * DAY_MS
"""The same with several tellers. One can ask before it hears that another has, and a count can wait for a week."""


def find_endorsement_fault(
    council: CoreCouncil, ballot: Ballot, now: int, is_accepted: Callable[[Ballot], bool]
) -> str:
    """Return the rule by which a teller declines a new endorsement ballot, or an empty string.

    `relay`: it answers a parent council, but shows a text of this council.
    `too long`: its deadline is too far away.
    `notice`: a member leaves too little time to answer about a waiting effect.
    `asked`: another ballot asks the same, so that an old answer in one could outlast a new answer in the other.
        Or the tellers are about to ask, and only in their ballot do leads count, or they would give weeks more.

    now: the teller's clock, ms.
    is_accepted: returns whether this teller or a quorum has accepted another ballot.
    """
    if ballot.body.effect is not None and (ballot.body.pins or ballot.body.endorses in council.discussion.proposal_of):
        return "relay"
    if _is_too_long(ballot, now):
        return "too long"
    if _is_too_short(council, ballot, now):
        return "notice"
    if _displaces_leads(council, ballot) or _cuts_gathering_short(council, ballot, now):
        return "asked"
    # Tellers can ask at the same moment. If each then declined the other's ballot, neither might run.
    counts = Ballot.accepted if ballot.opener is None else is_accepted
    running = (other for other in council.ballot_box.promised.values() if not other.certificates)
    rivals = (other for other in running if _has_precedence(other, ballot) and counts(other))
    return "asked" if any(_is_asking(council, other, now) for other in rivals) else ""


def is_opened_by_teller(council: CoreCouncil, ballot: Ballot) -> bool:
    """Return whether one of its tellers opened a ballot. One that a carrier opened has no `opener` either."""
    row = council.dag.rows.get(ballot.id)  # None for a ballot that a member has yet to sign
    return row is not None and council.standings.all[council.dag.standing[row]].key in ballot.tellers


def needs_gathering(council: CoreCouncil, subject: bytes | None) -> bool:
    """Return whether a question gets weeks, since no lead counts on it. With a reviewer, it could not end early."""
    charter = council.head.charter
    is_decision_needed = subject in council.branch.links[-1].needing_decisions
    return is_decision_needed and charter.behaviour.leads_count and charter.check is None


def is_gathering_due(council: CoreCouncil, subject: bytes | None) -> bool:
    """Return whether a question gets weeks whoever asks it. Members choose with a notice of 0, and after a refusal."""
    rules = council.head.charter.endorsement
    amendment = council.head.amendment
    is_refused = amendment is not None and amendment.returned and amendment.charter.digest() == subject
    return rules is not None and rules.notice > 0 and not is_refused and needs_gathering(council, subject)


def compute_duplicate_wait(council: CoreCouncil, ballot: Ballot) -> int:
    """Return until when an endorsement waits for the count of a duplicate in which the councils answer, ms, or 0.

    Two tellers can ask at the same moment. Counted first, the silence in one ballot would overrule the other.
    """
    if not ballot.endorsing:
        return 0
    margin = _SLEEPERS_MARGIN if ballot.profile.n > 1 else _DUPLICATE_MARGIN
    # A teller with an older program gives such a question only the usual time.
    is_long = ballot.profile.n > 1 and ballot.body.endorses in council.branch.links[-1].needing_decisions
    distance = GATHERING_TIME + margin if is_long else margin
    ends = [
        other.current.deadline + margin
        for other in council.ballot_box.running.values()
        if (other.body.endorses, other.body.effect) == (ballot.body.endorses, ballot.body.effect)
        and abs(other.body.deadline - ballot.body.deadline) < distance
        and other.accepted()
        and _is_better_answered(other, ballot)
    ]
    return max(ends, default=0)


def _is_better_answered(other: Ballot, ballot: Ballot) -> bool:
    """Return whether only `other` has answers, or it has more yeses and `ballot` has too few. Never true both ways."""
    answered = ballot.standpoints.list_answering_seats()
    if not answered:
        return other.standpoints.has_instructions()
    yes, other_yes = (one.standpoints.list_standing_yeses().keys() & one.roll.keys() for one in (ballot, other))
    # A council's yes in the other ballot may be older than its refusal in this one.
    is_contradicted = bool((answered - yes) & other_yes)
    return len(yes) < len(other_yes) and not is_contradicted and not meets_threshold(ballot, yes)


def _is_too_long(ballot: Ballot, now: int) -> bool:
    """Return whether a ballot ends too late. For a relay, the parent's deadline is the limit instead."""
    return ballot.body.effect is None and ballot.body.deadline > now + 1000 * compute_endorsement_limit(ballot.notice)


def _is_too_short(council: CoreCouncil, ballot: Ballot, now: int) -> bool:
    """Return whether one member could end a waiting effect, by a ballot that no council can answer in time."""
    if ballot.notice or ballot.body.endorses not in council.head.pending:
        return False
    return not is_opened_by_teller(council, ballot) and ballot.body.deadline < now + 1000 * FEDERATION_NOTICE


def _cuts_gathering_short(council: CoreCouncil, ballot: Ballot, now: int) -> bool:
    """Return whether a member gives less time than the tellers are about to. Her ballot may take a day to arrive."""
    is_short = ballot.body.deadline < now + GATHERING_TIME - DAY_MS
    return is_short and is_gathering_due(council, ballot.body.endorses) and not is_opened_by_teller(council, ballot)


def _displaces_leads(council: CoreCouncil, ballot: Ballot) -> bool:
    """Return whether a ballot would take the place of one that the tellers open at once, and in which leads count."""
    head = council.head
    subject = ballot.body.endorses
    if not head.charter.behaviour.leads_count or not ballot.notice or is_opened_by_teller(council, ballot):
        return False
    link = council.branch.links[-1]
    return subject in link.waiting.keys() - link.returned - link.needing_decisions


def _has_precedence(first: Ballot, second: Ballot) -> bool:
    """Return whether two ballots ask the same, and the first leaves no good reason for the second."""
    if first.body.endorses != second.body.endorses or read_effect(first.body.effect) != read_effect(second.body.effect):
        return False
    if first.body.effect is not None:
        return first.opener is None  # A member's relay may end too late for its answer to reach the parent.
    # Without a notice period, a member could keep everyone from asking with ballots that are too short to answer.
    return first.notice > 0 or first.body.deadline >= second.body.deadline


def _is_asking(council: CoreCouncil, ballot: Ballot, now: int) -> bool:
    """Return whether member councils can answer in a ballot, and its result would take effect in good time."""
    head = council.head
    subject = ballot.body.endorses or b""
    adoptions = [text.epoch for text in head.adopted.values() if text.version == subject]
    if head.amendment is not None and head.amendment.charter.digest() == subject:
        adoptions.append(head.amendment.epoch)
    if subject in head.pending:
        adoptions.append(head.pending[subject].epoch)
    is_outdated = ballot.epoch < max([head.replaced, *adoptions]) or is_sent_back_since(head, subject, ballot.epoch)
    return now < get_latest_end(ballot) and not (is_outdated or ballot.left() or _is_too_long(ballot, now))
