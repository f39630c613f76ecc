"""Find the epochs and decisions that a node with the logs of two councils should copy from one to the other. The
council with a seat in the other one is the *child*, and the other one its *parent*.

Anyone who may write can copy them, and copying them twice does no harm. So no one has to be asked, and no one can hold
them back. These functions find what is missing. The node decides who publishes it.

The argument `parts` is a function that returns the record and the signatures of an epoch of the child.
"""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Final

from ...codec import decode, encode
from ...ids import Membership
from ...light_client.epoch_link import EpochLink, read_resumed_epochs
from ...light_client.roll import read_roll
from ...log.operation import MAX_PARTS, Envelope
from ..core import CoreCouncil
from ..epoch.state import EpochState
from ..membership.roll import Member
from ..operations.seats import ApplicationParts
from ..voting.ballot import Ballot
from .carried_epochs import MAX_CARRIED, CarriedEpochPool, ShownRoll

__all__ = [
    "ApplicationParts",
    "Carriage",
    "build_seat_application",
    "count_missing_epochs",
    "find_next_carriage",
    "is_on_branch",
    "lacks_roll",
    "list_unreported_seats",
    "list_unreported_standpoints",
]

LoadEpochParts = Callable[[bytes], tuple[bytes, bytes]]
"""A function that returns the record and the signatures of an epoch of the child, a council that has a seat in another.
Its argument is the id of the operation that contains the epoch in the child's log.
"""

_MAX_PART_SIZE: Final = MAX_PARTS - 16
"""The space for epochs in one attachment, in bytes, without the head of the list."""


@dataclass(frozen=True, slots=True)
class Carriage:
    """A batch of a council's epochs for one `seat.carry` to copy into its parent's log.

    seat: the id of the council's application to join the parent council.
    after: the operation that copied the previous batch, or None if the parent has already applied that batch.
    first, last: the numbers of the first and the last epoch in the batch.
    epochs: the attachment with their records.
    """

    seat: bytes
    after: bytes | None
    first: int
    last: int
    epochs: bytes


def count_missing_epochs(parent: CoreCouncil, child: CoreCouncil, seat: bytes) -> int:
    """Return how many epochs of the council `child` are not in the log of `parent` yet.

    seat: the id of the child's application there.
    """
    last = _find_last_carried(parent, child, seat)
    return 0 if last is None else child.head.number - last[0]


def find_next_carriage(parent: CoreCouncil, child: CoreCouncil, seat: bytes, parts: LoadEpochParts) -> Carriage | None:
    """Return the next batch of a member council's epochs to copy into its parent's log.

    A batch has at most `MAX_CARRIED` epochs. Return None if the parent is up to date, or knows no epoch of the child's
    history from which to continue. If only the latest roll is missing (`lacks_roll`), its epoch is copied again.

    seat: the id of the child's application to join the parent.
    parts: returns the record and the signatures of an epoch of the child.
    """
    last = _find_last_carried(parent, child, seat)
    is_repeated = last is not None and last[0] == child.head.number
    if is_repeated:
        last = _find_last_carried(parent, child, seat, child.head.number) if lacks_roll(parent, child, seat) else None
    if last is None:
        return None
    number, after = last
    count, part = _pack_epochs(child, number, parts, _find_last_roll(parent, child, seat))
    if is_repeated and number + count == child.head.number and not _shows_last_roll(child, part):
        return None  # It would be repeated without end.
    return Carriage(seat, after, number + 1, number + count, part)


def lacks_roll(parent: CoreCouncil, child: CoreCouncil, seat: bytes) -> bool:
    """Return whether the child's latest epoch was carried without the changed roll, and is not absorbed yet.

    seat: the id of the child's application to the parent.
    """
    head = child.head
    applied = parent.head.seats.get(seat)
    pool = parent.pending().carried.get(seat, CarriedEpochPool())
    if head.digest not in pool.links or (applied is not None and applied.digest == head.digest):
        return False
    if any(link.previous == head.digest for link, _ in pool.links.values()):
        return False  # This copy of the child's log is behind.
    roll = read_roll(_encode_roll(head.members))
    return ShownRoll(roll.people, roll.nodes) != _find_last_roll(parent, child, seat)


def _shows_last_roll(child: CoreCouncil, part: bytes) -> bool:
    """Return whether packed epochs end with the child's latest roll.
    It may not fit, or a replacement needs its place.
    """
    return bool(decode(part, MAX_PARTS)[-1][2] == _encode_roll(child.head.members))


