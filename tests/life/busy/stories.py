"""Five years from one seed. The rates are chosen to reach every ending often, and say nothing about real groups."""

from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from random import Random
from typing import Final

from tests.life.busy import presses
from tests.life.busy.councils import TERM, BusyCommune, BusyFederation
from tests.life.busy.law import check_council, check_federation
from tests.life.busy.phones import Phones
from tests.support.councils.real_charters import DAY
from tests.support.councils.small_councils import Person
from tests.support.pages.page_client import open_pages

__all__ = ["play_story"]

_YEARS: Final = 5


async def play_story(seed: int, home: Path) -> Counter[str]:
    """Play a council's story, or a federation's if `seed` is a multiple of three, and count what happened.

    Raises `AssertionError`, with the diary as a note, if the law is broken.

    home: an empty folder for the node.
    """
    chance = Random(seed)
    if seed % 3:
        size = chance.randint(5, 30)
        councils = [BusyCommune("Alder", size, voters_decide=size >= 12 and chance.random() < 0.5)]
        live = _live_in_council
    else:
        names = ("Alder", "Birch", "Cedar", "Dale", "Elm")[: chance.choice((2, 3, 3, 4, 4, 5))]
        sizes = {name: chance.choice((3, 4, 5, 12)) for name in names}
        communes = [BusyCommune(name, size, voters_decide=size >= 12) for name, size in sizes.items()]
        councils, live = [*communes, BusyFederation(communes)], _live_in_federation
    async with open_pages(home, councils[0].world, is_empty=True) as client:
        # The tellers run in memory, and are always on.
        client.node.peer_connections.list_connected_peers = lambda: {one.world.teller.node for one in councils}
        phones = Phones(client, councils)
        try:
            await live(phones, councils[-1], chance)
        except Exception as error:  # noqa: BLE001  # raised below, since the node's nurseries would wrap it in groups
            fault = error
        else:
            return phones.counts
    fault.add_note("\n".join([f"Seed {seed}:", *phones.diary]))
    raise fault


def _pick(chance: Random, people: Sequence[Person], share: float) -> list[Person]:
    return [who for who in people if chance.random() < share]


def _drift(phones: Phones, commune: BusyCommune, chance: Random, share: float) -> None:
    """Let about this share of a commune move away. At least one stays."""
    for who in _pick(chance, commune.remaining, share)[: len(commune.remaining) - 1]:
        commune.lose([who])
        phones.note(commune, "someone moves away")


async def _live_in_council(phones: Phones, commune: BusyCommune, chance: Random) -> None:
    turnout, drift, care = chance.choice((0.3, 0.45, 0.7)), chance.choice((0.04, 0.1, 0.18)), chance.choice((0, 0.5))
    for _ in range(_YEARS):
        _drift(phones, commune, chance, drift)
        for _ in range(2):
            phones.wait(183 * DAY)
            await presses.decide_text(phones, commune, _pick(chance, commune.remaining, turnout))
        if chance.random() < care:
            await presses.tidy(phones, commune, _pick(chance, commune.remaining, 0.9))
    await check_council(phones, commune)


async def _live_in_federation(phones: Phones, valley: BusyFederation, chance: Random) -> None:
    turnout, dormancy, care = chance.choice((0.3, 0.45, 0.7)), chance.choice((0.01, 0.07)), chance.choice((0, 0.7))
    start = phones.now

    def turn_out(commune: BusyCommune) -> list[Person]:
        return _pick(chance, commune.remaining, turnout if len(commune.remaining) > 5 else 0.8)

    for year in range(1, _YEARS + 1):
        for commune in valley.list_awake():
            if chance.random() < dormancy and len(valley.list_awake()) > 1:
                commune.lose(commune.remaining)
                phones.note(commune, "falls dormant")
            elif chance.random() < 0.04 and not commune.gone:
                commune.rescue()
                phones.note(commune, "replaces its teller by signatures")
            else:
                _drift(phones, commune, chance, 0.5 if chance.random() < 0.04 else 0.02)
        phones.wait(100 * DAY)
        if chance.random() < 0.5:
            await presses.decide_federal_text(phones, valley, turn_out)
        if chance.random() < care:
            await presses.repair_seats(phones, valley)
        if chance.random() < 0.2:
            commune = chance.choice(valley.list_awake())
            await presses.recall(phones, valley, commune, turn_out(commune))
        phones.wait(start + year * (TERM - 10 * DAY) - phones.now)
        await presses.fill_mandates(phones, valley, turn_out)
    await check_federation(phones, valley)
