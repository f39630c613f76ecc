"""Tests of plug-ins in a node: their entries, pages, forms, routes and pending items, and their faults."""

from collections.abc import AsyncIterator, Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import httpx
import msgspec
import pytest

from folkmoot.api.app import build_application
from folkmoot.plugins.loading import load_plugins
from folkmoot.plugins.own_kinds import encode_fields
from folkmoot.runtime.maintenance.plugin_doctor import examine_plugins
from folkmoot.views.schemas import NodeAnswer
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import Draft, Envelope
from tests.support.councils.small_councils import Person, World, attachment, wire
from tests.support.nodes.installed_plugins import SEED_LIBRARY, use_plugins, write_plugin
from tests.support.pages.page_client import PageClient, open_pages

pytestmark = pytest.mark.trio

ADA, BEN, CLEO = Person("Ada"), Person("Ben"), Person("Cleo")
SEEDS, PAGE = "org.example.seeds", "/plugins/org.example.seeds"
START = """
import sys
from dataclasses import dataclass
from datetime import UTC, date, datetime
from typing import Literal
from folkmoot.plugin import *
plugin = Plugin("org.example.%s", "Title")
"""
UNLOADABLE = {
    "imports": ("import no_such_module", {}, "ModuleNotFoundError: No module named 'no_such_module'"),
    "exits": ("raise SystemExit(3)", {}, "SystemExit: 3"),
    "other": ("plugin = 5", {}, "must name a folkmoot.plugin.Plugin"),
    "twin": (START % "seeds", {}, "seed_library already uses the domain"),
    "syntax": (START % "syntax", {"a.html": "\n{% if %}"}, "(a.html, line 2)"),
    "lacks": (START % "lacks" + "plugin.page('/', 'a.html')(dict)", {}, "There is no template a.html"),
}
FAULTY = """
@plugin.kind("part")
@dataclass(frozen=True)
class Part:
    of: int
    def __post_init__(self):
        1 / self.of

def find_nothing(*_):
    raise NotFound

plugin.page("/", "undefined.html")(lambda *_: {})
plugin.page("/includes", "includes.html")(lambda *_: {})
plugin.page("/exits", "undefined.html")(lambda *_: sys.exit())
plugin.page("/gone", "undefined.html")(find_nothing)
plugin.api("/gone")(find_nothing)
plugin.api("/raises")(lambda *_: 1 / 0)
plugin.api("/object")(lambda *_: object())
plugin.api("/parts")(lambda council, _: [entry.body.of for entry in council.entries()])
plugin.pending(lambda council: [Pending("a", None, "text", council.members)])
plugin.pending(lambda council: [Pending("b", "Title", "text", council.members, "/../us")])
plugin.pending(lambda council: [
    Pending("c", "Still here", "100% <b>", council.members),
    Pending("d", "And this", "text", council.members, until=datetime(9999, 12, 1, tzinfo=UTC)),
    Pending("e", "Over", "text", council.members, until=datetime(2001, 1, 1, tzinfo=UTC)),
    Pending("f", "First day", "text", council.members, until=datetime.min),
    Pending("g", "Last day", "text", council.members, until=datetime.max),
])
"""
FORMS = """
@plugin.kind("all")
@dataclass(frozen=True)
class All:
    day: date
    size: Literal["s", "m"]
    count: int | None
    sides: tuple[Literal["n", "s"], ...] = ("n",)
    is_dry: bool = True
    who: str = "nobody"

plugin.page("/", "all.html")(lambda _, visit: {"given": visit.query["q"], "last": date.max})
"""
FORM_TEMPLATES = {
    "all.html": "{% import 'parts.html' as parts %}{{ parts.ask(given) }} {{ day(last) }}{{ day(none) }} {{ url('/', q=given) }}",
    "parts.html": """{% macro ask(given) %}{% call form("all", given, who=given) %}
        {% for name in ("day", "size", "count", "sides", "is_dry") %}{{ field(name, given, hint=given) }}{% endfor %}
        {{ field("who", "Who", choices={me.id: given}, value=me.id) }}{% endcall %}{% endmacro %}""",
}


