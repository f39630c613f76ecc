"""An author attaches a rota and a closing of the accounts to her text after others have relied on it."""

import pytest

from folkmoot_protocol.council.household.rota_lists import list_active_shift_lists
from tests.vectors.door_cases import DoorCases
from tests.vectors.rider_rules import adopt_by_twins, attach_riders, hold_assembly
from tests.vectors.rule_cases import ADA, BEN, CYD, adoption_effect

pytestmark = pytest.mark.versions("folkmoot/7")


def list_applied(council):
    """Return the texts whose rotas apply, and those that closed a period."""
    return [one.body.on for one in list_active_shift_lists(council)], [one.version for one in council.book.periods()]


@pytest.mark.parametrize("late", [False, True])
def test_riders_need_every_counted_assent(late):
    cases = DoorCases.found(BEN, CYD)
    text = adopt_by_twins(cases, late=late)
    cases.epoch()
    assert cases.council.head.is_version_in_force(text)
    assert list_applied(cases.council) == (([], []) if late else ([text], [text]))


@pytest.mark.parametrize("late", [False, True])
def test_riders_must_precede_the_ballot(late):
    cases = DoorCases.found(BEN, CYD)
    text = cases.proposal(ADA)
    if not late:
        attach_riders(cases, text)
    ballot = cases.ask(adoption_effect(text))
    if late:
        attach_riders(cases, text)
    cases.vote(ballot, "yes", "yes", "yes")
    cases.epoch()
    assert cases.council.head.is_version_in_force(text)
    assert list_applied(cases.council) == (([], []) if late else ([text], [text]))


@pytest.mark.parametrize(("version", "names"), [("folkmoot/6", "late early open"), ("folkmoot/7", "early open")])
def test_riders_on_a_fixed_item_must_precede_the_call(version, names):
    evening = hold_assembly(version)
    texts = [evening.texts[name][0] for name in names.split()]
    assert len(evening.council.head.adopted) == 3
    # All closings are for the same period, so only the first one that applies closes it.
    assert list_applied(evening.council) == (texts, texts[:1])


def test_riders_keep_the_rules_under_which_they_were_adopted():
    cases, texts = DoorCases.found(BEN, CYD, rules=["folkmoot/6"]), []
    for rules in ("folkmoot/7", "folkmoot/6"):
        texts.append(adopt_by_twins(cases, late=True))
        cases.enact(cases.amend(rules=[rules]))
        assert cases.council.head.is_version_in_force(texts[-1])
        assert list_applied(cases.council) == (texts[:1], texts[:1])
