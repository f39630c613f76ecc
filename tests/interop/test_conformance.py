"""Tests of `python -m tests.vectors.conform`, which finds out whether another program implements the protocol
correctly.
"""

import io
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.harness.repetitions import repetitions
from tests.vectors.conform import check_program, main
from tests.vectors.conformance_questions import Question, list_questions

ANSWER = Path(__file__).parent / "client" / "answer.mjs"
QUICK = {"council-refused", "council-programs", "council-openings", "council-early", "council-group", "rules-records"}
"""The test vectors of whole councils about which another program is asked in the quick tests."""
SLOW = {"certificate", "count", "open votes", "secret vote", "trace"}
"""The kinds of question of which the quick tests ask only a sample."""

CARELESS = """
import json, sys
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.log.operation import decode_envelope

for line in sys.stdin:
    asked = json.loads(line)
    answer = None
    if asked["ask"] == "council":
        first, *rest = [decode_envelope(bytes.fromhex(envelope)) for envelope in asked["envelopes"]]
        council = Council.found(first)
        outcomes = [type(council.insert(one, verified=True)).__name__ for one in rest]
        answer = {"outcomes": ["inserted", *(one.removesuffix("Operation").lower() for one in outcomes)]}
    print(json.dumps(answer), flush=True)
"""
"""The code of a faulty program that reads councils: it does not verify signatures of operations, and answers only
questions about councils.
"""


def select_questions(*, whole: bool) -> list[Question]:
    """Return the questions with which another program is checked, or without `whole` some of each kind.

    `test_javascript_client.py` checks the client against all vectors.
    """
    if whole:
        return list_questions()
    selected = []
    samples = {}
    for question in list_questions():
        kind = question.asked["ask"]
        if kind in SLOW:
            samples[kind, question.chapter, question.right.get("valid")] = question
        elif kind != "council" or Path(question.about).stem in QUICK:
            selected.append(question)
    return sorted([*selected, *samples.values()], key=lambda question: question.chapter)


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed; the client in JavaScript needs it")
@pytest.mark.parametrize("whole", repetitions([False, True], quick=1, long=0), ids=["quick", "whole"])
def test_client_written_from_the_specification_conforms(whole: bool) -> None:
    questions, out = select_questions(whole=whole), io.StringIO()
    with subprocess.Popen(["node", ANSWER], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as program:
        assert check_program(program, questions, out), out.getvalue()
    totals = [line.split()[-3:] for line in out.getvalue().splitlines()[1:-1]]
    assert sum(int(right) for right, *_ in totals) == len(questions)


@pytest.mark.slow
def test_client_that_verifies_no_signatures_fails_the_check() -> None:
    questions = [question for question in list_questions() if question.chapter in (1, 4)]
    out = io.StringIO()
    with subprocess.Popen(
        [sys.executable, "-c", CARELESS], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    ) as program:
        assert not check_program(program, questions, out)
    output = out.getvalue()
    assert "WRONG, chapter 4" in output
    assert '(3: the signature is that of another operation): expected "refused", got "inserted"' in output
    assert output.endswith("The program conforms to these chapters: none.\n")
    [first_chapter] = [line for line in output.splitlines() if line.startswith(" 1  ")]
    assert first_chapter.split()[-1] == str(sum(one.chapter == 1 for one in questions))  # not answered


@pytest.mark.slow
def test_command_that_cannot_be_run_is_reported(capsys: pytest.CaptureFixture[str]) -> None:
    assert main([]) == 2
    assert main(["no-such-command-anywhere"]) == 2
    assert main([sys.executable, "-c", ""]) == 2
    output = capsys.readouterr().err
    assert "usage: " in output
    assert "The program ended before it had answered all questions. The question was `encode`, chapter 1" in output


def test_answer_that_is_not_json_is_reported_with_its_question(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["--chapter", "3", sys.executable, "-c", "input(); print('debugging')"]) == 2
    assert "nor null: debugging\nThe question was `envelope`, chapter 3" in capsys.readouterr().err


def test_rules_select_the_questions_that_need_no_other_version(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["--list", "--rules", "folkmoot/7"]) == 0
    output = capsys.readouterr().out
    for kept in ("chapter 1: encode", "certificate: the worked example", "rules-door.json", "ticket of version 7"):
        assert kept in output
    for older in ("council-ballots.json", "rules-resume-older.json", "assembly.call\n", ": ticket 'moot", "mootpass1"):
        assert older not in output
    assert output.count("trace: a valid one") == 2
    for kept in ("12: certificate: a free project", "15: trace: q valid signatures", "18: certificate: a second call"):
        assert kept in output


@pytest.mark.slow
def test_checklist_names_the_rule_that_each_operation_breaks(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["--list", "--chapter", "4"]) == 0
    output = capsys.readouterr().out
    assert "chapter 4: council-refused.json\n" in output
    assert "], refused: 3: the signature is that of another operation\n" in output
    assert "chapter 3" not in output
    assert "], valid: 4: a kind that no one knows is inserted\n" in output
    assert 'requirement in 4: "its depth is correct"\n    council-refused: 4, condition 3: its depth is one' in output
    assert "requirement in 3" not in output
