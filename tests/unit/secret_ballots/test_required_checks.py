"""Tests of the checks in the code for secret ballots that no honest vote needs.

Without each of them a forgery succeeds; with it, the forgery is refused.
"""

from collections.abc import Callable
from json import loads
from random import Random

import pytest

from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.secret_ballots import elliptic_curve_group, shuffle, threshold_encryption
from folkmoot_protocol.secret_ballots.elliptic_curve_group import (
    GROUP_ORDER,
    NEUTRAL_POINT,
    add_points,
    encode_point,
    multiply_base,
    read_scalars,
    subtract_points,
    write_scalars,
)
from folkmoot_protocol.secret_ballots.shuffle import CiphertextRow, check_shuffle
from folkmoot_protocol.secret_ballots.threshold_encryption import (
    compute_quorum_keys,
    decode_votes,
    read_turn,
    verify_sealed_vote,
    verify_turn,
)
from tests.unit.secret_ballots import test_shuffle
from tests.unit.secret_ballots.system_randomness import new_key, seal, secret, take_turn
from tests.vectors.make import FOLDER
from tests.vectors.secret_ballot_proofs import HALF

VECTORS = loads((FOLDER / "secret.json").read_text())
YES, NO = (bytes([answer]).ljust(29, b"\0") for answer in (0, 1))


def skip_subgroup_check(real: Callable[[int, bytes], bytes]) -> Callable[[int, bytes], bytes]:
    """Wrap the point multiplication `real` so that it accepts points outside the subgroup, as a lax library would."""

    def times(scalar: int, point: bytes) -> bytes:
        if point == NEUTRAL_POINT or elliptic_curve_group.crypto_core_ed25519_is_valid_point(point):
            return real(scalar, point)
        inside = real(scalar, subtract_points(point, HALF))
        return add_points([inside, HALF]) if scalar % GROUP_ORDER % 2 else inside

    return times


@pytest.fixture
def no_subgroup_check(monkeypatch: pytest.MonkeyPatch) -> None:
    def split(data: bytes) -> list[bytes]:
        return [data[at : at + 32] for at in range(0, len(data), 32)]

    times = skip_subgroup_check(elliptic_curve_group.multiply_point)
    for module in (elliptic_curve_group, shuffle, threshold_encryption):
        monkeypatch.setattr(module, "multiply_point", times)
        monkeypatch.setattr(module, "read_points", split)


def verify_refused_vote(which: str) -> list[CiphertextRow]:
    refused = VECTORS["refused"][which]
    sums = [bytes.fromhex(key) for key in VECTORS["sums"]]
    return verify_sealed_vote(bytes.fromhex(refused["sealed"]), sums, 1, bytes.fromhex(refused["context"]))


def verify_turns(which: str | None) -> list[CiphertextRow]:
    """Return the encrypted votes after the second teller's shuffle in the test vectors, or after one that is refused.

    which: the name of the refused one.
    """
    keys = [bytes.fromhex(key["published"])[:32] for key in VECTORS["keys"]]
    sums = [bytes.fromhex(key) for key in VECTORS["sums"]]
    rows = [
        verify_sealed_vote(bytes.fromhex(v["sealed"]), sums, 1, bytes.fromhex(v["context"]))[1]
        for v in VECTORS["votes"]
    ]
    first, second = VECTORS["turns"]
    for turn, left, parts in (
        (first, [keys[0], keys[2]], first["parts"]),
        (second, [keys[2]], second["refused"][which] if which else second["parts"]),
    ):
        a, b = map(bytes.fromhex, parts)
        rows = verify_turn(rows, left, read_turn(a, b, len(rows), 1), bytes.fromhex(turn["context"]))
    return rows


@pytest.mark.usefixtures("no_subgroup_check")
def test_points_outside_the_group_pass_without_the_check() -> None:
    assert verify_refused_vote("a point outside the group, e odd")
    destroyed = decode_votes(verify_turns("two layers outside the group"))
    assert destroyed.count(None) > decode_votes(verify_turns(None)).count(None)


def test_points_outside_the_group_are_refused() -> None:
    for which in ("a point outside the group, e odd", "a point outside the group, e even"):
        with pytest.raises(Malformed, match="outside the group"):
            verify_refused_vote(which)
    with pytest.raises(Malformed, match="outside the group"):
        verify_turns("two layers outside the group")


def build_ballot(number: int = 3) -> tuple[int, bytes, list[CiphertextRow]]:
    x, published = new_key(b"")
    key = published[:32]
    return x, key, [verify_sealed_vote(seal(YES, [key], b""), [key], 1, b"")[0] for _ in range(number)]


