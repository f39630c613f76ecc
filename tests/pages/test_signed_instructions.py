"""A phone signs decisions about other councils only for the question and the answer of its form."""

import time

import pytest
from playwright.sync_api import expect

from folkmoot.formats.parsing.effect_sheet import EffectSheet, format_sheet
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import Phones, run_hall, unfold
from tests.pages.shortcuts import open_phone, sign_in_phone
from tests.support.federations.busy_communes import AskedCommunes
from tests.support.federations.endorsing_federations import found_federation, found_named_commune

pytestmark = pytest.mark.long
REPLY_WITH = """(plan) => {
  const send = fetch;
  window.fetch = async (path, options) => (options?.method === "POST" && path.includes("/asked/") ? Response.json(plan) : send(path, options));
}"""
FETCH = "async (address) => [...new Uint8Array(await (await fetch(address)).arrayBuffer())]"
CLEAR_REFUSALS = "document.querySelectorAll('#our-answer [role=status]').forEach((one) => one.replaceChildren())"
"""A locator would take two steps, between which an update of the page could copy the refusal."""


def test_an_instruction_is_signed_only_for_the_question_and_answer_on_the_page(browser, tmp_path, real_time_moot):
    mill, barn = found_named_commune("Mill", 3), found_named_commune("Barn", 2)
    valley = found_federation(mill, barn, name="Valley")
    valley.world.clock = time.time_ns() // 1_000_000 - 3_600_000
    deadline = valley.world.clock + 86_400_000
    change, before = valley.build_charter_change(name="Dale"), valley.world.council.charter.data()
    sheet = EffectSheet(CharterChange(change["charter"], change["replaces"]), "Valley", 2, [], before=before)
    rules = valley.ask(valley.decide(change)["charter"], words=format_sheet(sheet), deadline=deadline)
    suspension = valley.decide({"kind": "suspend", "seat": valley.seats[1], "suspended": True})["subject"]
    other, private = valley.ask(suspension, deadline=deadline), valley.world.proposal(valley.people[0])
    mill.world.clock = valley.world.clock
    yes = mill.world.move(
        mill.people[0], {"kind": "instruct", "parent": valley.id, "ballot": rules, "split": [[1, 1, "yes"]]}
    )
    effect = {"kind": "instruct", "parent": valley.id.hex(), "ballot": rules.hex(), "split": [[1, 1, "no"]]}

    with (
        run_hall(tmp_path / "home", others=[mill.world, valley.world], warm=real_time_moot) as hall,
        Phones(browser, hall.url) as phones,
    ):
        page, place = sign_in_phone(phones, mill.people[1]), hall.place(mill.world)
        no = page.locator("#our-answer").get_by_role("button", name="No", exact=True)

        def open_question(ballot):
            page.goto(f"{place}/question/{format_operation_id(ballot)}")

        lies = [{"effect": effect | lie} for lie in ({"ballot": other.hex()}, {"split": [[1, 1, "yes"]]})]
        open_question(rules)
        for lie in (*lies, {"assent": [format_operation_id(yes)]}):
            page.evaluate(CLEAR_REFUSALS)
            expect(page.locator("#our-answer")).not_to_contain_text("This phone did not sign")
            page.evaluate(REPLY_WITH, {"assent": [], "back": [], **lie})
            no.click()
            expect(page.locator("#our-answer")).to_contain_text("This phone did not sign")
        for ballot in (rules, other):
            open_question(ballot)
            expect(page.locator("#our-answer", has_text="You said")).to_have_count(0)
            no.click()
            expect(page.locator("#our-answer")).to_contain_text("You said no")
            expect(page.locator("#signed details > span")).to_contain_text("You agreed: Answer “No” to “")
        neighbour = open_phone(phones, mill.people[2], place)
        card = neighbour.locator(f"#i{format_operation_id(other)[-16:]}")
        unfold(card)
        card.get_by_role("button", name="Abstain").click()
        expect(card).to_contain_text("You abstained")
        expect(page.locator("#wishes li")).to_have_count(1)
        assert bytes(page.evaluate(FETCH, f"{place}/foreign/{format_operation_id(private)}")) == encode({})


def test_one_press_votes_only_on_the_question_that_it_answers(browser, tmp_path, real_time_moot):
    asked = AskedCommunes(12, 3, 3, clock=time.time_ns() // 1_000_000 - 3_600_000)
    effects = [
        None,
        asked.build_answer("no"),
        *(asked.build_answer() | {name: bytes(32)} for name in ("ballot", "parent")),
    ]
    others = [asked.open(effect=effect) for effect in effects]
    others += [asked.open(hidden=True), asked.open(question={"rule": "consent/1"})]
    worded, home = asked.open("Sell the house?"), asked.home
    with (
        run_hall(tmp_path / "home", others=[home.world, asked.valley.world], warm=real_time_moot) as hall,
        Phones(browser, hall.url) as phones,
    ):
        page = sign_in_phone(phones, home.people[1])
        path = f"/v1/councils/{format_operation_id(home.id)}/ballots"
        form, dialogs = page.locator("#our-answer"), []
        page.on("dialog", lambda dialog: (dialogs.append(dialog.message), dialog.dismiss()))

        def press(label, lie=None):
            page.evaluate(CLEAR_REFUSALS)
            expect(form).not_to_contain_text("This phone did not sign")
            if lie:
                page.evaluate(REPLY_WITH.replace("/asked/", "/votes"), lie)
            form.locator("details").evaluate_all("(all) => all.forEach((one) => { one.open = true; })")
            form.get_by_role("button", name=label, exact=True).click()

        def list_votes():
            ballots = [hall.node.ask("GET", f"{path}/{one['ballot']}") for one in hall.node.ask("GET", path)]
            return [
                (one["title"].split(":")[0], one["deadline"], vote["cast"]["choice"])
                for one in ballots
                for vote in one["votes"]
                if vote["cast"]
            ]

        page.goto(f"{hall.place(home.world)}/question/{asked.id}")
        lies = [("Yes", {"ballots": [format_operation_id(id)]}) for id in others]
        for label, lie in (*lies, ("Abstain", {"ballots": [], "opening": True})):
            press(label, lie)
            expect(form).to_contain_text("This phone did not sign")
        assert list_votes() == []
        press("Yes", {"ballots": [format_operation_id(worded)], "opening": {"texts": ["Sell the van?"]}})
        expect(form).to_contain_text("You said yes")
        assert ["Sell the house?" in one for one in dialogs] == [True]
        assert list_votes() == [("Valley asks us", asked.deadline, "yes")]
        page.reload()
        press("Abstain")
        expect(form).to_contain_text("You abstained")
        assert list_votes() == [("Valley asks us", asked.deadline, "abstain")]
