"""Tests of talks: their pages, their rows under "Topics", and the proposals that are made from them."""

import re
from pathlib import Path

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.unit.web.pages.test_proposal_list import DAY, read_rows

pytestmark = pytest.mark.trio

ADA, BEN = Person("Ada"), Person("Ben")


@pytest.fixture
def world() -> World:
    world = World(named=True, charter=small_charter(visibility="public"))
    admit_member(world, BEN, [ADA])
    return world


def open_talk(world: World, title: str) -> bytes:
    """Let Ben begin a talk with a text and one file."""
    talk = world.say(
        BEN, "talk.open", {"title": 0, "text": 1, "files": [2]}, texts=(title, "They eat <b>all</b>.", "7")
    )
    world.say(BEN, "talk.names", {"on": talk, "names": 0}, (talk,), texts=("count.txt",))
    return talk


def comment(world: World, who: Person, on: bytes, text: str) -> bytes:
    return world.say(who, "comment.write", {"on": on, "text": 0}, (on,), texts=(text,))


async def test_members_read_a_talk_and_guests_do_not(tmp_path: Path, world: World) -> None:
    talk = open_talk(world, "Slugs")
    comment(world, ADA, talk, "Get ducks.")
    id = format_operation_id(talk)
    async with open_pages(tmp_path, world) as hall:
        page = await hall.page(ADA, f"/t/{id}")
        for words in ("Ben and Ada", "Slugs</h1>", "They eat &lt;b&gt;all", "count.txt", "Get ducks."):
            assert words in page
        assert "lamp" not in page
        assert await read_rows(hall, ADA) == [("Slugs", "", "")]
        await hall.page(ADA, f"/operations/{id}/contents/2")
        assert hall.headers["content-disposition"].endswith("count.txt")
        for path in (f"/t/{id}", f"/p/{id}", f"/w/{id}", f"/operations/{id}/contents/1", f"/new?talk={id}", "/t/new"):
            assert (await hall.asks(None, path))[0] == 403, path
        for path in ("", "/proposals", "/decided"):
            assert "Slugs" not in await hall.page(None, path)
        assert (await hall.asks(ADA, f"/t/{format_operation_id(world.council.id)}"))[0] == 403


async def test_hidden_and_erased_talks_give_no_words_to_other_pages(tmp_path: Path, world: World) -> None:
    hidden, erased, answered = (open_talk(world, title) for title in ("Slugs", "Snails", "Moles"))
    world.say(ADA, "talk.hide", {"on": hidden, "hidden": True, "reason": 0}, (hidden,), texts=("Rude",))
    comment(world, ADA, answered, "Get ducks.")
    for talk in (erased, answered):
        world.say(BEN, "talk.erase", {"operation": talk, "attachments": [0, 1, 2]}, (talk,))
    async with open_pages(tmp_path, world) as hall:
        assert await read_rows(hall, ADA) == [
            ("A talk by Ben", "", "This was deleted."),
            ("A talk by Ben", "", "This is hidden"),
        ]
        before, _, folded = (await hall.page(ADA, f"/t/{format_operation_id(hidden)}")).partition("Rude</q>")
        assert [words in before for words in ("Slugs", "They eat", "count.txt")] == [False] * 3
        assert all(words in folded.partition("</details>")[0] for words in ("Slugs", "They eat", "count.txt"))
        page = await hall.page(ADA, f"/t/{format_operation_id(answered)}")
        assert [words in page for words in ("Moles", "They eat", "count.txt", "Get ducks.")] == [False] * 3 + [True]
        for talk in (hidden, erased):
            form = await hall.page(ADA, f"/new?what=proposal&talk={format_operation_id(talk)}")
            assert not re.search("Slugs|Snails|They eat|count.txt", form)


async def test_talk_links_only_to_proposals_that_their_authors_made_from_it(tmp_path: Path, world: World) -> None:
    talk = world.say(BEN, "talk.open", {"title": 0}, texts=("Slugs",))
    unrelated = world.proposal(ADA, "A bench")  # It builds on the talk only because that is the latest operation.
    made = world.say(ADA, "proposal.open", {"title": 0, "text": 0}, (talk,), texts=("Ducks",))
    comment(world, BEN, talk, f"See /p/{format_operation_id(unrelated)}")
    comment(world, ADA, talk, f"See /p/{format_operation_id(made)}")
    path = f"/t/{format_operation_id(talk)}"
    async with open_pages(tmp_path, world) as hall:
        text = plain_page_text(await hall.page(BEN, path))
        assert re.findall(r"(\w+) made a proposal from this: (\w+)", text) == [("Ada", "Ducks")]
        form = await hall.page(BEN, f"/new?what=proposal&talk={format_operation_id(talk)}")
        assert ">Slugs</textarea>" in form
        assert "Unlike the talk, the proposal is shown to guests." in form
        world.say(ADA, "proposal.withdraw", {"proposal": made}, (made,))
        await hall.hears()
        assert "made a proposal from this" not in await hall.page(BEN, path)


async def test_topic_with_the_last_message_comes_first(tmp_path: Path, world: World) -> None:
    revived, *_ = (open_talk(world, title) for title in ("Revived", "Oldest", "Old"))
    world.clock += 31 * DAY
    open_talk(world, "Fresh")
    world.proposal(BEN, "A bench")
    async with open_pages(tmp_path, world) as hall:
        await hall.page(ADA)
        cookies = hall.given
        comment(world, BEN, comment(world, BEN, revived, "They are back."), "Many of them.")
        await hall.hears()
        assert [row[0] for row in await read_rows(hall, ADA)] == ["Revived", "A bench", "Fresh", "Old", "Oldest"]
        text = plain_page_text(await hall.page(ADA, "/proposals", **cookies))
        assert "Ben: Many of them. 3 3 new messages" in text