@pytest.mark.parametrize("fixed", [True, False])
def test_false_shuffle_passes_only_if_weights_are_known_first(fixed: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    """A dishonest teller changes the votes 0 and 1 while shuffling, so that their weighted sum stays the same.

    She chooses one and destroys the other. fixed: whether she knows the weights first.
    """
    x, key, rows = build_ballot()
    weights, final = shuffle._compute_weights, shuffle._compute_final_challenge
    if fixed:
        monkeypatch.setattr(shuffle, "_compute_weights", lambda *_: [3, 5, 7])
    gap = subtract_points(encode_point(NO), encode_point(YES))  # turns the first vote into a no
    share = elliptic_curve_group.multiply_point(-3 * pow(5, -1, GROUP_ORDER), gap)
    (a, b), (c, d) = rows[0][0], rows[1][0]
    made: list[CiphertextRow] = [((a, add_points([b, gap])),), ((c, add_points([d, share])),), rows[2]]
    with monkeypatch.context() as within:
        if not fixed:
            within.setattr(shuffle, "_compute_weights", lambda what, key, _, *rest: weights(what, key, rows, *rest))
        within.setattr(shuffle, "_compute_final_challenge", lambda what, key, _, *rest: final(what, key, rows, *rest))
        turn = take_turn(made, [key], x, b"")
    if fixed:
        assert decode_votes(verify_turn(rows, [key], turn, b"")) == [YES, NO, None]
    else:
        with pytest.raises(Malformed, match="shuffle"):
            verify_turn(rows, [key], turn, b"")


@pytest.mark.parametrize("bound", [False, True])
def test_false_shuffle_passes_only_if_weights_ignore_the_commitments(
    bound: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A dishonest teller learns the weights u first, and then commits to a matrix that is valid only for them.

    It halves one vote and doubles another. bound: whether the weights depend on her commitments.
    """
    real = shuffle._compute_weights
    if not bound:
        for module in (shuffle, test_shuffle):
            monkeypatch.setattr(module, "_compute_weights", lambda *fields: real(*fields[:4], b""))
    key, scaled = multiply_base(secret()), test_shuffle.SCALED
    inputs = test_shuffle.inputs_of(key)

    def again(committed: test_shuffle.Matrix) -> tuple[list[CiphertextRow], shuffle.ShuffleProof]:
        chance = Random(3)  # the same outputs each time
        with monkeypatch.context() as within:
            within.setattr(test_shuffle, "secret", lambda: 1 + chance.randrange(GROUP_ORDER - 1))
            return test_shuffle.prove(inputs, key, committed, scaled, scaled)

    outputs, proof = again(scaled)
    u, v = test_shuffle._compute_weights(b"", key, inputs, outputs, proof.places)
    first = [
        (sum(x * y for x, y in zip(row, (u, v), strict=True)) - v) * pow(u - v, -1, GROUP_ORDER) % GROUP_ORDER
        for row in scaled
    ]
    outputs, proof = again(((first[0], 1 - first[0]), (first[1], 1 - first[1])))
    if bound:
        with pytest.raises(Malformed, match="proof does not hold"):
            check_shuffle(inputs, outputs, key, b"", proof)
    else:
        check_shuffle(inputs, outputs, key, b"", proof)


@pytest.mark.parametrize("fixed", [True, False])
def test_shifted_layers_pass_only_without_random_weights(fixed: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    """There is one proof for the sum of all decrypted layers of the votes, so an error in one vote could cancel out one
    in another.

    fixed: whether the weights in the sum are known beforehand.
    """
    x, key, rows = build_ballot()
    if fixed:
        monkeypatch.setattr(threshold_encryption, "_compute_layer_weights", lambda *_: [1, 1, 1])
    turn = take_turn(rows, [key], x, b"")
    gap = subtract_points(encode_point(YES), encode_point(NO))
    layers = add_points([turn.layers[:32], gap]) + subtract_points(turn.layers[32:64], gap) + turn.layers[64:]
    bad = threshold_encryption.Turn(turn.rows, turn.proof, layers, turn.proof_of_layers)
    if fixed:
        assert decode_votes(verify_turn(rows, [key], bad, b"")) == [YES, NO, None]
    else:
        with pytest.raises(Malformed, match="layers"):
            verify_turn(rows, [key], bad, b"")


def test_rogue_key_without_proof_lets_one_teller_read_votes() -> None:
    """Ben, a teller, claims that his key is x * G minus Ana's key. If he need not prove that he knows its secret, he
    can read the votes alone.
    """
    ana, x = multiply_base(secret()), secret()
    ben = subtract_points(multiply_base(x), ana)
    (key,) = compute_quorum_keys([ana, ben], 2)
    ((a, b),) = verify_sealed_vote(seal(NO, [key], b""), [key], 1, b"")[0]
    assert subtract_points(b, elliptic_curve_group.multiply_point(x, a)) == encode_point(NO)


@pytest.mark.parametrize("known", [True, False])
def test_generators_with_known_logarithms_allow_a_forged_shuffle(known: bool, monkeypatch: pytest.MonkeyPatch) -> None:
    """A dishonest teller can open her commitments to any value, as with the trapdoor that was found in 2019.

    One vote comes out halved, another doubled. known: whether she knows the logarithms.
    """
    logs = [secret() for _ in range(3)]
    if known:
        for module in (shuffle, test_shuffle):
            monkeypatch.setattr(
                module, "derive_generators", lambda number: tuple(multiply_base(k) for k in logs[:number])
            )
    key = multiply_base(secret())
    inputs = test_shuffle.inputs_of(key)
    matrix = test_shuffle.SCALED
    outputs, proof = test_shuffle.prove(inputs, key, matrix, matrix, matrix)
    e, s1, *others = read_scalars(proof.scalars)
    s1 += e * sum((sum(row) - 1) * k for row, k in zip(matrix, logs[1:], strict=True))
    forged = shuffle.ShuffleProof(proof.places, proof.chain, write_scalars([e, s1, *others]))
    if known:
        check_shuffle(inputs, outputs, key, b"", forged)
    else:
        with pytest.raises(Malformed, match="proof does not hold"):
            check_shuffle(inputs, outputs, key, b"", forged)


def test_generators_are_all_different() -> None:
    assert len({*elliptic_curve_group.derive_generators(501), multiply_base(1)}) == 502
