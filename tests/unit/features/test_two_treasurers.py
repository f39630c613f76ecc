"""Tests of two treasurers who import statements while their computers are apart, and then remove the duplicates."""

from collections.abc import Sequence
from random import Random

import pytest

from folkmoot.features.year.queries import build_closing
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership
from tests.pages.halls import admit_member
from tests.support.accounts.bank_files import Line, write_statement
from tests.support.accounts.desks import ADA, NOVAK, POWER, WATER, Desk, bring, places
from tests.support.councils.account_entries import account_balances
from tests.support.councils.small_councils import Person, World
from tests.support.harness.repetitions import repetitions

SEEDS = repetitions(range(40), quick=2, long=0)
BEN = Person("Ben")
FEES = [Line("2025-02-03", 2000, f"Member {letter}", "fee", "ours:fees") for letter in "abcdefghijkl"]


def build_council() -> World:
    world = World(named=True)
    admit_member(world, BEN, [ADA])
    office = sorted(membership(world, who) for who in (ADA, BEN))
    world.assent(BEN, world.move(ADA, {"kind": "office", "office": "treasurer", "members": office}))
    world.epoch()
    return world


def import_apart(kinds: tuple[str, str], lines: Sequence[Line], before: int) -> int:
    """Return what is at the bank after both have imported, their computers have met, and the duplicates are gone."""
    ada = Desk(build_council(), ADA)
    ben = Desk(build_council(), BEN)
    shared = len(ben.world.said)
    for desk, kind in zip((ada, ben), kinds, strict=True):
        desk.write(write_statement(kind, lines, before), *(f"--is={line.who}={line.account}" for line in lines))
    for envelope in ben.world.said[shared:]:
        ada.world.insert(envelope)
    for entry in build_closing(ada.service, ada.world.council).twice:
        ada.undo(entry)
    assert build_closing(ada.service, ada.world.council).twice == []
    return -account_balances(ada.world, unit="EUR")["place bank"]


def record_apart(*files: Sequence[Line]) -> dict[str, int]:
    """Return the balances after two treasurers have recorded these lines, and the duplicates are gone.

    No two lines have the same mark, as with files in different formats. A line without a payer gets no text.
    """
    ada = Desk(build_council(), ADA)
    ben = Desk(build_council(), BEN)
    shared = len(ben.world.said)
    for desk, lines in zip((ada, ben), files, strict=True):
        for line in lines:
            kind, _, name = line.account.partition(":")
            sides = [(kind, name.encode(), line.amount), ("place", b"bank", -line.amount)]
            mark = f"{desk.who.name} {len(desk.world.said)}".encode().ljust(32)
            desk.sign("book.entry", day=line.day, unit="EUR", lines=sides, mark=mark, text=line.who or None)
    for envelope in ben.world.said[shared:]:
        ada.world.insert(envelope)
    while duplicates := build_closing(ada.service, ada.world.council).twice:
        ada.undo(duplicates[-1])
    return account_balances(ada.world, unit="EUR")


SECRET = NOVAK._replace(who="")
OTHER_SECRET = SECRET._replace(account="home:flat 02")


@pytest.mark.parametrize(
    ("first", "second", "count"),
    [
        ([SECRET], [SECRET], 1),
        ([SECRET], [NOVAK], 1),
        ([SECRET._replace(who="\n")], [NOVAK], 1),
        ([SECRET, SECRET], [SECRET], 2),
        ([SECRET, POWER], [SECRET, POWER], 1),
        ([WATER, SECRET, POWER], [SECRET], 1),
        ([SECRET], [OTHER_SECRET], 2),
        ([WATER, SECRET], [SECRET, POWER], 2),
        ([NOVAK, NOVAK._replace(who="Ida Berg")], [SECRET, NOVAK], 2),
    ],
    ids=["both", "one", "empty", "two", "first day", "whole day", "two households", "divided day", "names first"],
)
def test_lines_without_a_payer_count_as_often_as_they_were_paid(
    first: list[Line], second: list[Line], count: int
) -> None:
    others = {line for line in (*first, *second) if line.day != SECRET.day}
    expected = count * SECRET.amount + sum(line.amount for line in others)
    assert record_apart(first, second)["place bank"] == -expected


