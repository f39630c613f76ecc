"""Tests of the pages for shared bills: each member's share, exact debts, and the payments that settle them."""

from collections.abc import AsyncIterator
from pathlib import Path

import pytest

from folkmoot.features.accounts.bill_splitting import split_bill
from folkmoot.features.money import messages
from folkmoot.features.money.debts_queries import list_settlement_payments
from folkmoot.features.money.queries import build_money
from folkmoot.features.money.schemas import MoneyAnswer
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.attacks.councils import membership, remove
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import PageClient, open_pages, plain_page_text

pytestmark = pytest.mark.trio

ADA, BEN, CYD, DOV = (Person(name) for name in ("Ada", "Ben", "Cyd", "Dov"))


@pytest.fixture
async def house(tmp_path: Path) -> AsyncIterator[PageClient]:
    world, people = World(named=True), [ADA]
    for who in (BEN, CYD, DOV):
        admit_member(world, who, people)
        people.append(who)
    async with open_pages(tmp_path / "hall", world) as hall:
        yield hall


def record_payment(house: PageClient, author: Person, who: Person, whom: Person, amount: int, **more: object) -> bytes:
    lines = sorted(
        [["member", membership(house.world, who), amount], ["member", membership(house.world, whom), -amount]]
    )
    body = {"day": "2026-12-01", "unit": "EUR", "lines": lines, **more}
    on = more.get("on")
    return house.world.say(author, "book.entry", body, (on,) if isinstance(on, bytes) else ())


def record_bill(
    house: PageClient, payer: Person, amount: int, *people: Person, what: str = "supper", author: Person | None = None
) -> dict[str, bytes]:
    """Write a bill and its shares, as pages and commands do, and return the ids of the shares by member name.

    people: the members who share the bill.
    author: the member who writes it, by default the payer.
    """
    by = membership(house.world, payer)
    body = {"day": "2026-12-01", "unit": "EUR", "paid": amount, "by": by, "text": 0}
    bill = house.world.say(author or payer, "book.bill", body, texts=(what,))
    members = {format_operation_id(membership(house.world, one)): one for one in people}
    return {
        members[who].name: record_payment(house, author or payer, payer, members[who], part, on=bill)
        for who, part in split_bill(amount, format_operation_id(by), set(members)).items()
        if members[who] is not payer
    }


def sign_entry(house: PageClient, who: Person, entry: bytes, **more: object) -> None:
    house.world.say(who, "book.sign", {"entries": [entry], **more}, (entry,))


async def load_money_page(house: PageClient, who: Person) -> str:
    await house.hears()
    return await house.page(who, "/money")


async def load_home_page(house: PageClient, who: Person) -> str:
    await house.hears()
    return await house.page(who)


async def load_money(house: PageClient, who: Person) -> MoneyAnswer:
    await house.hears()
    service = house.node.service
    council = service.get_council(house.world.council.id)
    return build_money(service, council, PeopleNames(service, council), membership(house.world, who))


async def describe_debts(house: PageClient, who: Person) -> list[str]:
    reader = Reader(house.world.clock, format_operation_id(membership(house.world, who)))
    return [messages.describe_debt(one, reader) for one in (await load_money(house, who)).owed]


async def describe_unconfirmed(house: PageClient, who: Person) -> list[str]:
    reader = Reader(house.world.clock, format_operation_id(membership(house.world, who)))
    return [messages.describe_entry(one, reader) for one in (await load_money(house, who)).asked]


