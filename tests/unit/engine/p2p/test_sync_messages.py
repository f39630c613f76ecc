import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.engine.p2p.sync_messages import (
    MAX_FRAME,
    Acknowledgement,
    AttachmentChunk,
    AttachmentHeader,
    AttachmentRequest,
    Comparison,
    EndOfOperations,
    EpochsRequest,
    Frame,
    Hello,
    JoinFrame,
    MissingIds,
    NewIds,
    NewOperations,
    OperationRangeRequest,
    Operations,
    OperationsRequest,
    RefusalFrame,
    SeatApplicationFrame,
    SpreadRequest,
    decode_frame,
    encode_frame,
)
from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import MAX_ENVELOPE
from tests.support.harness.strategies import letters
from tests.support.harness.table_tests import for_each_row

ids = st.binary(min_size=32, max_size=32)
numbers = st.integers(0, (1 << 63) - 1)
envelopes = st.lists(st.binary(max_size=50), min_size=1, max_size=5).map(tuple)
words = st.text(st.characters(categories=["L", "N", "P", "Zs"], max_codepoint=0x2FFF), max_size=80).filter(
    str.isprintable
)
frames: st.SearchStrategy[Frame] = st.one_of(
    st.builds(
        Hello,
        ids,
        numbers,
        numbers,
        st.lists(ids, max_size=64).map(tuple),
        clock=st.none() | numbers,
        rest=st.booleans(),
        rules=st.lists(st.text(letters, max_size=40), max_size=32).map(tuple),
    ),
    st.builds(JoinFrame, st.binary(max_size=50), st.integers(0, 9)),
    st.builds(SeatApplicationFrame, ids, st.binary(max_size=100), st.integers(0, 9)),
    st.builds(RefusalFrame, words, words),
    st.builds(EpochsRequest, numbers),
    st.builds(Comparison, st.binary(max_size=100)),
    st.builds(OperationsRequest, st.lists(ids, max_size=9).map(tuple)),
    st.builds(OperationRangeRequest, numbers, st.binary(max_size=32)),
    st.builds(Operations, envelopes),
    st.builds(NewOperations, ids, envelopes),
    st.builds(SpreadRequest, ids, envelopes, st.lists(ids.map(SpreadRequest.shorten), max_size=9).map(tuple)),
    st.builds(NewIds, ids, st.lists(ids, max_size=9).map(tuple)),
    st.builds(MissingIds, ids, st.lists(ids, max_size=9).map(tuple)),
    st.builds(Acknowledgement, numbers),
    st.just(EndOfOperations()),
    st.builds(AttachmentRequest, ids, st.integers(0, 63), st.integers(0, 16 * 1024 * 1024 - 1)),
    st.builds(AttachmentHeader, st.binary(max_size=16), st.integers(0, 16 * 1024 * 1024)),
    st.builds(AttachmentChunk, st.binary(max_size=100)),
)


def get_refusal_rule(data: bytes) -> str:
    with pytest.raises(Malformed) as error:
        decode_frame(data)
    return error.value.rule


@given(frames)
def test_a_frame_is_read_as_it_was_written(frame: Frame) -> None:
    assert decode_frame(encode_frame(frame)) == frame


@given(st.binary(max_size=200) | frames.map(lambda frame: encode_frame(frame)[:-1] + b"x"))
def test_arbitrary_bytes_are_refused_or_round_trip(data: bytes) -> None:
    try:
        frame = decode_frame(data)
    except Malformed:
        return
    assert encode_frame(frame) == data


HELLO = {"version": 1, "council": b"c" * 32, "operations": 1, "first": 0, "epochs": [b"e" * 32]}


@for_each_row(
    "value",
    [
        [],
        {},
        "hello",
        [1],
        ["dance"],
        ["end", 1],
        ["hello"],
        ["hello", 1],
        ["hello", {}],
        ["hello", {**HELLO, "version": "1"}],
        ["hello", {**HELLO, "council": b"c"}],
        ["hello", {**HELLO, "operations": -1}],
        ["hello", {**HELLO, "first": None}],
        ["hello", {**HELLO, "epochs": [b"e"]}],
        ["hello", {**HELLO, "epochs": [b"e" * 32] * 65}],
        ["hello", {**HELLO, "clock": -1}],
        ["hello", {**HELLO, "clock": None}],
        ["no", "rule", "line\nline"],
        ["no", "rule", "x" * 501],
        ["no", "rule", b"bytes"],
        ["want", b"x" * 33],
        ["want", b"x" * 32 * 16_385],
        ["all", True, b""],
        ["all", 0, b"x" * 33],
        ["operations", []],
        ["operations", ["text"]],
        ["operations", [b"x" * (216 * 1024 + 1)]],
        ["news", b"c" * 31, [b"x"]],
        ["spread", b"c" * 32, [b"x"], b"x" * 5],
        ["spread", b"c" * 32, [b"x"], b"x" * 4 * 1025],
        ["spread", b"c" * 32, [], b""],
        ["have", b"c" * 32, b"x" * 33],
        ["have", b"c" * 32, b"x" * 32 * 1025],
        ["lack", b"c" * 31, b"x" * 32],
        ["lack", b"c" * 32, b"x" * 32 * 1025],
        ["taken", -1],
        ["content", b"c" * 32, 64],
        ["rest", b"c" * 32, 0, 0],
        ["rest", b"c" * 32, 0, 16 * 1024 * 1024],
        ["content-is", b"s" * 17, 0],
        ["content-is", b"s" * 16, 16 * 1024 * 1024 + 1],
        ["piece", b"x" * (256 * 1024 + 1)],
        ["join", 1, "text"],
    ],
)
def test_an_invalid_message_is_refused(value: object) -> None:
    assert get_refusal_rule(encode(value)) == "frame"


def test_a_greeting_of_another_version_is_recognised_with_any_fields() -> None:
    frame = decode_frame(encode(["hello", {"version": 7, "songs": ["one"]}]))
    assert isinstance(frame, Hello)
    assert frame.version == 7


def test_a_greeting_may_have_additional_fields() -> None:
    assert decode_frame(encode(["hello", {**HELLO, "more": [1]}])) == decode_frame(encode(["hello", HELLO]))


def test_the_largest_frames_fit() -> None:
    assert len(encode_frame(OperationsRequest((b"x" * 32,) * 16_384))) <= MAX_FRAME
    # A batch ends with the envelope that passes its limit.
    assert len(encode_frame(Operations((b"x" * 200_000, b"x" * 62_143, b"x" * MAX_ENVELOPE)))) <= MAX_FRAME
    assert get_refusal_rule(encode(["compare", b"x" * MAX_FRAME])) == "size"
