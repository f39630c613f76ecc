"""Renew the screenshots in docs/pictures/ from the pages of real nodes: `make pictures`.

Deadlines in the pictures follow the clock, so run it by day, or set `TZ` to a zone in which it is day.
"""

import re
import shutil
import sys
import tempfile
import threading
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from PIL import Image
from playwright.sync_api import Browser, Page, ViewportSize, expect, sync_playwright

from folkmoot.runtime.demo.mill_street import MillStreet
from folkmoot.runtime.demo.village import DemoNetwork, Home, free_ports
from folkmoot.views.schemas.hall import HallAnswer

__all__ = ["main"]

_DOCS: Final = Path(__file__).resolve().parent.parent / "docs"
_FOLDER: Final = _DOCS / "pictures"
_PHONE: Final[ViewportSize] = {"width": 360, "height": 740}
_DESK: Final[ViewportSize] = {"width": 1280, "height": 740}
_SCALE: Final = 2
_GAP: Final = 24 * _SCALE
_COLOURS: Final = 128


@dataclass(frozen=True)
class _Picture:
    """One screenshot to take.

    name: the name of its file.
    address: the path of the page on which to start.
    desk: whether to take it in a wide window.
    dark: whether to use dark colours.
    steps: the selectors of what to press on the page first.
    """

    name: str
    address: str
    desk: bool = False
    dark: bool = False
    steps: tuple[str, ...] = ()


_RULES: Final = "main a:has-text('House rules')"
_TALK: Final = "main a:has-text('A cargo bike?')"
_DRAFT: Final = "main a:has-text('Guest room rules')"
_PICTURES: Final = (
    _Picture("asked", ""),
    _Picture("federation", "/us", steps=("main a[href*='/federation/']",)),
    _Picture("now", "", steps=("#turns summary:has-text('Our stove')",)),
    _Picture("proposals", "/proposals"),
    _Picture("proposal", "/proposals", steps=(_RULES,)),
    _Picture("vote", "/proposals", steps=("text=Can we afford our stove?",)),
    _Picture("talk", "/proposals", steps=(_TALK,)),
    _Picture("night", "/proposals", dark=True, steps=(_TALK, "text=New in spring.")),
    _Picture("draft", "/proposals", desk=True, steps=(_DRAFT,)),
    _Picture("merge", "/proposals", steps=(_DRAFT, "text=Use this")),
    _Picture("decided", "/decided"),
    _Picture("text", "/decided", steps=(_RULES,)),
    _Picture("history", "/decided", steps=(_RULES, "#views >> text=History")),
    _Picture("us", "/us", desk=True),
    _Picture("rules", "/rules"),
)
_README: Final = ("federation", "asked", "proposal")
"""The screenshots that the README shows side by side."""


def main() -> None:
    """Take all screenshots. With arguments, print help."""
    if len(sys.argv) > 1:
        print(__doc__)
        return
    with tempfile.TemporaryDirectory(prefix="folkmoot-pictures-") as folder, sync_playwright() as playwright:
        installed = shutil.which("chromium-headless-shell") or shutil.which("chromium")
        browser = playwright.chromium.launch(executable_path=installed, args=["--no-sandbox"])
        village = DemoNetwork(Path(folder))
        try:
            street = MillStreet(village, print)
            street.play()
            nina = _sign_in(browser, street)
            home = nina.url
            for picture in _PICTURES:
                _take(nina, home, picture)
            _take_application(nina, home, _take_first_steps(browser, village))
        finally:
            village.close()
    _join_side_by_side(_README)


def _open_phone(browser: Browser, address: str) -> Page:
    page = browser.new_page(viewport=_PHONE, device_scale_factor=_SCALE, reduced_motion="reduce")
    page.goto(address)
    return page


def _press(page: Page, label: str) -> None:
    page.get_by_role("button", name=label, exact=True).click()


