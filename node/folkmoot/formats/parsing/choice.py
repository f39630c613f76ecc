"""Convert between a vote as a voter types it, such as `yes` or `B > A`, and the data that a signed vote stores."""

import re
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from itertools import pairwise
from typing import Any, Final

from msgspec.structs import replace

from folkmoot.errors import Refused
from folkmoot.formats.parsing.ballot_question import describe_answer_format, ends_at_equals, get_rule, has_unnamed_last
from folkmoot.formats.parsing.elections import is_election, read_ticks
from folkmoot.formats.parsing.option_lookup import UnclearOption, find_option, format_position, list_meanings
from folkmoot.formats.parsing.option_names import match_options
from folkmoot.formats.parsing.pledges import read_pledge_question
from folkmoot.formats.parsing.whole_amounts import parse_pledge
from folkmoot.support.name_matching import normalized_name
from folkmoot_protocol.council.assembly.elections import build_election_choice
from folkmoot_protocol.counting.elections import ApprovalElection, BudgetElection, RankedElection, ScoreElection
from folkmoot_protocol.counting.sortition import Pool
from folkmoot_protocol.tellers.ballot_question import check_choice
from folkmoot_protocol.tellers.choice_spelling import normalize_choice
from folkmoot_protocol.tellers.question_fields import BallotQuestion

__all__ = ["format_choice", "format_exact_choice", "list_readings", "normalize_choice", "parse_choice", "read_choice"]

_BLANK_WORDS = ("", "none", "nobody", "nothing")
_MAX_INEXACT_PARTS = 4
"""The most parts between separators that a name in a list can have, unless it is typed exactly."""
_MAX_READINGS = 4
_Find = Callable[[Sequence[str], str], int]
"""Returns the index of the option that a word names among some options, or raises `Refused`."""
_find_exactly: Final = partial(find_option, has_short_forms=False)


def parse_choice(question: BallotQuestion, text: str) -> Any:
    """Parse a person's vote into the data that is signed, such as `[[1], [0]]` (option indexes by rank) for `B > A`.

    The form depends on the ballot's counting rule. Raises `Refused`, which says what to write instead.

    Options can be named by their name, its beginning, or their number, counted from 1. Without a person who confirms
    the result, use `read_choice`.
    """
    return _parse_text(question, text, partial(find_option, has_short_forms=True))


def list_readings(question: BallotQuestion, text: str) -> list[Any]:
    """List a few valid votes that a text with unclear options may mean. Empty if a word is like no option."""
    readings = []
    for rank in range(_MAX_READINGS):
        with suppress(Refused):  # This reading is no valid vote.
            readings.append(_parse_text(question, text, partial(_guess_option, rank=rank)))
    if question.options and normalized_name(text) in _BLANK_WORDS:
        readings.append([None] * len(question.options) if get_rule(question).takes is ScoreElection else [])
    return [one for index, one in enumerate(readings) if one not in readings[:index]]


def _guess_option(options: Sequence[str], word: str, *, rank: int) -> int:
    try:
        return _find_exactly(options, word)
    except UnclearOption as unclear:
        if not unclear.candidates:
            raise
        return unclear.candidates[min(rank, len(unclear.candidates) - 1)]


def _parse_text(question: BallotQuestion, text: str, find: _Find) -> Any:
    rule = get_rule(question)
    if rule.takes is Pool:
        raise Refused("choice", "No one has to answer in this vote. Lots are drawn at its deadline.")
    if (pledge := read_pledge_question(question)) is not None:
        choice: Any = parse_pledge(pledge, text, describe_answer_format(question))
    elif rule.answers:
        choice = _parse_answer(rule.answers, text, find)
    elif is_election(question) and len(_split_options(question, text, ">")) < 2:
        choice = _parse_ticks(question, text, find)
    elif rule.takes is RankedElection:
        tiers = _split_options(question, text, ">")
        choice = _build_ranking(question, [_split_options(question, tier, "=") for tier in tiers], find)
    elif rule.takes is ApprovalElection:
        choice = sorted(find(question.options, name) for name in _split_options(question, text, ","))
    elif rule.takes is ScoreElection:
        grades = dict(_parse_option_values(question, text, find))
        choice = [grades.get(number) for number in range(len(question.options))]
    else:
        assert rule.takes is BudgetElection
        choice = [list(pair) for pair in sorted(_parse_option_values(question, text, find, default=1))]
    return _require_valid(question, choice)


