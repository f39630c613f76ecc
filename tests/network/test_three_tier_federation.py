"""Test of three tiers of councils on real nodes: top-level decisions reach the communes, which can trace them."""

from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from node.demo.federation_councils import run_in_parallel
from node.demo.village import DemoNetwork
from tests.support.harness.clocks import Clock

PEOPLE = {"Mill": ("Ana", "Ben"), "Barn": ("Cleo", "Dan"), "Coast": ("Eva", "Finn")}
QUICK = ("--reason", "few", "--notice", "0", "--discussion", "0", "--grace", "1s")
FINAL = ("--wait", "final", "--seconds", "200")


class Tiers:
    """Councils on three tiers: Mill and Barn belong to the Valley, and the Valley and Coast belong to the Region."""

    def __init__(self, village: DemoNetwork, clock: Clock) -> None:
        self.village, self.clock = village, clock
        village.build(list(PEOPLE))
        run_in_parallel(PEOPLE, self._found_commune)
        self.valley, address = self._found_federation("Valley", "Mill", "Ana")
        run_in_parallel(("Mill", "Barn"), partial(self._join_federation, address))
        self._grant_seats("Valley", "Mill", ("Ana", "Ben"), ("Mill", "Barn"))
        self.region, address = self._found_federation("Region", "Coast", "Eva")
        self._join_federation(address, "Coast")
        village["Mill"].moot_as("Ben", "seat", "join", address, "--delegate", "me", "--for", "90d", "-c", "Valley")
        village.wait_until_synced(self.valley, ("Mill", "Barn"))
        chosen = village["Barn"].moot_as(
            "Dan", "seat", "join", "Region", "--delegate", "Mill", "-c", "Valley", "--wait"
        )
        assert (chosen["kind"], chosen["state"]) == ("mandate", "waiting")
        titles = ("represent Valley in Region", "Let Valley join Region")
        ballots = [self.agree(commune, title) for title in titles for commune in ("Mill", "Barn")]
        self.count("Valley", *ballots[::2])
        self._grant_seats("Region", "Coast", ("Eva", "Finn"), ("Coast", "Valley"))

    def decide(self, commune: str, *words: str) -> Any:
        """Let both members of a commune agree to something. words: the `moot` command that starts the motion."""
        hall, (first, second) = self.village[commune], PEOPLE[commune]
        return hall.moot_as(
            second, "assent", hall.moot_as(first, *words, "-c", commune)["motion"], "-c", commune, "--wait"
        )

    def agree(self, commune: str, title: str) -> str:
        """Let a commune say yes to a question from above once it arrives, and return the id of its ballot."""
        hall = self.village[commune]

        def list_ballots() -> list[str]:
            asked = [one["endorsement"] for one in hall.moot_unsigned("endorse", "-c", commune)["asked"]]
            return [one["ballot"] for one in asked if title in one["title"]]

        self.village.wait_until(hall, None, lambda: bool(list_ballots()))
        self.decide(commune, "endorse", title, "yes")
        return list_ballots()[0]

    def count(self, council: str, *ballots: str) -> None:
        """Let time pass until these ballots of a federation are final, ten minutes after the last yes."""
        mill = self.village["Mill"]

        def have_all_agreed() -> bool:
            return all(one["endorsed"] == 2 for one in mill.moot_unsigned("endorse", "-c", council)["waits"])

        self.village.wait_until(mill, None, have_all_agreed)
        self.clock.pass_by(590)
        with self.clock.hurrying():
            for ballot in ballots:
                mill.moot_unsigned("ballot", "show", ballot, *FINAL, "-c", council)

    def meet(self) -> None:
        """Wait until all nodes in the Region, and all nodes in the Valley, hold the same operations."""
        self.village.wait_until_synced(self.region, ("Mill", "Coast"))
        self.village.wait_until_synced(self.valley, ("Mill", "Barn"))

    def _found_commune(self, commune: str) -> None:
        hall, (first, second) = self.village[commune], PEOPLE[commune]
        for person in PEOPLE[commune]:
            hall.moot("key", "new", person)
        hall.moot_as(first, "council", "found", "--name", commune, "--min", "2", *QUICK)
        hall.moot_as(second, "join", hall.moot_as(first, "invite")["ticket"])
        hall.moot_as(first, "admit", second, "--wait")

    def _found_federation(self, name: str, at: str, founder: str) -> tuple[str, str]:
        rules = ("--endorsement", "more_than:1/2", "--endorsement-notice", "0")
        words = ("--name", name, "--template", "federation", "--min", "2", *rules, *QUICK)
        council = self.village[at].moot_as(founder, "council", "found", *words)["council"]
        return str(council), str(self.village[at].moot_unsigned("seat", "invite", "-c", name)["way"])

    def _join_federation(self, address: str, commune: str) -> None:
        self.decide(commune, "seat", "join", address)
        offer = self.village[commune].moot_as(PEOPLE[commune][1], "mandate", "stand", "-c", commune)["offer"]
        self.decide(commune, "mandate", "give", offer, "--for", "180d")

    def _grant_seats(self, council: str, at: str, people: tuple[str, str], children: tuple[str, str]) -> None:
        hall, (founder, delegate) = self.village[at], people
        for child in children:
            home = self.village["Mill" if child == "Valley" else child]
            hall.moot_as(
                founder, "seat", "bring", home.moot_unsigned("seat", "apply", "-c", child)["application"], "-c", council
            )
            motion = hall.moot_as(founder, "seat", "grant", child, "-c", council)["motion"]
            if child != children[0]:
                hall.moot_as(delegate, "assent", motion, "-c", council, "--wait")
        hall.moot_as(founder, "leave", "-c", council, "--wait")
        lines = hall.moot_unsigned("council", "list")["councils"]
        (id,) = (line["council"] for line in lines if line["name"] == council)
        self.village.wait_until_synced(id, (at, "Barn" if council == "Valley" else "Mill"))


