"""Draw a story from a seed, play it, and check the law after each step."""

from collections import Counter
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager
from pathlib import Path
from random import Random
from typing import Final, NamedTuple

from tests.life.outcomes.facts import find_facts
from tests.life.outcomes.law import Fault, find_faults
from tests.life.outcomes.list_law import count_sharers, find_list_faults
from tests.life.outcomes.list_story import LISTS, QUESTIONS, ListStory
from tests.life.outcomes.screens import read_screens, read_screens_above
from tests.life.outcomes.story import KINDS, Story
from tests.life.tiers.region import open_region

_SIZES: Final = {"Mill": 7, "Barn": 4, "Dock": 3, "Hill": 5}
"""Mill is large enough for a lead that is no decision. No two councils have the same number of people."""
_CLIMATES: Final = (
    ("y", "y", "n", "n", "yyn", "ynn", "yn-", "y--", "n--", "a", "-"),
    ("y", "n", "yy-", "nn-"),
    ("y", "y", "yy-"),
    ("-", "-", "y--", "n--"),
)
"""A round draws one of these, each commune a mood from that, and each member a letter of her commune's mood."""
FIRST_LIST_SEED: Final = 1_000_000
"""Seeds from here on draw votes among options."""


class Plot(NamedTuple):
    """The arguments of a `Story`, and what happens in it.

    steps: separated by semicolons. Each has acts, separated by commas: a method of `Story` with its arguments.
    """

    origin: str
    kind: str
    steps: str
    on_laptop: bool = False


def draw_plot(seed: int) -> Plot:
    chance = Random(seed)
    origin = chance.choice(("Riverland", "Riverland", "North"))
    kind = chance.choice(KINDS)
    steps = ["begin"]
    if kind != "vote" and chance.random() < 0.6:
        steps += ["suggest", "amend"]
    if kind == "text":
        steps += [*_draw_mishaps(chance, 0.15), "agree"]
    if kind == "voted text":
        steps.append("put_to_vote")
    for is_vote in {"vote": [True], "text": [False], "voted text": [True, False]}[kind]:
        steps += _draw_round(chance, is_vote=is_vote)
    return Plot(origin, kind, "; ".join([*steps, "finish, rest"]), chance.random() < 0.3)


def draw_list_plot(seed: int) -> Plot:
    """Draw a vote among options. Some communes have too few answers, and in some, many give the same list."""
    chance = Random(seed)
    acts = ["begin"]
    for name, size in _SIZES.items():
        offered = chance.sample(LISTS, chance.choice((2, 8, 20, 20)))
        number = chance.choice((size, size, size - 1, 3, 1))
        acts.append(f"answer {name} {' '.join(chance.choices(offered, k=number))}")
    acts += [f"cast {name} {chance.choice(LISTS)}" for name in chance.sample([*_SIZES, "North"], chance.randrange(4))]
    steps = f"{', '.join(acts)}; close; finish"
    return Plot(chance.choice(("Riverland", "North")), chance.choice(list(QUESTIONS)), steps, chance.random() < 0.3)


def _draw_round(chance: Random, *, is_vote: bool) -> Iterator[str]:
    """Yield the steps in which people answer, and the ballots of the districts and of the region end."""
    usual = chance.choice(_CLIMATES)
    moods = {name: chance.choice(usual) for name in _SIZES}
    answers = (f"answer {name} {''.join(chance.choices(moods[name], k=size))}" for name, size in _SIZES.items())
    yield ", ".join(answers)
    voters = chance.sample([*_SIZES, "North", "South"], chance.randrange(5) if is_vote else 0)
    if voters:
        yield ", ".join(f"cast {name} {chance.choice('yyna')}" for name in voters)
    yield from _draw_mishaps(chance, 0.3)
    for _ in range(2):
        if chance.random() < 0.25:
            yield "oversleep"
        yield "count"


def _draw_mishaps(chance: Random, likelihood: float) -> Iterator[str]:
    if chance.random() < likelihood:
        yield f"recall {chance.choice(list(_SIZES))}"


@asynccontextmanager
async def open_story(folder: Path, plot: Plot) -> AsyncIterator[Story]:
    async with open_region(folder, list(_SIZES.values())) as region:
        yield (ListStory if plot.kind in QUESTIONS else Story)(region, plot.origin, plot.kind, on_laptop=plot.on_laptop)


async def play_step(story: Story, step: str) -> None:
    for act in step.split(", "):
        name, *words = act.split()
        await getattr(story, name)(*words)
        await story.wait()


async def check_law(story: Story) -> list[Fault]:
    if isinstance(story, ListStory):
        return find_list_faults(story, [*await read_screens(story), *await read_screens_above(story)])
    return find_faults(find_facts(story), await read_screens(story))


async def play_story(seed: int, folder: Path) -> Counter[str]:
    """Return what happened in a seed's story. If it breaks the law, raise an `AssertionError` with its faults."""
    plot = draw_list_plot(seed) if seed >= FIRST_LIST_SEED else draw_plot(seed)
    events = Counter[str]()
    found = dict[tuple[str, str], str]()
    async with open_story(folder, plot) as story:
        for number, step in enumerate(plot.steps.split("; "), 1):
            await play_step(story, step)
            for clause, screen, detail in await check_law(story):
                found.setdefault((clause, screen), f"step {number} ({step}): {clause}: {screen}: {detail}")
        events.update(_list_events(story))
    assert not found, "\n".join([str(plot), *found.values(), f"python -m tests.life.outcomes --first {seed} --seeds 1"])
    return events


def _list_events(story: Story) -> Iterator[str]:
    if isinstance(story, ListStory):
        yield f"{story.kind} in {story.origin.name}"
        yield from ("shared vote" for one in story.origin.walk() if one.above and count_sharers(story, one))
        return
    facts = find_facts(story)
    yield f"{story.kind}: {facts.stage}"
    ballots = [one for tier in story.region.tiers for one in story.list_ballots(tier)]
    happened = {
        "amendment": story.versions[1:],
        "recall": any(one.term is None for one in story.origin.list_communes()),
        "extension": any(len(one.instances) > 1 for one in ballots),
        "tie": any(one.count("yes") == one.count("no") > 0 for one in facts.counts),
    }
    yield from (event for event, is_true in happened.items() if is_true)
