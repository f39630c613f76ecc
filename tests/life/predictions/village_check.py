"""Compare what Ben reads about a commune's ballot with what happens if he votes, and if no one does anything more."""

from collections.abc import AsyncIterator, Iterator, Sequence
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Final
from unittest.mock import patch

from folkmoot_protocol.council.teller_tasks.proposed_closes import get_latest_end
from folkmoot_protocol.ids import format_operation_id
from tests.life.predictions import law
from tests.life.predictions.claims import Claim
from tests.life.predictions.law import Fault
from tests.life.predictions.pages import read_notifications, read_pages
from tests.life.predictions.terminal import read_commands
from tests.life.predictions.village import LAPTOP, TITLE, Village, play
from tests.support.councils.sleeping_councils import DAY, HOUR
from tests.support.pages.page_client import PageClient, open_pages

_COMMANDS: Final = ((), ("ballot", "list"), ("ballot", "show", TITLE), ("show", TITLE))
_CHOICE_COMMANDS: Final = (("ballot", "show", TITLE, "--json"), ("ballot", "show", TITLE, "--details"))
_OWN: Final = ("/b", "moot ballot show")


class _Future:
    """Lets time pass in a village, and notes what happens.

    counted_at: when the ballot got its certificate, ms.
    last_open: a time at which the laptop took votes in the latest attempt in which it did, ms, or 0.
    """

    def __init__(self, village: Village) -> None:
        self.village, self.start, self.attempt = village, village.now, village.ballot.current.number
        self.counted_at = village.now if village.ballot.final is not None else None
        self.early_closes = len(village.ballot.current.closes)
        self.last_open = village.now if village.takes_vote(village.reader) else 0

    def run_until(self, end: int) -> None:
        v = self.village
        while v.now < end and self.counted_at is None:
            attempt = v.copies[LAPTOP].current.number
            v.run(
                (end - v.now) / 1000,
                lambda n=attempt: v.ballot.final is not None or v.copies[LAPTOP].current.number > n,
            )
            self.counted_at = v.now if v.ballot.final is not None else None
            if v.takes_vote(v.reader):
                self.last_open = v.now

    def find_early_end(self, counted_at: int) -> int:
        """Return when the votes were counted, or when voting stopped if earlier closes put the count out of reach."""
        v = self.village
        if self.early_closes <= v.profile.n - v.profile.q:
            return counted_at
        closes = v.ballot.instances[self.attempt].closes.values()
        return max((one.at for one in closes if one.attended), default=counted_at)

    def wake_all(self) -> None:
        self.village.switch_on(*self.village.list_sleepers())

    def finish(self) -> int:
        """Let the sleepers miss the deadline by an hour, and wake them. Return when the ballot is counted, if ever."""
        v = self.village
        self.run_until(max(v.ballot.current.deadline, v.now) + 1000 * HOUR)
        self.wake_all()
        self.run_until(v.now + 20_000 * DAY)
        counted_at = self.counted_at or v.now
        v.run(600)
        return counted_at


@asynccontextmanager
async def _open_laptop(folder: Path, v: Village) -> AsyncIterator[PageClient]:
    """Run a real node in place of the simulated laptop. It reaches the tellers that are on."""
    async with open_pages(folder, v.world, is_empty=True) as pages:
        reached = {"list_connected_peers": lambda: {v[name].node for name in v.tellers if v[name].on}}
        with patch.multiple(pages.node.peer_connections, list_untried_peers=set, list_awaited_peers=set, **reached):
            yield pages


async def _read(laptop: PageClient, v: Village, commands: Sequence[Sequence[str]] = _COMMANDS) -> list[Claim]:
    v.world.clock, council, phone = v.now, v.world.council.id, v.phones[v.reader.name]
    known = laptop.node.service.councils.get(council)
    log = zip(v[LAPTOP].times, v[LAPTOP].log, strict=True)
    await laptop.node.service.submit([data for id, data in log if known is None or id not in known])
    return [
        *await read_pages(laptop, v.reader, council, TITLE, phone),
        *await read_notifications(laptop, v.reader, council, TITLE, [v.id], phone),
        *await read_commands(laptop, v.reader, TITLE, commands, phone),
    ]


def _check_coverage(v: Village, claims: list[Claim]) -> Iterator[Fault]:
    if v.copies[LAPTOP].final is not None:
        return
    if not v.takes_vote(v.reader):
        yield from law.judge_coverage(claims, _OWN, "over", "paused", "void")
        return
    yield from law.judge_coverage(claims, ("moot ballot show",), "offer")
    yield from law.judge_coverage(claims, (*_OWN, "moot ballot list"), "end", "early")
    if len(v.voted) < len(v.asked):
        yield from law.judge_coverage(claims, ("poster",), "offer")
        yield from law.judge_coverage(claims, ("poster",), "end")
        if not v.invitation:  # A chat is not told of votes about people.
            yield from law.judge_coverage(claims, ("chat",), "end")
    # If his phone was only removed during an extension, his earlier vote stands.
    if v.reader.name not in v.voted and not (v.phones[v.reader.name] and v.ballot.current.number):
        yield from law.judge_coverage(claims, ("/now", "moot", "email", "calendar", "push"), "end")


async def _check_proposal(laptop: PageClient, v: Village, claims: list[Claim]) -> list[Fault]:
    if not v.text or not v.takes_vote(v.reader):
        return []
    shown = await read_commands(laptop, v.reader, TITLE, [("show", format_operation_id(v.text))], v.phones["Ben"])
    return [*law.judge_mentions(claims, "/p"), *law.judge_mentions(shown, "moot show")]


