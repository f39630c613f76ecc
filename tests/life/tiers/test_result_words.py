"""Tests that results and traces say what the voters said."""

import re

import msgspec
import pytest

from folkmoot.cli.actions.own_copy import list_claims
from folkmoot_protocol.ids import format_operation_id
from tests.life.busy.phones import sign
from tests.life.predictions.terminal import build_listing, read_commands
from tests.life.tiers.district_answers import FERRY, answer_as_delegate, open_vote
from tests.life.tiers.region import open_region
from tests.support.councils.real_charters import DAY

pytestmark = [pytest.mark.trio, pytest.mark.slow]


@pytest.fixture
async def region(tmp_path):
    async with open_region(tmp_path) as region:
        barn = region.communes[1]
        member = barn.people[1]
        sign(barn, member, "node.enrol", build_listing(barn.council.head.persons()[member.key], region.top.name))
        yield region


async def read_trace(region):
    await region.wait(9 * DAY)
    await region.sync()
    (output,) = await read_commands(region.hall, region.communes[1].people[1], FERRY, [("trace", FERRY)])
    return output.words


async def test_the_lines_below_a_free_vote_are_about_the_delegate(region):
    vote = open_vote(region.top, 8)
    await region.wait()
    sign(
        region.top, region.top.below[0].term.who, "ballot.cast", {"ballot": vote, "revision": 0, "choice": "yes"}, vote
    )
    words = await read_trace(region)
    assert "“Barn” approved that delegate" in words
    assert "You supported that answer about the delegate of “North”" in words


async def test_a_trace_does_not_turn_a_no_into_a_yes(region):
    vote = open_vote(region.top, 8)
    for who in region.top.below[0].list_acting():
        await answer_as_delegate(region, who, vote, "no")
    words = await read_trace(region)
    assert "“Barn” supported that answer (no)" in words
    assert not re.search(r"\byes\b", words)


async def test_a_result_shows_those_who_chose_no_option(region):
    barn = region.communes[1]
    cases = [
        ([[], [], []], "No one chose any of the options. The result is still:", False),
        ([[1], [], []], "2 of 3 chose none of the options. Chosen: Ash.", False),
        ([[1], [1], []], "1 of 3 chose none of the options.", True),
    ]
    for number, (choices, expected, is_praised) in enumerate(cases):
        title = f"Tree {number}?"
        vote = open_vote(barn, 3, {"rule": "approval/1", "options": ["Oak", "Ash"]}, title)
        await region.wait()
        for who, choice in zip(barn.people, choices, strict=True):
            sign(barn, who, "ballot.cast", {"ballot": vote, "revision": 0, "choice": choice}, vote)
        await region.wait()
        await region.wait(4 * DAY)
        words = " ".join((await region.read(barn.people[1], f"/b/{format_operation_id(vote)}")).read())
        assert expected in words
        assert bool(re.search("suits more|equally well", words)) == is_praised
        (trace,) = await read_commands(region.hall, barn.people[1], title, [("trace", title)])
        assert expected.partition(".")[0] in trace.words
        assert ("Chosen" in trace.words) == any(choices)


async def test_a_member_is_told_her_deadline_and_that_it_has_passed(region):
    member = region.communes[1].people[1]
    open_vote(region.top, 8)
    await region.wait()
    await region.sync()
    (shown,) = await read_commands(region.hall, member, FERRY, [("show", FERRY, "-c", "Barn")])
    assert "You can answer until" in shown.words
    (shown,) = await read_commands(region.hall, member, FERRY, [("show", FERRY)])
    assert shown.words.count("Open until") <= 1
    await region.wait(7 * DAY)
    await region.sync()
    (shown,) = await read_commands(region.hall, member, FERRY, [("show", FERRY)])
    assert "Your time to answer is over" in shown.words


async def test_the_checking_page_knows_the_federations_above_a_member_and_no_others(region):
    north, south = region.top.below
    member = region.communes[1].people[1]
    claims = [msgspec.to_builtins(list_claims(tier.council)[0]) for tier in (region.top, north, south)]
    claims.append({**claims[2], "name": north.name})
    await region.sync()
    _, answers = await region.hall.press(member, f"//c/{region.communes[1].id}/comparisons", claims)
    verdicts = [(answer["verdict"], answer["joined"]) for answer in answers]
    assert verdicts == [("followed", True), ("followed", True), ("unknown", False), ("other", False)]
