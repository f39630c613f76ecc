"""Laws of common money. What they expect is added up from the lines of the signed entries."""

from collections import Counter, defaultdict
from collections.abc import Iterator

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.till.contributions_queries import list_open_contributions
from folkmoot.features.till.decision_queries import build_decision_money, build_spending, is_decided
from folkmoot.features.till.queries import list_unpaid_claims
from folkmoot.features.till.surplus_queries import build_effort
from folkmoot.features.year.queries import get_period_sums
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.ids import parse_operation_id
from tests.life.commune import Commune

__all__ = ["find_wrong_claims", "find_wrong_money"]


def find_wrong_money(c: Commune, names: PeopleNames) -> Iterator[str]:
    """Yield a message for each sum that is both paid and due, or that differs from its entries."""
    book = c.council.book
    entries = {one.id: one.body for one in book.entries() if one.body.unit == "EUR" and book.counts(one.id)}
    if entries:
        yield from _check_dues(c, names, entries)
        yield from _check_payments(c, names, entries)
        yield from _check_capital(c, names, entries)
        yield from _check_purchases(c, names, entries)
        yield from find_wrong_claims(c.shelf, c.council)


def find_wrong_claims(service: CouncilSource, council: Council) -> Iterator[str]:
    """Yield a message for each purchase or share of a surplus that is both paid and due, or neither."""
    claims = list(_list_claims(council))
    if not claims:
        return
    names = PeopleNames(service, council)
    due = {parse_operation_id(one.entry) for one in list_unpaid_claims(service, council, names)}
    for id, is_paid, may_be_paid in claims:
        if is_paid and id in due:
            yield "a claim is both paid and due"
        if not may_be_paid and id not in due:
            yield "a claim is neither paid nor due"
    if any(one.body.heading == "pay" for one in council.book.entries()):
        for surplus in build_effort(service, council, names).agreed:
            for part in surplus.parts:
                if part.entry and (part.state == "owed") != (parse_operation_id(part.entry) in due):
                    yield f"a share of a surplus is {part.state}, and the common fund disagrees"


def _list_claims(council: Council) -> Iterator[tuple[bytes, bool, bool]]:
    """Yield each claim's id, whether confirmed refunds cover it, and whether any payments to its owner could.

    An entry that neither counts nor has a treasurer's signature pays nothing, and undoes nothing.
    """
    book = council.book
    entries = {
        one.id: one.body
        for one in book.entries()
        if one.body.unit == "EUR" and (book.counts(one.id) or book.is_signed_by_treasurer(one.id))
    }
    undone = {body.on for body in entries.values() if _is_reversal(body, entries)}
    people = {id: member.person for id, member in council.branch.people.items()}
    claims = []
    sent = Counter[tuple[bytes | None, bytes | None]]()
    received = Counter[tuple[bytes | None, bytes | None]]()
    for id, body in entries.items():
        is_standing = book.counts(id) and id not in undone
        match sorted(body.lines):
            case [("member", member, price), ("ours", _, _)] if price > 0 and is_standing:
                claims.append((id, member, price))
            case [("member", member, _), ("place", _, amount)] if amount > 0 and body.heading != "member shares":
                sent[people.get(member), body.on] += amount
                received[member, body.on] += amount * is_standing
    for id, member, price in claims:
        person = people.get(member)
        yield id, received[member, id] >= price, sent[person, id] + sent[person, None] >= price


def _is_reversal(body: Entry, entries: dict[bytes, Entry]) -> bool:
    other = entries.get(body.on or b"")
    return other is not None and sorted(body.lines) == sorted((kind, name, -n) for kind, name, n in other.lines)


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
    if _is_reversal(body, entries):
        return -_compute_cost(entries[body.on or b""], entries)
    if body.heading == "count" or not any(kind in ("place", "member") and n > 0 for kind, _, n in body.lines):
        return 0
    return -sum(amount for kind, _, amount in body.lines if kind == "ours")


def _check_payments(c: Commune, names: PeopleNames, entries: dict[bytes, Entry]) -> Iterator[str]:
    report = get_period_sums(c.shelf, c.council, names, "EUR", "2000-01-01")
    if report.undecided + sum(one.amount for one in report.decided) > sum(one.amount for one in report.went):
        yield "a report says that more was paid than went out"
    spending = build_spending(c.shelf, c.council, names)
    shown = sum(one.amount for one in spending.undecided if one.unit == "EUR") + sum(
        sums.paid
        for one in spending.decisions
        for sums in one.sums
        if sums.unit == "EUR" and is_decided(c.council, names, parse_operation_id(one.id))
    )
    if shown != (spent := sum(_compute_cost(body, entries) for body in entries.values())):
        yield f"{shown} was paid with and without decisions, and {spent} by the entries"
    used = Counter[bytes]()
    for line in spending.decisions:
        id = parse_operation_id(line.id)
        money, listed = build_decision_money(c.shelf, c.council, names, id), Counter[tuple[str, str]]()
        for one in money.entries:
            listed[one.unit, one.sort] += one.amount
            used[parse_operation_id(one.entry)] += one.amount * (one.unit == "EUR")
        is_secret = id in c.council.ballot_box.ballots and c.council.ballot_box.ballots[id].secret
        for sums in money.sums:
            if (sums.paid, 0 if is_secret else sums.received) != (
                listed[sums.unit, "paid"],
                listed[sums.unit, "received"],
            ):
                yield "the sums of a decision differ from its entries"
    for id, amount in (+used).items():
        if id not in entries or amount > sum(n for _, _, n in entries[id].lines if n > 0):
            yield "decisions count more than an entry has"
