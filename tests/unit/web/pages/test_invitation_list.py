"""Tests of creating an invitation for each person on a list of members, and of showing who has not joined yet."""

import re
from pathlib import Path

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = pytest.mark.trio

ADA = Person("Ada")
DAY = 86_400_000


async def invite_person(hall: PageClient, name: str, days: int = 14) -> bytes:
    """Create an invitation for `name` that is valid for `days`, as the page's script does, and return its id."""
    invitation = hall.world.invite(ADA, expires=hall.world.clock + days * DAY)
    await hall.hears()
    body = {"invitation": format_operation_id(invitation.id), "seed": invitation.seed.hex(), "whom": name}
    status, _ = await hall.press(ADA, "/letters", body)
    assert status == 200
    return invitation.id


def list_missing_names(page: str) -> list[str]:
    _, _, part = page.partition('id="missing"')
    return re.findall(r'<li dir="auto">([^<]+?)(?: <|</)', part.partition("</section>")[0])


async def test_invitation_for_a_chat_opens_for_a_day_and_no_longer(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    world = World(named=True)
    async with open_pages(tmp_path / "home", world) as hall:
        monkeypatch.setattr(hall.hall.invitation_codes, "_now", lambda: world.clock / 1000)
        ends, codes = world.clock + DAY, []
        for expires in (ends, ends + 13 * DAY):  # for a chat, and on paper
            invitation = world.invite(ADA, expires=expires)
            await hall.hears()
            body = {"invitation": format_operation_id(invitation.id), "seed": invitation.seed.hex()}
            codes.append((await hall.press(ADA, "/letters", body))[1]["digits"])
        for world.clock, expected in ((ends - 1000, [200, 200]), (ends + 1000, [403, 200])):
            assert [(await hall.press(ADA, "//open", {"text": code}))[0] for code in codes] == expected


async def test_the_list_shows_who_has_not_joined_yet(tmp_path: Path) -> None:
    world = World(named=True)
    async with open_pages(tmp_path / "home", world) as hall:
        _, plan = await hall.press(ADA, "/letters/list", {"text": "ada\nUma Lind\n\n- Vic <vic@example.org>"})
        assert plan == {"names": ["Uma Lind", "Vic"], "others": ["ada"]}
        uma, _ = [await invite_person(hall, name) for name in plan["names"]]
        assert list_missing_names(await hall.page(ADA, "/letters")) == ["Uma Lind", "Vic"]
        status, known = await hall.press(ADA, "/letters/list", {"text": "Ada\nVic"})
        assert (status, known["rule"]) == (400, "invite-known")
        world.clock += 20 * DAY
        page = await hall.page(ADA, "/letters")
        assert list_missing_names(page) == ["Uma Lind", "Vic"], "the names stay when the invitations have expired"
        assert 'data-names="Uma Lind\nVic"' in page
        await invite_person(hall, "Vic")
        assert 'data-names="Uma Lind"' in await hall.page(ADA, "/letters")
        world.say(ADA, "council.uninvite", {"invitation": uma}, (uma,))
        await hall.hears()
        assert list_missing_names(await hall.page(ADA, "/letters")) == ["Vic"]


async def test_empty_overlong_and_unreadable_lists_are_refused(tmp_path: Path) -> None:
    world = World(named=True)
    async with open_pages(tmp_path / "home", world) as hall:
        for text, rule in (
            ("", "invite-none"),
            ("12", "invite-none"),
            ("Uma Lind\nVic\numa  lind", "invite-twice"),
            ("Uma, Vic, Wen", "invite-table"),
            ("Uma\n0171 555", "invite-table"),
            ("\n".join(f"Person {chr(65 + index)}" for index in range(26)), "invite-many"),
        ):
            status, error = await hall.press(ADA, "/letters/list", {"text": text})
            assert (status, error["rule"]) == (400, rule)
        status, read = await hall.press(ADA, "/letters/names", b"Name;Flat\nUma;1\n")
        assert (status, read["text"], read["tables"][0]["headings"]) == (200, "Uma", ["Name", "Flat"])
        _, plan = await hall.press(ADA, "/letters/list", {"text": "Roe, Vic, Jr.", "checked": ["Roe, Vic, Jr."]})
        assert plan["names"] == ["Roe, Vic, Jr."]
        status, error = await hall.press(ADA, "/letters/names", b"\x89PNG\r\n\x1a\n\0\0")
        assert status == 400


async def test_code_stores_no_secret_that_is_longer_than_a_key(tmp_path) -> None:
    world = World(named=True)
    invitation = world.invite(ADA)
    async with open_pages(tmp_path / "home", world) as hall:
        body = {"invitation": format_operation_id(invitation.id), "seed": "00" * 30_000}
        assert (await hall.post(ADA, "/letters", body))[0] == 400
        assert not hall.hall.invitation_codes.has_invitation(invitation.id)
