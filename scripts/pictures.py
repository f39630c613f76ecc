"""Take screenshots of the web pages for members, with a demonstration council, for docs/pictures.md: `make pictures`."""

import shutil
import sys
import tempfile
import threading
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from PIL import Image
from playwright.sync_api import Page, sync_playwright

from node.demo.mill_street import MillStreet
from node.demo.village import DemoNetwork

__all__ = ["main"]

_DOCS: Final = Path(__file__).resolve().parent.parent / "docs"
_FOLDER: Final = _DOCS / "pictures"
_PHONE: Final = {"width": 390, "height": 780}
_DESK: Final = {"width": 1100, "height": 720}
_GAP: Final = 24
_COLOURS: Final = 64


@dataclass(frozen=True)
class _Picture:
    """One screenshot to take.

    name: the name of its file.
    address: the path of the page, or the text of the link on the first page (*Now*) that opens it.
    words: its caption.
    desk: whether to take it in a wide window.
    dark: whether to use dark colours.
    steps: the selectors of what to press on the page first.
    shows: the selector of what to scroll to.
    """

    name: str
    address: str
    words: str
    desk: bool = False
    dark: bool = False
    steps: tuple[str, ...] = ()
    shows: str = ""


_CHOOSE: Final = (".card:has-text('Dan suggests') .use", ".card:has-text('Lena suggests') .use")
_PICTURES: Final = (
    _Picture("now", "", "**Now**, the first page: which day it is, who does what, and what is waiting for you."),
    _Picture("proposals", "/proposals", "**Topics**: all that is open. Each dot is a person, and yellow is you."),
    _Picture(
        "decided",
        "/decided",
        "**Decided**: the latest decisions, our rules, what is still to do, and who looks after what.",
    ),
    _Picture("text", "House rules", "**A proposal** has one text. Press a paragraph to comment on it or to change it."),
    _Picture(
        "suggestions",
        "House rules",
        "**Suggestions**: the proposer chooses which ones to use.",
        steps=_CHOOSE,
        shows="#suggested",
    ),
    _Picture("merge", "House rules", "**The new text**, to read before signing it.", steps=(*_CHOOSE, "#take button")),
    _Picture("proposal", "A bench in the square", "**A proposal** whose text was changed after you agreed to it."),
    _Picture(
        "vote",
        "/proposals",
        "**A vote**: press your first choice, then your second.",
        steps=("text=Who looks after our money?", "text=Change my vote"),
    ),
    _Picture("night", "", "**Now** in dark mode.", dark=True),
    _Picture("result", "When do we eat together?", "**A result**: the outcome in one sentence, then the count."),
    _Picture("new", "/new", "**Ask everyone**: enter a question, the answers and the last day to vote."),
    _Picture("us", "/us", "**Us**: all members by name, what they share, and how the council decides.", desk=True),
    _Picture(
        "me",
        "/me",
        "**Your own page**: the phones and computers that sign for you, and what was signed in your name.",
        desk=True,
    ),
)
_README: Final = ("text", "suggestions", "vote")
"""The screenshots that the README shows side by side."""


def main() -> None:
    """Create the demonstration council Mill Street, take screenshots of its pages as the member Nina, and write
    docs/pictures.md; with arguments, print help.
    """
    if len(sys.argv) > 1:
        print(__doc__)
        return
    _FOLDER.mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="folkmoot-pictures-") as folder:
        village = DemoNetwork(Path(folder))
        try:
            street = MillStreet(village, print)
            street.play()
            _take_screenshots(street)
        finally:
            village.close()
    _join_side_by_side(_README)
    _write_docs_page()


def _take_screenshots(street: MillStreet) -> None:
    with sync_playwright() as playwright:
        installed = shutil.which("chromium-headless-shell") or shutil.which("chromium")
        browser = playwright.chromium.launch(executable_path=installed, args=["--no-sandbox"])
        page = browser.new_page(viewport={"width": 390, "height": 780})
        door = street.create_sign_in()
        address = door.address()
        page.goto(address)
        enrolment = threading.Thread(target=lambda: [None for _ in iter(lambda: door.enrol_browser(address), True)])
        enrolment.start()
        page.get_by_role("button", name="Yes, it’s me").click()
        page.get_by_role("navigation").wait_for(timeout=60_000)
        enrolment.join()
        home = page.url
        for picture in _PICTURES:
            _take(page, home, picture)
        browser.close()


def _take(page: Page, home: str, picture: _Picture) -> None:
    size = _DESK if picture.desk else _PHONE
    page.set_viewport_size({"width": size["width"], "height": size["height"]})
    page.emulate_media(color_scheme="dark" if picture.dark else "light")
    page.goto(home + (picture.address if picture.address.startswith("/") else ""))
    if picture.address and not picture.address.startswith("/"):
        item = page.locator(".turn", has_text=picture.address).first
        if item.count():  # its page has more than the card
            item.evaluate("(one) => { one.open = true; }")
            item.get_by_role("link").last.click()
        else:
            page.get_by_role("link", name=picture.address).first.click()
    page.wait_for_load_state("networkidle" if not picture.address else "load")
    for selector in picture.steps:
        page.locator(selector).first.click()
        page.locator("form[aria-busy=true]").wait_for(state="detached")
        page.wait_for_load_state()
    if picture.shows:
        page.locator(picture.shows).evaluate("(one) => one.scrollIntoView({ behavior: 'instant' })")
    path = _FOLDER / f"{picture.name}.png"
    page.screenshot(path=path)
    _save_reduced(Image.open(path), path)


def _save_reduced(image: Image.Image, path: Path) -> None:
    """Save an image with a limited number of colours. The pages have few, so the file is a third as large."""
    image.convert("RGB").quantize(_COLOURS, dither=Image.Dither.NONE).save(path, optimize=True)


def _join_side_by_side(names: tuple[str, ...]) -> None:
    images = [Image.open(_FOLDER / f"{name}.png").convert("RGB") for name in names]
    width = sum(image.width for image in images) + _GAP * (len(images) - 1)
    combined = Image.new("RGB", (width, images[0].height), "white")
    for index, image in enumerate(images):
        combined.paste(image, (index * (image.width + _GAP), 0))
    _save_reduced(combined, _FOLDER / "hall.png")


def _write_docs_page() -> None:
    lines = [
        "# The pages of a council",
        "",
        "Mill Street has 24 members. Nina is one of them, and these are the pages that she sees in her browser.",
        "To try them yourself, run `make demo ARGS=--hall`. `make pictures` renews this page and its screenshots.",
    ]
    for picture in _PICTURES:
        width = 720 if picture.desk else 300
        alt = picture.words.replace("**", "")
        lines += ["", picture.words, "", f'<img src="pictures/{picture.name}.png" width="{width}" alt="{alt}">']
    (_DOCS / "pictures.md").write_text("\n".join(lines) + "\n")


if __name__ == "__main__":
    main()
