"""Collect what a member and a delegate read about a story's question, on real pages and from real commands."""

import re
from typing import Final, NamedTuple

from folkmoot_protocol.ids import format_operation_id
from tests.life.outcomes.story import TITLE, Story
from tests.life.page_elements import Element
from tests.life.predictions.claims import Claim
from tests.life.predictions.pages import build_claims, fetch_page, find_parts, read_pages, read_text
from tests.life.predictions.terminal import read_commands
from tests.life.tiers.councils import Tier
from tests.support.councils.small_councils import Person
from tests.support.pages.page_client import PageClient

_FIRST_DAY: Final = "2020-01-01"
_REPORT_ENTRY: Final = re.compile(r"(?=\b\d+ [A-Z][a-z]+ \d{4}: )")


class Passage(NamedTuple):
    """A row, a card, a whole page or a part of a command's output.

    screen: who read it, and where, such as `member /decided` or `member moot show ID -c Mill`.
    container: the element around it, such as its list. None for the output of a command, and for a report.
    """

    screen: str
    words: str
    container: Element | None = None


async def read_screens(story: Story) -> list[Passage]:
    """Read as a member of Mill, and as a delegate in the question's own council."""
    region = story.region
    node = region.laptop if story.on_laptop else region.hall
    left_open = [f"/question/{format_operation_id(id)}" for id in story.versions[:1] if story.draft]
    passages = await _read_pages(story, "member", node, story.reader, story.home, left_open)
    if delegates := story.origin.list_acting():
        passages += await _read_pages(story, "delegate", region.hall, delegates[-1], story.origin, [])
    return passages + await _read_commands(story, node)


async def read_screens_above(story: Story) -> list[Passage]:
    """Read what the question's own council and Mill's district show, beyond the pages in `read_screens`."""
    hall = story.region.hall
    id = format_operation_id(story.vote)
    passages = list[Passage]()
    if story.district is not story.origin and (delegates := story.district.list_acting()):
        passages += await _read_pages(story, "district", hall, delegates[-1], story.district, [f"/question/{id}"])
    there = ("-c", story.origin.name)
    commands = [
        ("ballot", "show", id, *there),
        ("ballot", "show", id, "--json", *there),
        ("minutes", id, *there),
        ("minutes", "--since", _FIRST_DAY, *there),
        ("minutes", "--since", _FIRST_DAY, "--json", *there),
    ]
    claims = await read_commands(hall, story.reader, TITLE, commands, id=id)
    return passages + [Passage(f"above {one.page.replace(id, 'ID')}", one.words) for one in claims]


async def _read_pages(
    story: Story, role: str, node: PageClient, who: Person, tier: Tier, left_open: list[str]
) -> list[Passage]:
    claims = await read_pages(node, who, tier.council.id, TITLE, also=left_open)
    passages = [_build_passage(f"{role} {one.page}", one) for one in claims if one.page != "poster"]
    if story.versions:
        address = f"/c/{tier.id}/search?q={story.words.split()[-2]}"
        found = build_claims(find_parts(await fetch_page(node, who, address), address, TITLE), address)
        passages += [_build_passage(f"{role} /search for a word of the text", one) for one in found]
    report = await fetch_page(node, who, f"/c/{tier.id}/decided/report?since={_FIRST_DAY}")
    entries = _REPORT_ENTRY.split(read_text(report.select("main")[0]))
    return passages + [Passage(f"{role} /decided/report", one) for one in entries if TITLE in one]


def _build_passage(screen: str, claim: Claim) -> Passage:
    """Return a claim as a passage. A result of a search begins with its section's heading, such as "In force"."""
    words = claim.words
    if "/search" in screen:
        sections = claim.container.parent
        heading = sections.select("h2")[sections.select("ul").index(claim.container)]
        words = f"{read_text(heading)}: {words}"
    return Passage(screen, words, claim.container)


async def _read_commands(story: Story, node: PageClient) -> list[Passage]:
    home = ("-c", story.home.name)
    id = format_operation_id(story.versions[0] if story.versions else story.vote)
    commands = [
        (),
        ("show", id),
        ("show", id, *home),
        ("minutes", id),
        ("minutes", *home),
        ("minutes", "--since", _FIRST_DAY, *home),
        ("ballot", "list", "--all", *home),
        ("mandate", "check", *home),
    ]
    claims = await read_commands(node, story.reader, TITLE, commands, id=id)
    return [Passage(f"member {one.page.replace(id, 'ID')}", one.words) for one in claims]
