"""Whom committees have elected. Such an election gives no rights: its options are only names, and its title has the role."""

from collections.abc import Iterable

from node.engine.councils.visitor_view import CouncilSource
from node.formats.parsing.elections import NO_ONE
from node.formats.parsing.opened_ballots import has_chosen_weights, opens_election
from node.views.messages.people import PeopleNames
from node.views.queries.ballots.ballot_results import build_result_line, find_epoch_effect
from node.views.queries.ballots.ballots import find_ballot_title
from node.views.schemas import PersonAnswer
from node.views.schemas.committees import CommitteeElection
from protocol.council.council import Council
from protocol.council.operations.committees import Form, Reform
from protocol.council.voting.ballot import Ballot
from protocol.ids import format_operation_id, parse_operation_id


def list_elections(service: CouncilSource, council: Council, names: PeopleNames) -> list[CommitteeElection]:
    """List each present committee's latest standing election for each role, by role and committee.

    An election that no candidate won also replaces the one before. One whose opener weighted the votes does not.
    """
    ballots = [council.box.ballots[id] for id in council.head.resolved]
    elections = [one for one in ballots if opens_election(one.body) and not has_chosen_weights(one.body)]
    latest = dict[tuple[str, str], CommitteeElection]()
    for ballot in sorted(elections, key=lambda one: _get_order(council, one), reverse=True):
        committee, role = council.head.resolved[ballot.id], read_subject(find_ballot_title(service, council, ballot))
        if (role.casefold(), committee) in latest or not _has_lasted(council, committee, ballot.epoch):
            continue
        result = build_result_line(council, names, ballot)
        if result is not None and result.outcome == "decided":
            winners = [name for name in result.elected if name != NO_ONE]
            latest[role.casefold(), committee] = CommitteeElection(
                format_operation_id(ballot.id), committee, role, winners, match_members(council, names, winners)
            )
    return [latest[key] for key in sorted(latest)]


def has_empty_seat(council: Council, election: CommitteeElection) -> bool:
    """Return whether a committee's election has fewer winners than seats."""
    return len(election.winners) < council.box.ballots[parse_operation_id(election.ballot)].body.question.seats


def describe_empty_seats(service: CouncilSource, council: Council, names: PeopleNames, role: str) -> list[str]:
    """Return a sentence for each committee whose standing election for a role left a seat empty."""
    return [
        names.language.gettext(
            "A seat for “%(committee)s” is empty: their election did not fill it.", committee=one.committee
        )
        for one in list_elections(service, council, names)
        if one.role.casefold() == role.casefold() and has_empty_seat(council, one)
    ]


def list_empty_seat_warnings(service: CouncilSource, council: Council, names: PeopleNames, effect: object) -> list[str]:
    """Name the empty seats, if an effect chooses the people of a committee that is called like an elected role."""
    if isinstance(effect, Form) or (isinstance(effect, Reform) and effect.members):
        return describe_empty_seats(service, council, names, effect.committee)
    return []


def read_subject(title: str | None) -> str:
    """Return `Board` for a title such as `Election: Board`, in any language. A title without a colon is kept whole."""
    return " ".join((title or "").split(":", 1)[-1].split())


def match_members(council: Council, names: PeopleNames, labels: Iterable[str]) -> list[PersonAnswer]:
    """Return the present members whose names are among these options of a ballot."""
    wanted = {label.casefold() for label in labels}
    return [one for one in map(names.person, council.head.members) if one.name.casefold() in wanted]


def _get_order(council: Council, ballot: Ballot) -> tuple[int, int, bytes]:
    processed = find_epoch_effect(council, ballot)
    return processed[0] if processed else 0, ballot.current.deadline, ballot.id


def _has_lasted(council: Council, name: str, epoch: int) -> bool:
    """Return whether a committee has existed ever since an epoch, as opposed to a new one with the same name."""
    committee = council.head.committees.get(name)
    return committee is not None and all(
        name in link.committees for link in council.branch.links[epoch : committee.since]
    )
