"""Tests of the pages about hours of help, without a browser.

Each request for confirmation shows who wrote the entry, and everything that the reader would sign.
"""

import re
from collections.abc import AsyncIterator
from pathlib import Path

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave, membership
from tests.pages.halls import ADA, BEN, CLEO, admit_member, request_to_join
from tests.support.councils.account_entries import confirm_entries, lines_of, write_entry
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = pytest.mark.trio

OBJECT = "It counts in three days, unless you object."


@pytest.fixture
async def hall(tmp_path: Path, request: pytest.FixtureRequest) -> AsyncIterator[PageClient]:
    world = World(
        charter=small_charter(durations={"notice": 0, "discussion": 0}, **getattr(request, "param", {})), named=True
    )
    for who in (BEN, CLEO):
        admit_member(world, who, [ADA, BEN][: len(world.council.head.members)])
    async with open_pages(tmp_path / "hall", world) as opened_hall:
        yield opened_hall


def page_text(page: str) -> str:
    """Return the text of a page, without the lists in its forms."""
    main = page[page.index("<main") : page.index("</main>")]
    return " ".join(re.sub(r"<(select|option).*?</select>|<[^>]+>", " ", main, flags=re.S).split())


async def fetch_page_text(hall: PageClient, who: object = ADA, path: str = "/hours") -> str:
    """Sync the hall, and return the text of the page at `path` as `who` sees it."""
    await hall.hears()
    return page_text(await hall.page(who, path))


async def test_confirmation_request_addresses_its_reader_and_names_the_author(hall: PageClient) -> None:
    write_entry(hall.world, BEN, (BEN, 120), (ADA, -120))
    write_entry(hall.world, CLEO, (BEN, 45), (ADA, -45))
    page = await fetch_page_text(hall)
    assert f"Is this correct? B Ben helped you for 45 minutes. Cleo recorded this. 1 March 2027 {OBJECT} Yes No" in page
    assert f"Ben helped you for 2 hours. 1 March 2027 {OBJECT} Yes No" in page
    assert "You have given as much time as you have received. An hour here is a promise among us." in page
    assert "to give back" not in page
    assert "You helped Ada for 45 minutes. Cleo recorded this." in await fetch_page_text(hall, BEN)
    assert "Ben helped Ada for 45 minutes. You recorded this." in await fetch_page_text(hall, CLEO)


async def test_page_shows_at_most_twenty_entries_to_confirm(hall: PageClient) -> None:
    world = hall.world
    for number in range(70):
        write_entry(world, BEN, (BEN if number % 2 else CLEO, 60), (ADA, -60))
    page = await fetch_page_text(hall)
    assert page.count("Yes No") == 20
    assert "20 entries by Ben: 20 hours from Cleo and Ben. Yes, all of them" in page
    assert "And 50 more to check." in page
    shown = await hall.page(ADA, "/hours")
    (signed,) = re.findall(r'data-act="so" data-entries="([^" ]+ [^"]+)"', shown)
    assert re.findall(r'data-act="so" data-entries="([^" ]+)"', shown) == signed.split(), "she reads all that she signs"
    assert shown.rindex("data-talk") < shown.index(signed), "before she can"
    confirm_entries(
        world, ADA, *(one.id for one in world.council.book.entries() if format_operation_id(one.id) in signed.split())
    )
    page = await fetch_page_text(hall)
    assert "You have 20 hours to give back." in page
    assert "20 entries by Ben" in page


async def test_objection_after_confirmation_is_shown(hall: PageClient) -> None:
    """Ada's phone was lost, and the person who found it had confirmed the entry in her name. She objects afterwards."""
    entry = write_entry(hall.world, ADA, (BEN, 120), (ADA, -120))
    write_entry(hall.world, ADA, (CLEO, 60), (ADA, -60))
    confirm_entries(hall.world, ADA, entry, no=True)
    page = await fetch_page_text(hall)
    assert "You have 3 hours to give back. You say that 2 hours of this is wrong." in page
    assert "You now say this was wrong. It still counts." in page
    assert "Ada says this was wrong. It still counts." in await fetch_page_text(hall, BEN)


async def test_a_no_pressed_by_mistake_can_be_undone(hall: PageClient) -> None:
    entry = write_entry(hall.world, BEN, (BEN, 120), (ADA, -120))
    confirm_entries(hall.world, ADA, entry, no=True)
    assert "You said this was wrong. Yes, it’s correct" in await fetch_page_text(hall)
    assert "Yes, it’s correct" not in await fetch_page_text(hall, BEN)
    confirm_entries(hall.world, ADA, entry)
    page = await fetch_page_text(hall)
    assert "was wrong" not in page
    assert "of this is wrong" not in page


async def test_departed_members_are_not_waited_for(hall: PageClient) -> None:
    write_entry(hall.world, BEN, (BEN, 120), (CLEO, -120))
    leave(hall.world, CLEO)
    assert hall.world.epoch() is not None
    assert "Cleo has left, so no one can confirm this any more. Undo" in await fetch_page_text(hall, BEN)


