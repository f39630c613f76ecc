"""Build the accounting vectors: hours, a bill, a common fund, two reports, and operations without effect."""

from collections import Counter
from typing import Any

from folkmoot_protocol.council.accounting.accounts import (
    COMMON_ACCOUNT,
    COUNCIL_ACCOUNT,
    HOUSEHOLD_ACCOUNT,
    PLACE_ACCOUNT,
    Account,
)
from folkmoot_protocol.council.accounting.closed_periods import Balances, compute_balances_digest
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members, leave, membership
from tests.support.councils.account_entries import account, confirm_entries, record_bill, record_settlement, write_entry
from tests.support.councils.small_councils import World
from tests.vectors.council_histories import charter_change, decide
from tests.vectors.council_vectors import build_council_vector

__all__ = ["accounts_vector", "describe_book", "unconfirmed_vector"]

TILL, KITCHEN, FLAT = (PLACE_ACCOUNT, "till"), (COMMON_ACCOUNT, "Kitchen"), (HOUSEHOLD_ACCOUNT, "flat 07")


def accounts_vector() -> dict[str, Any]:
    """Return the test vector of a council with accounts, and the final state of these accounts."""
    founding, envelopes = _story()
    what = "A council that keeps a book (chapter 5): every kind, with and without effect. `book` is how it stands in the end."
    vector = build_council_vector(what, founding, envelopes)
    council = Council.found(founding)
    assert isinstance(council, Council)
    for envelope in envelopes:
        council.insert(envelope)
    return {**vector, "book": describe_book(council)}


def unconfirmed_vector() -> dict[str, Any]:
    """Return the test vector of a council whose members leave accounting entries unconfirmed."""
    founding, envelopes = _build_unconfirmed_history()
    what = (
        "A council with the rules `folkmoot/5` (chapter 5), in which entries count that no one disputes for three days. "
        "`book` is how it stands in the end; `unconfirmed` are the entries that count only because of that."
    )
    vector = build_council_vector(what, founding, envelopes)
    council = Council.found(founding)
    assert isinstance(council, Council)
    for envelope in envelopes:
        council.insert(envelope)
    unconfirmed = [one.id.hex() for one in council.book.entries() if council.book.is_unconfirmed(one.id)]
    return {**vector, "book": {**describe_book(council), "unconfirmed": unconfirmed}}


def describe_book(council: Council) -> dict[str, Any]:
    """Return the final state of a council's accounts, as the vectors store it under `book`."""
    ledger = council.book
    return {
        "balances": _balances({unit: Counter(ledger.balances(unit)) for unit in ledger.units()}),
        "missing": {
            entry.id.hex(): [_called(who) for who in sorted(ledger.missing(entry.id))] for entry in ledger.entries()
        },
        "gifts": [entry.id.hex() for entry in ledger.entries() if ledger.is_gift(entry)],
        "unread": ledger.unread(),
        "keepers": [who.hex() for who in sorted(ledger.keepers())],
        "bills": {bill.id.hex(): [part.id.hex() for part in ledger.parts(bill)] for bill in ledger.bills()},
        "marks": {mark.hex(): sorted(id.hex() for id in ids) for mark, ids in sorted(ledger.marks().items())},
        "evens": {plan.id.hex(): sorted(id.hex() for id in ledger.settled(plan)) for plan in ledger.evens()},
        "periods": [
            {
                "close": (period.close or b"").hex(),
                "epoch": period.epoch,
                "entries": sorted(id.hex() for id in period.entries),
                "balances": _balances(period.balances),
                "digest": compute_balances_digest(period.balances).hex(),
            }
            for period in ledger.periods()
        ],
    }


def _balances(balances: Balances) -> list[list[Any]]:
    return sorted(
        [unit, *_called(owner), amount] for unit, amounts in balances.items() for owner, amount in amounts.items()
    )


def _called(owner: Account) -> list[str]:
    return [owner.sort, owner.name.hex()]


