"""Measure the accounts of a commune of 40 after one year and after ten: the first page view, and the exports.

A year has 3,000 entries: half are hours, a third are shares of a bill that one person paid for five, and the others are
money from the common fund. Entries that need another member's confirmation have it. `pages` are requested from the
members' web pages, each first after a start of the node that serves them: `first_seconds` until the first answer,
`seconds` for later ones. `files` are all export formats. The peer is hledger, if it is installed, which computes the
balances of the same journal. `start` is the time that a starting node needs for 10,000 entries, and for as many
comments.
"""

import gc
from collections.abc import Iterator
from functools import partial
from os import times
from pathlib import Path
from shutil import which
from subprocess import run as started
from tempfile import TemporaryDirectory
from time import process_time
from types import SimpleNamespace
from typing import Any, Final

import trio

from bench._village import BenchCouncil, seed
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.features.accounts.account_exports_queries import export_accounts
from folkmoot.features.accounts.common_fund import TILL, make_entry_lines
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, MEMBER_ACCOUNT, PLACE_ACCOUNT
from folkmoot_protocol.council.units import MINUTES
from tests.support.pages.page_client import PageClient, open_pages

__all__ = ["run", "table"]

_ENTRIES_PER_YEAR: Final = 3_000
_PEOPLE: Final = 40
_PAGES: Final = ("hours", "money", "till", "year")
_FILES: Final = tuple(
    f"{sort}{form}" for sort in ("hours", "money") for form in (".xlsx", ".csv", ".journal", ".beancount")
)
_START_OPERATIONS: Final = 10_000
_CLOCK: Final = 1_790_000_000_000


