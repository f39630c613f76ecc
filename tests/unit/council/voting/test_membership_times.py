"""Tests of how offline, late or dishonest tellers record who joined or left during a vote (rules version 4)."""

from itertools import product
from typing import Any

import pytest

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operations.members import leave_message
from folkmoot_protocol.council.voting.ballot import hash_repeatedly
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.keys import LEAVE_DOMAIN, sign
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment, seal_boxes
from tests.attacks.councils import found_with_members, membership
from tests.support.councils.changing_rolls import RULES, assert_verifiable, readmit
from tests.support.councils.council_replicas import Computers
from tests.support.councils.roll_changes import rekey
from tests.support.councils.small_councils import Invitation, Person, Teller, seed
from tests.support.harness.case_selection import select_cases

HALLS = tuple(Teller(name) for name in ("hall", "barn", "mill", "weir"))
HALF = {"question": {"rule": "majority-absolute/1"}}
HOUR, DAY = 3_600, 86_400


class VotingCouncil:
    """A council of Ada, Ben, Cyd, Dov and Eve, unless others are named. Votes last ten minutes."""

    def __init__(self, *others: str, halls: int = 1, **charter: Any) -> None:
        terms = {**RULES, **charter}
        self.world, self.people = found_with_members(
            *(others or ("Ben", "Cyd", "Dov", "Eve")), halls=HALLS[:halls], **terms
        )
        self.invitation: Invitation = self.world.invite(self.people[0], 4)
        self.net = Computers(self.world, "ada")

    def ask(self, seconds: int = 600, **more: Any) -> bytes:
        return self.net.ask("ada", self.people[0], seconds, **{**HALF, **more})

    def say(self, ballot: bytes, *choices: str) -> None:
        for who, choice in zip(self.people, choices, strict=False):
            self.net.cast("ada", who, ballot, choice)

    def leave(self, who: Person) -> None:
        grant = sign(who.seed, LEAVE_DOMAIN, leave_message(self.world.council.id, membership(self.world, who)))
        self.net.say("ada", who, "member.leave", {"grant": grant})

    def back(self, who: Person, *by: Person) -> bytes:
        return readmit(self.net, who, 1, *by, invitation=self.invitation)

    def off(self, *names: str) -> None:
        for name in names:
            self.net[name].on = False

    def result(self, ballot: bytes) -> tuple[int, int, bool]:
        """Run until the ballot is counted.

        Return how many could vote, how many voted, and whether the first option was elected.
        """
        self.net.run(3 * DAY)
        self.net.sync()
        council = self.net["ada"].council
        state = council.ballot_box.ballots[ballot]
        assert state.certified, "no result"
        record = read_decision(state.certified[max(state.certified)].record)
        envelopes = [self.net["ada"].program.decode_envelope(data) for data in self.net["ada"].log]
        assert_verifiable(council, envelopes, ballot)
        return record["people"], record["voted"], record["result"]["elected"] == [0]


@pytest.mark.slow
@pytest.mark.parametrize("when", ["while it is off", "once it is on"])
@pytest.mark.parametrize(("halls", "off"), [(1, 1), (4, 4), (4, 2)])
def test_a_member_who_leaves_after_the_promised_end_is_still_counted(halls: int, off: int, when: str) -> None:
    """Three of five vote yes. The vote is extended because tellers are offline. Then Eve, who voted yes, leaves.

    halls: how many tellers there are.
    off: how many of them are offline at the end.
    when: whether Eve leaves before or after they return.
    """
    house = VotingCouncil(halls=halls)
    ballot = house.ask()
    house.net.run(60)
    house.say(ballot, "yes", "yes", "no", "no", "yes")
    house.net.run(30)
    sleepers = [f"t{number}" for number in range(off)]
    house.off(*sleepers)
    house.net.run(HOUR)
    if when == "while it is off":
        house.leave(house.people[4])
        house.net.run(60)
    for name in sleepers:
        house.net.wake(name)
    if when == "once it is on":
        house.net.run(HOUR)
        house.leave(house.people[4])
    assert house.result(ballot) == (5, 5, True)


def test_teller_that_missed_the_end_excludes_only_members_who_left_before_it() -> None:
    house = VotingCouncil()
    ballot = house.ask()
    house.net.run(60)
    house.say(ballot, "yes", "yes", "no")
    house.net.run(30)
    house.off("t0")
    house.leave(house.people[3])
    house.net.run(HOUR)
    house.leave(house.people[4])
    house.net.run(60)
    house.net.wake("t0")
    assert house.result(ballot) == (4, 3, False), "Dov left before the end, Eve after it"


@pytest.mark.slow
def test_a_late_close_by_one_teller_does_not_let_departures_change_the_result() -> None:
    """Three of seven vote yes, and two who did not vote leave seconds after the end. One teller closes late."""
    house = VotingCouncil("Ben", "Cyd", "Dov", "Eve", "Fay", "Gil", halls=4)
    ballot = house.ask()
    house.net.run(60)
    house.say(ballot, "yes", "yes", "yes", "no", "no")
    house.net.run(house.net["ada"].council.ballot_box.ballots[ballot].body.deadline / 1000 - house.net.now / 1000 - 1)
    house.off("t3")
    house.net.run(2)
    for who in house.people[5:]:
        house.leave(who)
    house.net.run(6)
    house.net.wake("t3")
    assert house.result(ballot) == (7, 5, False)


