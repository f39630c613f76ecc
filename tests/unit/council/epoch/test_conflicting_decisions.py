"""Tests of two decisions about the same subject, by motion or by vote, under version 3 of the council's rules."""

from typing import Any

import pytest

from folkmoot_protocol.council.charter import SECRET_RULES
from folkmoot_protocol.council.operations.base import LATEST
from folkmoot_protocol.council.operations.seats import ElectDelegates, Mandated
from tests.attacks.councils import leave, membership, remove
from tests.support.councils.deciding_councils import PLAIN, V3World, cashier_effect
from tests.support.councils.roll_changes import sign_due_changes
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Teller, default_rules
from tests.support.federations.federations import make_delegate
from tests.vectors.council_histories import cast_in_ballot, charter_change, decide, open_ballot, run_tellers

ABOVE = bytes([7]) * 32
NOBODY = {"rule": "approval/1", "options": ["Ben", "nobody"]}


def found_council_of_nine() -> V3World:
    """Return a council of nine members, of whom five must agree to fill an office, and six to remove someone."""
    return V3World("Ben", "Cyd", "Dov", "Eve", "Fay", "Gus", "Hal", "Ida")


def hold_simultaneous_votes(
    street: V3World, effects: list[tuple[dict[str, Any], tuple[bytes, ...]]], title: str
) -> list[bytes]:
    """Hold votes on these changes that end in the same minute, in which everyone votes yes. Return their ids.

    effects: each change, with the operations to which it refers. title: the beginning of the votes' titles.
    """
    world, deadline = street.world, street.world.clock + 600_000
    ballots = []
    for effect, needs in effects:
        terms = {"epoch": world.council.head.digest, "question": PLAIN, "deadline": deadline, "effect": effect}
        ballots.append(
            world.say(world.founder, "ballot.open", {"title": 0, **terms}, needs, texts=(f"{title} {len(ballots)}",))
        )
        street.tell_accepted()
    for ballot in ballots:
        street.say(ballot, *["yes"] * len(street.people))
    run_tellers(world, street.duty, 900)
    return ballots


# --- motions rejected by a vote ----------------------------------------------------------------------------


def test_a_candidate_who_lost_is_not_elected_by_one_late_assent() -> None:
    street = found_council_of_nine()
    motion = street.decide(4, cashier_effect(street, "Ben"))
    election = {"kind": "elect", "office": "Cashier", "candidates": [street.ids["Ben"], None]}
    ballot = street.vote(election, **NOBODY)
    street.say(ballot, *[[1]] * 9)
    assert street.end(ballot)["kind"] == "decision"
    street.world.assent(street.people[4], motion)
    assert street.sleep() == []
    for person in street.people[:4]:  # They assent again, now that they know the result.
        street.world.assent(person, motion)
    assert street.sleep() == ["office"]


def test_a_yes_in_a_hidden_vote_keeps_the_earlier_assent() -> None:
    """Four members agree to a motion, and vote yes to the same change in a hidden vote, which is lost.

    Then a fifth member changes her mind and agrees to the motion, which is enough.
    """
    street = found_council_of_nine()
    motion = street.decide(4, cashier_effect(street, "Ben"))
    ballot = open_ballot(street.world, street.duty, PLAIN, effect=cashier_effect(street, "Ben"), hidden=True)
    for person, choice in zip(street.people, ["yes"] * 4 + ["no"] * 5, strict=True):
        street.hide(ballot, person, choice)
    assert street.end(ballot)["kind"] == "decision"
    street.world.assent(street.people[8], motion)
    assert street.sleep() == ["office"]


@pytest.mark.parametrize(("choices", "after"), [(["yes", "no", "no"], []), (["yes", "yes", "no"], ["office"])])
def test_a_motion_rejected_in_secret_is_not_decided_by_one_late_assent(choices: list[str], after: list[str]) -> None:
    """A secret vote rejects the change that the motion proposes. No one knows who voted against it, so everyone who
    voted has to agree again.
    """
    council = SecretCouncil("Ben", "Cyd", "Dov", "Eve", rules=["folkmoot/3", SECRET_RULES])
    world, people = council.world, council.people
    effect = {"kind": "office", "office": "Cashier", "members": [membership(world, people[1])]}
    motion = decide(world, people[:2], effect)
    ballot = council.open({"rule": "majority-absolute/1"}, effect=effect)
    for person, choice in zip(people, choices, strict=False):
        council.vote(ballot, person, choice)
    council.run(900)
    assert council.result(ballot)["outcome"] == "decided"
    ended = world.council.ended(world.council.pending().motions[motion], motion)
    assert ended == (None if after else "decided")  # its readers may have supported it
    world.assent(people[4], motion)
    assert sign_due_changes(world) == after


