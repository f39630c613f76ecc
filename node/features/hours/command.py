"""Record who helped whom, and for how long."""

from collections.abc import Callable, Sequence
from functools import partial

import click

from node.api.messages.amounts import format_duration
from node.api.messages.reader_context import Reader
from node.cli.actions.signing import Signer, connect_to_node, unlock_signer
from node.cli.commands._accounts_entries import AnswerCommands, add_answer_commands
from node.cli.commands._accounts_export import add_file_commands
from node.cli.terminal.common_options import in_council, signs_in_council
from node.cli.terminal.context import CommandContext
from node.cli.terminal.formatting import clean_text, now_ms, one_line, print_json, print_lines, short_id
from node.cli.terminal.reader_language import terminal_reader
from node.cli.terminal.selection import own_membership, pick_council, pick_member, pick_operation
from node.errors import Refused
from node.features.hours.intercouncil_command import AccountRef, add_intercouncil_commands, pick_account
from node.features.hours.messages import (
    HOURS_NOTICE,
    MAX_ENTRY_MINUTES,
    describe_balance,
    describe_entries_of_author,
    describe_entry,
    describe_entry_state,
    describe_possible_duplicate,
)
from node.features.hours.schemas import EntryAnswer, HoursAnswer
from node.parsing.dates import today
from node.parsing.durations import parse_duration

_MINUTE = 60
_MAX_SHOWN = 20


