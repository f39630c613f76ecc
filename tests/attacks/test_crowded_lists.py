"""No one can fill a teller's list so that another's vote, instruction or recall no longer fits."""

import pytest

from folkmoot_protocol.council.teller_tasks.ballots import MAX_MEMBER_BALLOTS
from folkmoot_protocol.council.teller_tasks.list_shares import select_reports
from folkmoot_protocol.tellers import ballot_close
from tests.support.federations.federation_ballots import SIMPLE, YES, FederationBallot
from tests.support.federations.federations import VALLEY, decide
from tests.vectors.council_histories import list_node, run_tellers

SHARE = 3


@pytest.fixture
def valley(monkeypatch):
    """A ballot with little room for each voter, as in a very large council."""
    monkeypatch.setattr(ballot_close, "_MAX_CASTS", SHARE)
    return FederationBallot()


def recall_ben(valley):
    effect = {"kind": "recall", "parent": valley.parent.council.id, "person": valley.ben.key}
    decide(valley.child, valley.people, effect)
    valley.bring()
    valley.tells()


def flood_with_reports(valley):
    """Let the delegate unlist and list his node at home, and report each epoch in an operation with a low id."""
    parent, child, ben = valley.parent, valley.child, valley.ben
    for number in range(SHARE + 1):
        list_node(child, ben) if number % 2 else child.say(ben, "node.revoke", {"node": ben.node})
        child.epoch()
        valley.bring()
        clock, body = parent.clock, {"ballot": valley.ballot, "seat": valley.seat}
        drafts = (parent.draft(ben.device_seed(5), "seat.tell", body, (valley.ballot,)) for _ in range(10_000))
        parent.insert(next(draft for draft in drafts if draft.operation.id[0] < 4))
        parent.clock = clock


def test_reports_of_one_standpoint_take_one_place(valley):
    report = valley.instruct(split=YES)
    point = valley.parent.council.ballot_box.ballots[valley.ballot].standpoints.of(report)
    assert select_reports([(report, point), (b"another report", point)], SHARE) == [report]


def test_a_delegate_cannot_crowd_out_the_instruction(valley):
    valley.says("no")
    flood_with_reports(valley)
    valley.instruct(split=YES)
    valley.tells()  # A second carrier reports the same.
    assert valley.answers() == {"voted": 5, "yes": 1, "no": 4}


def test_a_delegate_cannot_crowd_out_his_recall(valley):
    valley.says("yes")
    flood_with_reports(valley)
    recall_ben(valley)
    assert valley.answers() == {"voted": 4, "no": 4}


def test_repetitions_do_not_displace_the_first_report_of_an_instruction(valley):
    """Otherwise the delegate could send each teller other repetitions, so that none is on two lists."""
    report = valley.instruct(split=YES)
    flood_with_reports(valley)
    valley.result()
    ballot = valley.parent.council.ballot_box.ballots[valley.ballot]
    (close,) = ballot.current.closes.values()
    assert len(close.casts) == SHARE
    assert ballot.standpoints.told[report] in close.casts


def test_a_recalled_delegate_cannot_crowd_out_the_vote_of_his_successor(valley):
    """He signs further changes of his vote beforehand, and a friend passes them on afterwards."""
    parent, first = valley.parent, valley.says("no")
    second = valley.says("no", revision=1, replaces=first)
    body, clock = {"ballot": valley.ballot, "revision": 2, "replaces": second, "choice": "no"}, parent.clock
    parent.clock += 100_000
    flood = [parent.draft(valley.ben.device_seed(5), "ballot.cast", body, (valley.ballot, second)) for _ in range(9)]
    parent.clock = clock
    recall_ben(valley)
    valley.says("yes", valley.cyd, revision=2, replaces=second)
    for vote in flood:
        parent.insert(vote)
    parent.say(VALLEY[0], "merge", {}, tuple(vote.operation.id for vote in flood))
    assert valley.answers() == {"voted": 5, "yes": 1, "no": 4}


@pytest.mark.versions("folkmoot/6", "folkmoot/7")
def test_a_recalled_delegate_cannot_use_up_the_revisions_of_his_successor(valley, rules):
    last = valley.says("no")
    for revision in range(1, SHARE):
        last = valley.says("no", revision=revision, replaces=last)
    assert valley.says("no") in valley.parent.council.without_effect
    recall_ben(valley)
    valley.says("yes", valley.cyd)
    assert ("yes" in valley.answers()) == rules.delegates_only_propose


def test_a_recalled_delegates_ballots_leave_room_for_those_of_his_successor(valley):
    parent = valley.parent

    def open_as(who):
        terms = {"epoch": parent.council.head.digest, "question": SIMPLE, "deadline": parent.clock + 10**9}
        return parent.say(who, "ballot.open", {"title": 0, **terms}, texts=("?",), device=5)

    for _ in range(MAX_MEMBER_BALLOTS):
        open_as(valley.ben)
    run_tellers(parent, valley.tellers, 1)
    recall_ben(valley)
    ballot = open_as(valley.cyd)
    run_tellers(parent, valley.tellers, 1)
    assert parent.council.ballot_box.ballots[ballot].accepts
