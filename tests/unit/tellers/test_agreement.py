"""Tests of how tellers agree on a value, such as the votes that count: which of their messages count, and what is
decided.

The order in which the messages arrive does not matter.
"""

from itertools import permutations
from typing import Any

from folkmoot_protocol.tellers.agreement import (
    NIL_VALUE,
    Agreement,
    AgreementContext,
    AgreementMessage,
    MessageType,
    order_proposers,
)
from tests.support.harness.table_tests import for_each_row

TELLERS = tuple(bytes([n]) * 32 for n in range(1, 5))
A, B, C, D = TELLERS
V, W = b"v" * 32, b"w" * 32
GOOD = b"good"


def new_agreement() -> Agreement:
    """Return the state of an agreement of four tellers, one of whom may be dishonest. A is the first proposer."""
    return Agreement(AgreementContext(TELLERS, 1, 3, 0, lambda teller, round, value, signature: signature == GOOD))


def make_message(
    author: bytes, sort: MessageType, round: int, value: bytes, *deps: AgreementMessage, **more: Any
) -> AgreementMessage:
    """Return a teller's message in the agreement, which refers to others (`deps`). Its id depends on its content.

    sort: its type. value: what it votes for or proposes. more: other fields.
    """
    named = frozenset(dep.id for dep in deps)
    signature = more.pop("signature", GOOD if sort == "precommit" and value != NIL_VALUE else b"")
    id = repr((author, sort, round, value, sorted(named), more)).encode()
    return AgreementMessage(id, author, sort, round, value, more.get("valid_round", -1), named, signature)


def rounds_end(round: int, *deps: AgreementMessage, who: tuple[bytes, ...] = TELLERS) -> list[AgreementMessage]:
    """Return the final votes (precommits) of these tellers for no value, which end the round of their agreement."""
    return [make_message(teller, "precommit", round, NIL_VALUE, *deps) for teller in who]


def apply_messages(*messages: AgreementMessage) -> Agreement:
    """Return the state of an agreement with these messages of tellers, each of which must count."""
    state = new_agreement()
    for one in messages:
        assert state.add(one) is None, one
    return state


def quorum_prevotes(
    round: int, value: bytes, proposal: AgreementMessage, *deps: AgreementMessage, who: tuple[bytes, ...] = (A, B, C)
) -> list[AgreementMessage]:
    """Return the prevotes with which these tellers, a quorum, support a value. proposal, deps: the messages to which
    they refer.
    """
    return [make_message(teller, "prevote", round, value, proposal, *deps) for teller in who]


PROPOSAL = make_message(A, "propose", 0, V)
POLKA = quorum_prevotes(0, V, PROPOSAL)
PRECOMMITS = [make_message(teller, "precommit", 0, V, *POLKA) for teller in (A, B, C)]
END = rounds_end(0)


def test_a_quorum_of_precommits_of_one_round_decides() -> None:
    state = apply_messages(PROPOSAL, *POLKA, *PRECOMMITS[:2])
    assert (state.decided, state.polka) == (None, (0, V))
    assert state.add(PRECOMMITS[2]) is None
    assert (state.decided, state.polka) == ((0, V), (0, V))
    assert state.signatures(0, V) == [(A, GOOD), (B, GOOD), (C, GOOD)]
    assert state.signatures(1, V) == []


def test_the_agreement_does_not_depend_on_the_order_of_messages() -> None:
    for order in permutations(POLKA):
        state = apply_messages(PROPOSAL, *order, *PRECOMMITS)
        assert (state.decided, state.polka) == ((0, V), (0, V))
        assert state.quorum(state.prevotes, 0, V) == tuple(one.id for one in POLKA)


def test_a_late_quorum_of_prevotes_does_not_replace_that_of_a_higher_round() -> None:
    proposal = make_message(B, "propose", 1, W, *END)
    later = [*END, proposal, *quorum_prevotes(1, W, proposal, *END)]
    assert apply_messages(PROPOSAL, *POLKA, *later).polka == (1, W)
    assert apply_messages(*later, PROPOSAL, *POLKA).polka == (1, W)


def test_the_decision_and_its_proof_are_from_the_lowest_round_with_a_quorum() -> None:
    proposal = make_message(B, "propose", 1, V, *END)
    prevotes = quorum_prevotes(1, V, proposal, *END)
    precommits = [make_message(teller, "precommit", 1, V, *prevotes, *END) for teller in (A, B, C)]
    later = [*END, proposal, *prevotes, *precommits]
    assert apply_messages(PROPOSAL, *POLKA, *PRECOMMITS, *later).decided == (0, V)
    state = apply_messages(PROPOSAL, *POLKA, *PRECOMMITS[:2], *later)
    assert state.quorum_for(V) == tuple(precommit.id for precommit in precommits)


def test_a_repeated_message_changes_nothing() -> None:
    state = apply_messages(PROPOSAL)
    assert state.add(PROPOSAL) is None
    assert state.messages_by_teller[A] == [PROPOSAL]


def test_precommits_of_different_rounds_decide_nothing() -> None:
    again = make_message(B, "propose", 1, V, *POLKA, *END[:3], valid_round=0)
    second = quorum_prevotes(1, V, again, *END[:3])
    late = make_message(C, "precommit", 1, V, *second, *END[:3])
    state = apply_messages(PROPOSAL, *POLKA, *PRECOMMITS[:2], *END, again, *second, late)
    assert state.decided is None
    assert state.polka == (1, V)


