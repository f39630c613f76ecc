"""Format a member's choice in a ballot, and the caption for the chart of a ballot's result."""

from collections.abc import Mapping, Sequence
from fractions import Fraction
from typing import Any, Final

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.formats.parsing.elections import is_election, read_ticks
from folkmoot.formats.parsing.pledges import read_pledge_question, restore_question
from folkmoot.views.messages.ballots.budget_results import get_money_left
from folkmoot.views.messages.ballots.pledges import format_amounts
from folkmoot.views.schemas.ballots import QuestionAnswer, ResultLine
from folkmoot_protocol.tellers.question_fields import BallotQuestion

ANSWER_LABELS: Final = {
    "yes": gettext_noop("Yes"),
    "no": gettext_noop("No"),
    "abstain": gettext_noop("Abstain"),
    "agree": gettext_noop("I agree"),
    "disagree": gettext_noop("I disagree"),
    "block": gettext_noop("I can’t live with it"),
}
"""Fixed answer to a question, such as `yes` -> its label."""


def format_choice(question: QuestionAnswer | BallotQuestion, choice: Any, language: Language) -> str:
    """Format a member's vote as translated text with the options' names, such as `Ali, then Mei` for a ranking."""
    from folkmoot_protocol.counting.elections import BudgetElection, QuestionElection, RankedElection, ScoreElection
    from folkmoot_protocol.counting.rules import COUNTING_RULES

    rule = COUNTING_RULES[question.rule]
    options = question.options
    if (pledge_question := read_pledge_question(question)) is not None:
        return format_amounts(pledge_question, choice, language)
    if rule.takes is QuestionElection:
        return language.gettext(ANSWER_LABELS[choice]) if choice in ANSWER_LABELS else str(choice)
    if is_election(question) and not choice:
        return language.gettext("Abstain")
    if is_election(question) and (ticked := read_ticks(choice, len(options))) is not None:
        text = language.format_list([options[index] for index in ticked])
    elif rule.takes is RankedElection:
        tiers = [
            language.format_list([options[number] for number in tier]) for tier in _drop_unranked_tier(question, choice)
        ]
        text = tiers[0] if tiers else ""
        for tier in tiers[1:]:
            text = language.gettext("%(before)s, then %(after)s", before=text, after=tier)
    elif rule.takes is ScoreElection:
        text = language.join_parts(f"{options[index]} {mark}" for index, mark in enumerate(choice) if mark is not None)
    elif rule.takes is BudgetElection and "points" in rule.name:
        text = language.join_parts(f"{options[index]} {points}" for index, points in choice if points)
    else:
        indexes = [pair[0] for pair in choice] if rule.takes is BudgetElection else choice
        text = language.format_list([options[index] for index in indexes]) if indexes else ""
    return text or language.gettext("None of them")


def _drop_unranked_tier(
    question: QuestionAnswer | BallotQuestion, tiers: Sequence[Sequence[int]]
) -> Sequence[Sequence[int]]:
    """Remove the last tier of a voter's ranking if it only collects the options that the voter left unranked.

    A tier is a group of equally ranked options. With four options, `[[0], [2], [1, 3]]` becomes `[[0], [2]]`.
    """
    ranks_all = sum(map(len, tiers)) == len(question.options)
    return tiers[:-1] if ranks_all and len(tiers) > 1 and len(tiers[-1]) > 1 else tiers


def describe_medians(medians: Mapping[str, str], language: Language) -> str:
    """Say which median grade each option got, for ballots that only ask for grades.

    medians: option -> grade.
    """
    return language.gettext(
        "The middle rating for each: %(marks)s.",
        marks=language.join_parts(f"{name} {mark}" for name, mark in medians.items()),
    )


