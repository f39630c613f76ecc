"""Tests of the local API over real HTTP: who may use it, how it refuses requests, and what it never does."""

import contextlib
import gc
import http.client
import json
import os
import queue
import socket
import stat
import threading
from collections.abc import Iterator
from itertools import product
from pathlib import Path
from typing import Any

import msgspec
import pytest

from folkmoot.api.server import HOST, open_listener
from folkmoot.api.token_auth import ensure_token, read_token
from folkmoot.client import Client, Event
from folkmoot.engine.councils.event_feed import Subscription
from folkmoot.engine.home.config import Config
from folkmoot.engine.serialization.invitation_ticket import parse_ticket
from folkmoot.errors import Refused
from folkmoot.runtime.demo.village import free_ports
from folkmoot.views.schemas import (
    Accepted,
    CouncilAnswer,
    DraftAnswer,
    DraftAsked,
    NodeAnswer,
    OperationAnswer,
    Outcome,
)
from folkmoot.views.schemas.events import EVENTS
from folkmoot.views.schemas.hall import HallAnswer
from folkmoot.views.schemas.maintenance import HeadsAnswer
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.kinds import node_message
from folkmoot_protocol.ids import format_did_key, format_node_key, format_operation_id, parse_operation_id
from folkmoot_protocol.keys import NODE_DOMAIN, SESSION_DOMAIN, derive_public_key, sign
from folkmoot_protocol.log.operation import Content, Draft, Envelope, select_inline_contents
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, Home, RunningNode, run_in_thread

# These tests share one node, so they run on the same worker.
pytestmark = pytest.mark.xdist_group("api")


@pytest.fixture(scope="module")
def here(tmp_path_factory: pytest.TempPathFactory) -> Iterator[RunningNode]:
    with run_in_thread(tmp_path_factory.mktemp("api") / "home") as node:
        node.home.person("ana")
        yield node


@pytest.fixture(scope="module")
def council(here: RunningNode) -> str:
    done = here.home.sign("council", "found", "--name", "Mill", "--min", "1", "--reason", "a test", "--json")
    return str(done.json["council"])


def send_request(
    here: RunningNode, method: str, path: str, body: bytes | None = None, **headers: str | None
) -> tuple[int, dict[str, str], bytes]:
    """Send a request to the node's API, and return the status, the headers and the body of the response.

    headers: additional or replaced headers. One that is None is left out.
    """
    wanted: dict[str, str | None] = {
        "host": f"127.0.0.1:{here.port}",
        "authorization": f"Bearer {read_token(here.home.config.token_path)}",
    }
    wanted |= {name.replace("_", "-"): value for name, value in headers.items()}
    connection = http.client.HTTPConnection(HOST, here.port, timeout=30)
    try:
        connection.putrequest(method, path, skip_host=True)
        for name, value in wanted.items():
            if value is not None:
                connection.putheader(name, value)
        if body is not None:
            connection.putheader("content-length", str(len(body)))
        # If the request is too large, the server answers before it ends, and reads no further.
        with contextlib.suppress(BrokenPipeError, ConnectionResetError):
            connection.endheaders(body)
        response = connection.getresponse()
        return response.status, {k.lower(): v for k, v in response.getheaders()}, response.read()
    finally:
        connection.close()


def parse_refusal(answer: tuple[int, dict[str, str], bytes]) -> tuple[int, str]:
    """Return the status and the rule of an error response, after checking its format."""
    status, headers, body = answer
    error = json.loads(body)
    assert headers["content-type"] == "application/json"
    assert set(error) == {"rule", "message"}
    assert error["message"].endswith(".")
    return status, error["rule"]


def test_request_without_the_token_is_refused(here: RunningNode) -> None:
    for wrong in (None, "", "Bearer", "Bearer x", "Basic abc", "bearer "):
        status, headers, _ = answer = send_request(here, "GET", "/v1/node", authorization=wrong)
        assert parse_refusal(answer) == (401, "token")
        assert headers["www-authenticate"] == "Bearer"
        assert status == 401
    assert send_request(here, "GET", "/v1/node")[0] == 200


