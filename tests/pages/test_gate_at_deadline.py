"""Tests with real processes: votes that wait on phones count although the gate was away at the deadline."""

import os
import signal
import time
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.client import Client
from folkmoot.client.cancellation import pace_attempts
from folkmoot.engine.home.config import load_config
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import Draft
from tests.pages.gateways import moot, run_gateway_and_hall, run_moot
from tests.pages.halls import ADA, BEN, CLEO, Phones, RunningHall
from tests.pages.raw_requests import post_json, send_request, sign_in_headers
from tests.support.assemblies.assembly_pages import ROOF
from tests.support.assemblies.small_assemblies import CYD, DAY, MINUTE, AssemblyCouncil
from tests.support.councils.small_councils import Person, World, wire
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.xdist_group("names")]

WAITING = "The count is waiting for the gate"
WARNING = "lost the connection to its gate"


def allow_short_votes(world: World) -> None:
    charter = world.council.charter.data()
    charter["durations"] = {**charter["durations"], "notice": 0}
    motion = world.move(ADA, {"kind": "charter", "charter": charter, "replaces": world.council.charter.digest()})
    world.assent(BEN, motion)
    world.assent(CLEO, motion)
    world.epoch()


def is_reachable(hall: RunningHall) -> bool:
    try:
        send_request(hall, "GET", "/")
    except OSError:
        return False
    return True


