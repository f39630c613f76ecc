"""The subcommands `others`, `carry` and `whose` of `moot hours`, for hours of work exchanged between councils.

This module also looks up time bank accounts by name.
"""

import click

from folkmoot.cli.actions.signing import Signer, connect_to_node, unlock_signer
from folkmoot.cli.terminal.advice import make_pasteable
from folkmoot.cli.terminal.common_options import in_council, signs_in_council
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, print_json, print_lines, short_id
from folkmoot.cli.terminal.full_names import find_named
from folkmoot.cli.terminal.page_terms import use_page_terms
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.cli.terminal.selection import own_membership, pick_council, pick_member
from folkmoot.errors import Refused
from folkmoot.features.hours import intercouncil_messages as words
from folkmoot.features.hours.intercouncil_schemas import AboveHours, ApartAnswer
from folkmoot.support.name_matching import match_whole_names
from folkmoot.views.messages.reader_context import Reader
from folkmoot_protocol.council.accounting.accounts import COUNCIL_ACCOUNT, MEMBER_ACCOUNT
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.ids import parse_operation_id

AccountRef = tuple[str, str]
"""The kind of an account, and a membership: of a member here, or of another council in the parent council."""


def add_intercouncil_commands(group: click.Group) -> None:
    """Add the subcommands for hours between councils to `moot hours`."""
    for command in (others, carry, whose):
        group.add_command(command)


def pick_account(signer: Signer, query: str) -> AccountRef:
    """Return the account of a member, or of another council in the same parent council, by its name.

    query: the name as typed.
    """
    siblings = [sibling for parent in _list_parent_hours(signer) for sibling in parent.beside]
    matches = match_whole_names(siblings, query, lambda sibling: [sibling.name])
    if not matches:
        try:
            return MEMBER_ACCOUNT, pick_member(signer.client, signer.council.council, query).membership
        except Refused:
            matches = find_named(siblings, query, lambda sibling: [sibling.name], lambda sibling: [sibling.seat])
            if len(matches) != 1:
                raise
    return COUNCIL_ACCOUNT, matches[0].seat


def _list_parent_hours(signer: Signer) -> list[AboveHours]:
    return signer.client.get(f"{signer.path}/hours/{signer.me.membership}/others", list[AboveHours])


@click.command("others", short_help="Show how many hours your council and other councils owe each other.")
@in_council
def others(caller: CommandContext) -> None:
    """Show how many hours your council and other councils owe each other.

    The command covers all the councils that belong to your federation. You also see hours that only one side, the
    giver or the receiver, has recorded so far.

    JSON:
        above: A list of AboveHours objects, one for each federation.
    """
    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    me = own_membership(client, caller, line).membership
    parents = client.get(f"/v1/councils/{line.council}/hours/{me}/others", list[AboveHours])
    if caller.as_json:
        return print_json({"above": parents})
    if not parents:
        raise Refused(
            "hours-alone",
            f"{line.name} is not in a federation with others yet. To join one: moot federation join INVITATION",
        )
    for parent in parents:
        _print_parent_hours(parent, terminal_reader(me))
    return None


def _print_parent_hours(parent: AboveHours, reader: Reader) -> None:
    print_lines(clean_text(f"{parent.parent_name}: {words.describe_balance(parent, reader)}"))
    pairs = [(entry, sibling) for sibling in parent.beside for entry in sibling.asked]
    if pairs:
        print_lines(clean_text(words.describe_questions(parent, reader)))
        for entry, sibling in pairs:
            print_lines(clean_text(f"  {words.describe_help(entry, sibling, reader)}"))
            print_lines(
                make_pasteable(f"    moot hours yes {short_id(entry.entry)}      moot hours no {short_id(entry.entry)}")
            )
    pairs = [(entry, sibling) for sibling in parent.beside for entry in sibling.lacks]
    if pairs:
        print_lines(clean_text(words.describe_missing_in_parent(parent, reader)))
        for entry, sibling in pairs:
            print_lines(clean_text(f"  {words.describe_help(entry, sibling, reader)}"))
        print_lines(
            "  moot hours carry" if parent.mine else clean_text(f"  {words.describe_delegates(parent, reader)}")
        )
    pairs = [(entry, sibling) for sibling in parent.beside for entry in sibling.ours]
    if pairs:
        print_lines(clean_text(words.describe_missing_in_child(parent, reader)))
        for entry, sibling in pairs:
            print_lines(clean_text(f"  {words.describe_help(entry, sibling, reader)}"))
            print_lines(f"    moot hours whose {short_id(entry.entry)} MEMBER")
    if not any(sibling.asked or sibling.lacks or sibling.ours for sibling in parent.beside):
        print_lines(clean_text(words.describe_differences(parent, reader)))


