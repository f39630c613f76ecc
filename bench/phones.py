"""Measure a council whose members keep its pages open: while nothing happens, and while they vote in one room.

A real node runs on loopback, and is the council's teller. The phones are simulated. The references, in the same run,
are the node without open pages, and votes while only the voter's page is open. CPU is the time that the kernel counted
for the node, as a share of one core.
"""

import os
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager
from functools import partial
from pathlib import Path
from random import Random
from statistics import median
from tempfile import TemporaryDirectory
from typing import Any, Final, NamedTuple

from bench._followers import Follower, follow
from protocol.ids import parse_operation_id
from protocol.log.operation import Draft
from tests.pages.halls import ADA, BEN, CLEO, RunningHall, request_to_join, run_hall
from tests.pages.raw_requests import post_json, send_request, sign_in_headers
from tests.support.councils.small_councils import Person, World

__all__ = ["measure_room", "run", "table"]

_PHONES: Final = 45
_CROWD_MEMBERS: Final = 500
_CROWD_PAGES: Final = 150
_VOTES: Final = 20
_VOTES_PER_SECOND: Final = 2
_RECEIPT_PAUSES: Final = (0.25, 0.5, 1.5)  # As in live_update.js.
_CONFIRMED: Final = b'data-fate="confirmed"'


class _Member(NamedTuple):
    who: Person
    headers: dict[str, str]


class _Press(NamedTuple):
    """The course of one vote. The times are those of `time.perf_counter`."""

    pressed: float
    accepted: float
    shown: float
    confirmed: float


def run(quick: bool) -> dict[str, Any]:
    """Return `alone` and `cpu`: the node's shares of one core without and with idle `phones`; `seconds`: the duration
    of each of these measurements; `lone`: a ballot's only vote; `room`: votes while all pages are open; and `crowd`:
    the same in a council of 500. The last three are as in the function for one room, below.

    quick: use fewer phones, measure for a shorter time, and leave out the crowd.
    """
    phones = 6 if quick else _PHONES
    seconds = 1 if quick else 60
    votes = 1 if quick else _VOTES
    with _run_council(phones, phones) as (hall, members):
        time.sleep(1 if quick else 5)  # Let the node finish its startup work.
        alone = _measure_cpu_share(hall, seconds)
        with _open_pages(hall, members, hall.path):
            time.sleep(0 if quick else 2)
            cpu = _measure_cpu_share(hall, seconds)
        lone = _vote_alone(hall, members[: min(votes, 3)])
        room = _vote_in_a_room(hall, members, votes)
    idle = {"phones": phones, "seconds": seconds, "alone": alone, "cpu": cpu}
    return {**idle, "lone": lone, "room": room, "crowd": None if quick else measure_room(_CROWD_MEMBERS, _CROWD_PAGES)}


def measure_room(size: int, pages: int, votes: int = _VOTES) -> dict[str, float]:
    """Let members of a council of `size` vote at random times, two a second on average, while `pages` are open.

    Return the median seconds from a press until the vote is `accepted`, until the voter's page has `shown` it, and
    until that page says that it is `confirmed`. `views` and `most_views` are the median and the largest number of pages
    that were served before it was accepted. `stale` and `most_stale` are the median and the longest time from then
    until an open page shows it.
    """
    with _run_council(size, pages) as (hall, members):
        return _vote_in_a_room(hall, members, votes)


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    lines = [
        f"{result['phones']} idle phones, {result['seconds']} s: {result['cpu']:.2%} of one core, "
        f"and {result['alone']:.2%} without them",
        f"{'open pages':>10} {'accepted':>9} {'shown':>9} {'confirmed':>10}  behind views    on other pages",
    ]
    for pages, row in (1, result["lone"]), (result["phones"], result["room"]), (_CROWD_PAGES, result["crowd"]):
        if row is None:
            continue
        times = f"{row['accepted']:>7.2f} s {row['shown']:>7.2f} s {row['confirmed']:>8.2f} s"
        views = f"{row['views']:.0f}, at most {row['most_views']}"
        lines.append(f"{pages:>10} {times}  {views:<15} {row['stale']:.1f} s, at most {row['most_stale']:.1f} s")
    return "\n".join(lines)


@contextmanager
def _run_council(size: int, phones: int) -> Iterator[tuple[RunningHall, list[_Member]]]:
    """Run the node of a council of `size`. Yield it, and as many signed-in members as there are `phones`."""
    newcomers = [Person(f"Member {number}") for number in range(4, size + 1)]
    people = [ADA, BEN, CLEO, *newcomers]
    with (
        TemporaryDirectory() as folder,
        run_hall(Path(folder) / "home", past=partial(_admit_all, newcomers), max_members=size) as hall,
    ):
        yield hall, [_Member(who, sign_in_headers(hall, who)) for who in people[:phones]]


