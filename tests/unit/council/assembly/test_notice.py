"""Tests of who can call an assembly, what tellers confirm, and which votes on its items they decline."""

from dataclasses import replace
from typing import Any

from folkmoot_protocol.council.operation_outcomes import AttachmentsErased
from folkmoot_protocol.log.operation import decode_envelope
from tests.support.assemblies.assembly_evenings import BEGINS, DAY, AssemblyEvening
from tests.support.assemblies.small_assemblies import AssemblyCouncil
from tests.support.councils.operation_delivery import build_replica
from tests.support.harness.table_tests import for_each_row

PEOPLE = "Ana,Ben,Cleo,Dov,Eve,Finn,Gil,Hal,Ida,Jon,Kim,Leo"
LINES = (
    f"-900 12:00 {PEOPLE} joins",
    "-30 10:00 council chooses Ana",
    "-21 18:00 Ben calls accounts=ordinary chaired by Ben",
)


def confirm(evening: AssemblyEvening) -> bytes:
    """Make the teller confirm the call at once, whether or not it is valid. Return the confirmation's id."""
    teller = evening["t0"].seed
    assert teller is not None
    evening.run(1)
    confirmation = evening.tell("t0", teller, "teller.noticed", {"call": evening.call}, evening.call)
    evening.run(1)
    return confirmation


def test_a_call_needs_enough_people_in_time() -> None:
    evening = AssemblyEvening(LINES, ends=False)
    assert evening.council.assemblies[evening.call].needed == 2
    assert evening.council.without_effect[confirm(evening)].rule == "call-support"
    evening.happen("-1 10:00 Cleo supports")
    noticed = confirm(evening)
    assert noticed not in evening.council.without_effect
    body, needs = evening.prepare_opening(BEGINS, "accounts", "5")
    assert body["noticed"] == [noticed]
    assert evening.attempt("Ben", "assembly.open", body, *needs, texts=("accounts",)) == "item-notice"


def test_a_teller_confirms_at_most_sixteen_calls_per_member() -> None:
    evening = AssemblyEvening(LINES, ends=False)
    item = ["ordinary", None, None, False]
    body = {"epoch": evening.council.head.digest, "chairs": [evening.member["Ana"]], "titles": [0], "items": [item]}
    for _ in range(17):
        assert evening.attempt("Ana", "assembly.call", {**body, "begins": BEGINS + DAY}, texts=("One",)) is None
    evening.run(60)
    assert sum(len(assembly.confirmed) for assembly in evening.council.assemblies.values()) == 16


@for_each_row(("name", "changed", "rule"), [("house", {"replaces": True}, "text"), ("accounts", {}, "item")])
def test_tellers_decline_an_outdated_text_or_a_decided_item(name: str, changed: dict[str, bool], rule: str) -> None:
    """A vote names the wrong text to replace, or a chair reopens an item because she has not seen its result."""
    story = ["-30 10:00 Eve writes rules", "-21 18:00 Ana calls accounts=ordinary house=ordinary:rules"]
    evening = AssemblyEvening(story, ends=False)
    evening.wait_until(BEGINS + 1)
    body, needs = evening.prepare_opening(evening.now, name, "30")
    if changed:
        effect: dict[str, Any] = body["effect"]
        body["effect"] = {**effect, "replaces": effect["version"]}
    heads = tuple(evening.council.heads())
    evening.happen("0 20:05 Ana opens accounts 5", "0 20:06 Ana,Ben,Cleo,Dov vote accounts yes")
    evening.run(600)
    assert evening.describe("accounts") == "adopted 4:0"
    evening.left["Ana"] = heads
    assert evening.attempt("Ana", "assembly.open", body, *needs, texts=(name,)) is None
    evening.run(60)
    (declined,) = [vote for vote in evening.council.assemblies[evening.call].votes.values() if vote.declines]
    assert set(declined.declines.values()) == {rule}


def test_an_erasure_with_a_false_time_waits_until_the_assembly_is_over() -> None:
    story = [
        "-30 10:00 Eve writes rules",
        "-21 18:00 Ana calls house=ordinary:rules",
        "9 10:00 Eve erases rules ~-1/20:00",
    ]
    evening = AssemblyEvening(story)
    (text,) = evening.texts["rules"]
    assert not evening.council.erased(text)
    evening.happen("4 10:00 Olga leaves")
    first, *others, epoch = map(decode_envelope, evening["street"].log)
    assert AttachmentsErased(text, frozenset({0, 1})) in build_replica(first, others).insert(epoch).events


def test_a_future_dated_call_is_confirmed_once_its_time_is_reached() -> None:
    evening = AssemblyEvening(["-21 18:00 Ana calls accounts=ordinary ~17:00"])
    ((_, confirmed),) = evening.council.assemblies[evening.call].confirmed.values()
    assert confirmed == evening.council.assemblies[evening.call].time - 60_000


def test_past_among_gives_the_same_result_without_search_past() -> None:
    world = AssemblyCouncil().world
    *earlier, middle, last = (one.operation.id for one in world.said)
    lookup = world.council.ballot_box.assemblies._ask
    for one in (lookup, replace(lookup, search_past=None)):
        assert one.past_among([middle], [earlier[0], middle, last]) == {earlier[0], middle}
