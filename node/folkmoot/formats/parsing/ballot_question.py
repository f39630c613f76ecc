"""Questions of ballots: parse them from the options of the command, and describe how they are counted."""

import re
from collections.abc import Mapping, Sequence
from itertools import count, repeat
from typing import Any, Final

from folkmoot.errors import Refused
from folkmoot.formats.parsing.costs import find_total_row, has_several_currencies, split_at_equals
from folkmoot.formats.parsing.counting_rules import find_rule
from folkmoot.formats.parsing.elections import is_election
from folkmoot.formats.parsing.ignored_settings import check_settings_are_used
from folkmoot.formats.parsing.option_lookup import find_option, format_position
from folkmoot.formats.parsing.pledges import read_pledge_question
from folkmoot.formats.parsing.typed_amounts import parse_money, suggest_money_format
from folkmoot.support.name_matching import normalized_name
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.counting.elections import (
    ApprovalElection,
    BudgetElection,
    QuestionElection,
    RankedElection,
    ScoreElection,
)
from folkmoot_protocol.counting.rules import COUNTING_RULES, CountingRule
from folkmoot_protocol.counting.sortition import Pool
from folkmoot_protocol.tellers.ballot_question import check_question
from folkmoot_protocol.tellers.question_fields import BallotQuestion

_DEFAULT_PEOPLE: Final = 25
"""The number of voters that `describe_answer_format` assumes if it is not given."""

DEFAULT_QUESTION_RULE: Final = "majority-simple/1"
"""The counting rule for a yes-or-no question, unless another one is given."""
DEFAULT_OPTIONS_RULE: Final = "approval/1"
"""The counting rule for options, unless another one is given: voters name all that suit them."""
_UNSAFE_CHARACTERS: Final = frozenset('"$`\\!,>=#')
"""Characters that a shell interprets inside quotes, or that `parse_choice` reads as separators."""
_EXAMPLE_SETTINGS: Final = {"threshold": "at_least:2/3", "budget": "1000"}
"""Example values for settings that a rule requires."""
_THRESHOLDS: Final = ("quorum", "threshold", "block_threshold")
_THRESHOLD_TEXTS: Final = {"at_least": "at least", "more_than": "more than"}
_BASE_TEXTS: Final = {"decided": "yes and no", "cast": "all votes cast", "roll": "the whole roll"}
_BLOCK_TEXTS: Final = {
    "stops": "a single block stops it",
    "share": "enough blocks stop it",
    "refers": "a block sends it back for more discussion",
    "disagrees": "a block counts like a disagreement",
}


def get_rule(question: BallotQuestion) -> CountingRule:
    """Return the rule that counts a question. A council never opens a ballot with an unknown rule."""
    return COUNTING_RULES[question.rule]


def parse_question(
    rule: str | None,
    options: Sequence[str],
    seats: int,
    settings: Sequence[str],
    people: int,
    *,
    for_command: bool = True,
) -> BallotQuestion:
    """Build and check a ballot's question from command-line arguments.

    Raises `Refused`, which says what to write instead.

    rule: the name of the counting rule, or None for the default.
    options: the answers from which voters choose; empty for a yes-or-no question.
    seats: how many options can win.
    settings: settings of the counting rule, such as `quorum=at_least:1/2`.
    people: how many may vote.
    for_command: whether errors may name the command's options.
    """
    if rule is None and len(options) == 1:
        raise Refused(
            "ballot-rule",
            f"There must be at least two options. Add another{' with --option' if for_command else ''}, or leave them out to ask for yes or no.",
        )
    counting_rule = find_rule(rule or (DEFAULT_OPTIONS_RULE if options else DEFAULT_QUESTION_RULE))
    names = [collapse_spaces(option) for option in options]
    parsed_settings: dict[str, Any] = {}
    if counting_rule.takes is BudgetElection and has_several_currencies(list_typed_amounts(options, settings)):
        raise Refused("ballot-costs", "These amounts are in different currencies. Write them all in one.")
    if counting_rule.takes is BudgetElection and not any(setting.startswith("costs=") for setting in settings):
        names, parsed_settings["costs"] = _parse_costs(names, for_command=for_command)
    if len({normalized_name(option) for option in names}) != len(names):
        raise Refused("ballot-options", "Two options have the same name. Give each one a different name.")
    for setting in settings:
        name, separator, value = setting.partition("=")
        if not separator or not value:
            raise Refused("ballot-setting", f"{setting!r} is not a setting. Write it like quorum=at_least:1/2.")
        parsed_settings[name.strip()] = _parse_setting(name.strip(), value.strip(), names)
    question = BallotQuestion(counting_rule.name, names, seats, parsed_settings)
    check_settings_are_used(question)
    fault = check_question(question, people)
    if fault is not None:
        missing = re.search(r"needs the setting '(\w+)'", fault.message) if for_command else None
        hint = "" if missing is None else f" Add: --setting {missing[1]}={_EXAMPLE_SETTINGS.get(missing[1], '5')}"
        raise Refused(fault.rule, f"{fault.message[:1].upper()}{fault.message[1:]}{hint}")
    if counting_rule.takes is BudgetElection and (total := find_total_row(names, parsed_settings["costs"])):
        raise Refused("ballot-costs", f"{total!r} looks like a total. Leave it out, or rename it if it is a project.")
    return question


