"""The simulated count of votes that belongs to a seed, and its results."""

import gc
import signal
from contextlib import ExitStack
from dataclasses import dataclass
from random import Random
from typing import Final

from .adversary import Duel
from .council import setting
from .fault_plan import Plan, Scene
from .invariants import Findings, examine
from .planted_bugs import BUGS
from .run import Simulation
from .signature_cache import remembered

__all__ = ["PROFILES", "SCENES", "Game", "play", "played", "prepare"]

PROFILES: Final = {"1": 540, "3-absence": 200, "3-liar": 100, "4": 145, "7": 10, "10": 5}
"""Group of tellers -> how often it is drawn, in thousandths. The name says how many tellers there are, and whether one
may be absent or lie.

A count by ten tellers takes as long as a hundred by one.
"""
SCENES: Final[dict[Scene | str, int]] = {
    "any": 40,
    "attack": 20,
    "torn": 8,
    "stall": 8,
    "slow": 2,
    "good": 7,
    "duel": 15,
}
"""Type of faults -> how often it is drawn, in hundredths. `duel` is one ballot against an adversary, see `Duel`."""


@dataclass(frozen=True)
class Game:
    """What determines a simulated count of votes. scene: the type of faults. bug: the name of a planted fault, if any."""

    seed: int
    profile: str
    scene: str
    bug: str | None = None
    secret: bool = False

    @classmethod
    def drawn(
        cls,
        seed: int,
        profile: str | None = None,
        scene: str | None = None,
        bug: str | None = None,
        *,
        secret: bool = False,
    ) -> "Game":
        """Draw a simulated count from a seed. Arguments other than None override what the seed would choose."""
        chance = Random(f"game {seed}")
        drawn_profile = chance.choices(list(PROFILES), list(PROFILES.values()))[0]
        drawn_scene = chance.choices(list(SCENES), list(SCENES.values()))[0]
        return cls(seed, profile or drawn_profile, scene or drawn_scene, bug, secret)


def play(game: Game) -> Findings:
    """Run a simulated count, and return its results, which are the same each time."""
    chance = Random(f"{game.profile}/{game.scene}/{game.seed}")
    council = setting(game.profile, secret=game.secret)
    with ExitStack() as stack:
        stack.enter_context(remembered())
        if game.bug is not None:
            stack.enter_context(BUGS[game.bug]())
        if game.scene == "duel":
            duel = Duel(council, chance, crashes=game.bug == "forgetting" or chance.random() < 0.3)
            duel.play()
            return _examine_duel(duel)
        plan = Plan.drawn(council, game.scene, chance)  # type: ignore[arg-type]  # duels are handled above
        simulation = Simulation(council, plan, chance)
        simulation.run()
        return examine(simulation)


def played(game: Game) -> tuple[Game, Findings]:
    """Run a simulated count, and return it with its results. Processes of a pool use this."""
    return game, play(game)


def prepare() -> None:
    """Adapt garbage collection and signals of a new process to simulations, which create many objects that live long."""
    gc.set_threshold(100_000, 50, 50)
    signal.signal(signal.SIGINT, signal.SIG_IGN)  # the parent process prints the results so far


def _examine_duel(duel: Duel) -> Findings:
    findings = Findings(counts=1, operations=len(duel.envelopes))
    winners = duel.winners()
    findings.decided = len(winners)
    if len(winners) > 1:
        findings.faults.append(f"{len(winners)} outcomes were had in a duel")
    for node in duel.honest:
        findings.faults += node.faults
    return findings
