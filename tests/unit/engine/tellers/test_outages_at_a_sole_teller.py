"""Tests with simulated nodes: an outage delays a sole teller's result, so that waiting votes count."""

import pytest

from tests.simulation.sleeping_tellers.mishaps.play import play
from tests.simulation.sleeping_tellers.mishaps.scene import Scene
from tests.simulation.sleeping_tellers.mishaps.story import DAY, HOUR, MINUTE, SECOND, Act, Outage, Story
from tests.simulation.sleeping_tellers.mishaps.valley import Valley
from tests.support.assemblies.assembly_evenings import describe_result

END = 30 * MINUTE


class UsualValley(Valley):
    """A federation with the usual threshold of two thirds."""

    def __init__(self, communes: int) -> None:
        charter = {"endorsement": {"threshold": ["at_least", 2, 3], "notice": 3 * 86_400}}
        Scene.__init__(self, 1, commune_tellers=(1,) * communes, charter=charter)
        self._kind = "endorsement"
        self._commune = None
        self._reported_size = 0
        self.prepare()


@pytest.mark.parametrize(
    ("early", "late", "back", "has_peer_in_house", "result"),
    [
        pytest.param("yes yes", "yes yes", 30 * HOUR, True, "adopted", id="a computer in the house hides nothing"),
        pytest.param("yes yes yes", "yes yes", 5 * DAY, False, "adopted", id="answers count in overtime"),
    ],
)
def test_endorsement_without_a_line_waits_for_the_missing_answers(
    early: str, late: str, back: int, has_peer_in_house: bool, result: str
) -> None:
    """The line fails between the early and the late answers, and returns at `back` after the deadline."""
    answers = list(enumerate([*early.split(), *late.split()]))
    with UsualValley(len(answers)) as net:
        if has_peer_in_house:
            net.add_steady_peer(is_in_house=True)
        net.open()
        deadline = net.copies["hall"].current.deadline
        for place, answer in answers[: len(early.split())]:
            net.answer(place, answer)
        net.run_until(deadline - 18 * HOUR)
        net.interrupt("t0", "no line")
        for place, answer in answers[len(early.split()) :]:
            net.answer(place, answer)
        net.run_until(deadline + back)
        net.resume("t0", "no line")
        net.run_until(deadline + back + 6 * DAY)
        assert describe_result(net.council, net.id).split()[0] == result


def test_votes_on_phones_count_although_the_gate_is_away_for_thirty_hours() -> None:
    early = {"Ada": "yes", "Ben": "yes", "Fay": "yes", "Gil": "no"}
    acts = [(2 * MINUTE, Act("vote", answer)) for answer in early.items()]
    acts += [(END - 2 * MINUTE, Act("vote_by_phone", (name, "no"))) for name in ("Cyd", "Dov", "Eve")]
    outage = Outage("t0", "no line", END - 3 * MINUTE, 30 * HOUR)
    story = Story("plain", tuple(acts), outages=(outage,), phones_at="t0", has_gate=True)
    assert play(story).outcome.result == "rejected 3:4"


def test_removal_that_a_stall_holds_up_takes_away_the_members_vote() -> None:
    acts = [(2 * MINUTE, Act("vote", (name, "yes"))) for name in ("Ben", "Cyd", "Dov", "Eve", "Fay")]
    acts += [(-HOUR, Act("move_removal", ("Eve",))), (END - 20 * SECOND, Act("finish_removal"))]
    stall = Outage("t0", "stall", END - 22 * SECOND, 10 * SECOND, SECOND // 2)
    assert play(Story("plain", tuple(acts), outages=(stall,))).outcome.result == "adopted 4:0"
