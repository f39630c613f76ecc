"""The common fund: how much there is, what it is for, and which payments have to be confirmed."""

from collections import defaultdict
from collections.abc import Container, Mapping, Sequence
from typing import Final, Literal, NamedTuple

from node.accounting.amounts import find_usual_currency
from node.accounting.common_fund import TILL, FundMovement, Pot, find_movement, list_pots
from node.accounting.deposits import DEPOSIT_PREFIX
from node.accounting.derived_values import cached_by_entry, cached_sum
from node.accounting.period_totals import CONTRIBUTIONS_HEADING
from node.api.messages.attachments import attachment_text, format_version_title, list_attached_files
from node.api.messages.people import PeopleNames
from node.api.queries.ballots import find_ballot_title
from node.api.queries.corrected_entries import list_cancelled_entries, list_corrected_entries
from node.api.queries.returning_members import list_returned_members
from node.api.queries.silent_entries import find_silence
from node.councils.council_service import CouncilService
from node.features.till.payments_queries import get_payment
from node.features.till.schemas import (
    DecisionNamed,
    HeldAnswer,
    MoveAnswer,
    PlaceAnswer,
    PotAnswer,
    PurseAnswer,
    ReceiptAnswer,
    TillAnswer,
)
from protocol.council.accounting.accounts import HOUSEHOLD_ACCOUNT, PLACE_ACCOUNT, TRANSIT_ACCOUNT, Account
from protocol.council.accounting.book import Book, SignedEntry
from protocol.council.accounting.permissions import is_treasurer_office
from protocol.council.accounting.units import is_money
from protocol.council.council import Council
from protocol.council.operations.accounts import Entry
from protocol.ids import Membership, format_operation_id

EntryState = Literal["counts", "waits", "no", "back"]
_MAX_ASKED: Final = 20
"""The maximum number of entries about the common fund that a page asks someone to confirm at a time, since anyone can
record any number.
"""


def build_common_fund(
    service: CouncilService, council: Council, names: PeopleNames, me: Membership, most: int | None = None
) -> TillAnswer:
    """Return the common fund as the member `me` sees it: balances, entries to confirm, unpaid claims and payments.

    most: how many of the latest entries to list; None for all.
    """
    book, reader, ours, waits = (
        council.book,
        _AnswerBuilder(service, council, names),
        _summarize_fund(council),
        list_entries_to_confirm(council, me),
    )
    return TillAnswer(
        unit=find_usual_currency(council, me, TILL),
        keepers=[names.person(one) for one in sorted(book.keepers())],
        chosen=any(is_treasurer_office(office) for link in council.branch.links for office in link.offices),
        stands=[reader.build_purse(unit) for unit in book.units() if is_money(unit)],
        asked=[reader.build_entry(entry) for entry in waits[: -_MAX_ASKED - 1 : -1]],
        waiting=len(waits),
        owed=[reader.build_entry(entry) for entry in ours.unpaid_claims],
        moves=[reader.build_entry(one.entry) for one in list_movements(council)[::-1][:most]],
        without=ours.count_without_receipt,
    )


def list_unpaid_claims(service: CouncilService, council: Council, names: PeopleNames) -> list[MoveAnswer]:
    """Return what members bought or did for everyone and have not been paid for."""
    reader = _AnswerBuilder(service, council, names)
    return [reader.build_entry(entry) for entry in _summarize_fund(council).unpaid_claims]


def list_entries_to_confirm(council: Council, me: Membership) -> list[SignedEntry[Entry]]:
    """Return the entries about the common fund that `me` has to confirm or deny, the oldest first.

    Members are asked as treasurers, or as the recipients of a payment.
    """
    return [entry for entry in council.book.asked(me) if find_movement(entry.body) is not None]


def list_receipts(service: CouncilService, council: Council, entry: bytes) -> list[ReceiptAnswer]:
    """Return the receipts of an accounting entry, including those that were added later."""
    return [
        ReceiptAnswer(operation=format_operation_id(operation), file=file)
        for operation, index in council.book.receipts(entry)
        for file in list_attached_files(service, council, operation, [index])
    ]