def test_foreign_host_header_is_refused(here: RunningNode) -> None:
    for wrong in ("evil.example", "127.0.0.1.evil.example", f"evil.example:{here.port}", "", "127.0.0.2"):
        assert parse_refusal(send_request(here, "GET", "/v1/node", host=wrong)) == (403, "host")
        assert parse_refusal(send_request(here, "GET", "/schema/openapi.json", host=wrong)) == (403, "host")
    assert send_request(here, "GET", "/v1/node", host=None)[0] == 400
    for right in ("127.0.0.1", "localhost", f"LOCALHOST:{here.port}", "[::1]", f"[::1]:{here.port}"):
        assert send_request(here, "GET", "/v1/node", host=right)[0] == 200


def test_the_server_listens_on_loopback_only(here: RunningNode) -> None:
    with socket.create_connection((HOST, here.port)) as connection:
        assert connection.getpeername()[0] == "127.0.0.1"
    with open_listener(0) as other:
        assert other.getsockname()[0] == "127.0.0.1"


def test_a_busy_port_is_reported_in_one_sentence() -> None:
    with open_listener(0) as taken:
        port = taken.getsockname()[1]
        with pytest.raises(Refused, match=rf"Another program uses port {port}.*api_port") as refused:
            open_listener(port)
    assert refused.value.rule == "port-busy"


@pytest.mark.slow
def test_schema_is_complete_and_self_contained(here: RunningNode) -> None:
    status, _, body = send_request(here, "GET", "/schema/openapi.json", authorization=None)
    assert status == 200
    schema = json.loads(body)
    assert schema["openapi"].startswith("3.")
    paths = {(method, path) for path, methods in schema["paths"].items() for method in methods}
    assert ("post", "/v1/operations") in paths
    assert ("get", "/v1/events") in paths
    for methods in schema["paths"].values():
        for operation in methods.values():
            assert operation.get("description"), operation
    # Clients depend on schema names. If two types share a name, both get their module as a prefix.
    assert {name for name in schema["components"]["schemas"] if "_" in name} == {
        "money_PartAnswer",
        "orders_PartAnswer",
    }
    # Some clients use the titles of types instead.
    assert all(one["title"] == name for name, one in schema["components"]["schemas"].items())
    status, headers, page = send_request(here, "GET", "/schema", authorization=None)
    assert status == 200
    assert headers["content-type"].startswith("text/html")
    assert b"/v1/operations" in page
    assert b"<script" not in page
    assert b"//" not in page.replace(b"<!doctype html>", b"")


@pytest.mark.slow
def test_schema_has_readable_names_and_complete_arrays(here: RunningNode) -> None:
    arrays: list[dict[str, Any]] = []

    def collect(part: dict[str, Any]) -> dict[str, Any]:
        arrays.extend([part] if part.get("type") == "array" else [])
        return part

    schema = json.loads(send_request(here, "GET", "/schema/openapi.json")[2], object_hook=collect)
    names = [one["operationId"] for methods in schema["paths"].values() for one in methods.values()]
    assert len(names) == len(set(names))
    assert {"listProposals", "getProposal", "getBallotCertificate", "getCouncil", "submitOperation"} <= set(names)
    assert [name for name in names if not name.isalpha()] == []
    assert all("items" in array and "prefixItems" not in array for array in arrays)
    tuples = [array for array in arrays if "x-positions" in array]
    assert tuples
    assert all(one["minItems"] == one["maxItems"] == len(one["x-positions"]) for one in tuples)


def test_schema_describes_refusals_cbor_bodies_and_events(here: RunningNode) -> None:
    schema = json.loads(send_request(here, "GET", "/schema/openapi.json", authorization=None)[2])
    described = {(method, path): one for path, methods in schema["paths"].items() for method, one in methods.items()}
    for one in described.values():
        assert list(one["responses"])[1:] == ["4XX", "5XX"]
        assert one["responses"]["4XX"] == one["responses"]["5XX"] == {"$ref": "#/components/responses/Refusal"}
    content = schema["components"]["responses"]["Refusal"]["content"]
    assert content == {"application/json": {"schema": {"$ref": "#/components/schemas/Refusal"}}}
    refusal_schema = schema["components"]["schemas"]["Refusal"]
    assert set(refusal_schema["properties"]) == set(refusal_schema["required"]) == {"rule", "message"}
    cbor = {
        path
        for (_, path), one in described.items()
        if "application/cbor" in one.get("requestBody", {}).get("content", {})
    }
    bodies = [body for one in described.values() for body in (one.get("requestBody", {}), *one["responses"].values())]
    contents = [content for body in bodies for content in body.get("content", {}).items()]
    assert {media_type for media_type, content in contents if content.get("schema", {}).get("format") == "binary"} == {
        "application/cbor",
        "application/cbor-seq",
        "application/octet-stream",
        "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
        "application/zip",
        "*/*",
    }
    assert {media_type for media_type, content in contents if "schema" not in content} == set()
    council = "/v1/councils/{council}"
    operations = f"{council}/operations"
    contents_of = f"{operations}/{{operation}}/contents/{{index}}"
    of_councils = {f"{council}/{path}" for path in ("book/bank", "start", "arrived")}
    assert cbor == {"/v1/operations", "/v1/trace", "/v1/reading-passes", operations, contents_of, *of_councils}
    assert described["get", "/health"]["security"] == [{}]
    variants = described["get", "/v1/events"]["responses"]["200"]["content"]["text/event-stream"]["schema"]["items"][
        "oneOf"
    ]
    events = {
        one["properties"]["event"]["const"]: one["properties"]["data"]["contentSchema"]["$ref"] for one in variants
    }
    assert set(events) == set(EVENTS)
    assert {one.rpartition("/")[2] for one in events.values()} <= set(schema["components"]["schemas"])


