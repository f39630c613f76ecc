"""Convert the people that programs pass to the library into keys, memberships and offers."""

from collections.abc import Sequence
from typing import Protocol, runtime_checkable

from folkmoot.client.signer import MemberSigner
from folkmoot.errors import Refused
from folkmoot.views.schemas import MemberAnswer, MotionAnswer
from folkmoot.views.schemas.mandates import MandateAnswer
from folkmoot_protocol.ids import format_operation_id


@runtime_checkable
class PersonLike(Protocol):
    """What a `Program` needs of a `Person`, which it cannot import."""

    id: str

    def stand(self, council: str, parent: str) -> str:
        """Return the person's offer to be a delegate."""


def read_person(value: object, name: str) -> str:
    """Return the `did:key` of a `Person`, or a text as it is. Raise `Refused` for anything else.

    name: the argument's name, for the error.
    """
    if isinstance(value, str):
        return value
    if isinstance(value, PersonLike):
        return value.id
    raise Refused("field", f"`{name}` takes a Person or a text, not {type(value).__name__}.")


def read_memberships(signer: MemberSigner, people: Sequence[str | PersonLike]) -> list[str]:
    """Return the membership of each `Person` or `did:key`. Other texts stay as they are."""
    if isinstance(people, str | PersonLike):
        raise Refused("committee-member", "Pass the members as a list, even if there is only one.")
    roll = {one.person: one.membership for one in signer.client.get(f"{signer.path}/roll", list[MemberAnswer])}
    ids = [read_person(one, "members") for one in people]
    for id in ids:
        if id.startswith("did:") and id not in roll:
            raise Refused("not-member", f"{id} is not a member of this council.")
    return [roll.get(id, id) for id in ids]


def read_offer(signer: MemberSigner, candidate: str | PersonLike) -> str:
    """Return an offer as it is, or let a `Person` stand. Raise `Refused` unless the common council is clear."""
    if not isinstance(candidate, PersonLike):
        return read_person(candidate, "delegate")
    parents = {one.parent for one in signer.client.get(f"{signer.path}/mandates", list[MandateAnswer])}
    for motion in signer.client.get(f"{signer.path}/motions", list[MotionAnswer]):
        if motion.effect["kind"] == "join" and motion.state == "open":
            parents.add(format_operation_id(bytes.fromhex(motion.effect["parent"])))
    if len(parents) != 1:
        raise Refused(
            "parent-unknown", "It is not clear which federation is meant. Pass person.stand(council, parent)."
        )
    return candidate.stand(signer.council.council, parents.pop())