def list_typed_amounts(options: Sequence[str], settings: Sequence[str]) -> list[str]:
    """List a budget and its costs as they were typed. The arguments are those of `parse_question`."""
    values = {name.strip(): value for name, _, value in (setting.partition("=") for setting in settings)}
    costs = values["costs"].split(",") if "costs" in values else [split_at_equals(option)[1] for option in options]
    return [amount.strip() for amount in (values.get("budget", ""), *costs)]


def _parse_costs(options: Sequence[str], *, for_command: bool) -> tuple[list[str], list[int]]:
    """Split options such as `Bench=300` into their names and costs."""
    parts = [split_at_equals(option) for option in options]
    if not parts or not all(name and amount for name, amount in parts):
        raise Refused(
            "ballot-costs",
            "Add the cost of each option, such as --option Bench=300 --option Lamp=120, and the budget, such as --setting budget=1000."
            if for_command
            else "Add the cost to each option, such as 'Bench=300', and give the setting 'budget'.",
        )
    return [name for name, _ in parts], [_parse_whole_money(amount) for _, amount in parts]


def _parse_whole_money(text: str) -> int:
    """Parse an amount of money without cents, because votes can only share out whole amounts."""
    amount = parse_money(text)
    if isinstance(amount, int):
        return amount
    if amount is None:
        _check_digits(text, 15)
        raise Refused(
            "ballot-costs",
            f"{text!r} is not a clear amount. Write {suggest_money_format(text, 'a whole number such as 1500')}.",
        )
    raise Refused(
        "ballot-costs",
        f"Costs and the budget are whole numbers only, and {text!r} has cents. Round all of them, or write all of them in cents, like {int(amount * 100)}.",
    )


def list_unaffordable(options: Sequence[str], settings: Mapping[str, Any]) -> list[str]:
    """List the options that cost more than the whole budget, which are probably typing errors."""
    budget = settings.get("budget")
    costs = settings.get("costs", ())
    return [option for option, cost in zip(options, costs, strict=False) if budget is not None and cost > budget]


def _parse_setting(name: str, text: str, options: Sequence[str]) -> Any:
    if name in _THRESHOLDS:
        match = re.fullmatch(r"(at_least|more_than):(\d{1,7})/(\d{1,7})", text.replace(" ", "_"))
        if match is None:
            _check_digits(text, 7)
            raise Refused("ballot-setting", f"Write a threshold like {name}=at_least:2/3 or {name}=more_than:1/2.")
        return [match[1], int(match[2]), int(match[3])]
    if name == "status_quo":
        try:
            return find_option(options, text, has_short_forms=False)
        except Refused as refused:
            problem = f"The status quo has to be one of the options, and {text!r} is not."
            raise Refused("ballot-setting", f"{problem} Write its whole name, or a position such as #1.") from refused
    if name == "classes":
        return [part.strip() for part in text.split(",")]
    if name == "shares":
        shares = [
            re.fullmatch(r"\s*(.+?)\s*:\s*(\d{1,7})\s*/\s*(\d{1,7})\s*", part, re.ASCII) for part in text.split(",")
        ]
        if not all(shares):
            _check_digits(text, 7)
            raise Refused("ballot-setting", "Write the shares of classes like shares=workers:1/2,users:1/2.")
        return [[match[1], int(match[2]), int(match[3])] for match in shares if match]
    if name == "costs":
        parts = [part.strip() for part in text.split(",")]
        if not all(any(map(str.isdecimal, part)) for part in parts):
            raise Refused("ballot-setting", "Write the costs as whole numbers with commas, like costs=300,120,80.")
        return [_parse_whole_money(part) for part in parts]
    if name == "budget" and any(map(str.isdecimal, text)):
        return _parse_whole_money(text)
    _check_digits(text, 18)
    return int(text) if text.isascii() and text.isdecimal() else text


def _check_digits(text: str, limit: int) -> None:
    """Raise `Refused` if a number in `text` has more than `limit` digits."""
    if any(len(digits) > limit for digits in re.findall(r"\d+", text)):
        raise Refused("ballot-setting", f"One of the numbers is too long. The limit is {limit} digits.")


def format_threshold(value: Sequence[Any]) -> str:
    """Format `["at_least", 2, 3]` as `at least 2/3`."""
    comparison, numerator, denominator = value
    return f"{_THRESHOLD_TEXTS.get(comparison, comparison)} {numerator}/{denominator}"


