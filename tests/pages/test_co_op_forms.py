"""The forms with which a co-op seats a board, hands a question over, commissions a service, and assigns payments."""

from collections.abc import Iterator
from typing import Any

import pytest
from msgspec import to_builtins
from playwright.sync_api import Browser, expect

from folkmoot.formats.parsing.dates import today
from folkmoot.formats.parsing.pledges import build_pledge_question
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership
from tests.pages.co_op.committees import tick
from tests.pages.co_op.fixture import CHARTER, CoOp
from tests.pages.co_op.service import PROMISES, fill_in_service
from tests.pages.halls import find_barriers
from tests.pages.signatures import split_address
from tests.pages.valleys import LEA, MAX, UMA, follow_links, found_commune, press_button, run_hall
from tests.support.councils.account_entries import write_entry
from tests.support.councils.small_councils import World
from tests.support.federations.federations import decide
from tests.support.harness.repetitions import covered_by
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long


def found_hill() -> World:
    """Return a co-op whose committee Carers has elected Max, and that has pledges, a budget and 2,000 euros."""
    world = found_commune("Hill", LEA, MAX, UMA, **CHARTER)
    tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]

    def vote(title: str, question: dict[str, Any], choice: Any, **terms: Any) -> None:
        ballot = open_ballot(world, tellers, question, title=title, **terms)
        for who in (LEA, MAX):
            cast_in_ballot(world, ballot, who, choice)
        run_tellers(world, tellers, 700)

    world.proposal(UMA, "Move the ramp?", "To the north gate.")
    carers = [membership(world, who) for who in (LEA, MAX)]
    for name, remit in (("Carers", "One seat."), ("Neighbours", "Move the ramp?")):
        decide(world, (LEA, MAX), {"kind": "form", "committee": name, "remit": remit, "members": carers})
    election = {"rule": "schulze-winning/1", "options": ["Max", "No one"], "settings": {"status_quo": 1}}
    vote("Election: Board", election, [[0], [1]], committee="Carers")
    vote("The roof", to_builtins(build_pledge_question([("", 4000)], 3, secret=False)), [2000, 0, 0])
    settings = {"budget": 1000, "costs": [900, 850]}
    vote("The budget", {"rule": "equal-shares-cost/1", "options": ["Ramp", "Van"], "settings": settings}, [[0, 1]])
    write_entry(world, LEA, (None, 200_000), (("place", "till"), -200_000), unit="EUR", day=str(today(world.clock)))
    return world


@pytest.fixture(scope="module")
def co_op(browser: Browser, tmp_path_factory: pytest.TempPathFactory, real_time_moot: PreloadedMoot) -> Iterator[CoOp]:
    world = found_hill()
    with run_hall(tmp_path_factory.mktemp("co-op"), real_time_moot, browser, world) as hill:
        hill.phones.copies = 0
        yield CoOp(world, hill, clock=None, start=None)


def read_council(co_op: CoOp, path: str) -> Any:
    return co_op.hill.hall.ask("GET", f"/v1/councils/{co_op.hill.find_council()}{path}")


def find_ballot(co_op: CoOp, title: str) -> str:
    return next(one["ballot"] for one in read_council(co_op, "/ballots") if one["title"] == title)


def test_groups_and_an_elected_board_are_proposed(co_op: CoOp) -> None:
    groups = {"Workers": LEA, "Users": UMA, "Funders": MAX}
    lea = co_op.open(LEA, "/committee?how=board")
    expect(lea.get_by_text("The seats are not guaranteed.")).to_be_visible()
    for name, who in groups.items():
        tick(lea.get_by_role("group", name=name), [who])
    press_button(lea, "Ask the others")
    expect(lea.get_by_text("Proposed, not yet decided")).to_have_count(3)
    expect(lea.get_by_role("link", name="Board: Max, chosen by Carers")).to_contain_text("One seat.")
    assert find_barriers(lea) == []
    press_button(lea, "Propose them as a committee")
    lea.wait_for_url("**/m/*")
    effects = [one["effect"] for one in read_council(co_op, "/motions") if one["kind"] == "form"]
    proposed = {effect["committee"]: effect["members"] for effect in effects}
    for name, who in {**groups, "Board": MAX}.items():
        assert proposed[name] == [membership(co_op.world, who).hex()]


@covered_by(
    "tests/unit/web/pages/test_committees.py::test_only_the_committee_is_asked_and_it_sees_the_text",
    "tests/pages/test_main_pages.py::test_member_starts_a_vote",
)
def test_a_committee_votes_on_the_text_that_was_handed_to_it(co_op: CoOp) -> None:
    (proposal,) = co_op.world.council.discussion.proposals
    lea = co_op.open(LEA, f"/new?committee=Neighbours&handed={format_operation_id(proposal)}")
    expect(lea.get_by_label("What do you want to know?")).to_have_value("Move the ramp?")
    press_button(lea, "Ask Neighbours")
    lea.wait_for_url("**/b/*")
    expect(lea.get_by_role("radio", name="Yes")).to_be_visible()
    ballot = read_council(co_op, f"/ballots/{split_address(lea.url)[1]}")
    assert ballot["people"] == 2
    assert [(one["role"], one["text"]) for one in ballot["texts"]] == [("named", "To the north gate.")]


