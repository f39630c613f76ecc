"""A region's councils with their nodes and one clock, and a diary of what people did."""

import pickle
from collections import Counter
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from functools import partial
from itertools import count
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Final
from unittest.mock import patch

from folkmoot.engine.councils import state_cache
from folkmoot.engine.councils.submission_result import Accepted, AlreadyStored
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.engine.federation.endorsement_ballots import EndorsementBallots
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot.support import private_files
from folkmoot.views.messages.federation.waiting_details import word_question
from folkmoot.views.queries.federation.report_exchange import ReportExchange, write_report
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.council.voting.ballot import Ballot
from tests.attacks.councils import leave
from tests.life.busy.phones import sign, sign_motion
from tests.life.page_elements import Element, parse_page
from tests.life.tiers.councils import Term, Tier
from tests.support.councils.real_charters import DAY, HOUR
from tests.support.councils.small_councils import Person, default_rules, seed, wire
from tests.support.federations.federations import build_mandate, submit_application
from tests.support.pages.page_client import PageClient, open_pages

DELEGATES_PASS_ON: Final = "folkmoot/7"
"""The last rules under which a district's delegates open its ballots on a vote above. Later, its teller does."""
LISTS_ARE_ADVICE: Final = "folkmoot/9"
"""The last rules under which a district votes on its answer to a vote among options. Later, it adds up lists."""
_SIZES: Final = (3, 3, 3, 3)
_DAYS: Final = (90, 90, 90, 90)
_saved_regions: dict[tuple[tuple[int, ...], str, str], bytes] = {}


@dataclass
class Question:
    """A text or a budget of the federation `origin`. Only a text has `words`.

    id: that of the text's version, or of the budget's ballot.
    answers: each member's last answer, by name.
    standing: the motions that were not withdrawn, each with its mover's name and choice.
    decided: the answer that more than half of a commune gave.
    """

    origin: Tier
    title: str
    id: bytes
    until: int
    words: str = ""
    answers: dict[str, Any] = field(default_factory=dict)
    standing: dict[bytes, tuple[str, Any]] = field(default_factory=dict)
    decided: dict[Tier, Any] = field(default_factory=dict)

    def find_ballot(self, tier: Tier) -> Ballot | None:
        """Return the ballot in which a federation asks about this."""
        ballots = tier.council.ballot_box.ballots.values()
        return next((one for one in ballots if self.id in (one.id, one.body.endorses)), None)


@dataclass
class Idea:
    """A member's text on its way to `destination`. at, version: the highest council that has it, and its copy there."""

    title: str
    words: str
    destination: Tier
    at: Tier
    version: bytes


