"""Tests that an uploaded file cannot take the node's memory or time, however it is built."""

import json
import sys
import threading
from pathlib import Path

import pytest
import trio
import trio.testing

from folkmoot.features.order.price_list import parse_price_list
from folkmoot.formats.file_formats.archives import entry
from folkmoot.formats.file_formats.archives.reader import read_source
from folkmoot.runtime.maintenance.systemd import Unit
from folkmoot.support import upload_reading
from folkmoot.support.text_files import LineError, raise_file_error
from folkmoot.support.upload_reading import read_upload
from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed
from tests.attacks.councils import found_with_members
from tests.support.files.workbooks import build_zip
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio


def build_swelling_sheet() -> bytes:
    """Return a small spreadsheet with one repeated cell, which takes 300 MB when it is read."""
    attributes = 'office:value-type="string" table:number-columns-repeated="3000"'
    cell = f"<table:table-cell {attributes}><text:p>{'a' * 100_000}</text:p></table:table-cell>"
    table = f'<table:table table:name="a"><table:table-row>{cell}</table:table-row></table:table>'
    kind = "application/vnd.oasis.opendocument.spreadsheet"
    return build_zip({"mimetype": kind, "META-INF/manifest.xml": "<a/>", "content.xml": table})


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="only Linux limits a process's memory")
async def test_pages_refuse_a_file_that_takes_too_much_memory(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(upload_reading, "_MAX_BYTES", 120 << 20)
    sheet = build_swelling_sheet()
    bodies = {
        "/archive/new": encode([["a.ods", sheet]]),
        "/before/money": encode([sheet, "EUR", [], {}]),
        "/letters/names": sheet,
        "/orders/list": sheet,
    }
    world, (_, ben) = found_with_members("Ben")
    async with open_pages(tmp_path, world) as hall:
        for path, body in bodies.items():
            status, answer = await hall.press(ben, path, body)
            assert status == 400, path
            assert "too much to be read" in answer["message"], path
        status, answer = await hall.press(ben, "/before/money", encode([b"who,how much\nBen,4", "EUR", ["Ada"], {}]))
        assert status == 200, answer


async def test_a_file_that_takes_too_long_is_refused(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(upload_reading, "_MAX_SECONDS", 0.5)
    with pytest.raises(Malformed, match="too much to be read"):
        await read_upload(read_source, [("a.md", b"# a" + b" " * 200_000 + b"b")])


async def test_only_two_files_are_read_at_once_and_the_others_wait(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sys, "executable", None)
    finish = threading.Event()
    async with trio.open_nursery() as nursery:
        for _ in range(5):
            nursery.start_soon(read_upload, finish.wait)
        await trio.testing.wait_all_tasks_blocked()
        reading = trio.to_thread.current_default_thread_limiter().borrowed_tokens
        finish.set()
    assert reading == 2


async def test_errors_reach_the_node_with_their_details() -> None:
    with pytest.raises(RuntimeError, match="ZeroDivisionError"):
        await read_upload(divmod, 1, 0)
    with pytest.raises(LineError, match=r"^Line 3: no date$") as caught:
        await read_upload(raise_file_error, 3, "bank.day", "no date", "soon")
    assert (caught.value.line, caught.value.rule, caught.value.cell) == (3, "bank.day", "soon")


async def test_a_file_is_read_alike_with_and_without_a_process(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    prices = b"article,price\nOats,1.20\n"
    assert await read_upload(parse_price_list, prices) == parse_price_list(prices)
    monkeypatch.setattr(sys, "executable", str(tmp_path / "missing"))
    assert await read_upload(parse_price_list, prices) == parse_price_list(prices)
    monkeypatch.setattr(sys, "executable", None)
    assert await read_upload(parse_price_list, prices) == parse_price_list(prices)


@pytest.mark.parametrize("start", ["import a_missing_library", "print('Welcome')"])
async def test_a_file_is_not_blamed_for_how_python_starts(start: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(upload_reading, "_WORKER_PROGRAM", f"{start}; {upload_reading._WORKER_PROGRAM}")
    assert await read_upload(divmod, 7, 2) == (3, 1)


async def test_systemd_is_told_to_keep_the_node_if_a_reader_runs_out_of_memory(tmp_path: Path) -> None:
    assert "OOMPolicy=continue" in Unit(tmp_path, ("moot",)).text().splitlines()


def build_export(*records: tuple[str, dict[str, object]]) -> list[tuple[str, bytes]]:
    lines = (json.dumps({"table": table, "record": record}) for table, record in records)
    return [("export.json", "\n".join(lines).encode())]


async def test_splitting_a_text_into_pages_takes_linear_work(monkeypatch: pytest.MonkeyPatch) -> None:
    count_bytes = entry._count_json_bytes
    lengths = []

    def count_and_record(text: str) -> int:
        lengths.append(len(text))
        return count_bytes(text)

    monkeypatch.setattr(entry, "_count_json_bytes", count_and_record)
    text = "word " * 600_000
    entry.split_pages(entry.ArchiveEntry("Long", "x", [entry.ArchivedPost(text)]))
    assert len(text) < sum(lengths) < 30 * len(text)


async def test_a_long_id_is_not_repeated_on_each_page() -> None:
    discussion = {"id": "1" * 50_000, "key": "a", "title": "Roof", "description": "word " * 10_000}
    (group,) = read_source(build_export(("discussions", discussion))).groups
    assert max(map(len, entry.split_pages(group.entries[0]))) <= entry.MAX_PAGE_BYTES


async def test_an_export_cannot_multiply_one_text() -> None:
    polls = [("polls", {"id": number, "title": "Roof"}) for number in range(1500)]
    outcomes = [("outcomes", {"id": 1, "poll_id": number}) for number in range(1500)]
    last = ("outcomes", {"id": 1, "poll_id": 1499, "statement": "word " * 20_000})
    with pytest.raises(Malformed, match="Import fewer files"):
        read_source(build_export(*polls, *outcomes, last))


@pytest.mark.slow
@pytest.mark.parametrize("path", ["/before/money", "/year/bank"])
async def test_pages_refuse_a_file_with_too_much_for_a_preview(tmp_path: Path, path: str) -> None:
    names = [f"Person {number}" for number in range(501)]
    bodies = {
        "/before/money": [b"who,how much\nBen,4000", "EUR", names, dict.fromkeys(names, "")],
        "/year/bank": [b":61:260503C5,00NTRF\n" * 20_001, "EUR", "bank"],
    }
    world, (founder, _) = found_with_members("Ben")
    async with open_pages(tmp_path, world) as hall:
        status, answer = await hall.press(founder, path, encode(bodies[path]))
        assert status == 400
        assert answer["rule"] == "file.size"
