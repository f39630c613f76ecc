"""Tests of meetings in a council's log: who may write what, and that operations merge in any order.

Meetings decide nothing, and no one alone can change their minutes.
"""

from typing import Any

import pytest

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.meetings import Meeting, compute_minutes_digest
from folkmoot_protocol.council.operations import kinds
from folkmoot_protocol.council.operations.meetings import MEETING_KINDS
from tests.attacks.councils import copy_council, found_with_members, leave, membership
from tests.support.councils.small_councils import Person, World, attachment

ADA, BEN, CYD, DOV = (Person(name) for name in ("Ada", "Ben", "Cyd", "Dov"))
SEVEN = 1_900_000_000_000
HOUR = 3_600_000


@pytest.fixture
def world() -> World:
    return found_with_members("Ben", "Cyd", "Dov", durations={"discussion": 0, "notice": 0})[0]


def write_meeting_op(world: World, who: Person, word: str, *needs: bytes, words: str = "", **body: Any) -> bytes:
    return world.say(who, f"meet.{word}", body, needs, texts=(words,) if words else ())


def call_meeting(world: World, who: Person = ADA) -> bytes:
    return write_meeting_op(world, who, "call", at=SEVEN, title=0, words="Received by the hall")


def write_note(world: World, who: Person, on: bytes, words: str, **body: Any) -> bytes:
    return write_meeting_op(world, who, "note", on, *body.values(), on=on, text=0, words=words, **body)


def hold_meeting(world: World, who: Person, on: bytes, begun: int = SEVEN, **body: Any) -> bytes:
    return write_meeting_op(world, who, "hold", on, on=on, begun=begun, **body)


def attest_minutes(world: World, who: Person, on: bytes, held: bytes) -> bytes:
    return write_meeting_op(
        world,
        who,
        "attest",
        on,
        held,
        on=on,
        held=held,
        saw=compute_minutes_digest(world.council.meetings.meeting(on).notes),
    )


def get_meeting(world: World) -> Meeting:
    (found,) = world.council.meetings.all()
    return found


def get_broken_rule(world: World, operation: bytes) -> str | None:
    refusal = world.council.without_effect.get(operation)
    return None if refusal is None else refusal.rule


def test_only_its_caller_moves_or_cancels_a_meeting(world: World) -> None:
    meeting = call_meeting(world)
    assert (
        get_broken_rule(world, write_meeting_op(world, BEN, "call", meeting, on=meeting, at=SEVEN + 1))
        == "meeting-whose"
    )
    write_meeting_op(world, ADA, "call", meeting, on=meeting, at=SEVEN + 2)
    assert (get_meeting(world).id, get_meeting(world).at, get_meeting(world).where) == (
        meeting,
        SEVEN + 2,
        (meeting, 0),
    )
    moved = write_meeting_op(world, ADA, "call", meeting, on=meeting, at=SEVEN + 3, title=0, words="In the yard")
    assert get_meeting(world).where == (moved, 0)
    write_meeting_op(world, ADA, "call", meeting, on=meeting)
    assert get_meeting(world).off
    assert get_meeting(world).at == SEVEN + 3


def test_any_member_moves_a_meeting_whose_caller_has_left(world: World) -> None:
    meeting = call_meeting(world, CYD)
    leave(world, CYD)
    world.epoch()
    moved = write_meeting_op(world, BEN, "call", meeting, on=meeting, at=SEVEN + 2)
    assert get_broken_rule(world, moved) is None
    assert (get_meeting(world).id, get_meeting(world).at, get_meeting(world).last_call.id) == (
        meeting,
        SEVEN + 2,
        moved,
    )


def test_replies_count_only_for_the_meetings_current_time(world: World) -> None:
    meeting, second = call_meeting(world), call_meeting(world, BEN)

    def reply(who: Person, at: int, says: str, on: bytes = meeting) -> bytes:
        return write_meeting_op(world, who, "say", on, on=on, at=at, says=says)

    def replies() -> list[tuple[bytes, str]]:
        found = copy_council(world).meetings.meeting(meeting).replies
        assert found == world.council.meetings.meeting(meeting).replies
        return [(one.author, getattr(one.body, "says", "")) for one in found]

    ben, cyd = membership(world, BEN), membership(world, CYD)
    reply(BEN, SEVEN, "yes")
    reply(CYD, SEVEN, "no")
    reply(BEN, SEVEN, "from home")
    reply(DOV, SEVEN, "yes", second)
    assert replies() == [(ben, "from home"), (cyd, "no")]
    write_meeting_op(world, ADA, "call", meeting, on=meeting, at=SEVEN, title=0, words="In the yard")
    assert len(replies()) == 2, "another place is no other time"
    write_meeting_op(world, ADA, "call", meeting, on=meeting, at=SEVEN + HOUR)
    reply(CYD, SEVEN + HOUR, "yes")
    assert replies() == [(cyd, "yes")]
    write_meeting_op(world, ADA, "call", meeting, on=meeting, at=SEVEN)
    assert len(replies()) == 2, "at this time they have said it already"
    note_id = write_note(world, BEN, meeting, "Quiet after ten.")
    assert get_broken_rule(world, reply(BEN, SEVEN, "yes", note_id)) == "meeting"


