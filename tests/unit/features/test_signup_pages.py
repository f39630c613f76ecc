"""Tests of what members read about sign-up lists: on their pages, under "Now" and in calendars."""

import re
from pathlib import Path

import pytest

from folkmoot.features.signup.calendar import list_events
from folkmoot.formats.i18n.languages import load_language
from folkmoot_protocol.ids import format_operation_id
from tests.life.commune import DAY, Commune
from tests.life.life_events import leave
from tests.life.signup import cancel_places, change_places, close_signups, give_up_place, offer_places, sign_up
from tests.support.pages.page_client import open_pages


def fill_signup_list() -> tuple[Commune, bytes]:
    """Return a commune and the id of Ada's offer of two places, which Ben and Cyd have taken while Dov waits."""
    c = Commune.of(5)
    on = offer_places(c, "Ada", b"", 0)
    for name in ("Ben", "Cyd", "Dov"):
        sign_up(c, name, on, 0)
        c.epoch()
    return c, on


def list_asked(c: Commune) -> dict[str, str]:
    return {name: one.kind for name in c.here() for one in c.now(name) if one.kind.startswith("signup")}


def test_members_are_told_of_each_change_until_they_answer() -> None:
    c, on = fill_signup_list()
    assert list_asked(c) == {}
    leave(c, "Ben", b"", 0)
    c.epoch()
    c.pass_by(DAY)
    assert list_asked(c) == {"Dov": "signup-place"}
    sign_up(c, "Dov", on, 0)
    assert list_asked(c) == {}
    change_places(c, "Ada", on, 0)
    assert list_asked(c) == {"Dov": "signup-wait"}
    give_up_place(c, "Dov", on, 0)
    change_places(c, "Ada", on, 2)
    assert list_asked(c) == {"Eve": "signup"}
    close_signups(c, "Ada", on, 0)
    c.say("Eve", "signup.answer", {"on": on, "slot": 0, "says": "place"}, on)  # she had signed this while offline
    assert list_asked(c) == {"Eve": "signup-late"}
    cancel_places(c, "Ada", on, 0)
    assert list_asked(c) == {"Cyd": "signup-cancelled", "Eve": "signup-cancelled"}
    c.pass_by(7 * DAY)
    assert list_asked(c) == {}


@pytest.mark.trio
async def test_pages_show_places_the_waiting_list_and_that_the_organiser_left(tmp_path: Path) -> None:
    c, on = fill_signup_list()
    page = f"/signup/{format_operation_id(on)}"
    async with open_pages(tmp_path, c.world) as hall:

        async def read(name: str, path: str) -> str:
            await hall.hears()
            return " ".join(re.sub(r"<[^>]*>", " ", await hall.page(c.people[name].person, path)).split())

        assert "Offer places" in await read("Eve", "/signup")
        assert "Sign-up lists" in await read("Eve", "/us?show=tools")
        assert "Places taken: 2 of 2 Join the waiting list Ben Cyd Waiting list 1. Dov" in await read("Eve", page)
        assert "Cancel for everyone" not in await read("Eve", page)
        assert "Cancel for everyone" in await read("Ada", page)
        assert "You are number 1 on the waiting list." in await read("Dov", "/signup")
        give_up_place(c, "Ben", on, 0)
        assert "You have a place. Keep my place Give up my place" in await read("Dov", "")
        change_places(c, "Ada", on, 2)
        assert "1 place free" in await read("Eve", "/signup")
        sign_up(c, "Eve", on, 0)
        assert "not certain until the counting computer confirms it" in await read("Eve", page)
        dates = list_events(c.shelf, c.council, c.member("Dov"), load_language())
        assert [one.words for one in dates] == ["> The lake"]
        leave(c, "Ada", b"", 0)
        c.epoch()
        assert "This is cancelled, because Ada has left." in await read("Cyd", "")
