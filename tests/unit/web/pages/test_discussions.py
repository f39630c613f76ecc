"""Tests of discussions on the pages: what is new for a reader, likes, mentions, and who is told of what."""

import re
from pathlib import Path

import pytest
from trio.testing import wait_all_tasks_blocked

from folkmoot.views.queries.news import list_news
from folkmoot_protocol.ids import format_operation_id as text_id
from tests.support.harness.step_counter import count_instructions
from tests.support.pages.discussions import ADA, BEN, CLEO, DAY, RULES, Phone, Street
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio


def read_files(home: Path) -> dict[Path, bytes]:
    return {file: file.read_bytes() for file in home.rglob("*") if file.is_file()}


def list_new(page: str) -> list[str]:
    """List the texts of the comments that a page marks as new."""
    return re.findall(r' data-new>.*?class="said" dir="auto"><p>(.*?)</p>', page, re.DOTALL)


async def test_comment_that_arrives_three_days_late_is_new_and_reading_stores_nothing(tmp_path: Path) -> None:
    world = Street()
    ballot = world.vote()
    path, written_at = f"/b/{text_id(ballot)}", world.clock
    world.clock += 3 * DAY
    for number in range(60):
        world.comment(ADA, ballot, f"Point {number}.")
    async with open_pages(tmp_path, world) as house:
        ben = Phone(house, BEN)
        files = read_files(tmp_path)
        assert "New for you" in await ben.open(path), "a new phone starts from its owner's last operation"
        assert files == read_files(tmp_path)
        now, world.clock = world.clock, written_at
        world.comment(CLEO, ballot, "From the hills.", deps=(ballot,))
        world.clock = now
        await ben.open(path, **{"sec-fetch-mode": "cors"})  # A fetch in the background is not reading.
        page = await ben.open(path)
        assert list_new(page) == ["From the hills."]
        order = ["11 earlier comments", "Show earlier ones", "Point 58.", "Point 59.", "New for you", "From the hills."]
        assert sorted(order, key=page.partition('class="discussion"')[2].index) == order
        assert "Point 0." not in page
        assert "New for you" not in await ben.open(path)
        (more,) = re.findall(r'href="(\?[^"#]+)#\w+">Show earlier', page)
        assert "Point 0." in await ben.open(path + more)
        first = world.council.discussion.thread[ballot][0]
        (back,) = re.findall(r'href="/c/\w+([^"#]+)#\w+" aria-label="Back"', await ben.open(f"/w/{text_id(first)}"))
        assert "Point 0." in await ben.open(back)


async def test_line_stays_while_the_page_is_open(tmp_path: Path) -> None:
    world = Street()
    ballot = world.vote()
    path, old = f"/b/{text_id(ballot)}", world.comment(ADA, ballot, "Old.")
    async with open_pages(tmp_path, world) as house:
        ben, other_phone = Phone(house, BEN), Phone(house, BEN)
        await ben.open(path)
        await other_phone.open(path)
        world.comment(CLEO, ballot, "First.")
        page = await ben.open(path)
        world.comment(BEN, ballot, "Mine.")
        world.comment(CLEO, old, "Reply.")
        updated = await ben.update(path, page)
        order = ["Old.", "New for you", "First.", "Mine.", "Reply."]
        assert sorted(order, key=updated.partition('id="talk"')[2].index) == order
        assert list_new(updated) == ["First.", "Reply."]
        world.comment(CLEO, ballot, "While Ben types.")
        await ben.update(path, page, ",paused")
        assert list_new(await ben.open(path)) == ["While Ben types."]
        assert list_new(await other_phone.open(path)) == ["First.", "Reply.", "While Ben types."]


async def test_later_comments_are_new_after_a_restore(tmp_path: Path) -> None:
    world, restored = Street(), Street()
    for one in (world, restored):
        ballot = one.vote()
        one.comment(ADA, ballot, "In the backup.")
    path = f"/b/{text_id(ballot)}"
    for number in range(3):
        world.comment(ADA, ballot, f"Lost {number}.")
    async with open_pages(tmp_path / "before", world) as house:
        ben = Phone(house, BEN)
        await ben.open(path)
    restored.clock = world.clock + DAY
    restored.comment(CLEO, ballot, "Before Ben is back.")
    async with open_pages(tmp_path / "after", restored) as ben.house:
        await ben.open()
        restored.comment(CLEO, ballot, "Afterwards.")
        assert list_new(await ben.open(path)) == ["Before Ben is back.", "Afterwards."]
        assert list_new(await ben.open(path)) == []


