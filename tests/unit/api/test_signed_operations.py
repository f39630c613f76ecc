"""Tests that every route which takes operations applies the same checks, in the API and on the pages."""

import ast
import base64
import json
from collections.abc import AsyncIterator, Callable
from pathlib import Path
from typing import Any

import pytest

from folkmoot.api.app import build_application
from folkmoot.api.routes import log
from folkmoot.engine.councils.program_limits import limit_program
from folkmoot.engine.councils.scheduled_returns import list_scheduled_returns
from folkmoot.engine.home.start_record import RESTORE_FACT
from folkmoot.web.admin.founding_draft import build_founding_body
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.council.rules import VERSIONS
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Draft, Envelope, decode_envelope
from tests.support.councils.small_councils import Person, World, attachment, small_charter, wire
from tests.support.federations.federation_starts import found_valley
from tests.support.files.source_files import ROOT, relative_path
from tests.support.pages.page_client import PageClient, _asked, open_pages
from tests.unit.features.test_groups import sign_group_founding

ADA, BEN = Person("Ada"), Person("Ben")
NEVER = 1 << 61


@pytest.fixture
async def hall(tmp_path: Path) -> AsyncIterator[PageClient]:
    world = World(ADA, small_charter(rules=[NEWEST_RULES]), named=True)
    world.admit(BEN, ADA)
    async with open_pages(tmp_path, world) as pages:
        pages.node.store.save_fact(RESTORE_FACT, b"%d %d" % (world.clock, world.clock))  # Phones may resubmit.
        yield pages


async def post(hall: PageClient, route: str, body: Any) -> tuple[int, Any]:
    """Send Ada's request to a route of the API or of the pages; return the status and the decoded answer."""
    path = route.replace("{council}", format_operation_id(hall.world.council.id))
    if not path.startswith("/v1/"):
        return await hall.press(ADA, f"/{path}", body)
    api = build_application(hall.hall.local, "token")

    async def app(scope: Any, receive: Any, send: Any) -> None:
        headers = dict(scope["headers"]) | {b"authorization": b"Bearer token"}
        if isinstance(body, bytes):
            headers[b"content-type"] = b"application/cbor"
        await api(scope | {"headers": list(headers.items())}, receive, send)

    data = body if isinstance(body, bytes) else json.dumps(body).encode()
    status, _, answer = await _asked(app, "127.0.0.1", path, "en", {}, {}, data)
    return status, json.loads(answer)


def sign(hall: PageClient, kind: str, body: dict[str, Any], time: int | None = None) -> bytes:
    """Return an encoded operation by Ada at the end of the log. time: its own time, by default the present."""
    heads = hall.node.service.get_heads(hall.world.council.id, [])
    place = (hall.world.council.id, ADA.device(), heads.depth, heads.deps)
    return Draft(*place, time or hall.world.clock, kind, body, ()).signed(ADA.device_seed()).encode()


def call(hall: PageClient, time: int) -> bytes:
    return sign(hall, "meet.call", {"at": hall.world.clock + 86_400_000}, time)


def found(hall: PageClient, time: int) -> bytes:
    body = {**found_valley().said[0].operation.body, "node": hall.node.service.node}
    return Draft(b"", ADA.device(), 0, (), time, "council.found", body, ()).signed(ADA.device_seed()).encode()


def found_successor(hall: PageClient, time: int) -> bytes:
    body = build_founding_body(hall.hall.local, hall.world.charter, bytes(32), listed=False)
    body |= {key: ADA.enrolment(bytes(32))[key] for key in ("person", "grant")}
    return Draft(b"", ADA.device(), 0, (), time, "council.found", body, ()).signed(ADA.device_seed()).encode()


def in_json(envelope: bytes, **fields: Any) -> dict[str, Any]:
    return {"envelope": base64.b64encode(envelope).decode(), **fields}


