"""Tests that follow the guide to apps: save its page in a file, run `moot app try`, and use it in a browser."""

import json
import os
import re
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from playwright.sync_api import Browser, BrowserContext, FrameLocator, Page, expect

from tests.pages.halls import PATIENCE, SIZE, put_phone_away
from tests.support.harness.midday_zone import MIDDAY_ZONE
from tests.support.harness.repetitions import covered_by, repetitions
from tests.warm_moot import PreloadedMoot

GUIDES = Path(__file__).parents[2] / "docs/guides"
EXAMPLES = GUIDES.parents[1] / "node/folkmoot/features/app/examples"

pytestmark = [pytest.mark.slow, pytest.mark.long]


@contextmanager
def run_app_try(folder: Path, command: str, moot: PreloadedMoot) -> Iterator[dict[str, str]]:
    """Run `moot app try FILE` until the block ends; yield the address that it prints for each of three neighbours."""
    words = command.split()
    assert words[:3] == ["moot", "app", "try"]
    root = str(GUIDES.parents[1])
    # Only its nodes are preloaded, since a preloaded command would not get Ctrl+C.
    start = f"import sys, cli; sys.executable = {moot.python!r}; cli.main(sys.argv[1:])"
    program = [sys.executable, "-P", "-c", start, *words[1:], "--json"]
    with subprocess.Popen(
        program, cwd=folder, env={"PYTHONPATH": root, "HOME": str(folder), "TZ": MIDDAY_ZONE}, stdout=subprocess.PIPE
    ) as running:
        assert running.stdout is not None
        try:
            yield {one["name"]: one["url"] for one in json.loads(running.stdout.readline())["people"]}
        finally:
            running.send_signal(signal.SIGINT)
            assert running.wait() == 0


@pytest.fixture
def window(browser: Browser) -> Iterator[BrowserContext]:
    """One browser window for all three neighbours, as in the guide."""
    context = browser.new_context(viewport=SIZE, reduced_motion="reduce")
    context.set_default_timeout(PATIENCE)
    yield context
    context.close()


def open_as_neighbour(window: BrowserContext, address: str) -> tuple[Page, FrameLocator]:
    """Open a neighbour's address in a new tab, and press the button there; return the tab and the frame of the app."""
    page, errors = window.new_page(), list[str]()
    page.on("console", lambda message: errors.append(message.text) if message.type == "error" else None)
    page.goto(address)
    page.get_by_role("button", name="Yes, it’s me").click()
    app = page.frame_locator("#app")
    expect(app.get_by_role("heading").first).to_be_visible()
    assert errors == [], "people who build apps read the browser's console"
    return page, app


def press_and_confirm(page: Page, app: FrameLocator, press: str) -> None:
    app.get_by_role("button", name=press).first.click()
    page.get_by_role("dialog").get_by_role("button", name="Yes").click()
    expect(page.get_by_role("dialog")).to_be_hidden()


def check_lot(app: FrameLocator) -> None:
    """Check that the example `lot` gives the codes and the order of the `sha256sum` script in the guide to lots."""
    script = re.search(r"(?ms)^for name in .*?\| sort$", (GUIDES / "elections.md").read_text())
    assert script is not None
    printed = subprocess.check_output(["sh", "-c", script[0]], encoding="utf-8").splitlines()
    assert len(printed) == 4
    app.get_by_label("The names").fill("Ana\n Ben  O'Neill \n\nCleo\nZoe\N{COMBINING DIAERESIS}\n")
    app.get_by_label("The numbers").fill("4 17  23 58 81 ")
    app.get_by_role("button", name="Show the order").click()
    expect(app.get_by_role("listitem")).to_have_text(printed)
    app.get_by_label("The names").fill("Ana\nCleo\nAna ")
    app.get_by_role("button", name="Show the order").click()
    expect(app.get_by_role("alert")).to_contain_text("A name is here twice.")
    expect(app.get_by_role("listitem")).to_have_count(0)


