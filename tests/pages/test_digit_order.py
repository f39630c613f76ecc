"""A browser draws the digits of an amount in the order in which they are signed."""

import pytest
from playwright.sync_api import expect

from tests.pages.halls import BEN, Phones, run_hall
from tests.pages.votes import expect_sent

pytestmark = pytest.mark.long
AMOUNT = "\u200f9\u200f0\u200f1"
READ_DIGITS = r"""(element) => {
  const digits = [];
  const walker = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    for (const found of walker.currentNode.data.matchAll(/\[U\+\w+\]|(\d)/g)) {
      const range = new Range();
      range.setStart(walker.currentNode, found.index);
      range.setEnd(walker.currentNode, found.index + 1);
      if (found[1]) digits.push({ digit: found[1], box: range.getBoundingClientRect() });
    }
  }
  return digits.sort((a, b) => a.box.y - b.box.y || a.box.x - b.box.x).map(({ digit }) => digit).join("");
}"""
"""Returns an element's digits by the positions of their glyphs, without those of code points."""


def test_digits_are_drawn_as_they_are_signed(browser, tmp_path):
    with run_hall(tmp_path / "home") as hall, Phones(browser, hall.url) as phones:
        ben = phones.of(BEN)
        ben.goto(hall.asks(f"Pay {AMOUNT} euros?", "approval/1", [f"{AMOUNT} euros", "Nothing"]))
        option = ben.locator("label.answer", has_text="euros")
        assert ben.locator("h1").evaluate(READ_DIGITS) == "901"
        assert option.evaluate(READ_DIGITS) == "901"
        option.click()
        ben.get_by_role("button", name="Vote", exact=True).click()
        expect_sent(ben)
        receipt = ben.locator("#signed")
        expect(receipt).to_contain_text("Pay")
        assert receipt.evaluate(READ_DIGITS) == "901901"

        # Any script's text is reversed at first, and right before the browser can draw it.
        write = f"""async (text) => {{
          const line = document.body.appendChild(document.createElement("p"));
          const field = document.body.appendChild(document.createElement("textarea"));
          line.textContent = field.textContent = text;
          const before = ({READ_DIGITS})(line);
          await null;
          return [before, ({READ_DIGITS})(line), field.value];
        }}"""
        assert ben.evaluate(write, AMOUNT) == ["109", "901", AMOUNT]
