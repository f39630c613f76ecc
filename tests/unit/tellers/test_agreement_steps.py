"""Tests of what one teller does to agree with the others: what it signs, when, and what it remembers."""

from folkmoot_protocol.tellers.agreement import NIL_VALUE, Agreement, AgreementMessage
from folkmoot_protocol.tellers.agreement_steps import (
    PRECOMMIT,
    PREVOTE,
    PROPOSE,
    AgreementProgress,
    IntendedMessage,
    Timeouts,
)

from .test_agreement import (
    END,
    POLKA,
    PRECOMMITS,
    PROPOSAL,
    A,
    B,
    C,
    D,
    V,
    W,
    apply_messages,
    make_message,
    new_agreement,
    quorum_prevotes,
    rounds_end,
)

WAIT = Timeouts(propose=3_000, prevote=1_500, precommit=1_000, cap=8_000)


def make_progress(
    key: bytes, state: Agreement, value: bytes | None = None, *, accepts: bool = True, ripe: int = 0
) -> AgreementProgress:
    """Return the progress of the teller `key` in an agreement, in which it would propose `value`.

    accepts: whether it accepts other tellers' proposals.
    ripe: the time from which there is something to decide, in ms.
    """
    return AgreementProgress(
        key,
        state,
        WAIT,
        lambda now: None if value is None else (value, (b"close",)),
        lambda value, now: accepts,
        lambda value: (b"close",),
        lambda: ripe,
    )


def poll_after_first_round(progress: AgreementProgress) -> IntendedMessage | None:
    """Let a teller wait for the end of round 0, and return what it then sends."""
    assert progress.poll(0) is None
    return progress.poll(WAIT.precommit)


def sign_intent(key: bytes, intent: IntendedMessage | None) -> AgreementMessage:
    """Return the signed message of the teller `key` for this intent."""
    assert intent is not None
    signature = b"good" if intent.sort == "precommit" and intent.value else b""
    id = repr((key, intent)).encode()
    deps = frozenset(intent.needs)
    return AgreementMessage(id, key, intent.sort, intent.round, intent.value, intent.valid_round, deps, signature)


def test_the_proposer_proposes_and_prevotes_and_all_decide() -> None:
    state = new_agreement()
    steps = {key: make_progress(key, state, V) for key in (A, B, C)}
    sent = []
    while state.decided is None:
        for key, progress in steps.items():
            intent = progress.poll(0)
            if intent is not None:
                sent.append(intent.sort)
                assert state.add(sign_intent(key, intent)) is None
    assert sent.count("propose") == 1
    assert sent.count("prevote") == 3
    assert state.decided == (0, V)
    assert steps[A].poll(0) is None
    assert steps[A].wake is None


def test_a_proposer_without_a_value_waits_and_then_prevotes_nil() -> None:
    progress = make_progress(A, new_agreement())
    assert progress.poll(100) is None
    assert progress.wake == 100 + WAIT.propose
    assert progress.poll(99 + WAIT.propose) is None
    intent = progress.poll(100 + WAIT.propose)
    assert intent == IntendedMessage("prevote", 0, NIL_VALUE, -1, ())


def test_tellers_do_not_wait_for_a_proposal_that_cannot_be_made_yet() -> None:
    progress = make_progress(B, new_agreement(), ripe=60_000)
    assert progress.poll(0) is None
    assert progress.wake == 60_000 + WAIT.propose
    assert progress.poll(59_999 + WAIT.propose) is None
    assert progress.poll(60_000 + WAIT.propose) is not None


def test_only_the_wait_for_a_proposal_depends_on_when_one_can_be_made() -> None:
    progress = make_progress(A, apply_messages(*END), ripe=60_000)
    assert progress.poll(0) is None
    assert progress.wake == WAIT.precommit


