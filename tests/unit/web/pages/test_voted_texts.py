"""Tests that ballots, papers, meetings and public pages show the version that is signed, under its author's name."""

import re
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH
from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import membership
from tests.life.page_elements import parse_page
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.unit.web.pages.test_matters import open_commune_pages
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, decide, open_ballot, run_tellers

pytestmark = pytest.mark.trio
ADA, BEN, CYD = PEOPLE = [Person(name) for name in ("Ada", "Ben", "Cyd")]
CHEAP, DEAR = "We spend 20 euros.", "We spend 2000 euros."


class Paint(NamedTuple):
    """A public council with Ben's `cheap` proposal, and Cyd's `dear` version of it."""

    world: World
    tellers: list[TellerTasks]
    cheap: bytes
    dear: bytes

    def open(self, rule: str = "majority-simple/1", **terms: Any) -> bytes:
        return open_ballot(self.world, self.tellers, {"rule": rule}, (self.cheap, self.dear), **terms)

    def adoption(self, version: bytes, **more: bytes) -> dict[str, Any]:
        return {"kind": "adopt", "proposal": self.cheap, "version": version, **more}

    def enact(self) -> dict[str, Any]:
        """Put `cheap` in force, and return the effect that replaces it with `dear`."""
        decide(self.world, PEOPLE, self.adoption(self.cheap), (self.cheap,))
        self.world.epoch()
        return self.adoption(self.dear, replaces=self.cheap)

    def address(self, version: bytes) -> str:
        return f"/p/{format_operation_id(self.cheap)}?text={format_operation_id(version)}"


@pytest.fixture
def paint() -> Paint:
    durations = {"notice": 0, "discussion": 0, "grace": 1}
    world = World(ADA, small_charter(durations=durations, rules=[NEWEST_RULES], visibility="public"), named=True)
    admit_member(world, BEN, [ADA])
    admit_member(world, CYD, [ADA, BEN])
    cheap = world.proposal(BEN, "Paint", CHEAP)
    dear = world.say(CYD, "proposal.amend", {"proposal": cheap, "replaces": cheap, "text": 0}, (cheap,), texts=(DEAR,))
    return Paint(world, [TellerTasks(world.council, world.teller.seed, PunctualWitness())], cheap, dear)


@pytest.mark.slow
@pytest.mark.parametrize("decoy", ["pins", "proposal", "nothing"])
async def test_ballot_shows_the_version_that_it_adopts_whatever_else_it_names(
    paint: Paint, decoy: str, tmp_path: Path
) -> None:
    named = {"pins": {"pins": [paint.cheap]}, "proposal": {"proposal": paint.cheap}, "nothing": {}}[decoy]
    ballot = paint.open(effect=paint.adoption(paint.dear), **named)
    address, cyd = f"/b/{format_operation_id(ballot)}", format_operation_id(membership(paint.world, CYD))
    async with open_pages(tmp_path, paint.world) as hall:

        async def check(who: Person | None, path: str) -> None:
            await hall.hears()
            page = await hall.page(who, path)
            assert (DEAR in page, CHEAP in page) == (True, False)
            assert ("Text by Cyd" in page, paint.address(paint.dear) in page) == (who is not None,) * 2

        assert "voteHere" not in await hall.page(BEN)
        for who, path in ((BEN, address), (BEN, f"{address}/for/{cyd}"), (None, address)):
            await check(who, path)
        ballot_paper = (await hall.page(BEN, f"/paper/{cyd}")).split('<section class="board poster')[1]
        assert (DEAR in ballot_paper, CHEAP in ballot_paper, "Text by Cyd" in ballot_paper) == (True, False, True)
        for who in PEOPLE:
            cast_in_ballot(paint.world, ballot, who, "yes")
        await check(BEN, address)
        run_tellers(paint.world, paint.tellers, 700)
        assert paint.world.council.adopted(paint.cheap).version == paint.dear
        for who in (BEN, None):
            await check(who, address)


async def test_ballot_says_that_its_text_has_not_arrived_and_shows_no_other(paint: Paint, tmp_path: Path) -> None:
    ballot, said = paint.open(effect=paint.adoption(paint.dear), pins=[paint.cheap]), paint.world.said
    said[:] = [Envelope(one.operation, (None,)) if one.operation.id == paint.dear else one for one in said]
    async with open_pages(tmp_path, paint.world) as hall:
        for who in (BEN, None):
            page = await hall.page(who, f"/b/{format_operation_id(ballot)}")
            assert ("This has not arrived yet." in page, CHEAP in page) == (True, False)


