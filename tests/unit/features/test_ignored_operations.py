"""Tests that no one is told of success when the state leaves out what they signed, and that forms keep their values."""

import re
from pathlib import Path
from typing import Any

import pytest

from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS
from tests.attacks.councils import membership
from tests.support.councils.farm_councils import ADA, BEN, CYD, make_council
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = pytest.mark.trio


def open_order(world: World, days: int) -> bytes:
    body = {"title": 0, "until": world.clock + days * DAY_MS, "money": "EUR", "articles": [["Oil", "l", 900, 1, 0]]}
    return world.say(ADA, "order.open", body, texts=("Oil",))


async def is_ignored(hall: PageClient, who: Person, kind: str, body: dict[str, Any], *needs: bytes) -> bool:
    envelope = hall.world.draft(who.device_seed(0), kind, body, needs)
    _, outcome = await hall.press(who, "//operations", envelope.encode())
    hall.world.insert(envelope)
    assert outcome["state"] == "accepted"
    assert outcome["without_effect"] in (None, "This has changed in the meantime. Reload the page and check.")
    return outcome["without_effect"] is not None


async def test_what_the_state_leaves_out_is_reported(tmp_path: Path) -> None:
    world, _ = make_council()
    order = open_order(world, 7)
    trip = world.say(ADA, "signup.offer", {"title": 0, "day": "2027-03-01", "places": [2]}, texts=("Trip",))
    lines = sorted([["member", membership(world, ADA), 60], ["member", membership(world, BEN), -60]])
    entry = world.say(ADA, "book.entry", {"day": "2027-03-01", "unit": "min", "lines": lines})
    text = world.proposal(ADA, "A bench", "Of larch.")
    steps = [
        (True, ADA, "order.longer", {"order": order, "until": world.clock + DAY_MS}, order),
        (False, ADA, "order.longer", {"order": order, "until": world.clock + 9 * DAY_MS}, order),
        (True, ADA, "order.came", {"order": order, "came": []}, order),
        (False, ADA, "order.sent", {"order": order, "says": []}, order),
        (False, ADA, "order.sent", {"order": order, "says": []}, order),
        (True, ADA, "order.sent", {"order": order, "says": [], "besides": 490}, order),
        (True, ADA, "order.longer", {"order": order, "until": world.clock + 20 * DAY_MS}, order),
        (False, ADA, "signup.change", {"on": trip, "state": "cancelled"}, trip),
        (True, ADA, "signup.change", {"on": trip, "places": [3]}, trip),
        (True, CYD, "book.sign", {"entries": [entry]}, entry),
        (False, BEN, "book.sign", {"entries": [entry]}, entry),
        (False, BEN, "talk.deed", {"on": text, "does": True, "stands": "going"}, text),
        (True, CYD, "talk.deed", {"on": text, "stands": "done"}, text),
    ]
    async with open_pages(tmp_path, world) as hall:
        for expected, *step in steps:
            assert await is_ignored(hall, *step) == expected, step


async def test_forms_offer_no_value_in_place_of_another(tmp_path: Path) -> None:
    world, _ = make_council()
    order = open_order(world, 4)
    async with open_pages(tmp_path, world) as hall:
        exact = await hall.page(ADA, "/hours?minutes=100&day=2999-01-01")
        impossible = await hall.page(ADA, "/hours?minutes=9999")
        page = await hall.page(ADA, f"/orders/{format_operation_id(order)}")
    assert '<option value="100" selected>' in exact
    assert 'value="2999-01-01"' in exact
    assert 'name="long" required><option value=""></option>' in impossible
    ends = re.findall(r'<option value="(\d{13})"', page)
    assert min(map(int, ends)) > world.council.orders.all()[0].until
