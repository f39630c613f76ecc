"""The frames of sync, push, join and apply, and the answers of a relay: canonical CBOR `[type, ...]`, bounded.

Chapter 11 of docs/protocol.md gives their types and their order. A test keeps its table equal to this module.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Final

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import MAX_ATTACHMENT, MAX_ENVELOPE

PROTOCOL_VERSION: Final = 1
BATCH_BYTES: Final = 256 * 1024
"""The size at which a frame of operations ends, in bytes. The last envelope can exceed it."""
MAX_IDS: Final = 16_384
"""The largest number of operation ids in one request."""
MAX_NAMED_IDS: Final = 1024
"""The largest number of operation ids in `NewIds` and `MissingIds`."""
MAX_SERVED: Final = 1024
"""The largest number of nodes in a `SpreadRequest`."""
_PREFIX_BYTES: Final = 4
MAX_FRAME: Final = 640 * 1024
"""The size of the largest frame, in bytes.

It has room for operations with one envelope over `BATCH_BYTES`, or for a list of `MAX_IDS` ids.
"""
MAX_HELLO: Final = 4 * 1024
"""The largest size, in bytes, of the first frame of a sync, which limits what a node has to store for a stranger."""
MAX_JOIN: Final = MAX_ENVELOPE + 1024
"""The size, in bytes, of the largest frame of /folkmoot/join/1."""
MAX_CHUNK: Final = 256 * 1024
"""The largest number of bytes of an attachment in one frame."""
MAX_EPOCHS: Final = 64
MAX_TEXT: Final = 500
MAX_RULES: Final = 32
MAX_RULE: Final = 40


@dataclass(frozen=True, slots=True)
class Hello:
    """The first message of each side in a sync, which summarizes what the sender has of a council's log.

    operations: how many operations it has, or 0 if it does not have the council yet.
    first, epochs: the digests of its latest epochs, from number `first` on.
    clock: its time, in ms since 1970, or None if it does not send that.
    rest: whether it can resume the transfer of an attachment, which older versions cannot.
    rules: the versions of the protocol rules that it supports, such as `folkmoot/5`; empty if it does not send them.
    """

    council: bytes
    operations: int
    first: int
    epochs: tuple[bytes, ...]
    version: int = PROTOCOL_VERSION
    clock: int | None = None
    rest: bool = False
    rules: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class RefusalFrame:
    """The reply with which a node refuses a peer's request.

    rule: a short code for the reason, such as `later`.
    message: the reason in a sentence.
    """

    rule: str
    message: str


@dataclass(frozen=True, slots=True)
class EpochsRequest:
    """A request for all operations up to the receiver's latest epoch.

    It goes to a peer that has later epochs, but that the sender's log does not list as a node of the council. The later
    epochs may have added that peer.

    after: the number of the sender's own latest epoch.
    """

    after: int


@dataclass(frozen=True, slots=True)
class Comparison:
    """A message of Negentropy Protocol V1, with which two nodes find out which operations only one of them has."""

    message: bytes


@dataclass(frozen=True, slots=True)
class OperationsRequest:
    """A request for the operations with these ids."""

    ids: tuple[bytes, ...]


@dataclass(frozen=True, slots=True)
class OperationRangeRequest:
    """A request for all operations that do not come before `(depth, id)` when sorted by depth and id.

    An operation's depth is the length of the longest chain of operations that leads to it.
    """

    depth: int
    id: bytes


@dataclass(frozen=True, slots=True)
class Operations:
    """A message with a batch of encoded operations (envelopes), sorted by depth and id.

    An operation's depth is the length of the longest chain of operations that leads to it.
    """

    envelopes: tuple[bytes, ...]


@dataclass(frozen=True, slots=True)
class NewOperations:
    """A message that pushes encoded operations (envelopes) of one council to a peer as soon as the sender has them."""

    council: bytes
    envelopes: tuple[bytes, ...]


@dataclass(frozen=True, slots=True)
class SpreadRequest:
    """A message like `NewOperations`, which also asks a teller to send the operations to the council's other nodes.

    served: the shortened keys of the nodes to which the sender sends them itself.
    """

    council: bytes
    envelopes: tuple[bytes, ...]
    served: tuple[bytes, ...]

    @staticmethod
    def shorten(node: bytes) -> bytes:
        """Return the start of a node's key. A node that shares it with a served one only gets the ids at first."""
        return node[:_PREFIX_BYTES]


