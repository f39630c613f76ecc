"""`moot year bank`: record the lines of a bank's file in the accounts, each of them once."""

from collections.abc import Collection, Mapping, Sequence
from pathlib import Path

import click
from click.core import ParameterSource
from msgspec.structs import replace

from folkmoot.cli.actions.signing import Signer, unlock_signer
from folkmoot.cli.terminal.common_options import signs_in_council
from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import end_dry_run, is_dry_run
from folkmoot.cli.terminal.encoding_option import encoding_option, read_with_encoding
from folkmoot.cli.terminal.formatting import clean_text, pluralize, print_json, print_lines, print_notes, short_id
from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.errors import Refused
from folkmoot.features.accounts.amounts import UnclearAmount
from folkmoot.features.accounts.amounts_messages import describe_amount_error
from folkmoot.features.accounts.common_fund import COUNT_HEADING
from folkmoot.features.accounts.entries_command import sign_entry
from folkmoot.features.accounts.opening_balances import parse_balance
from folkmoot.features.accounts.period_totals import SHARES_HEADING
from folkmoot.features.accounts.schemas import BankAnswer, BankLineAnswer
from folkmoot.features.year import bank_messages as words
from folkmoot.features.year.bank_plan_command import LinesPlan, plan_lines
from folkmoot.features.year.bank_questions_command import (
    ANOTHER,
    SAME,
    ask_closing_balance,
    check_default_place,
    check_place,
    format_line,
)
from folkmoot.features.year.cash_messages import CashSide
from folkmoot.features.year.payer_command import CASH_BOX, SHARES, LineShare, parse_payer_accounts
from folkmoot.support.text_decoding import UTF8
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, MEMBER_ACCOUNT, PLACE_ACCOUNT
from folkmoot_protocol.council.accounting.accounts import PLACE_ACCOUNT as PLACE
from folkmoot_protocol.council.operations.accounts import EntryLine as Line
from folkmoot_protocol.ids import parse_operation_id


