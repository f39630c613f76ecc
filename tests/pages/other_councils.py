"""More councils for tests of web pages, all on one node.

Some are small and growing, and the votes of one are counted on another computer, which is offline.
"""

import time
from typing import Any

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.pages.counted_ballots import hold_vote
from tests.pages.halls import admit_member, request_to_join
from tests.support.councils.small_councils import Person, Teller, World, small_charter
from tests.support.federations.endorsing_federations import MORE_THAN_HALF, TieredWorld
from tests.support.federations.federations import VALLEY, build_mandate, decide, found_parent
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

__all__ = [
    "BEA",
    "DORA",
    "EVE",
    "FAY",
    "FINN",
    "GUL",
    "GUS",
    "HAL",
    "IDA",
    "JON",
    "KIM",
    "LEA",
    "MAX",
    "NOA",
    "TIM",
    "ULLA",
    "YAN",
    "found_council_of_three",
    "found_elm_row",
    "found_kiln_lane",
    "found_oak_yard",
    "found_valley",
    "open_to_guests",
]  # fmt: skip

DORA, EVE, FINN, GUL = Person("Dora"), Person("Eve"), Person("Finn"), Person("Gül")
FAY, GUS, HAL = Person("Fay"), Person("Gus"), Person("Hal")
IDA, JON, KIM = Person("Ida"), Person("Jon"), Person("Kim")
LEA, MAX, NOA = Person("Lea"), Person("Max"), Person("Noa")
BEA, TIM, YAN = Person("Bea"), Person("Tim"), Person("Yan")
ULLA = Person("Ulla")
DAY = 86_400_000


def _now() -> int:
    return time.time_ns() // 1_000_000


def found_elm_row() -> World:
    """Found Elm Row, a public council in which Dora is alone. Three people have asked to join."""
    world = World(DORA, small_charter("Elm Row", visibility="public"), clock=_now() - DAY)
    for name in ("Gil", "Hana", "Ivo"):
        request_to_join(world, Person(name))
    return world


def open_to_guests() -> World:
    """Found Lake Road, a public council in which Ulla is alone. She has proposed a jetty, and voted on a lamp."""
    world = World(ULLA, small_charter("Lake Road", visibility="public"), clock=_now() - 10 * DAY, named=True)
    world.proposal(ULLA, "A jetty", "Eight metres long.")
    hold_vote(world, "A lamp by the water?", "majority-simple/1", (), [(ULLA, "yes")])
    return world


def found_kiln_lane() -> World:
    """Found Kiln Lane, a council in which Finn and Gül write invitations to their neighbours."""
    world = World(FINN, small_charter("Kiln Lane"), clock=_now() - 20 * DAY)
    world.admit(GUL, FINN)
    return world


def found_council_of_three(name: str, first: Person, second: Person, third: Person, **charter: Any) -> World:
    """Found a council of three people, for tests in which they decide about each other and their rules."""
    world = World(first, small_charter(name, **charter), clock=_now() - DAY)
    admit_member(world, second, [first])
    admit_member(world, third, [first, second])
    return world


def found_oak_yard() -> World:
    """Found Oak Yard, a council of Eve and Jon whose votes are counted on another computer, which is offline.

    A vote and a drawing of lots have ended without a result, and another drawing is to come. The proposal of a pond has
    many comments.
    """
    world = World(EVE, small_charter("Oak Yard"), (Teller("elsewhere"),), _now() - 10 * DAY)
    admit_member(world, JON, [EVE])
    pond = world.proposal(EVE, "A pond", "With frogs.")
    for number in range(1, 61):
        world.say(EVE, "comment.write", {"on": pond, "text": 0}, (pond,), texts=(f"Frog {number}",))
    hedge = world.proposal(EVE, "A hedge", "With birds.")
    bird = world.say(EVE, "comment.write", {"on": hedge, "text": 0}, (hedge,), texts=("Which birds?",))
    for number in range(1, 9):
        world.say(EVE, "comment.write", {"on": bird, "text": 0}, (bird,), texts=(f"Bird {number}",))
    teller = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]

    def ask(title: str, days: int, **question: object) -> None:
        terms = {"epoch": world.council.head.digest, "question": question, "deadline": world.clock + days * DAY}
        world.say(EVE, "ballot.open", {"title": 0, **terms}, texts=(title,))
        run_tellers(world, teller, 0, "teller.accept")

    ask("Do we buy a ladder?", 2, rule="majority-simple/1")
    ask("Who sweeps this week?", 2, rule="sortition/1", options=["Eve", "Finn"])
    ask("Who sweeps next week?", 20, rule="sortition/1", options=["Eve", "Finn"])
    return world