def test_every_path_of_the_api_is_documented(here: RunningNode) -> None:
    _, _, body = send_request(here, "GET", "/schema/openapi.json")
    text = "".join(page.read_text() for page in Path(__file__).parents[3].glob("docs/reference/api/*.md"))
    for path, methods in json.loads(body)["paths"].items():
        for method in methods:
            assert f"## `{method.upper()} {path}`" in text, f"{method} {path}"


def test_refusals_are_typed(here: RunningNode, council: str) -> None:
    nowhere = format_operation_id(bytes(32))
    assert parse_refusal(send_request(here, "GET", "/v1/nothing")) == (404, "unknown-path")
    assert parse_refusal(wrong := send_request(here, "DELETE", "/v1/node")) == (405, "method")
    assert set(wrong[1]["allow"].split(", ")) == {"GET", "OPTIONS"}
    assert parse_refusal(send_request(here, "GET", f"/v1/councils/{nowhere}")) == (404, "unknown-council")
    assert parse_refusal(send_request(here, "GET", "/v1/councils/bafyshort")) == (400, "operation-text")
    assert parse_refusal(send_request(here, "GET", f"/v1/councils/{council}/operations/{nowhere}")) == (
        404,
        "unknown-operation",
    )
    assert parse_refusal(send_request(here, "GET", f"/v1/councils/{council}/motions/{council}")) == (
        404,
        "unknown-motion",
    )
    assert parse_refusal(send_request(here, "GET", f"/v1/councils/{council}/proposals/{council}")) == (
        404,
        "unknown-proposal",
    )
    assert parse_refusal(send_request(here, "GET", f"/v1/councils/{council}/operations/{council}/contents/9")) == (
        404,
        "unknown-content",
    )
    assert parse_refusal(send_request(here, "GET", "/v1/resolve")) == (400, "body")
    needs = msgspec.json.encode({"needs": [nowhere]})
    assert parse_refusal(send_request(here, "POST", f"/v1/councils/{council}/draft", needs)) == (
        404,
        "unknown-operation",
    )
    assert parse_refusal(send_request(here, "POST", f"/v1/councils/{council}/draft", b'{"needs": 3}')) == (400, "body")
    assert parse_refusal(send_request(here, "POST", f"/v1/councils/{council}/draft", b"{")) == (400, "body")
    assert parse_refusal(send_request(here, "POST", f"/v1/councils/{council}/draft", b"[" * 100_000)) == (400, "body")
    deep = send_request(here, "POST", f"/v1/councils/{council}/draft", b'{"x":' + b"[" * 100_000)
    assert parse_refusal(deep) == (400, "body")
    assert b"The limit is 16 levels." in deep[2]
    assert parse_refusal(send_request(here, "POST", "/v1/node/proofs", b'{"context": "abc"}')) == (400, "context")
    assert parse_refusal(silent := send_request(here, "POST", "/v1/node/proofs")) == (400, "body")
    assert b"it has no body." in silent[2]
    assert parse_refusal(send_request(here, "PUT", "/v1/petnames/ana", b'{"name": "x"}')) == (400, "person-text")
    away = f"/v1/peers/{format_node_key(bytes(32))}/away"
    for seconds in (b"1e308", b"1e18", b"0", b"-1"):
        assert parse_refusal(send_request(here, "PUT", away, b'{"seconds": %s}' % seconds)) == (400, "body")
    assert parse_refusal(send_request(here, "POST", "/v1/peers", b'{"address": "/ip4/1.2.3.4/tcp/1"}')) == (409, "peer")
    assert parse_refusal(send_request(here, "DELETE", f"/v1/joining/{nowhere}")) == (404, "unknown-request")


