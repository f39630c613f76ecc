"""Measure the everyday pages of a commune and of its federation: as the years pass, and with 5 and 50 communes."""

import gc
from collections import deque
from collections.abc import Awaitable, Callable, Iterator, Mapping, Sequence
from functools import partial
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from time import process_time
from types import SimpleNamespace
from typing import Any, Final, cast

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Draft, Envelope
from tests.support.councils.small_councils import Person, attachment, wire
from tests.support.federations.aged_federations import AgedFederation
from tests.support.federations.delegate_federations import DELEGATE_DEVICE
from tests.support.federations.passed_histories import PassedHistory, play_passed_questions
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import run_tellers

__all__ = ["ONLY_BY_NAME", "create_logs", "measure_pages", "measure_passed", "measure_size", "run", "table"]

ONLY_BY_NAME: Final = True
"""Whether this benchmark only runs if it is named. It does, since creating ten years takes long."""

Logs = Sequence[Sequence[Envelope]]
"""The operations of a commune, its federation, and the region above that."""

Measure = Callable[[Callable[[], Awaitable[str]]], Awaitable[float]]
"""A function that views a page with the function that it gets, and returns the cost."""

_SIZES: Final = (5, 50)
_OPTIONS: Final = ("A ferry", "A bridge", "A tunnel")
_PAGES: Final = {"Now": "", "Topics": "/proposals", "Decided": "/decided"}
_PASSED_PAGES: Final = {
    "Now": "",
    "the open question": "/question/{question}",
    "the federation's page": "/federation/{parent}",
    "the delegate's page": "/federation/{parent}/delegate",
    "the year's report": "/decided/report?since=2000-01-01",
}
_READER: Final = Person("Commune 0's founder")
_BATCH_SIZE: Final = 400
_VIEWS: Final = 8


def run(quick: bool) -> dict[str, Any]:
    """Return the `operations` of three tiers and the CPU seconds of their `pages`, after `one` year and after `ten`.

    `communes` has the CPU seconds of each page during two votes, by the number of communes. `passed` has the
    same for a commune of 30, after a year in which a question was passed down to it every week.

    quick: create a few weeks of a small federation, and compare two small sizes.
    """
    views = 1 if quick else _VIEWS
    sizes = (2, 3) if quick else _SIZES
    ages = zip(("one", "ten"), create_logs((2, 4) if quick else (52, 520), small=quick), strict=True)
    with TemporaryDirectory() as folder:
        result: dict[str, Any] = {
            age: {
                "operations": sum(map(len, logs)),
                "pages": trio.run(measure_pages, Path(folder, age), logs, _time_view, views),
            }
            for age, logs in ages
        }
        result["communes"] = {
            str(size): trio.run(measure_size, Path(folder, str(size)), size, _time_view, views) for size in sizes
        }
        result["passed"] = {str(size): _time_passed(Path(folder, f"passed-{size}"), size, quick) for size in sizes}
    return result


def _time_passed(folder: Path, communes: int, quick: bool) -> dict[str, float]:
    (history,) = play_passed_questions(folder, communes, [1 if quick else 52], members=1 if quick else 30)
    return trio.run(measure_passed, folder / "home", history, _PASSED_PAGES, _time_view, 1 if quick else _VIEWS)


def table(result: dict[str, Any]) -> str:
    """Format one line for each page at each age, and those that compare its costs with few and many communes."""
    lines = []
    for age in result["one"], result["ten"]:
        lines.append(f"{age['operations']:,} operations; ms after a new epoch, after a comment, and with nothing new:")
        for page, times in age["pages"].items():
            lines.append(f"  {page:28}" + "".join(f"{1000 * seconds:6.0f}" for seconds in times))
    for key, label in (("communes", "after a commune's answer"), ("passed", "after a year of passed questions")):
        (few, small), (many, large) = result[key].items()
        lines.append(f"ms {label}, with {few} and with {many} communes, and the ratio:")
        for page, seconds in small.items():
            lines.append(f"  {page:28}{1000 * seconds:6.0f}{1000 * large[page]:6.0f}{large[page] / seconds:6.1f}")
    return "\n".join(lines)


async def _time_view(view: Callable[[], Awaitable[str]]) -> float:
    gc.freeze()  # A node does so after its start, and here the logs arrive later.
    start = process_time()
    await view()
    return process_time() - start


def create_logs(weeks: Sequence[int], *, small: bool) -> Iterator[Logs]:
    """Yield the logs after each of these rising numbers of weeks.

    small: three communes and one teller, instead of five and four.
    """
    federation = AgedFederation(3, 1) if small else AgedFederation(5, 4)
    for age in weeks:
        while federation.weeks < age:
            federation.pass_week()
        yield [list(world.said) for world in federation.worlds]


