"""Tests of a meeting on everyone's phones: whose turn it is to speak, who leads, and who is looking at the page."""

import random

from folkmoot.features.meeting.gestures import Gesture, GestureKind
from folkmoot.features.meeting.room import LEADER_TIMEOUT, MeetingRoom, ReceivedGesture
from folkmoot_protocol.ids import Membership

ADA, BEN, CYD = (Membership(name * 32) for name in (b"a", b"b", b"c"))
ALL = {ADA, BEN, CYD}


class Clock:
    """A clock, in seconds, that the test advances by hand."""

    def __init__(self) -> None:
        self.now = 1000.0

    def __call__(self) -> float:
        return self.now


def list_queue(room: MeetingRoom) -> list[Membership]:
    return [one.who for one in room.list_raised_hands()]


def perform(room: MeetingRoom, who: Membership, kind: GestureKind, whom: Membership | None = None, **more: str) -> None:
    signature = room.version.to_bytes(64)  # The room only needs it to be unique.
    room.perform_gesture(who, Gesture(on=b"m" * 32, does=kind, who=whom, **more), b"d" * 32, signature)


def create_led_room(clock: Clock) -> MeetingRoom:
    """Return a meeting room that Ada leads."""
    room = MeetingRoom(clock)
    perform(room, ADA, "lead")
    return room


def test_those_who_spoke_least_come_first() -> None:
    clock = Clock()
    room = create_led_room(clock)
    for who in (ADA, BEN):
        perform(room, who, "hand")
        clock.now += 1
    assert list_queue(room) == [ADA, BEN]
    perform(room, ADA, "next", ADA)
    clock.now += 90
    perform(room, ADA, "hand")
    perform(room, CYD, "hand")
    assert list_queue(room) == [BEN, CYD, ADA], "who speaks is counted with what she says now"
    perform(room, ADA, "next", BEN)
    clock.now += 5  # a short speech costs no one their place
    perform(room, BEN, "down")
    perform(room, BEN, "hand")
    assert list_queue(room) == [CYD, BEN, ADA]


def test_a_person_who_lowered_their_hand_is_not_called() -> None:
    room = create_led_room(Clock())
    perform(room, ADA, "hand")
    perform(room, BEN, "hand")
    perform(room, ADA, "hand", words="From home")  # raising it again keeps her place
    assert [one.words for one in room.list_raised_hands()] == ["From home", ""]
    perform(room, ADA, "next", ADA)
    perform(room, BEN, "down")
    perform(room, ADA, "next", BEN)  # the leader pressed a moment too late
    assert room.speaker is not None
    assert room.speaker.who == ADA
    perform(room, ADA, "next")
    assert room.speaker is None


def test_hands_from_before_the_first_point_stay_up() -> None:
    room = create_led_room(Clock())
    perform(room, BEN, "hand")
    perform(room, ADA, "point", what="bench")
    assert list_queue(room) == [BEN]


def test_changing_the_agenda_item_lowers_all_hands() -> None:
    room = create_led_room(Clock())
    changed = room.changed
    perform(room, ADA, "point", what="bench")
    assert changed.is_set()
    perform(room, ADA, "hand")
    perform(room, ADA, "point", what="swing")
    assert (room.discussed_points, room.list_raised_hands()) == (["bench"], [])
    perform(room, ADA, "point", what="bench")
    assert room.discussed_points == ["swing"]


def test_a_former_member_loses_the_raised_hand_the_turn_and_the_lead() -> None:
    room = MeetingRoom(Clock())
    perform(room, CYD, "lead")
    for who in (CYD, ADA):
        perform(room, who, "come", what="room")
        perform(room, who, "hand")
    perform(room, CYD, "next", CYD)
    perform(room, CYD, "hand")
    version = room.version
    room.refresh({ADA, BEN})
    assert room.version > version, "the wall is told"
    assert (list_queue(room), room.speaker, room.leader, room.count_places()) == ([ADA], None, None, {"room": 1})
    version = room.version
    room.refresh({ADA, BEN})
    assert room.version == version


def test_a_meeting_has_no_leader_after_the_leaders_page_was_closed_for_a_while() -> None:
    clock = Clock()
    room = MeetingRoom(clock)
    with room.open_page(ADA):
        perform(room, ADA, "lead")
        clock.now += 9 * LEADER_TIMEOUT
        assert room.refresh(ALL) is None
    clock.now += LEADER_TIMEOUT - 1
    assert room.refresh(ALL) == 1, "in so many seconds it is to be looked at again"
    assert room.leader == ADA, "a line that broke for a moment"
    clock.now += 1
    room.refresh(ALL)
    assert room.leader is None
    with room.open_page(ADA):
        room.refresh(ALL)
        assert room.leader == ADA, "she is back, and nobody else has led meanwhile"


def test_another_computer_reports_the_leaders_presence() -> None:
    clock = Clock()
    hall, home = MeetingRoom(clock), MeetingRoom(clock)
    with hall.open_page(ADA):
        perform(hall, ADA, "lead")
        perform(home, ADA, "lead")
        clock.now += LEADER_TIMEOUT
        assert hall.get_leader_presence() == (ADA, 0)
        home.update_leader_presence(BEN, 0)
        home.refresh(ALL)
        assert home.leader is None, "another one than who leads"
        home.update_leader_presence(ADA, 0)
        home.refresh(ALL)
        assert home.leader == ADA


def test_the_chair_cannot_write_texts_for_another_member() -> None:
    room = create_led_room(Clock())
    perform(room, ADA, "hand", BEN, words="I pay for the roof")
    perform(room, BEN, "hand", CYD)
    perform(room, BEN, "next", BEN)
    assert [(one.who, one.words) for one in room.list_raised_hands()] == [(BEN, "")]


def test_gestures_from_several_computers_merge_in_any_order() -> None:
    clock = Clock()
    script = [
        (ADA, "lead", None, None),
        (BEN, "hand", None, None),
        (CYD, "hand", None, None),
        (ADA, "next", BEN, None),
        (BEN, "hand", None, None),
        (BEN, "down", None, None),
        (ADA, "point", None, "bench"),
        (CYD, "hand", None, None),
        (BEN, "hand", None, None),
        (ADA, "next", CYD, None),
        (BEN, "lead", None, None),
        (BEN, "come", None, "home"),
        (ADA, "point", None, "swing"),  # Ada no longer leads
    ]
    gestures = [
        ReceivedGesture(
            who,
            Gesture(on=b"m" * 32, does=what, who=whom, what=about),
            40.0 * index,
            index + 1,
            b"",
            bytes([index]) * 64,
        )
        for index, (who, what, whom, about) in enumerate(script)
    ]
    rooms = []
    for seed in range(20):
        room = MeetingRoom(clock)
        mixed = random.Random(seed).sample(gestures, len(gestures)) if seed else gestures
        assert [room.add_gesture(gesture) for gesture in (*mixed, *mixed)] == [True] * len(gestures) + [False] * len(
            gestures
        )
        rooms.append(
            (
                room.leader,
                room.point,
                room.discussed_points,
                room.speaker,
                room.speaking_since,
                room.list_raised_hands(),
                room.count_places(),
                room.get_speaking_time(BEN),
            )
        )
    assert rooms[0][:3] == (BEN, "bench", [])
    assert rooms[0][-1] == 80, "seconds: she took her hand down, and so ended what she said"
    assert all(state == rooms[0] for state in rooms)
