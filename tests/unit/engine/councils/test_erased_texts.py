"""Tests of what is adopted if the author of a text erases it while the council decides on it."""

from collections.abc import Iterable
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.validation import Accepted
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Person, World, wire
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, charter_change, run_tellers

VERSIONS = pytest.mark.parametrize("rules", ["folkmoot/1", "folkmoot/3", "folkmoot/4", "folkmoot/5"])


def found_council(rules: str) -> tuple[World, list[Person]]:
    """Return a council of Ada, Ben, Cyd, Dov and Mal with this version of the rules."""
    return found_with_members("Ben", "Cyd", "Dov", "Mal", rules=[rules], durations={"discussion": 0, "notice": 0})


def erase(world: World, who: Person, text: bytes, *others: bytes) -> bytes:
    return world.say(who, "talk.erase", {"operation": text, "attachments": [0, 1]}, (text, *others))


def load_stored_text(folder: Path, world: World, proposal: bytes, envelopes: Iterable[Envelope]) -> Any:
    """Return a proposal's text as a node stores it after receiving `envelopes` in order, or None if it is erased.

    folder: the directory for the node's database.
    """
    with closing(Store(folder / "hall.db")) as store:
        service = CouncilService(store, lambda: world.clock, bytes(32))
        outcomes = trio.run(service.submit, [wire(envelope) for envelope in envelopes])
        assert all(isinstance(outcome, Accepted) for outcome in outcomes)
        return service.find_attachment(world.council.id, proposal, 1)


def get_adopted_versions(world: World) -> set[bytes]:
    return {one.version for one in world.council.head.adopted.values()}


def decide_offline(world: World, people: list[Person], text: bytes, *, erased: bool = True) -> bytes:
    """Let three members adopt a text, and return the id of the last assent, which Dov signs offline.

    text: the id of the proposal.
    erased: whether Mal erases the text while Dov is offline.
    """
    ada, ben, _, dov, mal = people
    motion = world.move(ada, {"kind": "adopt", "proposal": text, "version": text}, (text,))
    heads = {motion, world.assent(ben, motion)}
    if erased:
        remark = world.say(mal, "comment.write", {"on": text, "text": 0}, (text,), texts=("I take this back.",))
        erase(world, mal, text, remark)
    return world.say(dov, "motion.assent", {"motion": motion}, deps=tuple(sorted(heads)))


def test_text_erased_before_the_deciding_assent_is_not_adopted(tmp_path: Path) -> None:
    world, people = found_council("folkmoot/5")
    text = world.proposal(people[4], "Common fund", "Mal pays back what he took.")
    decide_offline(world, people, text)
    record = world.epoch()
    assert record is not None
    assert [effect.get("why") for effect in record.effects] == ["the text was erased"]
    assert load_stored_text(tmp_path, world, text, world.said) is None
    assert not get_adopted_versions(world)


def test_an_erasure_after_the_known_decision_changes_nothing(tmp_path: Path) -> None:
    world, people = found_council("folkmoot/5")
    text = world.proposal(people[4], "Common fund", "Mal pays back what he took.")
    last = decide_offline(world, people, text, erased=False)
    erase(world, people[4], text, last)
    world.epoch()
    assert get_adopted_versions(world) == {text}
    assert load_stored_text(tmp_path, world, text, world.said) is not None


def test_under_older_rules_the_order_of_arrival_decides() -> None:
    world, people = found_council("folkmoot/4")
    text = world.proposal(people[4], "Common fund", "Mal pays back what he took.")
    decide_offline(world, people, text)
    world.epoch()
    assert get_adopted_versions(world) == {text}


def test_new_rules_apply_from_the_epoch_after_their_adoption() -> None:
    """The council changes to version 5 of its rules.

    Decisions made after that wait until the tellers have signed the change, and follow the new rules.
    """
    world, people = found_council("folkmoot/4")
    text = world.proposal(people[4], "Common fund", "Mal pays back what he took.")
    change = world.move(people[0], charter_change(world, rules=["folkmoot/5"]))
    for person in people[1:4]:
        change = world.assent(person, change) and change
    decide_offline(world, people, text)
    first, second = world.epoch(), world.epoch()
    assert first is not None
    assert second is not None
    assert [effect["kind"] for effect in first.effects] == ["charter"]
    assert [effect.get("why") for effect in second.effects] == ["the text was erased"]


@pytest.mark.slow
@VERSIONS
@pytest.mark.parametrize("effect", [True, False], ids=["to adopt it", "about it"])
def test_no_vote_is_held_on_a_text_that_was_erased(rules: str, effect: bool, tmp_path: Path) -> None:
    """Dov opens the vote on the text while he is offline.

    effect: whether the vote would adopt the text.
    """
    world, people = found_council(rules)
    duty = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    text = world.proposal(people[4], "Common fund", "Mal pays back what he took.")
    offline = tuple(sorted({text, world.council.branch.links[-1].operation}))
    erase(world, people[4], text)
    adopts = {"effect": {"kind": "adopt", "proposal": text, "version": text}} if effect else {}
    terms = {"question": {"rule": "majority-simple/1"}, "deadline": world.clock + 600_000, "title": 0, "pins": [text]}
    body = {"epoch": world.council.head.digest, **terms, **adopts}
    ballot = world.say(people[3], "ballot.open", body, texts=("Adopt it?",), deps=offline)
    run_tellers(world, duty, 0)
    assert [*world.council.ballot_box.ballots[ballot].declines.values()] == ["text"]
    for person in people[:4]:
        cast_in_ballot(world, ballot, person, "yes")
    run_tellers(world, duty, 900)
    assert not get_adopted_versions(world)
    assert load_stored_text(tmp_path, world, text, world.said) is None


def test_ballot_with_an_erased_question_is_declined() -> None:
    world, people = found_council("folkmoot/5")
    duty = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    terms = {"question": {"rule": "majority-simple/1"}, "deadline": world.clock + 600_000, "title": 0}
    ballot = world.say(people[0], "ballot.open", {"epoch": world.council.head.digest, **terms}, texts=("Shall we?",))
    world.say(people[0], "talk.erase", {"operation": ballot, "attachments": [0]}, (ballot,))
    run_tellers(world, duty, 0)
    assert [*world.council.ballot_box.ballots[ballot].declines.values()] == ["text"]
