"""Tests of the proof with which a teller shows that she only shuffled the encrypted votes: every equation of it is
needed.

Provers who keep all but one are refused, and one who keeps all is not.

Take two ballots e0, e1. Someone who may use any matrix M in place of a permutation shows e' with M^T e' = e, such as e0
/ 2 and 2 * e1: two votes destroyed, or changed into others by someone who knows them.
"""

from dataclasses import replace

import pytest

from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.secret_ballots import shuffle
from folkmoot_protocol.secret_ballots.elliptic_curve_group import (
    GROUP_ORDER,
    NEUTRAL_POINT,
    add_points,
    derive_generators,
    encode_point,
    multiply_base,
    multiply_point,
    read_scalars,
    subtract_points,
    sum_products,
    write_scalars,
)
from folkmoot_protocol.secret_ballots.shuffle import (
    Ciphertext,
    CiphertextRow,
    ShuffleProof,
    _compute_weights,
    check_shuffle,
)
from tests.unit.secret_ballots.system_randomness import secret

HALF = pow(2, -1, GROUP_ORDER)
Matrix = tuple[tuple[int, int], tuple[int, int]]
SAME: Matrix = ((1, 0), (0, 1))
SWAP: Matrix = ((0, 1), (1, 0))
SCALED: Matrix = ((2, 0), (0, HALF))  # keeps the product of the weights, not the sum of each row
SHEARED: Matrix = ((2, -1), (0, 1))  # keeps the sum of each row, not the product


def scale_cipher(scalar: int, cipher: Ciphertext) -> Ciphertext:
    return multiply_point(scalar, cipher[0]), multiply_point(scalar, cipher[1])


def prove(
    inputs: list[CiphertextRow],
    key: bytes,
    committed: Matrix,
    used: Matrix,
    chained: Matrix,
    added: bytes = NEUTRAL_POINT,
) -> tuple[list[CiphertextRow], ShuffleProof]:
    """Return shuffled votes with a proof that uses three matrices. An honest prover uses one permutation for all.

    committed: the matrix in the commitments.
    used: the matrix in the votes and the responses.
    chained: the matrix in the chain.
    added: a further change to the first vote, such as the difference of two votes.
    """
    ((a, b), (c, d)) = used
    inverse = pow(a * d - b * c, -1, GROUP_ORDER)
    e0, e1 = inputs[0][0], inputs[1][0]
    mixed = []
    for x, y in ((d, -c), (-b, a)):  # the inverse of M^T
        left, right = scale_cipher(x * inverse, e0), scale_cipher(y * inverse, e1)
        mixed.append((add_points([left[0], right[0]]), add_points([left[1], right[1]])))
    fresh = [secret(), secret()]
    outputs: list[CiphertextRow] = [
        ((add_points([p, multiply_base(x)]), add_points([q, multiply_point(x, key)])),)
        for (p, q), x in zip(mixed, fresh, strict=True)
    ]
    outputs[0] = ((outputs[0][0][0], add_points([outputs[0][0][1], added])),)

    first, *hs = derive_generators(3)
    r = [secret(), secret()]
    cs = [
        add_points([multiply_base(r[j]), *(multiply_point(committed[i][j], hs[i]) for i in range(2))]) for j in range(2)
    ]
    u = _compute_weights(b"", key, inputs, outputs, b"".join(cs))
    moved = [sum(m * x for m, x in zip(row, u, strict=True)) % GROUP_ORDER for row in used]
    along = [sum(m * x for m, x in zip(row, u, strict=True)) % GROUP_ORDER for row in chained]
    rs = [secret(), secret()]
    one = add_points([multiply_base(rs[0]), multiply_point(along[0], first)])
    links = [one, add_points([multiply_base(rs[1]), multiply_point(along[1], one)])]

    w1, w2, w3, w4 = (secret() for _ in range(4))
    w5, w6 = [secret(), secret()], [secret(), secret()]
    commitments = [multiply_base(w1), multiply_base(w2), add_points([multiply_base(w3), sum_products(w6, hs)])]
    commitments.append(add_points([multiply_base(-w4), sum_products(w6, [row[0][0] for row in outputs])]))
    commitments.append(add_points([multiply_point(-w4, key), sum_products(w6, [row[0][1] for row in outputs])]))
    commitments += [
        add_points([multiply_base(w5[0]), multiply_point(w6[0], first)]),
        add_points([multiply_base(w5[1]), multiply_point(w6[1], one)]),
    ]
    e = shuffle._compute_final_challenge(b"", key, inputs, outputs, b"".join(cs), b"".join(links), commitments)
    s = [e, w1 + e * sum(r), w2 + e * (rs[0] * along[1] + rs[1]), w3 + e * (r[0] * u[0] + r[1] * u[1])]
    s.append(w4 + e * (moved[0] * fresh[0] + moved[1] * fresh[1]))
    s += [x + e * y for x, y in zip(w5, rs, strict=True)] + [x + e * y for x, y in zip(w6, moved, strict=True)]
    return outputs, ShuffleProof(b"".join(cs), b"".join(links), write_scalars(s))


