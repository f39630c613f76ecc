"""Tests of the pages for archives of a group's old texts.

One member chooses files and signs their contents. All members can read and search them, and ask to remove a part.
"""

import json
import re
import shutil
from base64 import b64decode
from io import BytesIO
from pathlib import Path
from typing import Any
from zipfile import ZipFile
from zoneinfo import ZoneInfo

import pytest

from folkmoot.engine.home.hosted_room import HostedRoom, HostNotice, save_hosted_room
from folkmoot.features.archive.queries import get_local_day
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import MAX_ATTACHMENT
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Person
from tests.support.files.located_files import LATITUDE, build_photo, pack, unpack
from tests.support.files.loomio_exports import write_export
from tests.support.files.office_documents import build_docx
from tests.support.files.workbooks import build_zip
from tests.support.pages.page_client import PageClient, open_pages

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


async def add_with_originals(hall: PageClient, *files: tuple[str, bytes]) -> tuple[bytes, str]:
    """Import files of plain text as Ada, and keep them. Return the archive's id and its path."""
    preview = await upload_files(hall, ADA, *files)
    archive = await add_to_archive(hall, ADA, preview)
    for file in (file for group in preview["originals"] for file in group["files"]):
        body = {"on": archive, "texts": [0], "pages": [[file["number"], 1, None]]}
        hall.world.say(ADA, "archive.add", body, (archive,), texts=(file["label"], files[file["content"]][1].decode()))
        erase(hall, ADA, file["old"])
    await hall.hears()
    return archive, f"/archive/{format_operation_id(archive)}"


def erase(hall: PageClient, who: Person, places: list[Any]) -> None:
    for operation, index in places:
        id = parse_operation_id(operation)
        hall.world.say(who, "talk.erase", {"operation": id, "attachments": [index]}, (id,))


async def sign_pages(hall: PageClient, who: Person, archive: bytes, pages: list[dict[str, Any]]) -> None:
    erase(hall, who, [file for page in pages for file in page["files"]])
    for start in range(0, len(pages), 4):
        batch = pages[start : start + 4]
        places = [[page["entry"], page["page"], page["day"]] for page in batch]
        body = {"on": archive, "texts": list(range(len(batch))), "pages": places}
        hall.world.say(who, "archive.add", body, (archive,), texts=tuple(page["text"] for page in batch))
    erase(hall, who, [page["old"] for page in pages if page["old"]])
    await hall.hears()


async def download_original(hall: PageClient, path: str) -> bytes | None:
    """Return the file that the page of an entry links to, or None if it has no such link."""
    link = re.search(r'href="([^"]*/files/[^"]*)"', await hall.page(BEN, path))
    return link and await hall.download(BEN, link[1])


def count_stored(hall: PageClient, data: bytes) -> int:
    """Count the attachments with this content that the node still has."""
    service, council = hall.node.service, hall.world.council.id
    contents = (service.find_attachment(council, envelope.operation.id, 1) for envelope in hall.world.said)
    return sum(content is not None and content.data == data for content in contents)


@pytest.mark.slow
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
        assert "Archive 29 texts" in extract_text(await hall.page(BEN, "/us?show=tools"))
        (first, *_) = re.findall(rf'href="[^"]*({archive}/[^"]*)"', results)
        assert "I think we should ask three companies first." in await hall.page(BEN, first)
        assert (await hall.asks(BEN, f"{archive}/999"))[0] == 403
        assert (await hall.asks(BEN, "/archive/stolen"))[0] == 404

        again = await upload_files(hall, ADA, ("mill.json", write_export(30)))
        assert (again["groups"], again["told"][0]) == ([], "29 texts are in the archive already.")
        assert (await upload_files(hall, BEN, ("mill.json", write_export(30))))["groups"] == []


