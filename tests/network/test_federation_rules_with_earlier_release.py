"""A commune's counting computer only knows `folkmoot/7`, and its federation has `folkmoot/8`, or moves to it."""

import re
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest

from node.client.person import Person
from node.client.waiting import require, retry
from tests.support.harness.clocks import Clock, use_clock
from tests.support.nodes.homes import PASSPHRASE, PATIENCE
from tests.support.nodes.node_processes import ROOT
from tests.warm_moot import PreloadedMoot

from .earlier_releases import WAIT, WITHOUT_FEDERATION_RULES, Installation, extract_release, preload_release

pytestmark = [pytest.mark.slow, pytest.mark.long]
QUICK = ("--min", "1", "--reason", "few", "--notice", "0", "--discussion", "0", "--grace", "1s")


def wait_until(is_ready: Callable[[], object]) -> None:
    retry(lambda: require(bool(is_ready()), "It has not happened."), float(PATIENCE))


class Neighbours:
    """Ana has the current program. Ben has the earlier one, which counts the votes of his commune Elder."""

    def __init__(self, ana: Installation, ben: Installation, clock: Clock) -> None:
        self.clock = clock
        self.ana = ana
        self.ben = ben
        self.elder = ben.sign("council", "found", "--name", "Elder", *QUICK, "--json").json["council"]
        self.valley = ""

    def found_valley(self, *options: str) -> None:
        """Let Ana found a federation, and Elder apply."""
        founded = self.ana.sign("federation", "found", "Valley", *QUICK, *options)
        self.valley = self.open(self.ana, "Valley").council
        invitation = re.search(r"mootway1\w+", founded.out)[0]
        self.ben.sign("federation", "join", invitation, "--delegate", "me", "-c", "Elder", *WAIT)
        wait_until(lambda: self.read(self.ana, self.valley, "/seats")["arrived"])

    def list_missing_rules(self) -> list[list[str] | None]:
        """Return what the computers of each applicant lack, as far as Ana's node knows."""
        seats = self.read(self.ana, self.valley, "/seats")
        return [one["lacks"] for one in seats["arrived"] or seats["applications"]]

    def admit_ana(self) -> None:
        self.ana.sign("join", self.ben.sign("invite", "-c", "Elder", "--json").json["ticket"])
        self.ben.do("admit", "--wait-for", "1", "--seconds", PATIENCE, "-c", "Elder")
        self.ben.sign("admit", "ana", "-c", "Elder", *WAIT)
        self.ana.do("council", "list", *WAIT)

    def open(self, one: Installation, council: str) -> Any:
        return Person(one.name, one.home.path, passphrase=PASSPHRASE, patience=float(PATIENCE)).at(council)

    def read(self, one: Installation, council: str, path: str = "") -> Any:
        return one.home.client().get(f"/v1/councils/{council}{path}", Any)

    def wait_for_same(self, council: str) -> None:
        wait_until(lambda: len({self.read(one, council)["state_digest"] for one in (self.ana, self.ben)}) == 1)

    def decide_in_elder(self, title: str) -> None:
        """Let Ana and Ben adopt a text, which his node has to put into effect."""
        before = self.read(self.ben, self.elder)["epoch"]
        text = self.open(self.ana, self.elder).propose(title, "We do it.")
        self.open(self.ana, self.elder).assent(text)
        self.wait_for_same(self.elder)
        self.ben.sign("assent", title, "-c", "Elder", *WAIT)
        wait_until(lambda: self.read(self.ana, self.elder)["epoch"] > before)

    def count_in_elder(self) -> None:
        opened = self.ben.sign("ballot", "open", "A stove?", "--in", "5m", "-c", "Elder", "--json").json["ballot"]
        self.wait_for_same(self.elder)
        self.ana.sign("ballot", "cast", opened, "yes", "-c", "Elder")
        self.wait_for_same(self.elder)
        self.finish(self.elder, opened)

    def finish(self, council: str, ballot: str) -> None:
        """Let a ballot's time pass, and wait until Ana's node has its result."""
        path = f"/ballots/{ballot}"
        self.clock.reach(self.read(self.ana, council, path)["deadline"])
        with self.clock.hurrying():
            wait_until(lambda: self.read(self.ana, council, path)["result"])

    def restart_ben(self, program: Path | str) -> None:
        """Restart his node with a program, and check that Elder's log is as it was."""
        self.wait_for_same(self.elder)
        before = self.read(self.ben, self.elder)
        self.ben.do("node", "stop")
        self.ben.program = program
        self.ben.do("node", "start")
        after = self.read(self.ben, self.elder)
        assert after["epoch"] >= before["epoch"]
        assert after["operations"] >= before["operations"]
        self.ben.meet(self.ana)

    def check_elder_goes_on_and_catches_up(self) -> None:
        self.count_in_elder()
        self.restart_ben(self.ben.program)
        self.decide_in_elder("Heat the hall")
        assert self.read(self.ben, self.elder)["outdated"] is None
        assert "Elder's node cannot follow decisions" in " ".join(self.ana.moot("doctor").out.split())
        assert "Heat the hall" in self.ben.do().out
        self.open(self.ana, self.valley).propose("A ferry", "One boat.")

        self.restart_ben(ROOT)
        self.wait_for_same(self.valley)
        assert self.read(self.ben, self.valley)["outdated"] is None
        self.ben.sign("assent", "A ferry", "-c", "Valley")
        self.wait_for_same(self.valley)
        self.decide_in_elder("Mend the roof")


