"""Tests of the pages of joint orders, without a browser."""

import re
from pathlib import Path

import pytest

from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave, membership
from tests.support.councils.account_entries import confirm_entries, write_entry
from tests.support.councils.farm_councils import ADA, BEN, CYD, make_council
from tests.support.pages.page_client import open_pages, plain_page_text

pytestmark = pytest.mark.trio


async def test_all_members_see_the_shares_and_only_the_opener_places_the_order(tmp_path: Path) -> None:
    world, _ = make_council()
    articles = [["Flour", "kg", 2749, 25, 0], ["Jam", "", 400, 1, 4]]
    body = {"title": 0, "until": world.clock + 86_400_000, "money": "EUR", "articles": articles}
    order = world.say(ADA, "order.open", body, texts=("Flour and jam",))
    requests = [
        world.say(who, "order.say", {"order": order, "wants": wants}, (order,))
        for who, wants in ((BEN, [[0, 10, 15], [1, 2, 2]]), (CYD, [[0, 8, 12]]))
    ]
    path = f"/orders/{format_operation_id(order)}"
    async with open_pages(tmp_path, world) as hall:
        assert path in await hall.page(BEN, "/orders")
        assert "/orders" in await hall.page(BEN, "/us?show=tools")
        page = await hall.page(BEN, path)
        assert 'data-act="sent"' not in page
        assert 'value="10"' in page
        assert "18 kg wanted, 25 kg ordered" in plain_page_text(page)
        assert "2 wanted, 0 ordered. If someone takes 2 more, there is enough for everyone." in plain_page_text(page)
        # The seven extra kilos cannot be split evenly, so the ids decide whether Ben or Cyd gets the odd one.
        assert "13 kg Flour" in plain_page_text(page) or "14 kg Flour" in plain_page_text(page)
        assert "Total: €27.49" in plain_page_text(page)
        assert " ".join(map(format_operation_id, requests)) in await hall.page(ADA, path)
        world.say(ADA, "order.sent", {"order": order, "says": requests, "besides": 490}, (order, *requests))
        await hall.hears()
        page = await hall.page(ADA, path)
        assert "Total: €32.39" in plain_page_text(page)
        assert 'data-act="wants"' not in page
        assert 'data-act="billed"' in page
        page = await hall.page(BEN, path)
        assert re.search(r"has placed the order. You get 1[34] kg Flour for €1[678]\.\d\d\.", plain_page_text(page))
        assert 'data-act="billed"' not in page
        world.say(ADA, "order.came", {"order": order, "came": [[0, 24, 2800]], "besides": 490}, (order,))
        await hall.hears()
        page = await hall.page(ADA, path)
        assert "Total: €32.90" in plain_page_text(page)
        assert ('value="24"' in page, 'value="28.00"' in page, 'value="4.90"' in page) == (True, True, True)


@pytest.mark.parametrize(
    ("rules", "waiting"),
    [(NEWEST_RULES, "It counts in three days, unless someone objects."), ("folkmoot/4", "still has to confirm this.")],
)
async def test_duplicate_bill_from_two_phones_can_be_undone(tmp_path: Path, rules: str, waiting: str) -> None:
    world, _ = make_council(rules=[rules])
    body = {"title": 0, "until": world.clock + 1, "money": "EUR", "articles": [["Oil", "l", 900, 1, 0]]}
    order = world.say(ADA, "order.open", body, texts=("Oil",))
    request = world.say(BEN, "order.say", {"order": order, "wants": [[0, 2, 2]]}, (order,))
    world.say(ADA, "order.sent", {"order": order, "says": [request]}, (order, request))
    ada, ben = (membership(world, who) for who in (ADA, BEN))
    parts = []
    for _ in range(2):
        paid = {"day": "2027-03-01", "unit": "EUR", "paid": 1800, "by": ada, "on": order}
        bill = world.say(ADA, "book.bill", paid, (order,))
        lines = sorted([["member", ada, 1800], ["member", ben, -1800]])
        parts.append(
            world.say(ADA, "book.entry", {"day": "2027-03-01", "unit": "EUR", "lines": lines, "on": bill}, (bill,))
        )
    path = f"/orders/{format_operation_id(order)}"
    async with open_pages(tmp_path, world) as hall:
        page = await hall.page(ADA, path)
        assert "Undo the second one" in page
        assert f'data-entries="{format_operation_id(parts[1])}"' in page
        assert "paid €18.00. Your share is €18.00." in plain_page_text(await hall.page(BEN, path))
        world.say(ADA, "book.sign", {"entries": [parts[1]], "no": True}, (parts[1],))
        await hall.hears()
        page = await hall.page(ADA, path)
        assert "Undo the second one" not in page
        assert waiting in plain_page_text(page)
        assert "Undo the split" in page
        world.say(BEN, "book.sign", {"entries": [parts[0]], "no": True}, (parts[0],))
        await hall.hears()
        assert "You said this was wrong. Yes, it’s correct" in plain_page_text(await hall.page(BEN, path)), (
            "it was a slip"
        )
        world.say(BEN, "book.sign", {"entries": [parts[0]]}, (parts[0],))
        await hall.hears()
        assert "Undo the split" not in await hall.page(ADA, path), "what somebody said yes to stays"


