"""Three councils for tests of web pages, on one node, which counts the votes of all of them.

They are Reed Lane; the Glen, a federation to which it belongs; and Civic Row, which reviews the Glen's decisions.
"""

import time

from folkmoot.engine.home.keystore import Secrets
from folkmoot_protocol.council.operations.base import LATEST
from folkmoot_protocol.council.operations.seats import Mandated
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, derive_public_key, sign
from folkmoot_protocol.light_client.mandate import Delegate, delegate_message
from tests.attacks.councils import membership
from tests.pages.halls import admit_member, request_to_join
from tests.support.councils.small_councils import Person, World, small_charter, template_charter
from tests.support.federations.endorsing_federations import MORE_THAN_HALF
from tests.support.federations.federations import decide, submit_application
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, run_tellers

__all__ = ["OLA", "PAM", "PIA", "QUIN", "RAE", "SAM", "TESS", "found_review_councils"]

PIA, QUIN, RAE = Person("Pia"), Person("Quin"), Person("Rae")
SAM, TESS = Person("Sam"), Person("Tess")
OLA, PAM, ZOE = Person("Ola"), Person("Pam"), Person("Zoe")
DAY = 86_400_000
NO_WAITING = {"durations": {"notice": 0, "discussion": 0}}


def _create_council(name: str, *people: Person) -> World:
    world = World(people[0], small_charter(name, **NO_WAITING), clock=time.time_ns() // 1_000_000 - 5 * DAY)
    for index, who in enumerate(people[1:], 1):
        admit_member(world, who, people[:index])
    return world


def _form_choir(world: World, people: list[Person]) -> None:
    """Found a committee of the first two people, which has made a decision."""
    members = [membership(world, who) for who in people[:2]]
    decide(world, people, {"kind": "form", "committee": "Choir", "remit": "What we sing.", "members": members})
    teller = TellerTasks(world.council, world.teller.seed, PunctualWitness())
    terms = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "committee": "Choir"}
    terms["deadline"] = world.clock + DAY // 2
    ballot = world.say(people[0], "ballot.open", {"title": 0, **terms}, texts=("Do we sing on Sundays?",))
    run_tellers(world, [teller], 0, "teller.accept")
    for who in people[:2]:
        cast_in_ballot(world, ballot, who, "yes")
    world.clock = terms["deadline"]
    run_tellers(world, [teller], 60)
    assert world.council.ballot_box.ballots[ballot].certified
    world.epoch()


def _build_mandate(who: Person, child: World, parent: World) -> dict[str, object]:
    """Return the decision that makes `who` the delegate of the council `child` in the council `parent`.

    She uses a separate device key there, which is derived from her 24 recovery words.
    """
    key = Secrets(who.seed, bytes(32)).delegate_seed(child.council.id, parent.council.id, 0)
    message = delegate_message(child.council.id, parent.council.id, who.key, derive_public_key(key))
    proofs = sign(who.seed, ENROLMENT_DOMAIN, message), sign(key, POSSESSION_DOMAIN, message)
    return Mandated(parent.council.id, [Delegate(who.key, derive_public_key(key), *proofs)], 0, LATEST).data()


def found_review_councils() -> tuple[World, World, World]:
    """Found Reed Lane (Pia, Quin and Rae), Civic Row (Sam and Tess), and the federation The Glen (Ola and Pam).

    Quin is Reed Lane's delegate in the Glen, and Zoe has asked to join Reed Lane. In the Glen, a text waits for the
    endorsement of the councils, and Civic Row may ask two questions about it.
    """
    lane, civic = _create_council("Reed Lane", PIA, QUIN, RAE), _create_council("Civic Row", SAM, TESS)
    low = ["at_least", 1, 2]
    changes = {
        "size": {"min": 1, "max": 12, "reason": "a test"},
        "thresholds": {"admission": low, "adoption": low},
        "endorsement": MORE_THAN_HALF,
        "check": {"council": format_operation_id(civic.council.id), "stay": 0, "questions": 2},
        **NO_WAITING,
    }
    glen = World(OLA, template_charter("federation", "The Glen", "to test", **changes), clock=lane.clock)
    admit_member(glen, PAM, [OLA])
    for child, people in ((lane, [PIA, QUIN, RAE]), (civic, [SAM, TESS])):
        decide(child, people, {"kind": "join", "parent": glen.council.id})
        applied = submit_application(glen, OLA, child)
        assert decide(glen, [OLA, PAM], {"kind": "seat", "application": applied}, applied)["kind"] == "seat"
    decide(lane, [PIA, QUIN, RAE], _build_mandate(QUIN, lane, glen))
    _form_choir(lane, [PIA, QUIN, RAE])
    request_to_join(lane, ZOE)
    text = glen.proposal(OLA, "A ferry", "From the mill to the island.")
    decide(glen, [OLA, PAM], {"kind": "adopt", "proposal": text, "version": text, "replaces": None}, text)
    return lane, civic, glen