def read_choice(question: BallotQuestion, value: object) -> Any:
    """Convert a program's choice into the data that is signed. Raise `Refused` if it does not fit the counting rule.

    Nothing is guessed: an answer or an option needs its whole name, or a position that has no other reading.

    value: text such as `B > A`; a list of options' names, in a ranking the best first and a tie as a list of its own;
        a mapping of names to scores or points; or the data that is signed. A pledge has to be text, since its signed
        numbers are not its amounts.
    """
    if isinstance(value, str):
        return _parse_text(question, value, _find_exactly)
    rule = get_rule(question)
    if rule.answers or rule.takes is Pool or read_pledge_question(question) is not None:
        raise Refused("choice", f"In this ballot, the choice has to be text: {describe_answer_format(question)}")
    if isinstance(value, Mapping):
        return _require_valid(question, _read_scores(question, value))
    if not isinstance(value, list | tuple):
        raise Refused("choice", "The choice has to be text, a list of options' names, or a mapping of names to scores.")
    tiers = [item if isinstance(item, list | tuple) else [item] for item in value]
    names = [name for tier in tiers for name in tier]
    choice: Any
    if not names or not all(isinstance(name, str) for name in names):
        choice = [list(item) if isinstance(item, tuple) else item for item in value]
    elif is_election(question):
        choice = _build_ticks(question, names, _find_exactly)
    elif rule.takes is RankedElection:
        choice = _build_ranking(question, tiers, _find_exactly)
    elif rule.takes is ScoreElection:
        raise Refused("choice", "In this ballot, the choice has to be a mapping of options' names to scores.")
    else:
        numbers = sorted(_find_exactly(question.options, name) for name in names)
        choice = numbers if rule.takes is ApprovalElection else [[number, 1] for number in numbers]
    return _require_valid(question, choice)


def _read_scores(question: BallotQuestion, value: Mapping[Any, Any]) -> list[Any]:
    takes = get_rule(question).takes
    if takes not in (ScoreElection, BudgetElection):
        raise Refused("choice", "This ballot has no scores. The choice has to be an option's name, or a list of names.")
    if not all(isinstance(name, str) and type(score) is int for name, score in value.items()):
        raise Refused("choice", "The choice has to map options' names to whole numbers.")
    scores = {_find_exactly(question.options, name): score for name, score in value.items()}
    if len(scores) < len(value):
        raise Refused("choice", "An option is named twice. Name each one once.")
    if takes is ScoreElection:
        return [scores.get(number) for number in range(len(question.options))]
    return [list(pair) for pair in sorted(scores.items())]


def _build_ranking(question: BallotQuestion, tiers: Sequence[Sequence[str]], find: _Find) -> list[list[int]]:
    rule = get_rule(question)
    choice = [sorted(find(question.options, name) for name in tier) for tier in tiers]
    if ends_at_equals(rule) and any(len(tier) > 1 for tier in choice):
        # The rule would accept the vote, but silently ignore everything from the tie on.
        raise Refused(
            "choice",
            f"With this counting rule, two options cannot share a place. Put one after the other. Write: {describe_answer_format(question)}",
        )
    if choice and has_unnamed_last(rule):
        ranked = {number for tier in choice for number in tier}
        unranked = [number for number in range(len(question.options)) if number not in ranked]
        choice += [unranked] if unranked else []
    return choice


def _require_valid(question: BallotQuestion, choice: Any) -> Any:
    fault = check_choice(question, choice)
    if fault is not None:
        raise Refused(fault.rule, f"{fault.message} Write: {describe_answer_format(question)}")
    return choice


