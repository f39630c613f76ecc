"""Explain results: the figures in short, every round in sentences, ties and lots.

Everything is read from the plain data that the tellers signed, so a certificate is enough, without a node.
"""

from collections.abc import Callable, Container, Mapping, Sequence
from fractions import Fraction
from typing import Any, Final, NamedTuple

from folkmoot.formats.documents.budget_rounds import list_budget_rounds
from folkmoot.formats.documents.shown_figures import format_weight, round_weights
from folkmoot.formats.parsing.ballot_question import get_rule
from folkmoot.formats.parsing.elections import count_ticks, is_election
from folkmoot.formats.parsing.pledges import AMOUNT_NAMES, QuestionLike, describe_totals, sum_pledges
from folkmoot_protocol.counting.elections import (
    ApprovalElection,
    BudgetElection,
    QuestionElection,
    RankedElection,
    ScoreElection,
)
from folkmoot_protocol.counting.sortition import Pool
from folkmoot_protocol.counting.stv import format_votes
from folkmoot_protocol.tellers.question_fields import BallotQuestion

Data = Mapping[str, Any]

ONLY_BY_WEIGHTS: Final = "Without effect: the result is different with one vote per person."
"""The outcome of a ballot that only passed because of the weights that its opener chose."""
TOO_FEW_COMMUNES: Final = "Rejected: too few communes agreed."
_THRESHOLD_BASES: Final = {"decided": "yes and no", "cast": "all votes cast", "roll": "the whole roll"}
_OUTCOMES: Final = {
    "adopted": "Adopted.",
    "rejected": "Rejected.",
    "blocked": "Blocked, so it is not adopted.",
    "referred": "Referred back: someone blocked it, so it has to be discussed again.",
    "no quorum": "Without effect: too few voted.",
}
_MAX_LINES: Final = 12
"""The largest number of lots, or of chains of majorities, that an explanation lists. The result has all of them."""


def list_winners(question: BallotQuestion, result: Data) -> list[str]:
    """Return the options that won, in order, or nothing for a yes-or-no question or if no one is elected."""
    winners = question.options[:-1] if is_election(question) else question.options
    return [winners[number] for number in result["elected"] if number < len(winners)]


def list_ties(question: QuestionLike, result: Data) -> list[list[str]]:
    """List each group of tied options among which lots decided who won. Empty if the record has no such lot.

    One tie takes several lots if it is about several places. Each then has fewer options, and only the first is listed.
    """
    lots = (result.get("ties") or {}).get("lots") or []
    groups: list[Sequence[int]] = []
    for lot in () if _is_digest(lots) else lots:
        if _decides_winner(lot, result) and not any(set(lot["among"]) <= set(group) for group in groups):
            groups.append(lot["among"])
    return [[question.options[number] for number in group] for group in groups]


def _decides_winner(lot: Data, result: Data) -> bool:
    """Return whether a tie-break by lot chose a winner, or excluded an option that was tied with a winner."""
    purpose = lot.get("purpose")
    if set(lot["among"]) <= set(result["elected"]):  # The lot only set their order.
        return False
    return purpose == "elect" or (purpose == "exclude" and not set(result["elected"]).isdisjoint(lot["among"]))


def get_median_marks(question: BallotQuestion, result: Data) -> dict[str, str]:
    """Map each option to its median grade, for a ballot that only rates its options and elects no one.

    Such a ballot is recognized by having as many winners (`seats`) as options. For other ballots the dict is empty.
    """
    first = (result.get("rounds") or [{}])[0]
    if "medians" not in first or question.seats < len(question.options):
        return {}
    return {name: str(mark or 0) for name, mark in zip(question.options, first["medians"], strict=True)}


