"""*How we decide*: its figures are the protocol's, each form changes its own rule, and the history is true."""

import re
from html import unescape
from types import SimpleNamespace
from urllib.parse import parse_qsl, urlencode

import pytest

from folkmoot.cli.actions.motions.charter import describe_charter_terms
from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot.formats.i18n.english import Language
from folkmoot.formats.parsing.charter_defaults import DEFAULT_PARTS
from folkmoot.views.messages.federation.majorities import count_majorities
from folkmoot.views.messages.motions.charter_history import list_revisions
from folkmoot.views.messages.motions.charter_notes import count_needed
from folkmoot.views.messages.motions.charter_sentences import find_changed_rules
from folkmoot.views.messages.motions.motion_details import preview_assent_count
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.motions.decision_status import find_end_reason
from folkmoot.web.components.motions.rule_edits import set_rule
from folkmoot_protocol.council.charter import (
    ASSEMBLY_RULES,
    NEWEST_RULES,
    SECRET_RULES,
    SHARES_RULES,
    VERSIONS,
    parse_charter,
)
from folkmoot_protocol.council.operations.kinds import CharterChange, Office, Remove
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.real_charters import DAY, Street, build_setup_charter
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.pages.page_client import open_pages
from tests.support.pages.rule_forms import read_proposed
from tests.unit.web.pages.test_federation import get_path, open_first_commune

pytestmark = pytest.mark.trio
ASSEMBLY = build_assembly_rules(SUGGESTED_RULES["coop-es"]._replace(counts="both"))
OWNERS = {"rules": [NEWEST_RULES, ASSEMBLY_RULES, SHARES_RULES], "assembly": ASSEMBLY, "shares": 1}


def read(page):
    return " ".join(unescape(re.sub(r"<[^>]+>", "", page.partition("<main")[2])).split())


def build_change(charter, values):
    data = charter.data()
    for field, value in values.items():
        data = set_rule(data, (field, ""), value)
    return {"kind": "charter", "charter": data, "replaces": charter.digest()}


def read_answers(page):
    """Return what a browser would send for a form that no one has touched."""
    patterns = (
        r'<input type="(?:hidden|text)"[^>]* name="(\w+)"[^>]* value="([^"]*)"',
        r'<input type="radio" name="(\w+)" value="([^"]*)" checked',
        r'<select [^>]*name="(\w+)".*?value="([^"]*)" selected',
        r'<textarea [^>]*name="(value)"[^>]*>([^<]*)',
    )
    return {name: unescape(value) for pattern in patterns for name, value in re.findall(pattern, page)}


@pytest.mark.slow
async def test_each_form_changes_its_own_rule_and_nothing_until_it_is_touched(tmp_path):
    us = Street(build_setup_charter(**OWNERS, mandates=DEFAULT_PARTS["mandates"]), 6)
    async with open_pages(tmp_path, us.world) as hall:
        links = re.findall(r'/rules/change\?([^"]+)', await hall.page(us.people[0], "/rules?section=all"))
        assert len(links) > 35
        for link in map(unescape, links):
            form = await hall.page(us.people[0], f"/rules/change?{link}")
            answers, rule = read_answers(form), dict(parse_qsl(link))
            untouched = await hall.page(us.people[0], f"/rules/change?{urlencode(answers)}")
            assert "This would not change anything." in untouched, link
            others, value = re.findall(r'type="radio" name="value" value="([^"]*)">', form), answers["value"]
            answers["value"] = unescape(others[0]) if others else int(value) + 1 if value.isdigit() else "Bees"
            effect = read_proposed(await hall.page(us.people[0], f"/rules/change?{urlencode(answers)}"))
            if rule["rule"] == f"rules.{ASSEMBLY_RULES}":
                assert effect["charter"] == build_setup_charter(mandates=DEFAULT_PARTS["mandates"]).data()
            else:
                changed = find_changed_rules(us.council.charter, parse_charter(effect["charter"]))
                assert changed == {(rule["rule"], rule.get("name", ""))}


async def test_impossible_rules_are_refused_in_words(tmp_path):
    us = Street(build_setup_charter(), 6)
    refusals = {
        "thresholds.removal&value=other&a=1&b=3": "needs more than half",
        "ballots.quorum&value=other&a=4&b=3": "can be reached",
        "ballots.quorum&value=other&a=0&b=0": "can be reached",
        "durations.notice&value=1.5": "Type a whole number.",
        "durations.notice&value=366": "the most is 365 days",
        f"limits.devices&value={'9' * 5000}": "Type a whole number.",
        "size.max&value=5": "number of members, which is 6",
        "size.min&value=7": "number of members, which is 6",
        "size.reason&value=": "needs a reason",
        "name&value=+": "We need a name.",
        f"name&value={'x' * 82}": "over the limit: 2",
        "visibility&value=[": "would not change anything",
    }
    async with open_pages(tmp_path, us.world) as hall:
        for query, words in refusals.items():
            page = await hall.page(us.people[0], f"/rules/change?rule={query}")
            assert (words in read(page), read_proposed(page)) == (True, None), query
        assert read_proposed(await hall.page(us.people[0], "/rules?quorum=x-1")) is None
        for rule, place in (("king", "/rules"), ("assembly.notice", "/rules"), ("tellers", "/computers")):
            await hall.page(us.people[0], f"/rules/change?rule={rule}")
            assert hall.headers["location"].endswith(place)


