"""Tests: the first page, emails and notifications list the same open tasks, also for a delegate to a federation."""

import re
from html import unescape
from pathlib import Path

import pytest

from folkmoot.formats.i18n.languages import Language
from folkmoot.web.notifications.email_delivery import Mailbox
from folkmoot.web.notifications.email_digests import build_digest
from folkmoot.web.notifications.push_messages import build_push_message
from tests.life.stories import Start, _do, parse_steps
from tests.support.councils.small_councils import wire
from tests.support.pages.page_client import open_pages

STORY = "Ada asks - 0; Dov speak_in_valley; Ada agree 2; Ben agree 2; Ben propose"


@pytest.mark.slow
@pytest.mark.trio
async def test_pages_mails_and_notifications_count_open_tasks_alike(tmp_path: Path) -> None:
    c = Start(5, above=True).begin()
    assert [step for step in parse_steps(STORY) if not _do(c, step)] == []
    assert c.valley is not None
    async with open_pages(tmp_path / "home", c.world) as hall:
        await hall.node.service.submit([wire(one) for one in c.valley.world.said])
        for name in c.here()[3:]:  # the others are also direct members of the valley
            who, me = c.people[name], c.member(name) or b""
            page = unescape(await hall.page(who.person, device=who.device))
            mail = build_digest(hall.hall, "hall@example.org", me, Mailbox(c.council.id, "one@example.org", "en"))
            headline = "" if mail is None else mail[0].get_content().partition("\n")[0].strip()
            pushed = build_push_message(hall.hall, who.person.device(who.device), (), 0, Language()).words
            number = re.search(r", (one|\d+) thing", headline)
            assert page.count("data-item=") == (0 if number is None else int(number[1].replace("one", "1"))), (
                name,
                headline,
            )
            assert list(pushed) == [headline], (name, headline)