@pytest.mark.parametrize("seed", SEEDS)
def test_two_files_without_payers_give_the_payments_of_both(seed: int) -> None:
    random = Random(seed)
    days = sorted(random.choices(range(11, 17), k=14))
    lines = [random.choice([SECRET, OTHER_SECRET])._replace(day=f"2025-05-{day}") for day in days]
    expected = record_apart(lines, [])
    cut = random.randrange(1, len(lines))
    assert record_apart(lines[:cut], lines[cut:]) == expected
    overlap = next(index for index, day in enumerate(days) if day >= 13)
    assert record_apart([line for line in lines if line.day <= "2025-05-15"], lines[overlap:]) == expected


def test_removing_duplicates_keeps_every_payment() -> None:
    assert import_apart(("camt", "mt940"), FEES, 0) == 24000
    assert import_apart(("camt", "camt"), FEES, 0) == 24000


def test_removing_duplicates_leaves_one_opening_balance() -> None:
    assert import_apart(("camt", "camt"), FEES[:1], 300000) == 302000


def test_a_duplicate_is_found_after_one_treasurer_recorded_the_payment_anew() -> None:
    ada = Desk(build_council(), ADA)
    ben = Desk(build_council(), BEN)
    shared = len(ben.world.said)
    bring(ada, "camt", [WATER])
    ada.undo(format_operation_id(ada.world.said[-1].operation.id))
    bring(ada, "camt", [WATER])
    bring(ben, "mt940", [WATER])
    for envelope in ben.world.said[shared:]:
        ada.world.insert(envelope)
    for entry in build_closing(ada.service, ada.world.council).twice:
        ada.undo(entry)
    assert places(ada) == {"bank": -3100}


def test_two_treasurers_whose_files_begin_on_different_days_keep_one_opening_balance() -> None:
    ada = Desk(build_council(), ADA)
    ben = Desk(build_council(), BEN)
    shared = len(ben.world.said)
    bring(ada, "camt", [WATER, NOVAK, POWER], 303100)
    bring(ben, "camt", [NOVAK, POWER], 300000)
    for envelope in ben.world.said[shared:]:
        ada.world.insert(envelope)
    for entry in build_closing(ada.service, ada.world.council).twice:
        ada.undo(entry)
    assert places(ada) == {"bank": 300600}


@pytest.mark.parametrize(
    ("kind", "lines", "before", "place", "total"),
    [
        ("mt940", FEES[:5], 0, "bank", 20900),
        ("camt", [WATER], 24000, "bank", 20900),
        ("camt", [*FEES, WATER], 0, "current", 20900),
        ("camt", [WATER, POWER], 10000, "savings", 23400),
    ],
)
def test_different_files_lose_only_what_they_share(
    kind: str, lines: list[Line], before: int, place: str, total: int
) -> None:
    ada = Desk(build_council(), ADA)
    ben = Desk(build_council(), BEN)
    shared = len(ben.world.said)
    bring(ada, "camt", [*FEES, WATER])
    bring(ben, kind, lines, before, place=place)
    for envelope in ben.world.said[shared:]:
        ada.world.insert(envelope)
    while duplicates := build_closing(ada.service, ada.world.council).twice:
        ada.undo(duplicates[-1])
    assert sum(places(ada).values()) == total


def test_two_quiet_accounts_with_the_same_monthly_fee_have_no_duplicates() -> None:
    ada = Desk(build_council(), ADA)
    ben = Desk(build_council(), BEN)
    shared = len(ben.world.said)
    fees = [Line(f"2025-0{month}-26", -590, "Valley Bank", "account fee") for month in (1, 2, 3)]
    bring(ada, "camt", [*fees, WATER], 100000)
    bring(ben, "camt", fees, 700000, place="savings")
    for envelope in ben.world.said[shared:]:
        ada.world.insert(envelope)
    assert build_closing(ada.service, ada.world.council).twice == []