@click.command("bank", short_help="Import payments from a bank statement.")
@click.argument("file", type=click.Path(exists=True, dir_okay=False, path_type=Path))
@click.option(
    "--unit",
    metavar="CURRENCY",
    help="The currency, as a three-letter code such as EUR. You need this option only if the file does not name a currency, and the payments are not in your council's usual currency.",
)
@click.option(
    "--place",
    metavar="NAME",
    default="bank",
    show_default=True,
    help="A name for the bank account that the statement is from. You need this option if the council has several bank accounts, or its account has another name.",
)
@click.option(
    "--new-place",
    is_flag=True,
    help="Start a further bank account, even if the file seems to belong to an existing one.",
)
@click.option(
    "--account",
    metavar="NUMBER",
    help="If the file holds several bank accounts, the one to import, as the command lists it. Give its name with --place.",
)
@click.option(
    "--new-number",
    is_flag=True,
    help="Confirm that the file is from the account that --place names, even if its account number or its balance does not fit.",
)
@click.option(
    "--same",
    metavar="LINE",
    multiple=True,
    help="Answer that a line is the same payment as the entry shown with it. LINE is the code that the command prints. You can use this option more than once.",
)
@click.option(
    "--another",
    metavar="LINE",
    multiple=True,
    help="Answer that a line is another payment than the entry shown with it. You can use this option more than once.",
)
@click.option(
    "--is",
    "whose",
    metavar="PAYER=CATEGORY",
    multiple=True,
    help="Choose the category for a payer's payments, as in the example above. You can use this option more than once. To split one payment between categories, see docs/guides/yearly-accounts.md.",
)
@click.option(
    "--by-name",
    is_flag=True,
    help="Accept all the categories that the command suggests. For example, if a payment mentions 'flat 07', the command suggests the category 'home:flat 07'.",
)
@click.option(
    "--read-as",
    "way",
    type=click.IntRange(1),
    metavar="NUMBER",
    help="If the file's format is unclear, the command shows a numbered list of ways to interpret the file. Enter the number of the correct one.",
)
@encoding_option
@click.option(
    "--ask",
    "anew",
    is_flag=True,
    help="Ignore your earlier choices of --read-as and --encoding for this bank, and ask again.",
)
@click.option(
    "--before",
    metavar="AMOUNT",
    help="The balance of the bank account before the first payment in the file. You need this option only for the account's oldest file, and only if that does not contain the balance. It can be zero or negative.",
)
@click.option(
    "--cash-day",
    "cash_days",
    metavar="LINE=DAY",
    multiple=True,
    help="Answer on which day a line's cash left or entered the cash box. If that was after a count of the same day, give the next day.",
)
@click.option("--write", is_flag=True, help="Record the payments, instead of only showing them.")
@signs_in_council
def bank(
    caller: CommandContext,
    file: Path,
    unit: str | None,
    place: str,
    new_place: bool,
    account: str | None,
    new_number: bool,
    same: Sequence[str],
    another: Sequence[str],
    whose: Sequence[str],
    by_name: bool,
    way: int | None,
    anew: bool,
    before: str | None,
    cash_days: Sequence[str],
    write: bool,
) -> None:
    """Import payments from a bank statement.

    By default, the command only shows what it would record. To record the payments, add --write. Payments that were
    imported before are skipped, so files may overlap. If a line may be a payment that is already recorded, or its
    cash may have moved before a count, you are asked. In a script, the line is left open and named on stderr. If that
    line has a category, --write records the other lines, and then exits with 1 (bank-open).

    Each payment belongs to a category in your bookkeeping. When a payer appears for the first time, choose their
    category with --is:

    \b
      moot year bank may.csv --is 'N. Novak=home:flat 07'

    In later statements, that payer's payments get the same category automatically. Here are some examples of
    categories:

    \b
      home:flat 07   Contributions from the household "flat 07".
      held:flat 07   A refundable deposit from that household.
      ours:repairs   The council's own income or spending on "repairs".
      ana            Payments from or to the member Ana.
      shares:ana     Payments for Ana's shares, or their repayment.
      place:till     Cash that was taken to the bank, or from it.
      place:moving   A transfer between two of your bank accounts.
      later          Payments that you do not want to record yet.

    Main options: --write, --is, --by-name, --place, --before.

    Arguments:
        FILE: A bank statement in the format CSV, CAMT.053, MT940, OFX or QIF. FILE can also be a ZIP file that contains
            several statements.

    JSON: the BankAnswer.
    """
    is_named = click.get_current_context().get_parameter_source("place") != ParameterSource.DEFAULT
    if account is not None and not is_named:
        raise click.UsageError("With --account, also give that account's name with --place.")
    signer = unlock_signer(caller, members_only=True)
    data = file.read_bytes()
    chosen_encoding = "" if anew else None
    closing: int | None = None

    def fetch_statement(layout: str | None = None) -> BankAnswer:
        request: list[object] = [data, unit and unit.upper(), place, layout, chosen_encoding, not is_dry_run()]
        if closing is not None:
            request += [account, closing]
        elif account is not None:
            request.append(account)
        elif chosen_encoding is None:
            request = request[: 3 if layout is None else 4]
        return signer.client.send(f"{signer.path}/book/bank", encode(request), BankAnswer)

    def fetch_in_encoding(encoding: str) -> BankAnswer:
        nonlocal chosen_encoding
        if encoding != UTF8:
            chosen_encoding = encoding
        try:
            return fetch_statement("" if anew or way is not None else None)
        except Refused as refused:
            if refused.rule == "file.encoding":
                from folkmoot.formats.file_formats.accounts.bank_file import read_bank_file

                read_bank_file(data)  # This raises the same refusal, with the previews as values.
            if refused.rule == "bank.accounts":
                advice = "Choose one with --account NUMBER --place NAME."
                raise Refused(refused.rule, f"{refused.message} {advice}") from None
            raise

    statement = read_with_encoding(file.name, fetch_in_encoding)
    if way is not None and way <= len(statement.choices):
        end_dry_run("remember how to read this bank's files. To see the rest, use --read-as without --write first")
        statement = fetch_statement(statement.choices[way - 1].meant)
    print_notes(clean_text(sentence) for sentence in words.describe_notices(statement, terminal_language()))
    is_script = not is_at_terminal(caller, yes=caller.yes)
    can_ask = write and not is_script and not is_dry_run()
    checked = statement
    if can_ask and statement.unchecked and not statement.foreign and not new_number:
        closing = ask_closing_balance(statement)
        checked = statement if closing is None else fetch_statement()
        if not (same or another):  # The balance may settle a question that these options answer.
            statement = checked
    if not (new_place and statement.others):
        checked = replace(checked, foreign=None, misfit=False) if new_number else checked
        check_place(checked, place, is_named=is_named, write=write, is_script=is_script)
    if not is_named:
        check_default_place(statement, place, can_ask=can_ask, is_unattended=write and is_script)
    if write and statement.unfinished:  # This comes first, since the options may name lines that are recorded.
        _sign_second_entries(signer, statement)
        print_notes("An earlier import or undo was interrupted. It is now finished.")
        statement = fetch_statement()
    accounts = parse_payer_accounts(signer, whose, statement.lines)
    opening_balance = _choose_opening_balance(statement, before)
    typed = {SAME: same, ANOTHER: another}
    plan = plan_lines(statement.lines, accounts, typed, cash_days, by_name=by_name, can_ask=can_ask)
    shares = plan.shares
    held = {*plan.questions, *(line.mark for line in statement.lines if line.early and opening_balance is None)}
    if write:
        if waiting := [line for line in statement.lines if line.waits]:
            summary = {
                "Action": f"record {file.name}",
                "Confirm": f"{pluralize(len(waiting), 'payment')} that it lists",
            }
            for number, line in enumerate(waiting, 1):
                described = words.describe_line(line, line.confirms, line.day, terminal_language())
                summary[f"Payment {number}"] = clean_text(described)
            signer.show_summary(summary)
        if opening_balance is not None:
            _sign_opening_balance(signer, place, statement, opening_balance)
        for line in statement.lines:
            if line.mark not in held and line.mark in plan.same:
                _sign_same_payment(signer, line, place, is_uncounted=line.mark in plan.uncounted)
            elif line.mark not in held and (line.entry or shares[line.mark]):
                _sign_bank_line(signer, line, shares[line.mark], place, statement.nameless, plan.cash.get(line.mark))
            else:
                print_notes(f"Left open: {format_line(line)}")
                print_notes(plan.questions.get(line.mark, []))
    shown = _apply_opening_balance(statement, opening_balance)
    has_changed = write and (bool(statement.lines) or opening_balance is not None)
    result = fetch_statement() if has_changed else statement
    if has_changed:
        _sign_second_entries(signer, result)
    language = terminal_language()
    balances = [clean_text(sentence) for sentence in words.describe_balances(result, language, str)]
    if caller.as_json:
        print_json(statement)
        if write:
            print_notes(words.describe_opening(shown, language, str))
            print_notes(balances if result.book != result.balance else [])
    else:
        people = {member.membership: member.name for member in signer.roll}
        _print_bank_lines(shown, plan, held, people, write)
        print_lines(balances if has_changed else [])
    _print_opening_advice(shown)
    # The category `later` has no shares.
    if write and is_script and any(shares[mark] for mark in plan.questions):
        advice = "Import the file again with the options named above, and with --is only for the open lines."
        raise Refused("bank-open", f"A payment was left open, since it may already be recorded or counted. {advice}")


