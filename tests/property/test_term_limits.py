"""Property test: delegates serve no more terms in a row than the charter allows, and all others may serve."""

import contextlib
from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot_protocol.council.epoch.record import LapsedEffect
from folkmoot_protocol.council.federation.mandates import give_mandate, recall_delegate
from folkmoot_protocol.council.operations.seats import Mandated, Recall
from tests.support.councils.small_councils import seed
from tests.support.federations.federations import found_test_commune, make_delegate
from tests.support.harness.strategies import limit_examples

PARENT = seed("a parent")
TERMS = 2
LIMITS = {"term": 1000, "terms": TERMS, "notice": 0, "petition": ["at_least", 1, 3]}
CHILD, PEOPLE = found_test_commune("mill", mandates=LIMITS)
DELEGATES = [make_delegate(who, CHILD.council.id, PARENT) for who in PEOPLE]

steps = st.lists(
    st.one_of(
        st.permutations(range(3)).flatmap(lambda some: st.integers(1, 3).map(lambda n: some[:n])), st.integers(0, 2)
    ),
    max_size=12,
)
"""Random mandates and recalls of delegates. A list has the people who get a mandate, and a single number is a person
who is recalled.
"""


@limit_examples(80)
@given(steps)
def test_only_people_within_the_term_limit_represent_a_council(happened: list[list[int] | int]) -> None:
    state = replace(CHILD.council.head, parents=frozenset({PARENT}))
    terms: list[set[bytes]] = []  # the people who served in each term

    def is_at_limit(person: bytes) -> bool:
        return len(terms) >= TERMS and all(person in term for term in terms[-TERMS:])

    for step in happened:
        if isinstance(step, int):
            with contextlib.suppress(LapsedEffect):  # she has no mandate
                state, _ = recall_delegate(state, 1, Recall(PARENT, PEOPLE[step].key))
        else:
            mandate = Mandated(PARENT, [DELEGATES[n] for n in step], 0, 1000)
            if any(is_at_limit(PEOPLE[n].key) for n in step):
                with pytest.raises(LapsedEffect, match="as many terms in a row"):
                    give_mandate(state, 1, mandate)
                continue
            state, _ = give_mandate(state, 1, mandate)
            terms.append(set())
        if PARENT in state.mandates:
            terms[-1].add(state.mandates[PARENT].delegates[0][0])
