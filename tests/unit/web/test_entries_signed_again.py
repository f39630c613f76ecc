"""Tests: a phone's scripts resend entries to a restored server, and a computer with the originals comes back."""

import cProfile
from contextlib import asynccontextmanager

import pytest

from folkmoot.engine.councils.signed_again import SIGNED_AGAIN_FACT
from folkmoot.engine.home.start_record import RESTORE_FACT
from folkmoot.features.order.queries import list_active_orders, list_orders
from folkmoot.features.order.repeats_queries import list_distinct_orders
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.discussion.comments import list_comments
from folkmoot.views.queries.discussion.proposal_status import count_comments
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS
from tests.support.councils.account_entries import account, lines_of
from tests.support.councils.restored_accounts import (
    ADA,
    BEN,
    CYD,
    DEBT,
    FLAT,
    FUND,
    OLDER_RULES,
    TILL,
    TWIN_RULES,
    find_envelope,
    found_council,
    lose_a_day,
    record,
)
from tests.support.councils.small_councils import wire
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.support.pages.phone_scripts import resend, sign_batch

pytestmark = pytest.mark.trio


@asynccontextmanager
async def restored(path, world):
    async with open_pages(path / "home", world) as hall:
        hall.node.store.save_fact(RESTORE_FACT, b"%d %d" % (world.clock, world.clock))
        yield hall


def balance(hall, owner) -> int:
    book = hall.node.service.get_council(hall.world.council.id).book
    return book.balances("EUR").get(account(hall.world, owner), 0)


async def switch_on(hall, lost) -> None:
    await hall.node.service.submit([wire(one) for one in lost.said[len(hall.world.said) :]])


def learn(lost, hall, id) -> None:
    """Give the computer with the originals an operation that was signed again."""
    lost.insert(hall.node.service.find_envelope(lost.council.id, id))


async def test_a_debt_of_40_stays_40_when_the_original_turns_up(tmp_path):
    world = found_council()
    lost = lose_a_day(world)
    debt = find_envelope(lost, record(lost, BEN, (ADA, 4000), (BEN, -4000), text="Lent for the train"))
    async with restored(tmp_path, world) as hall:
        await resend(hall, BEN, wire(debt))
        assert balance(hall, BEN) == -4000
        await switch_on(hall, lost)
        assert balance(hall, BEN) == -4000
        for who in (ADA, BEN):
            page = plain_page_text(await hall.page(who, "/money"))
            assert ("80.00" in page, page.count("Lent for the train")) == (False, 1)


async def test_a_bill_is_listed_once_and_asks_for_each_share_once(tmp_path):
    world = found_council()
    lost = lose_a_day(world)
    body = {"day": "2027-03-01", "unit": "EUR", "paid": 9000, "by": account(world, ADA).name, "text": 0}
    bill = lost.say(ADA, "book.bill", body, texts=("Supper",))
    shares = [record(lost, ADA, (ADA, 3000), (who, -3000), on=bill) for who in (BEN, CYD)]
    async with restored(tmp_path, world) as hall:
        await resend(hall, ADA, *(wire(find_envelope(lost, id)) for id in (bill, *shares)))
        before = [plain_page_text(await hall.page(who, "/money")) for who in (ADA, BEN)]
        await switch_on(hall, lost)
        assert [plain_page_text(await hall.page(who, "/money")) for who in (ADA, BEN)] == before


