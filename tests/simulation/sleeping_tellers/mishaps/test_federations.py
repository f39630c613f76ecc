"""A commune's decision counts although a teller was exchanged, or was off for a while."""

import pytest

from .story import COMMUNE, DAY, HOUR, MINUTE, SECOND
from .valley import COMMUNE_PLACE, Valley

pytestmark = pytest.mark.slow


@pytest.fixture
def net():
    with Valley("endorsement", 1) as valley:
        valley.open()
        yield valley


def answer(net, answers):
    for place, choice in enumerate(answers.split()):
        net.answer(place, choice)
    net.run(60)


def await_outcome(net):
    net.run_until(net.now + 8 * DAY)
    return net.outcome


@pytest.mark.parametrize("present", ["t0", "t1"], ids=["the same teller", "a successor"])
@pytest.mark.parametrize(
    ("kind", "answers", "outcome"),
    [
        ("delegates", "no yes no", "rejected"),
        ("delegates", "no yes recall", "rejected"),
        ("endorsement", "yes yes yes", "adopted"),
    ],
)
def test_a_decision_counts_although_the_present_teller_is_off_overnight(kind, answers, outcome, present):
    with Valley(kind, 1) as net:
        net.open()
        if present != "t0":
            net.change_tellers(present)
        net.run_to_end(-3 * 3600)
        net.interrupt(present, "sleep")
        answer(net, answers)
        net.run_to_end(8 * 3600)
        net.resume(present, "sleep")
        assert await_outcome(net) == outcome


@pytest.mark.parametrize("delay", [0, 20, 70])
def test_answers_count_although_the_teller_starts_when_the_extension_ends(net, delay):
    net.switch_off("t0")
    net.run_to_end(10 * 3600)
    net.wake("t0")
    net.run_until(net.now + 9 * HOUR)
    assert net.ballot.current.number == 1
    net.switch_off("t0")
    answer(net, "yes yes yes")
    net.run_to_end(delay)
    net.wake("t0")
    assert await_outcome(net) == "adopted"


@pytest.mark.parametrize(("how", "sync_delay"), [(None, 0), ("restart", 0), ("sleep", 5 * SECOND)])
def test_an_answer_that_was_changed_within_the_ten_minutes_prevents_an_early_end(net, how, sync_delay):
    answer(net, "yes yes yes yes")
    if how is not None:
        net.interrupt("t0", how)
    answer(net, "no no")
    net.run_until(net.now + 30 * MINUTE)
    net.resume("t0", how or "restart", sync_delay)
    assert await_outcome(net) == "rejected"


def test_a_restart_before_the_last_end_does_not_let_an_endorsement_lapse(net):
    answer(net, "yes yes yes")
    net.unreachable.add(net.valley.below[3].world.teller.node)
    net.switch_off("t0")
    net.run_to_end(3600)
    net.wake("t0")
    net.run(3600)
    assert (net.outcome, net.ballot.current.number) == ("open", 1)
    net.run_to_end(-30)
    net.wake("t0")
    assert await_outcome(net) == "adopted"


def test_a_commune_can_change_its_answer_while_its_own_teller_is_being_restored(net):
    net.start_commune()
    answer(net, "yes yes no")
    net.interrupt(COMMUNE, "restore")
    net.answer(COMMUNE_PLACE, "yes")
    net.run(3600)
    assert (COMMUNE_PLACE, "yes") not in net.list_confirmed()
    net.resume(COMMUNE, "restore")
    assert await_outcome(net) == "adopted"
