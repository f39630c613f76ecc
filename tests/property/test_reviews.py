"""Property test: whatever a reviewing coalition signs, it can delay a federation's text only for a limited time."""

from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tests.support.councils.operation_delivery import build_replica, comparable_state, deliver
from tests.support.federations.reviewed_federations import SPAN, ReviewedFederation
from tests.support.harness.strategies import limit_examples, orders

Delay = tuple[str, int]
"""An action with which the reviewing coalition delays a text, and the number of the reason that it gives."""
_delays = st.tuples(st.sampled_from(["ask", "stay", "instruct", "wait"]), st.integers(0, 5))


def _delay_text(valley: ReviewedFederation, version: bytes, action: Delay) -> None:
    """Let the reviewing coalition carry out an action that may delay the federation's text `version`."""
    kind, number = action
    if kind == "instruct":
        running = sorted(valley.top.world.council.ballot_box.running)
        for ballot in running[:1]:
            instruction = {"parent": valley.top.id, "ballot": ballot, "split": [[1, 1, "no"]]}
            valley.coalition.decide({"kind": "instruct", **instruction})
            valley.top.bring(2)
            valley.top.tells(2, ballot)
    elif kind != "wait":
        valley.says(kind, version, f"Reason {number}.")


@pytest.mark.long
@limit_examples(12)
@given(st.lists(st.lists(_delays, max_size=4), min_size=5, max_size=5), orders)
def test_text_takes_effect_after_at_most_two_readings_and_two_answers(whims: list[list[Delay]], order: Random) -> None:
    valley = ReviewedFederation()
    proposal, version = valley.top.adopt()
    moves = {"endorse": 0, "answer": 0}
    for round in whims:
        for word in round:
            _delay_text(valley, version, word)
        state = valley.top.world.council.head
        if proposal not in state.referred:
            break
        questions = valley.open_questions(version)
        if state.referred[proposal].endorsed and questions:
            moves["answer"] += 1
            valley.answer(version, questions[0])
        else:
            moves["endorse"] += 1
            valley.endorse(version, deadline=SPAN + 1)
    assert valley.in_force(proposal) == version
    assert moves["endorse"] <= 2
    assert moves["answer"] <= 2

    council, said = valley.top.world.council, valley.top.world.said
    shuffled = said[1:]
    order.shuffle(shuffled)
    other = build_replica(said[0])
    deliver(other, shuffled)
    assert comparable_state(other) == comparable_state(council)
    assert (other.head.stayed, other.head.answered) == (council.head.stayed, council.head.answered)
