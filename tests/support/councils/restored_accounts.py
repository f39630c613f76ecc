"""The accounts of a council whose server was restored, and of a computer that kept what the server lost."""

from collections import Counter
from typing import Any

from folkmoot.features.money.debts_queries import list_debts
from folkmoot_protocol.council.accounting.closed_periods import compute_balances_digest
from folkmoot_protocol.log.operation import Draft, Envelope
from folkmoot_protocol.time_units import DAY_MS
from tests.attacks.councils import copy_council, found_with_members, membership
from tests.support.councils.account_entries import account_balances, lines_of
from tests.support.councils.arrival_orders import check_arrival_orders
from tests.support.councils.former_tellers import copy_world
from tests.support.councils.small_councils import Person, World

PEOPLE = [Person(name) for name in ("Ada", "Ben", "Cyd", "Dov")]
ADA, BEN, CYD, DOV = PEOPLE
FLAT = ("home", "flat 1")
FUND = ("ours", "")
TILL = ("place", "till")
BANK = ("place", "bank")
DEBT = ((ADA, 40), (BEN, -40))
OWED = {"Ada": 40, "Ben": -40}
"""The balances if `DEBT` counts once."""
OLDER_RULES = "folkmoot/8"
TWIN_RULES = "folkmoot/9"


def found_council(rules: str = TWIN_RULES) -> World:
    """Return a council of `PEOPLE`, whose treasurer is Ada."""
    return found_with_members("Ben", "Cyd", "Dov", rules=[rules], durations={"discussion": 0, "notice": 0})[0]


def lose_a_day(world: World) -> World:
    """Return the copy of a computer that has operations which the restored server `world` lacks."""
    lost = copy_world(world)
    lost.insert(lost.draft(lost.teller.seed, "merge", {}))
    world.clock += DAY_MS
    return lost


def write_merges(world: World, count: int = 6) -> None:
    """Make the log deeper, so that copies come later in it than their originals."""
    for _ in range(count):
        world.say(DOV, "merge", {})


def record(world: World, who: Person, *amounts: Any, text: str | None = None, **fields: Any) -> bytes:
    """Write an entry in euros, and return its id."""
    body = {"day": "2027-03-01", "unit": "EUR", "lines": lines_of(world, *amounts), **fields}
    if text:
        body["text"] = 0
    needs = (fields["on"],) if "on" in fields else ()
    return world.say(who, "book.entry", body, needs, texts=(text,) if text else ())


def find_envelope(world: World, id: bytes) -> Envelope:
    """Return the operation with this id, with its attachments."""
    return next(one for one in world.said if one.operation.id == id)


def sign_again(world: World, lost: World, id: bytes, who: Person, **renamed: bytes) -> bytes:
    """Sign what a phone signs after a restore: the same time, body and attachments, on the server's operations.

    renamed: the fields that get another id.
    """
    old = find_envelope(lost, id)
    body = {**old.operation.body, **renamed}
    heads = world.council.draft((body["on"],) if "on" in body else ())
    place = (world.council.id, who.device(), heads.depth, heads.deps, old.operation.time)
    envelope = Draft(*place, old.operation.kind, body, old.contents).signed(who.device_seed())
    world.insert(envelope)
    assert envelope.operation.id != id
    assert envelope.operation.id in world.council
    return envelope.operation.id


def bring_back(world: World, lost: World) -> None:
    """Give the restored server the operations that it lost."""
    for envelope in lost.said:
        if envelope.operation.id not in world.council:
            world.insert(envelope)


def pass_days(world: World, days: int) -> None:
    """Let the teller state, now and after each day, that it has the entries that wait."""
    for day in range(days + 1):
        world.clock += DAY_MS if day else 0
        if entries := sorted(entry.id for entry in world.council.book.waiting()):
            body = {"entries": entries, "at": world.clock}
            world.insert(world.draft(world.teller.seed, "teller.entries", body, tuple(entries)))


def adopt(world: World, version: bytes) -> None:
    """Let everyone agree to a proposal's first version, and make the epoch."""
    motion = world.move(ADA, {"kind": "adopt", "proposal": version, "version": version}, (version,))
    for who in (BEN, CYD, DOV):
        world.assent(who, motion)
    assert world.epoch() is not None


def attach_closing(world: World, who: Person, version: bytes, *entries: bytes) -> bytes:
    """Attach a closing of the present balances to a version, and return its id.

    entries: those that count in it without further confirmation.
    """
    book = world.council.book
    body: dict[str, Any] = {"on": version, "balances": compute_balances_digest(book.closing(entries).balances)}
    if book.periods():
        body["after"] = book.periods()[-1].close
    if entries:
        body["entries"] = list(entries)
    return world.say(who, "book.close", body, (version, *entries))


def close_year(world: World, *entries: bytes) -> None:
    """Adopt a report by Ada, and check that it closes a period."""
    before = len(world.council.book.periods())
    version = world.proposal(ADA)
    attach_closing(world, ADA, version, *entries)
    adopt(world, version)
    assert len(world.council.book.periods()) == before + 1


def close_on_old_copy(world: World, old: World) -> bytes:
    """Adopt a closing that repeats the last balances, and was signed on a copy without that period. Return its id."""
    last = world.council.book.periods()[-1]
    version = old.proposal(ADA, "Once more", "Nothing has changed.")
    body = {"on": version, "after": last.close, "balances": compute_balances_digest(last.balances)}
    closing = old.say(ADA, "book.close", body, (version,))
    bring_back(world, old)
    adopt(world, version)
    assert world.council.book.periods()[-1].close == closing
    return closing


def check_balances(world: World) -> dict[str, int]:
    """Check that the order of arrival does not matter, and return the balances in euros."""
    assert not check_arrival_orders(world.said)
    assert copy_council(world).book.balances("EUR") == world.council.book.balances("EUR")
    return account_balances(world, *PEOPLE, unit="EUR")


def list_shown_debts(world: World) -> dict[tuple[str, str], int]:
    """Return the debts that the pages show, by debtor and creditor."""
    names: dict[bytes, str] = {membership(world, who): who.name for who in PEOPLE}
    debts = Counter[tuple[str, str]]()
    for debtor, creditor, _, amount in list_debts(world.council):
        debts[names[debtor], names[creditor]] += amount
    return dict(debts)
