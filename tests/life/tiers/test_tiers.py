"""The laws hold in three tiers, and each of them notices a fault in the product."""

import pytest
import trio

from folkmoot.engine.councils import reading_passes, relayed_words
from folkmoot.views.queries.federation import member_answers, upward_proposals
from folkmoot.web import hall as web_hall
from folkmoot_protocol.council.federation import seat_votes
from tests.life.tiers.laws import LAWS
from tests.life.tiers.stories import play_story
from tests.support.harness.repetitions import repetitions

pytestmark = pytest.mark.slow

STEPS = (
    "adopt_text open_budget sign_passes answer have_idea answer_in_the_district take_up answer_for_the_communes answer "
    "answer take_up vote_for_the_van lose_phone recall fill_mandates sign_passes"
)
SEED = 7
"""One under which these events all happen."""


def test_laws_hold_while_delegates_lie_and_change(tmp_path):
    counts = trio.run(play_story, SEED, tmp_path, LAWS, STEPS.split())
    assert counts.keys() >= {
        "delegates answer for their communes",
        "a delegate loses her phone",
        "an idea is passed on",
        "law: a card is read",
        "law: a laptop reads by a pass",
        "law: totals for Riverland are read",
        "law: a text of Riverland is in force",
    }


def drop_origin(read):
    return lambda *arguments: read(*arguments)._replace(origin=None)


def trust_delegates(_):
    return lambda instruction: instruction


def ignore_expiry(list_roles):
    return lambda councils, home, me, _: list_roles(councils, home, me, 0)


def confirm_everyone(_):
    return lambda *_: True


def keep_first_answer(_):
    return lambda council, answers: [min(answers, key=council.time_of)]


def reach_only_parents(find_way):
    return lambda service, home, end: find_way(service, home, end) if end in home.head.parents else None


FAULTS = {
    "one card": (relayed_words, "read_copy", drop_origin, "adopt_text"),
    "consent": (
        seat_votes,
        "_get_undivided_instruction",
        trust_delegates,
        "adopt_text" + " answer_for_the_communes" * 4,
    ),
    "chain": (web_hall, "list_roles", ignore_expiry, "pass_days"),
    "reading": (reading_passes.ReadingPasses, "is_confirmed", confirm_everyone, "sign_passes"),
    "totals": (member_answers, "list_last_answers", keep_first_answer, "open_budget answer answer answer"),
    "ideas": (upward_proposals, "_find_way", reach_only_parents, "have_idea"),
}


@pytest.mark.parametrize("law", repetitions(LAWS, quick=0, long=2))
def test_law_notices_a_fault(monkeypatch, tmp_path, law):
    owner, name, spoil, steps = FAULTS[law]
    monkeypatch.setattr(owner, name, spoil(getattr(owner, name)))
    with pytest.raises(AssertionError, match=f"^{law}: "):
        trio.run(play_story, 2, tmp_path, [law], steps.split())
