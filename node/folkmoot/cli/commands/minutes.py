"""`moot minutes`: print a decision or a meeting for the notice board, or the report on a period."""

import sys
from dataclasses import replace
from datetime import datetime
from pathlib import Path
from typing import Any

import click

from folkmoot.cli.actions import hooks
from folkmoot.cli.actions.ballots.ballot_minutes import build_ballot_minutes
from folkmoot.cli.actions.federation.approvals import pick_decisive_vote
from folkmoot.cli.actions.federation.asked import name_decision_command
from folkmoot.cli.actions.motions.decisions import is_in_force
from folkmoot.cli.actions.motions.motion_minutes import build_motion_report
from folkmoot.cli.actions.signing import connect_to_node
from folkmoot.cli.terminal.common_options import in_council
from folkmoot.cli.terminal.context import CommandContext, details_option
from folkmoot.cli.terminal.formatting import clean_lines, clean_text, one_line, print_json, print_lines, short_id
from folkmoot.cli.terminal.output_files import check_new_file, force_option, write_file
from folkmoot.cli.terminal.period_options import period_options, read_period
from folkmoot.cli.terminal.reader_language import terminal_language, terminal_reader
from folkmoot.cli.terminal.selection import BALLOT_KINDS, PROPOSAL_KINDS, pick_council
from folkmoot.client import Client
from folkmoot.formats.documents.minutes import format_minutes_html, format_minutes_text, print_pdf
from folkmoot.formats.documents.report_sheet import format_report_html, format_report_text
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.views.messages.motions.effect_sentences import summarize_effect
from folkmoot.views.messages.overview import describe_decision
from folkmoot.views.messages.period_report import word_report
from folkmoot.views.messages.reader_context import capitalize
from folkmoot.views.schemas import ProposalAnswer, Resolved
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot.views.schemas.period_report import PeriodReport


@click.command("minutes", short_help="Make a one-page record of a decision or a meeting.")
@click.argument("decision", required=False)
@click.option(
    "--html",
    "page",
    metavar="FILE",
    type=click.Path(dir_okay=False, path_type=Path),
    help="Save the record as a web page that you can print from a browser.",
)
@click.option(
    "--pdf",
    metavar="FILE",
    type=click.Path(dir_okay=False, path_type=Path),
    help="Save the record as a PDF file. To create the PDF, Folkmoot needs the Chromium browser.",
)
@click.option(
    "--rules",
    is_flag=True,
    help="Instead of all decisions, list only the rules that the council has adopted and that still apply.",
)
@period_options
@details_option
@force_option
@in_council
def command(
    caller: CommandContext,
    decision: str | None,
    page: Path | None,
    pdf: Path | None,
    rules: bool,
    since: datetime | None,
    until: datetime | None,
    details: bool,
) -> None:
    """Make a one-page record of a decision or a meeting.

    The record of a vote does not say who gave which answer.

    With --since, you get a report on a period, for a general meeting. It has each decision's wording, dates and
    counts. For a federation's decision, it also has your commune's answer, and your delegate's vote and reason.

    Arguments:
        DECISION: The title or id of a vote, a motion or a proposal. For a meeting, enter the date, such as 2027-01-12.
            For a general assembly, enter its date, or the word `assembly` for the latest one. Without DECISION, the
            command lists all decisions.

    JSON:
        title: The title of the record.
        outcome: The result, in words.
        files: The paths of the files that were saved.
    A vote also has these fields:
        ballot: The id of the vote.
        figures: The result, in figures.
        record: The hash of the signed result.
        checked: What was verified.
    A motion also has these fields:
        motion: The id of the motion.
        epoch: The position in the council's history at which the motion took effect.
        assents: How many members agreed.
    A meeting also has this field:
        meeting: One MeetingAnswer object.
    An assembly also has this field:
        assembly: One AssemblyMinutesAnswer object.
    With --since or --until, the fields are `title`, `files` and:
        report: One PeriodReport object.
    Otherwise, without DECISION, the only field is:
        decisions: A list of DecidedAnswer objects.
    """
    period = read_period(since, until)
    if period is not None and (decision is not None or rules):
        raise click.UsageError("--since and --until report on all decisions, so leave out DECISION and --rules.")
    check_new_file(page, pdf)
    client = connect_to_node(caller)
    line = pick_council(client, caller.council, decision)
    path = f"/v1/councils/{line.council}"
    if period is not None:
        language = terminal_language()
        start, end = period.compute_times(language)
        report = client.get(f"{path}/period-report", PeriodReport, start=start, end=end)
        sheet = word_report(report, period, language)
        fields = {"title": sheet.title, "report": report}
        return _deliver(caller, format_report_html(sheet), format_report_text(sheet), fields, (page, pdf))
    if decision is None:
        if page is not None or pdf is not None:
            raise click.UsageError(
                "Name the decision to print, by its title or a part of it. For a period, add --since DAY."
            )
        decisions = client.get(f"{path}/decided", list[DecidedAnswer], merged=None if caller.as_json else "true")
        if rules:
            decisions = [entry for entry in decisions if entry.rule and is_in_force(entry)]
        return _print_decisions(decisions, caller.as_json)
    if rules:
        raise click.UsageError("--rules lists all rules, so leave out DECISION.")
    # In this order, a day with both a meeting and an assembly means the meeting.
    builders = reversed([*hooks.build_sheet.functions])
    feature_sheet = next((built for build_sheet in builders if (built := build_sheet(client, line, decision))), None)
    if feature_sheet is not None:
        html, text, data = feature_sheet
    elif _is_ballot(client, line.council, decision):
        minutes, outcome = build_ballot_minutes(client, path, pick_decisive_vote(client, line.council, decision).id)
        minutes = replace(minutes, details=details)
        html = format_minutes_html(minutes)
        text = format_minutes_text(minutes)
        data = {"ballot": minutes.ballot, "title": minutes.title, "outcome": outcome}
        data |= {"figures": minutes.figures, "record": minutes.record, "checked": minutes.checked}
    else:
        sheet, data, title = build_motion_report(client, line.council, decision, details=details)
        for_people = replace(sheet, title=title or sheet.title)
        html = format_report_html(for_people)
        text = format_report_text(for_people if sys.stdout.isatty() else sheet)
    return _deliver(caller, html, text, data, (page, pdf))