async def test_members_see_their_share_and_owe_it_once_they_confirm(house: PageClient) -> None:
    parts = record_bill(house, ADA, 3001, ADA, BEN, CYD)
    assert await describe_unconfirmed(house, BEN) == ["Ada paid €30.01. Your share is €10.00."]
    items = list_inbox_items(
        house.node.service, house.node.service.get_council(house.world.council.id), membership(house.world, BEN)
    )
    assert ("money", "Ada") in [(one.kind, one.who.name) for one in items if one.who is not None]
    assert (await describe_debts(house, BEN), await describe_debts(house, ADA)) == ([], [])
    sign_entry(house, BEN, parts["Ben"])
    sign_entry(house, CYD, parts["Cyd"], no=True)
    assert (await describe_debts(house, BEN), await describe_debts(house, CYD)) == (["You owe Ada €10.00."], [])
    assert await describe_debts(house, ADA) == ["Ben owes you €10.00."]
    (bill,) = (await load_money(house, ADA)).bills
    reader = Reader(house.world.clock, format_operation_id(membership(house.world, ADA)))
    assert (messages.describe_bill(bill, reader), bill.own) == ("You paid €30.01.", 1001)
    assert messages.describe_bill_state(bill, reader) == ["Cyd says this was wrong."]
    assert "Yes, it’s correct" not in await load_money_page(house, ADA)
    assert "Yes, it’s correct" in await load_money_page(house, CYD), "who pressed No by a slip finds the way back"


async def test_the_author_of_an_entry_between_two_others_is_named(house: PageClient) -> None:
    record_bill(house, ADA, 3000, ADA, BEN, CYD, author=DOV)
    assert "Dov recorded your share of a cost." in await load_home_page(house, BEN)
    record_payment(house, CYD, ADA, BEN, 500)
    assert "Cyd recorded that you were given money." in await load_home_page(house, BEN)
    assert await describe_unconfirmed(house, BEN) == [
        "Ada gave you €5.00. Cyd recorded this.",
        "Ada paid €30.00. Your share is €10.00. Dov recorded this.",
    ]


async def test_monthly_total_counts_bills_but_not_repayments(house: PageClient) -> None:
    """The sum for a month contains two bills that members paid, and not the money that Ben gave back to Ada.

    One payer took part herself, another did not, and no one confirmed the third bill.
    """
    for parts in (record_bill(house, ADA, 3001, ADA, BEN, CYD), record_bill(house, BEN, 999, ADA, DOV)):
        for name, entry in parts.items():
            sign_entry(house, Person(name), entry)
    record_bill(house, CYD, 70000, CYD, DOV)
    record_payment(house, ADA, BEN, ADA, 1000)
    months = (await load_money(house, ADA)).months
    assert [(one.month, one.unit, one.paid) for one in months] == [("2026-12", "EUR", 4000)]


async def test_shares_that_exceed_the_bill_are_reported(house: PageClient) -> None:
    by = membership(house.world, ADA)
    bill = house.world.say(ADA, "book.bill", {"day": "2026-12-01", "unit": "EUR", "paid": 1000, "by": by})
    for who in (BEN, CYD):
        record_payment(house, ADA, ADA, who, 600, on=bill)
    other = record_payment(house, BEN, BEN, CYD, 100, on=bill)
    answer = await load_money(house, CYD)
    assert ([one.own for one in answer.bills], [one.entry for one in answer.given]) == (
        [-200],
        [format_operation_id(other)],
    )
    assert "The shares add up to more than was paid." in await load_money_page(house, CYD)


async def test_settlement_plan_clears_all_debts_in_few_payments(house: PageClient) -> None:
    for who, whom, amount in ((ADA, BEN, 1000), (BEN, CYD, 1000), (CYD, DOV, 400)):
        record_payment(house, whom, who, whom, amount)
    assert sorted(await describe_debts(house, BEN)) == ["Cyd owes you €10.00.", "You owe Ada €10.00."]
    council = house.node.service.get_council(house.world.council.id)
    people = {format_operation_id(membership(house.world, one)): one for one in (ADA, BEN, CYD, DOV)}
    payments = [(people[one.who], people[one.whom], one.amount) for one in list_settlement_payments(council)]
    assert payments == [(CYD, ADA, 600), (DOV, ADA, 400)]
    assert "Dov gives Ada €4.00." in await load_money_page(house, BEN)
    for who, whom, amount in payments:
        record_payment(house, whom, who, whom, amount)
    assert [await describe_debts(house, who) for who in people.values()] == [[], [], [], []]


