"""Tests of the pages for questions to which everyone adds ideas, without a browser."""

import re
from collections.abc import Iterable, Mapping
from pathlib import Path

import pytest

from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.support.councils.farm_councils import ADA, BEN, CYD, make_council
from tests.support.councils.idea_villages import add_idea, ask_for_ideas, found_village, mark_ideas
from tests.support.councils.small_councils import Person
from tests.support.pages.page_client import PageClient, open_pages, plain_page_text

pytestmark = pytest.mark.trio


async def list_shown_ideas(hall: PageClient, who: Person, ask: bytes) -> list[str]:
    """Return the titles of the ideas for the question `ask`, in the order in which `who` sees them."""
    page = await hall.page(who, f"/ideas/{format_operation_id(ask)}")
    return re.findall(r'<li id="[^"]+">\s*<p class="said" dir="auto">(.*?)</p>', page)


async def test_results_are_shown_only_after_the_reader_has_answered(tmp_path: Path) -> None:
    world, _ = make_council()
    ask = ask_for_ideas(world, ADA, "What do we do about the noise?")
    path = f"/ideas/{format_operation_id(ask)}"
    async with open_pages(tmp_path, world) as hall:
        first = await hall.page(BEN)
        assert "Nothing is waiting for you." in plain_page_text(first)
        assert re.search(r"What do we do about the noise\? .* What do you suggest\?", plain_page_text(first))
        assert 'data-act="markIdeas"' not in await hall.page(BEN, path)
        felt = add_idea(world, ADA, ask, "Felt under all chairs")
        quiet = add_idea(world, CYD, ask, "Quiet after ten")
        await hall.hears()
        assert 'data-act="markIdeas"' in await hall.page(BEN)
        page = plain_page_text(await hall.page(BEN, path))
        assert "Your answer only counts once you press Done." in page
        assert "1 yes" not in page
        mark_ideas(world, BEN, ask, {felt: "yes", quiet: "no", ask: "if need be"})
        world.say(BEN, "comment.write", {"on": quiet, "text": 0}, (quiet,), texts=("I come home at eleven.",))
        await hall.hears()
        page = plain_page_text(await hall.page(BEN, path))
        assert "Your answer is in. Change my answer" in page
        for who in (ADA, BEN):  # the page behind "More", for the idea's author and for others
            assert "Felt under all chairs" in await hall.page(who, f"/w/{format_operation_id(felt)}")
        assert "2 yes · 0 OK · 0 no" in page
        assert "I come home at eleven." in page
        assert "Why could you not accept" not in page, "he has said it"
        assert "Nothing is waiting for you." in plain_page_text(await hall.page(BEN))
        carpets = add_idea(world, ADA, ask, "Carpets")
        await hall.hears()
        first = plain_page_text(await hall.page(BEN))
        assert "New idea: Carpets" in first
        assert "Nothing is waiting for you." not in first, "he would not read on"
        assert re.search(r"Nothing is decided yet\. .* 1 new idea", plain_page_text(await hall.page(BEN, path)))
        world.say(CYD, "topic.hide", {"on": carpets, "hidden": True, "reason": 0}, (carpets,), texts=("Rude.",))
        await hall.hears()
        first = plain_page_text(await hall.page(BEN))
        assert "1 new idea" in first
        assert "Carpets" not in first, "it is hidden"
        add_idea(world, ADA, ask, "Rugs")
        await hall.hears()
        assert "2 new ideas" in plain_page_text(await hall.page(BEN))
        world.clock += 31 * 3_600_000
        page = await hall.page(CYD, path)
        assert "2 yes · 0 OK · 0 no" in plain_page_text(page), "after the end, everyone sees the result"
        assert not re.search('data-act="(markIdeas|suggest)"', page)
        assert "News What do we do about the noise? Felt under all chairs: 2 yes" in plain_page_text(
            await hall.page(CYD)
        )


async def test_a_proposal_or_vote_keeps_the_reasons(tmp_path: Path) -> None:
    world, _ = make_council()
    ask = ask_for_ideas(world, ADA, "What do we do about the noise?")
    felt, quiet, hidden = (
        add_idea(world, who, ask, title)
        for who, title in ((ADA, "Felt"), (CYD, "Quiet after ten"), (CYD, "Throw Ada out"))
    )
    mark_ideas(world, BEN, ask, {felt: "yes", quiet: "no", hidden: "no"})
    world.say(BEN, "comment.write", {"on": quiet, "text": 0}, (quiet,), texts=("I come home at eleven.",))
    world.say(ADA, "topic.hide", {"on": hidden, "hidden": True, "reason": 0}, (hidden,), texts=("That hurts.",))
    async with open_pages(tmp_path, world) as hall:
        page = plain_page_text(await hall.page(BEN, f"/ideas/{format_operation_id(ask)}"))
        assert "Ask everyone to agree to “Felt”" in page
        assert "Let everyone choose one of these" in page
        assert "Hidden: That hurts." in page
        form = await hall.page(BEN, f"/new?what=vote&quick={format_operation_id(ask)}")
        assert "Felt\nQuiet after ten\nLeave it as it is</textarea>" in form
        assert re.search(r"Quiet after ten: 1 yes · 0 OK · 1 no\n\S+ said no: “I come home at eleven.”", form)
        form = await hall.page(BEN, f"/new?what=proposal&quick={format_operation_id(quiet)}")
        assert ">Quiet after ten</textarea>" in form
        assert "said no: “I come home at eleven.”" in form
        numbers = "“Quiet after ten” was an idea for “What do we do about the noise?”: 1 yes · 0 OK · 1 no"
        assert numbers in form, "whoever changes the title does not take over the numbers"
        assert 'name="rule" value="no" checked' in form


