"""Browser tests of secret votes: allowing them, asking a question, encrypting on the phone, and the result."""

import json
from collections.abc import Callable
from typing import Any

import pytest
from playwright.sync_api import Page, expect

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot_protocol.council.voting.certificate import read_certificate, verify_certificate
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import Draft, decode_envelope
from folkmoot_protocol.secret_ballots.threshold_encryption import verify_sealed_vote
from folkmoot_protocol.secret_ballots.vote_encoding import count_points
from tests.attacks.councils import membership
from tests.pages.halls import BEN, Phones, RunningHall, find_barriers, put_phone_away, wait_until_idle
from tests.pages.raw_requests import post_json, send_request, sign_in_headers
from tests.pages.secret_councils import LEO, MIA, UMA, VIC, WIM
from tests.pages.shortcuts import fetch_text, sign_in_phone
from tests.pages.test_counting_rules import (
    choose_block,
    choose_project,
    give_points,
    give_scores,
    rank_options,
    tick_options,
)
from tests.pages.votes import expect_queued, expect_sent
from tests.support.councils.small_councils import Person, World
from tests.support.harness.repetitions import covered_by
from tests.support.pages.phone_votes import MONEY, NAMES, TASKS, send_vote

KEPT = """async () => {
  const { names, kept } = await import(STATIC + '/browser_storage.js');
  const values = await Promise.all((await names()).filter((name) => !/^(device$|asked |councils |owner )/.test(name)).map(kept));
  const isPublic = (value) => ['id,revision,depth,time,since', 'name,id,kind,subject'].includes(Object.keys(value).join());  // every member sees that of a vote
  const { receipt = '{}', ...session } = sessionStorage;
  const { member, headers, time, hasArrived, ...rest } = JSON.parse(receipt);  // headers are in the log
  return JSON.stringify([values.filter((value) => !isPublic(value)), {...localStorage}, {...session, ...rest}]);
}"""
"""A script that returns what the pages have stored on a phone.

It leaves out the phone's key, the list of its councils, and the server's data about votes in which nothing is chosen
yet.
"""


_FOCUSED_LABEL = """() => {
  const { ariaLabel, labels, textContent } = document.activeElement;
  return (ariaLabel ?? labels?.[0]?.textContent ?? textContent).trim();
}"""
"""A script that returns the text which a screen reader announces for the focused element."""


def use_smallest_screen(phone: Page) -> Page:
    """Set a phone's screen to the smallest supported size, and return its page."""
    phone.set_viewport_size({"width": 320, "height": 640})
    return phone


def assert_accessible_and_fits(phone: Page) -> None:
    """Check that the page is accessible, and fits the width of the smallest phone."""
    assert find_barriers(phone) == []
    assert phone.evaluate("document.documentElement.scrollWidth") == 320


def tab_and_press(phone: Page, name: str, key: str = "Enter") -> None:
    """Move to an element with the Tab key, as people without a mouse do, and press a key there."""
    for _ in range(60):
        label = phone.evaluate(_FOCUSED_LABEL)
        if label.startswith(name):
            return phone.keyboard.press(key)
        phone.keyboard.press("Tab")
    raise AssertionError(f"{name} cannot be reached")


def sealed_by(hall: RunningHall, world: World, who: Person, ballot: str) -> dict[str, Any]:
    """Return someone's encrypted vote from the log, after verifying its proofs."""
    path, voter = f"/v1/councils/{format_operation_id(world.council.id)}", format_operation_id(membership(world, who))
    client = Client(load_config(hall.node.home))
    votes = hall.node.ask("GET", f"{path}/ballots/{ballot}")["votes"]
    cast: dict[str, Any] = next(one["cast"] for one in votes if one["voter"]["membership"] == voter)
    secret = hall.node.ask("POST", f"{path}/ballots/{ballot}/draft", json.dumps({"membership": voter}).encode())[
        "secret"
    ]
    envelope = decode_envelope(b"".join(client.read(f"{path}/operations/{cast['cast']}/envelope")))
    (part,) = (content.data for content in envelope.contents if content is not None)
    verify_sealed_vote(
        part,
        [bytes.fromhex(key) for key in secret["keys"]],
        count_points(secret["options"]),
        bytes.fromhex(secret["context"]),
    )
    return cast


