"""Draw a sequence from a seed, and play it."""

from collections import Counter
from collections.abc import Callable, Sequence
from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory
from unittest.mock import patch

from folkmoot.runtime.maintenance import backup_encryption
from tests.support.harness.clocks import use_clock
from tests.warm_moot import PreloadedMoot

from .computer import Computer
from .host import Host

KINDS = {"node": Computer, "host": Host, "encrypted": Computer}
_CHEAP_WORK_FACTOR = 4


def draw_sequence(seed: int) -> tuple[str, list[str]]:
    """Return a kind of computer, and three rounds of work, a mishap, and what the user does next."""
    chance = Random(seed)
    kind = ("node", "host", "encrypted", "host")[seed % 4]
    recovery = ["repair", "restore_all" if kind == "host" else "restore"]
    steps = []
    for _ in range(3):
        steps += chance.choices(KINDS[kind].WORK, k=chance.randint(1, 3))
        steps += chance.choice([[], ["back_up"], ["back_up"], ["take_snapshot", "write", "back_up"]])
        steps.append(chance.choice(KINDS[kind].LOSSES))
        steps += chance.sample(KINDS[kind].REACTIONS, k=chance.randint(1, 3))
        steps += chance.choice([[], recovery, recovery, [*recovery, "run"]])
    return kind, [*steps, "back_up", "wait", "back_up"]


def play(
    warm: PreloadedMoot, kind: str, steps: Sequence[str], seed: int = 0, trace: Callable[[str], None] = print
) -> Counter:
    """Take the steps on a computer that has a backup and a snapshot. Raise `BrokenLaw`, or count what happened.

    seed: chooses what each mishap hits.
    """
    warm.clock.reset()
    with (
        TemporaryDirectory() as root,
        use_clock(warm.clock),
        patch.object(backup_encryption, "WORK_FACTOR", _CHEAP_WORK_FACTOR),
    ):
        computer = KINDS[kind](Path(root), Random(seed), warm, trace, kind == "encrypted")
        with computer.ages.applied():
            for step in ("set_up", "back_up", "take_snapshot", *steps, "try_backups"):
                computer.take_step(step)
        return computer.counts
