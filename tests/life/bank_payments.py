"""Bank statements in simulated communes: the treasurer assigns payments, corrects them, and closes the year."""

from collections.abc import Iterator, Mapping
from datetime import timedelta
from typing import ClassVar

from folkmoot.errors import Refused
from folkmoot.features.year.bank_queries import compare_statement
from folkmoot.features.year.queries import build_closing, build_reversal, get_period_sums
from folkmoot.formats.file_formats.accounts.bank_statement import Payment, Statement
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.units import is_money
from folkmoot_protocol.ids import parse_operation_id
from tests.life.commune import Commune, ImpossibleAction
from tests.life.feature import Deed, Feature, OfferedAction
from tests.life.motions import take_back

__all__ = ["BankFeature"]


def _build_statement(c: Commune) -> Statement:
    """Build a bank statement with one contribution from each current or former member, under their name."""
    day = c.day.replace(day=1).isoformat()
    return Statement([Payment(day, "EUR", 1000 + index, name, "contribution") for index, name in enumerate(c.people)])


def read_file(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """imports a payment from the bank's file"""
    if c.member(who) not in c.council.book.keepers():
        raise ImpossibleAction("she does not look after the money")
    new = compare_statement(c.shelf, c.council, PeopleNames(c.shelf, c.council), _build_statement(c), "bank").lines
    if not new:
        raise ImpossibleAction("all of it is in the book")
    payment = new[how % len(new)]
    guess = payment.guess if payment.sort is None else None
    kind, name = (payment.sort, payment.account) if guess is None else (guess.sort, guess.account)
    account = (
        ["ours", b""]
        if kind is None
        else [kind, parse_operation_id(name or "") if kind == "member" else (name or "").encode()]
    )
    lines = sorted([["place", b"bank", -payment.amount], [*account, payment.amount]])
    body = {"day": payment.day, "unit": payment.unit, "lines": lines, "text": 0, "mark": bytes.fromhex(payment.mark)}
    return c.say(who, "book.entry", body, texts=(f"{payment.who}\n{payment.text}",))


def put_right(c: Commune, who: str, on: bytes, _: int) -> None:
    """corrects the payment"""
    try:
        reversal = build_reversal(c.council, on)
    except Refused as why:
        raise ImpossibleAction(str(why)) from why
    if reversal.undone is not None or reversal.undoes is not None:
        raise ImpossibleAction("it was put right already")
    lines = [[kind, bytes.fromhex(name), amount] for kind, name, amount in reversal.lines]
    c.say(who, "book.entry", {"day": c.day.isoformat(), "unit": reversal.unit, "lines": lines, "on": on}, on)


def undo(c: Commune, who: str, on: bytes, how: int) -> None:
    """corrects the payment, and its owner confirms that"""
    put_right(c, who, on, how)
    for name in c.here():
        for entry in c.council.book.asked(c.member(name)):
            if entry.body.on == on:
                c.say(name, "book.sign", {"entries": [entry.id]}, entry.id)


def close_year(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """proposes the yearly report, which closes the accounts"""
    # Older programs name no last day. Yesterday leaves today's entries to the next report.
    last_day = (None, str(c.day), str(c.day - timedelta(days=1)))[how % 3]
    try:
        build_closing(c.shelf, c.council, last_day, c.day)
    except Refused as why:
        raise ImpossibleAction(str(why)) from why
    dated = [] if last_day is None else [c.say(who, "book.until", {"day": last_day})]
    proposal = c.say(who, "proposal.open", {"title": 0, "text": 1}, *dated, texts=("Our year", "It was good."))
    closing = build_closing(c.shelf, c.council)
    after = {} if closing.after is None else {"after": parse_operation_id(closing.after)}
    c.say(who, "book.close", {"on": proposal, "balances": bytes.fromhex(closing.balances), **after}, proposal)
    c.agree(who, proposal)
    return proposal


class BankFeature(Feature):
    """The simulated bank statements and yearly reports: members import and correct payments, and close the accounts."""

    of = ("folkmoot.features.year.pending",)
    usual = (
        "Ada office Ben; Cyd agree 1; Ben agree 1; Ben read_file - 0; Ben read_file - 0; Ben put_right 4; Ben read_file - 1",
        "Ada pay; Ben yes 1; Ada close_year - 1; Ben agree 3; Cyd agree 3; Cyd yes 1",
    )
    back: ClassVar[Mapping[Deed, Deed]] = {read_file: undo, close_year: take_back}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        yield OfferedAction(close_year)
        if c.member(who) in c.council.book.keepers():
            yield OfferedAction(read_file, often=2)
            for entry in c.council.book.entries():
                if entry.body.mark is not None:
                    yield OfferedAction(put_right, entry.id)

    def shows(self, c: Commune) -> Iterator[str]:
        names = PeopleNames(c.shelf, c.council)
        yield f"{len(compare_statement(c.shelf, c.council, names, _build_statement(c), 'bank').lines)} payments of the file are new"
        for unit in filter(is_money, c.council.book.units()):
            sums = get_period_sums(c.shelf, c.council, names, unit, None)
            for label, accounts in (("lies", sums.places), ("is ours", sums.ours)):
                yield from (f"{account.amount} {unit} {label}: {account.name}" for account in accounts)
            yield f"{sums.owed} {unit} are owed to {sums.owed_to}, and {sums.owing} by {sums.owing_by}"
