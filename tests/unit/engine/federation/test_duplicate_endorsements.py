"""Tellers that are awake at different times can each ask for the same endorsement. The answers stay in one ballot."""

from types import SimpleNamespace

import pytest
from msgspec import to_builtins

from folkmoot.engine.federation.endorsement_ballots import find_endorsement_ballot
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.log.operation import decode_envelope
from tests.life.commune import MemoryService
from tests.support.councils.sleeping_councils import DAY, HOUR, TELLERS, ValleyVote
from tests.support.councils.small_councils import attachment
from tests.support.federations.delegate_federations import DELEGATE_DEVICE
from tests.support.federations.endorsing_federations import MORE_THAN_HALF
from tests.support.federations.federations import VALLEY

pytestmark = pytest.mark.slow


class Valley(ValleyVote):
    """A decision waits for four communes, and all tellers are off. The communes read the log of the computer `hall`."""

    def __init__(self, notice=7 * DAY):
        super().__init__(charter={"endorsement": {**MORE_THAN_HALF, "notice": notice}})
        self.add("hall", like="t0")
        motion = self.agree("hall", VALLEY, {"kind": "join", "parent": b"l" * 32})
        for who in self.delegates:
            self.say("hall", who, "motion.assent", {"motion": motion}, motion, device=DELEGATE_DEVICE)
        self.run(60)
        (self.subject,) = self["hall"].council.head.pending
        self.switch_off(*TELLERS)

    def ask_alone(self, name, pick=min):
        """Let a teller open and accept a ballot before it hears from anyone. pick: `min` or `max`, for its id."""
        body = {"title": 0, "epoch": self[name].council.head.digest, "question": to_builtins(self.valley.question())}
        body |= {"endorses": self.subject, "deadline": self.now + 8000 * DAY}
        drafts = (self.draft(name, self[name].seed, "ballot.open", body, (), (attachment(f"{n}?"),)) for n in range(16))
        self[name].on, self[name].side = True, 1
        id = self.enter(name, pick(drafts, key=lambda one: one.operation.id))
        self.run(HOUR)
        self[name].on, self[name].side = False, 0
        return id

    def meet(self, *names):
        """Let only these computers be on for a minute."""
        self.switch_off(*self.all)
        self.switch_on(*names)
        self.run(60)

    def list_requests(self, place):
        """Return the ballots that "Now" asks a commune's member to answer."""
        hall, home = self["hall"], self.valley.below[place].world
        parent = SimpleNamespace(council=hall.council, said=[*map(decode_envelope, hall.log)], clock=self.now)
        items = list_inbox_items(MemoryService(home, parent), home.council, home.council.id)
        return [parse_operation_id(one.id) for one in items if one.kind == "endorse"]


def test_communes_that_answer_once_as_soon_as_they_are_asked_get_their_decision():
    net, answered = Valley(), set()

    def answer(*places):
        for place in sorted({*places} - answered):
            for id in net.list_requests(place):
                net.id = id
                net.decide(place, "yes", "hall")
                answered.add(place)

    net.ask_alone("t0", max)
    net.bring("t0", "hall")
    answer(0, 1)
    net.ask_alone("t1", min)
    net.meet(*net.all)
    answer(0, 1, 2, 3)
    net.run(9 * DAY)
    assert b"l" * 32 in net["hall"].council.head.parents


def test_a_ballot_that_is_accepted_later_does_not_take_over():
    net = Valley()
    late, first = net.ask_alone("t0", min), net.ask_alone("t1", max)
    assert late < first
    net.meet("t1", "t2")
    net.meet("t0")
    net.bring("t0", "t1")
    net.meet("t1")
    net.meet("t2", "t3", "hall")
    assert net.list_requests(0) == [first]
    net.meet(*net.all)
    assert net["hall"].council.ballot_box.ballots[late].accepted()
    assert net.list_requests(0) == [first]
    assert find_endorsement_ballot(net["t0"].council, net.subject, 0).id == first


@pytest.mark.parametrize(("notice", "ahead", "days"), [(0, 0, 1), (7, 30, 1), (0, 30, 5)])
def test_withheld_acceptances_and_a_false_date_leave_the_communes_their_time(notice, ahead, days):
    net = Valley(notice * DAY)
    net["t0"].ahead = 1000 * ahead * DAY
    ballot = net.ask_alone("t0")
    net.bring("t0", "hall")
    net.run(days * DAY - HOUR - 1)
    assert net.list_requests(0) == []
    net.run(1)
    assert net.list_requests(0) == [ballot]
