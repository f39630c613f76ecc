"""Found communes and the federations above them, for a test."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple, TypeAlias

from node.client.charters import CharterChanges
from node.client.person import Person
from node.errors import Refused

Tiers: TypeAlias = Mapping[str, "Sequence[str] | Tiers"]
"""Councils by name: the names of a commune's members, or the councils of a federation."""

DEFAULT_MEMBERS: Final[Tiers] = {"Mill": ["ana", "ben", "cleo"], "Barn": ["dan", "eva", "finn"]}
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

    charter: the changes for each federation.
    councils: the ids of those that are founded, by name.
    """

    people: Mapping[str, Person]
    charter: CharterChanges
    councils: dict[str, str] = field(default_factory=dict)

    def found(self, name: str, members: Sequence[str] | Tiers) -> _Founded:
        """Found a council and all below it, and return once everyone who decides in it can do so."""
        if isinstance(members, Mapping):
            founded = self._found_federation(name, [self.found(*council) for council in members.items()])
        else:
            founder, *others = (self.people[person] for person in members)
            founded = _Founded(founder.found(name, *others, size=_ANY_SIZE), [founder, *others])
        self.councils[name] = founded.council
        return founded

    def _found_federation(self, name: str, members: list[_Founded]) -> _Founded:
        delegates = [member.voices[0] for member in members]
        founder = delegates[0]
        charter: CharterChanges = {"size": _ANY_SIZE, **self.charter}
        council = founder.found(name, template="federation", **charter)
        host = founder.at(council)
        invitation = host.invite_councils()
        for member in members:
            offer = member.voices[0].stand(member.council, invitation)
            majority = [voice.at(member.council) for voice in member.voices[: len(member.voices) // 2 + 1]]
            majority[0].wait_for(*[program.federate(invitation) for program in majority])
            majority[0].wait_for(*[program.mandate(offer) for program in majority])
        host.wait_for(founder.hand_over(council, *(member.council for member in members)))
        for delegate in delegates:
            delegate.at(council, share=True)
        return _Founded(council, delegates)
