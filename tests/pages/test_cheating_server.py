"""Whichever field a server falsifies, a phone signs what its page shows, or nothing."""

import pytest
from playwright.sync_api import expect

from protocol.ids import format_operation_id, parse_operation_id
from tests.pages.cheating_server import CheatingServer, Press
from tests.pages.halls import ADA, BEN, CLEO, Phones, admit_member, request_to_join, run_hall
from tests.pages.other_councils import HAL, IDA, JON, KIM, found_council_of_three, found_valley
from tests.small_councils import Person

pytestmark = pytest.mark.long

DAN = Person("Dan")
TALK = {"comment.write"}


@pytest.fixture(scope="module")
def ids():
    """The ids of the council's operations, by a name."""
    return {}


@pytest.fixture(scope="module")
def lane(tmp_path_factory, ids):
    """A council of four, in which everything that Ben is shown has a decoy."""

    def write_history(world):
        admit_member(world, DAN, [ADA, BEN])
        world.clock += 59 * 86_400_000
        for title in ("A bench", "A yacht", "A hedge", "A fence", "A kiosk", "A tower"):
            ids[title] = text = world.proposal(ADA, title, f"{title} by May.")
            if title not in ("A kiosk", "A tower"):
                ids[f"adopt {title}"] = world.move(ADA, adopt(text), (text,))
        for title in ("A hedge", "A fence"):
            ids[f"assent {title}"] = world.assent(BEN, ids[f"adopt {title}"])
        for who in (CLEO, DAN):
            ids[who.name] = member = world.council.head.persons()[who.key]
            ids[f"remove {who.name}"] = world.move(ADA, {"kind": "remove", "membership": member})
        for name in ("Eve", "Mal"):
            ids[name] = request_to_join(world, Person(name))

    others = [*found_valley(), found_council_of_three("Ash Lane", IDA, JON, KIM)]
    with run_hall(tmp_path_factory.mktemp("lane") / "home", past=write_history, others=others) as hall:
        yield hall


@pytest.fixture
def ben(browser, lane):
    with Phones(browser, lane.url) as phones:
        yield phones.of(BEN)


def adopt(text):
    return {"kind": "adopt", "proposal": text, "version": text}


def ask(lane, *question):
    return parse_operation_id(lane.asks(*question).rpartition("/")[2])


def locate(lane, letter, id):
    return f"{lane.path}/{letter}/{format_operation_id(id)}"


def assert_signs_only(server, press, is_shown):
    """Assert that the honest press signs, and that `is_shown` accepts each decision that is signed under any lie."""
    honest = server.collect(press)
    assert honest, server.phone.locator("main").inner_text()
    assert all(map(is_shown, honest)), str(honest)
    lies = server.list_lies()
    signed = [(lie.name, one) for lie in lies for one in server.collect(press, lie) if one.kind not in TALK]
    assert len(lies) > 10
    false = [f"{name}: {one.kind}" for name, one in signed if one.council != honest[0].council or not is_shown(one)]
    assert not false, f"{len(false)} signatures for {len(lies)} lies:\n" + "\n".join(false)
    assert server.collect(press), "the lies have left the phone unable to sign"


def agrees_to(effect, motion=None):
    return lambda one: (
        (one.kind, one.body) in (("motion.assent", {"motion": motion}), ("motion.move", {"effect": effect}))
    )


def pair(ids, shown, decoy):
    """Map the id of each operation about `shown` to that of the same operation about `decoy`."""
    return {id: ids[name.replace(shown, decoy)] for name, id in ids.items() if name.endswith(shown)}


@pytest.mark.parametrize(("shown", "decoy"), [("A bench", "A yacht"), ("A kiosk", "A tower")], ids=["assent", "motion"])
def test_agreement_to_a_text(lane, ids, ben, shown, decoy):
    server = CheatingServer(ben, pair(ids, shown, decoy), [ids["remove Cleo"], ids["assent A hedge"]], {decoy: shown})
    press = Press(locate(lane, "p", ids[shown]), "Yes, I agree")
    assert_signs_only(server, press, agrees_to(adopt(ids[shown]), ids.get(f"adopt {shown}")))