def test_bodies_are_bounded(here: RunningNode, council: str) -> None:
    cbor = {"content_type": "application/cbor"}
    large = bytes(300_000)
    assert parse_refusal(send_request(here, "POST", "/v1/operations", large, **cbor)) == (413, "size")
    json_body = b'{"needs": ["' + b"x" * 1_100_000 + b'"]}'
    assert parse_refusal(send_request(here, "POST", f"/v1/councils/{council}/draft", json_body)) == (413, "size")


def test_operations_are_received_as_cbor_and_checked(here: RunningNode) -> None:
    assert parse_refusal(send_request(here, "POST", "/v1/operations", b"\xa0", content_type="text/plain")) == (
        400,
        "content-type",
    )
    for body, media_type in product((b"\xa0", b"\x01", b"no CBOR"), ("application/cbor", "application/octet-stream")):
        status, rule = parse_refusal(send_request(here, "POST", "/v1/operations", body, content_type=media_type))
        assert (status, rule == "content-type") == (400, False)


class Member:
    """A member who signs operations herself and uses only the node's API."""

    def __init__(self, client: Client, council: str, seed: bytes) -> None:
        self.client = client
        self.council = council
        self.seed = seed

    def envelope(self, kind: str, body: dict[str, Any], *contents: Content, needs: tuple[str, ...] = ()) -> Envelope:
        """Return a signed operation that builds on the latest ones and on those in `needs`.
        contents: its attachments.
        """
        position = self.client.post(f"/v1/councils/{self.council}/draft", DraftAsked(needs=list(needs)), DraftAnswer)
        assert position.council == self.council
        assert set(needs) <= set(position.deps)
        deps = tuple(parse_operation_id(dep) for dep in position.deps)
        author = derive_public_key(self.seed)
        draft = Draft(
            parse_operation_id(self.council), author, position.depth, deps, 1_700_000_000_000, kind, body, contents
        )
        return draft.signed(self.seed)

    def submit(self, envelope: Envelope) -> Outcome:
        """Submit an operation to the node through its API, and return the outcome."""
        return self.client.send("/v1/operations", envelope.encode(), Outcome)


@pytest.fixture(scope="module")
def ana(here: RunningNode, council: str) -> Member:
    from folkmoot.engine.home.keystore import Keystore

    opened = Keystore(here.home.config.keys_dir).unlock("ana", PASSPHRASE.encode())
    return Member(here.home.client(), council, opened.device_seed)


def test_a_draft_is_signed_outside_and_submitted(ana: Member, council: str) -> None:
    envelope = ana.envelope(
        "comment.write", {"on": parse_operation_id(council), "text": 0}, Content(bytes(16), b"hm"), needs=(council,)
    )
    outcome = ana.submit(envelope)
    assert outcome.state == "accepted"
    assert outcome.without_effect is None
    assert ana.submit(envelope).state == "known"
    shown = ana.client.get(f"/v1/councils/{council}/operations/{outcome.id}", OperationAnswer)
    assert shown.kind == "comment.write"
    assert shown.contents[0].text == "hm"
    assert shown.author.name == "ana"
    raw = b"".join(ana.client.read(f"/v1/councils/{council}/operations/{outcome.id}/envelope"))
    assert raw == envelope.encode()


def test_a_members_odd_addresses_do_not_prevent_invitations(here: RunningNode, ana: Member, council: str) -> None:
    seed = bytes(range(32))
    proof = sign(seed, NODE_DOMAIN, node_message(parse_operation_id(council), derive_public_key(seed)))
    addresses = ["/ip4/127.0.0.1/udp/4747/quic-v1", *(f"/ip4/127.0.1.{number}/tcp/9" for number in range(15))]
    listed = {"node": derive_public_key(seed), "possession": proof, "addresses": addresses}
    assert ana.submit(ana.envelope("node.enrol", listed)).without_effect is None
    here.home.sign("node", "enrol", "--wait", "--seconds", PATIENCE)
    ticket = parse_ticket(here.home.sign("invite", "--json").json["ticket"])
    assert len(ticket.nodes[1].addresses) == 8