@click.command("carry", short_help="Report to the federation the hours that your council gave or received.")
@signs_in_council
def carry(caller: CommandContext) -> None:
    """Report to the federation the hours that your council gave or received.

    The federation keeps its own record of the hours that its communes give each other. Only your council's
    delegate can add to this record.

    For example, suppose that two councils, Mill and Barn, belong to the same federation. Cleo from Barn spends two
    hours repairing a roof for Ana from Mill. Then:

    \b
    1. Ana records the help:               moot hours got 2h Barn
    2. Mill's delegate reports the help:   moot hours carry
    3. A member of Barn names the helper:  moot hours whose ENTRY cleo

    Alternatively, the helper can take the first step:

    \b
    1. Cleo records the help:              moot hours gave 2h Mill
    2. Another member of Barn confirms it: moot hours yes ENTRY
    3. Barn's delegate reports the help:   moot hours carry

    If the helper takes the first step, the hours take effect in the federation only after Mill has confirmed them.
    In both examples, replace ENTRY with the entry's id.

    JSON:
        entries: The ids of the new entries.
    """
    signer = unlock_signer(caller, members_only=True)
    parents = _list_parent_hours(signer)
    entries = []
    lines = []
    for parent in parents:
        missing = [(entry, sibling) for sibling in parent.beside for entry in sibling.lacks]
        if missing and parent.mine:
            parent_signer = unlock_signer(caller, parent.parent)
            reader = terminal_reader(signer.me.membership)
            for entry, sibling in missing:
                entries.append(
                    _sign_matching_entry(parent_signer, entry, ("member", sibling.seat), ("member", parent.seat))
                )
                lines.append(f"{parent.parent_name}: {words.describe_help(entry, sibling, reader)}")
    if not entries and any(sibling.lacks for parent in parents for sibling in parent.beside):
        raise Refused(
            "hours-delegate", "Only your council's delegate there can record that. To see who it is: moot hours others"
        )
    if caller.as_json:
        return print_json({"entries": entries})
    for sentence in lines or [use_page_terms("Nothing is missing in the common council.")]:
        print_lines(clean_text(sentence))
    return None


@click.command("whose", short_help="Say which of your members helped another council, or was helped by it.")
@click.argument("entry")
@click.argument("member")
@signs_in_council
def whose(caller: CommandContext, entry: str, member: str) -> None:
    """Say which of your members helped another council, or was helped by it.

    Another council's entry does not say which of your members gave or received the help.
    For example, suppose that a council called Mill reports two hours of help from your council. You know that the
    helper was Cleo, so you type:

    \b
      moot hours whose ENTRY cleo

    Your own council then records the two hours for Cleo.

    Arguments:
        ENTRY: The id of the other council's entry, as shown by `moot hours others`. The beginning of the id is enough.
        MEMBER: The member of your council who gave or received the help.

    JSON:
        entries: The ids of the new entries.
    """
    signer = unlock_signer(caller, members_only=True)
    missing = [
        (source, sibling)
        for parent in _list_parent_hours(signer)
        for sibling in parent.beside
        for source in sibling.ours
    ]
    matches = [(source, sibling) for source, sibling in missing if source.entry.startswith(entry)]
    if len(matches) != 1:
        raise Refused(
            "hours-whose",
            "That id does not identify an entry that is missing from your own accounts. To see the missing entries: moot hours others",
        )
    ((source, sibling),) = matches
    membership = pick_member(signer.client, signer.council.council, member).membership
    operation = _sign_matching_entry(signer, source, ("seat", sibling.seat), ("member", membership))
    return caller.print_answer({"entries": [operation]}, "Recorded.")


def _sign_matching_entry(signer: Signer, entry: ApartAnswer, giver: AccountRef, receiver: AccountRef) -> str:
    """Copy a time bank entry from another council's accounts into the signer's council, and return the copy's id.

    entry: the entry to copy. Its minutes can be negative.
    giver: the account to which the minutes are added.
    receiver: the account from which the minutes are subtracted.
    """
    lines = [
        (giver[0], parse_operation_id(giver[1]), entry.minutes),
        (receiver[0], parse_operation_id(receiver[1]), -entry.minutes),
    ]
    mark = parse_operation_id(entry.entry)  # the entry is in another council's log
    return signer.sign("book.entry", day=entry.day, unit=MINUTES, lines=sorted(lines), mark=mark)
