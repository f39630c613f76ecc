"""A terminal mentions newer rules once, and shows their cost to whoever proposes them or agrees."""

import pytest

from tests.support.nodes.homes import PASSPHRASE, run_in_thread
from tests.support.nodes.two_computers import WAIT, start_two_computers, wait_until
from tests.walkthroughs.terminal import Step, Terminal

OFFER = "Better rules are available for Mill."
COSTS = ("a sixth of us, and at least three, can bind us to an answer", "gets all our answers together, without names")


def count_costs(text: str) -> int:
    return sum(cost in " ".join(text.split()) for cost in COSTS)


@pytest.mark.slow
def test_the_offer_comes_once_and_its_cost_before_each_signature(tmp_path, real_time_moot) -> None:
    with run_in_thread(tmp_path) as running:
        home = running.home
        for name in ("ana", "ben"):
            home.person(name)
        home.found(
            "ana", "ana", "ben", "--name", "Mill", "--rules", "folkmoot/7", passphrase=f"{PASSPHRASE}\n{PASSPHRASE}"
        )
        terminal = Terminal(home.path, dict.fromkeys(("ana", "ben"), PASSPHRASE), warm=real_time_moot)

        def read(command: str) -> str:
            terminal.run(Step(command))
            return " ".join(terminal.screen.split())

        assert OFFER not in home.moot().out, "a script is not told"
        first = read("moot")
        assert OFFER in first
        assert count_costs(first) == 2
        assert OFFER not in read("moot")
        assert count_costs(home.moot("doctor").out) == 2

        assert count_costs(read("moot --as ana motion charter --rules folkmoot/10").partition("[y/N]")[0]) == 2
        (motion,) = home.moot("motion", "list", "--json").json["motions"]
        home.sign("--as", "ana", "ballot", "open", "Move?", "--motion", motion["motion"], "--in", "9d", *WAIT)
        assert count_costs(read("moot --as ben ballot cast last yes").partition("[y/N]")[0]) == 2
        agreed = read(f"moot --as ben assent {motion['motion']} {' '.join(WAIT)}")
        assert count_costs(agreed.partition("[y/N]")[0]) == 2
        assert count_costs(home.moot("doctor").out) == 0


@pytest.mark.long
def test_a_commune_reads_what_it_will_send_before_it_approves_its_federations_move(tmp_path) -> None:
    with start_two_computers(tmp_path, "--endorsement", "more_than:1/2", "--rules", "folkmoot/9") as valley:
        valley.mandate("ben")
        for delegate in ("vera", "ben"):
            valley.sign(delegate, "motion", "charter", "--rules", "folkmoot/10", "-c", "The valley")
        wait_until(valley.mill, lambda: bool(valley.mill.moot("endorse", "--json").json["asked"]))
        (asked,) = valley.mill.moot("endorse", "--json").json["asked"]
        answered = valley.sign("ana", "endorse", asked["endorsement"]["ballot"], "yes")
        assert "sends all its members' answers together, without names" in " ".join(answered.err.split())