def _sign_second_entries(signer: Signer, statement: BankAnswer) -> None:
    for draft in statement.unfinished:
        sign_entry(signer, draft)


def _choose_opening_balance(statement: BankAnswer, typed: str | None) -> int | None:
    """Return the opening balance to record, or None. Warn if `--before` cannot be one, and contradicts the accounts."""
    if statement.unit is None:
        return None
    opening = statement.opening
    amount = statement.before if opening is None else opening.stated
    if typed is not None:
        language = terminal_language()
        parsed = parse_balance(typed, statement.unit)
        if isinstance(parsed, UnclearAmount):
            raise Refused("money-amount", clean_text(describe_amount_error(parsed, language)))
        amount = parsed
        if statement.opening_day is None and statement.start is not None and statement.start != amount:
            print_notes(
                f"Before this file, our accounts show {language.money(statement.start, statement.unit)}, not {language.money(amount, statement.unit)}. The difference is not recorded. Look for missing statements and open lines, and check the opening balance."
            )
    is_unchanged = opening is not None and (opening.day, opening.amount) == (statement.opening_day, amount)
    return None if statement.opening_day is None or is_unchanged else amount


def _apply_opening_balance(statement: BankAnswer, amount: int | None) -> BankAnswer:
    """Return the comparison as if the file had stated the chosen opening balance, for describing it."""
    if amount is None:
        return statement
    if statement.opening is None:
        return replace(statement, before=amount)
    return replace(statement, opening=replace(statement.opening, stated=amount))


