"""Tests of "Since you were last here", and of the messages in the rows of "Topics"."""

import re

import pytest

from folkmoot.web.components import pending_items
from folkmoot.web.opened_pages import format_opened_pages, get_page_key, parse_opened_pages
from folkmoot.web.pages import home_news
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id as text_id
from tests.support.councils.small_councils import small_charter
from tests.support.pages.discussions import ADA, BEN, CLEO, DAY, RULES, Phone, Street, list_lines
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, run_tellers

pytestmark = pytest.mark.trio


async def test_returning_member_learns_what_changed_until_it_is_opened(tmp_path):
    world = Street()
    rules = world.proposal(ADA, "Rules", RULES)
    world.adopt(rules)
    talk = world.talk(CLEO, "Work day")
    async with open_pages(tmp_path, world) as house:
        cleo = Phone(house, CLEO)
        assert await cleo.news() == []
        world.adopt(world.propose_change(BEN, rules, RULES.replace("30", "20")))
        world.comment(BEN, talk, "@Cleo do you have the key?")
        world.comment(BEN, world.talk(ADA, "Slugs"), "Ducks.")
        world.clock += 400 * DAY
        decided, said, talked = await cleo.news()
        assert re.match(r"Rules .*The fee is 30 20 euros\. A change by Ben\. Decided on", decided)
        assert re.match(r"Ben has mentioned you in “Work day”\..* @Cleo do you have the key\?", said)
        assert re.fullmatch(r"Slugs .* Ben: Ducks\. 2 new messages", talked)
        assert "400 days ago." in await cleo.open()
        assert await Phone(house, CLEO).news() == [decided, said, talked], "a new phone starts from her talk"
        assert decided in list_lines(await cleo.open("/decided"))
        await cleo.open(f"/p/{text_id(rules)}")
        await cleo.open(f"/t/{text_id(talk)}")
        assert await cleo.news() == [talked]


@pytest.mark.slow
@pytest.mark.parametrize("choice", ["yes", "no"])
async def test_vote_is_listed_with_its_change_only_if_it_passed(tmp_path, choice):
    world = Street(charter=small_charter(durations={"notice": 0, "discussion": 0}))
    rules = world.proposal(ADA, "Rules", RULES)
    world.adopt(rules)
    version = world.amend(rules, rules, RULES.replace("30", "300"))
    ballot = world.vote(effect={"kind": "adopt", "proposal": rules, "version": version, "replaces": rules})
    tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    run_tellers(world, tellers, 0, "teller.accept")
    for who in (ADA, BEN):
        cast_in_ballot(world, ballot, who, choice)
    world.clock += 5 * DAY
    run_tellers(world, tellers, 0)
    world.epoch(world.clock)
    async with open_pages(tmp_path, world) as house:
        vote, *_ = await Phone(house, CLEO).news()
        assert ("The fee is 30 300 euros. A change by Ada." in vote) == (choice == "yes")
        cleo, path = Phone(house, CLEO), f"/p/{text_id(rules)}"
        assert not re.search("Ada proposes (a|1) change", await cleo.open() + await cleo.open(path))
        assert await cleo.topics() == []
        if choice == "no":
            assert "A vote rejected the change by Ada." in await cleo.open(path)
            world.move(ADA, {"kind": "adopt", "proposal": rules, "version": version, "replaces": rules}, (version,))
            assert "Ada proposes a change" in await cleo.open(path), "agreeing can still decide it"
            assert "Your turn" in (await cleo.topics())[0]


async def test_suggestion_for_a_draft_is_a_message_and_not_a_turn(tmp_path):
    world = Street()
    draft = world.proposal(ADA, "Guest room")
    world.say(ADA, "talk.draft", {"on": draft, "draft": True}, (draft,))
    world.say(BEN, "proposal.suggest", {"on": draft, "text": 0}, (draft,), texts=("Two nights.",))
    async with open_pages(tmp_path, world) as house:
        ada = Phone(house, ADA)
        assert f'data-item="{text_id(draft)}"' not in await ada.open()
        assert re.match("Ben .*Guest room", (await ada.news())[0])
        assert "Your turn" not in (await ada.topics())[0]


async def test_adding_a_phone_does_not_count_as_having_been_here(tmp_path):
    world = Street()
    world.talk(ADA, "Slugs")
    keys = {name: key for name, key in CLEO.enrolment(world.member(CLEO), 1).items() if name != "person"}
    world.say(CLEO, "device.enrol", {"membership": world.member(CLEO), **keys})
    async with open_pages(tmp_path, world) as house:
        assert "Slugs" in await house.page(CLEO)


