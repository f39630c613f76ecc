"""What `moot ballot votes` says about a recount. It tries one, so that it only suggests a command that agrees."""

from pathlib import Path
from shlex import quote
from typing import Any, Final

from folkmoot.cli.actions import hooks
from folkmoot.engine.serialization.votes_export import list_unsaved_terms
from folkmoot.errors import Refused
from folkmoot.features.count.counting import count_file
from folkmoot.formats.file_formats.elections import read_election
from folkmoot.formats.file_formats.elections.tables.cell_marks import BallotKind
from folkmoot.formats.parsing.counting_rules import find_rule, join_names
from folkmoot.formats.parsing.pledges import read_pledge_question
from folkmoot_protocol.counting.elections import ApprovalElection, RankedElection, ScoreElection
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.tellers.question_fields import BallotQuestion

_KINDS: Final[dict[type, BallotKind]] = {
    RankedElection: "rankings",
    ApprovalElection: "approvals",
    ScoreElection: "grades",
}
_CERTIFICATE: Final = "To check the result, save the certificate: moot certificate get BALLOT"


@hooks.describe_recount.implement
def describe_recount(file: str, question: BallotQuestion, result: dict[str, Any], voted: int, by_classes: bool) -> str:
    """Return the command that counts the file to the vote's result, or what the file lacks for that."""
    missing = list_unsaved_terms(question)
    if by_classes:
        missing.append("the voters' classes")
    if read_pledge_question(question) is not None:
        missing.append("the amounts for which its numbers stand")
    if result["ties"] is not None:
        missing.append("the lots that decided ties")
    if missing:
        return f"The file lacks {join_names(missing, 'and')}, so `moot count` cannot repeat this count. {_CERTIFICATE}"
    path = Path(file)
    is_table = path.suffix.casefold() == ".csv"
    kind = _KINDS[find_rule(question.rule).takes] if is_table else None
    if _is_counted_alike(path, kind, question, result, voted):
        words = ["moot count", quote(f"./{file}" if file.startswith("-") else file), "--rule", question.rule]
        if question.seats > 1 or question.rule.startswith("stv-"):
            words += ["--seats", str(_count_seats(question))]
        if kind is not None:
            words += ["--ballots", kind]
        return f"To count them again: {' '.join(words)}"
    if is_table:
        return (
            "A table lacks a description of its rows and columns, and `moot count` would not read this one as it is "
            "meant. For a recount, save the votes in a file whose name ends in .abif."
        )
    if question.rule.startswith("schulze-"):
        lacking = "how a vote compares the options that it leaves out"
    else:
        lacking = "something that the vote's count used"
    return f"The file lacks {lacking}, so `moot count` does not repeat this count. {_CERTIFICATE}"


def _count_seats(question: BallotQuestion) -> int:
    return min(question.seats, len(question.options))


def _is_counted_alike(
    path: Path, kind: BallotKind | None, question: BallotQuestion, result: dict[str, Any], voted: int
) -> bool:
    """Return whether a count of the file has all votes and options, and the signed winners and ranking."""
    try:
        counted = count_file(read_election(path, ballots=kind), find_rule(question.rule), seats=_count_seats(question))
    except (Malformed, Refused):
        return False
    return (
        counted.total_weight == voted
        and len(counted.names) == len(question.options)
        and list(counted.result.elected) == result["elected"]
        and [list(tier) for tier in counted.result.ranking] == result["ranking"]
    )
