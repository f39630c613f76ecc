"""An outsider checks the proof of an assembly on a page from their own disk, without a connection."""

import json
from pathlib import Path

import pytest
import trio
from playwright.sync_api import Browser, Page, expect

from folkmoot_protocol.council.assembly.assembly_file import build_assembly_file, read_assembly_file
from folkmoot_protocol.council.assembly.charter_rules import Counted
from folkmoot_protocol.council.voting.certificate import read_certificate
from folkmoot_protocol.council.voting.seal import compute_seal
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Envelope
from tests.pages.halls import find_barriers
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DOV, MINUTE, AssemblyCouncil
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import cast_in_ballot

pytestmark = pytest.mark.slow
FORGED = Path(__file__).parents[1] / "vectors/certificates-door-forged.json"
ROOF = ("A new roof", "ordinary", None, None, False)
BOARD = ("The board", "schulze-winning/1", None, "board", False)


async def save_proof_files(folder: Path, counts: Counted) -> None:
    """Save the proof of an assembly as proof.cbor, a changed copy as changed.cbor, and the page that checks them."""
    group = AssemblyCouncil(counts=counts)
    if counts != "heads":
        motion = group.world.move(ADA, {"kind": "shares", "shares": [[group.member(CYD), 5], [group.member(DOV), 3]]})
        for who in (BEN, CYD, DOV):
            group.world.assent(who, motion)
        group.world.epoch()
    call = group.call(ROOF, BOARD)
    proxy = group.world.say(DOV, "proxy.give", {"call": call, "to": group.member(BEN), "revision": 0}, (call,))
    group.reach(call)
    roof = group.open(call, 0)
    for who, choice in ((ADA, "yes"), (BEN, "yes"), (CYD, "no")):
        cast_in_ballot(group.world, roof, who, choice)
    body = {"ballot": roof, "revision": 0, "choice": "abstain", "for": group.member(DOV)}
    group.world.say(BEN, "proxy.cast", body, (roof, proxy))
    group.wait(3 * MINUTE)
    cast_in_ballot(group.world, group.open(call, 1), ADA, [[0], [1]])
    group.wait(3 * MINUTE)
    async with open_pages(folder / "hall", group.world) as hall:
        council = hall.node.service.councils[group.world.council.id]

        def load(operation: bytes) -> Envelope:
            envelope = hall.node.service.find_envelope(council.id, operation)
            assert envelope is not None, format_operation_id(operation)
            return envelope

        proof = build_assembly_file(council.assemblies[call], council.branch.links, load, casts=True).encode()
        (folder / "proof.cbor").write_bytes(proof)
        (folder / "changed.cbor").write_bytes(proof.replace(b"A new roof", b"A new door", 1))
        (folder / "check.html").write_text(await hall.page(None, "//check/page"))


def save_forged_certificate(folder: Path, about: str) -> Path:
    """Save the certificate of a lying teller that the test vectors describe with these words, and return its path."""
    vector = json.loads(FORGED.read_text())
    (case,) = (one for one in (*vector["certificates"], *vector["refused"]) if about in one.get("from", one.get("why")))
    path = folder / f"{about}.cbor"
    path.write_bytes(bytes.fromhex(case["file"]))
    return path


def drop_files(page: Page, *files: Path) -> None:
    """Drag files onto the heading of a page, as from a file manager."""
    session, data = (
        page.context.new_cdp_session(page),
        {"items": [], "files": list(map(str, files)), "dragOperationsMask": 1},
    )
    for step in ("dragEnter", "dragOver", "drop"):
        session.send("Input.dispatchDragEvent", {"type": step, "x": 60, "y": 40, "data": data})


