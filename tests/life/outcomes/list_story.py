"""A vote among options in a region, in which communes share their votes among their members' lists."""

from itertools import permutations
from typing import Any, Final

from tests.life.busy.phones import sign, sign_motion
from tests.life.outcomes.story import TITLE, Story
from tests.life.tiers.councils import Tier
from tests.life.tiers.district_answers import open_vote
from tests.life.tiers.recounts import recount_answers
from tests.life.tiers.region import Region, build_instruction
from tests.support.councils.real_charters import DAY, HOUR

OPTIONS: Final = ("Alder", "Birch", "Cedar", "Elm", "Fir")
QUESTIONS: Final[dict[str, dict[str, Any]]] = {
    "ticks": {"rule": "approval/1", "options": [*OPTIONS]},
    "budget": {
        "rule": "equal-shares-cost/1",
        "options": [*OPTIONS],
        "settings": {"budget": 900, "costs": [300, 200, 400, 100, 500]},
    },
    "election": {"rule": "schulze-winning/1", "options": [*OPTIONS, "None of them"], "settings": {"status_quo": 5}},
    "seats": {"rule": "stv-scottish/1", "options": [*OPTIONS], "seats": 2},
}
LISTS: Final = ["".join(pair) for pair in permutations("ABCEF", 2)]
"""Each list names two options by their first letters, the favourite first."""


def read_list(letters: str) -> list[int]:
    return [next(index for index, name in enumerate(OPTIONS) if name[0] == letter) for letter in letters]


class ListStory(Story):
    """A `Story` whose kind is one of `QUESTIONS`.

    lists: for each council, the list that each member last gave. Those of a district are its delegates' own.
    cast_lists: the lists that delegates gave, in any council.
    """

    def __init__(self, region: Region, origin: str, kind: str, *, on_laptop: bool = False) -> None:
        super().__init__(region, origin, kind, on_laptop=on_laptop)
        self.lists = {tier: dict[str, str]() for tier in region.tiers}
        self.cast_lists = list[str]()

    def build_choice(self, letters: str) -> Any:
        options = read_list(letters)
        if self.kind == "ticks":
            return sorted(options)
        if self.kind == "budget":
            return [[option, 1] for option in sorted(options)]
        return [[option] for option in options]

    async def wait(self, span: int = 0) -> None:
        await self.region.wait(span)
        await recount_answers(self.region)
        await super().wait()

    async def begin(self) -> None:
        self.vote = open_vote(self.origin, 9, QUESTIONS[self.kind], TITLE)

    async def answer(self, commune: str, *lists: str) -> None:
        """Let a commune's members give these lists, its last member first."""
        tier = self._get_tier(commune)
        if tier in self.origin.list_communes():
            for who, letters in zip(tier.people[::-1], lists, strict=False):
                sign_motion(tier, [who], build_instruction(tier.above, self.vote, self.build_choice(letters)))
                self.lists[tier][who.name] = letters

    async def cast(self, council: str, letters: str) -> None:
        """Let a council's delegate vote for a list, or give it as her answer in her district."""
        tier = self._get_tier(council)
        who = tier.find_delegate()
        choice = self.build_choice(letters)
        if who is None or tier in self.votes or self.origin not in tier.list_above():
            return
        if tier.above is self.origin:
            sign(self.origin, who, "ballot.cast", {"ballot": self.vote, "revision": 0, "choice": choice}, self.vote)
        else:
            sign_motion(tier.above, [who], build_instruction(self.origin, self.vote, choice))
            self.lists[tier.above][who.name] = letters
        self.votes[tier] = who.name, letters
        self.cast_lists.append(letters)

    async def close(self) -> None:
        """Let the closing time pass, which is a day before the deadline."""
        await self.wait(self.find_vote().body.deadline - DAY + HOUR - self.region.now)

    def _get_tier(self, name: str) -> Tier:
        return next(one for one in self.region.tiers if one.name == name)