def describe_count_chart(
    question: QuestionAnswer, result: dict[str, Any] | None, language: Language, brief: ResultLine | None = None
) -> str | None:
    """Return the caption for the chart of a ballot's result, such as `In the last round, Ali had the most votes.`

    None if there is no chart.

    result: the count as plain data; None if there is none.
    brief: its summary. If that shows that the winners were not wanted, the caption does not praise them.
    """
    from folkmoot.formats.documents.result_explanation import get_median_marks, list_ties
    from folkmoot_protocol.counting.elections import ApprovalElection, BudgetElection, QuestionElection, ScoreElection
    from folkmoot_protocol.counting.rules import COUNTING_RULES

    rounds = (result or {}).get("rounds") or [{}]
    if result is None or "refused" in result or "digest" in rounds[0]:
        return None
    if read_pledge_question(question) is not None:
        return language.gettext("Each bar shows what we would give together. The line shows what we need.")
    rule = COUNTING_RULES[question.rule]
    first = rounds[0]
    elected = result["elected"]
    if brief is not None and brief.by_weight and rule.takes is not BudgetElection:
        return language.gettext("The count, by the communes’ weights")
    if rule.takes is QuestionElection:
        return _describe_answers(dict(first["answers"]), language)
    if is_election(question):
        return language.gettext("The yes votes for each candidate")
    names = [question.options[index] for index in elected]
    if rule.takes is BudgetElection:
        budget = question.settings["budget"]
        return language.gettext(
            "%(spent)s of %(budget)s is allocated.",
            spent=language.number(budget - get_money_left(question, result)),
            budget=language.number(budget),
        )
    if not names:
        return language.gettext("Nothing was chosen.")
    if brief is not None and brief.unwanted and brief.unwanted.is_prominent:
        return language.gettext("The votes for each option")
    if ties := list_ties(question, result):
        return " ".join(
            language.gettext("%(options)s did equally well.", options=language.format_list(tied)) for tied in ties
        )
    listed = language.format_list(names)
    if rule.takes is ApprovalElection:
        return language.ngettext(
            "%(options)s suits more of us than the others.",
            "%(options)s suit more of us than the others.",
            len(names),
            options=listed,
        )
    if rule.takes is ScoreElection:
        if medians := get_median_marks(restore_question(question), result):
            return describe_medians(medians, language)
        if "medians" in first:
            return _describe_best_medians(question, first["medians"], elected, language)
        return language.ngettext(
            "%(options)s has the best ratings.", "%(options)s have the best ratings.", len(names), options=listed
        )
    if "pairwise" in first:
        wins = first["pairwise"]
        best = elected[0]
        beaten = [
            Fraction(wins[best][other]) > Fraction(wins[other][best]) for other in range(len(wins)) if other != best
        ]
        if all(beaten):
            return language.gettext("More of us prefer %(option)s to each of the others.", option=names[0])
        return language.gettext("No option beats all the others; %(option)s comes closest.", option=names[0])
    if "quota" in first:
        return language.ngettext(
            "%(options)s has enough votes for a seat.",
            "%(options)s have enough votes for a seat.",
            len(names),
            options=listed,
        )
    return language.gettext("In the last round, %(option)s had the most votes.", option=names[0])


def _describe_best_medians(
    question: QuestionAnswer, medians: Sequence[int | None], elected: Sequence[int], language: Language
) -> str:
    """Say which options won with the best median grade, or that a tie was broken by the grades next to the median."""
    last = medians[elected[-1]]
    if equal := [index for index, mark in enumerate(medians) if mark == last and index not in elected]:
        return language.gettext(
            "%(options)s have the same middle rating, so the ratings next to it decide.",
            options=language.format_list([question.options[index] for index in sorted([elected[-1], *equal])]),
        )
    return language.ngettext(
        "%(options)s has the best middle rating.",
        "%(options)s have the best middle ratings.",
        len(elected),
        options=language.format_list([question.options[index] for index in elected]),
    )


def _describe_answers(answers: dict[str, Any], language: Language) -> str:
    if "agree" in answers:  # The chart has a bar for each answer, so the caption need not list them.
        return language.gettext(
            "%(yes)s of %(voted)s agree.", yes=answers["agree"], voted=sum(map(Fraction, answers.values()))
        )
    text = language.gettext("%(yes)s for, %(no)s against.", yes=answers["yes"], no=answers["no"])
    if not Fraction(answers["abstain"]):
        return text
    return " ".join((text, language.gettext("%(number)s abstained.", number=answers["abstain"])))
