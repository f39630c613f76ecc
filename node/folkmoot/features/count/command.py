"""`moot count`: count ballots from a file."""

from pathlib import Path
from typing import TYPE_CHECKING

import click

from folkmoot.cli.terminal.context import CommandContext, json_option, pass_command_context, print_json
from folkmoot.cli.terminal.encoding_option import encoding_option, read_with_encoding
from folkmoot.cli.terminal.formatting import print_lines, print_notes
from folkmoot.cli.terminal.output_files import check_new_file, force_option, write_file
from folkmoot.errors import Refused
from folkmoot_protocol.errors import Malformed

if TYPE_CHECKING:
    from folkmoot.features.count.counting import CountedElection
    from folkmoot.formats.file_formats.elections.election_file import ElectionFile
    from folkmoot.formats.file_formats.elections.tables.cell_marks import BallotKind
    from folkmoot.formats.file_formats.elections.tables.comma_lists import Separator
    from folkmoot_protocol.counting.rules import CountingRule

_MAX_SHOWN = 12
"""The number of ties and outcomes that are printed for people; --json has them all."""


@click.command("count", short_help="Count votes that are stored in a file, such as a spreadsheet.")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option(
    "--rule",
    "name",
    required=True,
    metavar="RULE",
    help="The method by which the votes are counted, such as stv-scottish. For a list of methods, see docs/reference/counting.md.",
)
@click.option(
    "--seats",
    type=click.IntRange(min=1),
    metavar="N",
    help="How many candidates to elect. You need this option only if the file does not contain the number.",
)
@click.option(
    "--question",
    metavar="TEXT",
    help="If a spreadsheet has several questions, count the answers to the one whose heading contains TEXT.",
)
@click.option(
    "--ballots",
    type=click.Choice(["rankings", "grades", "approvals"], case_sensitive=False),
    help="The kind of answers that the spreadsheet contains. You need this option only if the command asks for it.",
)
@click.option(
    "--separator",
    type=click.Choice(["comma", "semicolon", "line", "bar", "slash", "arrow", "none"], case_sensitive=False),
    metavar="SIGN",
    help="What is between the names in one cell of a spreadsheet: comma, semicolon, line, bar, slash or arrow. With none, each cell is one answer. You need this option only if the command asks for it.",
)
@encoding_option
@click.option("--all-ties", is_flag=True, help="If there are ties, list every possible result.")
@click.option("--plot", is_flag=True, help="Draw a chart of the count in the terminal.")
@click.option(
    "--svg",
    type=click.Path(dir_okay=False, path_type=Path),
    metavar="FILE",
    help="Save a chart of the count as an SVG file.",
)
@force_option
@json_option
@pass_command_context
def command(
    caller: CommandContext,
    file: Path,
    name: str,
    seats: int | None,
    question: str | None,
    ballots: "BallotKind | None",
    separator: "Separator | None",
    all_ties: bool,
    plot: bool,
    svg: Path | None,
) -> None:
    """Count votes that are stored in a file, such as a spreadsheet.

    For example:

    \b
      moot count election.blt --rule stv-scottish

    The command reads these formats:

    \b
      Spreadsheets and online forms   .csv .tsv .txt .xlsx .ods
      BLT                             .blt
      PrefLib                         .soc .soi .toc .toi .cat
      Condorcet Election Format       .cvotes
      ABIF                            .abif
      Pabulib                         .pb

    If the counting method cannot break a tie, the tie goes to the candidate who is listed first in the file. The output
    tells you when this has happened.

    Arguments:
        FILE: The file that contains the votes.

    JSON:
        rule: The counting method.
        elected: The winners, in the order of their election. Each winner is shown as a number: the candidate's position
            in the file, counting from 0. In a vote on which projects to fund, each winner is shown as a project's id.
        ranking: One list of names for first place, one for second place, and so on. Tied candidates share a list.
        rounds: The rounds of the count. With the method stv-scottish, each round shows how many votes each candidate
            has.
        ties: An object with the fields `outcomes` (the possible results), `complete` (whether all results are listed)
            and `decided` (how each tie was broken). If there were no ties and you did not use --all-ties, the value is
            null.
    """
    if plot and caller.as_json:
        raise click.UsageError("Use either --plot or --json, not both.")
    from folkmoot.features.count.counting import check_countable, count_file
    from folkmoot.formats.parsing.counting_rules import find_rule

    check_new_file(svg)
    rule = find_rule(name)
    check_countable(rule)
    election = _read_election_file(file, question, ballots, separator)
    for note in election.notes:
        print_notes([f"moot: {note}"])
    counted = count_file(election, rule, name=file.stem, seats=seats, all_ties=all_ties)
    for note in counted.notes:
        print_notes([f"moot: {note}"])
    if svg is not None:
        _write_chart(svg, counted)
    if caller.as_json:
        print_json(counted.as_json())
        return
    _print_result(counted, rule)
    if plot:
        from shutil import get_terminal_size

        from folkmoot.features.count.charts import draw_text_chart

        print_lines("")
        print_lines(draw_text_chart(counted, get_terminal_size().columns))
    if svg is not None:
        print_lines(f"\nSaved the picture as {svg}.")