@pytest.mark.long
def test_an_outsider_checks_a_proof_without_a_connection(browser: Browser, tmp_path: Path) -> None:
    trio.run(save_proof_files, tmp_path, "heads")
    page = browser.new_page(viewport={"width": 360, "height": 780}, offline=True)
    page.goto((tmp_path / "check.html").as_uri())
    file, report, status = page.get_by_label("The file"), page.locator("#found"), page.get_by_role("status")
    file.set_input_files(tmp_path / "proof.cbor")
    for text in (
        "The signatures are valid.",
        "15 days before the assembly",
        "Item 1: A new roof",
        "Yes: 2. No: 1. Abstentions: 1.",
        "Through someone else: 1.",
        "This page added up the votes again, and got the same totals.",
        "Item 2: The board",
    ):
        expect(report).to_contain_text(text)
    expect(report).not_to_contain_text("Warning")
    assert find_barriers(page) == []
    expect(report).to_contain_text("A council that calls itself")
    record = read_certificate(read_assembly_file((tmp_path / "proof.cbor").read_bytes()).certificates[0]).fields()
    page.get_by_label("The council’s seal").fill("00000-00000-00000-00000")
    expect(status).to_contain_text("it does not have the seal that you typed")
    expect(report).to_be_hidden()
    page.get_by_label("The council’s seal").fill(compute_seal(record["council"], record["tellers"]))
    expect(report).to_contain_text("The file has the seal that you typed.")
    expect(report).not_to_contain_text("calls itself")
    file.set_input_files(tmp_path / "changed.cbor")
    expect(status).to_have_text("This file proves nothing: it is damaged, or someone changed it.")
    expect(report).to_be_hidden()
    file.set_input_files(tmp_path / "check.html")
    expect(status).to_contain_text("This is not a proof.")
    drop_files(page, tmp_path / "proof.cbor")
    expect(report).to_contain_text("Item 1: A new roof")
    drop_files(page, tmp_path / "proof.cbor", tmp_path / "changed.cbor")
    expect(status).to_have_text("Drop one file at a time.")
    expect(report).to_be_hidden()
    page.close()


def test_proof_page_recounts_votes_by_shares_and_notices_a_lying_teller(browser: Browser, tmp_path: Path) -> None:
    trio.run(save_proof_files, tmp_path, "both")
    page = browser.new_page(offline=True)
    page.goto((tmp_path / "check.html").as_uri())
    page.get_by_label("The file").set_input_files(tmp_path / "proof.cbor")
    report = page.locator("#found")
    # Most members are in favour, but not most shares.
    figures = "By shares: Yes: 2. No: 5. Abstentions: 3. By members: Yes: 2. No: 1. Abstentions: 1."
    expect(report).to_contain_text(f"Rejected. {figures}")
    expect(report).to_contain_text("This page added up the votes again, and got the same totals.")

    for about, warning in (
        ("omits a voter's phone", "the file does not say whose they are. Number of votes: 1."),
        ("with a false salt", "no valid answer was shown for them. Number of votes: 2."),
    ):
        page.get_by_label("The file").set_input_files(save_forged_certificate(tmp_path, about))
        expect(report).to_contain_text(warning)
        expect(report).to_contain_text("read the warnings below")
    page.get_by_label("The file").set_input_files(save_forged_certificate(tmp_path, "are one person"))
    expect(page.get_by_role("status")).to_contain_text("This file proves nothing")
    expect(report).to_be_hidden()
    page.close()


def test_the_saved_page_checks_signatures_in_a_browser_without_ed25519(browser: Browser, tmp_path: Path) -> None:
    trio.run(save_proof_files, tmp_path, "heads")
    page = browser.new_page(offline=True)
    page.add_init_script("crypto.subtle.importKey = crypto.subtle.verify = () => Promise.reject(new Error('unknown'))")
    page.goto((tmp_path / "check.html").as_uri())
    page.get_by_label("The file").set_input_files(tmp_path / "proof.cbor")
    expect(page.locator("#found")).to_contain_text("The signatures are valid.")
    page.get_by_label("The file").set_input_files(tmp_path / "changed.cbor")
    expect(page.get_by_role("status")).to_contain_text("This file proves nothing")
    page.close()
