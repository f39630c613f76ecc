"""Property tests: the same operations give the same accounts on every node, in any order and with duplicates.

This includes the balances and the closed periods.
"""

from random import Random
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.features.accounts.derived_values import cached_by_entry
from folkmoot_protocol.council.accounting.accounts import (
    COMMON_ACCOUNT,
    COUNCIL_ACCOUNT,
    HOUSEHOLD_ACCOUNT,
    MEMBER_ACCOUNT,
    PLACE_ACCOUNT,
)
from folkmoot_protocol.council.accounting.book import Book
from folkmoot_protocol.council.accounting.closed_periods import compute_balances_digest
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.ids import Membership
from tests.attacks.councils import found_with_members, leave, membership, revoke
from tests.support.councils.operation_delivery import build_replica, comparable_state, deliver
from tests.support.councils.small_councils import Person
from tests.support.harness.strategies import limit_examples, orders, versions

_number = st.integers(0, 30)
_ACTS = (
    *["give"] * 6,
    *["sign"] * 4,
    "bill",
    "mark",
    "late",
    "leave",
    *["revoke"] * 2,
    "erase",
    "office",
    "report",
    "epoch",
    *["wait"] * 4,
)
acts = st.lists(st.tuples(st.sampled_from(_ACTS), _number, _number, _number), min_size=12, max_size=40)


