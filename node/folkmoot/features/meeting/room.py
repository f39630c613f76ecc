"""The live state of a meeting, called its room: raised hands, the speaker, the chair and the agenda item.

The state exists only in the memory of the nodes on which people follow the meeting, and ends with the meeting. Each of
these nodes receives the same gestures (actions such as raising a hand), and so reaches the same state, in whichever
order they arrive.
"""

import time
from bisect import insort
from collections import Counter
from collections.abc import Callable, Container, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Final, Literal

import trio

from folkmoot.features.meeting.gestures import Gesture
from folkmoot_protocol.ids import Membership

Place = Literal["room", "home"]
LEADER_TIMEOUT: Final = 30.0
"""The time in seconds after which the chair loses this role if none of their pages is open."""
_SPEAKING_STEP: Final = 30
"""The step, in seconds, in which speaking times are compared.

Someone who has only made a short remark therefore keeps their place in the queue.
"""
_MAX_GESTURES: Final = 1_000
"""The maximum number of gestures, such as raising a hand, by one member that are stored in a meeting."""


@dataclass(frozen=True, slots=True)
class RaisedHand:
    """A raised hand: a member who wants to speak in a meeting.

    raised: when the hand was raised, in seconds.
    words: what a remote participant wants to say. The big screen in the room shows it when it is their turn.
    """

    who: Membership
    raised: float
    words: str = ""


@dataclass(frozen=True, slots=True)
class ReceivedGesture:
    """A gesture in a meeting, such as raising a hand, that this node has received.

    at: when it was made, in seconds by this node's clock.
    count: a logical clock that orders gestures, one more than the number of gestures that the originating node had seen
        before.
    """

    author: Membership
    gesture: Gesture
    at: float
    count: int
    device: bytes
    signature: bytes


