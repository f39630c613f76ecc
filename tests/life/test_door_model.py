"""Honest communes at the door of `folkmoot/7`: what they lose there, and that the law `door` notices anything else."""

from random import Random

import pytest

from folkmoot_protocol.council.epoch import door
from folkmoot_protocol.council.federation import waiting_effects
from tests.life.door_model import count_verdicts, find_wrong_verdicts
from tests.life.parent_council import list_wrong_waits
from tests.life.stories import commune_after, usual_start
from tests.support.councils.log_replays import assert_replays_agree

REMOVAL = "Ada ask_out Dov; Ada most_vote 1"
NEW_TELLER = "Ada let_count; Ben agree 3; Cyd agree 3"
STORIES = {
    "passed": f"{REMOVAL}; Ben upgrade; Ben welcome",
    "too few were asked": "Ada ask; Ada most_vote 1; Ben welcome; Ben welcome; Ben welcome; Ben welcome",
    "too few voted": f"{REMOVAL}; Ada rules - 4; Ben agree 3; Cyd agree 3",
    "too few signed": f"{REMOVAL}; Ben upgrade; Ben welcome; Ben welcome",
    "too few shares": f"{REMOVAL}; Ada allow_shares; Ben agree 3; Cyd agree 3; Ada set_shares Dov; Ben agree 6; Cyd agree 6",
    "not by lot": "Ada draw_jury; Ben appoint_juror",
    "some winners dropped": "Ada elect_two; Ada most_vote 1",
    "all winners dropped": "Ada elect_two - 1; Ada most_vote 1 7",
    "ended by the upgrade": f"{REMOVAL}; {NEW_TELLER}; Ben upgrade",
}
"""What becomes of a ballot -> what happens until its end."""


def play_to_result(story):
    return commune_after(f"{story}; Ada a_day - 2", rules=usual_start(story).rules)


@pytest.mark.slow
@pytest.mark.parametrize("verdict", STORIES)
def test_every_node_comes_to_the_verdict_that_follows_from_the_votes(verdict):
    c = play_to_result(STORIES[verdict])
    assert count_verdicts(c.council)[verdict] == 1
    assert list(find_wrong_verdicts(c.council)) == []
    assert_replays_agree(c.world.said, Random(0))


def test_a_ballot_outlasts_a_change_of_tellers():
    c = play_to_result(f"{REMOVAL}; {NEW_TELLER}")
    assert c.here() == ["Ada", "Ben", "Cyd"]


@pytest.mark.slow
@pytest.mark.parametrize("answer", [True, False])
@pytest.mark.parametrize(
    ("check", "verdict"),
    [
        ("asks_majority", "too few were asked"),
        ("_has_quorum", "too few voted"),
        ("has_enough_signatures", "too few signed"),
        ("has_share_majority", "too few shares"),
    ],
)
def test_the_law_notices_a_check_that_always_gives_one_answer(monkeypatch, check, verdict, answer):
    story = STORIES[verdict] if answer else REMOVAL
    usual_start(story).begin()  # The founding is cached, and needs the real door.
    monkeypatch.setattr(door, check, lambda *_: answer)
    (fault,) = find_wrong_verdicts(play_to_result(story).council)
    assert (verdict if answer else "an honest decision is lost") in fault


@pytest.mark.slow
@pytest.mark.parametrize(("answer", "parents"), [(0, 1), (1, 0)])
def test_a_decision_of_the_valley_waits_for_the_answer_of_the_commune(answer, parents):
    answers = "; ".join(f"{name} tell 1 {answer}" for name in ("Ada", "Ben", "Cyd"))
    c = commune_after(f"Ada asks - 3; {answers}; Ada a_day - 3", above=True)
    assert len(c.valley.world.council.head.parents) == parents
    assert list(list_wrong_waits(c)) == []
    assert_replays_agree(c.valley.world.said, Random(0))


def test_the_law_notices_a_decision_of_the_valley_that_does_not_wait(monkeypatch):
    c = commune_after("Ada a_day", above=True)
    monkeypatch.setattr(waiting_effects, "has_to_wait", lambda *_, **__: False)
    c.valley.decide({"kind": "join", "parent": bytes(32)})
    assert list(list_wrong_waits(c)) == ["a decision of the valley does not wait for our answer"]
