"""List a council's votes in the ballots of its parent councils, and whether its delegates voted as it instructed."""

from collections.abc import Iterator

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.ballots import build_ballot_line, find_ballot_title
from folkmoot.views.queries.federation.binding_decisions import get_endorsement_title
from folkmoot.views.queries.federation.part_votes import build_part_vote, list_votes_through
from folkmoot.views.queries.federation.seat_votes import build_seat_vote
from folkmoot.views.schemas.mandates import StandAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id


def list_seat_standings(
    service: CouncilSource, council: Council, *, running: bool = False, since: int = 0
) -> list[StandAnswer]:
    """List how this council votes in the ballots of its parent councils, and then how those vote in their own parents.

    Only councils whose logs are on this node are included. For each, running ballots come first, then the latest.

    running: whether to leave out the ballots that have a result.
    since: leave out those with a result whose deadline was before this time (ms).
    """
    return list(_iterate_standings(service, council, {council.id}, running, since))


def list_part_standings(service: CouncilSource, council: Council, *, since: int = 0) -> list[StandAnswer]:
    """List how this council answers the votes further up for which a parent adds up its members' lists.

    since: as for `list_seat_standings`.
    """
    stands = []
    names = PeopleNames(service, council)
    for middle in (service.councils[id] for id in sorted(council.head.parents & service.councils.keys())):
        for ballot in list_votes_through(service, council, middle, since):
            if (vote := build_part_vote(service, council, middle, ballot)) is None:
                continue
            origin = service.councils[ballot.council]
            stand = StandAnswer(
                council=format_operation_id(council.id),
                council_name=names.council(council.id),
                parent=format_operation_id(middle.id),
                parent_name=names.council(middle.id),
                ballot=build_ballot_line(service, origin, PeopleNames(service, origin), ballot),
                seat=vote,
                title=find_ballot_title(service, origin, ballot),
            )
            stands.append(stand)
    return sorted(stands, key=lambda row: (row.parent, -row.ballot.deadline, row.ballot.ballot))


def _iterate_standings(
    service: CouncilSource, council: Council, seen: set[bytes], running: bool, since: int
) -> Iterator[StandAnswer]:
    parents = [service.councils[id] for id in council.head.parents - seen if id in service.councils]
    for parent in sorted(parents, key=lambda other: (other.charter.name.casefold(), other.id)):
        if parent.id in seen:  # Councils could have seats in each other, which forms a cycle.
            continue
        seen.add(parent.id)
        yield from sorted(
            _list_standings_in_parent(service, council, parent, running, since),
            key=lambda row: (row.ballot.phase in ("decided", "failed"), -row.ballot.deadline, row.ballot.ballot),
        )
        yield from _iterate_standings(service, parent, seen, running, since)


def _list_standings_in_parent(
    service: CouncilSource, council: Council, parent: Council, running: bool, since: int
) -> Iterator[StandAnswer]:
    names = PeopleNames(service, parent)
    ballots = parent.ballot_box.running if running else parent.ballot_box.ballots
    for ballot in ballots.values():
        if ballot.final is not None and find_standing(service, parent, ballot).end < since:
            continue
        for membership, member in ballot.roll.items():
            if member.seat is None or member.person != council.id or ballot.drawn:
                continue
            yield StandAnswer(
                council=format_operation_id(council.id),
                council_name=names.council(council.id),
                parent=format_operation_id(parent.id),
                parent_name=names.council(parent.id),
                ballot=build_ballot_line(service, parent, names, ballot),
                seat=build_seat_vote(service, parent, ballot, membership),
                title=(get_endorsement_title if ballot.endorsing else find_ballot_title)(service, parent, ballot),
            )
