"""The pages of a node that holds several tiers of a federation."""

import re
from contextlib import asynccontextmanager
from html import unescape

from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import wire
from tests.support.federations.towers import set_clocks
from tests.support.pages.page_client import open_pages


async def deliver(pages, tiers):
    """Give the node the operations of these tiers that it lacks."""
    set_clocks(tiers)
    for tier in tiers:
        known = pages.node.service.councils.get(tier.id, ())
        await pages.node.service.submit([wire(one) for one in tier.world.said if one.operation.id not in known])


@asynccontextmanager
async def open_hall(folder, tiers):
    """Open the pages of the first council, on a node that has all the logs."""
    set_clocks(tiers)
    async with open_pages(folder, tiers[0].world) as pages:
        await deliver(pages, tiers)
        yield pages


def get_path(tier):
    """Return the path of a tier's first page."""
    return f"//c/{format_operation_id(tier.id)}"


def list_forms(page, action):
    """Return the data attributes of each of a page's forms for this action."""
    forms = re.findall(f'<form[^>]*data-act="{action}"[^>]*>', page)
    return [{name: unescape(value) for name, value in re.findall(r'data-(\w+)="([^"]*)"', form)} for form in forms]


async def create_calendar(pages, who, tier, device=0):
    """Create a member's calendar link, and return its path."""
    await pages.press(who, f"{get_path(tier)}/calendar", {"open": True}, device=device)
    me = pages.hall.find_membership(pages.node.service.councils[tier.id], who.device())
    return f"//calendar/{pages.hall.calendar_links.find_secret(me)}.ics"