@covered_by(
    "tests/unit/engine/tellers/test_phones_behind_a_gate.py::test_the_delay_follows_from_the_break",
    "tests/unit/engine/tellers/test_phones_behind_a_gate.py::test_a_wait_outlasts_a_restart_and_ends_with_its_reason",
    "tests/unit/features/test_assembly_pages.py::test_every_page_of_a_vote_says_that_its_count_waits_for_the_gate",
    "tests/pages/test_offline.py::test_answers_given_while_the_hall_is_off_are_sent_automatically",
)
def test_vote_waits_for_a_gate_that_is_away_for_thirty_hours(
    browser: Browser, tmp_path: Path, resolving_moot: PreloadedMoot
) -> None:
    with (
        run_gateway_and_hall(tmp_path, resolving_moot, past=allow_short_votes) as (gate, hall),
        use_clock(resolving_moot.clock) as clock,
        Phones(browser, hall.url, copies=0) as far,
        Phones(browser, f"http://localhost:{load_config(hall.node.home).settings.hall_port}", copies=0) as near,
    ):
        client = Client(load_config(hall.node.home))
        assert any(is_reachable(hall) for _ in pace_attempts(time.monotonic() + 70))
        address = hall.asks("Sell the barn?", deadline=time.time_ns() // 1_000_000 + 10 * MINUTE)
        ballot = address.rpartition("/")[2]

        def read() -> BallotAnswer:
            return client.get(
                f"/v1/councils/{format_operation_id(hall.world.council.id)}/ballots/{ballot}", BallotAnswer
            )

        def pass_time_until(poll: Callable[[], object]) -> object:
            for _ in pace_attempts(time.monotonic() + 90):
                if result := poll():
                    return result
                clock.pass_by(1)
            raise AssertionError(read().words)

        def vote(phone: Page, answer: str) -> None:
            phone.get_by_text(answer, exact=True).click()
            phone.get_by_role("button", name="Vote", exact=True).click()

        ada = near.of(ADA)
        ada.goto(address.replace(hall.url, near.url))
        expect(ada.get_by_text(WARNING)).to_have_count(0)
        vote(ada, "Yes")
        client.wait(None, lambda: read().voted or None, 60)
        others = [far.of(BEN), far.of(CLEO)]
        for phone in others:
            phone.goto(address)
        os.kill(gate.pid, signal.SIGSTOP)
        try:
            for phone in others:
                vote(phone, "No")
                expect(phone.locator("#kept")).to_be_visible()
            deadline = read().deadline
            clock.reach(deadline)
            pass_time_until(lambda: read().awaits_gate or not read().takes_votes)
            assert read().waits_until == deadline + 3 * DAY
            clock.pass_by(30 * 3600)
            ada.reload()
            expect(ada.get_by_text(WAITING)).to_be_visible()
            expect(ada.get_by_text(WARNING)).to_be_visible()
            assert WAITING in " ".join(moot(hall.node.home, "ballot", "show", ballot).split())
            waited = run_moot(hall.node.home, "ballot", "show", ballot, "--wait", "certified", "--seconds", "1")
            assert waited.returncode == 1
            assert " ".join(waited.stderr.split()).count(WAITING) == 1
        finally:
            os.kill(gate.pid, signal.SIGCONT)
        assert any(read().voted == 3 for _ in pace_attempts(time.monotonic() + 120))
        pass_time_until(lambda: read().missed)
        expect(ada.get_by_text("so voting continues")).to_be_visible()
        clock.reach(read().deadline)
        pass_time_until(lambda: read().is_final)
        assert [one.cast.fate for one in read().votes] == ["counted"] * 3
        assert not read().brief.adopted


@covered_by(
    "tests/unit/engine/tellers/test_phones_behind_a_gate.py::test_the_delay_follows_from_the_break",
    "tests/unit/engine/tellers/test_phones_behind_a_gate.py::test_a_wait_outlasts_a_restart_and_ends_with_its_reason",
    "tests/unit/features/test_assembly_pages.py::test_every_page_of_a_vote_says_that_its_count_waits_for_the_gate",
    "tests/pages/test_offline.py::test_answers_given_while_the_hall_is_off_are_sent_automatically",
    "tests/unit/engine/tellers/test_cut_off_assembly.py::test_new_gate_is_waited_for",
)
def test_assembly_waits_for_its_gate_and_counts_the_votes_that_waited(
    tmp_path: Path, resolving_moot: PreloadedMoot
) -> None:
    us = AssemblyCouncil(clock=time.time_ns() // 1_000_000 - 16 * DAY, vote=60)
    call = us.call(ROOF, after=16 * DAY - 10 * MINUTE)
    us.reach(call)
    us.tellers.clear()  # From now on, the node signs as the teller.
    council = us.world.council.id
    with run_gateway_and_hall(tmp_path, resolving_moot, others=[us.world]) as (gate, hall):
        name = format_operation_id(council)
        client = Client(load_config(hall.node.home))
        room = replace(hall, url=f"http://localhost:{load_config(hall.node.home).settings.hall_port}")
        headers = {who.name: sign_in_headers(hall, who) for who in (ADA, CYD)}
        headers["Ben"] = sign_in_headers(room, BEN)
        us.world.clock = time.time_ns() // 1_000_000 - 45_000  # The vote ends in 75 seconds.
        opening = us.open(call, 0, minutes=2)
        ballot = format_operation_id(opening)
        send_request(hall, "POST", "/operations", wire(us.world.said[-1]), **headers["Ada"])

        def read() -> BallotAnswer:
            return client.get(f"/v1/councils/{name}/ballots/{ballot}", BallotAnswer)

        client.wait(None, lambda: read().phase == "open" or None, 20)
        at = post_json(hall, f"/c/{name}/draft", {"needs": [ballot]}, **headers["Ada"]).json

        def vote(way: RunningHall, who: Person, choice: str) -> bool:
            """Send a vote that was signed before the deadline. Return whether the hall could be reached."""
            body = {"ballot": opening, "revision": 0, "choice": choice}
            deps = tuple(sorted(map(parse_operation_id, at["deps"])))
            cast = Draft(council, who.device(), at["depth"], deps, at["now"], "ballot.cast", body, ())
            try:
                send_request(way, "POST", "/operations", cast.signed(who.device_seed()).encode(), **headers[who.name])
            except OSError:
                return False
            return True

        def read_chairs_page() -> str:
            address = f"/c/{name}/assembly/{format_operation_id(call)}"
            return send_request(room, "GET", address, **sign_in_headers(room, ADA)).said.decode()

        assert vote(hall, ADA, "yes")
        assert WARNING not in read_chairs_page()
        outage = read().deadline / 1000 - 10
        assert any(time.time() >= outage for _ in pace_attempts(time.monotonic() + 90))
        os.kill(gate.pid, signal.SIGSTOP)
        try:
            assert any(read().awaits_gate or read().missed for _ in pace_attempts(time.monotonic() + 120))
            assert vote(room, BEN, "no")
            page = send_request(room, "GET", f"/c/{name}/b/{ballot}", **headers["Ben"]).said.decode()
            assert WAITING in page
            attempts = pace_attempts(time.monotonic() + 120)
            assert any(WARNING in read_chairs_page() for _ in attempts)
        finally:
            os.kill(gate.pid, signal.SIGCONT)
        assert any(vote(hall, CYD, "no") for _ in pace_attempts(time.monotonic() + 70))
        client.wait(None, lambda: read().is_final or None, 180)
        assert [one.cast.fate for one in read().votes if one.cast] == ["counted"] * 3
