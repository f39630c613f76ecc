"""Test of an assembly during which another council gets a seat."""

from folkmoot_protocol.council.charter import ASSEMBLY_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.support.assemblies.assembly_evenings import RULES
from tests.support.councils.small_councils import World, attachment, seed
from tests.support.federations.federations import VALLEY, found_parent, found_test_commune, seat_council
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, run_tellers

TITLE = attachment("A new roof")
QUESTION = {"rule": "majority-qualified/1", "settings": dict(RULES["majorities"])["ordinary"]}


def open_item(parent: World, call: bytes, item: int, epoch: bytes, deps: tuple[bytes, ...]) -> bytes:
    """Open the vote on an item for ten minutes. epoch, deps: the latest state that the chair has seen."""
    noticed = [*parent.council.assemblies[call].confirmed]
    body = {"epoch": epoch, "question": QUESTION, "title": 0, "deadline": parent.clock + 600_000}
    body |= {"call": call, "item": item, "noticed": noticed}
    named = tuple(sorted({*deps, call, *noticed}))
    envelope = parent.draft(parent.founder.device_seed(), "assembly.open", body, deps=named, contents=(TITLE,))
    parent.insert(envelope)
    return envelope.operation.id


def test_a_council_that_gets_a_seat_has_no_part_in_an_assembly() -> None:
    parent = found_parent(rules=["folkmoot/5", ASSEMBLY_RULES], assembly={**RULES, "notice": 0})
    council, tellers = parent.council, [TellerTasks(parent.council, parent.teller.seed, PunctualWitness())]
    body = {"epoch": council.head.digest, "begins": parent.clock + 60_000, "chairs": [council.id], "titles": [0, 0]}
    items = [["ordinary", None, None, False]] * 2
    call = parent.draft(parent.founder.device_seed(), "assembly.call", {**body, "items": items}, contents=(TITLE,))
    parent.insert(call)
    run_tellers(parent, tellers, 60)
    known = council.head.digest, tuple(council.heads())
    running = council.ballot_box.ballots[open_item(parent, call.operation.id, 0, *known)]
    run_tellers(parent, tellers, 1)

    joined = seat_council(parent, *found_test_commune("mill"))
    envelope = parent.draft(seed("node", "mill 0"), "seat.tell", {"ballot": running.id, "seat": joined}, (running.id,))
    parent.insert(envelope)
    outdated = council.ballot_box.ballots[open_item(parent, call.operation.id, 1, *known)]
    for who in VALLEY:
        cast_in_ballot(parent, running.id, who, "yes")
    run_tellers(parent, tellers, 1000)
    assert council.without_effect[envelope.operation.id].rule == "tell-seat"
    assert not running.moved([joined], council.branch.links[-1])
    assert running.final is not None
    assert read_decision(running.final.record)["people"] == 4
    assert set(outdated.declines.values()) == {"epoch"}
