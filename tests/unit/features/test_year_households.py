"""Tests: a household contributes each month until a treasurer leaves it out."""

import re
from collections.abc import Iterator
from datetime import date, timedelta
from pathlib import Path
from random import Random

import pytest

from folkmoot.cli.terminal.formatting import now_ms
from folkmoot.cli.terminal.selection import pick_council, pick_member
from folkmoot.client.signer import MemberSigner
from folkmoot.engine.home.keystore import Keystore
from folkmoot.features.year.queries import find_request_to_repeat, get_last_contributions
from folkmoot.formats.parsing.dates import today
from tests.support.accounts.bank_files import Line
from tests.support.accounts.desks import list_open, new_desk
from tests.support.accounts.treasury import Treasury
from tests.support.councils.account_entries import write_entry
from tests.support.councils.small_councils import Person, World
from tests.support.nodes.homes import PASSPHRASE, run_in_thread
from tests.support.pages.page_client import open_pages

ADA = Person("Ada")


def ask(world: World, day: date, amounts: dict[str, int]) -> None:
    lines = [(("home", name), -amount) for name, amount in amounts.items()]
    write_entry(world, ADA, *lines, (None, sum(amounts.values())), unit="EUR", heading="contributions", day=f"{day}")


@pytest.mark.trio
async def test_a_new_household_does_not_end_the_contributions_of_all_others(tmp_path: Path) -> None:
    world = World(named=True)
    day = today(world.clock)
    others = {"flat 11": 5000, "flat 12": 5000}
    ask(world, day.replace(day=1) - timedelta(days=1), others)
    async with open_pages(tmp_path, world) as hall:

        async def list_offered() -> list[str]:
            await hall.hears()
            page = await hall.page(ADA, "/year")
            assert 'data-act="dueOf"' in page
            offered = re.findall(r'name="homes" value="5000 (.*?)"', page)
            assert ("A new month has begun." in await hall.page(ADA)) == bool(offered)
            return offered

        assert await list_offered() == [*others]
        ask(world, day, {"flat 14": 5000})
        assert await list_offered() == [*others]
        ask(world, day, others)
        assert await list_offered() == []
        world.clock += (32 - day.day) * 86_400_000
        assert await list_offered() == [*others, "flat 14"]


@pytest.mark.parametrize("seed", range(8))
def test_households_stay_until_they_are_unticked(seed: int) -> None:
    random = Random(seed)
    world = World(named=True)
    amounts = dict[str, int]()
    for month in range(1, 13):
        day = date(2025, month, 3)
        waiting = sorted(amounts)
        for action in random.sample(["add", "change", "press"], random.randint(0, 3)):
            if action == "add":
                amounts[f"flat {month}"] = 5000
                ask(world, day, {f"flat {month}": 5000})
            elif action == "change" and waiting:
                name = waiting.pop()
                amounts[name] += 100
                ask(world, day, {name.title(): amounts[name]})
            elif waiting:
                if len(waiting) > 1 and random.random() < 0.4:
                    del amounts[waiting.pop(0)]
                ask(world, day, {name: amounts[name] for name in waiting})
                waiting = []
            listed = get_last_contributions(world.council).homes
            assert sorted((one.name.lower(), one.amount) for one in listed) == sorted(amounts.items())
            assert (find_request_to_repeat(world.council, day) is not None) == bool(waiting)


def test_a_payment_is_not_credited_by_a_name_that_fits_two_households() -> None:
    desk = new_desk()
    ask(desk.world, date(2025, 5, 1), {"René Roux": 5000, "Rene Roux": 5000, "Zoë Kurz": 5000})
    lines = [Line("2025-05-14", 5000, who, "rent") for who in ("Rene Roux", "Zoe Kurz")]
    assert [line.name for line in list_open(desk, "camt", lines)] == [None, "Zoë Kurz"]


@pytest.fixture
def ana(tmp_path: Path) -> Iterator[Treasury]:
    """A treasurer who asked flats 07 and 08 last month."""
    with run_in_thread(tmp_path / "ana") as node:
        node.home.person("ana")
        node.home.sign("council", "found", "--name", "Mill", "--reason", "few")
        treasury = Treasury(node.home, tmp_path)
        sign_request(treasury, today(now_ms()).replace(day=1) - timedelta(days=1), "flat 07", "flat 08")
        yield treasury


def sign_request(ana: Treasury, day: date, *names: str, text: str | None = None) -> None:
    lines = [*(("home", name.encode(), -5000) for name in names), ("ours", b"", 5000 * len(names))]
    client = ana.home.client()
    council = pick_council(client, None)
    secrets = Keystore(ana.home.config.keys_dir).unlock("ana", PASSPHRASE.encode())
    signer = MemberSigner(client, council, pick_member(client, council.council, "ana"), "ana", lambda: secrets)
    signer.sign("book.entry", day=f"{day}", unit="EUR", lines=lines, heading="contributions", text=text)


def run_due(ana: Treasury, *options: str) -> dict[str, int]:
    return {home["name"]: home["amount"] for home in ana.moot("year", "due", *options, "--json").json["homes"]}


def test_a_capital_letter_does_not_charge_a_household_twice(ana: Treasury) -> None:
    file = ana.folder / "homes.csv"
    file.write_text("home,EUR\nFlat 07,60\nflat 07,50\n")
    assert "listed twice" in ana.moot("year", "due", str(file)).err
    file.write_text("home,EUR\nFlat 07,60\n")
    assert run_due(ana, str(file)) == {"flat 07": 6000, "flat 08": 5000}
    assert run_due(ana, str(file), "--gone", "FLAT 08", "--write") == {"flat 07": 6000}
    assert run_due(ana) == {"flat 07": 6000}


def test_the_command_asks_the_others_after_a_household_was_added(ana: Treasury) -> None:
    sign_request(ana, today(now_ms()), "flat 09")
    assert "Your change to it is not recorded." in ana.moot("year", "due", "--gone", "flat 09").err
    assert "No household is left" in ana.moot("year", "due", "--gone", "flat 07", "--gone", "flat 08").err
    assert list(run_due(ana, "--write")) == ["flat 07", "flat 08"]
    assert ana.report()["owing"] == 5 * 5000
    assert list(run_due(ana)) == ["flat 07", "flat 08", "flat 09"]


def test_a_program_can_ask_each_household_with_a_note(ana: Treasury) -> None:
    names = ["flat 07", "flat 08", "flat 09"]
    for name in names:
        sign_request(ana, today(now_ms()), name, text="rent")
    assert list(run_due(ana)) == names


def test_the_command_names_households_that_were_not_asked_last_time(ana: Treasury) -> None:
    assert ana.moot("year", "due", "--json").err == ""
    sign_request(ana, today(now_ms()), "flat 09")
    assert "still on the list: flat 08." in ana.moot("year", "due", "--gone", "flat 07", "--json").err
