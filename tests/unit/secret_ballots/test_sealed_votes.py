"""Tests of a secret ballot with 30 voters and 3 tellers, one of which goes offline, and of refused forgeries."""

from collections.abc import Callable
from random import Random
from typing import Any

import pytest

from folkmoot_protocol.errors import Malformed, Misuse
from folkmoot_protocol.secret_ballots import shuffle
from folkmoot_protocol.secret_ballots.elliptic_curve_group import (
    GROUP_ORDER,
    MESSAGE_SIZE,
    add_points,
    encode_point,
    is_libsodium_sound,
    multiply_base,
    multiply_point,
    read_points,
    subtract_points,
    write_scalars,
)
from folkmoot_protocol.secret_ballots.shuffle import CiphertextRow, encode_rows, read_rows
from folkmoot_protocol.secret_ballots.threshold_encryption import (
    Turn,
    compute_quorum_keys,
    decode_votes,
    encode_turn_context,
    list_quorums,
    read_turn,
    verify_ballot_key,
    verify_sealed_vote,
    verify_turn,
)
from folkmoot_protocol.secret_ballots.vote_encoding import ChoiceType, count_points, decode_choice, encode_choice
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, tally_votes
from tests.unit.secret_ballots.system_randomness import new_key, seal, seal_points, secret, take_turn

COUNCIL, BALLOT, OTHER, VALUE = b"c" * 32, b"b" * 32, b"o" * 32, b"v" * 32
ANSWERS = ("yes", "no", "abstain")
NAMES = [b"ana" + bytes(29), b"ben" + bytes(29), b"cleo" + bytes(28)]


class Council:
    """Three tellers with their keys for secret ballots, and the common key of each quorum of two."""

    def __init__(self) -> None:
        made = [new_key(COUNCIL + name) for name in NAMES]
        self.keys = [
            verify_ballot_key(published, COUNCIL + name) for (_, published), name in zip(made, NAMES, strict=True)
        ]
        self.secrets = {key: x for key, (x, _) in zip(self.keys, made, strict=True)}
        self.quorums = list_quorums(self.keys, 2)
        self.sums = compute_quorum_keys(self.keys, 2)

    def cast(self, voter: int, vote: bytes, ballot: bytes = BALLOT) -> bytes:
        return seal(vote, self.sums, ballot + voter.to_bytes(32, "big"))

    def take(self, voter: int, sealed: bytes, ballot: bytes = BALLOT, wide: int = 1) -> list[CiphertextRow]:
        return verify_sealed_vote(sealed, self.sums, wide, ballot + voter.to_bytes(32, "big"))


def turn_context(number: int, teller: bytes) -> bytes:
    """Return the proof context of a teller's turn in the quorum with this `number`."""
    return encode_turn_context(BALLOT, VALUE, number, teller)


def open_votes(council: Council, taken: list[list[CiphertextRow]], present: set[bytes]) -> list[bytes | None]:
    """Let the first quorum whose tellers are all present decrypt the votes, and verify each step.

    taken: the votes, each of them encrypted once for each quorum.
    """
    for number, quorum in enumerate(council.quorums):
        rows, left = [each[number] for each in taken], quorum
        while left and left[0] in present:
            turn = take_turn(rows, left, council.secrets[left[0]], turn_context(number, left[0]))
            rows = verify_turn(rows, left, turn, turn_context(number, left[0]))
            left = left[1:]
        if not left:
            return decode_votes(rows)
    raise AssertionError("too few tellers are left: nobody can read these votes any more")


def random_choice(kind: ChoiceType, options: int, rng: Random) -> Any:
    if kind == "question":
        return rng.choice(ANSWERS)
    if kind == "approvals":
        return [option for option in range(options) if rng.random() < 0.4]
    if kind == "grades":
        return [rng.choice([None, 0, 1, 2, 3, 4, 5]) for _ in range(options)]
    if kind == "rankings":
        order = rng.sample(range(options), rng.randint(0, options))
        return [[option] for option in order]
    return [[project, 1 + rng.randrange(9)] for project in range(options) if rng.random() < 0.5]