def _admit_all(newcomers: Sequence[Person], world: World) -> None:
    """Let the founder admit everyone alone. By majority, 500 members would take 60,000 assents."""
    charter = world.council.charter.data()
    charter["thresholds"] = {**charter["thresholds"], "admission": ["at_least", 1, _CROWD_MEMBERS]}
    motion = world.move(ADA, {"kind": "charter", "charter": charter, "replaces": world.council.charter.digest()})
    for who in BEN, CLEO:
        world.assent(who, motion)
    world.epoch()
    for who in newcomers:
        request = request_to_join(world, who)
        world.move(ADA, {"kind": "admit", "request": request}, (request,))
    while world.epoch():
        pass
    assert len(world.council.head.members) == 3 + len(newcomers)


def _open_pages(hall: RunningHall, members: Sequence[_Member], url: str) -> AbstractContextManager[list[Follower]]:
    cookies = [member.headers["cookie"] for member in members]
    return follow(hall, cookies, url.removeprefix(hall.url), f"{hall.path.removeprefix(hall.url)}/events")


def _vote_alone(hall: RunningHall, voters: Sequence[_Member]) -> dict[str, float]:
    presses = []
    for voter in voters:
        url = hall.asks(f"A bench for {voter.who.name}?")
        with _open_pages(hall, [voter], url) as (phone,):
            presses.append(_vote(hall, url, voter, phone))
    return _summarize(presses, [])


def _vote_in_a_room(hall: RunningHall, members: Sequence[_Member], votes: int) -> dict[str, float]:
    url = hall.asks("A stove?")
    rng = Random("pauses")  # Even pauses could fall in step with the teller's receipts.
    running = []
    with _open_pages(hall, members, url) as phones, ThreadPoolExecutor(votes) as voters:
        for place in rng.sample(range(len(members)), votes):
            running.append(voters.submit(_vote, hall, url, members[place], phones[place]))
            time.sleep(rng.expovariate(_VOTES_PER_SECOND))
        presses = [press.result() for press in running]
        hall.proposes(ADA, "A kettle", "For the stove.")  # After this, every page loads at least once more.
        return _summarize(presses, phones)


def _vote(hall: RunningHall, url: str, voter: _Member, phone: Follower) -> _Press:
    """Vote yes through the routes of the vote's page, and wait until that page says that it is confirmed."""
    pressed = time.perf_counter()
    needs = post_json(hall, f"{url.removeprefix(hall.url)}/draft", {"choice": "yes"}, **voter.headers).json["needs"]
    draft = post_json(hall, f"{hall.path.removeprefix(hall.url)}/draft", {"needs": needs}, **voter.headers).json
    deps = tuple(sorted(map(parse_operation_id, draft["deps"])))
    body = {"ballot": parse_operation_id(url.rpartition("/")[2]), "revision": 0, "choice": "yes"}
    cast = Draft(hall.world.council.id, voter.who.device(), draft["depth"], deps, draft["now"], "ballot.cast", body, ())
    envelope = cast.signed(voter.who.device_seed()).encode()
    outcome = send_request(hall, "POST", "/operations", envelope, **voter.headers, content_type="application/cbor").json
    assert outcome["state"] == "accepted", outcome
    accepted = time.perf_counter()
    shown = phone.fetch_page().ended
    for pause in _RECEIPT_PAUSES:
        if _CONFIRMED in phone.views[-1].html:
            break
        time.sleep(pause)
        if _CONFIRMED not in phone.views[-1].html:
            phone.fetch_page()
    return _Press(pressed, accepted, shown, phone.wait_for(_CONFIRMED).ended)


def _summarize(presses: Sequence[_Press], phones: Sequence[Follower]) -> dict[str, float]:
    stale = [phone.wait_until_after(press.accepted).ended - press.accepted for press in presses for phone in phones]
    served = [view.ended for phone in phones for view in phone.views]
    views = [sum(press.pressed < at < press.accepted for at in served) for press in presses]
    return {
        "accepted": median(press.accepted - press.pressed for press in presses),
        "shown": median(press.shown - press.pressed for press in presses),
        "confirmed": median(press.confirmed - press.pressed for press in presses),
        "views": median(views),
        "most_views": max(views),
        "stale": median(stale or [0.0]),
        "most_stale": max(stale, default=0.0),
    }


def _measure_cpu_share(hall: RunningHall, seconds: int) -> float:
    """Return the share of one core that the node uses in the next seconds.

    hall: the node and its pages.
    """
    before, start = _read_cpu_seconds(hall.node.pid), time.monotonic()
    time.sleep(seconds)
    return round((_read_cpu_seconds(hall.node.pid) - before) / (time.monotonic() - start), 5)


def _read_cpu_seconds(process: int) -> float:
    fields = Path(f"/proc/{process}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
