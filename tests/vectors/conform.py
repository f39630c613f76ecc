"""Check another program against the test vectors: `python -m tests.vectors.conform COMMAND...`

The program gets one question on each line of its input, in JSON, and answers each with one line of JSON. For a question
that it does not support, it answers `null`. `tests/vectors/README.md` lists the questions.
The program has to flush its output after each answer.

Exit status: 0 if no answer is wrong, 1 if one is or there was none, 2 if the command cannot be run or stops answering.
"""

import argparse
import json
import subprocess
import sys
from collections.abc import Container, Iterable, Iterator
from contextlib import suppress
from typing import IO, Any

from tests.vectors.conformance_questions import Question, list_questions, list_versions
from tests.vectors.requirements import list_cases, list_requirements

__all__ = ["main"]

_CHAPTER_TITLES = {
    1: "Canonical CBOR", 2: "Keys and names", 3: "Operations", 4: "The log", 5: "Bodies", 6: "The charter", 7: "Epochs",
    10: "Ballots", 11: "Frames", 12: "Tickets, files, certificates", 15: "Councils of councils", 16: "Committees",
    17: "Secret ballots", 18: "Assemblies",
}  # fmt: skip
_VERSIONS = [f"folkmoot/{number}" for number in range(1, 9)]
_LIST_FIELDS = ("outcomes", "effects", "epochs", "fits", "accepted")
"""The fields of answers that are compared item by item."""
_MAX_DIFFERENCES = 5
"""How many differences are listed for one question."""


def compare_answers(question: Question, answer: dict[str, Any]) -> list[str]:
    """Return a sentence for each difference between an answer and the correct one. Missing fields count as wrong."""
    faults = []
    for name, expected in question.right.items():
        actual = answer.get(name)
        if isinstance(expected, list) and isinstance(actual, list) and name in _LIST_FIELDS:
            faults += _compare_lists(name, expected, actual, () if name == "epochs" else question.notes)
        elif actual != expected:
            faults.append(f"{name}: expected {json.dumps(expected)[:100]}, got {json.dumps(actual)[:100]}")
            if name == "state":
                faults[-1] += ". It is the digest of `state` in that file."
    return faults


def _compare_lists(
    name: str, expected_items: list[Any], actual_items: list[Any], notes: tuple[str, ...]
) -> Iterator[str]:
    if len(expected_items) != len(actual_items):
        yield f"{name}: expected {len(expected_items)} items, got {len(actual_items)}"
    for index, (expected, actual) in enumerate(zip(expected_items, actual_items, strict=False)):
        if expected is not None and expected != actual:
            note = f" ({notes[index]})" if notes and notes[index] else ""
            yield f"{name}[{index}]{note}: expected {json.dumps(expected)}, got {json.dumps(actual)}"


def _ask(program: subprocess.Popen[str], question: Question) -> dict[str, Any] | None:
    """Send a question to the program and return its answer.

    Raises `ValueError` if the program has ended, or answers with something other than an object or null.
    """
    to_program, from_program = program.stdin, program.stdout
    assert to_program is not None
    assert from_program is not None
    context = f"The question was `{question.asked['ask']}`, chapter {question.chapter}: {question.about}"
    try:
        to_program.write(json.dumps(question.asked, ensure_ascii=False) + "\n")
        to_program.flush()
        line = from_program.readline()
    except BrokenPipeError:
        line = ""
    if not line:
        with suppress(BrokenPipeError):  # Closing flushes the unsent question again.
            to_program.close()
        raise ValueError(f"The program ended before it had answered all questions. {context}")
    try:
        answer = json.loads(line)
    except ValueError:
        answer = line
    if answer is not None and not isinstance(answer, dict):
        raise ValueError(f"The answer is neither a JSON object nor null: {line.strip()[:100]}\n{context}")
    return answer


