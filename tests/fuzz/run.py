"""Run one fuzz target with a number of inputs."""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory

import trio

from .decoders import DECODERS
from .message_handlers import ANSWERERS
from .mutation import Mutator
from .rescue_requests import RESCUES
from .saved_copies import SAVED_COPIES
from .signed_operations import SIGNED
from .target import Target
from .whole_node import WHOLE

__all__ = ["TARGETS", "FuzzResult", "load_corpus", "run", "try_one"]

TARGETS = (*DECODERS, *SIGNED, *ANSWERERS, *WHOLE, *RESCUES, *SAVED_COPIES)
_FOLDER = Path(__file__).parent / "corpus"
_MAX_POOL = 600  # the largest number of inputs that are kept as a basis for others
_REOPEN_AFTER = 20_000  # number of inputs after which a target is opened again


@dataclass
class FuzzResult:
    """The result of running a fuzz target: the number of inputs, and how often each outcome occurred.

    fault: the first input that caused a fault.
    error: the exception that it raised.
    """

    target: str
    inputs: int = 0
    outcomes: dict[str, int] = field(default_factory=dict)
    fault: bytes | None = None
    error: BaseException | None = None


def load_corpus(target: Target) -> list[bytes]:
    """Return the inputs that are kept for a target because they once caused faults.

    The file has one per line, in hexadecimal.
    """
    path = _FOLDER / f"{target.name}.txt"
    lines = path.read_text().splitlines() if path.exists() else []
    return [bytes.fromhex(line) for line in lines if line and not line.startswith("#")]


def run(
    target: Target, inputs: int, begin: int, tell: Callable[[FuzzResult], None] = lambda _: None, *, kept: bool = True
) -> FuzzResult:
    """Try the inputs that are kept in the corpus, the target's valid samples, and then inputs made from them; stop at
    the first fault.

    begin: the number of the first input; the same number gives the same inputs.
    tell: called now and then with the result so far.
    kept: whether to try the corpus and the samples unchanged.
    """
    result = FuzzResult(target.name)
    seeds = target.seeds()
    pool = [*seeds, *load_corpus(target)]
    first = [*load_corpus(target), *seeds] if kept else []
    mutation = Mutator(Random(f"{target.name} {begin}"))

    def supply() -> Iterable[bytes]:
        yield from first
        while True:
            yield mutation.make(pool)

    supplied = iter(supply())
    while result.inputs < inputs and result.error is None:
        with TemporaryDirectory() as folder:
            trio.run(
                _run_round,
                target,
                Path(folder),
                min(_REOPEN_AFTER, inputs - result.inputs),
                supplied,
                pool,
                result,
                tell,
            )
    return result


async def _run_round(
    target: Target,
    folder: Path,
    count: int,
    supplied: Iterable[bytes],
    pool: list[bytes],
    result: FuzzResult,
    report: Callable[[FuzzResult], None],
) -> None:
    async with target.open(folder / "home") as try_input:
        for data, _ in zip(supplied, range(count), strict=False):
            try:
                outcome = await try_input(data)
            except Exception as error:  # noqa: BLE001  # any exception is a finding
                result.fault, result.error = data, error
                return
            result.inputs += 1
            if outcome not in result.outcomes and len(pool) < _MAX_POOL and len(result.outcomes) < _MAX_POOL:
                pool.append(data)  # A new outcome suggests that the input reached new code.
            result.outcomes[outcome] = result.outcomes.get(outcome, 0) + 1
            if result.inputs % 1000 == 0:
                report(result)


def try_one(target: Target, data: bytes) -> str:
    """Try a single input, and return the outcome, or raise the exception that the input causes."""

    async def attempt() -> str:
        with TemporaryDirectory() as folder:
            async with target.open(Path(folder) / "home") as read:
                return await read(data)

    return trio.run(attempt)
