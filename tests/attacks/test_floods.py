"""Tests of attacks in which a member writes many valid operations, to slow the others down or to prevent decisions."""

from collections import Counter
from collections.abc import Callable
from typing import Any

import pytest

from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.rules import FIRST_RULES, NEWEST_RULES, Rules
from folkmoot_protocol.council.teller_tasks.ballots import MAX_MEMBER_BALLOTS
from folkmoot_protocol.council.teller_tasks.next_action import TellerAction, TellerTasks
from folkmoot_protocol.log.operation import MAX_DEPS, Content, Envelope
from tests.support.councils.small_councils import Person, Teller, World
from tests.support.harness.step_counter import count_instructions

from .councils import copy_council, found_with_members, leave, membership

EVE = Person("Eve")
Flood = Callable[[World, int], list[Envelope]]


class StubTellerEnvironment:
    """A stand-in for the node of a simulated teller: it received every operation in time, and is in contact with no
    other tellers.
    """

    def received(self, operation: bytes) -> int | None:
        return 0

    def in_contact(self) -> int:
        return 0


def open_ballot(world: World, who: Person, deadline: int) -> bytes:
    body = {
        "epoch": world.council.head.digest,
        "question": {"rule": "majority-simple/1"},
        "title": 0,
        "deadline": deadline,
    }
    return world.say(who, "ballot.open", body, texts=("A stove?",))


def insert_teller_action(world: World, action: TellerAction) -> None:
    """Write and insert the operation that the council's teller has chosen as its next action."""
    contents = tuple(Content(b"", part) for part in action.parts)
    deps = action.needs if action.alone else None
    envelope = world.draft(world.teller.seed, action.kind, action.body, action.needs, contents=contents, deps=deps)
    assert isinstance(world.insert(envelope), InsertedOperation)


# --- repeated operations ----------------------------------------------------------------------


def draft_copies(world: World, count: int, kind: str, body: dict[str, Any], dep: bytes) -> list[Envelope]:
    return [world.draft(EVE.device_seed(), kind, body, deps=(dep,)) for _ in range(count)]


def make_erasures(world: World, count: int) -> list[Envelope]:
    """Return operations in which Eve erases the same comment again and again, each time
    with all possible attachments.
    """
    (on,) = world.council.heads()
    comment = world.say(EVE, "comment.write", {"on": on, "text": 0}, texts=("well",))
    return draft_copies(world, count, "talk.erase", {"operation": comment, "attachments": [*range(64)]}, comment)


def make_casts(world: World, count: int) -> list[Envelope]:
    """Return operations in which Eve votes again and again in the same ballot, each time as
    if it were her first vote.
    """
    ballot = open_ballot(world, EVE, world.clock + 10**9)
    return draft_copies(world, count, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, ballot)


@pytest.mark.slow
@pytest.mark.parametrize("flood", [make_erasures, make_casts])
def test_work_grows_linearly_with_repeated_operations(flood: Flood) -> None:
    def count_steps(count: int) -> int:
        world, _ = found_with_members("Eve")
        envelopes = flood(world, count)
        council = copy_council(world)
        with count_instructions() as work:
            outcomes = [council.insert(envelope, verified=True) for envelope in envelopes]
        assert {type(outcome) for outcome in outcomes} == {InsertedOperation}
        assert not council.without_effect
        return work.steps

    assert count_steps(240) < 2.5 * count_steps(120)


@pytest.mark.slow
def test_leaving_does_not_search_every_ballot_for_the_members_operations() -> None:
    def count_steps(count: int) -> int:
        world, _ = found_with_members("Eve")
        (since,) = world.council.heads()
        last = [open_ballot(world, EVE, world.clock + 10**9) for _ in range(count)][-1]
        for n in range(count):
            world.say(EVE, "comment.write", {"on": since, "text": 0}, deps=(since,), texts=(f"{n}",))
        record = world.council.compose([leave(world, EVE, deps=(since,))])
        assert record is not None
        envelope = world.teller.seal(world.council, record)
        with count_instructions() as work:
            assert isinstance(world.insert(envelope), InsertedOperation)
        assert last not in world.council.ballot_box.ballots
        return work.steps

    assert count_steps(160) < 2.5 * count_steps(80)


