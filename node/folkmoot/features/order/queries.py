"""Group orders as the API shows them.

Each order includes who would get what if it were placed now, and how much of its bill has been recorded.
"""

from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.accounts.corrected_entries_queries import list_corrected_entries
from folkmoot.features.accounts.queries import cached_by_book
from folkmoot.features.accounts.silent_entries_queries import find_silence
from folkmoot.features.money.debts_queries import list_debts_by_member
from folkmoot.features.money.queries import sum_waiting_repayments
from folkmoot.features.money.schemas import EntryState, GivenAnswer, OwedAnswer
from folkmoot.features.order.repeats_queries import list_distinct_orders
from folkmoot.features.order.schemas import ArticleAnswer, OrderAnswer, PartAnswer
from folkmoot.views.messages.discussion.attachments import attachment_text, title_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.members.returning_members import list_returned_members
from folkmoot_protocol.council.accounting.accounts import is_between_members
from folkmoot_protocol.council.accounting.book import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.order_shares import OrderShares
from folkmoot_protocol.council.household.orders import Order, OrderOperation
from folkmoot_protocol.council.operations.accounts import Bill, Entry
from folkmoot_protocol.council.operations.orders import Came, Prolong, Send, Wants
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id


def list_orders(
    service: CouncilSource, council: Council, offset: int = 0, limit: int | None = None
) -> list[OrderAnswer]:
    """Return the council's orders: open ones before placed ones, and within each the latest deadline first."""
    names = PeopleNames(service, council)
    orders = sorted(
        list_distinct_orders(council),
        key=lambda order: (order.sent is not None, -order.until, format_operation_id(order.id)),
    )
    return [_build_order(service, council, names, order) for order in orders[offset:][:limit]]


def get_order(service: CouncilSource, council: Council, id: bytes) -> OrderAnswer:
    """Return an order with its articles, and who gets and pays what. Raise `Refused` if there is none."""
    order = next((one for one in council.orders.all() if one.id == id), None)
    if order is None:
        raise Refused("unknown-order", "That is not an order in this council. To see them: moot order list")
    return _build_order(service, council, PeopleNames(service, council), order)


def list_active_orders(council: Council) -> list[Order]:
    """Return all orders that were not cancelled. Until one is placed, former members' requests are left out."""
    return [
        _drop_former_members(council, _restore_returned_members(council, order))
        for order in list_distinct_orders(council)
        if not _is_cancelled(order)
    ]


def is_withdrawn(council: Council, order: Order) -> bool:
    """Return whether an order will never be placed: it was cancelled, or its opener left before placing it."""
    return _is_cancelled(order) or (order.sent is None and order.by not in council.head.members)


def _is_cancelled(order: Order) -> bool:
    return order.sent is not None and isinstance(order.sent.body, Send) and not order.sent.body.says


def _restore_returned_members(council: Council, order: Order) -> Order:
    """Return a placed order with the current ids of members who left and rejoined. Others are unchanged."""
    returned = list_returned_members(council)
    if order.sent is None or returned.keys().isdisjoint({order.by, *order.wants}):
        return order
    wants = {returned.get(member, member): request for member, request in order.wants.items()}
    return replace(order, by=returned.get(order.by, order.by), wants=wants)


def _drop_former_members(council: Council, order: Order) -> Order:
    return order if order.sent is not None else replace(order, wants=_select_member_wants(council, order))


def _select_member_wants(council: Council, order: Order) -> dict[Membership, OrderOperation]:
    return {member: request for member, request in order.wants.items() if member in council.head.members}


def list_participants(order: Order) -> frozenset[Membership]:
    """Return the members who currently ask for at least one article in a group order."""
    return frozenset(
        member for member, request in order.wants.items() if isinstance(request.body, Wants) and request.body.wants
    )


def list_unbilled_amounts(council: Council, order: Order) -> dict[Membership, int]:
    """Return what each current member has to pay and is not recorded yet, in the currency's smallest coin."""
    shares = _compute_parts(council, order)
    billed = _find_bill(council, order, shares.whole).parts
    return {
        Membership(member): amount
        for member, amount in shares.pays.items()
        if amount and member != order.by and member in council.head.members and member not in billed
    }