@dataclass(frozen=True, slots=True)
class NewIds:
    """A message that names operations of one council that were new to the sender."""

    council: bytes
    ids: tuple[bytes, ...]


@dataclass(frozen=True, slots=True)
class MissingIds:
    """The reply to `NewIds`, which asks for some of the named operations."""

    council: bytes
    ids: tuple[bytes, ...]


@dataclass(frozen=True, slots=True)
class Acknowledgement:
    """The reply to `Operations`, sent once they are stored on disk. `count` is the number of operations in that batch.

    With a count of 1, it also accepts a request to join, an application for a seat, or a request to a relay.
    """

    count: int


@dataclass(frozen=True, slots=True)
class EndOfOperations:
    """The message that ends a series of `Operations`."""


@dataclass(frozen=True, slots=True)
class AttachmentRequest:
    """A request for an attachment of an operation, from the byte `begin` on."""

    operation: bytes
    index: int
    begin: int = 0


@dataclass(frozen=True, slots=True)
class AttachmentHeader:
    """The first reply to an `AttachmentRequest`. The attachment's bytes follow in `AttachmentChunk` frames.

    salt: the random bytes that were hashed together with the attachment, which the receiver needs to verify it.
    size: the size of the whole attachment, in bytes.
    """

    salt: bytes
    size: int


@dataclass(frozen=True, slots=True)
class AttachmentChunk:
    """The next bytes of a requested attachment."""

    data: bytes


@dataclass(frozen=True, slots=True)
class JoinFrame:
    """A message that gives a node one signed operation (`envelope`) from a sender that cannot sync with it yet.

    The operation is a person's request to join a council, or founds a council with the receiver as a teller.
    """

    envelope: bytes
    version: int = PROTOCOL_VERSION


@dataclass(frozen=True, slots=True)
class SeatApplicationFrame:
    """A message with which one council applies to become a member of another.

    council: the id of the council that it wants to join.
    paper: the application, as a file.
    """

    council: bytes
    paper: bytes
    version: int = PROTOCOL_VERSION


@dataclass(frozen=True, slots=True)
class ReachableNodes:
    """The keys of the nodes to which the sender can relay connections."""

    nodes: tuple[bytes, ...]


Frame = (
    Hello
    | JoinFrame
    | SeatApplicationFrame
    | RefusalFrame
    | EpochsRequest
    | Comparison
    | OperationsRequest
    | OperationRangeRequest
    | Operations
    | NewOperations
    | SpreadRequest
    | NewIds
    | MissingIds
    | Acknowledgement
    | EndOfOperations
    | AttachmentRequest
    | AttachmentHeader
    | AttachmentChunk
    | ReachableNodes
)


