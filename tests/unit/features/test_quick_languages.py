"""Tests of a quick question in each language of the pages, among people whose names are written in two scripts."""

import re
from datetime import UTC, datetime
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from folkmoot.formats.i18n.languages import list_languages, load_language
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Draft
from tests.support.councils.small_councils import Person, World, attachment
from tests.support.pages.page_client import open_pages, plain_page_text

pytestmark = pytest.mark.trio
HOUR = 3_600_000
SALMA, OMER = "سلمى", "Ömer"


def found_council() -> World:
    """Return a council that Salma founded and Ömer joined."""
    world = World(Person(SALMA), named=True)
    invitation, omer = world.invite(world.founder), Person(OMER)
    position = invitation.depth + 1, (invitation.id,), world.clock
    body = {**omer.enrolment(invitation.id), "name": 0}
    draft = Draft(
        world.council.id, derive_public_key(invitation.seed), *position, "council.request", body, (attachment(OMER),)
    )
    request = draft.signed(invitation.seed)
    world.insert(request)
    effect = {"kind": "admit", "request": request.operation.id}
    world.move(world.founder, effect, (request.operation.id,))
    world.epoch()
    return world


@pytest.mark.slow
async def test_a_question_is_asked_answered_and_reported_in_every_language(tmp_path: Path) -> None:
    world, salma, omer = found_council(), Person(SALMA), Person(OMER)
    until = world.clock + 3 * HOUR
    ask = world.say(salma, "quick.ask", {"title": 0, "until": until, "answers": ["شاي", "Çay"]}, texts=("شاي أم Çay؟",))
    path = f"/quick/{format_operation_id(ask)}"
    async with open_pages(tmp_path, world) as hall:
        deadline_texts = {}
        for code in list_languages():
            for page in (await hall.page(omer, "", code), await hall.page(omer, path, code)):
                assert f'<html lang="{code}"' in page
                assert SALMA in plain_page_text(page)
                assert re.search(r'<h[12][^>]*dir="auto"[^>]*>شاي أم Çay؟', page), "it reads as it was written"
                assert "%(" not in plain_page_text(page)
            match = re.search(r'class="until">(.*?)</span>', page)
            assert match is not None
            deadline_texts[code] = match[1]
        assert len(set(deadline_texts.values())) == len(list_languages()), "each says it in words of its own"
        world.say(salma, "quick.say", {"ask": ask, "says": [[1, "yes"]]}, (ask,))
        world.say(omer, "quick.say", {"ask": ask, "says": [[1, "yes"]]}, (ask,))
        await hall.hears()
        for code in list_languages():
            page = await hall.page(omer, path, code)
            result = re.search(r'<p class="result" dir="auto">(.*?)</p>', page)
            assert result is not None
            assert result[1].lstrip("\u200f\u2068").startswith("Çay")  # strip the text direction marks
            assert {SALMA, OMER} <= set(re.split(r"[\W\d_]+", plain_page_text(page)))


async def test_seven_in_the_evening_stays_seven_when_the_clocks_change(tmp_path: Path) -> None:
    zone = ZoneInfo("Europe/Berlin")
    world = found_council()
    world.clock = int(datetime(2027, 3, 27, 12, tzinfo=zone).timestamp() * 1000)
    days = ["2027-03-27 19:00", "2027-03-28 19:00"]  # summer time begins that night
    body = {"title": 0, "until": world.clock + 50 * HOUR, "answers": days, "days": True}
    ask = world.say(world.founder, "quick.ask", body, texts=("When?",))
    async with open_pages(tmp_path, world) as hall:
        hall.hall.load_language = lambda code: load_language(code, zone)
        for hours in (0, 40):
            world.clock += hours * HOUR
            page = plain_page_text(await hall.page(Person(OMER), f"/quick/{format_operation_id(ask)}"))
            assert page.count("7 pm") >= 2, datetime.fromtimestamp(world.clock / 1000, UTC)
            assert "8 pm" not in page
