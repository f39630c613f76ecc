"""Three treasurers, who all know whose each payer's payments are, and who never look into a difference."""

import re
from typing import NamedTuple

from folkmoot.features.accounts.schemas import BankAnswer, BankLineAnswer
from folkmoot.features.year import bank_command
from folkmoot_protocol.ids import parse_operation_id
from tests.support.accounts.bank_files import Line, format_cents

from .co_op import CoOp
from .history import COMMON, TILL, Download, TypedEntry

TREASURERS = {
    "truthful": "says whether a line is the entry shown with it, and gives a balance whenever she is asked",
    "defaults": "gives the first file's opening balance, and presses Enter at each question",
    "script": "passes --json, and --before for each file without a balance; only its stderr is read",
}
_CAN_ASK = any(option.name == "same" for option in bank_command.bank.params)
"""False for 0.4.0, which also has no category for cash that is taken to the bank."""


class Import(NamedTuple):
    """What a treasurer saw of one import.

    left_open: the payments that the output names as not recorded.
    questions: all but those about a new payer and about the first opening balance.
    """

    output: str
    left_open: set[Line]
    questions: int


class Treasurer:
    def __init__(self, manner: str, co_op: CoOp) -> None:
        self._manner = manner
        self._co_op = co_op
        self._places = {name[6:] for name in co_op.read_balances() if name.startswith("place:")}
        self._payers = set[str]()
        self._transfers = dict[str, Line | None]()
        self._marked = dict[tuple[str, str], Line]()

    def type_entry(self, typed: TypedEntry) -> None:
        self._transfers[self._co_op.type_entry(typed)] = typed.transfer

    def import_file(self, download: Download, place: str | None = None) -> Import:
        """place: the name that she gives the file's account by mistake."""
        data = download.data
        download = download._replace(place=place or download.place)
        preview = self._co_op.compare(data, download.place)
        payments = {line.mark: _identify(line, download) for line in preview.lines}
        self._marked |= {(download.place, mark): payment for mark, payment in payments.items()}
        asked = [line for line in preview.lines if line.entry is None and line.sort is None]
        questions = sum(bool(_get_like(line)) or payments[line.mark].who in self._payers for line in asked)
        questions += download.place in self._places and asks_for_opening(preview) and preview.balance is None
        options = self._choose_options(preview, download)
        if place is None and getattr(preview, "misfit", False):
            options.append("--new-number")
        for line in asked:
            if payments[line.mark].who not in download.postponed:
                options += self._answer(line, payments[line.mark], download.place)
                self._payers.add(payments[line.mark].who)
        out, err = self._co_op.run_import(data, options, at_terminal=self._manner == "defaults")
        self._places.add(download.place)
        output = " ".join((err if self._manner == "script" else out + err).split())
        codes = tuple(re.findall(r"Left open: .*?\(line (\w+)\)", output))
        questions += "--new-place" in options and bool(preview.resembles)
        questions += "--new-number" in options
        return Import(output, {payment for mark, payment in payments.items() if mark.startswith(codes)}, questions)

    def _choose_options(self, preview: BankAnswer, download: Download) -> list[str]:
        options = ["--place", download.place]
        is_first = download.place not in self._places
        # This stands for her yes at the terminal, or for following the advice of a refusal.
        if _CAN_ASK and is_first and (self._manner == "defaults" or preview.resembles):
            options.append("--new-place")
        if self._manner == "script":
            options.append("--json")
        gives_balance = {"truthful": asks_for_opening(preview), "defaults": is_first, "script": True}[self._manner]
        if gives_balance and preview.balance is None and (_CAN_ASK or download.before >= 0):
            options.append(f"--before={format_cents(download.before)}")
        return options

    def _answer(self, line: BankLineAnswer, payment: Line, place: str) -> list[str]:
        account = COMMON if payment.account == TILL and not _CAN_ASK else payment.account
        category = f"--is={line.who}={account}"
        like = _get_like(line)
        if like is None or self._manner != "truthful":
            return [category]
        if self._find_payment(like, place) == payment:
            # A transfer that was typed as cash never left the box, so a count in between found its money there.
            count = getattr(line.doubt, "question", None)
            return [f"--same={line.mark}", *([f"--cash-day={line.mark}={count.day}"] if count else [])]
        return [f"--another={line.mark}"] if line.doubt.usual else [f"--another={line.mark}", category]

    def _find_payment(self, entry: str, place: str) -> Line | None:
        """Return the payment of this bank account for which an entry was written, if there is one."""
        if (original := self._co_op.find_original(entry)) in self._transfers:
            return self._transfers[original]
        body = self._co_op.world.council.book.entry(parse_operation_id(entry)).body
        is_here = any((sort, name) == ("place", place.encode()) for sort, name, _ in body.lines)
        return self._marked[place, body.mark.hex()] if is_here else None


def _get_like(line: BankLineAnswer) -> str | None:
    return line.like if _CAN_ASK else None


def _identify(line: BankLineAnswer, download: Download) -> Line:
    """Return the payment that the program shows as this line. 0.4.0 loses the payers' names in some tables."""
    equal = [payment for payment in download.lines if (payment.day, payment.amount) == (line.day, line.amount)]
    (payment,) = [one for one in equal if one.who.casefold() in f"{line.who} {line.text}".casefold()] or equal
    return payment


def asks_for_opening(preview) -> bool:
    """Return whether the program would use `--before`. Version 0.4.0 cannot move an opening balance."""
    return bool(preview.first or getattr(preview, "moves_to", None))