class _Movement(NamedTuple):
    """An accounting entry about the common fund, with its effect on the fund and its state.

    move: what happened to the money, such as that a member bought something for everyone.
    state: whether the entry counts (`counts`), awaits confirmation (`waits`), was denied (`no`) or withdrawn (`back`).
    lacks_receipt: whether no receipt is attached to it.
    """

    entry: SignedEntry[Entry]
    move: FundMovement
    state: EntryState
    lacks_receipt: bool


@cached_by_entry
def list_movements(book: Book, entry: SignedEntry[Entry]) -> _Movement | None:
    """Return an entry with its state if it is about the common fund, otherwise None.

    The decorator turns this into a function that takes a council, and returns the list for all of its entries.
    """
    moved = find_movement(entry.body)
    return (
        None if moved is None else _Movement(entry, moved, _get_entry_state(book, entry), not book.receipts(entry.id))
    )


class _FundSummary(NamedTuple):
    """Aggregates over all entries about the common fund.

    refunds: the id of a purchase -> its reimbursement.
    unpaid_claims: the purchases that were not reimbursed.
    pots: a currency -> the money set aside for each purpose.
    count_without_receipt: how many payments have no receipt.
    held: the account of each party whose money we hold, such as a deposit -> its name.
    """

    refunds: dict[bytes | None, _Movement]
    unpaid_claims: list[SignedEntry[Entry]]
    pots: dict[str, list[Pot]]
    count_without_receipt: int
    held: dict[Account, str]


@cached_sum(list_movements, list_corrected_entries)
def _summarize_fund(found: list[_Movement], wrong: dict[bytes, bytes]) -> _FundSummary:
    back = {one.entry.body.on: one for one in found if one.move.sort == "back"}
    counted = [one for one in found if one.state == "counts"]
    got = [one.entry for one in counted if one.move.sort in ("bought", "earned") and one.entry.id not in wrong]
    back |= _match_bank_payments(got, back, found, wrong)
    undone = list_cancelled_entries(wrong, {one.entry.id for one in counted})
    by_unit = defaultdict[str, list[Entry]](list)
    for one in counted:
        if one.entry.id not in undone:
            by_unit[one.entry.body.unit].append(one.entry.body)
    return _FundSummary(
        back,
        [entry for entry in got if _get_refund_state(wrong, back.get(entry.id)) == "owed"],
        {unit: list_pots(some) for unit, some in by_unit.items()},
        sum(one.lacks_receipt for one in counted if one.move.sort in ("bought", "out")),
        {
            Account.of(HOUSEHOLD_ACCOUNT, f"{DEPOSIT_PREFIX}{one.move.deposit_owner}".encode()): one.move.deposit_owner
            for one in found
            if one.move.deposit_owner
        },
    )


def _match_bank_payments(
    purchases: Sequence[SignedEntry[Entry]],
    refunds: Mapping[bytes | None, _Movement],
    movements: Sequence[_Movement],
    corrected: Container[bytes],
) -> dict[bytes | None, _Movement]:
    """Map the ids of purchases to the reimbursements from bank statements that cover them.

    A bank payment does not name the purchase. It matches if its amount equals exactly one of the member's open
    purchases, or their sum.

    purchases: what members bought or did for everyone.
    refunds: the reimbursements that are known already, by purchase.
    movements: all entries about the fund.
    corrected: the ids of the corrected entries.
    """
    owed = defaultdict[tuple[bytes | None, str], dict[bytes, int]](dict)
    for bought in purchases:
        if (moved := find_movement(bought.body)) is not None and _get_refund_state(
            corrected, refunds.get(bought.id)
        ) == "owed":
            owed[moved.member, bought.body.unit][bought.id] = moved.amount
    paid = dict[bytes | None, _Movement]()
    for one in movements if owed else ():
        some, amount = owed.get((one.move.member, one.entry.body.unit), {}), one.move.amount
        if (
            one.move.sort == "back"
            and one.entry.body.on is None
            and some
            and _get_refund_state(corrected, one) != "owed"
        ):
            alone = next((id for id, size in some.items() if size == amount), None)
            ids = [alone] if alone is not None else list(some) if sum(some.values()) == amount else []
            paid |= dict.fromkeys(ids, one)
            for id in ids:
                del some[id]
    return paid