def list_open_debts(council: Council, order: OrderAnswer, me: Membership) -> list[OwedAnswer]:
    """Return all that each member whose share of the bill counts owes the organizer, in the order's currency.

    Debts are private, so only the organizer gets the shares of others than `me`.
    """
    owed = Counter[tuple[str | None, str | None]]()
    for debtor, creditor, unit, amount in list_debts_by_member(council).get(me, ()):
        if unit == order.money:
            owed[format_operation_id(debtor), format_operation_id(creditor)] += amount
    debts = []
    for part in order.parts:
        pair = (part.who.membership, order.by.membership)
        if part.state == "counts" and format_operation_id(me) in pair:
            given = sum_waiting_repayments(council, order.money, *(parse_operation_id(id) for id in pair if id))
            debts.append(OwedAnswer(part.who, order.by, order.money, owed[pair], given, None))
    return debts


def _compute_parts(council: Council, order: Order) -> OrderShares:
    """Return what each participant of an order gets and pays.

    If fewer pieces of an article arrived than were ordered, people who left before their share was recorded are the
    first to get less.
    """
    shares = order.parts()
    if order.delivery is None or order.wants.keys() <= council.head.members.keys():
        return shares
    settled = _find_bill(council, order, shares.whole).parts.keys() | council.head.members.keys() | {order.by}
    return order.parts(frozenset(order.wants.keys() - settled))


def is_billed(council: Council, order: Order) -> bool:
    """Return whether the accounts record what at least one member owes for a group order.

    From then on, the record of which goods were delivered can no longer be changed.
    """
    return bool(_find_bill(council, order, order.parts().whole).parts)


@cached_by_book
def _group_bills(council: Council) -> dict[bytes, list[SignedEntry[Bill]]]:
    """Return the bills by the id of the operation that they belong to, such as an order, in the log's order."""
    bills = defaultdict[bytes, list[SignedEntry[Bill]]](list)
    for bill in council.book.bills():
        for purpose in council.book.list_purposes(bill):
            bills[purpose].append(bill)
    return dict(bills)


def _build_order(service: CouncilSource, council: Council, names: PeopleNames, order: Order) -> OrderAnswer:
    withdrawn = is_withdrawn(council, order)
    order = _restore_returned_members(council, order)
    former_members = [member for member in order.wants if member not in council.head.members]
    order = _drop_former_members(council, order)
    terms = order.terms
    shares = _compute_parts(council, order)
    wants = {member: request.body.wants for member, request in order.wants.items() if isinstance(request.body, Wants)}
    billed = _find_bill(council, order, shares.whole)
    return OrderAnswer(
        order=format_operation_id(order.id),
        title=title_text(service, council, order.id, terms.title),
        text=attachment_text(service, council, order.id, terms.text),
        by=names.person(order.by),
        until=order.until,
        money=terms.money,
        articles=_build_articles(
            order, shares.packs, [sum(column) for column in zip(*shares.gets.values(), strict=True)]
        ),
        parts=[
            PartAnswer(
                who=names.person(member),
                said=format_operation_id(request.id),
                wants=list(wants[member]),
                gets=shares.gets[member],
                pays=shares.pays[member] if member not in billed.parts else _get_amount(billed.parts[member]),
                entry=None if (entry := billed.parts.get(member)) is None else format_operation_id(entry.id),
                state=None if entry is None else _get_entry_state(council, entry, _get_debtor(entry)),
                silence=None if entry is None else find_silence(council.book, entry.id),
            )
            for member, request in order.wants.items()
        ],
        whole=shares.whole,
        besides=order.besides,
        sent=order.sent is not None,
        came=order.delivery is not None,
        left=[
            GivenAnswer(
                who=format_operation_id(order.by), whom=format_operation_id(who), unit=terms.money, amount=amount
            )
            for who, amount in shares.pays.items()
            if order.sent is not None
            and amount
            and who != order.by
            and Membership(who) not in billed.parts
            and who not in former_members
        ],
        bill=None if billed.bill is None else format_operation_id(billed.bill.id),
        back=withdrawn,
        gone=[names.person(member).name for member in former_members],
        by_left=order.sent is not None and not withdrawn and order.by not in council.head.members,
        late=[format_operation_id(member) for member in order.late],
        twice=[format_operation_id(entry) for entry in billed.twice],
    )


