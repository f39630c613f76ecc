"""Tests of hours of help between communes: what each one's accounts show, and entries that only one of them has."""

import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import pytest

from folkmoot_protocol.council.accounting.accounts import COUNCIL_ACCOUNT, MEMBER_ACCOUNT, Account
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import found_with_members, membership
from tests.support.councils.small_councils import Person, Teller, World, wire
from tests.support.federations.endorsing_federations import TieredWorld
from tests.support.federations.federations import VALLEY, build_mandate, decide, found_parent
from tests.support.pages.page_client import PageClient, open_pages
from tests.unit.features.test_hours_pages import page_text

pytestmark = pytest.mark.trio


def found_commune(name: str) -> TieredWorld:
    """Return a commune of three members with this name."""
    first, *others = (f"{name} {number}" for number in range(3))
    halls, durations = (Teller(f"{name} hall"),), {"notice": 0, "discussion": 0}
    return TieredWorld(*found_with_members(*others, founder=Person(first), halls=halls, name=name, durations=durations))


def found_federation(*below: TieredWorld) -> TieredWorld:
    """Return the federation of these communes, each represented by its first member."""
    above = TieredWorld(found_parent(), VALLEY, list(below))
    for index, child in enumerate(below):
        decide(child.world, child.people, {"kind": "join", "parent": above.id})
        decide(child.world, child.people, build_mandate(child.world, above.world, child.people[0]))
        above.bring(index)
    return above


def record_hours(
    world: World, who: Person, giver: tuple[str, bytes], receiver: tuple[str, bytes], minutes: int, **more: Any
) -> bytes:
    lines = sorted([[*giver, minutes], [*receiver, -minutes]])
    return world.say(who, "book.entry", {"day": "2027-03-01", "unit": "min", "lines": lines}, **more)


@asynccontextmanager
async def open_commune_hall(folder: Path, own: TieredWorld, above: TieredWorld) -> AsyncIterator[PageClient]:
    async with open_pages(folder, own.world) as hall:
        await hall.node.service.submit([wire(envelope) for envelope in above.world.said])
        yield hall


@pytest.mark.slow
async def test_help_between_communes_takes_three_entries(tmp_path: Path) -> None:
    mill, hill = found_commune("Mill Street"), found_commune("Hill Farm")
    above = found_federation(mill, hill)
    street, farm = above.seats
    ana, fay = mill.people[1], hill.people[1]
    async with (
        open_commune_hall(tmp_path / "mill", mill, above) as mill_hall,
        open_commune_hall(tmp_path / "hill", hill, above) as hill_hall,
    ):

        async def read_page(hall: PageClient, who: Person, path: str = "/hours/others") -> str:
            await hall.hears()
            known = hall.node.service.councils[above.id].dag.rows
            await hall.node.service.submit(
                [wire(envelope) for envelope in above.world.said if envelope.operation.id not in known]
            )
            return page_text(await hall.page(who, path))

        for hall, who in ((mill_hall, ana), (hill_hall, fay)):
            page = await read_page(hall, who)
            assert "The valley We have given the others as much as we have received. Our own records match." in page
        assert (
            f'<option value="seat:{format_operation_id(farm)}" dir="auto">Hill Farm</option>'
            in await mill_hall.page(ana, "/hours")
        )

        # Ana records that a member of Hill Farm helped her, which counts at once.
        record_hours(mill.world, ana, (COUNCIL_ACCOUNT, farm), (MEMBER_ACCOUNT, membership(mill.world, ana)), 120)
        assert "Hill Farm helped you for 2 hours." in await read_page(mill_hall, ana, "/hours")
        page = await read_page(mill_hall, ana)
        assert "Not recorded in The valley yet: Hill Farm helped us for 2 hours on 1 March 2027." in page
        assert "can do this on our behalf." in page
        assert "Record it there" in await read_page(mill_hall, mill.people[0])
        assert (
            "Some hours with other communes are missing from our records, or from those of The valley."
            in await read_page(mill_hall, mill.people[0], "")
        )
        assert "are missing" not in await read_page(mill_hall, ana, "")

        # The delegate of Mill Street records it in the valley, where it counts at once.
        record_hours(above.world, mill.people[0], (MEMBER_ACCOUNT, farm), (MEMBER_ACCOUNT, street), 120, device=5)
        page = await read_page(mill_hall, ana)
        assert "We have 2 hours to give back to the others. Our own records match." in page
        page = await read_page(hill_hall, fay)
        assert "We have given the others 2 hours more than we have received." in page
        assert (
            "The valley has this entry, but our own records differ. Which of us was it? "
            "We helped Mill Street for 2 hours on 1 March 2027." in page
        )

        # A member of Hill Farm records which of its members helped.
        record_hours(
            hill.world, hill.people[2], (MEMBER_ACCOUNT, membership(hill.world, fay)), (COUNCIL_ACCOUNT, street), 120
        )
        assert "Our own records match." in await read_page(hill_hall, fay)
        assert "You have given 2 hours more than you have received." in await read_page(hill_hall, fay, "/hours")


async def test_a_delegate_is_asked_about_entries_missing_in_her_council(tmp_path: Path) -> None:
    mill, hill = found_commune("Mill Street"), found_commune("Hill Farm")
    above = found_federation(mill, hill)
    street, farm = above.seats
    asked = record_hours(above.world, hill.people[0], (MEMBER_ACCOUNT, farm), (MEMBER_ACCOUNT, street), 90, device=5)
    async with open_commune_hall(tmp_path, mill, above) as hall:
        page = page_text(await hall.page(mill.people[0], "/hours/others"))
        assert (
            "In The valley, we are asked to confirm this: "
            "Hill Farm helped us for 1 hour and 30 minutes on 1 March 2027. Yes No" in page
        )
        assert "Yes No" not in page_text(await hall.page(mill.people[1], "/hours/others"))
        above.world.say(mill.people[0], "book.sign", {"entries": [asked]}, (asked,), device=5)
        await hall.node.service.submit([wire(above.world.said[-1])])
        page = page_text(await hall.page(mill.people[1], "/hours/others"))
        assert (
            "our own records differ. Which of us was it? Hill Farm helped us for 1 hour and 30 minutes on 1 March 2027."
            in page
        )


async def test_a_council_without_neighbours_is_offered_no_shared_hours(tmp_path: Path) -> None:
    mill = found_commune("Mill Street")
    async with open_pages(tmp_path, mill.world) as hall:
        assert "We are not in a federation yet." in page_text(await hall.page(mill.people[0], "/hours/others"))
        assert re.search("optgroup|hours/others", await hall.page(mill.people[0], "/hours")) is None


@pytest.mark.long
async def test_circular_hours_cancel_out_once_the_last_entry_is_confirmed(tmp_path: Path) -> None:
    mill, hill, port = found_commune("Mill Street"), found_commune("Hill Farm"), found_commune("Port")
    above = found_federation(mill, hill, port)
    street, farm, quay = above.seats
    for who, gave, had in ((mill, farm, street), (port, street, quay), (port, quay, farm)):
        last = record_hours(above.world, who.people[0], (MEMBER_ACCOUNT, gave), (MEMBER_ACCOUNT, had), 60, device=5)
    async with open_commune_hall(tmp_path, mill, above) as hall:
        page = page_text(await hall.page(mill.people[0], "/hours/others"))
        assert "We have given the others as much as we have received." in page
        assert above.world.council.book.balances()[Account(MEMBER_ACCOUNT, farm)] == 60
        above.world.say(hill.people[0], "book.sign", {"entries": [last]}, (last,), device=5)
        assert dict(above.world.council.book.balances()) == {}
