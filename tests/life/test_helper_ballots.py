"""A member who answers a vote of the region is told about that vote, and never about the district's helper ballots."""

import re

import pytest

from tests.life.busy.phones import sign
from tests.life.predictions.terminal import build_listing, read_commands
from tests.life.tiers.district_answers import FERRY, answer_as_delegate, open_vote
from tests.life.tiers.region import open_region
from tests.support.councils.real_charters import HOUR

pytestmark = [pytest.mark.trio, pytest.mark.slow]


@pytest.fixture
async def region(tmp_path):
    async with open_region(tmp_path, sizes=(3, 5, 3, 3)) as region:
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
