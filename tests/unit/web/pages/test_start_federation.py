"""Tests of the page on which a founder starts a federation, and of the check that her phone makes before signing."""

import json
import re
import shutil
import subprocess
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from html import unescape
from pathlib import Path
from typing import Any

import pytest

from folkmoot.engine.federation.seat_applications import build_application, verify_application
from folkmoot.engine.federation.teller_offers import sign_offer
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.serialization.seat_application import pack_application
from folkmoot.views.queries.federation.applicant_codes import find_own_code
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, Teller, World, seed, small_charter, template_charter, wire
from tests.support.federations.endorsing_federations import MORE_THAN_HALF
from tests.support.federations.federations import build_mandate, decide, submit_application
from tests.support.files.source_files import ROOT
from tests.support.pages.page_client import PageClient, open_pages

LEA = Person("Lea")
START = "Start with these communes"


def found_valley(**changes: Any) -> World:
    charter = template_charter("federation", "Valley", "to test", **changes)
    return World(LEA, charter, (Teller("Valley"),), named=True)


def build_commune(valley: World, name: str, founder: Person | None = None) -> World:
    """Found a commune of one that has joined, and has its founder as the delegate."""
    who = founder or Person(name)
    commune = World(who, small_charter(name), (Teller(name),), named=True)
    decide(commune, [who], {"kind": "join", "parent": valley.council.id})
    decide(commune, [who], build_mandate(commune, valley, who))
    return commune


@asynccontextmanager
async def open_valley(home: Path, valley: World, *communes: World, offers: int = 0) -> AsyncIterator[PageClient]:
    """Open the pages on the federation's teller, with applications of which the first few offer a teller."""
    async with open_pages(home, valley, keys=NodeKeys(seed("node", "Valley"), valley.teller.seed)) as hall:
        service, parent = hall.node.service, valley.council.id
        for number, commune in enumerate(communes):
            await service.submit([wire(one) for one in commune.said])
            offer = {parent: sign_offer(commune.teller.seed, commune.teller.node, [], parent)}
            parts = build_application(service, service.get_council(commune.council.id))
            data = pack_application(parts, offer if number < offers else {})
            service.seat_applications.add(parent, verify_application(service, service.get_council(parent), data))
        yield hall


def get_path(world: World) -> str:
    return f"//c/{format_operation_id(world.council.id)}"


@pytest.mark.trio
async def test_the_founder_compares_codes_and_can_leave_a_namesake_out(tmp_path: Path) -> None:
    valley = found_valley(endorsement=MORE_THAN_HALF)
    hill, namesake = build_commune(valley, "Hill", LEA), build_commune(valley, "Hill")
    async with open_valley(tmp_path, valley, hill, namesake) as hall:
        assert "Valley has not started yet." in await hall.page(LEA, get_path(hill))
        page = await hall.page(LEA, "/communes")
        (code,) = re.findall("<samp.*?>(.*?)</samp>", page)
        progress = f"/together/{format_operation_id(valley.council.id)}"
        assert code in await hall.page(namesake.founder, get_path(namesake) + progress)
        assert code not in await hall.page(LEA, get_path(hill) + progress)
        assert START in page
        assert "You stay only as Hill’s delegate." in page
        assert not re.search("letIn|leaveToThem|The delegates decide alone", page)
        page = await hall.page(LEA, "/" + re.search('href="([^"]+)" aria-label="Leave Hill out"', page)[1])
        assert "Too few communes to start" in page
        assert START not in page
        assert START in await hall.page(LEA, "/" + re.search('href="([^"]+)" aria-label="Include Hill"', page)[1])


