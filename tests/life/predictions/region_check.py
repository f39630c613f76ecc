"""Compare what members read about a question of the region with the diary, and with what happens next."""

import re
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Final
from unittest.mock import patch

from folkmoot.views.queries.federation import federation_verdict
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from tests.life.busy.phones import sign_motion
from tests.life.predictions import law
from tests.life.predictions.claims import OUTCOMES, Claim
from tests.life.predictions.law import Fault
from tests.life.predictions.pages import read_notifications, read_pages, read_text
from tests.life.predictions.region import TITLE, YES_OR_NO, Story, map_counted_choices
from tests.life.predictions.regular_reader import RegularReader
from tests.life.predictions.terminal import read_commands
from tests.life.tiers.councils import Tier
from tests.life.tiers.region import Region, build_instruction, open_region
from tests.support.councils.real_charters import DAY, HOUR

_COMMANDS: Final = (
    ("ballot", "list"),
    ("show", TITLE),
    ("endorse", "list"),
    ("endorse", "show", TITLE),
    ("mandate", "check"),
)


class _WatchedStory(Story):
    """A story in which the reader, her delegate if members can insist, and a member of the reviewer look in.

    told: all that they have read. faults: what was untrue when they read it.
    """

    def __init__(self, region: Region, origin: str, kind: str, *, on_laptop: bool) -> None:
        super().__init__(region, origin, kind, on_laptop=on_laptop)
        self.told = list[Claim]()
        self.faults = list[Fault]()
        self.reviewers = [one.reviewer for one in region.tiers if one.reviewer]
        people = [self.reader, self.delegate] if kind == YES_OR_NO else [self.reader]
        self._regulars = [RegularReader(self.node, self.home, who) for who in people]
        self._regulars += [RegularReader(region.hall, one, one.people[1]) for one in self.reviewers]
        self._operations = 0

    async def wait(self, span: int = 0) -> None:
        """Let `span` ms pass. If anything has been signed since their last look, the regular readers look in."""
        before = self.diary.outcome
        await super().wait(span)
        operations = sum(len(one.world.said) for one in self.region.tiers)
        if operations == self._operations:
            return
        self._operations = operations
        for regular in self._regulars:
            await self._look_in(regular, has_news=self.diary.outcome != before)

    async def _look_in(self, regular: RegularReader, *, has_news: bool) -> None:
        last_look = regular.last_look
        claims = await regular.look_in(TITLE)
        faults = self._judge(claims, regular.home, regular.who.name)
        if self.kind == YES_OR_NO:
            faults += law.judge_rows(claims, "/now")
        if has_news and (regular.home is self.home or self.diary.is_reviewed):
            faults += law.judge_news(claims, "/now", self.diary)
        if has_news and regular.who == self.reader:
            overview = await read_commands(self.node, self.reader, TITLE, [()], last_look=last_look)
            faults += law.judge_news(overview, "moot", self.diary)
        self.faults += _name_reader(regular.who.name, faults)

    def _judge(self, claims: list[Claim], home: Tier, reader: str) -> list[Fault]:
        """Compare what a member of `home` has just read with the diary, and keep it for the end of the story."""
        self.told += claims
        faults = [*law.judge_stage(claims, self.diary)]
        if self.is_vote:
            faults += law.judge_rows(claims, "/proposals", "/federation")
        if home in self.reviewers:
            faults += law.judge_offers(claims, counts=False)
        elif self.kind == YES_OR_NO:
            faults += law.judge_quotes(claims, self.diary, reader)
        return faults

    async def read(self) -> list[Claim]:
        """Return all that the reader is told in a new browser, in which everything is news."""
        await self.region.sync()
        home = self.home.council.id
        ballots = [one.id for one in self.list_ballots()]
        commands = [(), *((*words, "-c", self.home.id) for words in _COMMANDS)]
        claims = [
            *await read_pages(self.node, self.reader, home, TITLE),
            *await read_notifications(self.node, self.reader, home, TITLE, ballots),
            *await read_commands(self.node, self.reader, TITLE, commands),
        ]
        self.faults += self._judge(claims, self.home, self.reader.name)
        return claims

    def list_faults(self) -> list[Fault]:
        """List what was untrue when it was read, and the promises that have not been kept."""
        return [*self.faults, *law.judge_promises(self.told, self.diary)]

    async def read_as_reviewer(self) -> None:
        for reviewer in self.reviewers:
            who = reviewer.people[1]
            claims = await read_pages(self.region.hall, who, reviewer.council.id, TITLE)
            self.faults += _name_reader(who.name, self._judge(claims, reviewer, who.name))


