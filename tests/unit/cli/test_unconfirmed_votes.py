"""A vote that is signed, but has not reached the tellers, stays in view until they confirm it."""

import pytest

from tests.homes import PATIENCE, Home, MemberPair, found_together, run_in_thread

WAIT = ("--wait", "--seconds", PATIENCE)
WARNING = "Not confirmed: ben's changed vote on “A bridge?” in Mill.\n  It is signed, but no counting computer"


@pytest.mark.long
def test_a_vote_that_never_left_the_laptop_is_named_before_it_goes_off(tmp_path):
    laptop = Home(tmp_path / "laptop")
    laptop.person("ben")
    assert laptop.moot("node", "start").code == 0
    try:
        with run_in_thread(tmp_path / "hall") as hall:
            hall.home.person("ana")
            found_together(MemberPair(hall.home, laptop))
            laptop.sign("ballot", "open", "A bridge?", "--in", "30d", *WAIT)
            laptop.sign("ballot", "cast", "A bridge?", "yes", *WAIT)
            confirmed = laptop.moot()
            assert confirmed.err == ""
        laptop.sign("ballot", "cast", "A bridge?", "no")
        waiting = laptop.moot()
        assert (waiting.code, waiting.out) == (0, confirmed.out)
        assert WARNING in waiting.err
    finally:
        stopped = laptop.moot("node", "stop")
    assert (stopped.code, stopped.out) == (0, "Node stopped. Everything it accepted is saved.\n")
    for done in (stopped, laptop.moot()):
        assert WARNING in done.err
        assert "an earlier vote may count instead.\n  This computer sends nothing until" in done.err
