"""`moot ballot votes`: write the votes of a ballot to a file, without names."""

import sys
from pathlib import Path

import click

from folkmoot.cli.actions import hooks
from folkmoot.cli.actions.ballots.ballot_phrases import format_status, quoted_title
from folkmoot.cli.actions.ballots.ballot_selection import pick_ballot
from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.common_options import in_council
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import pluralize, print_notes
from folkmoot.cli.terminal.output_files import check_new_file, force_option, write_file
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.errors import Refused
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot_protocol.tellers.question_fields import BallotQuestion


@click.command("votes", short_help="After a vote has ended, save its answers in a file.")
@click.argument("ballot")
@click.argument("file", type=click.Path(dir_okay=False))
@force_option
@in_council
def votes(caller: CommandContext, ballot: str, file: str) -> None:
    """After a vote has ended, save its answers in a file. The voters' names are left out.

    The command then tells you how to count them again with `moot count`, or what the file lacks for that. Yes-or-no
    votes, budgets and votes with further settings can only be checked with their certificate.

    At a terminal, a .csv file begins with the byte order mark that Excel needs for letters such as ü. In a pipe or with
    --json, it has none.

    Arguments:
        BALLOT: The title of the vote, or the first characters of its id.
        FILE: The file to create. Its name has to end in .csv, .abif or .blt. The .blt format is only for rankings.

    JSON:
        ballot: The id of the vote.
        file: The path of the file.
        votes: How many answers were saved.
    """

    from folkmoot.engine.serialization.votes_export import FORMATS, format_votes

    suffix = Path(file).suffix.casefold()
    if suffix not in FORMATS:
        raise Refused(
            "votes-form", f"The file's name decides its format: choose a name that ends in {' or '.join(FORMATS)}."
        )
    client = connect_to_node(caller)
    line = pick_council(client, caller.council, ballot)
    answer = client.get(
        f"/v1/councils/{line.council}/ballots/{pick_ballot(client, line.council, ballot)}", BallotAnswer
    )
    if answer.result is None or answer.result.outcome != "decided":
        raise Refused("votes-none", f"No votes of {quoted_title(answer.title)} were counted: {format_status(answer)}.")
    if answer.weighted or answer.drawn or answer.endorsement is not None:
        raise Refused(
            "votes-weighed",
            "This file format only supports members' votes of equal weight. Save the certificate instead: moot certificate get BALLOT",
        )
    choices = answer.result.votes
    if choices is None:
        choices = [vote.cast.choice for vote in answer.votes if vote.cast is not None and vote.cast.counted]
    raw_question = answer.question
    question = BallotQuestion(raw_question.rule, raw_question.options, raw_question.seats, raw_question.settings)
    check_new_file(file)
    is_script = not (is_at_terminal(caller) and sys.stdout.isatty())
    write_file(file, format_votes(suffix, answer.title or "", question, choices, for_script=is_script).encode())
    caller.print_answer(
        {"ballot": answer.ballot, "file": file, "votes": len(choices)},
        f"Saved {pluralize(len(choices), 'vote')} in {file}, without names.",
    )
    result = answer.result
    assert result.result is not None, "a decided vote has a count"
    for describe_recount in hooks.describe_recount.functions:
        print_notes(describe_recount(file, question, result.result, result.voted, bool(result.classes)))