async def test_vote_shares_its_proposals_discussion_without_likes_or_labels_if_it_is_hidden(tmp_path: Path) -> None:
    world = Street()
    proposal = world.proposal(ADA)
    comment = world.comment(CLEO, proposal, "✗ Too dear for @Ben & <me>.")
    for who, likes in ((ADA, True), (BEN, True), (ADA, False)):
        world.say(who, "talk.like", {"on": comment, "likes": likes}, (comment,))
    effect = {"kind": "adopt", "proposal": proposal, "version": proposal, "replaces": None}
    ballot = world.vote(effect=effect)
    world.comment(ADA, ballot, "From a terminal.")
    async with open_pages(tmp_path, world) as house:
        ben = Phone(house, BEN)
        for path in (f"/b/{text_id(ballot)}", f"/p/{text_id(proposal)}"):
            page = await ben.open(path)
            assert 'Too dear for <span class="mention">@Ben</span> &amp; &lt;me&gt;.' in page
            assert "From a terminal." in page
            assert "Good point: </span><bdi>Ben<" in page
            assert f'data-on="{text_id(comment)}" data-likes="false"' in page
            assert f'id="composer" data-act="comment" data-on="{text_id(proposal)}"' in page
            assert "disagreed" in page
            assert "Your name is shown" not in page
        hidden = world.vote(effect=effect, hidden=True)
        for path in (f"/b/{text_id(hidden)}", f"/p/{text_id(proposal)}"):
            discussion = (await ben.open(path)).partition("data-reading")[2]
            assert "Your name is shown with your comment." in discussion
            assert "Too dear" in discussion
            assert not re.search("ood point|disagreed", discussion)


async def test_each_member_is_told_what_concerns_them(tmp_path: Path) -> None:
    world = Street()
    talk = world.talk(ADA, "Slugs")
    async with open_pages(tmp_path, world) as house:

        async def tell() -> list[list[str]]:
            await house.hears()
            council = house.node.service.get_council(world.council.id)
            news = [list_news(house.node.service, council, world.member(who), since) for who in (ADA, BEN, CLEO)]
            return [[item.kind for item in items] for items in news]

        since = world.clock - DAY
        assert await tell() == [[], ["talk"], ["talk"]]
        since = world.clock
        first = world.comment(BEN, talk, "Ducks.")
        world.say(ADA, "talk.like", {"on": first, "likes": True}, (first,))
        assert await tell() == [["answered"], [], []]
        second = world.comment(ADA, talk, "Or beer.")
        assert await tell() == [[], ["commented"], []]
        rude = world.comment(ADA, first, "Nonsense, says @cleo.")
        assert await tell() == [[], ["answered"], ["mentioned"]]
        world.hide(BEN, rude)
        assert await tell() == [["folded"], ["commented"], []]
        world.say(ADA, "talk.edit", {"on": second, "text": 0}, (second,), texts=("Or beer, @Cleo?",))
        assert await tell() == [["folded"], ["commented"], []], "an edit alerts no one"
        world.erase(ADA, second)
        world.comment(CLEO, first, "On paper, with Ada")
        assert await tell() == [["folded"], [], []]