def inputs_of(key: bytes) -> list[CiphertextRow]:
    out: list[CiphertextRow] = []
    for vote in (b"yes", b"no"):
        r = secret()
        out.append(((multiply_base(r), add_points([encode_point(vote.ljust(29)), multiply_point(r, key)])),))
    return out


GAP = subtract_points(encode_point(b"yes".ljust(29)), encode_point(b"no".ljust(29)))
EQUATIONS = ["s1", "s2", "s3", "s4 a", "s4 b", "chain", "chain"]


@pytest.mark.parametrize(
    ("committed", "used", "chained", "added", "broken"),
    [
        (SAME, SAME, SAME, NEUTRAL_POINT, set()),
        (SWAP, SWAP, SWAP, NEUTRAL_POINT, set()),
        (SCALED, SCALED, SCALED, NEUTRAL_POINT, {"s1"}),  # a row that does not add up to 1
        (SHEARED, SHEARED, SHEARED, NEUTRAL_POINT, {"s2"}),  # the product of the weights differs
        (SAME, SCALED, SCALED, NEUTRAL_POINT, {"s3"}),  # not what was committed to
        (SWAP, SWAP, SWAP, GAP, {"s4 b"}),  # one vote becomes another
        (SHEARED, SHEARED, SAME, NEUTRAL_POINT, {"chain"}),  # the chain uses other weights
    ],
    ids=["honest", "honest swap", "s1", "s2", "s3", "s4", "chain"],
)
def test_a_proof_that_breaks_one_equation_is_refused(
    committed: Matrix, used: Matrix, chained: Matrix, added: bytes, broken: set[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    heard: list[list[bytes]] = []
    final = shuffle._compute_final_challenge

    def listen(*fields: object) -> int:
        heard.append(fields[-1])
        return final(*fields)

    monkeypatch.setattr(shuffle, "_compute_final_challenge", listen)
    key = multiply_base(secret())
    inputs = inputs_of(key)
    outputs, proof = prove(inputs, key, committed, used, chained, added)
    if broken:
        with pytest.raises(Malformed, match="proof does not hold"):
            check_shuffle(inputs, outputs, key, b"", proof)
    else:
        check_shuffle(inputs, outputs, key, b"", proof)
    assert {name for name, a, b in zip(EQUATIONS, *heard, strict=True) if a != b} == broken


def test_a_shuffle_that_drops_or_adds_a_vote_is_refused() -> None:
    key = multiply_base(secret())
    inputs = inputs_of(key)
    outputs, proof = prove(inputs, key, SWAP, SWAP, SWAP)
    for changed in (outputs[:1], [*outputs, outputs[0]]):
        with pytest.raises(Malformed, match="wrong length"):
            check_shuffle(inputs, changed, key, b"", proof)


def test_a_proof_with_a_part_of_the_wrong_length_is_refused() -> None:
    key = multiply_base(secret())
    inputs = inputs_of(key)
    outputs, proof = prove(inputs, key, SWAP, SWAP, SWAP)
    for name, part in vars(proof).items():
        for changed in (part[:-32], part + part[-32:]):
            with pytest.raises(Malformed, match="wrong length"):
                check_shuffle(inputs, outputs, key, b"", replace(proof, **{name: changed}))


def test_a_scalar_has_one_encoding() -> None:
    assert read_scalars(bytes(32) + (GROUP_ORDER - 1).to_bytes(32, "little")) == [0, GROUP_ORDER - 1]
    for zero in (bytes(31), GROUP_ORDER.to_bytes(32, "little")):
        with pytest.raises(Malformed):
            read_scalars(zero)