def check_program(program: subprocess.Popen[str], questions: Iterable[Question], out: IO[str]) -> bool:
    """Ask a program all questions, and print its wrong answers and the totals of each chapter to `out`.

    Return whether it gave at least one answer and no wrong one.
    """
    counts: dict[int, list[int]] = {}  # chapter -> right, wrong, not answered
    for question in questions:
        answer = _ask(program, question)
        faults = [] if answer is None else compare_answers(question, answer)
        counts.setdefault(question.chapter, [0, 0, 0])[2 if answer is None else 1 if faults else 0] += 1
        if faults:
            print(f"WRONG, chapter {question.chapter}: {question.about}", file=out)
            for fault in faults[:_MAX_DIFFERENCES]:
                print(f"    {fault}", file=out)
            if len(faults) > _MAX_DIFFERENCES:
                print(f"    and {len(faults) - _MAX_DIFFERENCES} more", file=out)
    print(f"{'chapter':<34}{'right':>6}{'wrong':>7}{'not answered':>14}", file=out)
    for chapter, (right, wrong, unanswered) in counts.items():
        print(f"{chapter:>2}  {_CHAPTER_TITLES[chapter]:<30}{right:>6}{wrong:>7}{unanswered:>14}", file=out)
    conforming = [str(chapter) for chapter, (_, wrong, unanswered) in counts.items() if not wrong and not unanswered]
    print(f"The program conforms to these chapters: {', '.join(conforming) or 'none'}.", file=out)
    return not any(wrong for _, wrong, _ in counts.values()) and any(right for right, *_ in counts.values())


def print_checklist(questions: Iterable[Question], out: IO[str]) -> None:
    """Print the topic of each question and, for a council, each rule that an operation breaks or depends on."""
    for question in questions:
        refused = " (must be refused)" if question.right.get("valid") is False else ""
        print(f"chapter {question.chapter}: {question.about}{refused}", file=out)
        for index, outcome in enumerate(question.right.get("outcomes", ())):
            if question.notes[index]:
                result = {True: "valid", False: "without effect", None: outcome}[question.right["effects"][index]]
                print(f"    steps[{index}], {result}: {question.notes[index]}", file=out)


def print_requirements(chapters: Container[int], out: IO[str]) -> None:
    """Print each requirement of these chapters with the first cases that check it, or with the reason why none does."""
    cases = list(list_cases(list_questions()))
    for section, phrase, selectors, reason in list_requirements():
        chapter = section.split(".")[0]
        if (7 if chapter == "A" else int(chapter)) not in chapters:  # The appendix is mostly about epochs.
            continue
        print(f'requirement in {section}: "{phrase}"', file=out)
        if reason:
            print(f"    no vector. {reason}", file=out)
        for selector in selectors:
            matches = [case for case in cases if selector in case.name]
            more = f", and {len(matches) - 1} similar" if len(matches) > 1 else ""
            print(f"    {matches[0].name} ({matches[0].place}){more}", file=out)


def main(arguments: list[str]) -> int:
    """Run another program and check its answers to the test vectors. Return the exit status."""
    parser = argparse.ArgumentParser(
        prog="python -m tests.vectors.conform",
        description="Check a program against the test vectors. tests/vectors/README.md lists the questions.",
    )
    parser.add_argument("--chapter", type=int, choices=_CHAPTER_TITLES, action="append", metavar="N", help="ask only about this chapter; can be repeated")  # fmt: skip
    parser.add_argument("--rules", choices=_VERSIONS, action="append", metavar="VERSION", help="leave out questions that need another version of the rules than this one, such as folkmoot/7; can be repeated")  # fmt: skip
    parser.add_argument("--list", action="store_true", help="print the checklist, and run no program")
    parser.add_argument("command", nargs=argparse.REMAINDER, metavar="COMMAND", help="the program, with its arguments")
    options = parser.parse_args(arguments)
    questions = [question for question in list_questions() if question.chapter in (options.chapter or _CHAPTER_TITLES)]
    if options.rules:
        questions = [question for question in questions if list_versions(question) <= set(options.rules)]
    if options.list:
        print_checklist(questions, sys.stdout)
        if not options.rules:  # The requirements name cases of all versions.
            print_requirements(options.chapter or _CHAPTER_TITLES, sys.stdout)
        return 0
    if not options.command:
        parser.print_usage(sys.stderr)
        return 2
    try:
        with subprocess.Popen(
            options.command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, encoding="utf-8"
        ) as program:
            return 0 if check_program(program, questions, sys.stdout) else 1
    except (OSError, ValueError) as error:
        sys.stderr.write(f"{error}\n")
        return 2


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
