"""Tests of what a commune's members read about a question from above, and of who else can read it."""

import json
import re
import threading
from contextlib import asynccontextmanager
from functools import partial
from io import BytesIO
from zipfile import ZipFile

import pytest

from folkmoot.cli.actions.federation.asked import show_asked
from folkmoot.engine.p2p.above import ask_teller
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.discussion.discussion_news import list_discussion_events, summarize_events
from folkmoot.views.queries.federation.asked import fetch_asked, fetch_asked_lines
from folkmoot.web.notifications.chat_connection import ChatConnector
from folkmoot.web.notifications.chat_messages import post_news
from folkmoot.web.notifications.push_messages import send_push_messages
from folkmoot.web.notifications.web_push import PushSender
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership
from tests.network.councils import all_envelopes, connect_pairs, run_node_of, submit
from tests.support.councils.small_councils import Person
from tests.support.federations.delegate_federations import DelegateFederation, read_part
from tests.support.federations.endorsing_federations import (
    TieredWorld,
    found_commune,
    found_federation,
    found_named_commune,
)
from tests.support.federations.federations import found_test_commune
from tests.support.federations.passed_arguments import argue, discuss, erase_text, repeat
from tests.support.pages.page_client import open_pages
from tests.support.services.chat_server import HOOK, run_chat_server
from tests.support.services.notification_services import FakePushService, Phone, encode_base64, encode_point
from tests.unit.council.epoch.test_transition import charter_change

pytestmark = pytest.mark.trio
DAY = 86_400_000


def comment(tier, on, words):
    return tier.world.say(tier.people[0], "comment.write", {"on": on, "text": 0}, (on,), texts=(words,))


def carry(parent, place, about, source, *texts):
    body = {**about, "source": source, "seat": parent.seats[place]}
    return repeat(parent.world, parent.below[place].world.teller.name, body, *texts)


def address(id):
    return f"/question/{format_operation_id(id)}"


@asynccontextmanager
async def open_hall(folder, home, *others):
    async with open_pages(folder, home.world) as hall:
        for other in others:
            await submit(hall.node, all_envelopes(other.world))
        yield hall


@pytest.mark.parametrize("visibility", ["seats", "members"])
async def test_members_read_as_much_as_the_council_above_allows(tmp_path, visibility):
    valley, other = DelegateFederation("Birch", "Quay", visibility=visibility), found_named_commune("Other", 1)
    birch, ballot, draft = valley.below[0], valley.open_vote(), valley.world.proposal(valley.people[0], "A weir")
    about, is_shared = {"council": valley.id, "on": ballot}, visibility == "seats"
    comment(valley, ballot, "Delegates <b>talk</b>.")
    erase_text(valley.world, valley.people[0], comment(valley, ballot, "Regretted."))
    rude = comment(valley, ballot, "Fools.")
    for number in range(4):
        point = carry(valley, 1, about, bytes([number]) * 32, f"Quay's point {number}.")
    for id, reason in ((rude, "Rude"), (point, "Untrue")):
        valley.world.say(valley.people[1], "talk.hide", {"on": id, "hidden": True, "reason": 0}, (id,), texts=(reason,))
    valley.instruct(1, ballot, split=[[1, 1, "no"]], why="Too dear.")
    valley.deliver(1, ballot)
    carry(valley, 0, about, argue(birch.world, birch.people[0], about, "We need it.")[0], "We need it.")
    carry(valley, 0, about, argue(birch.world, birch.people[1], about, "I doubt it.")[0], "Altered on the way.")
    discuss(other.world, other.people[0], about, "What is this?")
    async with open_hall(tmp_path, birch, valley, other) as hall:
        page = await hall.page(birch.people[1], address(ballot))
        debate, ours = read_part(page, "debate"), read_part(page, "ours")
        for words in ("Delegates <b>talk</b>.", "Hidden: Rude", "point 2. More", "Quay gives this reason Too dear."):
            assert (words in debate) == is_shared, words
        assert re.search("A member of Birch .*We need it.", debate)
        assert re.search("passed on to The valley .*We need it.*not passed on yet .*I doubt it.", ours)
        assert ("Regretted" in page, 'name="pass"' in page, 'name="why"' in page) == (False, True, False)
        assert (await hall.asks(birch.people[1], address(draft)))[0] == (200 if is_shared else 403)
        assert (
            "A weir" in await hall.page(birch.people[1], f"/federation/{format_operation_id(valley.id)}")
        ) == is_shared
        assert "Hidden: Untrue Quay's point 3." in read_part(
            await hall.page(valley.people[0], valley.path("/b/", ballot))
        )
        assert "Hide this for everyone" in await hall.page(valley.people[0], valley.path("/w/", point))
        await hall.page(valley.people[0], valley.path(""))
        assert (await hall.asks(None, address(ballot)))[0] == 403
        # Declaring a parent gives no seat there.
        other.decide({"kind": "join", "parent": valley.id})
        await submit(hall.node, all_envelopes(other.world))
        for id in (ballot, draft):
            assert (await hall.asks(other.people[0], f"//c/{format_operation_id(other.id)}{address(id)}"))[0] == 403
        assert await fetch_asked_lines(hall.node.service, None, hall.node.service.councils[other.id]) == []


