"""Three tiers under `folkmoot/10`, and the pages on which their members answer with lists."""

from contextlib import asynccontextmanager

from folkmoot_protocol.ids import format_operation_id
from tests.support.federations.tallies import Tree, found_commune, found_federation
from tests.support.pages.page_client import plain_page_text
from tests.support.pages.tier_pages import deliver, get_path, open_hall

ROOFERS = {"rule": "approval/1", "options": ["Adler", "Birk", "Cato", "Dorn"]}


class Region:
    """Mill and Dock in District, which sits in Region beside Barn. Each commune has seven members, and needs three."""

    def __init__(self, *, region=None, **mill):
        self.top = found_federation("Region", **(region or {}))
        self.district = found_federation("District", self.top)
        self.mill = found_commune("Mill", self.district, 7, **mill)
        self.dock = found_commune("Dock", self.district, 1)
        self.barn = found_commune("Barn", self.top, 7)
        self.tree = Tree(self.top)
        self.hall = None

    async def fetch(self, who, tier, path):
        """Give the node all that was said, and return the main part of one of a council's pages."""
        await deliver(self.hall, self.tree.tiers)
        page = await self.hall.page(who, f"{get_path(tier)}{path}")
        return page[page.index("<main") : page.index("</main>")]

    async def read(self, tier, place, path=None):
        """Return the text of a commune's page for one of its members; by default, that of the latest question."""
        return plain_page_text(await self.fetch(tier.people[place], tier, self.question if path is None else path))

    @property
    def question(self):
        return f"/question/{format_operation_id(self.tree.ballot.id)}"


@asynccontextmanager
async def open_region_pages(folder, region):
    """Serve the pages on a node that has all the logs, and counts for no council."""
    async with open_hall(folder, [region.mill, *region.tree.tiers]) as region.hall:
        yield region
