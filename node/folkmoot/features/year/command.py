"""Keep the council's accounts: bank statements, contributions and reports."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import datetime
from functools import partial
from pathlib import Path

import click

from folkmoot.cli.actions.signing import connect_to_node, unlock_signer
from folkmoot.cli.terminal.advice import print_advice
from folkmoot.cli.terminal.common_options import in_council, signs_in_council
from folkmoot.cli.terminal.confirmation import confirm
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.encoding_option import encoding_option, read_with_encoding
from folkmoot.cli.terminal.formatting import (
    clean_lines,
    clean_text,
    now_ms,
    one_line,
    pluralize,
    print_json,
    print_lines,
    print_notes,
    short_id,
)
from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.cli.terminal.selection import pick_council
from folkmoot.errors import Refused
from folkmoot.features.accounts.period_totals import CONTRIBUTIONS_HEADING, get_month_bounds
from folkmoot.features.accounts.schemas import DueAnswer, SampledAnswer, SumAnswer, YearAnswer
from folkmoot.features.till.messages import describe_payment
from folkmoot.features.year.bank_command import bank
from folkmoot.features.year.close_command import close
from folkmoot.features.year.correction_command import undo
from folkmoot.features.year.drafts_command import ask, settle
from folkmoot.features.year.messages import format_report as told
from folkmoot.formats.file_formats.accounts.contributions import read_contributions
from folkmoot.formats.parsing.dates import today
from folkmoot.support.system.shell import quote_argument
from folkmoot.support.text_decoding import find_other_reading

_unit_option = click.option(
    "--unit",
    metavar="CURRENCY",
    help="The currency, such as EUR. You need this option only if the accounts use several currencies.",
)
_since_option = click.option(
    "--since",
    metavar="DAY",
    type=click.DateTime(["%Y-%m-%d"]),
    help="Include only entries dated DAY or later. Enter a date such as 2027-01-01. By default, all entries are included.",
)


@click.group("year", short_help="Keep the council's accounts: bank statements, contributions and reports.")
def command() -> None:
    """Keep the council's accounts: bank statements, contributions and the yearly report.

    These commands are for treasurers. Until your council chooses a treasurer, the person who started the council acts
    as treasurer.
    """


command.add_command(ask)
command.add_command(settle)
command.add_command(bank)
command.add_command(close)
command.add_command(undo)


@command.command("due", short_help="Record the contribution that each household owes for this month.")
@click.argument("file", required=False, type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option(
    "--gone",
    metavar="HOUSEHOLD",
    multiple=True,
    help="Stop charging this household. You can use this option more than once.",
)
@click.option(
    "--for",
    "towards",
    metavar="PURPOSE",
    help="The purpose of the contributions, such as repairs.  [default: the same as last time]",
)
@_unit_option
@encoding_option
@click.option(
    "--write",
    is_flag=True,
    help="Record the contributions, instead of only showing them. All the contributions are recorded together in a single entry.",
)
@signs_in_council
def due(
    caller: CommandContext, file: Path | None, gone: Sequence[str], towards: str | None, unit: str | None, write: bool
) -> None:
    """Record the contribution that each household owes for this month.

    Each household owes the same amount as last month, unless you change the amount in FILE. A household that was
    added earlier this month is not asked again with the others.

    By default, the command only shows what it would record. To record the contributions, add --write.

    Arguments:
        FILE: A spreadsheet with two columns: the household, and its monthly contribution. Column headings, such as
            'home' and 'EUR', are optional. You need FILE only the first time, and when amounts change.

    JSON:
        unit: The currency.
        homes: The households, each with the fields `name` and `amount`.
        entry: The id of the new entry, or null without --write.
    """
    signer = unlock_signer(caller, members_only=True)
    last = signer.client.get(f"{signer.path}/year/due", DueAnswer)
    unit = (unit or last.unit or "").upper()
    before = {household.name: household.amount for household in last.homes}
    changed = dict[str, int]()
    if file is not None:
        unit, changed = read_with_encoding(file.name, partial(read_contributions, file.read_bytes(), unit or None))
    amounts = _change_amounts(before, changed, gone)
    _check_misread_households(amounts.keys() - before.keys(), amounts.keys() & before.keys() - changed.keys())
    is_this_month = last.day is not None and last.day[:7] == today(now_ms()).isoformat()[:7]
    if is_this_month and last.waiting:
        amounts = _leave_out_asked(amounts, {name: before[name] for name in before if name not in last.waiting})
        before = {name: before[name] for name in last.waiting}
    if not amounts:
        raise Refused(
            "year-homes",
            "There are no contributions yet. Name a FILE with the households and the contribution of each.",
        )
    if kept := [name for name in last.waiting if name in amounts]:
        print_notes(
            f"Not asked on {last.day}, but still on the list: {clean_text(', '.join(kept))}. To stop asking a household, use --gone."
        )
    towards = last.towards if towards is None else towards.strip()
    entry = None
    if is_this_month and not last.waiting:
        confirm(
            [f"The households have already been asked for this month's contributions, on {last.day}."],
            "Ask them again?" if write else None,
        )
    if write:
        from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, HOUSEHOLD_ACCOUNT
        from folkmoot_protocol.council.operations.accounts import EntryLine

        lines: list[EntryLine] = [(HOUSEHOLD_ACCOUNT, name.encode(), -amount) for name, amount in amounts.items()]
        lines.append((COMMON_ACCOUNT, towards.encode(), sum(amounts.values())))
        day = today(now_ms()).isoformat()
        stopped = [name for name in before if name not in amounts]
        # Without a text, a request to one household would add it to the others.
        text = f"no longer asked: {', '.join(stopped)}"[:200] if stopped and len(amounts) == 1 else None
        entry = signer.sign(
            "book.entry", day=day, unit=unit, lines=sorted(lines), heading=CONTRIBUTIONS_HEADING, text=text
        )
    if caller.as_json:
        return print_json(
            {
                "unit": unit,
                "homes": [SumAnswer(name=name, amount=amount) for name, amount in amounts.items()],
                "entry": entry,
            }
        )
    money = terminal_language().money
    for name, amount in amounts.items():
        print_lines(f"{clean_text(name)}: {money(amount, unit)}")
    total = f"{money(sum(amounts.values()), unit)} from {pluralize(len(amounts), 'household', 'households')}"
    print_lines(
        f"{total}. {'Recorded.' if write else 'Nothing has been recorded yet. If this is correct, add --write.'}"
    )
    return None


def _change_amounts(before: Mapping[str, int], changed: Mapping[str, int], gone: Sequence[str]) -> dict[str, int]:
    """Return the households that still contribute, with their amounts. `Flat 07` is the known `flat 07`.

    Raise `Refused` if one of `gone` is unknown.
    """
    from folkmoot_protocol.council.accounting.accounts import normalize_name

    spellings = {normalize_name(name): name for name in (*changed, *before)}
    amounts = dict(before) | {spellings[normalize_name(name)]: amount for name, amount in changed.items()}
    for name in gone:
        if normalize_name(name) not in spellings:
            raise Refused(
                "year-home",
                f"There is no household called {clean_text(name)}. The households are: {clean_text(', '.join(amounts) or 'none yet')}.",
            )
        amounts[spellings[normalize_name(name)]] = 0
    return {name: amount for name, amount in sorted(amounts.items()) if amount}


def _check_misread_households(added: Iterable[str], kept: Collection[str]) -> None:
    """Raise `Refused` if a household would be asked twice, because its name was once read in another encoding."""
    if readings := find_other_reading(sorted(added), kept):
        name, known = map(clean_text, readings)
        raise Refused(
            "year-home",
            f"{name} may be the household {known}, read in another encoding. To replace it, add --gone {quote_argument(known)}. If they are two households, list both in the file.",
        )


def _leave_out_asked(amounts: Mapping[str, int], asked: Mapping[str, int]) -> dict[str, int]:
    """Return `amounts` without the households that were `asked` this month, and say so. Refuse if none is left."""
    for name, amount in asked.items():
        advice = "" if amounts.get(name) == amount else " Your change to it is not recorded. Make it again next month."
        print_notes(f"{clean_text(name)} has already been asked this month, and is not asked again.{advice}")
    others = {name: amount for name, amount in amounts.items() if name not in asked}
    if not others:
        raise Refused(
            "year-homes",
            "No household is left to ask this month, so nothing was recorded. Make these changes next month.",
        )
    return others


_until_option = click.option(
    "--until",
    metavar="DAY",
    type=click.DateTime(["%Y-%m-%d"]),
    help="Include only entries dated DAY or earlier. Enter a date such as 2027-12-31.",
)


@command.command("report")
@_since_option
@_until_option
@_unit_option
@in_council
def report(caller: CommandContext, since: datetime | None, until: datetime | None, unit: str | None) -> None:
    """Show the financial report: income, spending, and where the money is.

    The report contains only totals, and no figures for individual members. To propose the report to the council, use
    `moot year close`.

    JSON: the YearAnswer.
    """
    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    answer = client.get(
        f"/v1/councils/{line.council}/year",
        YearAnswer,
        unit=unit and unit.upper(),
        since=_format_day(since),
        until=_format_day(until),
    )
    if caller.as_json:
        return print_json(answer)
    print_lines(clean_lines(told(answer, terminal_language())))
    if answer.twice:
        print_advice("To remove the duplicates: moot year undo --twice")
    return None


@command.command("sample")
@click.argument("count", type=click.IntRange(1, 1000))
@click.option(
    "--lot",
    metavar="TEXT",
    required=True,
    help="The words or numbers on which the draw is based, such as the latest winning lottery numbers.",
)
@_since_option
@_until_option
@_unit_option
@in_council
def sample(
    caller: CommandContext, count: int, lot: str, since: datetime | None, until: datetime | None, unit: str | None
) -> None:
    """Pick payments at random, for a spot check of the accounts.

    Larger payments are more likely to be picked.

    The draw is based on any words or numbers that you enter with --lot. The same input selects the same payments on
    every computer, so everyone can check that the draw was fair. Choose something that no one could have known in
    advance, such as the latest winning lottery numbers.

    Arguments:
        COUNT: Roughly how many payments to pick.

    JSON:
        entries: The payments that were picked.
    """
    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    path = f"/v1/councils/{line.council}/year"
    currency = unit.upper() if unit else client.get(path, YearAnswer).unit
    payments = client.get(
        f"{path}/sample",
        list[SampledAnswer],
        lot=lot,
        unit=currency,
        count=count,
        since=_format_day(since),
        until=_format_day(until),
    )
    if caller.as_json:
        return print_json({"entries": payments})
    for payment in payments:
        receipts = pluralize(payment.receipts, "receipt", "receipts") if payment.receipts else "no receipt"
        description = f" '{one_line(payment.what, 60)}'" if payment.what else ""
        print_lines(
            f"{payment.day}  {clean_text(describe_payment(payment, terminal_language()))}{description}  {receipts}  {short_id(payment.entry)}"
        )
    return None


@command.command("sheet", short_help="Show one month's totals, to print for the notice board.")
@click.argument("month", required=False, type=click.DateTime(["%Y-%m"]), metavar="[MONTH]")
@_unit_option
@in_council
def sheet(caller: CommandContext, month: datetime | None, unit: str | None) -> None:
    """Show one month's totals on a sheet that you can print.

    The sheet contains no figures for individual members. The monthly sheets are also in the "Yearly accounts" section
    of the council's web pages.

    Arguments:
        MONTH: The month, such as 2027-03. The default is the last full month.

    JSON: the YearAnswer.
    """
    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    first, last = get_month_bounds(f"{month:%Y-%m}" if month else None, today(now_ms()))
    answer = client.get(
        f"/v1/councils/{line.council}/year", YearAnswer, unit=unit and unit.upper(), since=first, until=last
    )
    if caller.as_json:
        return print_json(answer)
    print_lines(f"{clean_text(line.name)}, {terminal_language().format_month_of_day(first)}")
    print_lines(clean_lines(told(answer, terminal_language())))
    return None


def _format_day(day: datetime | None) -> str | None:
    return None if day is None else f"{day:%Y-%m-%d}"