def describe_terms(question: BallotQuestion) -> list[str]:
    """Describe how a ballot's votes are counted, in phrases such as `3 are chosen` or `grades go from 0 to 5`.

    They cover the counting rule, the number of winners, and settings such as the required majority. Pass the
    question through `drop_ignored_settings` first.
    """
    if (pledge := read_pledge_question(question)) is not None:
        totals = " and ".join(f"{need.whole:,}{need.name and f' ({need.name})'}" for need in pledge.needs)
        return [f"everyone offers three amounts, and the first set that adds up to {totals} counts"]
    if is_election(question):
        most = "one is elected" if question.seats == 1 else f"{question.seats} are elected"
        return [f"a candidate needs more yes than no ({question.rule})", f"at most {most}, by the most yes votes"]
    rule = get_rule(question)
    terms = [f"{rule.title} ({rule.name})"]
    settings = question.settings
    if question.seats > 1 or rule.takes not in (QuestionElection, BudgetElection):
        terms.append("one is chosen" if question.seats == 1 else f"{question.seats} are chosen")
    for name, value in sorted(settings.items()):
        if name == "threshold":
            base = _BASE_TEXTS.get(settings.get("base", "decided"), "") if rule.takes is QuestionElection else ""
            terms.append(f"it takes {format_threshold(value)}" + (f" of {base}" if base else " against the status quo"))
        elif name == "quorum":
            terms.append(f"the rule's own quorum is {format_threshold(value)} of the roll")
        elif name == "block":
            terms.append(_BLOCK_TEXTS.get(value, str(value)))
        elif name == "block_threshold":
            terms.append(f"enough means {format_threshold(value)} of all votes cast")
        elif name == "status_quo" and isinstance(value, int) and value < len(question.options):
            terms.append(f"'{question.options[value]}' stays in place if nothing wins against it")
        elif name == "best":
            terms.append(f"grades go from 0 to {value}")
        elif name == "budget":
            terms.append(f"there are {value} to spend")
        elif name == "shares" and rule.takes is Pool:
            terms.append(f"shares of the seats: {', '.join(f'{a}/{b} to {name}' for name, a, b in value)}")
    return terms


def has_unnamed_last(rule: CountingRule) -> bool:
    """Return whether, under this counting rule, options that a voter leaves out of a typed ranking share last place.

    Schulze's method itself does not rank omitted options below the others, but people expect that of a vote for one
    option. Programs can still cast a vote without the last place.
    """
    return rule.name.startswith("schulze-")


def ends_at_equals(rule: CountingRule) -> bool:
    """Return whether this counting rule ignores a voter's ranking from the first tie on, as Scottish STV law does."""
    return rule.name.startswith("stv-")


def _format_option(option: str, number: int, options: Sequence[str]) -> str:
    # People copy the whole line, so the opener of a ballot could hide a shell command in an option.
    if option.isprintable() and _UNSAFE_CHARACTERS.isdisjoint(option) and not option.startswith("-"):
        return option
    return format_position(options, number - 1)


def describe_answer_format(question: BallotQuestion, people: int = _DEFAULT_PEOPLE) -> str:
    """Return a hint on how to type a vote on this question, such as `"Oak > Larch", best first`.

    An example is always followed by its explanation, so that no hint can be pasted as a vote.
    Options are named by number if a shell would interpret characters of their names.

    people: how many are asked, if that is known.
    """
    rule = get_rule(question)
    if rule.answers:
        return " | ".join(rule.answers)
    if (pledge := read_pledge_question(question)) is not None:
        amounts = "; ".join(", ".join(map(str, need.example(pledge.shares or people))) for need in pledge.needs)
        return f'"{amounts}": what is easy, what if that is not enough, and the most'
    if rule.takes is Pool:
        return "nothing: lots are drawn"
    names = list(map(_format_option, question.options[:2], count(1), repeat(question.options)))
    if is_election(question):
        ticked = ", ".join(names[: len(question.options) - 1])
        return f'"{ticked}" for everyone you want (the others get a no), or none, or abstain'
    if rule.takes is RankedElection:
        ties = "" if ends_at_equals(rule) else "; use = for a tie"
        unnamed = "; options that you leave out come last" if ties and has_unnamed_last(rule) else ""
        return f'"{" > ".join(names)}" (best first{ties}{unnamed})'
    if rule.takes is ApprovalElection:
        return f'"{", ".join(names)}" for everything that you agree with, or none'
    if rule.takes is ScoreElection:
        best = question.settings.get("best", 5)
        return f'"{_format_pairs(names, best, 0)}" for every option, with a grade from 0 to {best}'
    total = f"there are {question.settings['budget']} to spend"
    if "points" in rule.name:
        return f'"{_format_pairs(names, 3, 1)}" for every project that you want, with its points ({total})'
    return f'"{", ".join(names)}" for every project that you want ({total})'


def _format_pairs(names: Sequence[str], *values: int) -> str:
    return ", ".join(f"{name}={value}" for name, value in zip(names, values, strict=False))