BODIES: dict[str, Callable[[PageClient, int], Any]] = {
    "/v1/operations": call,
    "/v1/operations?dry=true": call,
    "/v1/councils/{council}/operations": lambda hall, time: encode([call(hall, time)]),
    "/v1/joining": lambda hall, time: in_json(sign(hall, "node.enrol", {}, time), council="", nodes=[]),
    "/v1/returning": lambda hall, time: in_json(sign(hall, "member.return", {}, time), at=0),
    "/operations": call,
    "/c/{council}/operations": lambda hall, time: encode([call(hall, time)]),
    "/c/{council}/returning": lambda hall, time: sign(hall, "member.return", {}, time),
    "/c/{council}/again": lambda hall, time: encode([call(hall, time)]),
    "/c/{council}/again/signed": lambda hall, time: encode([call(hall, time)] * 2),
    "/c/{council}/above/found": found,
    "/c/{council}/continue/found": found_successor,
}
"""Builds the request with which a route takes an operation by Ada that is dated `time`."""


@pytest.mark.trio
@pytest.mark.parametrize("rule", ["calendar", "program-limit"])
async def test_every_route_refuses_the_same_operations(hall: PageClient, rule: str) -> None:
    service, time = hall.node.service, NEVER if rule == "calendar" else hall.world.clock
    founding, choice = await sign_group_founding(hall, BEN, ADA)
    await service.submit([founding, choice])
    group, invitation = (decode_envelope(item).operation.id for item in (founding, choice))
    if rule == "program-limit":
        limit_program(service, ADA.device(), ["comment.write"])
    bodies = {route: build(hall, time) for route, build in BODIES.items()}
    accepted = Draft(group, ADA.device(), 2, (invitation,), time, "council.accept", {}, ())
    bodies["/c/{council}/groups/join"] = accepted.signed(ADA.device_seed()).encode()
    hall.world.clock, now = time, hall.world.clock
    bodies["/c/{council}/groups"] = encode(await sign_group_founding(hall, ADA, BEN))
    hall.world.clock = now
    for route, body in bodies.items():
        _, answer = await post(hall, route, body)
        if route.endswith("/again"):
            assert answer[0]["state"] == "ended"
        else:
            assert answer.get("refused", [answer])[0]["rule"] == rule, route
    assert [len(council) for council in service.councils.values()] == [len(hall.world.council), 2]
    assert not list_scheduled_returns(service)
    assert not service.list_pending_joins()


@pytest.mark.trio
@pytest.mark.parametrize("kind", ["motion.move", "ballot.open"])
async def test_no_program_can_propose_rules_under_which_a_minority_takes_over(hall: PageClient, kind: str) -> None:
    charter = hall.world.charter
    for version in VERSIONS:
        effect = CharterChange({**charter.data(), "rules": [version]}, charter.digest()).data()
        _, answer = await post(hall, "/v1/operations?dry=true", sign(hall, kind, {"effect": effect}))
        rule = answer.get("refused", [answer])[0].get("rule")
        assert (rule == "rules-retired") == (int(version.removeprefix("folkmoot/")) < 7), version


@pytest.mark.slow
def test_no_route_takes_operations_without_the_checks() -> None:
    """Find the routes in the source, so that a new one cannot be forgotten."""
    checks, takers = {"submit_signed", "submit_from_browser", "check_signed"}, []
    for path in (
        path
        for part in ("views", "api", "web", "features")
        for path in (ROOT / "node" / "folkmoot" / part).rglob("*.py")
    ):
        text = path.read_text()
        if path.stem.endswith("demo"):  # a client of the API
            continue
        if not any(word in text for word in ("submit", "intake", "request_join", "schedule_return")):
            continue
        for function in ast.walk(ast.parse(text)):
            if isinstance(function, ast.FunctionDef | ast.AsyncFunctionDef):
                calls = (node.func for node in ast.walk(function) if isinstance(node, ast.Call))
                called = {getattr(target, "attr", getattr(target, "id", "")) for target in calls}
                if called & {"submit", "open_intake"}:
                    takers.append(function.name)
                if called & {"request_join", "schedule_return"}:
                    assert called & checks, f"{relative_path(path)}: {function.name}"
    assert takers == ["submit_signed", "submit_history"]


@pytest.mark.trio
async def test_a_term_without_end_is_the_only_time_beyond_the_calendar(hall: PageClient) -> None:
    term = {"kind": "mandate", "parent": bytes(32), "delegates": [], "since": 0, "until": NEVER}
    for kind, body, is_refused in (
        ("meet.call", {"at": NEVER}, True),
        ("council.invite", {"key": bytes(32), "uses": 1, "expires": NEVER}, True),
        ("motion.move", {"effect": term}, False),
    ):
        answer = (await post(hall, "/v1/operations", sign(hall, kind, body)))[1]
        assert (answer.get("rule") == "calendar") == is_refused, kind


