"""Tests: members who are absent until a certain day return on it, unless they return earlier.

They sign their return beforehand, so their own computer need not be on.
"""

from contextlib import suppress
from pathlib import Path

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.scheduled_returns import ReturnScheduler, list_scheduled_returns, schedule_return
from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import Content, Envelope
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.nodes.homes import open_service

ANA, BEN = Person("Ana"), Person("Ben")
DAY = 1_000_000


def start_absence(world: World, who: Person = BEN) -> Envelope:
    """Make a member absent, and return the signed but unpublished operation that ends the absence."""
    absence = world.say(who, "member.absent", {})
    world.epoch()
    return world.draft(who.device_seed(), "member.return", {}, deps=(absence,))


def submit_due_returns(service: CouncilService, now: int) -> None:
    trio.run(ReturnScheduler(service, lambda: now).submit_due)


def found_council() -> World:
    world = World(ANA, charter=small_charter())
    world.admit(BEN, ANA)
    return world


def test_a_scheduled_return_is_submitted_on_its_day(tmp_path: Path) -> None:
    world = found_council()
    back = start_absence(world)
    with open_service(tmp_path, world) as service:
        schedule_return(service, DAY, back.encode())
        submit_due_returns(service, DAY - 1)
        assert service.find_envelope(world.council.id, back.operation.id) is None
        trio.run(ReturnScheduler(service, lambda: DAY, lambda: "the clock leapt").submit_due)
        assert [one.at for one in list_scheduled_returns(service)] == [DAY]
        submit_due_returns(service, DAY)
        assert service.find_envelope(world.council.id, back.operation.id) is not None
        assert list_scheduled_returns(service) == []


def test_an_earlier_scheduled_return_does_not_end_a_later_absence(tmp_path: Path) -> None:
    world = found_council()
    back = start_absence(world)
    for folder in ("a", "b"):
        (tmp_path / folder).mkdir()
    with open_service(tmp_path / "a", world) as service:
        schedule_return(service, DAY, back.encode())
        submit_due_returns(service, 0)
        saved = service.load_fact("returning")
    world.say(BEN, "member.return", {})
    world.epoch()
    with open_service(tmp_path / "b", world) as service:
        service.save_fact("returning", saved)
        submit_due_returns(service, 0)
        assert list_scheduled_returns(service) == []
    # The node was off during Ben's return, and he is now absent again.
    world.say(BEN, "member.absent", {})
    world.epoch()
    (tmp_path / "c").mkdir()
    with open_service(tmp_path / "c", world) as service:
        service.save_fact("returning", saved)
        submit_due_returns(service, DAY)
        assert list_scheduled_returns(service) == []
        assert service.find_envelope(world.council.id, back.operation.id) is None


def test_the_last_scheduled_day_counts(tmp_path: Path) -> None:
    world = found_council()
    back = start_absence(world)
    with open_service(tmp_path, world) as service:
        for day in (DAY, 2 * DAY):
            schedule_return(service, day, back.encode())
        assert [one.at for one in list_scheduled_returns(service)] == [2 * DAY]


def test_a_return_can_be_rescheduled_during_the_absence(tmp_path: Path) -> None:
    """The new date does not change the members, so the tellers do not sign it."""
    world = found_council()
    start_absence(world)
    later = start_absence(world)
    with open_service(tmp_path, world) as service:
        schedule_return(service, DAY, later.encode())
        submit_due_returns(service, DAY)
        assert service.find_envelope(world.council.id, later.operation.id) is not None


def test_the_day_is_kept_until_the_absence_begins_in_a_forming_council(tmp_path: Path) -> None:
    world = World(ANA, charter=small_charter(size={"min": 3, "max": 24, "reason": "a test"}))
    back = start_absence(world, ANA)
    world.admit(BEN, ANA)
    (tmp_path / "forming").mkdir()
    with open_service(tmp_path / "forming", world) as service:
        schedule_return(service, DAY, back.encode())
        submit_due_returns(service, DAY)
        saved = service.load_fact("returning")
        assert [one.at for one in list_scheduled_returns(service)] == [DAY]
    world.admit(Person("Cleo"), ANA, BEN)
    world.epoch()
    with open_service(tmp_path, world) as service:
        service.save_fact("returning", saved)
        submit_due_returns(service, DAY)
        assert service.find_envelope(world.council.id, back.operation.id) is not None


def build_padded_returns(world: World) -> list[bytes]:
    """Return encoded returns by nine of Ana's keys, which together have more than 1 MiB."""
    padding = (Content(b"", bytes(120_000)),)
    return [world.draft(ANA.device_seed(n), "member.return", {}, contents=padding).encode() for n in range(9)]


def test_padded_returns_are_not_stored(tmp_path: Path) -> None:
    world = found_council()
    back = start_absence(world)
    with open_service(tmp_path, world) as service:
        schedule_return(service, DAY, back.encode())
        for padded in build_padded_returns(world):
            with suppress(Malformed):
                schedule_return(service, 2 * DAY, padded)
        assert [one.at for one in list_scheduled_returns(service)] == [DAY]


def test_a_return_is_submitted_however_much_is_stored(tmp_path: Path) -> None:
    world = found_council()
    back = start_absence(world)
    stored = [[2 * DAY, padded] for padded in build_padded_returns(world)]
    with open_service(tmp_path, world) as service:
        service.save_fact("returning", encode([*stored, [DAY, back.encode()]]))
        submit_due_returns(service, DAY)
        assert service.find_envelope(world.council.id, back.operation.id) is not None
