"""Run a short version of `make fuzz`: kept inputs, valid samples, and some new inputs for each target."""

import logging
import tempfile
from collections.abc import Iterator
from pathlib import Path
from random import Random

import pytest

from .mutation import Mutator
from .run import TARGETS, run
from .target import Target

_INPUTS = 70_000  # distributed as in a long run
_MIN_INPUTS = 30
_SHARES = sum(target.share for target in TARGETS)


@pytest.fixture(autouse=True)
def _at_home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Put the data folders of fuzzed nodes where those of all tests are, which may be in memory."""
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))


@pytest.fixture(autouse=True)
def _quiet() -> Iterator[None]:
    """Silence warnings, since almost every hostile input causes one."""
    log = logging.getLogger("folkmoot")
    before = log.level
    log.setLevel(logging.ERROR)
    yield
    log.setLevel(before)


@pytest.mark.slow
@pytest.mark.parametrize("target", TARGETS, ids=lambda target: target.name)
def test_inputs_cause_no_fault(target: Target) -> None:
    result = run(target, max(_MIN_INPUTS, _INPUTS * target.share // _SHARES // 10), 1)
    if result.error is not None:
        raise AssertionError(f"{target.name}, by the input {(result.fault or b'').hex()}") from result.error
    assert result.inputs
    assert result.outcomes


def test_same_start_number_gives_the_same_inputs() -> None:
    pool = [bytes(20), b"\x82\x01\x02", b"a text"]
    one, same, other = (Mutator(Random(seed)) for seed in (1, 1, 2))
    inputs = [one.make(pool) for _ in range(200)]
    assert inputs == [same.make(pool) for _ in range(200)]
    assert inputs != [other.make(pool) for _ in range(200)]
    assert len(set(inputs)) > 100


@pytest.mark.slow
def test_fault_is_found_and_reported() -> None:
    """Test the fuzzer itself with a decoder that trusts a length in its input."""
    result = run(TARGETS[0], 10, 1)
    assert result.inputs == 10
    broken = Target("broken", 1, lambda: [b"\x04abcd"], _Believes)
    result = run(broken, 100_000, 1)
    assert isinstance(result.error, IndexError)
    assert result.fault is not None


class _Believes:
    """A faulty decoder: it reads as many bytes as the input announces, without checking how many there are."""

    def __init__(self, _: object) -> None: ...

    async def __aenter__(self) -> "_Believes":
        return self

    async def __aexit__(self, *_: object) -> None: ...

    async def __call__(self, data: bytes) -> str:
        return str(data[data[0]]) if data else ""