@pytest.mark.slow
@pytest.mark.trio
@pytest.mark.parametrize(
    ("offers", "connected", "tellers", "sentences"),
    [
        (4, 4, 4, ["4 computers count", "One may be off.", START]),
        (4, 3, 3, ["all three must be trusted", "No connection to Hill", "Start with fewer counting computers"]),
        (3, 4, 3, ["all three must be trusted", "No separate computer is offered by Hill.", START]),
        (2, 4, 0, ["Only this server counts", "All have to trust it", START]),
    ],
)
async def test_the_page_says_who_will_count(tmp_path, monkeypatch, offers, connected, tellers, sentences) -> None:
    valley = found_valley()
    communes = [build_commune(valley, name) for name in ("Dock", "Elder", "Fern", "Hill")]
    async with open_valley(tmp_path, valley, *communes, offers=offers) as hall:
        peers = {commune.teller.node for commune in communes[:connected]}
        monkeypatch.setattr(hall.node.peer_connections, "list_connected_peers", lambda: peers)
        page = await hall.page(LEA, "/communes")
        expected = [*sentences, "The delegates decide alone", "You give up your own vote in Valley."]
        assert [sentence for sentence in expected if sentence not in page] == []
        shown = json.loads(unescape(re.search('data-shown="(.*?)"', page)[1]))
        assert len(shown["tellers"]) == tellers
        assert (await hall.press(LEA, "/start/plan", shown["communes"]))[1]["terms"] == shown["terms"]
        assert (await hall.press(LEA, "/start", encode([])))[1]["message"].startswith("Nothing was started")


@pytest.mark.slow
@pytest.mark.trio
async def test_the_founder_is_warned_if_too_many_communes_share_a_server(tmp_path: Path) -> None:
    valley = found_valley(endorsement=MORE_THAN_HALF)
    communes = [build_commune(valley, name) for name in ("Dock", "Elder", "Fern", "Hill", "Mill")]
    async with open_valley(tmp_path, valley, *communes) as hall:
        for commune in communes[:3]:
            assert "the same server" not in await hall.page(LEA, "/communes")
            hall.node.peer_connections.resting.note_host(commune.teller.node, "lake.example")
        assert "Dock, Elder and Fern seem to use the same server, lake.example." in await hall.page(LEA, "/communes")


@pytest.mark.trio
async def test_the_founder_is_not_led_to_start_without_her_own_commune(tmp_path: Path) -> None:
    valley = found_valley()
    hill, others = build_commune(valley, "Hill", LEA), [build_commune(valley, name) for name in ("Dock", "Elder")]
    async with open_valley(tmp_path, valley, *others) as hall:
        await hall.node.service.submit([wire(one) for one in hill.said])
        home = await hall.page(LEA)
        assert "2 communes want to join" in home
        assert home.count("data-item=") == 1
        assert "Hill does not join" in await hall.page(LEA, "/communes")


@pytest.mark.trio
@pytest.mark.parametrize("is_delegate", [True, False])
async def test_a_founder_who_has_seated_a_commune_never_waits_for_herself(tmp_path: Path, is_delegate: bool) -> None:
    valley = found_valley(endorsement=MORE_THAN_HALF)
    hill, dock = build_commune(valley, "Hill", LEA if is_delegate else None), build_commune(valley, "Dock")
    application = submit_application(valley, LEA, hill)
    decide(valley, [LEA], {"kind": "seat", "application": application}, application)
    async with open_valley(tmp_path, valley, dock) as hall:
        await hall.node.service.submit([wire(one) for one in hill.said])
        page = await hall.page(LEA, "/communes")
        assert "Hand over to them" in page
        (code,) = re.findall("<samp.*?>(.*?)</samp>", page)
        assert code in await hall.page(
            dock.founder, f"{get_path(dock)}/together/{format_operation_id(valley.council.id)}"
        )
        assert ("do not agree, and tell the other delegates why." in page) != is_delegate
        assert ("Hand over first." in page, "letIn" in page) == (is_delegate, not is_delegate)
        for home in (await hall.page(LEA), await hall.page(hill.founder, get_path(hill))):
            assert ("you cannot answer in Valley as Hill’s delegate." in home) == is_delegate


@pytest.mark.trio
async def test_a_new_seat_is_news_for_a_week(tmp_path: Path) -> None:
    valley, news = found_valley(), "We now decide in Valley too."
    hill, dock = build_commune(valley, "Hill"), build_commune(valley, "Dock")
    application = submit_application(valley, LEA, hill)
    valley.move(LEA, {"kind": "seat", "application": application}, [application])
    valley.epoch(time=valley.clock)
    async with open_valley(tmp_path, valley, dock) as hall:
        await hall.node.service.submit([wire(one) for one in hill.said])
        link = f'/federation/{format_operation_id(valley.council.id)}" dir="auto">{news}'
        assert link in await hall.page(hill.founder, get_path(hill))
        assert news not in await hall.page(dock.founder, get_path(dock))
        valley.clock += 8 * 86_400_000
        assert news not in await hall.page(hill.founder, get_path(hill))