@pytest.fixture
def tiers(tmp_path: Path, village_clock: Clock) -> Iterator[Tiers]:
    village = DemoNetwork(tmp_path)
    try:
        yield Tiers(village, village_clock)
    finally:
        village.close()


@pytest.mark.slow
@pytest.mark.long
def test_decision_of_the_highest_council_reaches_the_communes(tiers: Tiers, village_clock: Clock) -> None:
    mill, barn, coast = (tiers.village[name] for name in PEOPLE)
    coast.moot_as("Finn", "propose", "A railway", "--text", "From the coast to the mill.", "-c", "Region")
    options = ("Shall we build it?", "--proposal", "A railway", "--adopt", "--in", "1m", "--wait")
    ballot = coast.moot_as("Finn", "ballot", "open", *options, "-c", "Region")["ballot"]
    tiers.meet()
    coast.moot_as("Finn", "ballot", "cast", ballot, "yes", "-c", "Region")
    mill.moot_as("Ben", "ballot", "cast", ballot, "yes", "-c", "Region")
    with village_clock.hurrying():
        mill.moot_unsigned("ballot", "show", ballot, *FINAL, "-c", "Region")

    endorsing = coast.moot_as("Finn", "endorse", "ask", "A railway", "--in", "4m", "--wait", "-c", "Region")["ballot"]
    tiers.meet()
    tiers.decide("Coast", "endorse", "A railway", "yes")
    # The Valley does not answer on behalf of its communes: it asks them.
    mill.moot_as("Ben", "endorse", "A railway", "yes", "--wait", "-c", "Valley")
    tiers.meet()
    run_in_parallel(("Mill", "Barn"), lambda name: tiers.decide(name, "endorse", "A railway", "yes"))
    pending = mill.moot_unsigned("endorse", "show", "A railway", "-c", "Region")
    assert pending["state"] == "asked", "the Valley has not answered yet"
    with village_clock.hurrying():
        mill.moot_unsigned("ballot", "show", endorsing, *FINAL, "-c", "Region")
    tiers.meet()
    endorsement = mill.moot_unsigned("endorse", "show", "A railway", "-c", "Region")
    assert endorsement["state"] == "in force"
    below = {one["name"]: [(kid["name"], kid["state"]) for kid in one["councils"]] for one in endorsement["councils"]}
    assert below == {"Coast": [], "Valley": [("Barn", "yes"), ("Mill", "yes")]}

    # Barn cannot read the Region; the decision arrived with its proof.
    lines = {line["title"]: line["ballot"] for line in barn.moot_unsigned("trace")["decisions"]}
    assert lines["Shall we build it?"] == ballot
    trace = barn.moot_unsigned("--as", "Cleo", "trace", endorsing)
    assert [(step["name"], step["said"]) for step in trace["steps"]] == [
        ("Region", None),
        ("Valley", "yes"),
        ("Barn", "yes"),
    ]
    assert trace["mine"] is True

    # Barn also reads what new rules would change.
    motion = coast.moot_as("Finn", "motion", "charter", "--endorsement", "none", "-c", "Region")["motion"]
    assert mill.moot_as("Ben", "assent", motion, "-c", "Region", "--wait")["state"] == "waiting"
    tiers.agree("Barn", "New rules for Region")
    assert "The communes lose the last word" in barn.moot_unsigned("endorse", "New rules", "-c", "Barn")["text"]