@click.group("hours", short_help="Record who helped whom, and for how long.")
def command() -> None:
    """Record who helped whom, and for how long.

    Each record is called an entry. Together, the entries form your council's time bank, which shows how many hours each
    member has given and received.

    An entry takes effect when the person who was helped confirms it. If that person does not respond, the entry takes
    effect after three days.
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
    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    me = own_membership(client, caller, line).membership
    who = None if of is None else pick_member(client, line.council, of).membership
    most = None if caller.as_json or year or who else _MAX_SHOWN
    answer = client.get(f"/v1/councils/{line.council}/hours/{me}", HoursAnswer, most=most, year=year, who=who)
    if caller.as_json:
        return print_json(answer)
    reader = terminal_reader(me)
    for one in answer.asked:
        print_lines(
            _join_parts(
                _format_entry(one, reader),
                describe_possible_duplicate(one, reader),
                "Should it be undone?" if one.undoes else "Is this correct?",
                "" if one.silence is None else describe_entry_state(one, reader),
            )
        )
        print_lines(f"  moot hours yes {short_id(one.entry)}      moot hours no {short_id(one.entry)}")
    for all_ in answer.several:
        print_lines(
            f"{clean_text(describe_entries_of_author(all_, reader))} Is all of this correct?\n  moot hours yes --of {clean_text(all_.author.name)}"
        )
    if answer.waiting > len(answer.asked):
        more = answer.waiting - len(answer.asked)
        print_lines(
            reader.language.ngettext("And one more to check.", "And %(number)s more to check.", more, number=more)
        )
    for one in answer.entries:
        print_lines(_join_parts(f"{one.day} ", _format_entry(one, reader), describe_entry_state(one, reader)))
        if one.anybody and one.gave.membership != me and not one.no:
            print_lines(f"  moot hours yes {short_id(one.entry)}")
    print_lines(clean_text(describe_balance(answer, reader)))
    print_lines(clean_text(reader.language.gettext(HOURS_NOTICE)))
    return None


def _format_entry(one: EntryAnswer, reader: Reader) -> str:
    return describe_entry(one, reader) + ("" if one.text is None else f" '{one_line(one.text, 60)}'")


def _join_parts(*parts: str) -> str:
    return " ".join(clean_text(part) for part in parts if part)


def _and_option(words: str) -> Callable[[click.decorators.FC], click.decorators.FC]:
    """Return the option `--and`, which names further members. words: its help text."""
    return click.option(
        "--and", "too", metavar="MEMBER", multiple=True, help=f"{words} You can use this option more than once."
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
            the helper's council. Both councils must belong to the same common council.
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
    from protocol.council.accounting.accounts import MEMBER_ACCOUNT
    from protocol.council.accounting.units import MINUTES
    from protocol.council.operations.accounts import EntryLine
    from protocol.ids import parse_operation_id

    signer = unlock_signer(caller, members_only=True)
    me, whom = signer.me.membership, pick_member(signer.client, signer.council.council, member).membership
    if whom == me:
        raise Refused("hours-self", "You cannot give hours to yourself. Name someone else.")
    minutes = _parse_minutes(length)
    left = signer.client.get(f"{signer.path}/hours/{me}", HoursAnswer, most=0).balance
    if minutes > left:
        raise Refused(
            "hours-gift",
            f"You can only give away hours that you have given and not received back: {format_duration(max(0, left), terminal_reader(me).language)}.",
        )
    on = signer.sign("book.gift")
    up: EntryLine = (MEMBER_ACCOUNT, parse_operation_id(whom), minutes)
    down: EntryLine = (MEMBER_ACCOUNT, parse_operation_id(me), -minutes)
    day = today(now_ms()).isoformat()
    said = signer.sign("book.entry", day=day, unit=MINUTES, lines=sorted([up, down]), text=what, on=on)
    if caller.as_json:
        return print_json({"entries": [said]})
    _print_entry_state(signer, said)
    return None


def _parse_minutes(length: str) -> int:
    minutes, rest = divmod(parse_duration(length), _MINUTE)
    if rest or not minutes:
        raise Refused("hours-length", "Enter whole minutes, such as 2h or 1h30m.")
    return minutes


def _pick_accounts(signer: Signer, *named: str) -> list[AccountRef]:
    """Return the time bank accounts of the members or councils with these names, without duplicates."""
    return list(dict.fromkeys(pick_account(signer, one) for one in named))


def _sign_entries(
    signer: Signer, length: str, pairs: Sequence[tuple[AccountRef, AccountRef | None]], what: str | None, as_json: bool
) -> None:
    """Record help: sign one time bank entry for each pair of accounts, and print the entries.

    length: the duration as the user typed it, such as `2h`.
    pairs: the account that gave the help, and the one that received it, or None for the whole council.
    what: a description of the help.
    """
    from protocol.council.accounting.accounts import COMMON_ACCOUNT
    from protocol.council.accounting.units import MINUTES
    from protocol.ids import parse_operation_id as parse_operation

    minutes = _parse_minutes(length)
    if minutes > MAX_ENTRY_MINUTES:
        raise Refused(
            "hours-length", "That is more than 13 hours. Record each day separately, such as 2h, 1h30m or 45m."
        )
    if any(gave == had for gave, had in pairs):
        raise Refused("hours-self", "You cannot record hours with yourself. Name someone else.")
    said = []
    for gave, had in pairs:
        down = (COMMON_ACCOUNT, b"", -minutes) if had is None else (had[0], parse_operation(had[1]), -minutes)
        lines = sorted([(gave[0], parse_operation(gave[1]), minutes), down])
        day = today(now_ms()).isoformat()
        said.append(signer.sign("book.entry", day=day, unit=MINUTES, lines=lines, text=what))
    if as_json:
        return print_json({"entries": said})
    for one in said:
        _print_entry_state(signer, one)
    return None


def _get_entry(signer: Signer, id: str) -> EntryAnswer:
    return signer.client.get(f"{signer.path}/hours/{signer.me.membership}/{id}", EntryAnswer)


def _print_entry_state(signer: Signer, id: str) -> None:
    """Print a time bank entry, and whether it counts or still has to be confirmed.

    Balances are left out, since other people may be looking at the screen.
    """
    one = _get_entry(signer, id)
    reader = terminal_reader(signer.me.membership)
    print_lines(_join_parts(_format_entry(one, reader), describe_entry_state(one, reader) or "It counts."))


def _pick_entries(signer: Signer, named: str | None, of: str | None) -> list[str]:
    if named is None:
        return _list_entries_by_author(signer, of or "")
    return [pick_operation(signer.client, named, signer.council.council, ("book.entry",)).id]


def _list_entries_by_author(signer: Signer, of: str) -> list[str]:
    """Return the ids of the time bank entries (hours of help) by one member that the user has to confirm.

    Raises `Refused` if there are none.

    of: the name of the member who recorded them.
    """
    who = pick_member(signer.client, signer.council.council, of)
    answer = signer.client.get(f"{signer.path}/hours/{signer.me.membership}", HoursAnswer, most=0)
    for all_ in answer.several:
        if all_.author.membership == who.membership:
            return all_.entries
    single = [one.entry for one in answer.asked if one.author.membership == who.membership]
    if not single:
        raise Refused(
            "hours-none",
            f"{who.name} has not recorded anything for you to confirm. To see what you are asked: moot hours list",
        )
    return single


def _print_entries(signer: Signer, entries: Sequence[str]) -> None:
    """Print the entries about hours that the user is about to sign together."""
    reader = terminal_reader(signer.me.membership)
    for one in map(partial(_get_entry, signer), entries):
        print_lines(_join_parts(f"{one.day} ", _format_entry(one, reader), describe_possible_duplicate(one, reader)))


def _print_entry_states(signer: Signer, entries: Sequence[str]) -> None:
    if len(entries) == 1:
        return _print_entry_state(signer, entries[0])
    reader = terminal_reader(signer.me.membership)
    for words in dict.fromkeys(
        describe_entry_state(one, reader) or "It counts." for one in map(partial(_get_entry, signer), entries)
    ):
        print_lines(clean_text(words))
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
    from protocol.council.accounting.accounts import MEMBER_ACCOUNT as MEMBER
    from protocol.council.accounting.units import MINUTES
    from protocol.ids import parse_operation_id as parse_operation

    signer = unlock_signer(caller, members_only=True, about=entry)
    me = signer.me.membership
    picked = pick_operation(signer.client, entry, signer.council.council, ("book.entry",)).id
    one = signer.client.get(f"{signer.path}/hours/{me}/{picked}", EntryAnswer)
    gave, had = one.gave.membership, None if one.had is None else one.had.membership
    mine = me in (gave, had if one.author.membership == me else None)
    if not mine or gave is None or had is None or one.on or one.waits or one.undone:
        raise Refused(
            "hours-undo",
            "Only the person who helped can undo this once it counts. To undo an entry that is not confirmed yet: moot hours no ENTRY",
        )
    every = signer.client.get(f"{signer.path}/hours/{me}", HoursAnswer).entries
    if any(other.undoes and other.on == picked and not other.no for other in every):
        raise Refused("hours-undo", f"{clean_text(one.gave.name)} has already been asked to undo this.")
    up, down = parse_operation(had), parse_operation(gave)
    lines: list[tuple[str, bytes, int]] = [(MEMBER, up, one.minutes), (MEMBER, down, -one.minutes)]
    day = today(now_ms()).isoformat()
    said = signer.sign("book.entry", day=day, unit=MINUTES, lines=sorted(lines), on=picked)
    if caller.as_json:
        return print_json({"entries": [said]})
    _print_entry_state(signer, picked if gave == me else said)
    return None
