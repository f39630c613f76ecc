"""Record who helped whom, and for how long."""

from collections.abc import Callable, Sequence
from functools import partial

import click

from folkmoot.cli.actions.signing import Signer, connect_as_member, unlock_signer
from folkmoot.cli.terminal.advice import make_pasteable
from folkmoot.cli.terminal.common_options import in_council, signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, join_clean, now_ms, one_line, print_json, print_lines, short_id
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.cli.terminal.selection import pick_member, pick_operation
from folkmoot.errors import Refused
from folkmoot.features.accounts.amounts_messages import format_duration
from folkmoot.features.accounts.entries_command import AnswerCommands, add_answer_commands
from folkmoot.features.accounts.export_command import add_file_commands
from folkmoot.features.accounts.repeats_command import confirm_repeats, warn_of_repeats
from folkmoot.features.hours.intercouncil_command import AccountRef, add_intercouncil_commands, pick_account
from folkmoot.features.hours.messages import (
    HOURS_NOTICE,
    MAX_ENTRY_MINUTES,
    describe_balance,
    describe_entries_of_author,
    describe_entry,
    describe_entry_state,
    describe_possible_duplicate,
)
from folkmoot.features.hours.schemas import EntryAnswer, HoursAnswer
from folkmoot.formats.parsing.dates import today
from folkmoot.formats.parsing.durations import parse_duration
from folkmoot.support.system.shell import quote_argument
from folkmoot.views.messages.reader_context import Reader
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, MEMBER_ACCOUNT
from folkmoot_protocol.council.operations.accounts import Entry, EntryLine
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.ids import parse_operation_id

_SECONDS_PER_MINUTE = 60
_MAX_SHOWN = 20


@click.group("hours", short_help="Record who helped whom, and for how long.")
def command() -> None:
    """Record who helped whom, and for how long.

    Each record is called an entry. Together, the entries form your council's time bank, which shows how many hours each
    member has given and received.

    An entry takes effect when the person who was helped confirms it. If that person does not respond, the entry takes
    effect after three days.

    Councils that belong to the same federation can also help each other. The commands `carry`, `others` and `whose`
    are only for this case.
    """


add_file_commands(command, "hours")
add_intercouncil_commands(command)


@command.command("list", short_help="Show the latest entries, and the entries that are waiting for your confirmation.")
@click.option("--year", metavar="YEAR", help="Show all entries from one year, such as 2027.")
@click.option("--of", metavar="MEMBER", help="Show all entries in which MEMBER gave or received help.")
@in_council
def list_(caller: CommandContext, year: str | None, of: str | None) -> None:
    """Show who has recently helped whom, and the entries that are waiting for your confirmation.

    You also see how many hours you owe.

    JSON: the HoursAnswer.
    """
    client, council, me = connect_as_member(caller)
    membership = None if of is None else pick_member(client, council, of).membership
    limit = None if caller.as_json or year or membership else _MAX_SHOWN
    answer = client.get(f"/v1/councils/{council}/hours/{me}", HoursAnswer, most=limit, year=year, who=membership)
    if caller.as_json:
        return print_json(answer)
    reader = terminal_reader(me)
    for entry in answer.asked:
        print_lines(
            join_clean(
                _format_entry(entry, reader),
                describe_possible_duplicate(entry, reader),
                "Should it be undone?" if entry.undoes else "Is this correct?",
                "" if entry.silence is None else describe_entry_state(entry, reader),
            )
        )
        print_lines(
            make_pasteable(f"  moot hours yes {short_id(entry.entry)}      moot hours no {short_id(entry.entry)}")
        )
    for group in answer.several:
        print_lines(
            f"{clean_text(describe_entries_of_author(group, reader))} Is all of this correct?\n  moot hours yes --of {quote_argument(clean_text(group.author.name))}"
        )
    if answer.waiting > len(answer.asked):
        remaining = answer.waiting - len(answer.asked)
        print_lines(
            reader.language.ngettext(
                "And one more to check.", "And %(number)s more to check.", remaining, number=remaining
            )
        )
    for entry in answer.entries:
        print_lines(join_clean(f"{entry.day} ", _format_entry(entry, reader), describe_entry_state(entry, reader)))
        if entry.anybody and entry.gave.membership != me and not entry.no:
            print_lines(f"  moot hours yes {short_id(entry.entry)}")
    print_lines(clean_text(describe_balance(answer, reader)))
    print_lines(clean_text(reader.language.gettext(HOURS_NOTICE)))
    return None


