"""Group orders as the API shows them.

Each order includes who would get what if it were placed now, and how much of its bill has been recorded.
"""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import replace
from typing import NamedTuple

from node.api.messages.attachments import attachment_text
from node.api.messages.people import PeopleNames
from node.api.queries.cache import cached_by_book
from node.api.queries.returning_members import list_returned_members
from node.api.queries.silent_entries import find_silence
from node.councils.council_service import CouncilService
from node.errors import Refused
from node.features.money.schemas import EntryState, GivenAnswer
from node.features.order.schemas import ArticleAnswer, OrderAnswer, PartAnswer
from protocol.council.accounting.book import SignedEntry
from protocol.council.council import Council
from protocol.council.household.order_shares import OrderShares
from protocol.council.household.orders import Order, OrderOperation
from protocol.council.operations.accounts import Bill, Entry
from protocol.council.operations.orders import Came, Send, Wants
from protocol.ids import Membership, format_operation_id


def list_orders(
    service: CouncilService, council: Council, first: int = 0, most: int | None = None
) -> list[OrderAnswer]:
    """Return the council's group orders: open ones before placed ones, and within each the latest deadline first.

    first: how many orders to skip.
    most: the maximum number to return.
    """
    names = PeopleNames(service, council)
    every = sorted(
        council.orders.all(), key=lambda one: (one.sent is not None, -one.until, format_operation_id(one.id))
    )
    return [_build_order(service, council, names, one) for one in every[first:][:most]]


def get_order(service: CouncilService, council: Council, id: bytes) -> OrderAnswer:
    """Return the group order with this id. Raises `Refused` if there is none."""
    found = next((one for one in council.orders.all() if one.id == id), None)
    if found is None:
        raise Refused("unknown-order", "That is not an order in this council. To see them: moot order list")
    return _build_order(service, council, PeopleNames(service, council), found)


def list_active_orders(council: Council) -> list[Order]:
    """Return all group orders that were not cancelled.

    In orders that have not been placed yet, the requests of former members are left out.
    """
    return [
        _drop_former_members(council, _restore_returned_members(council, one))
        for one in council.orders.all()
        if not _is_empty(one)
    ]


def is_withdrawn(council: Council, one: Order) -> bool:
    """Return whether an order will never be placed.

    It was cancelled, or the person who opened it left before placing it.
    """
    return _is_empty(one) or (one.sent is None and one.by not in council.head.members)


def _is_empty(one: Order) -> bool:
    return one.sent is not None and isinstance(one.sent.body, Send) and not one.sent.body.says


def _restore_returned_members(council: Council, order: Order) -> Order:
    """Return a group order in which members who left and rejoined appear under their current membership ids.

    An order that has not been placed yet is returned unchanged.
    """
    back = list_returned_members(council)
    if order.sent is None or back.keys().isdisjoint({order.by, *order.wants}):
        return order
    wants = {back.get(member, member): said for member, said in order.wants.items()}
    return replace(order, by=back.get(order.by, order.by), wants=wants)


def _drop_former_members(council: Council, one: Order) -> Order:
    return one if one.sent is not None else replace(one, wants=_select_member_wants(council, one))


def _select_member_wants(council: Council, one: Order) -> dict[Membership, OrderOperation]:
    return {member: said for member, said in one.wants.items() if member in council.head.members}


def list_participants(one: Order) -> frozenset[Membership]:
    """Return the members who currently ask for at least one article in the group order `one`."""
    return frozenset(member for member, said in one.wants.items() if isinstance(said.body, Wants) and said.body.wants)


def list_unbilled_amounts(council: Council, one: Order) -> dict[Membership, int]:
    """Return how much each current member has to pay for what they get, if that is not recorded yet.

    The amounts are in the smallest coin of the order's currency.
    """
    table = _compute_parts(council, one)
    billed = _find_bill(council, one, table.whole).parts
    return {
        Membership(who): amount
        for who, amount in table.pays.items()
        if amount and who != one.by and who in council.head.members and who not in billed
    }


def _compute_parts(council: Council, one: Order) -> OrderShares:
    """Return what each participant of an order gets and pays.

    If fewer pieces of an article arrived than were ordered, people who left before their share was recorded are the
    first to get less.
    """
    table = one.parts()
    if one.came is None or one.wants.keys() <= council.head.members.keys():
        return table
    settled = _find_bill(council, one, table.whole).parts.keys() | council.head.members.keys() | {one.by}
    return one.parts(frozenset(one.wants.keys() - settled))


def is_billed(council: Council, one: Order) -> bool:
    """Return whether the accounts record what at least one member owes for the group order `one`.

    From then on, the record of which goods were delivered can no longer be changed.
    """
    return bool(_find_bill(council, one, one.parts().whole).parts)


@cached_by_book
def _group_bills(council: Council) -> dict[bytes, list[SignedEntry[Bill]]]:
    """Return the bills by the id of the operation that they belong to, such as an order, in the log's order."""
    found = defaultdict[bytes, list[SignedEntry[Bill]]](list)
    for bill in council.book.bills():
        if bill.body.on is not None:
            found[bill.body.on].append(bill)
    return dict(found)


