"""Record shared expenses, and see who owes what."""

from collections.abc import Sequence

import click

from folkmoot.cli.actions.signing import Signer, connect_as_member, connect_to_node, unlock_signer
from folkmoot.cli.terminal.advice import make_pasteable, print_advice
from folkmoot.cli.terminal.common_options import in_council, signs_in_council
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
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.cli.terminal.selection import pick_council, pick_member, pick_operation
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.features.accounts.entries_command import AnswerCommands, add_answer_commands, sign_entries
from folkmoot.features.accounts.entries_command import parse_typed_amount as read_amount
from folkmoot.features.accounts.export_command import add_file_commands
from folkmoot.features.accounts.repeats_command import TWICE_NOTE, confirm_repeats, warn_of_repeats
from folkmoot.features.money import messages
from folkmoot.features.money.schemas import GivenAnswer, HomeAnswer, MoneyAnswer, PartAnswer
from folkmoot.features.till.messages import FUND_DEBT
from folkmoot.formats.parsing.dates import today
from folkmoot.views.schemas import MemberAnswer
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.ids import parse_operation_id

_MAX_LINES = 20


@click.group("money", short_help="Record shared expenses, and see who owes what.")
def command() -> None:
    """Record shared expenses, and see who owes what.

    Folkmoot does not move money: you make the payments yourselves. Each payment or bill that you record is called an
    entry.

    If you record that you paid for someone, the entry takes effect when that person confirms it. If they do not
    respond, it takes effect after three days.

    The first time that you enter an amount, add the currency, as in 30.01EUR. For later amounts, you can leave out the
    currency.
    """


add_file_commands(command, "money")


@command.command("list", short_help="Show your debts, and what others owe you.")
@click.option(
    "--household",
    "households",
    metavar="MEMBERS",
    multiple=True,
    help='Combine the debts of members who pay together, such as "ana, ben". Repeat this option for each household.',
)
@in_council
def list_(caller: CommandContext, households: Sequence[str]) -> None:
    """Show your debts, and what others owe you.

    You also see the entries that are waiting for your confirmation, and the latest entries.

    JSON:
    One MoneyAnswer object.
    With --household, you instead get one object with this field:
        households: A list of HomeAnswer objects.
    """
    client, council, me = connect_as_member(caller)
    if households:
        return _print_households(client, council, me, households, caller.as_json)
    answer = client.get(f"/v1/councils/{council}/money/{me}", MoneyAnswer, most=None if caller.as_json else _MAX_LINES)
    if caller.as_json:
        return print_json(answer)
    reader = terminal_reader(me)
    _print_debts(answer, me)
    for entry in answer.asked:
        question = "Should it be undone?" if entry.undoes else "Is this correct?"
        what = messages.describe_entry(entry, reader)
        objection = messages.describe_objection(entry, reader)
        print_lines(join_clean(what, _quote_text(entry.text), TWICE_NOTE if entry.twice else "", question, objection))
        print_lines(
            make_pasteable(f"  moot money yes {short_id(entry.entry)}      moot money no {short_id(entry.entry)}")
        )
    for day, _, description in _list_recent_entries(answer, me):
        print_lines(f"{day}  {description}")
    print_lines(clean_text(reader.language.gettext(messages.NOT_A_BANK)))
    return None


def _print_households(client: Client, council: str, me: str, households: Sequence[str], as_json: bool) -> None:
    """Print the debts between the user's household and everyone else.

    me: the id of the user's membership.
    households: the values of `--household`, such as `ana, ben`.
    """
    groups = [
        [pick_member(client, council, name.strip()).membership for name in household.split(",")]
        for household in households
    ]
    if any(len(set(household)) == 1 for household in groups):
        raise click.UsageError('Name at least two members of each household, such as --household "ana, ben".')
    together = "-".join(".".join(household) for household in groups)
    debts = client.get(f"/v1/councils/{council}/money/{me}/homes", list[HomeAnswer], together=together)
    if as_json:
        return print_json({"households": debts})
    for debt in debts:
        print_lines(clean_text(messages.describe_household_debt(debt, terminal_reader(me))))
    if not debts:
        print_lines("Your household owes no one anything, and no one owes it.")
    return None


