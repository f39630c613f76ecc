"""Tests of carrying out decisions: who does it, how far they are, and the reminder on the agreed day."""

from datetime import UTC, timedelta, timezone

import pytest

from node.api.messages.assignments import describe_assignment
from node.api.messages.reader_context import Reader
from node.api.queries.decisions import list_decisions
from node.api.schemas.annotations import UndertakingAnswer
from node.parsing.dates import day_start, today
from node.pending.inbox import list_inbox_items
from protocol.ids import format_operation_id
from tests.small_councils import Person
from tests.unit.api.messages.test_strongly_affected import founded, hall
from tests.unit.api.queries.test_ballots import ADA, BEN, CLEO, HOUR, Stage
from tests.unit.api.queries.test_proposals import adopt, membership, shown

__all__ = ["founded", "hall"]

pytestmark = pytest.mark.trio

DAY = 24 * HOUR


def say(hall: Stage, who: Person, on: bytes, words: str = "", **body: object) -> bytes:
    texts = (words,) if words else ()
    return hall.world.say(who, "talk.deed", {"on": on, **body, **({"text": 0} if words else {})}, (on,), texts=texts)


def day(hall: Stage, ahead: int) -> str:
    return today(hall.clock[0] + ahead * DAY).isoformat()


def waits(hall: Stage, who: Person) -> list[tuple[str, str | None]]:
    items = list_inbox_items(hall.service, hall.council, membership(hall, who))
    return [(one.kind, one.title) for one in items if one.kind in ("deed", "again")]


async def test_a_repeating_task_is_due_again_on_its_day(hall: Stage) -> None:
    bench = hall.world.proposal(ADA, "A bench")
    hall.world.assent(BEN, adopt(hall, ADA, bench))
    await hall.settle()
    assert shown(hall, bench).deed is None
    say(hall, BEN, bench, "With Cleo's saw.", does=True, by=day(hall, 2), again=day(hall, 5))
    await hall.settle()
    (decision,) = list_decisions(hall.service, hall.council)
    assert decision.on == format_operation_id(bench)
    assert decision.deed == shown(hall, bench).deed
    assert decision.deed is not None
    assert ([who.name for who in decision.deed.people], decision.deed.text) == (["Ben"], "With Cleo's saw.")
    assert waits(hall, BEN) == []
    hall.clock[0] += 2 * DAY
    assert (waits(hall, BEN), waits(hall, ADA)) == ([("deed", "A bench")], [])
    say(hall, BEN, bench, stands="done", again=day(hall, 3))
    await hall.settle()
    assert waits(hall, BEN) == []
    hall.clock[0] += 3 * DAY
    hall.world.clock = max(hall.world.clock, hall.clock[0])
    hall.world.say(CLEO, "talk.rule", {"on": bench, "rule": False}, (bench,))
    await hall.settle()
    assert waits(hall, ADA) == waits(hall, CLEO) == [("again", "A bench")]
    hall.world.say(ADA, "comment.write", {"on": bench, "text": 0}, (bench,), texts=("It wobbles.",))
    await hall.settle()
    assert (waits(hall, ADA), waits(hall, CLEO)) == ([], [("again", "A bench")])
    hall.clock[0] += 14 * DAY
    assert waits(hall, CLEO) == []


async def test_due_date_uses_the_halls_time_zone(hall: Stage) -> None:
    bench = hall.world.proposal(ADA, "A bench")
    hall.world.assent(BEN, adopt(hall, ADA, bench))
    await hall.settle()
    say(hall, BEN, bench, does=True, by="2031-03-02")
    await hall.settle()
    hall.clock[0] = day_start("2031-03-02", UTC) - HOUR

    def due(hours: int) -> list[str]:
        items = list_inbox_items(
            hall.service, hall.council, membership(hall, BEN), zone=timezone(timedelta(hours=hours))
        )
        return [one.kind for one in items if one.kind == "deed"]

    assert (due(0), due(1), due(14)) == ([], ["deed"], ["deed"])
    hall.clock[0] += 2 * HOUR
    assert (due(0), due(-2)) == (["deed"], [])


async def test_a_vote_and_the_text_that_it_adopts_are_one_decision(hall: Stage) -> None:
    bench = hall.world.proposal(ADA, "A bench")
    await hall.settle()
    vote = await hall.open(effect={"kind": "adopt", "proposal": bench, "version": bench}, pins=[bench])
    plain = await hall.open()
    for ballot in (vote, plain):
        for who in (ADA, BEN, CLEO):
            hall.cast(who, ballot, "yes")
    await hall.settle()
    await hall.end(vote)
    await hall.end(plain)
    say(hall, CLEO, vote, does=True)
    say(hall, BEN, plain, by=day(hall, 0))
    say(hall, BEN, plain, does=True)
    await hall.settle()
    assert shown(hall, bench).deed == hall.shown(vote).deed
    assert hall.shown(vote).deed is not None
    assert waits(hall, BEN) == [("deed", "Heat the hall?")]
    assert {one.id: one.deed is not None for one in list_decisions(hall.service, hall.council)} == {
        format_operation_id(vote): True,
        format_operation_id(plain): True,
    }


async def test_the_state_of_an_assignment_is_one_sentence() -> None:
    reader = Reader(day_start("2027-02-01"))

    def describe(*names: str, **changes: str) -> str:
        from tests.unit.api.messages.test_status import person

        empty = dict.fromkeys(("by", "again", "stands", "text", "teller", "word"))
        return describe_assignment(
            UndertakingAnswer(people=[person(name) for name in names], **{**empty, **changes}), reader
        )

    assert describe_assignment(None, reader) == "No one has taken this on yet."
    assert describe("Tom", by="2027-03-01") == "Tom will do this by 1 March."
    assert describe("Tom", "Ana", stands="stuck") == "Tom and Ana are doing this. It is stuck."
    assert (
        describe("Tom", by="2027-03-01", stands="done", again="2028-03-01")
        == "Done by Tom. We will look at this again on 1 March 2028."
    )
    assert describe(by="2027-03-01") == "This is due by 1 March, and no one has taken it on yet."
    assert describe(by="2027-03-01", stands="done") == "It is done."
