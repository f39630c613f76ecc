"""Leads and tallies depend neither on how often the teller signs an epoch, nor on whether a state was saved."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.engine.councils.state_cache import pack_state, unpack_state
from folkmoot_protocol.light_client.epoch_link import follow_epoch
from tests.attacks.councils import found_with_members, leave
from tests.support.councils.operation_delivery import build_replica, comparable_state, deliver
from tests.support.federations.federations import decide, epochs_of, new_light_client
from tests.support.harness.strategies import limit_examples
from tests.unit.test_arrival_orders import read_log

PARENT = bytes([7]) * 32
QUESTIONS = (bytes([1]) * 32, bytes([2]) * 32)
CHOICES = ([0], [0], [1], [0, 1], [2], [], "yes")
ACTS = st.sampled_from([*["answer"] * 8, *["tally"] * 3, "recount", "assent", "withdraw", "decide", "leave"])
NIGHTS = st.lists(
    st.tuples(ACTS, st.integers(0, 6), st.integers(0, 2 * len(CHOICES) - 1), st.booleans()), min_size=25, max_size=40
)


def play(night, is_awake):
    """Return a commune of seven after these acts. is_awake: takes an act's flag, and says whether an epoch follows."""
    world, people = found_with_members(*"BCDEFG", rules=["folkmoot/10"], durations={"motion_epochs": 2})
    decide(world, people, {"kind": "join", "parent": PARENT})
    answers = []
    for act, who, what, flag in night:
        person = people[who % len(people)]
        question = {"parent": PARENT, "ballot": QUESTIONS[what % 5 // 4]}
        if act == "answer":
            effect = {"kind": "instruct", **question, "split": [[1, 1, CHOICES[what // 2]]]}
            answers.append((person, world.move(person, effect)))
        elif act in ("tally", "recount"):
            world.insert(world.draft(world.teller.seed, "teller.recount", question | {"tally": act == "tally"}))
        elif act == "decide":
            motion = world.move(people[0], {"kind": "office", "office": f"office {what}", "members": []})
            for other in people[1:]:
                world.assent(other, motion)
        elif act == "leave" and len(people) > 5:
            leave(world, people.pop())
        elif act == "assent" and answers:
            world.assent(person, answers[what % len(answers)][1])
        elif act == "withdraw" and answers:
            author, motion = answers[what % len(answers)]
            if author in people:
                world.say(author, "motion.withdraw", {"assent": motion}, (motion,))
        if is_awake(flag):
            world.epoch()
    world.epoch()
    return world


def list_results(world):
    entries = (entry for link in world.council.branch.links for entry in link.effects if "parent" in entry)
    return [[entry.get(name) for name in ("kind", "ballot", "choice", "split", "parts", "of")] for entry in entries]


@pytest.mark.slow
@limit_examples(15)
@given(NIGHTS)
def test_one_epoch_or_many_record_the_same_and_a_light_client_reads_it(night):
    world = play(night, lambda flag: flag)
    assert list_results(world) == list_results(play(night, lambda flag: False))
    link = new_light_client(world.said[0]).links[-1]
    for record, signatures in epochs_of(world.council, world.said):
        link = follow_epoch(link, record, signatures)
    assert link.tallies == world.council.head.tallies


@pytest.mark.slow
@pytest.mark.parametrize("name", ["rules-tallies-tellers", "rules-tallies-middle", "rules-tallies-older-parent"])
def test_a_state_that_is_saved_after_each_operation_equals_one_that_is_replayed(name):
    founding, *log = read_log(name)
    council = build_replica(founding)
    for envelope in log:
        deliver(council, [envelope])
        council.compose()
        council, _ = unpack_state(pack_state(council, ()))
    replayed = build_replica(founding, log)
    assert comparable_state(council) == comparable_state(replayed)
    assert [tally.counted for tally in council.head.tallies.values()] == [
        tally.counted for tally in replayed.head.tallies.values()
    ]
