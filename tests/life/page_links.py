"""Request every page that a member of a simulated commune can reach, link by link, as a browser does."""

import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from html import unescape
from pathlib import Path

from folkmoot_protocol.ids import format_operation_id
from tests.life.commune import Commune
from tests.support.councils.small_councils import wire
from tests.support.pages.page_client import PageClient, open_pages

__all__ = ["find_broken_pages", "serve_pages"]

_LINK = re.compile(r'href="(/c/[^"#]+)')
_UNFILLED = re.compile(r"%\(\w+\)|>\s*None\s*<|\bNone,|<Undefined")
"""Matches the traces that a text with missing values leaves on a page."""


@asynccontextmanager
async def serve_pages(home: Path, c: Commune) -> AsyncIterator[PageClient]:
    """Serve the pages of a simulated commune, and of the federation that it has joined, until the block ends."""
    async with open_pages(home, c.world) as hall:
        if c.valley is not None:
            await hall.node.service.submit([wire(one) for one in c.valley.world.said])
        yield hall


async def find_broken_pages(
    hall: PageClient, c: Commune, name: str, language: str, limit: int, pages: list[str] | None = None
) -> list[str]:
    """Follow links from the home page of the member `name`; return a message for each missing or incomplete page.

    hall: the server of the pages.
    limit: the largest number of pages to request.
    pages: a list to which the pages are appended.
    """
    who, device = c.people[name]
    first = f"/c/{format_operation_id(c.council.id)}"
    referrers, todo, problems = {first: "the address"}, [first], list[str]()
    for _ in range(limit):
        if not todo:
            break
        path = todo.pop(0)
        status, page = await hall.asks(who, f"/{path}", language, device)
        if pages is not None:
            pages.append(page)
        if status >= 400 or _UNFILLED.search(page):
            problems.append(f"{name} ({language}) finds {status} at {path}, to which {referrers[path]} leads")
        for link in map(unescape, _LINK.findall(page)):
            if link not in referrers:
                referrers[link] = path
                todo.append(link)
    return problems
