"""Export the votes of a ballot for other programs, without the names of voters."""

import json
from collections import Counter
from collections.abc import Callable, Sequence
from typing import Any, Final

from folkmoot.errors import Refused
from folkmoot.support.csv_files import Cell, write_csv
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.codec import encode
from folkmoot_protocol.tellers.ballot_question import BallotQuestion
from folkmoot_protocol.tellers.secret_votes import get_choice_format

_SETTING_NAMES: Final = {"status_quo": "the option that changes nothing", "threshold": "the majority needed"}
"""The settings that can change which option wins, and that no format has a place for."""
_BLANK: Final = "n/a"
"""Fills the row of a vote that marks no option, since programs skip empty rows."""


def list_unsaved_terms(question: BallotQuestion) -> list[str]:
    """List in words what a count of `question` needs, and a file of its votes does not have."""
    if get_choice_format(question)[0] == "question":
        return ["how many could vote", "the majority needed"]
    if get_choice_format(question)[0] == "budget":
        return ["the costs", "the budget"]
    return [words for name, words in _SETTING_NAMES.items() if name in question.settings]


def _format_unsaved_terms(question: BallotQuestion) -> list[str]:
    """Return the comment that `moot count` repeats to whoever gets the file, or no line if nothing is missing."""
    terms = list_unsaved_terms(question)
    return [f"# This file lacks: {', '.join(terms)}"] if terms else []


def format_votes(
    suffix: str, title: str, question: BallotQuestion, choices: Sequence[Any], *, for_script: bool = False
) -> str:
    """Return the votes in one of `FORMATS`, sorted, so that their order reveals nothing.

    Raises `Refused` if the format does not support such votes.

    suffix: the file extension of the format.
    choices: the votes, as in the operations that cast them.
    for_script: whether a table ends its lines with LF and has no byte order mark, which most programs would read as a
        part of the first heading.
    """
    kind, _, _ = get_choice_format(question)
    if suffix != ".csv" and kind == "question":
        raise Refused(
            "votes-form", "Yes/no votes can only be saved as a table. Give the file a name that ends in .csv."
        )
    if suffix == ".blt" and kind != "rankings":
        raise Refused(
            "votes-form", "A .blt file can only contain rankings. Give the file a name that ends in .abif or .csv."
        )
    text = FORMATS[suffix](title, question, sorted(choices, key=encode))
    return text.removeprefix("\ufeff").replace("\r\n", "\n") if for_script else text


def _group_choices(choices: Sequence[Any]) -> list[tuple[int, Any]]:
    """Group identical votes, such as equal rankings, and return (number of voters, vote) for each group.

    The most frequent come first. Ties are sorted by the votes' encoded bytes.
    """
    by_bytes = {encode(choice): choice for choice in choices}
    counts = Counter(map(encode, choices))
    return [(count, by_bytes[key]) for key, count in sorted(counts.items(), key=lambda item: (-item[1], item[0]))]


def _list_marks(kind: str, choice: Any) -> dict[int, Any]:
    """Map the options that a vote names to their places, grades or points, or to 1 for approvals.

    kind: the type of the choice, such as `rankings`.
    choice: the vote, as in the operation.
    """
    if kind == "rankings":
        return {option: place for place, tier in enumerate(choice, 1) for option in tier}
    if kind == "approvals":
        return dict.fromkeys(choice, 1)
    return dict(choice) if kind == "budget" else {o: grade for o, grade in enumerate(choice) if grade is not None}


def _format_blt(title: str, question: BallotQuestion, choices: Sequence[Any]) -> str:
    """Return ranked votes in the BLT format of OpenSTV, with `=` between equally ranked options.

    choices: the votes, as in the operations that cast them.
    """
    lines = [f"{len(question.options)} {question.seats}"]
    for count, tiers in _group_choices(choices):
        lines.append(" ".join([str(count), *("=".join(str(option + 1) for option in tier) for tier in tiers), "0"]))
    quoted = ['"' + collapse_spaces(text).replace('"', "'") + '"' for text in (*question.options, title)]
    return "\n".join([*lines, "0", *quoted, *_format_unsaved_terms(question), ""])


def _format_abif(title: str, question: BallotQuestion, choices: Sequence[Any]) -> str:
    """Return the votes in electorama's Aggregated Ballot Information Format.

    Each option is named by a letter and a number.

    choices: the votes, as in the operations that cast them.
    """
    kind, _, _ = get_choice_format(question)
    lines = [json.dumps({"title": collapse_spaces(title)}, ensure_ascii=False)]
    if kind == "grades":
        lines += [json.dumps({"min_rating": 0}), json.dumps({"max_rating": question.settings["best"]})]
    for number, option in enumerate(question.options, 1):
        lines.append(f"=o{number}:[{collapse_spaces(option).replace('[', '(').replace(']', ')')}]")
    for count, choice in _group_choices(choices):
        if kind == "rankings":
            vote = ">".join("=".join(f"o{option + 1}" for option in tier) for tier in choice)
        else:
            ratings = _list_marks(kind, choice).items()
            vote = ",".join(f"o{option + 1}/{rating}" for option, rating in ratings)
        lines.append(f"{count}:{vote}")
    return "\n".join([*lines, *_format_unsaved_terms(question), ""])


def _format_csv(title: str, question: BallotQuestion, choices: Sequence[Any]) -> str:
    """Return a table with a row for each vote and a column for each option, with places, grades, points, or yes.

    choices: the votes, as in the operations that cast them.
    """
    kind, _, option_count = get_choice_format(question)
    if kind == "question":
        return write_csv([[title], *([choice] for choice in choices)]).decode()
    rows: list[Sequence[Cell]] = [question.options]
    for choice in choices:
        cells = _list_marks(kind, choice)
        if kind == "approvals":
            cells = dict.fromkeys(cells, "yes")
        rows.append([cells.get(option, "" if cells else _BLANK) for option in range(option_count)])
    return write_csv(rows).decode()


FORMATS: Final[dict[str, Callable[[str, BallotQuestion, Sequence[Any]], str]]] = {
    ".blt": _format_blt,
    ".abif": _format_abif,
    ".csv": _format_csv,
}
"""File extension -> function that writes the format."""
