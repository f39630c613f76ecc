"""Shared parts of `moot hours`, `moot money` and `moot till`: parsing amounts, and confirming or disputing entries."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

import click
from msgspec.structs import asdict

from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, pluralize, print_json
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.errors import Refused
from folkmoot.features.accounts.amounts import UnclearAmount, format_amount, parse_amount
from folkmoot.features.accounts.amounts_messages import describe_amount_error
from folkmoot.features.accounts.schemas import EntryDraft
from folkmoot.views.schemas import OperationAnswer
from folkmoot_protocol.council.accounting.accounts import COUNCIL_ACCOUNT, MEMBER_ACCOUNT, PLACE_ACCOUNT
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.ids import parse_operation_id

_OF_OPTION = click.option(
    "--of",
    metavar="MEMBER",
    help="Apply the command to all of MEMBER's entries that are waiting for you. With this option, leave out ENTRY.",
)


def parse_typed_amount(signer: Signer, typed: str, unit: str | None, *, nought: bool = False) -> tuple[int, str]:
    """Parse an amount such as `12.50EUR`, and return it in the currency's smallest unit, with the currency.

    typed: the amount as the user typed it.
    unit: the currency to assume if the text names none.
    nought: whether zero is allowed.
    """
    parsed = parse_amount(typed, unit)
    if isinstance(parsed, UnclearAmount):
        raise Refused(
            "money-amount", clean_text(describe_amount_error(parsed, terminal_reader(signer.me.membership).language))
        )
    if not (parsed.amount or nought):
        raise Refused("money-amount", "Enter an amount above zero.")
    return parsed


def sign_entry(signer: Signer, draft: EntryDraft) -> str:
    """Sign an entry that the node has drafted, and return its id."""
    lines = [(kind, bytes.fromhex(name), amount) for kind, name, amount in draft.lines]
    mark = draft.mark and bytes.fromhex(draft.mark)
    fields = asdict(draft) | {"lines": lines, "mark": mark, "on": parse_operation_id(draft.on)}
    return signer.sign("book.entry", needs=[draft.on], **fields)


def sign_entries(signer: Signer, entries: Sequence[str], no: bool) -> str:
    """Confirm the accounting entries with these ids, or dispute them if `no` is set. Return the operation's id."""
    if signer.asks:
        signer.show_summary(*({"Dispute" if no else "Confirm": _describe_entry(signer, id)} for id in entries))
    return signer.sign("book.sign", entries=entries, no=no)


def _describe_entry(signer: Signer, id: str) -> str:
    """Return who recorded an entry, and how it changes each account."""
    entry = signer.client.get(f"{signer.path}/operations/{id}", OperationAnswer)
    members = {parse_operation_id(member.membership).hex(): member.name for member in signer.roll}
    unit = entry.body["unit"]
    changes = []
    for kind, account, amount in entry.body["lines"]:
        if kind in (MEMBER_ACCOUNT, COUNCIL_ACCOUNT):
            name = members.get(account, "a former member" if kind == MEMBER_ACCOUNT else "another council")
        else:
            name = bytes.fromhex(account).decode(errors="replace") or "the council"
        change = -amount if kind == PLACE_ACCOUNT else amount
        sign = "-" if change < 0 else "+"
        size = pluralize(abs(change), "minute") if unit == MINUTES else f"{format_amount(abs(change), unit)} {unit}"
        changes.append(f"{name} {sign}{size}")
    text = f" ('{entry.fields['text']}')" if entry.fields.get("text") else ""
    return f"{entry.author.name}'s entry of {entry.body['day']}{text}: {', '.join(changes)}"


@dataclass(frozen=True, slots=True)
class AnswerCommands:
    """The parts in which the subcommands `yes` and `no` differ between `moot hours`, `moot money` and `moot till`.

    With these subcommands, members confirm or dispute accounting entries.

    yes, no: the help texts of the two subcommands.
    pick_entries: returns the ids of the entries that ENTRY or `--of` names.
    show_status: prints the state of these entries after the answer.
    sign_answer: signs the answer, and returns the id of its operation.
    """

    yes: str
    no: str
    pick_entries: Callable[[Signer, str | None, str | None], list[str]]
    show_status: Callable[[Signer, list[str]], None]
    sign_answer: Callable[..., str] = sign_entries
    yes_option: Callable[[Callable[..., None]], Callable[..., None]] | None = None
    """Adds an option to `yes`, whose value `sign_answer` gets by its name."""
    show_before_signing: Callable[[Signer, list[str]], None] | None = None
    """Prints several entries before they are signed together."""
    hours: bool = False
    """True for the time bank.

    Its commands also take --of, and a delegate can answer for the council that she represents.
    """
    single: bool = False
    """True if each command is about a single entry, also in JSON."""


def add_answer_commands(group: click.Group, answers: AnswerCommands) -> None:
    """Add the subcommands `yes` and `no`, which confirm and dispute entries, to a group such as `moot hours`.

    answers: the help texts and functions of the two subcommands.
    """
    group.add_command(_build_answer_command("yes", answers.yes, answers, no=False))
    group.add_command(_build_answer_command("no", answers.no, answers, no=True))


def _build_answer_command(name: str, help_text: str, answers: AnswerCommands, *, no: bool) -> click.Command:
    @signs_in_council
    def answer(caller: CommandContext, entry: str | None, of: str | None = None, **options: object) -> None:
        if (entry is None) == (of is None):
            raise click.UsageError(
                "Name an ENTRY, or a member with --of MEMBER. To see what you are asked to confirm: moot hours list"
            )
        signer = unlock_signer(caller, members_only=not answers.hours, about=entry)
        entries = answers.pick_entries(signer, entry, of)
        if answers.show_before_signing is not None and len(entries) > 1 and not (caller.as_json or signer.asks):
            answers.show_before_signing(signer, entries)
        operation = answers.sign_answer(signer, entries, no, **options)
        if caller.as_json:
            return print_json(
                {**({"entry": entries[0]} if answers.single else {"entries": entries}), "operation": operation}
            )
        return answers.show_status(signer, entries)

    if answers.yes_option is not None and not no:
        answers.yes_option(answer)
    entry_argument = click.argument("entry", required=not answers.hours)
    return click.command(name, help=help_text)(entry_argument(_OF_OPTION(answer) if answers.hours else answer))
