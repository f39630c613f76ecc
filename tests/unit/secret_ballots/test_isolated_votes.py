"""Tests: dishonest tellers try to let one vote count only among their own, so that the result reveals it.

At the end of a ballot, each teller signs a list of the votes that it received. In an open ballot, a vote counts if f +
1 of these lists contain it (docs/protocol.md, 10.2). Dishonest tellers can leave out votes that only the honest ones
list, and so choose what counts. In a secret ballot, one list is enough: the tellers always agree on lists with an
honest one among them, as long as fewer than q tellers are dishonest.
"""

import pytest

from folkmoot_protocol.tellers.ballot_close import CountedCasts, TellerClose, determine_outcome

VOTERS = frozenset(bytes([voter]) for voter in range(30))
CHOSEN = frozenset({b"\0", b"\1", b"\2"})
"""The votes of three voters: the one that the dishonest tellers want to know, and two of their own."""


def find_counted_votes(q: int, f: int, liars: int, *, secret: bool) -> frozenset[bytes]:
    """Return the votes that count in a ballot that q tellers close, `liars` of them dishonest.

    f: how many tellers may be dishonest.
    """
    closes = [
        TellerClose(bytes([teller]), bytes([teller]), CHOSEN if teller < liars else VOTERS, b"", 0, True)
        for teller in range(q)
    ]
    outcome = determine_outcome(closes, f, 0, 0, 0, secret=secret)
    assert isinstance(outcome, CountedCasts)
    return outcome.casts


@pytest.mark.parametrize(
    ("q", "f", "fewest"),
    [(1, 0, 1), (2, 0, 2), (3, 1, 2), (5, 2, 3), (7, 3, 4)],
    ids=["1", "3-absence", "3-liar and 4", "7", "10"],
)
def test_dishonest_tellers_cannot_isolate_votes_in_a_secret_ballot(q: int, f: int, fewest: int) -> None:
    assert find_counted_votes(q, f, fewest, secret=False) == CHOSEN
    assert find_counted_votes(q, f, fewest - 1, secret=False) == VOTERS
    for liars in range(q):
        assert find_counted_votes(q, f, liars, secret=True) == VOTERS


def test_one_close_is_enough_for_a_secret_vote_though_all_others_list_none() -> None:
    closes = [
        TellerClose(bytes([teller]), bytes([teller]), VOTERS if not teller else frozenset(), b"", 0, True)
        for teller in range(3)
    ]
    assert determine_outcome(closes, 1, 0, 0, 0, secret=True) == CountedCasts(VOTERS)
    assert determine_outcome(closes, 1, 0, 0, 0) == CountedCasts(frozenset())
    alike = [TellerClose(b"a", b"a", VOTERS, b"", 0, True)]
    assert determine_outcome(alike * 3, 1, 0, 0, 0, secret=True) == CountedCasts(VOTERS)


def test_a_liar_and_an_offline_teller_can_isolate_a_vote() -> None:
    """In a group of three tellers, of whom one may be absent, a dishonest one and one that was offline can let a vote
    count only among the dishonest one's own, and so reveal it. The one that was offline lists only the votes that it
    had before, unless it syncs before it closes the ballot.
    """
    for listed, expected in ((frozenset({b"\0"}), CHOSEN), (VOTERS, VOTERS)):
        closes = [TellerClose(b"a", b"a", CHOSEN, b"", 0, True), TellerClose(b"c", b"c", listed, b"", 0, False)]
        assert determine_outcome(closes, 0, 0, 0, 0) == CountedCasts(expected)
