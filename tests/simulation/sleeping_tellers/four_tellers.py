"""Hold votes among tellers whose computers keep human hours, and print a line for each habit.

The exit code is 1 if a result leaves out what it must not.
"""

import argparse
import logging
import sys
from collections import Counter
from collections.abc import Callable, Iterable
from functools import partial
from random import Random
from statistics import median
from typing import NamedTuple

from folkmoot.views.queries.ballots.voting_time import risks_lapse
from folkmoot_protocol.council.voting.decision_record import read_decision
from tests.attacks.councils import found_with_members
from tests.support.councils.council_replicas import Program
from tests.support.councils.honest_voters import try_vote
from tests.support.councils.sleeping_councils import Liar, ValleyVote, Vote
from tests.support.councils.small_councils import Person, Teller
from tests.support.harness.libsodium_cache import cache_libsodium

from .nodes.network import NodeNetwork

HOUR, DAY = 3_600_000, 86_400_000
FAILED = ("lapsed", "stuck", "declined")
Spans = list[tuple[float, float]]
ALWAYS: Spans = [(0, 24)]


def _draw(random: Random, first: float, last: float, hours: float) -> Spans:
    return [(begin := random.uniform(first, last), begin + hours)]


HABITS: dict[str, tuple[float | None, Callable[[Random, int], Spans]]] = {
    "office": (20, lambda r, n: ALWAYS if n < 2 else _draw(r, 8, 9, 9)),
    "night": (23.98, lambda r, n: [(r.uniform(7, 9), r.uniform(22, 23.5))]),
    "evenings": (None, lambda r, n: _draw(r, 18, 20, 3) if r.random() < 0.8 else []),
    "random": (None, lambda r, n: _draw(r, 0, 20, 4) if n else ALWAYS),
    "pairs": (None, lambda r, n: _draw(r, 6 * n, 6 * n + 1, 4) if n else ALWAYS),
    "chain": (None, lambda r, n: _draw(r, 4 + 4 * n, 4.5 + 4 * n, 5)),
    "brief": (None, lambda r, n: _draw(r, 18 + 0.7 * n, 18.1 + 0.7 * n, 1)),
    "one-dead": (20, lambda r, n: [] if n == 3 else _draw(r, 8, 9, 9) if n else ALWAYS),
    "dead-pairs": (None, lambda r, n: [] if n == 3 else _draw(r, 6 * n, 6 * n + 1, 4) if n else ALWAYS),
    "carried": (None, lambda r, n: _draw(r, 5 * n, 5 * n + 3, 1)),
}
"""A name -> (the hour at which the vote ends, or None for any; the hours of computer n on one day).

In `carried`, no two tellers are ever on together, and a member's computer that stays on passes the messages.
"""


class _NodeVote(Vote, NodeNetwork):
    """A commune's vote among the node's own tellers."""


class _NodeValleyVote(ValleyVote, NodeNetwork):
    """A federation's vote among the node's own tellers."""


class Result(NamedTuple):
    """How a ballot ended.

    hours: since the first deadline.
    uncounted: how many timely votes or decisions of communes the result leaves out.
    lost: those of them that a quorum confirmed or, for decisions, that two honest tellers had in time.
    round: the highest in the tellers' agreement.
    late: how many votes were cast after the first deadline.
    refused: how often a member was turned away because it was the last extension.
    """

    outcome: str
    hours: float
    lost: int
    uncounted: int
    round: int
    late: int = 0
    refused: int = 0


def _plan_hours(net: Vote, habit: str, random: Random, start: int, days: int) -> list[tuple[float, str, bool]]:
    """Switch off the tellers that sleep. Return (time, name, whether it is on from then), from the midnight `start`."""
    switches, tellers = [], len(net.world.tellers)
    for number in range(tellers):
        spans = [(day, span) for day in range(days) for span in HABITS[habit][1](random, number if tellers > 1 else 2)]
        if not spans or spans[0][1] != ALWAYS[0]:
            net.switch_off(name := f"t{number}")
            switches += [
                (start + day * DAY + hour * HOUR, name, hour == span[0]) for day, span in spans for hour in span
            ]
    return switches


