"""What the list of roles and the form for a new vote show about committees."""

from itertools import groupby
from typing import Any, NamedTuple

from folkmoot.views.queries.motions.group_seats import GroupSeats
from folkmoot.views.queries.motions.obsolete_motions import find_obsolete_reason, find_superseded_reason
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.schemas import PersonAnswer
from folkmoot.views.schemas.committees import CommitteeElection
from folkmoot.web.hooks import ElectionDefaults
from folkmoot.web.visits import AccessDenied, Visit
from folkmoot_protocol.council.operations.committees import Form
from folkmoot_protocol.council.voting.ballot_terms import filter_voters
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.secret_ballots.threshold_encryption import MIN_VOTES


class ElectedRole(NamedTuple):
    """A role, such as the board, for which one or more committees have elected people.

    members: the winners of all those elections who are members.
    committee: the name of the committee that is called like the role, or empty.
    is_seated: whether exactly the winners are in that committee.
    empty_seats: a sentence on the groups that are short of seats, if there are any.
    repeatable: the ids of those elections that the reader can repeat.
    """

    name: str
    elections: list[CommitteeElection]
    members: list[PersonAnswer]
    committee: str
    is_seated: bool
    empty_seats: list[str]
    repeatable: list[str]


class AskedCommittee(NamedTuple):
    """The committee for which a member opens a vote. voters: how many of its members have a vote."""

    name: str
    remit: str
    voters: int

    @property
    def allows_secrecy(self) -> bool:
        """Whether it is large enough for a secret vote."""
        return self.voters >= MIN_VOTES


def list_elected_roles(visit: Visit) -> list[ElectedRole]:
    """Group the committees' standing elections by role."""
    committees = visit.council.head.committees
    seats = GroupSeats(visit.service, visit.council, visit.names)
    roles = []
    for key, group in groupby(seats.elections, lambda one: one.role.casefold()):
        elections = list(group)
        members = {one.membership: one for election in elections for one in election.members}
        name = next((name for name in committees if name.casefold() == key), "")
        is_seated = bool(name) and set(map(format_operation_id, committees[name].members)) == set(members)
        empty_seats = seats.describe_shortfall(key, members)
        repeatable = [
            one.ballot for one in elections if seats.has_empty_seat(one) and is_in_committee(visit, one.committee)
        ]
        roles.append(
            ElectedRole(elections[0].role, elections, list(members.values()), name, is_seated, empty_seats, repeatable)
        )
    return roles


def list_proposed_committees(visit: Visit) -> list[tuple[str, str]]:
    """List the open motions that would form a committee, each as its name and the motion's id."""
    council = visit.council
    twins = group_twins(visit.council)
    proposed = list[tuple[str, str]]()
    for motion in twins.pending:
        if not isinstance(motion.effect, Form) or twins.get_lead(motion.id) != motion.id:
            continue
        if find_superseded_reason(council, motion, visit.service.clock()):
            continue
        if not find_obsolete_reason(council, motion.effect):
            proposed.append((motion.effect.committee, format_operation_id(motion.id)))
    return sorted(proposed)


def is_in_committee(visit: Visit, name: str) -> bool:
    """Return whether a committee exists, and the reader is in it."""
    committee = visit.council.head.committees.get(name)
    return committee is not None and visit.me in committee.members


def get_asked_committee(visit: Visit, name: str) -> AskedCommittee:
    """Return one of the reader's committees. Raise `AccessDenied` for any other."""
    if not is_in_committee(visit, name):
        raise AccessDenied
    head = visit.council.head
    committee = head.committees[name]
    return AskedCommittee(name, committee.remit, len(filter_voters(head.members, frozenset(committee.members))))


def prefill_election(visit: Visit, committee: str, role: str) -> ElectionDefaults:
    """Return the role and the number of seats that the form suggests. Either argument can be empty."""
    seats = GroupSeats(visit.service, visit.council, visit.names)
    role = role or seats.suggest_role(committee)
    return ElectionDefaults(role, [], seats.map_seats(role).get(committee, 1))


def build_committee_roles(visit: Visit, name: str) -> dict[str, Any]:
    """Return the template variables that stand in for offices and their holders in a committee's election."""
    language = visit.names.language
    roles = list_elected_roles(visit)
    known = [role.name for role in roles] or [language.gettext("Board")]
    return {
        "offices": {"known": {role: role for role in known}, "earlier": {}},
        "reserved": [],
        "holders": {
            role.name: language.format_list(one.winners)
            for role in roles
            for one in role.elections
            if one.committee == name and one.winners
        },
    }
