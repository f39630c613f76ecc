"""Communes in which those who vote decide, and a federation that has given them a week to answer."""

from typing import Any

from msgspec.structs import replace

from folkmoot.engine.councils.voters_decide import build_voters_terms
from folkmoot.views.messages.federation.answer_title import ANSWER_TITLE
from folkmoot.views.queries.federation.answer_ballots import compute_answer_deadline
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, EarlyWitness, build_setup_charter
from tests.support.councils.small_councils import Person, World, default_rules
from tests.support.federations.endorsing_federations import TieredWorld, found_federation
from tests.support.federations.leads import WITHOUT_LEADS
from tests.vectors.council_histories import run_tellers


def _found_commune(name: str, size: int, terms: dict[str, Any]) -> TieredWorld:
    people = [Person(f"{name} {number}") for number in range(size)]
    world = World(people[0], replace(build_setup_charter(size, **{**build_voters_terms(), **terms}), name=name))
    invitation = world.invite(world.founder, size)
    for person in people[1:]:
        request = world.request(invitation, person)
        world.move(world.founder, {"kind": "admit", "request": request}, (request,))
    world.epoch()
    return TieredWorld(world, people)


class AskedCommunes:
    """The communes have these `sizes`, and `terms` change their charters. `home` is the first, Cedar.

    above: the federation's rules. By default it counts no leads, so that the communes need a vote on their answer.
    """

    def __init__(self, *sizes: int, clock: int = 0, above: str = WITHOUT_LEADS, **terms: Any) -> None:
        communes = [_found_commune(*one, terms) for one in zip(("Cedar", "Birch", "Dale"), sizes, strict=False)]
        rule = {"threshold": ["at_least", 2, 3], "notice": 7 * 86_400}
        with default_rules(above):
            self.valley = found_federation(*communes, name="Valley", endorsement=rule)
        self.home = communes[0]
        self.tiers = [*communes, self.valley]
        self.start = max(clock, *(one.world.clock for one in self.tiers))
        for one in self.tiers:
            one.world.clock = self.start
            one.tellers = [TellerTasks(one.world.council, one.world.teller.seed, EarlyWitness())]
        self.text = self.valley.adopt()[1]
        self.question = self.valley.ask(self.text, deadline=self.start + 7 * DAY + HOUR)
        self.id = format_operation_id(self.question)
        self.deadline = compute_answer_deadline(self.valley.world.council.ballot_box.ballots[self.question])

    def build_answer(self, choice: str = "yes") -> dict[str, Any]:
        return {"kind": "instruct", "parent": self.valley.id, "ballot": self.question, "split": [[1, 1, choice]]}

    def open(self, *texts: str, **terms: Any) -> bytes:
        """Let Cedar's last member open a ballot, by default as a press does."""
        world = self.home.world
        body = {"title": 0, "epoch": world.council.head.digest, "question": PLAIN, "effect": self.build_answer()}
        body |= {"deadline": self.deadline, **terms}
        return world.say(self.home.people[-1], "ballot.open", body, texts=texts or (ANSWER_TITLE,))

    def run_until(self, hours: float) -> None:
        """Let all tellers work until this long after the question."""
        for one in self.tiers:
            run_tellers(one.world, one.tellers, int(self.start + hours * HOUR - one.world.clock) // 1000)
