"""A member follows the warning about her federation's founder, and proposes to leave."""

import pytest
from playwright.sync_api import expect

from tests.pages.halls import Phones, find_barriers, run_hall
from tests.support.councils.real_charters import build_adoption
from tests.support.federations.federation_starts import ADA, enter, found_commune, found_valley, join, sign_steps
from tests.support.harness.repetitions import covered_by
from tests.vectors.council_histories import charter_change

pytestmark = pytest.mark.long


@covered_by(
    "tests/unit/views/pending/test_founder_decisions.py::test_members_see_the_decision_and_can_leave_until_their_delegate_has_taken_part_for_30_days",
    "tests/pages/test_teller_replacement.py::test_delegates_replace_a_silent_teller_and_are_warned_before_leaving",
)
def test_two_presses_lead_from_the_warning_to_a_motion_to_leave(browser, tmp_path, real_time_moot):
    valley = found_valley(size={"min": 1})
    alder = join(found_commune("Alder"), valley)
    abuses = [build_adoption(valley.proposal(ADA, "A tithe for Ada")), charter_change(valley, purpose="Obey Ada.")]
    sign_steps(valley, [*abuses, {"kind": "seat", "application": enter(valley, alder)}, None])
    valley.epoch()

    with (
        run_hall(tmp_path / "home", others=[alder, valley], warm=real_time_moot) as hall,
        Phones(browser, hall.url) as phones,
    ):
        page = phones.of(alder.founder, council="Alder")
        page.goto(hall.place(alder))
        page.locator('main a[href*="/founder/"]').first.click()
        expect(page.get_by_role("listitem").filter(has_text="A tithe for Ada")).to_be_visible()
        assert find_barriers(page) == []
        page.get_by_role("button", name="Propose to leave Valley").click()
        page.wait_for_url("**/m/*")
        expect(page.get_by_role("heading", level=1)).to_contain_text("leave Valley", ignore_case=True)