def _play(net: Vote, switches, acts, is_over: Callable[[], bool]) -> None:
    """acts: (time, function)."""
    events = [(at, partial(net.switch_on if is_on else net.switch_off, name)) for at, name, is_on in switches]
    for at, act in sorted(events + acts, key=lambda event: event[0]):
        net.run(max(0, at - net.now) / 1000, is_over)
        if is_over():
            return
        act()


def _list_in_time(net: Vote) -> list[str]:
    """Return the computers that are on, and at which the ballot's deadline has not passed."""
    return [name for name, copy in net.copies.items() if net[name].on and net.now < copy.current.deadline]


def _vote_anywhere(net: Vote, who: Person, names: Iterable[str]) -> list[bytes]:
    """Vote yes at the first of these computers that takes the vote.
    Return its id in a list, which is otherwise empty.
    """
    for name in names:
        # Only this program's queries can be asked.
        if net[name].program == Program() and (vote := try_vote(net, name, who, net.id, "yes")):
            return [vote]
    return []


def _build_result(net: Vote, lost: int, uncounted: int) -> Result:
    ballot, failure = net.ballot, "declined" if any(one.declined() for one in net.copies.values()) else "stuck"
    return Result(
        read_decision(ballot.final.record)["outcome"] if ballot.final else failure,
        (net.now - ballot.body.deadline) / HOUR,
        lost,
        uncounted,
        max(number for attempt in ballot.instances for number in (0, *attempt.agreement.prevotes)),
    )


def _check_votes(net: Vote, votes: list[bytes]) -> Result:
    missing = set(votes) - (net.ballot.listed() or set())
    receipts = [{teller for copy in net.copies.values() for teller in copy.seen.get(id, ())} for id in missing]
    return _build_result(net, sum(len(signers) >= net.ballot.profile.q for signers in receipts), len(missing))


def hold_vote(habit: str, seed: int, tellers: int = 4, days: int = 60, *, lies: bool = False, **more) -> Result:
    """Three vote while all tellers are on, one at the last moment at which a computer is, and one in an extension.

    more: arguments of `Computers`.
    """
    random, halls = Random(f"{habit} {seed}"), tuple(Teller(f"hall {n}") for n in range(tellers))
    world, people = found_with_members("Ben", "Cyd", "Dov", "Eve", halls=halls)
    with _NodeVote(world, *["carrier"] * (habit == "carried"), **more) as net:
        if lies:
            Liar(net.take_over("t0"), attended=seed % 2 == 0)
        start = net.now + HOUR
        net.id = net.ask("t0", people[0], round((73 + (HABITS[habit][0] or random.uniform(0, 24))) * 3600) + seed % 59)
        net.run(5)
        votes = [net.cast("t0", who, net.id, "yes") for who in people[:3]]
        net.run(60)

        def vote(who, names):
            votes.extend(_vote_anywhere(net, who, names))

        deadline, switches = net.ballot.body.deadline, _plan_hours(net, habit, random, start, days)
        ends = [(at, name) for at, name, is_on in switches if not is_on and at < deadline]
        ends += [(deadline, name) for name in net.all if net[name].on]
        acts = [(at - 30_000, partial(vote, people[3], [name])) for at, name in sorted(ends)[-1:]]
        acts.append((deadline + random.uniform(0, 2) * DAY, partial(vote, people[4], net.all)))
        _play(net, switches, acts, lambda: net.ballot.final is not None)
        return _check_votes(net, votes)


def hold_vote_with_latecomers(habit: str, seed: int, tellers: int = 4, *, lies: bool = False) -> Result:
    """Six of eleven vote while all tellers are on. After the deadline, one more tries to vote on each evening."""
    random, halls = Random(f"{habit} {seed}"), tuple(Teller(f"hall {n}") for n in range(tellers))
    world, people = found_with_members(*(f"Member {n}" for n in range(10)), halls=halls)
    with _NodeVote(world, *["carrier"] * (habit == "carried")) as net:
        if lies:
            Liar(net.take_over("t0"), attended=seed % 2 == 0)
        start = net.now + HOUR
        net.id = net.ask("t0", people[0], round((73 + (HABITS[habit][0] or 20)) * 3600))
        net.run(5)
        votes = [net.cast("t0", who, net.id, "yes") for who in people[:6]]
        net.run(60)
        refusals = []

        def vote():
            if len(votes) == len(people):
                return
            cast = _vote_anywhere(net, people[len(votes)], net.all)
            votes.extend(cast)
            refusals.append(not cast and any(risks_lapse(net.copies[name]) for name in _list_in_time(net)))

        evenings = [(start + day * DAY + random.uniform(18, 22) * HOUR, vote) for day in range(4, 40)]
        _play(net, _plan_hours(net, habit, random, start, 40), evenings, lambda: net.ballot.final is not None)
        return _check_votes(net, votes)._replace(late=len(votes) - 6, refused=sum(refusals))


