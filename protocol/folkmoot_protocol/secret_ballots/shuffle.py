"""A shuffle of ElGamal ciphertexts, and the proof that it is one.

Terelius and Wikstrom, "Proofs of Restricted Shuffles" (2010), in the form of Haenni, Locher, Koenig and Dubuis,
"Pseudo-Code Algorithms for Verifiable Re-Encryption Mix-Nets" (2017), written additively and for rows of several
ciphertexts that move together. A ciphertext of M under key K is (r*G, M + r*K).
"""

from dataclasses import dataclass

from ..errors import Malformed
from .elliptic_curve_group import (
    GROUP_ORDER,
    RandomBelow,
    add_points,
    compute_challenge,
    derive_generators,
    draw_scalar,
    multiply_base,
    multiply_point,
    read_points,
    read_scalars,
    subtract_points,
    sum_products,
    write_scalars,
)

__all__ = [
    "Ciphertext",
    "CiphertextRow",
    "ShuffleProof",
    "check_shuffle",
    "encode_rows",
    "read_rows",
    "shuffle_rows",
    "split_rows",
]

Ciphertext = tuple[bytes, bytes]
CiphertextRow = tuple[Ciphertext, ...]
"""One encrypted vote. It consists of several ciphertexts if it does not fit into one."""


def encode_rows(rows: list[CiphertextRow]) -> bytes:
    """Return encrypted votes (rows of ciphertexts) as bytes."""
    return b"".join(a + b for row in rows for a, b in row)


def read_rows(data: bytes, width: int) -> list[CiphertextRow]:
    """Return encrypted votes from bytes, as rows of `width` ciphertexts. Raises `Malformed` if they are not valid."""
    if len(read_points(data)) % (2 * width):
        raise Malformed("secret-length", "the list ends in the middle of a ballot")
    return split_rows(data, width)


def split_rows(data: bytes, width: int) -> list[CiphertextRow]:
    """Return encrypted votes, as rows of `width` ciphertexts, from bytes that `read_rows` has accepted before, without
    checking them again.
    """
    pairs = [(data[at : at + 32], data[at + 32 : at + 64]) for at in range(0, len(data), 64)]
    return [tuple(pairs[at : at + width]) for at in range(0, len(pairs), width)]


@dataclass(frozen=True)
class ShuffleProof:
    """A zero-knowledge proof that encrypted votes were only reordered and re-encrypted.

    Its size is `128 * votes + 32 * (4 + width)` bytes, where `width` is the number of ciphertexts in a vote.
    """

    places: bytes
    """A commitment to the place of each input in the output."""
    chain: bytes
    """For each position, a commitment to the product of the votes' weights up to there. Each builds on the one before.
    It is called c^ in the paper by Haenni and others that the module names.
    """
    scalars: bytes
    """The numbers with which the proof is checked: the challenge, s1, s2, s3, s4 for each ciphertext in a vote, and s^
    and s' for each vote. The names are those of the same paper as for `chain`.
    """


def _compute_weights(
    context: bytes, key: bytes, inputs: list[CiphertextRow], outputs: list[CiphertextRow], places: bytes
) -> list[int]:
    seed = compute_challenge(b"folkmoot shuffle 1\n", context, key, encode_rows(inputs), encode_rows(outputs), places)
    return [
        compute_challenge(b"folkmoot shuffle weight 1\n", seed.to_bytes(32, "little"), index.to_bytes(4, "big"))
        for index in range(len(inputs))
    ]


def _get_column(rows: list[CiphertextRow], column: int, side: int) -> list[bytes]:
    return [row[column][side] for row in rows]


def _draw_order(count: int, chance: RandomBelow) -> list[int]:
    """Return a uniformly random permutation of `count` items.

    Each position has the index of the item that is moved there.
    """
    order = list(range(count))
    for last in range(count - 1, 0, -1):
        other = chance(last + 1)
        order[last], order[other] = order[other], order[last]
    return order


