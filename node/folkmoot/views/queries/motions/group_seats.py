"""The seats that groups have on a board, and which groups are short of them.

A group is a committee that has elected people for a role, or whose remit gives it seats on the board. That remit, as
the form for a board writes it in any language, is the only record of the agreed number.
"""

import re
from collections.abc import Collection
from functools import cache
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import list_translations
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.motions.committee_elections import list_elections
from folkmoot.views.schemas.committees import CommitteeElection
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.committees import Form, Reform
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

# Councils have signed this text and its translations, so rewording them would make their groups unknown.
_REMIT: Final = "Who represents them on the board. Seats: {number}."
_BOARD: Final = "Board"
_NUMBER: Final = re.compile(r"[1-9][0-9]?")

_list_translations = cache(list_translations)


class GroupSeats:
    """The groups of a council, with their standing `elections`."""

    def __init__(self, service: CouncilSource, council: Council, names: PeopleNames) -> None:
        self._council = council
        self._language = names.language
        self.elections = list_elections(service, council, names)
        committees = council.head.committees
        self._agreed = {name: seats for name, one in committees.items() if (seats := _read_seats(one.remit))}

    def suggest_role(self, committee: str) -> str:
        """Return what the groups call the board. Empty if the committee's remit gives it no seats there."""
        if committee not in self._agreed:
            return ""
        return next(iter(self._list_board_roles()), self._language.gettext(_BOARD))

    def map_seats(self, role: str) -> dict[str, int]:
        """Map each group to its number of seats in a role: the agreed one, or else that of its election."""
        ballots = self._council.ballot_box.ballots
        seats = {
            one.committee: ballots[parse_operation_id(one.ballot)].body.question.seats
            for one in self._list_elections(role)
        }
        return seats | self._agreed if self._is_board(role) else seats

    def has_empty_seat(self, election: CommitteeElection) -> bool:
        """Return whether one of the `elections` has fewer winners than its group has seats."""
        return len(election.winners) < self.map_seats(election.role)[election.committee]

    def describe_shortfall(self, role: str, people: Collection[str | None]) -> list[str]:
        """Name each group that would be short of seats if `people`, given by their memberships, held a role."""
        short = []
        for group, seats in sorted(self.map_seats(role).items()):
            elections = [one for one in self._list_elections(role) if one.committee == group]
            elected = {member.membership for one in elections for member in one.members}
            held = len(elected.intersection(people))
            if held < seats:
                short.append(
                    self._language.gettext("“%(group)s” (%(held)s of %(seats)s)", group=group, held=held, seats=seats)
                )
        if not short:
            return []
        return [
            self._language.gettext(
                "Not every group has all its seats: %(groups)s. Only members whom a group elected count for it.",
                groups=self._language.format_list(short),
            )
        ]

    def _list_elections(self, role: str) -> list[CommitteeElection]:
        return [one for one in self.elections if one.role.casefold() == role.casefold()]

    def _is_board(self, role: str) -> bool:
        if not self._agreed:
            return False
        return _means_board(role) or role.casefold() in map(str.casefold, self._list_board_roles())

    def _list_board_roles(self) -> list[str]:
        """List the names under which groups have elected the board. Any name counts if none has the usual one."""
        roles = [one.role for one in self.elections if one.committee in self._agreed]
        return [role for role in roles if _means_board(role)] or roles


def list_seat_warnings(service: CouncilSource, council: Council, names: PeopleNames, effect: object) -> list[str]:
    """Name the groups that are short, if an effect chooses the people of a committee that is called like their role."""
    if not isinstance(effect, Form | Reform) or not effect.members:
        return []
    people = [format_operation_id(member) for member in effect.members]
    return GroupSeats(service, council, names).describe_shortfall(effect.committee, people)


def _read_seats(remit: str) -> int | None:
    """Return the number of seats on the board that a remit begins by granting, or None for any other remit."""
    number = _NUMBER.search(remit)
    if number is None:
        return None
    wordings = tuple(text.replace("{number}", number[0]) for text in _list_translations(_REMIT))
    return int(number[0]) if remit.startswith(wordings) else None


def _means_board(role: str) -> bool:
    return role.casefold() in map(str.casefold, _list_translations(_BOARD))