def hold_federal_vote(
    habit: str, seed: int, tellers: int = 4, *, margin: int = 86_700, lies: bool = False, **more
) -> Result:
    """Follow a federation's ballot from its opening to its epoch. Near an end, a commune overrules its delegate.

    margin: by how many seconds the ballot exceeds the notice period.
    """
    random = Random(f"{habit} {seed}")
    with _NodeValleyVote(tellers, **more) as net:
        if habit == "carried":
            net.add("carrier")
        switches = _plan_hours(net, habit, random, net.now, 60)
        opening = net.now + (HABITS[habit][0] or random.uniform(8, 22)) * HOUR
        while not (awake := [name for name in net.all if net[name].on]) or net.now < opening:
            due = [one for one in switches if net.now < one[0] <= net.now + HOUR // 4]
            _play(net, due, [(net.now + HOUR // 4, lambda: None)], lambda: False)
        opening = net.now
        net.ask_delegates(random.choice(awake), margin)
        if lies:
            Liar(net.take_over("t0"), casts=list(net.ballot.casts))
        carried = []

        def overrule():
            if not carried and (names := _list_in_time(net)) and net.now < net.ballot.current.deadline - 120_000:
                carried.append(net.decide(2, random.choice(["recall", "no"]), random.choice(names)))

        def is_over():
            return any(
                copy.declined() or copy.certificates.keys() & net[name].council.settled.keys()
                for name, copy in net.copies.items()
            )

        first = net.ballot.body.deadline + random.uniform(-0.5, 1.5) * DAY
        _play(
            net,
            [one for one in switches if one[0] > opening],
            [(first + n * HOUR, overrule) for n in range(48)],
            is_over,
        )
        missing, end = carried if net.outcome == "adopted" else [], net.ballot.current.deadline - 60_000
        witnesses = sum(net[f"t{n}"].times.get(id, end) < end for id in missing for n in range(lies, tellers))
        return _build_result(net, int(witnesses >= min(2, tellers)), len(missing))


def summarize(results: list[Result]) -> str:
    outcomes, counted = Counter(one.outcome for one in results), [one for one in results if one.outcome not in FAILED]
    hours = [one.hours for one in counted] or [0]
    late, refused = sum(one.late for one in results), sum(one.refused for one in results)
    return (
        f"{', '.join(f'{outcome} {outcomes[outcome]:2}' for outcome in FAILED)}; "
        f"hours: median {median(hours):.0f}, most {max(hours):.0f}; round {max(one.round for one in results)}; "
        f"left out: {sum(one.uncounted for one in counted)}, confirmed {sum(one.lost for one in counted)}"
    ) + (f"; late votes: {late} cast, {refused} refused" if late or refused else "")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("seed", "count", "tellers"):
        parser.add_argument(name, type=int)
    parser.add_argument("habits", nargs="*", help=", ".join(HABITS))
    parser.add_argument("--lies", action="store_true", help="let one teller leave out votes")
    story = parser.add_mutually_exclusive_group()
    story.add_argument("--margin", type=int, help="vote in a federation, for so many seconds more than its notice")
    story.add_argument("--latecomers", action="store_true", help="let one more member try to vote on each evening")
    options, exit_code = parser.parse_args(), 0
    hold = hold_vote_with_latecomers if options.latecomers else hold_vote
    if options.margin is not None:
        hold = partial(hold_federal_vote, margin=options.margin)
    for habit in options.habits or HABITS:
        results = [hold(habit, options.seed + n, options.tellers, lies=options.lies) for n in range(options.count)]
        sys.stdout.write(f"{habit:10} {summarize(results)}\n")
        exit_code |= any(one.lost for one in results if one.outcome not in FAILED)
    return exit_code


if __name__ == "__main__":
    logging.disable()  # The tellers would warn about every outage.
    with cache_libsodium():
        sys.exit(main())
