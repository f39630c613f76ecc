"""Build a council's history for the vector of member classes, elections to offices, and lots."""

from typing import Any

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members, leave, membership
from tests.support.councils.small_councils import Person, World
from tests.vectors.council_histories import (
    PunctualWitness,
    cast_in_ballot,
    charter_change,
    decide,
    open_ballot,
    run_tellers,
)

__all__ = ["member_classes_history"]


def hold_ballot(
    world: World, tellers: list[TellerTasks], question: dict[str, Any], choices: dict[str, Any], **more: Any
) -> bytes:
    """Hold a ballot until its result takes effect, and return its id.

    choices: the vote of each person, by name.
    more: other fields of the ballot.
    """
    ballot = open_ballot(world, tellers, question, **more)
    for name, choice in choices.items():
        cast_in_ballot(world, ballot, Person(name), choice)
    run_tellers(world, tellers, 700)
    return ballot


def _decide_openers(world: World, people: list[Person], tellers: list[TellerTasks], office: str) -> None:
    ballots = {**world.council.charter.data()["ballots"], "openers": office}
    decide(world, people, charter_change(world, ballots=ballots))
    run_tellers(world, tellers, 1)


def member_classes_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history with ballots counted by classes of members, elections to offices, and lots."""
    world, people = found_with_members(
        "Ben", "Cyd", "Dov", durations={"discussion": 0, "notice": 0}, rules=["folkmoot/1"]
    )
    ada, ben, cyd, dov = people
    tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    ids = {person.name: membership(world, person) for person in people}
    members = sorted(format_operation_id(ids[name]) for name in ("Ada", "Ben"))
    plain = {"rule": "majority-simple/1"}
    treasurer = {"kind": "office", "office": "Treasurer", "members": [ids["Dov"], ids["Cyd"]]}
    ballots = world.council.charter.data()["ballots"]

    each = {"by": "each", "of": [{"name": "users"}, {"name": "workers", "members": members}]}
    yes_in_one = {"Ada": "no", "Ben": "no", "Cyd": "yes", "Dov": "yes"}
    yes_in_both = {"Ada": "yes", "Cyd": "yes", "Ben": "abstain"}
    hold_ballot(world, tellers, plain, {**yes_in_one, "Ada": "yes", "Ben": "abstain"}, classes=each, effect=treasurer)
    hold_ballot(world, tellers, plain, {**yes_in_one, "Ben": "yes"}, classes=each, effect=treasurer)
    thirds = {
        "by": "shares",
        "of": [
            {"name": "authority", "members": [format_operation_id(ids["Dov"])], "share": [1, 3]},
            {"name": "users", "share": [1, 3]},
            {"name": "workers", "members": members[:1], "share": [1, 3]},
        ],
    }
    hold_ballot(world, tellers, plain, {"Cyd": "yes", "Dov": "yes", "Ada": "no", "Ben": "no"}, classes=thirds)
    wrong: list[dict[str, Any]] = [
        {"classes": {"by": "each", "of": [{"name": "others"}, {"name": "users"}]}},
        {"classes": {"by": "each", "of": [{"name": "a"}, {"name": "b", "members": members}, {"name": "b"}]}},
        {"classes": {"by": "each", "of": [{"name": "a"}, {"name": "b", "members": members[::-1]}]}},
        {"classes": {"by": "each", "of": [{"name": "a"}, {"name": "b", "members": ["nobody"]}]}},
        {"classes": {"by": "each", "of": [{"name": "a", "share": [1, 1]}, {"name": "b", "members": members}]}},
        {"classes": {"by": "shares", "of": [{"name": "a", "share": [1, 2]}, {"name": "b", "members": members, "share": [1, 3]}]}},
        {"classes": thirds, "weights": [[ids["Ada"], 2, 1]]},
        {"classes": each, "question": {"rule": "approval/1", "options": ["A", "B"]}},
        {"effect": {"kind": "elect", "office": "Board", "candidates": [ids["Ada"]]}},
        {"effect": {"kind": "office", "office": " ", "members": []}},
        {"question": {"rule": "sortition/1", "options": ["Ada", "Ben"]}, "hidden": True},
        {"question": {"rule": "sortition/1", "options": ["Ada"], "seats": 2}},
        {"question": {"rule": "irv/1", "options": ["Ada", "Cy"]}, "effect": {"kind": "elect", "office": "Chair", "candidates": [ids["Ada"], ids["Ada"]]}},
        {"question": {"rule": "irv/1", "options": ["Ada", "Cy"]}, "effect": {"kind": "elect", "office": "Chair", "candidates": [ids["Ada"]]}},
        {"question": {"rule": "irv/1", "options": ["Ada"]}, "effect": {"kind": "elect", "office": " ", "candidates": [ids["Ada"]]}},
    ]  # fmt: skip
    for terms in wrong:
        open_ballot(world, tellers, **{"question": plain, **terms})

    # Classes set by the charter: its weighting decides, and newcomers are in the class that names no one.
    decide(world, people, charter_change(world, ballots={**ballots, "classes": thirds}))
    run_tellers(world, tellers, 1)
    hold_ballot(world, tellers, plain, {"Ada": "no", "Ben": "yes", "Cyd": "yes", "Dov": "yes"}, effect=treasurer)
    open_ballot(world, tellers, plain, classes=each)
    open_ballot(world, tellers, plain, weights=[[ids["Ada"], 2, 1]])
    decide(world, people, charter_change(world, ballots={**ballots, "classes": each}))
    run_tellers(world, tellers, 1)
    hold_ballot(world, tellers, plain, yes_in_both, effect=treasurer)
    board = {"kind": "elect", "office": "Board", "candidates": [ids["Ada"], ids["Ben"], None, ids["Dov"]]}
    question = {"rule": "approval/1", "options": ["Ada", "Ben", "Nobody", "Dov"], "seats": 2}
    hold_ballot(world, tellers, question, {"Ada": [1, 2], "Ben": [2, 3], "Cyd": [1], "Dov": [2]}, effect=board)
    jury = {"kind": "elect", "office": "Jury", "candidates": [ids["Cyd"], ids["Ada"], ids["Dov"]]}
    lots = {"classes": ["users", "workers", "users"], "shares": [["users", 1, 2], ["workers", 1, 2]]}
    drawn = {"rule": "sortition/1", "options": ["Cyd", "Ada", "Dov"], "seats": 2, "settings": lots}
    hold_ballot(world, tellers, drawn, {"Ada": "yes"}, effect=jury)
    decide(world, people, charter_change(world, ballots=ballots))
    run_tellers(world, tellers, 1)
    weights = [[ids["Ada"], 5, 1]]
    chair = {"kind": "elect", "office": "Chair", "candidates": [ids["Ada"], ids["Ben"]]}
    irv = {"rule": "irv/1", "options": ["Ada", "Ben"]}
    for cyd_ranking in ([[1], [0]], [[0], [1]]):
        choices = {"Ada": [[0], [1]], "Ben": [[1], [0]], "Cyd": cyd_ranking}
        hold_ballot(world, tellers, irv, choices, effect=chair, weights=weights)
    hold_ballot(world, tellers, {"rule": "irv/1", "options": ["Nobody", "Ben"]}, {"Ada": [[0]], "Cyd": [[0]]}, effect={"kind": "elect", "office": "Chair", "candidates": [None, ids["Ben"]]})  # fmt: skip

    # Ballots can be opened by the holders of an office, or by everyone while no one holds it.
    _decide_openers(world, people, tellers, "Chair")
    open_ballot(world, tellers, plain)  # by Ada, who holds the office
    _decide_openers(world, people, tellers, "Board")
    open_ballot(world, tellers, plain)  # Without effect: Ada does not hold this office.
    _decide_openers(world, people, tellers, "Nobody's")
    open_ballot(world, tellers, plain)

    # A member who leaves the roll no longer holds any office.
    leave(world, dov)
    run_tellers(world, tellers, 1)
    for holders in ([ids["Ada"], ids["Ada"]], [ids["Dov"]], []):
        decide(world, [ada, ben, cyd], {"kind": "office", "office": "Treasurer", "members": holders})
        run_tellers(world, tellers, 1)
    return world.said[0], world.said[1:]
