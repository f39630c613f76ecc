"""The pages of a commune under `folkmoot/9`, on a node that also has its federation's log."""

from contextlib import asynccontextmanager

from folkmoot.views.queries.federation.leads import build_answer_standing
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import wire
from tests.support.pages.page_client import open_pages, plain_page_text


class CedarPages:
    """Reads a `Cedar` as its members do. Each call first gives the node all that was said since."""

    def __init__(self, cedar, hall):
        self.cedar = cedar
        self.hall = hall
        self.service = hall.node.service
        self.question = f"/question/{format_operation_id(cedar.question)}"
        self.valley = format_operation_id(cedar.valley.id)

    async def sync(self):
        """Submit both logs, and return the node's copies of the commune and of the ballot."""
        cedar = self.cedar
        cedar.world.clock = cedar.top.clock = max(cedar.world.clock, cedar.top.clock)
        await self.hall.hears()
        await self.service.submit([wire(envelope) for envelope in cedar.top.said])
        councils = self.service.councils
        return councils[cedar.council.id], councils[cedar.valley.id].ballot_box.ballots[cedar.question]

    async def build_standing(self):
        return build_answer_standing(self.service, *await self.sync())

    async def read(self, place, path=None, device=0):
        """Return the text of the question's page, or of another one, for the member at this place."""
        await self.sync()
        return plain_page_text(
            await self.hall.page(self.cedar.people[place], self.question if path is None else path, device=device)
        )


@asynccontextmanager
async def open_cedar(folder, cedar):
    async with open_pages(folder, cedar.world) as hall:
        yield CedarPages(cedar, hall)
