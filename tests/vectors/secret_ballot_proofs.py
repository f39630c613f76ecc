"""Build the vectors of the cryptography of secret ballots. Checking them needs no random numbers.

Many of the invalid examples fail only one check, so that a program that lacks this check accepts them.
"""

from functools import partial
from hashlib import sha256
from itertools import combinations, count
from random import Random
from typing import Any
from unittest.mock import patch

from nacl.bindings import crypto_core_ed25519_add

from folkmoot_protocol.secret_ballots import elliptic_curve_group, shuffle, threshold_encryption
from folkmoot_protocol.secret_ballots.elliptic_curve_group import (
    GROUP_ORDER,
    NEUTRAL_POINT,
    RandomBelow,
    add_points,
    compute_challenge,
    encode_point,
    multiply_base,
    multiply_point,
    subtract_points,
    sum_products,
    write_scalars,
)
from folkmoot_protocol.secret_ballots.shuffle import CiphertextRow, encode_rows
from folkmoot_protocol.secret_ballots.threshold_encryption import (
    compute_quorum_keys,
    decode_votes,
    encode_turn_context,
    list_quorums,
    verify_sealed_vote,
    verify_turn,
)
from tests.vectors.secret_ballot_rules import prove_ballot_key

chance = Random("secret").randrange  # Seeded, so that the file is reproducible.
secret = partial(elliptic_curve_group.draw_scalar, chance)
new_key = partial(threshold_encryption.create_ballot_key, chance=chance)
seal = partial(threshold_encryption.seal_vote, chance=chance)
seal_points = partial(threshold_encryption.seal_points, chance=chance)
take_turn = partial(threshold_encryption.take_turn, chance=chance)

HALF = (2**255 - 20).to_bytes(32, "little")
"""The encoded curve point (0, -1), of order 2. Added to a point of the group, it gives one outside the group."""


def fake_id(text: str) -> bytes:
    """Return 32 bytes that stand for an id or a key."""
    return sha256(text.encode()).digest()


COUNCIL, BALLOT, VALUE = fake_id("council"), fake_id("ballot"), fake_id("value")
TELLERS = sorted(fake_id(teller) for teller in ("ana", "ben", "cleo"))


def voter_context(number: int) -> bytes:
    """Return the context for which a vote by this voter is valid: the ballot and the voter's id."""
    return BALLOT + fake_id(f"voter {number}")


def replace_element(data: bytes, at: int, other: bytes) -> str:
    """Return the data as hex, with the 32 bytes at `at` replaced by another valid point or scalar."""
    return (data[:at] + other + data[at + 32 :]).hex()


def add_group_order(data: bytes, at: int) -> bytes:
    """Return the data with the order of the group added to the scalar at `at`, which keeps all equations true."""
    scalar = int.from_bytes(data[at : at + 32], "little") + GROUP_ORDER
    return data[:at] + scalar.to_bytes(32, "little") + data[at + 32 :]


def vote_outside_group(vote: bytes, keys: list[bytes], context: bytes, odd: int) -> str:
    """Return an encrypted vote as hex, with one point outside the group, for which all equations of the proof hold.

    odd: whether its challenge `e` is odd (1) or even (0). Programs that compute -e in different ways accept different
    ones.
    """
    while True:
        r, w = [secret() for _ in keys], [secret() for _ in keys]
        rows: list[CiphertextRow] = [
            ((multiply_base(x), add_points([encode_point(vote), multiply_point(x, key)])),)
            for x, key in zip(r, keys, strict=True)
        ]
        rows[0] = ((crypto_core_ed25519_add(rows[0][0][0], HALF), rows[0][0][1]),)
        commitments = [multiply_base(x) for x in w]
        commitments += [
            subtract_points(multiply_point(w[0], keys[0]), multiply_point(y, key))
            for y, key in zip(w[1:], keys[1:], strict=True)
        ]
        e = compute_challenge(b"folkmoot sealed vote 1\n", context, keys, encode_rows(rows), commitments)
        if e % 2 == odd:
            return (encode_rows(rows) + write_scalars([e, *(y + e * x for x, y in zip(r, w, strict=True))])).hex()


def turn_outside_group(rows: list[CiphertextRow], left: list[bytes], x: int, context: bytes) -> list[str]:
    """Return a teller's decryption turn in which two points are outside the group but their sum is inside.

    A program that accepts it would lose two votes.

    rows: the encrypted votes.
    left: the keys of the tellers that still have to decrypt them, this one first.
    x: this teller's secret key.
    context: the context for which the teller's proof is valid.
    """
    while True:
        turn = take_turn(rows, left, x, context)
        points = [turn.rows[at : at + 32] for at in range(0, len(turn.rows), 64)]
        good = [turn.layers[at : at + 32] for at in range(0, len(turn.layers), 32)]
        for pair in combinations(range(len(good)), 2):
            layers = [crypto_core_ed25519_add(d, HALF) if at in pair else d for at, d in enumerate(good)]
            weights = threshold_encryption._compute_layer_weights(left[0], context, points, layers)
            if sum(weights[at] for at in pair) % 2 == 0:
                one, layer, w = sum_products(weights, points), sum_products(weights, good), secret()
                fields = [left[0], one, layer, multiply_base(w), multiply_point(w, one)]
                e = compute_challenge(b"folkmoot layers proof 1\n", context, *fields)
                first, second = threshold_encryption.Turn(
                    turn.rows, turn.proof, b"".join(layers), write_scalars([e, w + e * x])
                ).parts()
                return [first.hex(), second.hex()]