def _get_refund_state(corrected: Container[bytes], refund: _Movement | None) -> Literal["owed", "given", "done"]:
    """Return whether someone was paid back for a purchase: `owed`, `given` (not confirmed yet) or `done`.

    corrected: the ids of the corrected entries.
    refund: the repayment, if there is one.
    """
    if refund is None or refund.entry.id in corrected or refund.state in ("no", "back"):
        return "owed"
    return "done" if refund.state == "counts" else "given"


def _get_entry_state(book: Book, written: SignedEntry[Entry]) -> EntryState:
    if book.counts(written.id):
        return "counts"
    no = book.said(written.id, no=True)
    return "waits" if not no else "back" if written.author in no else "no"


class _AnswerBuilder:
    """Builds what the API shows of a council's shared money (common fund): its balances and its accounting entries."""

    def __init__(self, service: CouncilService, council: Council, names: PeopleNames) -> None:
        self._service, self._council, self._names, self._book = service, council, names, council.book
        self._ours, self._wrong, self._back = (
            _summarize_fund(council),
            list_corrected_entries(council),
            list_returned_members(council),
        )
        self._others = frozenset(self._wrong.values())

    def build_purse(self, unit: str) -> PurseAnswer:
        """Return how much shared money the council has in the currency `unit`, and where: cash box, bank or in transit.

        The result also lists what is set aside for each purpose, and what is held for others, such as deposits.
        """
        balances = self._book.balances(unit)
        return PurseAnswer(
            unit=unit,
            there=-balances.get(Account(PLACE_ACCOUNT, TILL), 0),
            on_way=-sum(amount for account, amount in balances.items() if account.sort == TRANSIT_ACCOUNT),
            pots=[
                PotAnswer(
                    name=one.name,
                    apart=one.set_aside,
                    spent=one.spent,
                    decisions=[self._decision(id) for id in one.decisions],
                )
                for one in self._ours.pots.get(unit, ())
            ],
            held=[
                HeldAnswer(name=name, amount=amount)
                for account, name in sorted(self._ours.held.items())
                if (amount := balances.get(account, 0))
            ],
            places=[
                PlaceAnswer(name=account.name.decode(), amount=-amount)
                for account, amount in sorted(balances.items())
                if account.sort == PLACE_ACCOUNT and account.name != TILL and amount
            ],
        )

    def _decision(self, id: bytes) -> DecisionNamed:
        ballot = self._council.box.ballots.get(id)
        named = (
            format_version_title(self._service, self._council, id)
            if ballot is None
            else find_ballot_title(self._service, self._council, ballot)
        )
        return DecisionNamed(id=format_operation_id(id), title=named)

    def build_entry(self, written: SignedEntry[Entry]) -> MoveAnswer:
        """Build the API's answer about one accounting entry of the common fund, such as a purchase for everyone.

        It says who recorded which amount and when, with the receipts, and whether it was confirmed and reimbursed.
        """
        found = find_movement(written.body) or FundMovement("other", None, 0)
        other = found.place or written.body.heading == CONTRIBUTIONS_HEADING
        told = get_payment(self._service, self._council, self._names, written.id) if other else None
        return MoveAnswer(
            entry=format_operation_id(written.id),
            author=self._names.person(written.author),
            time=written.time,
            day=written.body.day,
            unit=written.body.unit,
            sort=found.sort,
            amount=found.amount,
            who=None if found.member is None else self._names.person(self._back.get(found.member, found.member)),
            pot=found.pot,
            gave=told.gave if told else [],
            had=told.had if told else [],
            due=told is not None and told.due,
            held=found.deposit_owner,
            text=attachment_text(self._service, self._council, written.id, written.body.text),
            receipts=list_receipts(self._service, self._council, written.id),
            state=_get_entry_state(self._book, written),
            silence=find_silence(self._book, written.id),
            undone=written.id in self._wrong or written.id in self._others,
            given_back=self.get_refund_state(written),
        )

    def get_refund_state(self, written: SignedEntry[Entry]) -> Literal["owed", "given", "done"] | None:
        """Return whether a member was reimbursed for the purchase or work in the accounting entry `written`.

        The result is `owed`, `given` (paid, but not confirmed yet) or `done`. It is None if the entry is about
        something else, does not count, or was corrected.
        """
        found = find_movement(written.body)
        if found is None or found.sort not in ("bought", "earned") or not self._book.counts(written.id):
            return None
        if written.id in self._wrong:
            return None
        return _get_refund_state(self._wrong, self._ours.refunds.get(written.id))