@pytest.mark.slow
async def test_many_comments_mentions_or_talks_cause_one_line(tmp_path: Path) -> None:
    world = Street()
    ballot = world.vote()
    world.comment(BEN, ballot, "I wonder.")
    async with open_pages(tmp_path, world) as house:
        ben = Phone(house, BEN)
        await ben.open()
        world.comment(CLEO, ballot, "What does @Ben say?")
        for number in range(200):
            world.comment(CLEO, ballot, f"Point {number}.")
        (line,) = await ben.news()
        assert line.startswith("Cleo has mentioned you in “A pond?”.")
        assert '<span class="mention">@Ben' in await ben.open(f"/b/{text_id(ballot)}"), "however many came after it"
        assert await ben.news() == []
        for number in range(30):
            world.comment(CLEO, world.talk(CLEO, f"Talk {number}"), "@Ben!")
        said, *talks = await ben.news()
        assert said.startswith("Cleo has mentioned you in “Talk 29”. Cleo also wrote in 29 other discussions.")
        assert len(talks) == 5
        muted = house.hall.cookies.build_muted_cookie([text_id(world.member(CLEO))[-16:]])
        ben.cookies[muted.key] = muted.value or ""
        assert await ben.news() == []


async def test_discussion_with_a_card_is_news_only_if_it_addresses_the_reader(tmp_path: Path) -> None:
    world = Street()
    proposal = world.proposal(ADA)
    world.move(ADA, {"kind": "adopt", "proposal": proposal, "version": proposal, "replaces": None}, (proposal,))
    world.comment(CLEO, world.suggest(CLEO, proposal, "Buy two stoves."), "Or three, @Ben?")
    async with open_pages(tmp_path, world) as house:
        ben = Phone(house, BEN)
        assert re.match(r"Cleo has mentioned you in “Heat the hall”.* Or three", (await ben.news())[0])
        await ben.open(f"/p/{text_id(proposal)}")
        world.comment(CLEO, proposal, "Or four.")
        assert not any("Or four." in line for line in await ben.news())


async def test_author_hears_once_that_a_suggestion_is_in_the_text(tmp_path: Path) -> None:
    world = Street()
    proposal = world.proposal(ADA, "Rules", RULES)
    world.suggest(BEN, proposal, RULES.replace("30", "20"))
    world.suggest(CLEO, proposal, RULES.replace("outside", "on a lead"))
    since = world.clock
    taken = world.amend(proposal, proposal, f"{RULES.replace('30', '20')}\n\nThe last one locks up.")
    between = world.clock
    world.amend(proposal, taken, f"No fires.\n\n{RULES.replace('30', '20')}")
    async with open_pages(tmp_path, world) as house:
        service = house.node.service
        council = service.get_council(world.council.id)
        (item,) = list_news(service, council, world.member(BEN), since)
        assert (item.kind, item.latest) == ("taken", text_id(taken))
        assert list_news(service, council, world.member(BEN), between) == []
        assert list_news(service, council, world.member(CLEO), since) == []
        assert "Your suggestion" in await Phone(house, BEN).open()


async def test_talks_and_suggestions_can_be_hidden_and_erased_on_their_own_page(tmp_path: Path) -> None:
    world = Street()
    proposal, talk = world.proposal(ADA, "Rules", "Call Dan on 555 0199."), world.talk(BEN, "Slugs")
    suggestion = world.suggest(BEN, proposal, "Call Dan on 555 0199 at noon.", "He sleeps late.")
    reply = world.comment(BEN, suggestion, "Really late.")
    async with open_pages(tmp_path, world) as house:
        ben, cleo = Phone(house, BEN), Phone(house, CLEO)
        for id, words in ((talk, "Slugs"), (suggestion, "555 0199")):
            page = await cleo.open(f"/w/{text_id(id)}")
            assert words in page
            assert f'data-act="hide" data-on="{text_id(id)}"' in page
            assert f'data-act="erase" data-operation="{text_id(id)}"' in await ben.open(f"/w/{text_id(id)}")
        assert f'/p/{text_id(proposal)}#{text_id(reply)}"' in await ben.open(f"/w/{text_id(reply)}")
        world.erase(ADA, proposal, 1)
        for phone in (ben, cleo):
            page = await phone.open(f"/w/{text_id(suggestion)}")
            assert "He sleeps late." in page
            assert "555 0199" not in page