async def test_a_withdrawn_entry_costs_its_author_nothing(house: PageClient) -> None:
    parts = record_bill(house, ADA, 3000, ADA, BEN, CYD)
    sign_entry(house, ADA, parts["Ben"], no=True)
    sign_entry(house, ADA, parts["Cyd"], no=True)
    sign_entry(house, CYD, parts["Cyd"])
    assert (
        await describe_unconfirmed(house, BEN),
        await describe_debts(house, ADA),
        await describe_debts(house, CYD),
    ) == ([], ["Cyd owes you €10.00."], ["You owe Ada €10.00."])


async def test_a_repaid_amount_is_not_asked_for_again(house: PageClient) -> None:
    record_payment(house, BEN, ADA, BEN, 1000)
    record_payment(house, BEN, BEN, ADA, 1000)
    (owed,) = (await load_money(house, BEN)).owed
    assert (owed.amount, owed.given) == (1000, 1000)
    page = await load_money_page(house, BEN)
    assert "You paid back €10.00. Ada has not confirmed it yet." in page
    assert "I paid it back" not in page


async def test_menus_show_the_readers_debt_until_it_is_repaid(house: PageClient) -> None:
    record_payment(house, BEN, ADA, BEN, 1000)
    await house.hears()
    assert "You owe Ada €10.00" in await house.page(BEN, "/us?show=tools")
    assert "You get €10.00 from Ben" in await house.page(ADA, "/us?show=tools")
    assert "You owe nothing" in await house.page(CYD, "/us?show=tools")
    assert "I paid Ada back, €10.00" in await house.page(BEN, "/begin")
    assert "payBack" not in await house.page(ADA, "/begin")
    record_payment(house, BEN, CYD, BEN, 250)
    await house.hears()
    assert "You owe €12.50" in await house.page(BEN, "/us?show=tools")
    for whom, amount in ((ADA, 1000), (CYD, 250)):
        record_payment(house, BEN, BEN, whom, amount)
    await house.hears()
    assert "payBack" not in await house.page(BEN, "/begin")


async def test_objection_after_confirmation_is_shown(house: PageClient) -> None:
    entry = record_payment(house, ADA, ADA, BEN, 1000)
    sign_entry(house, BEN, entry)
    sign_entry(house, BEN, entry, no=True)
    reader = Reader(house.world.clock, format_operation_id(membership(house.world, ADA)))
    assert [messages.describe_entry_state(one, reader) for one in (await load_money(house, ADA)).given] == [
        "Ben has since said this was wrong."
    ]
    assert await describe_debts(house, BEN) == ["You owe Ada €10.00."], "it undoes nothing"


async def test_an_objection_that_was_withdrawn_is_not_shown(house: PageClient) -> None:
    share = record_bill(house, ADA, 1000, ADA, BEN)["Ben"]
    sign_entry(house, BEN, share, no=True)
    sign_entry(house, BEN, share)
    assert "this was wrong" not in await load_money_page(house, CYD)


async def test_a_split_that_was_undone_keeps_its_shares(house: PageClient) -> None:
    for share in record_bill(house, CYD, 4920, ADA, BEN).values():
        sign_entry(house, CYD, share, no=True)
    page = await load_money_page(house, DOV)
    assert "€24.60 for Ada, €24.60 for Ben" in page
    assert "for Cyd" not in page


async def test_a_mistaken_payment_is_undone_with_the_payers_agreement(house: PageClient) -> None:
    payment = record_payment(house, ADA, BEN, ADA, 1500)
    lines = [[kind, name, -amount] for kind, name, amount in house.world.council.book.entry(payment).body.lines]
    await house.hears()
    assert f'data-act="putRight" data-entries="{format_operation_id(payment)}"' in await house.page(ADA, "/money")
    body = {"day": "2026-12-02", "unit": "EUR", "lines": lines, "on": payment}
    back = house.world.say(ADA, "book.entry", body, (payment,))
    await house.hears()
    asked = "Ada says this was wrong after all: You gave Ada €15.00."
    assert asked in plain_page_text(await house.page(BEN))
    page = plain_page_text(await house.page(BEN, "/money"))
    assert "Ada owes you €15.00." in page
    assert page.partition(asked)[2].partition("No")[0].endswith("Undo ")
    assert 'data-act="putRight"' not in await house.page(ADA, "/money"), "once is enough"
    house.world.say(BEN, "book.sign", {"entries": [back]}, (back,))
    await house.hears()
    page = plain_page_text(await house.page(ADA, "/money"))
    assert "You owe no one anything" in page
    assert "This was undone and no longer counts." in page


