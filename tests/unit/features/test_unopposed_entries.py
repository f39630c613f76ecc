"""Tests of the pages under version 5 of the council's rules: they ask no one to confirm what they received.

An accounting entry counts if no one objects.
"""

from collections.abc import AsyncIterator
from pathlib import Path

import pytest

from folkmoot.features.hours.queries import build_hours
from folkmoot.features.money.queries import build_money
from folkmoot.features.money.schemas import MoneyAnswer, PartAnswer
from folkmoot.features.till.queries import build_common_fund
from folkmoot.features.year.messages import format_report
from folkmoot.features.year.queries import get_period_sums
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.pending.registry import get_member_actions
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership
from tests.pages.halls import admit_member
from tests.support.councils.account_entries import confirm_entries, record_bill, write_entry
from tests.support.councils.former_tellers import copy_world
from tests.support.councils.restored_accounts import bring_back, record
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = pytest.mark.trio

ADA, BEN, CYD = PEOPLE = [Person(name) for name in ("Ada", "Ben", "Cyd")]
DAY = 86_400_000


@pytest.fixture
async def house(tmp_path: Path) -> AsyncIterator[PageClient]:
    world = World(named=True, charter=small_charter(rules=["folkmoot/5"]))
    for number, who in enumerate(PEOPLE[1:], start=1):
        admit_member(world, who, PEOPLE[:number])
    async with open_pages(tmp_path / "hall", world) as hall:
        yield hall


async def pass_days(house: PageClient, days: int, *entries: bytes) -> int:
    """Let days pass, on each of which the council's teller states that it has these accounting entries.

    Return the time of its first statement, in ms.
    """
    world, start = house.world, house.world.clock
    for day in range(days + 1):
        world.clock += DAY if day else 0
        body = {"entries": sorted(entries), "at": world.clock}
        world.insert(world.draft(world.teller.seed, "teller.entries", body, entries))
    await house.hears()
    return start


def split_supper(house: PageClient) -> tuple[bytes, bytes]:
    """Let Ada pay 30 euros for all three, and return the ids of the entries with the shares of Ben and Cyd."""
    supper = record_bill(house.world, ADA, 3000)
    first, second = (
        write_entry(house.world, ADA, (ADA, 1000), (who, -1000), unit="EUR", needs=(supper,), on=supper)
        for who in (BEN, CYD)
    )
    return first, second


async def load_money(house: PageClient, who: Person) -> MoneyAnswer:
    await house.hears()
    service = house.node.service
    council = service.get_council(house.world.council.id)
    return build_money(service, council, PeopleNames(service, council), membership(house.world, who))


def find_share(answer: MoneyAnswer, who: Person) -> PartAnswer:
    return next(one for paid in answer.bills for one in paid.parts if one.had.name == who.name)


def list_inbox_texts(house: PageClient, who: Person, seen: int = 0) -> list[str]:
    service, council = house.node.service, house.node.service.get_council(house.world.council.id)
    return [one.says for one in list_inbox_items(service, council, membership(house.world, who), seen)]


async def test_no_one_is_asked_to_confirm_a_share_and_it_counts_after_three_days(house: PageClient) -> None:
    entries = split_supper(house)
    assert "in three days, unless you object" in await load_page(house, BEN)
    start = await pass_days(house, 0, *entries)
    assert find_share(await load_money(house, BEN), BEN).silence.until == start + 3 * DAY
    page = await load_page(house, BEN)
    assert "You can object until" in page
    assert 'class="lamp"' not in page
    assert "Others will owe you €20.00 once it counts." in await load_page(house, ADA)
    assert "It counts if no one objects until" in await load_page(house, ADA)
    news = "%(name)s recorded your share of a cost. You can object %(words)s."
    assert news in list_inbox_texts(house, BEN)
    assert news not in list_inbox_texts(house, BEN, seen=house.world.clock), "Now says it once"
    await pass_days(house, 2, *entries)
    confirm_entries(house.world, CYD, entries[1])
    await pass_days(house, 1, *entries)
    answer = await load_money(house, ADA)
    assert [find_share(answer, who).state for who in (BEN, CYD)] == ["counts", "counts"]
    assert [find_share(answer, who).silence is None for who in (BEN, CYD)] == [False, True]
    assert [(one.who.name, one.amount) for one in answer.owed] == [("Ben", 1000), ("Cyd", 1000)]
    assert "No one objected, but Ben did not confirm it." in await load_page(house, ADA)


async def load_page(house: PageClient, who: Person, path: str = "/money") -> str:
    await house.hears()
    return await house.page(who, path)


async def test_objection_stops_the_entry_and_notifies_its_author(house: PageClient) -> None:
    entries = split_supper(house)
    await pass_days(house, 1, *entries)
    council = house.node.service.get_council(house.world.council.id)
    able = get_member_actions(
        house.node.service, council, format_operation_id(entries[0]), membership(house.world, BEN)
    )
    assert able.allowed == {"book.sign"}
    confirm_entries(house.world, BEN, entries[0], no=True)
    await pass_days(house, 4, *entries)
    answer = await load_money(house, ADA)
    assert [find_share(answer, who).state for who in (BEN, CYD)] == ["no", "counts"]
    assert "%(name)s says that what you recorded is wrong. Talk to them, or undo it." in list_inbox_texts(house, ADA)


