"""Five busy years end in no dead end, and the law notices pages that lack a warning or a way out."""

from collections import Counter

import jinja2
import pytest
import trio

from folkmoot.views.pending import unheard_seats
from folkmoot.views.queries.federation.federation_margin import FederationMargin
from tests.life.busy.stories import play_story
from tests.support.harness.case_selection import select_cases
from tests.support.harness.repetitions import repetitions

pytestmark = pytest.mark.slow

NARROW_COUNCIL, LOCKED_COUNCIL, LOCKED_FEDERATION, REPAIRED_FEDERATION = 22, 14, 45, 78
"""Seeds. After a change to the stories, `python -m tests.life.busy` prints what happens under each."""


def play_stories(folder, *seeds):
    return set(sum((trio.run(play_story, seed, folder / str(seed)) for seed in seeds), Counter()))


def test_councils_decide_or_are_offered_a_new_start(tmp_path):
    assert play_stories(tmp_path, 4, 164, NARROW_COUNCIL, LOCKED_COUNCIL) >= {
        "adopts a text by a vote",
        "tidies its roll",
        "finishes an old removal",
        "is warned in time",
        "ending: the council decides",
        "ending: the council only adopts texts",
        "ending: the council is locked",
    }


def test_federations_decide_or_are_offered_a_new_start(tmp_path):
    assert play_stories(tmp_path, 18, 129, LOCKED_FEDERATION, REPAIRED_FEDERATION) >= {
        "answers by a lead",
        "renews a mandate by a vote",
        "lets a mandate expire",
        "recalls its delegate by a vote",
        "chooses a delegate",
        "falls dormant",
        "is suspended",
        "is believed",
        "its lock looks like dissent",
        "ending: the federation decides",
        "ending: the federation is locked",
    }


FAULTY_PAGES = [
    (NARROW_COUNCIL, "home.html", "find_margin()", "none", "Now does not warn of a narrow margin"),
    (LOCKED_COUNCIL, "home.html", "find_margin()", "none", "Now does not warn of a dead end"),
    (LOCKED_COUNCIL, "margin.html", "/continue", "/us", "the pages do not offer to continue"),
    (LOCKED_COUNCIL, "margin.html", "can_tidy", "true", "the pages offer a removal that cannot pass"),
    (LOCKED_FEDERATION, "federation_margin.html", "/continue", "/us", "the pages do not offer to continue"),
    (LOCKED_FEDERATION, "federation_margin.html", "shortage.advice", "''", "the pages do not say why"),
]


@pytest.mark.parametrize("edit", repetitions(FAULTY_PAGES, quick=1, long=0))
def test_the_law_notices_a_faulty_page(monkeypatch, tmp_path, edit):
    seed, template, old, new, fault = edit
    get_template = jinja2.Environment.get_template

    def get_edited(environment, name, *arguments):
        if name != template:
            return get_template(environment, name, *arguments)
        source = environment.loader.get_source(environment, name)[0]
        assert old in source, "adapt this edit to the template"
        return environment.from_string(source.replace(old, new))

    monkeypatch.setattr(jinja2.Environment, "get_template", get_edited)
    with pytest.raises(AssertionError, match=f"^{fault}"):
        play_stories(tmp_path, seed)


@pytest.mark.parametrize(
    ("seed", "owner", "name", "fault"),
    select_cases(
        [(REPAIRED_FEDERATION, FederationMargin, "can_decide_on", "the pages hide a way out")],
        in_ci=[(LOCKED_FEDERATION, unheard_seats, "describe_shortage", "Now does not warn of a dead end")],
    ),
)
def test_the_law_notices_a_query_that_finds_nothing(monkeypatch, tmp_path, seed, owner, name, fault):
    monkeypatch.setattr(owner, name, lambda *_, **__: None)
    with pytest.raises(AssertionError, match=f"^{fault}"):
        play_stories(tmp_path, seed)