async def test_an_order_is_paid_once_and_neither_of_its_copies_offers_a_second_bill(tmp_path):
    world = found_council()
    lost = lose_a_day(world)
    body = {"title": 0, "until": lost.clock + 9 * DAY_MS, "money": "EUR", "articles": [["Jam", "", 400, 1, 0]]}
    order = lost.say(ADA, "order.open", body, texts=("Jam",))
    request = lost.say(BEN, "order.say", {"order": order, "wants": [[0, 1, 1]]}, (order,))
    sent = lost.say(ADA, "order.sent", {"order": order, "says": [request]}, (order, request))
    body = {"day": "2027-03-01", "unit": "EUR", "paid": 400, "by": account(world, ADA).name, "on": order}
    bill = lost.say(ADA, "book.bill", body, (order,))
    share = record(lost, ADA, (ADA, 400), (BEN, -400), on=bill)
    yes = lost.say(BEN, "book.sign", {"entries": [share]}, (share,))
    async with restored(tmp_path, world) as hall:
        for _ in range(2):  # Each phone waits for something that the other has.
            for who, ids in ((ADA, (order, sent, bill, share)), (BEN, (request, yes))):
                await resend(hall, who, *(wire(find_envelope(lost, id)) for id in ids))
        assert balance(hall, BEN) == -400
        await switch_on(hall, lost)
        assert balance(hall, BEN) == -400
        for one in hall.node.service.get_council(world.council.id).orders.all():
            assert 'data-act="billed"' not in await hall.page(ADA, f"/orders/{format_operation_id(one.id)}")
        council = hall.node.service.get_council(world.council.id)
        assert (len(council.orders.all()), len(list_orders(hall.node.service, council))) == (2, 1)


async def test_a_copy_of_an_order_is_listed_only_while_each_has_a_request_of_its_own(tmp_path):
    world = found_council()
    lost = lose_a_day(world)
    body = {"title": 0, "until": lost.clock + 9 * DAY_MS, "money": "EUR", "articles": [["Jam", "", 400, 1, 0]]}
    order = lost.say(ADA, "order.open", body, texts=("Jam",))
    async with restored(tmp_path, world) as hall:
        await resend(hall, ADA, wire(find_envelope(lost, order)))
        council = hall.node.service.get_council(world.council.id)
        (copy,) = council.orders.all()
        await switch_on(hall, lost)
        assert len(list_active_orders(council)) == 1
        lost.say(BEN, "order.say", {"order": order, "wants": [[0, 1, 1]]}, (order,))
        await switch_on(hall, lost)
        assert [one.id for one in list_active_orders(council)] == [order]
        learn(lost, hall, copy.id)
        lost.say(CYD, "order.say", {"order": copy.id, "wants": [[0, 2, 2]]}, (copy.id,))
        await switch_on(hall, lost)
        assert len(list_active_orders(council)) == 2


async def test_the_work_of_listing_orders_with_equal_times_grows_linearly():
    world = found_council()

    def count_calls_after(pairs):
        for _ in range(pairs):
            time = world.clock
            for name in ("Jam", "Tea"):
                world.clock = time
                body = {"title": 0, "until": time + 9 * DAY_MS, "money": "EUR", "articles": [[name, "", 400, 1, 0]]}
                world.say(ADA, "order.open", body, texts=(name,))
        with cProfile.Profile() as profile:
            list_distinct_orders(world.council)
        return sum(entry.callcount for entry in profile.getstats())

    few = count_calls_after(10)
    assert count_calls_after(30) < 5 * few


@pytest.mark.parametrize("change", ["erase the shown one", "erase the other", "edit"])
async def test_a_comment_is_shown_once_with_the_replies_to_both_copies(tmp_path, change):
    world = found_council()
    proposal = world.proposal(ADA, "Bees")
    lost = lose_a_day(world)

    def write(who, on, text):
        return lost.say(who, "comment.write", {"on": on, "text": 0}, (on,), texts=(text,))

    original = write(BEN, proposal, "They sting")
    async with restored(tmp_path, world) as hall:
        service = hall.node.service
        await resend(hall, BEN, wire(find_envelope(lost, original)))
        council = service.get_council(world.council.id)
        (copy,) = council.discussion.thread[proposal]
        learn(lost, hall, copy)
        write(ADA, original, "Rarely")
        write(CYD, copy, "Wasps do")
        await switch_on(hall, lost)

        def list_texts():
            return [
                (one.level, one.text)
                for one in list_comments(service, council, PeopleNames(service, council), proposal)
            ]

        assert list_texts() == [(0, "They sting"), (1, "Rarely"), (1, "Wasps do")]
        page = await hall.page(ADA, f"/p/{format_operation_id(proposal)}")
        assert format_operation_id(original) not in page
        assert page.count(f'href="#{format_operation_id(copy)}"') == 3, "its own time and both replies link to it"
        assert count_comments(service, council, [proposal]) == 3
        if change == "edit":
            lost.say(BEN, "talk.edit", {"on": original, "text": 0}, (original,), texts=("They may sting",))
            await switch_on(hall, lost)
            assert [level for level, _ in list_texts()] == [0, 1, 0, 1], "no edit is kept out of sight"
        erased = original if change == "erase the other" else copy
        lost.say(BEN, "talk.erase", {"operation": erased, "attachments": [0]}, (erased,))
        await switch_on(hall, lost)
        assert list_texts() == [(0, None), (1, "Rarely"), (1, "Wasps do")]
        assert "sting" not in plain_page_text(await hall.page(ADA, f"/p/{format_operation_id(proposal)}"))


