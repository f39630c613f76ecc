"""Which address records count, when a node signs its own, and how their addresses are dialled."""

import math
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
import trio
from trio.testing import MockClock

from folkmoot.engine.p2p.address_book import AddressBook
from folkmoot.engine.p2p.address_record import MAX_COUNTER, sign_record
from folkmoot.engine.p2p.dial_schedule import ADDRESS_SOURCES, PeerRoute
from folkmoot.engine.p2p.peer_dialler import list_dial_targets
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.keys import derive_public_key

pytestmark = pytest.mark.trio

OWN_SEED, BEN_SEED = bytes([1]) * 32, bytes([2]) * 32
OWN, BEN = derive_public_key(OWN_SEED), derive_public_key(BEN_SEED)
NAME, FIRST, SECOND = "/dns/mill.example.org/tcp/443", "/ip4/11.0.0.1/tcp/4747", "/ip4/11.0.0.2/tcp/4747"
NOW = 1_800_000_000_000


@pytest.fixture
def store(tmp_path: Path) -> Iterator[Store]:
    with closing(Store(tmp_path / "node.db")) as store:
        yield store


@pytest.fixture
def book(store: Store) -> AddressBook:
    return AddressBook(store, OWN_SEED, lambda: NOW)


async def test_record_changes_once_a_minute_to_the_latest(book: AddressBook, mock_clock: MockClock) -> None:
    counters = []
    for counter in (5, 4, 6, 8, 7):
        book.offer(sign_record(BEN_SEED, counter, [FIRST]))
        book.update([], {BEN})
        counters.append(book.records[BEN].counter)
    assert (counters, book.deadline) == ([5, 5, 6, 6, 6], 60)
    mock_clock.jump(60)
    assert (book.update([], {BEN}), book.records[BEN].counter, book.deadline) == ([BEN], 8, math.inf)


async def test_record_survives_a_restart_until_no_council_lists_its_node(book: AddressBook, store: Store) -> None:
    book.offer(sign_record(BEN_SEED, 1, [FIRST]))
    book.update([NAME], {BEN})
    restarted = AddressBook(store, OWN_SEED, lambda: NOW + 1)
    assert (restarted.update([NAME], {BEN}), restarted.records) == ([], book.records)
    restarted.offer(sign_record(BEN_SEED, 2, [SECOND]))
    assert restarted.update([NAME], set()) == [BEN]
    assert AddressBook(store, OWN_SEED, lambda: NOW).records.keys() == {OWN}


async def test_damaged_records_do_not_stop_the_node(store: Store) -> None:
    store.save_fact("address records", b"\x81\x41x")
    assert AddressBook(store, OWN_SEED, lambda: NOW).update([NAME], set()) == [OWN]


async def test_new_address_is_signed_at_once_and_a_lost_one_later(book: AddressBook, mock_clock: MockClock) -> None:
    book.update([NAME, FIRST, "/ip4/192.168.1.2/tcp/4747"], set())
    assert (book.records[OWN].addresses, book.records[OWN].counter) == ((NAME, FIRST), NOW * 10**6)
    assert book.update([FIRST], set()) == book.update([NAME, FIRST], set()) == []
    book.update([NAME, SECOND], set())
    assert (book.records[OWN].addresses, book.deadline) == ((NAME, SECOND, FIRST), 30)
    mock_clock.jump(30)
    book.update([NAME, SECOND], set())
    assert book.records[OWN].addresses == (NAME, SECOND)
    assert book.records[OWN].counter > NOW * 10**6 + 1


async def test_restored_node_with_a_slow_clock_does_not_use_a_counter_again(book: AddressBook, store: Store) -> None:
    book.update([], set())
    counters = set()
    for restored in [AddressBook(store, OWN_SEED, lambda: NOW - 1) for _ in range(4)]:
        restored.update([FIRST], set())
        counters.add(restored.records[OWN].counter)
    assert len(counters) > 1
    assert min(counters) > book.records[OWN].counter


async def test_node_overtakes_its_own_record_three_times_an_hour(book: AddressBook, mock_clock: MockClock) -> None:
    book.update([FIRST], set())
    states = []
    for _ in range(4):
        rival = sign_record(OWN_SEED, book.records[OWN].counter + 1, [SECOND])
        book.offer(rival)
        book.update([FIRST], set())
        states.append((book.records[OWN].counter > rival.counter, book.is_key_shared))
    assert (states, book.deadline) == ([(True, False), (True, False), (True, True), (False, True)], 3600)
    mock_clock.jump(3600)
    book.update([FIRST], set())
    assert book.records[OWN].counter > rival.counter
    assert (book.records[OWN].addresses, book.is_key_shared) == ((FIRST,), False)


async def test_new_address_is_signed_even_while_the_key_seems_shared(book: AddressBook) -> None:
    book.update([FIRST], set())
    for _ in range(4):
        rival = sign_record(OWN_SEED, book.records[OWN].counter + 1, [SECOND])
        book.offer(rival)
        book.update([FIRST], set())
    assert (book.update([NAME, FIRST], set()), book.is_key_shared) == ([OWN], True)
    assert book.records[OWN].counter > rival.counter


async def test_highest_counter_for_the_own_key_is_reported_and_not_exceeded(book: AddressBook) -> None:
    book.update([FIRST], set())
    book.offer(sign_record(OWN_SEED, MAX_COUNTER, [SECOND]))
    assert (book.update([FIRST], set()), book.is_key_shared) == ([], True)


async def test_new_record_dials_at_once_but_resets_the_delay_every_ten_minutes(mock_clock: MockClock) -> None:
    route, results = PeerRoute(), []
    for addresses, seconds in (((FIRST,), 599), ((SECOND,), 1), ((FIRST,), 600), ((FIRST,), 0), ((), 0)):
        changed = route.changed
        route.set_record(addresses)
        results.append(route.resets_delay if changed.is_set() else None)
        mock_clock.jump(seconds)
    assert (results, route.addresses, trio.current_time()) == ([True, False, True, None, None], {}, 1200)


async def test_near_addresses_are_dialled_first_and_those_of_a_record_are_restricted() -> None:
    own, near, far = (f"/ip4/192.168.{end}/tcp/4747" for end in ("1.20", "1.21", "7.20"))
    route = PeerRoute({"ticket": (far, own, "damaged", FIRST), "record": (NAME, FIRST), "roll": (near,)})
    targets = list_dial_targets(BEN, route, [own])
    assert [(str(target.address).partition("/p2p/")[0], target.must_be_public) for target in targets] == [
        (near, False),
        (NAME, True),
        (FIRST, False),
        (far, False),
    ]


@pytest.mark.parametrize("source", ADDRESS_SOURCES)
async def test_port_of_another_service_is_dialled_only_if_a_person_named_it(source: str) -> None:
    route, is_typed = (
        PeerRoute({source: ("/ip4/127.0.0.1/tcp/22",)}),
        source in ("settings", "person", "roll", "ticket"),
    )
    assert bool(list_dial_targets(BEN, route, [])) == is_typed
    assert ("moot node peers add /ip4/127.0.0.1/tcp/22/p2p/" in (route.last_error or "")) != is_typed
