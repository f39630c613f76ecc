"""A member is asked once about a question from far above, in its own words, and cannot say yes without them."""

import re
from contextlib import asynccontextmanager

import pytest

from folkmoot.cli.actions.federation.asked import show_asked
from folkmoot.engine.councils.passed_questions import REPORT_MARGIN_MS
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.runtime.maintenance.federation_doctor import examine_federation
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.federation.asked import build_report, fetch_asked
from folkmoot.views.queries.federation.councils_above import list_paths
from folkmoot.views.queries.federation.endorsements import build_endorsements
from folkmoot.views.queries.federation.federation_warnings import build_federation_margins
from folkmoot.web.notifications.email_delivery import Mailbox
from folkmoot.web.notifications.email_digests import build_digest
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership
from tests.support.federations.delegate_federations import read_part
from tests.support.federations.relaying_towers import OLD_TITLE, TEXT, TITLE, AskingTower
from tests.support.federations.towers import DAY, build_tower, set_clocks
from tests.unit.web.pages.test_asked import address, open_hall
from tests.unit.web.pages.test_federation_margin import find_offers
from tests.unit.web.pages.test_question import hear
from tests.vectors.council_histories import open_ballot

pytestmark = [pytest.mark.trio, pytest.mark.slow]

COPY = "cannot compare it with the original"
YES = 'value="yes"'
SIMPLE = {"rule": "majority-simple/1"}


@asynccontextmanager
async def open_commune(folder, tiers, logs):
    """Yield the commune's pages on a node with the lowest `logs` logs, and an ordinary member."""
    set_clocks(tiers)
    async with open_hall(folder, *tiers[:logs]) as hall:
        yield hall, tiers[0].people[1]


def list_asked(hall, home):
    service, me = hall.node.service, home.world.council.head.persons()[home.people[1].key]
    items = list_inbox_items(service, service.councils[home.id], me, 0)
    return [one for one in items if one.kind in ("endorse", "instruct")]


@pytest.mark.parametrize(("kind", "words"), [("text", TEXT), ("charter", "To share"), ("join", "Union asks to join")])
async def test_one_card_has_the_origin_the_words_and_our_deadline_whichever_logs_are_here(tmp_path, kind, words):
    tower = AskingTower(tmp_path, kind)
    for place in (3, 2, 1):
        await tower.pass_down(place)
    async with open_commune(tmp_path, tower.tiers, 2) as (hall, member):
        for tier in tower.tiers[1:]:
            await hear(hall, tier)
            (item,) = list_asked(hall, tower.tiers[0])
            margin = REPORT_MARGIN_MS if kind == "text" else 0  # No lead counts on a charter.
            assert (item.words, item.until) == ("Union", tower.get_ballot(1).body.deadline - margin)
            for page in (await hall.page(member), await hall.page(member, address(tower.ballots[1]))):
                assert (page.count("Union asks us"), YES in page, words in read_part(page)) == (1, True, True)
                assert (COPY in page, "do we endorse" in page) == (tier is not tower.tiers[-1], False)
            assert "In District Needs a yes from enough communes" in read_part(await hall.page(member))
            assert "Proposed by" not in read_part(page), "the stages come after her answer"
        home = tower.tiers[0]
        box = Mailbox(home.id, "a@example.org", "en")
        mail = build_digest(hall.hall, "hall@example.org", membership(home.world, member), box)[0].get_content()
        assert re.search(r"Union asks us: .* \(until ", mail)


@pytest.mark.parametrize("lie", ["text", "subject"])
async def test_altered_words_are_called_a_copy_and_give_way_to_a_higher_log(tmp_path, lie):
    tower = AskingTower(tmp_path)
    await tower.pass_down(3)
    tower.forge(2, TITLE, "Paint the door.", **({"endorses": bytes(32)} if lie == "subject" else {}))
    await tower.pass_down(1)
    async with open_commune(tmp_path, tower.tiers, 3) as (hall, member):
        page = await hall.page(member, address(tower.ballots[1]))
        assert ("Paint the door." in page, COPY in page) == (True, True)
        await hear(hall, tower.tiers[3])
        page = await hall.page(member, address(tower.ballots[1]))
        assert ("Paint the door." in page, TEXT in page, YES in page) == (False, lie == "text", lie == "text")


async def test_no_yes_is_offered_without_the_wording(tmp_path, capsys):
    tower = AskingTower(tmp_path)
    await tower.pass_down(3)
    tower.forge(2, OLD_TITLE)
    await tower.pass_down(1)
    (home, district, *_), relay = tower.tiers, tower.ballots[1]
    yes = Instruct(district.id, relay, [(1, 1, "yes")]).data()
    motion = format_operation_id(home.world.move(home.people[2], yes))
    vote = format_operation_id(open_ballot(home.world, home.tellers, SIMPLE, effect=yes, deadline=tower.start + DAY))
    paths = ("", address(relay), f"/b/{vote}", f"/m/{motion}")
    async with open_commune(tmp_path, tower.tiers, 2) as (hall, member):
        for path in paths:
            page = await hall.page(member, path)
            assert ("because Region passed this on" in page, "new rules" in page, YES in page) == (True, False, False)
        service = hall.node.service
        show_asked(await fetch_asked(service, None, service.councils[home.id], relay), format_operation_id(home.id))
        assert re.search("To answer no or abstain.*because Region", "".join(capsys.readouterr()), re.DOTALL)

        await hear(hall, *tower.tiers[2:4])
        for path in paths:
            page = await hall.page(member, path)
            assert (TEXT in page, "without its wording" in page, YES in page) == (True, False, "/m/" not in path), path


