"""A phone finds out by itself whether a ballot's tellers may have its vote, and the server passes on no other."""

import shutil

import pytest

from folkmoot.api.routes.signed_operations import check_signed
from folkmoot.views.messages.failure_reasons import ASK_PRESENT_TELLERS
from folkmoot_protocol.ids import format_operation_id
from tests.life.commune import MemoryService
from tests.support.councils.earlier_tellers import ChangingCouncil
from tests.support.councils.former_tellers import copy_world
from tests.support.councils.real_charters import PLAIN
from tests.support.councils.small_councils import Teller
from tests.support.pages.page_client import open_pages
from tests.support.pages.phone_sealing import open_phone, pack_copy
from tests.vectors.council_histories import replace_tellers

REFUSED = "ballot-term"
needs_node = pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed")


@needs_node
@pytest.mark.trio
@pytest.mark.parametrize(
    ("version", "before", "kept", "after", "secret", "hidden"),
    [
        ("folkmoot/7", "1", 1, "4", REFUSED, REFUSED),
        pytest.param("folkmoot/7", "3-absence", 3, "3-liar", REFUSED, REFUSED, marks=pytest.mark.long),
        ("folkmoot/6", "1", 1, "4", REFUSED, "sealed"),
        pytest.param("folkmoot/6", "4", 3, "4", "sealed", "sealed", marks=pytest.mark.long),
    ],
)
async def test_a_phone_seals_for_earlier_tellers_only_what_they_accepted_in_term(
    tmp_path, version, before, kept, after, secret, hidden
):
    lane = ChangingCouncil(before, version)
    running = lane.open(PLAIN)
    lane.vote(running, lane.people[0], "yes")
    half_accepted = lane.publish_old_copy(lane.open_in_old_copy(accepting=running.profile.q - 1))
    stale = pack_copy(lane.world)
    lane.change_tellers(kept, after)
    backdated = lane.publish_old_copy(lane.open_in_old_copy(accepting=running.profile.q))
    unaccepted = lane.publish_old_copy(lane.open_in_old_copy("hidden"))
    # An epoch of the present tellers includes the backdated acceptances.
    lane.change_tellers(len(lane.world.tellers) - 1, after, "inn")
    expected = {running.id: "sealed", half_accepted.id: secret, backdated.id: secret, unaccepted.id: hidden}

    async with open_pages(tmp_path / "home", lane.world) as pages:
        for copy, server in ((None, "current"), (stale, "busy"), (pack_copy(lane.world), "off")):
            with open_phone(tmp_path, pages, lane.people[1]) as phone:
                for ballot, outcome in expected.items():
                    found = await phone.prepare(ballot, copy, server)
                    # Only the charter can allow what was not accepted in term, and no copy stores it.
                    needs_charter = ballot != running.id and (before != "1" or ballot == unaccepted.id)
                    assert found == ("offline" if server == "off" and needs_charter else outcome), server
            if server == "current":
                # The acceptances come in one reply, and not with a request for each operation on the way.
                assert not any(format_operation_id(id) in path for id in running.accepts for path in phone.requests)


@needs_node
@pytest.mark.trio
async def test_an_open_page_stops_sealing_when_the_copy_learns_of_other_tellers(tmp_path):
    lane = ChangingCouncil("1")
    waiting = lane.publish_old_copy(lane.open_in_old_copy())
    async with open_pages(tmp_path / "home", lane.world) as pages:
        with open_phone(tmp_path, pages, lane.people[1]) as phone:
            assert await phone.prepare(waiting.id, pack_copy(lane.world), "off") == "sealed"
            lane.change_tellers(1, "4")
            assert await phone.prepare(waiting.id, pack_copy(lane.world), "off") == REFUSED


@needs_node
@pytest.mark.trio
async def test_a_phone_seals_nothing_for_a_teller_that_the_members_have_replaced(tmp_path):
    lane = ChangingCouncil("1")
    ballot = lane.open(PLAIN)
    replace_tellers(lane.world, lane.people, Teller("inn"))
    async with open_pages(tmp_path / "home", lane.world) as pages:
        with open_phone(tmp_path, pages, lane.people[1]) as phone:
            assert await phone.prepare(ballot.id) == REFUSED


def test_a_vote_that_was_sealed_before_the_tellers_changed_is_only_passed_on_if_it_can_count():
    lane = ChangingCouncil("1")
    running = lane.open(PLAIN)
    waiting = lane.publish_old_copy(lane.open_in_old_copy())
    online = lane.world
    queued = []
    for ballot in (running, waiting):
        lane.world = copy_world(online)
        lane.vote(ballot, lane.people[1], "no")
        queued.append(lane.world.said[-1])
    lane.world = online
    lane.change_tellers(1, "4")

    passed, rejected = (check_signed(MemoryService(online), envelope) for envelope in queued)
    assert passed is None
    assert rejected.refusal.rule == REFUSED


@pytest.mark.trio
@pytest.mark.parametrize("accepting", [0, 1], ids=["declined", "accepted"])
async def test_the_page_of_such_a_ballot_says_why_and_what_to_do(tmp_path, accepting):
    lane = ChangingCouncil("1")
    lane.change_tellers(1, "4")
    ballot = lane.publish_old_copy(lane.open_in_old_copy(accepting=accepting))
    lane.run(60, 0)
    path = f"/b/{format_operation_id(ballot.id)}"
    async with open_pages(tmp_path, lane.world) as pages:
        page = await pages.page(lane.people[1], path)
        _, refusal = await pages.press(lane.people[1], f"{path}/draft", {"choice": None})
    assert ASK_PRESENT_TELLERS in page
    assert 'data-act="vote"' not in page
    assert refusal == {"rule": REFUSED, "message": ASK_PRESENT_TELLERS}
