"""Build a council's history for the vector of committees, in which some members decide alone on one subject."""

from typing import Any

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members, leave, membership
from tests.support.councils.small_councils import Person, World
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, charter_change, decide, run_tellers

__all__ = ["committees_history"]

PLAIN = {"rule": "majority-simple/1"}


def _ask(world: World, tellers: list[TellerTasks], who: Person, committee: str, **terms: Any) -> bytes:
    """Open a committee's ballot as `who`, let the teller accept or decline it, and return its id.

    terms: other fields of the ballot.
    """
    opened = {"epoch": world.council.head.digest, "question": PLAIN, "deadline": world.clock + 600_000}
    ballot = world.say(who, "ballot.open", {"title": 0, **opened, "committee": committee, **terms}, texts=("Gravel?",))
    run_tellers(world, tellers, 0, "teller.accept")
    return ballot


def committees_history() -> tuple[Envelope, list[Envelope]]:
    """Return a history in which committees are formed, changed, overruled and dissolved, and exceed their powers."""
    world, people = found_with_members(
        "Ben", "Cyd", "Dov", durations={"discussion": 0, "notice": 0}, rules=["folkmoot/1"]
    )
    ada, ben, cyd, dov = people
    tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    ids = {person.name: membership(world, person) for person in people}

    def enact(*effects: dict[str, Any]) -> None:
        for effect in effects:
            decide(world, people, effect)
        run_tellers(world, tellers, 1)

    roads = {"kind": "form", "committee": "Roads", "remit": "Repairs of the lane.", "members": [ids["Ben"], ids["Cyd"]]}
    enact(roads, {**roads, "committee": "Brücken", "members": [ids["Dov"], bytes(32)]})
    for wrong in (
        {**roads, "committee": "\u2003"},
        {**roads, "committee": "Walls", "remit": "\n"},
        {**roads, "committee": "Walls", "members": [ids["Ben"], ids["Ben"]]},
        {**roads, "committee": "Walls", "members": []},
        {"kind": "reform", "committee": "Roads"},
    ):
        world.move(ada, wrong)
    enact(
        {**roads, "members": [ids["Ada"]]},
        {**roads, "committee": "Walls", "members": [bytes(32)]},
        {"kind": "reform", "committee": "Roads", "members": [bytes(32)]},
        {"kind": "reform", "committee": "Walls", "remit": "Walls."},
        {"kind": "dissolve", "committee": "Walls"},
        {"kind": "overrule", "ballot": bytes(32)},
    )

    # The charter requires three supporters and the chair as opener, but only for the council's own ballots.
    ballots = {**world.council.charter.data()["ballots"], "supporters": 3, "openers": "Chair"}
    enact({"kind": "office", "office": "Chair", "members": [ids["Ada"]]}, charter_change(world, ballots=ballots))
    first = _ask(world, tellers, ben, "Roads")
    for person, choice in ((ben, "yes"), (ada, "no"), (cyd, "abstain")):
        cast_in_ballot(world, first, person, choice)
    run_tellers(world, tellers, 700)
    _ask(world, tellers, ada, "Roads")
    _ask(world, tellers, ben, "Walls")
    _ask(world, tellers, ben, "Roads", effect={"kind": "office", "office": "Chair", "members": [ids["Ben"]]})
    _ask(world, tellers, ben, "Roads", weights=[[ids["Ada"], 2, 1]])
    enact({"kind": "overrule", "ballot": first})
    enact({"kind": "overrule", "ballot": first})

    # The members may change during a ballot, but not the remit.
    second = _ask(world, tellers, ben, "Roads", weights=[[ids["Ben"], 1, 2]])
    cast_in_ballot(world, second, cyd, "yes")
    enact(
        {"kind": "reform", "committee": "Roads", "remit": "Repairs of the lane.", "members": [ids["Dov"], ids["Cyd"]]}
    )
    run_tellers(world, tellers, 700)
    third = _ask(world, tellers, dov, "Roads")
    cast_in_ballot(world, third, dov, "yes")
    enact({"kind": "reform", "committee": "Roads", "remit": "The lane's north side."})
    run_tellers(world, tellers, 700)
    fourth = _ask(world, tellers, cyd, "Roads")
    cast_in_ballot(world, fourth, cyd, "yes")
    enact({"kind": "dissolve", "committee": "Roads"})
    run_tellers(world, tellers, 700)
    leave(world, dov)  # This leaves the other committee without members.
    run_tellers(world, tellers, 1)
    return world.said[0], world.said[1:]
