"""Tests of the random numbers in an encrypted vote and in its decryption: each is used only once.

If one is used twice or left out, the votes can be read, although every proof is valid.
"""

from collections import Counter
from itertools import permutations, product
from random import Random

import pytest

from folkmoot_protocol.secret_ballots.elliptic_curve_group import (
    GROUP_ORDER,
    add_points,
    derive_generators,
    encode_point,
    multiply_base,
    multiply_point,
    read_points,
    read_scalars,
    subtract_points,
    sum_products,
)
from folkmoot_protocol.secret_ballots.shuffle import CiphertextRow, _compute_weights, _draw_order, read_rows
from folkmoot_protocol.secret_ballots.threshold_encryption import (
    compute_quorum_keys,
    create_ballot_key,
    decode_votes,
    seal_vote,
    take_turn,
    verify_sealed_vote,
    verify_turn,
)

VOTES = [bytes([number]) + bytes(28) for number in range(5)]


class RecordingRandom:
    """Repeatable randomness for encrypting votes, which records the numbers that it returned."""

    def __init__(self, seed: str) -> None:
        self._random = Random(seed)
        self.scalars: list[int] = []

    def __call__(self, below: int) -> int:
        value = self._random.randrange(below)
        if below == GROUP_ORDER - 1:
            self.scalars.append(value + 1)
        return value


def encrypt_votes(key: bytes, seed: str) -> list[CiphertextRow]:
    """Return five different votes, encrypted for one teller."""
    chance = RecordingRandom(seed)
    return [verify_sealed_vote(seal_vote(vote, [key], b"", chance), [key], 1, b"")[0] for vote in VOTES]


def test_every_shuffle_order_is_equally_likely() -> None:
    """Each of the three draws is one of 12 equally likely numbers, which divide evenly among 2, 3 or 4 outcomes."""
    orders: Counter[tuple[int, ...]] = Counter()
    for draws in product(range(12), repeat=3):
        numbers = iter(draws)
        orders[tuple(_draw_order(4, lambda below, numbers=numbers: next(numbers) % below))] += 1
    assert orders == dict.fromkeys(permutations(range(4)), 12**3 // 24)


@pytest.mark.parametrize("seed", ["one", "two", "three"])
def test_last_turn_publishes_the_votes_in_shuffled_order(seed: str) -> None:
    """The last teller publishes the decrypted votes, and everyone can read their order in the log."""
    x, published = create_ballot_key(b"", RecordingRandom(seed))
    key, rows = published[:32], encrypt_votes(published[:32], seed)
    turn = take_turn(rows, [key], x, b"", RecordingRandom(seed))
    opened = [b for ((_, b),) in verify_turn(rows, [key], turn, b"")]
    in_order = [encode_point(vote) for vote in VOTES]
    assert sorted(opened) == sorted(in_order)
    assert opened != in_order
    assert decode_votes(verify_turn(rows, [key], turn, b"")) == VOTES


@pytest.mark.parametrize("options", [1, 40])
def test_vote_proof_uses_fresh_nonces(options: int) -> None:
    """A vote is encrypted with a random number r. If its proof used r again, anyone could compute r from the log, and
    with it the vote.
    """
    chance, width = RecordingRandom("a vote"), -(-options // 29)
    sums = compute_quorum_keys([multiply_base(number) for number in (5, 6, 7)], 2)
    part = seal_vote(bytes(29 * width), sums, b"", chance)
    assert numbers_of_its_own(part, 3 * width)
    assert len(set(chance.scalars)) == 6 * width


def numbers_of_its_own(part: bytes, pairs: int) -> bool:
    """Return whether all random numbers of an encrypted vote differ: r of each copy and point, and those of its proof.

    part: the encoded vote. pairs: how many points it has.
    """
    a = [part[at : at + 32] for at in range(0, 64 * pairs, 64)]
    e, *answers = read_scalars(part[64 * pairs :])
    commitments = [
        add_points([multiply_base(s), multiply_point(-e, point)]) for s, point in zip(answers, a, strict=True)
    ]
    return len({*a, *commitments}) == 2 * pairs


def test_two_turns_with_one_key_do_not_reveal_it() -> None:
    """A teller decrypts votes twice with one key. If the proofs of both used the same random number, (s - s') / (e -
    e') would be the key.
    """
    x, published = create_ballot_key(b"", RecordingRandom("a key"))
    rows = encrypt_votes(published[:32], "votes")
    (e, s), (other_e, other_s) = (
        read_scalars(take_turn(rows, [published[:32]], x, b"", RecordingRandom(seed)).proof_of_layers)
        for seed in ("one", "two")
    )
    assert (s - other_s) * pow(e - other_e, -1, GROUP_ORDER) % GROUP_ORDER != x


def test_each_response_of_a_turn_uses_its_own_nonce() -> None:
    """A teller proves that she only shuffled the votes. If two answers s' of the proof were hidden by the same random
    number, they would show which vote was moved where.
    """
    x, published = create_ballot_key(b"", RecordingRandom("a key"))
    key, rows, chance = published[:32], encrypt_votes(published[:32], "votes"), RecordingRandom("a turn")
    turn = take_turn(rows, [key], x, b"", chance)
    drawn = dict.fromkeys(chance.scalars)
    assert len(drawn) == len(chance.scalars)
    of_points = {multiply_base(number): number for number in drawn}
    number = len(rows)
    c, links = read_points(turn.proof.places), read_points(turn.proof.chain)
    e, s1, s2, s3, s4, *rest = read_scalars(turn.proof.scalars)
    chain, moved = rest[:number], rest[number:]
    outputs = read_rows(turn.rows, 1)
    u = _compute_weights(b"", key, rows, outputs, turn.proof.places)
    first, *hs = derive_generators(number + 1)
    product_of_all = 1
    for weight in u:
        product_of_all = product_of_all * weight % GROUP_ORDER

    used = []
    for s in moved:  # exactly one input fits each, and only the nonce shows which
        (nonce,) = [s - e * weight for weight in u if (s - e * weight) % GROUP_ORDER in drawn]
        used.append(nonce % GROUP_ORDER)
    commitments = [
        add_points([multiply_base(s1), multiply_point(-e, subtract_points(add_points(c), add_points(hs)))]),
        add_points(
            [multiply_base(s2), multiply_point(-e, subtract_points(links[-1], multiply_point(product_of_all, first)))]
        ),
        add_points(
            [
                multiply_base(s3),
                multiply_point(-e, sum_products(u, c)),
                sum_products(moved, hs),
                multiply_point(-1, sum_products(used, hs)),
            ]
        ),
    ]
    before = sum_products(u, [a for ((a, _),) in rows])
    after = [a for ((a, _),) in outputs]
    # s4 is subtracted in its equation, so its nonce is negated too.
    commitments.append(
        multiply_point(
            -1,
            add_points(
                [
                    multiply_base(-s4),
                    sum_products(moved, after),
                    multiply_point(-e, before),
                    multiply_point(-1, sum_products(used, after)),
                ]
            ),
        )
    )
    for s, weighed, weight, link, last in zip(chain, moved, used, links, [first, *links[:-1]], strict=True):
        commitments.append(
            add_points(
                [
                    multiply_base(s),
                    multiply_point(weighed, last),
                    multiply_point(-e, link),
                    multiply_point(-weight, last),
                ]
            )
        )
    e, s = read_scalars(turn.proof_of_layers)
    used += [of_points[point] for point in commitments] + [(s - e * x) % GROUP_ORDER]
    assert len(used) == len(set(used)) == 2 * number + 5
    assert set(used) <= drawn.keys()
