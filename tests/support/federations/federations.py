"""Test helpers for councils as other councils see them: the data that travels between them, and the light clients,
which follow a council without its log.
"""

from collections.abc import Iterable, Sequence
from typing import Any, Final

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_epoch
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.base import LATEST
from folkmoot_protocol.council.operations.seats import Mandated
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign
from folkmoot_protocol.light_client.epoch_chain import EpochChain
from folkmoot_protocol.light_client.epoch_link import EpochLink
from folkmoot_protocol.light_client.founding import read_founding_link
from folkmoot_protocol.light_client.mandate import Delegate, delegate_message
from folkmoot_protocol.light_client.roll import RollSummary, read_roll
from folkmoot_protocol.log.operation import Content, Envelope
from tests.attacks.councils import QuorumWorld, found_with_members
from tests.support.councils.small_councils import Person, Teller, World, template_charter

__all__ = [
    "VALLEY",
    "Parts",
    "build_application",
    "build_mandate",
    "decide",
    "deliver_epochs",
    "epochs_from",
    "epochs_of",
    "found_parent",
    "found_test_commune",
    "make_delegate",
    "new_light_client",
    "pack_epochs",
    "pack_seals",
    "roll_bytes",
    "roll_summary",
    "seat_council",
    "submit_application",
    "synced_light_client",
]

VALLEY: Final = (Person("Ada"), Person("Ben"), Person("Cyd"), Person("Dan"))
"""The people who founded the federation."""
Parts = tuple[bytes, bytes]
"""An epoch (a numbered, signed state of a council) as its encoded record and the signatures under it."""


def pack_seals(record: bytes, *tellers: Teller, round: int = 0) -> bytes:
    """Return the packed signatures of these tellers under an epoch, a numbered state of their council.

    record: the encoded epoch.
    round: the round of their agreement in which they sign.
    """
    return pack_signatures(round, [(teller.key, sign_epoch(teller.seed, digest(record), round)) for teller in tellers])


def roll_bytes(council: Council, number: int = -1) -> bytes:
    """Return the council's list of members at one of its epochs (numbered, signed states), as canonical CBOR.

    number: that of the epoch, by default the latest.
    """
    members = council.branch.links[number].members
    return encode([member.data() for _, member in sorted(members.items())])


def roll_summary(council: Council, number: int = -1) -> RollSummary:
    """Return the summary of a council's list of members that its parent council reads.

    number: that of the epoch (the signed state) with this list, by default the latest.
    """
    return read_roll(roll_bytes(council, number))


def epochs_of(council: Council, envelopes: Iterable[Envelope]) -> list[Parts]:
    """Return the epochs (numbered, signed states) of a council in order, as other councils receive them.

    envelopes: the operations that contain them.
    """
    by_digest: dict[bytes, Parts] = {}
    for envelope in envelopes:
        if envelope.operation.kind == "council.epoch":
            record, signatures = envelope.parts()
            by_digest.setdefault(digest(record), (record, signatures))
    return [by_digest[link.digest] for link in council.branch.links[1:]]


def new_light_client(founding: Envelope) -> EpochChain:
    """Create a light client, which follows a council without its log.
    It knows only the council's founding operation.
    """
    link = read_founding_link(founding)
    assert isinstance(link, EpochLink), link
    return EpochChain([link])


def synced_light_client(council: Council, envelopes: list[Envelope]) -> EpochChain:
    """Create a light client, which follows a council without its log, and give it every epoch in order.

    envelopes: the council's operations.
    """
    chain = new_light_client(envelopes[0])
    for record, signatures in epochs_of(council, envelopes):
        number = len(chain.links)
        link = chain.take(record, signatures, roll_summary(council, number - 1), decided=True)
        assert isinstance(link, EpochLink), link
    return chain


# --- councils of councils -----------------------------------------------------------------------


def found_test_commune(name: str, *people: str, halls: int = 1, **charter: Any) -> tuple[World, list[Person]]:
    """Found a commune with its own people and tellers, for tests; return it with its people, the founder first.

    halls: how many tellers.
    charter: terms of its charter.
    """
    first, *others = people or (f"{name} Ada", f"{name} Ben", f"{name} Cyd")
    tellers = tuple(Teller(f"{name} {number}") for number in range(halls))
    return found_with_members(
        *others, founder=Person(first), halls=tellers, durations={"notice": 0, "discussion": 0}, **charter
    )


def found_parent(
    *, visibility: str = "seats", halls: int = 1, least: int = 1, name: str = "The valley", **more: Any
) -> World:
    """Found a federation of four people, which no other council has joined yet.

    visibility, more: terms of its charter.
    halls: how many tellers.
    least: the smallest number of members that the charter allows.
    """
    profile = {1: "1", 4: "4"}[halls]
    size = {"min": least, "max": 12, "reason": "a test"}
    half = ["at_least", 1, 2]
    changes = {
        "tellers": profile,
        "visibility": visibility,
        "size": size,
        "durations": {"notice": 0, "discussion": 0},
        "thresholds": {"admission": half, "adoption": half},
        **more,
    }
    charter = template_charter("federation", name, "to test", **changes)
    prefix = name.removeprefix("The ")
    world = QuorumWorld(charter=charter, tellers=tuple(Teller(f"{prefix} {number}") for number in range(halls)))
    for index, person in enumerate(VALLEY[1:], 1):
        world.admit(person, *VALLEY[:index])
    return world


