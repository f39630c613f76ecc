"""A council's margin: who still signs anything, and whether they are enough to decide.

Thresholds count everyone on the roll, including those who went without leaving. This is advice and removes no one,
since a node only knows the signatures that have reached it.
"""

from array import array
from bisect import bisect_right, insort
from collections.abc import Collection, Sequence
from dataclasses import dataclass, field, replace
from itertools import pairwise
from typing import Final
from weakref import WeakKeyDictionary

from folkmoot.views.queries.cache import cache_value
from folkmoot.views.queries.motions.obsolete_motions import find_superseded_reason
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.schemas.margin import MarginAnswer, MarginState
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.motions import compute_threshold, count_assents
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.epoch.signatures import count_needed_signers
from folkmoot_protocol.council.membership.roll import Member
from folkmoot_protocol.council.operations.kinds import Remove
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS

QUIET_MS: Final = 183 * DAY_MS
_YEAR_MS: Final = 365 * DAY_MS
_CLOCK_SLACK_MS: Final = DAY_MS
"""A signature that is dated further ahead is ignored for now. Otherwise its author would never seem quiet, and could
seem to have come back after every motion to remove her.
"""


@dataclass(slots=True)
class _Signatures:
    """When each membership signed any of the first `rows` operations of a log: sorted, in ms by its own clock."""

    rows: int = 0
    times: "dict[bytes, array[int]]" = field(default_factory=dict)


_SIGNATURES: "WeakKeyDictionary[Council, _Signatures]" = WeakKeyDictionary()


def _read_new_rows(council: Council) -> _Signatures:
    """Add the operations that have arrived since the last call. Those of a member's programs are no sign of life."""
    found = _SIGNATURES.setdefault(council, _Signatures())
    dag = council.dag
    standings = council.standings.all
    for number, time in zip(dag.standing[found.rows :], dag.time[found.rows :], strict=True):
        standing = standings[number]
        if standing.role == "device" and (member := standing.membership) is not None:
            if member not in found.times:
                found.times[member] = array(dag.time.typecode, [council.time_of(member)])
            insort(found.times[member], time)
    found.rows = len(dag.ids)
    return found


_load_signatures: Final = cache_value(_read_new_rows, lambda council: (len(council.dag.ids),))


def _list_signature_times(council: Council, member: bytes, since: int, now: int) -> Sequence[int]:
    """List the times (ms) of a membership's last signature up to `since`, and of its later ones up to about `now`."""
    times = _load_signatures(council).times.get(member) or [council.time_of(member)]
    return times[max(0, bisect_right(times, since) - 1) : bisect_right(times, now + _CLOCK_SLACK_MS)]


def map_last_signatures(council: Council, now: int) -> dict[bytes, int]:
    """Map each person on the roll to the time (ms) of their latest signature, or of their admission if
    that is later.
    """
    return {id: find_last_signature(council, one, now) for id, one in council.head.members.items() if one.seat is None}


def find_last_signature(council: Council, member: Member, now: int) -> int:
    """Return when a person or a seat's delegate last signed anything, in ms. Admission counts as a signature."""
    admitted = council.time_of(council.branch.links[member.since].operation)
    return max([admitted, *_list_signature_times(council, member.membership, now, now)])


def list_quiet_members(council: Council, now: int) -> dict[bytes, int]:
    """Map those who have signed nothing for six months to the time (ms) when they last did, the earliest first."""
    quiet = sorted((time, id) for id, time in map_last_signatures(council, now).items() if now - time >= QUIET_MS)
    return {id: time for time, id in quiet}


def find_margin(council: Council, now: int) -> MarginAnswer | None:
    """Compare those who took part in the year before `now` (ms) with the numbers that decisions need.

    Return None for a council that has seats, is forming, or has a single voter.
    """
    head = council.head
    charter = council.charter
    voters = council.head.list_voters()
    if head.seats or head.forming or len(voters) < 2:
        return None
    heard = {id for id, time in map_last_signatures(council, now).items() if now - time < _YEAR_MS}
    active = heard & voters.keys()
    quiet = list_quiet_members(council, now)
    present = sum(id in active or not head.members[id].absent for id in voters)
    # A removal or new keys concern one of the silent. If they are all away, that one is left out already.
    others = present if len(active) == present < len(voters) else present - 1
    needed = {"quorum": charter.ballots.quorum.needed(present)}
    for matter in charter.thresholds:
        of = others if matter in ("removal", "rekey") else present
        needed[matter] = compute_threshold(charter, matter, of, head.members.values(), removes=matter == "removal")[1]
    blocked = {matter for matter, number in needed.items() if len(active) < number}
    needed["replacement"] = count_needed_signers(head.members, heard, one_door=charter.behaviour.one_door)
    if len(heard) < needed["replacement"]:  # Members without a vote sign this too.
        blocked.add("replacement")
    if charter.shares is not None and charter.behaviour.shares_need_majority:
        held = sum(head.members[id].shares for id in voters if id in active)
        if 2 * held <= sum(head.members[id].shares for id in voters):
            blocked |= {"removal", "charter", "rekey", *(["admission"] if charter.shares else [])}
    state: MarginState = "narrow" if quiet and 10 * (len(active) - needed["removal"]) <= len(voters) else "fine"
    if "removal" in blocked:
        state = "locked" if "rekey" in blocked else "short"
    return MarginAnswer(
        state=state,
        members=len(voters),
        active=len(active),
        needed=needed,
        blocked=sorted(blocked),
        quiet=list(map(format_operation_id, quiet)),
    )


def find_return(council: Council, motion: Motion, now: int) -> int | None:
    """Return when (ms) the member whom a motion would remove ended a long silence.

    None unless that was after it was moved, and they have not gone quiet again.
    """
    if not isinstance(motion.effect, Remove):
        return None
    times = _list_signature_times(council, motion.effect.membership, council.time_of(motion.id), now)
    returns = [time for before, time in pairwise(times) if time - before >= QUIET_MS]
    return returns[-1] if returns and now - times[-1] < QUIET_MS else None


def list_outdated_signers(council: Council, motion: Motion, now: int) -> frozenset[bytes]:
    """Return those whose assent to a removal still counts, although its member has come back since they gave it."""
    if (time := find_return(council, motion, now)) is None:
        return frozenset()
    earlier = {council.membership_of(id) for id in council.count(motion).assents if council.time_of(id) < time}
    return council.count(motion).yes & earlier


def list_revived_motions(council: Council, removed: Collection[bytes], now: int) -> list[Motion]:
    """List the other open motions whose assents could be enough once these memberships have ended."""
    smaller = replace(council.head, members={id: one for id, one in council.head.members.items() if id not in removed})
    return [
        motion
        for motion in group_twins(council).pending
        if getattr(motion.effect, "membership", None) not in removed
        and count_assents(smaller, motion).needed <= len(council.count(motion).yes)
        and not council.passed(motion.id)
        and find_superseded_reason(council, motion, now) is None
    ]