def _print_opening_advice(statement: BankAnswer) -> None:
    opening = statement.opening
    if statement.unit is None and not statement.choices:
        print_notes("This file has no booked payments, so nothing is recorded or compared.")
    if words.lacks_opening(statement):
        print_notes("This account has no opening balance. Import this file with --before AMOUNT, which can be 0.")
    if opening is None:
        return
    if opening.stated is None and any(line.early for line in statement.lines):
        print_notes("To record the older payments, add --before AMOUNT.")
    elif statement.opening_day is None and opening.stated not in (None, opening.amount):
        print_notes(f"To undo the opening balance: moot year undo {short_id(id)}" for id, _, _ in opening.entries)


def _sign_opening_balance(signer: Signer, place: str, statement: BankAnswer, amount: int) -> None:
    """Record the balance before a file's first payment, in place of a later opening balance. Zero needs no entry."""
    # The reversal comes first, so that importing the file again completes an interrupted move.
    for id, day, reversal in statement.opening.entries if statement.opening else ():
        lines = [(kind, bytes.fromhex(name), part) for kind, name, part in reversal]
        signer.sign("book.entry", day=day, unit=statement.unit, lines=lines, on=parse_operation_id(id), needs=[id])
    if amount:
        lines = [(COMMON_ACCOUNT, b"", amount), (PLACE_ACCOUNT, place.encode(), -amount)]
        signer.sign("book.entry", day=statement.opening_day, unit=statement.unit, lines=lines, heading=COUNT_HEADING)


def _sign_same_payment(signer: Signer, line: BankLineAnswer, place: str, *, is_uncounted: bool) -> None:
    """Link a line to the entry that records it. If that is a cash entry, move its money to the bank account."""
    assert line.doubt is not None
    if line.doubt.waits:
        signer.sign("book.sign", entries=[line.like])
    if line.doubt.reason == "cash":
        doubt = replace(line.doubt, counted=False, place=CASH_BOX.name) if is_uncounted else line.doubt
        shares = [CASH_BOX._replace(amount=line.amount)]
        _sign_bank_line(signer, replace(line, doubt=doubt), shares, place, (), CashSide(doubt.place, line.like))
    else:
        _sign_bank_line(signer, replace(line, entry=line.like), [], place, ())