async def test_home_page_reminds_the_opener_and_warns_of_late_changes(tmp_path: Path) -> None:
    world, _ = make_council()
    body = {"title": 0, "until": world.clock - 1, "money": "EUR", "articles": [["Oil", "l", 900, 1, 0]]}
    order = world.say(ADA, "order.open", body, texts=("Olive oil",))
    path = f"/orders/{format_operation_id(order)}"
    async with open_pages(tmp_path, world) as hall:
        assert path not in await hall.page(ADA), "nobody wants anything"
        ben = world.say(BEN, "order.say", {"order": order, "wants": [[0, 2, 2]]}, (order,))
        world.clock += 60 * 86_400_000  # an order with requests never expires
        await hall.hears()
        home_page = await hall.page(ADA)
        assert path in home_page
        assert "Time is up. Place the order now, or keep it open for longer." in home_page
        assert path not in await hall.page(BEN)
        for who, wants in ((BEN, 3), (CYD, 1)):
            world.say(who, "order.say", {"order": order, "wants": [[0, wants, wants]]}, (order,))
        world.say(ADA, "order.sent", {"order": order, "says": [ben]}, (order, ben))
        await hall.hears()
        assert "You have placed this order. Record who pays what." in await hall.page(ADA)
        notice = re.compile(r"Your last change came too late\. Ask \S+ if anything is left\.")
        for who in (BEN, CYD):
            home_page = await hall.page(who)
            assert path in home_page
            assert notice.search(plain_page_text(home_page))
            assert notice.search(plain_page_text(await hall.page(who, path)))
        assert "You get 2 l Oil for €18.00." in plain_page_text(await hall.page(BEN, path))


async def test_latecomers_can_join_until_the_order_is_placed(tmp_path: Path) -> None:
    world, _ = make_council()
    articles = [[f"Tea {number}", "", 150, 1, 0] for number in range(12)]
    body = {"title": 0, "until": world.clock - 1, "money": "EUR", "articles": articles}
    order = world.say(ADA, "order.open", body, texts=("Tea",))
    request = world.say(BEN, "order.say", {"order": order, "wants": [[7, 2, 2]]}, (order,))
    path = f"/orders/{format_operation_id(order)}"
    async with open_pages(tmp_path, world) as hall:
        assert "Time is up. Place the order now, or keep it open for longer." in plain_page_text(
            await hall.page(ADA, path)
        )
        page = await hall.page(BEN, path)
        assert "Time is up. You can still join until" in plain_page_text(page)
        assert page.index("Tea 7") < page.index("Tea 0"), "what somebody wants comes first in a long list"
        again = await hall.page(CYD, f"/orders?like={format_operation_id(order)}")
        assert again.count("<details data-article") == 12
        world.say(ADA, "order.sent", {"order": order, "says": [request]}, (order, request))
        await hall.hears()
        assert "if anything is left." in plain_page_text(await hall.page(CYD, path))