def write_seed_library(folder: Path) -> None:
    package = SEED_LIBRARY / "seed_library"
    templates = {path.name: path.read_text() for path in package.glob("templates/*")}
    write_plugin(folder, "seed_library", (package / "__init__.py").read_text(), templates)


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Path]:
    """A folder of installed packages with the seed library. A test can add more before it first asks the node."""
    write_seed_library(tmp_path / "site")
    with use_plugins(tmp_path / "site"):
        yield tmp_path / "site"


def found_council() -> World:
    world = World(ADA, named=True)
    world.admit(BEN, ADA)
    world.admit(CLEO, ADA, BEN)
    return world


@pytest.fixture
async def hall(tmp_path: Path, site: Path) -> AsyncIterator[PageClient]:
    async with open_pages(tmp_path / "home", found_council()) as client:
        yield client
        assert not client.node.service.faults.counts, client.node.service.faults.latest


def say(world: World, who: Person, kind: str, deps: tuple[bytes, ...] | None = None, **fields: object) -> str:
    body = encode_fields(fields)
    needs = tuple(map(parse_operation_id, body.needs))
    return format_operation_id(world.say(who, kind, body.fields, needs, texts=tuple(body.texts), deps=deps))


async def ask_api(hall: PageClient, path: str, status: int = 200) -> Any:
    """Return the answer to a GET. The path is relative to the council, unless it begins with `/v1`."""
    address = path if path.startswith("/v1") else f"/v1/councils/{format_operation_id(hall.world.council.id)}{path}"
    transport = httpx.ASGITransport(build_application(hall.hall.local, "token"))
    async with httpx.AsyncClient(transport=transport, headers={"authorization": "Bearer token"}) as client:
        response = await client.get(f"http://127.0.0.1{address}")
    assert response.status_code == status, response.text
    return response.json()


async def list_varieties(hall: PageClient) -> list[str]:
    return [packet["offer"]["body"]["variety"] for packet in await ask_api(hall, f"{PAGE}/packets")]


async def test_entries_reach_the_page_the_route_and_the_pending_items(hall: PageClient) -> None:
    offer = say(hall.world, ADA, f"{SEEDS}.offer", variety="<i>Beans</i>", grams=40, advice="<script>Sow late")
    say(hall.world, BEN, f"{SEEDS}.ask", offer=offer)
    await hall.hears()
    assert f'{PAGE}"><div><strong dir="auto">Seed library<' in await hall.page(BEN, "/us?show=tools")
    page = await hall.page(ADA, PAGE)
    assert "&lt;i&gt;Beans" in page
    assert "&lt;script&gt;Sow late" in page
    assert "erasePluginEntry" in page
    assert "erasePluginEntry" not in await hall.page(BEN, PAGE)
    assert (await hall.asks(None, PAGE))[0] == 403
    (packet,) = await ask_api(hall, f"{PAGE}/packets?variety=bean")
    assert (packet["offer"]["id"], packet["offer"]["author"]["name"]) == (offer, "Ada")
    assert await ask_api(hall, f"{PAGE}/packets?variety=pea") == []
    assert "would like these seeds." in await hall.page(ADA)
    assert "would like these seeds." not in await hall.page(BEN)
    say(hall.world, ADA, f"{SEEDS}.give", offer=offer)
    await hall.hears()
    assert "would like these seeds." not in await hall.page(ADA)


async def test_a_late_entry_takes_its_place_in_log_order(hall: PageClient) -> None:
    heads = tuple(hall.world.council.heads())
    say(hall.world, ADA, "org.example.other.offer", variety="Not ours", grams=1)
    say(hall.world, ADA, f"{SEEDS}.offer", variety="Second", grams=1)
    await hall.hears()
    assert await list_varieties(hall) == ["Second"]
    say(hall.world, BEN, f"{SEEDS}.offer", heads, variety="First", grams=1)
    await hall.hears()
    assert await list_varieties(hall) == ["First", "Second"]


async def test_an_entry_appears_when_its_text_arrives(hall: PageClient) -> None:
    say(hall.world, ADA, f"{SEEDS}.offer", variety="Beans", grams=1)
    envelope = hall.world.said[-1]
    await hall.node.service.submit([Envelope(envelope.operation, (None,)).encode()])
    assert await list_varieties(hall) == []
    await hall.node.service.submit([wire(envelope)])
    assert await list_varieties(hall) == ["Beans"]


