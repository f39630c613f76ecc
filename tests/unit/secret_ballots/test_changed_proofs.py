"""Tests that keys, votes and turns are checked in every position, also for values that are equal within the group."""

from secrets import randbelow

import pytest

from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.secret_ballots import elliptic_curve_group as group
from folkmoot_protocol.secret_ballots import threshold_encryption as scheme

SMALL_POINTS = [  # of order 2, 4 and 8
    (2**255 - 20).to_bytes(32, "little"),
    bytes(32),
    bytes.fromhex("26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05"),
]
PAIRS = [scheme.create_ballot_key(bytes([teller]), randbelow) for teller in range(3)]
KEYS = [published[:32] for _, published in PAIRS]
SUMS = scheme.compute_quorum_keys(KEYS, 2)


def change_each_word(data, points):
    """Yield the data with one point shifted or neutral, or with one scalar changed or unreduced.

    points: how many points precede the scalars.
    """
    for at in range(0, len(data), 32):
        word = data[at : at + 32]
        if at < 32 * points:
            shifts = (group.multiply_base(1), *SMALL_POINTS)
            others = [group.NEUTRAL_POINT, *(group.add_points([word, shift]) for shift in shifts)]
        else:
            others = [
                (int.from_bytes(word, "little") + shift).to_bytes(32, "little") for shift in (1, group.GROUP_ORDER)
            ]
        yield from (data[:at] + other + data[at + 32 :] for other in others)


def test_changed_or_copied_key_is_refused():
    scheme.verify_ballot_key(PAIRS[0][1], b"\0")
    for published in (PAIRS[1][1], *change_each_word(PAIRS[0][1], 1)):
        with pytest.raises(Malformed):
            scheme.verify_ballot_key(published, b"\0")


def test_vote_is_refused_if_changed_or_checked_with_other_keys():
    vote = scheme.seal_vote(bytes(58), SUMS, b"ada", randbelow)
    scheme.verify_sealed_vote(vote, SUMS, 2, b"ada")
    for sealed, sums in [(vote, SUMS[::-1]), *((changed, SUMS) for changed in change_each_word(vote, 12))]:
        with pytest.raises(Malformed):
            scheme.verify_sealed_vote(sealed, sums, 2, b"ada")


@pytest.mark.slow
def test_turn_is_refused_if_changed_or_used_for_other_votes():
    votes = [scheme.seal_vote(bytes([answer]) * 29, SUMS, b"", randbelow) for answer in range(4)]
    *rows, spare = [scheme.verify_sealed_vote(vote, SUMS, 1, b"")[0] for vote in votes]
    output, proof = scheme.take_turn(rows, KEYS[:2], PAIRS[0][0], b"turn", randbelow).parts()
    scheme.verify_turn(rows, KEYS[:2], scheme.read_turn(output, proof, 3, 1), b"turn")
    for inputs, *parts in [
        (rows[::-1], output, proof),
        ([*rows[:2], spare], output, proof),
        *((rows, changed, proof) for changed in change_each_word(output, 9)),
        *((rows, output, changed) for changed in change_each_word(proof, 6)),
    ]:
        with pytest.raises(Malformed):
            scheme.verify_turn(inputs, KEYS[:2], scheme.read_turn(*parts, 3, 1), b"turn")
