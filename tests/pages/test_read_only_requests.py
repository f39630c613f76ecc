"""Tests of GET requests to the council's web server: they write nothing, and reveal no administrator's data."""

import json
import re

from folkmoot_protocol.ids import format_did_key
from tests.pages.halls import ADA, BEN, RunningHall
from tests.pages.other_councils import EVE
from tests.pages.raw_requests import post_json, send_request, sign_in_headers


def test_reading_pages_writes_no_operations(hall: RunningHall) -> None:
    # The computer that counts for Oak Yard is off, so that no other operations are written there meanwhile.
    path, eve = hall.place(hall.others["Oak Yard"]).removeprefix(hall.url), sign_in_headers(hall, EVE)
    before = post_json(hall, f"{path}/draft", {"needs": []}, **eve).json
    seen, to_visit = set[str](), [path]
    while to_visit and len(seen) < 20:
        seen.add(page := to_visit.pop())
        answer = send_request(hall, "GET", page, cookie=eve["cookie"])
        assert answer.status == 200, page
        links = re.findall(r'href="([^"#?]+)"', answer.said.decode(errors="replace"))
        to_visit += [link for link in links if link.startswith(path) and link not in seen and link not in to_visit]
    assert len(seen) == 20
    after = post_json(hall, f"{path}/draft", {"needs": []}, **eve).json
    assert (before["deps"], before["depth"]) == (after["deps"], after["depth"])


def test_administrators_data_is_not_served(hall: RunningHall) -> None:
    token = (hall.node.home / "api.token").read_text().strip()
    ada = sign_in_headers(hall, ADA)
    for path in ("/v1/node", "/v1/councils", "/v1/peers", "/v1/backup", "/metrics", "/v1/branches"):
        for headers in ({}, {"authorization": f"Bearer {token}"}, {"cookie": ada["cookie"]}):
            assert send_request(hall, "GET", path, **headers).status == 404, path
    # The administrator's own names for people stay private.
    hall.node.ask("PUT", f"/v1/petnames/{format_did_key(BEN.key)}", json.dumps({"name": "Grumbler"}).encode())
    us = send_request(hall, "GET", f"{hall.path.removeprefix(hall.url)}/us", cookie=ada["cookie"]).said.decode()
    hall.node.ask("PUT", f"/v1/petnames/{format_did_key(BEN.key)}", b'{"name": null}')
    assert "Ben" in us
    assert "Grumbler" not in us


def test_scripts_are_cached_as_immutable_under_a_content_hash(hall: RunningHall) -> None:
    page = send_request(hall, "GET", "/open").said.decode()
    script = re.search(r"/static/[0-9a-f]{12}/[\w-]+\.js", page)
    assert script is not None
    assert "immutable" in send_request(hall, "GET", script[0]).headers["cache-control"]
    assert send_request(hall, "GET", re.sub("[0-9a-f]{12}", "0" * 12, script[0])).status != 200