def test_an_operation_without_effect_is_reported(ana: Member, council: str) -> None:
    outcome = ana.submit(ana.envelope("comment.write", {"on": bytes(32), "text": 0}, Content(bytes(16), b"hm")))
    assert outcome.state == "accepted"
    assert outcome.without_effect
    assert outcome.id is not None
    shown = ana.client.get(f"/v1/councils/{council}/operations/{outcome.id}", OperationAnswer)
    assert shown.without_effect == outcome.without_effect


def test_operations_of_strangers_and_forgeries_are_refused(ana: Member) -> None:
    stranger = Member(ana.client, ana.council, bytes([7]) * 32)
    outcome = stranger.submit(stranger.envelope("member.absent", {}))
    assert (outcome.state, outcome.rule) == ("refused", "standing")
    good = ana.envelope("member.absent", {})
    forged = Envelope(msgspec.structs.replace(good.operation, signature=bytes(64)), good.contents)
    outcome = ana.submit(forged)
    assert (outcome.state, outcome.rule) == ("refused", "signature")


def test_a_client_gets_refusals_as_errors_on_request(here: RunningNode, ana: Member, council: str) -> None:
    good, other = ana.envelope("merge", {}), ana.envelope("member.absent", {})
    forged = Envelope(msgspec.structs.replace(other.operation, signature=bytes(64)), other.contents).encode()
    lost = Draft(parse_operation_id(council), derive_public_key(ana.seed), 9, (bytes(32),), 0, "member.absent", {})
    waiting = lost.signed(ana.seed).encode()
    cbor = {"content_type": "application/cbor"}
    for prefer in ("handling=strict", 'respond-async, Handling = "strict"; foo'):
        assert parse_refusal(send_request(here, "POST", "/v1/operations", forged, prefer=prefer, **cbor)) == (
            409,
            "signature",
        )
        assert parse_refusal(send_request(here, "POST", "/v1/operations", waiting, prefer=prefer, **cbor)) == (
            409,
            "waiting",
        )
    several, path = encode([good.encode(), forged]), f"/v1/councils/{council}/operations"
    status, rule = parse_refusal(
        response := send_request(here, "POST", path, several, prefer="handling=strict", **cbor)
    )
    assert (status, rule) == (409, "signature")
    assert b"1 of 2 operations were not accepted, but all others were" in response[2]
    for prefer in (None, "handling=lenient", "return=minimal"):
        assert send_request(here, "POST", "/v1/operations", forged, prefer=prefer, **cbor)[0] == 200
        assert send_request(here, "POST", path, several, prefer=prefer, **cbor)[0] == 200
    assert send_request(here, "POST", "/v1/operations", good.encode(), prefer="handling=strict", **cbor)[0] == 200


def test_dry_run_reports_refusals_and_stores_nothing(here: RunningNode, ana: Member, council: str) -> None:
    def dry_run(envelope: Envelope) -> Outcome:
        return ana.client.send("/v1/operations?dry=true", envelope.encode(), Outcome)

    heads = ana.client.get(f"/v1/councils/{council}/heads", HeadsAnswer)
    good, lost = (
        ana.envelope("merge", {}),
        Draft(parse_operation_id(council), derive_public_key(ana.seed), 9, (bytes(32),), 0, "merge", {}),
    )
    forged = Envelope(msgspec.structs.replace(good.operation, signature=bytes(64)), good.contents)
    stranger = Member(ana.client, council, bytes([7]) * 32)
    ineffective = ana.envelope("comment.write", {"on": bytes(32), "text": 0}, Content(bytes(16), b"hm"))
    assert (dry_run(good).state, dry_run(good).without_effect) == ("accepted", None)
    assert dry_run(forged).rule == "signature"
    assert dry_run(stranger.envelope("merge", {})).rule == "standing"
    assert dry_run(lost.signed(ana.seed)).state == "waiting"
    assert dry_run(ineffective).without_effect == "the operation on which it comments is not among its deps."
    assert dry_run(ana.envelope("member.return", {})).without_effect == "the member is not away."
    assert dry_run(ana.envelope("member.absent", {})).without_effect is None
    elsewhere = Draft(bytes([1]) * 32, derive_public_key(ana.seed), 9, (bytes(32),), 0, "merge", {}).signed(ana.seed)
    assert dry_run(elsewhere).rule == "unknown-council"
    cbor = {"content_type": "application/cbor", "prefer": "handling=strict"}
    assert parse_refusal(send_request(here, "POST", "/v1/operations?dry=true", forged.encode(), **cbor)) == (
        409,
        "signature",
    )
    by_teller = ana.envelope("teller.decline", {"ballot": bytes(32), "rule": "notice"})
    assert parse_refusal(send_request(here, "POST", "/v1/operations?dry=true", by_teller.encode(), **cbor)) == (
        409,
        "dry-run",
    )
    founding = ana.client.read(f"/v1/councils/{council}/operations/{council}/envelope")
    assert ana.client.send("/v1/operations?dry=true", b"".join(founding), Outcome).state == "known"
    assert ana.client.get(f"/v1/councils/{council}/heads", HeadsAnswer) == heads
    assert ana.submit(good).state == "accepted"


