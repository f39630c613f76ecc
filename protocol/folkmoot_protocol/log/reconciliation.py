"""Find the items that only one of two sides has. This is the Negentropy Protocol V1, without I/O.

Byte-compatible with https://github.com/hoytech/negentropy (negentropy-protocol-v1.md).
The initiator's first message divides all its items into ranges and has a fingerprint of each.
The receiver of a message answers range by range: with nothing if the fingerprints agree, with
fingerprints of smaller ranges if they differ, or with ids once a range is small. From lists of
ids the initiator learns what only it has and what it needs. When it has nothing left to answer,
it is done.

    message := 0x61 range*
    range   := bound payload                 up to `bound`, from where the range before ended
    bound   := varint(0) 0x00                the end of all ranges
             | varint(1 + timestamp - timestamp of the bound before) varint(n) byte[n]
    payload := 0x00                          skip: no answer is needed
             | 0x01 byte[16]                 fingerprint
             | 0x02 varint(n) byte[32 * n]   ids

Work and memory are linear in the message and in the items that its ranges cover, no matter who
sent it: its ranges ascend and so cannot overlap.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

from ..errors import Malformed, Misuse
from .sorted_items import FINGERPRINT_SIZE, ID_SIZE, INFINITY, KEY_SIZE, SortedItems, encode_varint

__all__ = ["MESSAGE_LIMIT", "MIN_FRAME", "Reconciliation", "RoundResult"]

MIN_FRAME: Final = 4096
"""The smallest limit that can be set for the size of our messages, in bytes. The answer to one range always fits."""
MESSAGE_LIMIT: Final = 16 * 1024 * 1024
"""The highest size of a received message in bytes, unless the caller sets another limit."""

_VERSION: Final = 0x61
_VERSIONS: Final = range(0x60, 0x70)
_SKIP: Final = b"\0"
_FINGERPRINT: Final = b"\1"
_IDS: Final = b"\2"
_BUCKETS: Final = 16
_RESERVE: Final = 200
"""The bytes of a frame that are kept free for the range that ends a shortened message."""
_START: Final = bytes(KEY_SIZE)
_END: Final = b"\xff" * 8
"""The end of the last range, in the form of a bound: the first bytes of an item's key, which are its timestamp and some
bytes of its id.
"""
_EMPTY_FINGERPRINT: Final = SortedItems().fingerprint(0, 0)


@dataclass(frozen=True, slots=True)
class RoundResult:
    """The result of one received message in an exchange that finds the items that only one side has.

    `reply` goes to the other side, or is None if the initiator is done. `have`: the ids of items that the other side
    lacks. `need`: the ids of items that we lack. Only the initiator learns any. With a frame limit, the same id may
    appear in several rounds.
    """

    reply: bytes | None
    have: list[bytes]
    need: list[bytes]


class Reconciliation:
    """One side of an exchange that finds out which `items` only one of two sides has.

    Every answer is computed from the items at that moment, so they may change between messages. The ids found then do
    not belong to a single moment. If that matters, pass `items.snapshot()`.

    frame_limit: the limit of our messages in bytes (0 for none, otherwise at least `MIN_FRAME`).
    message_limit: that of messages that we accept.
    """

    def __init__(
        self, items: SortedItems, initiator: bool, frame_limit: int = 0, message_limit: int = MESSAGE_LIMIT
    ) -> None:
        if frame_limit and frame_limit < MIN_FRAME:
            raise Misuse(f"a frame limit is 0 for none or at least {MIN_FRAME} bytes, not {frame_limit}")
        self._items = items
        self._initiator = initiator
        self._max_reply = frame_limit - _RESERVE if frame_limit else INFINITY
        self._message_limit = message_limit
        self._has_begun = False

    def initiate(self) -> bytes:
        """Return the message that starts a comparison of our set of items with the other side's.

        It summarizes all our items, as ids or as fingerprints (hashes) of ranges. Raises `Misuse` if we are not the
        initiator, or if it is called again.
        """
        if not self._initiator or self._has_begun:
            raise Misuse("only the initiator can send the first message, and only once")
        self._has_begun = True
        return bytes((_VERSION,)) + self._describe_range(0, len(self._items), _END, _Writer())

    def receive(self, message: bytes) -> RoundResult:
        """Compare the other side's message, which summarizes ranges of its items, with our own items.

        Return the reply to send and, for the initiator, the ids that only one side has. Raises `Malformed` if the
        message breaks the Negentropy protocol, which ends the exchange.
        """
        if len(message) > self._message_limit:
            raise Malformed("negentropy-size", f"A sync message may have {self._message_limit} bytes at most.")
        if message[:1] != bytes((_VERSION,)):
            return self._answer_other_version(message)
        items = self._items
        size = len(self._items)
        reader = _Reader(message)
        writer = _Writer()
        reply = bytearray((_VERSION,))
        have: list[bytes] = []
        need: dict[bytes, None] = {}
        hi = answered = 0  # `answered` is the position up to which `reply` covers the items
        rest_start: int | None = None
        for bound, mode in reader.ranges():
            lo = hi
            hi = size if bound == _END else items.lower_bound(bound, hi)
            if mode == _FINGERPRINT:
                theirs = reader.take(FINGERPRINT_SIZE)
                if theirs == items.fingerprint(lo, hi):
                    writer.skip(bound)
                    continue
                answer = self._describe_range(lo, hi, bound, writer)
                if len(reply) + len(answer) > self._max_reply:
                    # The reference implementation ends with the fingerprint of the items after `hi`, although the final
                    # range begins at `answered`, so the other side finds a difference and asks again. This fails if the
                    # other side has no items where we have some: the fingerprints then match, and it would never
                    # learn of our items. This is the only case in which our bytes differ from the reference's.
                    rest_start = answered if theirs == _EMPTY_FINGERPRINT else hi
                    break
                reply += answer
            elif mode == _SKIP:
                writer.skip(bound)
                continue
            elif mode != _IDS:
                raise Malformed("negentropy-mode", f"A range in a sync message has the unknown mode {mode[0]}.")
            elif self._initiator:
                listed = reader.ids()
                for id in items.ids(lo, hi):
                    if id in listed:
                        del listed[id]
                    else:
                        have.append(id)
                need |= listed
                writer.skip(bound)
                continue
            else:
                reader.ids()
                max_ids = (self._max_reply - len(reply)) // ID_SIZE + 1
                if max_ids < hi - lo:
                    hi = lo + max_ids
                    bound = items.keys(hi, hi + 1)[0]
                reply += writer.ids(bound, items.ids(lo, hi))
                if len(reply) > self._max_reply:
                    rest_start = hi
                    break
            answered = hi
        if rest_start is not None:
            reply += writer.fingerprint(_END, items.fingerprint(rest_start, size))
        done = self._initiator and len(reply) == 1
        return RoundResult(None if done else bytes(reply), have, list(need))

    def _answer_other_version(self, message: bytes) -> RoundResult:
        """Handle a message that is not in version 1 of the Negentropy protocol.

        A responder replies with its own version. An initiator can only give up, and raises `Malformed`.
        """
        if not message:
            raise Malformed("negentropy-short", "A sync message is empty.")
        if message[0] not in _VERSIONS:
            raise Malformed("negentropy-version", "A sync message does not begin with a version of Negentropy.")
        if self._initiator:
            version = message[0] - _VERSIONS[0]
            raise Malformed(
                "negentropy-version",
                f"The other node uses version {version} of Negentropy, but this one uses version 1.",
            )
        return RoundResult(bytes((_VERSION,)), [], [])

    def _describe_range(self, lo: int, hi: int, upper: bytes, writer: "_Writer") -> bytes:
        """Encode a summary of our sorted items from position `lo` up to `hi`, for the other side to compare.

        It has their ids if there are fewer than 32, otherwise a fingerprint (hash) for each of 16 smaller ranges.

        upper: the sort key, or a prefix of one, at which the range ends.
        writer: the encoder of the message for which the bytes are meant.
        """
        count = hi - lo
        if count < 2 * _BUCKETS:
            return writer.ids(upper, self._items.ids(lo, hi))
        size, remainder = divmod(count, _BUCKETS)
        cuts = [lo + size * i + min(i, remainder) for i in range(_BUCKETS + 1)]
        bounds, fingerprints = self._items.parts(cuts)
        return b"".join(map(writer.fingerprint, (*bounds, upper), fingerprints))


class _Reader:
    """Decodes one Negentropy message, in which the other side summarizes consecutive ranges of its sorted items.

    Raises `Malformed` for anything that no honest side sends.
    """

    __slots__ = ("_cursor", "_end_count", "_last", "_message", "_timestamp")

    def __init__(self, message: bytes) -> None:
        self._message = message
        self._cursor = 1
        self._timestamp = 0
        self._last = _START
        self._end_count = 0

    def ranges(self) -> Iterator[tuple[bytes, bytes]]:
        """Yield (upper bound, payload type) for each range of sorted items in the received Negentropy message.

        The type is one byte: `_SKIP`, `_FINGERPRINT` or `_IDS`. The caller must read the payload before it requests the
        next range.
        """
        while self._cursor < len(self._message):
            yield self._read_bound(), self.take(1)

    def take(self, count: int) -> bytes:
        """Consume and return the next `count` bytes of the received sync message. Raises `Malformed` if too few."""
        begin = self._cursor
        self._cursor = self._cursor + count
        if self._cursor > len(self._message):
            raise Malformed("negentropy-short", "A sync message ends in the middle of a range.")
        return self._message[begin : self._cursor]

    def ids(self) -> dict[bytes, None]:
        """Read a list of ids from the message, and return them in order, each once, as the keys of a dictionary."""
        packed = self.take(self._read_varint() * ID_SIZE)
        return dict.fromkeys([packed[i : i + ID_SIZE] for i in range(0, len(packed), ID_SIZE)])

    def _read_varint(self) -> int:
        if self._cursor == len(self._message):
            raise Malformed("negentropy-short", "A sync message ends in the middle of a range.")
        digit = self._message[self._cursor]
        self._cursor += 1
        return digit if digit < 128 else self._read_long_varint(digit & 127)

    def _read_long_varint(self, number: int) -> int:
        """Read the remaining bytes of a multi-byte varint, and return its value.

        number: the 7 value bits of its first byte, which was already read.
        """
        if not number:
            raise Malformed("negentropy-number", "A number in a sync message begins with a zero.")
        while True:
            digit = self.take(1)[0]
            number = number << 7 | digit & 127
            if number > INFINITY:
                raise Malformed("negentropy-number", "A number in a sync message is larger than 64 bits.")
            if digit < 128:
                return number

    def _read_bound(self) -> bytes:
        offset = self._read_varint()
        length = self._read_varint()
        if length > ID_SIZE:
            raise Malformed(
                "negentropy-bound",
                f"A bound in a sync message has {length} bytes of an id, but ids have only {ID_SIZE}.",
            )
        prefix = self.take(length)
        if not offset:
            # An answer that fills the frame exactly is closed by an empty range that also ends there.
            self._end_count += 1
            if prefix or self._end_count > 2:
                raise Malformed("negentropy-bound", "A sync message has data after its end.")
            self._last = _END
            return _END
        self._timestamp += offset - 1
        if self._timestamp >= INFINITY:
            raise Malformed("negentropy-bound", "A bound in a sync message has a timestamp beyond the last one.")
        bound = self._timestamp.to_bytes(8, "big") + prefix
        padded = bound.ljust(KEY_SIZE, b"\0")
        if padded <= self._last:
            raise Malformed("negentropy-order", "The ranges of a sync message are not in ascending order.")
        self._last = padded
        return bound


class _Writer:
    """Encodes one Negentropy message, which divides a sorted set of items into consecutive ranges.

    Each range starts where the previous one ended. Its upper bound is a prefix of an item's sort key.
    """

    __slots__ = ("_skipped", "_timestamp")

    def __init__(self) -> None:
        self._timestamp = 0
        self._skipped: bytes | None = None

    def skip(self, bound: bytes) -> None:
        """Note that the other side need not compare the sorted items from the previous range's end up to `bound`.

        The skip is only written to the sync message if another range follows.
        """
        self._skipped = bound

    def ids(self, bound: bytes, ids: list[bytes]) -> bytes:
        """Encode the part of a sync message that lists the `ids` of our items in one range of the sort order.

        bound: where the range ends. It begins where the previous one ended.
        """
        return self.range(bound, _IDS + encode_varint(len(ids)) + b"".join(ids))

    def fingerprint(self, bound: bytes, fingerprint: bytes) -> bytes:
        """Encode the part of a sync message that has the `fingerprint` (hash) of our items in one range.

        bound: where the range ends in the items' sort order. It begins where the previous one ended.
        """
        return self.range(bound, _FINGERPRINT + fingerprint)

    def range(self, bound: bytes, payload: bytes) -> bytes:
        """Encode the part of a sync message about our sorted items from the previous range's end up to `bound`.

        If `skip` was called just before, the bytes begin with a range that marks those items as skipped.

        payload: the type byte and the content of the range, such as a fingerprint.
        """
        prefix = b""
        if self._skipped is not None:
            skipped = self._skipped
            self._skipped = None
            prefix = self.range(skipped, _SKIP)
        if bound == _END:
            return prefix + b"\0\0" + payload
        timestamp = int.from_bytes(bound[:8], "big")
        offset = timestamp - self._timestamp
        self._timestamp = timestamp
        return prefix + encode_varint(1 + offset) + bytes((len(bound) - 8,)) + bound[8:] + payload