def _build_articles(order: Order, packs: Sequence[int], pieces: Sequence[int]) -> list[ArticleAnswer]:
    rows = [row for request in order.wants.values() if isinstance(request.body, Wants) for row in request.body.wants]
    costs = (
        {index: cost for index, _, cost in order.delivery.body.came}
        if order.delivery and isinstance(order.delivery.body, Came)
        else {}
    )
    articles = []
    for index, (name, unit, price, pack, least) in enumerate(order.terms.articles):
        wanted, acceptable = (sum(row[column] for row in rows if row[0] == index) for column in (1, 2))
        ordered = packs[index] * pack
        next_quantity = max(ordered + pack, -(-least // pack) * pack)
        articles.append(
            ArticleAnswer(
                name=name,
                unit=unit,
                price=price,
                pack=pack,
                least=least,
                packs=packs[index],
                wanted=wanted,
                pieces=pieces[index] if pieces else 0,
                cost=costs.get(index, packs[index] * price),
                missing=next_quantity - acceptable if wanted > ordered and order.sent is None else 0,
            )
        )
    return articles


class _OrderBill(NamedTuple):
    """The bill that a group order's organizer paid, and the accounting entries for what members owe of it.

    parts: member -> the entry for their share of the bill.
    twice: if the organizer recorded the bill more than once, the ids of the entries of the later copies that are not
        included in the balances.
    """

    bill: SignedEntry[Bill] | None
    parts: dict[Membership, SignedEntry[Entry]]
    twice: list[bytes]


def _find_bill(council: Council, order: Order, total_price: int) -> _OrderBill:
    """Look up the bill of a group order in the accounts, with the entries for what each member owes of it.

    This is the first bill that the order's organizer recorded and did not undo. If there is none, the result has no
    entries. Its `bill` is then None, or a bill whose recording was interrupted, which the next attempt can complete.

    total_price: the order's total cost. An interrupted bill is only returned if it is for this amount.
    """
    book = council.book
    bills = list[tuple[SignedEntry[Bill], list[SignedEntry[Entry]]]]()
    incomplete = None
    returned = list_returned_members(council)
    for bill in _group_bills(council).get(order.id, ()):
        author = returned.get(bill.author, bill.author)
        payer = returned.get(bill.body.by, bill.body.by)
        if author != order.by or payer != order.by or bill.body.unit != order.terms.money:
            continue
        # Anyone can attach an entry to a bill, and the order's page can only show a debt to its organizer.
        entries = [
            part
            for part in book.parts(bill)
            if returned.get(part.author, part.author) == order.by and is_between_members(part.body)
        ]
        active = [part for part in entries if _get_entry_state(council, part, _get_debtor(part)) != "back"]
        if active:
            bills.append((bill, active))
        elif not entries and bill.body.paid == total_price:
            incomplete = incomplete or bill
    if not bills:
        return _OrderBill(incomplete, {}, [])
    (bill, parts), *others = bills
    duplicates = [part.id for _, entries in others for part in entries if not book.counts(part.id)]
    parts_by_debtor: dict[Membership, SignedEntry[Entry]] = {}
    for part in parts:
        debtor = _get_debtor(part)
        parts_by_debtor[returned.get(debtor, debtor)] = part
    return _OrderBill(bill, parts_by_debtor, duplicates)


def _get_debtor(part: SignedEntry[Entry]) -> Membership:
    """Return the member who owes the share of a bill that the accounting entry `part` records."""
    return Membership(min(part.body.lines, key=lambda line: line[2])[1])


def _get_amount(part: SignedEntry[Entry]) -> int:
    return max(amount for _, _, amount in part.body.lines)


def _get_entry_state(council: Council, part: SignedEntry[Entry], member: Membership) -> EntryState:
    if council.book.counts(list_corrected_entries(council).get(part.id, b"")):
        return "back"
    if council.book.counts(part.id):
        return "counts"
    denied_by = council.book.list_responders(part.id, no=True)
    if part.author in denied_by:
        return "back"
    if member in denied_by:
        return "no"
    return "waits" if member in council.head.members else "gone"


@hooks.find_ignored_reason.implement
def find_ignored_reason(council: Council, operation: bytes) -> str | None:
    """Return why an order's new deadline, its placing, its cancellation or its delivery does not count."""
    posting = council.orders.operations.get(operation)
    if posting is None or not isinstance(body := posting.body, Prolong | Send | Came):
        return None
    order = next(one for one in council.orders.all() if one.id == body.order)
    if order.sent is None:
        if isinstance(body, Prolong):
            return "the order is already open for longer than that." if body.until < order.until else None
        return "the order has not been placed yet."
    if isinstance(body, Came) or body == order.sent.body:
        return None
    return "the order has already been placed or cancelled."


@hooks.find_activity.implement
def find_activity(council: Council) -> bool | None:
    """Return True if members have opened an order."""
    return True if council.orders.changes else None
