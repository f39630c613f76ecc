"""Keep track of the council's shared money (the common fund)."""

import sys
from collections.abc import Sequence
from typing import Any

import click

from folkmoot.cli.actions.signing import Signer, connect_to_node, unlock_signer
from folkmoot.cli.terminal.advice import is_read_at_terminal, make_pasteable
from folkmoot.cli.terminal.common_options import in_council, signs_in_council
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import (
    clean_text,
    join_clean,
    now_ms,
    one_line,
    print_json,
    print_lines,
    print_notes,
    short_id,
)
from folkmoot.cli.terminal.output_files import check_new_file, force_option, write_file
from folkmoot.cli.terminal.photo_metadata import allow_location_option, read_attachment
from folkmoot.cli.terminal.prompts import ask_yes_no
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.cli.terminal.selection import own_membership, pick_council, pick_operation
from folkmoot.errors import Refused
from folkmoot.features.accounts.entries_command import AnswerCommands, add_answer_commands, sign_entries
from folkmoot.features.accounts.entries_command import parse_typed_amount as read_amount
from folkmoot.features.accounts.period_totals import CONTRIBUTIONS_HEADING
from folkmoot.features.accounts.repeats_command import TWICE_NOTE, confirm_repeats, warn_of_repeats
from folkmoot.features.till import messages
from folkmoot.features.till.count_question_command import (
    ask_about_count,
    count_option,
    day_option,
    sign_count,
    sign_offsets,
)
from folkmoot.features.till.decision_command import (
    DECISION_KINDS,
    decisions,
    household_option,
    list_contributions,
    round_option,
)
from folkmoot.features.till.schemas import CashAnswer, MoveAnswer, TillAnswer
from folkmoot.features.till.surplus_command import add_surplus_commands
from folkmoot.formats.parsing.dates import today
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.schemas import Accepted
from folkmoot_protocol.council.accounting.accounts import (
    COMMON_ACCOUNT,
    HOUSEHOLD_ACCOUNT,
    MEMBER_ACCOUNT,
    PLACE_ACCOUNT,
)
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT as OURS
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT as MEMBER
from folkmoot_protocol.council.accounting.accounts import PLACE_ACCOUNT as PLACE
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.ids import parse_operation_id

_MAX_LINES = 20

receipt_option = click.option(
    "--receipt",
    "receipts",
    type=click.Path(),
    multiple=True,
    metavar="FILE",
    help="Attach a photo or PDF of the receipt, which all members can see. You can use this option more than once.",
)
on_option = click.option(
    "--decision", metavar="TITLE", help="The title of the proposal or vote that approved this spending."
)


@click.group("till", short_help="Keep track of the council's shared money (the common fund).")
def command() -> None:
    """Keep track of the council's shared money (the common fund).

    The common fund is the money that belongs to the whole council. If you buy something for the group, a treasurer pays
    you back from this fund. Each purchase or payment is recorded as an entry.

    Until your council chooses a treasurer, the person who started the council acts as treasurer.
    """


add_surplus_commands(command)
command.add_command(decisions)


@command.command("list", short_help="Show the common fund's balance and latest entries.")
@in_council
def list_(caller: CommandContext) -> None:
    """Show the common fund's balance and latest entries.

    You also see the entries that are waiting for your confirmation.

    JSON: the TillAnswer.
    """
    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    me = own_membership(client, caller, line).membership
    answer = client.get(
        f"/v1/councils/{line.council}/till/{me}", TillAnswer, most=None if caller.as_json else _MAX_LINES
    )
    if caller.as_json:
        return print_json(answer)
    reader = terminal_reader(me)
    is_treasurer = any(entry.membership == me for entry in answer.keepers)
    for balance in answer.stands:
        print_lines(clean_text(" ".join(messages.describe_balance(balance, reader))))
        for pot in balance.pots:
            print_lines(clean_text(messages.describe_pot(pot, balance.unit, reader)))
        for held in balance.held:
            print_lines(clean_text(messages.describe_held_money(held, balance.unit, reader)))
        for stake in balance.stakes:
            print_lines(clean_text(messages.describe_stake(stake, balance.unit, reader.language)))
    print_lines(clean_text(messages.describe_keepers(answer, reader)))
    for keeper in answer.asked:
        print_lines(join_clean(_format_entry(keeper, me), TWICE_NOTE if keeper.twice else "", "Is this correct?"))
        repay_hint = (
            f"moot till back {short_id(keeper.entry)}      "
            if is_treasurer and keeper.sort in ("bought", "earned")
            else ""
        )
        print_lines(
            make_pasteable(
                f"  {repay_hint}moot till yes {short_id(keeper.entry)}      moot till no {short_id(keeper.entry)}"
            )
        )
    for keeper in answer.owed if is_treasurer else ():
        print_lines(
            f"{_format_entry(keeper, me)} Once you have paid this back in cash: moot till back {short_id(keeper.entry)}"
        )
    for keeper in answer.moves[:_MAX_LINES]:
        print_lines(
            " ".join(
                filter(
                    None,
                    [
                        f"{keeper.day} ",
                        _format_entry(keeper, me),
                        clean_text(messages.describe_entry_state(keeper, reader)),
                    ],
                )
            )
        )
    print_lines(clean_text(reader.language.gettext(messages.LOCATION_NOTICE)))
    return None


