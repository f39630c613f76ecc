"""Choose other tellers for a story's council, and keep the number of faulty ones within what each profile
withstands.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from folkmoot_protocol.council.charter import TELLER_PROFILES
from folkmoot_protocol.council.operations.kinds import TellersChange
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import new_tellers
from tests.support.councils.small_councils import Teller

from .story_node import StoryNode

if TYPE_CHECKING:
    from .story import Story

__all__ = ["Replacement", "TellerChanges"]

_SPARES: Final = 3
"""How many further computers could become tellers."""


@dataclass(frozen=True)
class Replacement:
    """An epoch in which the members replace the tellers by signatures, and the operation that publishes it."""

    digest: bytes
    envelope: Envelope


class TellerChanges:
    """The teams of tellers that one story's council has had, or that its members have proposed."""

    def __init__(self, story: Story) -> None:
        self._story = story
        self._chance = story.chance
        self._names = [f"t{number}" for number in range(story.setting.profile.n + _SPARES)]
        self._teams = [(story.setting.name, [teller.name for teller in story.setting.tellers])]

    def can_spare(self, name: str) -> bool:
        """Return whether each team can still work if this teller becomes faulty."""
        faulty = self._story.faulty | {name}
        return all(self._can_work(profile, team, faulty) for profile, team in self._teams)

    def draw(self, node: StoryNode) -> TellersChange:
        """Draw any other team. Those that stay are any of the node's present tellers, those that are on,
        or those that are off.
        """
        present, spares = self._split_names(node)
        while True:
            states = self._chance.choice(((True, False), (True,), (False,)))
            candidates = [name for name in present if self._story.nodes[name].up in states]
            staying = [name for name in candidates if self._chance.random() < 0.7]
            profile = self._chance.choice(("1", "3-absence", "4", self._story.setting.name))
            team = self._fill(profile, staying, spares)
            if self._can_work(profile, team, self._story.faulty) and (staying or self._chance.random() < 0.1):
                return self._propose(node, profile, team)

    def draw_four(self, node: StoryNode) -> TellersChange:
        """Draw a team of four, in which all present tellers stay if there are fewer, and otherwise three."""
        present, spares = self._split_names(node)
        team = self._fill("4", self._chance.sample(present, min(3, len(present))), spares)
        return self._propose(node, "4", team) if self._can_work("4", team, self._story.faulty) else self.draw(node)

    def _split_names(self, node: StoryNode) -> tuple[list[str], list[str]]:
        """Return the names of the computers that are tellers according to a node, and those of the others."""
        keys = {teller.key for teller in node.council.head.tellers}
        present = [name for name in self._names if Teller(name).key in keys]
        return present, [name for name in self._names if name not in present]

    def _fill(self, profile: str, staying: list[str], spares: list[str]) -> list[str]:
        candidates = [*self._chance.sample(staying, len(staying)), *self._chance.sample(spares, len(spares))]
        return candidates[: TELLER_PROFILES[profile].n]

    def _can_work(self, profile: str, team: Sequence[str], faulty: Collection[str]) -> bool:
        limits = TELLER_PROFILES[profile]
        liar_count = sum(name in self._story.plan.liars for name in team)
        faulty_count = sum(name in faulty for name in team)
        return len(team) == limits.n and liar_count <= limits.f and faulty_count <= limits.n - limits.q

    def _propose(self, node: StoryNode, profile: str, team: list[str]) -> TellersChange:
        self._teams.append((profile, team))
        for name in team:
            if name not in self._story.nodes:
                self._story.add_teller(name, node)
        return new_tellers(node.council, *map(Teller, team), profile=profile)
