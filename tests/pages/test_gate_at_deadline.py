"""Tests with real processes: votes that wait on phones count although the gate was away at the deadline."""

import os
import signal
import time
from pathlib import Path

from node.client import Client
from node.client.cancellation import pace_attempts
from node.engine.home.config import load_config
from node.views.schemas.ballots import BallotAnswer
from protocol.ids import format_operation_id, parse_operation_id
from protocol.log.operation import Draft
from tests.pages.gateways import run_gateway_and_hall
from tests.pages.halls import ADA, BEN, CLEO, RunningHall, run_adas_node
from tests.pages.raw_requests import post_json, send_request, sign_in_headers
from tests.support.councils.small_councils import Person, World
from tests.support.harness.repetitions import covered_by


def allow_short_votes(world: World) -> None:
    charter = world.council.charter.data()
    charter["durations"] = {**charter["durations"], "notice": 0, "extension": 75}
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
    "tests/unit/engine/tellers/test_phones_behind_a_gate.py::test_waiting_votes_count_if_the_gate_returns_near_the_end"
)
def test_second_computer_does_not_stand_in_for_a_silent_gate(tmp_path: Path) -> None:
    with run_gateway_and_hall(tmp_path, past=allow_short_votes) as (gate, hall), run_adas_node(tmp_path / "ada", hall):
        council = hall.world.council.id
        name = format_operation_id(council)
        client = Client(load_config(hall.node.home))
        headers = {who.name: sign_in_headers(hall, who) for who in (ADA, BEN, CLEO)}
        ballot = hall.asks("Sell the barn?", deadline=time.time_ns() // 1_000_000 + 20_000).rpartition("/")[2]
        at = post_json(hall, f"/c/{name}/draft", {"needs": [ballot]}, **headers["Ada"]).json

        def vote(who: Person, choice: str) -> None:
            body = {"ballot": parse_operation_id(ballot), "revision": 0, "choice": choice}
            deps = tuple(sorted(map(parse_operation_id, at["deps"])))
            cast = Draft(council, who.device(), at["depth"], deps, time.time_ns() // 1_000_000, "ballot.cast", body, ())
            send_request(hall, "POST", "/operations", cast.signed(who.device_seed()).encode(), **headers[who.name])

        def read() -> BallotAnswer:
            return client.get(f"/v1/councils/{name}/ballots/{ballot}", BallotAnswer)

        vote(ADA, "yes")
        os.kill(gate.pid, signal.SIGSTOP)
        try:
            client.wait(None, lambda: read().missed or read().is_final or None, 120)
        finally:
            os.kill(gate.pid, signal.SIGCONT)
        assert read().missed, read().words
        assert any(is_reachable(hall) for _ in pace_attempts(time.monotonic() + 70))
        vote(BEN, "no")
        vote(CLEO, "no")
        client.wait(None, lambda: read().is_final or None, 120)
        assert [one.cast.fate for one in read().votes] == ["counted"] * 3
