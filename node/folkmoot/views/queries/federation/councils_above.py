"""Decide what the members of a council may read of the councils above it. Having their logs is not enough."""

from collections.abc import Iterator, Sequence
from typing import Final, NamedTuple

from folkmoot.engine.councils.foreign_subjects import find_subject
from folkmoot.engine.councils.passed_questions import shares_debate
from folkmoot.engine.councils.relayed_words import list_relayed_ballots
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.queries.ballots.ballot_states import takes_votes
from folkmoot.views.queries.federation.list_routes import find_question_route
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.talks import About
from folkmoot_protocol.council.voting.ballot import Ballot

_READABLE_TIERS: Final = 2
"""How far up members may follow a debate. From further up, they only get the questions that are put to them."""


class ItemAbove(NamedTuple):
    """The ballot or proposal `id` of `council`, which members below may read.

    path: the councils through which seats lead to its subject, the nearest first, as far as their logs are here.
    asks: whether it is a ballot in which the members' own council has a vote.
    """

    council: Council
    id: bytes
    about: About
    path: tuple[Council, ...]
    asks: bool

    def find_origin(self) -> tuple[Council, bytes]:
        """Return the highest ballot that this one relays and members may read, with its council, or else this item."""
        if (ballot := self.council.ballot_box.ballots.get(self.id)) is not None:
            readable: dict[bytes, Council] = {one.id: one for one in self.path if shares_debate(one)}
            top = list_relayed_ballots(readable, ballot)[-1]
            if top is not ballot and top.body.endorses == ballot.body.endorses:
                return readable[top.council], top.id
        return self.council, self.id


def is_debate_readable(path: Sequence[Council]) -> bool:
    """Return whether members may read the debate of the last council on a way up, which begins with their parent."""
    return len(path) <= _READABLE_TIERS and shares_debate(path[-1])


def _list_parents(service: CouncilSource, child: Council) -> list[Council]:
    return [service.councils[id] for id in sorted(child.head.parents & service.councils.keys())]


def list_paths(service: CouncilSource, home: Council) -> list[tuple[Council, ...]]:
    """List the ways by which seats lead up, the shortest first. Only the first way to a council is continued."""
    paths: list[tuple[Council, ...]] = [(home,)]
    continued = set[bytes]()
    for path in paths:  # The list grows meanwhile.
        if (child := path[-1]).id not in continued:
            continued.add(child.id)
            parents = [one for one in _list_parents(service, child) if one not in path]
            paths += [
                (*path, one) for one in parents if any(link.council == child.id for link in one.head.seats.values())
            ]
    return [path[1:] for path in paths[1:]]


def has_current_log(service: CouncilSource, id: bytes) -> bool:
    """Return whether a council's log is here and still gets news, unlike the copy that an ended pass leaves behind."""
    council = service.councils.get(id)
    return council is not None and (service.may_read(council, service.node) or service.own_passes.has_pass(id))


def has_logs_above(service: CouncilSource, council: Council) -> bool:
    """Return whether the current logs of all councils above this one are here."""
    tiers = [council, *(path[-1] for path in list_paths(service, council))]
    return all(has_current_log(service, id) for one in tiers for id in one.head.parents)


def list_readable_paths(service: CouncilSource, home: Council) -> list[tuple[Council, ...]]:
    """List the ways to the councils whose debates the members of `home` may read, if these share them."""
    return [path for path in list_paths(service, home) if len(path) <= _READABLE_TIERS]


def list_tiers_above(service: CouncilSource, home: Council) -> list[tuple[Council, Council]]:
    """List each council whose questions members may follow, with the one that answers there for them. Nearest first."""
    higher = [(path[1], path[0]) for path in list_readable_paths(service, home) if path[1:] and shares_debate(path[1])]
    return [*((one, home) for one in _list_parents(service, home)), *dict(higher).items()]


def list_questions(service: CouncilSource, home: Council) -> Iterator[tuple[Council, Ballot]]:
    """Yield the ballots of parent councils in which `home` has a vote, each council's oldest first."""
    for parent in _list_parents(service, home):
        for ballot in parent.ballot_box.ballots.values():
            if _has_vote(home, ballot):
                yield parent, ballot


def find_direct_ballot(service: CouncilSource, home: Council, id: bytes) -> Ballot | None:
    """Return a parent's ordinary ballot if the commune `home` can instruct a seat of its own in it now.

    A commune with seats in a district and in its region is asked about the same ballot through the district too.
    """
    for parent in () if home.head.refers else _list_parents(service, home):
        ballot = parent.ballot_box.running.get(id)
        if ballot is None or ballot.endorsing or ballot.drawn or ballot.body.hidden:
            continue
        seats = parent.branch.seats_of(home.id)
        if any(seat in ballot.roll and seat in parent.head.members for seat in seats):
            return ballot if takes_votes(service, parent, ballot) else None
    return None


def _has_vote(home: Council, ballot: Ballot) -> bool:
    return any(member.seat is not None and member.person == home.id for member in ballot.roll.values())


def find_ballot_above(service: CouncilSource, home: Council, id: bytes) -> Ballot | None:
    """Return a ballot above if `home` has a vote in it, or its members may read its council's debate. Else None."""
    for parent in _list_parents(service, home):
        if id in parent.ballot_box.ballots and _has_vote(home, parent.ballot_box.ballots[id]):
            return parent.ballot_box.ballots[id]
    if (route := find_question_route(service, home, id)) is not None:
        return route.ballot
    readable = (path[-1] for path in list_paths(service, home) if is_debate_readable(path))
    return next((one.ballot_box.ballots[id] for one in readable if id in one.ballot_box.ballots), None)


def find_item_above(service: CouncilSource, home: Council, id: bytes) -> ItemAbove | None:
    """Return what the members of `home` see for a ballot, proposal or version above. None if they may not see it.

    While their council is asked about its subject, that question takes its place.
    """
    councils = service.councils
    paths = list_readable_paths(service, home)

    def build(council: Council, id: bytes, *, asks: bool) -> ItemAbove:
        about = find_subject(councils, council.id, id)
        ways = [path for end in (about.council, council.id) for path in paths if path[-1].id == end and council in path]
        return ItemAbove(council, id, about, ways[0] if ways else (), asks)

    for parent in _list_parents(service, home):
        if id in parent.ballot_box.ballots and _has_vote(home, parent.ballot_box.ballots[id]):
            return build(parent, id, asks=True)
    if (route := find_question_route(service, home, id)) is not None:
        return build(route.origin, id, asks=False)
    item = None
    for *_, top in paths:
        if shares_debate(top) and (id in top.ballot_box.ballots or id in top.discussion.proposal_of):
            item = build(top, top.discussion.proposal_of.get(id, id), asks=False)
    for parent, ballot in reversed(list(list_questions(service, home))):
        is_wanted = item is None or takes_votes(service, parent, ballot)
        if is_wanted and find_subject(councils, parent.id, ballot.id).on == (item.about.on if item else id):
            return build(parent, ballot.id, asks=True)
    return item