@pytest.mark.slow
async def test_work_for_a_discussion_does_not_grow_with_the_rest_of_the_log(tmp_path: Path) -> None:
    world = Street()
    ballot, other = world.vote(), world.talk(ADA, "Slugs")
    async with open_pages(tmp_path, world) as house:
        ben, path, steps = Phone(house, BEN), f"/b/{text_id(ballot)}", list[int]()
        await ben.open()
        first_visit = dict(ben.cookies)
        for who in (ADA, BEN, CLEO):
            world.comment(who, ballot, "Yes, @Ben.")
        for _ in range(2):
            await ben.open(path)
            await wait_all_tasks_blocked()  # Other tasks would run while the page waits for its turn.
            with count_instructions(only_this_task=True) as count:
                assert len(list_new(await house.page(BEN, path, **first_visit))) == 2
            steps.append(count.steps)
            for _ in range(150):
                world.comment(ADA, other, "Elsewhere.")
        assert steps[1] < steps[0] + 500


def read_message(page: str, id: bytes) -> str:
    return page.split(f' id="{text_id(id)}"')[1].partition('<div class="tools')[0]


async def test_edit_changes_only_the_words_of_a_message_with_files(tmp_path: Path) -> None:
    world = Street()
    talk, photo = world.talk(ADA, "A bike?"), "RIFF0000WEBP"
    texts = ("For sale.", photo, "<script>", *["more"] * 15)
    message = world.say(BEN, "comment.write", {"on": talk, "text": 0}, (talk,), texts=texts)
    world.say(BEN, "talk.names", {"on": message, "names": 0}, (message,), texts=("bike\nfalse.jpg",))
    world.say(BEN, "talk.edit", {"on": message, "text": 0}, (message,), texts=("Sold.", f"{photo} swapped"))
    async with open_pages(tmp_path, world) as house:
        ben, path = Phone(house, BEN), f"/t/{text_id(talk)}"
        shown = read_message(await ben.open(path), message)
        assert re.findall(r'<img src="[^"]+/operations/([^"]+)', shown) == [f"{text_id(message)}/contents/1"]
        assert ("Sold." in shown, shown.count('class="file"')) == (True, 15)
        world.erase(BEN, message, 1)
        shown = read_message(await ben.open(path), message)
        assert [words in shown for words in ("<img", "Sold.", "false.jpg")] == [False, True, True]
        assert 'data-attachments="0 2 3 ' in await ben.open(f"/w/{text_id(message)}")


async def test_reply_leads_to_an_old_message_and_never_quotes_a_hidden_one(tmp_path: Path) -> None:
    world = Street()
    talk = world.talk(ADA, "Slugs")
    old, *_ = (world.comment(CLEO, talk, f"Point {number}.") for number in range(110))
    reply = world.comment(ADA, old, "Quite.")
    async with open_pages(tmp_path, world) as house:
        ben, path = Phone(house, BEN), f"/t/{text_id(talk)}"
        await ben.open(path)  # Afterwards nothing is new.
        page = await ben.open(path)
        assert page.count('<li class="msg') == 51
        (query,) = re.findall(r'class="cited" href="([^#]+)#.*Point 0', read_message(page, reply))
        page = await ben.open(path + query)
        assert "Point 0." in read_message(page, old)
        assert "Point 55." not in page
        world.hide(BEN, old)
        assert "Point 0." not in await ben.open(path)


async def test_flood_does_not_bury_a_suggestion_or_its_old_address(tmp_path: Path) -> None:
    world = Street()
    proposal = world.proposal(ADA, "Rules", RULES)
    suggestion = world.suggest(BEN, proposal, RULES.replace("30", "20"))
    for number in range(55):
        world.suggest(CLEO, proposal, f"{RULES} Point {number}.")
    async with open_pages(tmp_path, world) as house:
        ada, path, id = Phone(house, ADA), f"/p/{text_id(proposal)}", text_id(suggestion)
        assert re.search(rf"(?s)30</del>.*20</ins>.*Why not.*take={id}", read_message(await ada.open(path), suggestion))
        for old, new in ((f"/s/{id}", f"?around={id}#{id}"), ("/at/3", "#text")):
            await house.asks(ADA, path + old)
            assert house.headers["location"].endswith(path + new)
        version = world.amend(proposal, proposal, RULES.replace("30", "20"))
        page = await ada.open(path)
        assert "In the text now" in read_message(page, suggestion)
        assert "20</ins>" in read_message(page, version)
