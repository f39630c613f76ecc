"""Tests of which operations a node restores from disk without validation, and which it validates again."""

from typing import Any

import pytest

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.batch_insert import insert_simple_operations
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.replay_summary import build_replay_summary, restore_discussion
from folkmoot_protocol.log.batch_decoding import restore_operations
from folkmoot_protocol.log.operation import Content, Envelope, decode_header
from tests.attacks.councils import leave
from tests.support.councils.account_entries import confirm_entries, write_entry
from tests.support.councils.small_councils import Person, World, attachment
from tests.support.harness.step_counter import count_instructions

ADA, BEN = Person("Ada"), Person("Ben")


def restore_operation(council: Council, envelope: Envelope) -> int | None:
    """Restore an operation from its stored form; return its position in the log, or None if it needs validation."""
    (operation,) = restore_operations([(envelope.operation.id, envelope.encode())])
    assert operation is not None
    return len(council.dag.ids) - 1 if insert_simple_operations(council, [operation]) else None


class CouncilWithCopy:
    """A council of two people, and a copy that is restored from its operations."""

    def __init__(self) -> None:
        self.world = World()
        self.world.admit(BEN, ADA)
        council = Council.found(self.world.said[0])
        assert isinstance(council, Council)
        self.again = council
        self.read = 1

    def catch_up(self) -> list[bool]:
        """Read the remaining operations into the copy; return for each whether it was restored without validation."""
        restored = []
        for envelope in self.world.said[self.read :]:
            row = restore_operation(self.again, envelope)
            restored.append(row is not None)
            if row is None:
                outcome = self.again.insert(envelope, verified=True)
                assert isinstance(outcome, InsertedOperation)
                row = outcome.row
            assert self.again.dag.ids[row] == envelope.operation.id
        self.read = len(self.world.said)
        return restored

    def same(self) -> bool:
        return self.again.digest() == self.world.council.digest() and list(self.again.items) == list(
            self.world.council.items
        )


@pytest.fixture
def shelf() -> CouncilWithCopy:
    return CouncilWithCopy()


