"""Find the names that delegates have given a federation (docs/protocol.md, 15.10).

A name is an argument on a subject that is computed from its owner's key. She writes it in the council that sends her,
and a teller of that council repeats it in the federation's log.
"""

from collections.abc import Sequence
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.representation import list_seat_delegates
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.parsing.delegate_names import parse_delegate_name
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.passes import Argument
from folkmoot_protocol.council.operations.talks import About
from folkmoot_protocol.ids import Membership, digest

_INDEXES: "WeakKeyDictionary[Council, CachedValue[dict[About, list[Argument]]]]" = WeakKeyDictionary()


def compute_name_subject(parent: bytes, person: bytes) -> About:
    """Return the subject on which a person gives her name to the council `parent`."""
    return About(parent, digest(encode(["name", person])))


def list_name_passes(council: Council, parent: bytes, person: bytes) -> Sequence[Argument]:
    """List the arguments in a council's log on a person's name, whoever wrote them, and whether or not they stand."""
    arguments = council.passes.operations
    key = (council.head, len(arguments), next(reversed(arguments), None))
    index = _INDEXES.setdefault(council, CachedValue()).of(key, lambda: _index_arguments(council))
    return index.get(compute_name_subject(parent, person), ())


def _index_arguments(council: Council) -> dict[About, list[Argument]]:
    index: dict[About, list[Argument]] = {}
    for one in council.passes.arguments():
        index.setdefault(About(one.body.council, one.body.on), []).append(one)
    return index


def find_signing_person(service: CouncilSource, council: Council, operation: bytes) -> bytes | None:
    """Return the key of the member or the delegate who signed an operation. None if a computer signed it."""
    membership = council.membership_of(operation)
    member = None if membership is None else council.branch.people.get(Membership(membership))
    if member is None or member.seat is None:
        return None if member is None else member.person
    envelope = service.find_envelope(council.id, operation)
    delegates = list_seat_delegates(council, member.membership)
    delegate = None if envelope is None else delegates.get(envelope.operation.author)
    return None if delegate is None else delegate[0]


def list_own_names(service: CouncilSource, home: Council, parent: bytes, person: bytes) -> list[Argument]:
    """List the names that a person herself has written in `home` for `parent`, ended or not, the latest last."""
    passes = (one for one in list_name_passes(home, parent, person) if one.body.seat is None)
    return [one for one in passes if find_signing_person(service, home, one.id) == person]


def is_present(home: Council, membership: Membership, person: bytes) -> bool:
    """Return whether a person still has this membership, or is in the mandate of this seat."""
    member = home.head.members.get(membership)
    if member is None or member.seat is None:
        return member is not None and member.person == person
    mandate = home.head.seats[membership].mandates.get(home.id)
    return mandate is not None and person in dict(mandate.delegates)


def read_name(service: CouncilSource, council: Council, argument: Argument) -> str | None:
    """Return the name in an argument. None if it has ended, has not arrived, or is no valid name."""
    if argument.body.text is None or council.passes.is_ended(argument):
        return None
    content = service.find_attachment(council.id, argument.id, argument.body.text)
    return None if content is None else parse_delegate_name(content.data.decode("utf-8", "replace"))


def find_given_name(service: CouncilSource, parent: Council, seat: bytes, person: bytes) -> str | None:
    """Return the name that a seat has passed on for a person. None unless exactly one stands.

    seat: one whose mandate has listed her. Any seat can write on any subject.
    """
    passes = (one for one in list_name_passes(parent, parent.id, person) if one.body.seat == seat)
    standing = [one for one in passes if one.body.name is None and not parent.passes.is_ended(one)]
    return read_name(service, parent, standing[0]) if len(standing) == 1 else None


def is_about_name(service: CouncilSource, council: Council, operation: bytes) -> bool:
    """Return whether an anchor, a comment on it or a pass has its writer's name as its subject.

    For a seat's pass, that is the name of one of the seat's delegates.
    """
    remark = council.discussion.remarks.get(operation)
    record = council.passes.operations.get(operation) or council.anchors.operations.get(
        remark.on if remark else operation
    )
    if record is None:
        return False
    people = [find_signing_person(service, council, operation)]
    if isinstance(record, Argument) and record.body.seat is not None:
        people = [person for person, _ in list_seat_delegates(council, record.body.seat).values()]
    return any(compute_name_subject(record.body.council, one).on == record.body.on for one in people if one)