def test_a_note_needs_a_meeting_and_contents(world: World) -> None:
    meeting, point = call_meeting(world), write_meeting_op(world, CYD, "point", title=0, words="The noise")
    wrote, second = write_note(world, BEN, meeting, "Quiet after ten.", about=point), call_meeting(world, BEN)
    moved, begun = (
        write_meeting_op(world, ADA, "call", meeting, on=meeting, at=SEVEN + 2),
        hold_meeting(world, BEN, meeting),
    )
    assert get_broken_rule(world, write_meeting_op(world, BEN, "call")) == "meeting-time"
    assert (
        get_broken_rule(world, write_meeting_op(world, BEN, "note", on=b"n" * 32, text=0, words="What?"))
        == "meeting-deps"
    )
    for other in (point, moved):
        assert (
            get_broken_rule(world, write_meeting_op(world, BEN, "note", other, on=other, text=0, words="What?"))
            == "meeting"
        )
    assert get_broken_rule(world, write_meeting_op(world, BEN, "note", meeting, on=meeting)) == "meeting-note"
    assert get_broken_rule(world, write_note(world, BEN, second, "No.", replaces=wrote)) == "meeting-note"
    assert get_broken_rule(world, hold_meeting(world, BEN, meeting, 2, ended=1)) == "meeting-end"
    assert get_broken_rule(world, hold_meeting(world, BEN, meeting, 0, ended=25 * HOUR)) == "meeting-end"
    saw = {"held": begun, "saw": b"s" * 32}
    assert (
        get_broken_rule(world, write_meeting_op(world, BEN, "attest", second, begun, on=second, **saw))
        == "meeting-held"
    )
    teller = world.draft(world.teller.seed, "meet.note", {"on": meeting, "about": point}, (meeting, point))
    world.insert(teller)
    assert get_broken_rule(world, teller.operation.id) == "voice"


def test_concurrent_notes_merge_into_the_same_minutes(world: World) -> None:
    meeting = call_meeting(world)
    ours, theirs = Council.found(world.said[0]), Council.found(world.said[0])
    assert isinstance(ours, Council)
    assert isinstance(theirs, Council)
    for council in (ours, theirs):
        for one in world.said[1:]:
            council.insert(one)
    # The notes are concurrent: neither author has seen the other's.
    notes = [
        world.draft(
            who.device_seed(),
            "meet.note",
            {"on": meeting, "text": 0},
            (meeting,),
            contents=(attachment(words),),
            deps=(meeting,),
        )
        for who, words in ((BEN, "In the hall."), (CYD, "In the yard."))
    ]
    ours.insert(notes[0])
    theirs.insert(notes[1])
    assert ours.meetings.meeting(meeting).notes != theirs.meetings.meeting(meeting).notes
    ours.insert(notes[1])
    theirs.insert(notes[0])
    assert ours.meetings.all() == theirs.meetings.all()
    assert {one.id for one in ours.meetings.all()[0].notes} == {one.operation.id for one in notes}
    assert ours.digest() == theirs.digest()


def test_a_note_replaces_another_and_marks_its_agenda_point_as_discussed(world: World) -> None:
    meeting, point = call_meeting(world), write_meeting_op(world, CYD, "point", title=0, words="The noise")
    assert [one.id for one in world.council.meetings.points()] == [point]
    assert [world.council.meetings.of(operation) for operation in (meeting, point)] == [meeting, point]
    assert world.council.meetings.noted() == {}
    first = write_note(world, BEN, meeting, "Quiet after nine.")
    talked = write_meeting_op(world, DOV, "note", meeting, point, on=meeting, about=point)
    corrected = write_note(world, CYD, meeting, "After ten.", replaces=first)
    for council in (world.council, copy_council(world)):
        (found,) = council.meetings.all()
        assert [one.id for one in found.notes] == [talked, corrected]
        assert council.meetings.noted() == {point: {meeting}}


