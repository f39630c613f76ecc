"""Tests: dishonest tellers try to make two quorums decrypt two different lists of a ballot's votes.

They use the same agreement on which votes count as real tellers. An honest teller decrypts only one list of each
ballot. So this takes two quorums that have only dishonest tellers in common: 2q - m of them, where m is the number of
tellers whose keys the ballot names. That is fewer than q wherever a teller may be offline (m > q).
"""

from itertools import combinations

import pytest

from folkmoot_protocol.secret_ballots.opening_turns import find_agreed_value
from folkmoot_protocol.secret_ballots.threshold_encryption import (
    compute_quorum_keys,
    decode_votes,
    encode_turn_context,
    list_quorums,
    verify_ballot_key,
    verify_sealed_vote,
    verify_turn,
)
from folkmoot_protocol.tellers.agreement import Agreement, AgreementContext, AgreementMessage
from tests.unit.secret_ballots.system_randomness import new_key, seal, take_turn

BALLOT = b"b" * 32


@pytest.mark.parametrize(
    ("named", "q", "liars"),
    [(1, 1, 1), (3, 2, 1), (3, 3, 3), (4, 3, 2), (7, 5, 3), (6, 5, 4), (8, 7, 6)],
    ids=["1", "3-absence", "3-liar", "4", "7", "7, six named", "10, eight named"],
)
def test_liars_needed_to_read_a_vote_equal_the_smallest_quorum_overlap(named: int, q: int, liars: int) -> None:
    quorums = [set(quorum) for quorum in combinations(range(named), q)]
    fewest = min([q, *(len(one & other) for one, other in combinations(quorums, 2))])
    assert fewest == liars == (q if named == q else 2 * q - named)


def run_split_agreement(tellers: list[bytes], q: int, f: int, groups: dict[bytes, list[bytes]]) -> Agreement:
    """Let each group of tellers agree on a value while it is isolated from the others, then put all messages into one
    log; return the result.

    q: how many tellers are a quorum. f: how many may be dishonest. groups: value -> the tellers who agree on it.
    """
    log: list[AgreementMessage] = []
    for value, members in groups.items():
        at = [AgreementMessage(value + b"p", tellers[0], "propose", 0, value, -1, frozenset())]
        polka = [AgreementMessage(value + b"v" + t, t, "prevote", 0, value, -1, frozenset({at[0].id})) for t in members]
        named = frozenset(message.id for message in polka)
        at += polka + [AgreementMessage(value + b"c" + t, t, "precommit", 0, value, -1, named) for t in members]
        log += at
    agreement = Agreement(AgreementContext(tuple(tellers), f, q, 0, lambda *_: True))
    assert [agreement.add(message) for message in log] == [None] * len(log)  # nothing breaks V1 to V4
    assert len(groups) == 1 or tellers[0] in agreement.equivocators()  # but the liar is exposed
    return agreement


@pytest.mark.parametrize(("number", "q", "f", "liars"), [(3, 2, 0, 1), (4, 3, 1, 2)], ids=["3-absence", "4"])
def test_fewer_than_q_liars_learn_a_vote(number: int, q: int, f: int, liars: int) -> None:
    """Two isolated honest tellers decrypt lists that differ by the first voter's vote, which reveals that vote.

    number: the number of tellers.
    q: the size of a quorum.
    f: how many tellers may be dishonest.
    liars: how many are dishonest.
    """
    tellers = [bytes([65 + at]) for at in range(number)]
    one, other = tellers[: liars + 1], tellers[:liars] + tellers[liars + 1 :]
    assert len(one) == len(other) == q
    for groups, opened in (({b"all": one}, b"all"), ({b"less": other}, b"less"), ({b"all": one, b"less": other}, None)):
        precommits = run_split_agreement(tellers, q, f, groups).precommits[0]
        assert find_agreed_value({(0, value): set(voters) for value, voters in precommits.items()}, q) == opened
    # A teller that sees both values before its turn decrypts neither. Below, no honest teller sees both.

    key_pairs = [new_key(teller) for teller in tellers]
    keys = [verify_ballot_key(published, teller) for (_, published), teller in zip(key_pairs, tellers, strict=True)]
    sums, secrets = compute_quorum_keys(keys, q), dict(zip(keys, (x for x, _ in key_pairs), strict=True))
    votes = [bytes([answer]).ljust(29, b"\0") for answer in (1, 0, 0, 1)]
    cast = [verify_sealed_vote(seal(word, sums, bytes([at])), sums, 1, bytes([at])) for at, word in enumerate(votes)]

    results = []
    for value, members, counted in ((b"all", one, cast), (b"less", other, cast[1:])):
        left = tuple(key for key, teller in zip(keys, tellers, strict=True) if teller in members)
        index = list_quorums(keys, q).index(left)
        rows = [each[index] for each in counted]
        while left:
            context = encode_turn_context(BALLOT, value, index, left[0])
            rows = verify_turn(rows, left, take_turn(rows, left, secrets[left[0]], context), context)
            left = left[1:]
        results.append(decode_votes(rows))
    all_of_them, less = results
    for vote in less:
        all_of_them.remove(vote)
    assert all_of_them == [votes[0]]
