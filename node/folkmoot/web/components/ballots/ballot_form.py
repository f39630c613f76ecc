"""Build a ballot's voting form: its type, such as yes/no or a ranking, and its options, shuffled for each voter."""

from collections.abc import Sequence
from hashlib import sha256
from typing import Any, Final, Literal, NamedTuple

from folkmoot.formats.parsing.ballot_question import get_rule, has_unnamed_last
from folkmoot.formats.parsing.elections import is_election, read_ticks
from folkmoot.formats.parsing.pledges import PledgeQuestion, read_pledge_question
from folkmoot.views.messages.tellers.key_checks import KeyCheck
from folkmoot.views.queries.federation.advised_choice import MIN_POINTS
from folkmoot_protocol.counting.elections import (
    ApprovalElection,
    BudgetElection,
    QuestionElection,
    RankedElection,
    ScoreElection,
)
from folkmoot_protocol.tellers.ballot_question import BallotQuestion

Shape = Literal["answer", "ticks", "candidates", "marks", "order", "money", "points", "amounts", "none"]
_SHAPES: Final[dict[type, Shape]] = {
    QuestionElection: "answer",
    ApprovalElection: "ticks",
    ScoreElection: "marks",
    RankedElection: "order",
    BudgetElection: "money",
}


class Option(NamedTuple):
    """One option of a ballot, as a voter sees it.

    place: its index in the question.
    given: the voter's input for it, which is a grade, points, True for a tick, or a rank from 0, depending on the
        ballot. None if there is no input.
    """

    place: int
    name: str
    cost: int | None
    given: Any


class BallotForm(NamedTuple):
    """The data for rendering one voter's form for a ballot, with what she has chosen so far.

    shape: the type of the form, such as `answer` for yes or no, `ticks` for approvals or `order` for a ranking.
    last: whether the options that a voter leaves out share the last place.
    points: how many points she distributes among the options.
    """

    shape: Shape
    options: list[Option]
    last: bool
    points: int
    answer: str | None
    """The voter's answer to a question without options, such as "yes". None if she has given none."""
    nothing: bool
    """True if the voter has answered that no option suits her."""
    giving: PledgeQuestion | None = None
    """What the group needs, if members are asked what they can give. Otherwise None."""
    amounts: Sequence[int] = ()
    """The amounts that the voter has offered, three for each need."""
    seats: int = 1
    """How many options can win."""
    is_barred: bool = False
    """Whether the invitation to an assembly only lets the voter abstain."""
    can_agree: bool = True
    """False if the page cannot show all that a yes would agree to, or if a yes would appoint a false key."""
    key_check: KeyCheck = KeyCheck()

    def with_key_check(self, check: KeyCheck) -> "BallotForm":
        """Return this form with the warnings about teller keys, and without a yes if one is contradicted."""
        return self._replace(key_check=check, can_agree=self.can_agree and not check.is_contradicted)

    def offers(self, answer: str) -> bool:
        """Return whether the voter can choose this answer to a question without options."""
        return answer == "abstain" or (not self.is_barred and (self.can_agree or answer not in ("yes", "agree")))

    @property
    def order(self) -> list[int]:
        """The indexes of the options that the voter has ranked, the best first."""
        ranked = sorted((option.given, option.place) for option in self.options if option.given is not None)
        return [index for _, index in ranked]


def build_ballot_form(question: BallotQuestion, voter: bytes, ballot: bytes, choice: Any = None) -> BallotForm:
    """Return the question as one voter sees it.

    voter, ballot: their ids, which determine the order of the options.
    choice: her earlier choice, if it is known.
    """
    rule = get_rule(question)
    pledge = read_pledge_question(question)
    shape: Shape = "points" if "points" in rule.name else _SHAPES.get(rule.takes, "none")
    if is_election(question):
        shape = "candidates"
        choice = "abstain" if choice == [] else choice and read_ticks(choice, len(question.options))
    values = {} if choice == "abstain" else _map_choice_by_option(shape, choice, has_unnamed_last(rule))
    # Other rules ignore costs, so this setting could contain anything.
    costs = question.settings["costs"] if rule.takes is BudgetElection else [None] * len(question.options)
    status_quo = question.settings.get("status_quo")

    def sort_key(index: int) -> tuple[bool, bytes]:
        # The first option gets votes just for being first, so each voter gets a different, stable order.
        # "Everything stays as it is" always comes last.
        return index == status_quo, sha256(ballot + voter + index.to_bytes(2, "big")).digest()

    options = [
        Option(index, question.options[index], costs[index], values.get(index))
        for index in sorted(range(len(question.options)), key=sort_key)
        if shape != "candidates" or index != status_quo
    ]
    pledged = list[int]()
    if pledge is not None and choice:
        pledged = [amount for amounts in pledge.to_amounts(choice) for amount in amounts]
    return BallotForm(
        shape="amounts" if pledge else shape,
        options=options,
        last=has_unnamed_last(rule),
        points=max(MIN_POINTS, len(options)),
        answer=choice if isinstance(choice, str) else None,
        nothing=choice is not None and not values and not isinstance(choice, str),
        giving=pledge,
        amounts=pledged,
        seats=question.seats,
    )


def _map_choice_by_option(shape: Shape, choice: Any, has_tied_last: bool) -> dict[int, Any]:
    """Return what the voter gave to each option: its index -> its mark, points or rank, or True if it was ticked.

    shape: the type of the form.
    choice: the voter's choice, None if there is none.
    has_tied_last: whether the options that a voter leaves out share the last place. These are then not returned.
    """
    if choice is None or shape in ("answer", "none"):
        return {}
    if shape == "marks":
        return {index: mark for index, mark in enumerate(choice) if mark is not None}
    if shape == "points":
        return dict(choice)
    if shape == "order":
        tiers = choice[:-1] if has_tied_last and len(choice) > 1 and len(choice[-1]) > 1 else choice
        ranked = [index for tier in tiers for index in tier]
        return {index: rank for rank, index in enumerate(ranked)}
    return {index[0] if isinstance(index, list | tuple) else index: True for index in choice}