def test_one_member_alone_cannot_change_confirmed_minutes(world: World) -> None:
    """Ben changes minutes that others have confirmed. His operation builds on an old position in the log, so that it
    comes before their confirmation.
    """
    meeting = call_meeting(world)
    early = tuple(world.council.heads())
    hold_meeting(world, ADA, meeting)
    ended = hold_meeting(world, ADA, meeting, ended=SEVEN + HOUR, people=[3, 1])
    assert get_meeting(world).held is not None
    old = {"on": meeting, "begun": SEVEN - 40 * HOUR, "ended": SEVEN - 39 * HOUR, "people": [2, 0]}
    world.say(BEN, "meet.hold", old, deps=early)
    assert get_meeting(world).others == ()
    body = {**old, "begun": SEVEN - 20 * HOUR, "ended": SEVEN - 19 * HOUR}
    moved = world.say(BEN, "meet.hold", body, deps=early)
    assert [one.id for one in get_meeting(world).others] == [ended]
    for who in (ADA, CYD):
        attest_minutes(world, who, meeting, ended)
    attest_minutes(world, BEN, meeting, moved)
    for council in (world.council, copy_council(world)):
        (found,) = council.meetings.all()
        assert found.held is not None
        assert found.held.id == ended
        assert [one.id for one in found.others] == [moved]
    hold_meeting(world, BEN, meeting, SEVEN + 2 * HOUR)  # This starts the meeting again, without an end time.
    assert get_meeting(world).held is not None
    assert get_meeting(world).held.id == ended  # type: ignore[union-attr]  # The line above rules out None.
    assert (
        get_broken_rule(world, hold_meeting(world, BEN, meeting, ended=SEVEN + 1, people=[9_999, 0]))
        == "meeting-people"
    )
    assert get_broken_rule(world, hold_meeting(world, BEN, meeting, ended=SEVEN + 1, people=[4, 1])) == "meeting-people"


def test_a_confirmation_of_minutes_names_the_sentences_seen(world: World) -> None:
    """A sentence that was added to the minutes later is not confirmed, even if it comes before the confirmation in the
    order of the log.
    """
    meeting = call_meeting(world)
    early = tuple(world.council.heads())
    ended = hold_meeting(world, ADA, meeting, ended=SEVEN + HOUR)
    write_note(world, ADA, meeting, "Quiet after ten.")
    attest_minutes(world, BEN, meeting, ended)
    (yes,) = get_meeting(world).attests
    assert getattr(yes.body, "saw", None) == compute_minutes_digest(get_meeting(world).notes)
    world.say(CYD, "meet.note", {"on": meeting, "text": 0}, texts=("Ben pays for the roof.",), deps=early)
    assert getattr(yes.body, "saw", None) != compute_minutes_digest(get_meeting(world).notes)
    attest_minutes(world, BEN, meeting, ended)
    (yes,) = get_meeting(world).attests
    assert (yes.author, getattr(yes.body, "saw", None)) == (
        membership(world, BEN),
        compute_minutes_digest(get_meeting(world).notes),
    )


def test_an_insult_in_the_minutes_can_be_hidden(world: World) -> None:
    meeting = call_meeting(world)
    insult = write_note(world, BEN, meeting, "Cyd is a fool.")
    for who in (ADA, DOV):
        hide = world.say(who, "talk.hide", {"on": insult, "hidden": True, "reason": 0}, (insult,), texts=("Rude",))
        assert get_broken_rule(world, hide) is None
    assert world.council.annotations.folding(insult, membership(world, BEN), world.council.head.members)[1]


def test_a_departed_members_late_operations_are_dropped(world: World) -> None:
    """Cyd writes something about the meeting as if she had not left the council yet."""
    meeting, before = call_meeting(world), tuple(world.council.heads())
    leave(world, CYD)
    basis = tuple(world.council.heads())
    late = world.say(CYD, "meet.note", {"on": meeting, "text": 0}, texts=("Late",), deps=before)
    assert [one.id for one in get_meeting(world).notes] == [late]
    record = world.council.compose(basis)
    assert record is not None
    world.insert(world.teller.seal(world.council, record))
    assert get_meeting(world).notes == ()


def test_a_node_without_meetings_has_the_same_state(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    before = world.council.digest()
    meeting = call_meeting(world)
    wrote = write_note(world, BEN, meeting, "Good.")
    attest_minutes(world, CYD, meeting, hold_meeting(world, ADA, meeting, ended=SEVEN + 1))
    assert world.council.digest() == before
    world.say(CYD, "comment.write", {"on": wrote, "text": 0}, (wrote,), texts=("Very good.",))
    for kind in MEETING_KINDS:
        monkeypatch.delitem(kinds.OPERATION_KINDS, kind)
    older = copy_council(world)
    assert wrote in older
    assert older.meetings.all() == []
    assert older.digest() == world.council.digest()
