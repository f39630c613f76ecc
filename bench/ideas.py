"""Measure the page of a question to which 50 people have added 30 ideas, with reasons against them.

Times are CPU seconds of this process, whose node serves the pages without a network: the first view after someone has
answered, and the fastest of the later ones. The raw reference is the page "Us" of the same council.
"""

from pathlib import Path
from tempfile import TemporaryDirectory
from time import process_time
from typing import Any, Final

import trio

from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.idea_villages import found_village, hold_discussion, mark_ideas
from tests.support.councils.small_councils import Person
from tests.support.pages.page_client import PageClient, open_pages

__all__ = ["run", "table"]

_PEOPLE: Final = 50
_IDEAS: Final = 30
_CHANGES: Final = 5
"""How often a member answers the question, after which everyone's page has to be computed again."""
_VIEWS: Final = 3


def run(quick: bool) -> dict[str, Any]:
    """Return the results of `_measure`.

    quick: with 8 people and 9 ideas.
    """
    with TemporaryDirectory() as folder:
        return trio.run(_measure, Path(folder), *((8, 9) if quick else (_PEOPLE, _IDEAS)))


async def _measure(home: Path, size: int, ideas: int) -> dict[str, Any]:
    """Return the CPU seconds of each page as `[first, next]`: after a change, the median, and after that,
    the fastest.
    """
    world, people = found_village(size)
    question = hold_discussion(world, people, [f"Idea {index} against the noise in our lane" for index in range(ideas)])
    page, (_, member, *_, newcomer) = f"/ideas/{format_operation_id(question)}", people
    views = {
        "the question, with everyone's answers": (member, page),
        "the question, before an own answer": (newcomer, page),
        "Now, where it waits": (newcomer, ""),
        "Us": (member, "/us"),
    }
    timings = dict[str, list[list[float]]]()
    async with open_pages(home, world) as hall:
        for _ in range(_CHANGES + 1):
            mark_ideas(world, member, question, {question: "no"})
            await hall.hears()
            for name, (who, path) in views.items():
                timings.setdefault(name, []).append([await _time_page(hall, who, path) for _ in range(1 + _VIEWS)])
    pages = {}
    for name, (_, *changes) in timings.items():  # The first round is skipped, since it loads code.
        firsts = sorted(first for first, *_ in changes)
        pages[name] = [firsts[len(firsts) // 2], min(min(later) for _, *later in changes)]
    return {"people": size, "ideas": ideas, "pages": pages}


async def _time_page(hall: PageClient, who: Person, path: str) -> float:
    start = process_time()
    await hall.page(who, path)
    return process_time() - start


def table(result: dict[str, Any]) -> str:
    """Format the result, with one line for each page."""
    lines = [f"{result['people']} people, {result['ideas']} ideas; CPU ms after a change, and then"]
    lines += [
        f"{name:40} {first * 1000:>6.1f} {later * 1000:>6.1f}" for name, (first, later) in result["pages"].items()
    ]
    return "\n".join(lines)
