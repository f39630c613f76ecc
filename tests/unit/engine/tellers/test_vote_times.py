"""Tests: a teller stores when votes arrived, and does not trust a clock that is far from the others'."""

import logging
import tracemalloc
from pathlib import Path
from types import SimpleNamespace

import pytest
import trio
from trio.testing import MockClock

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store, StoreBatch
from folkmoot.engine.tellers.clock import Clock
from folkmoot.engine.tellers.restored_teller import RecoveryTimeouts
from folkmoot.engine.tellers.teller import Teller as NodeTeller
from folkmoot.errors import Refused, StoreFailed
from folkmoot.views.queries.ballots import ballots
from folkmoot_protocol.log.operation import Envelope
from folkmoot_protocol.time_units import DAY_MS
from tests.attacks.councils import new_tellers
from tests.support.councils.small_councils import Person, Teller, World, small_charter, wire

pytestmark = pytest.mark.trio

NOON = 1_790_000_000_000
TELLERS = tuple(Teller(name) for name in ("hall", "mill", "school", "barn"))
HALL, MILL, SCHOOL, BARN = TELLERS
MINUTE = 60_000


class Node:
    """The node of a council's teller, with a clock that the test sets."""

    def __init__(self, path: Path, *, at: int = NOON) -> None:
        self.now = at
        self.store = Store(path)
        self.service = CouncilService(self.store, lambda: self.now, HALL.node, HALL.key)
        self.service.load()
        self.teller = NodeTeller(self.service, self.store, HALL.seed)

    async def hear(self, *envelopes: Envelope) -> None:
        await self.service.submit([wire(e) for e in envelopes])

    def said(self, council: bytes, id: bytes) -> Envelope | None:
        envelope = self.service.find_envelope(council, id)
        return envelope if envelope is not None and envelope.operation.author == HALL.key else None


class CouncilWithBallot:
    """A council with one or four tellers, and a ballot that lasts an hour."""

    def __init__(self, *tellers: Teller) -> None:
        durations = {"notice": 0, "discussion": 0}
        charter = small_charter(tellers={1: "1", 4: "4"}[len(tellers)], durations=durations)
        self.world = World(charter=charter, tellers=tellers, clock=NOON)
        body = {
            "epoch": self.world.council.head.digest,
            "question": {"rule": "majority-simple/1"},
            "title": 0,
            "deadline": NOON + 60 * MINUTE,
        }
        self.ballot = self.world.say(self.world.founder, "ballot.open", body, texts=("Bread?",))
        assert self.ballot not in self.world.council.without_effect

    def cast(self) -> bytes:
        body = {"ballot": self.ballot, "revision": 0, "choice": "yes"}
        return self.world.say(Person("Ada"), "ballot.cast", body, (self.ballot,))


async def test_arrival_time_is_saved_with_the_operation(tmp_path: Path) -> None:
    mill = CouncilWithBallot(HALL)
    node = Node(tmp_path / "hall.db")
    await node.hear(*mill.world.said)
    assert set(node.store.load_receipts().values()) == {NOON}
    node.now += MINUTE
    cast = mill.cast()
    await node.hear(*mill.world.said)
    assert node.store.load_receipts()[cast] == NOON + MINUTE
    # After a restart the first time is kept.
    again = Node(tmp_path / "hall.db", at=NOON + 5 * MINUTE)
    assert again.teller.received(cast) == NOON + MINUTE


async def test_a_starting_teller_does_not_load_all_arrival_times(tmp_path: Path) -> None:
    node = Node(tmp_path / "hall.db")
    node.store.save(StoreBatch(receipts=[(number.to_bytes(32), NOON - number) for number in range(10_000)]))
    tracemalloc.start()
    try:
        teller = NodeTeller(node.service, node.store, HALL.seed)
        _, peak_bytes = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    assert peak_bytes < 200_000
    assert teller.received(bytes(32)) == NOON


