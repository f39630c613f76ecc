"""Plans: amounts, rounds, last answers, liars, five tiers, texts and the library."""

from decimal import Decimal
from io import BytesIO
from zipfile import ZipFile

import pytest

from folkmoot.errors import Refused
from folkmoot.features.plan.amounts import parse_amount, read_written_amounts
from folkmoot.features.plan.messages import describe_figures, export_plan
from folkmoot.features.plan.postings_queries import PlanWords
from folkmoot.features.plan.queries import build_plan_answer, get_plan, list_plans
from folkmoot.features.plan.schemas import PlanStepAsked
from folkmoot.features.plan.steps_queries import draft_step
from folkmoot.formats.i18n.languages import list_languages, load_language
from folkmoot.testing import people
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot_protocol.council.operations.plans import MAX_TOTAL
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.attacks.councils import leave, membership
from tests.life.commune import MemoryService
from tests.life.leaving_notice import find_omitted_requests
from tests.life.stories import commune_after
from tests.support.councils.plan_drafts import unpack_draft
from tests.support.federations.towers import build_tower, set_clocks
from tests.support.harness.table_tests import for_each_row
from tests.support.pages.tier_pages import get_path, open_hall

CARE, ENGLISH = "Care (hours)", load_language("en")


class Planners:
    """A tower whose top has started a plan. Each tier reads only its own log and its parent's.
    Ada is every delegate.
    """

    def __init__(self, height=1, item=CARE):
        self.tiers, self.id = build_tower(height, "Ada Mill", "Ben Mill", "Cyd Mill"), ""
        self.world, self.top = self.tiers[0].world, self.tiers[-1]
        self.ada, self.ben, self.cyd = self.tiers[0].people
        self.root = self.take("start", place=height - 1, title="March", items=[item])
        self.id = format_operation_id(self.root)

    def locate(self, place):
        set_clocks(self.tiers)
        return MemoryService(*(one.world for one in self.tiers[place : place + 2])), self.tiers[place].world.council

    def find_member(self, who, place):
        return self.tiers[place].seats[0] if place else membership(self.world, who or self.ada)

    def draft(self, step, who=None, place=0, **values):
        if step == "send":
            values["parent"] = format_operation_id(self.tiers[place + 1].id)
        asked = PlanStepAsked(step, self.id, **values)
        return unpack_draft(draft_step(*self.locate(place), self.find_member(who, place), asked))

    def take(self, step, who=None, place=0, forged=None, deps=None, **values):
        kind, body, needs, texts = self.draft(step, who, place, **values)
        place += step == "send"
        say, device = self.tiers[place].world.say, 4 + place if place else 0
        return say(who or self.ada, kind, body | (forged or {}), needs, texts=texts, device=device, deps=deps)

    def answer(self, who, needed, offered, **values):
        return self.take("answer", who, figures={CARE: (str(needed), str(offered))}, **values)

    def read(self, place=0):
        return build_plan_answer(get_plan(*self.locate(place), self.id))

    def list_cards(self, who=None, place=0):
        cards = list_inbox_items(*self.locate(place), self.find_member(who, place))
        return [one.kind for one in cards if one.kind.startswith("plan")]

    def adopt(self, text):
        self.top.decide({"kind": "adopt", "proposal": text, "version": text}, text)


@for_each_row(
    ("typed", "amount"),
    [("", 0), ("1,5", 150), (".1", 10), ("1 000", 100_000), ("1\u202f000,25", 100_025), ("1.000,50", 100_050),
     ("12 h", 1200), ("12Std.", 1200), ("١٢٫٥", 1250), ("١٬٠٠٠", 100_000), ("۳ ساعات", 300), ("1,000,000,000", 10**11)],
)  # fmt: skip
def test_amounts_are_read_as_typed(typed, amount):
    assert parse_amount(typed, CARE, ENGLISH) == parse_amount(typed, "Care hours in March", ENGLISH) == amount


def test_an_item_in_money_takes_each_name_of_its_currency():
    for typed, item in (("£2,500", "Repairs (GBP)"), ("2.500 €", "Repairs in euros"), ("USD 2500", "Repairs ($)")):
        assert parse_amount(typed, item, ENGLISH) == 250_000


