"""Explain the result of a vote that shares out money: who wanted what, how much was missing, and how much is left."""

from collections.abc import Mapping, Sequence
from fractions import Fraction
from math import ceil
from typing import Any

from folkmoot.formats.documents.budget_rounds import list_budget_rounds
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.schemas.ballots import QuestionAnswer


def describe_wishing_voters(question: QuestionAnswer, choices: Sequence[Any], language: Language) -> list[str]:
    """Say for each option of a budget vote how many of the counted `choices` want it. Empty if none does."""
    counts = _add_wishes(question, [(1, choice) for choice in choices])
    return [
        language.ngettext("%(number)s wants it", "%(number)s want it", int(one), number=one) if one else ""
        for one in counts
    ]


def describe_wishing_shares(
    question: QuestionAnswer, votes: Sequence[tuple[Fraction | int, Any]], language: Language
) -> list[str]:
    """Do as `describe_wishing_voters` in percent, for votes that are shared. votes: each choice after its weight."""
    whole = sum(weight for weight, _ in votes)
    percents = (max(1, round(100 * one / whole)) if one else 0 for one in _add_wishes(question, votes))
    shares = (f"{one}\u00a0%" if one else "" for one in percents)
    return [share and language.gettext("%(share)s of the votes want it", share=share) for share in shares]


def _add_wishes(question: QuestionAnswer, votes: Sequence[tuple[Fraction | int, Any]]) -> list[Fraction]:
    totals = [Fraction(0) for _ in question.options]
    for weight, choice in votes:
        for option in {option for option, points in choice if points}:
            totals[option] += weight
    return totals


def describe_wishes(
    question: QuestionAnswer, result: Mapping[str, Any], support: Sequence[str], language: Language
) -> dict[str, str]:
    """Map each option of a budget vote to a phrase: how many voters wanted it, and how much money was missing.

    support: the first part of each phrase, or an empty one if no one wanted the option.
    """
    rounds = list_budget_rounds(question.settings, result)
    funds = {round["project"]: Fraction(round["funds"]) for round in rounds if "funds" in round}
    if _spends_the_rest(question):
        funds = dict.fromkeys(funds, Fraction(get_money_left(question, result)))
    phrases = {}
    for index, name in enumerate(question.options):
        phrases[name] = support[index]
        if not support[index]:
            phrases[name] = language.gettext("no one wants it")
        elif index not in result["elected"] and index in funds:
            missing = ceil(question.settings["costs"][index] - funds[index])
            phrases[name] = language.gettext(
                "%(wishes)s, %(missing)s missing", wishes=phrases[name], missing=language.number(missing)
            )
    return phrases


def _spends_the_rest(question: QuestionAnswer) -> bool:
    """Return whether a budget vote's rule pays for every wanted option that the remaining money covers."""
    return "-utilitarian/" in question.rule


def describe_completion(question: QuestionAnswer, result: Mapping[str, Any], language: Language) -> list[str]:
    """Explain how a budget vote spent the money that equal shares would have left. Empty if it did not."""
    sentences = []
    rounds = result["rounds"]
    if any("by" in round for round in rounds):
        sentences.append(
            language.gettext("That would have left money unspent, so everyone’s share was raised by the same amount.")
        )
    if added := [question.options[round["project"]] for round in rounds if "left" in round and "value" in round]:
        text = language.gettext(
            "Also paid for, from the money that was left: %(options)s.", options=language.format_list(added)
        )
        sentences.append(text)
    return sentences


def describe_shares(question: QuestionAnswer, voted: int, language: Language) -> str:
    """Explain that each voter in a vote about a budget had an equal share of the money, and how large that share was.

    voted: how many people voted.
    """
    share = Fraction(question.settings["budget"], max(voted, 1))
    return language.gettext(
        "Each of the %(voted)s who voted had an equal share of the money: %(share)s. Something is paid for if those who want it have enough left between them.",
        voted=voted,
        share=language.number(int(share)),
    )


def get_money_left(question: QuestionAnswer, result: Mapping[str, Any]) -> int:
    """Return how much money is left after a vote that shared out a budget."""
    return int(question.settings["budget"] - sum(question.settings["costs"][index] for index in result["elected"]))


def list_affordable_options(question: QuestionAnswer, result: Mapping[str, Any]) -> list[tuple[str, int]]:
    """List `(name, cost)` for the options that a budget vote did not fund, but that the money left would cover."""
    left = get_money_left(question, result)
    costs = question.settings["costs"]
    return [
        (name, costs[index])
        for index, name in enumerate(question.options)
        if index not in result["elected"] and costs[index] <= left
    ]