def format_result(question: BallotQuestion, result: Data) -> str:
    """Return a ballot's result in short: `412-97` for the votes in favour and against, or the winners' names."""
    if "refused" in result:
        return "not countable"
    if get_rule(question).takes is QuestionElection:
        answers = dict(result["rounds"][0]["answers"])
        if "yes" in answers:
            return f"{answers['yes']}-{answers['no']}"
        blocks = answers["block"]
        noun = "block" if blocks == 1 else "blocks"
        suffix = f", {blocks} {noun}" if blocks else ""
        return f"{answers['agree']}-{answers['disagree']}{suffix}"
    if totals := sum_pledges(question, result):
        return ", ".join(f"{total.counted_sum} of {total.need}" for total in totals)
    grades = [f"{name} {mark}" for name, mark in get_median_marks(question, result).items()]
    return ", ".join(grades or list_winners(question, result)) or "no one"


def lacks_communes(record: Data) -> bool:
    """Return whether an endorsement has enough people behind it, but too few communes. It needs both."""
    by_people = record.get("result") or {}
    by_communes = record.get("equal") or {}
    return bool(by_people.get("elected")) and not by_communes.get("elected")


def format_approval(record: Data) -> str | None:
    """Return the count of an endorsement, such as `2 of 3 communes agreed, with 6 people`. None if it has none.

    Its plain figures, such as `6-3`, would read like votes, but are the sizes of the communes.

    record: the signed fields, which have passed `check_results` if they have a result.
    """
    communes = _find_yes_count(record.get("equal"))
    people = _find_yes_count(record.get("result"))
    if communes is None or people is None:
        return None
    asked = "1 commune" if record["people"] == 1 else f"{record['people']} communes"
    size = "1 person" if people == 1 else f"{people} people"
    agreed = f"{communes} of {asked} agreed"
    return f"{agreed}, with {size}" if people else agreed


def _find_yes_count(result: object) -> int | str | None:
    match result:
        case {"rounds": [{"answers": [["yes", int() | str() as count], *_]}]}:
            return count
        case _:
            return None


def describe_class_result(question: BallotQuestion, item: Sequence[Any]) -> str:
    """Describe the result in one class of voters, such as `workers: 4-1 of 7, adopted`.

    item: the class's item in `classes` of the signed result.
    """
    name, people, _, result = item
    outcome = result["rounds"][0]["outcome"] if "rounds" in result else "not countable"
    return f"{name}: {format_result(question, result)} of {people}, {outcome}"


def describe_outcome(
    question: BallotQuestion, result: Data, classes: Sequence[Sequence[Any]] = (), heads: Data | None = None
) -> str:
    """Describe a ballot's result in a sentence, such as "Adopted." or "Chosen: Larch, Oak."

    result: the result that the tellers signed, as plain data.
    classes: the `classes` of the signed record, each with its name and its own result, if classes of members vote
        separately. The question is rejected if one of them is against it.
    heads: the result with one vote for each person, if the question also needs a majority there.
    """
    against = [name for name, _, _, class_result in classes if not class_result["elected"]]
    if result["elected"] and against:
        return f"Rejected: there is a majority, but not among {' or '.join(against)}."
    if result["elected"] and heads is not None and not heads["elected"]:
        return "Rejected: there is a majority of the shares, but not of the people."
    if totals := sum_pledges(question, result):
        return describe_totals(totals)
    if "refused" in result:
        return f"It could not be counted ({result['refused']})."
    if get_rule(question).takes is QuestionElection:
        return _OUTCOMES[result["rounds"][0]["outcome"]]
    if get_median_marks(question, result):
        return f"Median grades: {format_result(question, result)}."
    names = list_winners(question, result)
    if is_election(question):
        return f"Elected: {', '.join(names)}." if names else "No one is elected."
    if not names:
        return "Nothing was chosen."
    return f"{'Drawn' if get_rule(question).takes is Pool else 'Chosen'}: {', '.join(names)}."


def note_unchosen(outcome: str, winners: Sequence[str], result: Data) -> str:
    """Reword a sentence of `describe_outcome` if the signed totals show a winner without any tick or point."""
    sums = (result.get("rounds") or [{}])[0].get("sums")
    if not isinstance(sums, list) or not outcome.startswith("Chosen: "):
        return outcome
    empty = {option for option, total in enumerate(sums) if str(total) == "0"}
    unchosen = [name for name, one in zip(winners, result["elected"], strict=False) if one in empty]
    return f"No one chose {', '.join(unchosen)}. The result is still: {', '.join(winners)}." if unchosen else outcome