def encode_frame(frame: Frame) -> bytes:
    """Serialize a message for another node as a canonical CBOR list `[type, ...]`, such as `["taken", 3]`."""
    match frame:
        case Hello(council, operations, first, epochs, version, clock, rest, rules):
            fields = {"version": version, "council": council, "operations": operations}
            optional: dict[str, Any] = {} if clock is None else {"clock": clock}
            if rest:
                optional["rest"] = True
            if rules:
                optional["rules"] = list(rules)
            return encode(["hello", {**fields, "first": first, "epochs": list(epochs), **optional}])
        case JoinFrame(envelope, version):
            return encode(["join", version, envelope])
        case SeatApplicationFrame(council, paper, version):
            return encode(["apply", version, council, paper])
        case RefusalFrame(rule, message):
            return encode(["no", rule, message])
        case EpochsRequest(after):
            return encode(["bring", after])
        case Comparison(message):
            return encode(["compare", message])
        case OperationsRequest(ids):
            return encode(["want", b"".join(ids)])
        case OperationRangeRequest(depth, id):
            return encode(["all", depth, id])
        case Operations(envelopes):
            return encode(["operations", list(envelopes)])
        case NewOperations(council, envelopes):
            return encode(["news", council, list(envelopes)])
        case SpreadRequest(council, envelopes, served):
            return encode(["spread", council, list(envelopes), b"".join(served)])
        case NewIds(council, ids):
            return encode(["have", council, b"".join(ids)])
        case MissingIds(council, ids):
            return encode(["lack", council, b"".join(ids)])
        case Acknowledgement(count):
            return encode(["taken", count])
        case EndOfOperations():
            return encode(["end"])
        case AttachmentRequest(operation, index, 0):
            return encode(["content", operation, index])
        case AttachmentRequest(operation, index, begin):
            return encode(["rest", operation, index, begin])
        case AttachmentHeader(salt, size):
            return encode(["content-is", salt, size])
        case AttachmentChunk(data):
            return encode(["piece", data])
        case ReachableNodes(nodes):
            return encode(["there", b"".join(nodes)])


def decode_frame(data: bytes) -> Frame:
    """Parse the CBOR bytes of one message from another node, such as a `Hello`.

    Raise `Malformed` if the message is too large, is of an unknown type or has invalid fields.
    """
    value = decode(data, MAX_FRAME)
    if type(value) is not list or not value or type(value[0]) is not str or value[0] not in _READERS:
        raise Malformed("frame", "the peer sent a message of an unknown kind.")
    count, read = _READERS[value[0]]
    try:
        if len(value) != count + 1:
            raise _FieldError(f"an array of length {count + 1}")
        return read(*value[1:])
    except _FieldError as error:
        raise Malformed("frame", f"the peer sent an invalid `{value[0]}` message: expected {error}.") from error


class _FieldError(Exception):
    """A field of a frame is invalid. The argument says what was expected."""


def _read_int(value: Any, limit: int = 1 << 63) -> int:
    if type(value) is not int or not 0 <= value < limit:
        raise _FieldError(f"an integer from 0 to {limit - 1}")
    return value


def _id(value: Any) -> bytes:
    if type(value) is not bytes or len(value) != 32:
        raise _FieldError("an id of 32 bytes")
    return value


def _read_bytes(value: Any, max_length: int) -> bytes:
    if type(value) is not bytes or len(value) > max_length:
        raise _FieldError(f"a byte string of at most {max_length} bytes")
    return value


def _read_text(value: Any) -> str:
    if type(value) is not str or len(value) > MAX_TEXT or not value.isprintable():
        raise _FieldError(f"a printable text of at most {MAX_TEXT} characters")
    return value


def _read_hello(value: Any) -> Hello:
    if type(value) is not dict or type(value.get("version")) is not int:
        raise _FieldError("a map with an integer `version`")
    if value["version"] != PROTOCOL_VERSION:
        # Fields of another version mean nothing here. The receiver refuses it by the version alone.
        return Hello(b"", 0, 0, (), value["version"])
    # Ignore other fields, so that later programs of the same version can send more.
    epochs = value.get("epochs")
    if type(epochs) is not list or len(epochs) > MAX_EPOCHS:
        raise _FieldError(f"an array of at most {MAX_EPOCHS} `epochs`")
    return Hello(
        _id(value.get("council")),
        _read_int(value.get("operations")),
        _read_int(value.get("first")),
        tuple([_id(epoch) for epoch in epochs]),
        clock=_read_int(value["clock"]) if "clock" in value else None,
        rest=value.get("rest") is True,
        rules=_read_rules(value["rules"]) if "rules" in value else (),
    )


