"""Select the votes that a teller lists when it closes a ballot at an assembly, since that list has a size limit."""

from collections.abc import Set

from ...ids import Membership
from ...tellers.ballot_close import CastVote, compute_proxy_limits
from .item_ballot import ItemBallot

__all__ = ["select_listed_votes"]


def select_listed_votes(
    ballot: ItemBallot, valid: Set[bytes], asked: Set[Membership]
) -> tuple[list[bytes], list[bytes]]:
    """Select what a teller lists as on time when an assembly's ballot ends, since that list has a size limit.

    Return the ids of the votes, and those of the proxy appointments. Each voter gets the same space, however many
    people cast a vote on their behalf. Among those, the vote of the appointed proxy comes first.

    valid: the ids of the votes and appointments that were on time.
    asked: the eligible voters.
    """
    assert ballot.electorate is not None
    own_limit, proxy_limit = compute_proxy_limits(len(asked))
    appointments, proxy_votes = ballot.group_by_owner(valid)
    own_votes: dict[Membership, list[CastVote]] = {}
    for id in valid & ballot.casts.keys():
        own_votes.setdefault(ballot.place(Membership(ballot.casts[id].voter)), []).append(ballot.casts[id])
    votes: list[bytes] = []
    appointment_ids: list[bytes] = []
    for person in asked:
        votes += [cast.id for cast in ballot.electorate.sort_votes(own_votes.get(person, ()))[:own_limit]]
        listed = appointments.get(person, [])[:proxy_limit]
        appointment_ids += [appointment.id for appointment in listed]
        holders = {ballot.find_holder(appointment) for appointment in listed}
        first: dict[Membership, bytes] = {}
        for vote in proxy_votes.get(person, ()):
            first.setdefault(ballot.place(Membership(vote.voter)), vote.id)
        preferred = [id for holder, id in first.items() if holder in holders]
        votes += list(dict.fromkeys([*preferred, *(vote.id for vote in proxy_votes.get(person, ()))]))[:proxy_limit]
    return votes, appointment_ids
