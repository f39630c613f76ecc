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
    people cast a vote on her behalf. Among those, the vote of her appointed proxy comes first.

    valid: the ids of the votes and appointments that were on time.
    asked: the eligible voters.
    """
    assert ballot.electorate is not None
    own_room, room = compute_proxy_limits(len(asked))
    given, voted_for = ballot.group_by_owner(valid)
    own: dict[Membership, list[CastVote]] = {}
    for id in valid & ballot.casts.keys():
        own.setdefault(ballot.place(Membership(ballot.casts[id].voter)), []).append(ballot.casts[id])
    votes: list[bytes] = []
    gives: list[bytes] = []
    for person in asked:
        votes += [cast.id for cast in ballot.electorate.sort_votes(own.get(person, ()))[:own_room]]
        named = given.get(person, [])[:room]
        gives += [give.id for give in named]
        holders = {ballot.find_holder(give) for give in named}
        first: dict[Membership, bytes] = {}
        for vote in voted_for.get(person, ()):
            first.setdefault(ballot.place(Membership(vote.voter)), vote.id)
        wanted = [id for holder, id in first.items() if holder in holders]
        votes += list(dict.fromkeys([*wanted, *(vote.id for vote in voted_for.get(person, ()))]))[:room]
    return votes, gives
