"""A hall that has a log by its delegate's pass shows it only to her."""

import re
from html import unescape

import pytest

from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.web.notifications.email_delivery import Mailbox
from folkmoot.web.notifications.email_digests import build_digest
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import seed
from tests.support.federations.reading_passes import sign_pass
from tests.support.federations.towers import DAY, build_tower
from tests.support.pages.page_client import open_pages
from tests.support.pages.tier_pages import create_calendar, deliver, get_path
from tests.vectors.council_histories import open_ballot

pytestmark = pytest.mark.trio


@pytest.mark.slow
async def test_other_members_see_the_same_pages_as_before(tmp_path):
    home, *_, top = tiers = build_tower(3, closed=("Region",))
    she, other = home.people[:2]
    text = format_operation_id(top.world.proposal(top.people[0], "Lawsuit", "We would settle for 40,000."))
    vote = open_ballot(top.world, top.tellers, {"rule": "majority-simple/1"}, deadline=top.world.clock + 9 * DAY)
    ids = [text, format_operation_id(vote), *(format_operation_id(one.id) for one in tiers[1:])]
    async with open_pages(
        tmp_path, home.world, keys=NodeKeys(seed("node", home.world.teller.name), bytes(32))
    ) as pages:
        await deliver(pages, tiers[:2])
        service, calendar = pages.node.service, await create_calendar(pages, other, home)
        paths = ["", "/us", "/decided", "/search?q=settle", calendar, calendar.replace("calendar", "feed")[:-4]]
        paths += [f"/{page}/{id}" for page in ("question", "foreign", "signed", "federation") for id in ids]
        paths += [f"/federation/{id}/{page}" for id in ids[2:] for page in ("delegate", "margin", "rules")]
        paths += [get_path(top) + page for page in ("", f"/p/{text}", f"/signed/{text}")]

        async def read(path):
            status, *_, body = await pages.asks(other, path)
            return status, re.sub(r"<[^>]*>|\d+", "", unescape(str(body)))

        before = {path: await read(path) for path in paths}
        service.own_passes.add(sign_pass(tiers, 2, service.node, service.clock()))
        await deliver(pages, tiers)
        assert ids[1] in await pages.page(she)
        assert "40,000" in await pages.page(she, f"{get_path(top)}/p/{text}")
        for path in paths:
            assert await read(path) == before[path], path
        # A meeting's wall and minutes have no single reader.
        assert [top.id in VisitorView(service, home=one.id).councils for one in tiers] == [False, False, True]
        own_calendar = await create_calendar(pages, she, top)
        assert (await pages.asks(other, own_calendar))[0] == 200
        service.own_passes.add(sign_pass(tiers, 2, service.node, service.clock(), 0))
        assert [(await pages.asks(she, path))[0] for path in (get_path(top), own_calendar)] == [403, 403]
        assert ids[1] not in await pages.page(she)


async def test_delegate_keys_on_a_lost_phone_open_no_borrowed_log(tmp_path):
    home, _, region, top = tiers = build_tower(4)
    she, question = home.people[0], {"rule": "majority-simple/1"}
    vote = open_ballot(top.world, top.tellers, question, title="Lawsuit", deadline=top.world.clock + 9 * DAY)
    keys, id = NodeKeys(seed("node", home.world.teller.name), bytes(32)), format_operation_id(vote)
    async with open_pages(tmp_path, home.world, keys=keys) as pages:
        await deliver(pages, tiers[:3])
        hall, service = pages.hall, pages.node.service
        signed = sign_pass(tiers, 3, service.node, service.clock()).encode()
        consents = [(await pages.post(she, f"{get_path(region)}/reading", signed, device=one))[0] for one in (6, 0)]
        await deliver(pages, tiers)
        seat = hall.find_membership(service.councils[region.id], she.device())

        async def search(below, above):
            box = Mailbox(region.id, "a@example.org", "en", devices=(she.device(below),))
            texts = [
                await pages.asks(she, f"{get_path(top)}/b/{id}", device=above),
                await pages.asks(she, f"{get_path(region)}/question/{id}", device=below),
                await pages.asks(None, await create_calendar(pages, she, region, below)),
                (digest := build_digest(hall, "hall@example.org", seat, box)) and digest[0].get_content(),
            ]
            return ["Lawsuit" in str(text) for text in texts]

        assert await search(0, 0) == [True] * 4
        assert (await search(6, 7), consents) == ([False] * 4, [403, 200])
