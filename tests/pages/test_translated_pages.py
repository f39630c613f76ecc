"""Forms sign what their labels say, also if a browser changes their words and members write random characters."""

import re

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.counting.rules import COUNTING_RULES
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import decode_envelope
from tests.attacks.councils import new_tellers
from tests.pages.counted_ballots import hold_vote
from tests.pages.halls import ADA, BEN, CLEO, Phones, run_hall, wait_until_idle
from tests.pages.other_councils import HAL, found_valley
from tests.pages.translators import ANNOTATE, TRANSLATE, write_noise
from tests.support.councils.small_councils import Teller
from tests.support.harness.repetitions import repetitions
from tests.vectors.council_histories import PunctualWitness, run_tellers

pytestmark = pytest.mark.long

TREES = ["Oak", "Larch", "Birch"]
RULES = [name for name in COUNTING_RULES if name != "sortition/1"]  # no one answers a lot
MAIN_RULES = ["consent/1", "approval/1", "schulze-winning/1", "score/1", "equal-shares-cost/1", "equal-shares-points/1"]
"""One rule for each kind of form."""
VARIANTS = [name for name in RULES if name not in MAIN_RULES]
LABELS = {
    "yes": "Yes",
    "no": "No",
    "abstain": "Abstain",
    "agree": "I agree",
    "disagree": "I disagree",
    "block": "I can’t live with it",
}
PRESS = """async ([act, typed]) => {
  const form = document.querySelector(`form[data-act=${act}]`), button = [...form.querySelectorAll("button:not([type])")].at(-1);
  for (const part of document.querySelectorAll("main details")) if (part.contains(form)) part.open = true;
  for (const [name, value] of Object.entries(typed)) {
    const field = form.querySelector(`[name=${name}]`);
    if (value === true) field.click();
    else field.value = value;
  }
  button.click();
  return form.querySelector(":invalid:not(fieldset)")?.outerHTML ?? null;
}"""


def build_question(rule):
    counting, settings = COUNTING_RULES[rule], {}
    if "threshold" in counting.required:
        settings = {"threshold": ["at_least", 2, 3]}
    if rule.startswith(("score", "majority-judgement")):
        settings = {"best": 5}
    if rule.startswith("equal-shares"):
        settings = {"budget": 90, "costs": [10, 20, 30]}
    options = [] if counting.answers else [f"{tree} {write_noise((rule, tree))}" for tree in TREES]
    return {"rule": rule, "options": options, "settings": settings}


@pytest.fixture(scope="module")
def ids():
    return {}


@pytest.fixture(scope="module")
def lane(tmp_path_factory, ids):
    def write_history(world):
        def propose(who, title, text):
            id = world.proposal(who, title, text)
            return id, world.move(who, {"kind": "adopt", "proposal": id, "version": id}, (id,))

        def ask(who, question, **more):
            terms = {"epoch": world.council.head.digest, "deadline": world.clock + 5 * 86_400_000, **more}
            texts = (write_noise(question), write_noise(question, 300))
            return world.say(who, "ballot.open", {"title": 0, "text": 1, "question": question, **terms}, texts=texts)

        names, number = ["Crumb", "Bake house", "Bakehouse"], "Call \u202d+49 170 1234567\u202c?"
        made = {
            "spellings": hold_vote(world, "Our name?", "approval/1", names, [(ADA, [0]), (BEN, [0])]),
            "number": hold_vote(world, number, "majority-simple/1", [], [(ADA, "yes"), (BEN, "yes")]),
            "cleo": world.council.head.persons()[CLEO.key],
        }
        rule, motion = propose(CLEO, "Shifts", "We end at noon.")
        world.assent(ADA, motion)
        world.epoch()
        world.clock += 55 * 86_400_000
        body = {"proposal": rule, "replaces": rule, "text": 0}
        version = world.say(ADA, "proposal.amend", body, (rule,), texts=(f"We end at noon. {write_noise(0)}",))
        world.move(ADA, {"kind": "adopt", "proposal": rule, "version": version, "replaces": rule}, (rule, version))
        made |= {"rule": rule, "version": version, "flour": propose(CLEO, "Flour", "Buy 25 kg of rye.")[0]}
        made["own"] = propose(BEN, write_noise(1), write_noise(2, 300))[0]
        made["tellers"] = world.move(ADA, new_tellers(world.council, Teller("barn")).data())
        made["asked"] = ask(BEN, {"rule": "majority-simple/1"})
        made |= {rule: ask([ADA, BEN, CLEO][index % 3], build_question(rule)) for index, rule in enumerate(RULES)}
        run_tellers(world, [TellerTasks(world.council, world.teller.seed, PunctualWitness())], 0)
        # A page reloads when its ballot opens, and would lose its translation.
        assert all(world.council.ballot_box.ballots[made[name]].accepted() for name in ("asked", *RULES))
        ids.update({name: format_operation_id(id) for name, id in made.items()})

    with run_hall(tmp_path_factory.mktemp("lane") / "home", past=write_history, others=found_valley()) as hall:
        yield hall


@pytest.fixture(scope="module")
def members(browser, lane):
    with Phones(browser, lane.url) as phones:
        yield phones


def keep_questions_open(phone):
    phone.route("**/operations", lambda route: route.fulfill(status=400, json={"message": "Signed."}))
    return phone


@pytest.fixture(scope="module")
def ben(members):
    return keep_questions_open(members.of(BEN))