def _parse_ticks(question: BallotQuestion, text: str, find: _Find) -> list[list[int]]:
    """Parse the candidates whom a voter wants, `none` or `abstain`. An empty text abstains."""
    word = normalized_name(text)
    options = len(question.options)
    if word not in map(normalized_name, question.options):
        if word in ("", "abstain", "abstention"):
            return []
        if word in (*_BLANK_WORDS, "no", "no one"):
            return build_election_choice(options - 1, ())
    return _build_ticks(question, _split_options(question, text, ","), find)


def _build_ticks(question: BallotQuestion, names: Sequence[str], find: _Find) -> list[list[int]]:
    ticked = {find(question.options, name) for name in names}
    options = len(question.options)
    if options - 1 in ticked and len(ticked) > 1:
        raise Refused("choice", f"Name candidates or no one, not both. Write: {describe_answer_format(question)}")
    return build_election_choice(options - 1, ticked - {options - 1})


def _parse_answer(answers: Sequence[str], text: str, find: _Find) -> str:
    wanted = normalized_name(text)
    begun = [index for index, answer in enumerate(answers) if wanted and answer.startswith(wanted)]
    if begun:
        with suppress(UnclearOption):  # Its message offers positions, which answers do not have.
            return answers[find(answers, text)]
    message = f"{text!r} is not an answer to this question. Answer one of {', '.join(answers)}."
    raise UnclearOption(message, begun)


def _is_blank(question: BallotQuestion, text: str) -> bool:
    """Return whether `text` chooses nothing. If an option is called 'No one', that word chooses the option."""
    word = normalized_name(text)
    return word in _BLANK_WORDS and not (
        word and any(normalized_name(option).startswith(word) for option in question.options)
    )


def _get_blank_word(question: BallotQuestion, usual: str) -> str:
    """Return the word to type for an empty vote: `usual`, or another one if that is the name of an option."""
    return next((word for word in (usual, *_BLANK_WORDS[1:]) if _is_blank(question, word)), "")


def _split_options(question: BallotQuestion, text: str, separator: str) -> list[str]:
    """Split `text` at a separator. The full name of an option stays whole, even if it contains the separator."""
    if _is_blank(question, text):
        return []
    names = [normalized_name(option) for option in question.options]
    has_values = get_rule(question).takes in (ScoreElection, BudgetElection)
    parts = text.split(separator)
    items: list[str] = []
    # No valid vote has more items than there are options, so the rest need not be searched.
    while parts and len(items) < len(names):
        length = _count_name_parts(parts, separator, names, has_values=has_values)
        items.append(separator.join(parts[:length]))
        parts = parts[length:]
    items += parts
    are_names = all(normalized_name(item) in names and not item.strip().isdecimal() for item in items)
    cuts_digits = any(left[-1:].isdecimal() and right[:1].isdecimal() for left, right in pairwise(items))
    if separator == "," and cuts_digits and not are_names and _may_split_number(normalized_name(text), names):
        raise Refused(
            "choice",
            f"It is unclear whether a comma in {text.strip()!r} is part of a number. Write the options' numbers instead, such as #1, #2.",
        )
    return items


def _count_name_parts(parts: Sequence[str], separator: str, names: Sequence[str], *, has_values: bool) -> int:
    """Return how many parts of a split list belong to its first option. Raise `Refused` if there are two readings.

    has_values: whether a value such as `=3` can follow a name.
    """
    compound = [name for name in names if separator in name]
    longest = max((name.count(separator) + 1 for name in compound), default=1)
    for length in range(min(longest, len(parts)), 1, -1):
        text = separator.join(parts[:length]).strip()
        wanted = normalized_name(text)
        if has_values and wanted not in names:
            wanted = re.sub(r" ?= ?\d+$", "", wanted)
        words = [word.strip() for word in wanted.split(separator)]
        is_list = all(word in names or re.fullmatch(r"#[0-9]+", word) for word in words)
        if wanted not in names:
            if is_list or length > _MAX_INEXACT_PARTS or not all(words) or not match_options(wanted, compound):
                continue
            meanings = [(word, list_meanings(word, names)) for word in words]
            named = {found[0] for word, found in meanings if found and (len(found) == 1 or word.isdecimal())}
            is_list = len(named) == length
        if is_list:
            raise Refused(
                "choice",
                f"{text!r} is the name of one option, but also a list of others. Write their numbers instead, such as #1.",
            )
        return length
    return 1


