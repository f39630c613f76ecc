"""What a new member reads after a further acceptance has moved a ballot's beginning to before her admission."""

import pytest

from folkmoot.views.queries.progress import build_progress
from folkmoot_protocol.council.teller_tasks.roll_changes import RollChangeTasks
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import found_with_members
from tests.support.councils.four_tellers import HALLS, HOUR
from tests.support.councils.separate_tellers import SeparateTellers
from tests.support.councils.small_councils import Person
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import cast_in_ballot, decide

pytestmark = [pytest.mark.trio, pytest.mark.slow]

EVE = Person("Eve")


class LateAcceptance:
    """Eve joins after one teller has accepted a ballot, and votes. Then a second early acceptance appears."""

    def __init__(self, *, is_confirmed):
        world, people = found_with_members(halls=HALLS, durations={"notice": 0})
        self.world = world
        self.tellers = SeparateTellers(world)
        body = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
        id = world.say(people[0], "ballot.open", {**body, "deadline": world.clock + HOUR}, texts=("A bell?",))
        self.path = f"/b/{format_operation_id(id)}"
        fourth = self.tellers.nodes[3]
        self.tellers.deliver([fourth])
        acceptance = fourth.sign(fourth.tasks.poll(world.clock), world.clock)
        self.work(5, tellers=1)
        request = world.request(world.invite(people[0]), EVE)
        decide(world, people, {"kind": "admit", "request": request}, (request,))
        self.work(60)
        self.vote = cast_in_ballot(world, id, EVE, "yes")
        if is_confirmed:
            self.work(60)
        world.insert(acceptance)
        assert len(world.council.ballot_box.ballots[id].roll) == 1

    def work(self, seconds, tellers=3):
        nodes = self.tellers.nodes[:tellers]
        self.tellers.deliver(nodes)
        self.tellers.run(seconds, nodes)


@pytest.mark.parametrize(("is_dropped", "words"), [(False, "was counted."), (True, "was received, but not counted.")])
async def test_a_confirmed_newcomer_can_follow_her_vote(tmp_path, monkeypatch, is_dropped, words):
    story = LateAcceptance(is_confirmed=True)
    async with open_pages(tmp_path, story.world) as pages:
        service = pages.node.service
        progress = build_progress(service, service.get_council(story.world.council.id), story.vote)
        assert (progress.state, progress.fate) == ("done", "confirmed")
        assert "Your “Yes” was received." in await pages.page(EVE, story.path)
        assert "does not count" not in await pages.page(EVE)
        if is_dropped:
            monkeypatch.setattr(RollChangeTasks, "_list_confirmed_voters", lambda *_: [])
        story.work(4000)
        await pages.hears()
        assert f"Your “Yes” {words}" in await pages.page(EVE, story.path)


async def test_an_unconfirmed_newcomer_is_not_told_that_she_left(tmp_path):
    story = LateAcceptance(is_confirmed=False)
    async with open_pages(tmp_path, story.world) as pages:
        assert "does not count: you are not on the list of voters" in await pages.page(EVE)
