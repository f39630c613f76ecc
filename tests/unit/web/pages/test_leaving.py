"""Tests of the page for leaving a council: the member's unsettled matters, and the farewell that the others read."""

from pathlib import Path

import pytest

from folkmoot.views.messages.ballots.ballot_status import describe_vote_status
from folkmoot.views.messages.overview import describe_news
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots.ballots import build_ballot_answer as shown_vote
from folkmoot.views.queries.ballots.ballots import list_ballots
from folkmoot.views.queries.news import list_news
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave, membership
from tests.life.stories import commune_after
from tests.support.councils.farm_councils import ADA, BEN, CYD, make_council
from tests.support.nodes.council_on_node import CouncilOnNode
from tests.support.nodes.proposals_on_node import hall
from tests.support.nodes.proposals_on_node import membership as member
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.unit.views.queries.test_lost_assents import upgrade_rules

__all__ = ["hall"]

pytestmark = pytest.mark.trio


async def test_a_leaving_member_sees_open_matters_with_the_others(tmp_path: Path) -> None:
    world, _ = make_council()
    ada, ben = (membership(world, who) for who in (ADA, BEN))
    body = {"title": 0, "until": world.clock + 86_400_000, "money": "EUR", "articles": [["Rice", "kg", 300, 1, 0]]}
    order = world.say(BEN, "order.open", body, texts=("Rice",))
    world.say(ADA, "order.say", {"order": order, "wants": [[0, 2, 2]]}, (order,))
    lines = sorted([["member", ada, 1000], ["member", ben, -1000]])
    entry = world.say(ADA, "book.entry", {"day": "2027-03-01", "unit": "EUR", "lines": lines})
    world.say(BEN, "book.sign", {"entries": [entry]}, (entry,))
    text = world.proposal(CYD, "A bench")
    world.move(BEN, {"kind": "adopt", "proposal": text, "version": text}, (text,))
    async with open_pages(tmp_path, world) as hall:
        page = plain_page_text(await hall.page(BEN, "/leaving"))
        assert "You are ordering this for everyone: Rice" in page
        assert "You owe" in page
        assert "€10.00" in page
        assert "These will lose your agreement or your vote A bench" in page
        page = await hall.page(BEN, "/leaving")
        assert f"/orders/{format_operation_id(order)}" in page
        recovery_part = page.partition("<div data-unkept>")[2].partition("</div>")[0]
        assert "Your 24 recovery words" in recovery_part, "a phone that keeps them asks for none"
        assert "You have left {council}." in await hall.page(None, "//left")
        ada_page = plain_page_text(await hall.page(ADA, "/leaving"))
        assert "owes you €10.00." in ada_page
        assert "You asked for something from this order: Rice" in ada_page

        leave(world, BEN)
        world.epoch()
        await hall.hears()
        home = plain_page_text(await hall.page(ADA))
        assert "has left, and no one else can place this order. If you still want it, open a new one." in home
        assert "You owe" not in plain_page_text(await hall.page(ADA, "/leaving"))


async def test_a_leaving_member_sees_each_matter_once_with_its_day(tmp_path: Path) -> None:
    c = commune_after(
        "Ada office Ben; Cyd agree 1; Dov agree 1; Ben call_us - 3; Ben help_ Cyd; Ben buy; "
        "Ada offer; Ben join 7; Ada send 7; Ada help_ Ben; Ada task; Ada list_; Cyd help_ Ben; Ben no 13; "
        "Ada some_decide Ben; Cyd agree 15; Dov agree 15; Cyd ask"
    )
    async with open_pages(tmp_path, c.world) as hall:
        page = plain_page_text(await hall.page(c.people["Ben"].person, "/leaving"))
    assert page.count("treasurer") == 1
    assert page.count("25 September") == 1
    assert "it still has to be confirmed: 1 hour (Cyd)" in page
    assert "it still has to be confirmed: €9.00" in page
    assert "This was ordered for you, and your share of the cost is not recorded yet: Rice (€10.00)" in page
    assert "You have not said yet whether this is correct: 1 hour (Ada)" in page
    assert "You said this was wrong, but it is still recorded: 1 hour (Cyd)" in page
    assert "With some others, you decide this for all of us: Garden" in page
    assert "You have shifts in a rota that we have not agreed on yet: Rota" in page
    assert "will lose your agreement or your vote A pump?" in page, "nobody has voted yet"


async def test_the_others_read_a_departed_members_farewell(hall: CouncilOnNode) -> None:
    ben, since = member(hall, BEN), hall.world.clock
    hall.world.say(BEN, "comment.write", {"on": ben, "text": 0}, (ben,), texts=("👋 I move to Hamburg.",))
    leave(hall.world, BEN)
    await hall.settle()
    (news,) = list_news(hall.service, hall.council, member(hall, ADA), since)
    assert (news.kind, news.text) == ("gone", "I move to Hamburg.")
    assert describe_news(news, Reader(hall.clock[0])).endswith(" left.")


async def test_a_departed_members_vote_is_not_shown_as_counting(hall: CouncilOnNode) -> None:
    await upgrade_rules(hall)
    ballot, ben = await hall.open(), format_operation_id(member(hall, BEN))
    for who in (BEN, ADA):
        hall.cast(who, ballot, "yes")
    leave(hall.world, BEN)
    await hall.settle()
    result = shown_vote(hall.service, hall.council, hall.council.ballot_box.ballots[ballot])
    (ben_vote,) = [one for one in result.votes if one.voter.membership == ben]
    assert ben_vote.cast is not None
    assert (ben_vote.cast.lost, describe_vote_status(ben_vote.cast, ben_vote.last, Reader(0).language)) == (
        True,
        "has left, does not count",
    )
    line = next(one for one in list_ballots(hall.service, hall.council) if one.ballot == format_operation_id(ballot))
    assert line.voted == 1