@pytest.mark.long
def test_members_allow_and_hold_a_secret_vote(phones: Phones, hall: RunningHall) -> None:
    """Leo asks the other members to allow secret votes; then he holds one, and Mia votes twice."""
    world = hall.others["Fern Way"]
    leo = use_smallest_screen(sign_in_phone(phones, LEO))
    leo.goto(f"{hall.place(world)}/new?what=vote")
    leo.get_by_text("Should we allow secret votes?").click()
    expect(leo.locator(".effect")).to_contain_text("be secret.")
    expect(leo.get_by_text("They will once 2 of us agree.")).to_be_visible()
    expect(leo.get_by_text("may be too old for this")).to_be_visible()
    expect(leo.get_by_role("radio", name="Only")).to_have_count(0)
    assert_accessible_and_fits(leo)
    leo.get_by_role("button", name="Ask the others to allow it").click()
    expect(leo.get_by_role("heading", name="Change how we decide?")).to_be_visible()
    motion = leo.url.rpartition("/")[2]
    put_phone_away(leo)
    assert "Someone has already asked" in fetch_text(hall, LEO, f"{hall.place(world)}/new?what=vote")
    hall.node.say(MIA, world.council.id, "motion.assent", {"motion": parse_operation_id(motion)}, needs=[motion])
    hall.ballot_keys(world)

    leo.goto(f"{hall.place(world)}/new?what=vote")
    leo.get_by_label("What do you want to know?").fill("Do we ask Tom to leave?")
    # If Tom owned the counting computer, he could see how each person voted on him: the page warns of that beforehand.
    leo.locator("[data-act=ask]").evaluate(
        "(form) => Object.assign(form.dataset, { alone: 'Tom', looks: 'He could look.' })"
    )
    leo.get_by_label("What can people answer?").fill("tom\nMia")
    leo.get_by_role("radio", name="Only the administrator").check()
    leo.get_by_role("button", name="Ask everyone").click()
    expect(leo.get_by_text("He could look.")).to_be_visible()
    leo.get_by_label("What can people answer?").fill("")
    leo.get_by_role("radio", name="Everyone, straight away").check()
    tab_and_press(leo, "Everyone, straight away", "ArrowDown")
    tab_and_press(leo, "Everyone, after the end", "ArrowDown")
    expect(leo.get_by_role("radio", name="Secret: only the administrator of the counting computer")).to_be_checked()
    readers = "No one sees how you voted, but whoever runs the server could find out: it is also the counting computer."
    expect(leo.get_by_text(readers)).to_be_visible()
    assert_accessible_and_fits(leo)
    tab_and_press(leo, "Ask everyone")
    expect(leo.get_by_role("button", name="Vote", exact=True)).to_be_visible()

    put_phone_away(leo)
    mia = use_smallest_screen(sign_in_phone(phones, MIA))
    mia.goto(leo.url)
    expect(mia.get_by_text(readers)).to_be_in_viewport()
    mia.get_by_label("More about this vote").click()
    expect(mia.get_by_text("If everyone votes the same way, everyone knows how each person voted.")).to_be_visible()
    expect(
        mia.get_by_text("Its administrator could change the page, see your answer, or send a different one.")
    ).to_be_visible()
    expect(mia.get_by_text("run by three people, no one could find out alone")).to_be_visible()
    assert_accessible_and_fits(mia)
    mia.get_by_label("More about this vote").click()
    mia.get_by_text("Does this strongly affect you?").click()
    # On the page of a secret vote, the phone must not store drafts either.
    mia.get_by_label("How, and what would help?").fill("I would say yes.")
    tab_and_press(mia, "Yes", "Space")
    tab_and_press(mia, "Vote")
    expect(mia.get_by_text("You cannot look up your answer later.")).to_be_visible()
    expect(mia.locator("#bar")).to_contain_text("Until ")
    assert_accessible_and_fits(mia)
    mia.get_by_role("link", name="Change my vote").click()
    wait_until_idle(mia)
    assert mia.locator("[name=choice]:checked").count() == 0
    mia.get_by_role("radio", name="No", exact=True).check()
    send_vote(mia, "No")
    assert mia.evaluate(KEPT) == "[[],{},{}]"
    expect(mia.locator("#says")).to_have_text("none yet")
    cast = sealed_by(hall, world, MIA, leo.url.rpartition("/")[2])
    assert (cast["choice"], cast["revision"]) == (None, 1)


@pytest.mark.long
def test_a_secret_result_shows_all_votes_without_names(phones: Phones, hall: RunningHall) -> None:
    world = hall.others["Birch Close"]
    (ballot,) = world.council.ballot_box.ballots
    phone = use_smallest_screen(sign_in_phone(phones, VIC))
    phone.goto(f"{hall.place(world)}/b/{format_operation_id(ballot)}")
    expect(phone.get_by_role("heading", level=1)).to_have_text("Chosen: Oak.")
    expect(phone.locator("[data-fate=counted]")).to_be_visible()
    phone.get_by_text("More details").click()
    phone.get_by_text("All votes, without names", exact=True).click()
    expect(phone.get_by_role("listitem").filter(has_text="Oak, then Elm, then Ash")).to_have_text(
        "2 Oak, then Elm, then Ash"
    )
    expect(phone.get_by_text("Everyone’s votes")).to_have_count(0)
    phone.get_by_text("How we know that the result is right").click()
    expect(phone.get_by_text("has signed this result. Before opening the votes, it shuffled them")).to_be_visible()
    assert_accessible_and_fits(phone)
    with phone.expect_download() as proof:
        phone.get_by_role("link", name="Download the proof").click()
    assert verify_certificate(read_certificate(proof.value.path().read_bytes())).refusal is None


