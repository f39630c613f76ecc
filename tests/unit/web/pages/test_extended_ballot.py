"""Tests of the pages about a vote whose end the teller missed: why it goes on, and until when."""

from pathlib import Path

import pytest

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.deciding_councils import V3World
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import PunctualWitness, run_tellers

pytestmark = pytest.mark.trio

HOUR = 3_600_000
DAY = 24 * HOUR


def open_missed_vote(street: V3World, ahead_ms: int) -> bytes:
    """Return the id of a ten-minute vote in which Ada voted and whose end the teller missed.

    ahead_ms: how far the teller's clock was ahead in the meantime.
    """
    ballot = street.vote(None)
    street.say(ballot, "yes")
    now = street.world.clock
    street.world.clock = now + ahead_ms
    run_tellers(street.world, street.duty, 60)
    street.world.clock = now + HOUR
    street.duty[0] = TellerTasks(street.world.council, street.world.teller.seed, PunctualWitness())
    return ballot


@pytest.mark.parametrize("rules", ["folkmoot/3", "folkmoot/5"])
async def test_pages_say_why_a_vote_was_extended_and_until_when(tmp_path: Path, rules: str) -> None:
    street = V3World("Ben", "Cyd", rules=[rules])
    ballot = open_missed_vote(street, HOUR)
    async with open_pages(tmp_path / "home", street.world) as hall:
        ada, ben, _ = street.people
        for who, path in (
            (ada, f"/b/{format_operation_id(ballot)}"),
            (ben, f"/b/{format_operation_id(ballot)}"),
            (ben, "/proposals"),
        ):
            page = await hall.page(who, path)
            assert "The counting computer was off, busy or cut off at" in page, path
            assert "so voting continues until" in page


async def test_pages_do_not_show_an_end_set_by_a_wrong_clock(tmp_path: Path) -> None:
    street = V3World("Ben", "Cyd", rules=["folkmoot/5"])
    ballot = open_missed_vote(street, 365 * DAY)
    async with open_pages(tmp_path / "home", street.world) as hall:
        page = await hall.page(street.people[1], f"/b/{format_operation_id(ballot)}")
        assert "so voting continues until" in page
        assert " tomorrow" in page
        assert "2027" not in page
