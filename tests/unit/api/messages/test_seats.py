"""Tests of the texts that describe motions and decisions about membership in other councils."""

from typing import Any

import pytest

from node.api.messages.federation.seats import SEAT_EFFECTS, SeatEffect, describe_seat_effect, describe_seat_motion
from node.i18n.languages import TERMINAL_LANGUAGE
from protocol.council.operations.base import LATEST
from protocol.council.operations.seats import (
    Believe,
    ElectDelegates,
    HandUp,
    Join,
    Mandated,
    Part,
    Recall,
    SeatChild,
    Suspend,
)
from protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, World, seed
from tests.support.federations.federations import found_parent, found_test_commune, make_delegate, seat_council


@pytest.fixture(scope="module")
def valley() -> tuple[World, World, bytes]:
    parent = found_parent()
    child, people = found_test_commune("mill")
    return parent, child, seat_council(parent, child, people)


TERM = {"since": 0, "until": 3_600_000}


def format_council(council: bytes) -> str:
    return format_operation_id(council)


class IdNames:
    """A stub for `PeopleNames` that uses whole ids as the names of people and councils."""

    language = TERMINAL_LANGUAGE

    def key_holder(self, person: bytes) -> str:
        return person.hex()

    def council(self, id: bytes) -> str:
        return format_operation_id(id)


def test_every_seat_motion_is_described(valley: tuple[World, World, bytes]) -> None:
    """Every kind of motion about membership in other councils is described in words."""
    parent, child, seat_id = valley
    other, mill = seed("another"), format_council(child.council.id)
    cases: list[tuple[SeatEffect, str]] = [
        (Join(other), f"join {format_council(other)}"),
        (Part(other), f"leave {format_council(other)}"),
        (SeatChild(seat_id), f"give a seat to {mill}"),
        (SeatChild(other), "give a seat to an unknown council"),
        (Suspend(seat_id, True), f"suspend {mill}"),
        (Suspend(seat_id, False), f"end the suspension of {mill}"),
        (
            Believe(seat_id, other),
            f"accept that {mill} has changed its counting computers (code {other[:10].hex('-', 2)})",
        ),
        (
            Mandated(other, [make_delegate(Person("Eva"), child.council.id, other)], 0, 172_800_000),
            f"let {Person('Eva').key.hex()} represent us in {format_council(other)} for 2 days",
        ),
        (
            ElectDelegates(other, [None], 0, LATEST),
            f"let the person who is chosen represent us in {format_council(other)} with no end date",
        ),
        (Recall(other, seat_id), f"stop {seat_id.hex()} from representing us in {format_council(other)}"),
        (HandUp(other, "Roads\n", True), f"hand 'Roads' up to {format_council(other)}"),
        (HandUp(other, "Roads", False), f"decide 'Roads' here, not in {format_council(other)}"),
    ]
    for effect, words in cases:
        assert describe_seat_motion(parent.council, IdNames(), effect) == words


def test_every_seat_effect_is_described(valley: tuple[World, World, bytes]) -> None:
    parent, child, seat_id = valley
    mill, other = format_council(child.council.id), seed("another")
    cases: list[tuple[dict[str, Any], str]] = [
        ({"kind": "join", "parent": other}, f"we agreed to join {format_council(other)}"),
        ({"kind": "part", "parent": other}, f"we left {format_council(other)}"),
        ({"kind": "seat", "seat": seat_id}, f"{mill} has a seat here"),
        ({"kind": "suspend", "seat": seat_id, "suspended": True}, f"{mill} is suspended"),
        ({"kind": "suspend", "seat": seat_id, "suspended": False}, f"{mill} is not suspended any more"),
        ({"kind": "resume", "after": bytes(32)}, "we agreed to go on without our lost decisions"),
        ({"kind": "believe", "seat": seat_id}, f"we accepted that {mill} has changed its counting computers"),
        ({"kind": "carried", "seat": seat_id, "left": False, "number": 7}, f"news arrived from {mill}"),
        ({"kind": "carried", "seat": seat_id, "left": True, "number": 7}, f"{mill} left"),
        (
            {"kind": "mandate", "parent": other, "delegates": [{"person": seat_id}, {"person": other}], **TERM},
            f"we chose {seat_id.hex()}, then {other.hex()} to represent us in {format_council(other)} for 1 hour",
        ),
        (
            {"kind": "recall", "parent": other, "person": seat_id},
            f"{seat_id.hex()} no longer represents us in {format_council(other)}",
        ),
    ]
    hand_up = {"kind": "hand-up", "parent": other, "matter": "Roads"}
    cases.append(({**hand_up, "handed": True}, f"{format_council(other)} decides 'Roads' from now on"))
    cases.append(({**hand_up, "handed": False}, f"we decide 'Roads' here again, not in {format_council(other)}"))
    for effect, words in cases:
        assert describe_seat_effect(parent.council, IdNames(), effect) == words
    assert {effect["kind"] for effect, _ in cases} == SEAT_EFFECTS