async def test_only_opening_marks_a_message_as_read(tmp_path):
    world = Street()
    talk = world.talk(ADA, "Bike shed")
    async with open_pages(tmp_path, world) as house:
        ben, path = Phone(house, BEN), f"/t/{text_id(talk)}"
        await ben.open(path)
        world.comment(CLEO, talk, "@Ben it would cover your window.")
        world.comment(BEN, talk, "Written offline, and signed when it was sent.")
        assert "1 new message. You are mentioned." in (await ben.topics())[0]
        assert (await ben.news())[0].startswith("Cleo has mentioned you")
        assert "New for you" in await ben.open(path)
        assert "new message" not in (await ben.topics())[0]


async def test_marking_all_as_read_spares_what_arrived_after_the_page(tmp_path):
    world = Street()
    world.adopt(world.proposal(ADA, "A bench"))
    first, *_ = (world.talk(ADA, f"Talk {number}") for number in range(7))
    async with open_pages(tmp_path, world) as house:
        cleo = Phone(house, CLEO)
        page = await cleo.open()
        assert len(await cleo.news()) == 1 + 5
        (more,) = re.findall(r'(\?lines=\d+)#news-talks">Show all', page)
        assert len(await cleo.news(more)) == 1 + 7
        now, world.clock = world.clock, world.clock - 3 * DAY
        world.comment(BEN, first, "From the hills.", deps=(first,))
        world.clock = now
        await house.hears()
        ((row, time),) = re.findall(r'data-row="(\d+)" data-time="(\d+)"', page)
        await house.press(CLEO, "/news/read", {"row": int(row), "time": int(time)})
        cleo.cookies |= house.given
        (late,) = await cleo.news()
        assert late.endswith("Ben: From the hills. 1 new message")
        assert (await cleo.topics())[0] == late


async def test_postdated_message_that_was_marked_as_read_hides_no_later_news(tmp_path):
    world = Street()
    talk = world.talk(ADA, "Slugs")
    world.clock += 3 * DAY
    world.comment(BEN, talk, "Ducks.")
    world.clock -= 3 * DAY
    async with open_pages(tmp_path, world) as house:
        cleo = Phone(house, CLEO)
        ((row, time),) = re.findall(r'data-row="(\d+)" data-time="(\d+)"', await cleo.open())
        await house.press(CLEO, "/news/read", {"row": int(row), "time": int(time)})
        cleo.cookies |= house.given
        world.adopt(world.proposal(ADA, "A bench"))
        for _ in ("before the false date", "after it"):
            world.clock += 2 * DAY
            assert any(line.startswith("A bench") for line in await cleo.news())


async def test_own_postdated_message_hides_no_news_on_a_new_phone(tmp_path):
    world = Street()
    talk = world.talk(ADA, "Slugs")
    world.clock += 365 * DAY
    world.comment(CLEO, talk, "Ducks.")
    world.clock -= 365 * DAY
    world.adopt(world.proposal(ADA, "A bench"))
    async with open_pages(tmp_path, world) as house:
        assert any(line.startswith("A bench") for line in await Phone(house, CLEO).news())


async def test_rows_have_no_hidden_muted_or_erased_words(tmp_path):
    world = Street()
    talk, rude = world.talk(ADA, "Slugs"), world.talk(ADA, "Secret title")
    world.comment(ADA, talk, "Ducks <b>eat</b> them.")
    world.comment(ADA, rude, "Look, @Cleo.")
    world.hide(BEN, rude)
    world.hide(BEN, world.comment(ADA, talk, "Secret hidden, @Cleo."))
    world.erase(ADA, world.comment(ADA, talk, "Secret erased, @Cleo."))
    world.comment(BEN, talk, "Secret muted, @Cleo.")
    world.say(BEN, "talk.open", {"title": 0, "text": 0}, texts=("Secret talk, @Cleo",))
    async with open_pages(tmp_path, world) as house:
        cleo, muted = Phone(house, CLEO), house.hall.cookies.build_muted_cookie([text_id(world.member(BEN))[-16:]])
        cleo.cookies[muted.key] = muted.value
        for lines in (await cleo.news(), await cleo.topics()):
            assert "Secret" not in "".join(lines)
            assert "A talk by Ada" in lines[-2]
            assert lines[-1].endswith("Ada: Ducks <b>eat</b> them. 2 new messages")


