"""Tests of apps (HTML files attached to a proposal): which file is the app, and which scripts run in it."""

import json
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.api.routes.signed_operations import check_signed
from folkmoot.features.app import proposal_apps_queries, queries
from folkmoot.features.app.app_html import (
    MAX_APP_BYTES,
    build_app_headers,
    decode_app_html,
    insert_first_script,
    list_scripts,
)
from folkmoot.features.app.changes_queries import get_app_changes
from folkmoot.features.app.proposal_apps_queries import App, find_app, list_used_apps, load_app_html
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.farm_councils import ADA, BEN, CYD, make_council
from tests.support.councils.small_councils import Person, World
from tests.support.harness.step_counter import count_instructions
from tests.support.pages.page_client import PageClient, open_pages, plain_page_text

PAGE = "<!doctype html><h1>%s</h1>"


@pytest.mark.parametrize(
    ("saved", "is_app"),
    [
        (b"<!doctype html>\n<p>", True),
        (b"\xef\xbb\xbf\r\n <!DOCTYPE HTML>", True),
        ("<!doctype html><p>Äpfel".encode("utf-16"), True),
        ("<!doctype html><p>Äpfel".encode("windows-1252"), True),
        (b"```html\n<!doctype html>\n```\n", True),
        (b"<!-- made by Ben -->\n<html lang=de>", True),
        (
            b'<?xml version="1.0"?>\n<!-- a -->\n<!-- b -->\n<!DOCTYPE html PUBLIC "-//W3C//DTD XHTML 1.0 Strict//EN" "">',
            True,
        ),
        (b"<!doctype html><meta charset=windows-874>\xa1", True),
        (b"<!doctype html><meta charset=windows-9999>\xa1", True),
        ("<!doctype html><p>Äpfel".encode("utf-16-le"), True),
        ("<HTML><p>Äpfel".encode("utf-16-be"), True),
        ("\ufeff <!DocType html>".encode("utf-16-be"), True),
        (b"<p>Hello</p>", False),
        (b"Look: <!doctype html>", False),
        (b"%PDF-1.7 \x00\xff", False),
        (b"", False),
        (b"<!doctype html>" + b" " * MAX_APP_BYTES, False),
    ],
)
def test_a_files_content_decides_whether_it_is_an_app(saved: bytes, is_app: bool) -> None:
    html = decode_app_html(saved)
    assert (html is not None) == is_app
    assert html is None or "�" not in html


def test_a_photo_is_not_decoded() -> None:
    photo = b"\xff\xd8\xff\xe0" + bytes(range(256)) * 100
    with count_instructions() as work:
        assert decode_app_html(photo) is None
    assert work.steps < 100


@pytest.mark.parametrize("name", ["utf-8", "windows-1254", "iso-8859-9"])
def test_decoding_preserves_every_character(name: str) -> None:
    """Scripts in an app rely on characters that look like others, such as the non-breaking space or the Kelvin sign."""
    page = f"<!doctype html><meta charset={name}><script>const seen = /[\xa0çğ]/;</script>"
    assert decode_app_html(page.encode(name)) == page
    assert decode_app_html("<html><script>/[\u212a\u0340]/".encode()) == "<html><script>/[\u212a\u0340]/"


def test_the_halls_own_script_comes_first_after_the_doctype() -> None:
    for before in ("<!doctype html>", "<?xml version='1.0'?><!-- a --><!DOCTYPE html PUBLIC ''>"):
        assert (
            insert_first_script(f"{before}<script>own()</script>", "first()")
            == f"{before}<script>first()</script><script>own()</script>"
        )
    assert insert_first_script("<!-- a --><html><p>", "first()") == "<script>first()</script><!-- a --><html><p>"


def test_listed_scripts_are_those_that_a_browser_runs() -> None:
    page = """<!doctype html><title>Ben's "list <b</title><!-- <script>old()</script> --><!--><script src=/moot.js></script>
<p class=a onclick="a &amp;&amp; b('>')" title='<script>'>x</p><br/><img onerror = go() alt=><svg onload='f("y")'/><style>p > a {}</style>
<SCRIPT type="module">
import "x"; if (a<b) "<p>";
</SCRIPT ><textarea><script>text()</script></textarea><p onclick>"""
    assert list(list_scripts(page)) == ["a && b('>')", "go()", 'f("y")', '\nimport "x"; if (a<b) "<p>";\n']
    assert build_app_headers("http://hall.test", page)["content-security-policy"].count("'sha256-") == 4