async def test_possible_duplicate_entries_are_pointed_out(hall: PageClient) -> None:
    """Two people may have recorded different days and lengths of the same work."""
    world = hall.world
    for month, (author, day) in enumerate(((ADA, 4), (BEN, 1), (CLEO, 1), (ADA, 5), (ADA, 2)), start=1):
        minutes = 120 if author == BEN else 135
        other = write_entry(world, author, (BEN, minutes), (ADA, -minutes), day=f"2027-{month:02}-{day:02}")
        if month == 5:
            confirm_entries(world, ADA, other, no=True)
        write_entry(world, BEN, (BEN, 120), (ADA, -120), day=f"2027-{month:02}-01")
    page = await fetch_page_text(hall)
    assert "You recorded 2 hours and 15 minutes for 4 January 2027 yourself. If this is the same" in page
    assert "Ben also recorded 2 hours for 1 February 2027. If this is the same" in page
    assert page.count("If this is the same, press No.") == 2, "not of a third person, nor days apart, nor taken back"


async def test_long_description_is_truncated(hall: PageClient) -> None:
    lines = lines_of(hall.world, (BEN, 60), (ADA, -60))
    entry = {"day": "2027-03-01", "unit": "min", "lines": lines, "text": 0}
    hall.world.say(BEN, "book.entry", entry, texts=("a" * 15_000,))
    page = await fetch_page_text(hall)
    assert "a" * 200 in page
    assert "a" * 201 not in page
    assert "And 14,800 more characters" in page


async def test_an_entry_with_an_unknown_reference_is_shown_plainly(hall: PageClient) -> None:
    """The entry refers to an operation in a way that this program does not know, as a newer program's might."""
    on = hall.world.proposal(ADA)
    write_entry(hall.world, BEN, (BEN, 300), (ADA, -300), needs=(on,), on=on)
    write_entry(hall.world, BEN, (BEN, 60), (None, -60), needs=(on,), on=on)
    assert f"From Ben to you: 5 hours. 1 March 2027 {OBJECT} Yes No" in await fetch_page_text(hall)
    assert "From you to Ada: 5 hours." in await fetch_page_text(hall, BEN)
    page = await fetch_page_text(hall, CLEO)
    assert "From Ben to Ada: 5 hours." in page
    assert "From Ben to all of us: 1 hour." in page
    assert "helped" not in page.split("Entries")[1]


async def test_the_helper_can_undo_an_entry(hall: PageClient) -> None:
    world = hall.world
    entry = write_entry(world, ADA, (BEN, 120), (ADA, -120))
    path = f"/w/{format_operation_id(entry)}"
    assert "Undo this entry" in await fetch_page_text(hall, BEN, path)
    assert "Undo this entry" not in await fetch_page_text(hall, CLEO, path)
    write_entry(world, BEN, (ADA, 120), (BEN, -120), needs=(entry,), on=entry)
    assert "This was undone and no longer counts." in await fetch_page_text(hall, BEN, path)
    assert "Undo this entry" not in await fetch_page_text(hall, BEN, path)
    page = await fetch_page_text(hall)
    assert "You have given as much time as you have received." in page
    assert "Ben says this was wrong after all: Ben helped you for 2 hours." in page
    assert "You say this was wrong after all: You helped Ada for 2 hours." in await fetch_page_text(hall, BEN)
    write_entry(world, BEN, (ADA, 60), (BEN, -60), needs=(entry,), on=entry)
    assert "From you to Ben: 1 hour." in await fetch_page_text(hall)


async def test_a_mistaken_entry_is_undone_with_the_helpers_agreement(hall: PageClient) -> None:
    world = hall.world
    entry = write_entry(world, ADA, (BEN, 120), (ADA, -120))
    path = f"/w/{format_operation_id(entry)}"
    assert "Undo this entry" in await fetch_page_text(hall, ADA, path)
    back = write_entry(world, ADA, (ADA, 120), (BEN, -120), needs=(entry,), on=entry)
    assert "Undo this entry" not in await fetch_page_text(hall, ADA, path)
    assert "You have 2 hours to give back." in await fetch_page_text(hall, ADA)
    asked = "Ada says this was wrong after all: You helped Ada for 2 hours."
    assert asked in await fetch_page_text(hall, BEN, "")
    assert "Undo No" in (await fetch_page_text(hall, BEN)).partition(asked)[2]
    world.say(BEN, "book.sign", {"entries": [back]}, (back,))
    assert "You have given as much time as you have received." in await fetch_page_text(hall, ADA)


