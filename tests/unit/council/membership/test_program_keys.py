"""Tests of programs' keys, which may only write some kinds of operations in a member's name (version 5
of the rules).
"""

import pytest

from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.members import are_program_kinds, program_message
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign
from tests.attacks.councils import copy_council, found_with_members, leave, membership, revoke
from tests.support.councils.operation_delivery import comparable_state
from tests.support.councils.program_keys import BOT, COMMENTS, Bot, draft_comment, enrol
from tests.support.councils.small_councils import Person, World, attachment, broken_rule, public_key, seed
from tests.support.harness.table_tests import for_each_row


@pytest.fixture
def street() -> tuple[World, list[Person]]:
    return found_with_members("Ben", "Cyd", rules=["folkmoot/5"], limits={"devices": 2})


def test_program_writes_what_it_may_in_its_owners_name(street: tuple[World, list[Person]]) -> None:
    world, (ada, ben, _) = street
    proposal = world.proposal(ada)
    before = draft_comment(world)
    assert broken_rule(world.insert(before)) == "standing"
    enrol(world, ben, by=ada)
    record = world.epoch()
    assert record is not None
    (effect,) = record.effects
    assert (effect["kind"], effect["kinds"], effect["membership"]) == (
        "enrol-program",
        COMMENTS,
        membership(world, ben),
    )
    body = {"on": proposal, "text": 0}
    comment = world.draft(BOT, "comment.write", body, (proposal,), contents=(attachment("It rains."),))
    assert isinstance(world.insert(comment), InsertedOperation)
    assert world.council.membership_of(comment.operation.id) == membership(world, ben)
    assert comment.operation.id not in world.council.without_effect
    # It cannot do anything else, not even what every member can.
    for kind, other in (("merge", {}), ("member.absent", {}), ("proposal.open", {"title": 0, "text": 0})):
        contents = (attachment("A bench"),) if other else ()
        assert broken_rule(world.insert(world.draft(BOT, kind, other, contents=contents))) == "standing"
    assert world.council.data()["programs"] == [[public_key(BOT), membership(world, ben), COMMENTS]]
    assert comparable_state(copy_council(world)) == comparable_state(world.council)


def test_revoked_program_cannot_write(street: tuple[World, list[Person]]) -> None:
    world, (ada, ben, _) = street
    enrol(world, ben)
    world.epoch()
    old = draft_comment(world)
    who = Bot("Ben")
    revoke(world, who, carrier=ada)
    record = world.epoch()
    assert record is not None
    assert [effect["kind"] for effect in record.effects] == ["revoke-device"]
    assert broken_rule(world.insert(draft_comment(world))) == "standing"
    assert isinstance(world.insert(old), InsertedOperation)  # it was signed before, but no one refers to it
    assert not world.council.dag.is_kept(world.council.dag.rows[old.operation.id])
    enrol(world, ben)  # A key cannot be enrolled twice.
    assert world.epoch() is None
    assert comparable_state(copy_council(world)) == comparable_state(world.council)


def test_program_that_was_revoked_before_it_was_enrolled_is_not_added(street: tuple[World, list[Person]]) -> None:
    world, (ada, ben, _) = street
    revoke(world, Bot("Ben"), carrier=ada)
    enrol(world, ben)
    assert world.epoch() is None


def test_someone_elses_program_is_not_revoked(street: tuple[World, list[Person]]) -> None:
    world, (ada, ben, _) = street
    enrol(world, ben)
    world.epoch()
    revoke(world, Bot("Ada"), carrier=ada)
    assert world.epoch() is None
    assert isinstance(world.insert(draft_comment(world)), InsertedOperation)


def test_program_ends_with_its_owners_membership_and_with_a_lost_key(street: tuple[World, list[Person]]) -> None:
    world, (ada, ben, cyd) = street
    dov = Person("Dov")
    world.admit(dov, ada, ben, cyd)
    other = seed("another bot")
    enrol(world, ben)
    enrol(world, cyd, bot=other)
    world.epoch()
    leave(world, ben)
    world.epoch()
    assert broken_rule(world.insert(draft_comment(world))) == "standing"
    who, fresh = membership(world, cyd), Person("Cyd", 1)
    effect = {"kind": "rekey", "membership": who, **fresh.enrolment(who), "replaces": cyd.key}
    world.assent(dov, world.move(ada, effect))
    assert world.epoch() is not None
    assert broken_rule(world.insert(draft_comment(world, other))) == "standing"
    assert not world.council.head.programs
    assert "programs" not in world.council.data()


