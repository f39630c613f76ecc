"""A council in which some members have signed nothing for over a year."""

from typing import Any

from folkmoot_protocol.council.charter import NEWEST_RULES
from tests.pages.halls import admit_member
from tests.support.councils.real_charters import DAY
from tests.support.councils.small_councils import Person, World, small_charter

NAMES = ["Omar", "Nina", "Lena", "Theo", "Uma", "Vic", "Wim", "Pia", "Kai", "Jonas", "Ines", "Hugo"]
PEOPLE = [Person(name) for name in NAMES]


def found_cedar(active: int, now: int = 1_830_000_000_000, **charter: Any) -> World:
    """Found a council of `PEOPLE` 400 days before `now` (ms). The first `active` of them wrote something yesterday."""
    world = World(
        PEOPLE[0], small_charter("Cedar", **{"rules": [NEWEST_RULES], **charter}), clock=now - 400 * DAY, named=True
    )
    for number, person in enumerate(PEOPLE[1:], 1):
        admit_member(world, person, PEOPLE[:number])
    write_about_self(world, PEOPLE[-1], "☎ 555 0142")
    write_about_self(world, PEOPLE[-2], "☎ Knock at flat 4")
    world.clock = now - DAY
    for person in PEOPLE[:active]:
        write_about_self(world, person, "☎ Next door")
    return world


def get_membership(world: World, person: Person) -> bytes:
    return world.council.head.persons()[person.key]


def write_about_self(world: World, person: Person, text: str) -> None:
    on = get_membership(world, person)
    world.say(person, "comment.write", {"on": on, "text": 0}, (on,), texts=(text,))
