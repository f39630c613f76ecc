"""Tests of a rule change after another was decided first."""

import re

import pytest

from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.charter import SECRET_RULES
from folkmoot_protocol.ids import format_operation_id
from tests.support.federations.delegate_federations import read_part
from tests.support.pages.garden_pages import ANA, BEN, CLEO, DAN, EVA, FINN, HUGO, INES, JO, garden

__all__ = ["garden"]
pytestmark = pytest.mark.trio
AGAIN, SAME = "Do you still agree?", "Ana’s change is the same"
SIX = CLEO, DAN, EVA, FINN, HUGO, INES


def move(world, who, *supporters, **fields):
    charter = world.council.charter
    motion = world.move(who, {"kind": "charter", "charter": charter.data() | fields, "replaces": charter.digest()})
    for one in supporters:
        world.assent(one, motion)
    return motion


def decide(world, **fields):
    move(world, *SIX, **fields)
    world.epoch(world.clock)


def overtake(world):
    """Let a new name overtake secret votes, to which Ana and Ben agree. Jo has withdrawn."""
    motion = move(world, ANA, BEN, rules=[*world.council.charter.rules, SECRET_RULES])
    assent = world.assent(JO, motion)
    world.say(JO, "motion.withdraw", {"assent": assent}, (assent,))
    decide(world, name="Elm Court")
    return motion


async def read(garden, who, page=""):
    await garden.pages.hears()
    return read_part(await garden.pages.page(who, page if isinstance(page, str) else f"/m/{format_operation_id(page)}"))


def get_offer(garden):
    data = bytes.fromhex(re.search(r'data-act="allow" data-effect="(\w+)"', garden.pages.data.decode())[1])
    return decode(data, len(data))


@pytest.mark.slow
async def test_supporters_are_asked_again_until_the_merge_is_decided(garden):
    world, first = garden.world, overtake(garden.world)
    assert [AGAIN in await read(garden, who) for who in (ANA, BEN, JO, DAN)] == [True, True, False, False]
    assert "can be secret" in await read(garden, DAN, "/proposals")
    page = await read(garden, BEN, first)
    assert re.search(f"{SAME}.*secret.*Already decided, and stays.*Elm Court.* 0 agree.*I still agree", page)
    merge = world.move(BEN, get_offer(garden))
    assert re.search(f"{SAME}.* 1 agrees.*I still agree", await read(garden, ANA, merge))
    assert [AGAIN in await read(garden, who) for who in (ANA, BEN, DAN)] == [True, False, False]
    assert re.search(r"Change how we decide\?.*By Ana", await read(garden, DAN))
    await garden.pages.asks(ANA, f"/m/{format_operation_id(first)}")
    assert garden.pages.headers["location"].endswith(format_operation_id(merge))
    for who in SIX[:5]:
        world.assent(who, merge)
    world.epoch(world.clock)
    assert (world.council.charter.name, world.council.charter.secret) == ("Elm Court", True)
    decide(world, rules=[one for one in world.council.charter.rules if one != SECRET_RULES])
    assert AGAIN not in await read(garden, ANA), "undoing the change does not revive it"


async def test_only_the_exact_merge_is_the_same_change(garden):
    first = overtake(garden.world)
    assert SAME in await read(garden, BEN, first)
    padded = move(garden.world, JO, **get_offer(garden)["charter"] | {"purpose": "To obey Jo"})
    page = await read(garden, BEN, padded)
    assert (SAME in page, AGAIN in page, "obey Jo" in page) == (False, False, True)
    assert AGAIN in await read(garden, BEN, first)
    garden.comment(BEN, first, "✗")
    assert [AGAIN in await read(garden, who) for who in (ANA, BEN)] == [True, False]


async def test_a_change_with_enough_support_that_came_second_is_asked_again(garden):
    move(garden.world, *SIX, name="Elm Court")
    second = move(garden.world, ANA, *SIX, purpose="To garden")
    garden.world.epoch(garden.world.clock)
    assert garden.world.council.settled[second][1]["kind"] == "lapse"
    assert [AGAIN in await read(garden, ANA, page) for page in ("", second)] == [True, True]


async def test_an_overlap_shows_both_sentences_and_leads_to_the_form(garden):
    first = move(garden.world, ANA, name="Oak Yard")
    decide(garden.world, name="Elm Court")
    assert "conflicts with" in await read(garden, ANA)
    assert re.search("Oak Yard.*Already decided, and stays.*Elm Court.* Change ", await read(garden, ANA, first))
    assert (b"/rules/change?rule=name" in garden.pages.data, b'"allow"' in garden.pages.data) == (True, False)
    garden.world.clock += 31 * 86_400_000
    assert "conflicts with" not in await read(garden, ANA)


async def test_no_one_can_agree_to_an_unreadable_charter(garden):
    page = await read(garden, BEN, move(garden.world, ANA, size="many"))
    assert ("are invalid" in page, "I agree" in page, "I disagree" in page) == (True, False, True)
