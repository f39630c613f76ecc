"""Whom committees have elected. Such an election gives no rights: its options are only names,
and its title has the role.
"""

from collections import Counter
from collections.abc import Iterable

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.parsing.elections import NO_ONE
from folkmoot.formats.parsing.opened_ballots import has_chosen_weights, opens_election
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_results import build_result_line, find_epoch_effect
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.schemas import PersonAnswer
from folkmoot.views.schemas.committees import CommitteeElection
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id


def list_elections(service: CouncilSource, council: Council, names: PeopleNames) -> list[CommitteeElection]:
    """List each present committee's latest standing election for each role, by role and committee.

    An election that no candidate won also replaces the one before. One whose opener weighted the votes does not.
    """
    ballots = [council.ballot_box.ballots[id] for id in council.head.resolved]
    elections = [one for one in ballots if opens_election(one.body) and not has_chosen_weights(one.body)]
    latest = dict[tuple[str, str], CommitteeElection]()
    for ballot in sorted(elections, key=lambda one: _get_order(council, one), reverse=True):
        committee = council.head.resolved[ballot.id]
        role = read_subject(find_ballot_title(service, council, ballot))
        if (role.casefold(), committee) in latest or not _has_lasted(council, committee, ballot.epoch):
            continue
        result = build_result_line(council, names, ballot)
        if result is not None and result.outcome == "decided":
            winners = [name for name in result.elected if name != NO_ONE]
            latest[role.casefold(), committee] = CommitteeElection(
                format_operation_id(ballot.id), committee, role, winners, match_members(council, names, winners)
            )
    return [latest[key] for key in sorted(latest)]


def find_election(
    service: CouncilSource, council: Council, names: PeopleNames, committee: str, role: str
) -> CommitteeElection | None:
    """Return a committee's standing election for a role."""
    own = (one for one in list_elections(service, council, names) if one.committee == committee)
    return next((one for one in own if one.role.casefold() == role.casefold()), None)


def describe_seats_at_stake(service: CouncilSource, council: Council, names: PeopleNames, ballot: Ballot) -> list[str]:
    """Name the people who hold the role of a committee's election, since a new result replaces them."""
    role = read_subject(find_ballot_title(service, council, ballot))
    election = find_election(service, council, names, ballot.body.committee or "", role)
    if election is None or not election.winners:
        return []
    return [
        names.language.gettext(
            "Elected so far: %(people)s. In a new election, anyone who does not win again loses their seat.",
            people=names.language.format_list(election.winners),
        )
    ]


def read_subject(title: str | None) -> str:
    """Return `Board` for a title such as `Election: Board`, in any language. A title without a colon is kept whole."""
    return collapse_spaces((title or "").split(":", 1)[-1])


def match_members(council: Council, names: PeopleNames, labels: Iterable[str]) -> list[PersonAnswer]:
    """Return the present members whose names are among these options of a ballot."""
    wanted = {label.casefold() for label in labels}
    people = [names.person(member) for member in council.head.members]
    # A petname on this node hides the name under which someone was elected.
    own_names = Counter((one.own_name or "").casefold() for one in people)
    unique = {name for name in wanted if own_names[name] == 1}
    return [one for one in people if one.name.casefold() in wanted or (one.own_name or "").casefold() in unique]


def _get_order(council: Council, ballot: Ballot) -> tuple[int, int, bytes]:
    processed = find_epoch_effect(council, ballot)
    return processed[0] if processed else 0, ballot.current.deadline, ballot.id


def _has_lasted(council: Council, name: str, epoch: int) -> bool:
    """Return whether a committee has existed ever since an epoch, as opposed to a new one with the same name."""
    committee = council.head.committees.get(name)
    return committee is not None and all(
        name in link.committees for link in council.branch.links[epoch : committee.since]
    )
