"""Write a council's whole log to a file, and check such a file without a node.

The file is a CBOR sequence (RFC 8742) of byte strings, each of which holds canonical CBOR:

    {"format": "folkmoot log", "version": 1, "council": id, "operations": n, "state_digest": digest}
    n times, in `(depth, id)` order:
        an envelope, with the attachments that fit into it
        [index, salt, bytes] for each larger attachment of that operation

Phones do not compute the state, so the digest is empty in the files that they save.
"""

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Final, Protocol

from folkmoot.support.library_check import check_libsodium
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council import operation_outcomes
from folkmoot_protocol.council.charter import UnknownRules
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.light_client.log_audit import LogAudit
from folkmoot_protocol.log import bundle
from folkmoot_protocol.log.operation import (
    ATTACHMENT,
    MAX_ATTACHMENT,
    MAX_ENVELOPE,
    Content,
    Envelope,
    decode_envelope,
    verify_content,
)

LOG_NAME: Final = "council.log"
"""The name of the log in the ZIP file of "Download everything"."""
ZIP_MAGIC: Final = b"PK\x03\x04"
_FORMAT: Final = "folkmoot log"
_VERSION: Final = 1
_MAX_ITEM_BYTES: Final = MAX_ATTACHMENT + 64
_LENGTH_BYTES: Final = {24: 1, 25: 2, 26: 4}
_MAX_FAULTS: Final = 100


class Readable(Protocol):
    """Interface of a source from which an exported log is read, such as an open file."""

    def read(self, size: int, /) -> bytes:
        """Return `size` bytes, or fewer only at the end."""


class ChunkReader:
    """A sequence of byte strings that can be read like a file."""

    def __init__(self, chunks: Iterator[bytes]) -> None:
        self._chunks = chunks
        self._buffer = bytearray()

    def read(self, size: int) -> bytes:
        """Return up to `size` bytes, fewer only at the end."""
        while len(self._buffer) < size and (chunk := next(self._chunks, b"")):
            self._buffer += chunk
        data = bytes(self._buffer[:size])
        del self._buffer[:size]
        return data


@dataclass(frozen=True, slots=True)
class LogHead:
    """The first item of an exported log: the council, the number of operations, and the digest of the final state."""

    council: bytes
    operations: int
    state_digest: bytes


@dataclass(slots=True)
class LogCheck:
    """The result of verifying the hashes, signatures and rules in a council's exported log.

    contents, absent: how many attachments the file has, and how many it lacks.
    last_time: the time of its last operation, in ms.
    heads: the ids of the operations on which no other builds.
    faults: one sentence for each error, at most 100 of them; empty if everything is correct.
    unknown_rules: the names of the council's rules that this program does not know, or empty.
    unverified: sentences that say what could not be checked because of unknown rules.
    state: the council after its last operation, or None if it could not be rebuilt.
    envelopes: the id of each operation -> its encoded envelope, if the caller asked for them.
    """

    council: bytes
    operations: int = 0
    epochs: int = 0
    contents: int = 0
    absent: int = 0
    state_digest: bytes = b""
    last_time: int = 0
    heads: tuple[bytes, ...] = ()
    faults: list[str] = field(default_factory=list)
    unknown_rules: str = ""
    unverified: tuple[str, ...] = ()
    state: Council | None = None
    envelopes: dict[bytes, bytes] = field(default_factory=dict)

    def fault(self, sentence: str) -> None:
        """Add a sentence about an error in the log to `faults`, unless there are too many already."""
        if len(self.faults) < _MAX_FAULTS:
            self.faults.append(sentence)


def pack_item(value: object) -> bytes:
    """Encode one item of an exported log: a byte string that contains the value as CBOR."""
    return encode(encode(value))


def pack_head(head: LogHead) -> bytes:
    """Encode the first item of an exported log.

    head: the council, the number of operations, and the digest of the final state.
    """
    return pack_item(
        {
            "format": _FORMAT,
            "version": _VERSION,
            "council": head.council,
            "operations": head.operations,
            "state_digest": head.state_digest,
        }
    )


def pack_envelope(envelope: Envelope) -> bytes:
    """Encode an operation as an item of an exported log."""
    return encode(envelope.encode())


def pack_content(index: int, content: Content) -> bytes:
    """Encode an attachment that is too large for its envelope as an item of an exported log.

    index: its position among the operation's contents.
    """
    return pack_item([index, content.salt, content.data])