def _print_debts(answer: MoneyAnswer, me: str) -> None:
    reader = terminal_reader(me)
    later_debts = messages.list_later_debts(answer)
    for plan in answer.evens:
        print_lines(clean_text(messages.describe_recorded_payments(plan, reader)))
    for debt in answer.owed:
        if debt not in later_debts:
            print_lines(clean_text(messages.describe_debt(debt, reader)))
    if later_debts:
        print_lines(clean_text(reader.language.gettext(messages.LATER_DEBTS_HEADING)))
    for debt in later_debts:
        print_lines(clean_text(messages.describe_debt(debt, reader)))
    for owed in answer.fund:
        print_lines(reader.language.gettext(FUND_DEBT, words=reader.language.money(owed.amount, owed.unit)))
    if not (answer.owed or answer.fund):
        print_lines("You owe no one anything, and no one owes you.")


def _list_recent_entries(answer: MoneyAnswer, me: str) -> list[tuple[str, int, str]]:
    """Return the latest bills and payments between members, each as (day, time, description).

    The description includes who still has to confirm the entry.

    me: the reader's membership.
    """
    reader = terminal_reader(me)
    bills = [
        (
            bill.day,
            bill.time,
            [
                messages.describe_shared_bill(bill, reader),
                _quote_text(bill.text),
                *messages.describe_bill_state(bill, reader),
            ],
        )
        for bill in answer.bills
    ]
    transfers = [
        (
            entry.day,
            entry.time,
            [
                messages.describe_entry(entry, reader),
                _quote_text(entry.text),
                messages.describe_entry_state(entry, reader),
            ],
        )
        for entry in answer.given
    ]
    rows = sorted([*bills, *transfers], key=lambda row: row[:2], reverse=True)
    return [(day, time, join_clean(*parts)) for day, time, parts in rows[:_MAX_LINES]]


def _quote_text(text: str | None) -> str:
    return "" if text is None else f"'{one_line(text, 60)}'"


@command.command("paid", short_help="Record a bill that you paid for several people, and divide the cost among them.")
@click.argument("amount")
@click.argument("what")
@click.argument("member", nargs=-1)
@click.option("--not-me", is_flag=True, help="Split the cost among the others only, without a share for you.")
@signs_in_council
def paid(caller: CommandContext, amount: str, what: str, member: tuple[str, ...], not_me: bool) -> None:
    """Record a bill that you paid for several people, and divide the cost among them.

    For example, to split 30 euros between Ben, Cleo and yourself:

    \b
      moot money paid 30EUR Pizza ben cleo

    Each person's share takes effect when that person confirms it. If they do not respond, it takes effect after three
    days.

    Arguments:
        AMOUNT: The amount of money, such as 12.50. If no amount has been recorded yet, include the currency, as in
            12.50EUR.
        WHAT: What you paid for.
        MEMBER: The name of a member who shares the cost. If you name no one, all members share it.

    JSON:
        bill: The id of the whole bill.
        entries: The ids of the entries for the shares.
    """
    signer = unlock_signer(caller, members_only=True)
    total, unit = read_amount(signer, amount, _get_money(signer).unit)
    me = signer.me.membership
    people = {pick_member(signer.client, signer.council.council, query).membership for query in member}
    if not people:
        people = {person.membership for person in signer.roll if not person.sits}
    if not_me:
        people.discard(me)
    else:
        people.add(me)
    shares = {who: share for who, share in _split_bill(total, me, people).items() if share and who != me}
    if not shares:
        raise Refused("money-alone", "No one else shares this cost, so there is nothing to pay back.")
    day = today(now_ms()).isoformat()
    confirm_repeats(signer, [Entry(day, unit, _build_lines(me, who, share)) for who, share in shares.items()])
    bill = signer.sign("book.bill", day=day, unit=unit, paid=total, by=parse_operation_id(me), text=what)
    on = parse_operation_id(bill)
    entries = signer.sign_bodies(
        "book.entry", [(Entry(day, unit, _build_lines(me, who, share), on=on), [bill]) for who, share in shares.items()]
    )
    if caller.as_json:
        print_json({"bill": bill, "entries": entries})
    else:
        _print_bill(signer, bill)
    warn_of_repeats(signer, bill)


def _print_bill(signer: Signer, bill: str) -> None:
    reader = terminal_reader(signer.me.membership)
    (recorded,) = [recorded for recorded in _get_money(signer).bills if recorded.bill == bill]
    what = messages.describe_shared_bill(recorded, reader)
    state = messages.describe_bill_state(recorded, reader)
    print_lines(join_clean(what, *state))