async def test_departed_members_are_not_waited_for(house: PageClient) -> None:
    record_payment(house, ADA, ADA, DOV, 1000)
    remove(house.world, DOV, ADA, BEN, CYD)
    house.world.epoch()
    entries = (await load_money(house, ADA)).given
    reader = Reader(house.world.clock, format_operation_id(membership(house.world, ADA)))
    assert [messages.describe_entry_state(one, reader) for one in entries] == [
        "Dov has left and can no longer confirm this."
    ]


async def test_page_shows_at_most_twenty_entries_to_confirm(house: PageClient) -> None:
    for number in range(23):
        record_payment(house, ADA, ADA, BEN, 100 + number)
    page = await load_money_page(house, BEN)
    assert page.count('data-act="so"') == 20
    assert "3 more to check after these." in page
    assert parse_operation_id((await load_money(house, BEN)).asked[0].entry)


def save_plan(house: PageClient, author: Person, *gives: tuple[Person, Person, int]) -> bytes:
    payments = [[membership(house.world, one), membership(house.world, other), amount] for one, other, amount in gives]
    return house.world.say(author, "book.even", {"day": "2026-12-01", "unit": "EUR", "gives": payments})


async def test_saved_payments_stay_until_all_are_settled(house: PageClient) -> None:
    """Debts that arise after a settlement plan was saved are listed apart from it, and can be saved with it."""
    for who, whom, amount in ((ADA, BEN, 1000), (BEN, CYD, 1000), (CYD, DOV, 400)):
        record_payment(house, whom, who, whom, amount)
    assert "Settle up this way" in await load_money_page(house, BEN)
    plan = save_plan(house, BEN, (CYD, ADA, 600), (DOV, ADA, 400))
    assert await describe_debts(house, ADA) == ["Cyd gives you €6.00.", "Dov gives you €4.00."]
    assert (await describe_debts(house, BEN), await describe_debts(house, CYD)) == ([], ["Give Ada €6.00."])
    page = await load_money_page(house, CYD)
    assert "Ben saved a short list of payments that settles everything. 2 payments are left." in page
    assert "Settle up this way" not in page

    record_payment(house, BEN, CYD, BEN, 200)
    assert await describe_debts(house, CYD) == ["Give Ada €6.00.", "Ben owes you €2.00."]
    page = await load_money_page(house, CYD)
    assert page.index("Give Ada €6.00.") < page.index("Recorded since then:") < page.index("Ben owes you €2.00.")
    council = house.node.service.get_council(house.world.council.id)
    assert sorted(one.amount for one in list_settlement_payments(council, recordable=True)) == [200, 400, 600]
    record_payment(house, CYD, CYD, ADA, 600, on=plan)
    assert "You paid back €6.00. Ada has not confirmed it yet." in await load_money_page(house, CYD)
    sign_entry(house, ADA, house.world.said[-1].operation.id)
    record_payment(house, ADA, DOV, ADA, 400, on=plan)
    assert (await describe_debts(house, ADA), await describe_debts(house, CYD)) == ([], ["Ben owes you €2.00."])
    assert "Recorded since then:" not in await load_money_page(house, CYD)