def test_an_election_by_few_without_a_winner_does_not_undo_a_larger_decision() -> None:
    street = found_council_of_nine()
    election = {"kind": "elect", "office": "Cashier", "candidates": [street.ids["Ben"], None]}
    ballot = street.vote(election, **NOBODY)
    street.say(ballot, *[[1]] * 4)
    street.decide(5, cashier_effect(street, "Ben"))
    again = street.decide(4, cashier_effect(street, "Cyd"))
    assert street.end(ballot)["kind"] == "decision"
    street.world.assent(street.people[4], again)
    assert street.sleep() == ["office"]
    assert street.holder() == "Cyd"


def test_a_delegate_whom_everyone_rejected_is_not_chosen_by_one_more_assent() -> None:
    """A motion and a vote name the same delegate. They differ only in the minute from which the mandate is valid.

    So they concern the same choice, and the vote also rejects the motion.
    """
    street = found_council_of_nine()
    world, people = street.world, street.people
    decide(world, people, {"kind": "join", "parent": ABOVE})
    street.sleep()
    delegates = [make_delegate(people[1], world.council.id, ABOVE)]
    motion = street.decide(4, Mandated(ABOVE, delegates, 1000, LATEST - 1).data())
    ballot = street.vote(Mandated(ABOVE, delegates, 2000, LATEST).data())
    street.say(ballot, *["no"] * 9)
    assert street.end(ballot)["kind"] == "decision"
    world.assent(people[4], motion)
    assert street.sleep() == []
    again = street.decide(4, Mandated(ABOVE, delegates, 1000, LATEST).data())
    ballot = street.vote(ElectDelegates(ABOVE, [*delegates, None], 2000, LATEST).data(), **NOBODY)
    street.say(ballot, *[[1]] * 9)
    assert street.end(ballot)["kind"] == "decision"
    world.assent(people[4], again)
    assert street.sleep() == []


def test_tellers_whom_everyone_rejected_are_not_chosen_by_one_more_assent() -> None:
    """A motion and a vote name the same computers as tellers. A computer's addresses can change every day.

    So different addresses do not make it a different choice, and the vote also rejects the motion.
    """
    street = found_council_of_nine()
    world, people = street.world, street.people

    def tellers_effect(**more: Any) -> dict[str, Any]:
        tellers = [{**Teller("barn").keys(world.council.id), **more}]
        return {"kind": "tellers", "profile": "1", "tellers": tellers, "replaces": world.council.head.tellers_digest()}

    motion = street.decide(4, tellers_effect(addresses=["/ip4/192.0.2.1/tcp/4747"]))
    ballot = street.vote(tellers_effect())
    street.say(ballot, *["no"] * 9)
    assert street.end(ballot)["kind"] == "decision"
    world.assent(people[4], motion)
    assert street.sleep() == []


def test_an_adopted_text_is_not_erased_by_one_more_assent() -> None:
    street = found_council_of_nine()
    world, people = street.world, street.people
    text = world.proposal(people[1])
    motion = world.move(people[0], {"kind": "erase", "operation": text, "attachment": 1}, (text,))
    for person in people[1:4]:
        world.assent(person, motion)
    decide(world, people, {"kind": "adopt", "proposal": text, "version": text}, (text,))
    world.assent(people[4], motion)
    assert street.sleep() == ["adopt"]
    for person in people[:4]:
        world.assent(person, motion)
    assert street.sleep() == ["erase"]


@pytest.mark.parametrize(("choice", "gone"), [("yes", {1}), ("no", {0, 1})])
def test_a_text_under_vote_keeps_its_title(choice: str, gone: set[int]) -> None:
    """Cyd improved the text of Ben's proposal. Ben erases his own version while the others vote on hers."""
    street = found_council_of_nine()
    world, people = street.world, street.people
    text = world.proposal(people[1])
    body = {"proposal": text, "replaces": text, "text": 0}
    better = world.say(people[2], "proposal.amend", body, (text,), texts=("Better.",))
    ballot = street.vote({"kind": "adopt", "proposal": text, "version": better}, better)
    street.say(ballot, *[choice] * 9)
    world.say(people[1], "talk.erase", {"operation": text, "attachments": [0, 1]}, (text,))
    assert world.council.erased(text) == {1}
    street.end(ballot)
    assert world.council.erased(text) == gone


# --- two votes at once --------------------------------------------------------------------------------------