async def test_under_older_rules_members_discuss_at_home_and_keep_the_field_for_a_reason(tmp_path):
    valley = DelegateFederation("Birch", rules="folkmoot/6")
    birch, ballot = valley.below[0], valley.open_vote(deadline=valley.world.clock + 86_400_000)
    about, (first, second) = {"council": valley.id, "on": ballot}, birch.people
    discuss(birch.world, first, about, "Who pays?")
    async with open_hall(tmp_path, birch, valley) as hall:
        await hall.page(first)
        cookies = hall.given
        birch.world.clock += 3_600_000
        latest = format_operation_id(discuss(birch.world, second, about, "We do."))
        await hall.hears()
        page = await hall.page(first, address(ballot))
        assert re.search("Who pays.*We do", read_part(page, "ours"))
        assert ('name="pass"' in page, 'name="why"' in page) == (False, True)
        assert f"{address(ballot)}#{latest}" in await hall.page(first, f"/w/{latest}")
        assert f"{address(ballot)}#new" in await hall.page(first, **cookies)
        assert "We do." in await hall.page(first, "/proposals")
        source = hall.node.service, hall.node.service.councils[birch.id]
        events = list_discussion_events(*source, PeopleNames(*source), membership(birch.world, first), 0)
        assert [one.title for one in summarize_events(*source, PeopleNames(*source), events)] == ["A ferry?"]


async def test_guests_of_public_councils_read_nothing_from_another_tier(tmp_path):
    mill = TieredWorld(*found_test_commune("mill", visibility="public"))
    valley = found_federation(mill, visibility="public")
    proposal = valley.world.proposal(valley.people[0], "A weir")
    about = {"council": valley.id, "on": proposal}
    carry(valley, 0, about, argue(mill.world, mill.people[0], about, "Eels.")[0], "Eels.")
    async with open_hall(tmp_path, mill, valley) as hall:
        assert "Anyone may read these words" in await hall.page(mill.people[0], address(proposal))
        for path in ("", "/decided", address(proposal)):
            assert "A weir" not in (await hall.asks(None, path))[1]
        above = f"//c/{format_operation_id(valley.id)}/p/{format_operation_id(proposal)}"
        assert ["Eels." in await hall.page(who, above) for who in (valley.people[0], None)] == [True, False]


async def test_vote_on_the_charter_above_lists_the_changed_rules_before_the_answer(tmp_path):
    valley = DelegateFederation("Birch")
    effect = charter_change(valley.world, visibility="public")
    del effect["charter"]["endorsement"]
    birch, ballot = valley.below[0], valley.open_vote("A typo", effect=effect, deadline=valley.world.clock + 30 * DAY)
    async with open_hall(tmp_path, birch, valley) as hall:
        page, service = await hall.page(birch.people[1], address(ballot)), hall.node.service
        assert page.index("The communes lose the last word") < page.index('data-act="tell"')
        assert "last word" in str((await fetch_asked(service, None, service.councils[birch.id], ballot)).changes)
        assert "last word" not in await hall.page(birch.people[1], address(ballot), "de")


