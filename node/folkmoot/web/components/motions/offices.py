"""What a form needs in which members type the name of an office."""

from typing import NamedTuple

from folkmoot.views.messages.phrases import EARLIER_TASK_NAMES, TASKS, format_task
from folkmoot.views.queries import councils
from folkmoot.views.schemas import PersonAnswer
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit


class OfficeChoices(NamedTuple):
    """The council's own offices and the standard ones, by their names in the log.

    known: each one's name in the reader's language.
    earlier: other names that people type for them.
    holders: who holds each one, if anyone does.
    """

    known: dict[str, str]
    earlier: dict[str, list[str]]
    holders: dict[str, list[PersonAnswer]]


def list_candidates(visit: Visit) -> list[PersonAnswer]:
    """List by name who can be given a role. In a federation, a commune holds it, and its delegate acts for it."""
    members = visit.council.head.members.items()
    people = (visit.names.person(id) for id, member in members if member.seat is None or member.has_vote)
    return sorted(people, key=lambda person: person.name.casefold())


def list_office_choices(visit: Visit) -> OfficeChoices:
    """Return the offices that a form offers."""
    holders = {line.office: line.members for line in councils.list_offices(visit.service, visit.council)}
    known = {name: format_task(name, get_reader(visit).language) for name in (*holders, *TASKS)}
    return OfficeChoices(known, EARLIER_TASK_NAMES, {name: people for name, people in holders.items() if people})
