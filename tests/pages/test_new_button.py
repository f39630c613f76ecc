"""Test of the button "New", whose dialog has a quick question and everything else that members can start."""

import pytest
from playwright.sync_api import expect

from tests.pages.halls import ADA, Phones, RunningHall, find_barriers
from tests.pages.shortcuts import open_phone


@pytest.mark.long
def test_a_question_takes_three_presses_from_any_page(phones: Phones, hall: RunningHall) -> None:
    ada = open_phone(phones, ADA, f"{hall.path}/us")
    ada.get_by_role("link", name="New", exact=True).click()
    dialog = ada.get_by_role("dialog", name="New")
    proposal = dialog.get_by_role("link", name="Propose a text")
    expect(proposal).to_be_visible()
    assert find_barriers(ada) == []
    question = dialog.get_by_label("Ask a quick question")
    expect(question).not_to_be_focused()  # no keyboard covers the list
    for text, answers in (("When do we meet?", "Days"), ("Is Ben in?", "Yes or no"), ("Tea or juice?", "Answers")):
        question.fill(text)
        expect(dialog.get_by_role("radio", name=answers, exact=True)).to_be_checked()
        expect(proposal).to_be_hidden()
    assert find_barriers(ada) == []
    dialog.get_by_role("button", name="Ask", exact=True).click()
    expect(ada.get_by_role("heading", name="Tea or juice?")).to_be_visible()
    expect(ada.get_by_role("button", name="Juice")).to_be_visible()
    # Without the script it is a page like any other.
    ada.goto(f"{hall.path}/begin")
    ada.get_by_role("link", name="Let’s meet").click()
    expect(ada.get_by_role("heading", name="New meeting")).to_be_visible()
