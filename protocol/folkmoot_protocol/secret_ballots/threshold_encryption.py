"""Encrypt votes so that only a quorum of tellers can open them together.

A vote is sealed once for each quorum, under the sum of its tellers' keys. So no one has to distribute a common key, any
quorum can open the votes, and fewer tellers than a quorum cannot.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import combinations
from typing import Final

from ..errors import Malformed, Misuse
from .elliptic_curve_group import (
    MESSAGE_SIZE,
    NEUTRAL_POINT,
    RandomBelow,
    add_points,
    compute_challenge,
    decode_point,
    draw_scalar,
    encode_point,
    multiply_base,
    multiply_point,
    read_points,
    read_scalars,
    subtract_points,
    sum_products,
    write_scalars,
)
from .shuffle import CiphertextRow, ShuffleProof, check_shuffle, encode_rows, read_rows, shuffle_rows, split_rows

__all__ = [
    "MIN_VOTES",
    "Turn",
    "compute_quorum_keys",
    "create_ballot_key",
    "decode_votes",
    "encode_turn_context",
    "list_quorums",
    "read_turn",
    "remove_layer",
    "seal_points",
    "seal_vote",
    "take_turn",
    "verify_ballot_key",
    "verify_sealed_vote",
    "verify_turn",
]

MIN_VOTES: Final = 3
"""The smallest number of votes that tellers ever open. With two, each voter would learn the other's vote."""

# --- keys -----------------------------------------------------------------------------------------


def create_ballot_key(context: bytes, chance: RandomBelow) -> tuple[int, bytes]:
    """Create a teller's key pair for encrypting the votes of secret ballots. Return `(secret, bytes to publish)`.

    The 96 bytes to publish are the public key, and a proof that the teller knows the secret.

    context: the council and the teller. The proof is not valid for any others.
    chance: the source of random numbers.
    """
    x = draw_scalar(chance)
    w = draw_scalar(chance)
    key = multiply_base(x)
    e = compute_challenge(b"folkmoot ballot key 1\n", context, key, multiply_base(w))
    return x, key + write_scalars([e, w + e * x])


def verify_ballot_key(published: bytes, context: bytes) -> bytes:
    """Return a teller's public key for encrypting secret votes, after verifying that the teller knows its secret.

    Raises `Malformed` if the proof of that is not valid. Without the proof, the last teller could choose a key with
    which she alone can decrypt votes that are encrypted under the sum of all keys.

    published: the key and the proof, from `create_ballot_key`.
    context: the council and the teller, to which the proof is bound.
    """
    if len(published) != 96:
        raise Malformed("secret-length", "the key has the wrong size")
    (key,) = read_points(published[:32])
    e, s = read_scalars(published[32:])
    if e != compute_challenge(
        b"folkmoot ballot key 1\n", context, key, add_points([multiply_base(s), multiply_point(-e, key)])
    ):
        raise Malformed("secret-key", "the key's proof does not hold")
    return key


def list_quorums(keys: Sequence[bytes], q: int) -> list[tuple[bytes, ...]]:
    """Return every group of `q` tellers, in the order of the tellers. Each can open the votes together.

    keys: the tellers' ballot keys.
    """
    return list(combinations(keys, q))


def compute_quorum_keys(keys: Sequence[bytes], q: int) -> list[bytes]:
    """Return the joint key of every group of `q` tellers, which is the sum of their keys.

    Raises `Malformed` if one is the neutral point, since everyone could read a vote encrypted under it.

    keys: the tellers' ballot keys.
    """
    joint_keys = [add_points(quorum) for quorum in list_quorums(keys, q)]
    if NEUTRAL_POINT in joint_keys:
        raise Malformed("secret-keys", "the keys of a quorum cancel each other")
    return joint_keys


# --- votes ----------------------------------------------------------------------------------------


def seal_vote(vote: bytes, sums: list[bytes], context: bytes, chance: RandomBelow) -> bytes:
    """Return a vote encrypted once for each quorum of tellers.

    The result always has 32 + 96 * quorums * blocks bytes, whatever the vote is.

    vote: one or more blocks of 29 bytes.
    sums: the key of each quorum, from `compute_quorum_keys`.
    context: the ballot and the voter, so that the proof is not valid if someone else copies the vote.
    chance: the source of random numbers.
    """
    points = [encode_point(vote[at : at + MESSAGE_SIZE]) for at in range(0, len(vote), MESSAGE_SIZE)]
    return seal_points([points] * len(sums), sums, context, chance)


