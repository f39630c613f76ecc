"""Tests: a teller signs no rival of an epoch that only a parent council still has."""

import copy
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
import trio
import trio.testing

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.restored_teller import RecoveryTimeouts
from folkmoot.engine.tellers.teller import Teller as NodeTeller
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import digest
from tests.attacks.councils import copy_council, new_tellers
from tests.support.councils.small_councils import Teller, World, wire
from tests.support.federations.federations import (
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    seat_council,
)
from tests.vectors.council_histories import PunctualWitness, run_tellers

pytestmark = pytest.mark.trio


@pytest.fixture
def store(tmp_path: Path) -> Iterator[Store]:
    with closing(Store(tmp_path / "hall.db")) as store:
        yield store


class Glen:
    """A commune with a seat. `lost` goes on from the state of which `backup` is a copy."""

    def __init__(self, store: Store, halls: int = 1) -> None:
        self.store, self.parent = store, found_parent()
        self.lost, self.people = found_test_commune("glen", halls=halls)
        self.seat, self.id = seat_council(self.parent, self.lost, self.people), self.lost.council.id
        self.backup = copy.copy(self.lost)
        self.backup.council, self.backup.said = copy_council(self.lost), list(self.lost.said)

    def agree(self, world: World, matter: str) -> None:
        ballot = digest(matter.encode())
        effect = {"kind": "instruct", "parent": self.parent.council.id, "ballot": ballot, "split": [[1, 1, "no"]]}
        motion = world.move(self.people[0], effect)
        for who in self.people[1:]:
            world.assent(who, motion)

    def carry(self) -> bytes:
        """Bring the lost epochs into the parent's log, and return the digest of the last."""
        epochs = epochs_from(self.lost, self.parent.council.head.seats[self.seat].number + 1)
        deliver_epochs(self.parent, self.parent.teller.seed, self.seat, epochs)
        return self.lost.council.head.digest

    def lose(self, matter: str) -> bytes:
        self.agree(self.lost, matter)
        assert self.lost.epoch() is not None
        return self.carry()

    async def start(self, **options) -> None:
        """Start the teller's node from the backup, with a decision that is due, and sync with all members."""
        hall = self.backup.tellers[0]
        self.service = CouncilService(self.store, lambda: self.backup.clock, hall.node, hall.key)
        self.service.load()
        self.agree(self.backup, "bread")
        await self.hear(self.backup)
        await self.hear(self.parent)
        self.teller = NodeTeller(self.service, self.store, hall.seed, patience=RecoveryTimeouts(3600, 3600), **options)
        for node in self.backup.council.head.listed():
            self.teller.handle_synced(self.id, node)

    async def hear(self, world: World) -> None:
        await self.service.submit(list(map(wire, world.said)))

    async def sync_parent(self) -> None:
        await self.hear(self.parent)
        self.teller.handle_synced(self.parent.council.id, self.parent.teller.node)

    async def signs(self) -> bool:
        before = self.service.get_council(self.id).head.number
        await self.teller.sign_due_operations(self.id)
        return self.service.get_council(self.id).head.number > before


@pytest.mark.slow
@pytest.mark.parametrize("restored", [True, False], ids=["backup", "disk image"])
async def test_teller_signs_nothing_until_the_lost_epochs_are_back(store: Store, restored: bool) -> None:
    glen = Glen(store)
    await glen.start(restored=restored)
    glen.lose("water")
    assert not await glen.signs()
    await glen.sync_parent()
    glen.teller.confirm_no_newer_copy(glen.id)
    glen.teller.resume_signing(glen.id)
    assert not await glen.signs()
    assert glen.teller.is_waiting_for_administrator(glen.id)
    assert glen.teller.find_possible_sources(glen.id) is not None  # So phones may upload their copies.
    await glen.hear(glen.lost)
    assert await glen.signs()