@pytest.mark.trio
@pytest.mark.parametrize("is_answered", [False, True])
async def test_a_date_that_other_nodes_have_accepted_does_not_block_a_bundle(
    hall: PageClient, is_answered: bool
) -> None:
    world, start = hall.world, len(hall.world.said)
    world.say(ADA, "meet.call", {"at": NEVER})
    world.proposal(BEN if is_answered else ADA)
    batch, route = encode([*map(Envelope.encode, world.said[start:])]), "/v1/councils/{council}/operations"
    if not is_answered:
        assert (await post(hall, route, batch))[1]["accepted"] == 0
        route += "?carried=true"
    assert (await post(hall, route, batch))[1]["refused"] == []
    assert len(hall.node.service.councils[world.council.id]) == len(world.council)


@pytest.mark.trio
async def test_a_text_beyond_a_quota_does_not_block_a_bundle(tmp_path: Path) -> None:
    world = World(ADA, small_charter(limits={"devices": 2, "nodes": 2, "storage": 1 << 20}))
    route = "/v1/councils/{council}/operations"
    async with open_pages(tmp_path, world) as hall:
        world.proposal(ADA, text="x" * ((1 << 20) + 1))
        assert (await post(hall, route, encode([wire(world.said[-1])])))[1]["refused"][0]["rule"] == "storage"
        world.admit(BEN, ADA)
        _, answer = await post(hall, f"{route}?carried=true", encode([wire(one) for one in world.said]))
        assert (answer["refused"], answer["waiting"]) == ([], 0)
        assert len(hall.node.service.councils[world.council.id]) == len(world.said)


@pytest.mark.trio
async def test_a_batch_does_not_lift_a_limit_and_keeps_what_is_allowed(hall: PageClient) -> None:
    world, start = hall.world, len(hall.world.said)
    limit_program(hall.node.service, ADA.device(), ["comment.write"])
    world.say(ADA, "comment.write", {"on": world.proposal(BEN), "text": 0}, texts=("Allowed",))
    world.proposal(ADA)
    world.proposal(BEN)
    batch = encode([b"no operation", *map(Envelope.encode, world.said[start:])])
    _, answer = await post(hall, "/v1/councils/{council}/operations?carried=true", batch)
    assert (answer["accepted"], answer["waiting"], answer["refused"][1]["rule"]) == (2, 1, "program-limit")


@pytest.mark.trio
async def test_an_unexpected_error_does_not_claim_that_nothing_was_stored(
    hall: PageClient, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(log, "find_redundant_reason", None)  # Building the answer fails after saving.
    for route in ("/v1/operations", "/operations"):
        body = {"title": 0, "text": 1}
        envelope = hall.world.draft(ADA.device_seed(), "proposal.open", body, contents=(attachment(route),) * 2)
        status, answer = await post(hall, route, envelope.encode())
        assert (status, answer["rule"]) == (500, "fault")
        assert envelope.operation.id in hall.node.service.councils[hall.world.council.id]
        assert "nothing" not in answer["message"].lower()
        assert "whether" in answer["message"]


@pytest.mark.trio
async def test_a_title_needs_a_visible_character(hall: PageClient) -> None:
    invisible = ["\u2060\ufeff", "\uffa0 \u2800", " \n", "\u0301\u0301", "\U000e0041\u115f"]
    for title in (*invisible, "\u200b?", "👍", "می\u200cروم"):
        body, parts = {"title": 0, "until": hall.world.clock + 3_600_000}, (attachment(title),)
        signed = hall.world.draft(ADA.device_seed(), "quick.ask", body, contents=parts).encode()
        for route in ("/v1/operations?dry=true", "/operations"):
            assert (await post(hall, route, signed))[1]["rule"] == ("invisible" if title in invisible else None)


@pytest.mark.trio
async def test_the_pages_check_an_operation_on_which_another_author_builds(hall: PageClient) -> None:
    world = hall.world
    meeting = world.say(ADA, "meet.call", {"at": NEVER})
    batch = [world.said[-1].encode(), world.draft(Person("Stranger").device_seed(), "merge", {}).encode()]
    _, answer = await post(hall, "/c/{council}/operations", encode(batch))
    assert meeting not in hall.node.service.councils[world.council.id]
    assert answer["rule"] == "calendar"