class AccountsScenario:
    """Four members who exchange hours and share a common fund. Some write without knowing the latest operations."""

    def __init__(self, rules: str) -> None:
        durations = {"discussion": 0, "notice": 0}
        self.world, self.people = found_with_members("Ben", "Cyd", "Dov", durations=durations, rules=[rules])
        self.day = 0
        self.ids = [membership(self.world, one) for one in self.people]
        self.heads = [tuple(self.world.council.heads())]
        self.entries: list[bytes] = []

    def act(self, action: str, who: int, which: int, lag: int) -> None:
        getattr(self, f"_{action}")(self.people[who % 4], which, lag)
        self.heads.append(tuple(self.world.council.heads()))

    def _say(
        self, person: Person, kind: str, body: dict[str, Any], lag: int, *needs: bytes, texts: tuple[str, ...] = ()
    ) -> bytes | None:
        """Write an operation that ignores the latest ones; return its id, or None if its author was no member then.

        An author whose device has been revoked since can still write.

        lag: how many actions ago the author last received anything.
        """
        dag = self.world.council.dag
        known = self.heads[-1 - lag % min(5, len(self.heads))]
        deps = tuple(sorted({*known, *needs}))
        standings, epoch = self.world.council.standings, max(dag.epoch[dag.rows[dep]] for dep in deps)
        if standings.at(person.device(), epoch) is None:
            return None
        return self.world.say(person, kind, body, deps=deps, texts=texts)

    def _give(self, person: Person, which: int, lag: int) -> None:
        a, b = self.ids[which % 4], self.ids[(which + 1 + lag % 3) % 4]
        amount = 1 + which
        accounts = [
            (MINUTES, {(MEMBER_ACCOUNT, a): amount, (MEMBER_ACCOUNT, b): -amount}),
            (MINUTES, {(MEMBER_ACCOUNT, a): amount, (COMMON_ACCOUNT, b""): -amount}),
            (MINUTES, {(COUNCIL_ACCOUNT, bytes(32)): amount, (MEMBER_ACCOUNT, b): -amount}),
            (MINUTES, {(MEMBER_ACCOUNT, a): amount, (COUNCIL_ACCOUNT, bytes(32)): -amount}),
            ("EUR", {(MEMBER_ACCOUNT, a): amount, (MEMBER_ACCOUNT, b): -amount}),
            ("EUR", {(MEMBER_ACCOUNT, a): amount, (COMMON_ACCOUNT, b"kitchen"): -amount}),
            ("EUR", {(PLACE_ACCOUNT, b"till"): amount, (MEMBER_ACCOUNT, b): -amount}),
            ("EUR", {(PLACE_ACCOUNT, b"till"): -amount, (COMMON_ACCOUNT, b"Kitchen"): amount}),
            ("EUR", {(HOUSEHOLD_ACCOUNT, b"flat 07"): amount, (COMMON_ACCOUNT, b""): -amount}),
            ("share", {(MEMBER_ACCOUNT, a): amount, (MEMBER_ACCOUNT, b): -amount}),
        ]
        unit, moved = accounts[(which + lag) % len(accounts)]
        lines = sorted([kind, name, amount] for (kind, name), amount in moved.items())
        mark = {"mark": bytes(32)} if which % 5 == 0 else {}
        body = {"day": "2027-03-01", "unit": unit, "lines": lines, "text": 0, **mark}
        if which % 3:  # usually written by the recipient, so that it counts at once
            person = self.people[self.ids.index(b)]
        entry = self._say(person, "book.entry", body, lag // 3, texts=("shelves",))
        self.entries += [] if entry is None else [entry]

    def _sign(self, person: Person, which: int, lag: int) -> None:
        for entry in self.entries[which % 7 :: 7]:
            self._say(person, "book.sign", {"entries": [entry], "no": lag % 4 == 3}, lag // 4, entry)

    def _wait(self, person: Person, which: int, lag: int) -> None:
        """Let the teller state on several days that it has some entries, so that they count without confirmation.

        which: chooses the entries.
        lag: how many actions ago the teller last received anything.
        """
        kept = sorted(entry for entry in self.entries[which % 3 :: 3] if entry not in self._limbo())[:40]
        deps = tuple(sorted({*self._known(lag // 3), *kept}))
        for _ in range(3 + which % 3 if kept else 0):
            self.day += 86_400_000 * (1 if lag % 5 else -1)
            body = {"entries": kept, "at": 10**12 + self.day}
            envelope = self.world.draft(self.world.teller.seed, "teller.entries", body, deps=deps)
            self.world.insert(envelope)
            deps = tuple(sorted({envelope.operation.id, *kept}))

    def _bill(self, person: Person, which: int, lag: int) -> None:
        self._say(person, "book.bill", {"day": "2027-03-01", "unit": "EUR", "paid": 1 + which, "by": self.ids[0]}, lag)

    def _mark(self, person: Person, which: int, lag: int) -> None:
        for entry in self.entries[which % 7 :: 7]:
            self._say(person, "book.mark", {"marks": [[entry, bytes(32)]]}, lag, entry)

    def _late(self, person: Person, which: int, lag: int) -> None:
        """Let someone comment on an operation that the log no longer keeps, which makes the log keep it again.

        which: chooses the operation.
        """
        limbo = self._limbo()
        if limbo:
            on = limbo[which % len(limbo)]
            self._say(person, "comment.write", {"on": on}, 0, on)

    def _here(self) -> list[Person]:
        return [one for one in self.people if one.key in self.world.council.head.persons() and self._speaks(one)]

    def _speaks(self, person: Person) -> bool:
        return self.world.council.standings.at(person.device(), self.world.council.head.number) is not None

    def _known(self, lag: int) -> tuple[bytes, ...]:
        """Return the log's heads as an author knew them `lag` actions ago.

        If the teller has signed an epoch since then, return the current heads instead.
        """
        dag, known = self.world.council.dag, self.heads[-1 - lag % min(6, len(self.heads))]
        now = max(dag.epoch[dag.rows[head]] for head in known) == self.world.council.head.number
        return known if now else tuple(self.world.council.heads())

    def _leave(self, person: Person, which: int, lag: int) -> None:
        if person in self._here() and len(self._here()) > 2 + which % 2:
            self._take(leave(self.world, person, deps=self._known(lag)))

    def _revoke(self, person: Person, which: int, lag: int) -> None:
        if person in self._here() and len(self._here()) > 2 + which % 2:
            self._take(revoke(self.world, person, deps=self._known(lag)))

    def _take(self, *reasons: bytes) -> None:
        """Let the teller sign an epoch that builds only on the operations `reasons` and their ancestors."""
        record = self.world.council.compose(tuple(sorted(reasons)))
        if record is not None:  # None means that too few members still have a device to agree with
            self.world.insert(self.world.teller.seal(self.world.council, record))

    def _agree(self, effect: dict[str, Any], *needs: bytes, lag: int = 0) -> None:
        first, *others = self._here()
        motion = self.world.move(first, effect, deps=tuple(sorted({*self._known(lag), *needs})))
        self._take(*(self.world.assent(one, motion, deps=(motion,)) for one in others))

    def _erase(self, person: Person, which: int, lag: int) -> None:
        kept = [entry for entry in self.entries if entry not in self._limbo()]
        if kept:
            entry = kept[which % len(kept)]
            self._agree({"kind": "erase", "operation": entry, "attachment": 0}, entry, lag=lag)

    def _limbo(self) -> list[bytes]:
        return sorted(self.world.council.dag.ids[row] for row in self.world.council.dag.limbo)

    def _office(self, person: Person, which: int, lag: int) -> None:
        here = [membership(self.world, one) for one in self._here()]
        holders = sorted({here[which % len(here)], here[lag % len(here)]})
        if holders != sorted(self.world.council.head.offices.get("Treasurer", ())):
            self._agree({"kind": "office", "office": "Treasurer", "members": holders}, lag=lag)

    def _report(self, person: Person, which: int, lag: int) -> None:
        """Propose a report of the accounts so far, with some unconfirmed entries and sometimes wrong figures.

        which: chooses the variant.
        lag: decides whether the report is adopted.
        """
        first, book = self._here()[0], self.world.council.book
        text, ruled = self.world.proposal(first), sorted(one.id for one in book.waiting()[: which % 3])
        body = {
            "on": text,
            "balances": bytes(32) if which % 5 == 4 else compute_balances_digest(book.closing(ruled).balances),
            "after": book.periods()[-1].close if book.periods() else None,
            **({"entries": ruled} if ruled else {}),
        }
        close = self.world.say(first, "book.close", body, (text, *ruled))
        if lag % 4:
            self._agree({"kind": "adopt", "proposal": text, "version": text}, text, close)

    def _epoch(self, person: Person, which: int, lag: int) -> None:
        self.world.epoch()


def face(council: Council) -> dict[str, Any]:
    """Return the part of a council's state, with its accounts, that must be equal on all nodes."""
    book = council.book
    return {
        **comparable_state(council),
        "balances": {unit: dict(book.balances(unit)) for unit in book.units()},
        "between": book.between("EUR"),
        "entries": [
            (one.id, book.missing(one.id), book.list_responders(one.id), book.list_responders(one.id, no=True))
            for one in book.entries()
        ],
        "silent": [(book.is_unconfirmed(one.id), book.objection_end(one.id)) for one in book.entries()],
        "asked": [[one.id for one in book.asked(who)] for who in sorted(council.head.members)],
        "bills": [(one.id, [part.id for part in book.parts(one)]) for one in book.bills()],
        "marks": book.marks(),
        "periods": book.periods(),
        "unread": book.unread(),
        "closing": book.closing(),
    }


@cached_by_entry
def said_of(book: Book, entry: SignedEntry[Entry]) -> tuple[Any, ...]:
    """Return everything that the accounts state about an entry, such as whether it counts. It is cached per entry."""
    bill = book.bill_of(entry)
    answers = (
        book.list_responders(entry.id),
        book.list_responders(entry.id, no=True),
        book.receipts(entry.id),
        book.is_gift(entry),
    )
    answers = *answers, book.is_unconfirmed(entry.id)
    return entry.id, book.counts(entry.id), book.missing(entry.id), answers, None if bill is None else bill.id


def check_cache(council: Council) -> None:
    """Check that the values cached per entry equal those of a fresh computation."""
    assert said_of(council) == [said_of.__wrapped__(council.book, one) for one in council.book.entries()]


def check_invariants(book: Book, members: set[Membership]) -> None:
    """Check what must be true of all accounts, such as that balances add up to zero."""
    for unit in book.units():
        assert sum(book.balances(unit).values()) == 0
    closed = [entry for period in book.periods() for entry in period.entries]
    assert len(closed) == len(set(closed)), "each entry counts in one period"
    assert all(book.counts(entry) for entry in closed)
    assert all(amount > 0 for amount in book.between("EUR").values())
    nothing = bytes(32)  # no such entry, but naming one forces a new calculation of everything
    assert book.closing() == book.closing([nothing]), "step by step it comes to the same as from nothing"


@pytest.mark.slow
@limit_examples(100)
@given(acts, orders, versions)
def test_any_order_gives_the_same_book(some: list[tuple[str, int, int, int]], order: Random, rules: str) -> None:
    house = AccountsScenario(rules)
    shown = []
    for action in some:
        house.act(*action)
        if order.random() < 0.5:  # reading the book in between must not change it later
            shown = house.world.council.book.periods()[:]
            check_cache(house.world.council)
    world = house.world
    assert world.council.book.periods()[: len(shown)] == shown, "a closed period never changes"
    expected = face(world.council)
    check_invariants(world.council.book, set(house.ids))
    nodes = [build_replica(world.said[0]) for _ in range(2)]
    deliveries = [list(world.said[1:]), order.sample(world.said[1:], len(world.said) // 2)]
    for node, envelopes in zip(nodes, deliveries, strict=True):
        order.shuffle(envelopes)
        deliver(node, envelopes[: len(envelopes) // 2])
        check_cache(node)
        deliver(node, envelopes)
        face(node)
        check_cache(node)
    deliver(nodes[1], deliveries[0])
    for node in nodes:
        assert face(node) == expected
        check_cache(node)