def test_unclear_amounts_are_refused():
    refused = {
        "two ways": ["1.000", "1,500 h"],
        "only the number": ["30 min", "2k", "€5", "5-"],
        "from 0 to": ["-1", "1 2", "3-4", "1:30", "0.125", "1e3", "NaN", "1000000001", "9" * 5000, "1,2,3"],
    }
    for advice, texts in refused.items():
        for typed in texts:
            with pytest.raises(Refused, match=advice):
                parse_amount(typed, CARE, ENGLISH)
    for typed, item in (("50 kg", "Flour (25 kg sacks)"), ("2 days", "Meals per day")):
        with pytest.raises(Refused, match="only the number"):
            parse_amount(typed, item, ENGLISH)


def test_written_figures_are_exact_in_every_language():
    for code in list_languages():
        for pair in ((150, 100_000), (MAX_TOTAL - 1, 0)):
            assert tuple(read_written_amounts(describe_figures(pair, load_language(code)))) == pair, code


def test_members_are_asked_three_times_and_earlier_figures_stand():
    p = Planners()
    p.answer(p.cyd, 30, "0,1")
    for round in (1, 2, 3):
        if round > 1:
            p.take("again")
        assert p.list_cards(p.ben) == ["plan"]
        p.answer(p.ben, 0, round)
        assert (p.list_cards(p.ben), p.read().totals.figures) == ([], [(3000, 100 * round + 10)])
    with pytest.raises(Refused, match="cannot take"):
        p.take("again")
    leave(p.world, p.cyd)
    p.world.epoch()
    assert p.read().totals.figures == [(0, 300)]
    p.take("withdraw")
    assert p.list_cards() == []
    with pytest.raises(Refused, match="closed"):
        p.answer(p.ben, 1, 1)


def test_last_answer_counts_whatever_the_clock_or_the_delay():
    p = Planners()
    first = p.answer(p.ben, 1, 0, forged={"at": p.world.clock + 10**9})
    p.answer(p.ben, 2, 0)
    with pytest.raises(Refused, match="newer figures"):
        p.answer(p.ben, 3, 0, age=60_000)
    assert p.read().totals.figures == [(200, 0)]
    p.answer(p.ben, 4, 0, deps=(p.root, first))
    assert (p.read().totals.figures, p.list_cards(p.ben)) == ([(400, 0)], ["plan"])
    p.answer(p.ben, 2, 0)
    assert (p.read().totals.figures, p.list_cards(p.ben)) == ([(200, 0)], [])


def test_liar_changes_only_his_own_figures():
    p = Planners()
    answer = p.answer(p.ben, 1, 2, forged={"people": 500})
    before = p.read()
    for forged in ({"figures": [[1, 1]] * 2}, {"figures": [[MAX_TOTAL, 0]]}, {"figures": [[-1, 0]]}, {"plan": answer}):
        p.answer(p.ben, 9, 9, forged=forged)
    for step in ("again", "withdraw"):
        p.world.say(p.ben, *p.draft(step)[:3])
    p.world.say(p.ben, "plan.open", {"title": 0, "names": 0, "until": 2**63 - 1}, texts=("a\n" * 30,))
    p.adopt(p.world.say(p.ben, "proposal.open", {"title": 0, "text": 0}, (p.root, answer), texts=("A party",)))
    assert [build_plan_answer(one) for one in list_plans(*p.locate(0))] == [before]
    assert before.totals.people == 1


@pytest.mark.slow
@pytest.mark.trio
async def test_plan_travels_through_five_tiers(tmp_path):
    p = Planners(5)

    def press(step, places):
        for place in places:
            assert p.list_cards(place=place) == [f"plan-{step}"], place
            p.take(step, place=place)
            assert f"plan-{step}" not in p.list_cards(place=place)

    press("pass", (3, 2, 1, 0))
    p.answer(p.ada, 30, 0)
    p.answer(p.ben, 0, 20)
    press("send", range(4))
    p.take("again", place=4)
    press("pass", (3, 2, 1))
    assert (p.read().round, p.read().overall.figures, p.list_cards(p.ben)) == (2, [(3000, 2000)], ["plan"])
    p.answer(p.ada, 20, 0)
    p.take("send", forged={"figures": [[MAX_TOTAL, 0]]})
    async with open_hall(tmp_path, p.tiers) as pages:
        assert "differs from our present totals" in await pages.page(p.ben, f"/plans/{p.id}")
        for tier in p.tiers:
            assert CARE in await pages.page(p.ada, f"{get_path(tier)}/plans/{p.id}")
        assert CARE not in (await pages.asks(p.ben, f"{get_path(p.top)}/plans/{p.id}"))[1]
    press("send", range(4))
    assert (p.read(4).totals.figures, p.read(4).totals.people) == ([(2000, 2000)], 2)
    p.adopt(text := p.take("propose", place=4))
    assert p.read(4).state == "waiting"
    p.top.endorse(text)
    press("pass", (3, 2, 1))
    assert (p.read().state, p.list_cards(p.cyd)) == ("in force", [])