async def test_a_single_extension_is_noted_until_there_are_four_tellers(tmp_path):
    us = Street(build_setup_charter(), 3)
    async with open_pages(tmp_path, us.world) as hall:
        page = await hall.page(us.people[0], "/rules?section=rare")
        assert "extended only once" in page
        assert "3 days longer at most. If our statutes require a fixed end, set the number of extensions to 0." in page
        us.choose_four_tellers()
        await hall.hears()
        page = read(await hall.page(us.people[0], "/rules?section=rare"))
        assert "extended at most 3 times" in page
        assert "extended only once" not in page
        assert "voting stays open" not in page


async def test_terms_of_delegates_are_added_and_dropped(tmp_path):
    us, form = Street(build_setup_charter(), 6), "/rules/change?rule=mandates.term"
    async with open_pages(tmp_path, us.world) as hall:
        us.agree(read_proposed(await hall.page(us.people[0], f"{form}&value=30")))
        await hall.hears()
        page = await hall.page(us.people[1], "/rules")
        assert "A term lasts up to <b>30 days</b>." in page
        assert "if a fifth ask for it. Today 2 of 6" in read(page)
        assert "30 days, with rules on taking turns and on recalls" in read(
            await hall.page(us.people[1], "/search?q=term")
        )
        us.agree(read_proposed(await hall.page(us.people[0], f"{form}&off=on")))
    assert us.council.charter == build_setup_charter()


@pytest.mark.parametrize("place", ["/search?q=secret", "/decided", f"/rules/change?rule=rules.{SECRET_RULES}", "moot"])
async def test_classes_leave_secret_votes_to_committees(tmp_path, place):
    us = Street(build_setup_charter(), 6)
    classes = [{"name": "users"}, {"name": "workers", "members": [format_operation_id(us.id(us.people[0]))]}]
    changes = {"ballots.classes": {"by": "each", "of": classes}, f"rules.{SECRET_RULES}": True}
    us.agree(build_change(us.council.charter, changes))
    if place == "moot":
        text = " ".join(describe_charter_terms(us.council.charter.data(), str))
    else:
        async with open_pages(tmp_path, us.world) as hall:
            text = re.sub("<[^>]*>", "", await hall.page(us.people[1], place))
    assert "Votes can be secret" not in text
    assert "only votes in committees can be secret" in text


async def test_classes_have_sentences_but_no_form_and_members_words_stay_text(tmp_path):
    us = Street(build_setup_charter(), 6)
    classes = [{"name": "<i>\x02users"}, {"name": "workers", "members": [format_operation_id(us.id(us.people[0]))]}]
    us.agree(
        build_change(
            us.council.charter, {"ballots.classes": {"by": "each", "of": classes}, f"rules.{SECRET_RULES}": True}
        )
    )
    async with open_pages(tmp_path, us.world) as hall:
        page = await hall.page(us.people[1], "/rules")
        assert "“<i>⟨U+0002⟩users”: everyone else. In the class “workers”: “Ada”." in read(page)
        assert "rule=ballots.classes" not in page
        assert "only votes in committees can be secret" in page
        assert "cannot be combined with classes" in await hall.page(us.people[1], "/assembly/rules")


@pytest.mark.parametrize("version", sorted(VERSIONS))
async def test_figures_are_those_of_a_real_motion_while_members_are_away(version):
    us = Street(build_setup_charter(rules=[version]), 7)
    council = us.council
    effects = {"adoption": Office("Cook", []), "removal": Remove(us.id(us.people[1]))}
    effects["charter"] = CharterChange(council.charter.data(), council.charter.digest())
    for person in us.people[3:]:
        us.world.say(person, "member.absent", {})
        us.world.epoch()
        assert council.head.members[us.id(person)].absent
        for matter, effect in effects.items():
            count = preview_assent_count(council, effect)
            assert count_needed(council, council.charter, f"thresholds.{matter}") == (count.needed, count.of)


