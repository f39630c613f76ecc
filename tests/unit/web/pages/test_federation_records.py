"""What a commune's members get of a federation's results, and which cards they are asked on."""

import re
import shutil

import pytest

from folkmoot.cli.actions.proofs.votes import check_votes
from folkmoot.formats.documents.certificate_file import read_certificate_file
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.period_report import word_entry
from folkmoot.views.queries.period_report import build_period_report
from folkmoot_protocol.council.voting.seal import compute_seal
from folkmoot_protocol.ids import format_operation_id
from tests.support.federations.answering_towers import FERRY, AnsweringTower
from tests.support.federations.endorsing_federations import found_federation, found_named_commune
from tests.support.federations.federations import build_mandate
from tests.support.federations.towers import DAY, build_tower, set_clocks
from tests.support.pages.page_client import plain_page_text
from tests.support.pages.proof_checker import check_files
from tests.support.pages.tier_pages import deliver, get_path, list_forms, open_hall
from tests.vectors.council_histories import build_listening_teller, cast_in_ballot, open_ballot

pytestmark = pytest.mark.trio

MAJORITY = {"rule": "majority-simple/1"}
RECOUNT = "anyone can count again"


def hold_vote(tier):
    set_clocks([tier, *tier.below])
    ballot = open_ballot(tier.world, tier.tellers, MAJORITY)
    for who in tier.people:
        cast_in_ballot(tier.world, ballot, who, "yes")
    tier.count(ballot)
    return ballot


def get_proof_path(ballot):
    return f"/b/{format_operation_id(ballot)}/proof"


async def download(pages, who, path):
    await pages.page(who, path)
    return read_certificate_file(pages.data)


async def test_every_member_gets_the_proof_and_the_seal_of_a_result_above(tmp_path):
    home, district, region = tiers = build_tower(3)
    member = home.people[1]
    _, version = district.adopt()
    endorsement = district.ask(version)
    district.hear(endorsement)
    ballots = [endorsement, hold_vote(district), hold_vote(region)]
    async with open_hall(tmp_path, tiers) as pages:
        for ballot in ballots:
            page = await pages.page(member, f"/question/{format_operation_id(ballot)}")
            assert get_proof_path(ballot) in page
            proof = await download(pages, member, get_proof_path(ballot))
            record = proof.fields()
            assert record["ballot"] == ballot
            assert proof.casts is None
            assert compute_seal(record["council"], record["tellers"]) in page
            assert RECOUNT not in page


async def test_a_proof_is_not_given_for_a_vote_that_members_may_not_read(tmp_path):
    home, _, region, province = tiers = build_tower(4, closed=["Region"])
    ballots = [hold_vote(region), hold_vote(province)]
    async with open_hall(tmp_path, tiers) as pages:
        unknown, *_ = await pages.asks(home.people[1], get_proof_path(bytes(32)))
        assert unknown != 200
        for ballot in ballots:
            assert (await pages.asks(home.people[1], get_proof_path(ballot)))[0] == unknown


async def test_a_result_promises_a_recount_only_if_its_file_has_the_votes(tmp_path):
    tiers = build_tower(2)
    she = tiers[0].people[0]
    ballots = [hold_vote(tier) for tier in tiers]
    promises = []
    async with open_hall(tmp_path, tiers) as pages:
        for tier, ballot in zip(tiers, ballots, strict=True):
            page = await pages.page(she, f"{get_path(tier)}/b/{format_operation_id(ballot)}")
            proof = await download(pages, she, get_path(tier) + get_proof_path(ballot))
            promises.append((RECOUNT in page, proof.has_evidence()))
            report = check_votes(proof.encode(), set())
            assert report.of_communes is (tier is tiers[1])
            assert ("counting each commune as one" in "".join(report.whose)) is report.of_communes
            if shutil.which("node"):
                (shown,) = check_files(tmp_path, [proof.encode()])
                assert ("counting each commune as one" in shown) is report.of_communes
    assert promises == [(True, True), (False, False)]


async def test_a_delegate_has_one_card_for_a_vote_from_above(tmp_path):
    tower = AnsweringTower(tmp_path, 3)
    tower.open_vote()
    await tower.pass_down()
    async with open_hall(tmp_path / "hall", tower.tiers) as pages:
        for who in tower.home.people[:2]:
            page = await pages.page(who)
            assert FERRY in page
            assert page.count("data-item=") == 1, plain_page_text(page)


