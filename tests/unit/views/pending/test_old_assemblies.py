"""The alarm about an assembly under terms that the council has given up, and its absence in honest councils."""

import time

import pytest
from msgspec.structs import replace

from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot.runtime.maintenance.council_doctor import examine_council
from folkmoot.views.queries.ballots.old_assemblies import map_outdated_results
from folkmoot.views.schemas import CouncilLine, Outcome
from folkmoot_protocol.council.assembly.elections import ELECTION_RULE, build_election_choice
from folkmoot_protocol.council.charter import NEWEST_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DAY, DOV, AssemblyCouncil
from tests.support.councils.former_tellers import copy_world
from tests.support.councils.small_councils import Person
from tests.support.nodes.homes import run_in_thread
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, charter_change, decide, run_tellers

pytestmark = pytest.mark.slow
ALARM = "An assembly voted on “The treasurer” under rules that we had given up."


class House(AssemblyCouncil):
    """Eight members, whose assemblies have a low quorum. Cyd is the treasurer."""

    def __init__(self, **options) -> None:
        super().__init__("coop-de", **options)
        self.people = [ADA, BEN, CYD, DOV]
        for number in range(4):
            self.world.admit(newcomer := Person(f"Neighbour {number}"), *self.people)
            self.people.append(newcomer)
        self.agree({"kind": "office", "office": "Treasurer", "members": [self.member(CYD)]})

    def agree(self, effect) -> None:
        decide(self.world, self.people, effect)
        self.wait(1)

    def give_up_terms(self, *, abolishes: bool) -> None:
        change = charter_change(self.world, assembly=build_assembly_rules(SUGGESTED_RULES["other"]))
        if abolishes:
            change["charter"]["rules"] = [NEWEST_RULES]
            del change["charter"]["assembly"]
        self.agree(change)
        assert self.world.council.charter.data() == change["charter"]

    def vote_for_ben(self) -> bytes:
        call = self.call(("The treasurer", ELECTION_RULE, None, "Treasurer", False, {"ends": [self.member(CYD)]}))
        self.reach(call)
        ballot = self.open(call, 0, candidates=[BEN])
        for who in (ADA, BEN):
            cast_in_ballot(self.world, ballot, who, build_election_choice(1, [0]))
        return ballot

    def elect_ben_unseen(self, *, abolishes: bool) -> bytes:
        """Let the teller, Ada and Ben hold an assembly in a copy from before the change, a year ago."""
        world, tellers, old = self.world, self.tellers, copy_world(self.world)
        self.give_up_terms(abolishes=abolishes)
        self.wait(365 * DAY)
        self.world, self.tellers = old, [TellerTasks(old.council, old.teller.seed, PunctualWitness())]
        ballot = self.vote_for_ben()
        run_tellers(old, self.tellers, 600, "teller.certify")
        for envelope in old.said:
            if envelope.operation.id not in world.council:
                world.insert(envelope)
        self.world, self.tellers = world, tellers
        self.wait(60_000)
        return ballot

    def is_treasurer(self, who: Person) -> bool:
        return list(self.world.council.head.offices["Treasurer"]) == [self.member(who)]


@pytest.mark.parametrize("abolishes", [False, True])
@pytest.mark.trio
async def test_an_assembly_in_an_old_copy_raises_an_alarm_that_its_plotters_cannot_end(tmp_path, abolishes):
    house = House()
    ballot, world = house.elect_ben_unseen(abolishes=abolishes), house.world
    assert house.is_treasurer(BEN)
    for who in (ADA, BEN):
        world.proposal(who)
    world.clock += 60 * DAY
    async with open_pages(tmp_path, world) as hall:
        assert ALARM in await hall.page(DOV)
        house.agree({"kind": "office", "office": "Treasurer", "members": [house.member(CYD)]})
        assert house.is_treasurer(CYD)
        await hall.hears()
        assert ALARM in await hall.page(DOV)
        world.clock += 31 * DAY
        assert ALARM not in await hall.page(DOV)
        assert "replace the counting computer" in await hall.page(DOV, f"/b/{format_operation_id(ballot)}")


def test_commands_report_the_result(tmp_path):
    house = House(clock=time.time_ns() // 1_000_000 - 366 * DAY)
    ballot = format_operation_id(house.elect_ben_unseen(abolishes=False))
    with run_in_thread(tmp_path / "home") as running:
        client = running.home.client()
        for envelope in house.world.said:
            client.send("/v1/operations", envelope.encode(), Outcome)
        (line,) = client.get("/v1/councils", list[CouncilLine])
        findings = examine_council(client, replace(line, current=True))
        assert [one.check for one in findings if ballot in (one.advice or "")] == ["assembly"]
        assert "Warning: This vote followed rules" in running.home.moot("ballot", "show", ballot).out


@pytest.mark.parametrize("change", ["none", "during the vote", "abolished during the vote", "afterwards", "the name"])
def test_an_honest_assembly_raises_no_alarm(change):
    house = House()
    house.vote_for_ben()
    if "during" in change:
        house.give_up_terms(abolishes="abolished" in change)
    if change == "the name":
        house.agree(charter_change(house.world, name="Mill Court"))
    assert house.is_treasurer(CYD)
    house.wait(DAY)
    if change == "afterwards":
        house.give_up_terms(abolishes=False)
    assert house.is_treasurer(BEN)
    assert not map_outdated_results(house.world.council)
