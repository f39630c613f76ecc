"""Tests of the test vectors for secret ballots, read as another program would."""

from json import loads

import pytest

from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.secret_ballots.shuffle import CiphertextRow
from folkmoot_protocol.secret_ballots.threshold_encryption import (
    compute_quorum_keys,
    decode_votes,
    list_quorums,
    read_turn,
    verify_ballot_key,
    verify_sealed_vote,
    verify_turn,
)
from tests.vectors import FOLDER


@pytest.mark.slow
def test_secret_ballot_vectors_match() -> None:
    vectors = loads((FOLDER / "secret.json").read_text("utf-8"))
    keys = [
        verify_ballot_key(bytes.fromhex(key["published"]), bytes.fromhex(key["context"])) for key in vectors["keys"]
    ]
    for refused in vectors["refused keys"].values():
        with pytest.raises(Malformed):
            verify_ballot_key(bytes.fromhex(refused["published"]), bytes.fromhex(refused["context"]))
    sums = compute_quorum_keys(keys, 2)
    assert [key.hex() for key in sums] == vectors["sums"]
    cast = [
        verify_sealed_vote(bytes.fromhex(v["sealed"]), sums, 1, bytes.fromhex(v["context"])) for v in vectors["votes"]
    ]
    for refused in vectors["refused"].values():
        with pytest.raises(Malformed):
            verify_sealed_vote(bytes.fromhex(refused["sealed"]), sums, 1, bytes.fromhex(refused["context"]))

    def apply_turn(parts: list[str], context: bytes) -> list[CiphertextRow]:
        first, second = map(bytes.fromhex, parts)
        return verify_turn(rows, left, read_turn(first, second, len(rows), 1), context)

    left = list_quorums(keys, 2)[vectors["quorum"]]
    rows = [each[vectors["quorum"]] for each in cast]
    for turn in vectors["turns"]:
        context = bytes.fromhex(turn["context"])
        for parts in turn["refused"].values():
            with pytest.raises(Malformed):
                apply_turn(parts, context)
        rows, left = apply_turn(turn["parts"], context), left[1:]
    assert [vote and vote.hex() for vote in decode_votes(rows)] == vectors["opened"]

    neutral, key = vectors["neutral"], keys[0]
    points = [bytes.fromhex(neutral["rows"][at : at + 64]) for at in range(0, len(neutral["rows"]), 64)]
    rows, left = [(pair,) for pair in zip(points[::2], points[1::2], strict=True)], (key,)
    assert [
        vote and vote.hex() for vote in decode_votes(apply_turn(neutral["parts"], bytes.fromhex(neutral["context"])))
    ] == neutral["opened"]