async def test_ballot_with_a_harmless_title_says_what_else_it_decides(paint: Paint, tmp_path: Path) -> None:
    ballot = paint.open(effect={"kind": "remove", "membership": membership(paint.world, CYD)})
    async with open_pages(tmp_path, paint.world) as hall:
        assert "voteHere" not in await hall.page(BEN)
        page = await hall.page(BEN, f"/b/{format_operation_id(ballot)}")
        assert "Remove Cyd from" in page.partition("If this vote passes")[2]


async def test_paper_has_the_whole_text_that_its_form_signs(paint: Paint, tmp_path: Path) -> None:
    text = f"{'We paint the hall. ' * 100}Ben gets the rest."
    body = {"proposal": paint.cheap, "replaces": paint.cheap, "text": 0}
    long = paint.world.say(BEN, "proposal.amend", body, (paint.cheap,), texts=(text,))
    async with open_pages(tmp_path, paint.world) as hall:
        page = await hall.page(CYD, f"/paper/{format_operation_id(membership(paint.world, ADA))}")
        screen, paper = page.split('<section class="board poster')
        assert re.findall(r'data-what="(\w+)"', screen) == [format_operation_id(long)]
        for part in (screen, paper):
            assert (text in part, "Text by Ben" in part, DEAR in part) == (True, True, False)


async def test_guests_follow_each_decision_to_the_version_that_it_adopted(paint: Paint, tmp_path: Path) -> None:
    decide(paint.world, PEOPLE, paint.adoption(paint.cheap), (paint.cheap,))
    paint.world.epoch()
    async with open_pages(tmp_path, paint.world) as hall:
        status, undecided = await hall.asks(None, paint.address(paint.dear))
        assert (status, DEAR in undecided, CHEAP in undecided) == (403, False, False)
        decide(paint.world, PEOPLE, paint.adoption(paint.dear, replaces=paint.cheap), (paint.dear,))
        paint.world.epoch()
        await hall.hears()
        links = re.findall(r'href="/c/\w+(/p/[^"]+)"', await hall.page(None, "/decided"))
        assert links == [paint.address(paint.dear), paint.address(paint.cheap)]
        new, old = [plain_page_text(await hall.page(None, link)) for link in links]
        assert (DEAR in new, CHEAP in new, "not in force" in new) == (True, False, False)
        assert (DEAR in old, CHEAP in old, "not in force" in old) == (False, True, True)


async def test_communes_read_the_version_that_they_endorse_and_not_what_was_attached_to_the_question(
    tmp_path: Path,
) -> None:
    valley = DelegateFederation("Barn")
    proposal, first = valley.adopt()
    valley.endorse(first)
    _, version = valley.adopt(proposal)
    ballot = valley.ask(version, text=0)
    async with open_commune_pages(tmp_path, valley) as hall:
        page = await hall.page(valley.below[0].people[1], f"/question/{format_operation_id(ballot)}")
        assert ("Another stove." in page, "Text by" in page, "Do you endorse it?" in page) == (True, True, False)
        assert re.search('<ins>Another.*value="yes"', page, re.DOTALL)
        barn, effect = valley.below[0], {"kind": "instruct", "parent": valley.id, "ballot": ballot}
        motion = barn.world.say(barn.people[0], "motion.move", {"effect": {**effect, "split": [[1, 1, "yes"]]}})
        await hall.hears()
        assert "<ins>Another" in await hall.page(barn.people[1], f"/m/{format_operation_id(motion)}")


def list_marked(html: str) -> list[str]:
    return re.findall(r"<(?:del|ins)>(.*?)</", html)


def list_answers(html: str) -> list[str]:
    return re.findall(r'name="choice" value="(\w+)"', html)


async def test_vote_titled_nothing_changes_shows_its_change_first_everywhere(paint: Paint, tmp_path: Path) -> None:
    ballot = paint.open(effect=paint.enact(), title="Nothing changes")
    address, cyd = f"/b/{format_operation_id(ballot)}", format_operation_id(membership(paint.world, CYD))
    async with open_pages(tmp_path, paint.world) as hall:
        paper = (await hall.page(BEN, f"/paper/{cyd}")).split('<section class="board poster')[1]
        forms = [(await hall.page(BEN, path)).split("<main")[1] for path in (address, f"{address}/for/{cyd}")]
        for page in (*forms, paper, await hall.page(BEN)):
            first = re.split('Nothing changes|name="choice"|class="box"', page)[0]
            assert "This vote would change “Paint” in 1 place" in first
            assert list_marked(first)[:2] == ["20", "2000"]
        for who in PEOPLE:
            cast_in_ballot(paint.world, ballot, who, "yes")
        run_tellers(paint.world, paint.tellers, 700)
        paint.world.epoch()
        await hall.hears()
        result = await hall.page(BEN, address)
        assert (list_marked(result), "Paint: Nothing changes" in result) == (["20", "2000"], True)


