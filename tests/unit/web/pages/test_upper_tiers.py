"""What a commune's members learn of the federations above them, and what a joining commune learns beforehand."""

import re
import shutil
from dataclasses import replace
from urllib.parse import urlencode

import pytest

from folkmoot.engine.serialization.key_offers import CouncilAddress, parse_seat_invitation
from folkmoot.formats.i18n.english import Language
from folkmoot.views.messages.federation.waiting_details import describe_asked_effect
from folkmoot.views.messages.federation.waiting_effects import find_asked_effect
from folkmoot.web.components.federation.start_overview import is_joining
from folkmoot_protocol.ids import format_operation_id
from tests.life.busy.phones import list_links, sign, sign_motion, vote
from tests.life.page_elements import parse_page
from tests.life.tiers.councils import Tier
from tests.life.tiers.district_answers import open_vote
from tests.life.tiers.events import BUDGET, open_ballot
from tests.life.tiers.region import build_instruction, open_region
from tests.support.councils.real_charters import DAY, build_adoption
from tests.support.councils.small_councils import wire
from tests.support.federations.endorsing_federations import found_federation, found_named_commune
from tests.support.federations.federations import build_application, decide
from tests.support.federations.towers import build_tower
from tests.support.pages.page_client import open_pages
from tests.support.pages.phone_words import read_presses

pytestmark = [pytest.mark.trio, pytest.mark.slow]


async def read(region, who, path="", **where):
    return " ".join(" ".join((await region.read(who, path, **where)).read()).split())


async def test_only_her_own_commune_is_asked_about_a_candidate_by_name(tmp_path):
    async with open_region(tmp_path) as region:
        (mill, barn, *_), north = region.communes, region.top.below[0]
        sign_motion(north, north.list_acting(), region.draft_mandate(north, barn.people[0], region.now + 30 * DAY))
        await region.wait()
        (ballot,) = north.council.ballot_box.running
        for path in ("", f"/question/{format_operation_id(ballot)}"):
            ours, theirs = [await read(region, one.people[1], path) for one in (barn, mill)]
            assert "Barn 0 votes for North in Riverland" in ours
            assert "Barn’s delegate votes for North in Riverland" in theirs.replace("'", "’")
            assert "Barn 0" not in theirs
        assert not any(b"Barn 0" in wire(one) for one in north.world.said)
        service = region.hall.node.service
        copy = service.councils[north.council.id]
        asked = find_asked_effect(service, copy, copy.ballot_box.ballots[ballot])
        assert describe_asked_effect(asked, Language()).endswith("s delegate: Barn 0")


async def test_members_learn_of_an_applicants_share_and_of_councils_that_leave(tmp_path):
    async with open_region(tmp_path) as region:
        (mill, _, dock, _), (north, south) = region.communes, region.top.below
        delegate, member, _ = mill.people
        for name, size, has_veto in (("Sheds", 4, False), ("Roofs", 5, True)):
            new = Tier(name, size=size)
            decide(new.world, new.people, {"kind": "join", "parent": north.council.id})
            key = delegate.device_seed(mill.term.device)
            north.world.insert(envelope := north.world.draft(key, "seat.apply", **build_application(new.world)))
            id = envelope.operation.id
            motion = sign_motion(north, [delegate], {"kind": "seat", "application": id}, id)
            paths = ("/communes", f"/m/{format_operation_id(motion)}")
            pages = [await read(region, delegate, path, at=north) for path in paths]
            for who in north.list_acting()[1:]:
                sign(north, who, "motion.assent", {"motion": motion}, motion)
            await region.wait()
            for page in (*pages, await read(region, member, node=region.laptop)):
                assert f"{name} would have {size} of the {9 + size} people." in page
                assert (f"{name} could block a decision alone." in page) == has_veto
        for one in (dock, south):
            await region.enact(one, {"kind": "part", "parent": one.above.council.id})
        assert "Dock has left North." in await read(region, member, node=region.laptop)
        assert "South has left Riverland." in await read(region, member)


async def test_invitation_quotes_the_texts_in_force_and_counts_those_that_it_lacks(tmp_path):
    valley, roofs = found_federation(found_named_commune("Mill", 1)), found_named_commune("Roofs", 1)
    elsewhere = CouncilAddress(roofs.id, "Elsewhere", ((bytes(32), ("/ip4/127.0.0.1/tcp/9",)),)).text()
    texts = {"Fees": "Ten a year.", "Statute": "ä" * 900, "Detour": elsewhere, "Draft": "Not endorsed."}
    for title, words in texts.items():
        text = valley.world.proposal(valley.people[0], title, words)
        (valley.decide if title == "Draft" else valley.enact)(build_adoption(text), text)
    async with open_pages(tmp_path / "valley", valley.world) as hall:
        (letter,) = parse_page(await hall.page(valley.people[0], "/communes")).select("#way")[0].children
    address = parse_seat_invitation(letter)[0]
    assert address.council == valley.id
    async with open_pages(tmp_path / "roofs", roofs.world) as hall:
        page, bare = [
            await hall.page(roofs.people[0], f"/together?{urlencode({'text': one})}")
            for one in (letter, address.text())
        ]
    assert parse_page(page).select(".said")[0].read()[-6:-1] == [
        "“Detour”",
        "“Statute”",
        "“Fees”",
        "Ten a year.",
        "Texts in force whose wording is missing here: 2. Ask us for them.",
    ]
    assert "Draft" not in letter
    assert "ask them which texts are already in force" in bare


