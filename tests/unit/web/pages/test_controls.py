"""Members are told what classes, term limits and a reviewer mean, and are offered nothing that these rule out."""

import pytest

from folkmoot.formats.i18n.english import Language
from folkmoot.formats.parsing.charter_defaults import DEFAULT_PARTS
from folkmoot.views.messages.motions.charter_notes import list_consequences
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot_protocol.council.charter import NEWEST_RULES, SECRET_RULES, parse_charter
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.real_charters import DAY, Street, build_setup_charter
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.federations.reviewed_federations import ReviewedFederation
from tests.support.pages.page_client import open_pages
from tests.unit.web.pages.test_matters import open_commune_pages
from tests.unit.web.pages.test_rules import read

pytestmark = pytest.mark.trio
OFFERS = (("/new", 'value="secret"'), ("/new", "/needed"), ("/till", "/needed"), ("/meetings", "assembly/rules"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("by", "warning", "note"),
    [
        ("shares", "only count in votes", "“workers” has half of the votes. Each of its votes counts as 2."),
        ("each", "can only block", "a majority in each class: users and workers."),
    ],
)
async def test_classes_are_named_with_their_limits(tmp_path, by, warning, note):
    us = Street(build_setup_charter(rules=[NEWEST_RULES, SECRET_RULES]), 4)
    ada, data, share = us.people[0], us.council.charter.data(), {"share": [1, 2]} if by == "shares" else {}
    groups = [{"name": "users", **share}, {"name": "workers", "members": [format_operation_id(us.id(ada))], **share}]
    data["ballots"] = {**data["ballots"], "classes": {"by": by, "of": groups}}
    effect = {"kind": "charter", "charter": data, "replaces": us.council.charter.digest()}
    motion = us.world.say(ada, "motion.move", {"effect": effect})
    async with open_pages(tmp_path, us.world) as hall:
        page = read(await hall.page(us.people[1], f"/m/{format_operation_id(motion)}"))
        for words in (warning, "reserve no seats", "cannot hold secret votes"):
            assert words in page
        assert [path for path, offer in OFFERS if offer not in await hall.page(ada, path)] == []
        us.agree(effect)
        ballot = us.open(ada, {"rule": "majority-simple/1"})
        await hall.hears()
        assert [path for path, offer in OFFERS if offer in await hall.page(ada, path)] == []
        assert "We vote in classes: users and workers." in await hall.page(ada, "/us")
        assert note in read(await hall.page(ada, f"/b/{format_operation_id(ballot)}"))
        us.vote(ballot, us.people, "yes")
        us.wait(2 * DAY)
        await hall.hears()
        page = read(await hall.page(ada, f"/b/{format_operation_id(ballot)}"))
        assert ("Approved" in page, note in page) == (True, True)


async def test_a_delegate_keeps_her_term_and_is_told_why_she_gets_no_other(tmp_path):
    valley = DelegateFederation("Barn")
    barn = valley.below[0]
    council, (she, other) = barn.world.council, barn.people
    old = council.charter
    new = parse_charter({**old.data(), "mandates": {**DEFAULT_PARTS["mandates"], "terms": 1}})
    barn.decide({"kind": "charter", "charter": new.data(), "replaces": old.digest()})
    async with open_commune_pages(tmp_path, valley) as hall:
        (line,) = list_consequences(council, PeopleNames(hall.node.service, council), old, new, Language())
        assert "keep their present term" in line
        path = f"/federation/{format_operation_id(valley.id)}/delegate"
        assert ["our limit of terms" in await hall.page(who, path) for who in (she, other)] == [True, False]
        barn.decide({"kind": "recall", "parent": valley.id, "person": she.key})
        await hall.hears()
        assert "our limit of terms" in await hall.page(she, path)


async def test_the_reviewer_is_not_asked_its_own_question(tmp_path):
    c = ReviewedFederation()
    c.says("ask", c.top.adopt()[1], "Who pays?")
    async with open_pages(tmp_path, c.top.world) as hall:
        service = hall.node.service
        inboxes = [list_inbox_items(service, service.get_council(c.top.id), seat) for seat in c.top.seats]
    assert [any(one.kind == "question" for one in items) for items in inboxes] == [True, True, False]


@pytest.mark.parametrize(("budget", "is_drawn"), [(200, False), (100, True)])
async def test_a_lot_only_decides_if_a_tied_project_loses(tmp_path, budget, is_drawn):
    us = Street(build_setup_charter(), 4)
    settings = {"budget": budget, "costs": [100, 100]}
    ballot = us.open(us.people[0], {"rule": "equal-shares-cost/1", "options": ["Ramp", "Van"], "settings": settings})
    us.vote(ballot, us.people, [[0, 1], [1, 1]])
    us.wait(2 * DAY)
    async with open_pages(tmp_path, us.world) as hall:
        page = read(await hall.page(us.people[0], f"/b/{format_operation_id(ballot)}"))
    assert ("by lot" in page, "only set their order" in page) == (is_drawn, not is_drawn)
