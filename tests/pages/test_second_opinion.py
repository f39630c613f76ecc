"""Tests of checking a phone's saved copy on the page `/check`: at home, on another computer, and from disk."""

import json
from itertools import cycle
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

import tests.vectors
from tests.pages.halls import BEN, Phones, find_barriers, run_hall
from tests.support.assemblies.checked_files import SavingCouncil, export_log
from tests.support.councils.small_councils import Person, World, small_charter

pytestmark = pytest.mark.long

FALSE_SCRIPT = """async (ballot) => {
  const load = (name) => import(`${STATIC}/${name}.js`), council = location.pathname.split("/")[2];
  const [{ kept }, { parseOperation }, { envelope }, { place, handIn }] =
    await Promise.all(["browser_storage", "ids", "operation", "submit_operation"].map(load));
  const { depth, deps } = await place(council, [ballot]);
  await handIn(council, await envelope({
    council: parseOperation(council), author: await kept("device"), depth, deps: deps.map(parseOperation),
    kind: "ballot.cast", body: { ballot: parseOperation(ballot), revision: 0, choice: "yes" },
  }));
}"""
WATCH_PROGRESS = """() => {
  const bar = document.querySelector("progress");
  new MutationObserver(() => (self.wasShown ||= !bar.hidden)).observe(bar, { attributes: true });
}"""


def compare_at_home(member: Page, url: str, files: dict[str, dict[str, bytes]]) -> None:
    """Check files as a signed-in member. files: the sentence that they should get -> kind -> contents."""
    member.set_viewport_size({"width": 360, "height": 780})
    member.goto(f"{url}/check")
    for sentence, by_kind in files.items():
        for kind, data in by_kind.items():
            with member.expect_request("**/comparisons") as sent:
                member.locator("#file").set_input_files({"name": kind, "mimeType": "text/plain", "buffer": data})
            expect(member.locator("#found")).to_contain_text(sentence)
            (claims,) = sent.value.post_data_json
            assert claims.keys() <= {"council", "name", "epochs", "results", "motions", "heads"}
            assert "treasurer" not in str(claims)
    assert find_barriers(member) == []


def check_forged_traces(page: Page) -> None:
    """Check the traces that someone has forged, each after a valid one, so that no refusal is left from the last."""
    vector = json.loads((Path(tests.vectors.__file__).parent / "traces-door-forged.json").read_text())
    warnings = {"replaced": "replaced its counting computers", "unbound": "may have cast it for someone else"}
    refusal = page.get_by_text("This file proves nothing: it is damaged, or someone changed it.")

    def choose(case):
        data = bytes.fromhex(case["data"])
        page.locator("#file").set_input_files({"name": "vote.trace", "mimeType": "text/plain", "buffer": data})

    for forged, valid in zip(vector["refused"], cycle(vector["traces"])):
        choose(valid)
        expected = [warnings[name] for leg in valid["warnings"] for name in leg]
        expect(page.locator("#found")).to_contain_text(expected[0] if expected else "The signatures are valid.")
        expect(refusal).to_be_hidden()
        choose(forged)
        expect(refusal).to_be_visible()
        expect(page.locator("#found")).to_be_hidden()


def test_vote_forged_by_a_false_script_is_found_elsewhere_without_a_request(browser, hall, phones, tmp_path):
    copy, checker = tmp_path / "council.log", tmp_path / "check.html"
    street, secret = SavingCouncil(name="Mill Street"), World(Person("Zoe"), small_charter("Quiet Club"))
    files = {
        "This is your Mill Street.": street.elect("treasurer"),
        "This is another council with that name.": SavingCouncil(name="MILL street").elect("treasurer"),
        "This contradicts your copy": SavingCouncil(name="Mill Street").elect("treasurer", wins=False),
        "You have no copy of Quiet Club": {"log": export_log(secret)},
    }
    with (
        run_hall(tmp_path / "home", others=[street.world, secret]) as own,
        Phones(browser, own.url, copies=None) as own_phones,
    ):
        ballot = own.asks("Sell the orchard?").rpartition("/")[2]
        own_phones.of(BEN, fresh=True).evaluate(FALSE_SCRIPT, ballot)
        ben = own_phones.of(BEN, fresh=True)  # so that a complete copy cannot be older than the vote
        ben.goto(f"{own.path}/us?show=server")
        ben.get_by_text("Get a second opinion").click()
        code = ben.locator("#copy-code", has_text=":").inner_text()
        with ben.expect_download() as download:
            ben.get_by_role("button", name="Save the copy as a file").click()
        download.value.save_as(copy)
        assert find_barriers(ben) == []
        compare_at_home(ben, own.url, files)

    page, requests = phones.new(), []
    checker.write_bytes(page.request.get(f"{hall.url}/check/page").body())
    page.on("request", lambda request: requests.append(request.url))
    for address in (f"{hall.url}/check", checker.as_uri()):
        page.goto(address, wait_until="networkidle")
        page.evaluate(WATCH_PROGRESS)
        assert address in requests
        requests.clear()
        page.locator("#file").set_input_files(copy)
        page.locator("summary", has_text="Ben").click()
        expect(page.get_by_text("Voted on “Sell the orchard?”: Yes.")).to_be_visible()
        page.locator("summary", has_text="Earlier codes").click()
        expect(page.get_by_text(code, exact=True)).to_be_visible()
        expect(page.locator("progress")).to_be_hidden()
        assert (requests, page.evaluate("() => wasShown")) == ([], True)
    assert find_barriers(page) == []

    page.locator("#file").set_input_files(
        {"name": "cut.log", "mimeType": "text/plain", "buffer": copy.read_bytes()[:-9]}
    )
    expect(page.get_by_text("a part of it is missing")).to_be_visible()
    expect(page.locator("#found")).to_be_hidden()
    check_forged_traces(page)