def _format_entry(entry: EntryAnswer, reader: Reader) -> str:
    return describe_entry(entry, reader) + ("" if entry.text is None else f" '{one_line(entry.text, 60)}'")


def _and_option(help_text: str) -> Callable[[click.decorators.FC], click.decorators.FC]:
    """Return the repeatable click option `--and MEMBER`, which records the same hours of help for further members."""
    return click.option(
        "--and", "too", metavar="MEMBER", multiple=True, help=f"{help_text} You can use this option more than once."
    )


@command.command("got")
@click.argument("length")
@click.argument("member")
@click.argument("what", required=False)
@_and_option("Add another member who helped you for the same length of time.")
@signs_in_council
def got(caller: CommandContext, length: str, member: str, what: str | None, too: tuple[str, ...]) -> None:
    """Record that someone helped you.

    For example:

    \b
      moot hours got 2h ben "Moving furniture"

    The entry takes effect immediately.

    Arguments:
        LENGTH: How long the help took, such as 2h or 1h30m.
        MEMBER: The name of the member who helped you. If the helper belongs to a different council, enter the name of
            the helper's council. Both councils must belong to the same federation.
        WHAT: A few words that say what the helper did.

    JSON:
        entries: The ids of the new entries.
    """
    signer = unlock_signer(caller, members_only=True)
    me = ("member", signer.me.membership)
    _sign_entries(signer, length, [(who, me) for who in _pick_accounts(signer, member, *too)], what, caller.as_json)


@command.command("gave")
@click.argument("length")
@click.argument("member", required=False)
@click.argument("what", required=False)
@click.option(
    "--for-us",
    metavar="WHAT",
    help='Record a job that you did for the whole council. Replace WHAT with a description, such as "Cooking". With this option, leave out MEMBER.',
)
@_and_option(
    "Add another member whom you helped for the same length of time. With --for-us, add a member who did the work with you."
)
@signs_in_council
def gave(
    caller: CommandContext, length: str, member: str | None, what: str | None, for_us: str | None, too: tuple[str, ...]
) -> None:
    """Record that you helped someone.

    For example:

    \b
      moot hours gave 2h ben "Moving furniture"

    The entry takes effect when the other member confirms it. If they do not respond, it takes effect after three days.

    If you helped someone in another council, see `moot hours carry --help`.

    Arguments:
        LENGTH: How long you helped, such as 2h or 1h30m.
        MEMBER: The name of the member whom you helped.
        WHAT: A few words that say what you did.

    JSON:
        entries: The ids of the new entries.
    """
    if (member is None) == (for_us is None):
        raise click.UsageError(
            "Name the MEMBER whom you helped, or use --for-us WHAT for something that you did for everyone."
        )
    signer = unlock_signer(caller, members_only=True)
    me = ("member", signer.me.membership)
    if member is None:
        pairs: list[tuple[AccountRef, AccountRef | None]] = [
            (who, None) for who in dict.fromkeys([me, *_pick_accounts(signer, *too)])
        ]
    else:
        pairs = [(me, whom) for whom in _pick_accounts(signer, member, *too)]
    _sign_entries(signer, length, pairs, for_us or what, caller.as_json)