def seal_points(columns: list[list[bytes]], sums: list[bytes], context: bytes, chance: RandomBelow) -> bytes:
    """Encrypt the curve points that encode a vote once for each quorum of tellers, and return the ciphertexts with a
    proof.

    The proof is only valid if the points are the same for all quorums.

    columns: the points for each quorum.
    sums: the quorums' keys.
    context: the ballot and the voter.
    chance: the source of random numbers.
    """
    width = len(columns[0])
    r = [[draw_scalar(chance) for _ in range(width)] for _ in sums]
    w = [[draw_scalar(chance) for _ in range(width)] for _ in sums]
    rows: list[CiphertextRow] = [
        tuple((multiply_base(x), add_points([m, multiply_point(x, key)])) for m, x in zip(points, xs, strict=True))
        for points, key, xs in zip(columns, sums, r, strict=True)
    ]
    commitments = [multiply_base(x) for xs in w for x in xs]
    for i in range(1, len(sums)):
        commitments += [
            subtract_points(multiply_point(x, sums[0]), multiply_point(y, sums[i]))
            for x, y in zip(w[0], w[i], strict=True)
        ]
    e = compute_challenge(b"folkmoot sealed vote 1\n", context, sums, encode_rows(rows), commitments)
    responses = [y + e * x for xs, ys in zip(r, w, strict=True) for x, y in zip(xs, ys, strict=True)]
    return encode_rows(rows) + write_scalars([e, *responses])


def verify_sealed_vote(sealed: bytes, sums: list[bytes], width: int, context: bytes) -> list[CiphertextRow]:
    """Verify an encrypted vote, and return a row of ciphertexts for each quorum (group of tellers that can open it).

    Raises `Malformed` unless the vote proves that its author knows the content, and that this is the same for all
    quorums.

    sums: the key of each quorum.
    width: the number of ciphertexts in a row.
    context: the ballot and the voter.
    """
    size = len(sums) * width
    if len(sealed) != 32 + 96 * size:
        raise Malformed("secret-length", "the vote has the wrong size")
    rows = read_rows(sealed[: 64 * size], width)
    e, *s = read_scalars(sealed[64 * size :])
    commitments = [
        add_points([multiply_base(s[i * width + j]), multiply_point(-e, rows[i][j][0])])
        for i in range(len(sums))
        for j in range(width)
    ]
    for i in range(1, len(sums)):
        for j in range(width):
            gap = subtract_points(multiply_point(s[j], sums[0]), multiply_point(s[i * width + j], sums[i]))
            commitments.append(subtract_points(gap, multiply_point(e, subtract_points(rows[0][j][1], rows[i][j][1]))))
    if e != compute_challenge(b"folkmoot sealed vote 1\n", context, sums, encode_rows(rows), commitments):
        raise Malformed("secret-vote", "the vote's proof does not hold")
    return rows


# --- opening --------------------------------------------------------------------------------------


def encode_turn_context(ballot: bytes, value: bytes, quorum: int, teller: bytes) -> bytes:
    """Return the bytes that bind a teller's shuffle and decryption proofs to one count, so they cannot be reused.

    ballot: the ballot's id.
    value: the hash by which the tellers agreed on the votes that count.
    quorum: the number of the group of tellers that decrypts the votes.
    teller: the teller who makes the proofs.
    """
    return ballot + value + quorum.to_bytes(8, "big") + teller


@dataclass(frozen=True)
class Turn:
    """One teller's step in decrypting a secret ballot: it shuffles the votes and removes its layer of encryption.

    rows: the shuffled votes, still with that layer.
    proof: the proof of the shuffle.
    proof_of_layers: the proof that `layers` were computed with the teller's key.
    """

    rows: bytes
    proof: ShuffleProof
    layers: bytes
    """For each ciphertext (a, b), the teller's layer of encryption: her secret * a."""
    proof_of_layers: bytes

    def parts(self) -> tuple[bytes, bytes]:
        """Serialize this teller's decryption step as the two byte strings that a `teller.unseal` operation carries.

        The first has the shuffled votes, and the values to subtract from them to remove the teller's encryption. The
        second has the proofs that both are correct.
        """
        proof = self.proof
        return self.rows + self.layers, proof.places + proof.chain + proof.scalars + self.proof_of_layers


def read_turn(rows: bytes, proof: bytes, number: int, width: int) -> Turn:
    """Parse a teller's shuffle and partial decryption of the votes (a turn) from the two byte strings that `Turn.parts`
    returned.

    Raises `Malformed` if they have the wrong length.

    rows: the part with the votes and the removed layers.
    proof: the part with the proofs.
    number: how many votes are opened.
    width: how many ciphertexts each has.
    """
    rows_size = 64 * number * width
    places_size = 32 * number
    scalars_size = 32 * (4 + width + 2 * number)
    if len(rows) != rows_size * 3 // 2 or len(proof) != 2 * places_size + scalars_size + 64:
        raise Malformed("secret-length", "the turn has the wrong length")
    shuffle_proof = ShuffleProof(
        proof[:places_size], proof[places_size : 2 * places_size], proof[2 * places_size : -64]
    )
    return Turn(rows[:rows_size], shuffle_proof, rows[rows_size:], proof[-64:])


