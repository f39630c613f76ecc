"""The meetings of a council: announcements, replies, topics, minutes, and who was there.

Nothing that nodes have to agree on follows from them, and the order in which operations arrive does not matter. If
people meet in two rooms without a connection, both can continue. Afterwards their sentences are in the same minutes.
"""

from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import dataclass
from typing import Final

from ...errors import Refusal
from ...ids import Digest, Membership, digest
from ...time_units import DAY_MS
from ..discussion.threads import Threads
from ..operations.meetings import MEETING_BODIES, Attest, Call, Hold, Note, Point, Reply

__all__ = ["Meeting", "MeetingBody", "MeetingOperation", "Meetings", "compute_minutes_digest"]

MeetingBody = Call | Reply | Point | Note | Hold | Attest

_MAX_DURATION_MS: Final = DAY_MS
"""The longest time from the beginning of a meeting to its end, ms.

Its beginning can also differ by this much from a time for which it was called.
"""


@dataclass(frozen=True, slots=True)
class MeetingOperation:
    """A signed operation about a meeting, such as its announcement, a reply or a sentence of its minutes. `time` is by
    its author's clock, ms.
    """

    id: bytes
    depth: int
    time: int
    author: Membership
    body: MeetingBody


@dataclass(frozen=True, slots=True)
class Meeting:
    """A meeting of the council's members: its time and place, who is coming, and its minutes.

    id, by, called: the operation that first announced it, its author, and when it was signed (ms).
    last_call: the last `meet.call`, which announced, moved or cancelled the meeting.
    at: when the meeting begins, ms.
    before: when it was to begin before `last_call` moved it.
    off: whether it is cancelled.
    where: the attachment with its place, as (operation, index).
    notes: the sentences in its minutes, without those that were replaced.
    begun: the `meet.hold` operations that state a beginning but no end.
    held: the `meet.hold` that states the end; if several do, the one that most people confirmed.
    others: the remaining `meet.hold` operations that state an end.
    attests: the last confirmation of the minutes (`meet.attest`) by each member who was there.
    replies: each member's last answer (`meet.say`) to whether they can attend at the time `at`.
    """

    id: bytes
    by: Membership
    called: int
    last_call: MeetingOperation
    at: int
    before: int
    off: bool
    where: tuple[bytes, int] | None
    notes: tuple[MeetingOperation, ...]
    begun: tuple[MeetingOperation, ...]
    held: MeetingOperation | None
    others: tuple[MeetingOperation, ...]
    attests: tuple[MeetingOperation, ...]
    replies: tuple[MeetingOperation, ...] = ()


def compute_minutes_digest(notes: Iterable[MeetingOperation]) -> Digest:
    """Return the digest of the sentences in a meeting's minutes, in their order.

    With it, `meet.attest` names the sentences that its author saw.
    """
    return digest(b"".join(note.id for note in notes))