async def test_a_second_import_continues_after_a_broken_connection(tmp_path: Path) -> None:
    world = found_with_members("Ben")[0]
    async with open_pages(tmp_path, world) as hall:
        files = [("a.txt", b"The leaking roof. " * 1000), ("b.txt", b"The door")]
        preview = await upload_files(hall, ADA, *files)
        del preview["groups"][0]["pages"][1:]
        archive = await add_to_archive(hall, ADA, preview)
        again = await upload_files(hall, ADA, *files)
        assert [(page["entry"], page["page"]) for page in again["groups"][0]["pages"]] == [(0, 1), (1, 0)]
        assert await add_to_archive(hall, ADA, again) == archive
        last = await upload_files(hall, ADA, *files)
        assert (last["groups"], len(last["originals"][0]["files"])) == ([], 2)


async def test_file_with_the_same_name_replaces_nothing_unless_asked(tmp_path: Path) -> None:
    world = found_with_members("Ben")[0]
    async with open_pages(tmp_path, world) as hall:
        first, other, corrected = b"3 May 2019\nA leeking roof", b"4 June 2020\nA door", b"3 May 2019\nA leaking roof"
        archive, path = await add_with_originals(hall, ("Notes.txt", first), ("Plan.csv", b"Decision;Cost\nPaint;5"))
        assert (await upload_files(hall, ADA, ("Notes.txt", other)))["removals"] == []
        await add_with_originals(hall, ("Notes.txt", other), ("Plan.csv", b"Decision;Cost\nPaint;9"))
        assert "Archive 4 texts" in extract_text(await hall.page(BEN, "/us?show=tools"))
        assert await download_original(hall, f"{path}/0") == first

        (removal,) = (await upload_files(hall, ADA, ("Notes.txt", corrected)))["removals"]
        assert ("“Notes” (3 May 2019)" in removal["words"], removal["chosen"]) == (True, False)
        await sign_pages(hall, ADA, archive, removal["pages"])
        assert "Nothing found" in extract_text(await hall.page(BEN, "/search?q=leeking"))
        assert (count_stored(hall, first), count_stored(hall, other)) == (0, 1)
        # What was removed comes back only if it is ticked, but does not block the minutes of other days.
        preview = await upload_files(hall, ADA, ("Notes.txt", first), ("Notes.txt", b"5 July 2021\nA gate"))
        assert [(group["chosen"], group["pages"][0]["day"]) for group in preview["groups"]] == [
            (True, "2021-07-05"),
            (False, "2019-05-03"),
        ]


@pytest.mark.slow
async def test_original_of_a_table_is_stored_once_and_never_outlasts_a_row(tmp_path: Path) -> None:
    world = found_with_members("Ben")[0]
    async with open_pages(tmp_path, world) as hall:
        first = b"Date;Decision;Cost\n2019-05-03;A roof;5\n2019-06-03;Evict Zoe;0"
        longer = first + b"\n2019-07-03;A door;2"
        changed = longer.replace(b";5", b";6")
        for data in (first, first, longer, changed):
            archive, path = await add_with_originals(hall, ("Our list.csv", data))
            assert [await download_original(hall, f"{path}/{entry}") for entry in (0, 1)] == [data, data]
            assert [count_stored(hall, one) for one in (first, longer, changed)] == [
                one == data for one in (first, longer, changed)
            ]
        assert "The text was extracted from a file" in await hall.page(BEN, f"{path}/0")
        (address,) = re.findall(rf'({path}/files/[^"]*)"', await hall.page(BEN, f"{path}/0"))
        await hall.asks(BEN, address)
        assert hall.headers["content-disposition"].endswith("''Our%20list.csv")
        assert (await hall.asks(None, address))[0] != 200
        with ZipFile(
            BytesIO(await hall.download(BEN, f"/everything/{format_operation_id(world.council.id)}"))
        ) as saved:
            assert [saved.read(name) for name in saved.namelist()].count(changed) == 1

        _, removal = await hall.press(ADA, f"{path}/without", {"entry": 1})
        await sign_pages(hall, ADA, archive, [{**page, "files": []} for page in removal])  # As an older program does.
        assert (await download_original(hall, f"{path}/0"), (await hall.asks(BEN, address))[0]) == (None, 403)
        assert (await upload_files(hall, ADA, ("Our list.csv", changed)))["originals"] == []
        _, removal = await hall.press(ADA, f"{path}/without", {"entry": 0})
        await sign_pages(hall, ADA, archive, removal)
        assert count_stored(hall, changed) == 0


