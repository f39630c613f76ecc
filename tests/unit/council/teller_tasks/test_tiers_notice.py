"""Above a middle tier, tellers accept no vote that is too short for the communes, whatever effect it carries."""

import pytest

from folkmoot_protocol.council.charter import FEDERATION_NOTICE, TIERS_NOTICE
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.teller_tasks.tiers_notice import compute_shortest_vote
from tests.support.councils.real_charters import DAY, HOUR
from tests.support.federations.answering_tiers import build_instruction, found_tiers, run_tower, seat_tiers
from tests.support.federations.federations import (
    VALLEY,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    seat_council,
)

pytestmark = pytest.mark.trio
IDLE_EFFECTS = [
    {"kind": "office", "office": "ferry", "members": []},
    {"kind": "recall", "parent": bytes(32), "person": bytes(32)},
    {"kind": "dissolve", "committee": "none"},
]


def list_declines(tower, ballot):
    return list(tower.top.council.ballot_box.ballots[ballot].declines.values())


async def test_a_short_vote_is_declined_unless_the_communes_approve_its_effect_later(tmp_path, mock_clock):
    async with run_tower(tmp_path, seat_tiers(found_tiers({}, {}), 3)) as tower:
        short = [tower.ask(hours * HOUR) for hours in (1, 73, 119)]
        short += [tower.ask(73 * HOUR, effect=effect) for effect in IDLE_EFFECTS]
        waiting = tower.ask(73 * HOUR, effect={"kind": "suspend", "seat": tower.top.seats[0], "suspended": True})
        await tower.wait()
        assert [list_declines(tower, one) for one in short] == [["too short"]] * len(short)
        assert tower.top.is_accepted(waiting)


@pytest.mark.parametrize(("hours", "asleep"), [(121, 0), (168, 36)], ids=["five days", "a week, with the teller off"])
async def test_a_vote_that_is_long_enough_follows_the_communes(tmp_path, mock_clock, hours, asleep):
    tiers = seat_tiers(found_tiers({}, {}), 3)
    async with run_tower(tmp_path, tiers) as tower:
        question = tower.ask(hours * HOUR)
        tasks = tower.top.tasks
        tower.top.tasks = []
        await tower.wait(asleep * HOUR)
        tower.top.tasks = tasks
        tower.top._worked_at = None
        await tower.wait()
        tower.top.cast(question, "yes", range(3))
        await tower.wait(DAY)
        for number in range(2):
            tiers[0].decide_in_commune(number, build_instruction(tiers[0], question, "no"))
        await tower.wait(hours * HOUR)
        assert tower.count(question) == "no"


@pytest.mark.parametrize(
    ("terms", "lasts"),
    [([{}], 73 * HOUR), ([{}, {"notice": 0}], HOUR // 4)],
    ids=["a federation of communes", "a charter without notice"],
)
async def test_other_federations_vote_as_fast_as_their_charters_allow(tmp_path, mock_clock, terms, lasts):
    async with run_tower(tmp_path, seat_tiers(found_tiers(*terms), 3)) as tower:
        question = tower.ask(lasts)
        await tower.wait()
        assert tower.top.is_accepted(question)


async def test_only_real_instructions_and_recalls_are_exempt():
    _, third, top = seat_tiers(found_tiers({}, {}, {}), 3)
    head = third.council.head
    delegate = head.mandates[top.council.id].delegates[0][0]

    def is_exempt(effect):
        parsed = read_effect(effect)
        assert parsed is not None
        return compute_shortest_vote(third.council, parsed) < TIERS_NOTICE

    instruction = build_instruction(top, bytes(32), "no")
    recall = {"kind": "recall", "parent": top.council.id, "person": delegate}
    assert is_exempt(instruction)
    assert is_exempt(recall)
    assert is_exempt({"kind": "adopt", "proposal": bytes(32), "version": bytes(32)})
    assert not is_exempt({**instruction, "parent": bytes(32)})
    assert not is_exempt({**recall, "person": bytes(32)})
    assert not is_exempt({"kind": "elect", "office": "ferry", "candidates": [bytes(32)]})


async def test_a_members_first_seat_counts_as_soon_as_it_is_reported_and_until_that_member_is_suspended():
    top = found_parent(name="Region", durations={"notice": FEDERATION_NOTICE})
    middle = found_parent()
    seat = seat_council(top, middle, VALLEY)
    assert compute_shortest_vote(top.council) == FEDERATION_NOTICE
    known = middle.council.head.number
    seat_council(middle, *found_test_commune("Mill", "Mia", "Max"))
    deliver_epochs(top, top.teller.seed, seat, epochs_from(middle, known + 1))
    assert top.council.head.seats[seat].number == known
    assert compute_shortest_vote(top.council) == TIERS_NOTICE
    decide(top, VALLEY, {"kind": "suspend", "seat": seat, "suspended": True})
    assert compute_shortest_vote(top.council) == FEDERATION_NOTICE
