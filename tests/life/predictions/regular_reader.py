"""A member who looks in after every step, and to whom only the latest events are news."""

from dataclasses import dataclass, field

from tests.life.busy.phones import list_forms
from tests.life.predictions.claims import Claim
from tests.life.predictions.pages import build_claims, fetch_page, find_parts
from tests.life.tiers.councils import Tier
from tests.support.councils.small_councils import Person
from tests.support.pages.page_client import PageClient


@dataclass
class RegularReader:
    """A member of `home` with her browser. last_look: when she last opened "Now", ms."""

    node: PageClient
    home: Tier
    who: Person
    last_look: int = 1
    cookies: dict[str, str] = field(default_factory=dict)

    async def look_in(self, title: str) -> list[Claim]:
        """Return what "Now" says about the question with this title, and press "Mark all as read"."""
        address = f"/c/{self.home.id}"
        page = await fetch_page(self.node, self.who, address, **self.cookies)
        self.cookies |= self.node.given
        self.last_look = self.node.hall.local.clock()
        for form in list_forms(page, "markRead"):
            position = {key: int(form.attributes[f"data-{key}"]) for key in ("row", "time")}
            status, _ = await self.node.press(self.who, f"/{address}/news/read", position)
            assert status == 200
            self.cookies |= self.node.given
        return build_claims(find_parts(page, address, title), address)