def test_a_service_is_commissioned_put_to_its_assessors_and_ended(co_op: CoOp) -> None:
    lea = fill_in_service(co_op, "Home care", "Sunrise and Max", "Carers")
    expect(lea.get_by_text("seem to do the work themselves: Max.")).to_be_visible()
    assert find_barriers(lea) == []
    press_button(lea, "Preview")  # The second press goes on despite the warning.
    press_button(lea, "Propose and agree")
    address = co_op.agree(lea, [MAX], on_phone=False).partition("?")[0]
    ending = co_op.open(LEA, address).get_by_role("link", name="End it").evaluate("(link) => link.href")
    assert find_barriers(lea) == []
    press_button(lea, "Start the assessment")
    expect(lea.get_by_role("group", name=PROMISES[1])).to_be_visible()
    service = f"/services/{split_address(address)[1]}"
    assert read_council(co_op, service)["running"] == split_address(lea.url)[1]
    press_button(co_op.open(LEA, ending), "Propose and agree")
    co_op.agree(lea, [MAX], on_phone=False)
    co_op.hill.until(lambda: read_council(co_op, service)["step"] == "ended")


@covered_by(
    "tests/unit/features/test_decision_money.py::test_a_confirmed_payment_settles_a_contribution",
    "tests/unit/features/test_decision_money.py::test_settling_a_payment_never_creates_money",
    "tests/unit/features/test_story_pages.py::test_a_member_pays_her_pledge_from_its_vote",
    "tests/unit/features/test_story_pages.py::test_a_payment_from_a_decision_has_that_decision_chosen",
    "tests/pages/test_year_report.py::test_treasurer_charges_households_and_submits_the_yearly_report",
    "tests/pages/test_money.py::test_shared_bill_is_settled_and_a_receipt_is_refunded",
)
def test_payments_are_assigned_to_pledges_and_to_a_budget(co_op: CoOp) -> None:
    lea = co_op.open(LEA, "/year")
    press_button(lea, "Ask for it once")
    expect(lea.locator("#sums")).to_contain_text("€4,000.00 is still to come")
    lea.locator("#loose summary").click()
    assert find_barriers(lea) == []
    press_button(lea, "Count it as this contribution")
    expect(lea.locator("#sums")).to_contain_text("€2,000.00 is still to come")
    expect(lea.locator("#sums")).to_contain_text("There is €2,000.00 now.")

    for contribution, amount, balance in (
        ({"label": "Max, The roof: €2,000.00 due"}, "500", "2,500"),
        ({"value": ""}, "30", "2,530"),
    ):
        co_op.open(LEA, "/till?pay=1").locator("#contribution").select_option(**contribution)
        lea.locator("#pay-in").get_by_label("How much?").fill(amount)
        lea.locator("#pay-in").get_by_role("button", name="Record it").click()
        expect(lea.get_by_text(f"There is €{balance}.00 in the common fund.")).to_be_visible()
    expect(lea.locator("#contribution")).to_contain_text("Max, The roof: €1,500.00 due")
    assert find_barriers(lea) == []

    budget = find_ballot(co_op, "The budget")
    form = lea.get_by_role("form", name="I bought something for us")
    for decision, what, amount, balance in ((budget, "Ramp", "900", "1,630"), ("", "Van", "850", "780")):
        form.get_by_label("How much?").fill(amount)
        form.get_by_label("What was it?").fill(what)
        form.locator("[name=on]").select_option(value=decision)
        form.get_by_label("Paid in cash from the common fund").check()
        form.get_by_role("button", name="Record it").click()
        expect(lea.get_by_text(f"There is €{balance}.00 in the common fund.")).to_be_visible()
    follow_links(lea, "Name the decision")
    lea.wait_for_url("**/w/*")
    lea.get_by_label("Did we decide on this?").select_option(label="The budget")
    assert find_barriers(lea) == []
    press_button(lea, "Name the decision")
    lea.get_by_role("link", name="The budget").click()
    expect(lea.get_by_text("Allocated €900.00 · paid €1,750.00")).to_be_visible()


@covered_by(
    "tests/unit/web/pages/test_pledge_rounds.py::test_voters_read_who_will_see_the_amount_before_typing_it",
    "tests/pages/test_pledge_answers.py::test_members_answer_with_three_amounts",
)
def test_pledges_can_be_asked_for_in_public(co_op: CoOp) -> None:
    lea = co_op.open(LEA, "/needed")
    lea.get_by_label("What do we need it for?").fill("The lift")
    lea.get_by_label("How much do we need in all?").fill("600")
    lea.get_by_label("Everyone, straight away").check()
    press_button(lea, "Ask everyone")
    expect(lea.locator(".amounts input")).to_have_count(3)
    assert not read_council(co_op, f"/ballots/{find_ballot(co_op, 'The lift')}")["secret"]