def test_an_operation_with_unknown_dependencies_waits(ana: Member, council: str) -> None:
    draft = Draft(parse_operation_id(council), derive_public_key(ana.seed), 9, (bytes(32),), 0, "member.absent", {})
    outcome = ana.submit(draft.signed(ana.seed))
    assert outcome.state == "waiting"
    assert outcome.message == "It is waiting for earlier operations that have not arrived here yet (1)."


def test_large_attachment_is_uploaded_after_its_operation(here: RunningNode, ana: Member, council: str) -> None:
    contents = (Content(bytes(16), b"Plans"), Content(b"s" * 16, b"see the file"), Content(b"t" * 16, bytes(100_000)))
    envelope = ana.envelope("proposal.open", {"title": 0, "text": 1, "files": [2]}, *contents)
    thin = Envelope(envelope.operation, select_inline_contents(contents))
    assert thin.contents[2] is None
    outcome = ana.submit(thin)
    assert outcome.state == "accepted"
    path = f"/v1/councils/{council}/operations/{outcome.id}/contents/2"
    assert parse_refusal(send_request(here, "GET", path)) == (404, "unknown-content")
    cbor = {"content_type": "application/cbor"}
    wrong = encode([b"t" * 16, bytes(99_999)])
    assert parse_refusal(send_request(here, "PUT", path, wrong, **cbor)) == (409, "content-hash")
    assert parse_refusal(send_request(here, "PUT", path, encode([1, 2]), **cbor)) == (400, "content")
    events = ana.client.events(council, seconds=60)
    assert next(events).name == "ready"
    for _ in range(2):  # a client that missed the answer sends the file again, which is no new event
        ana.client.send(path, encode([b"t" * 16, bytes(100_000)]), Accepted, method="PUT")
    assert next(events) == Event("attachment", {"council": council, "operation": outcome.id, "attachments": [2]})
    ana.submit(ana.envelope("merge", {}))
    assert next(events).name == "operation"
    events.close()
    status, headers, body = send_request(here, "GET", path)
    assert (status, body) == (200, bytes(100_000))
    # A member's file must never run as a page of this node.
    assert headers["content-disposition"] == "attachment"
    assert headers["x-content-type-options"] == "nosniff"
    assert headers["content-security-policy"] == "sandbox"


def test_events_report_changes(ana: Member, council: str) -> None:
    events = ana.client.events(council, seconds=60)
    assert next(events).name == "ready"
    outcome = ana.submit(
        ana.envelope(
            "comment.write",
            {"on": parse_operation_id(council), "text": 0},
            Content(bytes(16), b"yes"),
            needs=(council,),
        )
    )
    event = next(events)
    assert event.name == "operation"
    assert event.data["operation"] == outcome.id
    assert event.data["council"] == council
    assert event.data["words"] == "ana commented on the council"
    events.close()


def test_wait_returns_the_result_or_times_out(ana: Member, council: str) -> None:
    answer = ana.client.wait(council, lambda: ana.client.get(f"/v1/councils/{council}", CouncilAnswer), 60)
    assert answer.name == "Mill"
    with pytest.raises(TimeoutError):
        ana.client.wait(council, lambda: None, 0.05)


def test_the_node_reports_its_state_without_secrets(here: RunningNode) -> None:
    answer = here.home.client().get("/v1/node", NodeAnswer)
    assert answer.port == here.port
    assert answer.pid == os.getpid()
    assert answer.peer.startswith("12D3KooW")
    _, _, body = send_request(here, "GET", "/v1/node")
    for secret in (here.node.keys.host_seed, here.node.keys.teller_seed):
        assert secret.hex() not in body.decode()


