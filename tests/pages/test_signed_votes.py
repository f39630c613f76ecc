"""A phone signs a vote only as its page shows it, and takes its revision and keys from signed records."""

import pytest
from playwright.sync_api import expect

from protocol.codec import decode
from protocol.ids import format_did_key
from tests.pages.cheating_server import CheatingServer, Lie, Press
from tests.pages.halls import BEN, CLEO, Phones, run_hall

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def lane(tmp_path_factory):
    with run_hall(tmp_path_factory.mktemp("lane") / "home") as hall:
        yield hall


@pytest.fixture
def ben(browser, lane):
    with Phones(browser, lane.url) as phones:
        yield (phone := phones.of(BEN, fresh=True))
        phone.unroute_all(behavior="wait")


def vote(page, label):
    """Vote, and return the time, the body and the attachments of what was sent."""
    expect(page.get_by_role("button", name="Vote", exact=True)).to_be_enabled()  # The last choice is restored first.
    page.get_by_label(label, exact=True).check()
    with page.expect_request("**/operations") as sent:
        page.get_by_role("button", name="Vote", exact=True).click()
    header, _, contents = decode(sent.value.post_data_buffer, limit=10_000)
    page.get_by_role("link", name="Change my vote").wait_for()
    return decode(header, limit=10_000)[5], decode(header, limit=10_000)[7], contents


def test_changed_vote_outranks_the_first_although_the_server_repeats_its_drafts(lane, ben):
    address, first = lane.asks("Sell the meadow?"), {}

    def repeat_first_draft(route):
        if route.request.url not in first:
            first[route.request.url] = route.fetch().json()
        route.fulfill(json=first[route.request.url])

    ben.goto("about:blank")
    ben.route("**/draft", repeat_first_draft)
    ben.goto(address)
    earlier, _, _ = vote(ben, "Yes")
    first[f"{lane.path}/draft"]["now"] -= 600_000
    ben.get_by_role("link", name="Change my vote").click()
    later, body, _ = vote(ben, "No")
    assert body["revision"] == 1
    assert later > earlier
    expect(ben.locator("#head")).to_contain_text("You said: No")


def test_hidden_vote_is_sealed_to_the_tellers_whatever_the_draft_says(lane, ben):
    address, lie = lane.asks("A new roof?", hidden=True), {"hidden": False, "tellers": [format_did_key(CLEO.key)]}
    ben.route("**/b/*/draft", lambda route: route.fulfill(json=route.fetch().json() | lie))
    ben.goto(address)
    _, body, [(_, boxes)] = vote(ben, "Yes")
    assert body["choice"] is None
    assert [key for key, _ in decode(boxes, limit=10_000)] == [teller.key for teller in lane.world.council.head.tellers]


@pytest.mark.parametrize(
    ("question", "label", "swaps"),
    [
        ((), "Yes", [('value="yes"', 'value="no"'), ("Fell the", "Keep the"), ("Everyone here can", "No one can")]),
        (("approval/1", ("Alice", "Meike")), "Meike", [("Alice", "Meike"), ('"ticks"', '"money"')]),
    ],
    ids=["answers", "names"],
)
def test_nothing_is_signed_on_a_falsified_page(lane, ben, question, label, swaps):
    address, sent, swap = lane.asks("Fell the oak?", *question), [], []

    def falsify(route):
        reply, (one, other) = route.fetch(), swap
        route.fulfill(response=reply, body=other.join(part.replace(other, one) for part in reply.text().split(one)))

    ben.on("request", lambda request: request.url.endswith("/operations") and sent.append(request))
    ben.route(address, falsify)
    for pair in swaps:
        swap[:] = pair
        ben.goto(address)
        expect(ben.get_by_role("button", name="Vote", exact=True)).to_be_enabled()  # The last choice is restored first.
        ben.get_by_label(label, exact=True).check()
        ben.get_by_role("button", name="Vote", exact=True).click()
        expect(ben.locator("form[data-shape] .wrong")).to_contain_text("This phone did not sign")
    assert not sent


@pytest.mark.parametrize(
    ("options", "label", "rule", "true", "false"),
    [
        ("Oak\nLarch", "Rank them", "schulze-winning/1", 'value="schulze-winning/1"', 'value="irv/1"'),
        ("", "By consent", "consent/1", 'name="consent"', 'name="other"'),
    ],
    ids=["ranking", "consent"],
)
def test_ballot_is_opened_only_with_the_counting_rule_that_was_ticked(lane, ben, options, label, rule, true, false):
    server = CheatingServer(ben, {})
    ben.add_init_script(f"""addEventListener("click", ({{ target: {{ form, localName }} }}) => {{
      if (localName !== "button") return;
      form.elements.title.value = "Which tree?";
      form.elements.options.value = {options!r};
      [...form.querySelectorAll("label")].find((one) => one.textContent.includes({label!r})).control.checked = true;
    }}, true)""")
    press = Press(f"{lane.path}/new?what=vote", "Ask everyone")
    assert not server.collect(press, Lie("another rule", page=lambda html: html.replace(true, false)))
    expect(ben.locator("main")).to_contain_text("This phone did not sign")
    assert [signed.body["question"]["rule"] for signed in server.collect(press)] == [rule]


@pytest.mark.parametrize(
    ("rule", "question", "choice"),
    [("schulze-winning/1", {}, [[1], [0]]), ("score/1", {"settings": {"best": 5}}, [1, 4])],
    ids=["ranking", "scores"],
)
def test_ranks_and_scores_are_signed_only_for_the_names_shown(lane, ben, rule, question, choice):
    server = CheatingServer(ben, {})
    ben.add_init_script("""addEventListener("click", ({ target }) => {
      if (target.textContent.trim() !== "Vote") return;
      const find = (root, selector, text) => [...root.querySelectorAll(selector)].find((one) => one.textContent === text);
      for (const [name, mark] of [["Larch", "4"], ["Birch", "1"]]) {
        const legend = find(document, "legend", name);
        (legend ? find(legend.parentElement, "label", mark) : find(document, ".rest b", name))?.click();
      }
    }, true)""")

    def swap(one, other):
        return Lie(one, page=lambda html: other.join(part.replace(other, one) for part in html.split(one)))

    def collect(lie):
        press = Press(lane.asks("Which tree?", rule, ("Birch", "Larch"), question=question), "Vote")
        return [signed.body["choice"] for signed in server.collect(press, lie)]

    assert collect(Lie("none")) == [choice]
    for pair in [("Birch", "Larch"), ('place="0"', 'place="1"'), ('name="0"', 'name="1"'), ('value="1"', 'value="4"')]:
        assert collect(swap(*pair)) in ([], [choice]), pair