def shuffle_rows(
    inputs: list[CiphertextRow], key: bytes, context: bytes, chance: RandomBelow
) -> tuple[list[CiphertextRow], ShuffleProof]:
    """Return the same votes in another order and encrypted again, with the proof of this.

    inputs: the votes.
    key: the public key under which they are encrypted.
    context: what the shuffle is for. The proof is not valid in any other context.
    chance: the source of random numbers.
    """
    count = len(inputs)
    width = len(inputs[0])
    order = _draw_order(count, chance)
    blinding = [[draw_scalar(chance) for _ in range(width)] for _ in inputs]
    outputs: list[CiphertextRow] = [
        tuple(
            (add_points([a, multiply_base(r)]), add_points([b, multiply_point(r, key)]))
            for (a, b), r in zip(inputs[j], blinding[j], strict=True)
        )
        for j in order
    ]
    h0, *hs = derive_generators(count + 1)
    r = [draw_scalar(chance) for _ in inputs]
    c = [b""] * count
    for i, j in enumerate(order):
        c[j] = add_points([multiply_base(r[j]), hs[i]])
    u = _compute_weights(context, key, inputs, outputs, b"".join(c))
    permuted = [u[j] for j in order]

    links = []
    rs = [draw_scalar(chance) for _ in inputs]
    link = h0
    for weight, x in zip(permuted, rs, strict=True):
        link = add_points([multiply_base(x), multiply_point(weight, link)])
        links.append(link)

    w1 = draw_scalar(chance)
    w2 = draw_scalar(chance)
    w3 = draw_scalar(chance)
    w4 = [draw_scalar(chance) for _ in range(width)]
    w5 = [draw_scalar(chance) for _ in inputs]
    w6 = [draw_scalar(chance) for _ in inputs]
    commitments = [multiply_base(w1), multiply_base(w2), add_points([multiply_base(w3), sum_products(w6, hs)])]
    for column in range(width):
        commitments.append(add_points([multiply_base(-w4[column]), sum_products(w6, _get_column(outputs, column, 0))]))
        commitments.append(
            add_points([multiply_point(-w4[column], key), sum_products(w6, _get_column(outputs, column, 1))])
        )
    commitments += [
        add_points([multiply_base(x), multiply_point(y, link)])
        for x, y, link in zip(w5, w6, [h0, *links[:-1]], strict=True)
    ]
    e = _compute_final_challenge(context, key, inputs, outputs, b"".join(c), b"".join(links), commitments)

    tail = 0  # the chain's randomness: each link's is multiplied by all later weights
    product = 1
    for x, weight in zip(reversed(rs), reversed(permuted), strict=True):
        tail = (tail + x * product) % GROUP_ORDER
        product = product * weight % GROUP_ORDER
    s = [e, w1 + e * sum(r), w2 + e * tail, w3 + e * sum(x * y for x, y in zip(r, u, strict=True))]
    s += [w4[k] + e * sum(row[k] * y for row, y in zip(blinding, u, strict=True)) for k in range(width)]
    s += [x + e * y for x, y in zip(w5, rs, strict=True)] + [x + e * y for x, y in zip(w6, permuted, strict=True)]
    return outputs, ShuffleProof(b"".join(c), b"".join(links), write_scalars(s))


def _compute_final_challenge(
    context: bytes,
    key: bytes,
    inputs: list[CiphertextRow],
    outputs: list[CiphertextRow],
    places: bytes,
    chain: bytes,
    commitments: list[bytes],
) -> int:
    return compute_challenge(
        b"folkmoot shuffle proof 1\n",
        context,
        key,
        encode_rows(inputs),
        encode_rows(outputs),
        places,
        chain,
        commitments,
    )


def check_shuffle(
    inputs: list[CiphertextRow], outputs: list[CiphertextRow], key: bytes, context: bytes, proof: ShuffleProof
) -> None:
    """Raise `Malformed` unless the proof shows that the outputs are the inputs, in some order, encrypted again.

    key, context: those that were passed to `shuffle_rows`.
    """
    count = len(inputs)
    width = len(inputs[0])
    c = read_points(proof.places)
    links = read_points(proof.chain)
    scalars = read_scalars(proof.scalars)
    if len(outputs) != count or len(c) != count or len(links) != count or len(scalars) != 4 + width + 2 * count:
        raise Malformed("secret-length", "the shuffle has the wrong length")
    e, s1, s2, s3 = scalars[:4]
    s4 = scalars[4 : 4 + width]
    s5 = scalars[4 + width : 4 + width + count]
    s6 = scalars[4 + width + count :]
    h0, *hs = derive_generators(count + 1)
    u = _compute_weights(context, key, inputs, outputs, proof.places)
    product = 1
    for weight in u:
        product = product * weight % GROUP_ORDER

    commitments = [
        add_points([multiply_base(s1), multiply_point(-e, subtract_points(add_points(c), add_points(hs)))]),
        add_points([multiply_base(s2), multiply_point(-e, subtract_points(links[-1], multiply_point(product, h0)))]),
        add_points([multiply_base(s3), sum_products(s6, hs), multiply_point(-e, sum_products(u, c))]),
    ]
    for column in range(width):
        for side, term in ((0, multiply_base(-s4[column])), (1, multiply_point(-s4[column], key))):
            input_sum = sum_products(u, _get_column(inputs, column, side))
            commitments.append(
                add_points([term, sum_products(s6, _get_column(outputs, column, side)), multiply_point(-e, input_sum)])
            )
    for i, link in enumerate([h0, *links[:-1]]):
        commitments.append(
            add_points([multiply_base(s5[i]), multiply_point(s6[i], link), multiply_point(-e, links[i])])
        )
    if e != _compute_final_challenge(context, key, inputs, outputs, proof.places, proof.chain, commitments):
        raise Malformed("secret-shuffle", "the shuffle's proof does not hold")
