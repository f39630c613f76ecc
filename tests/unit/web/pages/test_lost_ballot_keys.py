"""Pages and commands say that a secret vote cannot be opened, or whose computer it waits for."""

import time

import pytest
from msgspec.structs import replace

from folkmoot.features.assembly.round_queries import get_vote_state
from folkmoot.runtime.maintenance.council_doctor import examine_council
from folkmoot.views.schemas import CouncilLine, Outcome
from folkmoot_protocol.council.teller_tasks.opening_secret_votes import KEY_RETENTION, compute_latest_end
from folkmoot_protocol.ids import format_operation_id
from tests.support.assemblies.small_assemblies import AssemblyCouncil
from tests.support.councils.secret_ballots import DAY, SecretCouncil
from tests.support.nodes.homes import run_in_thread
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.slow
PLAIN = {"rule": "majority-simple/1"}
LOST = "its keys are lost. We have to vote again."


@pytest.mark.trio
async def test_voters_read_what_is_awaited_and_are_told_of_a_loss_until_the_vote_is_repeated(tmp_path):
    lane = SecretCouncil("Ben", "Cyd", profile="4")
    ballot, (ada, ben, _) = lane.open(PLAIN), lane.people
    path = f"/b/{format_operation_id(ballot.id)}"
    for who in lane.people:
        lane.vote(ballot, who, "yes")
    lane.restore(0)
    lane.run(900, 0, 1, 2)
    async with open_pages(tmp_path, lane.world) as hall:
        assert "has lost its key, so the result waits for the computer run by" in await hall.page(ben, path)
        assert "The result of a vote is waiting for" in await hall.page(ben)
        lane.restore(3)
        lane.run(60)
        await hall.hears()
        for who, address in (ada, ""), (ben, ""), (ben, path):
            assert LOST in await hall.page(who, address)
        assert lane.open(PLAIN).accepted()
        await hall.hears()
        assert LOST not in await hall.page(ada)


@pytest.mark.trio
@pytest.mark.parametrize(
    ("last_step", "reason"),
    [
        ("teller.close", "too few of the counting computers came back on within a month"),
        ("teller.unseal", "the counting computers did not finish counting within a month"),
    ],
)
async def test_an_expired_vote_blames_absent_tellers_only_if_they_never_closed_it(tmp_path, last_step, reason):
    lane = SecretCouncil("Ben", "Cyd", profile="3-liar")
    ballot = lane.open(PLAIN)
    for who in lane.people:
        lane.vote(ballot, who, "yes")
    lane.run(900, until=last_step)
    async with open_pages(tmp_path, lane.world) as hall:
        lane.world.clock = compute_latest_end(ballot) + KEY_RETENTION + 1000 * DAY
        assert reason in await hall.page(lane.people[0], f"/b/{format_operation_id(ballot.id)}")


@pytest.mark.trio
async def test_an_assembly_can_vote_again_on_an_item_whose_keys_are_lost(tmp_path):
    us = AssemblyCouncil(secret=True)
    us.reach(call := us.call(("A lift", "ordinary", None, None, False)))
    lost = us.open(call, 0, secret=us.list_ballot_keys())
    us.keys.kept.clear()
    us.wait(1)
    again = us.open(call, 0, secret=us.list_ballot_keys())
    async with open_pages(tmp_path, us.world) as hall:
        council = hall.node.service.councils[us.world.council.id]
        states = [get_vote_state(hall.node.service, council, council.ballot_box.ballots[id]) for id in (lost, again)]
    assert states == ["declined", "open"]


def test_commands_report_the_loss(tmp_path):
    us = AssemblyCouncil(secret=True, clock=1000 * (int(time.time()) - 20 * DAY))
    us.reach(call := us.call(("A lift", "ordinary", None, None, False)))
    ballot = format_operation_id(us.open(call, 0, secret=us.list_ballot_keys()))
    us.keys.kept.clear()
    us.wait(1)
    with run_in_thread(tmp_path / "home") as running:
        client = running.home.client()
        for envelope in us.world.said:
            client.send("/v1/operations", envelope.encode(), Outcome)
        (line,) = client.get("/v1/councils", list[CouncilLine])
        (finding,) = (one for one in examine_council(client, replace(line, current=True)) if one.check == "ballot")
        assert ballot in finding.advice
        assert LOST in running.home.moot("ballot", "show", ballot).out
