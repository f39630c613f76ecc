"""A member who answers a vote of the region is told about that vote, and never about the district's helper ballots."""

import os
import re

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.life.busy.phones import sign, sign_motion
from tests.life.predictions.terminal import build_listing, read_commands
from tests.life.tiers.district_answers import FERRY, answer_as_delegate, answer_as_member, open_vote
from tests.life.tiers.region import DELEGATES_PASS_ON, build_instruction, open_region
from tests.support.councils.real_charters import HOUR
from tests.support.nodes.homes import PASSPHRASE

pytestmark = [pytest.mark.trio, pytest.mark.slow]


@pytest.fixture
async def region(tmp_path):
    async with open_region(tmp_path, sizes=(3, 5, 3, 3), rules=DELEGATES_PASS_ON) as region:
        region.north = region.top.below[0]
        region.barn = barn = region.communes[1]
        host = barn.people[1]
        sign(barn, host, "node.enrol", build_listing(barn.council.head.persons()[host.key], region.top.name))
        yield region


async def read(region, who, path="", tier=None):
    return " ".join(" ".join((await region.read(who, path, tier)).read()).split())


async def run(region, who, *words):
    """Return the entries about the ferry that a command prints."""
    await region.sync()
    return [one.words for one in await read_commands(region.hall, who, FERRY, [words])]


async def test_a_recalled_delegate_is_told_once_about_the_answer_that_she_gave(region):
    delegate = region.barn.people[0]
    vote = open_vote(region.top, 9)
    await answer_as_delegate(region, delegate, vote, "no")
    await region.wait(HOUR)
    await region.enact(region.barn, {"kind": "recall", "parent": region.north.council.id, "person": delegate.key})
    await region.wait(HOUR)
    for words in (await read(region, delegate), " ".join(await run(region, delegate))):
        assert re.findall(r"Your \W?(\w+)\W? does not count", words) == ["No"], words


async def insist(region, who):
    """Answer no with the command that `moot vote` runs, and return its output."""
    reading, writing = os.pipe()
    os.write(writing, f"{PASSPHRASE}\n".encode())
    os.close(writing)
    options = ("--passphrase-fd", str(reading), "-c", region.barn.id)
    (output,) = await run(region, who, "mandate", "instruct", FERRY, "no", *options)
    return output


async def test_members_who_insist_find_one_question_in_every_list(region):
    north = region.north
    delegate, reader, *others = region.barn.people
    vote = open_vote(region.top, 9)
    for who in (reader, *others[:2]):
        await answer_as_member(region, who, vote, "no")
    await region.wait(HOUR)
    await answer_as_delegate(region, delegate, vote, "yes")
    await region.wait(HOUR)
    assert "is not following our answer" in await read(region, reader)
    await answer_as_member(region, reader, vote, "no")
    await region.wait(HOUR)
    assert not re.search("advice: Yes|voted: No|voted before our answers", await read(region, reader))
    for path in ("/proposals", "/decided", "/search?q=ferry", f"/federation/{north.id}"):
        page = await read(region, reader, path)
        assert page.count("ferry") == 1, page
    for path in ("/proposals", f"/federation/{north.id}"):
        page = await read(region, delegate, path, north)
        assert page.count(FERRY) == 1, page
    (row,) = await run(region, reader, "ballot", "list", "-c", region.barn.id)
    assert row.endswith("Riverland")
    record, *_ = await run(region, reader, "mandate", "check", "-c", region.barn.id)
    assert re.findall(r"Barn 0 (?:answered:|voted) (\w+)", record) == ["Yes"]
    check = ("mandate", "check", "-c", region.barn.id)
    piped = await read_commands(region.hall, reader, "Barn in North", [check], is_piped=True)
    votes = [vote for row in piped for vote in re.findall(r"voted (yes|no)", row.words)]
    assert sorted(votes) == ["no", "yes"], "a script gets a row for each ballot"
    assert not any("advice: Yes" in row.words for row in piped)
    output = await insist(region, reader)
    assert "insist on our answer, no. 1 of 5 members agrees; 2 more are needed." in output
    assert "Decided" not in output


async def test_one_members_answer_is_called_advice_and_not_a_choice_or_no_answer(region):
    north = region.north
    delegate, member, *_ = region.barn.people
    vote = open_vote(north, 7)
    sign(north, delegate, "ballot.cast", {"ballot": vote, "revision": 0, "choice": "yes"}, vote)
    await region.wait(HOUR)
    sign_motion(region.barn, [member], build_instruction(north, vote, "no"))
    assert "One of us answered. Our advice: No." in await read(region, member)
    assert "not decided on a binding answer" in await read(region, member, f"/question/{format_operation_id(vote)}")
