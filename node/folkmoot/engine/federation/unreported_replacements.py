"""Tell a parent council that a member council has replaced its tellers, if none of that council's nodes can.

After a council has lost its only computer, the parent knows none of its nodes, so none may write there. The new teller
then sends the council's application again, which has all its epochs. The parent's nodes carry the missing ones, up to
the replacement. It has no effect until the parent decides to believe it.

If the parent follows an epoch that the rescue has lost, the members first resume that one. The epochs are then carried
up to the resuming one.
"""

from typing import Any, NamedTuple

from folkmoot.engine.councils.lost_epochs import find_followed_epoch, index_carried_epochs, walk_back
from folkmoot.engine.serialization.seat_application import read_application
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.epochs_to_carry import Carriage
from folkmoot_protocol.ids import digest
from folkmoot_protocol.light_client.epoch_link import read_resumed_epochs
from folkmoot_protocol.light_client.epoch_record import read_record
from folkmoot_protocol.log.operation import MAX_PARTS


class Rescue(NamedTuple):
    """The history in an application by a member council whose members have replaced its tellers.

    epochs: each epoch as it is carried, from number 1 on.
    tip: the digest of the epoch that the parent follows.
    goal: the number of the epoch that the parent has to believe. None if the history neither has nor resumes `tip`.
    """

    epochs: list[Any]
    tip: bytes
    goal: int | None


def read_rescue(parent: Council, seat: bytes, application: bytes) -> Rescue | None:
    """Return the history in a verified application, or None unless it has a replacement
    that the seat does not follow.
    """
    if seat not in parent.head.seats:
        return None
    tip = find_followed_epoch(parent, seat)
    epochs = [epoch for part in read_application(application).epochs for epoch in decode(part, MAX_PARTS)]
    followed = {link.digest for link in walk_back(index_carried_epochs(parent, tip.council), tip.digest)}
    new = [read_record(record) for record, _, _ in epochs if digest(record) not in followed]
    if not (goals := [record for record in new if record.by_members]):
        return None
    if new[0].previous != tip.digest:
        goals = [record for record in new if tip.digest in read_resumed_epochs(record.effects)]
    return Rescue(epochs, tip.digest, goals[-1].number if goals else None)


def find_replacement_carriage(parent: Council, seat: bytes, application: bytes) -> Carriage | None:
    """Return the next epoch of a verified application that a parent lacks, up to the one to believe, or None."""
    rescue = read_rescue(parent, seat, application)
    if rescue is None or rescue.goal is None:
        return None
    applied = parent.head.seats[seat]
    digests = [applied.council, *(digest(record) for record, _, _ in rescue.epochs)]
    first = 0 if parent.charter.behaviour.resumes_seats else -1  # Older rules only continue an operation's last epoch.
    carried = [
        (link, id)
        for id, one in sorted(parent.fold.seats.carried.items())
        if one.seat == seat
        for link in one.links[first:]
    ]
    ends = [
        (link.number, id)
        for link, id in [(applied, None), *carried]
        if digests[link.number : link.number + 1] == [link.digest]
    ]
    pool = parent.pending().carried.get(seat)
    if parent.charter.behaviour.resumes_seats and not (pool and pool.replaces(digests[rescue.goal])):
        ends = [end for end in ends if end[0] < rescue.goal]  # If it was carried under older rules, it resumes nothing.
    number, after = max(ends, key=lambda end: end[0], default=(rescue.goal, None))
    return (
        Carriage(seat, after, number + 1, number + 1, encode([rescue.epochs[number]])) if number < rescue.goal else None
    )