async def test_reply_notification_links_to_the_entrys_discussion(hall: PageClient) -> None:
    world = hall.world
    lines = lines_of(world, (BEN, 120), (ADA, -120))
    entry = world.say(
        BEN, "book.entry", {"day": "2027-03-01", "unit": "min", "lines": lines, "text": 0}, texts=("wood",)
    )
    comment = world.say(ADA, "comment.write", {"on": entry, "text": 0}, (entry,), texts=("It was one hour.",))
    path = f"/w/{format_operation_id(entry)}"
    await hall.hears()
    link = (await hall.page(BEN)).partition(f'{path}#{format_operation_id(comment)}">')[2].partition("</a>")[0]
    assert "Ada has replied to you." in link
    assert f'{path}#{format_operation_id(comment)}" aria-label="Back"' in await hall.page(
        BEN, f"/w/{format_operation_id(comment)}"
    )
    page = await fetch_page_text(hall, BEN, path)
    assert "You helped Ada for 2 hours. B Ben wood It counts in three days" in page
    assert "It counts in three days, unless someone objects. Undo" in page
    assert "It was one hour." in page
    assert "Delete what I wrote" in await hall.page(BEN, path)
    page = await fetch_page_text(hall, ADA, path)
    assert f"Ben helped you for 2 hours. B Ben wood Is this correct? {OBJECT} Yes No" in page
    assert "1 March 2027" in await hall.page(ADA, path)
    assert "Delete what I wrote" not in await hall.page(ADA, path)
    assert "There is one comment." in await fetch_page_text(hall, CLEO)
    world.say(BEN, "talk.erase", {"operation": entry, "attachments": [0]}, (entry,))
    assert "wood" not in await fetch_page_text(hall, CLEO, path)


async def test_entries_are_found_by_year_and_by_name(hall: PageClient) -> None:
    world = hall.world
    for number in range(60):
        write_entry(world, CLEO, (BEN, 15 + number), (CLEO, -15 - number), day=f"20{20 + number // 20}-03-01")
    write_entry(world, ADA, (CLEO, 300), (ADA, -300), day="2021-04-01")
    page = await fetch_page_text(hall, ADA, "/hours/all")
    assert page.count("Ben helped Cleo") == 49
    assert "Show earlier ones" in page
    later = re.search(r'href="(\?[^"]+)">Show earlier', await hall.page(ADA, "/hours/all"))
    assert later is not None
    page = await fetch_page_text(hall, ADA, f"/hours/all{later[1].replace('&amp;', '&')}")
    assert (page.count("Ben helped Cleo"), "Show earlier" in page) == (11, False)
    page = await fetch_page_text(hall, ADA, "/hours/all?year=2021")
    assert (page.count("Ben helped Cleo"), page.count("Cleo helped you for 5 hours.")) == (20, 1)
    page = await fetch_page_text(hall, ADA, f"/hours/all?who={format_operation_id(membership(world, ADA))}")
    assert (page.count("Ben helped Cleo"), page.count("Cleo helped you for 5 hours.")) == (0, 1)
    assert "There are no entries." in await fetch_page_text(hall, ADA, "/hours/all?year=1999")
    assert (await hall.asks(ADA, "/hours/all?who=x"))[0] == 404
    assert await fetch_page_text(hall, ADA, "/hours/all?skip=-9") == await fetch_page_text(hall, ADA, "/hours/all")


@pytest.mark.parametrize("hall", [{"rules": ["folkmoot/4"]}], indirect=True)  # Newer rules need no confirmation.
async def test_hours_to_confirm_are_shown_beside_more_urgent_items(hall: PageClient) -> None:
    write_entry(hall.world, BEN, (BEN, 120), (ADA, -120))
    for name in ("Dov", "Eve", "Fay", "Gil", "Hal", "Ida"):
        request_to_join(hall.world, Person(name))
    page = await fetch_page_text(hall, ADA, "")
    assert "Ben recorded help that you received. Is this correct?" in page
    assert "2 more" in page


async def test_gift_of_hours_is_not_shown_as_help(hall: PageClient) -> None:
    world = hall.world
    write_entry(world, ADA, (BEN, 120), (ADA, -120))
    assert "Give away some of your hours" not in await fetch_page_text(hall)
    assert "Give away some of your hours" in await fetch_page_text(hall, BEN)
    on = world.say(BEN, "book.gift", {})
    write_entry(world, BEN, (ADA, 120), (BEN, -120), needs=(on,), on=on)
    page = await fetch_page_text(hall)
    assert "You have given as much time as you have received." in page
    assert "Ben gave you 2 hours as a gift." in page
    assert "You gave Ada 2 hours as a gift." in await fetch_page_text(hall, BEN)
    write_entry(world, CLEO, (ADA, 60), (BEN, -60), needs=(on,), on=on)
    write_entry(world, CLEO, (ADA, 60), (BEN, -60))
    assert "Ben gave Ada 2 hours as a gift." in await fetch_page_text(hall, CLEO)
    page = await fetch_page_text(hall, BEN)
    assert f"You gave Ada 1 hour as a gift. Cleo recorded this. 1 March 2027 {OBJECT} Yes No" in page
    assert "If this is the same" not in page
    assert "Yes, all of them" not in page
