"""A council of three who talk and change texts, and their phones, for tests of pages without a browser."""

import re
from html import unescape
from typing import Any

from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import PageClient

ADA, BEN, CLEO = Person("Ada"), Person("Ben"), Person("Cleo")
DAY = 86_400_000
RULES = "Dogs stay outside.\n\nThe fee is 30 euros."


class Street(World):
    """A council of Ada, Ben and Cleo, who joined more than a week ago."""

    def __post_init__(self) -> None:
        self.named = True
        super().__post_init__()
        admit_member(self, BEN, [ADA])
        admit_member(self, CLEO, [ADA, BEN])
        self.clock += 8 * DAY

    def comment(self, who: Person, on: bytes, text: str, **more: Any) -> bytes:
        return self.say(who, "comment.write", {"on": on, "text": 0}, (on,), texts=(text,), **more)

    def suggest(self, who: Person, on: bytes, text: str, note: str = "Why not?") -> bytes:
        return self.say(who, "proposal.suggest", {"on": on, "text": 0, "note": 1}, (on,), texts=(text, note))

    def amend(self, proposal: bytes, replaces: bytes, text: str) -> bytes:
        body = {"proposal": proposal, "replaces": replaces, "text": 0}
        return self.say(ADA, "proposal.amend", body, (proposal, replaces), texts=(text,))

    def propose_change(self, who: Person, proposal: bytes, text: str) -> bytes:
        """Amend the text in force, and agree to that."""
        replaces = self.council.head.adopted[proposal].version
        body = {"proposal": proposal, "replaces": replaces}
        version = self.say(who, "proposal.amend", {**body, "text": 0}, (proposal, replaces), texts=(text,))
        self.move(who, {"kind": "adopt", "version": version, **body}, (version,))
        return version

    def adopt(self, version: bytes) -> None:
        """Let Ada and Ben decide a version."""
        proposal = self.council.discussion.proposal_of[version]
        old = self.council.head.adopted.get(proposal)
        effect = {"kind": "adopt", "proposal": proposal, "version": version, "replaces": old and old.version}
        self.assent(BEN, self.move(ADA, effect, (version,)))
        self.clock += 1000
        assert self.epoch(self.clock) is not None
        self.clock += 1000

    def talk(self, who: Person, title: str) -> bytes:
        return self.say(who, "talk.open", {"title": 0}, texts=(title,))

    def vote(self, **fields: Any) -> bytes:
        question = {"rule": "majority-simple/1"}
        body = {"epoch": self.council.head.digest, "question": question, "title": 0, "deadline": self.clock + 5 * DAY}
        needs = (fields["effect"]["version"],) if "effect" in fields else ()
        return self.say(ADA, "ballot.open", {**body, **fields}, needs, texts=("A pond?",))

    def hide(self, who: Person, on: bytes) -> None:
        self.say(who, "talk.hide", {"on": on, "hidden": True, "reason": 0}, (on,), texts=("Rude.",))

    def erase(self, who: Person, operation: bytes, index: int = 0) -> None:
        self.say(who, "talk.erase", {"operation": operation, "attachments": [index]}, (operation,))

    def member(self, who: Person) -> bytes:
        return next(id for id, member in self.council.head.members.items() if member.person == who.key)


class Phone:
    """A member's browser, which keeps its cookies."""

    def __init__(self, house: PageClient, who: Person) -> None:
        self.house, self.who, self.cookies = house, who, dict[str, str]()

    async def open(self, path: str = "", **headers: str) -> str:
        await self.house.hears()
        self.house.adds = headers
        page = await self.house.page(self.who, path, **self.cookies)
        self.cookies |= self.house.given
        return page

    async def update(self, path: str, page: str, suffix: str = "") -> str:
        """Fetch a page again, as the script of the open `page` does."""
        (reading,) = re.findall(r'data-reading="([^"]+)"', page)
        return await self.open(path, reading=reading + suffix, **{"sec-fetch-mode": "cors"})

    async def news(self, query: str = "") -> list[str]:
        return list_lines((await self.open(query)).partition('id="news"')[2].partition("</section>")[0])

    async def topics(self) -> list[str]:
        return list_lines((await self.open("/proposals")).partition('id="rows"')[2].partition("</main>")[0])


def list_lines(html: str) -> list[str]:
    """Return the words that are read out for each list item, including those of a change in it."""
    html = re.sub(r'<ul class="diff".*?</ul>', lambda diff: re.sub("</?li[^>]*>", "", diff[0]), html, flags=re.DOTALL)
    items = re.findall(r"<li\b[^>]*>(.*?)</li>", html, re.DOTALL)
    tags = r'<h2.*?</h2>|<span [^>]*aria-hidden="true">[^<]*|<[^>]+>'
    return [unescape(" ".join(re.sub(tags, " ", item).split())) for item in items]