@command.command("gift")
@click.argument("length")
@click.argument("member")
@click.argument("what", required=False)
@signs_in_council
def gift(caller: CommandContext, length: str, member: str, what: str | None) -> None:
    """Give another member some of the hours that you have earned.

    The hours are added to that member's balance. The gift takes effect immediately.

    Arguments:
        LENGTH: How much time you give, such as 2h or 1h30m.
        MEMBER: The name of the member who gets the hours.
        WHAT: A short note about the gift.

    JSON:
        entries: The ids of the new entries.
    """
    signer = unlock_signer(caller, members_only=True)
    me = signer.me.membership
    whom = pick_member(signer.client, signer.council.council, member).membership
    if whom == me:
        raise Refused("hours-self", "You cannot give hours to yourself. Name someone else.")
    minutes = _parse_minutes(length)
    balance = signer.client.get(f"{signer.path}/hours/{me}", HoursAnswer, most=0).balance
    if minutes > balance:
        raise Refused(
            "hours-gift",
            f"You can only give away hours that you have given and not received back: {format_duration(max(0, balance), terminal_reader(me).language)}.",
        )
    credit: EntryLine = (MEMBER_ACCOUNT, parse_operation_id(whom), minutes)
    debit: EntryLine = (MEMBER_ACCOUNT, parse_operation_id(me), -minutes)
    day = today(now_ms()).isoformat()
    lines = sorted([credit, debit])
    confirm_repeats(signer, [Entry(day, MINUTES, lines)], is_gift=True)
    gift_id = signer.sign("book.gift")
    entry = signer.sign("book.entry", day=day, unit=MINUTES, lines=lines, text=what, on=gift_id)
    _print_new_entries(signer, [entry], caller.as_json)


def _parse_minutes(length: str) -> int:
    minutes, rest = divmod(parse_duration(length), _SECONDS_PER_MINUTE)
    if rest or not minutes:
        raise Refused("hours-length", "Enter whole minutes, such as 2h or 1h30m.")
    return minutes


def _pick_accounts(signer: Signer, *names: str) -> list[AccountRef]:
    """Return the time bank accounts of the members or councils with these names, without duplicates."""
    return list(dict.fromkeys(pick_account(signer, name) for name in names))


def _sign_entries(
    signer: Signer,
    length: str,
    pairs: Sequence[tuple[AccountRef, AccountRef | None]],
    description: str | None,
    as_json: bool,
) -> None:
    """Record help: sign one time bank entry for each pair of accounts, and print the entries.

    length: the duration as the user typed it, such as `2h`.
    pairs: the account that gave the help, and the one that received it, or None for the whole council.
    description: a description of the help.
    """
    minutes = _parse_minutes(length)
    if minutes > MAX_ENTRY_MINUTES:
        raise Refused(
            "hours-length", "That is more than 13 hours. Record each day separately, such as 2h, 1h30m or 45m."
        )
    if any(giver == receiver for giver, receiver in pairs):
        raise Refused("hours-self", "You cannot record hours with yourself. Name someone else.")
    day = today(now_ms()).isoformat()
    bodies = []
    for giver, receiver in pairs:
        debit = (
            (COMMON_ACCOUNT, b"", -minutes)
            if receiver is None
            else (receiver[0], parse_operation_id(receiver[1]), -minutes)
        )
        lines = sorted([(giver[0], parse_operation_id(giver[1]), minutes), debit])
        bodies.append(Entry(day, MINUTES, lines))
    confirm_repeats(signer, bodies)
    entries = [signer.sign("book.entry", day=day, unit=MINUTES, lines=body.lines, text=description) for body in bodies]
    _print_new_entries(signer, entries, as_json)


def _print_new_entries(signer: Signer, entries: Sequence[str], as_json: bool) -> None:
    if as_json:
        print_json({"entries": entries})
    else:
        for entry in entries:
            _print_entry_state(signer, entry)
    warn_of_repeats(signer, *entries)


def _get_entry(signer: Signer, id: str) -> EntryAnswer:
    return signer.client.get(f"{signer.path}/hours/{signer.me.membership}/{id}", EntryAnswer)


def _print_entry_state(signer: Signer, id: str) -> None:
    """Print a time bank entry, and whether it counts or still has to be confirmed.

    Balances are left out, since other people may be looking at the screen.
    """
    entry = _get_entry(signer, id)
    reader = terminal_reader(signer.me.membership)
    print_lines(join_clean(_format_entry(entry, reader), describe_entry_state(entry, reader) or "It counts."))


def _pick_entries(signer: Signer, query: str | None, of: str | None) -> list[str]:
    if query is None:
        return _list_entries_by_author(signer, of or "")
    return [pick_operation(signer.client, query, signer.council.council, ("book.entry",)).id]