def _format_entry(entry: MoveAnswer, me: str) -> str:
    text = None if entry.text is None else f"'{one_line(entry.text, 60)}'"
    return " ".join(filter(None, [clean_text(messages.describe_movement(entry, terminal_reader(me))), text]))


@command.command("bought")
@click.argument("amount")
@click.argument("what")
@click.option(
    "--for",
    "pot",
    default="",
    metavar="PURPOSE",
    help="The purpose of the purchase, such as 'kitchen'. To see the total for each purpose, type `moot till list`.",
)
@click.option(
    "--from-till",
    is_flag=True,
    help="Record that you paid with cash from the common fund, and not with your own money. Only treasurers can use this option.",
)
@on_option
@receipt_option
@allow_location_option
@day_option
@count_option
@signs_in_council
def bought(
    caller: CommandContext,
    amount: str,
    what: str,
    pot: str,
    from_till: bool,
    decision: str | None,
    receipts: Sequence[str],
    day: str,
    is_before: bool | None,
) -> None:
    """Record that you bought something for the group.

    A treasurer then pays you back from the common fund.

    Arguments:
        AMOUNT: The amount of money, such as 12.50. If no amount has been recorded yet, include the currency, as in
            12.50EUR.
        WHAT: What you bought.

    JSON:
        entry: The id of the new entry.
    """
    signer = unlock_signer(caller, members_only=True)
    credit = (PLACE_ACCOUNT, _get_till_name()) if from_till else (MEMBER_ACCOUNT, signer.membership)
    entry = _sign_typed_entry(
        signer,
        amount,
        credit,
        (COMMON_ACCOUNT, _encode_name(pot)),
        what,
        decision,
        receipts,
        day=day,
        is_before=is_before,
    )
    if from_till:
        _copy_receipts(signer, entry)
    _print_new_entry(signer, entry, caller.as_json, is_cash=from_till)