async def test_motion_and_vote_between_texts_compare_with_the_text_in_force(paint: Paint, tmp_path: Path) -> None:
    motion = paint.world.say(CYD, "motion.move", {"effect": paint.enact()}, (paint.dear,))
    question, pins = {"rule": "approval/1", "options": ["Old", "New"]}, (paint.cheap, paint.dear)
    ballot = open_ballot(paint.world, paint.tellers, question, pins, pins=sorted(pins))
    async with open_pages(tmp_path, paint.world) as hall:
        for path in (f"/m/{format_operation_id(motion)}", f"/b/{format_operation_id(ballot)}"):
            assert list_marked((await hall.page(BEN, path)).split('name="choice"')[0]) == ["20", "2000"]


@pytest.mark.parametrize("fault", ["missing file", "too long"])
async def test_text_that_cannot_be_read_in_full_gets_a_no_but_no_yes(paint: Paint, fault: str, tmp_path: Path) -> None:
    world, text = paint.world, "x" * (MAX_TEXT_LENGTH + 1) if fault == "too long" else "See the offer."
    id = world.say(BEN, "proposal.open", {"title": 0, "text": 1, "files": [2]}, texts=("Roof", text, "19,000 euros"))
    if fault == "missing file":
        world.said[-1] = Envelope(world.said[-1].operation, (*world.said[-1].contents[:2], None))
    effect = {"kind": "adopt", "proposal": id, "version": id}
    ballot = open_ballot(world, paint.tellers, {"rule": "majority-simple/1"}, (id,), effect=effect)
    async with open_pages(tmp_path, world) as hall:
        assert list_answers(await hall.page(CYD, f"/b/{format_operation_id(ballot)}")) == ["no", "abstain"]
        papers = parse_page(await hall.page(BEN, f"/paper/{format_operation_id(membership(world, CYD))}"))
        boxes = [box.closest("li").read()[0].strip() for box in papers.select(".poster")[0].select(".box")]
        assert boxes == ["No", "Abstain"]


async def test_now_shows_a_message_before_the_buttons_of_a_plain_question(paint: Paint, tmp_path: Path) -> None:
    ballot = paint.open()
    paint.world.say(CYD, "comment.write", {"on": ballot, "text": 0}, (ballot,), texts=("Please wait.",))
    async with open_pages(tmp_path, paint.world) as hall:
        page = await hall.page(BEN)
        assert page.index("Please wait.") < page.index("voteHere")


async def test_stopped_vote_shows_its_blocks_and_leads_to_the_editor(paint: Paint, tmp_path: Path) -> None:
    ballot = paint.open("consent/1", effect=paint.enact())
    block = {"ballot": ballot, "revision": 0, "choice": "block", "reason": 0}
    paint.world.say(BEN, "ballot.cast", block, (ballot,), texts=("Too dear.",))
    cast_in_ballot(paint.world, ballot, ADA, "block")
    cast_in_ballot(paint.world, ballot, CYD, "agree")
    run_tellers(paint.world, paint.tellers, 700)
    async with open_pages(tmp_path, paint.world) as hall:
        page = await hall.page(CYD, f"/b/{format_operation_id(ballot)}")
        blocks = " ".join(parse_page(page).select("#voices")[0].read())
        assert re.search("Ben cannot live with it Too dear.*Ada cannot live with it", blocks)
        (editor,) = re.findall(r'href="/c/\w+([^"]+)">Change the text', page)
        assert DEAR in await hall.page(CYD, editor)


async def test_hidden_vote_by_consent_asks_for_no_reason(paint: Paint, tmp_path: Path) -> None:
    ballots = {hidden: paint.open("consent/1", hidden=hidden) for hidden in (True, False)}
    async with open_pages(tmp_path, paint.world) as hall:
        for hidden, ballot in ballots.items():
            page = await hall.page(BEN, f"/b/{format_operation_id(ballot)}")
            assert ("Your answer stops this." in page, 'name="reason"' in page) == (True, not hidden)