@dataclass(slots=True)
class MeetingRoom:
    """The live state of one meeting: the agenda item, the chair, the speaker, raised hands, and who attends.

    Pages that display it wait for the event `changed`.

    All times are in seconds, on the clock `now`.
    """

    now: Callable[[], float] = time.monotonic
    point: str | None = None
    """The id of the point on the agenda that the meeting discusses now."""
    discussed_points: list[str] = field(default_factory=list)
    """The ids of the points on the agenda that the meeting discussed before."""
    screen_allowed_by: Membership | None = None
    """The member who allowed the computer that serves the pages to show the meeting on its own screen."""
    speaker: RaisedHand | None = None
    speaking_since: float = 0.0
    places: dict[Membership, Place] = field(default_factory=dict)
    version: int = 0
    changed: trio.Event = field(default_factory=trio.Event)
    signed_gestures: list[ReceivedGesture] = field(default_factory=list)
    """The signed gestures of members, such as raising a hand, in the order in which they arrived."""
    _gestures: list[ReceivedGesture] = field(default_factory=list)
    """All gestures of members, such as raising a hand, in the order in which they apply."""
    _signatures: set[bytes] = field(default_factory=set)
    """The signatures of all gestures. They show whether a gesture that arrives is new."""
    _gesture_counts: Counter[Membership] = field(default_factory=Counter)
    _hands: dict[Membership, RaisedHand] = field(default_factory=dict)
    _speaking_times: Counter[Membership] = field(default_factory=Counter)
    _page_counts: Counter[Membership] = field(default_factory=Counter)
    _last_leader: Membership | None = None
    """The member who took the chair of the meeting last."""
    _leader_seen_at: float = 0.0
    """The last time at which `_last_leader` had a page open, here or on another computer, in seconds."""
    _is_leader_away: bool = False
    """True if the last chair has had no page open for so long that the meeting has no chair now."""

    def _notify(self) -> None:
        self.version += 1
        self.changed.set()
        self.changed = trio.Event()

    @property
    def leader(self) -> Membership | None:
        """The member who chairs the meeting now, or None."""
        return None if self._is_leader_away else self._last_leader

    def list_raised_hands(self) -> list[RaisedHand]:
        """Return who wants to speak.

        Those who have spoken least in this meeting come first, then those who raised their hand first.
        """
        return sorted(
            self._hands.values(), key=lambda hand: (self.get_speaking_time(hand.who) // _SPEAKING_STEP, hand.raised)
        )

    def get_speaking_time(self, member: Membership) -> int:
        """Return for how many seconds someone has spoken in this meeting."""
        is_speaking = self.speaker is not None and self.speaker.who == member
        return self._speaking_times[member] + (round(self.now() - self.speaking_since) if is_speaking else 0)

    def count_places(self) -> Counter[Place]:
        """Return how many people are in the room, and how many take part from elsewhere."""
        return Counter(self.places.values())

    def perform_gesture(self, author: Membership, gesture: Gesture, device: bytes, signature: bytes) -> None:
        """Apply a gesture, such as raising a hand, that `author` makes on this computer.

        device, signature: the key that signed the gesture, and its signature.
        """
        count = self._gestures[-1].count + 1 if self._gestures else 1
        received = ReceivedGesture(author, gesture, self.now(), count, device, signature)
        if not self.add_gesture(received):
            self._apply(received)
            self._notify()

    def add_gesture(self, received: ReceivedGesture) -> bool:
        """Add a gesture, such as a raised hand, from this or another computer, and return whether it was added.

        Duplicates are ignored, and so are gestures of an author who has made too many. If a gesture arrives out of
        order, all gestures are replayed in the right order.
        """
        if received.signature in self._signatures or self._gesture_counts[received.author] >= _MAX_GESTURES:
            return False
        self._gesture_counts[received.author] += 1
        out_of_order = bool(self._gestures) and _get_order(received) < _get_order(self._gestures[-1])
        insort(self._gestures, received, key=_get_order)
        self._signatures.add(received.signature)
        self.signed_gestures.append(received)
        if out_of_order:
            self._reset()
        for item in self._gestures if out_of_order else [received]:
            self._apply(item)
        self._notify()
        return True

    def _reset(self) -> None:
        self.point = self.screen_allowed_by = self.speaker = self._last_leader = None
        for collection in (self.discussed_points, self.places, self._hands, self._speaking_times):
            collection.clear()

    def is_allowed(self, author: Membership, gesture: Gesture) -> bool:
        """Return whether a member may make a gesture, such as giving someone the floor.

        Only the chair may choose the speaker or the agenda item, or raise a hand on behalf of someone else.
        """
        is_own = gesture.who in (None, author) and gesture.does not in ("next", "point", "screen")
        return is_own or self._last_leader == author

    def _apply(self, received: ReceivedGesture) -> None:
        author = received.author
        gesture = received.gesture
        at = received.at
        if not self.is_allowed(author, gesture):
            return
        member = author if gesture.who is None else Membership(gesture.who)
        match gesture.does:
            case "hand":
                previous = self._hands.get(member)
                # No one can send words in another member's name.
                words = gesture.words if member == author else ""
                self._hands[member] = RaisedHand(member, at if previous is None else previous.raised, words)
            case "down":
                self._hands.pop(member, None)
                if self.speaker is not None and self.speaker.who == member:
                    self._end_speech(at)
            case "come":
                self.places[member] = "home" if gesture.what == "home" else "room"
            case "lead":
                self._last_leader = author
                self._leader_seen_at = max(at, self._leader_seen_at)
                self._is_leader_away = False
            case "next":
                self._give_floor(None if gesture.who is None else member, at)
            case "screen":
                self.screen_allowed_by = author
            case "point":
                self._switch_point(gesture.what, at)

    def _give_floor(self, member: Membership | None, at: float) -> None:
        """Make `member` the speaker if their hand is still raised. If `member` is None, end the current speech.

        at: the time of the change, in seconds.
        """
        chosen = None if member is None else self._hands.pop(member, None)
        if chosen is not None or member is None:
            self._end_speech(at)
            self.speaker = chosen
            self.speaking_since = at

    def _switch_point(self, point: str | None, at: float) -> None:
        """Switch to another point on the agenda, or to none, at the time `at`.

        Hands were raised for the previous point, so they are lowered, unless there was none before.
        """
        self._end_speech(at)
        if self.point is not None:
            self._hands.clear()
            if self.point not in self.discussed_points:
                self.discussed_points.append(self.point)
        self.point = point
        if point in self.discussed_points:
            self.discussed_points.remove(point)

    def _end_speech(self, at: float) -> None:
        if self.speaker is not None:
            self._speaking_times[self.speaker.who] += max(0, round(at - self.speaking_since))
        self.speaker = None

    def is_leading_or_speaking(self, member: Membership) -> bool:
        """Return whether someone is the chair or is speaking, and therefore sees changes before the others."""
        return member == self.leader or (self.speaker is not None and member == self.speaker.who)

    def get_leader_presence(self) -> tuple[Membership, float] | None:
        """Return the most recent chair, and how many seconds ago they last had the meeting's page open.

        None if the meeting has had no chair yet.
        """
        if self._last_leader is None:
            return None
        return self._last_leader, 0.0 if self._page_counts[self._last_leader] else max(
            0.0, self.now() - self._leader_seen_at
        )

    def update_leader_presence(self, member: Membership, ago: float) -> None:
        """Record how many seconds ago (`ago`) the chair had a page open on another computer."""
        if member == self._last_leader:
            self._leader_seen_at = max(self._leader_seen_at, self.now() - ago)

    def refresh(self, members: Container[Membership]) -> float | None:
        """Remove former members from the room, and suspend a chair who has had no page open for too long.

        Return the seconds until the chair times out. None if there is no chair, or if they have a page open. A chair
        who comes back resumes the role, unless someone else has taken it.
        """
        departed = {member for member in (*self._hands, *self.places) if member not in members}
        for member in departed:
            self._hands.pop(member, None)
            self.places.pop(member, None)
        speaker_left = self.speaker is not None and self.speaker.who not in members
        if speaker_left:
            self._end_speech(self.now())
        remaining = (
            None
            if self._last_leader is None or self._page_counts[self._last_leader]
            else self._leader_seen_at + LEADER_TIMEOUT - self.now()
        )
        away = self._last_leader is not None and (
            self._last_leader not in members or (remaining is not None and remaining <= 0)
        )
        chair_changed = away != self._is_leader_away
        self._is_leader_away = away
        if departed or speaker_left or chair_changed:
            self._notify()
        return None if away else remaining

    @contextmanager
    def open_page(self, member: Membership) -> Iterator[None]:
        """Register a member's open page for the duration of the `with` block. A chair needs one to keep that role."""
        self._page_counts[member] += 1
        try:
            yield
        finally:
            self._page_counts[member] -= 1
            if member == self._last_leader and not self._page_counts[member]:
                self._leader_seen_at = self.now()


def _get_order(received: ReceivedGesture) -> tuple[int, bytes]:
    return received.count, received.signature
