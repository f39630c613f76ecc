"""Tests of a title that fits both a federation's question and a commune's own vote on its answer."""

import pytest

from tests.support.harness.dialogues import converse
from tests.support.nodes.homes import PASSPHRASE
from tests.support.nodes.two_computers import WAIT, start_two_computers

pytestmark = pytest.mark.long


def test_no_is_never_taken_for_the_opposite(tmp_path, real_time_moot):
    with start_two_computers(tmp_path) as valley:
        valley.mandate("cleo", **{"for": "20d"})
        for title, answer in (("A ferry", "no"), ("A roof", "yes")):
            valley.asks(title, runs="10d")
            valley.sign("ana", "mandate", "instruct", title, answer, "--in", "2d", *WAIT)
        for command in (("vote",), ("ballot", "cast")):
            done = valley.mill.moot("--as", "ben", *command, "A ferry", "no", "-c", "mill", passphrase=PASSPHRASE)
            assert done.code == 1
            assert "where yes and no mean something else" in done.err

        asked = converse(real_time_moot, valley.mill, "vote 'A ferry' no --as ben", "2", "n")
        assert "2. 'A ferry', Mill's answer to The valley" in asked.screen
        assert "Question: A ferry (The valley)" in asked.screen

        # These come last, since a yes in the vote at home is also his answer above, which he could not sign again.
        valley.sign("ben", "vote", "Should we vote no on 'A ferry' in The valley?", "yes", "-c", "mill")
        valley.sign("ben", "vote", "Should we vote yes on 'A roof' in The valley?", "yes", "-c", "mill")