@pytest.mark.slow
@pytest.mark.parametrize("leaves", ["never", "before the first end", "after it"])
def test_a_member_who_returns_during_the_vote_is_counted(leaves: str) -> None:
    house = VotingCouncil()
    eve = house.people[4]
    ballot = house.ask()
    house.net.run(60)
    house.say(ballot, "yes", "yes", "no", "no")
    house.net.run(30)
    if leaves == "before the first end":
        house.leave(eve)
        house.net.run(30)
    house.off("t0")
    house.net.run(HOUR)
    house.net.wake("t0")
    house.net.run(600)
    if leaves == "after it":
        house.leave(eve)
        house.net.run(600)
    if leaves != "never":
        house.back(eve, *house.people[:4])
        house.net.run(600)
    house.net.cast("ada", eve, ballot, "yes", device=int(leaves != "never"))
    assert house.result(ballot) == (5, 5, True)


@pytest.mark.parametrize("off", [False, True], ids=["hall on", "hall off"])
def test_a_vote_counts_if_its_voter_left_and_returned_while_the_hall_was_offline(off: bool) -> None:
    house = VotingCouncil()
    if off:
        house.off("t0")
    ballot = house.ask(2 * HOUR)
    house.net.run(60)
    house.say(ballot, "yes", "yes", "no", "no", "yes")
    house.leave(house.people[4])
    house.net.run(60)
    house.back(house.people[4], *house.people[:4])
    house.net.run(60)
    if off:
        house.net.wake("t0")
    assert house.result(ballot) == (5, 5, True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("how", "anew"),
    select_cases(product(["late", "again"], [False, True]), in_ci=[("late", False), ("again", False), ("late", True)]),
)
def test_accepting_a_ballot_during_a_members_absence_keeps_her_vote(how: str, anew: bool) -> None:
    house = VotingCouncil(halls=4)
    eve = house.people[4]
    if how == "late":
        house.off("t3")
    ballot = house.ask(2 * HOUR)
    house.net.run(60)
    house.say(ballot, "yes", "yes", "no", "no", "yes")
    house.net.run(60)
    house.leave(eve)
    house.net.run(600)
    if how == "late":
        house.net.wake("t3")
    else:
        house.net.tell("ada", HALLS[3].seed, "teller.accept", {"ballot": ballot, "commitment": bytes(32)}, ballot)
    house.net.run(600)
    house.back(eve, *house.people[:4])
    house.net.run(600)
    if anew:
        house.net.cast("ada", eve, ballot, "yes", device=1)
    assert house.result(ballot) == (5, 5, True)


@pytest.mark.slow
@pytest.mark.parametrize("late", [False, True], ids=["all on time", "one late"])
def test_a_member_with_new_keys_votes_though_a_teller_is_offline(late: bool) -> None:
    house = VotingCouncil(halls=4)
    fresh = Person("Eve", 1)
    if late:
        house.off("t3")
    ballot = house.ask(2 * HOUR)
    house.net.run(600)
    house.net.agree("ada", house.people[:4], rekey(house.world, house.people[4], fresh))
    house.net.run(600)
    if late:
        house.net.wake("t3")
    house.say(ballot, "yes", "yes", "no", "no")
    house.net.cast("ada", fresh, ballot, "yes")
    assert house.result(ballot) == (5, 5, True)


def test_a_member_admitted_while_the_hall_is_offline_joins_an_earlier_vote() -> None:
    """A vote begins when the only teller agrees to count it. Before that, Gil joins and Eve gets new keys."""
    house = VotingCouncil()
    fresh, gil = Person("Eve", 1), Person("Gil")
    house.off("t0")
    ballot = house.ask(2 * HOUR)
    house.net.run(600)
    house.net.agree("ada", house.people[:4], rekey(house.world, house.people[4], fresh))
    request = readmit(house.net, gil, 0, *house.people[:4], invitation=house.invitation)
    house.net.run(600)
    house.net.wake("t0")
    house.net.run(60)
    assert request in house.net["ada"].council.ballot_box.ballots[ballot].roll
    house.say(ballot, "yes", "yes", "no", "no")
    house.net.cast("ada", fresh, ballot, "yes")
    assert house.result(ballot) == (6, 5, False)


def test_vote_begins_even_if_the_tellers_cannot_sign_an_epoch() -> None:
    """Two of three tellers are offline while Gil is admitted, so they cannot sign his admission.

    The third waits for that only for a moment before it agrees to count a vote.
    """
    house = VotingCouncil(halls=3)
    house.off("t1", "t2")
    readmit(house.net, Person("Gil"), 0, *house.people, invitation=house.invitation)
    ballot = house.ask(HOUR)
    house.net.run(5)
    held = house.net["ada"].council.ballot_box.ballots[ballot]
    house.say(ballot, "yes")
    assert not held.accepts
    house.net.run(10)
    assert len(held.accepts) == 1


