"""Tests with councils of councils on real nodes: a commune's decisions reach its federation,
no matter who is offline.
"""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
import trio

from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot.loopback_nodes import QUICK
from folkmoot.runtime.run import Node, read_clock
from folkmoot.testing import connected, settled
from folkmoot_protocol.council.federation.carried_epochs import MAX_CARRIED
from folkmoot_protocol.council.federation.epochs_to_carry import count_missing_epochs
from tests.support.councils.small_councils import Person, Teller, World
from tests.support.federations.federations import (
    VALLEY,
    build_mandate,
    decide,
    found_parent,
    found_test_commune,
    seat_council,
    submit_application,
)
from tests.support.harness.clocks import use_clock

from .councils import (
    GUARD,
    all_envelopes,
    connect_pairs,
    council_at,
    run_node_of,
    submit,
    wait_until_in_sync,
    write_operation,
)

pytestmark = pytest.mark.trio

OPEN_FOR = 60_000
"""The time in ms that people have to vote: long enough for a commune's decision to arrive."""


def build_valley() -> tuple[World, World, list[Person], bytes]:
    """Return a federation, its only commune, that commune's people, and the id of its seat.

    The clocks of both councils are set to an hour ago.
    """
    parent, (child, people) = found_parent(), found_test_commune("mill")
    parent.clock = child.clock = read_clock() - 3_600_000
    seat_id = seat_council(parent, child, people)
    decide(child, people, build_mandate(child, parent, people[1], people[2]))
    return parent, child, people, seat_id


def get_applied_epoch(node: Node, parent: World, at: bytes) -> int:
    """Return the number of the commune's latest epoch that the federation `parent` has applied on this node."""
    return council_at(node, parent.council.id).head.seats[at].number


@pytest.mark.slow
async def test_any_node_of_the_commune_delivers_old_decisions(tmp_path: Path) -> None:
    parent, child, people, seat_id = build_valley()
    for number in range(MAX_CARRIED + 1):
        child.say(people[0], "member.return" if number % 2 else "member.absent", {})
        child.epoch()
    with trio.fail_after(GUARD):
        # Neither the commune's own hall nor its delegate is online: Cyd's node alone has both logs.
        async with run_node_of(tmp_path, people[2]) as cyd:
            await submit(cyd, [*all_envelopes(child), *all_envelopes(parent)])
        # It was offline for months, and finds out from its logs alone what it has to deliver.
        async with run_node_of(tmp_path, Teller("valley 0")) as hall, run_node_of(tmp_path, people[2]) as cyd:
            await submit(hall, all_envelopes(parent))
            await connect_pairs((cyd, hall))
            # The delivery has two parts. Nothing in the second is urgent, so it may wait there for the next epoch.
            above = council_at(hall, parent.council.id)
            await settled(hall, lambda: not count_missing_epochs(above, child.council, seat_id))
            await settled(hall, lambda: parent.council.id in above.head.seats[seat_id].mandates)
            assert above.head.seats[seat_id].mandates[parent.council.id].delegates[0][0] == people[1].key
            await wait_until_in_sync(parent.council.id, hall, cyd)


@pytest.mark.long
async def test_nodes_converge_after_duplicate_deliveries_of_epochs(tmp_path: Path) -> None:
    parent, child, people, seat_id = build_valley()
    async with trio.open_nursery() as nursery:
        nursery.cancel_scope.deadline = trio.current_time() + GUARD
        async with run_node_of(tmp_path, Teller("valley 0")) as hall, run_three_nodes(tmp_path, people) as nodes:
            await submit(hall, all_envelopes(parent))
            for node in nodes:
                await submit(node, [*all_envelopes(child), *all_envelopes(parent)])
            await connect_pairs(*((node, hall) for node in nodes), (nodes[0], nodes[1]), (nodes[1], nodes[2]))
            await settled(hall, lambda: get_applied_epoch(hall, parent, seat_id) == child.council.head.number)
            await wait_until_in_sync(parent.council.id, hall, *nodes)


@asynccontextmanager
async def run_three_nodes(folder: Path, people: list[Person]) -> AsyncIterator[list[Node]]:
    async with (
        run_node_of(folder, people[0]) as one,
        run_node_of(folder, people[1]) as two,
        run_node_of(folder, people[2]) as last,
    ):
        yield [one, two, last]


@pytest.mark.slow
async def test_instruction_counts_without_a_delegate(tmp_path: Path) -> None:
    parent, child, people, seat_id = build_valley()
    id = parent.council.id
    # The fixture `clock` would move trio's clock too, which breaks connections that are in use.
    with use_clock() as clock, trio.fail_after(GUARD):
        async with (
            run_node_of(tmp_path, Teller("valley 0")) as above,
            run_node_of(tmp_path, Teller("mill 0")) as below,
            run_node_of(tmp_path, people[2]) as cyd,
        ):
            await submit(above, all_envelopes(parent))
            for node in (below, cyd):
                await submit(node, [*all_envelopes(child), *all_envelopes(parent)])
            await connect_pairs((cyd, above), (cyd, below))
            await settled(above, lambda: get_applied_epoch(above, parent, seat_id) == child.council.head.number)
            terms: dict[str, Any] = {"question": {"rule": "majority-simple/1"}, "title": 0}
            deadline = read_clock() + OPEN_FOR
            terms |= {"epoch": council_at(above, id).head.digest, "deadline": deadline}
            ballot = await write_operation(above, VALLEY[0], id, "ballot.open", terms, texts=("A bridge?",))
            # The commune decides: its members assent at home, and its own hall composes the epoch.
            effect = {"kind": "instruct", "parent": id, "ballot": ballot, "split": [[1, 1, "no"]]}
            motion = await write_operation(cyd, people[0], child.council.id, "motion.move", {"effect": effect})
            for person in people[1:]:
                await write_operation(cyd, person, child.council.id, "motion.assent", {"motion": motion}, (motion,))
            ballot_box = council_at(above, id).ballot_box
            await settled(above, lambda: bool(ballot_box.ballots[ballot].standpoints.told))
            clock.reach(deadline)
            above.teller.wake()
            await settled(above, lambda: bool(ballot_box.ballots[ballot].certificates))
            closed = ballot_box.ballots[ballot]
            (counted,) = closed.counted(closed.instances[0], next(iter(closed.instances[0].values)))
            assert (counted.voter, counted.choice) == (seat_id, "no")


