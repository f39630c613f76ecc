"""Tests that compare the check of a teller's shuffle of secret votes with the published one, equation by equation.

Published: Haenni, Locher, Koenig, Dubuis 2017 (as in CHVote), which sends all t and compares them; with lists of
ciphertexts that move together as Haines 2019 (arXiv 1901.08371) proves it. Here is where the prototype differs:

| published                            | prototype                              | effect                              |
|--------------------------------------|----------------------------------------|-------------------------------------|
| the prover sends t, e is recomputed  | she sends e, t is recomputed           | the same, 32(N + 3 + 2w) bytes less |
| u from inputs, outputs, c            | and the context and the key            | stronger                            |
| e from these, c^, the key, t         | and the context                        | stronger: no proof serves elsewhere |
| u and e of 112 to 128 bits           | of 252 bits                            | stronger                            |
| one ciphertext a vote                | w, each with its own s4                | Haines 2019                         |
| h, h_1 ... by hashing into the group | the same, by the points carrying votes | none: no vote enters a commitment   |
| layers: a t for each, one hash       | one t for a sum with hashed weights    | a false one passes once in 2^252    |
"""

from secrets import randbelow

import pytest

from folkmoot_protocol.secret_ballots import shuffle
from folkmoot_protocol.secret_ballots.elliptic_curve_group import (
    add_points,
    derive_generators,
    multiply_base,
    multiply_point,
    subtract_points,
    sum_products,
)
from folkmoot_protocol.secret_ballots.shuffle import CiphertextRow, encode_rows, read_rows
from tests.unit.secret_ballots.system_randomness import secret


@pytest.mark.parametrize(("number", "width"), [(1, 1), (2, 1), (5, 1), (4, 3)])
def test_every_t_of_the_prover_is_that_of_the_published_check(
    number: int, width: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    sent: list[list[bytes]] = []
    final = shuffle._compute_final_challenge

    def listen(*fields: object) -> int:
        sent.append(fields[-1])
        return final(*fields)

    monkeypatch.setattr(shuffle, "_compute_final_challenge", listen)
    pk = multiply_base(secret())
    e: list[CiphertextRow] = [
        tuple((multiply_base(secret()), multiply_base(secret())) for _ in range(width)) for _ in range(number)
    ]
    e_, proof = shuffle.shuffle_rows(e, pk, b"", randbelow)
    assert read_rows(encode_rows(e_), width) == e_

    challenge, s1, s2, s3, *rest = shuffle.read_scalars(proof.scalars)
    s4, s_hat, s_prime = rest[:width], rest[width : width + number], rest[width + number :]
    cs, c_hats = shuffle.read_points(proof.places), shuffle.read_points(proof.chain)
    h, *hs = derive_generators(number + 1)
    us = shuffle._compute_weights(b"", pk, e, e_, proof.places)

    c_bar = subtract_points(add_points(cs), add_points(hs))
    product = 1
    for u in us:
        product *= u
    c_hat = subtract_points(c_hats[-1], multiply_point(product, h))
    c_tilde = sum_products(us, cs)
    expected = [
        add_points([multiply_point(-challenge, c_bar), multiply_base(s1)]),
        add_points([multiply_point(-challenge, c_hat), multiply_base(s2)]),
        add_points([multiply_point(-challenge, c_tilde), multiply_base(s3), sum_products(s_prime, hs)]),
    ]
    for k in range(width):
        a, b = sum_products(us, [row[k][0] for row in e]), sum_products(us, [row[k][1] for row in e])
        expected += [
            add_points(
                [multiply_point(-challenge, a), multiply_base(-s4[k]), sum_products(s_prime, [row[k][0] for row in e_])]
            ),
            add_points(
                [
                    multiply_point(-challenge, b),
                    multiply_point(-s4[k], pk),
                    sum_products(s_prime, [row[k][1] for row in e_]),
                ]
            ),
        ]
    for before, link, x, y in zip([h, *c_hats], c_hats, s_hat, s_prime, strict=False):
        expected.append(add_points([multiply_point(-challenge, link), multiply_base(x), multiply_point(y, before)]))
    assert sent == [expected]
    shuffle.check_shuffle(e, e_, pk, b"", proof)
    assert sent == [expected, expected]
