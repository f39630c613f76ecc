"""Tests of repeating a vote that was not opened, or a withdrawn proposal, without typing it again."""

import time
from typing import Any

import pytest
from playwright.sync_api import expect

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.views.schemas.ballots import BallotAnswer, SettledAnswer
from folkmoot_protocol.ids import format_operation_id
from tests.pages.editor import propose_text
from tests.pages.halls import ADA, BEN, Phones, RunningHall, find_barriers
from tests.support.harness.repetitions import covered_by


def open_vote(hall: RunningHall, title: str, text: str, end: int) -> str:
    """Open a vote as Ada that ends in `end` ms, wait until the teller accepts or refuses it, and return its id."""
    council, client = hall.world.council.id, Client(load_config(hall.node.home))
    path = f"/v1/councils/{format_operation_id(council)}"
    epoch = bytes.fromhex(hall.node.ask("POST", f"{path}/draft", b"{}")["epoch_digest"])
    question = {"rule": "approval/1", "options": ["Red", "Green"]}
    body: dict[str, Any] = {"epoch": epoch, "question": question, "title": 0, "text": 1}
    body["deadline"] = time.time_ns() // 1_000_000 + end
    ballot = format_operation_id(hall.node.say(ADA, council, "ballot.open", body, [title, text]))
    client.wait(None, lambda: client.get(f"{path}/ballots/{ballot}", BallotAnswer).state != "waiting" or None, 60)
    assert client.get(f"{path}/settled", SettledAnswer).settled
    return ballot


@pytest.mark.slow
def test_a_vote_that_was_not_opened_is_asked_again_with_one_press(phones: Phones, hall: RunningHall) -> None:
    ballot = open_vote(hall, "Which colour for the door?", "We paint on Saturday.", 600_000)
    phone = phones.of(BEN)
    phone.goto(f"{hall.path}/b/{ballot}")
    expect(phone.get_by_text("This vote was not opened: it would have ended too soon.")).to_be_visible()
    phone.get_by_role("button", name="Ask with more time").click()
    phone.wait_for_url(lambda url: "/b/" in url and ballot not in url)
    expect(phone.get_by_role("heading", name="Which colour for the door?")).to_be_visible()
    expect(phone.get_by_role("checkbox", name="Green")).to_be_visible()
    expect(phone.get_by_text("We paint on Saturday.")).to_be_visible()


@pytest.mark.long
@covered_by(
    "tests/unit/web/pages/test_repetitions.py::test_repeating_a_proposal_prefills_the_form",
    "tests/pages/test_talks.py::test_a_talk_becomes_a_proposal_with_its_file",
    "tests/pages/test_withdrawals.py::test_every_action_can_be_undone",
)
def test_withdrawn_proposal_is_proposed_again_with_its_files(phones: Phones, hall: RunningHall) -> None:
    phone = phones.of(ADA)
    phone.goto(f"{hall.path}/new?what=proposal")
    phone.get_by_label("What should happen?").fill("A summer camp")
    phone.get_by_label("The text").fill("By the lake, in July.")
    phone.get_by_label("Pictures or other files").set_input_files(
        {"name": "what to bring.txt", "mimeType": "text/plain", "buffer": b"A tent."}
    )
    propose_text(phone)
    phone.wait_for_url("**/p/**")
    before = phone.url
    phone.locator("#rarely > summary").click()
    phone.get_by_role("button", name="Withdraw my proposal").click()
    again = phone.get_by_role("link", name="Propose the same again")
    expect(again).to_be_visible()
    assert find_barriers(phone) == []
    again.click()
    expect(phone.get_by_label("What should happen?")).to_have_value("A summer camp")
    expect(phone.get_by_role("checkbox", name="what to bring.txt")).to_be_checked()
    propose_text(phone)
    phone.wait_for_url(lambda url: "/p/" in url and url != before)
    expect(phone.get_by_text("By the lake, in July.")).to_be_visible()
    expect(phone.get_by_text("what to bring.txt")).to_be_visible()
