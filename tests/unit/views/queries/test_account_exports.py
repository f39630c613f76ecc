"""Tests of exporting a council's accounts to a file: which entries it contains, with names and descriptions."""

from typing import Any

import pytest

from folkmoot.errors import Refused
from folkmoot.features.accounts.account_exports_queries import export_accounts
from folkmoot.features.accounts.schemas import SumAnswer
from folkmoot.features.year.queries import get_period_sums
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, COUNCIL_ACCOUNT, MEMBER_ACCOUNT
from tests.support.councils.small_councils import Person
from tests.support.nodes.council_on_node import ADA, BEN, CLEO, CouncilOnNode
from tests.support.nodes.proposals_on_node import membership
from tests.unit.views.messages.test_strongly_affected import founded, hall

__all__ = ["founded", "hall"]

pytestmark = pytest.mark.trio


def record_help(
    hall: CouncilOnNode, who: Person, whom: Person | None, minutes: int, description: str, by: Person | None = None
) -> bytes:
    """Write an accounting entry that `who` helped `whom`, and return its id.

    whom: the person, or None for the whole council.
    by: the author of the entry, if it is not `who`.
    """
    debit: list[Any] = (
        [COMMON_ACCOUNT, b"", -minutes] if whom is None else [MEMBER_ACCOUNT, membership(hall, whom), -minutes]
    )
    lines = sorted([[MEMBER_ACCOUNT, membership(hall, who), minutes], debit])
    return hall.world.say(
        by or who, "book.entry", {"day": "2027-03-01", "unit": "min", "lines": lines, "text": 0}, texts=(description,)
    )


async def read_export(hall: CouncilOnNode, file: str) -> str:
    data, _ = await export_accounts(hall.service, hall.council, PeopleNames(hall.service, hall.council), file)
    return data.decode("utf-8-sig")


async def test_exports_contain_confirmed_entries_with_names_and_notes(hall: CouncilOnNode) -> None:
    record_help(hall, BEN, ADA, 90, "=shelves", by=ADA)
    record_help(hall, CLEO, BEN, 45, "nobody said yes to this")
    snow = record_help(hall, BEN, None, 60, "snow")
    hall.world.say(CLEO, "book.sign", {"entries": [snow]}, (snow,))
    await hall.settle()
    rows = [line.split(",")[1:8] for line in (await read_export(hall, "hours.csv")).splitlines()[1:]]
    assert sorted(rows) == [
        ["'=shelves", "", "Ada", "member", "-90", "-1.50", "Ada"],
        ["'=shelves", "", "Ben", "member", "90", "1.50", "Ada"],
        ["snow", "", "Ben", "member", "60", "1.00", "Ben"],
        ["snow", "", "all of us", "all of us", "-60", "-1.00", "Ben"],
    ]
    assert "  Equity:Hours:Ben  -90 MIN\n" in await read_export(hall, "hours.journal")
    assert len((await read_export(hall, "money.csv")).splitlines()) == 1


async def test_hours_for_another_council_are_shown_too(hall: CouncilOnNode) -> None:
    lines = [[MEMBER_ACCOUNT, membership(hall, BEN), 60], [COUNCIL_ACCOUNT, bytes(32), -60]]
    entry = hall.world.say(BEN, "book.entry", {"day": "2027-03-01", "unit": "min", "lines": lines})
    hall.world.say(CLEO, "book.sign", {"entries": [entry]}, (entry,))
    await hall.settle()
    rows = [line.split(",")[4:7] for line in (await read_export(hall, "hours.csv")).splitlines()[1:]]
    assert rows == [["member", "60", "1.00"], ["another council", "-60", "-1.00"]]


async def test_unknown_export_is_refused(hall: CouncilOnNode) -> None:
    for wrong in ("hours.pdf", "people.csv", "hours.CSV"):
        with pytest.raises(Refused):
            await read_export(hall, wrong)


async def test_export_includes_bill_descriptions_and_money_in_transit(hall: CouncilOnNode) -> None:
    def member(who: Person, amount: int) -> list[Any]:
        return [MEMBER_ACCOUNT, membership(hall, who), amount]

    def write(who: Person, kind: str, deps: tuple[bytes, ...] = (), texts: tuple[str, ...] = (), **body: Any) -> bytes:
        return hall.world.say(who, kind, {"day": "2027-03-01", "unit": "EUR", **body}, deps, texts=texts)

    bill = write(BEN, "book.bill", paid=3000, by=membership(hall, BEN), text=0, texts=("supper",))
    part = write(BEN, "book.entry", (bill,), lines=sorted([member(BEN, 1000), member(CLEO, -1000)]), on=bill)
    hall.world.say(CLEO, "book.sign", {"entries": [part]}, (part,))
    write(ADA, "book.entry", lines=sorted([["place", b"Bank", 700], member(CLEO, -700)]))
    await hall.settle()
    rows = [line.split(",")[1:7] for line in (await read_export(hall, "money.csv")).splitlines()[1:]]
    assert sorted(rows) == [
        ["", "", "bank", "cash or bank", "7.00", "EUR"],
        ["", "", "on its way", "on its way", "-7.00", "EUR"],
        ["supper", "", "Ben", "member", "10.00", "EUR"],
        ["supper", "", "Cleo", "member", "-10.00", "EUR"],
    ]
    sums = get_period_sums(hall.service, hall.council, PeopleNames(hall.service, hall.council), None, None)
    assert (sums.start, sums.end, sums.way, sums.went) == (0, -700, -700, [SumAnswer(name="", amount=700)])
    assert (sums.owed, sums.owing) == (0, 0), "what members owe each other is theirs"