RULES: list[tuple[str, ChoiceType, int, dict[str, Any]]] = [
    ("majority-simple/1", "question", 0, {}),
    ("approval/1", "approvals", 5, {}),
    ("score/1", "grades", 5, {"best": 5}),
    ("majority-judgement/1", "grades", 5, {"best": 5}),
    ("schulze-winning/1", "rankings", 6, {}),
    ("irv/1", "rankings", 6, {}),
    ("stv-scottish/1", "rankings", 40, {}),  # two points a vote
    ("equal-shares-cost-add1/1", "budget", 8, {"budget": 1000, "costs": [100, 200, 300, 150, 250, 400, 90, 500]}),
    ("equal-shares-points/1", "budget", 8, {"budget": 1000, "costs": [100, 200, 300, 150, 250, 400, 90, 500]}),
]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("rule", "sort", "options", "settings"),
    [pytest.param(*rule, marks=() if rule[0].endswith("scottish/1") else pytest.mark.long) for rule in RULES],
)
def test_thirty_votes_are_opened_although_one_teller_vanishes(
    rule: str, sort: ChoiceType, options: int, settings: dict[str, Any]
) -> None:
    council, rng = Council(), Random(rule)
    choices = [random_choice(sort, options, rng) for _ in range(30)]
    cast = [council.cast(voter, encode_choice(sort, ANSWERS, options, choice)) for voter, choice in enumerate(choices)]
    assert len({len(sealed) for sealed in cast}) == 1  # the size reveals nothing
    taken = [council.take(voter, sealed, wide=count_points(options)) for voter, sealed in enumerate(cast)]

    opened = open_votes(council, taken, {council.keys[0], council.keys[2]})  # the second is offline
    decoded = [decode_choice(sort, ANSWERS, options, settings.get("best", 0), vote) for vote in opened]

    question = BallotQuestion(rule, [f"option {n}" for n in range(options)], 3 if "stv" in rule else 1, settings)
    openly = tally_votes(question, [(1, choice) for choice in choices], 30, 30, b"seed")
    secretly = tally_votes(question, [(1, choice) for choice in decoded], 30, 30, b"seed")
    assert isinstance(secretly, dict)
    assert secretly == openly


# --- what is refused ------------------------------------------------------------------------------


@pytest.fixture(scope="module")
def council() -> Council:
    return Council()


@pytest.fixture(scope="module")
def taken(council: Council) -> list[list[CiphertextRow]]:
    marks = [bytes([voter % 3]).ljust(MESSAGE_SIZE, b"\0") for voter in range(30)]
    return [council.take(voter, council.cast(voter, mark)) for voter, mark in enumerate(marks)]


def test_copied_vote_is_refused(council: Council) -> None:
    sealed = council.cast(1, bytes(MESSAGE_SIZE))
    with pytest.raises(Malformed, match="vote's proof"):
        council.take(2, sealed)


def test_reencrypted_copy_of_a_vote_is_refused(council: Council) -> None:
    """Someone copies another voter's encrypted vote, and encrypts it again, so that no byte is the same.

    But she does not know the whole randomness, so she cannot prove that the vote is hers.
    """
    rows = [list(row) for row in council.take(1, council.cast(1, bytes(MESSAGE_SIZE)))]
    more = secret()
    again = encode_rows(
        [
            ((add_points([a, multiply_base(more)]), add_points([b, multiply_point(more, key)])),)
            for ((a, b),), key in zip(rows, council.sums, strict=True)
        ]
    )
    own = council.cast(2, bytes(MESSAGE_SIZE))
    with pytest.raises(Malformed, match="vote's proof"):
        council.take(2, again + own[len(again) :])


def test_vote_replayed_in_another_ballot_is_refused(council: Council) -> None:
    with pytest.raises(Malformed, match="vote's proof"):
        council.take(1, council.cast(1, bytes(MESSAGE_SIZE), OTHER))


def test_a_vote_with_different_choices_for_two_quorums_is_invalid(council: Council) -> None:
    """A vote is encrypted once for each quorum of tellers. Its author knows the contents and can prove that.

    But the counted choice would depend on which quorum decrypts it.
    """
    yes, no = ([encode_point(bytes([answer]).ljust(MESSAGE_SIZE, b"\0"))] for answer in (0, 1))
    who = BALLOT + (1).to_bytes(32, "big")
    verify_sealed_vote(seal_points([yes, yes, yes], council.sums, who), council.sums, 1, who)
    for columns in ([no, yes, yes], [yes, no, yes], [yes, yes, no]):
        with pytest.raises(Malformed, match="vote's proof"):
            verify_sealed_vote(seal_points(columns, council.sums, who), council.sums, 1, who)


def test_rogue_key_is_refused(council: Council) -> None:
    """A secret vote is encrypted with the tellers' common key. With the key x * G minus the others' keys, a teller
    could read votes alone.

    But she cannot prove that she knows its secret.
    """
    x, w = secret(), secret()
    key = subtract_points(multiply_base(x), council.keys[0])
    with pytest.raises(Malformed, match="key's proof"):
        verify_ballot_key(key + write_scalars([w, w + x]), COUNCIL + NAMES[1])


def test_keys_of_another_size_are_refused() -> None:
    _, published = new_key(COUNCIL)
    for size in (0, 31, 32, 64, 95, 97, 128):
        with pytest.raises(Malformed):
            verify_ballot_key((published * 2)[:size], COUNCIL)