def test_hall_refuses_invalid_secret_votes(hall: RunningHall) -> None:
    """The rules must allow a secret vote, and an outdated page must not send a choice without encryption."""
    response = post_json(hall, f"{hall.path.removeprefix(hall.url)}/secrecy", {}, **sign_in_headers(hall, BEN))
    assert (response.status, response.json["rule"]) == (400, "secret-rules")
    assert response.json["message"].startswith("Your rules do not allow secret votes yet.")

    world = hall.others["Birch Close"]
    path, _, ballot = hall.asks("Who leaves?", world=world, secret=True).removeprefix(hall.url).partition("/b/")
    headers = sign_in_headers(hall, UMA)
    position = post_json(hall, f"{path}/draft", {"needs": [ballot]}, **headers).json
    deps = tuple(sorted(parse_operation_id(dep) for dep in position["deps"]))
    body = {"ballot": parse_operation_id(ballot), "revision": 0, "choice": "yes"}
    envelope = Draft(
        world.council.id, UMA.device(), position["depth"], deps, position["now"], "ballot.cast", body
    ).signed(UMA.device_seed())
    response = send_request(
        hall,
        "POST",
        "/operations",
        envelope.encode(),
        **{"origin": hall.url, "content_type": "application/cbor", **headers},
    )
    assert response.json["rule"] == "cast-secret"
    assert "nothing was sent" in response.json["message"]
    votes = hall.node.ask("GET", f"/v1/councils/{format_operation_id(world.council.id)}/ballots/{ballot}")["votes"]
    assert [one["cast"] for one in votes] == [None] * 3


@pytest.mark.long
@pytest.mark.parametrize(
    ("rule", "options", "question", "answer"),
    [
        ("consent/1", (), {}, choose_block),
        ("approval/1", NAMES, {}, tick_options),
        ("score/1", NAMES, {"settings": {"best": 5}}, give_scores),
        ("schulze-winning/1", NAMES, {}, rank_options),
        ("equal-shares-cost/1", TASKS, MONEY, choose_project),
        ("equal-shares-points/1", TASKS, MONEY, give_points),
    ],
)
@covered_by(
    "tests/pages/test_counting_rules.py::test_vote_under_each_rule_is_stored_as_entered",
    "tests/pages/test_secret_votes.py::test_members_allow_and_hold_a_secret_vote",
    "tests/pages/test_secret_votes.py::test_offline_secret_vote_is_forgotten_by_the_page_and_sent_automatically",
    "tests/interop/test_vote_sealing.py::test_tellers_open_choices_under_every_rule",
    "tests/interop/test_vote_sealing.py::test_page_chooses_the_same_encoding_as_the_tellers",
)
def test_secret_vote_is_sealed_under_every_rule(
    phones: Phones, hall: RunningHall, rule: str, options: Any, question: Any, answer: Callable[[Page], None]
) -> None:
    world = hall.others["Birch Close"]
    phone = use_smallest_screen(phones.of(WIM, council="Birch Close"))
    address = hall.asks(f"By {rule}?", rule, options, world, question=question, secret=True)
    phone.goto(address)
    answer(phone)
    assert_accessible_and_fits(phone)
    phone.get_by_role("button", name="Vote", exact=True).click()
    expect(phone.get_by_text("You cannot look up your answer later.")).to_be_visible()
    assert sealed_by(hall, world, WIM, address.rpartition("/")[2])["choice"] is None


@pytest.mark.long
def test_offline_secret_vote_is_forgotten_by_the_page_and_sent_automatically(phones: Phones, hall: RunningHall) -> None:
    world = hall.others["Birch Close"]
    phone = sign_in_phone(phones, UMA)
    address = hall.asks("Who keeps the key?", "schulze-winning/1", NAMES, world, secret=True)
    phone.goto(address)
    rank_options(phone)
    expect(phone.get_by_role("button", name="Vote", exact=True)).to_be_enabled()
    phone.context.set_offline(True)
    phone.get_by_role("button", name="Vote", exact=True).click()
    expect_queued(phone)
    expect(phone.get_by_text("Your answer is not sent yet.")).to_be_visible()
    phone.get_by_role("button", name="Change my vote").click()
    expect(phone.locator(".order > li")).to_have_count(0)
    expect(phone.locator("#says")).to_have_text("none yet")
    phone.context.set_offline(False)
    expect_sent(phone)
    sealed_by(hall, world, UMA, address.rpartition("/")[2])