def _sign_in(browser: Browser, street: MillStreet) -> Page:
    """Return Nina's phone, on her first page."""
    door = street.create_sign_in()
    address = door.address()
    page = _open_phone(browser, address)
    enrolment = threading.Thread(target=lambda: list(iter(lambda: door.enrol_browser(address), True)))
    enrolment.start()
    _press(page, "Yes, it’s me")
    page.get_by_role("navigation").wait_for(timeout=60_000)
    enrolment.join()
    return page


def _start_empty_server(village: DemoNetwork) -> str:
    """Start a node without a council, and return the local address of its pages."""
    server = village.homes["Laptop"] = Home("Laptop", village.folder / "laptop")
    server.prepare(*free_ports(1))
    with (server.folder / "settings.toml").open("a") as settings:
        settings.write('hall = "mill.example.org"\n')  # Invitations only have a QR code if there is a web address.
    server.start()
    server.wait_until_ready()
    return server.client().get("/v1/hall", HallAnswer).here


def _take_first_steps(browser: Browser, village: DemoNetwork) -> str:
    """Follow Ana as she starts a council, invites her neighbours, and founds a federation. Return its invitation."""
    origin = _start_empty_server(village)
    ana = _open_phone(browser, origin)
    ana.get_by_label("Council’s name").fill("Mill Street")
    ana.locator("#begin").get_by_label("Your name").fill("Ana")
    ana.get_by_label("How many people?").fill("12")
    ana.get_by_label("The usual rules").check()
    _shoot(ana, "start")
    _press(ana, "Start")
    words = _write_down_words(ana)
    ana.wait_for_url("**/c/*")
    home = ana.url

    ana.goto(f"{home}/letters")
    _press(ana, "Create an invitation")
    digits = "".join(ana.locator("#digits").inner_text().split())
    _shoot(ana, "invite")
    nina = _open_phone(browser, f"{origin}/open#{digits}")
    nina.get_by_label("Your name").fill("Nina")
    _shoot(nina, "join")

    ana.goto(f"{home}/together?start=true")
    ana.get_by_label("What is this council called?").fill("Valley")
    ana.get_by_label("What is this council for?").fill("The river and the roads we share.")
    _shoot(ana, "found-federation")
    ana.get_by_label("Your 24 recovery words").fill(words)
    _press(ana, "Start")
    return ana.get_by_label("The text to send").input_value()


def _take_application(page: Page, home: str, invitation: str) -> None:
    page.set_viewport_size(_PHONE)
    page.goto(f"{home}/together")
    page.locator("textarea#letter").fill(invitation)
    _press(page, "Read it")
    page.get_by_role("button", name="Ask the others").wait_for()
    _shoot(page, "apply")


def _write_down_words(page: Page) -> str:
    """Confirm that the recovery words on the page are written down, and return them."""
    page.locator("#words li").nth(23).wait_for()
    words = page.locator("#words li").all_inner_texts()
    (number,) = re.findall(r"what is word (\d+)\?", page.locator("#paper").inner_text())
    page.get_by_label("what is word").fill(words[int(number) - 1])
    page.get_by_role("button", name="Yes, I have").click()
    return " ".join(words)


def _take(page: Page, home: str, picture: _Picture) -> None:
    page.set_viewport_size(_DESK if picture.desk else _PHONE)
    page.emulate_media(color_scheme="dark" if picture.dark else "light")
    page.goto(home + picture.address)
    for selector in picture.steps:
        page.locator(selector).first.click()
        page.locator("form[aria-busy=true]").wait_for(state="detached")
        page.wait_for_load_state()
    _shoot(page, picture.name)


def _shoot(page: Page, name: str) -> None:
    """Save the top of the page once its buttons work."""
    expect(page.locator("form[data-act] button[disabled]:visible")).to_have_count(0, timeout=60_000)
    page.evaluate("document.activeElement.blur(); scrollTo(0, 0)")
    page.mouse.move(0, 0)
    path = _FOLDER / f"{name}.png"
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
    # A second octree would merge the pages' background with the pale colours of the avatars.
    reduced = combined.quantize(256, Image.Quantize.MAXCOVERAGE, dither=Image.Dither.NONE)
    reduced.save(_FOLDER / "hall.png", optimize=True)


if __name__ == "__main__":
    main()
