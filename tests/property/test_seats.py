"""Property tests: in whatever order operations arrive, all nodes agree on which councils belong to a federation.

None belongs to it against its will.
"""

from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.light_client.epoch_chain import EpochChain
from folkmoot_protocol.light_client.epoch_link import EpochLink
from tests.support.councils.operation_delivery import build_replica, comparable_state, deliver
from tests.support.federations.federations import new_light_client
from tests.support.federations.random_federations import ACTS, RandomFederation, run_steps
from tests.support.harness.strategies import limit_examples, orders

_number = st.integers(0, 255)
acts = st.lists(st.tuples(st.integers(0, len(ACTS) - 1), _number, _number, _number), max_size=12)
valleys = acts.map(lambda some: run_steps([(0, 0, 0, 0), (0, 1, 0, 0), (2, 0, 1, 0), (3, 0, 0, 0), *some]))
"""Random federations of which the commune called mill is a member at the beginning."""


def snapshot_seats(council: Council) -> dict[str, object]:
    """Return the part of a federation's state, with its member councils, that must be equal on all nodes."""
    book = council.fold.seats
    return {
        **comparable_state(council),
        "carried": {id: book.carried[id] for id in sorted(book.carried)},
        "rivals": {seat: book.rivals(seat) for seat in sorted({one.seat for one in book.carried.values()})},
        "carriers": [
            council.standings.carrier(node, council.head.number) is not None for node in sorted(council.head.carriers())
        ],
    }


@pytest.mark.slow
@limit_examples(40)
@given(valleys, orders)
def test_in_any_order_nodes_agree_on_the_seats(valley: RandomFederation, order: Random) -> None:
    founding, pool = valley.parent.said[0], list(valley.pool.values())
    expected = snapshot_seats(valley.parent.council)
    for _ in range(2):
        shuffled = pool + order.sample(pool, len(pool) // 3)
        order.shuffle(shuffled)
        other = build_replica(founding)
        deliver(other, shuffled)
        assert snapshot_seats(other) == expected


@pytest.mark.long
@limit_examples(40)
@given(valleys)
def test_every_seat_has_an_epoch_chain_back_to_its_founding(valley: RandomFederation) -> None:
    """For each member council, the federation's log contains its signed states back to its founding."""
    council = valley.parent.council
    chains: dict[bytes, EpochChain] = {
        child.council.id: new_light_client(child.said[0]) for child, _ in valley.children
    }
    for seat, link in council.head.seats.items():
        assert council.id in link.parents
        member = council.head.members[Membership(seat)]
        assert member.person == link.council
        assert member.seat is not None
        assert (member.seat.number, member.seat.digest) == (link.number, link.digest)
        assert chains[link.council].tip.council == link.council
        steps: dict[bytes, EpochLink] = {
            one.digest: one for carried in council.fold.seats.carried.values() for one in carried.links
        }
        # Follow the links from the seat back to the founding; each of them must be stored here.
        at: bytes = link.digest
        for _ in range(link.number):
            at = steps[at].previous
        assert at == link.council
    assert len({link.council for link in council.head.seats.values()}) == len(council.head.seats)
