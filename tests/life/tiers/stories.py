"""Play a random story in a region, and check the laws after each event."""

from collections import Counter
from collections.abc import Iterable, Sequence
from pathlib import Path
from random import Random

from tests.life.tiers import events
from tests.life.tiers.laws import LAWS
from tests.life.tiers.region import open_region
from tests.support.councils.real_charters import DAY

_STEPS = 24


async def play_story(seed: int, folder: Path, laws: Iterable[str] = LAWS, steps: Sequence[str] = ()) -> Counter[str]:
    """Return how often each kind of thing happened. A broken law raises an `AssertionError` with the diary.

    steps: the names of events, instead of random ones. All their questions then come from the top.
    """
    chance = Random(seed)
    sizes, days = chance.choices((3, 4, 5), k=4), chance.choices((9, 40, 90), k=4)
    drawn = chance.choices(list(events.EVENTS), list(events.EVENTS.values()), k=_STEPS)
    story = [getattr(events, name) for name in steps] or [events.adopt_text, *drawn]
    async with open_region(folder, sizes, days) as region:
        region.askers += [] if steps else [region.top, region.top.below[0]]
        try:
            for number, event in enumerate([*story, lambda *_: region.wait(15 * DAY)]):
                before = len(region.diary), region.now
                await event(region, chance)
                if before != (len(region.diary), region.now):
                    await region.wait()
                    for law in laws:
                        await LAWS[law](region, Random(f"{seed} {number}"))
        except Exception as error:  # noqa: BLE001  # raised below, where the nodes' nurseries do not wrap it
            fault = error
        else:
            return +region.counts
    fault.add_note("\n".join([*region.diary, f"python -m tests.life.tiers --first {seed} --seeds 1"]))
    raise fault