@command.command("put")
@click.argument("amount")
@click.argument("what", required=False)
@household_option
@round_option
@click.option("--gift", is_flag=True, help="Record general income, which settles no contribution.")
@day_option
@count_option
@signs_in_council
def put(
    caller: CommandContext,
    amount: str,
    what: str | None,
    household: str | None,
    ballot: str | None,
    gift: bool,
    day: str,
    is_before: bool | None,
) -> None:
    """Record that you paid cash into the common fund.

    Do not record transfers here: `moot year bank` imports them.

    The payment settles a contribution in your name if it is exactly what is due, or if it is less and you leave out
    WHAT. With --household or --round it always does, and anything more counts towards the next one.

    If you give WHAT and the amount is exactly what is due, you are asked whether this is your contribution. A script
    gets a warning instead.

    Arguments:
        AMOUNT: The amount of money, such as 12.50. If no amount has been recorded yet, include the currency, as in
            12.50EUR.
        WHAT: A few words that say what the payment is for.

    JSON:
        entry: The id of the new entry.
    """
    if gift and (household or ballot):
        raise click.UsageError("A gift settles no contribution. Leave out --gift, or --household and --round.")
    signer = unlock_signer(caller, members_only=True)
    till = (PLACE, _get_till_name())
    coins, unit = read_amount(signer, amount, _get_common_fund(signer).unit)
    due = [one for one in list_contributions(signer, household, ballot) if one.unit == unit and (one.own or household)]
    unpaid = [one.due - one.waiting for one in due if one.due > one.waiting]
    fits = coins in (*unpaid, sum(unpaid)) or (not what and coins < sum(unpaid))
    is_guess = bool(fits and what and not (gift or household or ballot))
    if is_guess and is_at_terminal(caller, yes=caller.yes):
        fits = ask_yes_no("This is exactly the amount that you owe as a contribution. Is this your contribution?")
    elif is_guess:
        print_notes(
            "Warning: this counts as your contribution, because it is exactly the amount that you owe. "
            "To avoid this warning, name your household with --household."
        )
    note = ""
    if due and not gift and (household or ballot or fits):
        paid = next((one for one in due if one.due - one.waiting == coins), due[0])
        home = HOUSEHOLD_ACCOUNT, paid.household.encode()
        entry = _sign_entry(
            signer, unit, coins, home, till, day, is_before, on=paid.on, heading=CONTRIBUTIONS_HEADING, text=what
        )
        note = f"Recorded as a contribution from {paid.household}{f', for {paid.title}' if paid.title else ''}."
        if not (household or ballot):
            note += " To record general income, use --gift."
    elif household or ballot:
        raise Refused("till-contribution", f"No such contribution is due in {unit}. To see which are: moot year settle")
    else:
        entry = _sign_entry(signer, unit, coins, (OURS, b""), till, day, is_before, text=what)
        if unpaid and not gift:
            note = "Recorded as general income, so your contribution is still due. To pay that, use --household."
    _print_new_entry(signer, entry, caller.as_json, is_cash=True)
    if note:
        print_notes(clean_text(note))


@command.command("apart", short_help="Set money aside for a purpose, such as seeds.")
@click.argument("amount")
@click.argument("name", metavar="PURPOSE")
@on_option
@day_option
@signs_in_council
def apart(caller: CommandContext, amount: str, name: str, decision: str | None, day: str) -> None:
    """Set money aside in the common fund for a purpose, such as seeds.

    Afterwards, `moot till list` shows how much of this money has been spent.

    Arguments:
        AMOUNT: The amount of money, such as 12.50. If no amount has been recorded yet, include the currency, as in
            12.50EUR.
        PURPOSE: What the money is for.

    JSON:
        entry: The id of the new entry.
    """
    signer = unlock_signer(caller, members_only=True)
    entry = _sign_typed_entry(signer, amount, (OURS, _encode_name(name)), (OURS, b""), None, decision, day=day)
    _print_new_entry(signer, entry, caller.as_json, is_cash=False)


@command.command("count", short_help="Record how much money you counted in the common fund.")
@click.argument("amount")
@click.option(
    "--sure",
    is_flag=True,
    help="Do not ask for confirmation before recording a difference between AMOUNT and the expected balance.",
)
@day_option
@signs_in_council
def count(caller: CommandContext, amount: str, sure: bool, day: str) -> None:
    """Record how much money you counted in the common fund.

    Count only the cash, not the money at the bank. The first count is the opening balance of the cash box.

    With --day, AMOUNT is what the box held after that day's entries. So you can record an opening balance later.

    Arguments:
        AMOUNT: The amount of money, such as 12.50. If no amount has been recorded yet, include the currency, as in
            12.50EUR.

    JSON:
        entry: The id of the new entry, or null if the amount matches the recorded balance.
    """
    signer = unlock_signer(caller, members_only=True)
    answer = _get_common_fund(signer)
    language = terminal_reader(signer.me.membership).language
    counted, unit = read_amount(signer, amount, answer.unit, nought=True)
    box = signer.client.get(f"{signer.path}/cash", CashAnswer, unit=unit, day=day)
    difference = counted - box.amount
    if not difference:
        return (
            print_json({"entry": None})
            if caller.as_json
            else print_lines(clean_text(messages.describe_difference(0, unit, language)))
        )
    if not (box.is_first or sure):
        warning = clean_text(messages.describe_difference(difference, unit, language))
        if caller.as_json or not sys.stdin.isatty():
            raise Refused("till-differs", f"{warning} To record it anyway: --sure")
        ask_yes_no(f"{warning} Record it anyway?", abort=True)
    _print_entry(signer, sign_count(signer, day, unit, difference), caller.as_json)
    return None