@pytest.mark.slow
async def test_debate_above_is_in_no_download_feed_chat_or_notification(tmp_path):
    valley = DelegateFederation("Birch", "Quay")
    birch, ballot = valley.below[0], valley.open_vote(deadline=valley.world.clock + 3 * DAY)
    about, (first, second), id = {"council": valley.id, "on": ballot}, birch.people, format_operation_id(birch.id)
    comment(valley, ballot, "Otters, say the delegates.")
    carry(valley, 1, about, bytes(32), "Otters, says Quay.")
    own, phone = discuss(birch.world, second, about, "Who pays?"), Phone()
    async with open_hall(tmp_path, birch, valley) as pages:
        hall = pages.hall
        hall.storage.zone, hall.push_subscriptions._now = "UTC", lambda: birch.world.clock / 1000
        with run_chat_server() as chat, FakePushService() as push:
            threading.Thread(target=push.serve_forever, args=(0.01,), daemon=True).start()
            hall.chat_connector = ChatConnector([chat.origin])
            keys = {"point": encode_base64(encode_point(phone.key)), "secret": encode_base64(phone.secret)}
            await pages.press(second, "/bell", {"address": "https://fcm.googleapis.com/fcm/send/b", **keys})
            await pages.press(first, "/chat", {"service": "webhook", "language": "en", "address": chat.origin + HOOK})
            birch.world.clock += DAY
            birch.world.proposal(first, "A bench")
            comment(birch, own, "We do.")
            valley.instruct(0, ballot, split=[[1, 1, "yes"]])
            await pages.hears()
            await send_push_messages(hall, PushSender(b"seed"), push.connect)
            push.shutdown()
            for _ in range(2):
                await post_news(hall, *hall.storage.chat_rooms.list_all()[0])
                birch.world.clock += DAY // 12
        alerts = [json.loads(phone.opens(body)) for *_, body in push.came]
        ((path, reply),) = [one["path"].split("#") for one in alerts if one["tag"]]
        page = await pages.page(second, f"/{path}")
        assert (f'id="{reply}"' in page, page.count("Otters")) == (True, 2)
        with ZipFile(BytesIO(await pages.download(second, f"/everything/{id}"))) as saved:
            files = [saved.read(name) for name in saved.namelist()]
        await pages.press(second, "/calendar", {"open": True})
        secret = re.search(r"/calendar/([\w-]+)", await pages.page(second, "/me?show=notifications"))[1]
        for sent, expected in (
            (alerts, "replied"),
            (files, "Our discussion"),
            (await pages.post(second, "/copy", {"after": birch.id.hex()}), "Who pays?"),
            (chat.posted, "A bench"),
            (await pages.page(None, f"//feed/{secret}"), "<entry"),
            (await pages.page(None, f"//calendar/{secret}"), "Birch"),
        ):
            assert (expected in str(sent), "Otters" in str(sent)) == (True, False), expected


class Region:
    """A change to a text of a region, which a valley relays to its commune, and what is said on each tier."""

    def __init__(self):
        self.mill = found_commune("mill", 2)
        self.valley = found_federation(self.mill)
        self.top = found_federation(self.valley, name="The region")
        self.proposal, first = self.top.adopt()
        self.top.endorse(first)
        version = self.top.adopt(self.proposal)[1]
        ballot, about = self.top.ask(version), {"council": self.top.id, "on": self.proposal}
        self.relay = self.valley.ask(version, effect={"kind": "instruct", "parent": self.top.id, "ballot": ballot})
        self.top.world.proposal(self.top.people[0], "A railway")
        comment(self.top, version, "Said in the region.")
        discuss(self.valley.world, self.valley.people[0], about, "Said in the valley.")
        # A node without the region's log cannot tell to which proposal the ballot belongs.
        discuss(self.mill.world, self.mill.people[0], {**about, "on": ballot}, "Said at home.")
        copy = carry(self.valley, 0, about, argue(self.mill.world, self.mill.people[1], about, "Smoke.")[0], "Smoke.")
        carry(self.top, 0, about, self.valley.world.council.passes.operations[copy].onward_source, "Smoke.", "Mill")