class ResultBar(NamedTuple):
    """One bar in the chart of a ballot's result.

    name: the answer or option.
    figure: its number of votes or points, as text.
    share: the length of the bar from 0 to 1, as a fraction of the highest figure.
    """

    name: str
    figure: str
    share: float
    won: bool


def _is_digest(items: Sequence[Data]) -> bool:
    """Return whether a list in a ballot's signed result was replaced with its hash because it was too long."""
    return bool(items) and "digest" in items[0]


def list_bars(question: BallotQuestion, result: Data) -> list[ResultBar]:
    """Return a ballot's result as the bars of a chart: each answer or option with its votes or points.

    Returns nothing if the counting rule has no single figure for each of them, or if the figures were too long to be
    signed with the result.
    """
    rounds = result.get("rounds") or []
    if not rounds or _is_digest(rounds):
        return []
    if totals := sum_pledges(question, result):
        return [
            ResultBar(
                f"{total.name and f'{total.name}: '}{name}",
                f"{amount:,}",
                amount / (total.counted_sum or 1),
                index == total.enough,
            )
            for total in totals
            for index, (name, amount) in enumerate(zip(AMOUNT_NAMES, total.shown_sums, strict=False))
        ]
    first = rounds[0]
    election_type = get_rule(question).takes
    if election_type is QuestionElection:
        rows = [(str(name), value, name in ("yes", "agree")) for name, value in first["answers"]]
    elif "sums" in first:
        order = [number for tier in result["ranking"] for number in tier]
        rows = [(question.options[n], first["sums"][n], n in result["elected"]) for n in order]
    else:
        return []
    highest = max([Fraction(value) for _, value, _ in rows], default=Fraction(0)) or Fraction(1)
    show: Callable[[Any], str] = format_weight if question.options else str
    return [ResultBar(name, show(value), float(Fraction(value) / highest), won) for name, value, won in rows]


def explain_rounds(
    question: BallotQuestion, result: Data, *, by_weight: bool = False, in_shares: bool = False
) -> list[str]:
    """Explain in sentences how a ballot was counted, such as the votes in each round and the final order.

    result: the result that the tellers signed, as plain data.
    by_weight: whether to call the sum of the votes a weight.
    in_shares: whether to give a budget's signed figures, which can exceed the money that is left, and exact fractions.
    """
    if "refused" in result:
        return ["The votes could not be counted with this rule."]
    rounds = result["rounds"]
    if _is_digest(rounds):
        return [
            "The rounds are too long for the record, which only has their digest. Count the votes again to see them."
        ]
    if totals := sum_pledges(question, result):
        lines = [
            ", ".join(f"{name}: {amount:,}" for name, amount in zip(AMOUNT_NAMES, total.shown_sums, strict=False))
            for total in totals
        ]
        return [
            *(f"{total.name and f'{total.name}. '}{line}." for total, line in zip(totals, lines, strict=True)),
            f"{_format_cast(rounds[0], by_weight)}.",
        ]
    if is_election(question):
        show: Callable[[Fraction], str] = str if in_shares else format_weight
        return [f"{question.options[one]}: {show(yes)} yes, {show(no)} no." for one, yes, no in count_ticks(result)]
    if question.options and not in_shares:
        rounds = round_weights(result)["rounds"]
    election_type = get_rule(question).takes
    if election_type is QuestionElection:
        lines = _explain_answers(rounds[0], by_weight)
    elif election_type in (ApprovalElection, ScoreElection):
        first = rounds[0]
        lines = _explain_sums(question, first, by_weight) if "sums" in first else _explain_medians(question, first)
    elif election_type is RankedElection:
        lines = _explain_ranking(question, rounds)
    elif election_type is Pool:
        lines = [_explain_draw(question, round) for round in rounds]
    else:
        assert election_type is BudgetElection
        purchases = rounds if in_shares else list_budget_rounds(question.settings, result)
        lines = [_explain_purchase(question, round) for round in purchases]
    if len(result["ranking"]) > 1:
        lines.append(f"Order: {_format_ranking(question, result['ranking'])}.")
    for tier in result["ranking"]:
        # The first winner may become the spokesperson, so the order must not look like the voters' choice.
        if len(tier) > 1 and election_type is not Pool and set(tier) <= set(result["elected"]):
            lines.append(
                f"{_format_names(question, tier)} are tied, and all are chosen. They are listed in the order of the options."
            )
    return lines


