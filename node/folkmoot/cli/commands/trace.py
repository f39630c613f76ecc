"""`moot trace`: trace a decision of a parent council through the councils below it, down to one's own vote.

This shows how each council decided, and which vote counted.
"""

from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Final

import click

from folkmoot.cli.actions.federation.approvals import pick_decisive_vote, prefer_approval
from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.common_options import in_council
from folkmoot.cli.terminal.context import CommandContext, details_option
from folkmoot.cli.terminal.formatting import (
    clean_text,
    format_deadline,
    format_size,
    one_line,
    print_json,
    print_lines,
    short_id,
)
from folkmoot.cli.terminal.output_files import check_new_file, force_option, write_file
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.cli.terminal.selection import pick_council, pick_single
from folkmoot.cli.terminal.text_options import read_file
from folkmoot.errors import Refused
from folkmoot.support.system.shell import quote_argument
from folkmoot.views.schemas.traces import AboveLine

if TYPE_CHECKING:
    from folkmoot.cli.actions.proofs.report import ProofReport
    from folkmoot.formats.documents.trace_text import TraceLimit

_TALLY_WARNING: Final = (
    "It also has the other members' answers, without names. With effort, someone could work out who gave which. "
    "Only give it to people who may know that."
)


@click.command("trace", short_help="Show how the vote that you cast contributed to a decision.")
@click.argument("decision", required=False)
@click.option(
    "--file",
    metavar="FILE",
    type=click.Path(dir_okay=False, path_type=Path),
    help="If you name a DECISION, save its trace in FILE. Otherwise, show and check the trace that is in FILE.",
)
@click.option(
    "--svg",
    metavar="FILE",
    type=click.Path(dir_okay=False, path_type=Path),
    help="Save a picture of the trace as an SVG file.",
)
@details_option
@force_option
@in_council
def command(caller: CommandContext, decision: str | None, file: Path | None, svg: Path | None, details: bool) -> None:
    """Show how the vote that you cast contributed to a decision.

    This explanation is called a trace. It shows whether your vote was counted, and what your council decided. If the
    decision went on to a federation, the trace also shows how your delegate voted there, or that your answer is one
    of those among which your council's vote was shared.

    At a terminal, the first line is the same verdict as that of `moot verify`. With --details, the command says in
    full what is proved, and what is not.

    To save the trace, type `moot trace DECISION --file FILE`. To check a saved trace, anyone can type `moot verify
    FILE`. With `moot trace --file FILE`, other members also see whether their own votes were counted.

    Arguments:
        DECISION: The title of a vote in your council or in a federation. Without DECISION or --file, the command
            lists the federation's past decisions that you can trace.

    JSON:
        steps: One object for each council's decision. Each object has the fields `council`, `name`, `ballot`, `title`,
            `words`, `figures`, `voted`, `people`, `answers`, `said`, `delegate`, `signed`, `tellers`, `sole`,
            `replaced`, `by_rejection`, `approval`, `answer`, `is_lead` and `is_tally`.
        choice: The answer given by the person whose vote the trace follows, or null.
        device: The public key of the device that signed this answer, or null.
        mine: Whether this answer is yours.
        claims: What the trace says but does not prove, as a list of sentences.
        bytes: The size of the trace.
        kind, ok, seals, proved, unproved, own_copy: As for `moot verify`.
    When the command lists decisions, the only field is:
        decisions: A list of AboveLine objects.
    """
    if decision is None and file is None:
        return _list_traceable_decisions(caller)
    from folkmoot.cli.actions.proofs.own_trace import (
        add_own_list,
        apply_outcome,
        describe_for_reader,
        find_reader,
        load_ballot,
    )
    from folkmoot.cli.actions.proofs.report import add_comparison, print_report
    from folkmoot.cli.actions.proofs.traces import check_trace, keep_piped_figures, report_trace, summarize_with_quotes
    from folkmoot.cli.actions.proofs.verdict import print_verdict

    check_new_file(svg, None if decision is None else file)
    person, devices = find_reader(caller)
    if decision is None and file is not None:
        data, was_searched = _read_trace(caller, file, person)
    else:
        data = _ask(caller, decision or "", caller.council, person)
        was_searched = True
    trace = add_own_list(caller, check_trace(data))
    ballot = load_ballot(caller, trace.summary)
    summary = apply_outcome(trace.summary, ballot)
    is_mine = summary.device is not None and (was_searched or summary.device in devices)
    if decision is not None and file is not None:
        write_file(file, data)
    if svg is not None:
        from folkmoot.formats.charts.trace import draw_trace

        write_file(svg, str(draw_trace(summary)).encode())
    report = report_trace(trace._replace(summary=summary), is_mine=is_mine)
    if caller.as_json:
        return print_report(caller, report)
    verify = None if file is None else f"moot verify {quote_argument(str(file))}"
    if is_read_at_terminal() and not details:
        seal_step = f"type: {verify} --seal SEAL" if decision is None else None
        print_verdict(caller, report, frozenset(), seal_step=seal_step, was_searched=was_searched)
    else:
        quoted = apply_outcome(summarize_with_quotes(trace.verified), ballot)
        lines = describe_for_reader(caller, keep_piped_figures(quoted), ballot, person, is_mine=is_mine)
        if details and person is None:
            print_report(caller, report)
        elif details:
            deadline = report.decided[-1]
            print_report(caller, replace(report, decided=[*lines, deadline]))
        else:
            print_lines(map(clean_text, lines))
            _print_piped_findings(add_comparison(caller, report), trace.limits, is_outcome_known=ballot is not None)
            if decision is None:
                print_lines(f"For all that the file does and does not prove: {verify}")
    if decision is not None and file is not None:
        print_lines(f"The trace is in {file} ({format_size(len(data))}). Anyone can check it: {verify}")
        if summary.steps[-1].is_tally and summary.choice is not None:
            print_lines(_TALLY_WARNING)
    if svg is not None:
        print_lines(f"Saved the picture as {svg}.")
    return None