def _split_bill(total: int, payer: str, people: set[str]) -> dict[str, int]:
    from folkmoot.features.accounts.bill_splitting import split_bill

    return split_bill(total, payer, people)


@command.command("gave")
@click.argument("amount")
@click.argument("member")
@click.argument("what", required=False)
@signs_in_council
def gave(caller: CommandContext, amount: str, member: str, what: str | None) -> None:
    """Record that you lent money to a member, or paid them back.

    The entry takes effect when the other member confirms it. If they do not respond, it takes effect after three days.

    Arguments:
        AMOUNT: The amount of money, such as 12.50. If no amount has been recorded yet, include the currency, as in
            12.50EUR.
        MEMBER: The name of the member who got the money.
        WHAT: A few words that say what the money was for.

    JSON:
        entry: The id of the new entry.
    """
    signer = unlock_signer(caller, members_only=True)
    whom = _pick_person(signer, member)
    _sign_transfer(signer, amount, signer.me.membership, whom, what, caller.as_json)


@command.command("got")
@click.argument("amount")
@click.argument("member")
@click.argument("what", required=False)
@signs_in_council
def got(caller: CommandContext, amount: str, member: str, what: str | None) -> None:
    """Record that a member gave you money.

    The entry takes effect immediately.

    Arguments:
        AMOUNT: The amount of money, such as 12.50. If no amount has been recorded yet, include the currency, as in
            12.50EUR.
        MEMBER: The name of the member who gave you the money.
        WHAT: A few words that say what the money was for.

    JSON:
        entry: The id of the new entry.
    """
    signer = unlock_signer(caller, members_only=True)
    who = _pick_person(signer, member)
    _sign_transfer(signer, amount, who, signer.me.membership, what, caller.as_json)


def _pick_person(signer: Signer, query: str) -> str:
    """Return the membership id of the current or former member called `query`.

    A former member is found only while there is a debt between them and the signer.
    """
    members = {member.membership for member in signer.roll}
    names = {
        person.membership: person.name
        for debt in _get_money(signer).owed
        for person in (debt.who, debt.whom)
        if person.membership
    }
    former = [
        who for who, name in names.items() if who and who not in members and name.casefold() == query.strip().casefold()
    ]
    return former[0] if len(former) == 1 else pick_member(signer.client, signer.council.council, query).membership


def _find_recorded_payments(answer: MoneyAnswer, unit: str, payer: str, payee: str, amount: int) -> str | None:
    """Return the id of the settlement plan (`book.even`, payments that clear all debts) that a payment belongs to.

    None if there is none, or if the amount is exactly a debt between the two people outside the plan.

    payer, payee: the memberships of the payer and the payee.
    """
    key = (unit, payer, payee)
    owed = [debt for debt in answer.owed if (debt.unit, debt.who.membership, debt.whom.membership) == key]
    exact = [debt for debt in owed if debt.amount == amount]
    return next((debt.even for debt in exact or owed), None)


def _sign_transfer(signer: Signer, typed: str, payer: str, payee: str, description: str | None, as_json: bool) -> None:
    if payer == payee:
        raise Refused("money-self", "You cannot record a payment to yourself. Name someone else.")
    answer = _get_money(signer)
    amount, unit = read_amount(signer, typed, answer.unit)
    day = today(now_ms()).isoformat()
    on = _find_recorded_payments(answer, unit, payer, payee, amount)
    lines = _build_lines(payer, payee, amount)
    confirm_repeats(signer, [Entry(day, unit, lines)])
    entry_id = signer.sign("book.entry", day=day, unit=unit, lines=lines, text=description, on=on)
    if as_json:
        print_json({"entry": entry_id})
    else:
        _print_transfer(signer, entry_id)
    warn_of_repeats(signer, entry_id)


def _print_transfer(signer: Signer, entry_id: str) -> None:
    answer = _get_money(signer)
    reader = terminal_reader(signer.me.membership)
    (entry,) = [entry for entry in answer.given if entry.entry == entry_id]
    print_lines(join_clean(messages.describe_entry(entry, reader), messages.describe_entry_state(entry, reader)))
    if entry.state == "counts":
        _print_debts(answer, signer.me.membership)