def _deliver(
    caller: CommandContext, html: str, text: str, data: dict[str, Any], targets: tuple[Path | None, Path | None]
) -> None:
    """Save a record as a web page and as a PDF, or print it if both `targets` are None."""
    page, pdf = targets
    html = clean_lines(html)
    text = clean_lines(text)
    files: list[str] = []
    if page is not None:
        write_file(page, html.encode())
        files.append(str(page))
    if pdf is not None:
        print_pdf(html, pdf)
        files.append(str(pdf))
    if caller.as_json:
        return print_json({**data, "files": files})
    for file in files:
        print_lines(f"The minutes are in {file}.")
    if not files:
        print_lines(text.removesuffix("\n"), hang=0)
    return None


def _print_decisions(decisions: list[DecidedAnswer], as_json: bool) -> None:
    """Print a council's decisions, and its votes that decided nothing, each with the command that shows more."""
    if as_json:
        return print_json({"decisions": decisions})
    if not decisions:
        print_lines("No decisions yet.")
    reader = terminal_reader()
    for decision in decisions:
        words = one_line(capitalize(decision.words), 200)
        if decision.effect_title and sys.stdout.isatty():
            words = clean_text(summarize_effect(decision.effect_title, decision.effect_rows, TERMINAL_LANGUAGE))
        label = f"“{one_line(decision.title)}”" if decision.title else f"{words}."
        print_lines(f"{label}{':' if decision.title else ''} {clean_text(str(describe_decision(decision, reader)))}")
        print_lines(f"  moot {name_decision_command(decision)} {short_id(decision.id)}")
    return None


def _is_ballot(client: Client, council: str, decision: str) -> bool:

    matches = client.get("/v1/resolve", list[Resolved], what=decision, council=council)
    if not matches or any(match.kind in BALLOT_KINDS for match in matches):
        return bool(matches)
    # A proposal has minutes of its own only if it was adopted by assents. Otherwise, look for a ballot with that title.
    proposals = [match.id for match in matches if match.kind in PROPOSAL_KINDS]
    if any(
        _is_adopted_by_assent(client.get(f"/v1/councils/{council}/proposals/{id}", ProposalAnswer)) for id in proposals
    ):
        return False
    ballots = client.get("/v1/resolve", list[Resolved], what=decision, council=council, kind="ballot")
    return any(ballot.kind in BALLOT_KINDS for ballot in ballots)


def _is_adopted_by_assent(proposal: ProposalAnswer) -> bool:
    return proposal.adopted is not None and any(
        motion.state == "effective" and motion.epoch == proposal.adopted.epoch for motion in proposal.motions
    )