async def test_each_amendment_has_a_row_and_a_draft_asks_no_one(tmp_path):
    world, text = Street(), "# Quiet\n\nFrom ten.\n\n# Money\n\nThe fee is 30 euros."
    rules = world.proposal(ADA, "Rules", text)
    world.adopt(rules)
    later = world.propose_change(BEN, rules, text.replace("ten", "eleven"))
    cheaper = world.propose_change(ADA, rules, text.replace("30", "20"))
    draft = world.proposal(ADA, "Guest room")
    world.say(ADA, "talk.draft", {"on": draft, "draft": True}, (draft,))
    world.comment(CLEO, later, "✗ Too late.")
    async with open_pages(tmp_path, world) as house:
        cleo = Phone(house, CLEO)
        rows = await cleo.topics()
        assert ["Your turn" in row for row in rows] == [False, False, True]
        assert re.match(r"Rules: Quiet .* You: Too late\. 1 of 3 agree", rows[0])
        assert re.fullmatch(r"Guest room .* Draft", rows[1])
        assert rows[2].startswith("Rules: Money")
        world.adopt(cheaper)
        (row,) = (row for row in await Phone(house, BEN).topics() if row.startswith("Rules"))
        assert re.match(r"Rules: Quiet .* 0 of 3 agree\. Your turn", row)
        world.propose_change(CLEO, rules, text.replace("30", "20").replace("ten", "nine"))
        world.adopt(world.propose_change(ADA, rules, text.replace("30", "20").replace("ten", "eleven")))
        assert re.match(r"Rules In Quiet From ten eleven ?\. A change by Ben", (await cleo.news())[0])
        assert (await cleo.topics())[0].endswith("Not decided. It needs a new wording.")


async def test_mention_before_a_flood_is_one_press_away(tmp_path, monkeypatch):
    monkeypatch.setattr(home_news, "RECENT_OPERATIONS", 3)
    world = Street()
    talk = world.talk(ADA, "Slugs")
    for text in ("@Cleo?", "One.", "Two.", "Three."):
        world.comment(ADA, talk, text)
    async with open_pages(tmp_path, world) as house:
        cleo = Phone(house, CLEO)
        (more,) = re.findall(r'(\?lines=\d+)#news">Show all', await cleo.open())
        assert (await cleo.news(more))[0].startswith("Ada has mentioned you")


async def test_opened_decision_does_not_return_when_the_cookie_drops_its_page(tmp_path):
    world = Street()
    world.adopt(world.proposal(ADA, "A bench"))
    async with open_pages(tmp_path, world) as house:
        cleo = Phone(house, CLEO)
        for pages, lines in ((59, 1), (60, 0)):
            cleo.cookies["seen-pages1"] = format_opened_pages({get_page_key(str(n)): world.clock for n in range(pages)})
            assert len(await cleo.news()) == lines


async def test_vote_that_shares_its_key_with_an_opened_page_keeps_its_card(tmp_path, monkeypatch):
    world = Street(charter=small_charter(durations={"notice": 0, "discussion": 0}))
    ballot = world.vote()
    run_tellers(world, [TellerTasks(world.council, world.teller.seed, PunctualWitness())], 0, "teller.accept")
    # Its opener finds such an id in about 2**28 tries, which are too many for a test.
    key = get_page_key(f"/c/{text_id(world.council.id)}/proposals")
    monkeypatch.setattr(pending_items, "get_page_key", lambda _: key)
    async with open_pages(tmp_path, world) as house:
        cleo = Phone(house, CLEO)
        card = f'data-item="{text_id(ballot)}"'
        assert card in await cleo.open()
        await cleo.open("/proposals")
        assert card in await cleo.open()


async def test_cookie_of_opened_pages_may_have_minutes_or_damage():
    assert parse_opened_pages("0123abc10.0123abd-ff.0123abe-.x") == {"0123abc": 36 * 60_000, "0123abd": 255}


@pytest.mark.parametrize(("voters", "heading"), [((), "news-other"), ((ADA, BEN), "news-decided")])
async def test_vote_without_a_result_is_news_but_no_decision(tmp_path, voters, heading):
    world = Street(charter=small_charter(durations={"notice": 0, "discussion": 0}))
    ballot = world.vote()
    tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    run_tellers(world, tellers, 0, "teller.accept")
    for who in voters:
        cast_in_ballot(world, ballot, who, "no")
    world.clock += 5 * DAY
    run_tellers(world, tellers, 0)
    world.epoch(world.clock)
    async with open_pages(tmp_path, world) as house:
        parts = re.findall(r'<h2 id="(news-\w+)">(.*?)</ul>', await Phone(house, CLEO).open(), re.DOTALL)
        assert [id for id, rows in parts if "A pond?" in rows] == [heading]
