"""The common fund: how much there is, what it is for, and which payments have to be confirmed."""

from collections import defaultdict
from typing import Final, Literal, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.accounts.common_fund import COUNT_HEADING, TILL, FundMovement, Pot, find_movement, list_pots
from folkmoot.features.accounts.corrected_entries_queries import (
    cached_by_standing_entry,
    find_reversed_entry,
    is_in_transit,
    list_cancelled_entries,
    list_corrected_entries,
    map_denied_payments,
    map_payments_in_transit,
    map_undone_payments,
)
from folkmoot.features.accounts.currency_queries import find_usual_currency
from folkmoot.features.accounts.deposits import DEPOSIT_PREFIX
from folkmoot.features.accounts.derived_values import cached_by_entry, cached_sum
from folkmoot.features.accounts.period_totals import CONTRIBUTIONS_HEADING
from folkmoot.features.accounts.repeats_queries import has_equal_entry
from folkmoot.features.accounts.shares_queries import is_share_entry, sum_stakes
from folkmoot.features.accounts.silent_entries_queries import find_silence, select_most_urgent
from folkmoot.features.till.claim_balances import BalanceChange, map_paid_claims
from folkmoot.features.till.contributions_queries import moves_money
from folkmoot.features.till.payments_queries import get_payment
from folkmoot.features.till.schemas import (
    CashAnswer,
    DecisionNamed,
    HeldAnswer,
    MoveAnswer,
    PlaceAnswer,
    PotAnswer,
    PurseAnswer,
    ReceiptAnswer,
    StakeAnswer,
    TillAnswer,
)
from folkmoot.views.messages.discussion.attachments import (
    attachment_text,
    find_holder,
    format_version_title,
    list_attached_files,
)
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.cache import cache_value
from folkmoot.views.queries.members.returning_members import list_returned_members
from folkmoot_protocol.council.accounting.accounts import (
    COMMON_ACCOUNT,
    HOUSEHOLD_ACCOUNT,
    MEMBER_ACCOUNT,
    PLACE_ACCOUNT,
    Account,
)
from folkmoot_protocol.council.accounting.book import Book, SignedEntry
from folkmoot_protocol.council.accounting.permissions import is_treasurer_office
from folkmoot_protocol.council.accounting.signed_entry import get_log_position
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.units import is_money
from folkmoot_protocol.ids import Membership, format_operation_id

EntryState = Literal["counts", "waits", "no", "back"]
_CASH_BOX: Final = Account(PLACE_ACCOUNT, TILL)
_MAX_TO_CONFIRM: Final = 20
"""The maximum number of entries about the common fund that a page asks someone to confirm at a time, since anyone can
record any number.
"""


def build_common_fund(
    service: CouncilSource, council: Council, names: PeopleNames, me: Membership, limit: int | None = None
) -> TillAnswer:
    """Return the common fund as the member `me` sees it: balances, entries to confirm, unpaid claims and payments.

    limit: how many of the latest entries to list; None for all.
    """
    book = council.book
    builder = _AnswerBuilder(service, council, names)
    summary = _summarize_fund(council)
    to_confirm = list_entries_to_confirm(council, me)
    shown = select_most_urgent(council.book, to_confirm, _MAX_TO_CONFIRM)
    return TillAnswer(
        unit=find_usual_currency(council, me, TILL),
        keepers=[names.person(member) for member in sorted(book.keepers())],
        chosen=any(is_treasurer_office(office) for link in council.branch.links for office in link.offices),
        stands=[builder.build_purse(unit) for unit in book.units() if is_money(unit)],
        asked=[builder.build_entry(entry) for entry in reversed(shown)],
        waiting=len(to_confirm),
        owed=[builder.build_entry(entry) for entry in match_refunds(council).unpaid],
        moves=[builder.build_entry(movement.entry) for movement in list_movements(council)[::-1][:limit]],
        without=summary.count_without_receipt,
    )


def sum_cash_box(council: Council, unit: str, day: str) -> CashAnswer:
    """Return what has to be in the cash box at the end of a day. An entry that was undone never counts."""
    book = council.book
    entries = [
        entry.body
        for entry in _list_cash_entries(council)
        if entry.body.unit == unit and (book.counts(entry.id) or is_in_transit(book, entry))
    ]
    later = [line for body in entries if body.day > day for line in body.lines]
    balance = book.balances(unit).get(_CASH_BOX, 0)
    balance -= sum(amount for kind, name, amount in later if Account.of(kind, name) == _CASH_BOX)
    return CashAnswer(-balance, is_first=not balance and all(body.day > day for body in entries))