def _list_entries_by_author(signer: Signer, of: str) -> list[str]:
    """Return the ids of the time bank entries (hours of help) by one member that the user has to confirm.

    Raises `Refused` if there are none.

    of: the name of the member who recorded them.
    """
    author = pick_member(signer.client, signer.council.council, of)
    answer = signer.client.get(f"{signer.path}/hours/{signer.me.membership}", HoursAnswer, most=0)
    for group in answer.several:
        if group.author.membership == author.membership:
            return group.entries
    entries = [entry.entry for entry in answer.asked if entry.author.membership == author.membership]
    if not entries:
        raise Refused(
            "hours-none",
            f"{author.name} has not recorded anything for you to confirm. To see what you are asked to confirm: moot hours list",
        )
    return entries


def _print_entries(signer: Signer, entries: Sequence[str]) -> None:
    """Print the time bank entries with these ids, one per line, so that the user can check them before signing.

    Each line has the day, a description of the entry, and a warning if it may be a duplicate.
    """
    reader = terminal_reader(signer.me.membership)
    for entry in map(partial(_get_entry, signer), entries):
        print_lines(
            join_clean(f"{entry.day} ", _format_entry(entry, reader), describe_possible_duplicate(entry, reader))
        )


def _print_entry_states(signer: Signer, entries: Sequence[str]) -> None:
    if len(entries) == 1:
        return _print_entry_state(signer, entries[0])
    reader = terminal_reader(signer.me.membership)
    for state in dict.fromkeys(
        describe_entry_state(entry, reader) or "It counts." for entry in map(partial(_get_entry, signer), entries)
    ):
        print_lines(clean_text(state))
    return None


add_answer_commands(
    command,
    AnswerCommands(
        yes="""Confirm an entry about who helped whom.

        Arguments:
            ENTRY: The first characters of the entry's id. `moot hours list` shows the ids of the entries that are
                waiting for your confirmation.

        JSON:
            entries: The ids of the confirmed entries.
            operation: The id under which this action was recorded.
        """,
        no="""Reject an incorrect entry about who helped whom.

        You can also cancel one of your own entries, if it has not been confirmed yet.

        Arguments:
            ENTRY: The first characters of the entry's id. `moot hours list` shows the ids of the entries that are
                waiting for your confirmation.

        JSON:
            entries: The ids of the rejected entries.
            operation: The id under which this action was recorded.
        """,
        pick_entries=_pick_entries,
        show_status=_print_entry_states,
        show_before_signing=_print_entries,
        hours=True,
    ),
)


@command.command("undo", short_help="Undo an entry after it has taken effect.")
@click.argument("entry")
@signs_in_council
def undo(caller: CommandContext, entry: str) -> None:
    """Undo an entry about who helped whom, after the entry has taken effect.

    If you gave the help, the entry is undone at once. If you received the help and made the entry yourself, the helper
    is asked to agree before the entry is undone.

    Arguments:
        ENTRY: The first characters of the entry's id. `moot hours list --json` shows the ids.

    JSON:
        entries: A list that contains one id: that of the new entry, which cancels the old one.
    """
    signer = unlock_signer(caller, members_only=True, about=entry)
    me = signer.me.membership
    picked = pick_operation(signer.client, entry, signer.council.council, ("book.entry",)).id
    original = signer.client.get(f"{signer.path}/hours/{me}/{picked}", EntryAnswer)
    giver = original.gave.membership
    receiver = None if original.had is None else original.had.membership
    can_undo = me in (giver, receiver if original.author.membership == me else None)
    if not can_undo or giver is None or receiver is None or original.on or original.waits or original.undone:
        raise Refused(
            "hours-undo",
            "Only the person who helped can undo this once it counts. To undo an entry that is not confirmed yet: moot hours no ENTRY",
        )
    entries = signer.client.get(f"{signer.path}/hours/{me}", HoursAnswer).entries
    if any(other.undoes and other.on == picked and not other.no for other in entries):
        raise Refused("hours-undo", f"{clean_text(original.gave.name)} has already been asked to undo this.")
    credited = parse_operation_id(receiver)
    debited = parse_operation_id(giver)
    lines = [(MEMBER_ACCOUNT, credited, original.minutes), (MEMBER_ACCOUNT, debited, -original.minutes)]
    day = today(now_ms()).isoformat()
    reversal = signer.sign("book.entry", day=day, unit=MINUTES, lines=sorted(lines), on=picked)
    if caller.as_json:
        return print_json({"entries": [reversal]})
    _print_entry_state(signer, picked if giver == me else reversal)
    return None