def test_token_is_created_once_and_readable_only_by_its_owner(tmp_path: Path) -> None:
    tmp_path.chmod(0o700)
    path = tmp_path / "api.token"
    token = ensure_token(path)
    assert len(token) >= 40
    assert ensure_token(path) == token == read_token(path)
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    path.chmod(0o644)
    with pytest.raises(Refused, match="Other users of this computer could read"):
        read_token(path)
    path.chmod(0o600)
    for rubbish in (b"\n", bytes(44), b"\xff\xfe"):
        path.write_bytes(rubbish)
        with pytest.raises(Refused, match=r"contains no token\. Restart the node"):
            read_token(path)
        assert ensure_token(path) not in ("", token)


def test_without_a_node_the_client_says_how_to_start_one(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    with pytest.raises(Refused, match=r"Folkmoot is not running here .*moot node") as refused:
        home.client()
    assert refused.value.rule == "no-node"
    (port,) = free_ports(1)
    ensure_token(home.config.token_path)
    # A node that was killed leaves its file behind.
    home.config.run_path.write_text(json.dumps({"pid": 1, "port": port}))
    with pytest.raises(Refused, match="Folkmoot is not running here"):
        home.client().get("/v1/node", NodeAnswer)
    home.config.run_path.write_text("{}")
    with pytest.raises(Refused, match="is damaged"):
        home.client()


@pytest.mark.parametrize("error", [ConnectionResetError, ConnectionAbortedError])
def test_a_node_that_ends_while_the_client_connects_is_reported_as_stopped(tmp_path, monkeypatch, error):
    home = Home(tmp_path / "home")
    ensure_token(home.config.token_path)
    home.config.run_path.write_text(json.dumps({"pid": 1, "port": 1}))

    def connect(*_):
        raise error  # A real listener would have to close between two system calls of `socket.connect`.

    monkeypatch.setattr(socket, "create_connection", connect)
    with pytest.raises(Refused, match="The node stopped before it answered"):
        home.client().get("/v1/node", NodeAnswer)


def test_another_program_on_the_port_is_detected(tmp_path: Path) -> None:
    home = Home(tmp_path / "home")
    ensure_token(home.config.token_path)
    with open_listener(0) as other:
        other.setblocking(True)
        home.config.run_path.write_text(json.dumps({"pid": 1, "port": other.getsockname()[1]}))

        def answer(reply: bytes) -> None:
            connection, _ = other.accept()
            with connection:
                connection.recv(65536)
                connection.sendall(reply)

        for reply, rule in (
            (b"HTTP/1.1 500 No\r\ncontent-length: 2\r\n\r\nno", "answer"),
            (b"SSH-2.0-OpenSSH\r\n", "node-stopped"),
            (b"HTTP/1.1 200 Yes\r\ncontent-length: 17\r\n\r\n" + b'{"version":"0.0"}', "node-version"),
        ):
            thread = threading.Thread(target=answer, args=(reply,))
            thread.start()
            with pytest.raises(Refused) as refused:
                home.client().get("/v1/node", NodeAnswer)
            thread.join()
            assert refused.value.rule == rule


def test_a_request_on_a_closing_connection_is_repeated_if_safe(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        "folkmoot.client.connection._IDLE_SECONDS", float("inf")
    )  # independent of this computer's speed
    home = Home(tmp_path / "home")
    ensure_token(home.config.token_path)
    methods: list[bytes] = []
    with open_listener(0) as other:
        other.setblocking(True)
        home.config.run_path.write_text(json.dumps({"pid": 1, "port": other.getsockname()[1]}))

        def answer_once_each() -> None:
            for _ in range(2):
                connection, _ = other.accept()
                with connection:
                    methods.append(connection.recv(65536)[:4])
                    connection.sendall(b"HTTP/1.1 200 Yes\r\ncontent-length: 1\r\n\r\n1")
                    methods.append(connection.recv(65536)[:4])

        thread = threading.Thread(target=answer_once_each)
        thread.start()
        client = home.client()
        # Requests that only read are repeated; requests that may have changed something are not.
        assert [client.get("/one", int), client.get("/two", int)] == [1, 1]
        with pytest.raises(Refused, match="check whether your command took effect before you repeat it"):
            client.post("/three", {}, int)
        thread.join()
    assert methods == [b"GET ", b"GET ", b"GET ", b"POST"]


def test_two_nodes_cannot_share_a_home(here: RunningNode) -> None:
    done = here.home.moot("node", "run")
    assert done.code == 1
    assert "A node is already running for" in done.err
    assert Config(here.home.path).run_path.exists()


def test_operations_of_one_kind_are_listed(here: RunningNode, ana: Member, council: str) -> None:
    path = f"/v1/councils/{council}/operations"
    body = {"on": parse_operation_id(council), "text": 0}
    ids = [
        ana.submit(ana.envelope("comment.write", body, Content(bytes(16), text), needs=(council,))).id
        for text in (b"one", b"two", b"three")
    ]
    listed = ana.client.get(path, list[OperationAnswer], kind="comment.write")
    assert [one.id for one in listed][-3:] == ids
    assert {one.kind for one in listed} == {"comment.write"}
    everything = ana.client.get(path, list[OperationAnswer])
    assert everything[0].id == council
    assert ana.client.get(path, list[OperationAnswer], after=ids[0], most=1)[0].id == ids[1]
    assert ana.client.get(path, list[OperationAnswer], kind="app.none") == []
    assert parse_refusal(send_request(here, "GET", f"{path}?after={format_operation_id(bytes(32))}")) == (
        404,
        "unknown-operation",
    )


def test_a_title_is_resolved_among_one_kind_by_both_of_its_names(here: RunningNode, council: str) -> None:
    here.home.sign("propose", "A bench", "--text", "Of larch.", "-c", council)

    def resolve(kind: str) -> Any:
        status, _, body = send_request(here, "GET", f"/v1/resolve?what=A+bench&kind={kind}")
        return json.loads(body) if status == 200 else json.loads(body)["rule"]

    (found,) = resolve("proposal")
    assert resolve(found["kind"]) == [found]
    assert resolve("ballot") == resolve("ballot.open") == []
    assert resolve("nonsense") == "body"


def check_closed_streams_are_cleaned_up(here: RunningNode, host: str, path: str, headers: dict[str, str]) -> None:
    """Open streams of events, and close them before or after the first event. Each subscription must end."""
    subscriptions: queue.SimpleQueue[Subscription] = queue.SimpleQueue()
    subscribe, client = here.node.service.subscribe, here.home.client()

    def watch(*args: Any) -> Subscription:
        subscription = subscribe(*args)
        subscriptions.put(subscription)
        return subscription

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(here.node.service, "subscribe", watch)
        for reads in (True, False) * 10:
            with contextlib.closing(http.client.HTTPConnection(host)) as connection:
                connection.request("GET", path, headers=headers)
                if reads:
                    with contextlib.closing(connection.getresponse()) as page:
                        assert b"ready" in next(line for line in page if line.startswith(b"event:"))
            subscription = subscriptions.get(timeout=float(PATIENCE))
            # Each request lets the node take further steps.
            assert any(subscription._closed for _ in range(1000) if client.get("/v1/node", NodeAnswer))
    # Trio would warn about a generator that was abandoned half-way, and warnings are errors.
    gc.collect()


@pytest.mark.slow
@pytest.mark.parametrize("brief", ["true", "false"])
def test_disconnected_client_leaves_no_subscription(here: RunningNode, brief: str) -> None:
    headers = {"authorization": f"Bearer {read_token(here.home.config.token_path)}"}
    check_closed_streams_are_cleaned_up(here, f"{HOST}:{here.port}", f"/v1/events?brief={brief}", headers)


@pytest.mark.slow
def test_closed_hall_page_leaves_no_subscription(here: RunningNode, ana: Member, council: str) -> None:
    url = ana.client.get("/v1/hall", HallAnswer).url
    host, headers = url.removeprefix("http://"), {"origin": url, "content-type": "application/json"}
    with contextlib.closing(http.client.HTTPConnection(host)) as connection:
        connection.request("POST", "/challenge", "{}", headers)
        challenge = json.loads(connection.getresponse().read())["challenge"]
        signature = sign(ana.seed, SESSION_DOMAIN, encode([url, bytes.fromhex(challenge)])).hex()
        answer = {"key": format_did_key(derive_public_key(ana.seed)), "challenge": challenge, "signature": signature}
        connection.request("POST", "/session", json.dumps(answer), headers)
        cookie = connection.getresponse().headers["set-cookie"].partition(";")[0]

    check_closed_streams_are_cleaned_up(here, host, f"/c/{council}/events", {"cookie": cookie})