async def measure_pages(home: Path, logs: Logs, measure: Measure, repeats: int) -> dict[str, list[float]]:
    """Return each page's median costs: after a new epoch of the federation, after a comment, and when nothing is new.

    The reader is the commune's delegate, who has marked no news as read. Nothing is prepared in the background.
    """
    readers = {"commune": (logs[0][0].operation.id, 0), "federation": (logs[1][0].operation.id, DELEGATE_DEVICE)}
    epochs = [one.operation.time for one in logs[1] if one.operation.kind == "council.epoch"]
    times, unsent = iter(epochs[-1 - repeats * len(readers) * len(_PAGES) :]), [deque(log) for log in logs]
    world = SimpleNamespace(clock=next(times))
    async with open_pages(home, cast(Any, world), is_empty=True) as pages:
        service = pages.node.service
        await _submit_due(service, unsent)
        views = {
            f"{page} of the {name}": partial(pages.page, _READER, f"//c/{format_operation_id(id)}{path}", device=device)
            for name, (id, device) in readers.items()
            for page, path in _PAGES.items()
        }
        for view in views.values():
            await view()
        costs = {name: list[tuple[float, ...]]() for name in views}
        for name, view in [*views.items()] * repeats:
            world.clock = next(times)
            await _submit_due(service, unsent)
            after_epoch = await measure(view)
            await _submit(service, [_write_comment(service, *reader) for reader in readers.values()])
            costs[name].append((after_epoch, await measure(view), await measure(view)))
    return {name: [median(column) for column in zip(*rows, strict=True)] for name, rows in costs.items()}


async def measure_size(home: Path, communes: int, measure: Measure, repeats: int) -> dict[str, float]:
    """Return each page's median cost in a federation of this size, directly after a commune has changed its answer.

    Two votes are running. All communes have instructed their delegates in one, and all delegates have voted
    in the other.
    """
    federation = AgedFederation(communes, 1)
    world, worlds = federation.world, federation.worlds[:2]
    instructed = federation.open_vote({"rule": "majority-simple/1"})
    free = federation.open_vote({"rule": "approval/1", "options": list(_OPTIONS)})
    run_tellers(world, federation.tellers, 20)
    for place, delegate in enumerate(federation.people):
        federation.answer(place, instructed, "yes")
        vote = {"ballot": free, "revision": 0, "choice": [place % len(_OPTIONS)]}
        world.say(delegate, "ballot.cast", vote, (free,), device=DELEGATE_DEVICE)
    commune, parent = (format_operation_id(one.council.id) for one in worlds)
    addresses = {
        "Now of the commune": (f"{commune}", 0),
        "the commune's question": (f"{commune}/question/{format_operation_id(instructed)}", 0),
        "the federation's page": (f"{commune}/federation/{parent}", 0),
        "the delegate's record": (f"{commune}/federation/{parent}/delegate", 0),
        "Now of the federation": (f"{parent}", DELEGATE_DEVICE),
        "the delegates' vote": (f"{parent}/b/{format_operation_id(free)}", DELEGATE_DEVICE),
    }
    async with open_pages(home, world, is_empty=True) as pages:
        await _submit(pages.node.service, [one for log in worlds for one in log.said])
        views = {
            name: partial(pages.page, _READER, f"//c/{path}", device=device)
            for name, (path, device) in addresses.items()
        }
        for view in views.values():
            await view()
        costs = {name: list[float]() for name in views}
        for turn, (name, view) in enumerate([*views.items()] * repeats):
            known, (lap, other) = len(world.said), divmod(turn, communes - 1)
            federation.answer(1 + other, instructed, "yes" if lap % 2 else "no")
            await _submit(pages.node.service, world.said[known:])
            costs[name].append(await measure(view))
    return {name: median(values) for name, values in costs.items()}


async def measure_passed(
    home: Path, history: PassedHistory, paths: Mapping[str, str], measure: Measure, repeats: int
) -> dict[str, float]:
    """Return the median cost of the commune's pages at these `paths`, directly after a comment there."""
    commune, parent, _ = (format_operation_id(log[0].operation.id) for log in history.logs)
    question = format_operation_id(history.question)
    costs = {}
    async with open_pages(home, cast(Any, history), is_empty=True) as pages:
        service = pages.node.service
        await _submit(service, [one for log in history.logs for one in log])
        for name, path in paths.items():
            view = partial(pages.page, history.reader, f"//c/{commune}{path.format(parent=parent, question=question)}")
            await view()
            values = []
            for _ in range(repeats):
                await _submit(service, [_write_comment(service, history.logs[0][0].operation.id, 0, history.reader)])
                values.append(await measure(view))
            costs[name] = median(values)
    return costs


async def _submit_due(service: CouncilService, unsent: Sequence[deque[Envelope]]) -> None:
    """Move the operations that were signed by the node's present time from these logs to the node."""
    for log in unsent:
        due = []
        while log and log[0].operation.time <= service.clock():
            due.append(log.popleft())
        await _submit(service, due)


async def _submit(service: CouncilService, envelopes: Sequence[Envelope]) -> None:
    for start in range(0, len(envelopes), _BATCH_SIZE):
        outcomes = await service.submit([wire(one) for one in envelopes[start : start + _BATCH_SIZE]])
        assert all(isinstance(one, Accepted) for one in outcomes), outcomes


def _write_comment(service: CouncilService, council: bytes, device: int, who: Person = _READER) -> Envelope:
    heads = service.get_heads(council, (council,))
    author = who.device(device)
    text = attachment("A cargo bike?")
    body = {"on": council, "text": 0}
    draft = Draft(council, author, heads.depth, heads.deps, service.clock(), "comment.write", body, (text,))
    return draft.signed(who.device_seed(device))