def _create_commune(name: str, *people: Person) -> TieredWorld:
    world = World(people[0], small_charter(name), clock=_now() - 10 * DAY)
    for index in range(1, len(people)):
        world.admit(people[index], *people[:index])
    return TieredWorld(world, people)


def _adopt_text(parent: TieredWorld, title: str, text: str) -> bytes:
    """Adopt a text in the federation `parent`, which then waits until its communes endorse it; return the text's id."""
    version = parent.world.proposal(parent.people[0], title, text)
    parent.decide({"kind": "adopt", "proposal": version, "version": version, "replaces": None}, version)
    return version


def found_valley() -> tuple[World, World]:
    """Found Mill Row, a council of Fay, Gus and Hal, and its federation, the Valley, where Gus is its delegate.

    The Valley's computer is elsewhere, and offline. The Valley decided on a mower, although Mill Row was against it. A
    text waits for the endorsement of the communes, and two votes are open, one of them about a night bus.
    """
    people = [FAY, GUS, HAL]
    row = World(FAY, small_charter("Mill Row"), clock=_now() - 10 * DAY)
    for index, who in enumerate(people[1:], 1):
        request = request_to_join(row, who)
        decide(row, people[:index], {"kind": "admit", "request": request}, request)
    federation = found_parent(name="The Valley", endorsement=MORE_THAN_HALF)
    federation.clock = _now() - 9 * DAY
    siblings = [
        _create_commune("Elm End", *map(Person, ("Elsa", "Emil"))),
        _create_commune("Quay", *map(Person, ("Quin", "Rosa"))),
    ]
    parent = TieredWorld(federation, VALLEY, [TieredWorld(row, people), *siblings])
    decide(row, people, build_mandate(row, federation, GUS))
    gardeners = sorted(row.council.head.members)[:2]
    decide(
        row, people, {"kind": "form", "committee": "Garden", "remit": "What grows in the yard.", "members": gardeners}
    )
    parent.bring(0)
    mower = parent.ask(_adopt_text(parent, "A mower", "One for all, in the barn."))
    parent.answer(0, mower, "no", why="It is loud.")
    for index in (1, 2):
        parent.answer(index, mower, "yes")
    parent.count(mower)
    tools = open_ballot(federation, parent.tellers, {"rule": "majority-simple/1"}, title="Shall we share tools?")
    instruction = {"kind": "instruct", "parent": federation.council.id, "ballot": tools}
    row.move(FAY, {**instruction, "split": [[1, 1, "no"]]})
    decide(row, [GUS, HAL], {**instruction, "split": [[1, 1, "yes"]]})
    parent.bring(0)
    parent.tells(0, tools)
    for who in VALLEY:
        cast_in_ballot(federation, tools, who, "yes")
    parent.count(tools)
    federation.clock = _now() - DAY
    open_ballot(federation, parent.tellers, {"rule": "majority-simple/1"}, deadline=_now() + 3 * DAY)
    bus = federation.proposal(VALLEY[1], "A night bus", "On Fridays at eleven. It costs each commune 40 a month.")
    terms = {
        "epoch": federation.council.head.digest,
        "question": {"rule": "majority-simple/1"},
        "deadline": _now() + 5 * DAY,
    }
    body = {"title": 0, **terms, "proposal": bus, "pins": [bus]}
    federation.say(VALLEY[1], "ballot.open", body, (bus,), texts=("Shall a night bus run?",))
    run_tellers(federation, parent.tellers, 0, "teller.accept")
    _, version = parent.adopt()
    parent.ask(version, deadline=_now() + 4 * DAY)
    return row, federation