async def test_unopposed_entry_can_still_be_reversed(house: PageClient) -> None:
    """Ben reverses an entry that counted without objection. The giver can then object to the reversal."""
    entries = split_supper(house)
    await pass_days(house, 3, *entries)
    page = await load_page(house, BEN)
    assert f'data-act="putRight" data-entries="{format_operation_id(entries[0])}"' in page
    back = write_entry(house.world, BEN, (BEN, 1000), (ADA, -1000), unit="EUR", needs=(entries[0],), on=entries[0])
    assert "Ben says this was wrong after all" in await load_page(house, ADA)
    await pass_days(house, 3, back)
    assert [one.who.name for one in (await load_money(house, ADA)).owed] == ["Cyd"]


async def test_objection_period_starts_when_an_absent_member_returns(house: PageClient) -> None:
    house.world.say(BEN, "member.absent", {})
    house.world.epoch()
    helped = write_entry(house.world, ADA, (ADA, 60), (BEN, -60))
    await pass_days(house, 5, helped)
    assert "It counts three days after Ben is back, unless someone objects." in await load_page(house, ADA, "/hours")
    assert "It counts three days after you are back, unless you object." in await load_page(house, BEN, "/hours")
    house.world.say(BEN, "member.return", {})
    house.world.epoch()
    await pass_days(house, 3, helped)
    assert "No one objected, but Ben did not confirm it." in await load_page(house, ADA, "/hours")


async def test_money_from_the_common_fund_needs_no_answer(house: PageClient) -> None:
    paid = write_entry(house.world, ADA, (("place", "till"), 500), (BEN, -500), unit="EUR")
    await pass_days(house, 0, paid)
    assert "You can object until" in await load_page(house, BEN, "/till")
    assert any("something in the common fund that concerns you" in one for one in list_inbox_texts(house, BEN))
    await pass_days(house, 3, paid)
    assert "No one objected, but Ben did not confirm it." in await load_page(house, ADA, "/till")
    service = house.node.service
    council = service.get_council(house.world.council.id)
    year = get_period_sums(service, council, PeopleNames(service, council), "EUR", None)
    assert "1 entry counts because no one objected, without a confirmation." in format_report(year, Language())


async def test_new_entries_hide_none_that_is_about_to_count(house: PageClient) -> None:
    def write_debts(amount: int) -> dict[str, bytes]:
        lines = (ADA, amount), (BEN, -amount)
        return {
            "/hours": write_entry(house.world, ADA, *lines),
            "/money": write_entry(house.world, ADA, *lines, unit="EUR"),
            "/till": write_entry(house.world, ADA, (ADA, amount), (CYD, 1), (BEN, -amount - 1), unit="EUR"),
        }

    urgent = write_debts(600)
    await pass_days(house, 2, *urgent.values())
    for amount in range(1, 21):
        await pass_days(house, 0, *write_debts(amount).values())
    service = house.node.service
    council = service.get_council(house.world.council.id)
    for page, build in (("/hours", build_hours), ("/money", build_money), ("/till", build_common_fund)):
        answer = build(service, council, PeopleNames(service, council), membership(house.world, BEN))
        assert (answer.waiting, len(answer.asked)) == (21, 20)
        assert answer.asked[-1].entry == format_operation_id(urgent[page])


async def test_a_repeat_is_asked_about_and_does_not_promise_to_count(house: PageClient) -> None:
    world = house.world
    record(world, BEN, (ADA, 2000), (BEN, -2000), text="Lent")
    await house.hears()
    lines = [["member", membership(world, who).hex(), amount] for who, amount in ((ADA, 2000), (BEN, -2000))]
    typed = {"day": "2027-03-02", "unit": "EUR", "lines": lines}
    _, question = await house.press(ADA, "/recorded", [typed])
    assert question["words"].startswith("Ben already recorded the same")
    assert question["words"].endswith("(Lent) Did it happen a second time?")
    for change in ({"day": "2027-03-05"}, {"day": "2027-02-30"}, {"lines": [["ours", "ff", 1]]}):
        assert await house.press(ADA, "/recorded", [typed | change]) == (200, {})
    record(world, ADA, (ADA, 2000), (BEN, -2000))
    await house.hears()
    assert "you were given money. Is this correct?" in await house.page(BEN, "")
    assert "This is here twice." in await house.page(BEN, "/money")
    for who in (ADA, BEN):
        page = await house.page(who, "/money")
        assert not any(words in page for words in ("in three days", "can object", "no one objects"))


async def test_an_author_is_asked_to_undo_a_withdrawn_entry_that_was_confirmed_while_apart(house: PageClient) -> None:
    world = house.world
    entries = [record(world, ADA, (ADA, amount), (BEN, -amount)) for amount in (700, 800)]
    apart = copy_world(world)
    confirm_entries(world, ADA, *entries, no=True)
    confirm_entries(apart, BEN, *entries)
    world.clock += 40 * DAY
    bring_back(world, apart)
    await house.hears()
    assert "you withdrew counts anyway" in await house.page(ADA, "")
    assert "withdrew" not in await house.page(BEN, "")
    assert (await house.page(ADA, "/money")).count("You withdrew this, but it counts") == 2
    record(world, ADA, (ADA, -700), (BEN, 700), on=entries[0])
    await house.hears()
    assert (await house.page(ADA, "/money")).count("You withdrew this, but it counts") == 1
    confirm_entries(world, ADA, entries[1])
    await house.hears()
    assert "withdrew" not in await house.page(ADA, "") + await house.page(ADA, "/money")