async def test_a_recall_that_is_being_voted_on_has_one_card(tmp_path):
    home, district = tiers = build_tower(2)
    she, mover, reader = home.people[:3]
    recall = {"kind": "recall", "parent": district.id, "person": she.key}
    motion = format_operation_id(home.world.move(mover, recall))
    async with open_hall(tmp_path, tiers) as pages:
        assert f'data-item="{motion}"' in await pages.page(reader)
        ballot = format_operation_id(open_ballot(home.world, home.tellers, MAJORITY, effect=recall))
        await pages.hears()
        assert re.findall(r'data-item="(\w+)"', await pages.page(reader)) == [ballot]


async def test_members_are_not_asked_to_send_a_recalled_delegate_further_up(tmp_path):
    home, district, region = tiers = build_tower(3)
    she, reader = home.people[:2]
    end = set_clocks(tiers) + 7 * DAY
    mandate = build_mandate(district.world, region.world, she, device=9, until=end + DAY)
    card = f'data-item="{format_operation_id(district.ask(district.decide(mandate)["subject"], deadline=end))}"'
    async with open_hall(tmp_path, tiers) as pages:
        assert card in await pages.page(reader)
        home.decide({"kind": "recall", "parent": district.id, "person": she.key})
        district.bring(0)
        await deliver(pages, tiers)
        assert card not in await pages.page(reader)


async def test_the_title_of_an_answer_names_the_federation_once(tmp_path):
    home, district = tiers = build_tower(2)
    join = {"kind": "join", "parent": found_federation(name="Coast").id}
    ballot = district.ask(district.decide(join)["subject"], deadline=set_clocks(tiers) + 7 * DAY)
    answer = {"kind": "instruct", "parent": district.id, "ballot": ballot, "split": [[1, 1, "yes"]]}
    motion = home.world.move(home.people[1], answer)
    async with open_hall(tmp_path, tiers) as pages:
        page = plain_page_text(await pages.page(home.people[2], f"/m/{format_operation_id(motion)}"))
    assert re.search("Answer “Yes” to “Join [^”]*” in District", page), page


async def test_the_page_for_joining_asks_for_each_missing_yes_and_says_which_one_waits(tmp_path):
    """Of five members, four have to agree to joining, and three to the delegate."""
    home = found_named_commune("Mill", 5)
    valley = found_federation(name="Valley")
    world = home.world
    ana, ben, cleo, dan, _ = home.people
    joining = world.move(ana, {"kind": "join", "parent": valley.id})
    mandate = world.move(ben, build_mandate(world, valley.world, ana, ben, since=world.clock))
    world.assent(ben, joining)
    path = f"/together/{format_operation_id(valley.id)}"
    waits = "Your yes to the delegate is not recorded yet"
    async with open_hall(tmp_path, [home, valley]) as pages:
        page = await pages.page(ana, path)
        assert list_forms(page, "agreeAgain")
        assert [form["on"] for form in list_forms(page, "refuse")] == [format_operation_id(mandate)]
        world.assent(ana, mandate)
        world.assent(cleo, joining)
        await pages.hears()
        assert [waits in await pages.page(who, path) for who in (ana, cleo, dan)] == [False, True, False]


async def test_a_communes_pages_and_report_say_that_a_vote_above_was_closed_late(tmp_path):
    home, district = tiers = build_tower(2)
    _, version = district.adopt()
    endorsement = district.ask(version)
    district.answer(0, endorsement, "yes")
    district.tellers[:] = [build_listening_teller(district.world)]
    district.world.clock = district.world.council.ballot_box.ballots[endorsement].body.deadline + DAY
    district.count(endorsement)
    vote = open_ballot(district.world, district.tellers, MAJORITY)
    for who in district.people:
        cast_in_ballot(district.world, vote, who, "yes")
    district.world.clock = district.world.council.ballot_box.ballots[vote].body.deadline + DAY
    district.count(vote)
    async with open_hall(tmp_path, tiers) as pages:
        for ballot in endorsement, vote:
            page = await pages.page(home.people[1], f"/question/{format_operation_id(ballot)}")
            assert page.count("closed this vote late") == 1
        service = pages.node.service
        for tier in tiers:
            entries = build_period_report(service, service.councils[tier.id]).entries
            lines = [line.text for entry in entries for line in word_entry(entry, Language()).lines]
            assert sum("closed this vote late" in line for line in lines) == 2, lines
