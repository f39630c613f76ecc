"""Tests of a payment that two offline treasurers both recorded: the report lists the duplicate, which can be undone."""

from hashlib import sha256
from pathlib import Path

import pytest

from folkmoot.features.accounts.schemas import YearAnswer
from folkmoot.features.year.duplicates_queries import list_duplicates
from folkmoot.features.year.queries import build_reversal, get_period_sums
from folkmoot.views.messages.people import PeopleNames
from tests.attacks.councils import membership
from tests.life.commune import MemoryService
from tests.pages.halls import admit_member
from tests.support.councils.account_entries import write_entry
from tests.support.councils.former_tellers import copy_world
from tests.support.councils.restored_accounts import attach_closing, bring_back, record
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import PageClient, open_pages

ADA, BEN = Person("Ada"), Person("Ben")
BANK, SEVEN, EIGHT, OURS = ("place", "bank"), ("home", "flat 07"), ("home", "flat 08"), ("ours", "")


async def load_year_sums(house: PageClient) -> YearAnswer:
    await house.hears()
    council = house.node.service.get_council(house.world.council.id)
    return get_period_sums(house.node.service, council, PeopleNames(house.node.service, council), "EUR", None)


def reverse_entry(world: World, who: Person, entry: bytes) -> bytes:
    reversal = build_reversal(world.council, entry)
    lines = [[kind, bytes.fromhex(name), amount] for kind, name, amount in reversal.lines]
    return world.say(
        who, "book.entry", {"day": "2027-03-02", "unit": reversal.unit, "lines": lines, "on": entry}, (entry,)
    )


def import_line(world: World, who: Person, heads: tuple, text: str | None, household: bytes = b"flat 07") -> bytes:
    """Record a payment of 9 euros with a mark that no other has."""
    lines = [["home", household, 900], ["place", b"bank", -900]]
    body = {"day": "2027-03-01", "unit": "EUR", "lines": lines, "mark": sha256(f"{who.name} {text}".encode()).digest()}
    if text is None:
        return world.say(who, "book.entry", body, deps=heads)
    return world.say(who, "book.entry", {**body, "text": 0}, texts=(text,), deps=heads)


def seat_two_treasurers() -> World:
    world = World(named=True)
    admit_member(world, BEN, [ADA])
    office = [membership(world, who) for who in (ADA, BEN)]
    motion = world.move(ADA, {"kind": "office", "office": "treasurer", "members": sorted(office)})
    world.assent(BEN, motion)
    world.epoch()
    return world


@pytest.mark.parametrize("household", [b"flat 07", b"flat 08"])
@pytest.mark.parametrize(
    ("text", "is_duplicate"),
    [("MARIA NOVAK\nSEPA", True), ("Transfer from Maria Novak\n", True), ("Otto Novak\nfee", False)],
)
def test_the_payer_makes_a_duplicate_and_not_the_category(
    text: str | None, household: bytes, is_duplicate: bool
) -> None:
    world = seat_two_treasurers()
    heads = tuple(world.council.dag.heads())
    import_line(world, ADA, heads, "Maria Novak\nfee")
    import_line(world, BEN, heads, text, household)
    service = MemoryService(world)
    assert list_duplicates(world.council) == [], "the texts have not arrived"
    duplicates = list_duplicates(world.council, service)
    assert len(duplicates) == is_duplicate
    for entry in duplicates:
        reverse_entry(world, ADA, entry.id)
    assert list_duplicates(world.council, service) == []


@pytest.mark.trio
async def test_duplicates_of_two_treasurers_are_named_and_undone_with_one_press(tmp_path: Path) -> None:
    world = seat_two_treasurers()
    shared_heads = tuple(world.council.dag.heads())
    for who in (ADA, BEN):
        write_entry(world, who, (BANK, -5000), (SEVEN, 5000), unit="EUR", mark=b"m" * 32, deps=shared_heads)
        write_entry(world, who, (SEVEN, -5000), (OURS, 5000), unit="EUR", heading="contributions", deps=shared_heads)
        # One imports the bank's CSV file and the other its statement, which spells the payer differently.
        import_line(world, who, shared_heads, "Novak\nfee" if who == ADA else "M. NOVAK\nSEPA fee")
    write_entry(world, ADA, (BANK, -5000), (EIGHT, 5000), unit="EUR", mark=b"n" * 32)
    write_entry(
        world, BEN, (BANK, -5000), (EIGHT, 5000), unit="EUR", mark=b"p" * 32
    )  # Ben has seen hers: a second payment
    async with open_pages(tmp_path / "hall", world) as house:
        totals = await load_year_sums(house)
        assert (totals.twice, totals.end) == (3, 21800)
        assert "They are counted twice" in await house.page(ADA, "/year")
        assert "They are counted twice." in await house.page(BEN)
        for one in list_duplicates(world.council, MemoryService(world)):
            reverse_entry(world, ADA, one.id)
        assert (await load_year_sums(house)).end == 15900
        page = await house.page(ADA, "/year")
        assert "double" not in page
        assert "counted twice" not in page
        wrong = write_entry(world, ADA, (BANK, -700), (EIGHT, 700), unit="EUR", mark=b"o" * 32)
        _, again = [reverse_entry(world, who, wrong) for who in (ADA, BEN)]
        assert (await load_year_sums(house)).twice == 1
        reverse_entry(world, ADA, list_duplicates(world.council)[0].id)
        assert ((await load_year_sums(house)).end, again in {one.id for one in list_duplicates(world.council)}) == (
            15900,
            False,
        )


def test_a_surplus_reversal_and_its_undoing_are_neither_income_nor_spending() -> None:
    world = seat_two_treasurers()
    record(world, ADA, (OURS, 900_00), (BANK, -900_00), heading="gifts")
    mistake = record(world, ADA, (OURS, -500_00), (BANK, 500_00), heading="roof")
    apart = copy_world(world)
    reverse_entry(world, ADA, mistake)
    reverse_entry(apart, BEN, mistake)
    bring_back(world, apart)
    (surplus,) = list_duplicates(world.council)
    reverse_entry(world, ADA, surplus.id)
    service = MemoryService(world)
    sums = get_period_sums(service, world.council, PeopleNames(service, world.council), "EUR", None)
    assert [(one.name, one.amount) for one in sums.came] == [("gifts", 900_00)]
    assert (sums.start, sums.went, sums.end, sums.twice) == (0, [], 900_00, 0)


def test_the_next_report_warns_of_a_surplus_reversal_that_a_closed_period_has() -> None:
    world = seat_two_treasurers()
    mistake = record(world, ADA, (OURS, -500_00), (BANK, 500_00))
    apart = copy_world(world)
    reverse_entry(apart, BEN, mistake)
    version = world.proposal(ADA)
    reverse_entry(world, ADA, mistake)
    attach_closing(world, ADA, version)
    world.assent(BEN, world.move(ADA, {"kind": "adopt", "proposal": version, "version": version}, (version,)))
    world.epoch()
    assert world.council.book.periods()
    bring_back(world, apart)
    service = MemoryService(world)
    sums = get_period_sums(service, world.council, PeopleNames(service, world.council), "EUR", None)
    assert (sums.end, sums.twice) == (500_00, 1)