@covered_by(
    "tests/unit/features/test_app_command.py::test_app_authors_get_examples_and_types",
    "tests/pages/test_apps_guide.py::test_example_test_in_the_guide_passes_and_can_fail",
    "tests/pages/test_apps.py::test_confirmed_entry_is_posted_and_others_see_it",
    "tests/pages/test_phone_mishaps.py::test_example_apps_leave_out_what_members_have_hidden",
)
def test_guide_leads_from_an_empty_file_to_a_working_app(
    tmp_path: Path, window: BrowserContext, real_time_moot: PreloadedMoot
) -> None:
    guide = (GUIDES / "apps.md").read_text()
    page, pending_page = re.finditer(r"```html\n(.*?)```", guide, re.DOTALL)
    command = re.search(r"(?m)^\$ (moot app try .*)$", guide)
    assert command is not None
    assert page[1] == (EXAMPLES / "cakes.html").read_text()
    file = tmp_path / command[1].split()[-1]
    file.write_text(page[1])
    with run_app_try(tmp_path, command[1], real_time_moot) as addresses:
        (bens, ben), (cleos, cleo) = (
            open_as_neighbour(window, addresses["Ben"]),
            open_as_neighbour(window, addresses["Cleo"]),
        )
        ben.get_by_label("My cake").fill("Plum cake")
        press_and_confirm(bens, ben, "I bring it")
        expect(cleo.get_by_text("Plum cake, by Ben")).to_be_visible()
        put_phone_away(cleos)
        # The file changes, and the reloaded page reports the error in it.
        file.write_text(
            page[1].replace("Who brings a cake?", "Cakes on Sunday").replace("follow((all)", "prompt(1); follow((all)")
        )
        bens.reload()
        expect(ben.get_by_role("heading")).to_have_text("Cakes on Sunday")
        expect(bens.locator("#mistakes")).to_contain_text("prompt asks nothing in an app")
        file.write_text(pending_page[1])
        bens.reload()
        ben.get_by_role("link", name="cakes").click()
        expect(bens.locator("#leads")).to_contain_text("This link opens another page of the server")
        file.write_text((EXAMPLES / "weeks.html").read_text())
        bens.reload()
        for week in (0, 2, 7):
            ben.get_by_role("checkbox").nth(week).check()
        press_and_confirm(bens, ben, "I do these weeks")
        expect(ben.get_by_text(": Ben")).to_have_count(3)
        ben.get_by_role("checkbox").nth(2).uncheck()
        press_and_confirm(bens, ben, "I do these weeks")
        expect(ben.get_by_text(": Ben")).to_have_count(2)
        file.write_text((EXAMPLES / "tools.html").read_text())
        bens.reload()
        cleos.reload()
        ben.get_by_label("I lend").fill("A drill")
        press_and_confirm(bens, ben, "Put it on the shelf")
        press_and_confirm(cleos, cleo, "I take it")
        expect(ben.get_by_text("A drill, of Ben: Cleo has it")).to_be_visible()
        press_and_confirm(cleos, cleo, "I bring it back")
        expect(ben.get_by_role("button", name="I take it")).to_be_visible()
        press_and_confirm(cleos, cleo, "I take it")
        press_and_confirm(bens, ben, "It is back")
        expect(cleo.get_by_role("button", name="I take it")).to_be_visible()
        assert bens.locator("#mistakes").inner_text() == ""
        file.write_text((EXAMPLES / "shopping.html").read_text())
        bens.reload()
        cleos.reload()
        ben.get_by_label("What is missing?").fill("Oat milk")
        press_and_confirm(bens, ben, "Add")
        cleo.get_by_role("checkbox", name="Oat milk, for Ben").check()
        press_and_confirm(cleos, cleo, "I bought these")
        expect(ben.get_by_text("Oat milk, by Cleo")).to_be_visible()
        assert bens.locator("#mistakes").inner_text() == ""
        file.write_text((EXAMPLES / "lot.html").read_text())
        bens.reload()
        check_lot(ben)
        assert bens.locator("#mistakes").inner_text() == ""


@pytest.mark.usefixtures("installed_chromium")
@pytest.mark.parametrize("cake", repetitions(["Plum cake", "Pie"], quick=0, long=1))
def test_example_test_in_the_guide_passes_and_can_fail(
    cake: str, tmp_path: Path, real_time_moot: PreloadedMoot
) -> None:
    guide = (GUIDES / "apps.md").read_text()
    recipe = re.search(r"```python\n(.*?)```", guide, re.DOTALL)
    assert recipe is not None
    browser = shutil.which("chromium-headless-shell") or shutil.which("chromium")
    script = recipe[1].replace(
        ".launch()", f".launch(executable_path={browser!r}, args=['--no-sandbox', '--disable-gpu'])"
    )
    shutil.copy(EXAMPLES / "cakes.html", tmp_path)
    path = f"{real_time_moot.folder}:{os.environ['PATH']}"
    environment = {"PATH": path, "PYTHONPATH": str(GUIDES.parents[1]), "HOME": str(tmp_path)}
    is_missing = cake != "Plum cake"
    if is_missing:
        script = script.replace("Plum cake, by Ben", cake).replace("visible()", "visible(timeout=1)")
    for step in ("visible", "click"):
        script = script.replace(f"{step}()", f"{step}(timeout={PATIENCE})")
    result = subprocess.run(
        [sys.executable, "-c", script], cwd=tmp_path, env=environment, capture_output=True, text=True, check=False
    )
    assert result.returncode == int(is_missing), result.stderr
