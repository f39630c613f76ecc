"""Measure the members' web pages of a commune of 45 people after one year and after ten: each page, a start, and a vote
that everyone views.

Times are CPU seconds of one process, whose node serves the pages without a network. `first` is the first request for a
page after a start, `next` the best of three more, and a last one follows a payment or, for the house rules, a
comment. Creating the nodes' data takes six minutes. The raw reference reads the same rows from the disk
and hashes them.
"""

import gc
import time
from collections.abc import Awaitable, Callable, Iterator, Mapping
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from hashlib import sha256
from itertools import chain
from multiprocessing import get_context
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory
from time import process_time
from types import SimpleNamespace
from typing import Any, Final, cast

import trio

from bench._asked import MeasuredRequest, find_revised_proposal, list_requests, send_get
from bench._years import HALL, Commune, device_seed, store_commune
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.teller import Teller
from folkmoot.features.accounts.common_fund import make_entry_lines
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.web.notifications.email_delivery import Mailbox
from folkmoot.web.notifications.email_digests import build_digest
from folkmoot.web.search_index import SearchIndex
from folkmoot.web.server.cache_warmup import refresh_caches, warm_first_page
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Content, Draft
from folkmoot_protocol.time_units import DAY_MS
from tests.support.pages.page_client import PageClient, open_pages

__all__ = ["ONLY_BY_NAME", "run", "table"]

ONLY_BY_NAME: Final = True
"""Whether this benchmark only runs if it is named. It does, since creating ten years takes long."""
_PAGES: Final = {
    "Now": "…",
    "all that waits": "…/waits",
    "Topics": "…/proposals",
    "a proposal": "…/p/{proposal}",
    "a vote": "…/b/{ballot}",
    "Decided": "…/decided",
    "search": "…/search?q=larch",
    "Us": "…/us",
    "a person": "…/us/{member}",
    "one's own page": "…/me",
    "leaving": "…/leaving",
    "hours": "…/hours",
    "who paid": "…/money",
    "the till": "…/till",
    "the year": "…/year",
    "a month of it": "…/year/sheet",
    "tasks": "…/rota",
    "the month": "…/month",
    "orders": "…/orders",
    "a quick question": "…/quick",
    "meetings": "…/meet",
    "an app": "…/a/{proposal}",
    "a surplus": "…/effort",
    "a calendar": "/calendar/{secret}",
}
"""The pages that are always printed by name. Others are only printed if they are slow."""
_SLOW_SECONDS, _SLOW_FACTOR, _NOISE_SECONDS = 0.1, 2, 0.01
"""The limits above which pages are printed that `_PAGES` does not list: CPU seconds, and a factor over the time after
one year.

The factor is only applied above the last value, in seconds, since shorter times vary too much between measurements.
"""
_OK_STATUSES: Final = (200, 302, 303)
_MESSAGES, _MESSAGES_PER_PHOTO, _PHOTO_BYTES = 1_000, 20, 60_000
_REPEATS: Final = 3
_SLOWEST_SHOWN: Final = 5


def run(quick: bool) -> dict[str, Any]:
    """Return the results of `_measure` for a commune after `one` year and after `ten`.

    `disk` is the size of its data folder afterwards, in bytes.

    quick: create a thousandth of the events, and measure in this process.
    """
    with TemporaryDirectory() as folder:
        return {
            name: _create_and_measure(Path(folder) / name, years, quick) for name, years in (("one", 1), ("ten", 10))
        }


def _create_and_measure(home: Path, years: int, quick: bool) -> dict[str, Any]:
    part = 0.001 if quick else 1.0
    store_commune(home, Commune(years, part))
    gc.collect()
    result = trio.run(_measure, home, part, 1) if quick else _measure_in_new_process(home)
    return result | {"disk": sum(path.stat().st_size for path in home.rglob("*") if path.is_file())}


def _measure_in_new_process(home: Path) -> dict[str, Any]:
    """Run `_measure` without the loaded pages and the freed memory of this process, which would flatter the figures."""
    with ProcessPoolExecutor(1, get_context("spawn")) as pool:
        return pool.submit(trio.run, partial(_measure, home, 1.0, _REPEATS)).result()