def _list_items(file: Readable) -> Iterator[bytes]:
    """Yield the items of an exported log, which is a CBOR sequence of byte strings."""
    while first := file.read(1):
        major = first[0] >> 5
        low = first[0] & 31
        if major != 2 or (low >= 24 and low not in _LENGTH_BYTES):
            raise Malformed("archive", "This is not an exported log, or it is damaged: an item is not a byte string.")
        size = low if low < 24 else int.from_bytes(_read_exactly(file, _LENGTH_BYTES[low]), "big")
        if size > _MAX_ITEM_BYTES:
            raise Malformed("archive", "This is not an exported log, or it is damaged: an item is too long.")
        yield _read_exactly(file, size)


def _read_exactly(file: Readable, size: int) -> bytes:
    data = file.read(size)
    if len(data) != size:
        raise Malformed("archive-cut", "The exported log is incomplete. Copy the file again.")
    return data


def _decode_head(data: bytes) -> LogHead:
    try:
        value = decode(data, _MAX_ITEM_BYTES)
    except Malformed as error:
        raise Malformed("archive", "This is not an exported log, or its header is damaged.") from error
    if type(value) is not dict or value.get("format") != _FORMAT:
        raise Malformed("archive", "This is not an exported log. To write one: moot export FILE")
    if value.get("version") != _VERSION:
        raise Malformed(
            "archive-version", "This log was exported by another version of Folkmoot. Check it with that version."
        )
    council, operations, digest = (value.get(name) for name in ("council", "operations", "state_digest"))
    if type(council) is not bytes or type(operations) is not int or type(digest) is not bytes:
        raise Malformed("archive", "The header of the exported log is damaged.")
    return LogHead(council, operations, digest)


def _is_attachment(item: bytes) -> bool:
    return item[:1] == b"\x83" and item[1:2] < b"\x20"  # An attachment starts with an index, an envelope with bytes.


def is_log(beginning: bytes) -> bool:
    """Return whether the first bytes of a file are those of an exported log."""
    return beginning[:1] == b"\x58" and encode("format") + encode(_FORMAT) in beginning


def pack_as_bundle(file: Readable, log_check: LogCheck) -> Iterator[bytes]:
    """Yield the bytes of a bundle with the operations and attachments of an exported log.

    log_check: the result of `check_log` for this file, without faults.
    """
    items = _list_items(file)
    next(items)
    yield bundle.pack_header(bundle.BundleHeader(log_check.council, log_check.operations, log_check.heads))
    for item in items:
        if _is_attachment(item):
            index, salt, data = decode(item, _MAX_ITEM_BYTES)
            yield bundle.pack_content(index, Content(salt, data))
        else:
            yield bundle.pack_envelope(decode_envelope(item))


def check_log(file: Readable, *, keeps_operations: bool = False) -> LogCheck:
    """Read an exported log, and check every hash, signature and rule in it.

    If the council uses rules that this program does not know, check its signatures and epochs.

    Raises `Malformed` if the file is not an exported log, or is incomplete. Errors within a log are listed in `faults`.
    Raises `Refused` if this computer's libsodium is faulty.

    keeps_operations: whether to fill `envelopes`.
    """
    check_libsodium()
    items = _list_items(file)
    first = next(items, None)
    if first is None:
        raise Malformed("archive", "The file is empty.")
    head = _decode_head(first)
    result = LogCheck(head.council)
    log = _CheckedLog(result)
    last: Envelope | None = None
    absent: dict[bytes, set[int]] = {}
    for item in items:
        if _is_attachment(item):
            _check_content(item, last, absent, result)
            continue
        if len(item) > MAX_ENVELOPE:
            raise Malformed("archive", "The exported log is damaged: an envelope is too long.")
        result.operations += 1
        last = log.check_envelope(item)
        if last is not None:
            result.last_time = last.operation.time
            if keeps_operations:
                result.envelopes[last.operation.id] = item
            missing = {
                index
                for index, (reference, content) in enumerate(zip(last.operation.contents, last.contents, strict=True))
                if reference.sort == ATTACHMENT and content is None
            }
            result.contents += sum(content is not None and bool(content.salt) for content in last.contents)
            if missing:
                absent[last.operation.id] = missing
    result.absent = sum(len(missing) for missing in absent.values())
    if result.operations != head.operations:
        raise Malformed(
            "archive-cut",
            f"The exported log is incomplete: it has {result.operations} of {head.operations} operations. Copy the file again.",
        )
    log.check_final_state(head)
    return result