async def test_the_question_links_to_what_was_made_from_it(tmp_path: Path) -> None:
    world, _ = make_council()
    ask = ask_for_ideas(world, ADA, "What do we do about the noise?")
    world.proposal(CYD, "Right after the question")
    felt = add_idea(world, ADA, ask, "Felt")
    world.proposal(CYD, "Right after the idea")
    for who in (BEN, CYD):
        mark_ideas(world, who, ask, {felt: "yes"})
    path = f"/ideas/{format_operation_id(ask)}"
    async with open_pages(tmp_path, world) as hall:

        async def find_sources(what: str) -> tuple[bytes, ...]:
            form = await hall.page(BEN, f"/new?what={what}&quick={format_operation_id(ask)}")
            return tuple(map(parse_operation_id, re.findall(r'data-sources="(.*?)"', form)[0].split()))

        async def list_links() -> list[tuple[str, str]]:
            await hall.hears()
            return re.findall(r'/([bp]/\w+)">Go to the (.*?)</a>', await hall.page(CYD, path))

        assert await list_links() == []
        assert "Nothing is decided yet" in await hall.page(CYD, path)
        proposal = world.say(
            BEN, "proposal.open", {"title": 0, "text": 0}, await find_sources("proposal"), texts=("<Rugs>",)
        )
        world.clock += 1000
        terms = {"epoch": world.council.head.digest, "deadline": world.clock + 30 * 86_400_000}
        body = {"title": 0, "question": {"rule": "majority-simple/1"}, **terms}
        ballot = world.say(BEN, "ballot.open", body, await find_sources("vote"), texts=("Which?",))
        vote = (f"b/{format_operation_id(ballot)}", "vote “Which?”")
        assert await list_links() == [(f"p/{format_operation_id(proposal)}", "proposal “&lt;Rugs&gt;”"), vote]
        assert "Nothing is decided yet" not in await hall.page(CYD, path)
        world.say(BEN, "proposal.withdraw", {"proposal": proposal}, (proposal,))
        assert await list_links() == [vote]


async def test_a_quick_question_and_a_vote_have_different_names(tmp_path: Path) -> None:
    world, _ = make_council()
    async with open_pages(tmp_path, world) as hall:
        begin, vote = await hall.page(BEN, "/begin"), await hall.page(BEN, "/new?what=vote")
        assert ">Ask a quick question</label>" in begin
        assert (">Ask everyone<" in begin, ">Ask everyone<" in vote) == (False, True)


async def test_ten_of_forty_cannot_push_their_idea_to_the_top(tmp_path: Path) -> None:
    world, people = found_village(40)
    friends, others = people[30:], people[:30]
    ask = ask_for_ideas(world, people[0], "What do we do about the noise?")
    titles = ["Felt under all chairs", *(f"Idea {number}" for number in range(7))]
    ideas = [add_idea(world, who, ask, title) for who, title in zip(others, titles, strict=False)]
    pushed = add_idea(world, friends[0], ask, "Close the lane")

    def answer(some: Iterable[Person], said: Mapping[bytes, str]) -> None:
        for who in some:
            mark_ideas(world, who, ask, said)

    honest = dict.fromkeys(ideas[1:], "if need be")
    answer(others[:24], {ideas[0]: "yes", **honest})
    answer(others[24:], {ideas[0]: "if need be", **honest, ideas[1]: "yes"})
    answer(friends, {pushed: "yes"})  # before anyone else has seen it
    async with open_pages(tmp_path, world) as hall:
        shown = await list_shown_ideas(hall, people[0], ask)
        assert shown[0] == "Felt under all chairs"
        page = plain_page_text(await hall.page(people[0], f"/ideas/{format_operation_id(ask)}"))
        assert "Folkmoot picked these five" in page
        assert re.search("Let everyone choose one of the ideas above .*4 more ideas", page)
        assert "Close the lane" in shown[:5], "a quarter of them likes nothing else"
        # They say no to everything else, and the others answer their idea.
        answer(friends, dict.fromkeys(ideas, "no"))
        answer(others, {pushed: "no"})
        await hall.hears()
        shown = await list_shown_ideas(hall, people[0], ask)
        assert shown[0] == "Felt under all chairs"
        assert shown.index("Close the lane") == 4, "it is still shown, but last of the five"