async def test_only_a_teller_of_the_parent_ends_the_wait(store: Store) -> None:
    glen = Glen(store)
    await glen.start(restored=True)
    glen.teller.handle_synced(glen.parent.council.id, Teller("a neighbour").node)
    glen.teller.confirm_no_newer_copy(glen.id)
    assert "waits to hear from The valley what" in glen.teller.find_silence_reason(glen.id)
    await glen.sync_parent()
    assert await glen.signs()


async def test_a_silent_parent_can_be_given_up(store: Store) -> None:
    glen = Glen(store)
    await glen.start(restored=True)
    glen.teller.go_on_without(glen.id, [])
    assert not await glen.signs()
    glen.teller.go_on_without(glen.id, [glen.parent.council.id])
    assert await glen.signs()


async def test_sole_teller_of_the_parent_waits_for_its_recovery_there(store: Store) -> None:
    glen = Glen(store)
    change = {"kind": "tellers", **new_tellers(glen.backup.council, glen.parent.teller).data()}
    decide(glen.backup, glen.people, change)
    glen.backup.tellers = glen.parent.tellers
    await glen.start(restored=True)
    assert not await glen.signs()
    glen.teller.confirm_no_newer_copy(glen.parent.council.id)
    assert await glen.signs()


async def test_giving_up_holds_for_one_digest_and_the_next_epoch_ends_the_matter(store: Store) -> None:
    glen = Glen(store)
    first = glen.lose("water")
    await glen.start()
    await glen.sync_parent()
    glen.teller.go_on_without(glen.id, [first])
    assert glen.teller.find_silence_reason(glen.id) is None
    second = glen.lose("roads")
    await glen.sync_parent()
    glen.teller.go_on_without(glen.id, [first, glen.parent.council.id])
    assert not await glen.signs()
    glen.teller.go_on_without(glen.id, [second])
    assert await glen.signs()
    glen.lose("woods")
    await glen.sync_parent()
    assert glen.teller.find_silence_reason(glen.id) is None


async def test_former_teller_cannot_stop_its_successor_with_a_longer_chain(store: Store) -> None:
    glen, barn = Glen(store), Teller("barn")
    decide(glen.backup, glen.people, {"kind": "tellers", **new_tellers(glen.backup.council, barn).data()})
    glen.backup.tellers = (barn,)
    for matter in ("water", "roads"):
        glen.lose(matter)
    await glen.start()
    await glen.sync_parent()
    assert await glen.signs()
    glen.teller.resume_signing(glen.id)
    await glen.hear(glen.lost)
    assert glen.service.list_rivals(glen.id)
    assert not glen.teller.has_running_copy(glen.id)


async def test_one_of_four_tellers_cannot_stop_the_others_by_showing_an_epoch_to_the_parent_alone(store: Store) -> None:
    glen = Glen(store, halls=4)
    glen.agree(glen.lost, "water")
    run_tellers(
        glen.lost, [TellerTasks(glen.lost.council, one.seed, PunctualWitness()) for one in glen.lost.tellers], 60
    )
    glen.carry()
    await glen.start()
    await glen.sync_parent()
    assert glen.teller.recovery.is_waiting(glen.id)
    await glen.service.submit([wire(one) for one in glen.lost.said if one.operation.kind != "council.epoch"])
    assert glen.service.get_council(glen.id).head.digest == glen.backup.council.head.digest
    assert not glen.teller.recovery.is_waiting(glen.id)


async def test_hosted_teller_waits_for_no_administrator(store: Store) -> None:
    glen = Glen(store)
    glen.lose("water")
    await glen.start(restored=True, asks_parents=False)
    assert await glen.signs()


async def test_resuming_just_after_the_start_waits_for_the_parents_answer(store: Store) -> None:
    glen = Glen(store)
    await glen.start(restored=True)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(glen.teller.recovery.wait_for_parents, glen.id)
        await trio.testing.wait_all_tasks_blocked()
        assert nursery.child_tasks
        await glen.sync_parent()
        await trio.testing.wait_all_tasks_blocked()
        assert not nursery.child_tasks