def key_outside_group(x: int, context: bytes, odd: int) -> bytes:
    """Return the published form of a key outside the group, for which the equation of its proof holds.

    x: the secret of its part inside the group. odd: as in `vote_outside_group`.
    """
    key = crypto_core_ed25519_add(multiply_base(x), HALF)
    for w in count(1):
        e = compute_challenge(b"folkmoot ballot key 1\n", context, key, multiply_base(w))
        if e % 2 == odd:
            break
    return key + write_scalars([e, w + e * x])


def constant_random(scalar: int) -> RandomBelow:
    """Return a source of random numbers from which every scalar that is drawn is this one."""
    return lambda limit: (scalar - 1) % GROUP_ORDER if limit == GROUP_ORDER - 1 else 0


def neutral_turn(keys: list[bytes], x: int) -> dict[str, Any]:
    """Return three votes, and a first turn of the first quorum whose proofs hold, although every a' is neutral.

    keys: those of the three tellers. x: the secret of the first one.
    """
    sums, context = compute_quorum_keys(keys, 2), encode_turn_context(BALLOT, VALUE, 0, TELLERS[0])
    votes = [seal(bytes([answer]) * 29, sums, voter_context(answer), chance=constant_random(5)) for answer in range(3)]
    rows = [verify_sealed_vote(vote, sums, 1, voter_context(number))[0] for number, vote in enumerate(votes)]
    turn = take_turn(rows, keys[:2], x, context, chance=constant_random(-5))
    return {
        "quorum": 0,
        "votes": [{"context": voter_context(number).hex(), "sealed": vote.hex()} for number, vote in enumerate(votes)],
        "turns": [{"context": context.hex(), "parts": [part.hex() for part in turn.parts()]}],
    }


def link_outside_group(rows: list[CiphertextRow], left: list[bytes], x: int, context: bytes, odd: int) -> list[str]:
    """Return a turn in which the last point c^ is outside the group, although all equations of its proofs hold.

    rows, left, x, context: as in `turn_outside_group`. odd: as in `vote_outside_group`.
    """
    honest = shuffle._compute_final_challenge

    def move(chain: bytes) -> bytes:
        return chain[:-32] + crypto_core_ed25519_add(chain[-32:], HALF)

    def challenge(*fields: Any) -> int:
        *others, chain, commitments = fields
        moved: list[Any] = [*others, move(chain), commitments]
        return honest(*moved)

    end = 64 * len(rows)  # The points of the second part end here; the challenge follows.
    with patch.object(shuffle, "_compute_final_challenge", challenge):
        while True:
            first, second = take_turn(rows, left, x, context).parts()
            if second[end] % 2 == odd:
                return [first.hex(), (move(second[:end]) + second[end:]).hex()]