def _read_rules(value: Any) -> tuple[str, ...]:
    if type(value) is not list or len(value) > MAX_RULES:
        raise _FieldError(f"an array of at most {MAX_RULES} `rules`")
    if any(type(rule) is not str or len(rule) > MAX_RULE for rule in value):
        raise _FieldError(f"each rule as a text of at most {MAX_RULE} characters")
    return tuple(value)


def _read_ids(value: Any, max_count: int = MAX_IDS, size: int = 32) -> tuple[bytes, ...]:
    packed = _read_bytes(value, max_count * size)
    if len(packed) % size:
        raise _FieldError(f"a multiple of {size} bytes")
    return tuple([packed[start : start + size] for start in range(0, len(packed), size)])


def _read_operations(value: Any) -> Operations:
    if type(value) is not list or not value:
        raise _FieldError("an array of one or more envelopes")
    if set(map(type, value)) != {bytes} or max(map(len, value)) > MAX_ENVELOPE:
        raise _FieldError(f"each envelope as a byte string of at most {MAX_ENVELOPE} bytes")
    return Operations(tuple(value))


def _read_resume_request(operation: Any, index: Any, begin: Any) -> AttachmentRequest:
    if begin == 0:
        raise _FieldError("a `begin` above 0")
    return AttachmentRequest(_id(operation), _read_int(index, 64), _read_int(begin, MAX_ATTACHMENT))


def _read_attachment_header(salt: Any, size: Any) -> AttachmentHeader:
    return AttachmentHeader(_read_bytes(salt, 16), _read_int(size, MAX_ATTACHMENT + 1))


_READERS: Final[dict[str, tuple[int, Callable[..., Frame]]]] = {
    "hello": (1, _read_hello),
    "join": (2, lambda version, envelope: JoinFrame(_read_bytes(envelope, MAX_ENVELOPE), _read_int(version))),
    "apply": (
        3,
        lambda version, council, paper: SeatApplicationFrame(
            _id(council), _read_bytes(paper, MAX_FRAME), _read_int(version)
        ),
    ),
    "no": (2, lambda rule, message: RefusalFrame(_read_text(rule), _read_text(message))),
    "bring": (1, lambda after: EpochsRequest(_read_int(after))),
    "compare": (1, lambda message: Comparison(_read_bytes(message, MAX_FRAME))),
    "want": (1, lambda ids: OperationsRequest(_read_ids(ids))),
    "all": (2, lambda depth, id: OperationRangeRequest(_read_int(depth), _read_bytes(id, 32))),
    "operations": (1, _read_operations),
    "news": (2, lambda council, envelopes: NewOperations(_id(council), _read_operations(envelopes).envelopes)),
    "spread": (
        3,
        lambda council, envelopes, served: SpreadRequest(
            _id(council), _read_operations(envelopes).envelopes, _read_ids(served, MAX_SERVED, _PREFIX_BYTES)
        ),
    ),
    "have": (2, lambda council, ids: NewIds(_id(council), _read_ids(ids, MAX_NAMED_IDS))),
    "lack": (2, lambda council, ids: MissingIds(_id(council), _read_ids(ids, MAX_NAMED_IDS))),
    "taken": (1, lambda count: Acknowledgement(_read_int(count))),
    "end": (0, EndOfOperations),
    "content": (2, lambda operation, index: AttachmentRequest(_id(operation), _read_int(index, 64))),
    "rest": (3, _read_resume_request),
    "content-is": (2, _read_attachment_header),
    "piece": (1, lambda data: AttachmentChunk(_read_bytes(data, MAX_CHUNK))),
    "there": (1, lambda nodes: ReachableNodes(_read_ids(nodes))),
}
"""The type of a frame -> how many fields it has, and the function that reads them."""
