"""Tests: when another twin of an entry comes to stand, its purpose, text, comments and corrections stay."""

import pytest

from folkmoot.features.hours.queries import find_hours_entry
from folkmoot.features.till.queries import list_receipts
from folkmoot.features.till.spending_queries import get_spending
from folkmoot.features.year.queries import build_reversal
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Draft, Envelope
from tests.attacks.councils import membership
from tests.support.councils.account_entries import lines_of
from tests.support.councils.restored_accounts import (
    ADA,
    BEN,
    DEBT,
    FUND,
    OLDER_RULES,
    TILL,
    adopt,
    bring_back,
    find_envelope,
    found_council,
    lose_a_day,
    record,
    sign_again,
    write_merges,
)
from tests.support.councils.small_councils import wire
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.support.pages.phone_scripts import resend
from tests.unit.council.accounting.test_twin_entries import lose_and_repeat
from tests.unit.web.test_entries_signed_again import balance, restored

EXPENSE = ((FUND, -900), (TILL, 900))


async def read_entry(hall, id: bytes) -> str:
    return await hall.page(ADA, f"/w/{format_operation_id(id)}")


@pytest.mark.parametrize("is_planned", [False, True], ids=["afterwards", "planned"])
def test_a_treasurer_cannot_take_an_expense_out_of_its_decision(is_planned):
    world = found_council()
    decision = world.proposal(ADA)
    time = find_envelope(world, decision).operation.time

    def write_decoy(where) -> bytes:
        heads = where.council.draft(())
        decoy = Draft(world.council.id, ADA.device(), heads.depth, heads.deps, time, "merge", {}, ())
        where.insert(decoy.signed(ADA.device_seed()))
        return where.said[-1].operation.id

    decoy = write_decoy(world) if is_planned else None
    adopt(world, decision)
    hidden = lose_a_day(world)
    write_merges(world)
    expense = record(world, ADA, *EXPENSE, on=decision)
    if is_planned:
        adopt(world, world.proposal(ADA, "A bench"))
    assert list(get_spending(world.council).paid) == [decision]
    twin = sign_again(hidden, world, expense, ADA, on=decoy or write_decoy(hidden))
    bring_back(world, hidden)
    assert world.council.book.entry(expense).id == twin
    assert list(get_spending(world.council).paid) == [decision]


def test_an_entry_that_was_undone_is_not_undone_again_by_its_old_id():
    world, lost, original, copy = lose_and_repeat(ADA, *EXPENSE)
    record(world, ADA, (FUND, 900), (TILL, -900), on=copy)
    bring_back(world, lost)
    assert build_reversal(world.council, copy) == build_reversal(world.council, original)
    assert build_reversal(world.council, copy).undone


@pytest.mark.trio
@pytest.mark.parametrize(("lines", "unit"), [(EXPENSE, "EUR"), (DEBT, "min")], ids=["money", "hours"])
async def test_both_addresses_show_the_comments_and_the_text_of_the_copy(tmp_path, lines, unit):
    world, lost, original, copy = lose_and_repeat(ADA, *lines, unit=unit, text="Tiles")
    world.say(BEN, "comment.write", {"on": copy, "text": 0}, (copy,), texts=("No roof was built",))
    lost.said[-1] = Envelope(lost.said[-1].operation, (None,))
    bring_back(world, lost)
    async with open_pages(tmp_path / "home", world) as hall:
        for id in (original, copy):
            page = plain_page_text(await read_entry(hall, id))
            assert ("Tiles" in page, "No roof was built" in page) == (True, True)


@pytest.mark.trio
async def test_the_receipt_of_the_copy_is_shown_if_the_original_returns_without_it(tmp_path):
    world = found_council()
    lost = lose_a_day(world)
    body = {"day": "2027-03-01", "unit": "EUR", "lines": lines_of(world, *EXPENSE), "files": [0]}
    original = lost.say(ADA, "book.entry", body, texts=("%PDF-",))
    write_merges(world)
    copy = sign_again(world, lost, original, ADA)
    lost.said[-1] = Envelope(lost.said[-1].operation, (None,))
    bring_back(world, lost)
    async with open_pages(tmp_path / "home", world) as hall:
        service = hall.node.service
        (receipt,) = list_receipts(service, service.get_council(world.council.id), original)
        assert (receipt.operation, receipt.file.state) == (format_operation_id(copy), "here")


@pytest.mark.trio
async def test_an_author_deletes_the_text_of_all_twins_and_no_copy_shows_it_again(tmp_path):
    world, lost, original, copy = lose_and_repeat(ADA, *DEBT, unit="min", text="Nursing")
    bring_back(world, lost)
    world.say(ADA, "talk.erase", {"operation": original, "attachments": [0]}, (original,))
    async with open_pages(tmp_path / "home", world) as hall:
        assert "Delete what I wrote" not in await read_entry(hall, original)
        service = hall.node.service
        council = service.get_council(world.council.id)
        answer = find_hours_entry(service, council, PeopleNames(service, council), membership(world, ADA), copy)
        assert answer.text is None


@pytest.mark.trio
async def test_equal_entries_in_the_backup_are_not_taken_for_copies_of_those_that_follow(tmp_path):
    """A phone that has to wait offers only the lost entries the next time."""
    world = found_council(OLDER_RULES)
    time = world.clock + 5000

    def write_at(where) -> bytes:
        where.clock = time
        return wire(find_envelope(where, record(where, BEN, *DEBT)))

    in_backup = [write_at(world) for _ in range(2)]
    lost = lose_a_day(world)
    signed = [write_at(lost) for _ in range(2)]
    async with restored(tmp_path, world) as hall:
        await hall.post(BEN, "/again", encode([*in_backup, *signed]))
        await resend(hall, BEN, *signed)
        assert balance(hall, BEN) == -160
