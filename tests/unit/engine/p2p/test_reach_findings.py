"""Tests of what attempts and arrivals show about a node's addresses, and of how that is worded."""

from folkmoot.engine.p2p.reach_findings import CallResult, Finding, judge_arrival, judge_calls
from folkmoot.runtime.maintenance.doctor import _examine_reach
from folkmoot.views.messages.reach import describe_reach
from folkmoot.views.schemas.nodes import ReachAnswer

OWN, OTHER = "192.0.2.1", "192.0.2.2"
PROOF = Finding("reachable", 1, None, frozenset({b"ana"}))


def test_one_peer_can_withdraw_its_own_proof_but_not_that_of_another() -> None:
    for ip, state in ((OWN, "blocked"), (OTHER, "elsewhere")):
        ana, ben, cleo = (CallResult(peer, ip, False) for peer in (b"ana", b"ben", b"cleo"))
        assert judge_calls(PROOF, [ben], {OWN}, 2) is None
        assert judge_calls(PROOF, [ana], {OWN}, 2).state == state
        assert judge_calls(PROOF, [ben, cleo], {OWN}, 2)[::3] == (state, {b"ben", b"cleo"})


def test_peers_that_name_different_addresses_do_not_confirm_each_other() -> None:
    calls = [CallResult(b"ana", OTHER, False), CallResult(b"ben", "192.0.2.3", False)]
    assert judge_calls(None, calls, {OWN}, 2) == ("elsewhere", 2, OTHER, {b"ana"})


def test_an_unasked_arrival_does_not_hide_a_wrong_address_or_two_failures() -> None:
    elsewhere = Finding("elsewhere", 1, OTHER, frozenset({b"ana"}))
    blocked = Finding("blocked", 1, None, frozenset({b"ana", b"ben"}))
    assert [judge_arrival(before, 2) for before in (elsewhere, blocked)] == [elsewhere, blocked]
    assert judge_arrival(blocked._replace(witnesses=frozenset({b"ana"})), 2).state == "reachable"
    assert judge_arrival(PROOF, 2) == PROOF._replace(time=2)
    assert judge_calls(judge_arrival(None, 2), [CallResult(b"ana", OTHER, True)], {OWN}, 3).state == "elsewhere"


def test_a_failure_says_when_only_one_computer_reports_it() -> None:
    for witnesses in (1, 2):
        reach = ReachAnswer(state="blocked", way="router", checked=1, seen_at=None, router="open", witnesses=witnesses)
        assert ("Only one computer" in describe_reach(reach, "")) == (witnesses == 1)
        assert _examine_reach(reach, is_announced=False).state == ("note" if witnesses == 1 else "bad")