def open_translated(phone, address, wraps=True):
    phone.goto(address)
    phone.evaluate("async () => void (await import(`${STATIC}/page.js`))")
    phone.evaluate(TRANSLATE, wraps)


def sign(phone, act, **typed):
    """Fill in and send the first form with an action, and return the operation. `True` ticks a field's first box."""
    with phone.expect_request("**/operations") as sent:
        assert phone.evaluate(PRESS, [act, typed]) is None
    wait_until_idle(phone)
    return decode_envelope(sent.value.post_data_buffer).operation


def translate(words):
    return re.sub(r"[^\W\d]+", lambda word: word[0][::-1], words)


@pytest.mark.parametrize("rule", repetitions(MAIN_RULES + VARIANTS, quick=0, long=3))
def test_each_label_signs_its_answer(lane, ids, ben, rule):
    open_translated(ben, f"{lane.path}/b/{ids[rule]}")
    form = ben.locator("form[data-act=vote]")
    for answer in COUNTING_RULES[rule].answers:
        form.get_by_role("radio", name=re.compile(rf"^{translate(LABELS[answer])}\b")).check()
        assert sign(ben, "vote", **({"reason": write_noise(3)} if answer == "block" else {})).body["choice"] == answer
    if COUNTING_RULES[rule].answers:
        return
    shape, chosen = form.get_attribute("data-shape"), []
    for option in (2, 0):  # the third label is then right too
        chosen.append(option)
        row = form.locator(".answer, .mark, .rest button", has_text=translate(TREES[option]))
        controls = {"marks": row.get_by_text("4", exact=True), "points": row.get_by_text("+", exact=True)}
        controls.get(shape, row).click()
        choice = sign(ben, "vote").body["choice"]
        if shape == "order":
            assert choice[: len(chosen)] == [[one] for one in chosen]
        elif shape == "marks":
            assert choice == [4 if one in chosen else None for one in range(3)]
        else:
            assert choice == [one if shape == "ticks" else [one, 1] for one in sorted(chosen)]


@pytest.mark.parametrize(
    ("page", "act", "typed", "kind"),
    [
        ("/p/{rule}?text={version}", "agree", {}, "motion.assent"),
        ("/p/{own}", "disagree", {}, "motion.withdraw"),
        ("/p/{own}", "withdraw", {}, "proposal.withdraw"),
        ("/m/{tellers}", "agreeThatItCounts", {}, "motion.assent"),
        ("/b/{asked}", "askNoMore", {}, "ballot.withdraw"),
        ("/us/{cleo}", "remove", {"reason": write_noise(4)}, "motion.move"),
        ("/tasks", "office", {"task": write_noise(5), "who": True}, "motion.move"),
        ("/rules?supporters=2", "allow", {"reason": write_noise(6)}, "motion.move"),
        ("/new?what=vote", "ask", {"title": write_noise(7)}, "ballot.open"),
        ("/new?what=vote", "allow", {}, "motion.move"),
    ],
)
def test_translated_form_signs(lane, ids, ben, page, act, typed, kind):
    open_translated(ben, lane.path + page.format(**ids))
    assert sign(ben, act, **typed).kind == kind


def test_translated_forms_about_a_parent_council_sign(lane, members):
    hal, valley = keep_questions_open(members.of(HAL, council="Mill Row")), lane.others["The Valley"].council
    for page, act, typed, kind in [
        (f"question/{format_operation_id([*valley.ballot_box.ballots][-2])}", "tell", {"choice": True}, "instruct"),
        ("matters", "moveMatter", {"matter": write_noise(8)}, "hand-up"),
        (f"federation/{format_operation_id(valley.id)}/delegate", "recall", {}, "recall"),
        (f"federation/{format_operation_id(valley.id)}", "part", {}, "part"),
    ]:
        open_translated(hal, f"{lane.place(lane.others['Mill Row'])}/{page}", wraps=False)
        assert sign(hal, act, **typed).body["effect"]["kind"] == kind


def test_candidate_keeps_her_name_and_a_button_gets_its_label_back(lane, ben):
    open_translated(ben, f"{lane.path}/new?what=vote")
    assert sign(ben, "ask", title="Who?", role="Keys", candidate=True).body["question"]["options"][0] in (
        "Ada",
        "Ben",
        "Cleo",
    )
    expect(ben.get_by_role("button", name=re.compile("Ask everyone|ksA enoyreve"))).to_be_visible()


def test_text_in_force_can_be_read_in_translation(lane, ids, ben):
    open_translated(ben, f"{lane.path}/p/{ids['rule']}")
    expect(ben.locator(".doc").first).to_contain_text("eW dne ta noon")


def test_chrome_on_an_iphone_can_agree_to_a_text_with_a_weight(lane, ids, ben):
    ben.goto(f"{lane.path}/p/{ids['flour']}")
    expect(ben.get_by_role("button", name="Yes, I agree")).to_be_enabled()
    ben.locator(".doc").get_by_text("25 kg").evaluate(ANNOTATE, "25 kg")
    assert sign(ben, "agree").kind == "motion.assent"


@pytest.mark.parametrize("vote", repetitions(["spellings", "number"], quick=0, long=1))
def test_honest_result_raises_no_alarm(lane, ids, ben, vote):
    ben.goto(f"{lane.path}/b/{ids[vote]}")
    expect(ben.locator("main")).to_contain_text(re.compile("This phone has (counted|checked)"))
    expect(ben.locator("#copy-alarm")).to_have_count(0)
