"""A proposal's page does not repeat the proposer's changes under every alternative."""

import re
from html import unescape

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.support.pages.garden_pages import BEN, CLEO, JO, Garden, garden

__all__ = ["garden"]

pytestmark = pytest.mark.trio


def write_rules(*changed: int, addition: str = "It has a tap.") -> str:
    return "\n\n".join(f"Plot {n} is watered daily." + f" {addition}" * (n in changed) for n in range(30))


def find_message(page: str, id: bytes) -> str:
    return page.partition(f'id="{format_operation_id(id)}"')[2].partition('<div class="tools')[0]


@pytest.mark.parametrize(
    "text",
    [write_rules(*range(6)), write_rules(*range(29)), write_rules(0, addition="It has a tap. " * 200)],
    ids=["several", "many", "long"],
)
async def test_an_alternative_shows_its_own_change_and_links_to_the_rest(garden: Garden, text: str) -> None:
    base = garden.amend(CLEO, write_rules())
    first, second = (garden.amend(BEN, write_rules(29, addition=word), base) for word in ("Hens.", "Bees."))
    garden.amend(CLEO, text, base)
    message = find_message(await garden.html(JO), first)
    assert "Hens." in message
    assert "tap" not in message
    link = re.search(r'href="([^"#]*)#\w+">Compare with the current text', message)
    compared = await garden.html(JO, unescape(link[1]))
    message = find_message(compared, first)
    assert '<details class="fold" open>' in message
    assert "".join(re.findall("<del>(.*?)</del>", message)).count("tap") == text.count("tap")
    assert "Compare with" not in message
    assert "tap" not in find_message(compared, second)


async def test_an_alternative_shows_a_few_changes_that_it_would_undo(garden: Garden) -> None:
    base = garden.amend(CLEO, write_rules())
    alternative = garden.amend(BEN, write_rules(29, addition="Hens."), base)
    garden.amend(CLEO, write_rules(*range(5)), base)
    message = find_message(await garden.html(JO), alternative)
    assert message.count("<del>") == 5
    assert "Compare with" not in message