def _build_lines(payer: str, payee: str, amount: int) -> list[tuple[str, bytes, int]]:
    return sorted(
        [(MEMBER_ACCOUNT, parse_operation_id(payer), amount), (MEMBER_ACCOUNT, parse_operation_id(payee), -amount)]
    )


def _get_money(signer: Signer) -> MoneyAnswer:
    return signer.client.get(f"{signer.path}/money/{signer.me.membership}", MoneyAnswer)


def _pick_entries(signer: Signer, query: str | None, _of: str | None) -> list[str]:
    picked = pick_operation(signer.client, query or "", signer.council.council, ("book.entry", "book.bill"))
    if picked.kind == "book.entry":
        return [picked.id]
    bill = next((bill for bill in _get_money(signer).bills if bill.bill == picked.id), None)
    if bill is None:
        raise Refused("money-bill", "That is not one of this council's shared expenses. To see them: moot money list")
    return _list_answerable_parts(bill.parts, signer.me.membership)


def _list_answerable_parts(parts: Sequence[PartAnswer], me: str) -> list[str]:
    """Return the ids of the shares of a bill that the member `me` can confirm or dispute. Each is an accounting entry.

    These are the member's own share, and all shares that the member recorded. Raises `Refused` if there are none.
    """
    entries = [part.entry for part in parts if me in (part.had.membership, part.author.membership)]
    if not entries:
        raise Refused("money-part", "You do not share this bill, and did not record it.")
    return entries


def _sign_answer(signer: Signer, entries: Sequence[str], no: bool) -> str:
    """Confirm entries about payments, or dispute them if `no` is set. Return the id of the operation.

    Raises `Refused` if only someone else can confirm one of them.
    """
    answer = _get_money(signer)
    me = signer.me.membership
    for entry in [*answer.given, *(part for bill in answer.bills for part in bill.parts)]:
        is_allowed = me == entry.author.membership and (no or entry.state in ("back", "counts"))
        is_allowed = is_allowed or (no and entry.state == "waits" and entry.silence is not None)  # anyone can object
        if entry.entry in entries and entry.state != "gone" and me != entry.had.membership and not is_allowed:
            raise Refused(
                "money-whose",
                f"Only {clean_text(entry.had.name)} can confirm this. To see what you are asked to confirm: moot money list",
            )
    return sign_entries(signer, entries, no)


add_answer_commands(
    command,
    AnswerCommands(
        yes="""Confirm an entry about a payment or a bill.

        For a payment made to you, this command confirms that you have received the money.

        Arguments:
            ENTRY: The first characters of the entry's id. `moot money list` shows the ids of the entries that are
                waiting for your confirmation.

        JSON:
            entries: The ids of the confirmed entries.
            operation: The id under which this action was recorded.
        """,
        no="""Reject an incorrect entry about a payment or a bill.

        You can also cancel one of your own entries, if it has not been confirmed yet.

        Arguments:
            ENTRY: The first characters of the entry's id. `moot money list` shows the ids of the entries that are
                waiting for your confirmation.

        JSON:
            entries: The ids of the rejected entries.
            operation: The id under which this action was recorded.
        """,
        pick_entries=_pick_entries,
        sign_answer=_sign_answer,
        show_status=lambda voice, _entries: _print_debts(_get_money(voice), voice.me.membership),
    ),
)


