"""Tests: a federation's tellers automatically ask the member councils to endorse adopted texts."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

import pytest
import trio
import trio.testing

from node.api.queries.endorsements import build_endorsements
from node.councils.council_service import CouncilService
from node.federation.endorsement_ballots import EndorsementBallots
from node.storage.store import Store
from protocol.council.voting.ballot import Ballot
from tests.endorsing_federations import TieredWorld, found_commune, found_federation
from tests.small_councils import Teller, World, wire

pytestmark = pytest.mark.trio

WEEK = 7 * 86_400
ENDORSEMENT = {"threshold": ["more_than", 1, 2], "notice": WEEK}


@contextmanager
def open_service(folder: Path, teller: Teller, *worlds: World) -> Iterator[CouncilService]:
    """Open the database of a teller's node and yield its service, which uses the latest clock of `worlds`."""
    service = CouncilService(
        Store(folder / "node.db"), lambda: max(one.clock for one in worlds), teller.node, teller.key
    )
    yield service
    service.close()


async def open_endorsement_ballots(service: CouncilService, teller: Teller, *worlds: World) -> list[Ballot]:
    """Submit the logs of these councils to the node, and return its open ballots about endorsing a text."""
    for world in worlds:
        known = service.councils.get(world.council.id)
        await service.submit([wire(one) for one in world.said if known is None or one.operation.id not in known])
    async with trio.open_nursery() as nursery:
        nursery.start_soon(EndorsementBallots(service, teller.seed, 0.0).run)
        await trio.testing.wait_all_tasks_blocked()
        nursery.cancel_scope.cancel()
    running: Sequence[Ballot] = [
        ballot for world in worlds for ballot in service.get_council(world.council.id).box.running.values()
    ]
    return [ballot for ballot in running if ballot.endorsing]


async def test_adopted_texts_are_put_to_the_councils_once_for_the_charters_period(tmp_path: Path) -> None:
    valley = found_federation(found_commune("mill"), found_commune("barn"), endorsement=ENDORSEMENT)
    world, teller = valley.world, valley.world.teller
    with open_service(tmp_path, teller, world) as service:
        assert await open_endorsement_ballots(service, teller, world) == []
        _, version = valley.adopt()
        (ballot,) = await open_endorsement_ballots(service, teller, world)
        assert ballot.body.endorses == version
        assert world.clock + WEEK * 1000 < ballot.body.deadline < world.clock + (WEEK + 3600) * 1000
        (waits,) = build_endorsements(service, service.get_council(valley.id)).waits
        assert (waits.state, waits.deadline) == ("asked", ballot.body.deadline)
        # After a restart, the node finds the ballot that it opened and does not open another.
        assert await open_endorsement_ballots(service, teller, world) == [ballot]


async def test_ballot_is_not_opened_until_the_tellers_log_is_complete(tmp_path: Path) -> None:
    """A teller with an incomplete log might open the ballot twice. No event signals that the log is complete."""
    valley, whole = found_federation(found_commune("mill"), endorsement=ENDORSEMENT), False
    valley.adopt()
    world, teller = valley.world, valley.world.teller
    with open_service(tmp_path, teller, world) as service:
        await service.submit([wire(one) for one in world.said])
        asking = EndorsementBallots(service, teller.seed, 0.0, waits=lambda _: not whole)
        running = service.get_council(valley.id).box.running
        asking._update_errands()
        await asking._run_due_errands()
        assert not running
        whole = True
        asking._due = dict.fromkeys(asking._due, 0.0)
        await asking._run_due_errands()
        assert [ballot.endorsing for ballot in running.values()] == [True]


async def test_charter_change_opens_an_endorsement_ballot(tmp_path: Path) -> None:
    valley = found_federation(found_commune("mill"), endorsement=ENDORSEMENT)
    world = valley.world
    charter = world.council.charter
    changed = {**charter.data(), "purpose": "to share"}
    valley.decide({"kind": "charter", "charter": changed, "replaces": charter.digest()})
    with open_service(tmp_path, world.teller, world) as service:
        (ballot,) = await open_endorsement_ballots(service, world.teller, world)
        assert ballot.body.endorses in world.council.head.waiting()


async def test_only_tellers_ask_and_only_where_the_charter_sets_the_period(tmp_path: Path) -> None:
    for number, (valley, teller) in enumerate(
        [
            (found_federation(found_commune("mill"), endorsement=ENDORSEMENT), Teller("mill 0")),
            (free := found_federation(found_commune("mill")), free.world.teller),
        ]
    ):
        valley.adopt()
        (folder := tmp_path / str(number)).mkdir()
        with open_service(folder, teller, valley.world) as service:
            assert await open_endorsement_ballots(service, teller, valley.world) == []


async def test_parent_ballot_is_passed_down_with_its_text(tmp_path: Path) -> None:
    valley: TieredWorld = found_federation(found_commune("mill"), found_commune("barn"), endorsement=ENDORSEMENT)
    region = found_federation(valley, name="The region")
    _, version = region.adopt()
    with open_service(tmp_path, valley.world.teller, valley.world, region.world) as service:
        long = region.ask(version, deadline=region.world.clock + 30 * 86_400_000)
        (below,) = [
            one
            for one in await open_endorsement_ballots(service, valley.world.teller, valley.world, region.world)
            if one.id != long
        ]
        assert below.council == valley.id
        assert region.world.clock + 19 * 86_400_000 < below.body.deadline < region.world.clock + 21 * 86_400_000
        title, text = (
            service.find_attachment(valley.id, below.id, index)
            for index in (below.body.title, below.body.text)
            if index is not None
        )
        assert title is not None
        assert title.data.startswith(b"The region asks: do we endorse ")
        assert text is not None
        assert text.data


async def test_parent_ballot_that_ends_too_soon_is_not_passed_down(tmp_path: Path) -> None:
    valley = found_federation(found_commune("mill"), endorsement=ENDORSEMENT)
    region = found_federation(valley, name="The region")
    _, version = region.adopt()
    with open_service(tmp_path, valley.world.teller, valley.world, region.world) as service:
        short = region.ask(version)
        (only,) = await open_endorsement_ballots(service, valley.world.teller, valley.world, region.world)
        assert only.id == short
