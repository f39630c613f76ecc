"""A commune whose members answer an ordinary vote of its federation, and whose delegate votes there."""

from collections.abc import AsyncIterator, Iterable
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.network.councils import all_envelopes, submit
from tests.support.councils.real_charters import HOUR, PLAIN
from tests.support.federations.busy_communes import AskedCommunes
from tests.support.federations.federations import build_mandate
from tests.support.pages.page_client import PageClient, open_pages

TITLE = "Buy a ferry?"
DELEGATE = -1
"""The delegate's place among the members."""


class AdvisingCommune(AskedCommunes):
    """Cedar has `size` members, and `terms` change its charter. Valley votes on `question` for `hours`."""

    hall: PageClient

    def __init__(
        self, question: Any = PLAIN, size: int = 12, hours: int = 168, *, has_delegate: bool = True, **terms: Any
    ) -> None:
        super().__init__(size, **terms)
        self.people = self.home.people
        self.world = self.home.world
        self.top = self.valley.world
        if has_delegate:
            self.home.decide(build_mandate(self.world, self.top, self.people[DELEGATE]))
            self.valley.bring(0)
        self.hours = hours
        self.start = self.top.clock = self.world.clock = max(self.top.clock, self.world.clock)
        self.end = self.start + hours * HOUR
        self.deadline = self.end - 36 * HOUR
        body = {"title": 0, "epoch": self.top.council.head.digest, "question": question, "deadline": self.end}
        self.question = self.top.say(self.top.founder, "ballot.open", body, texts=(TITLE,))
        self.id = format_operation_id(self.question)
        self._casts: list[bytes] = []
        self.run_until(0.1)

    @asynccontextmanager
    async def serve(self, folder: Path) -> AsyncIterator[PageClient]:
        """Run a node that has both logs."""
        async with open_pages(folder, self.world) as self.hall:
            await self.sync()
            yield self.hall

    async def sync(self) -> None:
        await self.hall.hears()
        await submit(self.hall.node, all_envelopes(self.top))

    async def read(self, place: int, path: str = "") -> str:
        """Bring the node up to date, and return a member's page."""
        await self.sync()
        return await self.hall.page(self.people[place], path)

    async def answer(self, places: Iterable[int], choice: Any) -> None:
        """Sign what the pages plan for *Send*, and let an hour pass."""
        for who in (self.people[place] for place in places):
            await self.hall.hears()
            status, plan = await self.hall.press(who, f"/asked/{self.id}", {"choice": choice})
            assert status == 200, plan
            for id in map(parse_operation_id, plan["back"]):
                self.world.say(who, "motion.withdraw", {"assent": id}, (id,))
            for id in map(parse_operation_id, plan["assent"]):
                self.world.assent(who, id)
            if plan["effect"]:
                self.world.move(who, self.build_answer(choice))
        self._wait_an_hour()

    def vote(self, choice: Any) -> None:
        """Cast or replace the delegate's vote, and let an hour pass."""
        body = {"ballot": self.question, "revision": len(self._casts), "choice": choice}
        body |= {"replaces": self._casts[-1]} if self._casts else {}
        needs = (self.question, *self._casts[-1:])
        self._casts.append(self.top.say(self.people[DELEGATE], "ballot.cast", body, needs, device=5))
        self._wait_an_hour()

    def _wait_an_hour(self) -> None:
        self.run_until((self.world.clock - self.start) / HOUR + 1)

    def count(self) -> Any:
        """Carry Cedar's instruction up, let Valley's vote end, and return what it counted for Cedar."""
        seat = self.valley.seats[0]
        self.run_until(self.hours - 1)
        self.valley.bring(0)
        if (self.valley.id, self.question) in self.top.council.head.seats[seat].instructions:
            self.valley.tells(0, self.question)
        self.run_until(self.hours + 1)
        ballot = self.top.council.ballot_box.ballots[self.question]
        assert ballot.final is not None
        record = read_decision(ballot.final.record)
        casts = ballot.counted(ballot.instances[record["instance"]], record["value"])
        return next((one.choice for one in casts if one.voter == seat), None)
