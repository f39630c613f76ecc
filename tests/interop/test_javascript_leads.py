"""A JavaScript program gives answers that can lead, in the same bytes as the pages, and reads how they stand."""

import json
import shutil

import pytest

from folkmoot.formats.parsing.choice import normalize_choice
from folkmoot_protocol.tellers.question_fields import BallotQuestion
from scripts.npm import assemble
from tests.support.federations.lead_laptops import BUDGET, ask, open_laptop, open_own_ballot
from tests.support.nodes.example_programs import run_program

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; the package is for it"),
]

PROGRAM = """
import { Program } from "./folkmoot/program.js";
const [question, ballot] = process.argv.slice(1);
const program = await Program.open("key.json");
const readAnswers = async () => (await program.get(`/standing/${question}`)).answers.map(({ choice, count }) => [choice, count]);
await program.instruct(question, { Roof: 0, Well: 3 });
const first = await readAnswers();
await program.vote(ballot, "yes", { once: "vote" });
console.log(JSON.stringify([first, await readAnswers()]));
"""


def test_a_program_joins_an_equal_budget_and_changes_its_answer_by_a_yes(tmp_path):
    assemble(tmp_path / "folkmoot")
    cedar = ask(question=BUDGET)
    cedar.answer(range(2), [[1, 3]])
    ballot = open_own_ballot(cedar, [[0, 1]])
    with open_laptop(tmp_path, cedar, 5) as laptop:
        key = {"format": "folkmoot program key", "council": laptop.council, "seed": cedar.people[5].device_seed().hex()}
        (tmp_path / "key.json").write_text(json.dumps(key))
        words = ("--input-type=module", "-e", PROGRAM, laptop.question, ballot)
        done = run_program("node", *words, folder=tmp_path, home=laptop.home.path)
    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout) == [[[[[1, 3]], 3]], [[[[1, 3]], 2], [[[0, 1]], 1]]]


def test_both_libraries_spell_a_choice_alike(tmp_path):
    assemble(tmp_path / "folkmoot")
    budget = [[0, 0], [1, 3]]
    cases = [
        ("equal-shares-points/1", budget, [[1, 3]]),
        ("equal-shares-cost/1", budget, [[1, 1]]),
        ("schulze-margins/1", [[2, 0], [1]], [[0, 2], [1]]),
        ("majority-simple/1", "yes", "yes"),
        ("score/1", [5, None, 0], [5, 0, 0]),
        ("majority-judgement/1", [None, None, 2], [0, 0, 2]),
        ("irv/1", [[2], [0]], [[2], [0], [1]]),
        ("stv-scottish/1", [[2]], [[2]]),
        ("schulze-winning/1", [[2], [0]], [[2], [0]]),
    ]
    program = """
    import { normalizeChoice } from "./folkmoot/choices.js";
    const options = ["A", "B", "C"];
    console.log(JSON.stringify(JSON.parse(process.argv[1]).map(([rule, choice]) => normalizeChoice({ rule, options }, choice))));
    """
    done = run_program("node", "--input-type=module", "-e", program, json.dumps(cases), folder=tmp_path, home=tmp_path)
    expected = [spelling for _, _, spelling in cases]
    assert json.loads(done.stdout) == expected, done.stderr
    assert [
        normalize_choice(BallotQuestion(rule, options=["A", "B", "C"]), choice) for rule, choice, _ in cases
    ] == expected
