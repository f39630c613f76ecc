"""The npm package converts hidden and secret choices without the node. It has to agree with the client for Python."""

import json
import shutil
import subprocess
from pathlib import Path

import msgspec
import pytest
from msgspec.structs import replace

from folkmoot.errors import Refused
from folkmoot.formats.parsing.choice import read_choice
from folkmoot.formats.parsing.elections import TickedElection, is_election
from folkmoot.formats.parsing.pledges import PledgeRound, build_pledge_question
from folkmoot_protocol.counting.rules import COUNTING_RULES
from folkmoot_protocol.tellers.question_fields import BallotQuestion
from scripts.npm import assemble

pytestmark = pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; the package is for it")

OPTIONS = ["Oak", "Ash", "Elm, red", "Vacant"]
CHOICES = [
    *("Oak, Elm, red", "Elm, red, Ash", "Elm, red=2, Oak=1"),
    *(
        "y",
        "Oa",
        "yes",
        " YES",
        "block",
        "abstain",
        "",
        "none",
        "Fir",
        "ash",
        "Elm, red",
        "Ash, Oak",
        "2",
        "#3, #1",
        "#0",
        "5",
    ),
    *("Vacant", "Vacant, Oak", "Oak, Oak", "Ash > Oak", "Vacant > Ash = Oak", "Ash > Ash", "Ash=5, Oak=0"),
    *("Ash=6", "Ash=x", "Ash=1, ash=2", "Ash=2, Oak", [], ["Elm, red", "Oak"], ["Oak", 1], ["Fir"], {}),
    *({"Ash": 3, "Oak": 0}, {"Ash": 6}, {"Ash": -1}, {"Ash": 1.5}, {"Ash": "3"}, {"Fir": 1}, None, 1, True),
    *([0, 2], [2, 0], [4], [[2], [0, 1]], [[2], []], [[0, 1], [3, 2]], [[3, 1], [0, 1]], [5, None, 0, 1], [6, 0, 0, 0]),
]
SIMILAR = [
    ["2 days", "3 days", "5 days", "1"],
    ["Plan 1", "Plan 2", "Plan 3", "Plan 3 and 4"],
    ["#2", "#3", "#1, #2", "None of these"],
    ["Rent", "Rent = 2", "Rent \u22123 %", "Ana\u2019s plan = 1"],
]
GUESSES = [
    *(
        "1",
        "2",
        "3",
        "4",
        "03",
        "#2",
        "#3",
        "#02",
        "1, 2",
        "#1, #2",
        "1 > 4 = 3",
        "1=3",
        "3=1",
        "3 d",
        "3 DAYS",
        "Plan",
    ),
    *("Rent 3", "Rent -3 %", "Rent = 2", "Rent=2", "Ana's plan = 1", "none", "nothing", "no one", "abstention"),
    *(["3"], ["Ren"], {"3": 1}, {"1": 3}, {"Rent = 2": 1}),
]
PLEDGES = ["60, 75, 80", "60", "60, 80", "80, 60", "61", "1, 2, 3, 4", "9000", "60, 80; 2, 3", "much", "", {"Easy": 1}]
CONVERT = """
import { readFileSync } from "node:fs";
import { readChoice } from "./choices.js";
console.log(JSON.stringify(JSON.parse(readFileSync(0)).map(([question, choice]) => {
  try {
    return readChoice(question, choice);
  } catch (error) {
    if (error.rule !== "choice") throw error;
    return null;
  }
})));
"""


def list_cases() -> list[tuple[BallotQuestion, object]]:
    questions = [TickedElection("schulze-winning/1", OPTIONS, 1, {"status_quo": 3})]
    for name, rule in COUNTING_RULES.items():
        settings = {"best": 5, "budget": 10, "costs": [1, 2, 3, 4]}
        questions.append(BallotQuestion(name, [] if rule.answers else OPTIONS, 1, settings))
    rounds = [
        PledgeRound(**msgspec.structs.asdict(build_pledge_question(needs, 7, is_secret)))
        for needs in ([("", 3500)], [("Roof", 3500), ("Hours", 40)])
        for is_secret in (False, True)
    ]
    return [
        *((question, choice) for question in questions for choice in CHOICES),
        *((question, choice) for question in rounds for choice in PLEDGES),
        *((BallotQuestion("approval/1", ["1,5", "2,5", "2 kg"]), text) for text in ("1,5", "1,2", "1, 2", "1,2 kg")),
        *(
            (replace(question, options=names), choice)
            for question in questions
            if question.options
            for names in SIMILAR
            for choice in GUESSES
        ),
        (BallotQuestion("schulze-margins/1", OPTIONS), ["Vacant", ["Ash", "Oak"]]),
    ]


def describe(question: BallotQuestion) -> dict:
    flags = {"election": is_election(question), "round": isinstance(question, PledgeRound)}
    return {**msgspec.structs.asdict(question), **flags, "answers": COUNTING_RULES[question.rule].answers}


def convert(question: BallotQuestion, choice: object) -> object:
    try:
        return read_choice(question, choice)
    except Refused:
        return None


@pytest.mark.slow
def test_both_languages_sign_and_refuse_the_same_under_every_rule(tmp_path: Path) -> None:
    assemble(package := tmp_path / "folkmoot")
    cases = list_cases()
    asked = json.dumps([(describe(question), choice) for question, choice in cases])
    output = subprocess.check_output(
        ["node", "--input-type=module", "-e", CONVERT], input=asked, cwd=package, text=True
    )
    results = list(zip(cases, json.loads(output), strict=True))
    assert [(one.rule, choice, data) for (one, choice), data in results if data != convert(one, choice)] == []
    assert {one.rule for (one, _), data in results if data} == COUNTING_RULES.keys() - {"sortition/1"}