@pytest.fixture
def us(tmp_path: Path, warm_moot: PreloadedMoot) -> Iterator[Neighbours]:
    with use_clock(warm_moot.clock) as clock, ExitStack() as stack:
        program = extract_release(WITHOUT_FEDERATION_RULES, tmp_path / "earlier" / "program", "tests/support")
        earlier = stack.enter_context(preload_release(WITHOUT_FEDERATION_RULES, program.parent, warm_moot))
        ana = Installation(tmp_path / "ana", "ana", ROOT, warm_moot)
        ben = Installation(tmp_path / "ben", "ben", program, warm_moot, earlier)
        for one in (ana, ben):
            stack.callback(one.moot, "node", "stop")
            one.do("node", "start")
        yield Neighbours(ana, ben, clock)


def test_earlier_node_serves_its_commune_after_an_invitation_to_a_new_federation(us: Neighbours) -> None:
    us.found_valley()
    refused = us.ben.moot("join", us.ana.sign("invite", "-c", "Valley", "--json").json["ticket"], sign=True)
    assert (refused.code, "needs a newer version" in refused.err) == (1, True), refused
    wait_until(lambda: us.list_missing_rules() == [["folkmoot/8"]])
    refused = us.ana.moot("seat", "grant", "Elder", "-c", "Valley", sign=True)
    assert (refused.code, "too old for the rules here" in refused.err) == (1, True), refused

    # One new computer in the commune is enough for a seat, so the old one then meets the federation's log.
    us.admit_ana()
    wait_until(lambda: us.list_missing_rules() == [[]])
    us.ana.sign("seat", "grant", "Elder", "-c", "Valley", *WAIT)
    us.check_elder_goes_on_and_catches_up()


def test_earlier_node_serves_its_commune_after_its_federation_has_upgraded(us: Neighbours) -> None:
    us.found_valley("--rules", "folkmoot/7", "--endorsement-notice", "1m")
    us.ana.sign("seat", "grant", "Elder", "-c", "Valley", *WAIT)
    wait_until(lambda: "Valley" in us.ben.do("council", "list").out)
    advice = " ".join(us.ana.moot("doctor").out.split())
    assert "only help if you switch before such a loss" in advice
    assert "moot motion charter --rules folkmoot/8" in advice

    moved = us.ana.sign("motion", "charter", "--rules", "folkmoot/8", "-c", "Valley", "--json")
    assert "Elder's node will receive nothing new" in moved.err
    assert "has to come before such a loss" in " ".join(moved.json["effect_notes"])
    us.wait_for_same(us.valley)
    us.ben.sign("assent", moved.json["motion"], "-c", "Valley")
    wait_until(lambda: us.read(us.ben, us.elder, "/asked"))
    us.ben.sign("endorse", "New rules", "yes", "-c", "Elder")
    us.admit_ana()
    wait_until(lambda: us.read(us.ana, us.valley, "/seats")["seats"][0]["behind"] == 0)
    (endorsement,) = us.read(us.ana, us.valley, "/ballots")
    us.finish(us.valley, endorsement["ballot"])
    wait_until(lambda: us.read(us.ben, us.valley)["outdated"])
    us.check_elder_goes_on_and_catches_up()
    assert "--rules" not in us.ana.moot("doctor").out

    again = us.ana.sign("council", "found", "--from", "Valley", "--name", "Dale", "--json").json["council"]
    assert us.read(us.ana, again, "/charter")["charter"]["rules"] == ["folkmoot/8"]