@given(
    st.lists(
        st.sampled_from(
            ["<", "<!--", "-->", "<script", "</script>", "<a ", "on=", "onx", "=", '"', "'", ">", "/", " ", "x"]
        )
    )
)
def test_scripts_can_be_listed_for_arbitrary_markup(parts: list[str]) -> None:
    assert all(one and one in "".join(parts) for one in list_scripts("".join(parts)))


def propose_files(world: World, who: Person, *files: str | bytes, on: bytes | None = None) -> bytes:
    """Open a proposal with these attached files, or amend the proposal `on`, and return the operation's id."""
    body = {"title": 0, "text": 1, "files": list(range(2, 2 + len(files)))}
    texts = ("Cakes", "Let us try it.", *files)
    if on is None:
        return world.say(who, "proposal.open", body, texts=texts)
    return world.say(who, "proposal.amend", {**body, "proposal": on, "replaces": on}, (on,), texts=texts)


@pytest.mark.trio
async def test_a_new_app_has_to_be_utf8_but_a_stored_one_opens_and_can_be_amended(tmp_path: Path) -> None:
    world, _ = make_council()
    old_app = (PAGE % "Äpfel").encode("windows-1252")
    stored = propose_files(world, ADA, old_app)
    async with open_pages(tmp_path / "hall", world) as hall:
        assert load_app_heading(hall, stored) == "Äpfel"

        def check(file: bytes | str, on: bytes | None = None) -> str | None:
            propose_files(world, ADA, file, on=on)
            rejected = check_signed(hall.node.service, world.said[-1])
            return None if rejected is None else rejected.refusal.rule

        assert check(old_app) == "app-encoding"
        assert check(old_app + b"<p>", on=stored) == "app-encoding"
        assert check(old_app, on=stored) is None
        assert check(PAGE % "Äpfel") is None
        assert check("Äpfel".encode("windows-1252")) is None


def adopt_version(world: World, proposal: bytes, version: bytes) -> None:
    effect = {"kind": "adopt", "proposal": proposal, "version": version, "replaces": None}
    motion = world.move(ADA, effect, (version,))
    for who in (BEN, CYD):
        world.assent(who, motion)
    world.epoch()


def find_proposal_app(hall: PageClient, proposal: bytes, version: bytes | None = None) -> App | None:
    service, stored = hall.node.service, hall.node.service.councils[hall.world.council.id]
    return find_app(service, stored, PeopleNames(service, stored), stored.discussion.proposals[proposal], version)


def load_app_heading(hall: PageClient, proposal: bytes, version: bytes | None = None) -> str | None:
    """Return the heading of the app that a proposal's page opens, or None if there is no app.

    version: the version of the proposal, by default the one that the page shows.
    """
    app = find_proposal_app(hall, proposal, version)
    service, stored = hall.node.service, hall.node.service.councils[hall.world.council.id]
    return (
        None
        if app is None
        else (load_app_html(service, stored, app) or "").removeprefix("<!doctype html><h1>").removesuffix("</h1>")
    )


@pytest.mark.trio
async def test_adopted_app_is_replaced_only_by_a_decision(tmp_path: Path) -> None:
    world, _ = make_council()
    cakes = propose_files(world, ADA, "A recipe", PAGE % "Cakes", "A plan")
    path = f"/a/{format_operation_id(cakes)}"

    def name_files(*called: str) -> None:
        world.say(ADA, "talk.names", {"on": cakes, "names": 0}, (cakes,), texts=("\n".join(called),))

    async with open_pages(tmp_path, world) as hall:
        assert load_app_heading(hall, cakes) == "Cakes"
        assert "We have not decided on this app yet." in plain_page_text(await hall.page(BEN, path))
        assert "Cakes" not in await hall.page(BEN, "/us?show=tools")
        adopt_version(world, cakes, cakes)
        name_files("recipe.html", "cakes.txt", "plan.html")
        world.say(ADA, "talk.erase", {"operation": cakes, "attachments": [3, 4]}, (cakes,))
        other = propose_files(world, CYD, PAGE % "Cakes", PAGE % "Cyd's own", on=cakes)
        await hall.hears()
        assert load_app_heading(hall, cakes) == "Cakes", (
            "neither a name nor a text that nobody decided on opens in its place"
        )
        page = await hall.page(BEN, path)
        assert "We have not decided" not in page
        assert f'data-version="{format_operation_id(cakes)}"' in page
        assert "Cakes An app by" in plain_page_text(await hall.page(BEN, "/us?show=tools"))
        # A reader who opens the other version sees whose it is, on the page and in each question.
        assert load_app_heading(hall, cakes, other) == "Cyd's own"
        page = await hall.page(BEN, f"{path}?text={format_operation_id(other)}")
        assert page.count("We have not decided on this app yet.") == 2
        assert (
            f'href="/c/{format_operation_id(world.council.id)}{path}?text={format_operation_id(other)}"'
            in await hall.page(BEN, f"/p/{format_operation_id(cakes)}?text={format_operation_id(other)}")
        )
        assert (await hall.asks(BEN, f"{path}?text={format_operation_id(world.council.id)}"))[0] == 403