async def test_a_decision_is_in_force_until_its_own_rules_change(tmp_path):
    us = Street(build_setup_charter(), 6)
    for values in ({"durations.notice": 3600}, {f"rules.{SECRET_RULES}": True, "purpose": "Bees"}):
        us.agree(build_change(us.council.charter, values))
        us.wait(DAY)
    for values in ({"purpose": "Bread"}, {"durations.notice": 7200}):  # One epoch applies both.
        motion = us.world.move(us.people[0], build_change(us.council.coming().charter, values))
        for person in us.people[1:4]:
            us.world.assent(person, motion)
    us.world.epoch()
    us.choose_four_tellers()
    revisions = list_revisions(us.council)
    assert (revisions[2].epoch, revisions[-1].after) == (revisions[3].epoch, us.council.charter)
    async with open_pages(tmp_path, us.world) as hall:
        names = PeopleNames(hall.node.service, us.council)
        ended = [find_end_reason(us.council, names, one.epoch, one.entry) is not None for one in revisions]
        assert ended == [True, False, False, False, False]
        page = read(await hall.page(us.people[1], "/rules?section=history"))
        assert re.findall("In force since|Changed again|From|Started", page) == [
            *["In force since"] * 4,
            "Changed again",
            "From",
            "Started",
        ]
        assert "Proposed by Ada · 4 of 6 agreed" in page
        first = await hall.page(us.people[1], "/rules?section=first")
        assert ("Votes cannot be secret." in read(first), "/rules/change" in first) == (True, False)


@pytest.mark.parametrize(
    ("sizes", "words"),
    [
        ((10, 10, 10), ""),
        ((11, 10, 9), "A can block a decision alone."),
        ((14, 14, None), "A and B can each block a decision alone."),
        ((28, 2), "Any commune can block a decision alone."),
    ],
)
async def test_communes_that_can_block_alone_are_named(sizes, words):
    charter = build_setup_charter(endorsement={"threshold": ["at_least", 2, 3], "notice": 0})
    communes = [
        SimpleNamespace(name=name, people=size, is_federation=False) for name, size in zip("ABC", sizes, strict=False)
    ]
    assert count_majorities(charter, communes, Language()).blockers == words


@pytest.mark.slow
async def test_a_delegate_names_a_reviewer_and_members_read_it(tmp_path):
    valley = DelegateFederation("Barn", "Dock", "Hill", named=True)
    (delegate, member), path = valley.below[0].people, get_path(valley, "/rules")
    valley.enact(valley.build_charter_change(visibility="members"))
    async with open_first_commune(tmp_path / "before", valley) as hall:
        page = await hall.page(member, f"{path}?section=history")
        assert "Today 2 of 3 communes with 4 of 6 people" in read(page)
        assert ("Propose to" in page, "/rules/change" in page, "Who we are" in page) == (True, False, False)
        await hall.page(delegate, path)
        assert "rule=check.council" in await hall.page(delegate, "/" + hall.headers["location"])
        all_agree = valley.path("/rules/change?rule=endorsement.threshold&value=other&sort=at_least&a=1&b=1")
        assert "with 6 of the 6 people. Any commune can block" in await hall.page(delegate, all_agree)
        query = urlencode({"rule": "check.council", "value": f'"{format_operation_id(valley.below[2].id)}"'})
        effect = read_proposed(await hall.page(delegate, valley.path(f"/rules/change?{query}")))
    effect["charter"]["visibility"] = "seats"
    count = len(list_revisions(valley.world.council))
    waiting = valley.decide(effect)
    assert len(list_revisions(valley.world.council)) == count
    valley.endorse(waiting["charter"])
    assert list_revisions(valley.world.council)[-1].decided[1] == waiting
    async with open_first_commune(tmp_path / "after", valley) as hall:
        assert "“Hill” reviews our texts" in read(await hall.page(member, path))
        assert "In force since" in await hall.page(member, f"{path}?section=history")
        for page in (path, get_path(valley, "/margin")):
            assert "Any commune can block a decision alone." in await hall.page(member, page)


@pytest.mark.slow
async def test_a_question_says_that_one_commune_can_block_it(tmp_path):
    valley = DelegateFederation("Barn", "Dock", named=True)
    ballot = valley.ask(valley.adopt()[1])
    async with open_first_commune(tmp_path, valley) as hall:
        for page in ("", f"/question/{format_operation_id(ballot)}"):
            html = await hall.page(valley.below[0].people[1], page)
            assert "Any commune can block a decision alone." in html
            assert "If enough of the others say yes" not in html


@pytest.mark.parametrize("is_decided", [False, True])
async def test_a_class_that_lists_something_other_than_an_id_breaks_no_page(tmp_path, is_decided):
    us = Street(build_setup_charter(), 6)
    classes = [{"name": "users"}, {"name": "workers", "members": ["Ada"]}]
    change = build_change(us.council.charter, {"ballots.classes": {"by": "each", "of": classes}})
    if is_decided:
        us.agree(change)
        paths = ["/rules", "/rules?section=history"]
    else:
        paths = [f"/m/{format_operation_id(us.world.move(us.people[0], change))}"]
    async with open_pages(tmp_path, us.world) as hall:
        for path in (*paths, "/search?q=workers"):
            assert "“workers”: “…Ada”" in read(await hall.page(us.people[1], path))
        for path in ("", "/proposals", "/decided"):
            assert read(await hall.page(us.people[1], path))
