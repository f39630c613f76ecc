"""Tests that every text of a simulated commune is found by the search, and is readable in the download."""

import json
import re
from html import escape, unescape
from io import BytesIO
from urllib.parse import quote
from zipfile import ZipFile

import pytest

from folkmoot.web.member_texts import find_page
from folkmoot_protocol.ids import format_operation_id
from tests.life.page_links import serve_pages
from tests.life.stories import commune_after

pytestmark = pytest.mark.trio

STORY = (
    "Ada propose; Ben remark 1; Cyd remark 2; Ben edit_words 2; Cyd change 1; Dov touch 1; Ada ask; Ben wonder - 1; "
    "Ada seek; Ben suggest 9 1; Ada call_us; Ben bring_up; Ada a_day - 0; Ben begin 11; Cyd note 11; Ada offer; "
    "Ada offer_places - 1; Ada need; Ada pay; Ada buy; Cyd was_helped Ada; Ada archive_minutes; Ben bring_cake 1; "
    "Ada allow_assemblies; Ben agree 24; Cyd agree 24; Ada gather; Ada ask_whom; Ada end 11 1"
)
NO_TEXTS = ("council.", "teller.", "device.", "member.")
"""The beginnings of kinds whose attachments are people's names, or no texts."""


def live_a_while():
    """Return a commune that has used each feature, and has more comments than a page shows at first."""
    c = commune_after(STORY)
    world, ada, proposal, ballot = c.world, c.people["Ada"].person, c.made[1], c.made[7]
    talk = world.say(ada, "talk.open", {"title": 0, "text": 1}, texts=("The oven", "It smokes again."))
    texts = ("Quite another wording.", "A shorter title", "It reads better.")
    body = {"on": proposal, "text": 0, "title": 1, "note": 2}
    suggestion = world.say(ada, "proposal.suggest", body, (proposal,), texts=texts)
    for number, on in enumerate([talk, suggestion, ballot, *[proposal] * 52]):
        world.say(ada, "comment.write", {"on": on, "text": 0}, (on,), texts=(f"Thought {number} of many.",))
    return c


def list_written(c):
    """Return `(operation id, kind, line)` for each line that a member has attached, read from the signed operations."""
    return [
        (envelope.operation.id, envelope.operation.kind, " ".join(line.split()))
        for envelope in c.world.said
        if not envelope.operation.kind.startswith(NO_TEXTS)
        for content in envelope.contents
        if content is not None and content.salt and not content.data.startswith((b"<!", b"%PDF", b"\x89"))
        for line in read_lines(envelope.operation.kind, content.data.decode())
        if line.strip()
    ]


def read_lines(kind, text):
    return [post["text"] for post in json.loads(text)["posts"]] if kind == "archive.add" else text.splitlines()


def get_words(html):
    return "".join(unescape(re.sub(r"<[^>]*>", "", html)).split())


@pytest.mark.slow
async def test_every_text_is_found_and_is_on_the_page_that_its_result_links_to(tmp_path):
    c, problems = live_a_while(), []
    written, reader = list_written(c), c.people["Dov"].person
    copied = {line for _, kind, line in written if kind == "proposal.open"}  # Found once, in the proposal's text.
    written = [(id, kind, line) for id, kind, line in written if kind != "proposal.amend" or line not in copied]
    assert len({kind for _, kind, _ in written}) >= 20
    async with serve_pages(tmp_path, c) as hall:
        service = hall.node.service
        for id, kind, line in written:
            results = hall.hall.search_index.search(service, [service.councils[c.council.id]], line)
            if find_page(c.council, id) not in {find_page(c.council, one.id) for one in results}:
                problems.append(("not found", kind, line))
        for kind, (id, line) in {kind: (id, line) for id, kind, line in written}.items():
            page = await hall.page(reader, f"/search?q={quote(line)}")
            link = re.search(rf'href="(/c/\w+/{re.escape(find_page(c.council, id))}(/\d+)?)"', page)
            page = await hall.page(reader, f"/{link[1]}") if link else ""
            if target := hall.headers.get("location"):
                page = await hall.page(reader, f"/{target.partition('#')[0]}")
            if get_words(escape(line)) not in get_words(page):
                problems.append(("not on its page", kind, line))
    assert problems == [], "\n".join(map(str, problems))


@pytest.mark.slow
async def test_every_text_is_readable_in_the_download(tmp_path):
    c = live_a_while()
    async with serve_pages(tmp_path, c) as hall:
        data = await hall.download(c.people["Dov"].person, f"/everything/{format_operation_id(c.council.id)}")
    with ZipFile(BytesIO(data)) as saved:
        names = saved.namelist()
        pages = {name: saved.read(name).decode() for name in names if name.endswith(".html") and name != "check.html"}
    words = " ".join(map(get_words, pages.values()))
    assert [(kind, line) for _, kind, line in list_written(c) if "".join(line.split()) not in words] == []
    links = {link for page in pages.values() for link in re.findall(r'\s(?:href|src)="([^"#]+)', page)}
    assert {link for link in links if not link.startswith(("http", "mailto:"))} <= set(names)
    assert len(pages) < 100