# --- blocking other members -------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.versions(in_ci=[FIRST_RULES, "folkmoot/3", NEWEST_RULES])
def test_many_parallel_operations_do_not_prevent_a_decision(rules: Rules) -> None:
    """An operation can build on a limited number of the latest ones, the deepest in the log. Eve makes sure that these
    are always her own.
    """
    world, (ada, ben, cyd, dov, _) = found_with_members("Ben", "Cyd", "Dov", "Eve")
    teller = TellerTasks(world.council, world.teller.seed, StubTellerEnvironment())
    eve_id = membership(world, EVE)
    tip: bytes = world.council.heads()[0]

    def flood_heads() -> None:
        nonlocal tip
        for _ in range(3):
            tip = world.say(EVE, "merge", {}, deps=(tip,))
        for n in range(MAX_DEPS):
            world.say(EVE, "comment.write", {"on": tip, "text": 0}, deps=(tip,), texts=(f"{n}",))

    flood_heads()
    motion = world.move(ada, {"kind": "remove", "membership": eve_id})
    flood_heads()
    for who in (ben, cyd, dov) if rules.removals_count_the_member else (ben, cyd):
        assert teller.poll(world.clock) is None
        world.assent(who, motion)
        flood_heads()
    assert world.council.compose() is None, "what all heads have in common does not fit into one operation"
    action = teller.poll(world.clock)
    assert action is not None
    insert_teller_action(world, action)
    assert eve_id not in world.council.head.members


@pytest.mark.slow
@pytest.mark.parametrize("halls", [1, 4])
def test_assents_beyond_the_dependency_limit_are_merged_before_the_epoch(halls: int) -> None:
    thresholds = {"admission": ["at_least", 1, 500], "adoption": ["at_least", 1, 1]}
    tellers = tuple(Teller(f"hall {n}") for n in range(halls))
    world, (ada,) = found_with_members(
        halls=tellers, size={"min": 1, "max": 500, "reason": "a town"}, thresholds=thresholds
    )
    people = [Person(f"{n}") for n in range(MAX_DEPS + 2)]
    for who in people:
        request = world.request(world.invite(ada), who)
        world.move(ada, {"kind": "admit", "request": request}, (request,))
    while world.epoch() is not None:
        pass
    motion = world.move(ada, {"kind": "office", "office": "Keeper", "members": [membership(world, ada)]})
    for who in people:
        world.assent(who, motion, deps=(motion,))
    for teller in tellers:
        action = TellerTasks(world.council, teller.seed, StubTellerEnvironment()).poll(world.clock)
        if action is not None:
            assert action.kind == "merge"
            insert_teller_action(world, action)
    record = world.epoch()
    assert record is not None
    assert [effect["kind"] for effect in record.effects] == ["office"]


@pytest.mark.slow
def test_a_member_with_too_many_ballots_does_not_delay_others() -> None:
    world, (ada, _) = found_with_members("Eve", durations={"notice": 0, "discussion": 0})
    teller = TellerTasks(world.council, world.teller.seed, StubTellerEnvironment())
    eves_ballots = {open_ballot(world, EVE, world.clock + 10**8) for _ in range(MAX_MEMBER_BALLOTS + 3)}
    adas_ballot = open_ballot(world, ada, world.clock + 10**9)
    answered = Counter[str]()
    while (action := teller.poll(world.clock)) is not None:
        insert_teller_action(world, action)
        if action.kind != "merge":
            answered[f"{action.kind} {'hers' if action.body['ballot'] in eves_ballots else 'ours'}"] += 1
    assert answered == {"teller.accept hers": MAX_MEMBER_BALLOTS, "teller.accept ours": 1}
    assert world.council.ballot_box.ballots[adas_ballot].accepted()
    # Once Eve's accepted ballots have ended, the teller declines her other ones, since it is too late for them.
    declined = 0
    while declined < 3:
        action = teller.poll(world.clock)
        if action is None:
            assert teller.wake is not None
            world.clock = teller.wake
        else:
            insert_teller_action(world, action)
            declined += action.kind == "teller.decline"