def _read_election_file(
    file: Path, question: str | None, ballots: "BallotKind | None", separator: "Separator | None"
) -> "ElectionFile":
    from folkmoot.formats.file_formats.elections import read_election

    try:
        return read_with_encoding(
            file.name,
            lambda encoding: read_election(
                file, question=question, ballots=ballots, separator=separator, encoding=encoding
            ),
        )
    except Malformed as fault:
        raise Refused(fault.rule, f"{file.name}: {fault.message}") from None
    except OSError as fault:
        raise Refused("file.read", f"{file} cannot be read: {fault.strerror}.") from None


def _write_chart(target: Path, counted: "CountedElection") -> None:
    from folkmoot.features.count.charts import draw_svg

    write_file(target, draw_svg(counted).encode())


def _print_result(counted: "CountedElection", rule: "CountingRule") -> None:
    """Print the result for people: who is elected, the ranking if there is one, and the ties."""
    result = counted.result
    print_lines(counted.title)
    ballots = _format_count(float(counted.total_weight), "ballot")
    candidates = _format_count(len(counted.names), "project" if counted.projects else "candidate")
    print_lines(f"{ballots}, {candidates}, counted by {rule.name} ({rule.title}).")
    print_lines("\nBought:" if counted.is_budget else "\nElected:")
    for rank, number in enumerate(result.elected, 1):
        print_lines(f"{rank:>4}. {counted.get_label(number)}")
    if not result.elected:
        print_lines("      nothing" if counted.is_budget else "      no one")
    if len(result.ranking) > 1:
        print_lines("\nRanking:")
        rank = 1
        for tier in result.ranking:
            print_lines(f"{rank:>4}. {' = '.join(counted.get_label(number) for number in tier)}")
            rank += len(tier)
    _print_ties(counted)


def _format_count(number: float, noun: str) -> str:
    return f"{number:.12g} {noun}{'' if number == 1 else 's'}"


def _print_ties(counted: "CountedElection") -> None:
    ties = counted.result.ties
    if ties is None:
        return
    print_lines("\nTies, decided by the order in the file:")
    if len(ties.lots) > _MAX_SHOWN:
        print_lines(f"      (the last {_MAX_SHOWN} of {len(ties.lots)})")
    for lot in ties.lots[-_MAX_SHOWN:]:
        among = ", ".join(counted.get_label(number) for number in lot.among)
        print_lines(f"      round {lot.round + 1}, {lot.purpose}: {counted.get_label(lot.chosen)} (among {among})")
    if not counted.all_ties:
        print_lines("      To see all possible outcomes, add --all-ties.")
        return
    if len(ties.outcomes) == 1:
        print_lines("      However they are decided, the result is the same.")
        return
    print_lines("\nPossible outcomes, depending on how ties are decided:")
    for outcome in ties.outcomes[:_MAX_SHOWN]:
        # Projects have long names, so use their ids, which are short.
        chosen = [str(counted.get_id(number)) if counted.is_budget else counted.get_label(number) for number in outcome]
        print_lines(f"      {', '.join(chosen) or 'nothing'}")
    if len(ties.outcomes) > _MAX_SHOWN:
        print_lines(f"      and {len(ties.outcomes) - _MAX_SHOWN} others, which --json lists.")
    if not ties.complete:
        print_lines("      There are more than can be listed.")
