"""Pledge rounds: ballots in which members say how much money or time they can give towards a shared need.

Each vote has three amounts: one that is easy to give, a higher one in case that is not enough, and a maximum. Everyone
gives the first of the three whose total covers the need.

A round is an ordinary ballot whose marks are added up (`score/1`), so nodes of any version accept it, and tellers sign
its sums. The amount needed and the value of a mark are in the settings `budget` and `costs`, which that rule ignores.
Nodes need not agree on anything else.

Each later amount is sent as an increase: 60, 15 and 5 for "60, then 75, then 80". So amounts cannot fall, and one that
is left out adds nothing.
"""

from collections.abc import Mapping, Sequence
from datetime import date
from fractions import Fraction
from itertools import accumulate
from typing import Any, ClassVar, Final, NamedTuple, Protocol

from folkmoot.formats.parsing.elections import TickedElection, is_election
from folkmoot_protocol.tellers.question_fields import BallotQuestion

MARK_NAMES: Final = ("Easy", "More, if that is not enough", "Still more, at most")
"""The labels of the three marks of a vote: the first amount, and two increases.

Programs that do not know pledge rounds show them as ordinary options.
"""
AMOUNT_NAMES: Final = ("Easy", "If that is not enough", "The most")
"""The labels of the three amounts that a member can give: what is easy, what if that is not enough, and the most."""
_COUNTING_RULE: Final = "score/1"
_MIN_AVERAGE_MULTIPLE: Final = 4
"""Every member can pledge at least this many times the average pledge that is needed.

A single pledge counts as large from this multiple of the average on.
"""
_AMOUNTS_PER_NEED: Final = 3