def _format_names(question: BallotQuestion, numbers: Sequence[int]) -> str:
    *others, last = [question.options[number] for number in numbers]
    return f"{', '.join(others)} and {last}" if others else last


def _format_ranking(question: BallotQuestion, ranking: Sequence[Sequence[int]]) -> str:
    return " > ".join(" = ".join(question.options[number] for number in tier) for tier in ranking)


def _format_share(threshold: Data) -> str:
    share = Fraction(threshold["share"])
    return f"{'more than' if threshold['strict'] else 'at least'} {share.numerator}/{share.denominator}"


def _format_cast(round: Data, by_weight: bool) -> str:
    return f"a weight of {round['cast']} was cast" if by_weight else f"{round['cast']} voted"


def _explain_answers(round: Data, by_weight: bool) -> list[str]:
    answers = dict(round["answers"])
    counted = ", ".join(f"{name} {value}" for name, value in answers.items())
    cast = f"{round['cast']} of {round['roll']}"
    lines = [f"By weight: {counted}; {cast} in all." if by_weight else f"{counted}; {cast} votes cast."]
    if round["quorum"] is not None:
        met = "is not met" if round["outcome"] == "no quorum" else "is met"
        lines.append(f"The rule's quorum, {_format_share(round['quorum'])} of the roll, {met}.")
    if round["outcome"] == "no quorum":
        return lines
    if round["outcome"] in ("blocked", "referred"):
        share = round["block_threshold"]
        lines.append(
            f"{answers['block']} blocked it; {_format_share(share)} of all votes cast is enough for that."
            if share is not None
            else f"{answers['block']} blocked it; one is enough for that."
        )
        return lines
    favour = answers.get("yes", answers.get("agree"))
    base = _THRESHOLD_BASES[round["base"]] if "base" in round else "all who agree, disagree or block"
    enough = "is enough" if round["outcome"] == "adopted" else "is not enough"
    lines.append(f"Needed: {_format_share(round['threshold'])} of {base} ({round['whole']}); {favour} {enough}.")
    if "yes" in answers and answers["yes"] == answers["no"] and Fraction(answers["yes"]) > 0:
        lines.append("There are as many votes for as against. Only the threshold counts, and no lot is drawn.")
    return lines


def _explain_sums(question: BallotQuestion, round: Data, by_weight: bool) -> list[str]:
    pairs = sorted(zip(question.options, round["sums"], strict=True), key=lambda pair: -Fraction(pair[1]))
    return [", ".join(f"{name} {value}" for name, value in pairs) + f"; {_format_cast(round, by_weight)}."]


def _explain_medians(question: BallotQuestion, round: Data) -> list[str]:
    lines = []
    for name, median, profile in zip(question.options, round["medians"], round["grades"], strict=True):
        counts = ", ".join(f"{weight} x {grade}" for grade, weight in reversed(list(enumerate(profile))) if weight)
        lines.append(f"{name}: the majority's grade is {median} ({counts}).")
    return lines