def decide(world: World, people: Sequence[Person], effect: dict[str, Any], *needs: bytes) -> dict[str, Any]:
    """Let all these people agree to a change of their council, and let its teller sign it; return the change as it is
    recorded.

    effect: the change.
    needs: the operations to which it refers.
    """
    motion = world.move(people[0], effect, needs)
    for other in people[1:]:
        world.assent(other, motion)
    record = world.epoch()
    assert record is not None
    return next(effect for effect in record.effects if effect.get("reason") == motion)


def pack_epochs(epochs: Iterable[tuple[bytes, bytes, bytes | None]]) -> bytes:
    """Encode epochs (numbered, signed states of a council) as one attachment of an operation.

    Each is given as its record, its signatures, and perhaps the list of members.
    """
    return encode([list(one) for one in epochs])


def epochs_from(world: World, start: int = 1) -> list[tuple[bytes, bytes, bytes | None]]:
    """Return the epochs (numbered, signed states) of a council from number `start` on.

    Each is its record, its signatures, and None, or for the last one the list of members.
    """
    epochs = [(record, signatures, None) for record, signatures in epochs_of(world.council, world.said)]
    last = (*epochs[-1][:2], roll_bytes(world.council))
    return [*epochs[:-1], last][start - 1 :]


def build_application(child: World, *, founding: bytes | None = None, epochs: bytes | None = None) -> dict[str, Any]:
    """Return the body and the attachments of the operation by which the council `child` applies to join another
    council.

    founding, epochs: other data to send instead of the child's own founding operation and signed states.
    """
    first = child.said[0]
    bare = Envelope(first.operation, (None,) * len(first.contents)).encode()
    parts = (founding or bare, pack_epochs(epochs_from(child)) if epochs is None else epochs)
    return {"body": {"founding": 0, "epochs": 1}, "contents": tuple(Content(b"", part) for part in parts)}


def submit_application(parent: World, who: Person, child: World, **parts: bytes) -> bytes:
    """Let a member of the council `parent` submit another council's application to join it; return its id.

    parts: as in `build_application`.
    """
    form = build_application(child, **parts)
    envelope = parent.draft(who.device_seed(), "seat.apply", form["body"], contents=form["contents"])
    assert isinstance(parent.insert(envelope), InsertedOperation)
    return envelope.operation.id


def make_delegate(who: Person, child: bytes, parent: bytes, device: int = 5) -> Delegate:
    """Return a person who agrees to represent the council `child` in the council `parent`.

    device: which device she uses there.
    """
    message = delegate_message(child, parent, who.key, who.device(device))
    grant, possession = (
        sign(who.seed, ENROLMENT_DOMAIN, message),
        sign(who.device_seed(device), POSSESSION_DOMAIN, message),
    )
    return Delegate(who.key, who.device(device), grant, possession)


def build_mandate(
    child: World, parent: World, *who: Person, device: int = 5, since: int = 0, until: int = LATEST
) -> dict[str, Any]:
    """Return the decision by which `child` makes the first of these people its delegate in `parent`, and the others
    substitutes.

    device: the number of the device that they use there.
    since, until: the time of their mandate in ms.
    """
    delegates = [make_delegate(person, child.council.id, parent.council.id, device) for person in who]
    return Mandated(parent.council.id, delegates, since, until).data()


def seat_council(parent: World, child: World, people: Sequence[Person]) -> bytes:
    """Make the council `child` a member of the council `parent`, after decisions of both; return the id of its seat
    there.
    """
    decide(child, people, {"kind": "join", "parent": parent.council.id})
    application_id = submit_application(parent, parent.founder, child)
    effect = decide(parent, VALLEY, {"kind": "seat", "application": application_id}, application_id)
    assert effect["kind"] == "seat", effect
    return application_id


def deliver_epochs(
    parent: World,
    author: bytes,
    seat: bytes,
    epochs: Iterable[tuple[bytes, bytes, bytes | None]],
    *,
    after: bytes | None = None,
    deps: tuple[bytes, ...] | None = None,
) -> bytes:
    """Deliver epochs (signed states) of a member council to its parent, in an operation that must be valid; return its
    id.

    author: the seed that signs it.
    seat: the id of the council's membership.
    after: the earlier operation whose epochs these continue, if any.
    deps: the operations that it builds on, by default the latest.
    """
    body: dict[str, Any] = {"seat": seat, "epochs": 0} | ({} if after is None else {"after": after})
    needs = () if after is None else (after,)
    part = Content(b"", pack_epochs(epochs))
    envelope = parent.draft(author, "seat.carry", body, needs, contents=(part,), deps=deps)
    outcome = parent.insert(envelope)
    assert isinstance(outcome, InsertedOperation), outcome
    return envelope.operation.id
