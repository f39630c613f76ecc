"""A vote that is signed, but has not reached the tellers, stays in view until they confirm it."""

import json
import socket

import pytest

from tests.support.nodes.homes import Home, MemberPair, found_together, run_in_thread
from tests.support.nodes.two_computers import WAIT, start_two_computers, wait_until

WARNING = "Not confirmed: ben's changed vote on “A bridge?” in Mill.\n  It is signed, but no counting computer"


@pytest.mark.long
@pytest.mark.usefixtures("preloaded_commands")
def test_a_vote_that_never_left_the_laptop_is_named_before_it_goes_off(tmp_path):
    laptop = Home(tmp_path / "laptop")
    laptop.person("ben")
    assert laptop.moot("node", "start").code == 0
    try:
        with run_in_thread(tmp_path / "hall") as hall:
            hall.home.person("ana")
            found_together(MemberPair(hall.home, laptop), "--min", "2")
            laptop.sign("ballot", "open", "A bridge?", "--in", "30d", *WAIT)
            laptop.sign("ballot", "cast", "A bridge?", "yes", *WAIT)
            confirmed = laptop.moot()
            assert confirmed.err == ""
            assert "waiting for:" not in confirmed.out
        changed = laptop.sign("ballot", "cast", "A bridge?", "no", "--json").json
        assert changed["stands"] == "cast"
        wait_until(laptop, lambda: "cannot be reached from here" in laptop.moot().out)
        waiting = laptop.moot()
        assert waiting.code == 0
        assert waiting.out.startswith("Mill: Answers to a vote are not confirmed yet. They are waiting for: ")
        assert waiting.out.endswith(confirmed.out)
        laptop.sign("ballot", "open", "A ford?", "--in", "30d")
        assert "A new vote is waiting for: " in laptop.moot().out
        assert WARNING in waiting.err
    finally:
        stopped = laptop.moot("node", "stop")
    assert (stopped.code, stopped.out) == (0, "Node stopped. Everything it accepted is saved.\n")
    for done in (stopped, laptop.moot()):
        assert WARNING in done.err
        assert "an earlier vote may count instead.\n  This computer sends nothing until" in done.err


@pytest.mark.long
def test_a_delegate_is_warned_until_the_teller_above_confirms(tmp_path):
    with start_two_computers(tmp_path) as valley:
        valley.mandate("ben")
        valley.asks("A ferry?", runs="1h")
        peer = valley.above.moot("node", "status", "--json").json["peer"]
        valley.look("node", "peers", "away", peer)
        valley.sign("ben", "vote", "A ferry?", "no")
        for words in (("mandate", "check", "-c", "mill"), ("mandate", "check", "--json"), ("--as", "ben")):
            done = valley.mill.moot(*words)
            assert done.err.startswith("Not confirmed: ben's vote on “A ferry?” in The valley.")
            assert "Not confirmed" not in done.out
        assert valley.mill.moot("--as", "ana").err == ""
        valley.look("node", "peers", "near", peer)
        with valley.clock.hurrying():
            wait_until(valley.mill, lambda: not valley.mill.moot("mandate", "check").err)


@pytest.mark.long
@pytest.mark.usefixtures("preloaded_commands")
def test_a_silent_node_is_stopped_with_a_note(tmp_path, monkeypatch):
    monkeypatch.setattr("folkmoot.cli.actions.ballots.unconfirmed_votes._SECONDS_BEFORE_STOP", 0.01)
    laptop = Home(tmp_path / "laptop")
    laptop.person("ben")
    with socket.create_server(("127.0.0.1", 0)) as silent:
        assert laptop.moot("node", "start").code == 0
        running = json.loads(laptop.config.run_path.read_text())
        laptop.config.run_path.write_text(json.dumps(running | {"port": silent.getsockname()[1]}))
        stopped = laptop.moot("node", "stop")
    assert stopped.code == 0
    assert stopped.err.startswith("Could not check whether the counting computers have your votes.")
