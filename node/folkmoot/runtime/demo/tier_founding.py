"""Found communes and the federations above them, for a test."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from operator import methodcaller
from typing import Final, NamedTuple, TypeAlias

from folkmoot.client.charters import CharterChanges, build_new_charter
from folkmoot.client.person import Person
from folkmoot.client.program import Program
from folkmoot.errors import Refused
from folkmoot.views.schemas import MotionAnswer

Tiers: TypeAlias = Mapping[str, "Sequence[str] | Tiers"]
"""Councils by name: the names of a commune's members, or the councils of a federation."""

DEFAULT_MEMBERS: Final[Tiers] = {"Mill": ["ana", "ben", "cleo"], "Barn": ["dan", "eva", "finn"]}
LAST_WORD: Final = {"threshold": ["at_least", 2, 3]}
"""The endorsement that `moot federation found` chooses."""
_ANY_SIZE: Final = {"min": 1, "reason": "a test"}


def list_communes(tiers: Tiers) -> dict[str, Sequence[str]]:
    """Return the members of each commune. Raise `Refused` if a council is empty, or if a name is repeated."""
    communes: dict[str, Sequence[str]] = {}
    names: list[str] = []
    pending = list(tiers.items())
    for name, members in pending:
        if not members or isinstance(members, str):
            raise Refused("founders", f"{name} needs a list of people, or a dict of councils.")
        names.append(name)
        if isinstance(members, Mapping):
            pending += members.items()
        else:
            communes[name] = members
            names += members
    if repeated := [name for name in names if names.count(name) > 1]:
        raise Refused("founders", f"Give each council and person a name of their own. {repeated[0]!r} is repeated.")
    return communes


class _Founded(NamedTuple):
    """A council's id, and who decides there: its members, or its delegates."""

    council: str
    voices: list[Person]


@dataclass(slots=True)
class TierFounding:
    """Founds councils from the lowest tier upwards.

    councils: the ids of those that are founded, by name.
    """

    people: Mapping[str, Person]
    councils: dict[str, str] = field(default_factory=dict)

    def found(self, name: str, members: Sequence[str] | Tiers, charter: CharterChanges) -> _Founded:
        """Found a council and all below it, and return once everyone who decides in it can do so.

        charter: the changes for this council alone, if it is a federation.
        """
        if isinstance(members, Mapping):
            founded = self._found_federation(name, members, charter)
        else:
            founder, *others = (self.people[person] for person in members)
            founded = _Founded(founder.found(name, *others, size=_ANY_SIZE), [founder, *others])
        self.councils[name] = founded.council
        return founded

    def _found_federation(self, name: str, tiers: Tiers, changes: CharterChanges) -> _Founded:
        members = {below: self.found(below, tiers[below], {}) for below in tiers}
        delegates = [member.voices[0] for member in members.values()]
        founder = delegates[0]
        charter: CharterChanges = {"size": _ANY_SIZE, **changes}
        council = founder.found(name, template="federation", **charter)
        host = founder.at(council)
        invitation = host.invite_councils()
        for below, member in members.items():
            offer = member.voices[0].stand(member.council, invitation)
            programs = [voice.at(member.council) for voice in member.voices]
            _decide(programs, methodcaller("federate", invitation))
            _decide(programs, methodcaller("mandate", offer))
            if isinstance(tiers[below], Mapping):  # Any earlier, each of these decisions would need its communes' vote.
                _decide(programs, partial(_agree_to_endorsement, name=below))
        host.wait_for(founder.hand_over(council, *(member.council for member in members.values())))
        for delegate in delegates:
            delegate.at(council, share=True)
        return _Founded(council, delegates)


def _agree_to_endorsement(delegate: Program, name: str) -> str:
    """Agree that the councils of a middle tier get the last word. Only then does it pass questions on to them."""
    from folkmoot_protocol.council.operations.kinds import CharterChange

    old = build_new_charter("federation", name, "", {"size": _ANY_SIZE})
    new = build_new_charter("federation", name, "", {"size": _ANY_SIZE, "endorsement": LAST_WORD})
    return delegate._support("charter", partial(CharterChange, new.data(), old.digest()), None, None)


def _decide(programs: list[Program], agree: Callable[[Program], str]) -> None:
    """Let members agree to a motion in turn until they are enough, and wait until it is in force on their nodes."""
    id = ""
    for program in programs:
        id = agree(program)
        if program.get(f"/motions/{id}", MotionAnswer).met:
            break
    for program in programs:
        program.wait_for(id)