@command.command("back", short_help="Record that you reimbursed a member with cash from the common fund.")
@click.argument("entry")
@day_option
@count_option
@signs_in_council
def back(caller: CommandContext, entry: str, day: str, is_before: bool | None) -> None:
    """Record that you reimbursed a member with cash from the common fund.

    This also confirms that the member's entry for the purchase is correct. If you pay by transfer, use `moot till yes`
    instead, and import the bank statement later.

    Arguments:
        ENTRY: The first characters of the purchase's id, which `moot till list` shows.

    JSON:
        entry: The id of the new entry for the repayment.
    """
    signer = unlock_signer(caller, members_only=True, about=entry)
    picked = pick_operation(signer.client, entry, signer.council.council, ("book.entry",)).id
    purchase = next((purchase for purchase in _get_common_fund(signer).moves if purchase.entry == picked), None)
    if (
        purchase is None
        or purchase.sort not in ("bought", "earned")
        or purchase.who is None
        or purchase.who.membership is None
        or purchase.given_back in ("given", "done")
    ):
        raise Refused("till-back", "There is nothing to pay back for this entry. To see all entries: moot till list")
    is_before = ask_about_count(signer, is_before, day=day, unit=purchase.unit, amount=-purchase.amount)
    if purchase.state != "counts":
        _sign_answer(signer, [picked], no=False)
    credit = (PLACE, _get_till_name())
    debit = (MEMBER, parse_operation_id(purchase.who.membership))
    refund = _sign_entry(signer, purchase.unit, purchase.amount, credit, debit, day, bool(is_before), on=picked)
    _print_new_entry(signer, refund, caller.as_json, is_cash=True)


def _pick_entries(signer: Signer, query: str | None, _of: str | None) -> list[str]:
    return [pick_operation(signer.client, query or "", signer.council.council, ("book.entry",)).id]


def _sign_answer(signer: Signer, entries: Sequence[str], no: bool, is_before: bool | None = None) -> str:
    answers = {} if no else {entry: ask_about_count(signer, is_before, entry=entry) for entry in entries}
    operation = sign_entries(signer, entries, no)
    for entry, answer in answers.items():
        sign_offsets(signer, entry, answer)
    if not no and any(keeper.membership == signer.me.membership for keeper in _get_common_fund(signer).keepers):
        for entry in entries:
            _copy_receipts(signer, entry)
    return operation


add_answer_commands(
    command,
    AnswerCommands(
        yes="""Confirm that an entry in the accounts of the common fund is correct.

        For a payment made to you, this command confirms that you have received the money.

        A treasurer can confirm an entry again, to say whether its cash moved before a count.

        Arguments:
            ENTRY: The first characters of the entry's id. `moot till list` shows the ids of the entries that are
                waiting for your confirmation.

        JSON:
            entry: The id of the confirmed entry.
            operation: The id under which this action was recorded.
        """,
        no="""Reject an incorrect entry in the accounts of the common fund.

        You can also cancel one of your own entries, if it has not been confirmed yet.

        Arguments:
            ENTRY: The first characters of the entry's id. `moot till list` shows the ids of the entries that are
                waiting for your confirmation.

        JSON:
            entry: The id of the rejected entry.
            operation: The id under which this action was recorded.
        """,
        pick_entries=_pick_entries,
        show_status=lambda voice, entries: _print_entry(voice, entries[0], as_json=False),
        sign_answer=_sign_answer,
        yes_option=count_option,
        single=True,
    ),
)


@command.command("receipt")
@click.argument("entry")
@click.argument("file", type=click.Path())
@allow_location_option
@signs_in_council
def receipt(caller: CommandContext, entry: str, file: str) -> None:
    """Attach a receipt to a purchase.

    Any member can attach a receipt at any time.

    Arguments:
        ENTRY: The first characters of the purchase's id. `moot till list --json` shows the ids.
        FILE: A photo or PDF of the receipt.

    JSON:
        entry: The id of the purchase.
        operation: The id under which this action was recorded.
    """
    signer = unlock_signer(caller, members_only=True, about=entry)
    picked = pick_operation(signer.client, entry, signer.council.council, ("book.entry",)).id
    operation = signer.sign("book.receipt", on=picked, files=[read_attachment(file)])
    return caller.print_answer({"entry": picked, "operation": operation}, "Receipt added. All members can see it.")