def _may_split_number(text: str, names: Sequence[str]) -> bool:
    """Return whether a comma in a list may be a decimal comma, as in `1,2 kg` among options such as `1,5 kg`."""
    if "=" in text:
        return False
    if re.fullmatch(r"[#\d, ]+", text):
        return any(re.fullmatch(r"\d+[.,]\d+", name) for name in names)
    return any(re.search(r"\d[.,]\d", name) for name in names)


def _parse_option_values(
    question: BallotQuestion, text: str, find: _Find, default: int | None = None
) -> list[tuple[int, int]]:
    names = [normalized_name(option) for option in question.options]
    values: dict[int, int] = {}
    for item in _split_options(question, text, ","):
        name, separator, value = item.rpartition("=")
        if separator and normalized_name(item) in names:
            if normalized_name(name) in names:
                raise Refused(
                    "choice",
                    f"{item.strip()!r} is the name of one option, but also a value for another. Write its number instead, such as #1=2.",
                )
            separator = ""
        if not separator and default is None:
            raise Refused("choice", f"{item.strip()!r} has no grade. Write: {describe_answer_format(question)}")
        if separator and not re.fullmatch(r"\s*\d{1,9}\s*", value, re.ASCII):
            raise Refused(
                "choice", f"{value.strip()!r} is not a whole number. Write: {describe_answer_format(question)}"
            )
        number = find(question.options, name if separator else item)
        if number in values:
            raise Refused("choice", f"'{question.options[number]}' is named twice. Name each one once.")
        values[number] = int(value) if separator else default or 0
    return list(values.items())


def _trim_repeated(amounts: list[int]) -> list[int]:
    """Drop repeated amounts from the end of a pledge, as people do when typing: `[60, 80, 80]` becomes `[60, 80]`."""
    last = next(index for index, amount in enumerate(amounts) if amount == amounts[-1])
    return amounts[: last + 1]


def format_choice(question: BallotQuestion, choice: Any) -> str:
    """Format the stored choice of a valid vote as a voter would type it, such as `yes`, `B > A` or `A=3, B=5`."""
    rule = get_rule(question)
    options = question.options
    if rule.answers:
        return str(choice)
    if (pledge := read_pledge_question(question)) is not None:
        return "; ".join(", ".join(map(str, _trim_repeated(amounts))) for amounts in pledge.to_amounts(choice))
    if is_election(question) and not choice:
        return "abstain"
    if is_election(question) and (ticked := read_ticks(choice, len(options))) is not None:
        return ", ".join(options[number] for number in ticked) or options[-1]
    if rule.takes is RankedElection:
        text = " > ".join(" = ".join(options[number] for number in tier) for tier in choice)
        blank = "nobody"
    elif rule.takes is ApprovalElection:
        text = ", ".join(options[number] for number in choice)
        blank = "none"
    elif rule.takes is ScoreElection:
        text = ", ".join(f"{options[n]}={grade}" for n, grade in enumerate(choice) if grade is not None)
        blank = "none"
    else:
        is_unweighted = all(points == 1 for _, points in choice)
        text = ", ".join(options[n] if is_unweighted else f"{options[n]}={points}" for n, points in choice)
        blank = "nothing"
    return text or _get_blank_word(question, blank)


def format_exact_choice(question: BallotQuestion, choice: Any) -> str:
    """Format a valid choice as an argument that `read_choice` reads back: with names if they do, else positions."""
    text = format_choice(question, choice)
    is_typeable = text.isprintable() and not text.startswith("-")
    with suppress(Refused):  # The names have several readings.
        if is_typeable and read_choice(question, text) == choice:
            return text
    positions = [format_position(question.options, index) for index in range(len(question.options))]
    return format_choice(replace(question, options=positions), choice) if choice else ""
