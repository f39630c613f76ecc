"""Ballots that were counted before a test of the web pages begins: one for each rule,
without waiting for a deadline.
"""

from collections.abc import Sequence
from typing import Any

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import OperationId
from tests.support.councils.small_councils import Person, World
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, run_tellers

__all__ = ["hold_vote", "write_history"]

DAYS = 2
"""The length of a vote in days; the charter requires at least one."""


def hold_vote(
    world: World, title: str, rule: str, options: Sequence[str], choices: Sequence[tuple[Person, Any]], **settings: Any
) -> OperationId:
    """Hold a vote from its opening until its result takes effect, and return the ballot's id.

    The clock of `world` moves forward by two days.

    rule: the counting rule.
    choices: each person's vote.
    settings: the settings of the counting rule.
    """
    teller = TellerTasks(world.council, world.teller.seed, PunctualWitness())
    question = {
        "rule": rule,
        **({"options": list(options)} if options else {}),
        **({"settings": settings} if settings else {}),
    }
    terms = {"epoch": world.council.head.digest, "question": question, "deadline": world.clock + DAYS * 86_400_000}
    ballot = world.say(world.founder, "ballot.open", {"title": 0, **terms}, texts=(title,))
    run_tellers(world, [teller], 0, "teller.accept")
    for person, choice in choices:
        cast_in_ballot(world, ballot, person, choice)
    world.clock = terms["deadline"]  # before that, the teller has nothing to do
    run_tellers(world, [teller], 60)
    assert world.council.ballot_box.ballots[ballot].certified
    world.epoch()
    return OperationId(ballot)


WHO, TASKS = ("Ali", "Mei", "Tom"), ("A bench in the square", "Lamps for the yard", "A cargo bike for all")


def vote_under_every_rule(world: World) -> None:
    """Let Ada, Ben and Cleo hold one vote for each kind of counting rule in this council."""
    ada, ben, cleo = (Person(name) for name in ("Ada", "Ben", "Cleo"))
    costs = {"budget": 1200, "costs": [180, 420, 900]}
    hold_vote(world, "Do we keep the old bench?", "majority-simple/1", (), [(ada, "yes"), (ben, "yes"), (cleo, "no")])
    hold_vote(
        world, "May the choir sing until eleven?", "consent/1", (), [(ada, "agree"), (ben, "block"), (cleo, "abstain")]
    )
    hold_vote(world, "When do we paint?", "approval/1", ("Saturday", "Sunday"), [(ada, [0]), (ben, [0, 1]), (cleo, [])])
    marks = [(ada, [5, 2, 0]), (ben, [4, None, 1]), (cleo, [0, 5, 1])]
    hold_vote(world, "Which colour?", "score/1", ("Green", "Blue", "As it is"), marks, best=5)
    hold_vote(world, "Which film?", "majority-judgement/1", ("Alien", "Brazil", "Casablanca"), marks, best=5)
    orders = [(ada, [[0], [1], [2]]), (ben, [[1], [0], [2]]), (cleo, [[0], [1, 2]])]
    hold_vote(world, "Who looks after our money?", "schulze-winning/1", WHO, orders)
    hold_vote(world, "Who opens the hall?", "irv/1", WHO, orders)
    hold_vote(world, "Who cooks?", "stv-scottish/1", WHO, orders)
    hold_vote(
        world,
        "What do we buy?",
        "equal-shares-cost/1",
        TASKS,
        [(ada, [[0, 1], [1, 1]]), (ben, [[0, 1]]), (cleo, [[2, 1]])],
        **costs,
    )
    hold_vote(
        world,
        "What else do we buy?",
        "equal-shares-points/1",
        TASKS,
        [(ada, [[0, 6], [1, 4]]), (ben, [[0, 9]])],
        **costs,
    )
    hold_vote(world, "Do we buy a boat?", "majority-simple/1", (), [(ada, "yes")])


def write_history(world: World) -> None:
    """Write the history of Mill Lane: a vote under every rule, and a proposal that is ready for a vote."""
    world.proposal(Person("Ben"), "Paint the gate", "Green, as it was.")
    vote_under_every_rule(world)
    bench = next(iter(world.council.ballot_box.ballots.values()))
    cast = next(one.id for one in bench.casts.values() if one.voter == world.council.head.persons()[Person("Ben").key])
    for who, text in (("Ada", "On paper, with Ada"), ("Ben", "On paper, with Cleo"), ("Cleo", "On paper, with Cleo")):
        world.say(Person(who), "comment.write", {"on": cast, "text": 0}, (cast,), texts=(text,))