def _sign_bank_line(
    signer: Signer,
    payment: BankLineAnswer,
    shares: Sequence[LineShare],
    place: str,
    nameless: Sequence[str],
    cash: CashSide | None = None,
) -> None:
    """Record one payment from a bank statement as an accounting entry.

    If the payment already has an entry, link that entry to the statement and confirm it instead.

    payment: the payment.
    shares: the accounts to which the payment is booked.
    place: the name of the bank account.
    nameless: the households for which the payer's name must not be recorded.
    cash: how to book the share of the cash box, if there is one.
    """
    mark = bytes.fromhex(payment.mark)
    if payment.entry is not None:
        signer.sign("book.mark", marks=[(parse_operation_id(payment.entry), mark)], needs=[payment.entry])
        if payment.waits:  # the bank's file proves it
            signer.sign("book.sign", entries=[payment.entry])
        return
    on = None if cash is None else cash.on
    doubt = payment.doubt if on == payment.like else None  # If this is set, the line is that cash payment.
    heading = None if all(share.sort == PLACE for share in shares) else payment.heading
    if doubt is not None and doubt.counted:
        heading = COUNT_HEADING
    if cash is not None:
        shares = [share._replace(name=cash.place) if share.sort == PLACE else share for share in shares]
    if shares[0].sort == SHARES:
        heading = SHARES_HEADING
        shares = [shares[0]._replace(sort=MEMBER_ACCOUNT)]
    lines: list[Line] = [(PLACE, place.encode(), -payment.amount)]
    for kind, name, part in shares:
        lines.append((kind, parse_operation_id(name) if kind == MEMBER_ACCOUNT else name.encode(), part or 0))
    is_anonymous = any(part.sort == "home" and part.name in nameless for part in shares)
    is_anonymous |= doubt is not None and doubt.secret
    signer.sign(
        "book.entry",
        day=payment.day,
        unit=payment.unit,
        lines=sorted(lines),
        text=None if is_anonymous else f"{payment.who}\n{payment.text}"[:200],
        heading=heading,
        mark=mark,
        on=None if on is None else parse_operation_id(on),
        needs=[] if on is None else [on],
    )


def _print_bank_lines(
    statement: BankAnswer, plan: LinesPlan, held: Collection[str], people: Mapping[str, str], write: bool
) -> None:
    unassigned = list[BankLineAnswer]()
    language = terminal_language()
    if statement.choices:
        print_lines("This file can be read in several ways. Choose the line that is right, such as --read-as 1:")
        for number, choice in enumerate(statement.choices, 1):
            print_lines(
                f"{number}  {clean_text(' '.join(words.describe_payment(payment, payment.day, language) for payment in choice.first))}"
            )
        return
    for payment in statement.lines:
        shares = plan.shares[payment.mark]
        if payment.mark in held:
            if not write:  # Otherwise it was named on stderr.
                print_lines(f"Left open: {format_line(payment)}")
                print_lines(plan.questions.get(payment.mark, []))
        elif payment.mark in plan.same:
            print_lines(f"Same payment, counted once: {format_line(payment)}")
        elif payment.entry is None and not shares:
            unassigned.append(payment)
        elif payment.entry is None:
            names = [people.get(part.name) or words.format_account(part.sort, part.name, language) for part in shares]
            if shares[0].sort == SHARES:
                names = [language.gettext("Shares of %(name)s", name=names[0])]
            print_lines(clean_text(words.describe_line(payment, " + ".join(names), payment.day, language)))
    if write and any(line.like for line in statement.lines):  # The answers have outdated this comparison.
        statement = replace(statement, book=None)
    print_lines(clean_text(sentence) for sentence in words.describe_statement(statement, language, str))
    for entries in statement.twice:
        print_lines("Two of you have recorded the same payment. Undo one of these entries with 'moot year undo ENTRY':")
        print_lines(f"  {short_id(entry)}" for entry in entries)
    for group in words.group_by_payer(unassigned):
        guess = group[0].guess
        suggestion = f" Perhaps {clean_text(guess.name)}." if guess is not None else ""
        print_lines(f"Whose is this? {clean_text(words.describe_new_payer(group, group[0].day, language))}{suggestion}")
    if unassigned:
        print_lines(
            f"Specify where to record each new payer's payments (you only need to do this once), such as: --is '{clean_text(unassigned[0].who)}=home:flat 07'"
        )
    if any(payment.guess for payment in unassigned):
        print_lines("If everything after 'Perhaps' is right, add --by-name.")
    if (statement.lines or statement.before) and not write:
        print_lines("Nothing has been recorded yet. If this is correct, add --write.")