async def test_card_goes_when_the_text_above_is_replaced(tmp_path):
    tower = AskingTower(tmp_path, height=3)
    await tower.pass_down(1)
    home, _, region = tower.tiers
    async with open_commune(tmp_path, tower.tiers, 3) as (hall, member):
        assert "Region asks us" in await hall.page(member)
        region.adopt(tower.subject)
        await hear(hall, region)
        assert "Region asks us" not in await hall.page(member)
        page, service = await hall.page(member, address(tower.ballots[1])), hall.node.service
        assert ("These answers had no effect" in page, YES in page) == (True, False)
        assert "Proposed by" in read_part(page)
        assert not build_endorsements(service, service.councils[home.id]).asked


async def test_question_about_an_instruction_ends_with_its_vote(tmp_path):
    home, district, region = tiers = build_tower(3)
    end = set_clocks(tiers) + 5 * DAY
    vote = open_ballot(region.world, region.tellers, SIMPLE, deadline=end)
    subject = district.decide(Instruct(region.id, vote, [(1, 1, "no")]).data())["subject"]
    district.ask(subject, deadline=end + 2 * DAY)
    async with open_commune(tmp_path, tiers, 3) as (hall, _):
        assert [one.until for one in list_asked(hall, home) if one.kind == "endorse"] == [end - REPORT_MARGIN_MS]
        home.world.clock = end + 3 * DAY  # The region's sole teller has not closed the vote.
        assert not list_asked(hall, home)


async def test_vote_whose_result_we_endorse_prompts_no_one_until_a_member_wants_to_instruct(tmp_path):
    home, district = tiers = build_tower(2)
    end, effect = set_clocks(tiers) + 5 * DAY, {"kind": "join", "parent": b"l" * 32}
    plain = open_ballot(district.world, district.tellers, SIMPLE, deadline=end)
    joining = open_ballot(district.world, district.tellers, SIMPLE, deadline=end, effect=effect)
    async with open_commune(tmp_path, tiers, 2) as (hall, _):
        assert [one.id for one in list_asked(hall, home)] == [format_operation_id(plain)]
        home.world.move(home.people[2], Instruct(district.id, joining, [(1, 1, "no")]).data())
        await hear(hall, home)
        assert len(list_asked(hall, home)) == 2


async def test_each_further_tier_is_offered_another_week(tmp_path):
    tiers = build_tower(5)
    async with open_commune(tmp_path, tiers, 5) as (hall, _):
        for below, tier, days in zip(tiers[:-1], tiers[1:], (7, 14, 21, 28), strict=True):
            form = await hall.page(tiers[0].people[0], f"//c/{format_operation_id(below.id)}/together?start=1")
            assert re.findall(r'<option value="(\d+)" selected', form) == [str(days)]
            id = format_operation_id(tier.id)
            offers = find_offers(await hall.page(tiers[0].people[0], f"//c/{id}/federation/{id}/margin"))
            assert next(one for one in offers if "days" in one) == f"Propose {days} days"
            margin = build_federation_margins(hall.hall.local, hall.node.service.councils[tier.id])[0]
            assert (f"--endorsement-notice {days}d" in str(list(examine_federation(margin)))) == (days > 7)


async def test_members_read_no_debate_above_the_third_tier_even_if_its_log_is_here(tmp_path):
    tiers = build_tower(5)
    drafts = [one.world.proposal(one.people[0], "A lawsuit") for one in tiers[1:]]
    async with open_commune(tmp_path, tiers, 5) as (hall, member):
        view = VisitorView(hall.node.service)
        home = view.councils[tiers[0].id]
        assert list(map(len, list_paths(view, home))) == [1, 2, 3, 4]
        assert [(await hall.asks(member, address(id)))[0] for id in drafts] == [200, 200, 403, 403]
        assert [bool(await build_report(view, home, id)) for id in drafts] == [True, True, False, False]


async def test_a_teller_was_never_last_online_before_the_founding(tmp_path):
    home, district = tiers = build_tower(2)
    vote = open_ballot(district.world, district.tellers, SIMPLE, deadline=set_clocks(tiers) + 5 * DAY)
    council = district.world.council
    assert council.time_of(council.branch.links[-1].operation) < DAY
    home.world.clock += 2 * DAY
    async with open_commune(tmp_path, tiers, 2) as (hall, member):
        page = read_part(await hall.page(member, address(vote)))
        assert ("was last online" in page, "1970" in page) == (True, False)