def was_counted(council: Council) -> bool:
    """Return whether a count of the cash box stands."""
    return any(entry.body.heading == COUNT_HEADING and entry.body.mark is None for entry in _list_cash_entries(council))


@cached_by_standing_entry
def _list_cash_entries(entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
    return entry if any(Account.of(kind, name) == _CASH_BOX for kind, name, _ in entry.body.lines) else None


def list_unpaid_claims(service: CouncilSource, council: Council, names: PeopleNames) -> list[MoveAnswer]:
    """Return the entries for members' purchases or work for the council that its common fund has not repaid yet."""
    builder = _AnswerBuilder(service, council, names)
    return [builder.build_entry(entry) for entry in match_refunds(council).unpaid]


def find_fund_entry(service: CouncilSource, council: Council, names: PeopleNames, id: bytes) -> MoveAnswer | None:
    """Return an entry as the common fund lists it, or None if it is unknown or does not concern the fund."""
    entry = council.book.entry(id)
    if entry is None or find_movement(entry.body) is None:
        return None
    return _AnswerBuilder(service, council, names).build_entry(entry)


def list_entries_to_confirm(council: Council, me: Membership) -> list[SignedEntry[Entry]]:
    """Return the entries about the common fund that `me` has to confirm or deny, the oldest first.

    Members are asked as treasurers, or as the recipients of a payment.
    """
    return [entry for entry in council.book.asked(me) if find_movement(entry.body) is not None]


def list_receipts(service: CouncilSource, council: Council, entry: bytes) -> list[ReceiptAnswer]:
    """Return the receipts of an accounting entry, including later ones, and those of a cash payment
    that it replaces.
    """
    signed = council.book.entry(entry)
    original = signed and council.book.entry(signed.body.mark or b"")
    ids = [original.id, entry] if original else [entry]
    receipts = [receipt for id in ids for receipt in council.book.receipts(id)]
    held = [(find_holder(service, council, operation, index), index) for operation, index in receipts]
    return [
        ReceiptAnswer(operation=format_operation_id(operation), file=file)
        for operation, index in held
        for file in list_attached_files(service, council, operation, [index])
    ]


class _Movement(NamedTuple):
    """An accounting entry about the common fund, with its effect on the fund and its state.

    move: what happened to the money, such as that a member bought something for everyone.
    state: whether the entry counts (`counts`), awaits confirmation (`waits`), was denied (`no`) or withdrawn (`back`).
    lacks_receipt: whether no receipt is attached to it.
    is_backed: whether it counts, or a treasurer has signed it and no one disputes it.
    """

    entry: SignedEntry[Entry]
    move: FundMovement
    state: EntryState
    lacks_receipt: bool
    is_backed: bool


@cached_by_entry
def list_movements(book: Book, entry: SignedEntry[Entry]) -> _Movement | None:
    """Return an accounting entry with its effect on the council's shared money and its state. None if it has no effect.

    The decorator turns this into a function that takes a council, and returns the list for all of its entries.
    """
    movement = find_movement(entry.body)
    if movement is None:
        return None
    state = _get_entry_state(book, entry)
    is_backed = state == "counts" or (state == "waits" and book.is_signed_by_treasurer(entry.id))
    return _Movement(entry, movement, state, not book.receipts(entry.id), is_backed)


class _FundSummary(NamedTuple):
    """Aggregates over all entries about the common fund.

    pots: a currency -> the money set aside for each purpose.
    count_without_receipt: how many payments have no receipt.
    held: the account of each party whose money we hold, such as a deposit -> its name.
    """

    pots: dict[str, list[Pot]]
    count_without_receipt: int
    held: dict[Account, str]


@cached_sum(list_movements, list_corrected_entries)
def _summarize_fund(movements: list[_Movement], corrected: dict[bytes, bytes]) -> _FundSummary:
    counted = [item for item in movements if item.state == "counts"]
    undone = list_cancelled_entries(corrected, {item.entry.id for item in counted})
    with_receipt = {item.entry.id for item in counted if not item.lacks_receipt}
    by_unit = defaultdict[str, list[Entry]](list)
    for item in counted:
        if item.entry.id not in undone:
            by_unit[item.entry.body.unit].append(item.entry.body)
    pots = {unit: list_pots(entries) for unit, entries in by_unit.items()}
    payments = [item for item in counted if item.move.sort in ("bought", "out") and item.entry.id not in undone]
    without_receipt = sum(item.lacks_receipt for item in payments if item.entry.body.mark not in with_receipt)
    owners = [item.move.deposit_owner for item in movements if item.move.deposit_owner]
    held = {Account.of(HOUSEHOLD_ACCOUNT, f"{DEPOSIT_PREFIX}{owner}".encode()): owner for owner in owners}
    return _FundSummary(pots, without_receipt, held)


class _Refunds(NamedTuple):
    """What the fund has paid of members' claims, which are their purchases and their work.

    states: the id of a paid claim -> `done` if its payments count, otherwise `given`.
    unpaid: the claims that count, and are still owed.
    """

    states: dict[bytes, Literal["given", "done"]]
    unpaid: list[SignedEntry[Entry]]


def _compute_refunds(council: Council) -> _Refunds:
    corrected = list_corrected_entries(council)
    undone = {*corrected, *corrected.values()}
    returned = list_returned_members(council)
    named = defaultdict[tuple[bytes, str, bytes], list[_Movement]](list)
    histories = defaultdict[tuple[bytes, str], list[BalanceChange]](list)
    states = dict[bytes, Literal["given", "done"]]()

    def get_account(member: bytes | None, item: _Movement) -> tuple[bytes, str]:
        return returned.get(member or b"", member or b""), item.entry.body.unit

    movements = list_movements(council)
    for item in movements:
        body = item.entry.body
        if not item.is_backed or item.entry.id in undone or is_share_entry(council.book, item.entry):
            continue
        if item.move.sort == "back" and body.on is not None:
            named[*get_account(item.move.member, item), body.on].append(item)
        elif moves_money(body):
            for kind, member, amount in body.lines:
                if kind == MEMBER_ACCOUNT:
                    histories[get_account(member, item)].append(BalanceChange(item.entry, amount, is_claim=False))
    for claim in (item for item in movements if item.move.sort in ("bought", "earned")):
        account = get_account(claim.move.member, claim)
        payments = named.get((*account, claim.entry.id), [])
        due = claim.move.amount - sum(item.move.amount for item in payments)
        if due <= 0:
            confirmed = sum(item.move.amount for item in payments if item.state == "counts")
            states[claim.entry.id] = "done" if confirmed >= claim.move.amount else "given"
        elif claim.state == "counts" and claim.entry.id not in corrected:
            histories[account].append(BalanceChange(claim.entry, due, is_claim=True))
    unpaid = list[SignedEntry[Entry]]()
    for history in histories.values():
        paid = map_paid_claims(history)
        states |= {id: "done" if council.book.counts(payment) else "given" for id, payment in paid.items()}
        unpaid += [change.entry for change in history if change.is_claim and change.entry.id not in paid]
    return _Refunds(states, sorted(unpaid, key=get_log_position))


match_refunds = cache_value(
    _compute_refunds,
    lambda council: (list_movements(council), list_corrected_entries(council), list_returned_members(council)),
)
"""Return which of a council's claims were paid in full to their owners. The result is shared: do not change it."""


def _get_entry_state(book: Book, entry: SignedEntry[Entry]) -> EntryState:
    if book.counts(entry.id):
        return "counts"
    denied_by = book.list_responders(entry.id, no=True)
    if not denied_by:
        return "waits"
    return "back" if entry.author in denied_by else "no"


def _needs_account_names(body: Entry, movement: FundMovement) -> bool:
    """Return whether the sentence for this sort of movement would leave out whose balance the entry changes."""
    if movement.place or body.heading == CONTRIBUTIONS_HEADING or movement.sort == "other":
        return True
    if movement.sort in ("in", "counted", "earned"):
        return any(name and kind == COMMON_ACCOUNT for kind, name, _ in body.lines)
    return movement.sort == "apart" and any(name and amount < 0 for _, name, amount in body.lines)


class _AnswerBuilder:
    """Builds what the API shows of a council's shared money (common fund): its balances and its accounting entries."""

    def __init__(self, service: CouncilSource, council: Council, names: PeopleNames) -> None:
        self._service = service
        self._council = council
        self._names = names
        self._book = council.book
        self._summary = _summarize_fund(council)
        self._refunds = match_refunds(council)
        self._wrong = list_corrected_entries(council)
        self._cancelled = map_undone_payments(council)
        self._returned = list_returned_members(council)
        self._corrections = frozenset(self._wrong.values())

    def build_purse(self, unit: str) -> PurseAnswer:
        """Return how much shared money the council has in the currency `unit`, and where: cash box, bank or in transit.

        The result also lists what is set aside for each purpose, and what is held for others, such as deposits.
        """
        balances = self._book.balances(unit)
        in_transit = map_payments_in_transit(self._book, unit)
        return PurseAnswer(
            unit=unit,
            there=-balances.get(Account(PLACE_ACCOUNT, TILL), 0),
            on_way=sum(amount for id, amount in in_transit.items() if id not in self._cancelled),
            pots=[
                PotAnswer(
                    name=pot.name,
                    apart=pot.set_aside,
                    spent=pot.spent,
                    decisions=[self._build_decision(id) for id in pot.decisions],
                )
                for pot in self._summary.pots.get(unit, ())
            ],
            held=[
                HeldAnswer(name=name, amount=amount)
                for account, name in sorted(self._summary.held.items())
                if (amount := balances.get(account, 0))
            ],
            places=[
                PlaceAnswer(name=account.name.decode(), amount=-amount)
                for account, amount in sorted(balances.items())
                if account.sort == PLACE_ACCOUNT and account.name != TILL and amount
            ],
            stakes=self._list_stakes(unit),
            denied=sum(map_denied_payments(self._council, unit).values()),
        )

    def _list_stakes(self, unit: str) -> list[StakeAnswer]:
        amounts = sum_stakes(self._council, unit)
        stakes = [StakeAnswer(self._names.person(member), amount) for member, amount in amounts.items() if amount]
        return sorted(stakes, key=lambda stake: stake.who.name.casefold())

    def _classify_shares(self, entry: SignedEntry[Entry]) -> Literal["payment", "correction"] | None:
        if not is_share_entry(self._book, entry):
            return None
        return "correction" if find_reversed_entry(self._book, entry) else "payment"

    def _build_decision(self, id: bytes) -> DecisionNamed:
        ballot = self._council.ballot_box.ballots.get(id)
        title = (
            format_version_title(self._service, self._council, id)
            if ballot is None
            else find_ballot_title(self._service, self._council, ballot)
        )
        return DecisionNamed(id=format_operation_id(id), title=title)

    def build_entry(self, entry: SignedEntry[Entry]) -> MoveAnswer:
        """Build the API's answer about one accounting entry of the common fund, such as a purchase for everyone.

        It says who recorded which amount and when, with the receipts, and whether it was confirmed and reimbursed.
        """
        movement = find_movement(entry.body) or FundMovement("other", None, 0)
        has_accounts = _needs_account_names(entry.body, movement)
        payment = get_payment(self._service, self._council, self._names, entry.id) if has_accounts else None
        return MoveAnswer(
            entry=format_operation_id(entry.id),
            author=self._names.person(entry.author),
            time=entry.time,
            day=entry.body.day,
            unit=entry.body.unit,
            sort=movement.sort,
            amount=movement.amount,
            who=None
            if movement.member is None
            else self._names.person(self._returned.get(movement.member, movement.member)),
            pot=movement.pot,
            gave=payment.gave if payment else [],
            had=payment.had if payment else [],
            due=payment is not None and payment.due,
            held=movement.deposit_owner if len(entry.body.lines) == 2 else "",
            shares=self._classify_shares(entry),
            text=attachment_text(self._service, self._council, entry.id, entry.body.text),
            receipts=list_receipts(self._service, self._council, entry.id),
            state=_get_entry_state(self._book, entry),
            silence=find_silence(self._book, entry.id),
            undone=entry.id in self._wrong or entry.id in self._corrections,
            cancelled=entry.id in self._cancelled,
            twice=not self._book.counts(entry.id) and has_equal_entry(self._council, entry),
            given_back=self.get_refund_state(entry),
        )

    def get_refund_state(self, entry: SignedEntry[Entry]) -> Literal["owed", "given", "done"] | None:
        """Return whether a member was reimbursed for the purchase or work in an accounting entry.

        The result is `owed`, `given` (paid, but not confirmed yet) or `done`. It is None if the entry is about
        something else, does not count, or was corrected.
        """
        movement = find_movement(entry.body)
        if movement is None or movement.sort not in ("bought", "earned") or not self._book.counts(entry.id):
            return None
        if entry.id in self._wrong:
            return None
        return self._refunds.states.get(entry.id, "owed")
