"""Tests of what a page waits for: the requests before a vote, and the parts of its script."""

import re
import time
from collections import Counter

import pytest
from playwright.sync_api import expect

from folkmoot.formats.i18n.languages import load_language
from folkmoot.formats.i18n.script_texts import list_script_texts
from folkmoot.support.hook_registry import feature_files
from folkmoot.web.static_files import add_script_parts, get_static_path, load_scripts
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import BEN, BROKEN, CLEO, Phones, intercept_next, run_hall, unfold
from tests.pages.lines import open_line
from tests.pages.secret_councils import UMA, found_birch_close
from tests.pages.votes import expect_sent
from tests.support.harness.repetitions import covered_by, repetitions
from tests.support.pages.offline_phones import wait_until_cached
from tests.unit.web.test_static_files import PAGES

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def lane(tmp_path_factory):
    with run_hall(tmp_path_factory.mktemp("lane") / "home", others=[found_birch_close()]) as hall:
        yield hall


@pytest.fixture
def line(lane):
    with open_line(lane.url) as line:
        yield line


@pytest.fixture
def phones(browser, lane, line):
    """Phones without a copy of the log, which need the most from the hall."""
    with Phones(browser, lane.url, copies=0) as phones:
        yield phones


def count_requests(phone, line, address, files=()):
    """Open a ballot while only its page, signing in and some files pass; count these until the button works."""
    names = {address: "page", f"{line.url}/session": "session"}
    allowed = {*names, *(f"{line.url}{get_static_path()}/{name}.js" for name in files)}
    with line.holding(lambda url: url not in allowed):
        line.exchanges.clear()
        phone.goto(address, wait_until="commit")
        expect(phone.get_by_role("button", name="Vote", exact=True)).to_be_enabled()
        return Counter(names[one.url] for one in line.exchanges if one.url in names)


def vote(phone, answer):
    expect(phone.get_by_role("button", name="Vote", exact=True)).to_be_enabled()
    phone.get_by_label(answer, exact=True).check()
    phone.get_by_role("button", name="Vote", exact=True).click()
    expect(phone.get_by_role("link", name="Change my vote")).to_be_visible()


@pytest.mark.parametrize("workers", repetitions(["allow", "block"], quick=0, long=1))
def test_vote_needs_one_request_and_three_after_the_session_has_ended(lane, line, phones, workers):
    ben = phones.of(BEN, proxy=line.proxy, service_workers=workers)
    if workers == "allow":
        wait_until_cached(ben, ben.url)
    else:
        ben.evaluate("fetch(`${STATIC}/sign_in.js`).then((reply) => reply.text())")  # as his invitation did
    ben.goto("about:blank")
    address = lane.asks("A bench?")
    assert count_requests(ben, line, address) == {"page": 1}
    vote(ben, "Yes")
    # A page that shows an unconfirmed vote fetches itself again, which would be counted.
    expect(ben.locator("#fate [data-fate=confirmed]")).to_be_visible()
    ben.goto("about:blank")
    ben.context.clear_cookies()
    assert count_requests(ben, line, f"{address}/again") == {"page": 2, "session": 1}
    vote(ben, "No")
    expect_sent(ben, "No")


@covered_by(
    "tests/unit/web/test_page_parts.py::test_page_links_the_parts_that_it_names",
    "tests/pages/test_loading.py::test_vote_needs_one_request_and_three_after_the_session_has_ended",
    "tests/pages/test_counting_rules.py::test_vote_under_each_rule_is_stored_as_entered",
)
def test_other_ballots_need_only_their_page_and_the_scripts_that_it_links(lane, line, phones):
    uma, world = phones.of(UMA, council="Birch Close", proxy=line.proxy), lane.others["Birch Close"]
    office = {"kind": "office", "office": "treasurer", "members": sorted(world.council.head.members)[:2]}
    for fields, files in [
        ({"hidden": True}, ["hidden_vote", "vendor/noble-box"]),
        ({"secret": True}, ["secret_vote", "vendor/noble-ed25519"]),
        ({"rule": "schulze-winning/1", "options": ["Oak", "Lime"]}, ["ranking"]),
        ({"effect": office}, ["effect_words.part"]),
    ]:
        uma.goto("about:blank")
        assert count_requests(uma, line, lane.asks("What do we say?", world=world, **fields), files) == {"page": 1}
        for name in files:
            expect(uma.locator(f'link[rel=modulepreload][href$="/{name}.js"]')).to_have_count(1)


def test_challenge_that_is_no_longer_valid_is_replaced(lane, phones):
    ben = phones.of(BEN)
    phones.aside(ben)
    ben.context.clear_cookies()
    reply = ben.evaluate("""async () => {
      const [{ kept }, { signIn }] = await Promise.all(["browser_storage", "submit_operation"].map((name) => import(`${STATIC}/${name}.js`)));
      return signIn(await kept("device"), "00".repeat(40));
    }""")
    assert reply["done"]


def test_every_action_that_a_template_names_is_loaded(lane, phones):
    sources = [*PAGES, *feature_files("*pages.py")]
    values = re.findall(
        r'data-(?:act|begins|uses-script-of)=("\w+"|"\{\{.*?\}\})', "".join(path.read_text() for path in sources)
    )
    names = sorted({name for value in values for name in re.findall(r'(?:^|\{ |else )"(\w+)"', value)})
    assert {"vote", "paper", "signPluginForm", "goAway", "showHelped"} <= set(names)
    ben = phones.of(BEN)

    def add_names(route):
        response, named = route.fetch(), "".join(f'<i data-uses-script-of="{name}"></i>' for name in names)
        route.fulfill(response=response, body=add_script_parts(response.text().replace("</body>", f"{named}</body>")))

    ben.route(f"{lane.path}/us", add_names)
    ben.goto(f"{lane.path}/us")
    expect(ben.locator("#broken")).to_have_count(0)
    find_missing = (
        '(names) => names.filter((name) => typeof self[Symbol.for("modules")].$page_parts.acts[name] !== "function")'
    )
    assert ben.evaluate(find_missing, names) == []
    ben.unroute_all(behavior="wait")


