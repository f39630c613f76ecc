"""Write the logs that nodes replicate in tests. No teller runs, so these functions sign the epochs."""

from collections.abc import Iterable
from io import BytesIO

from folkmoot.engine.serialization.log_export import LogHead, check_log
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.keys import REVOCATION_DOMAIN, sign
from folkmoot_protocol.log.operation import Content, Draft, Envelope
from tests.support.councils.small_councils import (
    Invitation,
    Person,
    Teller,
    World,
    attachment,
    public_key,
    small_charter,
)
from tests.support.replication.log_files import pack_log

ADA = Person("Ada")
BEN = Person("Ben")
CLEO = Person("Cleo")
DAN = Person("Dan")
EVE = Person("Eve")
HALL = Teller("hall")
BARN = Teller("barn")
LARGE_FILE = Content(b"s" * 16, b"plan" * 25_000)
"""An attachment that is too large to travel with its operation."""


def council_of(*members: Person, **charter) -> World:
    """Found a council of these members, whose teller is `HALL`."""
    world = World(founder=members[0], charter=small_charter(**charter))
    for index, member in enumerate(members[1:], 1):
        world.admit(member, *members[:index])
    return world


def comment(world: World, who: Person, text: str, *files: Content) -> bytes:
    """Write a comment, and return its id. Its attachments are the text and then the files."""
    id = world.council.id
    contents = (attachment(text), *files)
    envelope = world.draft(who.device_seed(), "comment.write", {"on": id, "text": 0}, (id,), contents=contents)
    world.insert(envelope)
    assert world.said[-1] is envelope
    return envelope.operation.id


def add_lost_files(world: World, who: Person, count: int) -> None:
    """Write a comment with `count` attachments that no node will have."""
    files = [attachment(f"Lost file {index} of {world.clock}") for index in range(1, count)]
    comment(world, who, f"Lost text of {world.clock}", *files)
    world.said[-1] = world.said[-1].bare()


def add_epochs(world: World, who: Person, count: int) -> None:
    """Let a member go away and return, `count` times in all, with an epoch for each."""
    for _ in range(count):
        head = world.council.head
        member = head.members[head.persons()[who.key]]
        world.say(who, "member.return" if member.absent else "member.absent", {})
        assert world.epoch() is not None


def decide(world: World, effect: dict, *members: Person) -> None:
    motion = world.move(members[0], effect)
    for member in members[1:]:
        world.assent(member, motion)
    assert world.epoch() is not None


def replace_teller(world: World, teller: Teller, *members: Person) -> None:
    council = world.council
    effect = {"kind": "tellers", "profile": "1", "tellers": [teller.keys(council.id)]}
    decide(world, {**effect, "replaces": council.head.tellers_digest()}, *members)
    assert council.head.tellers[0].node == teller.node
    world.tellers = (teller,)


def enrol_device(world: World, who: Person, number: int) -> None:
    membership = world.council.head.persons()[who.key]
    body = {"membership": membership, **who.enrolment(membership, number)}
    del body["person"]
    world.say(who, "device.enrol", body)
    assert world.epoch() is not None


def revoke_device(world: World, who: Person, number: int) -> None:
    membership = world.council.head.persons()[who.key]
    device = who.device(number)
    grant = sign(who.seed, REVOCATION_DOMAIN, revocation_message(world.council.id, membership, device))
    world.say(who, "device.revoke", {"membership": membership, "device": device, "grant": grant})
    assert world.epoch() is not None


def write_chain(world: World, who: Person, device: int, tip: bytes, length: int) -> bytes:
    """Let a device write a chain of operations that builds only on `tip`. Return the id of the last one."""
    for _ in range(length):
        tip = world.say(who, "merge", {}, deps=(tip,), device=device)
    return tip


def list_requests(world: World, ticket: Invitation, count: int) -> list[Envelope]:
    """Return Eve's requests with one ticket, the highest id first, so that each displaces an earlier one."""
    body = EVE.enrolment(ticket.id)
    place = (world.council.id, public_key(ticket.seed), ticket.depth + 1, (ticket.id,))
    requests = [Draft(*place, time, "council.request", body).signed(ticket.seed) for time in range(count)]
    return sorted(requests, key=lambda request: request.operation.id, reverse=True)


def invent_request(council: bytes) -> bytes:
    """Return Eve's encoded request to join a council with a ticket that no member made."""
    ticket = b"i" * 32
    draft = Draft(council, EVE.device(), 9, (ticket,), 1_800_000_000_000, "council.request", EVE.enrolment(ticket))
    return draft.signed(EVE.device_seed()).encode()


def list_export_faults(council: Council, envelopes: Iterable[Envelope]) -> list:
    """Export a council's operations, and return what the check of `moot verify` finds."""
    ordered = sorted(envelopes, key=lambda envelope: (envelope.operation.depth, envelope.operation.id))
    head = LogHead(council.id, len(council), council.digest())
    exported = b"".join(pack_log(head, [(envelope, ()) for envelope in ordered]))
    return check_log(BytesIO(exported)).faults