def test_keys_that_cancel_out_are_refused() -> None:
    """Two tellers choose the secrets x and -x. Everyone could read what is encrypted with the sum of their keys."""
    x = secret()
    with pytest.raises(Malformed, match="cancel"):
        compute_quorum_keys([multiply_base(x), multiply_base(secret()), multiply_base(-x)], 2)


def test_two_votes_are_not_opened(council: Council, taken: list[list[CiphertextRow]]) -> None:
    key = council.keys[0]
    with pytest.raises(Misuse, match="fewer than three"):
        take_turn([each[0] for each in taken[:2]], council.quorums[0], council.secrets[key], turn_context(0, key))


Change = Callable[[list[CiphertextRow]], list[CiphertextRow]]


def take_dishonest_turn(
    council: Council, rows: list[CiphertextRow], change: Change, patch: pytest.MonkeyPatch
) -> tuple[tuple[bytes, ...], Turn]:
    """Let the first teller shuffle altered votes while hashing the real ones. Return the quorum and her turn.

    rows: the real votes.
    patch: restores the code afterwards.
    """
    quorum, made = council.quorums[0], change(list(rows))
    weights, final = shuffle._compute_weights, shuffle._compute_final_challenge
    with patch.context() as within:
        if len(made) == len(rows):
            within.setattr(shuffle, "_compute_weights", lambda what, key, _, *rest: weights(what, key, rows, *rest))
            within.setattr(
                shuffle, "_compute_final_challenge", lambda what, key, _, *rest: final(what, key, rows, *rest)
            )
        return quorum, take_turn(made, quorum, council.secrets[quorum[0]], turn_context(0, quorum[0]))


CHANGES: dict[str, Callable[[list[CiphertextRow], CiphertextRow], list[CiphertextRow]]] = {
    "one vote in place of another": lambda rows, own: [own, *rows[1:]],
    "one vote twice, another left out": lambda rows, own: [rows[1], *rows[1:]],
    "the halves of two votes exchanged": lambda rows, own: [
        (rows[0][0], rows[1][1]),
        (rows[1][0], rows[0][1]),
        *rows[2:],
    ],
    "one vote less": lambda rows, own: rows[1:],
    "one vote more": lambda rows, own: [*rows, own],
}