def _story() -> tuple[Envelope, list[Envelope]]:
    world, people = found_with_members(
        "Ben", "Cyd", "Dov", durations={"discussion": 0, "notice": 0}, rules=["folkmoot/1"]
    )
    ada, ben, cyd, dov = people
    before = tuple(world.council.heads())

    def say(kind: str, body: dict[str, Any], *needs: bytes, texts: tuple[str, ...] = ()) -> bytes:
        return world.say(ada, f"book.{kind}", body, needs, texts=texts)

    def close(text: bytes, *entries: bytes, **more: Any) -> bytes:
        ledger = world.council.book
        body = {"on": text, "balances": compute_balances_digest(ledger.closing(entries).balances), **more}
        return say("close", body | ({"entries": list(entries)} if entries else {}), text, *entries)

    def adopt(text: bytes) -> None:
        decide(world, people, {"kind": "adopt", "proposal": text, "version": text}, (text,))
        world.epoch()

    shelves = write_entry(world, ben, (ben, 120), (ada, -120))
    confirm_entries(world, ada, shelves)
    confirm_entries(world, ada, shelves, no=True)
    confirm_entries(world, cyd, write_entry(world, ben, (ben, 60), (None, -60)))
    asked = write_entry(world, ben, (ben, 45), (dov, -45))
    write_entry(world, ada, (ben, 60), (cyd, 60), (ada, -120))
    say(
        "entry",
        {"day": "2027-03-01", "unit": "min", "lines": [[*account(world, ada), -30], [COUNCIL_ACCOUNT, b"\7" * 32, 30]]},
    )
    write_entry(world, cyd, (ada, 30), (cyd, -30), on=(gift := say("gift", {})), needs=(gift,))
    supper = record_bill(world, ada, 3001)
    parts = [
        write_entry(world, ada, (ada, 1000), (one, -1000), unit="EUR", needs=(supper,), on=supper) for one in (ben, cyd)
    ]
    confirm_entries(world, ben, *parts)
    record_settlement(world, cyd, (ben, ada, 1000))
    say("receipt", {"on": supper, "files": [0]}, supper, texts=("30.01",))
    # Ada is the founder and looks after the money; later Ben and Cyd do.
    paid = write_entry(world, ada, (TILL, -5000), (KITCHEN, 5000), unit="EUR", mark=bytes(32))
    say("mark", {"marks": [[paid, b"\1" * 32]]}, paid)
    write_entry(world, ada, (TILL, 1000), (dov, -1000), unit="EUR")
    first = world.proposal(ada)
    closed = close(first, asked)
    adopt(first)
    decide(
        world,
        people,
        {"kind": "office", "office": "Treasurer", "members": sorted(membership(world, one) for one in (ben, cyd))},
    )
    world.epoch()
    write_entry(world, ada, (TILL, 40000), (None, -40000), unit="EUR", deps=before)
    fee = write_entry(world, ben, (FLAT, 700), (("ours", "KITCHEN"), -700), unit="EUR")
    confirm_entries(world, ben, fee)
    leave(world, dov)
    people.remove(dov)
    world.epoch()
    wrong = world.proposal(ada)
    close(wrong)  # This one does not name the first close as its predecessor.
    adopt(wrong)
    confirm_entries(world, cyd, fee)
    second = world.proposal(ada)
    close(second, after=closed)
    adopt(second)
    _write_invalid_operations(world, shelves)
    return world.said[0], world.said[1:]