@pytest.mark.slow
def test_one_lying_teller_cannot_remove_or_add_voters() -> None:
    """A teller falsely reports that Eve, who left and returned, is gone, and that Gil joined before the vote."""
    house = VotingCouncil(halls=4)
    eve, gil = house.people[4], Person("Gil")
    ballot = house.ask(2 * HOUR)
    house.net.run(60)
    house.say(ballot, "yes", "yes", "no", "no", "yes")
    house.leave(eve)
    gil_id = readmit(house.net, gil, 0, *house.people[:4], invitation=house.invitation)
    house.net.run(600)
    house.net.cast("ada", gil, ballot, "no")
    tasks = house.net["t3"].duty._ballots
    false_changes = sorted((membership(house.world, eve), gil_id))
    heads_without_eve = house.net["ada"].council.heads()
    house.back(eve, *house.people[:4])
    house.net.run(600)
    house.off("t3")
    state = house.net["ada"].council.ballot_box.ballots[ballot]
    house.net.run(state.body.deadline / 1000 - house.net.now / 1000 + 1)
    (accept,) = [id for id, (teller, _) in state.accepts.items() if teller == HALLS[3].key]
    body = {
        "ballot": ballot,
        "instance": 0,
        "casts": 0,
        "nonce": tasks._compute_nonce(state, 0),
        "at": house.net.now,
        "attended": True,
    }
    assert hash_repeatedly(body["nonce"], 1) == state.accepts[accept][1]
    part = encode([[], false_changes])
    lie = house.net.draft(
        "ada", HALLS[3].seed, "teller.close", body, (accept, *heads_without_eve), (Content(b"", part),), alone=True
    )
    house.net.enter("ada", lie)
    assert lie.operation.id in state.instances[0].closes
    assert house.result(ballot) == (5, 5, True)


@pytest.mark.slow
@pytest.mark.parametrize("told", ["who is here", "who came later", "nobody", "not a list"])
def test_close_with_false_membership_changes_is_refused(told: str) -> None:
    house = VotingCouncil()
    gil = Person("Gil")
    ballot = house.ask()
    house.net.run(60)
    gil_id = readmit(house.net, gil, 0, *house.people, invitation=house.invitation)
    house.net.run(60)
    state, tasks = house.net["ada"].council.ballot_box.ballots[ballot], house.net["t0"].duty._ballots
    house.off("t0")
    (accept,) = state.accepts
    people = {
        "who is here": [membership(house.world, house.people[1])],
        "who came later": [gil_id],
        "nobody": [bytes(32)],
    }
    part = encode([[], people[told]] if told in people else [[], [], []])
    body = {
        "ballot": ballot,
        "instance": 0,
        "casts": 0,
        "nonce": tasks._compute_nonce(state, 0),
        "at": 0,
        "attended": True,
    }
    close = house.net.draft("ada", HALLS[0].seed, "teller.close", body, (accept,), (Content(b"", part),))
    house.net.enter("ada", close)
    refusal = house.net["ada"].council.without_effect.get(close.operation.id)
    # Only tellers can know that a member joined after the vote began.
    assert (None if refusal is None else refusal.rule) == {"who came later": None, "not a list": "casts"}.get(
        told, "close-people"
    )


@pytest.mark.slow
def test_superseded_votes_are_dropped_first_if_a_close_cannot_list_all() -> None:
    """A hidden vote is opened when the council has three members, and seven can vote in the end.

    Each changes her vote as often as allowed, which is more than a teller can list.
    """
    house = VotingCouncil("Ben", "Cyd")
    days = list(range(100))
    question = {"rule": "approval/1", "options": [f"Day {number}" for number in days]}
    house.off("t0")
    ballot = house.ask(2 * HOUR, question=question, hidden=True)
    newcomers = [Person(name) for name in ("Dov", "Eve", "Fay", "Gil")]
    for who in newcomers:
        readmit(house.net, who, 0, *house.people, invitation=house.invitation)
    house.net.run(60)
    house.net.wake("t0")
    house.net.run(60)
    state = house.net["ada"].council.ballot_box.ballots[ballot]
    assert len(state.roll) == 7
    for who in (*house.people, *newcomers):
        last: tuple[bytes, ...] = ()
        for revision in range(state.share):
            choice = days if revision + 1 < state.share else [0]
            salt = seed("salt", who.name, revision)[:16]
            body = {
                "ballot": ballot,
                "revision": revision,
                "choice": None,
                "commitment": compute_commitment(salt, choice),
                "boxes": 0,
            }
            full_body = {**body, "replaces": last[0]} if last else body
            last = (
                house.net.say(
                    "ada",
                    who,
                    "ballot.cast",
                    full_body,
                    ballot,
                    *last,
                    parts=(seal_boxes((HALLS[0].key,), salt, choice),),
                ),
            )
            assert last[0] not in house.net["ada"].council.without_effect
    house.net.run(3 * DAY)
    record = read_decision(state.certified[max(state.certified)].record)
    assert (record["people"], record["voted"]) == (7, 7)
    assert record["result"]["rounds"][0]["sums"][:2] == [7, 0]
