"""`moot verify`: check a log, a certificate, the proof of an assembly or a trace, or the logs on this computer."""

import sys
from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import replace
from datetime import datetime
from pathlib import Path

import click

from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.common_options import in_council
from folkmoot.cli.terminal.consent import is_typed_by_person
from folkmoot.cli.terminal.context import CommandContext, details_option
from folkmoot.cli.terminal.formatting import clean_text, one_line, print_lines, print_notes
from folkmoot.cli.terminal.period_options import period_options, read_period
from folkmoot.cli.terminal.seal_option import read_seals, seal_option
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.support.system.shell import quote_argument
from folkmoot.views.schemas import CouncilLine


@click.command("verify", short_help="Check a council's history, or a file that proves a decision.")
@click.argument("file", required=False, type=click.Path(dir_okay=False, allow_dash=True))
@seal_option
@click.option("--decision", metavar="TITLE", help="Show this decision from a council's history, with its wording.")
@period_options
@details_option
@in_council
def command(
    caller: CommandContext,
    file: str | None,
    seal_texts: tuple[str, ...],
    decision: str | None,
    since: datetime | None,
    until: datetime | None,
    details: bool,
) -> None:
    """Check a council's history, or a file that proves a decision.

    For a file, the first line is the verdict. The result and the warnings follow. With --details, or in a pipe, the
    command says in full whose file it is, what is proved, and what is not. You need no connection, and Folkmoot does
    not have to be running. If this computer has that council, the command also compares the file with its own copy.
    That comparison does not change the exit code. See docs/guides/check-a-proof.md.

    Without a file, the command checks every signature and rule in the history on this computer. At a terminal, it
    checks all councils, unless you name one. In a script, it checks one, and warns if it leaves out others.

    With --since, the command lists the decisions of a period as `moot minutes --since` does, but only from the checked
    history. A federation's decisions are in its own history, so check that too.

    If anything is wrong, the exit code is 1.

    If the council uses a newer protocol than this version of Folkmoot understands, the command checks only the
    signatures and the lists of members. In this case too, the exit code is 1.

    Arguments:
        FILE: A council's log (from `moot export`, a phone or a ZIP download), the proof of a vote or an assembly, or
            a trace. To read it from standard input, enter a hyphen (-).

    JSON:
        kind: `log`, `certificate`, `assembly` or `trace`. The last three also have the fields of `moot certificate
            verify` or `moot trace`.
        ok: True if every check could be run and every check passed.
        seals: The seals in the file. For a log, the latest comes first.
        proved: What the file proves.
        unproved: What it does not prove.
        own_copy: A CouncilComparison object for each council in the file. Left out if nothing was compared.
    For a log, there are also:
        council: The council's id.
        operations: How many signed records were checked.
        epochs: The position of the latest signed update (epoch) in the council's history.
        contents: How many attached texts and files were checked.
        absent: How many attached texts and files are deleted or missing.
        state_digest: A hash of the council's state.
        faults: The problems that were found.
        unverified: What could not be checked.
        name: The council's name in a valid file.
        decisions: The decisions shown from a valid file. Each has `decision` (a DecidedAnswer object), `stands`
            (whether it is in force at the end of the file) and `wording` (null without --decision or a period).
        report: One PeriodReport object. Only with --since or --until.
    """
    from folkmoot.cli.actions.proofs.files import check_file, check_log_chunks
    from folkmoot.cli.actions.proofs.log_validity import add_details, report_validity
    from folkmoot.cli.actions.proofs.report import ProofReport, print_report
    from folkmoot.cli.actions.proofs.verdict import print_verdict
    from folkmoot.engine.serialization.log_export import ChunkReader, check_log

    seals = read_seals(seal_texts)
    period = read_period(since, until)
    if period is not None and decision is not None:
        raise click.UsageError("Choose either --decision or a period.")
    wanted = decision if period is None else period

    def print_answer(report: ProofReport) -> None:
        if is_read_at_terminal() and not details:
            print_verdict(caller, report, seals)
        else:
            print_report(caller, report)

    def verify_council(client: Client, council: str) -> None:
        chunks = client.read(f"/v1/councils/{council}/export")
        if seals or wanted is not None:
            report = check_log_chunks(chunks, seals, wanted, details=details)
        else:
            checked = check_log(ChunkReader(chunks))
            report = add_details(report_validity(checked), checked) if details else report_validity(checked)
        print_answer(replace(report, checked=None))  # This is the copy with which it would be compared.

    if file is None:
        return _verify_local_logs(caller, verify_council)
    try:
        with nullcontext(sys.stdin.buffer) if file == "-" else open(file, "rb") as stream:
            report = check_file(stream, seals, wanted, details=details)
    except OSError as fault:
        if isinstance(fault, FileNotFoundError) and is_read_at_terminal() and not Path(file).suffix:
            title = quote_argument(clean_text(file))
            raise Refused(
                "file", f"There is no file {title}. If that is the title of a vote: moot trace {title}"
            ) from fault
        raise Refused("file", f"{file} cannot be read ({fault.strerror}).") from fault
    return print_answer(report)


def _verify_local_logs(caller: CommandContext, verify: Callable[[Client, str], None]) -> None:
    """Check the named council. If none is named, check all for a person, and the default one for a script."""
    client = connect_to_node(caller)
    councils = client.get("/v1/councils", list[CouncilLine]) if caller.council is None else []
    councils = [line for line in councils if not line.put_away]
    if len(councils) > 1 and is_read_at_terminal() and is_typed_by_person():
        return _verify_each(client, councils, verify)
    line = pick_council(client, caller.council)
    if others := ", ".join(one_line(one.name) for one in councils if one.council != line.council):
        print_notes(f"Checking only {one_line(line.name)}, and not {others}. To choose a council, add -c NAME.")
    return verify(client, line.council)


def _verify_each(client: Client, councils: list[CouncilLine], verify: Callable[[Client, str], None]) -> None:
    failed = []
    for line in councils:
        print_lines(f"{one_line(line.name)}:", bold=True)
        try:
            verify(client, line.council)
        except Refused as refused:
            if refused.rule == "no-node":
                raise
            print_notes(clean_text(refused.message))
            failed.append(one_line(line.name))
    if failed:
        raise Refused("verify", f"Not verified: {', '.join(failed)}. The reasons are above.")