def _print_piped_findings(report: "ProofReport", limits: list["TraceLimit"], *, is_outcome_known: bool) -> None:
    from folkmoot.cli.actions.proofs.report import FILE_ALONE
    from folkmoot.cli.actions.proofs.traces import SIGNATURES_CHECKED
    from folkmoot.formats.documents.proof_limits import EFFECT_UNPROVED

    print_lines([SIGNATURES_CHECKED, "Whose it is:", *(f"  {clean_text(line)}" for line in report.whose)])
    if not is_outcome_known:
        print_lines(EFFECT_UNPROVED)
    if limits and "own_copy" in report.fields:
        print_lines(FILE_ALONE)
    for limit in limits:
        print_lines(f"Not proven: {clean_text(line)}" for line in dict.fromkeys((limit.claim, limit.explanation)))


def _ask(caller: CommandContext, decision: str, council: str | None, person: str | None) -> bytes:

    client = connect_to_node(caller)
    council_id = None if council is None else pick_council(client, council).council
    lines = client.get("/v1/traces", list[AboveLine], what=decision)
    matches = prefer_approval(client, decision, lines, lambda line: line.ballot)
    candidates = [line for line in matches if council_id in (None, line.council)]
    if len(candidates) != 1:
        try:
            picked = pick_decisive_vote(client, council_id, decision)
        except Refused as refused:
            if len(matches) != 1 and refused.rule != "id-unknown":
                raise
            # -c names the user's own council, which voted in these ballots.
            candidates = [pick_single(matches, refused, _describe_decision, decision)]
        else:
            return b"".join(client.read(f"/v1/councils/{picked.council}/ballots/{picked.id}/trace", person=person))
    # Member councils often reuse the title of a parent's ballot for their own, so prefer the parent's.
    return b"".join(client.read(f"/v1/traces/{candidates[0].ballot}", person=person))


def _describe_decision(line: AboveLine) -> str:
    return f"{short_id(line.ballot)} ('{one_line(line.title or '')}' in {one_line(line.name)})"


def _list_traceable_decisions(caller: CommandContext) -> None:
    """Print the date, title, outcome and id of each parent council's decision in which a local council had a vote."""

    lines = connect_to_node(caller).get("/v1/traces", list[AboveLine])
    if caller.as_json:
        return print_json({"decisions": lines})
    if not lines:
        print_lines(use_page_terms("There are no decisions of a common council in which your council had a vote."))
    for line in lines:
        description = one_line(f"{line.name}: {line.title or 'without a title'}. {line.words or ''}", 100)
        print_lines(f"{format_deadline(line.deadline)}  {description} ({short_id(line.ballot)})")
    return None


def _read_trace(caller: CommandContext, file: Path, person: str | None) -> tuple[bytes, bool]:
    """Read a trace (the proof of how one vote led to a result) from a file, and adapt it to the local user.

    If this node has a vote by `person` that led to the same result, it rebuilds the trace for that vote. Return the
    encoded trace, and whether it was rebuilt for `person`. If the node cannot be reached,
    the trace is returned unchanged.
    """
    from folkmoot_protocol.light_client.trace import read_trace

    data = read_file(str(file))
    old_vote = read_trace(data).own
    try:
        client = connect_to_node(caller)
        client.get("/v1/councils", object)  # A trace can be checked even if the stored log cannot be read.
    except Refused:
        return data, False
    extended = b"".join(client.read("/v1/trace", data, person=person))
    return extended, person is not None and read_trace(extended).own != old_vote
