"""Count an election file by a rule, with the ballots in whatever form the rule needs."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from fractions import Fraction
from math import lcm
from typing import Any

from folkmoot.errors import Refused
from folkmoot.features.count.weight_shares import has_only_fractions, scale_weights, to_votes
from folkmoot.formats.file_formats.elections.election_file import ElectionFile
from folkmoot.formats.parsing.counting_rules import join_names
from folkmoot.support.text_files import make_printable
from folkmoot_protocol.counting.elections import (
    ApprovalElection,
    BudgetElection,
    Election,
    Project,
    RankedElection,
    Result,
    ScoreElection,
    Weight,
)
from folkmoot_protocol.counting.equal_shares import Purchase, Shortfall, convert_to_budget
from folkmoot_protocol.counting.equal_shares_completions import AddedProject, RaisedShares
from folkmoot_protocol.counting.plain_data import PlainData, to_plain_data
from folkmoot_protocol.counting.rules import CountingRule, count_election
from folkmoot_protocol.counting.stv import Stage, format_votes
from folkmoot_protocol.errors import Refusal

_FORM_NAMES: dict[object, str] = {
    RankedElection: "rankings",
    ApprovalElection: "approvals",
    ScoreElection: "grades",
    BudgetElection: "support for projects with costs",
}


_BUDGET_ROUNDS: dict[type, str] = {
    Purchase: "purchase",
    Shortfall: "shortfall",
    AddedProject: "added",
    RaisedShares: "raised",
}
"""The `kind` that `moot count --json` gives each round of a budget."""


@dataclass(frozen=True, slots=True)
class CountedElection:
    """The result of counting an election file, with the ballots in the form that the counting rule used.

    names: the names of the candidates or projects, by number.
    title: the file's title, or otherwise its name.
    all_ties: whether every possible outcome of ties was computed.
    committee: whether a rule for participatory budgets was used to elect people.
    projects: the projects of a budget file, whichever form of its votes was counted.
    notes: sentences for the user on how the rule interpreted the file.
    """

    election: RankedElection | ApprovalElection | ScoreElection | BudgetElection
    result: Result[Any]
    names: tuple[str, ...]
    title: str
    all_ties: bool
    committee: bool = False
    projects: tuple[Project, ...] = ()
    notes: tuple[str, ...] = ()

    @property
    def total_weight(self) -> Weight:
        """The total weight of all ballots."""
        ballots = self.election.voters if isinstance(self.election, BudgetElection) else self.election.ballots
        return sum((weight for weight, _ in ballots), start=Fraction(0))

    @property
    def is_budget(self) -> bool:
        """True if the count chose projects to fund from a budget, rather than electing people."""
        return isinstance(self.election, BudgetElection) and not self.committee

    def get_label(self, number: int) -> str:
        """Return the name to show for a candidate or project.

        It includes the id of a project, or the number of a candidate whose name occurs twice.
        """
        name = self.names[number]
        if self.projects and (project := self.projects[number]).name not in ("", project.id):
            name = f"{project.name} [{project.id}]"
        elif self.names.count(name) > 1:
            name = f"{name} (no. {number + 1})"
        return make_printable(name)

    def get_id(self, number: int) -> int | str:
        """Return the id in the budget file of the project with the index `number`, or `number` for a candidate."""
        if isinstance(self.election, BudgetElection) and not self.committee:
            return self.election.projects[number].id
        return number

    def as_json(self) -> dict[str, PlainData]:
        """Return the result for `moot count --json`: the counting rule, winners, ranking, rounds and ties.

        The keys are ``rule``, ``elected``, ``ranking``, ``rounds`` and ``ties``.
        """
        result = self.result
        elected: list[PlainData] = [self.get_id(number) for number in result.elected]
        ranking: list[PlainData] = [[self.names[number] for number in tier] for tier in result.ranking]
        return {
            "rule": result.rule,
            "elected": elected,
            "ranking": ranking,
            "rounds": self._build_rounds_json(),
            "ties": self._build_ties_json(),
        }

    def _build_rounds_json(self) -> PlainData:
        rounds: list[PlainData] = []
        for round in self.result.rounds:
            if isinstance(round, Stage):
                rounds.append([format_votes(votes) for votes in round.votes])
                continue
            data = to_plain_data(round)
            if isinstance(data, dict) and isinstance(self.election, BudgetElection):
                data = {"kind": _BUDGET_ROUNDS[type(round)], **data}
                if isinstance(number := data.get("project"), int):
                    data["project"] = self.get_id(number)
            rounds.append(data)
        return rounds

    def _build_ties_json(self) -> PlainData:
        ties = self.result.ties
        if ties is None and not self.all_ties:
            return None
        sets = ties.outcomes if ties is not None else (self.result.elected,)
        outcomes: list[PlainData] = [_sort_ids([self.get_id(number) for number in outcome]) for outcome in sets]
        lots: list[PlainData] = []
        for lot in ties.lots if ties is not None else ():
            among: list[PlainData] = [self.get_id(number) for number in lot.among]
            lots.append({"round": lot.round, "purpose": lot.purpose, "among": among, "chosen": self.get_id(lot.chosen)})
        return {"outcomes": outcomes, "complete": ties is None or ties.complete, "decided": lots}


def _sort_ids(ids: list[int | str]) -> list[PlainData]:
    numbers: list[PlainData] = [*sorted(id for id in ids if isinstance(id, int))]
    return [*numbers, *sorted(id for id in ids if isinstance(id, str))]


def check_countable(rule: CountingRule) -> None:
    """Raise `Refused` for a rule for yes or no, which needs more than any file of votes has."""
    if rule.answers:
        raise Refused(
            "count.form",
            f"{rule.name} needs answers to one question and the number of people who could vote, which a file of votes "
            "lacks. To check such a vote in Folkmoot, save its certificate: moot certificate get BALLOT",
        )


def count_file(
    file: ElectionFile, rule: CountingRule, *, name: str = "", seats: int | None = None, all_ties: bool = False
) -> CountedElection:
    """Count the ballots of an election file with a counting rule. Raises `Refused` if the rule does not fit them.

    A rule for participatory budgets can also count approval ballots; it then elects a committee.

    name: the file's name, used as the title if the file has none.
    seats: the number of winners, which overrides the number in the file.
    all_ties: whether to compute every possible outcome of ties.
    """
    check_countable(rule)
    election = next((election for election in file.elections if isinstance(election, rule.takes)), None)
    as_committee = False
    if election is None and rule.takes is BudgetElection:
        approvals = next((election for election in file.elections if isinstance(election, ApprovalElection)), None)
        if approvals is not None:
            election = convert_to_budget(_set_seats(approvals, file, rule, seats))
            as_committee = True
    elif isinstance(election, BudgetElection):
        if seats is not None:
            raise Refused("count.seats", "A budget has no seats. Leave out --seats.")
    elif election is not None:
        election = _set_seats(election, file, rule, seats)
    if election is None:
        raise Refused(
            "count.form",
            f"{rule.name} needs {_describe_needed_votes(rule)}; this file has {join_names(_list_forms(file), 'and')}."
            f"{_suggest_reading(file, rule)}",
        )
    if file.in_words and rule.name.startswith("score/"):
        raise Refused(
            "count.words",
            "The grades are words, which cannot be added up. Count them with --rule majority-judgement, or write numbers.",
        )
    notes = _note_excess_seats(election, file) if seats is None else []
    # The position of unranked candidates matters only for rules that compare pairs.
    if isinstance(election, RankedElection) and rule.name.startswith("schulze-") and file.unranked_last:
        election = election.unranked_last()
        if file.unjudged:
            election = _remove_unjudged(election, file.unjudged)
    if isinstance(election, RankedElection) and rule.takes is RankedElection and rule.name.startswith("stv-"):
        election, result = _count_by_stv(election, file, rule, all_ties, notes)
    elif isinstance(election, ScoreElection) and rule.name.startswith("majority-judgement"):
        result = _count_by_rule(rule, _scale_grades(election, notes), all_ties)
    else:
        result = _count_by_rule(rule, election, all_ties)
    title = make_printable(election.title) or name
    projects = next((form.projects for form in file.elections if isinstance(form, BudgetElection)), ())
    if isinstance(election, BudgetElection):
        names = tuple(project.name or project.id for project in election.projects)
    else:
        names = election.candidates
    return CountedElection(election, result, names, title, all_ties, as_committee, projects, tuple(notes))


def _remove_unjudged(election: RankedElection, unjudged: Sequence[frozenset[int]]) -> RankedElection:
    """Remove from each ballot the candidates on whom its voter has no opinion, so that it is neutral about them.

    unjudged: these candidates, for each ballot.
    """
    ballots = tuple(
        (
            weight,
            tuple(
                filter(None, (tuple(candidate for candidate in tier if candidate not in unknown) for tier in ranking))
            ),
        )
        for (weight, ranking), unknown in zip(election.ballots, unjudged, strict=True)
    )
    return replace(election, ballots=ballots)


def _count_by_rule(rule: CountingRule, election: Election, all_ties: bool) -> Result[Any]:
    result = count_election(rule.name, election, all_ties=all_ties)
    if isinstance(result, Refusal):
        raise Refused(result.rule, result.message)
    return result


def _count_by_stv(
    election: RankedElection, file: ElectionFile, rule: CountingRule, all_ties: bool, notes: list[str]
) -> tuple[RankedElection, Result[Any]]:
    """Count an election by single transferable vote (STV). Return the election as the rule reads it, and the result.

    A ballot that skips a rank ends there: of ranks 1, 2 and 4, only 1 and 2 count. If all ballots weigh less than one
    vote, the weights are scaled up for the count.

    notes: the list to which a note for the user is added in each of these cases.
    """
    if file.until_gap is not None:
        pairs = zip(election.ballots, file.until_gap.ballots, strict=True)
        truncated = sum(1 for whole, cut in pairs if whole != cut)
        notes.append(
            f"{truncated} ballot{'s skip' if truncated > 1 else ' skips'} a place. With this rule, only the places before it count."
        )
        election = replace(election, ballots=file.until_gap.ballots)
    if not has_only_fractions(election):
        return election, _count_by_rule(rule, election, all_ties)
    notes.append("No one has a whole vote, so all weights were read as parts of one, and so is the quota.")
    return election, to_votes(_count_by_rule(rule, scale_weights(election), all_ties))


def _scale_grades(election: ScoreElection, notes: list[str]) -> ScoreElection:
    """Return the election with whole grades, multiplied if some have decimals.

    Majority judgement only uses their order.

    notes: the list to which a note for the user is added if grades were multiplied.
    """
    all_grades = {grade for _, grades in election.ballots for grade in grades if grade is not None}
    factor = lcm(*(Fraction(grade).denominator for grade in all_grades))
    if factor == 1:
        return election
    notes.append(f"The grades have decimals, so the rounds show them multiplied by {factor}.")
    ballots = tuple(
        (weight, tuple(None if grade is None else int(grade * factor) for grade in grades))
        for weight, grades in election.ballots
    )
    return replace(election, ballots=ballots, best=int(election.best * factor))


def _note_excess_seats(election: Election, file: ElectionFile) -> list[str]:
    """Return a note if there are more seats than candidates. That may be a mistake, and elects everyone."""
    if file.seats is None or not isinstance(election, RankedElection | ApprovalElection | ScoreElection):
        return []
    standing = len(election.standing) if isinstance(election, RankedElection) else len(election.candidates)
    if file.seats <= standing:
        return []
    return [
        f"The file says {file.seats} seats for {standing} candidates, so everyone is elected. If that is wrong, add --seats N."
    ]


def _set_seats(election: Election, file: ElectionFile, rule: CountingRule, seats: int | None) -> Any:
    assert isinstance(election, RankedElection | ApprovalElection | ScoreElection)
    wanted = seats if seats is not None else file.seats
    if wanted is None:
        if rule.takes is BudgetElection:
            raise Refused(
                "count.seats",
                "The file has no costs and no budget. To share out money, use a Pabulib file (.pb). To elect a committee, add --seats N.",
            )
        if rule.name.startswith("stv-"):
            raise Refused("count.seats", "The file does not specify the number of seats, so add --seats N.")
        wanted = 1
    standing = len(election.standing) if isinstance(election, RankedElection) else len(election.candidates)
    if seats is not None and seats > standing:
        raise Refused("count.seats", f"There are {seats} seats for {standing} candidates. Use at most {standing}.")
    return replace(election, seats=wanted)


def _describe_needed_votes(rule: CountingRule) -> str:
    if rule.takes in _FORM_NAMES:
        form = _FORM_NAMES[rule.takes]
        return f"{form} (or approvals)" if rule.takes is BudgetElection else form
    return "a list of people to draw from"


def _suggest_reading(file: ElectionFile, rule: CountingRule) -> str:
    """Return a sentence for a table whose numbers 1, 2, 3 were taken for places, but may be grades. Otherwise none."""
    if file.format == "table" and rule.takes is ScoreElection:
        return " If it has numbers of which the highest is the best, add --ballots grades."
    return ""


def _list_forms(file: ElectionFile) -> list[str]:
    return [_FORM_NAMES[type(election)] for election in file.elections if type(election) in _FORM_NAMES]