@pytest.mark.parametrize("forged", [None, {"figures": [[9900, 0]]}])
def test_a_departure_explains_only_true_totals(forged):
    p = Planners(2)
    p.take("pass")
    p.answer(p.ben, 40, 10)
    p.answer(p.cyd, 40, 10)
    p.take("send", forged=forged)
    cyd = format_operation_id(membership(p.world, p.cyd))
    leave(p.world, p.cyd)
    p.world.epoch()
    (parent,) = p.read().parents
    explanation = parent.outdated, [one.membership for one in parent.departed]
    assert explanation == ((False, []) if forged else (True, [cyd]))


def test_the_last_member_without_figures_is_told_what_leaving_does():
    story = "Ada start_plan - 1; Ben give_figures 1 10; Ada give_figures 1 3"
    assert find_omitted_requests(commune_after(story, size=3), "Cyd") == []


def test_forged_and_erased_copies_take_no_answer_away():
    p = Planners(2)
    kind, body, _, texts = p.draft("pass")
    early = p.take("pass", p.cyd, forged={"state": "withdrawn", "round": 3})
    p.answer(p.ben, 5, 0)
    for origin in (body["origin"], PlanWords("March", ["Beer"]).build_origin(p.id)):
        p.world.say(p.cyd, kind, body | {"origin": origin}, texts=(texts[0], "Beer"))
    p.world.say(p.cyd, "talk.erase", {"operation": early, "attachments": [0, 1]}, (early,))
    assert p.list_cards() == ["plan-pass"]
    p.take("pass")
    (plan,) = map(build_plan_answer, list_plans(*p.locate(0)))
    assert (plan.items, plan.state, plan.round, plan.totals.figures) == ([CARE], "open", 1, [(500, 0)])
    with pytest.raises(Refused, match="cannot take"):
        p.take("send", p.cyd)


def test_plan_says_that_its_text_is_outdated_or_was_not_endorsed():
    p = Planners(2)
    p.take("pass")
    p.answer(p.ben, "1200,5", 0)
    p.take("send")
    text = p.take("propose", place=1)
    assert [(parse_operation_id(one.proposal), one.state, one.matches) for one in p.read(1).texts] == [
        (text, "proposed", True)
    ]
    cards = list_inbox_items(*p.locate(0), p.find_member(p.ada, 0))
    assert [one.title for one in cards if one.kind == "plan"] == ["Figures for 'March'"]
    p.answer(p.ben, 120050, 0)
    p.take("send")
    assert not p.read(1).texts[0].matches
    p.adopt(text)
    p.top.endorse(text, {0: "no"})
    assert p.read().state == "rejected"


def test_spreadsheet_keeps_texts_as_texts():
    p = Planners(item="=1+1<f>")
    p.take("answer", figures={"=1+1<f>": ("1000", "0,1")})
    sheet = ZipFile(BytesIO(export_plan(p.read(), ENGLISH))).read("xl/worksheets/sheet1.xml").decode()
    assert sheet.count("<is><t>=1+1&lt;f&gt;</t></is>") == sheet.count("<v>999.9</v>") == 2


@pytest.mark.slow
@pytest.mark.usefixtures("preloaded_commands")
def test_programs_take_each_step():
    with people("Ada", "Ben", "Cyd") as (ada, *others):
        program = ada.at(ada.found("Hill", *others))
        plan = program.start_plan("March", [CARE, "Meals"], once="march")
        assert program.start_plan("March", [CARE, "Meals"], once="march") == plan
        program.answer_plan(plan, {CARE: ("12 h", Decimal("1.500"))})
        program.ask_plan_again(plan)
        program.answer_plan(plan, {"Meals": (3, 4)})
        for figures in ({CARE: ("1.000", 0)}, {"Beer": (1, 1)}, {CARE: "12"}):
            with pytest.raises(Refused):
                program.answer_plan(plan, figures)
        text = program.propose_plan(plan)
        (shown,) = program.get("/plans")
        assert (shown["totals"]["figures"], shown["texts"][0]["proposal"]) == ([[1200, 150], [300, 400]], text)
        file = b"".join(program.client.read(f"/v1/councils/{program.council}/plans/{plan}/spreadsheet"))
        assert b"<v>10.5</v>" in ZipFile(BytesIO(file)).read("xl/worksheets/sheet1.xml")
        program.withdraw_plan(plan)
        assert program.get(f"/plans/{plan}")["state"] == "withdrawn"