class Need(NamedTuple):
    """One thing for which members are asked to pledge in a ballot, such as 3500 euros or 40 hours of work.

    name: empty if the ballot asks for only one thing.
    whole: the total amount that is needed.
    worth: the amount that one point stands for, since a pledge is stored as the points (marks) of a score vote.
    """

    name: str
    whole: int
    worth: int
    most: int
    """The most that one member can pledge: the whole need, or less if marks cannot be that high."""

    def each(self, people: int) -> int:
        """Return the smallest amount per person that covers this need if `people` members all pledge the same."""
        return -(-self.whole // (self.worth * max(people, 1))) * self.worth

    def example(self, people: int) -> list[int]:
        """Return three rising amounts to show as an example of a pledge, such as 80, 100 and 120.

        The middle one covers the need if all `people` give it, since members tend to copy the example.
        """
        each = self.each(people)
        step = max(each // self.worth // 5, 1) * self.worth
        return [min(amount, self.most) for amount in (each - step, each, each + step)]


class PledgeQuestion(NamedTuple):
    """What a pledge ballot asks members to contribute: the amounts of money or hours of work that the group needs.

    needs: each thing to pledge for, with its name and target amount, such as 3500 euros for a roof.
    shares: the number of equal parts into which the target amount is divided, if some members pay two parts and others
        one. None otherwise.
    days: the first and the last day on which the hours are to be worked, if it asks for hours.
    """

    needs: tuple[Need, ...]
    shares: int | None = None
    days: tuple[date, date] | None = None

    def to_marks(self, pledged: Sequence[Sequence[int]]) -> list[int]:
        """Encode a member's pledged amounts as the scores (marks) of a vote: the first amount, then the two increases.

        For example, `[[60, 75, 80]]` becomes `[60, 15, 5]` if a mark is worth 1.

        pledged: three amounts for each thing asked for, none lower than the one before, all multiples of its `worth`.
        """
        return [
            (amount - previous) // need.worth
            for need, amounts in zip(self.needs, pledged, strict=True)
            for previous, amount in zip((0, *amounts), amounts, strict=False)
        ]

    def to_amounts(self, marks: Sequence[Any]) -> list[list[int]]:
        """Decode a vote's scores (marks), or their sums, into three rising pledged amounts for each thing asked for.

        Marks are increases: 60, 15 and 5 become `[60, 75, 80]` if a mark is worth 1. A mark of None counts as 0.
        """
        increases = [0 if mark is None else int(Fraction(mark)) for mark in marks]
        parts = [increases[start : start + _AMOUNTS_PER_NEED] for start in range(0, len(increases), _AMOUNTS_PER_NEED)]
        return [[sum_ * need.worth for sum_ in accumulate(part)] for need, part in zip(self.needs, parts, strict=True)]


class PledgeTotal(NamedTuple):
    """The sum of all members' pledges for one thing that the group needs. Each member pledges three rising amounts.

    need: the amount that is needed.
    sums: the totals of the first, second and third amounts.
    enough: the index of the first total that covers `need`, or None if none does.
    """

    name: str
    need: int
    sums: tuple[int, ...]
    enough: int | None

    @property
    def short(self) -> int:
        """The amount that is still missing even if every member gives the maximum that they pledged."""
        return max(self.need - self.sums[-1], 0)

    @property
    def shown_sums(self) -> tuple[int, ...]:
        """The totals of the members' low, middle and maximum pledges, up to the first that reaches the amount needed.

        What people would have given beyond that stays private.
        """
        return self.sums if self.enough is None else self.sums[: self.enough + 1]

    @property
    def counted_sum(self) -> int:
        """The total that members have to give: the lowest of their three pledge totals that reaches the amount needed.

        Each member pledges a low, a middle and a maximum amount. If no total is enough, this is that of the maximums.
        """
        return self.shown_sums[-1]


class PledgeRound(BallotQuestion, frozen=True):
    """The question of a pledge round: a ballot that asks all members what they can give, and has no other effect."""

    round: ClassVar[bool] = True


class QuestionLike(Protocol):
    """Any object with a ballot question's `rule`, `options`, `seats` and `settings`, from the log or from the API."""

    @property
    def rule(self) -> str: ...
    @property
    def options(self) -> list[str]: ...
    @property
    def seats(self) -> int: ...
    @property
    def settings(self) -> dict[str, Any]: ...


def _compute_mark_value(needed: int, people: int) -> int:
    """Return the amount that a mark of 1 in a vote stands for: 1, 5, 10, 50 and so on.

    Marks have a maximum, so this is the smallest amount with which every member can still pledge several times the
    average.

    people: how many members are asked.
    """
    from folkmoot_protocol.tellers.secret_votes import MAX_GRADE

    worths = accumulate(range(60), lambda worth, step: worth * (2 if step % 2 else 5), initial=1)
    return next(worth for worth in worths if worth * MAX_GRADE * max(people, 1) >= _MIN_AVERAGE_MULTIPLE * needed)


def _build_question(
    needs: Sequence[tuple[str, int, int]], best: int, shares: int | None, days: tuple[date, date] | None
) -> BallotQuestion:
    """Build the question of a ballot that asks members how much money or time they can give.

    A pledge is stored as a score vote, with three scores (marks) for each thing that is needed.

    needs: for each such thing, its name, the amount needed, and the amount that one point of a score stands for.
    best: the highest score allowed.
    shares: the number of shares into which the amount is divided, if some members pay two shares and others one.
    days: the first and the last day on which to work, if it asks for hours.
    """
    options = list[str]()
    for name, _, worth in needs:
        prefix = f"{name}: " if name else ""
        scale = "" if worth == 1 else f" (1 = {worth})"
        options += [f"{prefix}{amount}{scale}" for amount in MARK_NAMES]
    totals = [total for _, total, _ in needs]
    costs = [worth for *_, worth in needs for _ in MARK_NAMES]
    budget = totals if len(totals) > 1 else totals[0]
    settings: dict[str, Any] = {"best": best, "budget": budget, "costs": costs}
    if shares is not None:
        settings["shares"] = shares
    if days is not None:
        settings["classes"] = [day.isoformat() for day in days]  # The counting rule ignores this setting too.
    return BallotQuestion(_COUNTING_RULE, options, len(options), settings)


def build_pledge_question(
    needs: Sequence[tuple[str, int]],
    people: int,
    secret: bool,
    shares: int | None = None,
    days: tuple[date, date] | None = None,
) -> BallotQuestion:
    """Build the question of a ballot that asks members how much money or time they can give.

    All options win (`seats` is their number), so that no lots are drawn, and programs that do not know such ballots do
    not announce a winner.

    needs: names and amounts in whole units such as euros or hours; a single need has no name.
    people: how many are asked.
    secret: whether the ballot is secret, which limits how many points (marks) a vote can give.
    shares: the total number of shares, if some members take two.
    days: the first and the last day, if it asks for hours.
    """
    from folkmoot_protocol.tellers.secret_votes import MAX_GRADE

    largest = max(whole for _, whole in needs)
    valued_needs = [(name, whole, _compute_mark_value(whole, people) if secret else 1) for name, whole in needs]
    return _build_question(valued_needs, MAX_GRADE if secret else largest, shares, days)


def parse_pledge_settings(question: QuestionLike) -> PledgeQuestion | None:
    """Read the amounts of money or hours for which a ballot asks members to pledge, from its question's settings.

    Return None unless the question is exactly as `build_pledge_question` writes it. The opener of a ballot may have
    written anything into the settings, so the question is built again and compared.
    """
    settings = question.settings
    budget, costs, shares = (settings.get(name) for name in ("budget", "costs", "shares"))
    totals = budget if isinstance(budget, list) else [budget]
    best = settings.get("best", 0)
    numbers = [best, *totals, *(costs if isinstance(costs, list) else [None]), 1 if shares is None else shares]
    if not all(type(number) is int and number > 0 for number in numbers):
        return None
    if not len(costs or ()) == len(question.options) == len(totals) * _AMOUNTS_PER_NEED:
        return None
    names = [option.rpartition(f": {MARK_NAMES[0]}")[0] for option in question.options[::_AMOUNTS_PER_NEED]]
    needs = list(zip(names, totals, (costs or ())[::_AMOUNTS_PER_NEED], strict=True))
    days = _parse_days(settings.get("classes"))
    rebuilt = _build_question(needs, best, shares, days)
    if any(getattr(rebuilt, part) != getattr(question, part) for part in ("rule", "options", "seats", "settings")):
        return None
    parsed = [Need(name, whole, worth, min(-(-whole // worth), best) * worth) for name, whole, worth in needs]
    return PledgeQuestion(tuple(parsed), shares, days)


def _parse_days(setting: Any) -> tuple[date, date] | None:
    """Parse the period in which pledged hours are to be worked, such as `["2027-03-01", "2027-03-07"]`.

    Return its first and last day, or None unless `setting` is a list of two valid dates in order.
    """
    from folkmoot_protocol.council.operations.annotations import is_valid_date

    if not isinstance(setting, list) or len(setting) != 2 or not all(isinstance(day, str) for day in setting):
        return None
    if not all(map(is_valid_date, setting)) or setting[0] > setting[1]:
        return None
    return date.fromisoformat(setting[0]), date.fromisoformat(setting[1])


def read_pledge_question(question: QuestionLike) -> PledgeQuestion | None:
    """Return the amounts for which a ballot asks members to pledge, or None if its question is not a `PledgeRound`.

    question: a ballot's question, or its representation in the API.
    """
    return parse_pledge_settings(question) if getattr(question, "round", False) else None


def restore_question(question: QuestionLike) -> BallotQuestion:
    """Convert a ballot's question from its form in the API back into a `BallotQuestion` of the right class."""
    kind = BallotQuestion if read_pledge_question(question) is None else PledgeRound
    if is_election(question):
        kind = TickedElection
    return kind(question.rule, list(question.options), question.seats, dict(question.settings))


def sum_pledges(question: QuestionLike, result: Mapping[str, Any] | None) -> list[PledgeTotal]:
    """Return how much members have pledged in total for each thing that a ballot asks for, such as money or hours.

    Empty if the ballot does not ask for pledges, or if nothing was counted.

    result: the ballot's result, as the tellers signed it.
    """
    pledge = read_pledge_question(question)
    rounds = (result or {}).get("rounds")
    if pledge is None or not rounds or "sums" not in rounds[0]:
        return []
    return [
        _build_total(need.name, need.whole, sums)
        for need, sums in zip(pledge.needs, pledge.to_amounts(rounds[0]["sums"]), strict=True)
    ]


def subtract_votes(
    question: QuestionLike, totals: Sequence[PledgeTotal], votes: Sequence[Sequence[Any]]
) -> list[PledgeTotal]:
    """Return the totals of a pledge round without some of its votes.

    totals: the totals with all votes.
    votes: the marks of each vote to subtract, as `PledgeQuestion.to_marks` returns them.
    """
    pledge = read_pledge_question(question)
    assert pledge is not None
    pledged = [pledge.to_amounts(vote) for vote in votes]
    return [
        _build_total(
            total.name,
            total.need,
            [amount - sum(vote[index][level] for vote in pledged) for level, amount in enumerate(total.sums)],
        )
        for index, total in enumerate(totals)
    ]


def _build_total(name: str, need: int, sums: Sequence[int]) -> PledgeTotal:
    return PledgeTotal(
        name, need, tuple(sums), next((index for index, total in enumerate(sums) if total >= need), None)
    )


def list_gaps_without_largest(
    question: QuestionLike, totals: Sequence[PledgeTotal], votes: Sequence[Sequence[Any]]
) -> list[int]:
    """Return, for each thing that members pledged for, how much would be missing without the largest single pledge.

    The result is 0 unless that pledge is at least half of the need, or four times an equal share of it.

    totals: the totals of the pledges for each thing.
    votes: the marks (scores) of each vote, as `PledgeQuestion.to_marks` returns them.
    """
    pledge = read_pledge_question(question)
    assert pledge is not None
    pledged = [pledge.to_amounts(vote) for vote in votes]
    gaps = []
    for index, total in enumerate(totals):
        largest = (
            max((amounts[index][total.enough] for amounts in pledged), default=0) if total.enough is not None else 0
        )
        is_large = 2 * largest >= total.need or largest * len(pledged) >= _MIN_AVERAGE_MULTIPLE * total.need
        gaps.append(max(total.need - total.counted_sum + largest, 0) if is_large else 0)
    return gaps


_TOTAL_NAMES: Final = ("the first amounts", "the second amounts", "the most that all can give")


def describe_totals(totals: Sequence[PledgeTotal]) -> str:
    """Describe how much members can give together, in one sentence for each thing that is needed.

    totals: the totals of a pledge round, in which members say what they can give.
    """
    return " ".join(_describe_total(total) for total in totals)


def _describe_total(total: PledgeTotal) -> str:
    name = total.name and f" ({total.name})"
    if total.enough is None:
        return f"Not enough: {total.short:,} of {total.need:,}{name} is missing, even with {_TOTAL_NAMES[-1]}."
    return f"Enough, with {_TOTAL_NAMES[total.enough]}: {total.counted_sum:,} of {total.need:,}{name}."
