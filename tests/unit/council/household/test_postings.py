"""Tests of postings, operations that every node stores without checking what they mean.

They must build on the operations that they name, and are listed in the order of the log.
"""

import msgspec

from folkmoot_protocol.council.household.postings import Posting, Postings
from folkmoot_protocol.council.operations.base import Bytes32, Index, PostingBody
from folkmoot_protocol.ids import Membership
from tests.support.councils.small_councils import World, seed

ADA = Membership(seed("Ada"))


class Offer(PostingBody, frozen=True):
    title: Index


class Reply(PostingBody, frozen=True):
    offer: Bytes32
    others: list[Bytes32] = msgspec.field(default_factory=list)


def test_named_operations_must_be_deps() -> None:
    postings, one, other = Postings(), seed("one"), seed("other")
    assert postings.judge(Offer(0), (), ADA) is None
    assert postings.judge(Reply(one, [other]), (one, other), ADA) is None
    for reply in (Reply(other), Reply(one, [other])):
        refusal = postings.judge(reply, (one,), ADA)
        assert refusal is not None
        assert refusal.rule == "posting"


def test_postings_of_one_kind_are_listed_in_the_order_of_the_log() -> None:
    postings = Postings()
    first, second = (Posting(seed(name), depth, 0, ADA, Offer(0)) for name, depth in (("a", 1), ("b", 2)))
    reply = Posting(seed("c"), 3, 0, ADA, Reply(first.id))
    for one in (reply, second, first):
        postings.add(one)
    assert postings.list(Offer) == [first, second]
    assert postings.list(Reply) == [reply]
    before = postings.changes
    postings.discard(second.id)
    postings.discard(second.id)
    assert postings.changes == before + 1
    assert postings.list(Offer) == [first]


def test_council_without_postings_lists_none() -> None:
    assert World().council.postings.list(Offer) == []
