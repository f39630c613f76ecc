"""Property tests of traces, which link a decision to votes: a changed one is refused or proves the same."""

from functools import cache
from typing import Any

from hypothesis import given
from hypothesis import strategies as st

from protocol.errors import Malformed, Refusal
from protocol.light_client.trace import VerifiedTrace, read_trace, verify_trace
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain


@cache
def build_trace() -> bytes:
    """Return an encoded trace through two councils, one of which has four tellers.

    A trace is the chain of votes that connects a decision with one person's vote.
    """
    tower = CouncilChain(ChainLevel("roof", 4), ChainLevel("ground"))
    return tower.trace(tower.decide()[0]).encode()


def summarize_trace(data: bytes) -> Any:
    """Verify a trace, and return what it proves about a decision and the votes below it; None if it is refused.

    This leaves out how many tellers signed beyond the necessary number.
    """
    try:
        result = verify_trace(read_trace(data))
    except Malformed:
        return None
    if isinstance(result, Refusal):
        return None
    assert isinstance(result, VerifiedTrace)
    steps = [
        (
            step.line.council,
            step.line.name,
            step.word,
            step.decided,
            step.opening and step.opening.contents,
            step.voices,
        )
        for step in result.steps
    ]
    return steps, None if result.own is None else result.own.header


@given(st.integers(0), st.integers(1, 255))
def test_a_changed_byte_is_refused_or_changes_nothing(place: int, change: int) -> None:
    data = bytearray(build_trace())
    data[place % len(data)] ^= change
    assert summarize_trace(bytes(data)) in (None, summarize_trace(build_trace()))


@given(st.integers(0), st.integers(0), st.binary(max_size=40))
def test_a_changed_passage_is_refused_or_changes_nothing(begin: int, size: int, fresh: bytes) -> None:
    data = build_trace()
    begin %= len(data)
    assert summarize_trace(data[:begin] + fresh + data[begin + size % 200 :]) in (None, summarize_trace(data))