class _CheckedLog:
    """Verifies an exported log one operation at a time, by rebuilding the council. Errors go to a `LogCheck`."""

    def __init__(self, result: LogCheck) -> None:
        self._result = result
        self._council: Council | None = None
        self._audit: LogAudit | None = None

    def check_envelope(self, item: bytes) -> Envelope | None:
        """Check the next operation, and return it, or None if it cannot be decoded.

        item: the operation as it is in the file.
        """
        try:
            envelope = decode_envelope(item)
        except Malformed as error:
            self._result.fault(f"Operation {self._result.operations} is damaged: {error}")
            return None
        id_text = format_operation_id(envelope.operation.id)
        try:
            if self._audit is None:
                self._check_founding(envelope)
            elif self._result.unknown_rules or self._council is None:
                self._check_without_rules(envelope)
            else:
                self._check_in_council(envelope, self._council, self._audit)
        except Malformed as error:
            self._result.fault(f"{id_text} cannot be checked: {error}")
        return envelope

    def check_final_state(self, head: LogHead) -> None:
        """Compare the council that results from the file's operations with what the file states about it.

        head: the first item of the file, with the number of operations and the digest of the final state.
        """
        result = self._result
        if self._audit is None:
            if not result.faults:
                result.fault("The log has no operations.")
            return
        result.epochs = self._audit.chain.tip.number
        if self._audit.chain.tip.council != head.council:
            result.fault("The file names a different council than the one in the log.")
        if result.unknown_rules or self._council is None:
            result.unverified = self._audit.unverified
            return
        result.state = self._council
        result.state_digest = self._council.digest()
        result.heads = tuple(self._council.heads())
        if head.state_digest and result.state_digest != head.state_digest:
            result.fault("The operations lead to a different state than the one that the file names.")

    def _check_founding(self, envelope: Envelope) -> None:
        try:
            founded = Council.found(envelope)
        except UnknownRules as error:
            self._result.unknown_rules = str(error)
        else:
            if not isinstance(founded, Council):
                self._result.fault(f"{format_operation_id(envelope.operation.id)} does not found a council: {founded}")
                return
            self._council = founded
        self._audit = LogAudit(envelope)

    def _check_without_rules(self, envelope: Envelope) -> None:
        assert self._audit is not None
        refusal = self._audit.take(envelope)
        if refusal is not None:
            self._result.fault(f"{format_operation_id(envelope.operation.id)} breaks a rule: {refusal}")

    def _check_in_council(self, envelope: Envelope, council: Council, audit: LogAudit) -> None:
        id_text = format_operation_id(envelope.operation.id)
        match council.insert(envelope):
            case operation_outcomes.InsertedOperation() | operation_outcomes.KnownOperation():
                audit.take(envelope, is_signed=True)
            case operation_outcomes.RefusedOperation(refusal):
                self._result.fault(f"{id_text} breaks a rule: {refusal}")
            case operation_outcomes.WaitingOperation(missing, rules):
                if rules:
                    self._result.unknown_rules = rules
                    self._check_without_rules(envelope)
                else:
                    self._result.fault(
                        f"{id_text} depends on operations that are not in the log before it ({len(missing)} missing)."
                    )
            case operation_outcomes.RivalEpoch(number):
                self._result.fault(f"{id_text} is a second, contradictory epoch {number}.")


def _check_content(item: bytes, last: Envelope | None, absent: dict[bytes, set[int]], result: LogCheck) -> None:
    try:
        value = decode(item, _MAX_ITEM_BYTES)
    except Malformed as error:
        result.fault(f"An attachment after operation {result.operations} is damaged: {error}")
        return
    if last is None:
        result.fault("An attachment does not belong to any operation.")
        return
    if len(value) != 3 or type(value[1]) is not bytes or type(value[2]) is not bytes:
        result.fault(f"The data after operation {result.operations} is not one of its attachments.")
        return
    index, salt, data = value
    id = last.operation.id
    if type(index) is not int or index not in absent.get(id, ()):
        result.fault(f"{format_operation_id(id)} has no separate attachment {index}.")
        return
    try:
        verify_content(data, salt, last.operation.contents[index])
    except Malformed as error:
        result.fault(f"Attachment {index} of {format_operation_id(id)} is damaged: {error}")
        return
    absent[id].discard(index)
    result.contents += 1
