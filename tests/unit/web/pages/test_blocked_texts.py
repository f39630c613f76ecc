"""Tests that a vote on a wording and agreeing to it do not ignore each other, and that amendments are announced."""

import re
from html import unescape

import pytest

from folkmoot.views.queries.discussion.change_summary import summarize_change
from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment, seal_boxes
from tests.attacks.councils import membership
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import World, small_charter
from tests.support.pages.garden_pages import ANA, BEN, CLEO, DAN, EVA, FINN, FIRST, HUGO, INES, JO, Garden, garden, of
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

__all__ = ["garden"]

pytestmark = [pytest.mark.trio, pytest.mark.slow]
MAJORITY = CLEO, ANA, BEN, DAN, EVA
DEARER, DOGS = FIRST.replace("30", "40"), FIRST.replace("outside", "inside")
BLOCK = "Jo cannot live with it I cannot pay that."


class Vote:
    """A vote by consent on replacing the text in force with `version`."""

    def __init__(self, garden, version, **terms):
        self.world = world = garden.world
        self.tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
        replaces = world.council.head.adopted[garden.first].version
        effect = {"kind": "adopt", "proposal": garden.first, "version": version, "replaces": replaces}
        self.id = open_ballot(world, self.tellers, {"rule": "consent/1"}, (version,), effect=effect, **terms)
        self.path = f"/b/{format_operation_id(self.id)}"

    def block(self):
        body = {"ballot": self.id, "revision": 0, "choice": "block", "reason": 0}
        return self.world.say(JO, "ballot.cast", body, (self.id,), texts=("I cannot pay that.",))

    def finish(self):
        for who in MAJORITY:
            cast_in_ballot(self.world, self.id, who, "agree")
        run_tellers(self.world, self.tellers, 3600)
        self.world.epoch()


def propose(garden, who, text):
    version = garden.amend(who, text)
    garden.agree(version, who, replaces=garden.first)
    return version


@pytest.fixture
def dearer(garden):
    """Hugo's amendment to the text in force."""
    garden.agree(garden.first, *MAJORITY)
    return propose(garden, HUGO, DEARER)


async def read(garden, path="", who=INES):
    await garden.pages.hears()
    page = (await garden.pages.page(who, path)).partition("<main")[2]
    return " ".join(unescape(re.sub(r"<[^>]*>", " ", page)).split())


async def test_a_wording_in_a_vote_shows_its_block_and_leads_only_to_the_vote(garden, dearer):
    copy, rival = propose(garden, FINN, DEARER), garden.amend(ANA, DOGS)
    garden.agree(rival, ANA, INES, replaces=garden.first)
    assert await garden.signs(INES, of(dearer))
    assert await garden.asked(INES) == [("alternative", "waiting")]
    vote = Vote(garden, dearer)
    block = vote.block()
    for version in (dearer, copy):
        assert await garden.signs(INES, of(version)) == []
        assert f"{BLOCK} Go to the vote" in await garden.read(INES, "answer", of(version))
    assert await garden.asked(INES) == [("vote", "waiting")]
    assert BLOCK in await read(garden)
    assert "You agree. Undo" in await garden.read(HUGO, "answer", of(dearer))
    assert await garden.signs(BEN, of(rival))
    assert BLOCK not in await garden.read(BEN, "answer", of(rival))
    cast_in_ballot(garden.world, vote.id, JO, "agree", revision=1, replaces=block)
    assert BLOCK not in await garden.read(INES, "answer", of(dearer))


async def test_a_page_from_before_the_vote_cannot_agree_but_can_withdraw(garden, dearer):
    motion = garden.agree(dearer, FINN, replaces=garden.first)
    Vote(garden, dearer)
    await garden.pages.hears()
    for id in map(format_operation_id, (dearer, motion)):
        assert (await garden.pages.press(INES, f"/agree/{id}", {}))[1]["rule"] == "text-in-vote"
        assert (await garden.pages.press(FINN, f"/agree/{id}", {}))[1]["given"]


async def test_a_vote_that_lasts_for_months_can_be_overruled_knowingly(garden, dearer):
    Vote(garden, dearer, deadline=garden.world.clock + 90 * 86_400_000).block()
    assert re.search(
        f"{BLOCK}.*that vote no longer counts.*Yes, I agree", await garden.read(INES, "answer", of(dearer))
    )


async def test_a_hidden_block_is_shown_only_after_the_count(garden, dearer):
    vote, world = Vote(garden, dearer, hidden=True), garden.world
    for number, who in enumerate((JO, *MAJORITY)):
        salt, choice = bytes([number]) * 16, "block" if who is JO else "agree"
        body = {"ballot": vote.id, "revision": 0, "choice": None, "commitment": compute_commitment(salt, choice)}
        boxes = Content(b"", seal_boxes((world.teller.key,), salt, choice))
        world.insert(world.draft(who.device_seed(), "ballot.cast", {**body, "boxes": 0}, (vote.id,), contents=(boxes,)))
    assert "Jo cannot live with it" not in await garden.read(INES, "answer", of(dearer))
    run_tellers(world, vote.tellers, 3600)
    assert "Jo cannot live with it" in await garden.read(INES, "answer", of(dearer))