async def _measure(home: Path, part: float, repeats: int) -> dict[str, Any]:
    """Measure the node of a commune, in CPU seconds.

    home: its data folder.
    part: the share of the long talk to create; see `_time_talk`.
    repeats: how often each of the `pages` is requested after the first time.

    `first_start`, `start`: the time to read all operations, at the first start and at later ones; `raw`: that for only
    reading and hashing the same rows. `megabytes`: the memory for them. `pages`: `[first, next]` for each page and each
    answer of the API; `whole`: those that return all of their data. `revised`: see `_time_revised`. `mail`: the daily
    mail to everyone. `vote`: one vote, and the first page of everyone after it.
    """
    raw = _time_raw_read(home)
    first_start, _, _ = _time_start(home)
    start, megabytes, operations = _time_start(home)
    world = SimpleNamespace(said=(), council=SimpleNamespace(id=bytes(32)), clock=time.time_ns() // 1_000_000 + DAY_MS)
    async with open_pages(home, cast(Any, world)) as hall:
        gc.freeze()
        hall.hall.sign_in_links.outside = hall.hall.address.origin  # the address at which programs find the pages
        service = hall.node.service
        council = world.council = next(iter(service.councils.values()))
        devices = {key: member for member, row in council.head.members.items() for key in row.devices}
        people = [n for n in range(1000) if derive_public_key(device_seed(n)) in devices]
        time_page = partial(_time_page, hall)
        submit = partial(_say, service, council)
        await time_page(people[0], "/rules")
        now = await time_page(people[0], "")
        warmup_steps = list(_time_warmup(service, council, hall.hall.search_index))
        me, pages, whole = devices[derive_public_key(device_seed(people[0]))], dict[str, list[float]](), list[str]()
        revised = dict[str, float]()
        for request in list_requests(hall, council, me):
            measure = (
                partial(_time_api_request, hall, request)
                if request.api
                else partial(time_page, people[0], f"/{request.path}")
            )
            pages[request.name] = await _time_first_and_next(measure, repeats)
            if request.whole:
                whole.append(request.name)
            if request.name in _PAGES.values():
                await _pay(submit, devices, people)
                pages[request.name].append(await measure())
            if (
                request.name == _PAGES["a proposal"]
            ):  # Its code is loaded now, and no page has shown the house rules yet.
                revised = await _time_revised(service, council, people, time_page, submit)
        mail = _time_daily_mail(hall, council, [devices[derive_public_key(device_seed(n))] for n in people])
        vote = await _vote(service, council, people, time_page, submit)
        talk = await _time_talk(hall, people, submit, part)
    return {
        "operations": operations,
        "first_start": first_start,
        "start": start,
        "raw": raw,
        "megabytes": megabytes,
        "now": now,
        "ahead": [sum(warmup_steps), max(warmup_steps)],
        "pages": pages,
        "whole": whole,
        "revised": revised,
        "talk": talk,
        "mail": mail,
        "people": len(people),
        "vote": vote,
    }


def _time_raw_read(home: Path) -> float:
    start, store = process_time(), Store(home / "folkmoot.db")
    for chunk in store.load_operation_chunks():
        for saved in chunk:
            sha256(saved.raw).digest()
    store.close()
    return process_time() - start


def _time_start(home: Path) -> tuple[float, float, int]:
    """Read all operations from the data folder, as a starting teller does. Return the CPU seconds, the additional
    memory in megabytes, and the number of operations.
    """
    before, start, store = _read_megabytes(), process_time(), Store(home / "folkmoot.db")
    service = CouncilService(store, lambda: 0, derive_public_key(HALL.host_seed), derive_public_key(HALL.teller_seed))
    operations = service.load()
    Teller(service, store, HALL.teller_seed)
    elapsed = process_time() - start
    store.close()
    return elapsed, _read_megabytes() - before, operations


def _read_megabytes() -> float:
    return int(Path("/proc/self/statm").read_text().split()[1]) * 4096 / 1e6


async def _time_page(hall: PageClient, person: int, path: str) -> float:
    start = process_time()
    status, _ = await hall.asks(
        cast(Any, SimpleNamespace(device=lambda *_: derive_public_key(device_seed(person)))), path
    )
    assert status in _OK_STATUSES, (status, path)
    return process_time() - start


async def _time_api_request(hall: PageClient, request: MeasuredRequest) -> float:
    start = process_time()
    status, _ = await send_get(hall.hall.local, request.path)
    assert status in _OK_STATUSES, (status, request)
    return process_time() - start


def _time_daily_mail(hall: PageClient, council: Council, people: list[bytes]) -> float:
    start = process_time()
    for member in people:
        build_digest(hall.hall, "hall@example.org", member, Mailbox(council.id, "somebody@example.org", "en"))
    return process_time() - start


async def _time_first_and_next(measure: Callable[[], Awaitable[float]], repeats: int = _REPEATS) -> list[float]:
    first, *others = [await measure() for _ in range(1 + repeats)]
    return [first, min(others)]


def _time_warmup(service: CouncilService, council: Council, index: SearchIndex) -> Iterator[float]:
    """Prepare pages before the first request, as a node does after its start. Yield the CPU seconds of each step.

    index: the search index.
    """
    steps, start = chain(warm_first_page(service, council), refresh_caches(service, council, index)), process_time()
    for _ in steps:
        yield process_time() - start
        start = process_time()
    yield process_time() - start


async def _say(
    service: CouncilService,
    council: Council,
    n: int,
    kind: str,
    body: dict[str, Any],
    needs: tuple[bytes, ...],
    *texts: str | bytes,
) -> bytes:
    heads = council.draft(needs)
    assert not isinstance(heads, Refusal), heads
    contents = tuple(Content(bytes(16), text.encode() if isinstance(text, str) else text) for text in texts)
    author, now = derive_public_key(device_seed(n)), service.clock()
    draft = Draft(council.id, author, heads.depth, heads.deps, now, kind, body, contents)
    signed = draft.signed(device_seed(n))
    (outcome,) = await service.submit([signed.encode()])
    assert isinstance(outcome, Accepted), outcome
    assert signed.operation.id not in council.without_effect
    return signed.operation.id


async def _pay(submit: Callable[..., Awaitable[bytes]], devices: Mapping[bytes, bytes], people: list[int]) -> None:
    """Record that one member paid for another, and let the other one confirm it.

    submit: signs and submits an operation.
    devices: the key of a device -> its owner's membership.
    people: the numbers of the members.
    """
    payer, debtor = ((MEMBER_ACCOUNT, devices[derive_public_key(device_seed(n))]) for n in people[1:3])
    body = {
        "day": time.strftime("%Y-%m-%d"),
        "unit": "EUR",
        "lines": [list(x) for x in make_entry_lines(payer, debtor, 50)],
        "text": 0,
    }
    entry = await submit(people[1], "book.entry", body, (), "bread")
    await submit(people[2], "book.sign", {"entries": [entry]}, (entry,))


async def _time_revised(
    service: CouncilService,
    council: Council,
    people: list[int],
    time_page: Callable[[int, str], Awaitable[float]],
    submit: Callable[..., Awaitable[bytes]],
) -> dict[str, float]:
    """Return the CPU seconds for the page of the house rules, in several situations.

    The arguments are those of `_vote`.
    """
    proposal, (reader, proposer, other, *_) = find_revised_proposal(council), people
    path = f"/p/{format_operation_id(proposal.id)}"
    first, later = await _time_first_and_next(partial(time_page, reader, path))
    times = {"the first view": first, "later views": later, "the proposer's first": await time_page(proposer, path)}
    await submit(other, "comment.write", {"on": proposal.id, "text": 0}, (proposal.id,), "Who has the key?")
    times["the first after a comment"] = await time_page(reader, path)
    text = [version for version in proposal.ordered() if version.author == proposal.author][-1]
    body = {"proposal": proposal.id, "replaces": text.id, "text": 0}
    longer = f"{attachment_text(service, council, text.id, text.body.text)}\n\n41. The key hangs in the kitchen."
    await submit(proposer, "proposal.amend", body, (proposal.id, text.id), longer)
    times["the first after a new text"] = await time_page(reader, path)
    return times


async def _time_talk(
    hall: PageClient, people: list[int], submit: Callable[..., Awaitable[bytes]], part: float
) -> dict[str, Any]:
    """Write a long talk, and return its size and the CPU seconds of pages for a member to whom all of it is new.

    The photos are random bytes after a JPEG signature, since the hall does not decode them, and fit in an envelope.
    """
    (reader, *writers), messages, photos = people, round(_MESSAGES * part), 0
    last = talk = await submit(reader, "talk.open", {"title": 0}, (), "A cargo bike?")
    view = partial(_time_page, hall, reader, f"/t/{format_operation_id(talk)}")
    for n in range(messages):
        on = last if n % 4 == 3 else talk
        files = [] if n % _MESSAGES_PER_PHOTO else [b"\xff\xd8\xff\xe0" + Random(n).randbytes(_PHOTO_BYTES)]
        words, photos = f"Would offer {n} fit in the shed?", photos + len(files)
        last = await submit(writers[n % len(writers)], "comment.write", {"on": on, "text": 0}, (on,), words, *files)
    times = dict(zip(("the first view", "later views"), await _time_first_and_next(view), strict=True))
    for name, path in (("Now", ""), ("Topics", "/proposals")):
        times[f"{name}, while it is unread"] = await _time_page(hall, reader, path)
    return {"messages": messages, "photos": photos, "times": times}


async def _vote(
    service: CouncilService,
    council: Council,
    people: list[int],
    time_page: Callable[[int, str], Awaitable[float]],
    submit: Callable[..., Awaitable[bytes]],
) -> float:
    """Open a ballot and load everyone's first page. Then cast one vote, load these pages again, and return the CPU
    seconds for that.

    people: the numbers of the members.
    time_page: loads a page for one of them.
    submit: signs and submits an operation.
    """
    question = {"rule": "majority-simple/1"}
    body = {"epoch": council.head.digest, "question": question, "title": 0, "deadline": service.clock() + 3 * DAY_MS}
    ballot = await submit(people[0], "ballot.open", body, (), "Shall we?")
    for n in people:
        await time_page(n, "")
    start = process_time()
    await submit(people[1], "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,))
    for n in people:
        await time_page(n, "")
    return process_time() - start


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    return "\n".join(_lines(result["one"], result["ten"]))


def _lines(one: dict[str, Any], ten: dict[str, Any]) -> Iterator[str]:
    yield f"{'processor time, and what it is times that':44s} {'one year':>16s} {'ten years':>16s}"
    yield f"{'operations':44s} {one['operations']:16,d} {ten['operations']:16,d}"
    starts = (("a start", "start"), ("a start that finds nothing kept", "first_start"), ("rows read and hashed", "raw"))
    for name, key in starts:
        yield f"{name:44s} {one[key]:14.2f} s {ten[key]:14.2f} s {ten[key] / one[key]:6.1f}"
    yield f"{'memory for it':44s} {one['megabytes']:13.0f} MB {ten['megabytes']:13.0f} MB"
    yield f"{'the data folder':44s} {one['disk'] / 1e6:13.0f} MB {ten['disk'] / 1e6:13.0f} MB"
    for name, key in (("the first page then", "now"), ("worked out while pages are answered", "ahead")):
        one_s, ten_s = (result[key] if key == "now" else result[key][0] for result in (one, ten))
        yield f"{name:44s} {one_s:14.2f} s {ten_s:14.2f} s"
    yield f"{'the longest step of that':44s} {1000 * one['ahead'][1]:13.0f} ms {1000 * ten['ahead'][1]:13.0f} ms"
    yield f"{'the daily mail of all of them':44s} {one['mail']:14.2f} s {ten['mail']:14.2f} s"
    looked_at = f"a vote, which all {one['people']} look at"
    yield f"{looked_at:44s} {one['vote']:14.2f} s {ten['vote']:14.2f} s"
    for name, page in _PAGES.items():
        yield _format_row(f"{name}: first, next, after a payment, ms", one["pages"][page], ten["pages"][page])
    yield "house rules with 40 paragraphs, 20 versions, 50 suggestions and 200 comments:"
    for name, seconds in ten["revised"].items():
        yield f"  {name:42s} {1000 * one['revised'][name]:13.0f} ms {1000 * seconds:13.0f} ms"
    yield f"a talk with {ten['talk']['messages']:,d} messages and {ten['talk']['photos']} photos:"
    for name, seconds in ten["talk"]["times"].items():
        yield f"  {name:42s} {1000 * one['talk']['times'][name]:13.0f} ms {1000 * seconds:13.0f} ms"
    others = ten["pages"].keys() - set(ten["whole"])
    yield f"of {len(others)} pages and answers these take more than {1000 * _SLOW_SECONDS:.0f} ms, or {_SLOW_FACTOR} times what they took after one year:"
    for page in sorted(others):
        before, now = one["pages"][page][1], ten["pages"][page][1]
        if now > _SLOW_SECONDS or now > max(_SLOW_FACTOR * before, _NOISE_SECONDS):
            yield _format_row(f"  {page}", one["pages"][page], ten["pages"][page])
    yield f"asked to show everything, which {len(ten['whole'])} are, these take longest:"
    for page in sorted(ten["whole"], key=lambda page: -ten["pages"][page][1])[:_SLOWEST_SHOWN]:
        yield _format_row(f"  {page}", one["pages"][page], ten["pages"][page])


def _format_row(name: str, one: list[float], ten: list[float]) -> str:
    after_one, after_ten = (" ".join(f"{1000 * seconds:4.0f}" for seconds in times) for times in (one, ten))
    return f"{name:56s} {after_one:>16s} {after_ten:>16s} {ten[1] / one[1]:6.1f}"
