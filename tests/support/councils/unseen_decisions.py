"""Decisions that a few people prepare where the other members do not see them."""

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.log.operation import Draft
from tests.attacks.councils import copy_council
from tests.support.councils.real_charters import DAY, HOUR, PLAIN, Street
from tests.support.councils.small_councils import Person
from tests.vectors.council_histories import cast_in_ballot, run_tellers


def vote_unseen(street: Street, old, effect, voters) -> None:
    """Let all tellers of an old copy certify a ballot in it, and hand that to the council."""
    tasks = [TellerTasks(old.council, one.seed, street.witness) for one in old.tellers]
    body = {
        "title": 0,
        "epoch": old.council.head.digest,
        "question": PLAIN,
        "effect": effect,
        "deadline": old.clock + DAY + HOUR,
    }
    ballot = old.say(voters[0], "ballot.open", body, texts=("?",))
    run_tellers(old, tasks, 20)
    for who in voters:
        cast_in_ballot(old, ballot, who, "yes")
    run_tellers(old, tasks, 2 * DAY // 1000, "teller.certify")
    for envelope in old.said:
        if envelope.operation.id not in street.council:
            street.world.insert(envelope)
    street.world.say(voters[0], "merge", {}, (old.said[-1].operation.id,))
    street.wait(HOUR)
    assert street.entry(ballot)
    assert copy_council(street.world).digest() == street.council.digest()


def accept_choice(world, choice: bytes, person: Person) -> None:
    """Let a person accept a `council.choose`, and the tellers sign the next epoch."""
    depth, body = (
        world.council.dag.depth[world.council.dag.rows[choice]],
        person.enrolment(choice) | {"context": choice},
    )
    draft = Draft(world.council.id, person.device(), depth + 1, (choice,), world.clock, "council.accept", body)
    world.insert(draft.signed(person.device_seed()))
    world.epoch()