def _explain_ranking(question: BallotQuestion, rounds: Sequence[Data]) -> list[str]:
    if "pairwise" in rounds[0]:
        return _explain_schulze(question, rounds[0])
    if "action" in rounds[0]:
        return [_explain_stage(question, number, rounds) for number in range(len(rounds))]
    lines = []
    eliminated: set[int] = set()
    for number, round in enumerate(rounds, 1):
        remaining = [
            (name, votes) for name, votes in zip(question.options, round["votes"], strict=True) if Fraction(votes)
        ]
        counts = ", ".join(f"{name} {votes}" for name, votes in remaining) or "no votes"
        exhausted = f", no further choice {round['exhausted']}" if Fraction(round["exhausted"]) else ""
        elimination = ""
        if (weakest := round["excluded"]) is not None:
            elimination = f"; {question.options[weakest]} is eliminated{_explain_exclusion(question, weakest, rounds[:number], eliminated)}"
            eliminated.add(weakest)
        lines.append(f"Round {number}: {counts}{exhausted}{elimination}.")
    return lines


def _explain_exclusion(
    question: BallotQuestion, weakest: int, rounds: Sequence[Data], eliminated: Container[int]
) -> str:
    """Explain why a ranked count eliminated the option `weakest`, although others had equally few votes.

    Returns a remark in parentheses if the votes in earlier rounds broke the tie, and otherwise an empty string. Ties
    that were broken by lot are explained separately.

    eliminated: the options that were eliminated before.
    """
    *earlier, last = [round["votes"] for round in rounds]
    spared = [
        number
        for number in range(len(question.options))
        if number not in eliminated
        and last[number] == last[weakest]
        and any(votes[number] != votes[weakest] for votes in earlier)
    ]
    return f" ({_format_names(question, spared)} had equally few votes, but more in an earlier round)" if spared else ""


def _explain_schulze(question: BallotQuestion, round: Data) -> list[str]:
    names = question.options
    wins = round["pairwise"]
    paths = round["paths"]
    lines = []
    pairs = [(a, b) for a in range(len(names)) for b in range(a + 1, len(names))]
    for a, b in pairs[: 2 * _MAX_LINES]:
        first, second = (a, b) if Fraction(wins[a][b]) >= Fraction(wins[b][a]) else (b, a)
        lines.append(f"{names[first]} against {names[second]}: {wins[first][second]} to {wins[second][first]}.")
    if len(pairs) > 2 * _MAX_LINES:
        lines.append(f"... and {len(pairs) - 2 * _MAX_LINES} more pairs.")
    if round["status_quo"] is not None:
        dropped = ", ".join(names[number] for number in round["dropped"]) or "none"
        lines.append(
            f"Excluded, because they do not beat '{names[round['status_quo']]}' by {_format_share(round['threshold'])}: {dropped}."
        )
    chains = [
        f"{names[a]} to {names[b]} {paths[a][b]} (the other way round {paths[b][a]})"
        for a in range(len(names))
        for b in range(len(names))
        if a != b and Fraction(paths[a][b]) > Fraction(paths[b][a])
    ]
    if chains:
        more = f", and {len(chains) - _MAX_LINES} more" if len(chains) > _MAX_LINES else ""
        lines.append(f"Strongest chains of majorities: {', '.join(chains[:_MAX_LINES])}{more}.")
    return lines


def _explain_stage(question: BallotQuestion, number: int, stages: Sequence[Data]) -> str:
    names = question.options
    stage = stages[number]
    votes = ", ".join(f"{name} {format_votes(int(v))}" for name, v in zip(names, stage["votes"], strict=True) if int(v))
    exhausted = f", no further choice {format_votes(int(stage['exhausted']))}" if int(stage["exhausted"]) else ""
    lost = f", {format_votes(int(stage['lost']))} lost in rounding" if int(stage["lost"]) else ""
    subject = "" if stage["candidate"] is None else f" of {names[stage['candidate']]}"
    if stage["action"] == "exclusion":
        settled = {winner for earlier in stages[:number] for winner in earlier["elected"]}
        settled |= {earlier["candidate"] for earlier in stages[:number]}
        subject += _explain_exclusion(question, stage["candidate"], stages[:number], settled)
    with_quota = [winner for winner in stage["elected"] if int(stage["votes"][winner]) >= int(stage["quota"])]
    below_quota = [winner for winner in stage["elected"] if winner not in with_quota]
    winners = f" Elected: {', '.join(names[winner] for winner in with_quota)}." if with_quota else ""
    if below_quota:
        winners += f" Elected without reaching the quota, because there are only as many candidates left as seats: {_format_names(question, below_quota)}."
    quota = f" The quota is {format_votes(int(stage['quota']))}." if number == 0 else ""
    return f"Stage {number + 1}, {stage['action']}{subject}: {votes}{exhausted}{lost}.{quota}{winners}"


