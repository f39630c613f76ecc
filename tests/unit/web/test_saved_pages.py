"""Tests of saving a council's pages as one ZIP file, which opens offline and includes the proofs of results."""

import re
from io import BytesIO
from pathlib import Path
from urllib.parse import unquote
from zipfile import ZipFile

import pytest

from node.documents.certificate_file import read_certificate_file
from protocol.council.voting.certificate import verify_certificate
from protocol.ids import format_operation_id
from tests.page_client import open_pages
from tests.pages.counted_ballots import hold_vote
from tests.small_councils import Person, World

pytestmark = pytest.mark.trio

ADA = Person("Ada")


async def test_saved_pages_open_without_the_hall_and_have_the_proofs(tmp_path: Path) -> None:
    world = World(named=True)
    hold_vote(world, "Do we keep the old bench?", "majority-simple/1", (), [(ADA, "yes")])
    proposal = world.proposal(ADA, "A new bench", "Of larch.")
    for number in range(55):
        world.say(ADA, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=(f"Plank {number}.",))
    async with open_pages(tmp_path, world) as hall:
        data = await hall.download(ADA, f"/everything/{format_operation_id(world.council.id)}")
    with ZipFile(BytesIO(data)) as saved:
        files = {name: saved.read(name) for name in saved.namelist()}
    pages = {name: data.decode() for name, data in files.items() if name.endswith(".html")}
    assert "Do we keep the old bench?" in pages["index.html"]
    assert any(all(text in page for text in ("Of larch.", "Plank 0.", "Plank 54.")) for page in pages.values())
    assert 'href="check.html"' in pages["index.html"]
    assert "<script" in pages.pop("check.html")
    for name, page in pages.items():
        assert "<script" not in page, name
        for link in re.findall(r'\s(?:href|src)="([^"#]+)', page):
            assert unquote(link) in files or link.startswith(("http", "mailto:")), f"{name} links to {link}"
    (proof,) = (name for name in files if name.startswith("proof-"))
    certificate = read_certificate_file(files[proof])
    assert verify_certificate(certificate, frozenset(certificate.tellers)).refusal is None
    assert b"archive.add" in files["protocol.md"]
    assert files["council.log"]
