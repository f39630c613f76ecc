"""Find the councils from which people at this computer were removed."""

from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, NamedTuple

from folkmoot.client import Client
from folkmoot.views.schemas import CouncilLine, EpochAnswer, MemberAnswer, OperationAnswer
from folkmoot_protocol.ids import format_did_key, parse_operation_id

if TYPE_CHECKING:
    from folkmoot.engine.home.keystore import Person


class Removal(NamedTuple):
    """The end of a membership (its id in hex), the name of its person's key, and the sentences that tell her."""

    membership: str
    name: str
    words: str


def list_removals(client: Client, people: "Sequence[Person]") -> Iterator[Removal]:
    """Yield the removals of these people, unless they have joined again, or the council is hidden or only read."""
    for line in client.get("/v1/councils", list[CouncilLine]):
        if line.put_away or line.reads:
            continue
        members = {one.person for one in client.get(f"/v1/councils/{line.council}/roll", list[MemberAnswer])}
        if outsiders := {one.person: one.name for one in people if one.person not in members}:
            yield from _find_removals(client, line, outsiders)


def _find_removals(client: Client, line: CouncilLine, names: Mapping[str, str]) -> Iterator[Removal]:
    """Yield a removal for each of these people (`did:key` -> name) whose last membership ended with one."""
    path = f"/v1/councils/{line.council}"
    founder = client.get(f"{path}/operations/{line.council}", OperationAnswer).body["person"]
    memberships = {founder: parse_operation_id(line.council).hex()}
    removed = set[str]()
    for epoch in client.get(f"{path}/epochs", list[EpochAnswer]):
        for effect in epoch.effects:
            if effect.kind in ("admit", "rekey"):
                memberships[effect.details["person"]] = effect.details["membership"]
            elif effect.kind == "remove":
                removed.add(effect.details["membership"])
    news = "" if line.current else " This computer's copy gets no more news."
    for person, membership in memberships.items():
        name = names.get(format_did_key(bytes.fromhex(person)))
        if name is not None and membership in removed:
            yield Removal(membership, name, f"{name} was removed from {line.name}, and is no longer a member.{news}")