@command.command("undo", short_help="Undo a recorded payment or bill after it has taken effect.")
@click.argument("entry")
@signs_in_council
def undo(caller: CommandContext, entry: str) -> None:
    """Undo a recorded payment or bill after it has taken effect.

    You can undo:

    \b
    - a payment that you made to someone
    - a whole bill that you paid
    - a payment that you received, if you recorded it yourself
    - a payment to you that took effect automatically, because you did not respond

    If you undo a payment that was made to you, the payer can object.

    Arguments:
        ENTRY: The first characters of the id of the payment or bill. `moot money list --json` shows the ids.

    JSON:
        entries: The ids of the new entries that cancel the old ones.
    """
    from folkmoot.features.year.correction_command import sign_reversal

    signer = unlock_signer(caller, members_only=True, about=entry)
    picked = pick_operation(signer.client, entry, signer.council.council, ("book.entry", "book.bill"))
    answer = _get_money(signer)
    me = signer.me.membership
    entries = [*answer.given, *(part for bill in answer.bills for part in bill.parts)]
    matches = [part for part in entries if picked.id in (part.entry, part.bill)]
    undoable: list[PartAnswer] = []
    for part in matches:
        recipient_can_undo = part.author.membership == me or part.silence is not None
        if part.gave.membership == me or (part.had.membership == me and recipient_can_undo):
            undoable.append(part)
    if matches and not undoable:
        raise Refused("money-undo", f"{clean_text(matches[0].gave.name)} gave this, so only they can undo it.")
    matches = undoable
    if matches and all(part.state == "back" for part in matches):
        raise Refused("year-undone", "This has already been undone. Now record the right details.")
    unconfirmed = [part.entry for part in matches if part.state in ("waits", "gone")]
    if unconfirmed:
        sign_entries(signer, unconfirmed, no=True)
    reversals = [sign_reversal(signer, part.entry) for part in matches if part.state == "counts"]
    if caller.as_json:
        return print_json({"entries": reversals})
    answer = _get_money(signer)
    reader = terminal_reader(me)
    for part in answer.given:
        if part.entry in reversals and part.state != "counts":  # The debts do not show it yet.
            print_notes(join_clean(messages.describe_entry(part, reader), messages.describe_entry_state(part, reader)))
    return _print_debts(answer, me)


@command.command("even")
@click.option(
    "--keep",
    is_flag=True,
    help="Freeze the list of payments, so that new entries do not change it. Each member then sees the payments that they have to make.",
)
@signs_in_council
def even(caller: CommandContext, keep: bool) -> None:
    """Show how to settle all debts with as few payments as possible.

    You make these payments yourselves, in cash or through your bank. Afterwards, record each payment with `moot money
    gave`.

    JSON:
        payments: A list of GivenAnswer objects.
        operations: The ids under which the list was saved. This field appears only with --keep.
    """
    if keep:
        return _sign_payments(unlock_signer(caller, members_only=True), caller.as_json)
    client = connect_to_node(caller)
    line = pick_council(client, caller.council)
    payments = client.get(f"/v1/councils/{line.council}/evens", list[GivenAnswer])
    if caller.as_json:
        return print_json({"payments": payments})
    roll = client.get(f"/v1/councils/{line.council}/roll", list[MemberAnswer])
    _print_payments(payments, roll)
    if not payments:
        print_lines("No one owes anyone anything.")
    elif client.get(f"/v1/councils/{line.council}/evens", list[GivenAnswer], fresh=True):
        print_advice("If all of you are happy with this, record these payments: moot money even --keep")
    return None


def _print_payments(payments: Sequence[GivenAnswer], roll: Sequence[MemberAnswer]) -> None:
    names = {member.membership: member.name for member in roll}
    reader = terminal_reader()
    for payment in payments:
        payer, payee = (names.get(who, "someone who has left") for who in (payment.who, payment.whom))
        amount = reader.language.money(payment.amount, payment.unit)
        print_lines(
            clean_text(
                reader.language.gettext("%(name)s gives %(other)s %(amount)s.", name=payer, other=payee, amount=amount)
            )
        )


def _sign_payments(signer: Signer, as_json: bool) -> None:
    """Record the plan of payments that settles all debts, with one operation for each currency, and print it."""
    payments = signer.client.get(f"{signer.path}/evens", list[GivenAnswer], fresh=True)
    blocking = _get_money(signer).blocking
    reader = terminal_reader(signer.me.membership)
    for repayment in blocking:
        print_notes(clean_text(messages.describe_blocking_repayment(repayment, reader)))
    if blocking and not payments:
        raise Refused("money-even", "The list of payments cannot be saved yet. Ask a treasurer to confirm first.")
    if not payments:
        raise Refused("money-even", "There are no payments to record. To see what you owe: moot money list")
    if not as_json:
        _print_payments(payments, signer.roll)
    operations = []
    for unit in dict.fromkeys(payment.unit for payment in payments):
        transfers = [
            (parse_operation_id(payment.who), parse_operation_id(payment.whom), payment.amount)
            for payment in payments
            if payment.unit == unit
        ]
        operations.append(signer.sign("book.even", day=today(now_ms()).isoformat(), unit=unit, gives=transfers))
    if as_json:
        return print_json({"payments": payments, "operations": operations})
    _print_debts(_get_money(signer), signer.me.membership)
    return None