async def test_originals_with_more_than_their_text_are_not_selected(tmp_path: Path) -> None:
    world = found_with_members("Ben")[0]
    async with open_pages(tmp_path, world) as hall:
        text = "<w:p><w:r><w:t>A roof</w:t></w:r></w:p>"
        with ZipFile(large := BytesIO(build_docx(text)), "a") as document:
            document.writestr("word/media/image1.png", bytes(MAX_ATTACHMENT))
        preview = await upload_files(
            hall,
            ADA,
            ("mill.json", write_export(2)),
            ("folder.zip", build_zip({"a.txt": "A door"})),
            ("b.docx", build_docx(f'{text}<w:commentReference w:id="0"/>')),
            ("c.docx", large.getvalue()),
        )
        plain, hidden = preview["originals"]
        assert (plain["chosen"], [b64decode(file["content"]) for file in plain["files"]]) == (True, [b"A door"])
        assert (hidden["chosen"], hidden["words"].endswith(": b.docx")) == (False, True)
        assert "These files are larger than 16 MB, so only their text is added: c.docx." in preview["told"]


async def test_originals_lose_their_positions_or_are_not_selected(tmp_path: Path) -> None:
    async with open_pages(tmp_path, found_with_members("Ben")[0]) as hall:
        parts = unpack(build_docx("<w:p><w:r><w:t>A roof</w:t></w:r></w:p>")) | {"word/media/a.jpg": build_photo()}
        signed = pack(parts | {"_xmlsignatures/sig1.xml": b"<s/>"})
        preview = await upload_files(hall, ADA, ("a.docx", pack(parts)), ("b.docx", signed))
        cleaned, asked = preview["originals"]
        assert cleaned["chosen"]
        assert LATITUDE not in unpack(b64decode(cleaned["files"][0]["content"]))["word/media/a.jpg"]
        assert (asked["chosen"], asked["words"].endswith("where a photo was taken: b.docx")) == (False, True)


async def test_entry_shows_struck_words_notes_and_local_days(tmp_path: Path) -> None:
    world = found_with_members("Ben")[0]
    async with open_pages(tmp_path, world) as hall:
        post = {
            "text": "No ~~<dogs>~~ at https://x.org/~~a~~b",
            "notes": ["changed", "new"],
            "time": "2019-05-03T23:30Z",
        }
        page = {
            "text": json.dumps({"title": "Pets", "posts": [post]}),
            "entry": 0,
            "page": 0,
            "day": None,
            "old": None,
            "files": [],
        }
        archive = await add_to_archive(hall, ADA, {"archive": None, "title": "Old", "groups": [{"pages": [page]}]})
        html = await hall.page(BEN, f"/archive/{format_operation_id(archive)}/0")
        assert re.search(r"<s>.*&lt;dogs&gt;.*</s>", html)
        assert 'href="https://x.org/~~a~~b"' in html
        assert "This was changed later." in html
        assert get_local_day(post["time"], ZoneInfo("Asia/Tokyo")) == "2019-05-04"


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
        monkeypatch.setattr("folkmoot.web.hosted_space._MAX_COUNCIL_BYTES", 100_000)
        assert "There is no space left for an archive here." in await hall.page(ADA, "/archive/new")


@pytest.mark.slow
async def test_original_files_are_in_the_download_of_everything(tmp_path: Path) -> None:
    world, _ = found_with_members("Ben")
    files = [("May.md", b"# May\n\nThe **roof** leaks."), ("June.html", b"<p>It was mended.</p><script></script>")]
    async with open_pages(tmp_path, world) as hall:
        await add_with_originals(hall, *files)
        data = await hall.download(BEN, f"/everything/{format_operation_id(world.council.id)}")
    with ZipFile(BytesIO(data)) as saved:
        contents = {name: saved.read(name) for name in saved.namelist()}
    names = [name for _, original in files for name, content in contents.items() if content == original]
    assert [Path(name).suffix for name in names] == [".md", ".txt"]
    assert all(any(f'href="{name}"'.encode() in page for page in contents.values()) for name in names)
