"""Explain in the reader's language how a ballot was counted: the counting rule, and what happened in each round.

`folkmoot.formats.documents.result_explanation` gives the same explanation in English, with every figure. Both are based
on the result that the tellers signed.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from fractions import Fraction
from typing import Any, Final

from folkmoot.formats.documents.budget_rounds import list_budget_rounds
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.formats.parsing.elections import is_election
from folkmoot.formats.parsing.pledges import read_pledge_question
from folkmoot.views.schemas.ballots import ClassResult, QuestionAnswer
from folkmoot_protocol.counting.elections import (
    ApprovalElection,
    BudgetElection,
    QuestionElection,
    RankedElection,
    ScoreElection,
)
from folkmoot_protocol.counting.rules import COUNTING_RULES
from folkmoot_protocol.counting.sortition import Pool
from folkmoot_protocol.counting.stv import VOTE_UNIT

Data = Mapping[str, Any]

_MAX_LINES: Final = 12
"""The maximum number of lines of one kind, such as ties, shown for a count. Its certificate has all of them."""
_SIMPLE_MAJORITY: Final = {"share": "1/2", "strict": True}
_SHARE_TEXTS: Final = {
    Fraction(1, 2): gettext_noop("half"),
    Fraction(2, 3): gettext_noop("two thirds"),
    Fraction(3, 4): gettext_noop("three quarters"),
}
_THRESHOLD_TEXTS: Final = {
    ("decided", True): gettext_noop("More than %(share)s of those who vote yes or no have to vote yes."),
    ("decided", False): gettext_noop("At least %(share)s of those who vote yes or no have to vote yes."),
    ("cast", True): gettext_noop("More than %(share)s of those who vote have to vote yes."),
    ("cast", False): gettext_noop("At least %(share)s of those who vote have to vote yes."),
    ("roll", True): gettext_noop("More than %(share)s of those asked have to vote yes."),
    ("roll", False): gettext_noop("At least %(share)s of those asked have to vote yes."),
    ("consent", True): gettext_noop("Of those who agree or disagree, more than %(share)s have to agree."),
    ("consent", False): gettext_noop("Of those who agree or disagree, at least %(share)s have to agree."),
}


def describe_count(question: QuestionAnswer, result: Data | None, language: Language) -> list[str]:
    """Return sentences that explain a ballot's count: the rule, what happened in each round, and any ties drawn by lot.

    result: the result that the tellers signed. If it is None, the list is empty.
    """
    if result is None:
        return []
    if "refused" in result:
        return [language.gettext("The votes could not be counted in the way the question asked for.")]
    rounds = result["rounds"]
    if rounds and "digest" in rounds[0]:
        return [language.gettext("The count is too long to show here. The proof contains all of it.")]
    if read_pledge_question(question) is not None:
        return [
            language.gettext(
                "Everyone offered three amounts. We add up everyone’s first amounts, then the second, then the third, until there is enough."
            )
        ]
    if is_election(question):
        rule = language.gettext("A candidate needs more yes than no. Among those, the most yes votes win.")
        return [rule, *_describe_lots(question, result, language)]
    return [
        *_DESCRIBERS[COUNTING_RULES[question.rule].takes](question, result, language),
        *_describe_lots(question, result, language),
    ]


def describe_threshold(question: QuestionAnswer, result: Data | None, language: Language) -> list[str]:
    """Describe the majority that a ballot required, in whole sentences.

    Empty if a simple majority was enough and the vote was not tied.
    """
    round = ((result or {}).get("rounds") or [{}])[0]
    if "answers" not in round:
        return []
    lines = list(_describe_question_count(question, result or {}, language))
    if round["quorum"] is None and (round.get("base"), round["threshold"]) == ("decided", _SIMPLE_MAJORITY):
        return lines[2:]  # Only the sentence about a tie remains, if there was one.
    return lines


def describe_class_results(classes: Sequence[ClassResult], language: Language) -> list[str]:
    """Return sentences on whether each class of voters approved, such as `Workers: yes.`, if all classes must agree."""
    sentences = [language.gettext("This is approved only if each of these groups agrees:")] if classes else []
    for result in classes:
        sentence = (
            language.gettext("%(part)s: yes.", part=result.name)
            if result.adopted
            else language.gettext("%(part)s: no.", part=result.name)
        )
        sentences.append(sentence)
    return sentences


def _join_options(question: QuestionAnswer, indexes: Sequence[int], language: Language) -> str:
    return language.format_list([question.options[index] for index in indexes])


def format_share(share: Any, language: Language) -> str:
    """Format a fraction, in words if it is a common one: `two thirds`."""
    exact = Fraction(share)
    return language.gettext(_SHARE_TEXTS[exact]) if exact in _SHARE_TEXTS else f"{exact.numerator}/{exact.denominator}"


def _format_votes(question: QuestionAnswer, votes: Sequence[Any], language: Language, unit: int = 1) -> str:
    """Format votes as `Ali 3, Mei 1`, the most first. Options without votes are left out.

    votes: the number of votes for each option, in order.
    unit: the value in `votes` that stands for one whole vote, for counts in fixed-point numbers.
    """
    ranked = sorted((-Fraction(value) / unit, index) for index, value in enumerate(votes) if Fraction(value))
    return language.join_parts(f"{question.options[index]} {language.number(-value)}" for value, index in ranked)


# --- yes/no and consent questions -------------------------------------------------------------


def describe_needed_turnout(share: Fraction, is_strict: bool, language: Language) -> str:
    """Say how many have to vote. is_strict: whether `share` itself is too few."""
    words = format_share(share, language)
    if is_strict:
        return language.gettext("More than %(share)s of those asked have to take part.", share=words)
    return language.gettext("At least %(share)s of those asked have to take part.", share=words)


def describe_needed_majority(base: str, share: Fraction, is_strict: bool, language: Language) -> str:
    """Say how many have to be in favour. base: `decided`, `cast`, `roll` or `consent`."""
    return language.gettext(_THRESHOLD_TEXTS[base, is_strict], share=format_share(share, language))


def _describe_question_count(question: QuestionAnswer, result: Data, language: Language) -> Iterator[str]:
    round = result["rounds"][0]
    answers = dict(round["answers"])
    if round["quorum"] is not None:
        yield describe_needed_turnout(Fraction(round["quorum"]["share"]), round["quorum"]["strict"], language)
    if round["outcome"] == "no quorum":
        yield language.gettext("%(voted)s of %(people)s did.", voted=round["cast"], people=round["roll"])
        return
    if round["outcome"] in ("blocked", "referred"):
        if round["block_threshold"] is None:
            yield language.gettext("It is stopped if even one person cannot live with it.")
        else:
            share = format_share(round["block_threshold"]["share"], language)
            yield language.gettext("It is stopped if %(share)s of those who vote cannot live with it.", share=share)
        yield language.gettext(
            "%(blocks)s of %(voted)s cannot live with it.", blocks=answers["block"], voted=round["cast"]
        )
        return
    needed = round["threshold"]
    yield describe_needed_majority(round.get("base", "consent"), Fraction(needed["share"]), needed["strict"], language)
    yes_votes = answers.get("yes", answers.get("agree"))
    yield language.gettext(
        "%(yes)s of %(whole)s did.", yes=language.number(yes_votes), whole=language.number(round["whole"])
    )
    if round["outcome"] == "rejected" and answers.get("yes") == answers.get("no") and Fraction(yes_votes or 0):
        yield language.gettext("With as many for as against, nothing changes.")


# --- approvals and scores ---------------------------------------------------------------------


def _describe_approvals(question: QuestionAnswer, result: Data, language: Language) -> Iterator[str]:
    yield language.gettext("Everyone ticks each answer that suits them.")
    yield _describe_winners(question, language.gettext("The answer with the most ticks is chosen."), language)
    yield _describe_order(question, result["rounds"][0]["sums"], language)


def _describe_scores(question: QuestionAnswer, result: Data, language: Language) -> Iterator[str]:
    round = result["rounds"][0]
    yield language.gettext("Everyone rates each answer from 0 to %(best)s.", best=question.settings["best"])
    if "sums" in round:
        yield _describe_winners(
            question,
            language.gettext("The ratings are added up, and the answer with the highest total is chosen."),
            language,
        )
        yield _describe_order(question, round["sums"], language)
        return
    yield language.gettext("The ratings for each answer are put in order, best first. The one in the middle counts.")
    for name, mark in list(zip(question.options, round["medians"], strict=True))[:_MAX_LINES]:
        if mark is None:
            yield language.gettext("No one rated %(option)s.", option=name)
        else:
            yield language.gettext("The middle rating for %(option)s is %(mark)s.", option=name, mark=mark)


def _describe_winners(question: QuestionAnswer, single_winner_text: str, language: Language) -> str:
    if question.seats == 1:
        return single_winner_text
    return language.gettext("The top %(seats)s are chosen.", seats=question.seats)


def _describe_order(question: QuestionAnswer, votes: Sequence[Any], language: Language) -> str:
    return _format_votes(question, votes, language) or language.gettext("No one chose any of them.")


# --- rankings ---------------------------------------------------------------------------------


def _describe_rankings(question: QuestionAnswer, result: Data, language: Language) -> Iterator[str]:
    yield language.gettext("Everyone ranks the answers.")
    first = result["rounds"][0]
    if "pairwise" in first:
        yield from _describe_pairs(question, result, language)
    elif "quota" in first:
        yield from _describe_seats(question, result["rounds"], language)
    else:
        yield language.gettext(
            "Each vote goes to its first choice. The one with the fewest votes is out, and those votes go to their next choice."
        )
        for number, round in enumerate(result["rounds"], 1):
            yield _describe_round(question, number, round["votes"], 1, language)
            if round["excluded"] is not None:
                yield language.gettext("%(option)s is out.", option=question.options[round["excluded"]])


def _describe_round(question: QuestionAnswer, number: int, votes: Sequence[Any], unit: int, language: Language) -> str:
    text = _format_votes(question, votes, language, unit) or language.gettext("no votes")
    return language.gettext("Round %(number)s: %(votes)s.", number=number, votes=text)


def _describe_pairs(question: QuestionAnswer, result: Data, language: Language) -> Iterator[str]:
    round = result["rounds"][0]
    names = question.options
    wins = round["pairwise"]
    yield language.gettext(
        "For each pair, we see which one more of us ranked higher. The one that beats all the others is chosen."
    )
    pairs = [(a, b) for a in range(len(names)) for b in range(a + 1, len(names))]
    for a, b in pairs[:_MAX_LINES]:
        first, second = (a, b) if Fraction(wins[a][b]) >= Fraction(wins[b][a]) else (b, a)
        yield language.gettext(
            "%(first)s against %(second)s: %(for_it)s to %(against)s.",
            first=names[first],
            second=names[second],
            for_it=language.number(wins[first][second]),
            against=language.number(wins[second][first]),
        )
    if len(pairs) > _MAX_LINES:
        rest = len(pairs) - _MAX_LINES
        yield language.ngettext("And %(number)s more pair.", "And %(number)s more pairs.", rest, number=rest)
    if round["dropped"]:
        dropped = _join_options(question, round["dropped"], language)
        yield language.gettext(
            "Not enough of us prefer %(options)s to “%(stays)s”.", options=dropped, stays=names[round["status_quo"]]
        )
    for best in result["elected"][:1]:
        others = [other for other in range(len(names)) if other != best and other not in round["dropped"]]
        if any(Fraction(wins[other][best]) >= Fraction(wins[best][other]) for other in others):
            yield language.gettext(
                "None of them beats all the others, so clear wins count for more than narrow ones. The proof shows how."
            )


def _describe_seats(question: QuestionAnswer, stages: Sequence[Data], language: Language) -> Iterator[str]:
    quota = language.number(Fraction(stages[0]["quota"]) / VOTE_UNIT)
    yield language.ngettext(
        "There is %(seats)s seat, and it takes %(quota)s votes.",
        "There are %(seats)s seats, and each takes %(quota)s votes.",
        question.seats,
        seats=question.seats,
        quota=quota,
    )
    yield language.gettext(
        "Each vote goes to its first choice. Votes beyond what a seat takes go to the next choices, and so do the votes of whoever has the fewest."
    )
    for number, stage in enumerate(stages, 1):
        if stage["action"] == "exclusion":
            yield language.gettext("%(option)s is out.", option=question.options[stage["candidate"]])
        yield _describe_round(question, number, stage["votes"], VOTE_UNIT, language)
        if stage["elected"]:
            chosen = _join_options(question, stage["elected"], language)
            yield language.ngettext(
                "%(options)s wins a seat.", "%(options)s win seats.", len(stage["elected"]), options=chosen
            )


# --- budgets and lots -------------------------------------------------------------------------


def _describe_budget(question: QuestionAnswer, result: Data, language: Language) -> Iterator[str]:
    yield language.gettext("Everyone has the same share of the money.")
    yield language.gettext("Something is paid for if those who want it have enough for it between them.")
    for round in list_budget_rounds(question.settings, result):
        if "by" in round:
            yield language.gettext(
                "Some money was left, so every share was raised by %(by)s.", by=language.number(round["by"])
            )
            continue
        name = question.options[round["project"]]
        if "rho" in round:
            yield language.gettext(
                "%(option)s is paid for: no one gives more than %(price)s.",
                option=name,
                price=language.number(round["price"]),
            )
        elif "value" in round:
            yield language.gettext("%(option)s is paid for from what was left over.", option=name)
        elif not Fraction(round["supporters"]):
            yield language.gettext("%(option)s is not paid for: no one wants it.", option=name)
        elif "cost" in round:
            yield language.gettext(
                "%(option)s is not paid for: it costs %(cost)s, and only %(left)s is left.",
                option=name,
                cost=language.number(round["cost"]),
                left=language.number(round["funds"]),
            )
        else:
            yield language.gettext(
                "%(option)s is not paid for: those who want it have only %(funds)s left.",
                option=name,
                funds=language.number(round["funds"]),
            )


def _describe_draws(question: QuestionAnswer, result: Data, language: Language) -> Iterator[str]:
    for draw in result["rounds"]:
        chosen = draw["order"][: draw["seats"]]
        others = draw["order"][draw["seats"] :]
        if draw["name"]:
            yield language.gettext("From “%(part)s”:", part=draw["name"])
        if chosen:
            yield language.gettext("Chosen by lot: %(names)s.", names=_join_options(question, chosen, language))
        if others:
            yield language.gettext(
                "If someone cannot do it, the next in line are: %(names)s.",
                names=language.join_parts(question.options[index] for index in others[:_MAX_LINES]),
            )


_DESCRIBERS: Final[dict[type, Callable[[QuestionAnswer, Data, Language], Iterator[str]]]] = {
    QuestionElection: _describe_question_count,
    ApprovalElection: _describe_approvals,
    ScoreElection: _describe_scores,
    RankedElection: _describe_rankings,
    BudgetElection: _describe_budget,
    Pool: _describe_draws,
}


def _describe_lots(question: QuestionAnswer, result: Data, language: Language) -> Iterator[str]:
    """Yield a sentence for each tie that was broken by drawing lots, and one on how anyone can check the draw."""
    lots = (result.get("ties") or {"lots": []})["lots"]
    is_lottery = COUNTING_RULES[question.rule].takes is Pool
    if not lots and not is_lottery:
        return
    for lot in lots[-_MAX_LINES:] if not lots or "digest" not in lots[0] else ():
        tied = _join_options(question, lot["among"], language)
        name = question.options[lot["chosen"]]
        if lot["purpose"] == "exclude":
            yield language.gettext(
                "%(options)s were tied. %(option)s was eliminated by lot.", options=tied, option=name
            )
        elif set(lot["among"]) <= set(result["elected"]):
            yield language.gettext(
                "%(options)s were tied, and all were chosen. A lot only set their order.", options=tied
            )
        else:
            yield language.gettext("%(options)s were tied. %(option)s was chosen by lot.", options=tied, option=name)
    yield language.gettext(
        "Lots are drawn from numbers that the counting computers had fixed before anyone voted. With the proof, anyone can repeat the draw."
    )