def _compute_layer_weights(key: bytes, context: bytes, points: list[bytes], layers: list[bytes]) -> list[int]:
    seed = compute_challenge(b"folkmoot layers 1\n", context, key, points, layers).to_bytes(32, "little")
    return [
        compute_challenge(b"folkmoot layer weight 1\n", seed, index.to_bytes(4, "big")) for index in range(len(points))
    ]


def _combine_layers(key: bytes, context: bytes, points: list[bytes], layers: list[bytes]) -> tuple[bytes, bytes]:
    """Return weighted sums of `points` and of `layers`, so that one proof covers a teller's decryption of all votes.

    The weights are derived from the arguments, so no one can choose them.

    key: the teller's public key.
    context: the bytes to which the teller's proofs are bound, from `encode_turn_context`.
    points: the first half of each ciphertext.
    layers: the teller's layer of encryption for each ciphertext, which is her secret times its point.
    """
    weights = _compute_layer_weights(key, context, points, layers)
    return sum_products(weights, points), sum_products(weights, layers)


def take_turn(rows: list[CiphertextRow], tellers: Sequence[bytes], x: int, context: bytes, chance: RandomBelow) -> Turn:
    """Compute one teller's turn in opening the votes: shuffle them and remove her layer of encryption.

    The caller must have verified every earlier turn. All random numbers are new, even if the same votes are opened
    again, since two equal shuffles would link them.

    rows: the encrypted votes after the earlier turns.
    tellers: the keys whose layers remain, starting with her own.
    x: the secret of her key.
    context: from `encode_turn_context`.
    """
    if len(rows) < MIN_VOTES:
        raise Misuse("fewer than three votes are never opened")
    outputs, proof = shuffle_rows(rows, add_points(tellers), context, chance)
    points = [a for row in outputs for a, _ in row]
    layers = [multiply_point(x, a) for a in points]
    point, layer = _combine_layers(tellers[0], context, points, layers)
    w = draw_scalar(chance)
    e = compute_challenge(
        b"folkmoot layers proof 1\n", context, tellers[0], point, layer, multiply_base(w), multiply_point(w, point)
    )
    return Turn(encode_rows(outputs), proof, b"".join(layers), write_scalars([e, w + e * x]))


def verify_turn(rows: list[CiphertextRow], tellers: Sequence[bytes], turn: Turn, context: bytes) -> list[CiphertextRow]:
    """Verify a teller's turn in opening the votes, and return the votes after it, without her layer of encryption.

    Raises `Malformed` if she did anything but shuffle the votes and remove her layer.

    rows: the votes before it.
    tellers: the keys whose layers remained then, starting with hers.
    context: the bytes to which its proofs are bound.
    """
    width = len(rows[0])
    outputs = read_rows(turn.rows, width)
    check_shuffle(rows, outputs, add_points(tellers), context, turn.proof)
    layers = read_points(turn.layers)
    scalars = read_scalars(turn.proof_of_layers)
    points = [a for row in outputs for a, _ in row]
    if len(layers) != len(points) or len(scalars) != 2:
        raise Malformed("secret-length", "there are not as many layers as ballots")
    e, s = scalars
    point, layer = _combine_layers(tellers[0], context, points, layers)
    commitments = [
        add_points([multiply_base(s), multiply_point(-e, tellers[0])]),
        add_points([multiply_point(s, point), multiply_point(-e, layer)]),
    ]
    if e != compute_challenge(b"folkmoot layers proof 1\n", context, tellers[0], point, layer, *commitments):
        raise Malformed("secret-layers", "the layers' proof does not hold")
    return remove_layer(turn, width)


def remove_layer(turn: Turn, width: int) -> list[CiphertextRow]:
    """Return the votes that a teller shuffled, with that teller's layer of encryption removed.

    turn: the teller's shuffle and layers. They are not checked, so `verify_turn` must have accepted them before.
    width: the number of ciphertexts in a vote.
    """
    layers = (turn.layers[at : at + 32] for at in range(0, len(turn.layers), 32))
    return [tuple((a, subtract_points(b, next(layers))) for a, b in row) for row in split_rows(turn.rows, width)]


def decode_votes(rows: list[CiphertextRow]) -> list[bytes | None]:
    """Return the votes as bytes once no layer of encryption is left, sorted. A vote that cannot be decoded is None.

    rows: the votes, as the last teller returned them.
    """
    messages = {b: decode_point(b) for b in {b for row in rows for _, b in row}}  # equal votes have the same points
    votes = []
    for row in rows:
        parts = [messages[b] for _, b in row]
        votes.append(None if None in parts else b"".join(part for part in parts if part is not None))
    return sorted(votes, key=lambda vote: (vote is None, vote or b""))