class Meetings(Threads[MeetingBody, MeetingOperation, Meeting]):
    """The meetings of a council's members, with their announcements, agenda topics and minutes.

    roll: a callback that takes the ids of some operations, and returns who was a member as of those operations.
    """

    sorts = MEETING_BODIES
    record = MeetingOperation

    def __init__(self, roll: Callable[[Sequence[bytes]], Collection[Membership]]) -> None:
        super().__init__()
        self._roll = roll

    def judge(
        self, body: MeetingBody, deps: tuple[bytes, ...], author: Membership, owner: Membership | None = None
    ) -> Refusal | None:
        """Return why an operation about a meeting would have no effect, such as an empty note, or None if it is valid.

        deps: the ids of the operations on which it directly builds.
        owner: ignored, since only shift lists need it (`Rota.judge`).
        """
        references = [getattr(body, name, None) for name in ("on", "about", "replaces", "held")]
        if any(id is not None and id not in deps for id in references):
            return Refusal("meeting-deps", "the operation that it refers to is not among its deps.")
        if isinstance(body, Point):
            return None
        if isinstance(body, Call) and body.on is None:
            return None if body.at is not None else Refusal("meeting-time", "a meeting needs a time.")
        call = self.operations.get(body.on or b"")
        if call is None or not isinstance(call.body, Call) or call.body.on is not None:
            return Refusal("meeting", "there is no such meeting.")
        match body:
            case Call() if call.author != author and call.author in self._roll(deps):
                return Refusal(
                    "meeting-whose",
                    "only the person who called a meeting can move or cancel it. Others can call another one.",
                )
            case Note(text=None, about=None):
                return Refusal("meeting-note", "the note is empty.")
            case Note(replaces=earlier) if earlier is not None and not self._has_operation(Note, earlier, body.on):
                return Refusal("meeting-note", "it does not replace a note of this meeting.")
            case Hold():
                return self._judge_hold(body, deps)
            case Attest(held=held) if not self._has_operation(Hold, held, body.on):
                return Refusal("meeting-held", "there is no such record of this meeting.")
        return None

    def _judge_hold(self, body: Hold, deps: tuple[bytes, ...]) -> Refusal | None:
        if body.ended is not None and not body.begun <= body.ended <= body.begun + _MAX_DURATION_MS:
            return Refusal("meeting-end", "a meeting has to end after it begins, and within a day.")
        if body.people is not None and sum(body.people) > len(self._roll(deps)):
            return Refusal("meeting-people", "the meeting lists more people than the council has members.")
        return None

    def _has_operation(self, body_type: type[Note | Hold], id: bytes, on: bytes | None) -> bool:
        operation = self.operations.get(id)
        return operation is not None and isinstance(operation.body, body_type) and operation.body.on == on

    def all(self) -> list[Meeting]:
        """Return all meetings, the earliest first, including cancelled ones. Do not change the result."""
        return self._every.of((self.changes,), self._list_meetings)

    def _list_meetings(self) -> list[Meeting]:
        calls = [
            operation.id
            for operation in self.operations.values()
            if isinstance(operation.body, Call) and operation.body.on is None
        ]
        return sorted((self.meeting(id) for id in calls), key=lambda meeting: (meeting.at, meeting.id))

    def _get_thread_id(self, operation: MeetingOperation) -> bytes:
        return b"" if isinstance(operation.body, Point) else operation.body.on or operation.id

    def of(self, word: bytes) -> bytes:
        """Return the id of the meeting to which the operation with the id `word` belongs.

        A meeting's id is that of the operation that first announced it. A suggested topic belongs to no meeting, so the
        result is then its own id.
        """
        return self._get_thread_id(self.operations[word]) or word

    def meeting(self, id: bytes) -> Meeting:
        """Return a meeting by the id of the operation that first announced it."""
        return self._get_result(id)

    def _build_result(self, words: list[MeetingOperation]) -> Meeting:
        first = words[0]
        call = first
        at = 0
        before = 0
        where = None
        notes: list[MeetingOperation] = []
        holds: list[MeetingOperation] = []
        start_times: list[int] = []
        attestations = dict[Membership, MeetingOperation]()
        replies = dict[tuple[Membership, int], MeetingOperation]()
        for operation in words:
            match operation.body:
                case Call():
                    call = operation
                    before = at
                    at = at if operation.body.at is None else operation.body.at
                    start_times.append(at)
                    where = where if operation.body.title is None else (operation.id, operation.body.title)
                case Reply(at=reply_time):
                    replies[operation.author, reply_time] = operation
                case Note():
                    notes.append(operation)
                case Hold():
                    holds.append(operation)
                case _:  # This can only be an attestation, since topics belong to no meeting.
                    attestations.pop(operation.author, None)
                    attestations[operation.author] = operation
        replaced = {operation.body.replaces for operation in notes if isinstance(operation.body, Note)}
        holds = [
            operation
            for operation in holds
            if min(abs(_get_start(operation) - start) for start in start_times) <= _MAX_DURATION_MS
        ]
        ends = [operation for operation in holds if getattr(operation.body, "ended", None) is not None]
        confirmed = [operation.body.held for operation in attestations.values() if isinstance(operation.body, Attest)]
        held = max(ends, key=lambda operation: confirmed.count(operation.id), default=None)
        return Meeting(
            id=first.id,
            by=first.author,
            called=first.time,
            last_call=call,
            at=at,
            before=before or at,
            off=getattr(call.body, "at", None) is None,
            where=where,
            replies=tuple(operation for (_, reply_time), operation in replies.items() if reply_time == at),
            notes=tuple(operation for operation in notes if operation.id not in replaced),
            begun=tuple(operation for operation in holds if operation not in ends),
            held=held,
            others=tuple(operation for operation in ends if operation is not held),
            attests=tuple(attestations.values()),
        )

    def points(self) -> list[MeetingOperation]:
        """Return all topics that members suggested for meetings, in the order of the log."""
        return self._list_operations(b"")

    def noted(self) -> dict[bytes, set[bytes]]:
        """Map the id of each topic or proposal that minutes mention to the ids of the meetings that discussed it."""
        meetings = dict[bytes, set[bytes]]()
        for operation in self.operations.values():
            if isinstance(operation.body, Note) and operation.body.about is not None:
                meetings.setdefault(operation.body.about, set()).add(operation.body.on)
        return meetings


def _get_start(operation: MeetingOperation) -> int:
    assert isinstance(operation.body, Hold)
    return operation.body.begun