@pytest.fixture(scope="module")
def region():
    return Region()


@pytest.mark.slow
async def test_question_from_two_tiers_up_has_the_change_first_and_each_debate_once(tmp_path, region):
    async with open_hall(tmp_path, region.mill, region.valley, region.top) as hall:
        for id in (region.relay, region.proposal):
            page = await hall.page(region.mill.people[0], address(id))
            order = "<ins>Another.*in the region.*in the valley.*A member of Mill.*at home.*passed on to The region"
            assert re.search(order, page, re.DOTALL)
            assert page.index("<ins>") < page.index(f'data-ballot="{format_operation_id(region.relay)}"')
            assert read_part(page, "debate").count("Smoke.") == 1


@pytest.mark.slow
async def test_only_a_members_node_gets_the_tellers_report(tmp_path, region, capsys):
    mill = region.mill
    run = partial(run_node_of, tmp_path, clock=lambda: region.top.world.clock)
    async with run(mill.world.teller) as teller, run(mill.people[1]) as member, run(Person("Zed")) as stranger:
        for node, tiers in ((teller, (region.top, region.valley, mill)), (member, (region.valley, mill))):
            await submit(node, [one for tier in tiers for one in all_envelopes(tier.world)])
        source = member.service, partial(ask_teller, member.host), member.service.councils[mill.id]
        alone = await fetch_asked(*source, region.relay)
        assert (alone.readable, alone.reported_by, len(alone.debates)) == (False, None, 1)
        await connect_pairs((member, teller), (stranger, teller))
        assert await ask_teller(stranger.host, mill.world.council, region.relay) is None
        assert await fetch_asked(*source, bytes(32)) is None
        assert "A railway" in {line.title for line in await fetch_asked_lines(*source)}
        show_asked(await fetch_asked(*source, region.proposal), format_operation_id(mill.id))
    order = r"As reported by.*\{\+Another.*in the region.*A member of Mill.*at home.*passed on to The region"
    assert re.search(order, capsys.readouterr().out, re.DOTALL)


@pytest.mark.slow
@pytest.mark.parametrize("has_parent", [True, False])
async def test_page_shows_the_tellers_report(tmp_path, region, has_parent):
    mill, who = region.mill, region.mill.people[1]
    run = partial(run_node_of, tmp_path, clock=lambda: region.top.world.clock)
    async with run(mill.world.teller) as teller, run(who) as member:
        await submit(teller, [one for tier in (region.top, region.valley, mill) for one in all_envelopes(tier.world)])
        await submit(member, all_envelopes(mill.world))
        await connect_pairs((member, teller))
        async with open_hall(tmp_path / "hall", mill, *[region.valley] * has_parent) as pages:
            object.__setattr__(pages.hall.local, "ask_teller", partial(ask_teller, member.host))
            page = await pages.page(who, address(region.relay))
    assert re.search("is reported by.*Another.*in the region.*Smoke.*Said at home", read_part(page))
    assert ('data-act="tell"' in page) == has_parent


@pytest.mark.parametrize("data", [b"{}", b'{"id": "\xff"}', b'{"x":' + b"[" * 100_000], ids=["empty", "bytes", "deep"])
async def test_invalid_report_leaves_what_the_node_knows_itself(tmp_path, region, data):
    async def ask(council, id):
        return bytes(32), data

    async with open_hall(tmp_path, region.mill, region.valley) as hall:
        answer = await fetch_asked(hall.node.service, ask, hall.node.service.councils[region.mill.id], region.relay)
        assert (answer.asks, answer.reported_by) == (True, None)
