"""Tests of the pages for archives of a group's old texts.

One member chooses files and signs their contents. All members can read and search them, and ask to remove a part.
"""

import json
import re
import shutil
from pathlib import Path
from typing import Any

import pytest

from node.home.hosted_room import HostedRoom, HostNotice, save_hosted_room
from protocol.codec import encode
from protocol.ids import format_operation_id, parse_operation_id
from tests.attacks.councils import found_with_members
from tests.loomio_exports import write_export
from tests.page_client import PageClient, open_pages
from tests.small_councils import Person

pytestmark = pytest.mark.trio

ADA, BEN = Person("Ada"), Person("Ben")


def extract_text(html: str) -> str:
    return " ".join(re.sub("<[^>]+>", " ", html.partition("<main")[2]).split())


async def upload_files(hall: PageClient, who: Person, *files: tuple[str, bytes]) -> dict[str, Any]:
    status, preview = await hall.press(who, "/archive/new", encode([list(file) for file in files]))
    assert status == 200, preview
    return dict(preview)


async def add_to_archive(hall: PageClient, who: Person, preview: dict[str, Any]) -> bytes:
    """Sign all pages of an import preview, as the page's script does, and return the archive's id."""
    world = hall.world
    if preview["archive"]:
        archive = parse_operation_id(preview["archive"])
    else:
        archive = world.say(who, "archive.open", {"title": 0}, texts=(preview["title"],))
    pages = [page for group in preview["groups"] for page in group["pages"]]
    await sign_pages(hall, who, archive, pages)
    return archive


async def sign_pages(hall: PageClient, who: Person, archive: bytes, pages: list[dict[str, Any]]) -> None:
    for start in range(0, len(pages), 4):
        batch = pages[start : start + 4]
        places = [[page["entry"], page["page"], page["day"]] for page in batch]
        body = {"on": archive, "texts": list(range(len(batch))), "pages": places}
        hall.world.say(who, "archive.add", body, (archive,), texts=tuple(page["text"] for page in batch))
    for page in pages:
        if page["old"]:
            old = parse_operation_id(page["old"][0])
            hall.world.say(who, "talk.erase", {"operation": old, "attachments": [page["old"][1]]}, (old,))
    await hall.hears()


async def test_an_export_becomes_a_searchable_archive(tmp_path: Path) -> None:
    world = found_with_members("Ben")[0]
    async with open_pages(tmp_path, world) as hall:
        assert "Nothing yet." in await hall.page(ADA, "/archive")
        preview = await upload_files(hall, ADA, ("mill.json", write_export(30)))
        assert preview["title"] == "Mill Lane"
        assert [group["chosen"] for group in preview["groups"]] == [True, True, False]
        archive = f"/archive/{format_operation_id(await add_to_archive(hall, ADA, preview))}"
        assert f'{archive}"' in await hall.page(BEN, "/archive")
        rows = extract_text(await hall.page(BEN, archive))
        assert "The people named in them did not sign them here." in rows
        results = await hall.page(BEN, "/search?q=companies")
        assert "In the archive “Mill Lane”" in results
        assert "Archive 29 texts" in extract_text(await hall.page(BEN, "/us"))
        (first, *_) = re.findall(rf'href="[^"]*({archive}/[^"]*)"', results)
        assert "I think we should ask three companies first." in await hall.page(BEN, first)
        assert (await hall.asks(BEN, f"{archive}/999"))[0] == 403
        assert (await hall.asks(BEN, "/archive/stolen"))[0] == 404

        again = await upload_files(hall, ADA, ("mill.json", write_export(30)))
        assert (again["groups"], again["told"][0]) == ([], "29 texts are in the archive already.")
        assert (await upload_files(hall, BEN, ("mill.json", write_export(30))))["groups"] == []


