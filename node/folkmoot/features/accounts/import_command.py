"""`moot hours bring` and `moot money bring`: import earlier debts from a spreadsheet or another app."""

from collections.abc import Sequence
from functools import partial
from pathlib import Path
from typing import TYPE_CHECKING, Literal

import click

from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.consent import is_unattended_signing
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.encoding_option import encoding_option, read_with_encoding
from folkmoot.cli.terminal.formatting import clean_text, now_ms, one_line, print_json, print_lines, short_id
from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.cli.terminal.selection import pick_member
from folkmoot.cli.terminal.typed_command import repeat_with_options
from folkmoot.errors import Refused
from folkmoot.features.accounts.schemas import MarksAnswer
from folkmoot.formats.parsing.dates import today
from folkmoot.support.name_matching import is_named_in_full
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT
from folkmoot_protocol.council.operations.accounts import EntryLine
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.ids import parse_operation_id

if TYPE_CHECKING:
    from folkmoot.features.accounts.opening_debts import OpeningDebt

_HELP = """Import existing records from a spreadsheet or another app.

Use this command if you have so far kept track of {sort} somewhere else.

By default, the command only shows who owes how much. To record these debts, add --write. Everyone who owes something is
then asked to confirm their debt.

Arguments:
    FILE: A spreadsheet or table that says who {did}. You can also use a file exported from Splitwise, Tricount,
        Cospend, ihatemoney or Settle Up.

JSON:
    owed: The debts, each with the fields `who`, `whom`, `amount` and `unit`.
    everybody: The people who share the amounts that apply to the whole group.
    entries: The ids of the new entries. The list is empty without --write.
"""


def build_import_command(kind: Literal["hours", "money"]) -> click.Command:
    """Build `moot hours bring` or `moot money bring`, depending on `kind`. Both import existing debts from a file."""
    action = "helped whom, and for how long" if kind == "hours" else "paid how much, and optionally for whom"

    @click.command(
        "bring",
        help=_HELP.format(sort=kind, did=action),
        short_help="Import existing records from a spreadsheet or another app.",
    )
    @click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
    @click.option(
        "--unit",
        metavar="CURRENCY",
        help="The currency, as a three-letter code such as EUR. You need this option only if the file does not name the currency.",
        hidden=kind == "hours",
    )
    @click.option(
        "--who",
        "who",
        metavar="NAME=MEMBER",
        multiple=True,
        help="Match a name in the file to a member, as in Annie=ana. You can use this option more than once.",
    )
    @click.option(
        "--gone",
        metavar="NAME",
        multiple=True,
        help="Say that a person in the file is not a member of the council. You can use this option more than once.",
    )
    @click.option(
        "--with",
        "others",
        metavar="NAME",
        multiple=True,
        help="Add a person whom the file does not mention. If a row in the file applies to the whole group, this person is included too. You can use this option more than once.",
    )
    @encoding_option
    @click.option("--write", is_flag=True, help="Record the debts, instead of only showing them.")
    @signs_in_council
    def bring(
        caller: CommandContext,
        file: Path,
        unit: str | None,
        who: Sequence[str],
        gone: Sequence[str],
        others: Sequence[str],
        write: bool,
    ) -> None:
        from folkmoot.features.accounts.opening_debts import list_new_debts
        from folkmoot.features.accounts.table_headings_messages import list_all_headings
        from folkmoot.formats.file_formats.accounts.expense_app_file import read_expense_file

        signer = unlock_signer(caller, members_only=True)
        known = {member.name: member.membership for member in signer.roll if not member.sits}
        unit = MINUTES if kind == "hours" else unit and unit.upper()
        read = partial(read_expense_file, file.read_bytes(), unit, others, known, list_all_headings())
        imported = read_with_encoding(file.name, read)
        names = {name for balances in imported.balances.values() for name in balances}
        people = _match_members(signer, known, names, who, gone)
        if write:
            chosen = {pair.partition("=")[0] for pair in who}
            _check_whole_names({name: people[name] for name in people.keys() - chosen}, known)
        book = signer.client.get(f"{signer.path}/book", MarksAnswer)
        debts = list_new_debts(imported, people, book.marks, book.debts)
        entries: list[str] = []
        if write:
            entries = [_sign_debt(signer, debt, file.name) for debt in debts if debt.who and debt.whom]
        if caller.as_json:
            owed = [
                {"who": debt.names[0], "whom": debt.names[1], "amount": debt.amount, "unit": debt.unit}
                for debt in debts
            ]
            return print_json({"owed": owed, "everybody": list(imported.everybody), "entries": entries})
        _show_debts(debts, imported.everybody, book.before, write)
        return None

    return bring