def _check_count(v: Village, claims: list[Claim]) -> Iterator[Fault]:
    """Compare the claims about a vote's effect and turnout with what its count has done."""
    if (turnout := v.read_turnout()) is not None:
        voted, was_enough = turnout
        yield from law.judge_turnout(claims, voted, was_enough=was_enough)
        yield from law.judge_void(claims, takes_effect=v.is_approved())
        if v.has_effect() and was_enough:  # Wherever a number of supporters is stated, all who vote say yes.
            yield from law.judge_support(claims, voted, takes_effect=v.is_approved())


def _may_refuse(v: Village) -> bool:
    """Return whether a node may refuse a vote, since it could be left out by one liar, or make the ballot lapse.

    A question that was settled in another way needs no votes, although a count without a quorum would list them.
    """
    state = v[LAPTOP].council.coming()
    if v.text in state.adopted or (v.body and not state.committees) or "withdrawn" in v.setting:
        return True
    attempt, profile = v.ballot.current, v.profile
    closed = {one.teller for one in attempt.closes.values()}
    attended = {one.teller for one in attempt.closes.values() if one.attended or not profile.f}
    is_last = profile.f > 0 and attempt.number >= v.ballot.charter.durations.extensions
    return not v.is_running or is_last or len(attended) >= profile.q - profile.f or len(closed) >= profile.n - profile.f


def _check_vote(v: Village, claims: list[Claim]) -> Iterator[Fault]:
    """Let Ben vote. If no teller is on, he is only promised that it counts once they get it in time."""
    is_taken, may_refuse = v.takes_vote(v.reader), _may_refuse(v)
    vote, future = v.force_vote(v.reader), _Future(v)
    is_last = is_taken and len(v.voted) == len(v.asked) and any(one.says("condition") for one in claims)
    if is_last or v.list_sleepers() == v.tellers:
        future.wake_all()
    ends_soon = v.ballot.current.deadline < v.now + law.TEN_MINUTES
    counted_at = future.finish()
    yield from law.judge_offers(claims, counts=is_taken and v.counts(vote))
    yield from _check_count(v, claims)
    if is_last and not ends_soon:
        yield from law.judge_early_end(claims, future.start, future.start, future.find_early_end(counted_at))
    if v.counts(vote) and not (is_taken or may_refuse):
        yield Fault("refused", "the node", "It refuses a vote that the tellers would count.")


async def _check_waiting(laptop: PageClient, v: Village, claims: list[Claim]) -> tuple[list[Fault], bool]:
    """Let no one do anything more. Return the faults, and whether anyone could still vote."""
    future, faults, later, later_at = _Future(v), list[Fault](), list[Claim](), 0
    promises = [one for one in claims if not one.says("condition")]
    if any(one.says("early") for one in promises):
        future.wake_all()
    elif ends := [end for one in claims for end in one.ends if end >= v.now]:
        future.run_until(min(ends) + 1000)  # Calendars leave out the milliseconds.
        if v.profile.n == 1:
            v.sync()  # Only its close tells the laptop that a sole teller takes no more votes.
        if v.ballot.current.deadline <= v.now and v.takes_vote(v.reader):  # A sole teller has yet to close it.
            future.run_until(get_latest_end(v.ballot) + 1000)
        if v.now > min(ends):
            later, later_at = await _read(laptop, v), v.now
            faults += _check_coverage(v, later)
            if v.ballot.current.number == future.attempt:
                faults += law.judge_passed_end(claims, later, v.now)
    counted_at = future.finish()
    faults += law.judge_ends(claims, counted_at)
    last_vote = max(v.voted.values(), default=0)
    faults += law.judge_early_end(promises, last_vote, future.start, future.find_early_end(counted_at))
    for said, at in ((claims, future.start), (later, later_at)):
        faults += law.judge_over(said, can_still_vote=future.last_open >= at)
        faults += law.judge_soon(said, counted_at - at)
    if v.ballot.final is not None:
        is_approved, after = v.is_approved(), await _read(laptop, v)
        faults += law.judge_outcome(after, "Approved" * is_approved, v.body)
        faults += _check_count(v, claims + after)
        if is_approved:
            faults += law.judge_overview(after, "Approved")
    return faults, future.last_open > 0


async def check_village(folder: Path, profile: str, setting: str, steps: Sequence[str]) -> list[Fault]:
    """Play these steps twice. In a hidden or secret vote, Dov says no in the second play."""
    is_sealed = setting in ("hidden", "secret")
    quiet, voting = play(profile, setting, steps), play(profile, setting, steps, "Dov" * is_sealed)
    async with _open_laptop(folder / "quiet", quiet) as laptop:
        claims = await _read(laptop, quiet)
        choices = await read_commands(laptop, quiet.reader, TITLE, _CHOICE_COMMANDS * is_sealed, quiet.phones["Ben"])
        faults = [*_check_coverage(quiet, claims), *await _check_proposal(laptop, quiet, claims)]
        found, can_still_vote = await _check_waiting(laptop, quiet, claims)
    if is_sealed and can_still_vote:
        async with _open_laptop(folder / "voting", voting) as laptop:
            faults += law.judge_secrecy(claims + choices, await _read(laptop, voting, _COMMANDS + _CHOICE_COMMANDS))
    return [*faults, *found, *_check_vote(voting, claims)]