@pytest.mark.trio
async def test_a_motion_to_seat_a_commune_shows_its_code(tmp_path: Path) -> None:
    valley = found_valley()
    hill, dock = build_commune(valley, "Hill"), build_commune(valley, "Dock")
    for commune in (hill, dock):
        application = submit_application(valley, LEA, commune)
        motion = valley.move(LEA, {"kind": "seat", "application": application}, [application])
        valley.epoch()  # Lea can only seat the first one alone.
    async with open_valley(tmp_path, valley) as hall:
        page = await hall.page(LEA, f"/m/{format_operation_id(motion)}")
        assert re.findall("<samp.*?>(.*?)</samp>", page) == [find_own_code(dock.council, valley.council.id)]


@pytest.mark.trio
async def test_the_federation_says_that_three_computers_must_be_trusted(tmp_path: Path, monkeypatch) -> None:
    tellers = tuple(map(Teller, ("Valley", "Dock", "Hill")))
    valley = World(LEA, template_charter("federation", "Valley", "to test", tellers="3-absence"), tellers, named=True)
    async with open_valley(tmp_path, valley) as hall:
        monkeypatch.setattr(hall.node.peer_connections, "list_connected_peers", lambda: {one.node for one in tellers})
        page = await hall.page(LEA, f"/federation/{format_operation_id(valley.council.id)}")
        assert "One may be off, but all three must be trusted." in page


LIST_ACCEPTED = """
import { readFileSync } from "node:fs";
import { decode } from "./base/codec.js";
import { checkStart } from "./federation/start_checks.js";
import { hex } from "./base/ids.js";
import { parseEnvelope } from "./proofs/copy_epochs.js";
const [log, charter, shown, batches] = decode(new Uint8Array(readFileSync(0)));
const operations = await Promise.all(log.map(parseEnvelope));
const records = { find: (id) => operations.find((one) => one.id === hex(id)), findCharter: () => charter };
const results = await Promise.allSettled(batches.map(([, effects]) => checkStart(effects, shown, records)));
console.log(JSON.stringify(batches.filter((_, index) => results[index].status === "fulfilled").map(([name]) => name)));
"""


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("node") is None, reason="`node` is not installed")
def test_the_phone_signs_only_the_start_that_was_shown(tmp_path: Path) -> None:
    valley = found_valley()
    communes = [build_commune(valley, name) for name in ("Hill", "Dock", "Elder")]
    hill, dock, elder = ({"kind": "seat", "application": submit_application(valley, LEA, one)} for one in communes)
    rules = valley.council.charter.data()
    lowered = {**rules, "size": {**rules["size"], "min": 1}}
    charter = {"kind": "charter", "charter": lowered}
    belief = {"kind": "believe", "seat": dock["application"], "epoch": b"\1"}
    tellers = {"kind": "tellers", "profile": "4", "tellers": [{"key": b"\2", "node": b"\3"}]}
    ids = [format_operation_id(one.council.id) for one in communes[:2]]
    shown = {"communes": ids, "beliefs": ["01"], "profile": "4", "tellers": ["0203"]}
    batches = {
        "as shown": [charter, belief, tellers, hill, dock],
        "a further seat": [belief, tellers, hill, dock, elder],
        "another seat": [belief, tellers, elder, dock],
        "a seat less": [belief, tellers, dock],
        "another order": [belief, hill, dock, tellers],
        "no tellers": [belief, hill, dock],
        "another teller": [belief, {**tellers, "tellers": [{"key": b"\4", "node": b"\3"}]}, hill, dock],
        "another profile": [belief, {**tellers, "profile": "1"}, hill, dock],
        "another epoch": [{**belief, "epoch": b"\2"}, tellers, hill, dock],
        "a stranger's rescue": [{**belief, "seat": elder["application"]}, tellers, hill, dock],
        "other rules": [{**charter, "charter": {**lowered, "purpose": "to rule"}}, belief, tellers, hill, dock],
        "a text": [belief, tellers, {"kind": "adopt"}, hill, dock],
    }
    scripts = shutil.copytree(ROOT / "node/folkmoot/web/static", tmp_path / "static")
    (scripts / "package.json").write_text('{"type": "module"}')
    data = encode([[wire(one) for one in valley.said], rules, shown, [list(item) for item in batches.items()]])
    output = subprocess.check_output(["node", "--input-type=module", "--eval", LIST_ACCEPTED], cwd=scripts, input=data)
    assert json.loads(output) == ["as shown"]