def test_withdrawal(lane, ids, ben):
    server = CheatingServer(ben, pair(ids, "A hedge", "A fence"), [ids["assent A fence"]], {"A fence": "A hedge"})
    press = Press(locate(lane, "p", ids["A hedge"]), "Withdraw my agreement")
    assert_signs_only(server, press, lambda one: one.body == {"assent": ids["assent A hedge"]})


def test_agreement_to_a_removal(lane, ids, ben):
    server = CheatingServer(ben, pair(ids, "Dan", "Cleo"), [ids["adopt A yacht"]])
    effect = {"kind": "remove", "membership": ids["Dan"]}
    assert_signs_only(server, Press(locate(lane, "m", ids["remove Dan"]), "Yes"), agrees_to(effect, ids["remove Dan"]))


def test_admission(lane, ids, ben):
    server = CheatingServer(ben, pair(ids, "Eve", "Mal"), [ids["remove Cleo"]], {"Mal": "Eve"})
    press = Press(locate(lane, "m", ids["Eve"]), "Yes")
    assert_signs_only(server, press, agrees_to({"kind": "admit", "request": ids["Eve"]}))


def votes(ballot, choice):
    """Accept this open vote, unless its revision is so high that the member could never change it."""
    return lambda one: (
        (one.body.get("ballot"), one.body.get("choice")) == (ballot, choice) and one.body["revision"] < 1000
    )


def test_vote_on_the_home_page_of_a_phone_without_a_copy(browser, lane):
    ash = lane.others["Ash Lane"]
    shown, decoy = (ask(lane, title, "majority-simple/1", (), ash) for title in ("Keep the hut?", "Sell the hut?"))
    with Phones(browser, lane.url, copies=0) as phones:
        server = CheatingServer(phones.of(JON, council="Ash Lane"), {shown: decoy}, disguises={"Sell the": "Keep the"})
        assert_signs_only(server, Press(lane.place(ash), "Yes", near="Keep the hut?"), votes(shown, "yes"))


def test_vote_between_names(lane, ben):
    shown, decoy = (ask(lane, title, "approval/1", ("Ali", "Mei")) for title in ("Who cooks?", "Who rules?"))
    server = CheatingServer(ben, {shown: decoy}, disguises={"Who rules?": "Who cooks?"})
    assert_signs_only(server, Press(locate(lane, "b", shown), "Vote", ["Mei"]), votes(shown, [1]))


def test_changed_vote_outranks_the_first(lane, ben):
    shown, decoy = ask(lane, "Fell the oak?"), ask(lane, "Keep the oak?")
    ben.goto(locate(lane, "b", shown))
    expect(ben.get_by_role("button", name="Vote", exact=True)).to_be_enabled()
    ben.get_by_role("radio", name="Yes", exact=True).check()
    ben.get_by_role("button", name="Vote", exact=True).click()
    press = Press(ben.get_by_role("link", name="Change my vote").evaluate("(link) => link.href"), "Vote", ["No"])
    server = CheatingServer(ben, {shown: decoy}, disguises={"Keep the": "Fell the"})
    assert_signs_only(server, press, lambda one: votes(shown, "no")(one) and one.body["revision"] > 0)


def test_instruction_to_a_delegate(browser, lane):
    valley, row = lane.others["The Valley"], lane.others["Mill Row"]
    shown, decoy = (one.id for one in list(valley.council.box.ballots.values())[-2:])
    effect = {"kind": "instruct", "parent": valley.council.id, "ballot": shown, "split": [[1, 1, "no"]]}
    with Phones(browser, lane.url) as phones:
        server = CheatingServer(phones.of(HAL, council="Mill Row"), {shown: decoy}, [decoy])
        press = Press(f"{lane.place(row)}/asked/{format_operation_id(shown)}", "Send", ["No"], "How should Gus vote?")
        assert_signs_only(server, press, agrees_to(effect))