async def test_a_block_outlasts_the_vote_a_copy_and_an_edit_until_its_member_agrees(garden, dearer):
    vote = Vote(garden, dearer)
    vote.block()
    vote.finish()
    assert "Nothing changes." in await read(garden, vote.path)
    copy = garden.amend(FINN, DEARER)
    motion = garden.agree(copy, FINN, HUGO, replaces=garden.first)
    paper = f"/paper/{format_operation_id(membership(garden.world, INES))}"
    for path in (garden.path + of(copy), "", f"/m/{format_operation_id(motion)}", paper):
        page = await read(garden, path)
        assert (BLOCK in page, "we overrule that vote" in page) == (True, True), path
    assert f"{vote.path}#" in await garden.html(INES, of(copy))
    edited = propose(garden, HUGO, f"{DEARER} Thanks.")
    assert "Jo disagreed with an earlier text I cannot pay" in await garden.read(INES, "answer", of(edited))
    garden.world.assent(JO, motion)
    assert BLOCK not in await garden.read(INES, "answer", of(copy))


@pytest.mark.parametrize(
    ("text", "is_blocked", "sentence"),
    [
        (DEARER, True, "same text was approved outside this vote"),
        (DEARER, False, "same text was approved outside this vote"),
        (DOGS, True, "another text was approved"),
    ],
)
async def test_a_vote_says_what_was_decided_outside_it(garden, dearer, text, is_blocked, sentence):
    vote = Vote(garden, dearer)
    if is_blocked:
        vote.block()
    garden.agree(garden.amend(FINN, text), *MAJORITY, replaces=garden.first)
    assert sentence in await read(garden, vote.path)
    assert "We are voting on this text" not in await garden.html(INES)
    vote.finish()
    result = await read(garden, vote.path)
    assert sentence in result.lower()
    assert ("Not approved" in result, "Nothing changes." in result) == (is_blocked, False)


async def test_a_surviving_amendment_keeps_its_author_reason_and_objections_in_a_vote(garden, dearer):
    garden.comment(JO, dearer, "✗ Too dear.")
    decided = garden.amend(FINN, DOGS)
    garden.agree(decided, *MAJORITY, replaces=garden.first)
    body = {"proposal": garden.first, "replaces": decided, "text": 0}
    merge = garden.world.say(ANA, "proposal.amend", body, (decided,), texts=(DOGS.replace("30", "40"),))
    garden.agree(merge, ANA, replaces=decided)
    form = await read(garden, f"/new{of(merge)}&about={format_operation_id(garden.first)}")
    assert "Should we make this change?" in form
    for page in (form, await read(garden, Vote(garden, merge).path)):
        assert re.search(r"The fee is 30 40 euros.*Hugo gives this reason A note.*Jo disagrees.*Too dear", page)
        assert set(re.findall(r"ext by (\w+)", page)) == {"Hugo"}
    assert "We are voting on the text by Hugo" in await garden.read(INES, "notices")
    service = garden.pages.node.service
    lines = await summarize_change(service, service.councils[garden.world.council.id], merge, None)
    assert re.search(r"change by Hugo.*Reason: A note.*Not as it stands: Jo", " ".join(lines))


async def test_a_new_amendment_has_a_card_and_further_ones_are_news(garden, dearer):
    assert await garden.asked(INES) == [("alternative", "waiting")]
    propose(garden, FINN, DOGS)
    assert sorted(re.findall(r"(\w+) proposes (?:1|a) change", await read(garden))) == ["Finn", "Hugo"]


async def test_the_filled_button_on_a_text_in_force_leads_to_an_amendment(garden):
    filled = re.compile(r'<button class="do"[^>]*>(Suggest[^<]*)')
    assert filled.findall(await garden.html(INES)) == ["Suggest it"]
    garden.agree(garden.first, *MAJORITY)
    assert filled.findall(await garden.html(INES)) == ["Suggest and preview"]


@pytest.mark.parametrize("days", [0, 3])
async def test_a_vote_is_not_offered_while_the_discussion_lasts(tmp_path, days):
    world = World(CLEO, small_charter(rules=[NEWEST_RULES], durations={"discussion": days * 86_400}), named=True)
    admit_member(world, INES, [CLEO])
    admit_member(world, JO, [CLEO, INES])
    async with open_pages(tmp_path, world) as pages:
        garden = Garden(world, pages)
        assert ("Put it to a vote" in await garden.html(INES)) == (not days)
        form = await read(garden, f"/new?about={format_operation_id(garden.first)}")
        assert ("We discuss it first" in form, "The fee is 30" in form) == (bool(days), not days)