def test_timeouts_double_up_to_a_cap() -> None:
    assert [WAIT.of(PROPOSE, round) for round in range(4)] == [3_000, 6_000, 8_000, 8_000]
    assert WAIT.of(PREVOTE, 10**9) == WAIT.of(PRECOMMIT, 4) == 8_000


def test_a_proposal_that_is_not_accepted_gets_no_prevote() -> None:
    intent = make_progress(B, apply_messages(PROPOSAL), accepts=False).poll(0)
    assert intent is not None
    assert (intent.sort, intent.value) == ("prevote", NIL_VALUE)


def test_split_prevotes_lead_to_a_nil_precommit_after_a_timeout() -> None:
    votes = [*POLKA[:2], make_message(D, "prevote", 0, NIL_VALUE)]
    state = apply_messages(PROPOSAL, *votes)
    progress = make_progress(A, state)
    assert progress.poll(0) is None
    assert progress.wake == WAIT.prevote
    intent = progress.poll(WAIT.prevote)
    assert intent is not None
    assert (intent.sort, intent.value) == ("precommit", NIL_VALUE)


def test_a_teller_that_prevoted_waits_for_others() -> None:
    progress = make_progress(A, apply_messages(PROPOSAL, POLKA[0]))
    assert progress.poll(0) is None
    assert progress.wake is None


def test_quorum_of_nil_prevotes_leads_to_a_nil_precommit_at_once() -> None:
    state = apply_messages(*[make_message(teller, "prevote", 0, NIL_VALUE) for teller in (A, B, C)])
    intent = make_progress(A, state).poll(0)
    assert intent is not None
    assert (intent.sort, intent.value) == ("precommit", NIL_VALUE)


def test_own_precommit_locks_the_value() -> None:
    """After its final vote (precommit) for a value, a teller supports another one only if a quorum has supported that
    later.
    """
    fresh = make_message(B, "propose", 1, W, *END[1:])
    state = apply_messages(PROPOSAL, *POLKA, PRECOMMITS[0], *END[1:], fresh)
    progress = make_progress(A, state)
    intent = poll_after_first_round(progress)
    assert progress.lock == (0, V)
    assert intent is not None
    assert (intent.round, intent.sort, intent.value) == (1, "prevote", NIL_VALUE)

    # C, who is not locked, prevotes it.
    intent = poll_after_first_round(make_progress(C, state))
    assert intent is not None
    assert (intent.round, intent.value) == (1, W)


def test_a_lock_is_released_by_a_later_quorum_of_prevotes() -> None:
    fresh = make_message(B, "propose", 1, W, *END[1:])
    second = quorum_prevotes(1, W, fresh, *END[1:], who=(B, C, D))
    end = rounds_end(1, *END[1:], who=(B, C, D))
    again = make_message(C, "propose", 2, W, *second, *end, valid_round=1)
    state = apply_messages(PROPOSAL, *POLKA, PRECOMMITS[0], *END[1:], fresh, *second, *end, again)
    # A teller joins a round once more than f tellers are in it.
    assert state.add(make_message(D, "prevote", 2, NIL_VALUE, *end)) is None
    progress = make_progress(A, state)
    intent = progress.poll(0)
    assert progress.lock == (0, V)
    assert intent is not None
    assert (intent.round, intent.sort, intent.value) == (2, "prevote", W)


def test_a_lock_is_not_released_by_an_earlier_quorum() -> None:
    fresh = make_message(B, "propose", 1, W, *END[1:])
    second = quorum_prevotes(1, W, fresh, *END[1:])
    mine = make_message(A, "precommit", 1, W, *second, *END[1:])
    end = rounds_end(1, *END[1:], who=(B, C, D))
    again = make_message(C, "propose", 2, V, *POLKA, *end, valid_round=0)
    state = apply_messages(PROPOSAL, *POLKA, PRECOMMITS[0], *END[1:], fresh, *second, mine, *end, again)
    progress = make_progress(A, state)
    progress.poll(0)
    assert progress.lock == (1, W)
    intent = progress.poll(WAIT.of(PRECOMMIT, 1))
    assert intent is not None
    assert (intent.round, intent.value) == (2, NIL_VALUE)


