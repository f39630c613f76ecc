"""Laws: the page "Check a proof" accepts the same readable parts as `moot verify`."""

import json
import shutil
from fractions import Fraction
from pathlib import Path
from random import Random

import pytest

from folkmoot.formats.documents.certificate_file import describe_certificate, read_certificate_file, to_json
from folkmoot.formats.documents.result_explanation import describe_outcome, describe_ties, explain_rounds, format_result
from folkmoot.formats.parsing.ballot_question import describe_terms
from folkmoot.formats.parsing.choice import format_choice
from folkmoot.formats.parsing.elections import TickedElection
from folkmoot.formats.parsing.pledges import PledgeRound, build_pledge_question
from folkmoot_protocol.council.voting.certificate import build_certificate, read_certificate
from folkmoot_protocol.counting.rules import COUNTING_RULES
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.secret_ballots.elliptic_curve_group import MESSAGE_SIZE
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, tally_votes
from folkmoot_protocol.tellers.secret_votes import decode_secret_choice
from tests.support.federations.traced_tallies import ROOFERS, hold_tallied_vote
from tests.support.pages.proof_checker import check_files, run_with_scripts
from tests.unit.features.test_proof_check import VECTORS, build_vote, certify_votes

pytestmark = [pytest.mark.skipif(not shutil.which("node"), reason="Node.js is not installed"), pytest.mark.slow]

RUNNER = """
import { describeOutcome, describeTies, explainRounds, formatResult } from "./readable_counts.js";
import { formatComparable } from "./readable_part.js";
import { decodeVote, describeTerms, formatChoice, readQuestion } from "./readable_questions.js";
const chunks = [];
for await (const chunk of process.stdin) chunks.push(chunk);
function describe({ body, result, votes, earlier }) {
  const question = readQuestion({ body }, {});
  const sentences = {
    terms: describeTerms(question),
    words: describeOutcome(question, result),
    figures: formatResult(question, result),
    explanation: explainRounds(question, result),
    ties: [0, 1, 3].map((liars) => describeTies(question, result, liars)),
  };
  if (earlier) return formatComparable(sentences) === formatComparable(earlier);
  const choices = votes.map((vote) => decodeVote(question, vote));
  return { ...sentences, votes: choices.map((choice) => [choice, formatChoice(question, choice)]) };
}
console.log(JSON.stringify(JSON.parse(Buffer.concat(chunks)).map(describe)));
"""
NAMES = ["Oak", "Ash", "Nonesuch", "Elm, old", "Yew", "Fir", "Box", "Bay", "Fig"]


def draw_question(rule, chance):
    options = chance.sample(NAMES, chance.choice([2, 3, 4, 9]))
    seats = chance.choice([1, 2, len(options)])
    share = [chance.choice(["at_least", "more_than"]), chance.choice([2, 3]), 4]
    if rule == "pledges":
        asked = build_pledge_question(chance.choice([[("", 12)], [("Rent", 9), ("Seeds", 5000)]]), 3, secret=True)
        return PledgeRound(asked.rule, asked.options, asked.seats, asked.settings)
    if rule == "election":
        return TickedElection("schulze-winning/1", [*options, "No one"], seats, {"status_quo": len(options)})
    if rule == "consent/1":
        blocks = [{"block": name} for name in ("stops", "refers", "disagrees")]
        settings = chance.choice([*blocks, {"block": "share", "block_threshold": share}, {"quorum": share}])
        return BallotQuestion(rule, settings=settings)
    if rule == "majority-qualified/1":
        return BallotQuestion(rule, settings={"threshold": share, "base": chance.choice(["decided", "cast", "roll"])})
    if COUNTING_RULES[rule].answers:
        return BallotQuestion(rule, settings=chance.choice([{}, {"quorum": share}]))
    if rule.startswith("equal-shares"):
        return BallotQuestion(rule, options, 1, {"budget": 20, "costs": [chance.randint(1, 15) for _ in options]})
    if rule.startswith("schulze"):
        return BallotQuestion(rule, options, seats, chance.choice([{}, {"status_quo": 0, "threshold": share}]))
    if rule == "sortition/1":
        classes = {"classes": ["old", "new"], "shares": [["old", 1, 2], ["new", 1, 2]]}
        return BallotQuestion(rule, options[:2], 1, chance.choice([{}, classes]))
    settings = {"best": 2} if rule in ("score/1", "majority-judgement/1") else {}
    return BallotQuestion(rule, options, 1 if rule == "irv/1" else seats, settings)


def draw_vote(question, chance):
    """Return the bytes of an opened secret vote, which need not be valid."""
    size = len(question.options) or 1
    highest = chance.choice([1, 2, 3, 4])
    values = [chance.randint(0, highest) for _ in range(size)]
    if question.options and chance.random() < 0.4:
        values = chance.sample(range(1, size + 1), size)
    return bytes(values).ljust(MESSAGE_SIZE, b"\0")


def build_body(question):
    body = {"question": {name: getattr(question, name) for name in ("rule", "options", "seats", "settings")}}
    return body | {"committee": "Board"} if isinstance(question, TickedElection) else body


