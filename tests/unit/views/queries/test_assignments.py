"""Tests of carrying out decisions: who does it, how far they are, and the reminder on the agreed day."""

from datetime import UTC, timedelta, timezone

import pytest

from folkmoot.formats.parsing.dates import day_start, today
from folkmoot.views.messages.motions.assignments import describe_assignment
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.views.schemas.annotations import UndertakingAnswer
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person
from tests.support.nodes.council_on_node import ADA, BEN, CLEO, HOUR, CouncilOnNode
from tests.support.nodes.proposals_on_node import membership, move_adoption, proposal_answer
from tests.unit.views.messages.test_strongly_affected import founded, hall

__all__ = ["founded", "hall"]

pytestmark = pytest.mark.trio

DAY = 24 * HOUR


def write_assignment(hall: CouncilOnNode, who: Person, on: bytes, words: str = "", **body: object) -> bytes:
    texts = (words,) if words else ()
    return hall.world.say(who, "talk.deed", {"on": on, **body, **({"text": 0} if words else {})}, (on,), texts=texts)


def date_in_days(hall: CouncilOnNode, ahead: int) -> str:
    return today(hall.clock[0] + ahead * DAY).isoformat()


def pending_assignments(hall: CouncilOnNode, who: Person) -> list[tuple[str, str | None]]:
    items = list_inbox_items(hall.service, hall.council, membership(hall, who))
    return [(one.kind, one.title) for one in items if one.kind in ("deed", "again")]


async def test_a_repeating_task_is_due_again_on_its_day(hall: CouncilOnNode) -> None:
    bench = hall.world.proposal(ADA, "A bench")
    hall.world.assent(BEN, move_adoption(hall, ADA, bench))
    await hall.settle()
    assert proposal_answer(hall, bench).deed is None
    write_assignment(
        hall, BEN, bench, "With Cleo's saw.", does=True, by=date_in_days(hall, 2), again=date_in_days(hall, 5)
    )
    await hall.settle()
    (decision,) = list_decisions(hall.service, hall.council)
    assert decision.on == format_operation_id(bench)
    assert decision.deed == proposal_answer(hall, bench).deed
    assert decision.deed is not None
    assert ([who.name for who in decision.deed.people], decision.deed.text) == (["Ben"], "With Cleo's saw.")
    assert pending_assignments(hall, BEN) == []
    hall.clock[0] += 2 * DAY
    assert (pending_assignments(hall, BEN), pending_assignments(hall, ADA)) == ([("deed", "A bench")], [])
    write_assignment(hall, BEN, bench, stands="done", again=date_in_days(hall, 3))
    await hall.settle()
    assert pending_assignments(hall, BEN) == []
    hall.clock[0] += 3 * DAY
    hall.world.clock = max(hall.world.clock, hall.clock[0])
    hall.world.say(CLEO, "talk.rule", {"on": bench, "rule": False}, (bench,))
    await hall.settle()
    assert pending_assignments(hall, ADA) == pending_assignments(hall, CLEO) == [("again", "A bench")]
    hall.world.say(ADA, "comment.write", {"on": bench, "text": 0}, (bench,), texts=("It wobbles.",))
    await hall.settle()
    assert (pending_assignments(hall, ADA), pending_assignments(hall, CLEO)) == ([], [("again", "A bench")])
    hall.clock[0] += 14 * DAY
    assert pending_assignments(hall, CLEO) == []


async def test_due_date_uses_the_halls_time_zone(hall: CouncilOnNode) -> None:
    bench = hall.world.proposal(ADA, "A bench")
    hall.world.assent(BEN, move_adoption(hall, ADA, bench))
    await hall.settle()
    write_assignment(hall, BEN, bench, does=True, by="2031-03-02")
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


async def test_a_vote_and_the_text_that_it_adopts_are_one_decision(hall: CouncilOnNode) -> None:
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
    write_assignment(hall, CLEO, vote, does=True)
    write_assignment(hall, BEN, plain, by=date_in_days(hall, 0))
    write_assignment(hall, BEN, plain, does=True)
    await hall.settle()
    assert proposal_answer(hall, bench).deed == hall.shown(vote).deed
    assert hall.shown(vote).deed is not None
    assert pending_assignments(hall, BEN) == [("deed", "Heat the hall?")]
    assert {one.id: one.deed is not None for one in list_decisions(hall.service, hall.council)} == {
        format_operation_id(vote): True,
        format_operation_id(plain): True,
    }


async def test_the_state_of_an_assignment_is_one_sentence() -> None:
    reader = Reader(day_start("2027-02-01"))

    def describe(*names: str, **changes: str) -> str:
        from tests.unit.views.messages.test_status import make_person

        empty = dict.fromkeys(("by", "again", "stands", "text", "teller", "word"))
        return describe_assignment(
            UndertakingAnswer(people=[make_person(name) for name in names], **{**empty, **changes}), reader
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
