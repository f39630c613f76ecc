"""Build the history of a council for test vectors, with votes that end as soon as everyone has voted."""

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

__all__ = ["early_close_history"]


def early_close_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history with a ballot that ends early, and with requests to end early that have no effect."""
    world, (ada, ben, cyd) = found_with_members(
        "Ben", "Cyd", durations={"discussion": 0, "notice": 0}, rules=["folkmoot/1"]
    )
    tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    question = {"rule": "majority-simple/1"}
    first = open_ballot(world, tellers, question, deadline=world.clock + 86_400_000)
    world.say(ben, "ballot.early", {"ballot": first}, (first,))
    request = world.say(ada, "ballot.early", {"ballot": first}, (first,))
    run_tellers(world, tellers, 20, "teller.early")
    for who in (ada, ben, cyd):
        cast_in_ballot(world, first, who, "yes")
    world.say(ada, "ballot.early", {"ballot": first}, (first,))
    second = open_ballot(world, tellers, question, hidden=True)
    world.say(ada, "ballot.early", {"ballot": second}, (second,))
    world.say(ada, "ballot.early", {"ballot": second}, deps=(first,))
    world.insert(world.draft(world.teller.seed, "teller.early", {"ballot": second}, (second, request)))
    world.insert(world.draft(world.teller.seed, "ballot.early", {"ballot": first}, (first,)))
    run_tellers(world, tellers, 20, "teller.certify")
    assert world.council.ballot_box.ballots[first].certified
    return world.said[0], world.said[1:]