async def test_members_see_the_region_and_the_record_of_their_districts_delegate(tmp_path):
    async with open_region(tmp_path) as region:
        (mill, barn, *_), top, north = region.communes, region.top, region.top.below[0]
        delegate, member, _ = mill.people
        text = sign(top, delegate, "proposal.open", {"title": 0, "text": 1}, texts=("A tariff", "Cheap at night."))
        sign_motion(top, top.list_acting(), build_adoption(text), text)
        vote(top, [delegate], open_ballot(top, delegate, "A ferry?", 5))
        await region.wait()
        path = f"/federation/{top.id}"
        for node in (region.hall, region.laptop):
            assert f"/c/{mill.id}{path}" in list_links(await region.read(member, f"/federation/{north.id}", node=node))
            page = await read(region, member, path, node=node)
            assert "Mill 0 represents North" in page
            assert "A tariff Your turn" in page
            for words in ("South", "A ferry? not yet Yes", "A tariff not yet agreed"):
                assert (words in page) == (node is region.hall), page
        assert "Mill 0" not in await read(region, barn.people[1], path)
        await region.hall.page(member, f"{path}/delegate")
        assert region.hall.headers["location"].endswith(f"{path}#record")
        assert (await region.hall.asks(member, f"/federation/{top.below[1].id}"))[0] == 403


async def test_closed_and_higher_tiers_stay_hidden_although_their_logs_are_here(tmp_path):
    mill, _, region, province = tiers = build_tower(4, closed=("Region",))
    region.world.proposal(region.people[0], "Confidential")
    async with open_pages(tmp_path, mill.world) as hall:
        await hall.node.service.submit([wire(one) for tier in tiers for one in tier.world.said])
        page = await hall.page(mill.people[1], f"/federation/{format_operation_id(region.id)}")
        assert "only for its delegates" in page
        assert "Confidential" not in page
        assert (await hall.asks(mill.people[1], f"/federation/{format_operation_id(province.id)}"))[0] == 403


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed")
async def test_receipts_name_the_regions_questions_and_answers(tmp_path):
    async with open_region(tmp_path) as region:
        mill, top, north = region.communes[0], region.top, region.top.below[0]
        delegate, member, _ = mill.people
        text = sign(top, delegate, "proposal.open", {"title": 0, "text": 1}, texts=("A tariff", "Cheap at night."))
        sign_motion(top, top.list_acting(), build_adoption(text), text)
        budget = open_ballot(top, delegate, "Budget", 12, question=BUDGET)
        await region.wait()
        (relay,) = north.council.ballot_box.running
        answers = [
            [sign_motion(mill, [member], build_instruction(north, *one))]
            for one in ((relay, "no"), (budget, [[0, 1], [3, 1]]))
        ]
        joining = next(id for id, one in north.council.motions.items() if one.body.effect.data()["kind"] == "join")
        told = sign_motion(north, [delegate], build_instruction(top, budget, [[0, 1], [3, 1]]))
        await region.sync()
        presses = await read_presses(region.hall, member, answers)
        presses += await read_presses(region.laptop, member, answers[:1])
        presses += await read_presses(replace(region.hall, world=north.world), delegate, [[joining], [told]])
    assert [one.receipt[0].removeprefix("You agreed: ").partition(". ")[0] for one in presses] == [
        "Answer “No” to “A tariff” in North",
        "Answer “Battery and Van” to “Budget” in North",
        "Answer “No” to “Riverland asks: do we endorse 'A tariff'?” in North",
        "Join Riverland",
        "Answer “Battery and Van” to “Budget” in Riverland",
    ]


@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed")
async def test_receipts_name_the_answer_that_a_district_proposes(tmp_path):
    async with open_region(tmp_path) as region:
        mill, top, north = region.communes[0], region.top, region.top.below[0]
        sign_motion(north, north.list_acting(), build_instruction(top, open_vote(top, 10), "no"))
        await region.wait()
        (asking,), member = north.council.ballot_box.running, mill.people[1]
        answers = [[sign_motion(mill, [member], build_instruction(north, asking, one))] for one in ("yes", "no")]
        await region.sync()
        assert [one.receipt for one in await read_presses(region.hall, member, answers)] == [
            [f"You {verb}: Answer “No” to “A ferry?” in Riverland"] for verb in ("agreed", "rejected")
        ]


async def test_a_regions_forms_allow_for_the_tiers_below(tmp_path):
    async with open_region(tmp_path) as region:
        top, delegate = region.top, region.communes[0].people[0]
        assert "Ask Mill" not in await read(region, delegate, "/communes", at=top)
        assert "Allow at least a week" not in await read(region, delegate, "/new", at=top.below[0])
        for _ in range(2):  # On one of these days, the next Sunday is too soon.
            await region.wait(3 * DAY)
            html = await region.hall.page(delegate, f"//c/{top.id}/new")
            assert "Allow at least a week" in html
            assert int(re.search(r'value="(\d{10,})" selected', html)[1]) >= region.now + 7 * DAY


async def test_a_district_is_joining_while_its_communes_are_asked(tmp_path):
    async with open_region(tmp_path) as region:
        north, parent = region.top.below[0], Tier("Coast", size=2).council.id
        assert not is_joining(north.council, parent)
        sign_motion(north, north.list_acting(), {"kind": "join", "parent": parent})
        await region.wait()
        assert parent not in north.council.head.parents
        assert is_joining(north.council, parent)


async def test_the_last_delegate_is_not_told_that_she_decides_a_text(tmp_path):
    async with open_region(tmp_path) as region:
        top = region.top
        last, first = top.list_acting()
        text = sign(top, first, "proposal.open", {"title": 0, "text": 1}, texts=("A tariff", "Cheap at night."))
        sign_motion(top, [first], build_adoption(text), text)
        page = await read(region, last, f"/p/{format_operation_id(text)}", at=top)
        assert "The communes are then asked" in page
        assert "If you agree, it is decided" not in page
