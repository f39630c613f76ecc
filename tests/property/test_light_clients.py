"""Property tests: a light client, which has no log, accepts only the epochs that follow from a council's founding.

This holds in any order of delivery.
"""

from random import Random

import pytest
from hypothesis import given

from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.light_client.epoch_chain import EpochChain
from folkmoot_protocol.light_client.epoch_link import EpochLink
from tests.support.councils.random_councils import RandomCouncil
from tests.support.federations.federations import Parts, epochs_of, new_light_client, roll_summary
from tests.support.harness.strategies import orders, villages


def list_all_epochs(village: RandomCouncil) -> list[Parts]:
    """Return every epoch (signed state) ever written in a random council, including false ones and copies."""
    return [
        (parts[0], parts[1])
        for parts in (
            envelope.parts() for envelope in village.pool.values() if envelope.operation.kind == "council.epoch"
        )
        if len(parts) == 2
    ]


def deliver_epochs(chain: EpochChain, village: RandomCouncil, parts: list[Parts], order: Random) -> None:
    """Deliver the epochs `parts` to a light client in random orders, until it accepts no more of them."""
    rolls = [roll_summary(village.sites[0], number) for number in range(len(village.sites[0].branch.links))]
    moving = True
    while moving:
        order.shuffle(parts)
        before = len(chain.links)
        for record, signatures in [*parts, *order.sample(parts, len(parts) // 3)]:
            # A replacement of tellers comes with the roll; sometimes a wrong roll came before it.
            if order.random() < 0.1:
                chain.take(record, signatures, order.choice(rolls), decided=True)
            chain.take(record, signatures, rolls[min(len(chain.links) - 1, len(rolls) - 1)], decided=True)
        moving = len(chain.links) > before


def flip_bit(parts: Parts, order: Random) -> Parts:
    """Return the same signed state of a council with one bit of the record or the signatures changed."""
    place = order.randrange(2)
    data = bytearray(parts[place])
    data[order.randrange(len(data))] ^= 1 << order.randrange(8)
    return (bytes(data), parts[1]) if place == 0 else (parts[0], bytes(data))


@pytest.mark.slow
@given(villages, orders)
def test_client_follows_the_true_chain_despite_reordering_and_forgeries(village: RandomCouncil, order: Random) -> None:
    council = village.sites[0]
    true = epochs_of(council, village.pool.values())
    chain = new_light_client(village.founding)
    forged = [flip_bit(one, order) for one in true]
    deliver_epochs(chain, village, [*true, *forged], order)
    assert [(link.number, link.digest) for link in chain.links] == [
        (link.number, link.digest) for link in council.branch.links
    ]
    for link, held in zip(chain.links, council.branch.links, strict=True):
        assert link.tellers == tuple((teller.key, teller.node) for teller in held.tellers)
        assert link.profile == held.profile
    assert not chain.rivals


@pytest.mark.slow
@given(villages, orders)
def test_later_rival_epochs_are_shown_and_change_nothing(village: RandomCouncil, order: Random) -> None:
    council = village.sites[0]
    chain = new_light_client(village.founding)
    deliver_epochs(chain, village, epochs_of(council, village.pool.values()), order)
    links = list(chain.links)
    for record, signatures in list_all_epochs(village):
        for number in range(len(links)):
            answer = chain.take(record, signatures, roll_summary(council, number), decided=True)
            if isinstance(answer, EpochLink):
                # A lie signed by a quorum can continue the true chain, for a client that receives nothing else.
                chain.links.pop()
    assert chain.links == links
    held = {link.digest for link in links}
    for name, rival in chain.rivals.items():
        assert name not in held
        assert rival.link.previous == links[rival.link.number - 1].digest
        again = EpochChain(links[: rival.link.number])
        assert not isinstance(
            again.take(rival.record, rival.signatures, roll_summary(council, rival.link.number - 1), decided=True),
            Refusal,
        )
