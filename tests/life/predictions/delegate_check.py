"""All of North's communes say no, and its delegates are silent or hostile. Members have to be warned in time.

Each story is played twice. If members only read, the region counts a yes. If they do what "Now" tells them, it must
count their no. Delegates who have to be asked do no more than start the vote, with a yes.
"""

from collections.abc import Iterator
from pathlib import Path
from typing import Final

from tests.life.busy.phones import sign_motion
from tests.life.predictions.claims import Claim
from tests.life.predictions.law import Fault
from tests.life.predictions.region import TITLE, YES_OR_NO, Story, delegates_vote, map_counted_choices
from tests.life.predictions.regular_reader import RegularReader
from tests.life.tiers.district_answers import open_rival, open_vote
from tests.life.tiers.region import DELEGATES_PASS_ON, Region, build_instruction, open_region
from tests.support.councils.real_charters import DAY, HOUR

CONDUCTS: Final = ("silent", "contrary", "rival")
"""Delegates start no vote, or answer yes after their members, or open a ballot of their own once they are bound."""


class _Dispute(Story):
    """told, reminded: what a member and her delegate read, for each day."""

    def __init__(self, region: Region) -> None:
        super().__init__(region, "Riverland", YES_OR_NO)
        self.everyone = [who for commune in self.north.below for who in commune.people[1:]]
        self.rival = b""
        self.told = list[list[Claim]]()
        self.reminded = list[list[Claim]]()

    async def run(self, conduct: str, days: int, *, heeds: bool) -> object:
        """Play a vote of so many days, and return North's counted choice."""
        await self._start(conduct, days)
        member = RegularReader(self.node, self.home, self.reader)
        delegate = RegularReader(self.node, self.home, self.delegate)
        for _ in range(days):
            self.reminded.append(await delegate.look_in(TITLE))
            self.told.append(await member.look_in(TITLE))
            if heeds:
                await self._heed(self.told[-1])
            for _ in range(2):  # In longer steps, tellers would count a rival too late.
                await self.region.wait(DAY // 2)
        await self.finish()
        return map_counted_choices(self.find_ballot(self.origin)).get(self.north.seat)

    async def _start(self, conduct: str, days: int) -> None:
        self.id = open_vote(self.origin, days, title=TITLE)
        await delegates_vote(self)
        if conduct == "rival":
            await self.press([self.delegate], "yes")
        await self.press(self.everyone, "no")
        await self.region.wait(HOUR)
        if conduct == "contrary":
            await self.press(self.north.list_acting(), "yes")
        if conduct == "rival":
            self.rival = open_rival(self.region, self.id, "yes")
        await self.region.wait(HOUR)

    async def _heed(self, claims: list[Claim]) -> None:
        if _says(claims, "ask a delegate"):
            await self.press([self.delegate], "yes")
        if _says(claims, "insist"):
            await self.insist(self.everyone)
        if _says(claims, "oppose"):
            for commune in self.north.below:
                sign_motion(commune, commune.people, build_instruction(self.north, self.rival, "no"))


def _says(claims: list[Claim], *kinds: str) -> bool:
    return any(one.says(*kinds) for one in claims)


def _judge_warnings(story: _Dispute) -> Iterator[Fault]:
    if not any(_says(claims, "ask a delegate", "insist", "oppose") for claims in story.told):
        yield Fault("warned", "/now", "Our answer did not count, and no remedy was named.")
    for day, claims in enumerate(story.told):
        if _says(claims, "ask a delegate") and not any(_says(one, "reminder") for one in story.reminded[:day]):
            yield Fault("reminded", "/now", f"Members were warned on day {day}, before their delegate was reminded.")


async def check_delegates(folder: Path, conduct: str, days: int) -> list[Fault]:
    """Compare what members read each day with North's vote, if they ignore it and if they heed it."""
    async with open_region(folder / "reading", rules=DELEGATES_PASS_ON) as region:
        story = _Dispute(region)
        assert await story.run(conduct, days, heeds=False) == "yes"
        faults = list(_judge_warnings(story))
    async with open_region(folder / "heeding", rules=DELEGATES_PASS_ON) as region:
        counted = await _Dispute(region).run(conduct, days, heeds=True)
    if counted != "no":
        faults.append(Fault("remedy", "/now", f"We did all that we were told, and the region counted {counted}."))
    return faults
