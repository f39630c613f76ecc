"""Farm, a council of three for tests of pages, and its pledge rounds."""

from typing import Any

from msgspec import to_builtins

from folkmoot.formats.parsing.pledges import build_pledge_question
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership
from tests.support.councils.small_councils import Person, World, small_charter
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

ADA, BEN, CYD = Person("Ada"), Person("Ben"), Person("Cyd")
QUESTION = to_builtins(build_pledge_question([("", 225)], 3, secret=False))


def make_council(**changed: Any) -> tuple[World, list[TellerTasks]]:
    """Return a council of Ada, Ben and Cyd, and its teller's tasks. changed: fields of its charter."""
    quick = {"notice": 0, "discussion": 0, "extension": 3600, "extensions": 1}
    world = World(ADA, small_charter("Farm", durations=quick, **changed))
    world.admit(BEN, ADA)
    world.admit(CYD, ADA, BEN)
    return world, [TellerTasks(world.council, world.teller.seed, PunctualWitness())]


def hold_pledge_round(
    world: World, teller: list[TellerTasks], votes: list[list[int]], question: Any = QUESTION, **more: Any
) -> str:
    """Hold a pledge round until it is counted, and return the path of its page.

    votes: the answers of Ada, Ben and Cyd.
    more: other fields of the ballot.
    """
    ballot = open_ballot(world, teller, question, **more)
    for who, choice in zip((ADA, BEN, CYD), votes, strict=False):
        cast_in_ballot(world, ballot, who, choice)
    world.clock += 600_000
    run_tellers(world, teller, 60)
    assert world.council.ballot_box.ballots[ballot].certified
    world.epoch()
    return f"/b/{format_operation_id(ballot)}"


def build_classes(world: World, worker: Person) -> dict[str, Any]:
    """Return the effect that divides a council into one worker and the users."""
    charter = world.council.charter.data()
    classes = [{"name": "users"}, {"name": "workers", "members": [format_operation_id(membership(world, worker))]}]
    charter["ballots"] = charter["ballots"] | {"classes": {"by": "each", "of": classes}}
    return {"kind": "charter", "charter": charter, "replaces": world.council.charter.digest()}