@command.command("receipts")
@click.argument("file", type=click.Path(dir_okay=False))
@click.option(
    "--year",
    type=click.IntRange(1000, 9999),
    metavar="YEAR",
    help="Which year's receipts to save.  [default: this year]",
)
@force_option
@in_council
def receipts_(caller: CommandContext, file: str, year: int | None) -> None:
    """Save one year's purchase receipts in a ZIP file.

    A treasurer's computer keeps receipts even after members delete them. A ZIP file created there includes those
    receipts too.

    Arguments:
        FILE: The ZIP file to create.

    JSON:
        council: The council's id.
        file: The path of the file.
        bytes: The size of the file.
    """
    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    check_new_file(file)
    size = write_file(file, client.read(f"/v1/councils/{line.council}/receipts/{year or today(now_ms()).year}"))
    return caller.print_answer(
        {"council": line.council, "file": file, "bytes": size}, f"The receipts are in {clean_text(file)}."
    )


def _get_till_name() -> bytes:
    from folkmoot.features.accounts.common_fund import TILL

    return TILL


def _encode_name(name: str) -> bytes:
    return collapse_spaces(name).encode()


def _get_common_fund(signer: Signer) -> TillAnswer:
    return signer.client.get(f"{signer.path}/till/{signer.me.membership}", TillAnswer)


def _sign_typed_entry(
    signer: Signer,
    typed: str,
    credit: tuple[str, bytes],
    debit: tuple[str, bytes],
    description: str | None,
    decision: str | None = None,
    receipts: Sequence[str] = (),
    *,
    day: str,
    is_before: bool | None = None,
) -> str:
    """Sign an accounting entry that moves an amount between two accounts, and return the entry's id.

    typed: the amount as the user typed it.
    credit, debit: the type and name of the account whose balance rises, and of the one whose balance falls.
    description: what the money was for.
    decision: the decision that the entry belongs to, as the user named it.
    receipts: the paths of files to attach.
    """
    amount, unit = read_amount(signer, typed, _get_common_fund(signer).unit)
    on = (
        None if decision is None else pick_operation(signer.client, decision, signer.council.council, DECISION_KINDS).id
    )
    files = [read_attachment(path) for path in receipts]
    return _sign_entry(
        signer, unit, amount, credit, debit, day, is_before, on=on, text=description, files=files or None
    )


def _sign_entry(
    signer: Signer,
    unit: str,
    amount: int,
    credit: tuple[str, bytes],
    debit: tuple[str, bytes],
    day: str,
    is_before: bool | None,
    **fields: Any,
) -> str:
    from folkmoot.features.accounts.common_fund import make_entry_lines

    lines = make_entry_lines(credit, debit, amount)
    on = parse_operation_id(fields["on"]) if fields.get("on") else None
    confirm_repeats(signer, [Entry(day, unit, lines, heading=fields.get("heading"), on=on)])
    cash = -sum(part for kind, _, part in lines if kind == PLACE)
    is_before = ask_about_count(signer, is_before, day=day, unit=unit, amount=cash) if cash else None
    entry = signer.sign("book.entry", day=day, unit=unit, lines=lines, **fields)
    sign_offsets(signer, entry, is_before)
    return entry


def _copy_receipts(signer: Signer, entry: str) -> None:
    """Make the node save its own copy of the receipts (files) attached to the accounting entry with this id.

    The copy is needed because their authors can erase them from the council's log.
    """
    signer.client.post(f"{signer.path}/receipts/{entry}", None, Accepted)


def _print_new_entry(signer: Signer, entry: str, as_json: bool, *, is_cash: bool) -> None:
    _print_entry(signer, entry, as_json)
    if is_cash and is_read_at_terminal():
        print_lines(messages.CASH_NOTICE)
    warn_of_repeats(signer, entry)


def _print_entry(signer: Signer, entry: str, as_json: bool) -> None:
    if as_json:
        return print_json({"entry": entry})
    me = signer.me.membership
    movement = next(movement for movement in _get_common_fund(signer).moves if movement.entry == entry)
    print_lines(
        " ".join(
            filter(
                None,
                [
                    clean_text(messages.describe_movement(movement, terminal_reader(me))),
                    clean_text(messages.describe_entry_state(movement, terminal_reader(me))),
                ],
            )
        )
    )
    return None
