"""Tests: every node accepts a vote that the script of a council's pages has encrypted, and enough tellers together can
read it.
"""

import json
import shutil
import subprocess
from pathlib import Path
from random import Random
from typing import Any

import pytest

import folkmoot.web
from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.secret_ballots.elliptic_curve_group import (
    decode_point,
    multiply_base,
    multiply_point,
    subtract_points,
)
from folkmoot_protocol.secret_ballots.threshold_encryption import (
    compute_quorum_keys,
    create_ballot_key,
    verify_sealed_vote,
)
from folkmoot_protocol.secret_ballots.vote_encoding import count_points, decode_choice
from folkmoot_protocol.tellers.ballot_question import BallotQuestion
from folkmoot_protocol.tellers.secret_votes import get_choice_format
from tests.support.councils.secret_ballots import RULES
from tests.support.councils.small_councils import small_charter
from tests.unit.secret_ballots.test_nonces import numbers_of_its_own
from tests.vectors.make import FOLDER
from tests.vectors.rule_cases import BEN, FOUR_TELLERS
from tests.vectors.secret_ballot_rules import SecretCases, prove_ballot_key

NODE = shutil.which("node")
SCRIPTS = Path(folkmoot.web.__file__).parent / "static"
MANY = tuple(f"Option {number}" for number in range(40))

pytestmark = [
    pytest.mark.skipif(NODE is None, reason="`node` is not installed; here it runs the pages' script"),
    pytest.mark.slow,
]