async def test_the_author_and_the_council_can_erase_an_entry(hall: PageClient) -> None:
    world = hall.world
    own, rude, kept = (say(world, BEN, f"{SEEDS}.offer", variety=name, grams=1) for name in ("Own", "Rude", "Kept"))
    ask = say(world, CLEO, f"{SEEDS}.ask", offer=kept)
    await hall.hears()
    assert "Reserved for" in await hall.page(ADA, PAGE)
    for who, id in ((BEN, own), (CLEO, kept), (CLEO, ask)):
        target = parse_operation_id(id)
        world.say(who, "talk.erase", {"operation": target, "attachments": [0]}, (target,))
    target = parse_operation_id(rude)
    world.assent(CLEO, world.move(ADA, {"kind": "erase", "operation": target, "attachment": 0}, (target,)))
    world.epoch()
    await hall.hears()
    assert await list_varieties(hall) == ["Kept"]
    assert "Reserved for" not in await hall.page(ADA, PAGE)
    assert hall.node.service.find_attachment(world.council.id, target, 0) is None


async def test_malformed_operations_break_no_page(hall: PageClient) -> None:
    world, text = hall.world, {"attachment": 0}
    values = [None, -1, 1 << 63, "4", b"", bytes(32), [[]], {"attachment": 9}, {"a": 1}, text]
    ids = [world.say(BEN, f"{SEEDS}.offer", {"variety": text, "grams": value}, texts=("Bad",)) for value in values]
    ids += [world.say(BEN, f"{SEEDS}.{kind}", {"offer": value}) for kind in ("ask", "x") for value in values]
    world.insert(world.draft(world.teller.seed, f"{SEEDS}.offer", {"variety": "By a teller", "grams": 1}))
    heads = world.council.draft(())
    body = {"variety": text, "grams": 1, "newer": b"field"}
    draft = Draft(world.council.id, BEN.device(), heads.depth, heads.deps, 0, f"{SEEDS}.offer", body, ())
    world.insert(
        replace(draft, time=(1 << 63) - 1, contents=(attachment("Far \u202eahead"),)).signed(BEN.device_seed())
    )
    await hall.hears()
    assert await list_varieties(hall) == ["Far \u202eahead"]
    assert "\u202e" not in await hall.page(ADA, PAGE)
    for path in ("", "/us", "/decided", "/me", "/search?q=Bad"):
        await hall.page(BEN, path)
    for id in ids:
        await ask_api(hall, f"/operations/{format_operation_id(id)}")


@pytest.mark.slow
async def test_a_plugin_can_be_removed_and_installed_later(tmp_path: Path) -> None:
    world = found_council()
    write_seed_library(tmp_path / "site")
    say(world, ADA, f"{SEEDS}.offer", variety="Beans", grams=1)
    for _ in range(2):
        async with open_pages(tmp_path / "home", world) as hall:
            assert "Seed library" not in await hall.page(ADA, "/us?show=tools")
            assert (await hall.asks(ADA, PAGE))[0] == 404
            assert (await ask_api(hall, f"{PAGE}/packets", 404))["rule"] == "unknown-plugin"
        with use_plugins(tmp_path / "site"):
            async with open_pages(tmp_path / "home", world) as hall:
                assert await list_varieties(hall) == ["Beans"]


async def test_a_form_has_escaped_controls_for_each_type(hall: PageClient, site: Path) -> None:
    write_plugin(site, "forms", START % "forms" + FORMS, FORM_TEMPLATES)
    page = await hall.page(ADA, "/plugins/org.example.forms?q=%22%3E%3Cimg%3E")
    assert "<img>" not in page
    for part in ('type="date"', 'type="number"', '<option value="m">', 'value="n" checked', "9999-12-31", " selected>"):
        assert part in page


@pytest.mark.parametrize("lines", [1, 3])
async def test_a_text_that_a_link_may_have_filled_is_marked(hall: PageClient, site: Path, lines: int) -> None:
    form = f'{{% call form("all", "Save") %}}{{{{ field("who", "Who", lines={lines}, value=given) }}}}{{% endcall %}}'
    write_plugin(site, "forms", START % "forms" + FORMS, {"all.html": form})
    assert " data-from-link" in await hall.page(ADA, "/plugins/org.example.forms?q=Ben")
    assert " data-from-link" not in await hall.page(ADA, "/plugins/org.example.forms?q=")