def _name_reader(name: str, faults: Iterable[Fault]) -> list[Fault]:
    return [one._replace(page=f"{name}: {one.page}") for one in faults]


async def check_region(
    folder: Path, origin: str, kind: str, steps: Sequence[str], *, on_laptop: bool = False, reviewed: str = ""
) -> list[Fault]:
    """Compare what a member reads after these steps with what happens if her commune answers, and if it does not.

    reviewed: the name of the federation that has a reviewer, if any.
    """
    async with open_region(folder / "quiet", reviewed=reviewed) as region:
        story = _WatchedStory(region, origin, kind, on_laptop=on_laptop)
        await story.play(steps)
        claims = await story.read()
        await story.read_as_reviewer()
        asking = story.find_ballot(story.north)
        is_running = asking is not None and not asking.certified
        faults = await _check_ends(story, claims)
        faults += await _check_outcome(story)
        faults += story.list_faults()
    if story.is_vote and origin == "Riverland":  # A commune only gives advice, until it insists.
        return [*faults, *_check_insisting(story)]
    counts = False
    if is_running:
        async with open_region(folder / "answering", reviewed=reviewed) as region:
            twin = Story(region, origin, kind, on_laptop=on_laptop)
            await twin.play(steps)
            counts = await _does_an_answer_count(twin)
    if counts and story.home not in story.answered:
        faults += law.judge_coverage(claims, ("/now", "/question", "moot", "email", "push"), "end")
        faults += law.judge_coverage(claims, ("/proposals", "moot"), "offer")
    return [*faults, *law.judge_offers(claims, counts=counts), *law.judge_over(claims, can_still_vote=counts)]


async def check_visits(
    folder: Path, origin: str, kind: str, steps: Sequence[str], *, on_laptop: bool = False, reviewed: str = ""
) -> list[Fault]:
    """Do only the part of `check_region` in which the regular readers look in, which costs far less."""
    async with open_region(folder, reviewed=reviewed) as region:
        story = _WatchedStory(region, origin, kind, on_laptop=on_laptop)
        await story.play(steps)
        await story.finish()
    return story.list_faults()


def _find_close_time(ballot: Ballot) -> int:
    return min(one.at for one in ballot.current.closes.values())


def _list_district_ballots(story: Story) -> list[Ballot]:
    """List North's ballots on single answers to a vote of Riverland."""
    return [
        one
        for one in story.north.council.ballot_box.ballots.values()
        if (one.body.effect or {}).get("ballot") == story.id
    ]