def test_program_with_a_wrong_proof_or_too_many_keys_is_not_added(street: tuple[World, list[Person]]) -> None:
    world, (_, ben, cyd) = street
    enrol(world, ben, grant=bytes(64))
    enrol(world, ben, possession=bytes(64))
    assert world.epoch() is None
    for number in range(2):  # A member may have two keys, and one is her phone's.
        enrol(world, cyd, bot=seed("bot", number))
    record = world.epoch()
    assert record is not None
    assert len(record.effects) == 1


def test_phone_is_not_added_if_a_program_fills_the_device_limit(street: tuple[World, list[Person]]) -> None:
    world, (_, ben, _) = street
    enrol(world, ben)
    assert world.epoch() is not None
    who = membership(world, ben)
    keys = ben.enrolment(who, 1)
    body = {"membership": who, **{name: keys[name] for name in ("device", "grant", "possession")}}
    world.say(ben, "device.enrol", body)
    assert world.epoch() is None


def test_grant_for_a_program_cannot_enrol_a_device(street: tuple[World, list[Person]]) -> None:
    """Cyd publishes the signatures for Ben's program as those of an ordinary device, which could vote."""
    world, (_, ben, cyd) = street
    message = program_message(membership(world, ben), ben.key, public_key(BOT), COMMENTS)
    grant, possession = sign(ben.seed, ENROLMENT_DOMAIN, message), sign(BOT, POSSESSION_DOMAIN, message)
    body = {"membership": membership(world, ben), "device": public_key(BOT), "grant": grant, "possession": possession}
    world.say(cyd, "device.enrol", body)
    assert world.epoch() is None


def test_programs_need_the_newest_rules_and_kinds_that_decide_nothing(street: tuple[World, list[Person]]) -> None:
    world, (_, ben, _) = street
    assert world.council.without_effect[enrol(world, ben, ["ballot.cast"])].rule == "program-kinds"
    older, (_, ben, _) = found_with_members("Ben", "Cyd", rules=["folkmoot/4"])
    assert older.council.without_effect[enrol(older, ben)].rule == "program-rules"
    assert older.epoch() is None
    assert older.council.data()["acts"] == []


@for_each_row(
    ("kinds", "allowed"),
    [
        (["comment.write"], True),
        (["comment.write", "meeting.note", "quick.ask"], True),
        (["an.unknown-kind"], True),
        (["quick.ask", "comment.write"], False),
        (["comment.write", "comment.write"], False),
        (["ballot.cast"], False),
        (["comment.write", "motion.assent"], False),
        (["book.sign"], False),
        (["device.enrol"], False),
        (["talk.erase"], False),
        (["proposal.withdraw"], False),
        (["proposal.open"], True),
    ],
)
def test_program_may_write_but_not_decide(kinds: list[str], allowed: bool) -> None:
    assert are_program_kinds(kinds) is allowed


def test_program_that_may_suggest_cannot_write_a_version(street: tuple[World, list[Person]]) -> None:
    world, (ada, ben, _) = street
    proposal, words = world.proposal(ada), (attachment("Two stoves."),)
    enrol(world, ben, ["proposal.suggest", "talk.like", "talk.open"])
    world.epoch()

    def write(kind: str, body: dict[str, object], *needs: bytes) -> bytes:
        envelope = world.draft(BOT, kind, body, needs, contents=words)
        assert isinstance(world.insert(envelope), InsertedOperation)
        return envelope.operation.id

    suggestion, talk = (
        write("proposal.suggest", {"on": proposal, "text": 0}, proposal),
        write("talk.open", {"title": 0}),
    )
    write("talk.like", {"on": suggestion, "likes": True}, suggestion)
    council, owner = world.council, membership(world, ben)
    assert (council.annotations.operations[suggestion].author, council.talks.operations[talk].author) == (owner, owner)
    assert council.annotations.likers(suggestion, council.head.members) == [owner]
    version = {"proposal": proposal, "replaces": proposal, "text": 0}
    assert broken_rule(world.insert(world.draft(BOT, "proposal.amend", version, (proposal,), contents=words)))