@pytest.mark.parametrize(("title", "in_order"), [("a", True), ("d", False)])
@default_rules("folkmoot/3")
def test_the_later_opened_of_two_simultaneous_votes_wins(title: str, in_order: bool) -> None:
    """The ids of ballots are random, so they must not decide which of the two votes counts."""
    street = found_council_of_nine()
    first, second = hold_simultaneous_votes(
        street, [(cashier_effect(street, name), ()) for name in ("Ben", "Cyd")], title
    )
    assert (first < second) is in_order
    assert street.holder() == "Cyd"


@pytest.mark.parametrize(("title", "in_order"), [("f", True), ("a", False)])
@default_rules("folkmoot/3")
def test_the_first_opened_of_two_votes_on_one_text_wins(title: str, in_order: bool) -> None:
    """Each vote is on another version of the text. The second version does not build on the adoption of the first, so
    it must not replace it.
    """
    street = found_council_of_nine()
    world, people = street.world, street.people
    text = world.proposal(people[1])
    body = {"proposal": text, "replaces": text, "text": 0}
    version = world.say(people[2], "proposal.amend", body, (text,), texts=("Better.",))
    effects = [({"kind": "adopt", "proposal": text, "version": one}, (one,)) for one in (text, version)]
    first, second = hold_simultaneous_votes(street, effects, title)
    assert (first < second) is in_order
    assert world.council.head.adopted[text].version == text


# --- duplicate decisions ------------------------------------------------------------------------------------


def test_a_vote_on_a_matter_decided_meanwhile_reports_that_it_changes_nothing() -> None:
    """The message about the vote must not claim that the council decided differently, since the earlier decision was
    the same.
    """
    street = found_council_of_nine()
    world, people = street.world, street.people
    text = world.proposal(people[1])
    barn = {"profile": "1", "tellers": [Teller("barn").keys(world.council.id)]}
    effects = [
        (cashier_effect(street, "Ben"), ()),
        ({"kind": "adopt", "proposal": text, "version": text}, (text,)),
        (charter_change(world, purpose="another"), ()),
        ({"kind": "tellers", **barn, "replaces": world.council.head.tellers_digest()}, ()),
    ]
    outcomes = []
    for effect, needs in effects:
        ballot = street.vote(effect, *needs)
        street.say(ballot, *["yes"] * 9)
        decide(world, people, effect, needs)
        if effect["kind"] == "tellers":
            run_tellers(world, street.duty, 900, "teller.certify")
            world.tellers = (Teller("hall"), Teller("barn"))
            street.sleep()
        outcomes.append(street.end(ballot))
    assert [effect["kind"] for effect in outcomes] == ["office", "lapse", "lapse", "lapse"]
    assert {effect["why"] for effect in outcomes[1:]} == {"the same was decided already"}


def test_newly_chosen_tellers_can_be_replaced_before_their_term_begins() -> None:
    street = found_council_of_nine()
    world, people = street.world, street.people
    world.tellers = tuple(map(Teller, ("hall", "barn", "mill")))
    for teller in world.tellers[1:]:
        named = {"profile": "1", "tellers": [teller.keys(world.council.id)]}
        decide(world, people, {"kind": "tellers", **named, "replaces": world.council.coming().tellers_digest()})
    assert street.sleep() == ["tellers", "tellers"]
    assert [teller.key for teller in world.council.head.tellers] == [Teller("mill").key]


# --- former members -----------------------------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.parametrize("awake", [False, True])
@pytest.mark.parametrize("how", ["removed", "gone"])
@default_rules("folkmoot/3")
def test_a_removed_or_departed_member_does_not_decide_a_vote(how: str, awake: bool) -> None:
    """A member has voted in one of two votes, and then leaves or is removed. If the teller had been online, she could
    not have voted in the other any more. Her earlier vote counts. how: whether she was removed or left.
    """
    street = found_council_of_nine()
    world, people = street.world, street.people
    eve, others = people[4], [*people[:4], *people[5:]]
    before, after = street.vote(cashier_effect(street, "Ben")), street.vote(cashier_effect(street, "Cyd"))
    for ballot in (before, after):
        for person, choice in zip(others, ["yes", "yes", "no", "no"], strict=False):
            cast_in_ballot(world, ballot, person, choice)
    cast_in_ballot(world, before, eve, "yes")
    if how == "removed":
        remove(world, eve, *others)
    else:
        leave(world, eve)
    if not awake:
        cast_in_ballot(world, after, eve, "yes")
    else:
        street.sleep()
    assert street.end(before)["kind"] == "office"
    assert street.record(after)["voted"] == 4