def test_the_page_words_random_counts_of_every_rule_as_the_command_does(tmp_path):
    chance = Random(1)
    cases = []
    expected = []
    for rule in [*COUNTING_RULES, "pledges", "election"] * 25:
        question = draw_question(rule, chance)
        votes = [draw_vote(question, chance) for _ in range(0 if rule == "sortition/1" else chance.randint(0, 8))]
        choices = [decode_secret_choice(question, vote) for vote in votes]
        weights = [1] if rule in ("pledges", "stv-scottish/1") else chance.choice([[1], [1, Fraction(3, 2)]])
        weighted = [(chance.choice(weights), choice) for choice in choices]
        result = tally_votes(question, weighted, 12, 9, chance.randbytes(32))
        assert isinstance(result, dict), result
        cases.append({"body": build_body(question), "result": result, "votes": list(map(list, votes))})
        expected.append(
            {
                "terms": describe_terms(question),
                "words": describe_outcome(question, result),
                "figures": format_result(question, result),
                "explanation": explain_rounds(question, result, in_shares=True),
                "ties": [describe_ties(question, result, liars) for liars in (0, 1, 3)],
                "votes": [[choice, format_choice(question, choice)] for choice in choices],
            }
        )
    for case, page, command in zip(cases, run_with_scripts(tmp_path, RUNNER, cases), expected, strict=True):
        assert page == command, case["body"]


def test_the_page_recognises_the_sentences_of_an_earlier_release(tmp_path):
    lines = (Path(__file__).parents[1] / "formats/documents/earlier_sentences.jsonl").read_text("utf-8").splitlines()
    cases = [
        {
            "body": build_body(BallotQuestion(*one["question"])) | ({} if one["pledges"] else {"effect": {}}),
            "result": one["result"],
            "earlier": {name: one[name] for name in ("terms", "words", "figures", "explanation", "ties")},
        }
        for one in map(json.loads, lines)
    ]
    assert run_with_scripts(tmp_path, RUNNER, cases) == [True] * len(lines)


def list_edits(value, path=()):
    """Yield the path of each edit, and the edited value. Of a list's entries, only the first is edited."""
    if isinstance(value, dict):
        yield (*path, "added"), value | {"note": "Adopted."}
        for key, item in value.items():
            yield (*path, key, "removed"), {name: one for name, one in value.items() if name != key}
            yield from ((place, value | {key: edited}) for place, edited in list_edits(item, (*path, key)))
    elif isinstance(value, list):
        yield (*path, "added"), [*value, "Everyone said yes."]
        for item in value[:1]:
            yield (*path, "removed"), value[1:]
            yield from ((place, [edited, *value[1:]]) for place, edited in list_edits(item, (*path, 0)))
    elif isinstance(value, bool):
        yield path, not value
    elif isinstance(value, int):
        yield path, value + 1
    else:
        yield path, f"{value or 'yes'} "


def is_refused_by_command(file):
    try:
        read_certificate_file(file)
    except Malformed:
        return True
    return False


def test_the_page_refuses_an_edit_of_any_field_of_the_readable_part(tmp_path):
    question, *rest = build_vote("approval/1")
    ignored_budget = (question | {"settings": {"budget": 10, "best": 5}}, *rest)
    certificates = certify_votes([ignored_budget, build_vote("majority-simple/1"), build_vote("equal-shares-cost/1")])
    for path in sorted(VECTORS.glob("certificates*.json")):
        cases = json.loads(path.read_text()).get("certificates", ())
        certificates += [read_certificate(bytes.fromhex(case["file"])) for case in cases]
    honest = [json.loads(json.dumps(to_json(one))) for one in certificates]
    files = [*(one.encode() for one in certificates), *(json.dumps(one).encode() for one in honest)]
    terms = describe_certificate(certificates[0])["terms"]
    assert terms == ["most approvals (approval/1)", "one is chosen"]
    # Earlier versions refuse a file that leaves the ignored settings out.
    assert honest[0]["reads"]["terms"] == [*terms, "grades go from 0 to 5", "there are 10 to spend"]
    assert not is_refused_by_command(files[len(honest)])
    reports = check_files(tmp_path, files)
    assert reports[len(honest) :] == reports[: len(honest)]

    edits = {}
    for file, report in zip(honest, reports, strict=False):
        for path, reads in list_edits(file["reads"]) if "\n" in report else ():
            edits.setdefault(path, json.dumps(file | {"reads": reads}).encode())
    assert {path[0] for path in edits} == {"added"}.union(*(file["reads"] for file in honest))
    assert [path for path, file in edits.items() if not is_refused_by_command(file)] == []
    refusals = dict(zip(edits, check_files(tmp_path, edits.values()), strict=True))
    assert [path for path, refusal in refusals.items() if refusal != "edited"] == []


def test_the_page_reads_the_scaled_stages_of_shared_votes(tmp_path):
    vote = hold_tallied_vote({**ROOFERS, "rule": "stv-scottish/1", "seats": 2}, lambda ticks: [[one] for one in ticks])
    land = vote.tree.top
    load = {one.operation.id: one for one in land.world.said}.__getitem__
    readable = to_json(build_certificate(vote.tree.ballot, vote.tree.ballot.final, load, casts=False))
    assert "The quota is 0.6" in readable["reads"]["explanation"][0]
    (report,) = check_files(tmp_path, [json.dumps(readable).encode()])
    assert "Chosen: “Adler”" in report