@pytest.mark.slow
@pytest.mark.parametrize("change", CHANGES.values(), ids=CHANGES)
def test_changed_shuffle_is_refused(
    council: Council,
    change: Callable[[list[CiphertextRow], CiphertextRow], list[CiphertextRow]],
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    marks = [bytes([1 + voter]) * 2 * MESSAGE_SIZE for voter in range(6)]
    *rows, own = [council.take(v, council.cast(v, mark), wide=2)[0] for v, mark in enumerate(marks)]
    quorum, turn = take_dishonest_turn(council, rows, lambda rows: rows, monkeypatch)
    verify_turn(rows, quorum, turn, turn_context(0, quorum[0]))
    quorum, turn = take_dishonest_turn(council, rows, lambda rows: change(rows, own), monkeypatch)
    with pytest.raises(Malformed, match="shuffle"):
        verify_turn(rows, quorum, turn, turn_context(0, quorum[0]))


def take_honest_turn(
    council: Council, taken: list[list[CiphertextRow]]
) -> tuple[list[CiphertextRow], tuple[bytes, ...], Turn]:
    """Return the votes that are encrypted for the first quorum of tellers, that quorum, and its first teller's honest
    step in decrypting them.

    taken: the votes, each of them encrypted once for each quorum.
    """
    rows, quorum = [each[0] for each in taken], council.quorums[0]
    return rows, quorum, take_turn(rows, quorum, council.secrets[quorum[0]], turn_context(0, quorum[0]))


@pytest.mark.slow
def test_changing_any_part_of_a_turn_invalidates_it(council: Council, taken: list[list[CiphertextRow]]) -> None:
    rows, quorum, turn = take_honest_turn(council, taken[:4])
    verify_turn(rows, quorum, turn, turn_context(0, quorum[0]))
    with pytest.raises(Malformed):
        verify_turn(rows, quorum, turn, turn_context(1, quorum[0]))  # it belongs to another opening
    whole = {"rows": turn.rows, "layers": turn.layers, "proof_of_layers": turn.proof_of_layers}
    for name, data in whole.items():
        for at in range(0, len(data), 32):  # another valid value at each position
            other = multiply_base(secret()) if name != "proof_of_layers" else write_scalars([secret()])
            changed = Turn(**{**vars(turn), name: data[:at] + other + data[at + 32 :]})
            with pytest.raises(Malformed):
                verify_turn(rows, quorum, changed, turn_context(0, quorum[0]))
    for name, data in vars(turn.proof).items():
        for at in range(0, len(data), 32):
            other = write_scalars([secret()]) if name == "scalars" else multiply_base(secret())
            proof = type(turn.proof)(**{**vars(turn.proof), name: data[:at] + other + data[at + 32 :]})
            with pytest.raises(Malformed):
                verify_turn(
                    rows, quorum, Turn(turn.rows, proof, turn.layers, turn.proof_of_layers), turn_context(0, quorum[0])
                )


def test_wrong_partial_decryption_is_refused(council: Council, taken: list[list[CiphertextRow]]) -> None:
    """A teller removes her layer of encryption from each vote. With a changed layer, one vote would turn into another:
    M + D becomes M' + D.
    """
    rows, quorum, turn = take_honest_turn(council, taken)
    yes, no = (encode_point(bytes([answer]).ljust(MESSAGE_SIZE, b"\0")) for answer in (0, 1))
    wrong = add_points([turn.layers[:32], subtract_points(yes, no)])
    with pytest.raises(Malformed, match="layers' proof"):
        verify_turn(
            rows,
            quorum,
            Turn(turn.rows, turn.proof, wrong + turn.layers[32:], turn.proof_of_layers),
            turn_context(0, quorum[0]),
        )


def test_layer_of_another_key_is_refused(council: Council, taken: list[list[CiphertextRow]]) -> None:
    """If a teller removed the layer of another key, all votes would become unreadable."""
    quorum = council.quorums[0]
    rows = [each[0] for each in taken]
    turn = take_turn(rows, quorum, secret(), turn_context(0, quorum[0]))
    with pytest.raises(Malformed, match="layers' proof"):
        verify_turn(rows, quorum, turn, turn_context(0, quorum[0]))


def test_fewer_than_a_quorum_read_nothing(council: Council, taken: list[list[CiphertextRow]]) -> None:
    """After one teller has removed the layer of encryption that she can remove alone, no vote is readable."""
    rows = [each[0] for each in taken]
    x = council.secrets[council.keys[0]]
    alone: list[CiphertextRow] = [tuple((a, subtract_points(b, multiply_point(x, a))) for a, b in row) for row in rows]
    assert decode_votes(alone) == [None] * len(taken)


def test_each_quorums_copy_has_its_own_randomness(council: Council, taken: list[list[CiphertextRow]]) -> None:
    """A vote is encrypted once for each quorum of tellers.

    With the same random number r in all copies, one teller could read a vote: the differences between the copies reveal
    r times the other tellers' keys.
    """
    vote, r = encode_point(bytes([2]).ljust(MESSAGE_SIZE, b"\0")), secret()
    # The quorums are AB, AC and BC.
    (a, ab, ac, bc) = (multiply_base(r), *(add_points([vote, multiply_point(r, key)]) for key in council.sums))
    mine = multiply_point(council.secrets[council.keys[1]], a)  # r * B, by B herself
    hers = subtract_points(mine, subtract_points(ab, ac))  # r * C
    assert subtract_points(bc, add_points([mine, hers])) == vote
    for rows in taken:  # real votes use a different r for each quorum
        assert len({first for row in rows for first, _ in row}) == len(council.sums)


def test_points_outside_the_group_are_refused() -> None:
    assert is_libsodium_sound()
    small = bytes.fromhex("26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05")  # of order 8
    for point in (small, add_points([multiply_base(5), small]), b"\1" + bytes(31), b"\2" + bytes(31), bytes(31)):
        with pytest.raises(Malformed):
            read_points(point)
    assert multiply_point(GROUP_ORDER, multiply_base(5)) == b"\1" + bytes(31)


def test_data_of_the_wrong_length_is_refused(council: Council, taken: list[list[CiphertextRow]]) -> None:
    sealed = council.cast(1, bytes(MESSAGE_SIZE))
    with pytest.raises(Malformed, match="vote has the wrong size"):
        council.take(1, sealed + bytes(32))
    rows, quorum, turn = take_honest_turn(council, taken[:3])
    parts = turn.parts()
    assert read_turn(*parts, 3, 1) == turn
    with pytest.raises(Malformed, match="turn has the wrong length"):
        read_turn(*parts, 4, 1)
    short = Turn(turn.rows, turn.proof, turn.layers[32:], turn.proof_of_layers)
    with pytest.raises(Malformed, match="not as many layers"):
        verify_turn(rows, quorum, short, turn_context(0, quorum[0]))
    with pytest.raises(Malformed, match="in the middle of a ballot"):
        read_rows(turn.rows[:64], 2)
    with pytest.raises(Misuse, match="29 bytes"):
        encode_point(b"yes")


def test_invalid_bytes_decode_to_no_choice() -> None:
    for kind, blank in (("question", "abstain"), ("grades", [None, None]), ("approvals", [])):
        assert decode_choice(kind, ANSWERS, 2, 5, bytes([200]) * MESSAGE_SIZE) == blank
        assert decode_choice(kind, ANSWERS, 2, 5, None) == blank