def _build_unconfirmed_history() -> tuple[Envelope, list[Envelope]]:
    """Return the founding operation and the others of a council whose entries are left unanswered or are disputed.

    Some disputes come in time and some too late, and a period is closed in the meantime.
    """
    at_once = {"discussion": 0, "notice": 0}
    world, people = found_with_members("Ben", "Cyd", "Dov", durations=at_once, rules=["folkmoot/4"])
    ada, ben, cyd, dov = people
    day = 86_400_000

    def confirm_seen(at: float, *entries: bytes) -> None:
        body = {"entries": sorted(entries), "at": round(at * day)}
        world.insert(world.draft(world.teller.seed, "teller.entries", body, entries))

    old = write_entry(world, ada, (ada, 5), (ben, -5))
    decide(world, people, charter_change(world, rules=["folkmoot/5"]))
    world.epoch()
    quiet = write_entry(world, ada, (ada, 60), (ben, -60))
    paid = write_entry(world, ada, (ada, 700), (cyd, -700), unit="EUR")
    disputed = write_entry(world, ada, (ada, 90), (cyd, -90))
    away = write_entry(world, ada, (ada, 15), (dov, -15))
    fee = write_entry(world, ada, (KITCHEN, 2000), (ben, -2000), unit="EUR")
    common = write_entry(world, ben, (ben, 30), (None, -30))
    into_till = write_entry(world, cyd, (TILL, 400), (ben, -400), unit="EUR")
    all_entries = old, quiet, paid, disputed, away, fee, common, into_till
    confirm_seen(100, *all_entries)
    confirm_seen(101, *all_entries)
    confirm_entries(world, ben, disputed, no=True)
    world.say(dov, "member.absent", {})
    world.epoch()
    confirm_seen(3000, *all_entries)  # The clock jumps ahead, which counts as one day.
    confirm_seen(102, *all_entries)  # The clock is corrected, which counts as no time.
    late = write_entry(world, dov, (dov, 45), (ben, -45))
    confirm_seen(102.5, late, *all_entries)
    before = tuple(world.council.heads())
    confirm_seen(103, late, *all_entries)
    confirm_entries(world, ben, quiet, no=True)  # too late
    confirm_entries(world, ben, quiet, no=True, deps=tuple(sorted({*before, quiet})))
    text = world.proposal(ada)
    balances = compute_balances_digest(world.council.book.closing().balances)
    world.say(ada, "book.close", {"on": text, "balances": balances}, (text,))
    for at in (104, 105, 106):
        confirm_seen(at, late, away)
    decide(world, people, {"kind": "adopt", "proposal": text, "version": text}, (text,))
    world.epoch()
    world.say(dov, "member.return", {})
    world.epoch()
    confirm_entries(world, cyd, paid)
    confirm_seen(120, away)
    world.say(ben, "teller.entries", {"entries": [late], "at": 0}, (late,))
    leave(world, cyd)
    world.epoch()
    return world.said[0], world.said[1:]


def _write_invalid_operations(world: World, entry: bytes) -> None:
    """Write one accounting operation without effect for each possible reason.

    entry: a valid entry to refer to.
    """
    ada, before = world.founder, tuple(world.council.heads())
    lines = [[*account(world, ada), -60], [COMMON_ACCOUNT, b"", 60]]
    good = {"day": "2027-03-01", "unit": "min", "lines": lines}
    for body in (
        {"lines": lines[::-1]},
        {"lines": [[*account(world, ada), -60], [COMMON_ACCOUNT, b"", 59]]},
        {"lines": [["member", bytes(32), -60], [COMMON_ACCOUNT, b"", 60]]},
        {"day": "2027-02-29"},
        {"on": entry},
        {"more": 1},
    ):
        world.say(ada, "book.entry", good | body, deps=before)
    me = membership(world, ada)
    for gives in ([[me, me, 1]], [[me, bytes(32), 1]], []):
        world.say(ada, "book.even", {"day": "2027-03-01", "unit": "EUR", "gives": gives}, deps=before)
    text = world.proposal(ada)
    world.say(ada, "book.sign", {"entries": [text]}, (text,))
    world.say(ada, "book.mark", {"marks": [[entry, bytes(32)]]}, deps=before)
    world.insert(world.draft(world.teller.seed, "book.sign", {"entries": [entry]}, (entry,)))
    record_bill(world, ada, 0)
