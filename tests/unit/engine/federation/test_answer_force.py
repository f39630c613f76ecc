"""What members are told about their answers is what the tellers then count."""

import re

import pytest

from folkmoot.views.queries.ballots.ballot_results import find_counted_votes
from folkmoot.views.queries.federation.asked import fetch_asked
from folkmoot.views.queries.federation.seat_votes import build_seat_vote
from folkmoot_protocol.ids import format_did_key
from tests.life.busy.phones import sign, sign_motion
from tests.life.tiers.district_answers import open_vote
from tests.life.tiers.region import build_instruction, open_region
from tests.support.councils.real_charters import DAY, HOUR
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.federations.leads import LEAD_RULES
from tests.support.pages.page_client import open_pages

pytestmark = [pytest.mark.trio, pytest.mark.slow]

TWO = ["Battery", "Van"]
QUESTIONS = [
    ({"rule": "majority-simple/1"}, "yes", "no"),
    ({"rule": "approval/1", "options": TWO}, [0], [1]),
    ({"rule": "equal-shares-cost/1", "options": TWO, "settings": {"budget": 9, "costs": [3, 4]}}, [[0, 1]], [[1, 1]]),
    (
        {"rule": "schulze-winning/1", "options": ["Hugo", "Anke", "No one"], "settings": {"status_quo": 2}},
        [[0], [2], [1]],
        [[1], [2], [0]],
    ),
]
"""Each with the members' answer, and their delegate's."""


async def read_promise(region, commune, ballot):
    await region.sync()
    service = region.hall.node.service
    return (await fetch_asked(service, None, service.councils[commune.council.id], ballot)).binds


async def test_as_many_equal_answers_as_promised_bind_and_one_fewer_does_not(tmp_path):
    async with open_region(tmp_path, sizes=(3, 5, 5, 3), rules=LEAD_RULES) as region:
        north, (_, barn, dock, _) = region.top.below[0], region.communes
        votes = {open_vote(north, 7, question): answers for question, *answers in QUESTIONS}
        text = sign(north, barn.people[0], "proposal.open", {"title": 0, "text": 1}, texts=("A tariff", "12 cents."))
        sign_motion(north, north.list_acting(), {"kind": "adopt", "proposal": text, "version": text}, text)
        await region.wait()
        (approval,) = north.council.ballot_box.running.keys() - votes.keys()
        for ballot, (ours, hers) in {**votes, approval: ("no", None)}.items():
            for commune, missing in ((barn, 0), (dock, 1)):
                if hers is not None:
                    sign(
                        north,
                        commune.people[0],
                        "ballot.cast",
                        {"ballot": ballot, "revision": 0, "choice": hers},
                        ballot,
                    )
                promise = await read_promise(region, commune, ballot)
                assert "that is our vote in North" in promise
                assert ("Otherwise we do not approve" in promise) == (hers is None)
                needed = int(re.search(r"(\d) of us", promise)[1])
                sign_motion(commune, commune.people[1 : 1 + needed - missing], build_instruction(north, ballot, ours))
        await region.wait(HOUR)
        assert "only changes if 3 of us" in await read_promise(region, barn, approval)
        await region.wait(15 * DAY)
        for ballot, (ours, hers) in {**votes, approval: ("no", None)}.items():
            counted = {
                one.voter: one.choice for one in find_counted_votes(north.council.ballot_box.ballots[ballot]).values()
            }
            assert (counted[barn.seat], counted.get(dock.seat)) == (ours, hers)
            assert await read_promise(region, barn, ballot) is None
        first = north.council.ballot_box.ballots[next(iter(votes))]
        vote = build_seat_vote(region.hall.node.service, north.council, first, barn.seat)
        assert (vote.verdict, vote.voted_first, vote.person) == ("differs", True, format_did_key(barn.people[0].key))
        assert vote.words[-1] == f"the instruction was decided after {vote.delegate} had signed, by the signers' clocks"


async def test_a_recalled_delegates_vote_is_given_as_data(tmp_path):
    valley = DelegateFederation("Barn", "Dock")
    ferry, (lea, dan) = valley.open_vote(), valley.below[0].people
    valley.vote(0, ferry, "yes")
    valley.recall(0)
    valley.deliver(0, ferry)
    async with open_pages(tmp_path, valley.world) as hall:
        council = hall.node.service.councils[valley.id]
        vote = build_seat_vote(hall.node.service, council, council.ballot_box.ballots[ferry], valley.seats[0])
    assert (vote.verdict, vote.person) == ("silent", format_did_key(dan.key))
    assert [(one.person, one.said) for one in vote.former] == [(format_did_key(lea.key), "yes")]