def build_seat_application(child: CoreCouncil, founding: Envelope, parts: LoadEpochParts) -> ApplicationParts:
    """Return the attachments for a council's application to a parent: its founding operation and all its epochs.

    parts: returns the record and the signatures of one of its epochs.
    """
    packed: list[bytes] = []
    number = 0
    while number < child.head.number or not packed:
        count, part = _pack_epochs(child, number, parts, None)
        packed.append(part)
        number += count
    return ApplicationParts(founding.bare().encode(), tuple(packed))


def list_unreported_standpoints(parent: CoreCouncil, now: int) -> Iterator[tuple[bytes, Membership]]:
    """Yield `(ballot id, seat)` for each open ballot of `parent` that lacks a member council's latest decision.

    That is a decision on how the council votes in the ballot (its instruction), or on who its delegate is. A
    `seat.tell` operation has to report it, also if it only keeps a replaced decision from being reported later.

    now: the current time, ms.
    """
    for ballot in parent.ballot_box.running.values():
        # Tellers that are rarely on may agree on a further extension only after its end.
        # A report has to be there by then.
        may_continue = ballot.profile.f > 0 and ballot.current.number > 0 and ballot.current.decided() is None
        is_overdue = ballot.profile.n == 1 and not ballot.current.closes  # A sole teller listens until it closes.
        if now < ballot.current.deadline or may_continue or is_overdue:
            seats = {*list_unreported_seats(parent, ballot, parent.head), *_list_exposed_seats(parent, ballot)}
            yield from ((ballot.id, seat) for seat in sorted(seats))


def _list_exposed_seats(parent: CoreCouncil, ballot: Ballot) -> Iterator[Membership]:
    """Yield the seats for which a report on an earlier epoch of `parent` could make a replaced standpoint count."""
    for seat, _, _ in _list_reporting_seats(ballot, parent.head):
        history = (
            (state.seats[seat], _get_seat_devices(ballot, state.members[seat]))
            for state in reversed(parent.branch.links[ballot.epoch :])
            if seat in state.seats
        )
        if ballot.standpoints.can_be_outdated(seat, history):
            yield seat


def _list_reporting_seats(ballot: Ballot, state: EpochState) -> Iterator[tuple[Membership, Member, EpochLink]]:
    """Yield the seats whose standpoints a ballot takes, with their entries on its roll and their epochs in `state`."""
    if ballot.body.hidden or ballot.assembly is not None:
        return
    for seat, link in sorted(state.seats.items()):
        member = ballot.roll.get(Membership(seat))
        if member is not None and member.seat is not None and not ballot.is_suspended(member):
            yield Membership(seat), member, link


def _get_seat_devices(ballot: Ballot, seat: Member) -> frozenset[bytes] | None:
    """Return a seat's devices, or None under rules that accept any device that a mandate names."""
    return seat.devices if ballot.charter.behaviour.resumes_seats else None


def list_unreported_seats(
    parent: CoreCouncil, ballot: Ballot, state: EpochState, is_usable: Callable[[bytes], bool] = lambda report: True
) -> Iterator[Membership]:
    """Yield the seats whose standpoint in a state of `parent` differs from the last that was reported to a ballot.

    is_usable: selects the reports to consider, by their ids.
    """
    for seat, member, link in _list_reporting_seats(ballot, state):
        # If a ballot follows the roll, it shows today's delegate, but the votes of earlier ones count too.
        follows_roll = ballot.charter.behaviour.ballots_follow_roll
        epochs = parent.branch.links[ballot.epoch :] if follows_roll else ()
        roll_entries = [member, *(epoch.members.get(seat) for epoch in epochs)]
        delegates = [entry for entry in roll_entries if entry is not None and ballot.has_delegate(entry)]
        devices = frozenset(device for delegate in delegates for device in delegate.devices)
        if ballot.standpoints.lack(seat, link, devices, _get_seat_devices(ballot, state.members[seat]), is_usable):
            yield seat


