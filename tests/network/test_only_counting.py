"""A counting computer that was replaced, or whose owner has left, gets no new texts by any way, and still counts."""

from pathlib import Path

import pytest
import trio

from folkmoot.engine.p2p.above import ask_teller
from folkmoot.runtime.maintenance.council_doctor import examine_stray_tellers
from folkmoot.testing import settled
from folkmoot.views.queries.councils import build_council_answer
from folkmoot.views.queries.federation.report_exchange import ReportExchange
from folkmoot_protocol.council.operations.kinds import node_message
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.keys import NODE_DOMAIN, sign
from tests.attacks.councils import found_with_members, leave, membership
from tests.support.councils.small_councils import Person, Teller, World, small_charter
from tests.support.nodes.homes import open_service
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, decide, open_ballot, run_tellers

from .councils import GUARD, all_envelopes, connect_pairs, council_at, keys_of, run_node_of, submit, write_operation

ADA, BEN = Person("Ada"), Person("Ben")
BENS = Teller("Ben")  # It runs on the node that Ben lists.
HALL, BARN = Teller("hall"), Teller("barn")
SECRET = "What we tell our lawyer"


def found_and_let_ben_leave(visibility: str = "members") -> World:
    world = World(ADA, tellers=(BENS,), charter=small_charter(visibility=visibility))
    world.admit(BEN, ADA)
    leave(world, BEN)
    world.epoch()
    return world


@pytest.mark.parametrize("visibility", ["members", "public"])
def test_the_counting_computer_of_someone_who_has_left_gets_no_texts(tmp_path: Path, visibility: str) -> None:
    world = found_and_let_ben_leave(visibility)
    is_public = visibility == "public"
    with open_service(tmp_path, world) as service:
        assert service.can_read_texts(world.council.id, BENS.node) == is_public
        answer = build_council_answer(service, service.get_council(world.council.id), set(), None, {})
    (finding,) = examine_stray_tellers("Mill", answer)
    assert ("no new texts" not in finding.message) == is_public
    assert "I’ll take charge" in (finding.advice or "")
    (among_councils,) = examine_stray_tellers("Valley", answer, has_people=False)
    assert (among_councils.advice or "").startswith("Choose another counting computer.")


@pytest.mark.trio
async def test_now_asks_to_take_charge_and_the_computer_then_gets_what_it_missed(tmp_path: Path) -> None:
    world = found_and_let_ben_leave()
    id = world.council.id
    with trio.fail_after(GUARD):
        async with (
            open_pages(tmp_path / "ada", world, keys=keys_of(ADA)) as adas,
            open_pages(tmp_path / "ben", world, keys=keys_of(BENS)) as bens,
        ):
            await connect_pairs((adas.node, bens.node))
            assert "Open our pages on that computer" in await adas.page(ADA)
            for path in ("", "/computers"):
                assert 'data-act="lookAfter"' in await bens.page(ADA, path)
            comment = await write_operation(
                adas.node, ADA, id, "comment.write", {"on": id, "text": 0}, (id,), texts=(SECRET,)
            )
            await settled(bens.node, lambda: comment in council_at(bens.node, id))
            assert bens.node.service.find_attachment(id, comment, 0) is None

            possession = sign(BEN.node_seed, NODE_DOMAIN, node_message(membership(world, ADA), BENS.node))
            body = {"node": BENS.node, "possession": possession, "addresses": []}
            await write_operation(bens.node, ADA, id, "node.enrol", body)
            await settled(bens.node, lambda: bens.node.service.find_attachment(id, comment, 0) is not None)
            assert "take charge" not in await adas.page(ADA)


@pytest.mark.trio
async def test_a_replaced_teller_finishes_its_vote_without_texts(tmp_path: Path) -> None:
    world, people = found_with_members("Ben", durations={"discussion": 0, "notice": 0, "extensions": 0})
    id = world.council.id
    tasks = [TellerTasks(world.council, HALL.seed, PunctualWitness())]
    ballot = open_ballot(world, tasks, {"rule": "majority-simple/1"})
    change = {"profile": "1", "tellers": [BARN.keys(id)], "replaces": world.council.head.tellers_digest()}
    decide(world, people, {"kind": "tellers", **change})
    run_tellers(world, tasks, 0, "council.epoch")
    with trio.fail_after(GUARD):
        async with (
            run_node_of(tmp_path, HALL, clock=lambda: world.clock) as hall,
            run_node_of(tmp_path, BARN, clock=lambda: world.clock) as barn,
        ):
            await submit(hall, all_envelopes(world))
            synced = world.proposal(people[0], SECRET)
            await submit(barn, all_envelopes(world))
            await connect_pairs((hall, barn))
            await settled(hall, lambda: synced in council_at(hall, id))
            assert await ask_teller(hall.host, council_at(hall, id), None) is None
            for below in (False, True):
                assert ReportExchange(barn.service).write(id, HALL.node, below=below) is None

            pushed = world.proposal(people[1], SECRET)
            votes = [cast_in_ballot(world, ballot, person, "yes") for person in people]
            await submit(barn, all_envelopes(world))
            await settled(hall, lambda: all(one in council_at(hall, id) for one in (pushed, *votes)))
            world.clock += 600_000
            await write_operation(barn, people[0], id, "merge", {})  # This wakes the tellers.
            await settled(barn, lambda: council_at(barn, id).ballot_box.ballots[ballot].final is not None)
            assert [hall.service.find_attachment(id, one, 0) for one in (synced, pushed)] == [None, None]
