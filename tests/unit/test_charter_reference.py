"""Tests: the manual's tables of majorities agree with what councils do."""

import re
from functools import partial

import pytest

from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, SuggestedRules
from folkmoot.formats.documents.charter_text import describe_extensions
from folkmoot.formats.i18n.english import Language
from folkmoot.views.messages.motions.charter_sentences import format_share
from folkmoot_protocol.council.charter import Threshold
from scripts.charter_reference import CHARTER, charter_reference, example_table
from scripts.command_tree import walk_commands
from scripts.links import ROOT
from tests.support.councils.played_decisions import (
    count_assents,
    divide_into_classes,
    fill_board,
    found_street,
    give_shares,
    is_elected,
    is_filled_by_lot,
    miss_every_deadline,
    passes_ballot,
    passes_committee,
)
from tests.support.councils.real_charters import build_setup_charter


@pytest.mark.slow
def test_the_reference_and_the_example_show_what_played_decisions_need() -> None:
    assert CHARTER.read_text("utf-8") == charter_reference(), "run: make docs"
    page = (ROOT / "docs" / "how-it-works.md").read_text("utf-8")
    rows = re.findall(r"(?m)^\| ([^|]+) \| (\d+)[^|]*\| (\d+)[^|]*\| (\d+)[^|]*\|$", page)
    for kind, played in example_table().items():
        assert [[*map(int, numbers)] for label, *numbers in rows if kind in label] == [played], kind


def test_the_options_in_the_reference_exist() -> None:
    known = {name for context in walk_commands() for option in context.command.params for name in option.opts}
    named = set(re.findall(r"[` ](--[a-z-]+)", CHARTER.read_text("utf-8")))
    assert "--quorum" in named
    assert named <= known


@pytest.mark.parametrize(
    ("kind", "answers", "away", "passes"),
    [
        ("adopt", "yes yes no abstain", 0, True),
        ("adopt", "yes yes no no", 0, False),
        ("adopt", "yes yes yes", 2, False),
        ("remove", "yes yes yes yes", 2, False),
    ],
)
def test_abstentions_ties_and_absence_in_a_ballot_of_seven(kind: str, answers: str, away: int, passes: bool) -> None:
    assert passes_ballot(build_setup_charter(), kind, 7, answers.split(), away=away) is passes


@pytest.mark.parametrize("kind", ["remove", "rekey"])
def test_no_motion_removes_or_rekeys_one_of_two(kind: str) -> None:
    assert count_assents(build_setup_charter(2), kind, 2) is None


def test_one_tick_elects_if_all_others_abstain() -> None:
    assert is_elected(found_street(build_setup_charter(), 4), 1, "abstain")


def test_a_lot_fills_no_role_that_is_taken_or_gives_rights() -> None:
    street = found_street(build_setup_charter(), 4, prepare=fill_board)
    assert [office for office in ("Board", "Treasurer", "Jury") if is_filled_by_lot(street, 3, office)] == ["Jury"]


def test_a_tie_fails_in_a_committee() -> None:
    assert not passes_committee(found_street(build_setup_charter(), 4), 2, ["yes", "no"])


def test_a_class_can_block_a_question_but_not_an_election() -> None:
    charter, divide = build_setup_charter(), partial(divide_into_classes, users=3)
    assert not passes_ballot(charter, "office", 5, ["yes"] * 4 + ["no"], prepare=divide)
    assert is_elected(found_street(charter, 5, prepare=divide), 3, "rivals")


@pytest.mark.parametrize(
    ("kind", "answers", "passes"),
    [
        ("rekey", "yes yes yes", True),
        ("rekey", "yes yes", False),
        ("rekey", "yes yes yes abstain", False),
        ("charter", "yes yes yes", False),
    ],
)
def test_a_ballot_in_which_the_last_of_four_holds_half_of_the_shares(kind: str, answers: str, passes: bool) -> None:
    owner = partial(give_shares, shares=3)
    assert passes_ballot(build_setup_charter(), kind, 4, answers.split(), prepare=owner) is passes


@pytest.mark.parametrize("profile", ["1", "3-absence", "3-liar", "4"])
def test_the_terminal_states_as_many_extensions_as_a_ballot_gets(profile: str) -> None:
    times, _ = miss_every_deadline(profile)
    sentence = describe_extensions(build_setup_charter(tellers=profile).data())
    assert sentence.endswith("at most once" if times == 1 else f"at most {times} times")


def format_turnout(share: list) -> str:
    return "one member" if Threshold(*share).needed(500) == 1 else format_share(share, Language())


@pytest.mark.parametrize("rules", SUGGESTED_RULES.values(), ids=list(SUGGESTED_RULES))
def test_the_table_of_suggested_rules_for_assemblies_is_up_to_date(rules: SuggestedRules) -> None:
    cells = [
        rules.name.removeprefix("A ").removeprefix("An "),
        f"{rules.notice} days",
        format_turnout(rules.quorum),
        format_turnout(rules.again) if rules.again else "no second vote",
        f"{rules.special[1]} of {rules.special[2]} votes",
        str(rules.proxies or "none"),
    ]
    assert f"| {' | '.join(cells)} |".lower() in (ROOT / "docs/guides/assembly.md").read_text("utf-8").lower()