def test_a_locked_teller_prevotes_a_new_proposal_of_its_own_value() -> None:
    again = make_message(B, "propose", 1, V, *END[1:])
    state = apply_messages(PROPOSAL, *POLKA, PRECOMMITS[0], *END[1:], again)
    intent = poll_after_first_round(make_progress(A, state))
    assert (intent.round, intent.sort, intent.value) == (1, "prevote", V)


def test_a_locked_teller_prevotes_its_own_value_with_an_earlier_quorum() -> None:
    fresh = make_message(B, "propose", 1, V, *END[1:])
    second = quorum_prevotes(1, V, fresh, *END[1:])
    mine = make_message(A, "precommit", 1, V, *second, *END[1:])
    end = rounds_end(1, *END[1:], who=(B, C, D))
    again = make_message(C, "propose", 2, V, *POLKA, *end, valid_round=0)
    progress = make_progress(A, apply_messages(PROPOSAL, *POLKA, *END[1:], fresh, *second, mine, *end, again))
    assert progress.poll(0) is None
    intent = progress.poll(WAIT.of(PRECOMMIT, 1))
    assert (intent.round, intent.sort, intent.value) == (2, "prevote", V)


def test_a_value_with_a_quorum_in_round_0_is_not_judged_again() -> None:
    again = make_message(B, "propose", 1, V, *POLKA, *END[:3], valid_round=0)
    state = apply_messages(PROPOSAL, *POLKA, *END[:3], again)
    intent = poll_after_first_round(make_progress(C, state, accepts=False))
    assert (intent.round, intent.sort, intent.value) == (1, "prevote", V)


def test_a_quorum_of_nil_prevotes_is_no_quorum_for_a_value() -> None:
    nil = [make_message(teller, "prevote", 0, NIL_VALUE) for teller in (B, C, D)]
    intent = make_progress(A, apply_messages(PROPOSAL, *POLKA, *nil)).poll(0)
    assert (intent.sort, intent.value) == ("precommit", V)


def test_restored_lock_is_that_of_the_highest_round() -> None:
    fresh = make_message(B, "propose", 1, W, *END[1:])
    second = quorum_prevotes(1, W, fresh, *END[1:])
    mine = make_message(A, "precommit", 1, W, *second, *END[1:])
    progress = make_progress(A, apply_messages(PROPOSAL, *POLKA, *END[1:], fresh, *second, mine, PRECOMMITS[0]))
    progress.recall()
    assert (progress.lock, progress.round, progress.step) == ((1, W), 1, PRECOMMIT)


def test_the_value_with_a_quorum_of_prevotes_is_proposed_again() -> None:
    state = apply_messages(PROPOSAL, *POLKA, *END)
    progress = make_progress(B, state, W)
    intent = poll_after_first_round(progress)
    assert intent is not None
    assert (intent.sort, intent.round, intent.value, intent.valid_round) == ("propose", 1, V, 0)
    assert {one.id for one in POLKA} | {b"close"} <= set(intent.needs)
    assert state.add(sign_intent(B, intent)) is None


def test_a_round_ends_only_after_a_timeout_even_if_a_quorum_precommits_nil() -> None:
    for state in (apply_messages(*END[:3]), apply_messages(PROPOSAL, *POLKA, PRECOMMITS[0], *END[1:3])):
        progress = make_progress(B, state)
        assert progress.poll(0) is None
        assert (progress.round, progress.wake) == (0, WAIT.precommit)
        progress.poll(WAIT.precommit)
        assert progress.round == 1


def test_earlier_of_two_wake_times_is_kept() -> None:
    progress = make_progress(A, new_agreement())
    progress.sleep_until(500)
    progress.sleep_until(900)
    assert progress.wake == 500
