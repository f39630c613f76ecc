"""A member who has not answered a question from above is told once that an answer is leading, and by how many."""

import pytest

from folkmoot.engine.councils.passed_questions import ANSWER_MARGIN_MS, TIER_RULE, TIER_TITLE
from folkmoot.views.messages.overview import describe_pending_item
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.web.notifications.email_digests import send_emails
from folkmoot.web.notifications.push_messages import build_push_message
from folkmoot_protocol.ids import format_operation_id
from tests.network.councils import all_envelopes, submit
from tests.support.councils.real_charters import PLAIN
from tests.support.councils.small_councils import attachment, default_rules
from tests.support.federations.advising_communes import DELEGATE, AdvisingCommune
from tests.support.federations.delegate_federations import read_part
from tests.support.federations.leads import LEAD_RULES, answer, build_answer
from tests.support.federations.relaying_towers import AskingTower
from tests.support.federations.towers import DAY, build_tower, set_clocks
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import open_ballot, run_tellers

pytestmark = [pytest.mark.trio, pytest.mark.slow]
SILENT = 6
LEAD = "“Yes” is leading, with 3 of the 4 who take a side."


def ask_commune(above=LEAD_RULES):
    return AdvisingCommune(above=above)


async def take_lead(scene):
    await scene.answer([3], "no")
    await scene.answer(range(3), "yes")
    await scene.sync()


async def lose_and_regain_lead(scene, notify):
    """Let the lead end and return, and list the results of `notify` after each."""
    results = []
    for choice in ("no", "yes"):
        await scene.answer([0], choice)
        await scene.sync()
        results.append(await notify())
    return results


def get_membership(scene, place):
    return scene.world.council.head.persons()[scene.people[place].key]


def read_request(hall, me, question):
    """Return what a terminal tells a member about a question. Empty if she is not asked."""
    service = hall.node.service
    items = list_inbox_items(service, service.councils[hall.world.council.id], me)
    reader = Reader(service.clock(), format_operation_id(me), hall.hall.load_language("en"))
    return " ".join(describe_pending_item(one, reader).words for one in items if one.id == question)


@pytest.mark.parametrize(("above", "is_told"), [(LEAD_RULES, True), ("folkmoot/8", False)])
async def test_those_without_an_answer_read_the_lead_where_it_counts(tmp_path, above, is_told):
    scene = ask_commune(above)
    async with scene.serve(tmp_path) as hall:
        scene.vote("no")
        await take_lead(scene)
        told = [LEAD in read_request(hall, get_membership(scene, one), scene.id) for one in (0, 3, SILENT, DELEGATE)]
        assert told == [False, False, is_told, is_told]
        assert read_part(await scene.read(SILENT), "turns").count(LEAD) == is_told


async def test_the_lead_of_an_approval_is_told_two_tiers_down(tmp_path):
    with default_rules(LEAD_RULES):
        tower = AskingTower(tmp_path, height=3, people=list("ABCDEFG"), ways=())
    await tower.pass_down(1)
    home, district, _ = tower.tiers
    relay = tower.ballots[1]
    answer(home, [3], build_answer(district, relay, "no"))
    answer(home, range(3), build_answer(district, relay, "yes"))
    district.bring(0)
    district.tells(0, relay)
    async with open_pages(tmp_path / "hall", home.world) as hall:
        await submit(hall.node, all_envelopes(district.world))
        silent = home.people[SILENT]
        assert LEAD in read_request(hall, home.world.council.head.persons()[silent.key], format_operation_id(relay))
        page = await hall.page(silent)
        assert f'<small class="if-closed">{LEAD}</small>' in page
        assert read_part(page, "turns").count(LEAD) == 2  # Once while the card is closed, and once while it is open.


async def test_the_lead_of_a_passed_vote_is_told(tmp_path):
    with default_rules(LEAD_RULES):
        home, district, region = tiers = build_tower(3, *"ABCDEFG", ways=())
    now = set_clocks(tiers)
    vote = open_ballot(region.world, region.tellers, PLAIN, deadline=now + 8 * DAY)
    body = {"title": 0, "epoch": district.world.council.head.digest, "question": {"rule": TIER_RULE}}
    body |= {"deadline": now + 8 * DAY - ANSWER_MARGIN_MS, "effect": build_answer(region, vote, "yes")}
    world = district.world
    world.insert(world.draft(world.teller.seed, "ballot.open", body, contents=(attachment(TIER_TITLE),)))
    run_tellers(world, district.tellers, 0, "teller.accept")
    answer(home, [3], build_answer(district, vote, "no"))
    answer(home, range(3), build_answer(district, vote, "yes"))
    async with open_pages(tmp_path, home.world) as hall:
        await submit(hall.node, all_envelopes(world))
        me = home.world.council.head.persons()[home.people[SILENT].key]
        assert LEAD in read_request(hall, me, format_operation_id(vote))


async def test_a_phone_is_notified_at_once_and_only_once(tmp_path):
    scene = ask_commune()
    told = ()

    async def notify():
        nonlocal told
        hall = scene.hall.hall
        message = build_push_message(hall, scene.people[SILENT].device(0), told, scene.end, hall.load_language("en"))
        told = message.names  # As if something else had been announced meanwhile.
        return message.words[1:], message.today

    async with scene.serve(tmp_path):
        await notify()
        await take_lead(scene)
        assert await notify() == (("An answer to a federation is leading, with 3 of the 4 who take a side.",), True)
        assert await lose_and_regain_lead(scene, notify) == [((), False)] * 2


class Outbox:
    """Stands in for a mail server."""

    sender = "hall@cedar.example"
    is_paused = False

    def __init__(self):
        self.messages = []

    async def send(self, message):
        self.messages.append(message.get_content())


async def test_an_email_does_not_wait_for_the_next_day_and_is_not_repeated(tmp_path, monkeypatch):
    scene = ask_commune()

    async def notify():
        outbox = Outbox()
        await send_emails(scene.hall.hall, outbox)
        return [LEAD in one for one in outbox.messages]

    async with scene.serve(tmp_path) as hall:
        boxes = hall.hall.mailboxes
        monkeypatch.setattr(boxes, "_now", lambda: scene.world.clock / 1000)
        me = get_membership(scene, SILENT)
        boxes.verify_digits(me, boxes.start_verification(me, scene.home.id, "gus@home.example", "en").digits)
        assert await notify() == [False]
        await take_lead(scene)
        assert await notify() == [True]
        assert await lose_and_regain_lead(scene, notify) == [[], []]
