"""What precedes the buttons on the page of a proposal and on its card, and when there are none."""

import json
import re
from html import unescape

import pytest

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.support.pages.garden_pages import ANA, BEN, CLEO, DAN, EVA, FIRST, HUGO, JO, Garden, garden, of
from tests.vectors.council_histories import PunctualWitness, open_ballot

__all__ = ["garden"]

pytestmark = pytest.mark.trio

FIVE = CLEO, HUGO, ANA, BEN, EVA
DOGS, FEE = FIRST.replace("outside", "leashed"), FIRST.replace("30", "20")


async def read_now(garden: Garden, who) -> str:
    await garden.pages.hears()
    return (await garden.pages.page(who)).partition('id="turns"')[2].partition('id="words"')[0]


def keep_open(garden: Garden, page: str) -> None:
    """Make further requests those with which `page` updates itself."""
    garden.pages.adds["reads"] = " ".join(re.findall(r'data-reads="([^"]*)"', page))


def amend_rules(garden: Garden, text: str = DOGS) -> bytes:
    """Decide the rules, and return an amendment by Dan to which Ana agrees."""
    garden.agree(garden.first, *FIVE)
    version = garden.amend(DAN, text)
    garden.agree(version, DAN, ANA, replaces=garden.first)
    return version


async def test_someone_who_suggested_or_commented_sees_what_else_changed(garden: Garden) -> None:
    garden.suggest(JO, DOGS)
    garden.comment(JO, garden.amend(CLEO, DOGS.replace("30", "3000")), "Thank you.")
    for page in (await garden.html(JO), await read_now(garden, JO)):
        assert page.index("<ins>3000</ins>") < page.index('data-act="agree"')


async def test_an_amendment_opens_with_change_reason_objection_count_and_buttons(garden: Garden) -> None:
    version = amend_rules(garden)
    garden.comment(EVA, version, "✗ They bite.")
    page, now = await garden.html(JO, of(version)), await read_now(garden, JO)
    order = (
        f'Dan proposes 1 change.*<ins>leashed.*A note.*They bite.*2 agree.*data-what="{format_operation_id(version)}"'
    )
    assert re.search(f"{order}.*{re.escape(of(version))}", now, re.DOTALL)
    assert re.search(f"{order}.*Put it to a vote.*The fee is 30", page, re.DOTALL)
    assert "lamp" not in await garden.html(JO) + await garden.html(ANA, of(version))


async def test_many_changes_have_no_button_on_now(garden: Garden) -> None:
    text = "\n\n".join(f"# Plot {number}\nPlot {number} is watered daily." for number in range(4))
    garden.agree(garden.amend(CLEO, text), JO)
    garden.amend(CLEO, text.replace("daily", "weekly"))
    now = await read_now(garden, JO)
    assert "Read all 4 changes" in now
    assert "<button" not in now


async def test_a_card_loses_its_buttons_when_another_version_slips_in(garden: Garden) -> None:
    keep_open(garden, await read_now(garden, JO))
    assert 'data-act="agree"' in await read_now(garden, JO)
    garden.amend(CLEO, FEE)
    for _ in range(2):
        keep_open(garden, now := await read_now(garden, JO))
        assert "Read and answer" in now
        assert 'data-act="agree' not in now


async def test_no_one_agrees_to_a_missing_file_but_can_object(garden: Garden) -> None:
    body = {"proposal": garden.first, "replaces": garden.first, "text": 0, "files": [1]}
    garden.world.say(CLEO, "proposal.amend", body, (garden.first,), texts=(FEE, "x" * 70_000))
    assert "once all files have arrived. I disagree" in await garden.read(JO, "answer")
    assert 'data-act="agree' not in await garden.html(JO) + await read_now(garden, JO)


async def test_no_one_agrees_to_a_text_that_is_too_long_to_show(
    garden: Garden, monkeypatch: pytest.MonkeyPatch
) -> None:
    assert await garden.signs(JO)
    monkeypatch.setattr("folkmoot.web.components.discussion.change.MAX_TEXT_LENGTH", len(FIRST) - 1)
    assert 'data-act="agree' not in await garden.html(JO) + await read_now(garden, JO)


@pytest.mark.slow
async def test_an_overtaken_amendment_is_asked_again_as_a_merge_without_any_yes(garden: Garden) -> None:
    dogs, fee = amend_rules(garden), garden.amend(BEN, FEE)
    keep_open(garden, await garden.html(JO, of(dogs)))
    garden.agree(fee, *FIVE, replaces=garden.first)
    assert 'data-act="agree' not in await garden.html(JO, of(dogs)) + await read_now(garden, ANA)
    garden.pages.adds.clear()
    merged = DOGS.replace("30", "20")
    for page in (await garden.html(ANA, of(dogs)), await read_now(garden, ANA)):
        assert re.search("<ins>leashed.*Already decided.*<ins>20.*0 agree.*I still agree", page, re.DOTALL)
        assert json.loads(unescape(re.search('data-merge="([^"]*)"', page)[1]))["texts"] == [merged, "Rules"]
        assert 'data-act="agree"' not in page
    signed = garden.amend(ANA, merged, base=fee)
    motion = garden.agree(signed, ANA, replaces=fee)
    assert await garden.signs(DAN, of(dogs)) == [format_operation_id(signed)]
    for who in (DAN, BEN, EVA, JO):
        garden.world.assent(who, motion)
    garden.world.epoch(garden.world.clock)
    history = await garden.read(JO, "history", "?history=1")
    assert re.match(
        "In force since.*Dan’s change.*outside.*leashed.*In force only on.*Ben’s change.*3020.*by Cleo", history
    )


async def test_an_overlapping_amendment_offers_only_to_choose_a_wording(garden: Garden) -> None:
    version = amend_rules(garden, FIRST.replace("30", "40"))
    garden.agree(garden.amend(BEN, FEE), *FIVE, replaces=garden.first)
    assert re.search("3040.*Already decided.*3020.*Choose a wording", await garden.read(ANA, "answer", of(version)))
    assert 'data-act="agree' not in await garden.html(ANA, of(version)) + await read_now(garden, ANA)


async def test_a_yes_that_would_undo_a_running_vote_says_so_first(garden: Garden) -> None:
    dogs, fee = amend_rules(garden), garden.amend(BEN, FEE)
    effect = {"kind": "adopt", "proposal": garden.first, "version": fee, "replaces": garden.first}
    tellers = [TellerTasks(garden.world.council, garden.world.teller.seed, PunctualWitness())]
    open_ballot(garden.world, tellers, {"rule": "majority-simple/1"}, (fee,), effect=effect)
    for page in (await garden.html(JO, of(dogs)), await read_now(garden, JO)):
        assert page.index("that vote will have no effect") < page.index('data-act="agree"')


async def test_a_draft_asks_no_one_until_it_is_proposed(garden: Garden) -> None:
    garden.world.say(CLEO, "talk.draft", {"on": garden.first, "draft": True}, (garden.first,))
    assert re.search("Draft No one is asked yet. Edit ?Propose and agree", await garden.read(CLEO, "head"))
    assert await garden.signs(JO) == []
    assert "lamp" not in await garden.html(JO) + await garden.html(CLEO)
    garden.agree(garden.first, CLEO)
    assert await garden.signs(JO) == [format_operation_id(garden.first)]