class Region:
    """All councils under `top`. The `hall` has every log; the `laptop` only those of the first commune and its parent.

    phones: each phone that a present or former delegate has had, with its number.
    askers: the federations from which events choose one for a new question.
    passes: when a delegate's key last signed a reading pass, by the key's number.
    """

    def __init__(self, top: Tier, hall: PageClient, laptop: PageClient) -> None:
        self.top, self.hall, self.laptop = top, hall, laptop
        self.tiers, self.communes = list(top.walk()), top.list_communes()
        self.questions, self.phones = list[Question](), list[tuple[Person, int]]()
        self.askers, self._reported = [top], list[bytes]()
        self.ideas, self.passes = list[Idea](), dict[int, int]()
        self.diary, self.counts, self.numbers = list[str](), Counter[str](), count(1)
        self._start, self._sent = self.now, Counter[tuple[int, str]]()

    @property
    def now(self) -> int:
        return max(one.world.clock for one in self.tiers)

    def note(self, event: str, *details: object) -> None:
        self.counts[event] += 1
        self.diary.append(f"day {(self.now - self._start) / DAY:.1f}: {event}: {', '.join(map(str, details))}")

    def get_home(self, who: Person) -> Tier:
        return next(one for one in self.tiers if who in one.people)

    async def read(
        self, who: Person, path: str = "", at: Tier | None = None, node: PageClient | None = None
    ) -> Element:
        """Return the main part of a page, by default one of her commune's on the hall."""
        home = self.get_home(who)
        await self.sync()
        html = await (node or self.hall).page(who, f"//c/{(at or home).id}{path}", device=home.get_device(who))
        return parse_page(html[html.index("<main") : html.index("</main>")])

    async def plan(self, who: Person, path: str, at: Tier | None = None, **request: Any) -> Any:
        """Ask the hall what a press has to sign."""
        home = self.get_home(who)
        await self.sync()
        status, plan = await self.hall.press(who, f"//c/{(at or home).id}{path}", request, device=home.get_device(who))
        assert status == 200, (path, plan)
        return plan

    async def sync(self) -> None:
        """Set all clocks alike, and give the nodes what is new."""
        now, first = self.now, self.communes[0]
        for tier in self.tiers:
            tier.world.clock = now
        for number, (client, tiers) in enumerate(((self.hall, self.tiers), (self.laptop, (first, first.above)))):
            for tier in tiers:
                if news := tier.world.said[self._sent[number, tier.id] :]:
                    outcomes = await client.node.service.submit([wire(one) for one in news])
                    assert all(isinstance(one, Accepted | AlreadyStored) for one in outcomes), outcomes
                    self._sent[number, tier.id] += len(news)

    async def wait(self, span: int = 0) -> None:
        """Let `span` ms pass. Each day, decisions rise and questions come down."""
        for step in [DAY] * (span // DAY) + [span % DAY]:
            end = self.now + step
            for tier in self.tiers:
                tier.run_teller(end - tier.world.clock)
                tier.carry()
        await self.sync()
        for tier in reversed(self.tiers):
            if tier.below:
                await self._ask_below(tier)
        self._report_to_laptop()

    def _report_to_laptop(self) -> None:
        """Give the laptop what it would fetch from its district's teller on the hall. The nodes are not connected."""
        district, hall, laptop = self.communes[0].above, self.hall.node.service, self.laptop.node.service
        heads = [one.council.head.digest for one in (district, self.top)]
        if heads == self._reported:
            return
        self._reported, reports = heads, ReportExchange(laptop)
        for council, below in list(reports.list_wanted()):
            if council.id == district.council.id:
                report = write_report(VisitorView(hall), hall.councils[council.id], below=below)
                reports.save(council, district.world.teller.node, report, below=below)

    async def _ask_below(self, tier: Tier) -> None:
        """Let the product's own task open this teller's endorsements and relays."""
        service = self.hall.node.service
        task, copy = EndorsementBallots(service, tier.world.teller.seed, 0), service.councils[tier.council.id]
        task.word_effect = partial(word_question, service)
        for errand in list(task._list_errands(copy)):
            await task._run_errand(copy, errand)
        for id in [id for id in copy.ballot_box.running if id not in tier.council]:
            tier.world.insert(service.find_envelope(copy.id, id))
            tier.run_teller()
            await self.sync()

    async def enact(self, tier: Tier, *effects: dict[str, Any]) -> None:
        """Let everyone in a commune or district agree to these effects, and a district's communes endorse them."""
        await self.sync()
        before = set(tier.council.ballot_box.ballots)
        for effect in effects:
            sign_motion(tier, tier.list_acting(), effect)
            tier.run_teller()
        if tier.below:
            await self.wait()
            for ballot in [id for id in tier.council.ballot_box.running if id not in before]:
                for commune in tier.below:
                    sign_motion(commune, commune.people, build_instruction(tier, ballot, "yes"))
            await self.wait()
            await self.wait(8 * DAY if tier.reviewer else HOUR)  # With a reviewer, no endorsement ends early.

    def draft_mandate(self, tier: Tier, who: Person, until: int) -> dict[str, Any]:
        """Record that `who` becomes a council's delegate with a new key, and return the effect to enact."""
        tier.set_term(Term(who, next(self.numbers), until))
        if (phone := (who, self.get_home(who).get_device(who))) not in self.phones:
            self.phones.append(phone)
        return build_mandate(tier.world, tier.above.world, who, device=tier.term.device, since=self.now, until=until)

    async def _found(self, tier: Tier, days: dict[Tier, int]) -> None:
        world = tier.world
        address = CouncilAddress(tier.council.id, tier.name, ((world.teller.node, ()),))
        for child in tier.list_seated():
            who = child.people[0]
            id = child.council.id
            sign(child, who, "comment.write", {"on": id, "text": 0}, id, texts=(address.text(),))
            mandate = self.draft_mandate(child, who, self._start + days[self.get_home(who)] * DAY + DAY // 2)
            await self.enact(child, {"kind": "join", "parent": tier.council.id}, mandate)
        for child in tier.list_seated():
            child.seat = submit_application(world, world.founder, child.world)
            world.move(world.founder, {"kind": "seat", "application": child.seat}, (child.seat,))
        leave(world, world.founder)
        await self.wait()
        assert len(tier.council.head.seats) == len(tier.council.head.members) == len(tier.list_seated())


def build_instruction(parent: Tier, ballot: bytes, choice: Any) -> dict[str, Any]:
    return {"kind": "instruct", "parent": parent.council.id, "ballot": ballot, "split": [[1, 1, choice]]}


@asynccontextmanager
async def open_region(
    folder: Path,
    sizes: Sequence[int] = _SIZES,
    days: Sequence[int] = _DAYS,
    reviewed: str = "",
    rules: str = NEWEST_RULES,
) -> AsyncIterator[Region]:
    """Open a region as `found_region` does. One with the usual `days` is founded only once, and then copied."""
    if days != _DAYS:
        async with found_region(folder, sizes, days, reviewed, rules) as region:
            yield region
        return
    key = (tuple(sizes), reviewed, rules)
    if key not in _saved_regions:
        _saved_regions[key] = await _save_new_region(*key)
    region, files = pickle.loads(_saved_regions[key])
    for name, data in files.items():
        private_files.write(folder / name, data)
    async with _open_nodes(folder, region.top) as (region.hall, region.laptop):
        yield region


async def _save_new_region(sizes: Sequence[int], reviewed: str, rules: str) -> bytes:
    """Return a pickle of a new region, and of the files of its stopped nodes."""
    # The nodes save even small states, which they load faster than their logs.
    with TemporaryDirectory() as folder, patch.object(state_cache, "_MIN_OPERATIONS", 1):
        async with found_region(Path(folder), sizes, reviewed=reviewed, rules=rules) as region:
            del region.hall, region.laptop
        return pickle.dumps((region, _read_files(Path(folder))))


def _read_files(folder: Path) -> dict[Path, bytes]:
    return {one.relative_to(folder): one.read_bytes() for one in folder.rglob("*") if one.is_file()}


@asynccontextmanager
async def found_region(
    folder: Path,
    sizes: Sequence[int] = _SIZES,
    days: Sequence[int] = _DAYS,
    reviewed: str = "",
    rules: str = NEWEST_RULES,
) -> AsyncIterator[Region]:
    """Found Riverland, of North (Mill, Barn and Dock) and South (Hill). Each council's first member is its delegate.

    sizes, days: for each commune, its people and the length of its first mandate.
    reviewed: North or Riverland, if the commune Watch is to review its texts.
    """
    with default_rules(rules):
        communes = [Tier(name, size=size) for name, size in zip(("Mill", "Barn", "Dock", "Hill"), sizes, strict=True)]
        reviewers = {reviewed: Tier("Watch", size=3)} if reviewed else {}
        north = Tier("North", *communes[:3], reviewer=reviewers.get("North"))
        top = Tier("Riverland", north, Tier("South", communes[3]), days=14, reviewer=reviewers.get("Riverland"))
    terms = dict(zip(communes, days, strict=True)) | dict.fromkeys(reviewers.values(), max(days))
    async with _open_nodes(folder, top) as (hall, laptop):
        region = Region(top, hall, laptop)
        for tier in (*top.below, top):
            await region._found(tier, terms)
        yield region


@asynccontextmanager
async def _open_nodes(folder: Path, top: Tier) -> AsyncIterator[tuple[PageClient, PageClient]]:
    world = top.list_communes()[0].world
    # Only a node that the region lists honours passes. It lacks the teller's key, so that it does not count.
    keys = NodeKeys(seed("node", top.name), seed("teller", "elsewhere"))
    async with open_pages(folder / "hall", world, keys=keys) as hall, open_pages(folder / "laptop", world) as laptop:
        yield hall, laptop