def _build_order(service: CouncilService, council: Council, names: PeopleNames, one: Order) -> OrderAnswer:
    back, one = is_withdrawn(council, one), _restore_returned_members(council, one)
    gone = [member for member in one.wants if member not in council.head.members]
    one = _drop_former_members(council, one)
    terms, table = one.terms, _compute_parts(council, one)
    wants = {member: said.body.wants for member, said in one.wants.items() if isinstance(said.body, Wants)}
    billed = _find_bill(council, one, table.whole)
    return OrderAnswer(
        order=format_operation_id(one.id),
        title=attachment_text(service, council, one.id, terms.title),
        text=attachment_text(service, council, one.id, terms.text),
        by=names.person(one.by),
        until=one.until,
        money=terms.money,
        articles=_build_articles(one, table.packs, [sum(column) for column in zip(*table.gets.values(), strict=True)]),
        parts=[
            PartAnswer(
                who=names.person(member),
                said=format_operation_id(said.id),
                wants=list(wants[member]),
                gets=table.gets[member],
                pays=table.pays[member] if member not in billed.parts else _get_amount(billed.parts[member]),
                entry=None if (entry := billed.parts.get(member)) is None else format_operation_id(entry.id),
                state=None if entry is None else _get_entry_state(council, entry, _get_debtor(entry)),
                silence=None if entry is None else find_silence(council.book, entry.id),
            )
            for member, said in one.wants.items()
        ],
        whole=table.whole,
        besides=one.besides,
        sent=one.sent is not None,
        came=one.came is not None,
        left=[
            GivenAnswer(who=format_operation_id(one.by), whom=format_operation_id(who), unit=terms.money, amount=amount)
            for who, amount in table.pays.items()
            if one.sent is not None
            and amount
            and who != one.by
            and Membership(who) not in billed.parts
            and who not in gone
        ],
        bill=None if billed.bill is None else format_operation_id(billed.bill.id),
        back=back,
        gone=[names.person(member).name for member in gone],
        by_left=one.sent is not None and not back and one.by not in council.head.members,
        late=[format_operation_id(member) for member in one.late],
        twice=[format_operation_id(entry) for entry in billed.twice],
    )


def _build_articles(one: Order, packs: Sequence[int], pieces: Sequence[int]) -> list[ArticleAnswer]:
    rows = [row for said in one.wants.values() if isinstance(said.body, Wants) for row in said.body.wants]
    costs = {at: cost for at, _, cost in one.came.body.came} if one.came and isinstance(one.came.body, Came) else {}
    found = []
    for place, (name, unit, price, pack, least) in enumerate(one.terms.articles):
        wanted, would = (sum(row[which] for row in rows if row[0] == place) for which in (1, 2))
        ordered = packs[place] * pack
        further = max(ordered + pack, -(-least // pack) * pack)
        found.append(
            ArticleAnswer(
                name=name,
                unit=unit,
                price=price,
                pack=pack,
                least=least,
                packs=packs[place],
                wanted=wanted,
                pieces=pieces[place] if pieces else 0,
                cost=costs.get(place, packs[place] * price),
                missing=further - would if wanted > ordered and one.sent is None else 0,
            )
        )
    return found


class _OrderBill(NamedTuple):
    """The bill that a group order's organizer paid, and the accounting entries for what members owe of it.

    parts: member -> the entry for her share of the bill.
    twice: if the organizer recorded the bill more than once, the ids of the entries of the later copies that are not
        included in the balances.
    """

    bill: SignedEntry[Bill] | None
    parts: dict[Membership, SignedEntry[Entry]]
    twice: list[bytes]


def _find_bill(council: Council, order: Order, total_price: int) -> _OrderBill:
    """Return the first bill that a group order's organizer has recorded and not undone, with each member's share.

    If there is none, the result has no shares. Its `bill` is then None, or a bill for `total_price` whose recording was
    interrupted, so that the next attempt can complete it.
    """
    book, found, broken = council.book, list[tuple[SignedEntry[Bill], list[SignedEntry[Entry]]]](), None
    back = list_returned_members(council)
    for bill in _group_bills(council).get(order.id, ()):
        if not back.get(bill.author, bill.author) == order.by == back.get(bill.body.by, bill.body.by):
            continue
        written = book.parts(bill)
        stands = [part for part in written if _get_entry_state(council, part, _get_debtor(part)) != "back"]
        if stands:
            found.append((bill, stands))
        elif not written and bill.body.paid == total_price:
            broken = broken or bill
    if not found:
        return _OrderBill(broken, {}, [])
    (bill, parts), *others = found
    twice = [part.id for _, some in others for part in some if not book.counts(part.id)]
    return _OrderBill(bill, {back.get(had, had): part for part in parts for had in [_get_debtor(part)]}, twice)


def _get_debtor(part: SignedEntry[Entry]) -> Membership:
    """Return the member who owes the share of a bill that the accounting entry `part` records."""
    return Membership(min(part.body.lines, key=lambda line: line[2])[1])


def _get_amount(part: SignedEntry[Entry]) -> int:
    return max(amount for _, _, amount in part.body.lines)


def _get_entry_state(council: Council, part: SignedEntry[Entry], member: Membership) -> EntryState:
    if council.book.counts(part.id):
        return "counts"
    no = council.book.said(part.id, no=True)
    if part.author in no:
        return "back"
    if member in no:
        return "no"
    return "waits" if member in council.head.members else "gone"
