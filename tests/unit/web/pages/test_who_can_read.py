"""Tests: pages, letters and commands name the same readers, and promise privacy only where it holds."""

from pathlib import Path

import pytest
from msgspec.structs import replace

from folkmoot.engine.home.hosted_room import HostedRoom, HostNotice, save_hosted_room
from folkmoot.loopback_nodes import LOOPBACK
from folkmoot.runtime.demo.certificates import write_domain_certificate
from folkmoot.views.queries.councils import build_charter_answer
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import new_tellers
from tests.network.councils import keys_of
from tests.support.councils.small_councils import Person, Teller, World, small_charter
from tests.support.pages.page_client import open_pages
from tests.unit.web.pages.test_found_parent_council import read_invitation

pytestmark = pytest.mark.trio
ADA = Person("Ada")
BEN = Person("Ben")
PUBLIC = "anyone can get its records"
TELLER = "even if they are not a member"
HOST = "&lt;Valley&gt; runs this server"
COMMUNES = "Members of the communes"
PROMISES = ("It stays between us", "No company", "Only members of")


@pytest.mark.parametrize(
    ("visibility", "teller", "expected"),
    [
        ("members", "Ada", set()),
        ("members", "neighbour", {TELLER}),
        ("members", "host", {HOST}),
        ("seats", "neighbour", {COMMUNES, TELLER}),
        ("public", "Ada", {PUBLIC}),
        ("public", "host", {PUBLIC, HOST}),
    ],
)
async def test_every_place_names_the_same_readers(
    tmp_path: Path, visibility: str, teller: str, expected: set[str]
) -> None:
    world = World(charter=small_charter(visibility=visibility), tellers=(Teller(teller),))
    proposal = f"/p/{format_operation_id(world.proposal(ADA))}"
    letter = world.invite(ADA)
    if teller == "host":
        save_hosted_room(tmp_path, HostedRoom("https://abcdefghjk.valley.test", HostNotice("<Valley>")))
    async with open_pages(tmp_path, world, keys=keys_of(world.teller)) as pages:
        body = {"invitation": format_operation_id(letter.id), "seed": letter.seed.hex(), "whom": "Uma"}
        digits = (await pages.press(ADA, "/letters", body))[1]["digits"]
        texts = [await pages.page(ADA, path) for path in (proposal, f"/letters/{digits}")]
        texts.append(await read_invitation(pages, world, letter))
        for text in texts:
            assert any(promise in text for promise in PROMISES) == (not expected)
        texts += [await pages.page(ADA, path) for path in ("/rules", "/computers")]
        if visibility == "public":
            texts.append(await pages.page(None, proposal))
        if teller != "host":
            texts.append(build_charter_answer(pages.node.service, world.council).other_readers)
    for text in texts:
        assert {words for words in (PUBLIC, TELLER, HOST, COMMUNES) if words in text} == expected


@pytest.mark.parametrize("has_proxy", [True, False])
async def test_behind_a_proxy_codes_are_long_and_pages_promise_no_privacy(tmp_path: Path, has_proxy: bool) -> None:
    world = World(charter=small_charter(visibility="members"), tellers=(Teller("Ada"),))
    proposal = f"/p/{format_operation_id(world.proposal(ADA))}"
    letter = world.invite(ADA)
    async with open_pages(tmp_path, world, settings=replace(LOOPBACK, hall="mill.test")) as pages:
        if not has_proxy:
            write_domain_certificate(pages.node.config.hall_path, "mill.test")
        body = {"invitation": format_operation_id(letter.id), "seed": letter.seed.hex(), "whom": "Uma"}
        digits = (await pages.press(ADA, "/letters", body))[1]["digits"]
        texts = [await pages.page(ADA, path) for path in (proposal, f"/letters/{digits}")]
        texts.append(await read_invitation(pages, world, letter))
        notifications = await pages.page(ADA, "/me?show=notifications")
    assert len(digits) == (12 if has_proxy else 9)
    assert ("through any company" in notifications) != has_proxy
    for text in texts:
        assert any(promise in text for promise in PROMISES) != has_proxy
        assert ("If a company forwards" in text) == has_proxy


async def test_members_read_what_a_teller_will_see_before_they_agree(tmp_path: Path) -> None:
    world = World(tellers=(Teller("Ada"),))
    world.admit(BEN, ADA)
    motion = world.move(ADA, {"kind": "tellers", **new_tellers(world.council, Teller("neighbour")).data()})
    async with open_pages(tmp_path, world) as pages:
        page = await pages.page(BEN, f"/m/{format_operation_id(motion)}")
    assert "member or not, can read all records" in page
