"""Tests of replay summaries, in which a node stores the effect of comments.

A council that is restored from them must equal one that is read from the log.
"""

from collections.abc import Iterator
from copy import deepcopy

import msgspec
import pytest

from folkmoot_protocol.council.batch_insert import insert_simple_operations
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.replay_summary import (
    SUMMARY_VERSION,
    ReplaySummary,
    build_replay_summary,
    restore_discussion,
)
from folkmoot_protocol.ids import digest
from tests.attacks.councils import leave
from tests.support.councils.account_entries import confirm_entries, record_bill, write_entry
from tests.support.councils.small_councils import Person, World, small_charter

ADA, BEN = Person("Ada"), Person("Ben")


@pytest.fixture
def world() -> World:
    """A council of two members who write comments and accounting entries and adopt a proposal, before Ben leaves."""
    world = World(charter=small_charter(rules=["folkmoot/1"]))
    world.admit(BEN, ADA)
    proposal = world.proposal(ADA)
    for number in range(3):
        world.say(BEN, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=(f"{number}",))
        world.say(ADA, "poll.answer", {"n": number})
    motion = world.move(BEN, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    world.assent(ADA, motion)
    world.epoch()
    comment = world.say(ADA, "comment.write", {"on": proposal, "text": 1}, (proposal,), texts=("", "So."))
    hours = write_entry(world, BEN, (BEN, 60), (ADA, -60))
    confirm_entries(world, ADA, hours)
    record_bill(world, BEN, 3000, ADA)
    leave(world, BEN)
    world.epoch()
    world.say(ADA, "comment.write", {"on": comment, "text": 0}, (comment,), texts=("And now?",))
    return world


def load_council(world: World, saved: Iterator[ReplaySummary] | None = None) -> tuple[Council, list[ReplaySummary]]:
    """Build a council from its log, and return it with the replay summaries that were built on the way.

    saved: summaries from which to restore the council instead; no new ones are built then.
    """
    council = Council.found(world.said[0])
    assert isinstance(council, Council)
    summaries = []
    done = 1
    while done < len(world.said):
        if saved is None:
            count = insert_simple_operations(council, [envelope.operation for envelope in world.said[done:]])
            summaries.append(build_replay_summary(council, count))
        else:
            summary = next(saved)
            count = len(summary)
            restore_discussion(
                council, [envelope.operation.id for envelope in world.said[done : done + count]], summary
            )
        done += count
        for envelope in world.said[done : done + 1]:
            assert isinstance(council.insert(envelope), InsertedOperation)
            done += 1
    return council, summaries


def test_council_restored_from_summaries_equals_the_original(world: World) -> None:
    replayed, summaries = load_council(world)
    assert sum(map(len, summaries)) > 6
    saved = msgspec.msgpack.encode(summaries)
    restored, _ = load_council(world, iter(msgspec.msgpack.decode(saved, type=list[ReplaySummary])))
    assert restored.digest() == replayed.digest() == world.council.digest()
    assert list(restored.items) == list(replayed.items)
    assert restored.heads() == replayed.heads()
    assert vars(restored.dag).keys() == vars(replayed.dag).keys()
    for name in vars(replayed.dag).keys() - {"_items", "_pasts"}:
        assert getattr(restored.dag, name) == getattr(replayed.dag, name), name
    assert restored.discussion.remarks == replayed.discussion.remarks
    assert restored.discussion.thread == replayed.discussion.thread
    assert restored.book.entries() == replayed.book.entries() == world.council.book.entries()
    assert restored.book.bills() == world.council.book.bills()
    assert restored.book.balances() == world.council.book.balances() != {}
    # The restored council accepts the next operation like the original.
    world.say(ADA, "comment.write", {"on": world.said[-1].operation.id, "text": 0}, texts=("More.",))
    assert isinstance(restored.insert(world.said[-1]), InsertedOperation)
    assert restored.digest() == world.council.digest()


def test_a_changed_summary_format_needs_a_new_version(world: World) -> None:
    _, summaries = load_council(world)
    # Old summaries are on users' disks. If this fails, raise SUMMARY_VERSION and update both values. If only the
    # fixture changed, the format is the same: update just the digest.
    assert (SUMMARY_VERSION, digest(msgspec.msgpack.encode(summaries)).hex()[:16]) == (5, "af900c5fac5e02ba")


def test_a_copy_of_a_council_is_independent_of_the_original(world: World) -> None:
    copied = deepcopy(world.council)
    before = copied.digest()
    proposal = world.proposal(ADA)
    world.move(ADA, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    world.epoch()
    assert copied.digest() == before != world.council.digest()
    for envelope in world.said[len(copied.dag.ids) :]:
        assert isinstance(copied.insert(envelope), InsertedOperation)
    assert copied.digest() == world.council.digest()
    assert copied.book.entries() == world.council.book.entries()