def run(quick: bool) -> dict[str, Any]:
    """Return the times, in CPU seconds, for the accounts of one year and of ten, and for starting a node with them.

    quick: use fewer entries.

    `ratio`: the time of hledger over that of writing the journals, or 0 without hledger. For `start`: the time for
    comments over that for entries.
    """
    years = {
        str(number): _measure(number * (_ENTRIES_PER_YEAR // 125 if quick else _ENTRIES_PER_YEAR)) for number in (1, 10)
    }
    return {**years, "start": _starts(_START_OPERATIONS // 100 if quick else _START_OPERATIONS)}


def _measure(entries: int) -> dict[str, Any]:
    village = BenchCouncil(_PEOPLE)
    _add_entries(village, entries)
    with TemporaryDirectory() as folder:
        pages = trio.run(_time_pages, village, Path(folder))
        return {"entries": entries, "pages": pages, **_time_exports(Path(folder))}


async def _time_pages(village: BenchCouncil, home: Path) -> dict[str, Any]:
    world: Any = SimpleNamespace(clock=_CLOCK, council=village.council, said=village.envelopes)
    founder: Any = SimpleNamespace(device=lambda _: village.device(0))  # the founder is responsible for the money
    async with open_pages(home, world):
        pass
    async with open_pages(home, world):
        pass  # the first start fills the cache for the next ones

    async def time_page(hall: PageClient, name: str) -> float:
        start = process_time()
        await hall.page(founder, f"/{name}")
        return process_time() - start

    timings = {}
    for name in _PAGES:
        async with open_pages(home, world) as hall:
            gc.freeze()  # like a node after its start
            await hall.page(founder, "/new")  # the first request loads the hall, which is not measured
            first = await time_page(hall, name)
            timings[name] = {"first_seconds": first, "seconds": min([await time_page(hall, name) for _ in range(3)])}
    return timings


def _time_exports(home: Path) -> dict[str, Any]:
    store = Store(home / "folkmoot.db")
    service = CouncilService(store, lambda: _CLOCK, bytes(32))
    service.load()
    (council,) = service.councils.values()
    council.book.balances()
    files, journals, hledger_seconds = {}, 0.0, 0.0
    for name in _FILES:
        start = process_time()
        data, _ = trio.run(export_accounts, service, council, PeopleNames(service, council), name)
        files[name] = process_time() - start
        if name.endswith(".journal") and which("hledger") is not None:
            journal = home / name
            journal.write_bytes(data)
            hledger_seconds += _others("hledger", "-f", journal, "balance")
            journals += files[name]
    store.close()
    return {
        "files": files,
        "hledger_seconds": hledger_seconds,
        "ratio": hledger_seconds / journals if journals else 0.0,
    }


def _others(*command: str | Path) -> float:
    """Run another program, such as hledger, with these arguments, and return the CPU seconds that it used."""
    start = sum(times()[2:4])
    started(command, capture_output=True, check=True)
    return sum(times()[2:4]) - start


def _starts(count: int) -> dict[str, Any]:
    """Measure how long a node takes to start with this many comments, and with this many accounting entries."""
    timings = {}
    for name in ("comments", "entries"):
        village = BenchCouncil(_PEOPLE)
        founding = village.founding()
        encoded: Iterator[bytes] | list[bytes] = village.talk(count, texts=True)
        if name == "entries":
            _add_entries(village, count, alone=True)
            encoded = village.founding()[len(founding) :]
        with TemporaryDirectory() as folder:
            store = Store(Path(folder) / "bench.db")
            trio.run(partial(CouncilService(store, lambda: _CLOCK, bytes(32)).submit, [*founding, *encoded]))
            store.close()
            timings[name] = [_time_start(Path(folder) / "bench.db") for _ in range(14)]
    best = {name: min(seconds[1:]) for name, seconds in timings.items()}  # the first start reads all operations
    return {"operations": count, "seconds": best, "ratio": best["comments"] / best["entries"]}


def _time_start(path: Path) -> float:
    start = process_time()
    store = Store(path)
    CouncilService(store, lambda: _CLOCK, bytes(32)).load()
    elapsed = process_time() - start
    store.close()
    return elapsed


def _add_entries(village: BenchCouncil, entries: int, *, alone: bool = False) -> None:
    """Add accounting entries to a council.

    alone: whether to add only hours, each recorded by the member who was helped.
    village: the council.
    entries: how many to add.
    """
    membership_of = {
        device: membership for membership, member in village.council.head.members.items() for device in member.devices
    }
    members = [membership_of[village.device(number)] for number in range(_PEOPLE)]
    devices = [seed("device", number) for number in range(_PEOPLE)]
    payer, bill, bought = 0, b"", b""

    def write(
        by: int, up: tuple[str, bytes], down: tuple[str, bytes], amount: int, unit: str, on: bytes = b""
    ) -> bytes:
        body = {"day": day, "unit": unit, "lines": [list(line) for line in make_entry_lines(up, down, amount)]}
        if on:
            return village.say(devices[by], "book.entry", {**body, "on": on}, (on,))
        return village.say(devices[by], "book.entry", {**body, "text": 0}, text=f"shelves {number}")

    def sign(by: int, entry: bytes) -> None:
        village.say(devices[by], "book.sign", {"entries": [entry]}, (entry,))

    for number in range(entries):
        giver, receiver = number % _PEOPLE, (number * 7 + 1 + number // _PEOPLE) % _PEOPLE
        receiver = receiver if receiver != giver else (giver + 1) % _PEOPLE
        source, target = (MEMBER_ACCOUNT, members[giver]), (MEMBER_ACCOUNT, members[receiver])
        amount, phase = 15 * (1 + number % 12), number % 12
        day = f"{2017 + number // _ENTRIES_PER_YEAR}-{1 + number % _ENTRIES_PER_YEAR * 12 // _ENTRIES_PER_YEAR:02}-{1 + number % 28:02}"
        if phase < 6 or alone:
            entry = write(giver if phase % 2 and not alone else receiver, source, target, amount, MINUTES)
            if phase % 2 and not alone:
                sign(receiver, entry)
        elif phase < 10:
            if phase == 6:
                payer = giver
                body = {"day": day, "unit": "EUR", "paid": 5 * amount, "by": members[payer], "text": 0}
                bill = village.say(devices[payer], "book.bill", body, text=f"supper {number}")
            other = (payer + phase - 5) % _PEOPLE
            sign(
                other,
                write(payer, (MEMBER_ACCOUNT, members[payer]), (MEMBER_ACCOUNT, members[other]), amount, "EUR", bill),
            )
        elif phase == 10:
            payer, bought = giver, write(giver, source, (COMMON_ACCOUNT, b"kitchen"), amount, "EUR")
            sign((giver + 1) % _PEOPLE if giver == 0 else 0, bought)
        else:
            refund = write(0, (PLACE_ACCOUNT, TILL), (MEMBER_ACCOUNT, members[payer]), amount - 15, "EUR", bought)
            sign(payer, refund)


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    lines = []
    for year in (result["1"], result["10"]):
        lines.append(f"{year['entries']} entries: the first look after a start, and the next ones")
        lines += [
            f"  {name:8s}{page['first_seconds'] * 1000:6.0f} ms {page['seconds'] * 1000:6.0f} ms"
            for name, page in year["pages"].items()
        ]
        lines.append("  " + ", ".join(f"{name} {seconds:.2f} s" for name, seconds in year["files"].items()))
        if year["hledger_seconds"]:
            lines.append(
                f"  hledger's balances of both journals {year['hledger_seconds']:.2f} s, ratio {year['ratio']:.2f}"
            )
    start = result["start"]
    seconds = ", ".join(f"{taken * 1000:.0f} ms with as many {name}" for name, taken in start["seconds"].items())
    lines.append(f"a start with {start['operations']} operations: {seconds}, ratio {start['ratio']:.2f}")
    return "\n".join(lines)
