"""The form that changes a rule signs the difference that it shows, and nothing that it has not shown."""

import pytest
from playwright.sync_api import expect

from tests.pages.halls import Phones, find_barriers
from tests.pages.other_councils import LEA
from tests.pages.tabs import open_us_row


@pytest.mark.slow
def test_a_rule_is_proposed_only_with_its_difference_on_the_screen(phones: Phones) -> None:
    lea = phones.of(LEA, council="Fir Lane")
    open_us_row(lea, "How we decide")
    lea.get_by_role("link", name="A vote counts if").click()
    propose, status = lea.get_by_role("button", name="Propose and agree"), lea.locator(".rule-form [role=status]")
    propose.click()
    expect(status).to_have_text("This would not change anything.")
    lea.get_by_label("Why?").fill("Too few answered.")
    lea.get_by_label("A third").check()
    expect(lea.locator("#outcome ins")).to_have_text("a third")
    lea.get_by_label("Other", exact=True).check()
    lea.get_by_label("How many").fill("3")
    expect(lea.locator("#outcome")).to_contain_text("Choose a share that can be reached")
    assert find_barriers(lea) == []
    lea.get_by_label("Out of").fill("4")
    expect(lea.locator("#outcome ins")).to_have_text("three quarters")

    lea.context.route("**/rules/change?*", lambda route: route.abort())
    lea.get_by_label("Out of").fill("5")
    propose.click()
    expect(status).to_contain_text("cannot be reached")
    lea.context.unroute("**/rules/change?*")
    lea.get_by_label("A fifth").check()
    propose.click()
    lea.wait_for_url("**/m/*")
    expect(lea.locator("main")).to_contain_text("a fifth")
    expect(lea.locator("main")).to_contain_text("Too few answered.")