@pytest.mark.slow
async def test_decision_of_a_commune_arrives_two_councils_above(tmp_path: Path) -> None:
    parent, child, people, _ = build_valley()
    region, others = found_test_commune("region")
    region.clock = parent.clock
    decide(parent, VALLEY, {"kind": "join", "parent": region.council.id})
    application = submit_application(region, region.founder, parent)
    decide(region, others, {"kind": "seat", "application": application}, application)
    counted = region.council.head.seats[application].people
    child.admit(Person("Eve"), *people)
    with trio.fail_after(GUARD):
        async with (
            run_node_of(tmp_path, Teller("region 0")) as top,
            run_node_of(tmp_path, Teller("valley 0")) as middle,
            run_node_of(tmp_path, people[0]) as ada,
        ):
            await submit(top, all_envelopes(region))
            await submit(middle, [*all_envelopes(parent), *all_envelopes(region)])
            await submit(ada, [*all_envelopes(child), *all_envelopes(parent)])
            await connect_pairs((ada, middle), (middle, top))
            # Nothing in it is urgent for the federation, so it is applied with the next decision.
            await settled(top, lambda: bool(council_at(top, region.council.id).pending().carried[application].links))
            await write_operation(top, others[0], region.council.id, "member.absent", {})
            await settled(
                top, lambda: council_at(top, region.council.id).head.seats[application].people == (counted or 0) + 1
            )
            # Each node holds its own councils and those above them, and no others.
            assert top.service.councils.keys() == {region.council.id}
            assert ada.service.councils.keys() == {child.council.id, parent.council.id}


async def test_parent_log_is_fetched_once_the_council_has_a_seat(tmp_path: Path) -> None:
    parent, (child, people) = found_parent(), found_test_commune("mill")
    decide(child, people, {"kind": "join", "parent": parent.council.id})
    application = submit_application(parent, parent.founder, child)
    with trio.fail_after(GUARD):
        # After their first request these nodes poll once an hour, so anything that arrives sooner was pushed to them.
        slow_pace = replace(QUICK, every=3600, ask=3600, ask_most=3600)
        async with (
            run_node_of(tmp_path, Teller("valley 0"), pace=slow_pace) as hall,
            run_node_of(tmp_path, people[0], pace=slow_pace) as ada,
        ):
            await submit(hall, all_envelopes(parent))
            await submit(ada, all_envelopes(child))
            address = CouncilAddress(
                parent.council.id, "The valley", ((hall.host.peer, tuple(hall.peer_connections.list_own_addresses())),)
            )
            text = f"The valley is here: {address.text()}"
            await write_operation(
                ada,
                people[0],
                child.council.id,
                "comment.write",
                {"on": child.council.id, "text": 0},
                (child.council.id,),
                texts=(text,),
            )
            await settled(ada, lambda: parent.council.id in ada.service.list_councils_to_fetch())
            await connected(hall, ada.host.peer)
            assert parent.council.id not in ada.service.councils
            effect = {"kind": "seat", "application": application}
            motion = await write_operation(
                hall, VALLEY[0], parent.council.id, "motion.move", {"effect": effect}, (application,)
            )
            for other in VALLEY[1:]:
                await write_operation(hall, other, parent.council.id, "motion.assent", {"motion": motion}, (motion,))
            await wait_until_in_sync(parent.council.id, hall, ada)


@pytest.mark.slow
async def test_departed_commune_loses_access(tmp_path: Path) -> None:
    parent, child, people, seat_id = build_valley()
    decide(child, people, {"kind": "part", "parent": parent.council.id})
    with trio.fail_after(GUARD):
        async with run_node_of(tmp_path, Teller("valley 0")) as hall, run_node_of(tmp_path, people[2]) as cyd:
            await submit(hall, all_envelopes(parent))
            await submit(cyd, [*all_envelopes(child), *all_envelopes(parent)])
            assert council_at(cyd, parent.council.id).entitled(cyd.host.peer)
            await connect_pairs((cyd, hall))
            # It receives the epoch with its departure, and nothing later.
            await settled(cyd, lambda: seat_id not in council_at(cyd, parent.council.id).head.seats)
            assert not council_at(hall, parent.council.id).entitled(cyd.host.peer)
            last = len(council_at(cyd, parent.council.id))
            await write_operation(
                hall, VALLEY[0], parent.council.id, "proposal.open", {"title": 0, "text": 1}, texts=("A", "B")
            )
            report = await cyd.syncer.sync_now(hall.host.peer, parent.council.id)
            assert report is None or report.refused is not None
            assert len(council_at(cyd, parent.council.id)) == last