async def test_an_unsaved_vote_has_no_time_of_arrival(tmp_path: Path) -> None:
    mill = CouncilWithBallot(HALL)
    node = Node(tmp_path / "hall.db")
    await node.hear(*mill.world.said)
    cast = mill.cast()
    node.store.close()
    with pytest.raises(StoreFailed):
        await node.hear(mill.world.said[-1])
    kept = Node(tmp_path / "hall.db")
    assert cast not in kept.store.load_receipts()
    assert cast not in kept.service.get_council(mill.world.council.id)


async def test_teller_with_a_deviating_clock_abstains_and_logs_it(
    tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    mill = CouncilWithBallot(*TELLERS)
    id = mill.world.council.id
    node = Node(tmp_path / "hall.db", at=NOON - 5 * MINUTE)
    await node.hear(*mill.world.said)
    node.teller.handle_clock_offset(MILL.node, 0)
    assert node.teller.find_clock_problem(id) is None
    node.teller.handle_clock_offset(MILL.node, 5 * MINUTE)
    with caplog.at_level(logging.ERROR):
        node.teller.handle_clock_offset(SCHOOL.node, 5 * MINUTE)
    assert "300 seconds behind" in (node.teller.find_clock_problem(id) or "")
    assert "The teller abstains: this computer's clock" in caplog.text
    await node.teller.sign_due_operations(id)
    assert _list_signed(node, id) == []
    cast = mill.cast()
    await node.hear(mill.world.said[-1])
    await node.teller.sign_due_operations(id)
    assert node.teller.received(cast) is None
    assert node.teller.is_waiting_for_administrator(id)

    # Once its clock is corrected, the teller resumes, and dates the votes that arrived meanwhile to now.
    node.now = NOON + MINUTE
    for teller in (MILL, SCHOOL):
        node.teller.handle_clock_offset(teller.node, 0)
    assert node.teller.find_clock_problem(id) is None
    await node.teller.sign_due_operations(id)
    assert [envelope.operation.kind for envelope in _list_signed(node, id)] == ["teller.accept"]
    assert node.teller.received(cast) == NOON + MINUTE
    assert node.store.load_receipts()[cast] == NOON + MINUTE


async def test_a_member_whose_clock_is_ahead_can_vote_and_is_informed(tmp_path: Path) -> None:
    mill = CouncilWithBallot(HALL)
    node = Node(tmp_path / "hall.db")
    await node.hear(*mill.world.said)
    await node.teller.sign_due_operations(mill.world.council.id)
    council = node.service.get_council(mill.world.council.id)
    ballot = council.ballot_box.ballots[mill.ballot]
    ada = next(iter(ballot.roll))
    node.now += 5 * 1440 * MINUTE
    assert node.teller.clocks.describe_own_offset() is None
    with pytest.raises(Refused, match="This vote takes no answers now"):
        ballots.build_vote_draft(node.service, council, ballot, ada, "yes")
    node.teller.handle_clock_offset(MILL.node, -5 * 1440 * MINUTE)
    assert "is 5 days ahead of those of most nodes that it is connected to" in (
        node.teller.clocks.describe_own_offset() or ""
    )
    assert ballots.build_vote_draft(node.service, council, ballot, ada, "yes").revision == 0
    # A peer whose clock is ahead does not make the ballot end early.
    node.now = NOON
    node.teller.handle_clock_offset(MILL.node, 5 * 1440 * MINUTE)
    assert "is 5 days behind those" in (node.teller.clocks.describe_own_offset() or "")
    assert ballots.build_vote_draft(node.service, council, ballot, ada, "yes").revision == 0


async def test_members_are_told_about_a_teller_with_a_different_clock(tmp_path: Path) -> None:
    node = Node(tmp_path / "hall.db")
    for one, ahead in ((MILL, 60 * MINUTE), (SCHOOL, 0), (BARN, 0)):
        node.teller.handle_clock_offset(one.node, ahead)
    why = node.teller.clocks.describe_peer_offset(MILL.node) or ""
    assert why.startswith("this teller's clock is 1 hour ahead of those of the others, so votes end too early")
    assert (node.teller.clocks.describe_peer_offset(SCHOOL.node), node.teller.clocks.describe_own_offset()) == (
        None,
        None,
    )
    # If most of the others have that time, this teller's own clock is wrong.
    node.teller.handle_clock_offset(SCHOOL.node, 60 * MINUTE)
    assert node.teller.clocks.describe_peer_offset(MILL.node) is None
    assert node.teller.clocks.describe_own_offset() is not None


async def test_one_peers_wrong_clock_casts_no_doubt_on_a_synchronised_one(tmp_path: Path) -> None:
    node = Node(tmp_path / "hall.db")
    clock = Clock(node.store, node.service.clock, node.service.clock, lambda: True)
    teller = NodeTeller(node.service, node.store, HALL.seed, clock=clock)
    teller.handle_clock_offset(MILL.node, -120 * MINUTE)
    assert teller.clocks.describe_own_offset() is None
    assert node.service.earliest_clock() == node.now, "nor does it change the time here"
    assert "is 2 hours behind" in (teller.clocks.describe_peer_offset(MILL.node) or "")


def _list_signed(node: Node, council: bytes) -> list[Envelope]:
    held = node.service.get_council(council)
    found = [node.said(council, id) for id in held.dag.ids]
    return [envelope for envelope in found if envelope is not None]


async def test_one_wrong_clock_does_not_silence_other_tellers(tmp_path: Path) -> None:
    mill = CouncilWithBallot(*TELLERS)
    id = mill.world.council.id
    node = Node(tmp_path / "hall.db")
    await node.hear(*mill.world.said)
    node.teller.handle_clock_offset(MILL.node, 3_600_000)
    # With a single peer, the teller cannot tell whose clock is right.
    assert "behind" in (node.teller.find_clock_problem(id) or "")
    node.teller.handle_clock_offset(SCHOOL.node, -2_000)
    assert node.teller.find_clock_problem(id) is None
    node.teller.handle_clock_offset(BARN.node, -3_600_000)
    assert node.teller.find_clock_problem(id) is not None
    node.teller.handle_clock_offset(BARN.node, 59_000)
    node.teller.handle_clock_offset(Person("a stranger").node, 3_600_000)
    assert node.teller.find_clock_problem(id) is None


async def test_a_clock_that_is_ahead_is_reported(tmp_path: Path) -> None:
    mill = CouncilWithBallot(*TELLERS)
    node = Node(tmp_path / "hall.db")
    await node.hear(*mill.world.said)
    node.teller.handle_clock_offset(MILL.node, -90_000)
    assert "90 seconds ahead of" in (node.teller.find_clock_problem(mill.world.council.id) or "")


async def test_a_sole_teller_has_no_clock_to_compare_with(tmp_path: Path) -> None:
    mill = CouncilWithBallot(HALL)
    node = Node(tmp_path / "hall.db")
    await node.hear(*mill.world.said)
    node.teller.handle_clock_offset(MILL.node, 3_600_000)
    assert node.teller.find_clock_problem(mill.world.council.id) is None
    assert node.teller.find_clock_problem(bytes(32)) is None


async def test_sync_after_a_restore_does_not_clear_a_clock_doubt(tmp_path: Path) -> None:
    mill = CouncilWithBallot(HALL)
    council, ada = mill.world.council.id, mill.world.founder.node
    node = Node(tmp_path / "hall.db")
    await node.hear(*mill.world.said)
    node.now -= 60 * MINUTE
    node.store.save_fact("clock", b"%d" % NOON)
    watch = Clock(node.store, lambda: node.now, lambda: node.now, lambda: False)
    teller = NodeTeller(node.service, node.store, HALL.seed, restored=True, clock=watch)
    teller.handle_synced(council, ada)
    assert "went back from" in (teller.find_silence_reason(council) or "")
    teller.resume_signing(council)  # a person has checked the clock
    assert teller.find_silence_reason(council) is None


@pytest.mark.parametrize("restarts", [False, True])
async def test_a_vote_received_before_the_clock_was_set_back_is_confirmed_at_once(
    tmp_path: Path, restarts: bool
) -> None:
    mill = CouncilWithBallot(HALL)
    node = Node(tmp_path / "hall.db", at=NOON + 30 * MINUTE)
    await node.hear(*mill.world.said)
    await node.teller.sign_due_operations(mill.world.council.id)
    cast = mill.cast()
    await node.hear(mill.world.said[-1])
    if restarts:
        node = Node(tmp_path / "hall.db")
        node.teller.resume_signing(mill.world.council.id)
    for node.now in (NOON, NOON + MINUTE):
        await node.teller.sign_due_operations(mill.world.council.id)
    assert node.teller.received(cast) == NOON
    assert [envelope.operation.kind for envelope in _list_signed(node, mill.world.council.id)] == [
        "teller.accept",
        "teller.seen",
    ]


async def test_a_teller_whose_clock_was_set_back_waits_no_longer_for_the_others(tmp_path: Path) -> None:
    world = World(charter=small_charter(tellers="4"), tellers=TELLERS, clock=NOON)
    request = world.request(world.invite(world.founder), Person("Ben"))
    world.move(world.founder, {"kind": "admit", "request": request}, (request,))
    id, signed_counts = world.council.id, []
    for teller in TELLERS:
        node = Node(tmp_path / f"{teller.name}.db", at=NOON + 120 * MINUTE)
        node.teller = NodeTeller(node.service, node.store, teller.seed)
        await node.hear(*world.said)
        before = len(node.service.get_council(id).dag.ids)
        for node.now in (NOON + 120 * MINUTE, NOON, NOON + MINUTE):
            await node.teller.sign_due_operations(id)
        signed_counts.append(len(node.service.get_council(id).dag.ids) - before)
    assert min(signed_counts) == 1  # without a proposal they prevote nil, and the proposer prevotes too


async def test_a_ballot_ends_in_time_though_the_computer_was_asleep(tmp_path: Path, mock_clock: MockClock) -> None:
    mill = CouncilWithBallot(HALL)
    id = mill.world.council.id
    node = Node(tmp_path / "hall.db")
    await node.hear(*mill.world.said)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(node.teller.run)
        await trio.testing.wait_all_tasks_blocked()
        node.now = NOON + 60 * MINUTE + 20_000  # Trio's clock stood still while the computer slept
        mock_clock.jump(20)
        await trio.testing.wait_all_tasks_blocked()
        nursery.cancel_scope.cancel()
    closes = [
        envelope.operation.body for envelope in _list_signed(node, id) if envelope.operation.kind == "teller.close"
    ]
    assert [close["attended"] for close in closes] == [True]


async def test_a_vote_is_not_dated_by_a_clock_that_jumped_past_the_deadline(tmp_path: Path) -> None:
    mill = CouncilWithBallot(HALL)
    id = mill.world.council.id
    node = Node(tmp_path / "hall.db")
    clock = Clock(node.store, node.service.clock, lambda: 0, lambda: False)
    teller = NodeTeller(node.service, node.store, HALL.seed, clock=clock)
    await node.hear(*mill.world.said)
    assert teller.received(mill.ballot) == NOON
    await teller.sign_due_operations(id)
    node.now += 120 * MINUTE
    cast = mill.cast()
    await node.hear(mill.world.said[-1])
    await teller.sign_due_operations(id)
    assert [envelope.operation.kind for envelope in _list_signed(node, id)] == ["teller.accept"]
    assert teller.received(cast) is None
    node.now = NOON + MINUTE
    await teller.sign_due_operations(id)
    assert teller.received(cast) == NOON + MINUTE
    node.now = NOON + 60 * MINUTE - 1000
    clock.accept_time()
    await teller.sign_due_operations(id)
    assert teller._sleep() == 1, "it wakes at the deadline"


async def test_arrival_times_outlast_a_restart_and_a_wrong_clock(tmp_path: Path) -> None:
    mill = CouncilWithBallot(*TELLERS)
    id = mill.world.council.id
    cast = mill.cast()
    await Node(tmp_path / "hall.db").hear(*mill.world.said)
    node = Node(tmp_path / "hall.db")
    for minutes, behind in ((90, 0), (-30, 120), (30, 0)):
        node.now = NOON + minutes * MINUTE
        for teller in (MILL, SCHOOL):
            node.teller.handle_clock_offset(teller.node, behind * MINUTE)
        await node.teller.sign_due_operations(id)
        assert node.teller.received(cast) == NOON, minutes


async def test_teller_asks_the_others_after_a_jump_of_its_clock_or_days_off(tmp_path: Path) -> None:
    """Only the jump shows that a machine was restored from a snapshot with its memory."""
    mill = CouncilWithBallot(HALL)
    id = mill.world.council.id
    node = Node(tmp_path / "hall.db")
    await node.hear(*mill.world.said)

    def start() -> NodeTeller:
        clock = Clock(node.store, node.service.clock, lambda: 0, lambda: True)
        return NodeTeller(node.service, node.store, HALL.seed, clock=clock, patience=RecoveryTimeouts(3600, 3600))

    teller = start()
    assert teller.find_silence_reason(id) is None
    node.now += MINUTE
    for signed in (0, 1):
        teller.handle_synced(id, mill.world.founder.node)
        await teller.sign_due_operations(id)
        assert len(_list_signed(node, id)) == signed
    node.now += 2 * DAY_MS
    teller = start()
    assert "was off for days" in (teller.find_silence_reason(id) or "")
    assert not teller.is_waiting_for_administrator(id)


async def test_only_recent_syncs_count_as_contacts_with_tellers_and_members(tmp_path: Path) -> None:
    mill = CouncilWithBallot(*TELLERS)
    council = mill.world.council
    node = Node(tmp_path / "hall.db")
    await node.hear(*mill.world.said)
    node.teller.handle_synced(council.id, MILL.node)
    assert not node.teller.is_among_others(council)
    assert node.teller.is_among_others(World(founder=Person(HALL.name)).council), "it has no other nodes"
    node.now += 10 * MINUTE
    node.teller.handle_answered(council.id, mill.world.founder.node)
    assert node.teller.is_among_others(council)
    assert node.teller.count_contacts(council) == 1
    node.now += 1
    assert node.teller.count_contacts(council) == 0


async def test_a_replaced_teller_finishes_the_ballot_that_it_accepted(tmp_path: Path) -> None:
    mill = CouncilWithBallot(HALL)
    world = mill.world
    node = Node(tmp_path / "hall.db")
    await node.hear(*world.said)
    await node.teller.sign_due_operations(world.council.id)
    world.move(world.founder, {"kind": "tellers", **new_tellers(world.council, MILL).data()})
    await node.hear(*world.said)
    await node.teller.sign_due_operations(world.council.id)
    assert node.teller.list_councils() == []
    node.service._reload_councils({world.council.id})  # as after an internal error
    node.now += 60 * MINUTE
    await node.teller.sign_due_operations(world.council.id)
    assert node.service.get_council(world.council.id).ballot_box.ballots[mill.ballot].certified


async def test_a_peers_clock_counts_for_ten_minutes_without_a_time_server(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    node = Node(tmp_path / "hall.db")
    monkeypatch.setattr("folkmoot.engine.tellers.peer_clocks.time", SimpleNamespace(monotonic=lambda: node.now / 1000))
    clock = Clock(node.store, node.service.clock, node.service.clock, lambda: False)
    teller = NodeTeller(node.service, node.store, HALL.seed, clock=clock)
    teller.handle_clock_offset(MILL.node, -120 * MINUTE)
    node.now += 10 * MINUTE
    assert teller.clocks.describe_own_offset() is not None
    assert node.service.earliest_clock() == node.now - 120 * MINUTE
    node.now += 1
    assert node.service.earliest_clock() == node.now
