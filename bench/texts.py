"""Measure what the costliest known texts of the permitted length take to show, in processor time.

The reference is prose of the same length. A quarter of each text shows whether the cost grows in proportion.
"""

import time
from collections.abc import Callable
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Final

import trio

from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH
from folkmoot.web.formatted_text import render_member_text
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, World, attachment, small_charter
from tests.support.pages.page_client import open_pages

__all__ = ["run", "table"]


def _repeat(unit: str, start: str = "") -> Callable[[int], str]:
    return lambda length: (start + unit * (length // len(unit)))[:length]


def _write_chinese_hosts(length: int) -> str:
    labels = ("".join(chr(0x4E00 + first + step) for step in range(62)) for first in range(length // 260))
    return " ".join("https://" + ".".join([label] * 4) for label in labels)


_TEXTS: Final[dict[str, Callable[[int], str]]] = {
    "prose": _repeat("We meet at the mill, and bake bread for the street. " * 8 + "\n\n"),
    "full stops after a link": _repeat(".", "https://a.test/x"),
    "brackets after a link": _repeat(")", "https://a.test/x"),
    "long Chinese hosts": _write_chinese_hosts,
    "accents in a host": _repeat("\u0301\u0316", "https://a"),
    "a link in each line": _repeat("a@b.c.\n"),
    "emphasis": _repeat("*a* "),
    "shortest paragraphs": _repeat(".\n"),
    "list items": _repeat("•a\n"),
    "headings": _repeat("# A\n"),
    "Hebrew paragraphs": _repeat("•א\n"),
    "direction marks": _repeat("א\u200f.\n"),
    "long introductions": _repeat("      •a\n", "".join(f"{' ' * depth}•{'&' * 118}\n" for depth in range(6))),
    "control characters": _repeat("\u202e"),
}


def run(quick: bool) -> dict[str, Any]:
    """Return the `length` in characters, and for each of the `texts` the seconds to render a `quarter` of it, the
    `whole`, and the first view of a proposal's `page` with it.

    quick: use short texts.
    """
    length = 1_000 if quick else MAX_TEXT_LENGTH
    with TemporaryDirectory() as folder:
        return {"length": length, "texts": trio.run(_measure, Path(folder) / "home", length)}


async def _measure(home: Path, length: int) -> dict[str, dict[str, float]]:
    ada = Person("Ada")
    world = World(ada, small_charter())
    first = world.proposal(ada, "Load the templates", "https://mühle.test")
    rows = {}
    async with open_pages(home, world) as pages:
        await pages.page(ada, f"/p/{format_operation_id(first)}")
        for name, write in _TEXTS.items():
            text = write(length)
            proposal = world.proposal(ada, name, text)
            await pages.hears()
            await pages.node.service.add_attachment(world.council.id, proposal, 1, attachment(text))
            began = time.process_time()
            html = await pages.page(ada, f"/p/{format_operation_id(proposal)}")
            page = time.process_time() - began
            assert len(html) > len(text), name
            rows[name] = {"quarter": _time_rendering(write(length // 4)), "whole": _time_rendering(text), "page": page}
    return rows


def _time_rendering(text: str) -> float:
    began = time.process_time()
    render_member_text(text, "https://hall.test")
    return time.process_time() - began


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    prose = result["texts"]["prose"]["page"]
    lines = [f"{result['length']:>7} characters{'a quarter':>17}{'whole':>9}{'page':>9}  page / prose"]
    for name, row in result["texts"].items():
        times = "".join(f"{row[key]:>7.2f} s" for key in ("quarter", "whole", "page"))
        lines.append(f"{name:26}{times}{row['page'] / prose:>14.1f}")
    return "\n".join(lines)
