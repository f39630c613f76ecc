"""Real pages in Chromium, with their service workers, among the simulated phones of a room."""

import asyncio
import json
import time
from collections.abc import AsyncIterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, asynccontextmanager
from functools import partial
from typing import Final

from playwright.sync_api import ConsoleMessage, Page, Request, sync_playwright

from bench._sightings import SIGNS, Sightings
from tests.pages.halls import Phones, RunningHall, launch_chromium
from tests.support.councils.small_councils import Person

__all__ = ["RealPhones", "run_real_phones"]

_QUIET_SECONDS: Final = 3
_WATCH: Final = f"""{{
  const signs = Object.entries({json.dumps(SIGNS)}), shown = {{}};
  new MutationObserver(() => {{
    const html = document.body?.innerHTML ?? "";
    for (const [sign, pattern] of signs) {{
      const found = new RegExp(pattern).exec(html), number = found && Number(found[1] || 1);
      if (found && number !== shown[sign]) console.debug("sign", sign, (shown[sign] = number), Date.now());
    }}
  }}).observe(document, {{ subtree: true, childList: true, characterData: true }});
}}"""


class RealPhones:
    """Pages in one browser. Playwright runs in a thread of its own, and reports only while it is called."""

    def __init__(self, hall: RunningHall, people: Sequence[Person], thread: ThreadPoolExecutor) -> None:
        self.sightings = [Sightings() for _ in people]
        self._hall = hall
        self._people = people
        self._call = partial(asyncio.get_running_loop().run_in_executor, thread)
        self._pages: list[Page] = []
        self._latest = 0.0
        # A moved clock does not affect this one, which the browser reads.
        self._offset = time.clock_gettime(time.CLOCK_REALTIME) - time.perf_counter()

    async def open(self, url: str) -> None:
        """Go to a page, and wait until the phones have fetched their copies and their stored pages."""
        for page, sightings in zip(self._pages, self.sightings, strict=True):
            await self._call(page.goto, url)
            sightings.clear()
        while self._pages and time.perf_counter() - self._latest < _QUIET_SECONDS:
            await self.collect()

    async def leave(self) -> None:
        """Go to an empty page."""
        for page in self._pages:
            await self._call(page.goto, "about:blank")

    async def collect(self) -> None:
        """Wait a moment, in which `sightings` is brought up to date."""
        await (self._call(self._pages[0].wait_for_timeout, 200) if self._pages else asyncio.sleep(0.1))

    def _launch(self, stack: ExitStack) -> None:
        browser = launch_chromium(stack.enter_context(sync_playwright()), "--ignore-certificate-errors")
        phones = stack.enter_context(Phones(stack.enter_context(browser), self._hall.url, copies=None))
        for who, sightings in zip(self._people, self.sightings, strict=True):
            page = phones.of(who, hasty=False, service_workers="allow")
            page.add_init_script(_WATCH)
            page.on("console", partial(self._note_sign, sightings))
            page.context.on("request", partial(self._note_request, sightings))
            self._pages.append(page)

    def _note_sign(self, sightings: Sightings, message: ConsoleMessage) -> None:
        if message.text.startswith("sign "):
            _, sign, number, at = message.text.split()
            sightings.note(sign, int(number), float(at) / 1000 - self._offset)

    def _note_request(self, sightings: Sightings, request: Request) -> None:
        self._latest = time.perf_counter()
        # The service worker repeats the pages' other requests, or answers them from its storage.
        if request.service_worker or request.method != "GET" or request.resource_type == "eventsource":
            sightings.count_request(request.method, request.url.removeprefix(self._hall.url))


@asynccontextmanager
async def run_real_phones(hall: RunningHall, people: Sequence[Person]) -> AsyncIterator[RealPhones]:
    """Give each of these members a phone during the block. No browser starts if there are none."""
    with ThreadPoolExecutor(1) as thread:
        phones = RealPhones(hall, people, thread)
        stack = ExitStack()
        try:
            if people:
                await phones._call(phones._launch, stack)
            yield phones
        finally:
            await phones._call(stack.close)
