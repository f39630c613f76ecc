"""Laws of common money. What they expect is added up from the lines of the signed entries."""

from collections import Counter, defaultdict
from collections.abc import Iterator

from node.features.till.contributions_queries import list_open_contributions
from node.features.till.decision_queries import build_decision_money, build_spending
from node.features.till.queries import list_unpaid_claims
from node.features.year.queries import get_period_sums
from node.views.messages.people import PeopleNames
from protocol.council.operations.accounts import Entry
from protocol.ids import parse_operation_id
from tests.life.commune import Commune

__all__ = ["find_wrong_money"]


def find_wrong_money(c: Commune, names: PeopleNames) -> Iterator[str]:
    """Yield a message for each sum that is both paid and due, or that differs from its entries."""
    book = c.council.book
    entries = {one.id: one.body for one in book.entries() if one.body.unit == "EUR" and book.counts(one.id)}
    if entries:
        yield from _check_dues(c, names, entries)
        yield from _check_payments(c, names, entries)
        yield from _check_capital(c, names, entries)
        yield from _check_purchases(c, names, entries)


def _check_purchases(c: Commune, names: PeopleNames, entries: dict[bytes, Entry]) -> Iterator[str]:
    """Check that no purchase is due once a bank transfer has paid its buyer all that she had spent."""
    purchases, paid = defaultdict[bytes, dict[bytes, int]](dict), set[bytes]()
    named = {body.on for body in entries.values()}
    for id, body in entries.items():
        match body.lines if id not in named and not body.heading else None:
            case [("member", buyer, price), ("ours", _, _)] if price > 0:
                purchases[buyer][id] = price
            case [("member", buyer, _), ("place", b"bank", amount)] if body.on is None:
                if amount == sum(purchases[buyer].values()):
                    paid.update(purchases.pop(buyer))
    if paid and any(parse_operation_id(one.entry) in paid for one in list_unpaid_claims(c.shelf, c.council, names)):
        yield "a purchase is both paid and due"


def _check_capital(c: Commune, names: PeopleNames, entries: dict[bytes, Entry]) -> Iterator[str]:
    stakes = Counter[str | None]()
    sent = [c.council.book.entry(id).body for kind, id in c.council.book.balances("EUR") if kind == "way"]
    for body in (*entries.values(), *sent):
        root = body
        while earlier := c.council.book.entry(root.on or b""):
            root = earlier.body
        if root.heading == "member shares" and [kind for kind, _, _ in body.lines] == ["member", "place"]:
            _, member, amount = body.lines[0]
            stakes[names.person(member).person] += amount
    shown = get_period_sums(c.shelf, c.council, names, "EUR", None).capital
    if shown != (+stakes).total():
        yield f"{shown} is shown as capital, and the stakes are {list(stakes.values())}"


def _check_dues(c: Commune, names: PeopleNames, entries: dict[bytes, Entry]) -> Iterator[str]:
    unpaid, shown = Counter[str](), Counter[str]()
    for body in entries.values():
        for kind, name, amount in body.lines:
            if kind == "home" and not name.startswith(b"held for "):
                unpaid[name.decode().casefold()] -= amount
    for one in list_open_contributions(c.shelf, c.council, names):
        shown[one.household.casefold()] += one.due * (one.unit == "EUR")
    if shown != +unpaid:
        yield f"{dict(shown)} is shown as due, and {dict(+unpaid)} is unpaid"


def _compute_cost(body: Entry, entries: dict[bytes, Entry]) -> int:
    """Return what an entry spends of the common money."""
    other = entries.get(body.on or b"")
    if other and sorted(body.lines) == sorted((kind, name, -amount) for kind, name, amount in other.lines):
        return -_compute_cost(other, entries)
    if body.heading == "count" or not any(kind in ("place", "member") and n > 0 for kind, _, n in body.lines):
        return 0
    return -sum(amount for kind, _, amount in body.lines if kind == "ours")


def _check_payments(c: Commune, names: PeopleNames, entries: dict[bytes, Entry]) -> Iterator[str]:
    report = get_period_sums(c.shelf, c.council, names, "EUR", "2000-01-01")
    shown = report.undecided + sum(one.amount for one in report.decided)
    if shown != (spent := sum(_compute_cost(body, entries) for body in entries.values())):
        yield f"{shown} was paid with and without decisions, and {spent} by the entries"
    used = Counter[bytes]()
    for line in build_spending(c.shelf, c.council, names).decisions:
        id = parse_operation_id(line.id)
        money, listed = build_decision_money(c.shelf, c.council, names, id), Counter[tuple[str, str]]()
        for one in money.entries:
            listed[one.unit, one.sort] += one.amount
            used[parse_operation_id(one.entry)] += one.amount * (one.unit == "EUR")
        is_secret = id in c.council.box.ballots and c.council.box.ballots[id].secret
        for sums in money.sums:
            if (sums.paid, 0 if is_secret else sums.received) != (
                listed[sums.unit, "paid"],
                listed[sums.unit, "received"],
            ):
                yield "the sums of a decision differ from its entries"
    for id, amount in (+used).items():
        if id not in entries or amount > sum(n for _, _, n in entries[id].lines if n > 0):
            yield "decisions count more than an entry has"