async def test_cash_that_was_assigned_to_a_household_counts_once(tmp_path):
    """The new entry's `mark` is the id of the first, so the phone renames it."""
    world = found_council()
    decision = world.proposal(ADA)
    lost = lose_a_day(world)
    cash = record(lost, ADA, (FUND, 40), (TILL, -40))
    assigned = record(lost, ADA, (FLAT, 40), (TILL, -40), on=decision, mark=cash, heading="contributions")
    undone = record(lost, ADA, (FUND, -40), (TILL, 40), on=cash)
    async with restored(tmp_path, world) as hall:
        await resend(hall, ADA, *(wire(find_envelope(lost, id)) for id in (cash, assigned, undone)))
        await switch_on(hall, lost)
        assert [balance(hall, one) for one in (FLAT, TILL, FUND)] == [40, -40, 0]


@pytest.mark.parametrize("rules", [OLDER_RULES, TWIN_RULES], ids=["older", "newest"])
async def test_a_crash_before_the_server_notes_the_copy_doubles_nothing(tmp_path, rules):
    world = found_council(rules)
    lost = lose_a_day(world)
    debt = wire(find_envelope(lost, record(lost, BEN, *DEBT, text="Lent")))
    async with restored(tmp_path, world) as hall:
        await resend(hall, BEN, debt)
        hall.node.store.save_fact(SIGNED_AGAIN_FACT + world.council.id.hex(), None)
        await resend(hall, BEN, debt)
        assert balance(hall, BEN) == -40


async def test_under_older_rules_the_author_and_the_treasurer_are_told_however_late_it_is(tmp_path):
    world = found_council(OLDER_RULES)
    lost = lose_a_day(world)
    debt = wire(find_envelope(lost, record(lost, BEN, *DEBT, text="Lent")))
    async with restored(tmp_path, world) as hall:
        await resend(hall, BEN, debt)
        world.clock += 10 * DAY_MS
        await switch_on(hall, lost)
        assert balance(hall, BEN) == -80  # Released rules never change.
        assert "This may be recorded twice" in await hall.page(BEN, "/money")
        assert "counted twice" in await hall.page(ADA)


async def test_forty_equal_entries_of_one_press_all_count(tmp_path):
    world = found_council()
    body = {"day": "2027-03-01", "unit": "EUR", "lines": lines_of(world, (FLAT, -5), (FUND, 5))}
    async with open_pages(tmp_path / "home", world) as hall:
        for _ in range(2):
            await hall.node.service.submit(await sign_batch(hall, ADA, *[body] * 40))
        assert balance(hall, FLAT) == -400


@pytest.mark.parametrize("in_backup", [0, 1])
async def test_under_older_rules_equal_entries_of_one_millisecond_are_all_recovered(tmp_path, in_backup):
    world = found_council(OLDER_RULES)
    time = world.clock + 5000

    def write_at(where) -> bytes:
        where.clock = time
        return wire(find_envelope(where, record(where, BEN, *DEBT)))

    signed = [write_at(world) for _ in range(in_backup)]
    lost = lose_a_day(world)
    signed += [write_at(lost) for _ in range(3 - in_backup)]
    async with restored(tmp_path, world) as hall:
        await resend(hall, BEN, *signed)
        assert balance(hall, BEN) == -120
