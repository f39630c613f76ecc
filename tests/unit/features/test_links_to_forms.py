"""Links lead to the forms that the browser tests open by their addresses, and fill only fields that show it all."""

import re
from pathlib import Path
from typing import get_args

import pytest
from litestar.routes import HTTPRoute

from folkmoot.web.app import build_litestar_app
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import BEN
from tests.support.assemblies.assembly_pages import ROOF, build_assembly_path
from tests.support.assemblies.small_assemblies import ADA, AssemblyCouncil
from tests.support.councils.account_entries import write_entry
from tests.support.pages.page_client import open_pages
from tests.unit.features.test_services import Care
from tests.unit.features.test_till_surplus import found_council, rate_tasks, record_work

pytestmark = [pytest.mark.trio, pytest.mark.slow]
LINKED = "wordsfromalink"
TEXT_FIELD = re.compile(r'<input type="text"[^>]*>|<textarea[^>]*>[^<]*')
COUNCIL = "/c/{council:str}"


async def test_pages_link_to_their_forms(tmp_path: Path) -> None:
    us = AssemblyCouncil("other", counts="both")
    write_entry(us.world, ADA, (("home", "flat 1"), -5000), (None, 5000), unit="EUR", heading="contributions")
    us.world.say(ADA, "rota.task", {"task": "Cooking", "days": [0]})
    call = us.call(ROOF)
    us.reach(call)
    assembly = build_assembly_path(call)
    links = {
        "/us": ["/meetings"],
        "/meetings": ["/assembly/new", "/assembly/shares"],
        assembly: [f"{assembly}/proxy", f"{assembly}/slips"],
        "/rules": ["/paper"],
        "/money": ["/year"],
        "/rota": ["/rota/tasks", "/rota/next"],
        "/plans": ["/plans/new"],
        "/committee": ["/committee?how=board"],
    }
    missing = []
    async with open_pages(tmp_path, us.world) as hall:
        for path, targets in links.items():
            page = await hall.page(ADA, path)
            missing += [target for target in targets if f'{target}"' not in page]
    assert missing == []


def list_filled_fields(page: str) -> list[str]:
    """Return the HTML of the text fields that hold `LINKED`."""
    return [field for field in TEXT_FIELD.findall(page) if LINKED in field]


def list_declared_links() -> list[str]:
    """Return a link with `LINKED` for each text in the query of each page that needs no id but the council's."""
    links = []
    for route in build_litestar_app(False).routes:
        path = route.path.removeprefix(COUNCIL)
        if not isinstance(route, HTTPRoute) or "GET" not in route.methods or path == route.path or "{" in path:
            continue
        (handler,) = (one for one in route.route_handlers if "GET" in one.http_methods)
        for name, parameter in handler.parsed_fn_signature.parameters.items():
            if name != "council" and str in (parameter.annotation, *get_args(parameter.annotation)):
                links.append(f"{path}?{name}={LINKED}")
    return links


async def test_every_field_that_a_declared_parameter_fills_is_marked(tmp_path: Path) -> None:
    world = found_council()
    record_work(world, ADA, 60, "cooking", BEN)
    rate_tasks(world)
    filled = {}
    async with open_pages(tmp_path, world) as hall:
        for link in list_declared_links():
            _, page = await hall.asks(ADA, link)
            filled |= dict.fromkeys(list_filled_fields(page), link.partition("?")[0])
    assert {"/committee", "/effort", "/hours", "/money", "/quick", "/together"} <= set(filled.values())
    assert {path for field, path in filled.items() if " data-from-link" not in field} == {
        "/search"
    }  # It signs nothing.


async def test_fields_of_pages_that_read_the_whole_query_are_marked(tmp_path: Path) -> None:
    care = Care()
    service = f"/services/{format_operation_id(care.id)}"
    terms = "title={0}&provider={0}&amount={0}&promise1={0}&promise2={0}"
    counts = {
        f"/services/new?{terms}": 5,
        f"{service}?{terms}": 5,
        f"{service}?months={{0}}&amount={{0}}": 2,
        "/rules/change?rule=purpose&value={0}": 1,
        "/rules/change?rule=name&value={0}": 1,
        "/rules/change?rule=size.max&value={0}": 1,
        "/assembly/rules?notice={0}": 1,
    }
    async with open_pages(tmp_path, care.c.world) as hall:
        for link, count in counts.items():
            fields = list_filled_fields(await hall.page(care.c.people["Ada"].person, link.format(LINKED)))
            assert [" data-from-link" in field for field in fields] == [True] * count, link
