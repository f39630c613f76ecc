"""Property tests with dishonest councils: honest ones vote as they decided, and only through their delegates.

This holds whatever a lying commune or federation signs.
"""

from dataclasses import dataclass
from random import Random
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.tellers.ballot_close import CastVote
from tests.support.councils.operation_delivery import build_replica, comparable_state, deliver
from tests.support.federations.dishonest_federations import ACTS, WEIR, DishonestFederation, play_federation
from tests.support.harness.strategies import limit_examples, orders

_number = st.integers(0, 255)
quarrels = st.lists(st.tuples(st.integers(0, len(ACTS) - 1), _number, _number, _number), max_size=14).map(
    play_federation
)


@dataclass
class Stance:
    """What a commune has decided about its vote in a ballot of the federation.

    device: the device of its delegate.
    until: the end of the delegate's mandate, in ms.
    told: the instruction on how to vote.
    """

    device: bytes | None = None
    until: int = 0
    told: dict[str, Any] | None = None


def read_stance(q: DishonestFederation, index: int, ballot: bytes, epoch: int) -> Stance:
    """Return what the commune number `index` had decided, by its epoch `epoch`, about its vote in a ballot."""
    stance, delegates = Stance(), []
    for link in q.top.below[index].world.council.branch.links[: epoch + 1]:
        for effect in link.effects:
            if effect["kind"] == "mandate":
                delegates, stance.until = (
                    [(one["person"], one["device"]) for one in effect["delegates"]],
                    effect["until"],
                )
            elif effect["kind"] == "recall":
                delegates = [one for one in delegates if one[0] != effect["person"]]
            elif effect["kind"] == "instruct" and effect["ballot"] == ballot:
                stance.told = effect
    stance.device = delegates[0][1] if delegates else None
    return stance


def get_counted_votes(q: DishonestFederation, ballot: bytes) -> dict[Membership, CastVote]:
    """Return the vote of each voter that counted in a ballot of the federation."""
    found = q.top.world.council.ballot_box.ballots[ballot]
    (certified,) = found.certified.values()
    record = read_decision(certified.record)
    return {
        Membership(cast.voter): cast for cast in found.counted(found.instances[record["instance"]], record["value"])
    }


@pytest.mark.long
@limit_examples(20)
@given(quarrels)
def test_every_seat_votes_as_its_council_decided_and_only_by_its_delegates(q: DishonestFederation) -> None:
    for ballot, known in q.known.items():
        votes, asked = get_counted_votes(q, ballot), q.top.world.council.ballot_box.ballots[ballot]
        for index, seat in enumerate(q.top.seats[:WEIR]):
            stance, vote = read_stance(q, index, ballot, known[seat]), votes.get(Membership(seat))
            split: list[Any] = [] if stance.told is None else stance.told.get("split", [])
            whole = split[0][2] if len(split) == 1 else None
            if asked.endorsing:
                assert (None if vote is None else vote.choice) == whole
            elif split:
                assert vote is not None
                assert vote.device == b""
                assert whole is None or vote.choice == whole
            elif vote is not None:
                assert vote.device == stance.device
                assert stance.until >= asked.body.deadline
                assert stance.told is None or vote.choice in stance.told["allowed"]
        # A commune that lies has one vote, under its own name.
        liar = votes.get(Membership(q.top.seats[WEIR]))
        own = {one.device(n) for one in q.top.below[WEIR].people for n in (5, 6, 7)}
        assert liar is None or liar.device in own | {b""}


@pytest.mark.long
@limit_examples(15)
@given(quarrels, orders)
def test_in_any_order_nodes_agree_on_seats_votes_and_texts_in_force(q: DishonestFederation, order: Random) -> None:
    council, envelopes = q.top.world.council, q.top.world.said
    for index, seat in enumerate(q.top.seats[:WEIR]):
        link = council.head.seats[seat]
        assert link.digest == q.top.below[index].world.council.branch.links[link.number].digest
    shuffled = envelopes[1:] + order.sample(envelopes, len(envelopes) // 3)
    order.shuffle(shuffled)
    other = build_replica(envelopes[0])
    deliver(other, shuffled)
    assert comparable_state(other) == comparable_state(council)
    for ballot in q.known:
        mine, theirs = (one.ballot_box.ballots[ballot].certified for one in (council, other))
        assert {k: v.record for k, v in mine.items()} == {k: v.record for k, v in theirs.items()}


@pytest.mark.long
@limit_examples(15)
@given(quarrels)
def test_only_texts_endorsed_by_most_councils_and_most_people_are_in_force(q: DishonestFederation) -> None:
    council = q.top.world.council
    for link in council.branch.links:
        for effect in link.effects:
            if effect["kind"] != "in-force":
                continue
            votes, roll = get_counted_votes(q, effect["ballot"]), council.ballot_box.ballots[effect["ballot"]].roll
            yes = {voter for voter, cast in votes.items() if cast.choice == "yes"}
            people = {voter: member.seat.people or 1 for voter, member in roll.items() if member.seat is not None}
            assert len(yes) * 2 > len(people)
            assert sum(people[voter] for voter in yes) * 2 > sum(people.values())