def test_comments_are_restored_directly_and_decisions_are_validated(shelf: CouncilWithCopy) -> None:
    world = shelf.world
    assert shelf.catch_up() == [False] * 4
    proposal = world.proposal(ADA)
    comment = world.say(BEN, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=("Why?",))
    world.say(ADA, "poll.answer", {"n": 1})
    motion = world.move(BEN, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    world.assent(ADA, motion)
    world.say(ADA, "comment.write", {"on": comment, "text": 1}, (comment,), texts=("", "So."))
    assert shelf.catch_up() == [False, True, True, False, False, True]
    assert shelf.same()
    assert shelf.again.discussion.remarks == world.council.discussion.remarks
    assert shelf.again.discussion.thread == world.council.discussion.thread


@pytest.mark.parametrize(
    "body", [{"text": 0}, {"on": None}, {"text": 1}, {"text": -1}, {"text": True}, {"text": "0"}, {"more": 0}], ids=repr
)
def test_comments_without_effect_are_validated_again(shelf: CouncilWithCopy, body: dict[str, Any]) -> None:
    proposal = shelf.world.proposal(ADA)
    good = {"on": proposal, "text": 0} if body != {"text": 0} else {}
    shelf.world.say(BEN, "comment.write", {**good, **body}, (proposal,), texts=("Why?",))
    assert shelf.catch_up()[-1] is False
    assert shelf.same()
    assert shelf.again.without_effect == shelf.world.council.without_effect
    assert len(shelf.again.without_effect) == 1


def test_comment_with_an_invalid_attachment_is_validated_again(shelf: CouncilWithCopy) -> None:
    proposal = shelf.world.proposal(ADA)
    author = BEN.device_seed()
    part = (Content(b"", encode([])),)
    shelf.world.insert(
        shelf.world.draft(author, "comment.write", {"on": proposal, "text": 0}, (proposal,), contents=part)
    )
    assert shelf.catch_up()[-1] is False
    assert shelf.again.without_effect == shelf.world.council.without_effect


def test_comments_and_answers_by_a_teller_have_no_effect(shelf: CouncilWithCopy) -> None:
    world = shelf.world
    proposal = world.proposal(ADA)
    body = {"on": proposal, "text": 0}
    world.insert(world.draft(world.teller.seed, "comment.write", body, (proposal,), contents=(attachment("So."),)))
    world.insert(world.draft(world.teller.seed, "poll.answer", {}))
    assert shelf.catch_up()[-2:] == [False, True]
    assert shelf.same()


def test_operations_of_former_members_are_validated_again(shelf: CouncilWithCopy) -> None:
    world = shelf.world
    early = world.say(ADA, "poll.answer", {"n": 0})
    leave(world, BEN)
    assert world.epoch() is not None
    late = world.draft(BEN.device_seed(), "poll.answer", {"n": 1}, deps=(early,))
    world.insert(late)
    world.insert(world.draft(BEN.device_seed(), "poll.answer", {"n": 2}, deps=(late.operation.id,)))
    world.insert(world.draft(ADA.device_seed(), "poll.answer", {"n": 3}, deps=(late.operation.id,)))
    assert shelf.catch_up()[-3:] == [False, False, False]
    assert shelf.same()


def test_unusual_operations_are_left_to_the_full_validation(shelf: CouncilWithCopy) -> None:
    world = shelf.world
    shelf.catch_up()
    world.say(ADA, "poll.answer", {"n": 0})
    envelope = world.said[-1]
    again = shelf.again
    before = len(again.dag.ids)
    assert restore_operation(again, world.said[0]) is None  # a founding operation
    other = World(founder=BEN).council
    assert restore_operation(other, envelope) is None
    fields = [1, world.council.id, ADA.device(), envelope.operation.depth + 1, list(envelope.operation.deps)]
    deep = encode([*fields, envelope.operation.time, "poll.answer", {}, []])
    wrong = Envelope(decode_header(deep, bytes(64)), ())
    assert restore_operation(again, wrong) is None
    world.say(ADA, "poll.answer", {"n": 1})
    last = world.said[-1]
    assert restore_operation(again, last) is None  # its dependency is missing
    assert len(again.dag.ids) == before
    assert shelf.catch_up() == [True, True]
    assert restore_operation(again, last) is None  # it is already in the log
    assert shelf.same()


def test_batch_ends_at_the_first_operation_that_needs_validation(shelf: CouncilWithCopy) -> None:
    world, again = shelf.world, shelf.again
    proposal = world.proposal(ADA)
    shelf.catch_up()
    for number in range(3):
        world.say(BEN, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=(f"{number}",))
    world.move(BEN, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    world.say(ADA, "poll.answer", {"n": 1})
    operations = [envelope.operation for envelope in world.said[shelf.read :]]
    assert insert_simple_operations(again, iter(operations)) == 3
    assert again.dag.ids[-3:] == [operation.id for operation in operations[:3]]
    assert again.discussion.thread[proposal] == world.council.discussion.thread[proposal]
    assert insert_simple_operations(again, operations[3:]) == 0
    assert insert_simple_operations(again, operations) == 0  # they are already in the log
    assert insert_simple_operations(again, []) == 0
    shelf.read += 3
    assert shelf.catch_up() == [False, True]
    assert shelf.same()


def test_restored_book_leaves_out_entries_without_effect(shelf: CouncilWithCopy) -> None:
    world = shelf.world
    shelf.catch_up()
    hours = write_entry(world, BEN, (BEN, 60), (ADA, -60))
    confirm_entries(world, ADA, hours)
    assert shelf.catch_up() == [True, True]
    write_entry(world, BEN, (BEN, 60), (ADA, -30))
    world.say(BEN, "book.entry", {"day": "2027-03-01"})
    world.insert(world.draft(world.teller.seed, "book.sign", {"entries": [hours]}, (hours,)))
    assert shelf.catch_up() == [False, False, False]
    assert shelf.again.without_effect == world.council.without_effect
    assert shelf.again.book.balances() == world.council.book.balances() != {}
    assert shelf.same()


def test_accounting_entries_load_as_fast_as_comments(shelf: CouncilWithCopy) -> None:
    """At startup a node restores its summary of accounting entries, and computes the accounts only on demand."""
    world = shelf.world
    shelf.catch_up()
    batches, start = {}, shelf.read
    for kind in ("comments", "book"):
        for _ in range(50):
            if kind == "book":
                write_entry(world, BEN, (BEN, 60), (ADA, -60))
            else:
                world.say(
                    BEN, "comment.write", {"on": world.council.id, "text": 0}, (world.council.id,), texts=("So.",)
                )
        operations = [envelope.operation for envelope in world.said[shelf.read :]]
        assert insert_simple_operations(shelf.again, operations) == len(operations)
        batches[kind] = [operation.id for operation in operations], build_replay_summary(shelf.again, len(operations))
        shelf.read += len(operations)
    again = Council.found(world.said[0])
    assert isinstance(again, Council)
    for envelope in world.said[1:start]:
        again.insert(envelope)
    steps = {}
    for kind, (ids, summary) in batches.items():
        with count_instructions() as taken:
            restore_discussion(again, ids, summary)
        steps[kind] = taken.steps
    assert steps["book"] <= steps["comments"]
    assert len(again.book.entries()) == 50
