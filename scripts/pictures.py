"""Take screenshots of the web pages for members, with a demonstration council, for docs/pictures.md: `make pictures`."""

import shutil
import sys
import tempfile
import threading
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from PIL import Image
from playwright.sync_api import Page, expect, sync_playwright

from node.demo.mill_street import MillStreet
from node.demo.village import DemoNetwork

__all__ = ["main"]

_DOCS: Final = Path(__file__).resolve().parent.parent / "docs"
_FOLDER: Final = _DOCS / "pictures"
_PHONE: Final = {"width": 360, "height": 740}
_DESK: Final = {"width": 1280, "height": 740}
_SCALE: Final = 2
_GAP: Final = 24 * _SCALE
_COLOURS: Final = 128


@dataclass(frozen=True)
class _Picture:
    """One screenshot to take.

    name: the name of its file.
    address: the path of the page on which to start.
    words: its caption.
    desk: whether to take it in a wide window.
    dark: whether to use dark colours.
    steps: the selectors of what to press on the page first.
    """

    name: str
    address: str
    words: str
    desk: bool = False
    dark: bool = False
    steps: tuple[str, ...] = ()


_RULES: Final = "main a:has-text('House rules')"
_TALK: Final = "main a:has-text('A cargo bike?')"
_DRAFT: Final = "main a:has-text('Guest room rules')"
_PICTURES: Final = (
    _Picture("asked", "", "**Now**, the first page, with a question from the federation."),
    _Picture("federation", "/us", "**The federation** at a glance.", steps=("main a[href*='/federation/']",)),
    _Picture(
        "now",
        "",
        "**A change** on the first page: what would change, why, and who objects.",
        steps=("#turns summary:has-text('House rules')",),
    ),
    _Picture(
        "proposals", "/proposals", "**Topics**, with the last message of each. Yellow means that it is your turn."
    ),
    _Picture("proposal", "/proposals", "**An amendment**, with its discussion below it.", steps=(_RULES,)),
    _Picture(
        "vote", "/proposals", "**A vote by consent** on a changed text.", steps=("text=Can we afford our stove?",)
    ),
    _Picture("talk", "/proposals", "**A talk** with a picture, a reply and a mention.", steps=(_TALK,)),
    _Picture(
        "night", "/proposals", "**A pressed message**, in dark mode.", dark=True, steps=(_TALK, "text=New in spring.")
    ),
    _Picture("draft", "/proposals", "**A draft** with suggestions, on a desktop.", desk=True, steps=(_DRAFT,)),
    _Picture(
        "merge", "/proposals", "**The preview** of a new text, before you sign it.", steps=(_DRAFT, "text=Use this")
    ),
    _Picture("decided", "/decided", "**Decided**: all decisions, the latest first."),
    _Picture("text", "/decided", "**A text in force**. Press a paragraph to comment or change it.", steps=(_RULES,)),
    _Picture(
        "history", "/decided", "**Its history**: what was in force when.", steps=(_RULES, "#views >> text=History")
    ),
    _Picture("us", "/us", "**Us**: the members, and the way to everything else.", desk=True),
    _Picture("rules", "/rules", "**How we decide**: one sentence for each rule."),
)
_README: Final = ("federation", "asked", "proposal")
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
        page = browser.new_page(device_scale_factor=_SCALE, reduced_motion="reduce")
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
    page.goto(home + picture.address)
    for selector in picture.steps:
        page.locator(selector).first.click()
        page.locator("form[aria-busy=true]").wait_for(state="detached")
        page.wait_for_load_state()
    expect(page.locator("form[data-act] button[disabled]:visible")).to_have_count(0, timeout=60_000)
    page.evaluate("scrollTo(0, 0)")
    page.mouse.move(0, 0)
    path = _FOLDER / f"{picture.name}.png"
    page.screenshot(path=path)
    _save_reduced(Image.open(path), path)


def _save_reduced(image: Image.Image, path: Path) -> None:
    """Save an image with a limited number of colours. The pages have few, so the file is a third as large."""
    image.convert("RGB").quantize(_COLOURS, Image.Quantize.FASTOCTREE, dither=Image.Dither.NONE).save(
        path, optimize=True
    )


def _join_side_by_side(names: tuple[str, ...]) -> None:
    images = [Image.open(_FOLDER / f"{name}.png").convert("RGB") for name in names]
    width = sum(image.width for image in images) + _GAP * (len(images) - 1)
    combined = Image.new("RGB", (width, images[0].height), "#d3dbd6")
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