def _explain_draw(question: BallotQuestion, draw: Data) -> str:
    names = [question.options[number] for number in draw["order"]]
    seated = names[: draw["seats"]]
    others = names[draw["seats"] :]
    rest = f"; after them {', '.join(others)}" if others else ""
    prefix = f"{draw['name']}, {draw['share']} of the seats: " if draw["name"] else ""
    return f"{prefix}{', '.join(seated) or 'no one'}{rest}."


def _explain_purchase(question: BallotQuestion, round: Data) -> str:
    if "by" in round:
        return f"Money was left, so everyone's share was raised by {round['by']}."
    name = question.options[round["project"]]
    if "rho" in round:
        return f"{name} is bought: supporters paid at most {_format_money(round['price'])} each; {_format_money(round['left'])} is left."
    if "value" in round:
        return f"{name} is added from what was left; {_format_money(round['left'])} is left."
    if not Fraction(round["supporters"]):
        return f"{name} is not bought: no one supports it."
    if "cost" in round:
        return f"{name} is not bought: it costs {_format_money(round['cost'])}, and only {_format_money(round['funds'])} is left."
    return f"{name} is not bought: its supporters had only {_format_money(round['funds'])} left."


def _format_money(amount: object) -> str:
    value = Fraction(str(amount))
    return str(value.numerator) if value.denominator == 1 else f"{float(value):.2f}"


_LOT_SENTENCES: Final[dict[str, Callable[[str, str, int], str]]] = {
    "elect": lambda among, name, round: f"{among} were tied for the last place. {name} was chosen by lot.",
    "exclude": lambda among, name, round: (
        f"{among} had the fewest votes in round {round}. {name} was eliminated by lot."
    ),
}


def _explain_lot(question: BallotQuestion, lot: Data) -> str:
    tied = _format_names(question, lot["among"])
    name = question.options[lot["chosen"]]
    round = lot["round"] + 1
    if get_rule(question).takes is BudgetElection:
        return f"{tied} were tied. {name} was bought first, by lot."
    template = _LOT_SENTENCES.get(lot["purpose"])
    if template is not None:
        return template(tied, name, round)
    return f"{tied} were tied in round {round} ({lot['purpose']}). {name} was chosen by lot."


def describe_ties(question: BallotQuestion, result: Data, f: int = 0) -> list[str]:
    """Explain every lot that was drawn, such as to break a tie, and why it can be trusted.

    Returns nothing if no lots were drawn.

    f: how many tellers could be dishonest.
    """
    drawn = get_rule(question).takes is Pool and "refused" not in result
    ties = result.get("ties") or {"lots": []}
    if not ties["lots"] and not drawn:
        return []
    lines = []
    if _is_digest(ties["lots"]):
        lines.append(
            "So many lots were drawn that the record only has their digest. Count the votes again to see them."
        )
    else:
        lines += [_explain_lot(question, lot) for lot in ties["lots"][-_MAX_LINES:]]
    lines.append(
        "Lots are drawn from numbers that the counting computers had fixed before anyone voted. Anyone who has the "
        "certificate can repeat the draw."
    )
    if f:
        subject = "One dishonest counting computer" if f == 1 else f"{f} dishonest counting computers"
        lines.append(f"{subject} could at most have withheld a number after seeing the others.")
    else:
        lines.append(
            "The counting computers here could choose numbers that lead to the lot they want: you have to trust them."
        )
    return lines
