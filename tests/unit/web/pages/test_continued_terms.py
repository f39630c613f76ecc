"""The page of our delegate offers the substitutes and new keys that the rules accept, and says what they cost."""

import json

import pytest

from folkmoot_protocol.council import lapse_reasons
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import default_rules
from tests.support.federations.delegate_federations import read_part
from tests.support.federations.endorsing_federations import TieredWorld, found_federation
from tests.support.federations.federations import build_mandate, found_test_commune
from tests.support.federations.lost_phones import lose_phone
from tests.support.federations.towers import DAY, set_clocks
from tests.support.pages.tier_pages import get_path, list_forms, open_hall

pytestmark = pytest.mark.trio
OLDER = "folkmoot/8"


def build_limits(terms, days=365):
    return {"term": days * 86_400, "terms": terms, "petition": ["at_least", 1, 5], "notice": 3600}


class Mill:
    """A commune of three in a federation. terms: its limit of terms in a row, if it has one."""

    def __init__(self, terms, rules="folkmoot/9"):
        with default_rules(rules):
            charter = {"mandates": build_limits(terms)} if terms else {}
            self.home = TieredWorld(*found_test_commune("mill", **charter))
            self.parent = found_federation(self.home)
        self.world = self.home.world
        self.people = self.home.people

    def plan_term(self, days_left):
        until = set_clocks([self.home, self.parent]) + days_left * DAY
        return {"since": until - 365 * DAY, "until": until}

    def appoint(self, *who, **terms):
        """Return `mandate`, or why the decision has no effect."""
        entry = self.home.decide(build_mandate(self.world, self.parent.world, *who, **terms))
        self.parent.bring(0)
        return entry.get("why", entry["kind"])

    async def read(self, folder, who, term):
        """Return the page's text, and its forms that would propose a mandate with the dates of `term`."""
        path = f"{get_path(self.home)}/federation/{format_operation_id(self.parent.id)}/delegate"
        async with open_hall(folder, [self.home, self.parent]) as pages:
            page = await pages.page(who, path)
        forms = list_forms(page, "candidate")
        return read_part(page), [form for form in forms if all(int(form[name]) == term[name] for name in term)]


@pytest.mark.parametrize(("terms", "days_left"), [(1, 200), (1, 10), (2, 10)])
async def test_a_new_key_keeps_the_term_and_its_substitutes(tmp_path, terms, days_left):
    mill = Mill(terms)
    ada, ben, _ = mill.people
    term = mill.plan_term(days_left)
    assert mill.appoint(ada, ben, **term) == "mandate"
    lose_phone(mill.world, ada)
    text, (form,) = await mill.read(tmp_path, ada, term)
    assert [one["person"] for one in json.loads(form["others"])] == [ben.key.hex()]
    assert "This uses up no term." in text
    assert "365 days" not in text
    assert mill.appoint(ada, ben, device=6, **term) == "mandate"


async def test_under_older_rules_a_last_term_gets_no_new_key_and_the_page_says_what_helps(tmp_path):
    mill = Mill(1, OLDER)
    ada = mill.people[0]
    term = mill.plan_term(200)
    assert mill.appoint(ada, **term) == "mandate"
    lose_phone(mill.world, ada)
    text, forms = await mill.read(tmp_path, ada, term)
    assert not forms
    assert "To stop that phone, step down." in text


@pytest.mark.parametrize(
    ("rules", "terms", "cost"),
    [
        ("folkmoot/9", 1, "This uses up no term."),
        (OLDER, 0, "That matters only if we ever limit terms."),
        (OLDER, 2, "It would be term 2 of at most 2 in a row."),
        (OLDER, 1, None),
    ],
)
async def test_standing_in_is_offered_with_its_cost_and_its_real_end(tmp_path, rules, terms, cost):
    mill = Mill(terms, rules)
    ada, ben, _ = mill.people
    term = mill.plan_term(10)
    assert mill.appoint(ada, **term) == "mandate"
    text, forms = await mill.read(tmp_path, ben, term)
    assert bool(forms) == bool(cost) == (mill.appoint(ada, ben, **term) == "mandate")
    if cost:
        form = text.partition("I’d stand in")[2]
        assert cost in form
        assert "This applies until" in form
        assert "365 days" not in form


async def test_a_delegate_who_has_to_rest_is_not_asked_to_stand_in(tmp_path):
    mill = Mill(1)
    ada, ben, _ = mill.people
    assert mill.appoint(ada, **mill.plan_term(100)) == "mandate"
    term = mill.plan_term(200)
    assert mill.appoint(ben, device=6, **term) == "mandate"
    assert not (await mill.read(tmp_path, ada, term))[1]
    assert mill.appoint(ben, ada, device=6, **term) == lapse_reasons.TERM_LIMIT_REACHED


async def test_a_term_from_before_a_shorter_limit_cannot_be_handed_on(tmp_path):
    mill = Mill(0)
    ada, ben, _ = mill.people
    term = mill.plan_term(300)
    assert mill.appoint(ada, **term) == "mandate"
    charter = mill.world.council.charter
    limited = {**charter.data(), "mandates": build_limits(1, 180)}
    assert mill.home.decide({"kind": "charter", "replaces": charter.digest(), "charter": limited})["kind"] == "charter"
    assert not (await mill.read(tmp_path, ben, term))[1]
    assert mill.appoint(ada, ben, **term) == lapse_reasons.MANDATE_TOO_LONG
