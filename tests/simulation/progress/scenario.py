"""The story that belongs to a seed, and its result."""

import traceback
from collections.abc import Callable
from contextlib import nullcontext
from dataclasses import dataclass
from pathlib import Path
from random import Random
from typing import Final

from folkmoot_protocol.council.rules import NEWEST_RULES
from tests.simulation.count.council import build_setup
from tests.simulation.count.signature_cache import cache_signature_checks
from tests.support.councils.council_replicas import Program
from tests.support.harness.releases import PREVIOUS_RELEASE_RULES

from .laws import play
from .planted_faults import FAULTS
from .script import SCENES, draw_script
from .story import Story
from .violation import Violation

__all__ = ["PROFILES", "Result", "Scenario", "run_beside", "run_story"]

PROFILES: Final = {"1": 12, "3-absence": 28, "3-liar": 3, "4": 55, "7": 2}
"""The profile with which a council begins -> how often it is drawn, in hundredths."""


@dataclass(frozen=True)
class Scenario:
    """What determines a story. fault: the name of one of the `FAULTS`, which is planted in the product."""

    scene: str
    profile: str
    seed: int
    fault: str | None = None

    @classmethod
    def draw(
        cls, seed: int, scene: str | None = None, profile: str | None = None, fault: str | None = None
    ) -> "Scenario":
        """Draw the scene and the profile from a seed, unless they are given."""
        chance = Random(f"story {seed}")
        drawn_scene = chance.choice(SCENES)
        drawn_profile = chance.choices(list(PROFILES), list(PROFILES.values()))[0]
        return cls(scene or drawn_scene, profile or drawn_profile, seed, fault)


@dataclass(frozen=True)
class Result:
    """A story that was played, and the first law that it broke, if any."""

    story: Story
    violation: Violation | None


def run_story(
    scenario: Scenario, choose_program: Callable[[str], Program | None] = lambda _: None, rules: str = NEWEST_RULES
) -> Result:
    """Play a story, which is the same each time. choose_program: as in `Story`."""
    chance = Random(f"{scenario.profile}/{scenario.scene}/{scenario.seed}")
    setting = build_setup(scenario.profile, rules, secret=True)
    planted = nullcontext() if scenario.fault is None else FAULTS[scenario.fault]()
    with cache_signature_checks(), planted:
        story = Story(setting, draw_script(scenario.scene, setting, chance), chance, choose_program)
        try:
            play(story)
        except Violation as violation:
            return Result(story, violation)
        except Exception as error:  # noqa: BLE001  # Any exception breaks a law, and a search goes on after it.
            place = traceback.extract_tb(error.__traceback__)[-1]
            violation = Violation("errors", f"{type(error).__name__} in {Path(place.filename).name}, {place.name}")
            violation.__cause__ = error
            return Result(story, violation)
    return Result(story, None)


def run_beside(scenario: Scenario, earlier: Program) -> Result:
    """Play a story in which about half of the honest tellers run an earlier release.

    That release has its own faults. So a violation only counts if the story breaks no law when all of them run it.
    """

    def choose_program(name: str) -> Program | None:
        return earlier if Random(f"{scenario.seed} {name}").random() < 0.5 else None

    mixed = run_story(scenario, choose_program, PREVIOUS_RELEASE_RULES)
    if mixed.violation is None:
        return mixed
    before = run_story(scenario, lambda _: earlier, PREVIOUS_RELEASE_RULES).violation
    if before is None:
        return mixed
    mixed.story.tally[f"also with the earlier release alone: {mixed.violation} ({before})"] += 1
    return Result(mixed.story, None)
