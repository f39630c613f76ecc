"""Tests: `moot` commands say that they are waiting at a terminal, but not when a program runs them."""

import os
import pty
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import IO

import pytest

from folkmoot.cli.actions.wait_for_effect import announce_wait, describe_motion_status, wait_for_effect, wait_until
from folkmoot.errors import Refused
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.motions.motions import build_motion_answer
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, World
from tests.support.federations.endorsing_federations import MORE_THAN_HALF, found_federation, found_named_commune
from tests.support.nodes.homes import PATIENCE, Home, open_service, run_in_thread

ADA, BEN = Person("Ada"), Person("Ben")


WAITING = "Waiting for it. To stop waiting, press Ctrl+C: nothing is lost."


def read_lines(keyboard: int, count: int) -> list[str]:
    with open(keyboard, encoding="utf-8", closefd=False) as screen:
        return [screen.readline().rstrip() for _ in range(count)]


@pytest.fixture
def terminal(monkeypatch: pytest.MonkeyPatch) -> Iterator[tuple[int, IO[str]]]:
    monkeypatch.setenv("COLUMNS", "80")
    keyboard, screen = pty.openpty()
    with open(screen, "w", encoding="utf-8") as shown:
        yield keyboard, shown
    os.close(keyboard)


def test_a_person_at_a_terminal_reads_why_the_command_waits(
    terminal: tuple[int, IO[str]], monkeypatch: pytest.MonkeyPatch
) -> None:
    keyboard, shown = terminal
    monkeypatch.setattr(sys, "stderr", shown)
    announce_wait(lambda: "To follow it: moot endorse")
    assert read_lines(keyboard, 2) == ["To follow it: moot endorse", WAITING]


def test_no_command_waits_silently(
    terminal: tuple[int, IO[str]], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    keyboard, shown = terminal
    found = iter([None, "here"])
    with run_in_thread(tmp_path) as node:
        monkeypatch.setattr(sys, "stderr", shown)
        assert (
            wait_until(node.home.client(), None, lambda: next(found), float(PATIENCE), "it is not here yet") == "here"
        )
    assert read_lines(keyboard, 2) == ["It is not here yet.", WAITING]


def test_waiting_ends_if_another_operation_had_the_same_effect(tmp_path: Path) -> None:
    """Ada and Ben both register the same phone, and the teller signs both operations at once."""
    world = World()
    ben = world.admit(BEN, ADA)
    proofs = {name: value for name, value in BEN.enrolment(ben, 1).items() if name != "person"}
    both = [world.say(who, "device.enrol", {"membership": ben, **proofs}) for who in (ADA, BEN)]
    world.epoch()
    home = Home(tmp_path)
    with open_service(tmp_path, world):
        pass
    (tmp_path / "moot.db").rename(home.config.database_path)
    with run_in_thread(tmp_path):
        path = f"/v1/councils/{format_operation_id(world.council.id)}"
        (first,), (late,) = ([one for one in both if (one in world.council.settled) is done] for done in (True, False))
        assert wait_for_effect(home.client(), path, format_operation_id(first), None).kind == "enrol-device"
        with pytest.raises(Refused, match="no effect: this device has already been added"):
            wait_for_effect(home.client(), path, format_operation_id(late), float(PATIENCE))


def test_a_program_that_reads_the_output_gets_no_waiting_message(capsys: pytest.CaptureFixture[str]) -> None:
    announce_wait(lambda: pytest.fail("the node is asked for what nobody reads"))
    assert capsys.readouterr() == ("", "")


def test_a_text_that_the_communes_refused_is_not_said_to_wait_for_them(tmp_path: Path) -> None:
    top = found_federation(found_named_commune("Mill", 3), found_named_commune("Barn", 3), endorsement=MORE_THAN_HALF)
    _, version = top.adopt()

    def describe(folder: str) -> str:
        (tmp_path / folder).mkdir()
        with open_service(tmp_path / folder, top.world) as service:
            council = service.councils[top.id]
            motion = next(one for one in council.motions.values() if one.body.effect.data().get("version") == version)
            return describe_motion_status(build_motion_answer(service, council, PeopleNames(service, council), motion))

    assert "holds once" in describe("before")
    top.endorse(version, {0: "no", 1: "no"})
    assert describe("after").startswith("Already decided: adopt 'Heat the hall'. Not in force: too few")