@pytest.mark.trio
async def test_an_erased_app_is_not_replaced_by_another_file(tmp_path: Path) -> None:
    world, _ = make_council()
    two = propose_files(world, ADA, PAGE % "First", PAGE % "Second")
    none = propose_files(world, ADA, "A plan")
    async with open_pages(tmp_path, world) as hall:
        assert load_app_heading(hall, two) == "Second"
        assert find_proposal_app(hall, none) is None
        world.say(ADA, "talk.erase", {"operation": two, "attachments": [3]}, (two,))
        await hall.hears()
        assert find_proposal_app(hall, two) is None
        assert "The file for this app has not arrived yet." in plain_page_text(
            await hall.page(BEN, f"/a/{format_operation_id(two)}")
        )


@pytest.mark.trio
async def test_entries_can_be_searched_hidden_and_erased(tmp_path: Path) -> None:
    world, _ = make_council()
    app = propose_files(world, ADA, PAGE % "Cakes")
    adopt_version(world, app, app)

    def add_entry(who: Person, title: str) -> bytes:
        body = {"on": app, "version": app, "word": "bring", "title": 0, "text": 1}
        return world.say(who, "app.say", body, (app,), texts=(title, "With cream."))

    async with open_pages(tmp_path, world) as hall:
        assert "Plum cake" not in await hall.page(BEN)
        add_entry(BEN, "My own")
        rude, plum = add_entry(CYD, "Rude cake"), add_entry(CYD, "Plum cake")
        await hall.hears()
        seen = plain_page_text(await hall.page(BEN))
        assert "News Cakes" in seen
        assert ": Plum cake" in seen
        results = await hall.page(BEN, "/search?q=plum")
        path = f"/w/{format_operation_id(plum)}"
        assert path in results
        entry_page = await hall.page(BEN, path)
        assert "Plum cake" in entry_page
        assert "With cream." in entry_page
        assert "posted in an app" in entry_page
        assert f"/a/{format_operation_id(app)}#{format_operation_id(plum)}" in entry_page
        assert 'data-attachments="0 1"' in await hall.page(CYD, path)
        for who in (ADA, BEN):
            world.say(who, "talk.hide", {"on": rude, "hidden": True, "reason": 0}, (rude,), texts=("Rude.",))
        world.say(CYD, "talk.erase", {"operation": plum, "attachments": [0, 1]}, (plum,))
        await hall.hears()
        assert "cake" not in await hall.page(BEN)
        assert "This was deleted." in await hall.page(BEN, path)
        assert "Rude cake" not in await hall.page(BEN, "/search?q=cake")
        service, stored = hall.node.service, hall.node.service.councils[world.council.id]
        entries = [
            (entry.title, entry.erased, entry.folded, entry.attachments)
            for entry in queries.list_app_entries(service, stored, app)
        ]
        assert entries == [
            ("My own", False, False, [0, 1]),
            ("Rude cake", False, True, [0, 1]),
            (None, True, False, []),
        ]


