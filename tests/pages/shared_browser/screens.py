"""Wait until a tab has come to rest, and say what a person sees there."""

from dataclasses import dataclass

_LOOK = """() => {
  const find = (selector) => document.querySelector(selector);
  if (document.readyState !== "complete" || find("[data-starting]")) return null;
  if (self.pressed?.hasLeft) return null;  // A form stops being busy just before the next page replaces it.
  if (self.pressed) {
    const { form, line, writes, writesUntilWaiting } = self.pressed;
    if (form.hasAttribute("aria-busy")) return writes >= writesUntilWaiting ? { kind: "waiting" } : null;
    const sentences = Object.entries({ ...document.body.dataset, ...form.dataset });
    const [warning] = sentences.find(([, text]) => text && text === line.textContent) ?? [];
    return { kind: "form", warning, text: line.textContent };
  }
  if (find("a.me")) return { kind: "member", membership: find("a.me").dataset.member };
  if (find("#paper .do:enabled")) {
    return { kind: "words", text: [...document.querySelectorAll("#words li")].map((one) => one.textContent).join(" ") };
  }
  if (find("#join button:enabled, #mine button:enabled")) return { kind: "form" };
  if (find("#mine #said:not(:empty)")) return { kind: "refusal" };
  if (find("#looking[hidden], #left")) return { kind: "door" };
  return null;
}"""
_WATCH = """(form, writesUntilWaiting) => {
  self.pressed?.observer.disconnect();
  const line = [...form.querySelectorAll("[role=status]")].at(form.id === "owned" ? -1 : 0);
  const observer = new MutationObserver((changes) => {
    self.pressed.writes += changes.filter(({ addedNodes }) => addedNodes.length).length;
  });
  line.textContent = "";
  addEventListener("pagehide", () => (self.pressed.hasLeft = true));
  observer.observe(line, { childList: true });
  self.pressed = { form, line, observer, writes: 0, writesUntilWaiting: writesUntilWaiting ?? Infinity };
}"""
_WRITES_UNTIL_WAITING = {"shared": 1, "mine": 2}
"""Forms that stay busy while their user waits for the members -> the sentences that they have shown by then."""


@dataclass(frozen=True)
class Screen:
    """What a tab shows.

    kind: `member`, `words`, `door` (the page for visitors), `form`, `waiting`, or `refusal` (a form without a button).
    warning: the name of the `data-` attribute that holds the sentence which a pressed form shows.
    text: that sentence, or the recovery words.
    membership: whose pages these are.
    """

    kind: str
    warning: str | None = None
    text: str = ""
    membership: str | None = None


def read_screen(tab):
    return Screen(**tab.wait_for_function(_LOOK, polling=20).json_value())


def press_form(tab, name):
    """Press the button of the form with this id, and return the screen to which that leads."""
    form = tab.locator(f"#{name}")
    form.evaluate(_WATCH, _WRITES_UNTIL_WAITING.get(name))
    form.locator("button.do").click()
    return read_screen(tab)
