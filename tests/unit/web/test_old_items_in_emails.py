"""Emails and browsers' notifications leave out forgotten proposals, but nothing that has an end."""

import json
from functools import partial

import pytest
from msgspec.structs import replace

from folkmoot.web.notifications.email_delivery import Mailbox
from folkmoot.web.notifications.email_digests import build_digest
from folkmoot_protocol.time_units import DAY_MS
from tests.attacks.councils import found_with_members, membership
from tests.support.pages.page_client import open_pages

pytestmark = [pytest.mark.slow, pytest.mark.trio]


@pytest.mark.parametrize("days", [2, 200])
async def test_the_daily_email_names_the_proposal_for_which_it_is_sent(tmp_path, days):
    world, (ada, ben, _) = found_with_members("Ben", "Cyd")
    for number in range(25):
        world.proposal(ada, f"Forgotten idea {number}", f"Plant tree {number}.")
    async with open_pages(tmp_path / "home", world) as hall:
        build = partial(build_digest, hall.hall, "hall@example.org", membership(world, ben))
        box = Mailbox(world.council.id, "ben@example.org", "en")
        box = replace(box, told=build(box)[1])
        world.clock += days * DAY_MS
        world.proposal(ada, "Mend the roof", "Before the winter.")
        await hall.hears()
        email, _ = build(box)
        notice = json.loads(await hall.page(ben, "/waits"))
    assert "Mend the roof" in email.get_body(("plain",)).get_content()
    assert len(notice["ids"]) == {2: 26, 200: 1}[days]


async def test_the_last_day_of_a_long_order_still_causes_an_email(tmp_path):
    world, (ada, ben) = found_with_members("Ben")
    body = {"title": 0, "until": world.clock + 42 * DAY_MS, "money": "EUR", "articles": [["Oil", "l", 900, 1, 0]]}
    world.say(ada, "order.open", body, texts=("Olive oil",))
    async with open_pages(tmp_path / "home", world) as hall:
        build = partial(build_digest, hall.hall, "hall@example.org", membership(world, ben))
        box = Mailbox(world.council.id, "ben@example.org", "en")
        box = replace(box, told=build(box)[1])
        assert build(box) is None
        world.clock += 41 * DAY_MS + DAY_MS // 2
        email, _ = build(box)
    assert "Olive oil" in email.get_body(("plain",)).get_content()