@pytest.mark.trio
async def test_page_receives_only_changes_and_rebuilds_the_full_list(tmp_path: Path) -> None:
    world, _ = make_council()
    app = world.proposal(ADA)

    def add_entry(who: Person, title: str, **more: Any) -> bytes:
        body = {"on": app, "version": app, "word": "bring", "title": 0}
        return world.say(who, "app.say", body, (app,), texts=(title,), **more)

    async with open_pages(tmp_path, world) as hall:
        service, stored = hall.node.service, hall.node.service.councils[world.council.id]
        mark, page, sent = "", list[Any](), list[int]()

        async def poll_changes() -> int:
            """Ask for changes as the page does, and return the number of new entries."""
            nonlocal mark, page
            await hall.hears()
            changes = json.loads(msgspec.json.encode(get_app_changes(service, stored, app, mark)))
            mark, new_entries = changes["mark"], changes["entries"] or []
            if changes["entries"] is not None:
                outdated = {*changes.get("gone", ()), *(entry["id"] for entry in new_entries)}
                page = [entry for entry in page if entry["id"] not in outdated] if "places" in changes else []
                for index, entry in zip(changes.get("places", range(len(new_entries))), new_entries, strict=True):
                    page.insert(index, entry)
            assert page == msgspec.to_builtins(queries.list_app_entries(service, stored, app))
            return len(new_entries)

        before = tuple(world.council.heads())
        cakes = [add_entry(BEN, f"Cake {number}") for number in range(5)]
        sent.append(await poll_changes())
        sent.append(await poll_changes())
        # One member was offline, and their entry is sorted in among the others.
        late = add_entry(CYD, "Late", deps=before)
        sent.append(await poll_changes())
        world.say(ADA, "comment.write", {"on": cakes[1], "text": 0}, (cakes[1],), texts=("Good.",))
        world.say(BEN, "talk.erase", {"operation": cakes[3], "attachments": [0]}, (cakes[3],))
        sent.append(await poll_changes())
        world.say(ADA, "talk.hide", {"on": late, "hidden": True, "reason": 0}, (late,), texts=("No.",))
        sent.append(await poll_changes())
        assert sent == [5, 0, 1, 2, 1]
        assert get_app_changes(service, stored, app, "other.3").places is None


@pytest.mark.trio
@pytest.mark.parametrize(
    ("visibility", "words"),
    [("members", "Everyone in Farm can read it"), ("public", "Anyone can read it, members or not, with your name.")],
)
async def test_a_question_in_an_app_says_who_reads_the_answer(tmp_path: Path, visibility: str, words: str) -> None:
    world, _ = make_council(visibility=visibility)
    app = propose_files(world, ADA, PAGE % "Cakes")
    async with open_pages(tmp_path, world) as hall:
        page = plain_page_text(await hall.page(BEN, f"/a/{format_operation_id(app)}"))
        assert words in page
        assert "Never type your 24 recovery words into an app." in page


@pytest.mark.trio
async def test_now_does_not_search_the_files_of_adopted_texts_for_apps(tmp_path: Path) -> None:
    world, _ = make_council()
    text = propose_files(world, ADA, f"A file that only {tmp_path} has.")
    adopt_version(world, text, text)
    async with open_pages(tmp_path, world) as hall:
        for path, is_read in (("", False), ("/us?show=tools", True)):
            await hall.page(BEN, path)
            assert ((text, 2) in proposal_apps_queries._APP_FILES) is is_read


def list_titles(apps: Sequence[App]) -> list[str]:
    return [app.title for app in apps]


@pytest.mark.trio
async def test_all_apps_in_use_are_listed_by_title(tmp_path: Path) -> None:
    world, _ = make_council()
    for _ in range(2):
        app = propose_files(world, ADA, PAGE % "Cakes")
        adopt_version(world, app, app)
    async with open_pages(tmp_path, world) as hall:
        service, stored = hall.node.service, hall.node.service.councils[world.council.id]
        assert list_titles(list_used_apps(service, stored, PeopleNames(service, stored))) == ["Cakes", "Cakes"]


@pytest.mark.parametrize("filler", [b"\n", b"\r"])
def test_a_file_that_is_slow_to_decode_is_no_app(filler: bytes) -> None:
    are_apps = [decode_app_html(b"<!doctype html>" + filler * count) is not None for count in (1000, 200_001)]
    assert are_apps == [True, False]


def test_one_invalid_byte_does_not_garble_a_stored_app() -> None:
    assert "Äpfel" in decode_app_html((PAGE % "Äpfel").encode() + b"<!-- \xa9 -->")
