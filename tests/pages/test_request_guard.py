"""Tests of which requests a council's web server refuses, and of the security headers that it sends."""

import json

import pytest
from playwright.sync_api import expect

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.views.schemas.hall import DoorAnswer, DoorAsked, KnockAnswer, KnockAsked
from folkmoot.views.schemas.people import MemberAnswer
from folkmoot.web.server.input_lock import INPUT_LOCK_HASH
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.ids import format_did_key, format_operation_id
from folkmoot_protocol.keys import REVOCATION_DOMAIN, sign
from tests.pages.halls import CLEO, Phones, RunningHall
from tests.pages.raw_requests import send_request


@pytest.mark.parametrize("host", ["evil.test", "127.0.0.1", "localhost", ""])
def test_request_for_another_host_name_is_refused(hall: RunningHall, host: str) -> None:
    answer = send_request(hall, "GET", "/", host=host)
    assert answer.status == 421
    assert hall.url in answer.said.decode()


@pytest.mark.parametrize("origin", [{}, {"origin": "https://evil.test"}, {"origin": "null"}])
def test_page_of_another_site_cannot_submit_operations(hall: RunningHall, origin: dict[str, str]) -> None:
    assert send_request(hall, "POST", "/challenge", "{}", **origin).status == 403
    assert send_request(hall, "POST", "/challenge", "{}", origin=hall.url).status == 200


def test_every_response_has_security_headers(hall: RunningHall) -> None:
    for path, status in (("/open", 200), ("/", 403), ("/nothing", 404)):
        answer = send_request(hall, "GET", path)
        assert answer.status == status
        policy = answer.headers["content-security-policy"]
        assert policy.startswith(f"default-src 'none'; script-src {hall.url}/static/ {INPUT_LOCK_HASH};")
        assert "frame-ancestors 'none'" in policy
        assert answer.headers["cache-control"] == "no-store"
        assert answer.headers["x-content-type-options"] == "nosniff"


def test_missing_page_looks_like_a_members_only_page(hall: RunningHall) -> None:
    pages = [
        send_request(hall, "GET", path, accept="text/html") for path in ("/nothing", "/c/nothing", "/c/nothing/b/x")
    ]
    assert {b"This page is for members." in page.said for page in pages} == {True}


@pytest.mark.slow
def test_revoked_phone_is_signed_out(phones: Phones, hall: RunningHall) -> None:
    council = hall.world.council
    cleo = next(one.membership for one in council.head.members.values() if one.person == CLEO.key)
    proofs = CLEO.enrolment(cleo, 1)
    body = {"membership": cleo, **{name: proofs[name] for name in ("device", "grant", "possession")}}
    hall.node.say(CLEO, council.id, "device.enrol", body)
    client, roll = Client(load_config(hall.node.home)), f"/v1/councils/{format_operation_id(council.id)}/roll"
    client.wait(None, lambda: any(one.devices[1:] for one in client.get(roll, list[MemberAnswer])) or None, 60)
    phone = phones.of(CLEO, 1)
    grant = sign(CLEO.seed, REVOCATION_DOMAIN, revocation_message(council.id, cleo, CLEO.device(1)))
    hall.node.say(CLEO, council.id, "device.revoke", {"membership": cleo, "device": CLEO.device(1), "grant": grant})
    # The session is still valid, but the hall checks the roll each time.
    while phone.goto(hall.path).status != 403:  # type: ignore[union-attr]  # the teller signs the epoch shortly
        pass
    expect(phone.get_by_role("heading", name="This device can no longer act for you.")).to_be_visible()
    # 'moot hall' signs in with a new key, and the removed phone stays removed.
    door = client.post("/v1/hall/doors", DoorAsked(person=format_did_key(CLEO.key), name="Cleo"), DoorAnswer)
    phone.goto(door.url)
    phone.get_by_role("button", name="Yes, it’s me").click()
    expect(phone.get_by_text("Now type your passphrase")).to_be_visible()
    knocked = client.post("/v1/hall/knocks", KnockAsked(url=door.url), KnockAnswer)
    assert knocked.device not in (None, format_did_key(CLEO.device(1)))


def test_oversized_form_is_refused(hall: RunningHall) -> None:
    text = json.dumps({"text": "1" * 70_000})
    headers = {"origin": hall.url, "content-type": "application/json"}
    assert send_request(hall, "POST", "/open", text, **headers).status == 413