def _find_last_carried(
    parent: CoreCouncil, child: CoreCouncil, seat: bytes, before: int | None = None
) -> tuple[int, bytes | None] | None:
    """Return `(epoch number, operation id)` for a member council's latest epoch that is in its parent's log.

    The operation is the one that copied it there, or None if the parent has already applied that epoch. Returns None if
    the parent has no epoch of the child.

    seat: the id of the child's application to the parent.
    before: if given, only epochs with a lower number count. The parent's pool has to have them all.
    """
    can_resume = parent.head.charter.behaviour.resumes_seats
    limit = _find_gap_in_pool(parent, child, seat) if can_resume and before is None else before
    candidates: list[tuple[int, bytes | None]] = []
    applied = parent.head.seats.get(seat)
    if applied is not None and is_on_branch(child, applied):
        candidates.append((applied.number, None))
    for operation, carried in parent.fold.seats.carried.items():
        if carried.seat != seat:
            continue
        shared = (link for link in reversed(carried.links) if is_on_branch(child, link))
        last = next((link for link in shared if limit is None or link.number < limit), None)
        # Older rules only continue an operation's last epoch. After the child's head, there is nothing to continue.
        if last is not None and (can_resume or last.digest in (carried.links[-1].digest, child.head.digest)):
            candidates.append((last.number, operation))
    # If several reach the same epoch, prefer the applied one, then the lowest id, so that all nodes agree.
    return min(candidates, key=lambda pair: (-pair[0], pair[1] is not None, pair[1] or b""), default=None)


def is_on_branch(child: CoreCouncil, link: EpochLink) -> bool:
    """Return whether a council's own log has an epoch that its parent knows."""
    links = child.branch.links
    return link.number < len(links) and links[link.number].digest == link.digest


def _find_gap_in_pool(parent: CoreCouncil, child: CoreCouncil, seat: bytes) -> int | None:
    """Return the number of the child's first epoch with which the seat could go on, but which the parent's pool lacks.

    It may be in the parent's log all the same: carried under older rules, or dropped before the lost epoch arrived.
    """
    applied = parent.head.seats.get(seat)
    links = child.branch.links
    if applied is None:
        return None
    pool = parent.pending().carried.get(seat, CarriedEpochPool())
    reached = applied.number
    if not is_on_branch(child, applied):
        resuming = next((link for link in links if applied.digest in read_resumed_epochs(link.effects)), None)
        if resuming is None:
            return None
        if resuming.digest not in pool.links or not pool.links[resuming.digest][0].resumes:
            return resuming.number
        reached = resuming.number
    return next((link.number for link in links[reached + 1 :] if link.digest not in pool.links), None)


def _find_last_roll(parent: CoreCouncil, child: CoreCouncil, seat: bytes) -> ShownRoll | None:
    """Return a member council's number of people and its nodes, as last reported to its parent. None if never reported.

    seat: the id of the child's application to join the parent.
    """
    links = child.branch.links
    numbers = {bytes(link.digest): link.number for link in links}
    rolls: list[tuple[int, ShownRoll]] = []
    applied = parent.head.seats.get(seat)
    if applied is not None and applied.people is not None and is_on_branch(child, applied):
        rolls.append((applied.number, ShownRoll(applied.people, applied.nodes)))
    for carried in parent.fold.seats.carried.values():
        if carried.seat == seat:
            rolls += [(numbers[digest], shown) for digest, shown in carried.shown.items() if digest in numbers]
    return max(rolls, key=lambda pair: pair[0])[1] if rolls else None


def _pack_epochs(
    child: CoreCouncil, number: int, load_parts: LoadEpochParts, last_shown: ShownRoll | None
) -> tuple[int, bytes]:
    """Pack as many of a member council's epochs as fit into one attachment for its parent's log.

    Return `(count of packed epochs, attachment)`. The last epoch comes with the council's list of members if its people
    or nodes differ from `last_shown`. So does each epoch that resumes, since the parent skips those before it.

    number: the last epoch that the parent already has.
    load_parts: returns the record and the signatures of an epoch of the child.
    last_shown: the number of people and the nodes in the last list of members that the parent has seen.
    """
    links = child.branch.links
    items: list[list[Any]] = []
    size = 0
    for link in links[number + 1 : number + 1 + MAX_CARRIED]:
        is_replacement = len(link.effects) == 1 and link.effects[0].get("by") == "members"
        item = [*load_parts(link.operation), _encode_roll(links[link.number - 1].members) if is_replacement else None]
        if read_resumed_epochs(link.effects):
            with_roll = [*item[:2], _encode_roll(link.members)]
            item = with_roll if len(encode(with_roll)) <= _MAX_PART_SIZE else item
            last_shown = None
        length = len(encode(item))
        if items and size + length > _MAX_PART_SIZE:
            break
        items.append(item)
        size += length
    if items and items[-1][2] is None:
        roll = _encode_roll(links[number + len(items)].members)
        summary = read_roll(roll)
        if ShownRoll(summary.people, summary.nodes) != last_shown and size + len(roll) + 4 <= _MAX_PART_SIZE:
            items[-1][2] = roll
    return len(items), encode(items)


def _encode_roll(members: Mapping[Membership, Member]) -> bytes:
    return encode([member.data() for _, member in sorted(members.items())])
