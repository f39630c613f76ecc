"""Measure a council whose members keep its pages open: while nothing happens, and while they vote in one room.

A real node runs on loopback, and is the council's teller. The phones are simulated. The references, in the same run,
are the node without open pages, and votes while only the voter's page is open. CPU is the time that the kernel counted
for the node, as a share of one core.
"""

import os
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import Any, Final, NamedTuple

from bench._followers import Follower, follow
from protocol.ids import parse_operation_id
from protocol.log.operation import Draft
from tests.pages.halls import ADA, BEN, CLEO, RunningHall, admit_member, run_hall
from tests.pages.raw_requests import post_json, send_request, sign_in_headers
from tests.support.councils.small_councils import Person, World

__all__ = ["run", "table"]

_PHONES: Final = 45
_SECONDS_BETWEEN_VOTES: Final = 0.5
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
    of each of these measurements; and `lone` and `room`: a ballot's only vote, and two votes a
    second while all pages are open.

    The last two have the median seconds from a press until the vote is `accepted`, until the voter's page has `shown`
    it, and until that page says that it is `confirmed`. `views` and `most_views` are the median and the largest number
    of pages that were served before it was accepted.

    quick: use fewer phones, and measure for a shorter time.
    """
    phones, seconds, votes = (6, 1, 1) if quick else (_PHONES, 60, 20)
    people = [ADA, BEN, CLEO, *(Person(f"Member {number}") for number in range(4, phones + 1))]

    def admit_everyone(world: World) -> None:
        for place in range(3, phones):
            admit_member(world, people[place], people[: place // 2 + 1])

    with (
        TemporaryDirectory() as folder,
        run_hall(Path(folder) / "home", past=admit_everyone, max_members=phones) as hall,
    ):
        members = [_Member(who, sign_in_headers(hall, who)) for who in people]
        time.sleep(1 if quick else 5)  # Let the node finish its startup work.
        alone = _measure_cpu_share(hall, seconds)
        with _open_pages(hall, members, hall.path):
            time.sleep(0 if quick else 2)
            cpu = _measure_cpu_share(hall, seconds)
        idle = {"phones": phones, "seconds": seconds, "alone": alone, "cpu": cpu}
        return {
            **idle,
            "lone": _vote_alone(hall, members[: min(votes, 3)]),
            "room": _vote_in_a_room(hall, members, votes),
        }


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    lines = [
        f"{result['phones']} idle phones, {result['seconds']} s: {result['cpu']:.2%} of one core, "
        f"and {result['alone']:.2%} without them",
        f"{'open pages':>10} {'accepted':>9} {'shown':>9} {'confirmed':>10}  behind views",
    ]
    for pages, row in (1, result["lone"]), (result["phones"], result["room"]):
        times = f"{row['accepted']:>7.2f} s {row['shown']:>7.2f} s {row['confirmed']:>8.2f} s"
        lines.append(f"{pages:>10} {times}  {row['views']:.0f}, at most {row['most_views']}")
    return "\n".join(lines)


def _open_pages(hall: RunningHall, members: Sequence[_Member], url: str) -> AbstractContextManager[list[Follower]]:
    cookies = [member.headers["cookie"] for member in members]
    return follow(hall, cookies, url.removeprefix(hall.url), f"{hall.path.removeprefix(hall.url)}/events")


def _vote_alone(hall: RunningHall, voters: Sequence[_Member]) -> dict[str, float]:
    presses = []
    for voter in voters:
        url = hall.asks(f"A bench for {voter.who.name}?")  # A teller confirms only a ballot's first vote at once.
        with _open_pages(hall, [voter], url) as (phone,):
            presses.append(_vote(hall, url, voter, phone))
    return _summarize(presses, [])


def _vote_in_a_room(hall: RunningHall, members: Sequence[_Member], votes: int) -> dict[str, float]:
    url, presses = hall.asks("A stove?"), []
    with _open_pages(hall, members, url) as phones, ThreadPoolExecutor(votes) as voters:
        for place in range(0, 2 * votes, 2):
            presses.append(voters.submit(_vote, hall, url, members[place], phones[place]))
            time.sleep(_SECONDS_BETWEEN_VOTES)
        return _summarize([press.result() for press in presses], phones)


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
    return _Press(pressed, accepted, shown, phone.wait_for(_CONFIRMED).ended)


def _summarize(presses: Sequence[_Press], phones: Sequence[Follower]) -> dict[str, float]:
    served = [view.ended for phone in phones for view in phone.views]
    views = [sum(press.pressed < at < press.accepted for at in served) for press in presses]
    return {
        "accepted": median(press.accepted - press.pressed for press in presses),
        "shown": median(press.shown - press.pressed for press in presses),
        "confirmed": median(press.confirmed - press.pressed for press in presses),
        "views": median(views),
        "most_views": max(views),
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