def secret_ballot_vector() -> dict[str, Any]:
    """Return the vector of one secret ballot from its keys to the decrypted votes, with invalid data for each step."""
    key_pairs = [new_key(COUNCIL + teller) for teller in TELLERS]
    keys = [published[:32] for _, published in key_pairs]
    sums = compute_quorum_keys(keys, 2)
    plaintexts = [bytes([answer]).ljust(29, b"\0") for answer in (0, 1, 0, 2)]
    cast = [seal(word, sums, voter_context(number)) for number, word in enumerate(plaintexts)]
    cast.append(seal_points([[NEUTRAL_POINT]] * 3, sums, voter_context(4)))  # valid, but empty
    rows: list[CiphertextRow] = [
        verify_sealed_vote(each, sums, 1, voter_context(number))[1] for number, each in enumerate(cast)
    ]

    x = secret()
    refused_keys = {
        "another teller's": [COUNCIL + TELLERS[1], key_pairs[0][1]],
        "made to cancel another's": [
            COUNCIL + TELLERS[1],
            subtract_points(multiply_base(x), keys[0]) + new_key(COUNCIL + TELLERS[1])[1][32:],
        ],
        "a scalar that is not reduced": [COUNCIL + TELLERS[0], add_group_order(key_pairs[0][1], 64)],
        "the neutral point": [COUNCIL + TELLERS[0], prove_ballot_key(0, x, COUNCIL + TELLERS[0])],
        "a byte too many": [COUNCIL + TELLERS[0], key_pairs[0][1] + b"\0"],
        "a scalar too many": [COUNCIL + TELLERS[0], key_pairs[0][1] + bytes(32)],
        "a challenge that is not reduced": [COUNCIL + TELLERS[0], add_group_order(key_pairs[0][1], 32)],
        "a point outside the group, e even": [COUNCIL + TELLERS[0], key_outside_group(x, COUNCIL + TELLERS[0], 0)],
        "a point outside the group, e odd": [COUNCIL + TELLERS[0], key_outside_group(x, COUNCIL + TELLERS[0], 1)],
    }
    yes, no = [encode_point(plaintexts[0])], [encode_point(plaintexts[1])]
    refused = {
        "copied by the fourth voter": cast[0].hex(),
        "another thing to the second quorum": seal_points([yes, no, yes], sums, voter_context(3)).hex(),
        "another thing to the third quorum": seal_points([yes, yes, no], sums, voter_context(3)).hex(),
        "a scalar that is not reduced": add_group_order(cast[3], len(cast[3]) - 32).hex(),
        "a byte too many": (cast[3] + b"\0").hex(),
        "a point outside the group, e even": vote_outside_group(plaintexts[0], sums, voter_context(3), 0),
        "a point outside the group, e odd": vote_outside_group(plaintexts[0], sums, voter_context(3), 1),
        "a scalar too many": (cast[3] + bytes(32)).hex(),
        "a neutral a": seal(plaintexts[0], sums, voter_context(3), chance=constant_random(0)).hex(),
        "a challenge that is not reduced": add_group_order(cast[3], 64 * 3).hex(),
    }
    turns, left = [], list(list_quorums(keys, 2)[1])  # the second quorum, without the second teller
    for index in (0, 2):
        context, x = encode_turn_context(BALLOT, VALUE, 1, TELLERS[index]), key_pairs[index][0]
        turn = take_turn(rows, left, x, context)
        first, second = turn.parts()
        end, gap = len(turn.rows), multiply_base(secret())
        moved = add_points([turn.layers[:32], gap]) + subtract_points(turn.layers[32:64], gap)
        elsewhere = take_turn(rows, left, x, encode_turn_context(BALLOT, VALUE, 0, TELLERS[index])).parts()
        exchanged = take_turn([rows[1], *rows[1:]], left, x, context).parts()
        answers = 64 * len(rows)  # where the scalars of the shuffle's proof begin
        bad = {
            "another ballot": [replace_element(first, 0, multiply_base(secret())), second.hex()],
            "another layer": [replace_element(first, end, multiply_base(secret())), second.hex()],
            "two layers with the same sum": [(first[:end] + moved + first[end + 64 :]).hex(), second.hex()],
            "two layers outside the group": turn_outside_group(rows, left, x, context),
            "a c^ outside the group, e even": link_outside_group(rows, left, x, context, 0),
            "a c^ outside the group, e odd": link_outside_group(rows, left, x, context, 1),
            "another answer": [first.hex(), replace_element(second, answers + 32, write_scalars([secret()]))],
            "one vote exchanged for another, with a valid proof of the layers": [part.hex() for part in exchanged],
            "a scalar that is not reduced": [first.hex(), add_group_order(second, answers + 32).hex()],
            "a scalar too many": [first.hex(), (second[:-64] + bytes(32) + second[-64:]).hex()],
            "another answer about the layers": [
                first.hex(),
                replace_element(second, len(second) - 32, write_scalars([1])),
            ],
            "an answer about the layers that is not reduced": [
                first.hex(),
                add_group_order(second, len(second) - 32).hex(),
            ],
            "a byte too many": [first.hex(), (second + b"\0").hex()],
            "of another quorum's opening": [part.hex() for part in elsewhere],
        }
        turns.append({"context": context.hex(), "parts": [first.hex(), second.hex()], "refused": bad})
        rows, left = verify_turn(rows, left, turn, context), left[1:]
    bare: list[CiphertextRow] = [
        verify_sealed_vote(seal(word, keys[:1], BALLOT), keys[:1], 1, BALLOT)[0] for word in plaintexts[:3]
    ]
    bare[0] = ((multiply_base(secret()), NEUTRAL_POINT),)
    last = take_turn(bare, [keys[0]], key_pairs[0][0], BALLOT)
    neutral = {
        "what": "a turn on votes of which one has a neutral b, as a teller and a voter together can bring about",
        "rows": encode_rows(bare).hex(),
        "context": BALLOT.hex(),
        "parts": [part.hex() for part in last.parts()],
        "opened": [vote and vote.hex() for vote in decode_votes(verify_turn(bare, [keys[0]], last, BALLOT))],
    }
    return {
        "what": "A ballot of five voters and three tellers, of whom two are enough and the second is silent (chapter 17); much of what must be refused holds but for one check.",
        "keys": [
            {"context": (COUNCIL + t).hex(), "published": p.hex()} for t, (_, p) in zip(TELLERS, key_pairs, strict=True)
        ],
        "refused keys": {
            why: {"context": context.hex(), "published": key.hex()} for why, (context, key) in refused_keys.items()
        },
        "sums": [key.hex() for key in sums],
        "votes": [{"context": voter_context(number).hex(), "sealed": each.hex()} for number, each in enumerate(cast)],
        "refused": {why: {"context": voter_context(3).hex(), "sealed": sealed} for why, sealed in refused.items()},
        "quorum": 1,
        "turns": turns,
        "opened": [vote and vote.hex() for vote in decode_votes(rows)],
        "neutral": neutral,
        "refused openings": {"every a' is neutral": neutral_turn(keys, key_pairs[0][0])},
    }