@pytest.mark.parametrize("billed", [False, True])
async def test_departed_members_who_have_not_paid_go_without_in_a_shortfall(tmp_path: Path, *, billed: bool) -> None:
    world, _ = make_council()
    body = {"title": 0, "until": world.clock + 1, "money": "EUR", "articles": [["Oil", "l", 900, 1, 0]]}
    order = world.say(ADA, "order.open", body, texts=("Oil",))
    requests = sorted(
        world.say(who, "order.say", {"order": order, "wants": [[0, wants, wants]]}, (order,))
        for who, wants in ((BEN, 1), (CYD, 2))
    )
    world.say(ADA, "order.sent", {"order": order, "says": requests}, (order, *requests))
    ada, ben = (membership(world, who) for who in (ADA, BEN))
    world.say(ADA, "order.came", {"order": order, "came": [[0, 2, 1800]]}, (order,))
    if billed:
        paid = {"day": "2027-03-01", "unit": "EUR", "paid": 1800, "by": ada, "on": order}
        bill = world.say(ADA, "book.bill", paid, (order,))
        lines = sorted([["member", ada, 900], ["member", ben, -900]])
        world.say(ADA, "book.entry", {"day": "2027-03-01", "unit": "EUR", "lines": lines, "on": bill}, (bill,))
    leave(world, BEN)
    assert world.epoch() is not None
    async with open_pages(tmp_path, world) as hall:
        page = plain_page_text(await hall.page(CYD, f"/orders/{format_operation_id(order)}"))
        assert ("You get 1 l Oil for €9.00" in page, "You get 2 l Oil for €18.00" in page) == (billed, not billed)


async def test_an_order_says_that_its_bill_is_split_and_who_still_owes_money(tmp_path: Path) -> None:
    world, _ = make_council()
    body = {"title": 0, "until": world.clock + 1, "money": "EUR", "articles": [["Oil", "l", 900, 1, 0]]}
    order, cancelled = (world.say(ADA, "order.open", body, texts=(title,)) for title in ("Oil", "More oil"))
    world.say(ADA, "order.sent", {"order": cancelled, "says": []}, (cancelled,))
    requests = [world.say(who, "order.say", {"order": order, "wants": [[0, 1, 1]]}, (order,)) for who in (BEN, CYD)]
    world.say(ADA, "order.sent", {"order": order, "says": requests}, (order, *requests))
    paid = {"day": "2027-03-01", "unit": "EUR", "paid": 1800, "by": membership(world, ADA), "on": order}
    bill = world.say(ADA, "book.bill", paid, (order,))
    for who in (BEN, CYD):
        confirm_entries(
            world, who, write_entry(world, ADA, (ADA, 900), (who, -900), unit="EUR", on=bill, needs=(bill,))
        )
    write_entry(world, ADA, (BEN, 900), (ADA, -900), unit="EUR")
    path = f"/orders/{format_operation_id(order)}"
    async with open_pages(tmp_path, world) as hall:
        listed = plain_page_text(await hall.page(BEN, "/orders"))
        assert "The bill has been split: €18.00." in listed
        assert "This will not be ordered." in listed
        assert "Ordered." not in listed
        ada, ben, cyd = [plain_page_text(await hall.page(who, path)) for who in (ADA, BEN, CYD)]
        names = PeopleNames(hall.node.service, world.council)
        paid_up, owing = (names.person(membership(world, who)).name for who in (BEN, CYD))
        write_entry(world, CYD, (CYD, 900), (ADA, -900), unit="EUR")
        await hall.hears()
        for who, words in ((CYD, "You paid back €9.00."), (ADA, "says they paid you back €9.00.")):
            page = plain_page_text(await hall.page(who, path))
            assert words in page
            assert "still owe" not in page.lower()
    assert f"anything else: {owing} (€9.00). You are owed nothing more by {paid_up}." in ada
    assert "nothing now." in ben
    assert "(€9.00)" not in ben
    assert re.search(r"In total, you still owe .* €9\.00\.", cyd)