@pytest.mark.parametrize("since", [300, 1000, 1500])
async def test_a_saved_payment_and_a_later_debt_can_be_repaid_separately(house: PageClient, since: int) -> None:
    """The page has one line for the saved payment and one for the later debt.

    After a repayment, its line waits for confirmation and then disappears. The other line stays.

    since: the amount of the later debt.
    """
    record_payment(house, BEN, ADA, BEN, 1000)
    plan = save_plan(house, ADA, (BEN, ADA, 1000))
    sign_entry(house, BEN, record_bill(house, ADA, 2 * since, ADA, BEN)["Ben"])
    before = [(format_operation_id(plan), 1000, 0), (None, since, 0)]
    assert await list_debts(house, BEN) == before
    for index, on in ((1, {}), (0, {"on": plan})):
        back = record_payment(house, BEN, BEN, ADA, before[index][1], **on)
        waits = [(*line[:2], line[1] * (at == index)) for at, line in enumerate(before)]
        assert await list_debts(house, BEN) == waits
        sign_entry(house, ADA, back)
        del before[index]
        assert await list_debts(house, BEN) == before


async def list_debts(house: PageClient, who: Person) -> list[tuple[str | None, int, int]]:
    return [(one.even, one.amount, one.given) for one in (await load_money(house, who)).owed]


async def test_plan_that_does_not_match_the_debts_is_ignored(house: PageClient) -> None:
    record_payment(house, BEN, ADA, BEN, 1000)
    first = save_plan(house, ADA, (BEN, ADA, 1000))
    save_plan(house, ADA, (BEN, ADA, 100000))
    save_plan(house, ADA, (DOV, ADA, 1000))
    assert [one.even for one in (await load_money(house, BEN)).evens] == [format_operation_id(first)]
    assert await describe_debts(house, BEN) == ["Give Ada €10.00."]


async def test_a_payment_recorded_by_both_sides_is_pointed_out(house: PageClient) -> None:
    record_payment(house, BEN, ADA, BEN, 1000)
    plan = save_plan(house, ADA, (BEN, ADA, 1000))
    record_payment(house, ADA, BEN, ADA, 1000, on=plan)
    record_payment(house, BEN, BEN, ADA, 1000, on=plan)
    assert [one.twice for one in (await load_money(house, ADA)).asked] == [True]
    for unit in ("EUR", "CHF"):
        record_payment(house, DOV, DOV, CYD, 500, unit=unit)
    assert [one.twice for one in (await load_money(house, CYD)).asked] == [False, False]


async def test_a_household_settles_as_one_for_the_member_who_created_it(house: PageClient) -> None:
    """Households (members who settle their debts together) are stored only in the member's browser."""
    for who, whom, amount in ((ADA, BEN, 1000), (ADA, CYD, 300), (DOV, CYD, 100)):
        record_payment(house, whom, who, whom, amount)
    await house.hears()
    ada, ben, cyd, dov = (format_operation_id(membership(house.world, who))[-16:] for who in (ADA, BEN, CYD, DOV))
    name = house.hall.cookies.build_households_cookie("").key
    assert "Your household" not in await house.page(ADA, "/money")
    page = await house.page(ADA, "/money", **{name: f"{ben}.{cyd}"})
    assert "Ben and Cyd owe your household €13.00." in page
    page = await house.page(CYD, "/money", **{name: f"{cyd}.{ben}-{ada}.{dov}"})
    assert "Your household owes Ada and Dov €14.00." in page
    assert "One household: Ben and you" in page
    page = await house.page(DOV, "/money", **{name: f"{cyd}.{dov}-0.1-"})
    assert "Your household owes Ada €3.00." in page
    page = await house.page(ADA, "/money", **{name: f"{ada}.{ben}.{cyd}.{dov}"})
    assert "Your household owes no one anything, and no one owes it." in page


async def test_a_bill_names_an_equal_share_once(house: PageClient) -> None:
    record_bill(house, ADA, 4001, ADA, BEN, CYD, DOV)
    await house.hears()
    assert "€10.01 for yourself, €10.00 each for Ben, Cyd and Dov" in plain_page_text(await house.page(ADA, "/money"))
    assert "€10.01 for Ada, €10.00 for you, €10.00 for Cyd" in plain_page_text(await house.page(BEN, "/money"))