def test_part_brings_its_own_translations(phones):
    ben = phones.of(BEN, locale="de")
    texts = [text for text in list_script_texts(load_scripts()["copy_notices.js"]) if isinstance(text, str)]
    translate = '(texts) => texts.map((text) => self[Symbol.for("modules")].$phone_words.gettext(text))'
    german = [load_language("de").gettext(text) for text in texts]
    assert ben.evaluate(translate, texts) != german
    ben.evaluate('self[Symbol.for("modules")].$page_parts.importPart("copy_page").then(() => {})')
    assert ben.evaluate(translate, texts) == german


def test_stored_pages_have_their_parts_and_scripts_but_no_enclosure(lane, phones):
    ben, ballot = phones.of(BEN, service_workers="allow"), lane.asks("Which tree?", "schulze-winning/1", ["Oak", "Elm"])
    wait_until_cached(ben, ben.url)
    for address in (f"{lane.path}/away", ballot):
        ben.goto(address)
        wait_until_cached(ben, address)
    expect(ben.get_by_role("button", name="Vote", exact=True)).to_be_enabled()
    expect(ben.locator("#enclosure")).to_have_count(1)
    ben.context.new_cdp_session(ben).send("Network.clearBrowserCache")
    ben.context.set_offline(True)
    ben.goto(f"{lane.path}/away")
    ben.locator(".chips label").first.click()
    expect(ben.get_by_role("button", name="I’m away until")).to_be_visible()
    ben.goto(ballot)
    expect(ben.get_by_role("button", name="Vote", exact=True)).to_be_enabled()
    expect(ben.locator("#enclosure")).to_have_count(0)


def test_voting_works_while_a_part_never_arrives(lane, phones):
    ben, address = phones.of(BEN), lane.asks("A swing?")

    def add_part(route):
        response = route.fetch()
        route.fulfill(response=response, body=add_script_parts(f'{response.text()}<i data-uses-script-of="goAway">'))

    intercept_next(ben, address, add_part)
    ben.route("**/absence.part.js", lambda route: None)
    ben.goto(address, wait_until="commit")
    expect(ben.locator("link[data-part=absence]")).to_have_count(1)
    vote(ben, "Yes")


@covered_by(
    "tests/pages/test_loading.py::test_voting_works_while_a_part_never_arrives",
    "tests/pages/test_loading.py::test_update_changes_nothing_until_it_can_find_stale_forms",
)
def test_voting_works_while_the_parts_for_replies_never_arrive(lane, phones):
    ben = phones.of(BEN)
    ben.route(re.compile(r"(stale_forms|receipt_words)\.part"), lambda route: None)
    ben.goto(lane.asks("A slide?"), wait_until="commit")
    vote(ben, "Yes")


def test_update_changes_nothing_until_it_can_find_stale_forms(lane, phones):
    ben, part = phones.of(BEN), "**/stale_forms.part.js"
    renew = 'self[Symbol.for("modules")].$live_update.renew()'
    ben.route(part, lambda route: route.abort())
    ben.reload()
    lane.asks("A pond?")
    assert ben.evaluate(renew) is False
    expect(ben.get_by_text("A pond?")).to_have_count(0)
    ben.unroute(part)
    assert ben.evaluate(renew) is True
    expect(ben.get_by_text("A pond?").first).to_be_attached()


def test_form_does_nothing_without_the_part_of_one_of_its_fields(lane, phones):
    """Otherwise "I'm away" would silently keep the shifts that the member wants to give away."""
    ben = phones.of(BEN)
    ben.goto(f"{lane.path}/away")
    ben.locator(".chips label").first.click()
    ben.locator("#until").evaluate("(field) => (field.dataset.usesScriptOf = 'bankFile')")
    ben.get_by_role("button", name="I’m away until").click()
    expect(ben.get_by_text(BROKEN)).to_be_visible()


@pytest.mark.parametrize("trouble", repetitions(["lost part", "upgrade", None], quick=0, long=1))
def test_form_from_a_live_update_finds_its_action(lane, phones, trouble):
    ben, title, static = phones.of(BEN), f"Is the gate shut ({trouble})?", get_static_path()
    older = f"/static/{'0' * 12}"

    def serve_older(route):
        response = route.fetch(url=route.request.url.replace(older, static))
        route.fulfill(response=response, body=response.text().replace(static, older))

    if trouble == "upgrade":
        ben.route(f"**{older}/page.js", serve_older)
        intercept_next(ben, lane.path, serve_older)
        ben.reload()
    elif trouble == "lost part":
        ben.route("**/quick.part.js", lambda route: route.abort())
    expect(ben.locator("link[data-part=quick]")).to_have_count(0)
    council, until = lane.world.council.id, time.time_ns() // 1_000_000 + 3_600_000
    ask = lane.node.say(CLEO, council, "quick.ask", {"title": 0, "until": until}, [title])
    card = ben.locator("details.turn", has_text=title)
    unfold(card)
    ben.unroute("**/quick.part.js")
    card.get_by_role("button", name="Yes", exact=True).click()
    expect(ben.get_by_text("Your answer: Yes").first).to_be_visible()
    lane.node.say(CLEO, council, "quick.end", {"ask": ask, "back": True}, needs=[format_operation_id(ask)])