async def test_a_form_is_converted_and_checked_before_it_is_signed(hall: PageClient, site: Path) -> None:
    write_plugin(site, "forms", START % "forms" + FORMS, FORM_TEMPLATES)

    async def send(kind: str, fixed: dict[str, object], *typed: str) -> Any:
        form = {"kind": kind, "fixed": fixed, "typed": [pair.split("=") for pair in typed]}
        _, answer = await hall.press(ADA, "/plugin-form", form)
        return answer["fields"] or answer["problem"]

    kind, least = "org.example.forms.all", ("day=2031-05-04", "size=m")
    defaults = {"day": "2031-05-04", "size": "m", "count": None, "sides": ["n"], "is_dry": True, "who": "nobody"}
    assert await send(kind, {}, *least, "count=", "who= ") == defaults
    assert await send(kind, {}, *least, "sides=", "is_dry=") == defaults | {"sides": [], "is_dry": False}
    changed = await send(kind, {"who": "Ben"}, *least, "count= 007 ", "sides=", "sides=s", "is_dry=", "is_dry=true")
    assert changed == defaults | {"count": 7, "sides": ["s"], "who": "Ben"}
    for wrong in ("size=xl", "count=1.5", f"count={1 << 53}", f"count={'9' * 5000}", "day=soon"):
        assert "Check what you entered" in await send(kind, {}, *least, wrong)
    assert await send(f"{SEEDS}.offer", {}, "variety=Beans", "grams=0") == "A packet weighs between 1 and 5000 grams."
    assert "does not work" in await send("ballot.cast", {})


async def test_plugins_that_fail_to_load_are_left_out_and_reported(hall: PageClient, site: Path) -> None:
    for name, (source, templates, _) in UNLOADABLE.items():
        write_plugin(site, name, source, templates)
    answer = msgspec.convert(await ask_api(hall, "/v1/node"), NodeAnswer)
    findings = {finding.message.split()[2]: finding for finding in examine_plugins(hall.node.config, answer)}
    assert findings.pop("seed_library").state == "ok"
    assert findings.keys() == UNLOADABLE.keys()
    for name, (_, _, problem) in UNLOADABLE.items():
        assert (findings[name].state, problem in findings[name].message) == ("bad", True), findings[name]
    assert list(load_plugins().loaded) == [SEEDS]
    assert "No seeds are on offer." in await hall.page(ADA, PAGE)


async def test_a_fault_in_a_plugin_ends_only_that_step(hall: PageClient, site: Path) -> None:
    templates = {"undefined.html": "Half a page {{ nothing }}", "includes.html": "{% include 'base.html' %}"}
    write_plugin(site, "faulty", START % "faulty" + FAULTY, templates)
    base, faults = "/plugins/org.example.faulty", hall.node.service.faults
    for of in (0, 2):
        say(hall.world, BEN, "org.example.faulty.part", of=of)
    await hall.hears()
    turns = await ask_api(hall, "/turns")
    assert sorted(turn["title"] for turn in turns if turn["kind"] == "plugin") == ["And this", "Last day", "Still here"]
    assert faults.counts.pop("plugins") == 2
    assert "100% &lt;b&gt;" in await hall.page(ADA)
    faults.counts.clear()
    for path in ("", "/includes", "/exits"):
        status, page = await hall.asks(ADA, base + path)
        assert (status, "This tool does not work" in page, "Half a page" in page) == (500, True, False)
    for path in ("/raises", "/object"):
        assert (await ask_api(hall, base + path, 500))["rule"] == "plugin-fault"
    assert await ask_api(hall, f"{base}/parts") == [2]
    for path in ("/gone", "/never"):
        assert (await hall.asks(ADA, base + path))[0] == 404
        await ask_api(hall, base + path, 404)
    assert "This is no longer here" in (await hall.asks(ADA, f"{base}/gone"))[1]
    answer = msgspec.convert(await ask_api(hall, "/v1/node"), NodeAnswer)
    *_, finding = examine_plugins(hall.node.config, answer)
    assert "failed 6 times" in finding.message
    assert "org.example.faulty, checking an operation" in finding.message
    faults.counts.clear()