@pytest.fixture(scope="module")
def scripts(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Copy the scripts of the council's web pages to a folder where Node.js treats them as modules,
    as a browser does.
    """
    folder = tmp_path_factory.mktemp("page") / "static"
    shutil.copytree(SCRIPTS, folder)
    (folder / "package.json").write_text('{"type": "module"}')
    return folder


def run_script(name: str, scripts: Path, request: Any) -> list[Any]:
    """Pass JSON to one of the scripts beside this file, and return its answers."""
    command = [str(NODE), str(Path(__file__).with_name(name)), str(scripts)]
    run = subprocess.run(command, input=json.dumps(request), capture_output=True, text=True, timeout=300, check=False)
    assert run.returncode == 0, run.stderr[-4000:]
    return json.loads(run.stdout)


def encrypt_votes(scripts: Path, *votes: tuple[Any, dict[str, Any]]) -> list[dict[str, Any]]:
    """Let the script of the voting page encrypt votes; return what it answers for each.

    votes: for each vote, the choice and the question that it answers.
    """
    return run_script("sealing.mjs", scripts, votes)


def describe_question(sums: list[bytes], context: bytes) -> dict[str, Any]:
    """Return a ballot's question as the node describes it to the page, with yes as the first answer.

    sums: the public keys for which a vote is encrypted.
    context: the ballot and the voter for whom it is valid.
    """
    answers = ["yes", "no", "abstain"]
    return {
        "keys": [key.hex() for key in sums],
        "context": context.hex(),
        "sort": "question",
        "answers": answers,
        "options": 0,
    }


def test_vote_sealed_on_a_page_is_valid_only_for_its_voter(scripts: Path) -> None:
    vectors = json.loads((FOLDER / "secret.json").read_text())
    sums = [bytes.fromhex(key) for key in vectors["sums"]]
    voters = [bytes.fromhex(vote["context"]) for vote in vectors["votes"]]
    results = encrypt_votes(scripts, *[("no", describe_question(sums, voter)) for voter in voters])
    sealed = [bytes.fromhex(result["sealed"]) for result in results]
    for voter, vote in zip(voters, sealed, strict=True):
        assert len(verify_sealed_vote(vote, sums, 1, voter)) == len(sums)
    with pytest.raises(Malformed, match="proof"):
        verify_sealed_vote(sealed[0], sums, 1, voters[1])
    points = [vote[start : start + 32] for vote in sealed for start in range(0, 64 * len(sums), 32)]
    assert len(set(points)) == len(points), "every copy has chance of its own"


def test_page_draws_a_new_random_number_each_time(scripts: Path) -> None:
    """Encrypting a vote needs a random number. If one is used twice, anyone who has the log can read the vote."""
    sums = [multiply_base(5), multiply_base(6), multiply_base(7)]
    asked = {**describe_question(sums, b"me"), "sort": "approvals", "answers": [], "options": 40}
    one, other = (bytes.fromhex(encrypt_votes(scripts, ([0], asked))[0]["sealed"]) for _ in range(2))
    assert numbers_of_its_own(one, 6)
    assert not {one[at : at + 32] for at in range(0, len(one), 32)} & {
        other[at : at + 32] for at in range(0, len(other), 32)
    }


def test_sealing_time_does_not_reveal_the_answer(scripts: Path) -> None:
    """Computing the curve point for the vote `yes` would otherwise take half as long as that for `no`."""
    asked = [(answer, describe_question([multiply_base(5)], b"me")) for answer in ("yes", "no", "abstain") * 4]
    spans = [one["spans"] for one in encrypt_votes(scripts, *asked)]
    assert all(len(span) == 1 and span[0] > 0 and span[0] % 1000 == 0 for span in spans), spans


def test_page_refuses_keys_outside_the_group(scripts: Path) -> None:
    vectors = json.loads((FOLDER / "secret.json").read_text())
    outside = [vectors["refused"][f"a point outside the group, e {which}"]["sealed"][:64] for which in ("even", "odd")]
    neutral = (1).to_bytes(32, "little").hex()
    uncanonical = (2**255 - 19 + 3).to_bytes(32, "little").hex()
    good = describe_question([multiply_base(5), multiply_base(6), multiply_base(7)], b"")
    for bad in (*outside, neutral, uncanonical):
        (answer,) = encrypt_votes(scripts, ("yes", {**good, "keys": [*good["keys"][:2], bad]}))
        assert "refused" in answer, bad


def load_sealings(scripts: Path, cases: SecretCases, ballots: list[Any]) -> list[Any]:
    """Return for each ballot how the page would seal a vote, or why it refuses."""
    items = {envelope.operation.id.hex(): envelope.encode().hex() for envelope in cases.received}
    epochs = [one.encode() for one in cases.said if one.operation.kind in ("council.found", "council.epoch")]
    items["epochs"] = encode({"first": 0, "epochs": epochs, "rolls": []}).hex()
    page = {"council": format_operation_id(cases.council.id), "items": items, "ballots": [id.hex() for id in ballots]}
    return run_script("choosing_keys.mjs", scripts, page)


def test_page_chooses_the_same_encoding_as_the_tellers(scripts: Path) -> None:
    cases = SecretCases(charter=small_charter(tellers="4", rules=RULES), tellers=FOUR_TELLERS)
    cases.start()
    trees = {"options": ["Oak", "Elm", "Ash"]}
    grades = {**trees, "settings": {"best": 5}}
    money = {**trees, "settings": {"budget": 100, "costs": [50, 60, 70]}}
    questions = {
        "majority-simple/1": {},
        "consent/1": {},
        "approval/1": trees,
        "score/1": grades,
        "majority-judgement/1": grades,
        "irv/1": trees,
        "schulze-winning/1": trees,
        "equal-shares-cost/1": money,
        "equal-shares-points/1": money,
    }
    ballots = [cases.open_secret(question={"rule": rule, **fields}) for rule, fields in questions.items()]
    for (rule, fields), sealing in zip(questions.items(), load_sealings(scripts, cases, ballots), strict=True):
        expected = get_choice_format(BallotQuestion(rule, options=tuple(fields.get("options", ()))))
        assert (sealing["sort"], tuple(sealing["answers"]), sealing["options"]) == expected, rule


def test_page_seals_only_for_proven_keys_of_a_quorum_of_tellers(scripts: Path) -> None:
    """The server encloses ballots that nodes give no effect, each with one fault in its keys."""
    cases = SecretCases(charter=small_charter(tellers="4", rules=RULES), tellers=FOUR_TELLERS)
    cases.start()
    third = FOUR_TELLERS[2]
    key = prove_ballot_key(5, 7, cases.council.id + BEN.device())
    by_member = cases.write(BEN, "teller.key", {"key": key[:32], "proof": key[32:]}, breaks="no teller")
    key = prove_ballot_key(5, 7, cases.council.id + third.key)
    other_kind = cases.write(third, "org.example.key", {"key": key[:32], "proof": key[32:]})
    last_keys = {
        "too few": [],
        "two of one teller": [cases.publish_key(FOUR_TELLERS[0], 5)],
        "proven for another teller": [cases.publish_key(third, 5, "proof", cases.council.id + FOUR_TELLERS[0].key)],
        "proven for another council": [cases.publish_key(third, 5, "proof", bytes(32) + third.key)],
        "a member's": [by_member],
        "of another kind": [other_kind],
    }
    ballots = [cases.open_secret(keys=cases.keys[::-1])]
    ballots += [cases.open_secret(keys=[*cases.keys[:2], *last], breaks=why) for why, last in last_keys.items()]
    sealing, *refusals = load_sealings(scripts, cases, ballots)
    assert sealing["keys"] == [key.hex() for key in cases.ballot(ballots[0]).votes.sums]
    for why, refusal in zip(last_keys, refusals, strict=True):
        assert "does not match our records" in refusal, why


def test_tellers_open_choices_under_every_rule(scripts: Path) -> None:
    chance = Random("a page").randrange
    keys = [create_ballot_key(b"", chance) for _ in range(3)]
    sums = compute_quorum_keys([key[:32] for _, key in keys], 2)
    secrets = [
        one + other for one, other in ((keys[0][0], keys[1][0]), (keys[0][0], keys[2][0]), (keys[1][0], keys[2][0]))
    ]
    three, money = ("Oak", "Elm", "Ash"), {"budget": 100, "costs": [50, 60, 70]}
    cases: list[tuple[BallotQuestion, Any]] = [
        *((BallotQuestion("majority-simple/1"), answer) for answer in ("yes", "no", "abstain")),
        (BallotQuestion("consent/1"), "block"),
        (BallotQuestion("approval/1", options=three), [0, 2]),
        (BallotQuestion("approval/1", options=MANY), [0, 28, 29, 39]),
        (BallotQuestion("score/1", options=three, settings={"best": 5}), [5, None, 0]),
        (BallotQuestion("majority-judgement/1", options=three, settings={"best": 254}), [None, 254, None]),
        (BallotQuestion("schulze-winning/1", options=three), [[2], [0, 1]]),
        (BallotQuestion("stv-scottish/1", options=MANY), [[39], [3], [0]]),
        (BallotQuestion("equal-shares-cost/1", options=three, settings=money), [[1, 1]]),
        (BallotQuestion("equal-shares-points/1", options=three, settings=money), [[0, 3], [2, 255]]),
    ]
    votes = []
    for ballot, choice in cases:
        kind, answers, options = get_choice_format(ballot)
        votes.append((choice, {**describe_question(sums, b"me"), "sort": kind, "answers": answers, "options": options}))
    for (ballot, choice), answer in zip(cases, encrypt_votes(scripts, *votes), strict=True):
        form = get_choice_format(ballot)
        rows = verify_sealed_vote(bytes.fromhex(answer["sealed"]), sums, count_points(form[2]), b"me")
        for x, row in zip(secrets, rows, strict=True):
            vote = b"".join(decode_point(subtract_points(b, multiply_point(x, a))) or b"?" for a, b in row)
            assert decode_choice(*form, 254, vote) == choice