def _match_members(
    signer: Signer, known: dict[str, str], names: set[str], who: Sequence[str], gone: Sequence[str]
) -> dict[str, str]:
    """Map the names in an imported file to membership ids, for the people who are members.

    Raise `Refused` if a name matches no member and is not in `gone`.

    known: each member's name -> the id of their membership.
    names: all names in the file.
    who: the values of `--who`, such as `Annie=ana`.
    gone: the values of `--gone`, the names of people who are not members.
    """
    from folkmoot.features.accounts.opening_debts import find_member_by_name

    overrides = dict(pair.partition("=")[::2] for pair in who)
    non_members = {name.casefold() for name in gone}
    missing = sorted(({*overrides} | {*gone}) - names, key=str.casefold)
    if missing:
        raise Refused(
            "book-name",
            f"No one in the file is called {clean_text(missing[0])}. The names in it are: {clean_text(', '.join(sorted(names)))}.",
        )
    memberships = {
        name: pick_member(signer.client, signer.council.council, query).membership for name, query in overrides.items()
    }
    memberships |= {
        name: membership
        for name in names - memberships.keys()
        if name.casefold() not in non_members and (membership := find_member_by_name(name, known)) is not None
    }
    unknown = sorted(name for name in names - memberships.keys() if name.casefold() not in non_members)
    if unknown:
        first = clean_text(unknown[0])
        raise Refused(
            "book-name",
            f"No member is called {clean_text(', '.join(unknown))}. If this is a member with another name, add --who '{first}=NAME'. If not, add --gone '{first}'.",
        )
    return memberships


def _check_whole_names(found: dict[str, str], known: dict[str, str]) -> None:
    """Raise `Refused` if a script would take someone in the file for a member who only has the same first name.

    found, known: name -> membership, for the file and for the council.
    """
    guessed = sorted(name for name in found if not is_named_in_full(name, known, ()))
    if guessed and is_unattended_signing():
        names = {membership: name for name, membership in known.items()}
        options = [word for name in guessed for word in ("--who", f"{name}={short_id(found[name])}")]
        pairs = "; ".join(f"'{one_line(name)}' resembles '{one_line(names[found[name]])}'" for name in guessed)
        raise Refused(
            "name-partial",
            f"Nothing was signed, because a script has to give whole names. {pairs}. If you mean that, type: {repeat_with_options(*options)}",
        )


def _sign_debt(signer: Signer, debt: "OpeningDebt", file: str) -> str:
    from folkmoot.features.accounts.opening_debts import OPENING_DEBT_HEADING

    assert debt.who is not None
    assert debt.whom is not None
    lines: list[EntryLine] = [
        (MEMBER_ACCOUNT, parse_operation_id(debt.whom), debt.amount),
        (MEMBER_ACCOUNT, parse_operation_id(debt.who), -debt.amount),
    ]
    return signer.sign(
        "book.entry",
        day=today(now_ms()).isoformat(),
        unit=debt.unit,
        lines=sorted(lines),
        text=f"imported from {file}"[:200],
        heading=OPENING_DEBT_HEADING,
        mark=debt.mark,
    )


def _show_debts(
    debts: "Sequence[OpeningDebt]", everybody: Sequence[str], previous_import: str | None, write: bool
) -> None:
    from folkmoot.features.accounts import earlier_debts_messages as words

    language = terminal_language()
    if everybody:
        print_lines(
            f"{clean_text(words.describe_participants(everybody, language))} If others shared the costs too, add --with NAME."
        )
    print_lines(clean_text(words.describe_debt(debt, language)) for debt in debts)
    if not any(debt.who and debt.whom for debt in debts):
        print_lines(words.describe_no_debts(language))
    elif write:
        print_lines("Recorded. Everyone who owes something will be asked to confirm it.")
    else:
        if previous_import is not None:
            print_lines(words.describe_repeated_import(previous_import, language))
        print_lines("Nothing has been recorded yet. If this is correct, add --write.")
