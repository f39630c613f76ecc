"""Tests of Negentropy V1, with which nodes compare their logs: test vectors, size limits, and messages that a peer must
not send.
"""

import json
from hashlib import sha256
from pathlib import Path
from typing import Any

import pytest

from folkmoot_protocol.errors import Malformed, Misuse
from folkmoot_protocol.log.reconciliation import MIN_FRAME, Reconciliation, RoundResult
from folkmoot_protocol.log.sorted_items import SortedItems
from tests.support.harness.table_tests import for_each_row

VECTORS: dict[str, Any] = json.loads((Path(__file__).parents[2] / "vectors" / "negentropy.json").read_text())
END = b"\0\0"
NOTHING = SortedItems().fingerprint(0, 0)


def vector_items(described: list[dict[str, Any]]) -> list[tuple[int, bytes]]:
    """Return the log items that a test vector describes."""
    pairs = []
    for part in described:
        if "number" not in part:
            pairs.append((part["timestamp"], bytes.fromhex(part["id"])))
            continue
        begin, end = part["number"]
        numbers = set(range(begin, end, part.get("step", 1))) - set(part.get("without", []))
        pairs += [(n // part["per_timestamp"], sha256(n.to_bytes(8, "big")).digest()) for n in sorted(numbers)]
    return pairs


def vector_name(vector: dict[str, Any]) -> str:
    return str(vector["about"])


def make_items(begin: int, end: int) -> list[tuple[int, bytes]]:
    return [(number // 3, sha256(b"%d" % number).digest()) for number in range(begin, end)]


def run_reconciliation(
    initiator: Reconciliation, responder: Reconciliation
) -> tuple[list[bytes], set[bytes], set[bytes]]:
    """Let two sides compare their logs to the end.

    Return all messages in order, and the ids that only the initiator has and that only the responder has.
    """
    messages: list[bytes] = []
    have: set[bytes] = set()
    need: set[bytes] = set()
    message: bytes | None = initiator.initiate()
    while message is not None:
        answer = responder.receive(message)
        assert answer.reply is not None
        assert answer.have == answer.need == []
        messages += message, answer.reply
        result = initiator.receive(answer.reply)
        have.update(result.have)
        need.update(result.need)
        message = result.reply
    return messages, have, need


@pytest.mark.parametrize("vector", VECTORS["fingerprints"], ids=vector_name)
def test_fingerprints_match_the_reference(vector: dict[str, Any]) -> None:
    items = SortedItems(vector_items(vector["items"]))
    assert items.fingerprint(0, len(items)).hex() == vector["fingerprint"]


@for_each_row("vector", VECTORS["exchanges"])
def test_exchanges_match_the_reference(vector: dict[str, Any]) -> None:
    one, other = vector["initiator"], vector["responder"]
    messages, have, need = run_reconciliation(
        Reconciliation(SortedItems(vector_items(one["items"])), True, one["frame_limit"]),
        Reconciliation(SortedItems(vector_items(other["items"])), False, other["frame_limit"]),
    )
    if "messages" in vector:
        assert [message.hex() for message in messages] == vector["messages"]
    else:
        hashes = [{"bytes": len(message), "sha256": sha256(message).hexdigest()} for message in messages]
        assert hashes == vector["hashes"]
    for name, ids in (("have", have), ("need", need)):
        if name in vector:
            assert sorted(id.hex() for id in ids) == vector[name]
        else:
            together = sha256(b"".join(sorted(ids))).hexdigest()
            assert vector[f"{name}_digest"] == {"number": len(ids), "sha256": together}


@pytest.mark.parametrize("vector", VECTORS["answers"], ids=vector_name)
def test_replies_match_the_reference(vector: dict[str, Any]) -> None:
    """Each message of the test vectors for comparing logs has the expected reply, and leads to the expected ids."""
    side = Reconciliation(SortedItems(vector_items(vector["items"])), vector["initiator"], vector["frame_limit"])
    result = side.receive(bytes.fromhex(vector["message"]))
    assert (result.reply and result.reply.hex()) == vector["reply"]
    assert [id.hex() for id in result.have] == vector["have"]
    assert [id.hex() for id in result.need] == vector["need"]


@for_each_row("vector", VECTORS["malformed"])
def test_malformed_messages_are_refused_by_name(vector: dict[str, Any]) -> None:
    side = Reconciliation(SortedItems([(12345, b"\xee" * 32)]), vector["initiator"])
    with pytest.raises(Malformed) as refused:
        side.receive(bytes.fromhex(vector["message"]))
    assert refused.value.rule == vector["rule"]
    assert refused.value.message.endswith(".")


def test_message_over_the_size_limit_is_refused() -> None:
    side = Reconciliation(SortedItems(), False, message_limit=23)
    assert side.receive(b"a" + END + b"\1" + NOTHING) == RoundResult(b"a", [], [])
    with pytest.raises(Malformed) as refused:
        side.receive(b"a" + END + b"\1" + NOTHING + b"\0" * 4)
    assert refused.value.rule == "negentropy-size"


def test_only_the_initiator_can_initiate_and_only_once() -> None:
    with pytest.raises(Misuse):
        Reconciliation(SortedItems(), False).initiate()
    side = Reconciliation(SortedItems(), True)
    assert side.initiate() == b"a" + END + b"\2\0"
    with pytest.raises(Misuse):
        side.initiate()


@pytest.mark.parametrize("limit", [-1, 1, MIN_FRAME - 1])
def test_too_small_frame_limit_raises_misuse(limit: int) -> None:
    with pytest.raises(Misuse):
        Reconciliation(SortedItems(), True, limit)


def test_frames_stay_within_their_limits() -> None:
    one, other = make_items(0, 3000), make_items(1500, 6000)
    messages, have, need = run_reconciliation(
        Reconciliation(SortedItems(one), True, 5000), Reconciliation(SortedItems(other), False, MIN_FRAME)
    )
    assert max(map(len, messages[::2])) <= 5000
    assert max(map(len, messages[1::2])) <= MIN_FRAME
    assert have == {id for _, id in make_items(0, 1500)}
    assert need == {id for _, id in make_items(3000, 6000)}


def test_the_items_may_change_during_an_exchange() -> None:
    one, other = SortedItems(make_items(0, 2000)), SortedItems(make_items(1000, 3000))
    initiator = Reconciliation(one.snapshot(), True, MIN_FRAME)
    responder = Reconciliation(other, False, MIN_FRAME)
    have: set[bytes] = set()
    need: set[bytes] = set()
    message: bytes | None = initiator.initiate()
    number = 5000
    while message is not None:
        reply = responder.receive(message).reply
        assert reply is not None
        result = initiator.receive(reply)
        have.update(result.have)
        need.update(result.need)
        one.discard_many(make_items(0, 10))
        one.add_many(make_items(number, number + 20))
        if number < 5200:
            other.add_many(make_items(number, number + 20))
        number += 20
        message = result.reply
    assert have == {id for _, id in make_items(0, 1000)}
    assert (
        {id for _, id in make_items(2000, 3000)}
        <= need
        <= {id for _, id in [*make_items(2000, 3000), *make_items(5000, 5200)]}
    )


def full_frame() -> tuple[SortedItems, SortedItems, bytes, int]:
    """Return our log items, the responder's, its message, and the size limit that our last answer just exceeds."""
    ours = [(number, sha256(b"%d" % number).digest()) for number in range(14 * 32)]
    theirs = SortedItems((timestamp, id[::-1]) for timestamp, id in ours[: 13 * 32])
    # Thirteen ranges of 32 timestamps in which every id differs, and a last one in which the responder has nothing.
    prints = [b"\x21\0\1" + theirs.fingerprint(lo, lo + 32) for lo in range(0, 13 * 32, 32)]
    question = b"a" + b"".join(prints) + END + b"\1" + NOTHING
    unlimited = Reconciliation(items := SortedItems(ours), True).receive(question).reply
    assert unlimited is not None
    return items, theirs, question, len(unlimited) + 199


def test_a_full_frame_does_not_hide_items_where_the_other_side_has_none() -> None:
    items, theirs, question, limit = full_frame()
    initiator, responder = Reconciliation(items, True, limit), Reconciliation(theirs, False)
    reply = initiator.receive(question).reply
    assert reply is not None
    assert reply.endswith(END + b"\1" + items.fingerprint(13 * 32, 14 * 32))
    # The reference implementation would end with the empty fingerprint, which the responder would take as a match.
    prefix = reply[: -len(END + b"\1" + NOTHING)]
    assert responder.receive(prefix).reply == responder.receive(prefix + END + b"\1" + NOTHING).reply
    have: set[bytes] = set()
    need: set[bytes] = set()
    while reply is not None:
        answer = responder.receive(reply).reply
        assert answer is not None
        result = initiator.receive(answer)
        have.update(result.have)
        need.update(result.need)
        reply = result.reply
    assert have == {id for _, id in items}
    assert need == {id for _, id in theirs}