async def test_a_newer_export_continues_the_archive(tmp_path: Path) -> None:
    world = found_with_members("Ben")[0]
    async with open_pages(tmp_path, world) as hall:
        preview = await upload_files(hall, ADA, ("a.txt", b"The leaking roof"), ("b.txt", b"The door"))
        pages = preview["groups"][0]["pages"]
        del pages[1:]  # the connection broke in between
        archive = await add_to_archive(hall, ADA, preview)
        newer = await upload_files(hall, ADA, ("a.txt", b"The new roof"), ("b.txt", b"The door"))
        assert newer["archive"] == format_operation_id(archive)
        assert newer["told"] == ["1 text has changed since, and replaces the earlier copy."]
        assert await add_to_archive(hall, ADA, newer) == archive
        assert "The new roof" in await hall.page(BEN, f"/archive/{newer['archive']}/0")
        assert "The door" in await hall.page(BEN, f"/archive/{newer['archive']}/1")
        assert "Nothing found" in extract_text(await hall.page(BEN, "/search?q=leaking"))


async def test_removed_texts_are_not_imported_again(tmp_path: Path) -> None:
    world = found_with_members("Ben")[0]
    async with open_pages(tmp_path, world) as hall:
        export = write_export(20, odd=False)
        archive = await add_to_archive(hall, ADA, await upload_files(hall, ADA, ("mill.json", export)))
        path = f"/archive/{format_operation_id(archive)}"
        assert "Rosa" in await hall.page(BEN, "/search?q=Rosa")
        status, _ = await hall.press(BEN, f"{path}/without", {"by": "Rosa"})
        assert status == 403
        _, changed = await hall.press(ADA, f"{path}/without", {"by": "Rosa"})
        await sign_pages(hall, ADA, archive, changed)
        _, removed = await hall.press(ADA, f"{path}/without", {"entry": 3})
        await sign_pages(hall, ADA, archive, removed)
        assert "Nothing found" in extract_text(await hall.page(BEN, "/search?q=Rosa"))
        assert "This was deleted." in await hall.page(BEN, f"{path}/3")
        preview = await upload_files(hall, ADA, ("mill.json", export))
        assert "Rosa" not in json.dumps(preview["groups"])
        assert all(page["entry"] != 3 for group in preview["groups"] for page in group["pages"])


async def test_files_that_cannot_be_read_are_named(tmp_path: Path) -> None:
    world = found_with_members("Ben")[0]
    async with open_pages(tmp_path, world) as hall:
        for name, data, message in (
            ("a.json", b"{}", "not an export of Loomio"),
            ("a.doc", b"\xd0\xcf\x11\xe0", "None of these files can be read here"),
            ("a.txt", b" ", "This file is empty"),
            ("a.zip", b"PK\3\4broken", "damaged"),
            ("a.csv", b"Date;Decision", "There is nothing below the headings"),
        ):
            status, answer = await hall.press(ADA, "/archive/new", encode([[name, data]]))
            assert status == 400
            assert message in answer["message"]
        preview = await upload_files(hall, ADA, ("a.txt", b"Text"), ("b.doc", b"\xd0\xcf\x11\xe0"))
        assert "These files cannot be read here: b.doc." in preview["told"][0]
        for wrong in (b"\x80", b"\x81\x01", b"no"):
            assert (await hall.press(ADA, "/archive/new", wrong))[0] == 400


async def test_full_disk_is_reported_before_the_upload(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    world = found_with_members("Ben")[0]
    async with open_pages(tmp_path, world) as hall:
        assert 'type="file"' in await hall.page(ADA, "/archive/new")
        usage = type(shutil.disk_usage(tmp_path))
        monkeypatch.setattr(shutil, "disk_usage", lambda _: usage(10**10, 10**10 - 150_000_000, 150_000_000))
        page = await hall.page(ADA, "/archive/new")
        assert "There is no space left for an archive here." in page
        assert 'type="file"' not in page


async def test_hosted_archive_is_limited_by_the_servers_quota(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    save_hosted_room(tmp_path, HostedRoom("https://abcdefghjk.valley.test", HostNotice("Valley")))
    world = found_with_members("Ben")[0]
    async with open_pages(tmp_path, world) as hall:
        preview = await upload_files(hall, ADA, ("mill.json", write_export(10)))
        assert 150_000_000 < preview["room"] <= 200_000_000
        assert await add_to_archive(hall, ADA, preview)
        monkeypatch.setattr("node.web.hosted_space._MAX_COUNCIL_BYTES", 100_000)
        assert "There is no space left for an archive here." in await hall.page(ADA, "/archive/new")
