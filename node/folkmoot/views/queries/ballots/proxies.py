"""Look up the proxies at a general assembly: whom each member has appointed to vote for them, and the votes cast.

Members are given by their present memberships. Someone who left and returned is the same person.
"""

from collections import Counter
from collections.abc import Iterator

from folkmoot_protocol.council.assembly.assemblies import Assembly
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot, ProxyVote
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.electorate import sort_by_precedence
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.tellers.ballot_close import CastVote


def find_given_proxy(council: Council, assembly: Assembly, member: Membership) -> CastVote | None:
    """Return the operation in which a member last said who votes for them at an assembly, or None if there is none.

    Its `choice` is a membership, or None if no one does. What a revoked phone or computer signed is left out, since it
    does not count.
    """
    persons = council.branch.persons
    roll = council.head.members
    if member not in roll:
        return None
    memberships = persons.all(member)
    devices = roll[member].devices
    grants = [cast for cast in assembly.proxies.kept.values() if cast.voter in memberships and cast.device in devices]
    return next(iter(sort_by_precedence(grants, persons)), None)


def find_replaced_proxy(assembly: Assembly, member: Membership) -> CastVote | None:
    """Return the latest operation in which a member said who votes for them at an assembly. None if there is none.

    The member's next choice has to name this operation as the one that it replaces, even if a revoked phone signed it.
    """
    grants = [cast for cast in assembly.proxies.kept.values() if cast.voter == member]
    return max(grants, key=lambda cast: (cast.revision, cast.time), default=None)


def find_proxy(council: Council, assembly: Assembly, member: Membership) -> Membership | None:
    """Return who votes for a member at an assembly. None if no one does, or if that person has left."""
    grant = find_given_proxy(council, assembly, member)
    return find_present_member(council, grant.choice) if grant is not None and isinstance(grant.choice, bytes) else None


def find_present_member(council: Council, member: bytes) -> Membership | None:
    """Return the present membership of a person, given one of their memberships. None if they have left."""
    memberships = council.branch.persons.all(Membership(member))
    return next((id for id in reversed(memberships) if id in council.head.members), None)


def list_owners(council: Council, assembly: Assembly, proxy: Membership) -> list[Membership]:
    """List the members who have appointed `proxy` to vote for them at an assembly, sorted by id."""
    return sorted(owner for owner, other in list_proxies(council, assembly) if other == proxy)


def list_proxies(council: Council, assembly: Assembly) -> Iterator[tuple[Membership, Membership]]:
    """Yield each member who lets someone vote for them at an assembly, with that person."""
    owners = {find_present_member(council, grant.voter) for grant in assembly.proxies.kept.values()}
    for owner in owners:
        proxy = None if owner is None else find_proxy(council, assembly, owner)
        if owner is not None and proxy is not None:
            yield owner, proxy


def find_replaced_proxy_vote(ballot: ItemBallot, owner: Membership, proxy: Membership) -> ProxyVote | None:
    """Return the latest vote that the member `proxy` cast on behalf of the member `owner`. None if there is none.

    The next such vote has to name this one as the vote that it replaces, even if a revoked phone signed it.
    """
    votes = [vote for vote in ballot.proxy_votes.values() if (vote.voter, vote.owner) == (proxy, owner)]
    return max(votes, key=lambda vote: (vote.revision, vote.time), default=None)


def is_barred(ballot: Ballot, member: bytes) -> bool:
    """Return whether the invitation to an assembly only lets a member abstain in a ballot."""
    return isinstance(ballot, ItemBallot) and ballot.is_barred(Membership(member))


def list_own_votes(council: Council, ballot: ItemBallot, member: Membership) -> list[CastVote]:
    """List the votes that a member cast personally on an assembly's agenda item, except from revoked devices."""
    return [vote for vote in ballot.own(member) if vote.device in council.head.members[member].devices]


def list_current_votes(council: Council, ballot: ItemBallot) -> dict[Membership, CastVote]:
    """Map each current member to the vote that would count if the ballot on an assembly's agenda item ended now."""
    devices = {device for member in council.head.members.values() for device in member.devices}
    valid_ids = {id for id in (*ballot.list_votes(), *ballot.proxies.kept) if ballot.cast(id).device in devices}
    voters = {ballot.place(who): member for who, member in ballot.roll.items()}
    votes = {find_present_member(council, vote.voter): vote for vote in ballot.choose(valid_ids, voters, None)}
    return {member: vote for member, vote in votes.items() if member is not None}


def list_represented_voters(council: Council, ballot: ItemBallot) -> set[Membership]:
    """Return the members whose counting vote on an assembly's agenda item was cast by their proxy."""
    return {member for member, vote in list_current_votes(council, ballot).items() if isinstance(vote, ProxyVote)}


def map_missing_proxy_votes(council: Council, ballot: ItemBallot) -> dict[Membership, list[Membership]]:
    """Map each proxy to the members for whom no vote counts yet, and for whom the proxy can still cast one."""
    pairs = sorted(list_proxies(council, council.assemblies[ballot.body.call]))
    if not pairs or ballot.assembly is None:
        return {}
    votes = list_current_votes(council, ballot)
    used = Counter(proxy for owner, proxy in pairs if isinstance(votes.get(owner), ProxyVote))
    missing = dict[Membership, list[Membership]]()
    for owner, proxy in pairs:
        if owner in votes or owner not in ballot.roll or used[proxy] >= ballot.assembly.proxies:
            continue
        if ballot.secret and (ballot.is_barred(owner) or ballot.is_barred(proxy)):
            continue
        if proxy in ballot.roll or ballot.is_without_shares(ballot.place(proxy)):
            missing.setdefault(proxy, []).append(owner)
    return missing