async def _read_after_end(story: _WatchedStory, claims: list[Claim]) -> list[Claim]:
    """Return what the reader is told just after the first offer among these claims has ended, if there is one."""
    region = story.region
    ends = [end for one in claims if one.offers for end in one.ends if end > region.now]
    if not ends:
        return []
    await story.wait(HOUR // 4)
    await story.wait(max(0, min(ends) + 1000 - region.now))
    return await story.read()


async def _check_ends(story: _WatchedStory, claims: list[Claim]) -> list[Fault]:
    """Let no one do anything more, until the question is decided."""
    region = story.region
    start = region.now
    faults = list[Fault]()
    running = [one for one in story.list_ballots() if not one.certified]
    offers = [one for one in claims if one.offers]
    relays = filter(None, map(story.find_ballot, story.origin.below))
    is_district_asking = any(not one.certified for one in relays)
    before = claims
    later = await _read_after_end(story, before)
    if story.is_vote and story.origin is region.top:
        # Members are asked to leave their delegate time. Latecomers then get her deadline, which has to be the last.
        before = later
        later = await _read_after_end(story, before)
    # The region's own vote goes on after the district has answered.
    faults += law.judge_passed_end(before, [one for one in later if one.offers or len(running) == 1], region.now)
    await story.finish()
    closed_at = min(map(_find_close_time, running), default=0)
    # While a district has yet to count, no one knows when the region will have all answers.
    faults += law.judge_ends(offers if is_district_asking else claims, closed_at)
    asked = story.north.below if running[:1] == [story.find_ballot(story.north)] else story.origin.list_communes()
    faults += law.judge_early_end(claims, max(story.answered.get(one, 0) for one in asked), start, closed_at)
    return faults


async def _check_outcome(story: _WatchedStory) -> list[Fault]:
    """Read the outcome as a member, and on the hall as a delegate in each tier and as a member of the reviewer."""
    outcome = OUTCOMES.get(story.diary.outcome, "")
    if not outcome and "withdrawn" not in story.kind:
        return []
    body = story.origin.name if story.is_vote else ""
    claims = await story.read()
    faults = [*law.judge_outcome(claims, outcome, body)]
    if outcome:
        faults += law.judge_overview(claims, outcome)
    if story.node is not story.region.hall:
        return faults
    readers = {tier: tier.list_acting()[0] for tier in (story.north, story.origin)}
    readers |= {one: one.people[1] for one in story.reviewers if story.diary.is_reviewed}
    for tier, who in readers.items():
        told = await read_pages(story.node, who, tier.council.id, TITLE)
        faults += _name_reader(tier.name, law.judge_outcome(told, outcome, "" if tier is story.origin else body))
    return faults


def _check_insisting(story: Story) -> Iterator[Fault]:
    """If enough members took the offer to insist, North counts their commune for that answer, and for no other."""
    if story.diary.insisted is None:
        return
    supported = set[str]()
    for ballot in _list_district_ballots(story):
        if map_counted_choices(ballot).get(story.home.seat) == "yes":
            supported.update(choice for *_, choice in ballot.body.effect["split"])
    if supported != {story.diary.insisted}:
        yield Fault("offer", "/question", f"We insisted on {story.diary.insisted}, and North counted {supported}.")


async def _does_an_answer_count(story: Story) -> bool:
    """Let the reader's commune abstain now, and return whether the count in North has that answer."""
    ballot = story.find_ballot(story.north)
    home = story.home
    choice = [0, 1] if story.kind == "vote" else "abstain"
    sign_motion(home, home.people, build_instruction(story.north, ballot.id, choice))
    await story.finish()
    told = ballot.obedience().get(home.seat)
    return bool(told and told.point.instruction) and list(told.point.instruction.choices) == [choice]


async def check_margin(folder: Path, federation: str, leaving: Sequence[str]) -> list[Fault]:
    """A federation's page says that it can decide if, and only if, a text to which everyone agrees comes into force."""
    async with open_region(folder) as region:
        story = Story(region, federation, "text")
        tier = story.origin
        for gone in [one for one in region.communes if one.name in leaving]:
            await region.enact(gone, {"kind": "part", "parent": gone.above.council.id})
            await region.wait()
            await region.wait()
            gone.above.below = tuple(one for one in gone.above.below if one is not gone)
        with patch.object(federation_verdict, "get_last_seen", _reach_all_tellers):
            page = await region.read(tier.list_acting()[0], f"/federation/{tier.id}/margin", tier)
        await story.play(["all_agree"])
        await region.wait(15 * DAY)
        words = read_text(page.select("#margin")[0])
        passes = tier.council.head.is_version_in_force(story.id)
        is_wrong = re.match(r"\d+ needed (No|Not now|Partly) " if passes else r"\d+ needed Yes ", words)
        return [Fault("can decide", "/federation/margin", f"{passes=}: {words}")] if is_wrong else []


def _reach_all_tellers(_: object, council: Council) -> dict[bytes, None]:
    return dict.fromkeys(one.node for one in council.head.tellers)