def test_the_lowest_round_that_decides_is_the_decision() -> None:
    again = make_message(B, "propose", 1, V, *POLKA, *END[:3], valid_round=0)
    second = quorum_prevotes(1, V, again, *END[:3])
    decided = [make_message(teller, "precommit", 1, V, *second, *END[:3]) for teller in (A, B, C)]
    state = apply_messages(PROPOSAL, *POLKA, *END, again, *second, *decided)
    assert state.decided == (1, V)
    for late in PRECOMMITS:
        assert state.add(late) is None
    assert state.decided == (0, V)
    assert state.polka == (1, V)


@for_each_row(
    ("wrong", "rule"),
    [
        (make_message(b"x" * 32, "prevote", 0, NIL_VALUE), "teller"),
        (make_message(A, "prevote", 1, NIL_VALUE), "V1"),
        (make_message(A, "prevote", 1, NIL_VALUE, *END[:2]), "V1"),
        # Two precommits of the same teller count only once.
        (make_message(A, "prevote", 1, NIL_VALUE, *END[:2], PRECOMMITS[0]), "V1"),
        (make_message(A, "prevote", 2, NIL_VALUE, *END), "V1"),
        # Messages of another type do not count.
        (make_message(A, "prevote", 1, NIL_VALUE, *POLKA), "V1"),
        (make_message(D, "prevote", 0, V, POLKA[0]), "V3"),
        (make_message(D, "precommit", 0, V, PROPOSAL, *POLKA[1:]), "V4"),
        (make_message(B, "propose", 0, V), "V2"),
        (make_message(A, "propose", 0, V, valid_round=0), "V2"),
        (make_message(A, "propose", 0, V, valid_round=-2), "V2"),
        (make_message(B, "propose", 1, V, *END, valid_round=0), "V2"),
        (make_message(B, "propose", 1, V, *END, *POLKA[:2], valid_round=0), "V2"),
        (make_message(B, "propose", 1, W, *END, *POLKA, valid_round=0), "V2"),
        (make_message(A, "prevote", 0, V), "V3"),
        (make_message(A, "prevote", 0, W, PROPOSAL), "V3"),
        (make_message(A, "prevote", 1, V, PROPOSAL, *END), "V3"),
        (make_message(A, "precommit", 0, V, *POLKA[:2]), "V4"),
        (make_message(A, "precommit", 0, W, *POLKA), "V4"),
        (make_message(A, "precommit", 1, V, *POLKA, *END), "V4"),
        (make_message(D, "precommit", 0, V, *POLKA, signature=b"of another round"), "V4"),
    ],
)
def test_an_unjustified_message_has_no_effect(wrong: AgreementMessage, rule: str) -> None:
    state = apply_messages(PROPOSAL, *POLKA, PRECOMMITS[0], *END)
    refusal = state.add(wrong)
    assert refusal is not None
    assert refusal.rule == rule
    assert wrong.id not in state.valid


def test_a_referenced_message_counts_only_if_it_is_valid() -> None:
    state = apply_messages(PROPOSAL)
    stranger = make_message(b"x" * 32, "prevote", 0, V, PROPOSAL)
    assert state.add(stranger) is not None
    for one in POLKA[:2]:
        assert state.add(one) is None
    refusal = state.add(make_message(D, "precommit", 0, V, *POLKA[:2], stranger))
    assert refusal is not None
    assert refusal.rule == "V4"


def test_equivocating_teller_counts_once_per_value_and_is_reported() -> None:
    other = make_message(A, "propose", 0, W)
    both = [make_message(D, "prevote", 0, V, PROPOSAL), make_message(D, "prevote", 0, W, other)]
    state = apply_messages(PROPOSAL, other, *both, make_message(D, "prevote", 0, V, PROPOSAL, other))
    assert set(state.prevotes[0][V]) == {D}
    assert state.tellers_in(state.prevotes, 0) == {D}
    proofs = state.equivocators()
    assert proofs == {A: (PROPOSAL.id, other.id), D: (min(state.prevotes[0][V][D]), both[1].id)}
    assert apply_messages(PROPOSAL, *POLKA).equivocators() == {}


def test_round_is_joined_once_more_than_f_tellers_are_in_it() -> None:
    state = apply_messages(*END)
    assert state.add(make_message(A, "prevote", 1, NIL_VALUE, *END)) is None
    assert state.highest_round(0) == 0
    assert state.add(make_message(D, "precommit", 1, NIL_VALUE, *END)) is None
    assert state.highest_round(0) == 1
    assert state.highest_round(1) == 1
    assert state.silent(2)
    assert not state.silent(1)


def test_a_quorum_is_named_by_one_message_of_each_teller() -> None:
    state = apply_messages(PROPOSAL, *POLKA, *[make_message(teller, "prevote", 0, NIL_VALUE) for teller in TELLERS])
    assert state.quorum(state.prevotes, 0, V) == tuple(one.id for one in POLKA)
    any_value = state.quorum(state.prevotes, 0)
    assert len(any_value) == 3
    assert len({state.valid[id].author for id in any_value}) == 3
    assert state.quorum(state.prevotes, 5) == ()


def test_proposers_rotate_from_an_offset_given_by_the_instance() -> None:
    order, first = order_proposers((6).to_bytes(32, "big"), reversed(TELLERS))
    assert (order, first) == (TELLERS, 2)
    state = Agreement(AgreementContext(order, 1, 3, first, lambda *_: True))
    assert [state.proposer(round) for round in range(5)] == [C, D, A, B, C]
