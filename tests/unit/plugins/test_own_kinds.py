"""Tests of the names and the format of own kinds, and of what a plug-in can register."""

from dataclasses import dataclass, make_dataclass
from datetime import date
from random import Random
from typing import Any, Literal

import pytest

from folkmoot.errors import Refused
from folkmoot.plugins.interface import Plugin
from folkmoot.plugins.own_kinds import decode_fields, encode_fields, is_own_kind
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS
from folkmoot_protocol.council.operations.members import are_program_kinds
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.small_councils import Person, World, attachment

ADA, KIND = Person("Ada"), "org.example.seeds.offer"


def sign(body: dict[str, Any], *texts: str) -> Envelope:
    return World(ADA).draft(ADA.device_seed(), KIND, body, contents=tuple(map(attachment, texts)))


def test_no_kind_of_folkmoot_can_be_an_own_kind() -> None:
    assert max(kind.count(".") for kind in OPERATION_KINDS) == 1
    assert is_own_kind(KIND)
    assert are_program_kinds([KIND])
    wrong = ["seeds.offer", "ballot.example.cast", "org..offer", "org.Example.offer", f"{KIND}\n", f"{KIND}{'s' * 42}"]
    assert [kind for kind in [*OPERATION_KINDS, *wrong] if is_own_kind(kind)] == []


def test_fields_come_back_as_they_were_given() -> None:
    id = format_operation_id(bytes(32))
    fields = {"text": "Bohnen 🫘", "empty": "", "id": id, "almost": f"{id} ", "n": -5, "no": False, "all": ["a", id]}
    body = encode_fields({**fields, "day": date(2031, 5, 4)})
    assert (body.texts, body.needs) == (["Bohnen 🫘", f"{id} ", "a", "2031-05-04"], [id])
    assert body.fields["all"] == [{"attachment": 2}, bytes(32)]
    assert decode_fields(sign(body.fields, *body.texts), fields) == fields


@pytest.mark.parametrize("value", [1.5, 1 << 53, b"bytes", {"a": 1}, ["a"] * 65, "é" * 32769, "\ud800"], ids=range(7))
def test_values_that_the_format_cannot_hold_are_refused(value: object) -> None:
    with pytest.raises(Refused):
        encode_fields({"field": value})


@pytest.mark.slow
def test_any_body_is_read_or_malformed() -> None:
    chance, outcomes = Random(1), set()
    atoms = [
        None,
        True,
        -1,
        0,
        1 << 60,
        "",
        "a",
        b"",
        bytes(32),
        {},
        *({"attachment": n} for n in (-1, 0, 1, 2, "a", [])),
    ]
    for _ in range(150):
        body = {name: chance.choice([*atoms, chance.choices(atoms, k=2)]) for name in "ab"}
        try:
            text = repr(decode_fields(sign(body, "first", "second"), "ab"))
        except Malformed:
            outcomes.add("malformed")
        else:
            outcomes.add("read")
            assert "attachment" not in text
            assert text.count("first") <= 1
    assert outcomes == {"read", "malformed"}


@pytest.mark.parametrize(
    ("name", "annotation"),
    [("a", float), ("a", dict[str, int]), ("a", int | str), ("a", list[list[int]]), ("a", Literal[1]), ("kind", str)],
)
def test_an_unsupported_field_is_named(name: str, annotation: Any) -> None:
    with pytest.raises(TypeError, match=f"Body.{name}"):
        Plugin("org.example", "Title").kind("a")(make_dataclass("Body", [(name, annotation)], frozen=True))


def test_a_plugin_cannot_register_what_is_not_its_own() -> None:
    plugin = Plugin("org.example", "Title")

    @plugin.kind("a")
    @dataclass(frozen=True)
    class Body:
        pass

    async def slow(*_: object) -> None:
        pass

    plugin.api("/a")(lambda *_: None)
    for attempt, message in (
        (lambda: Plugin("ballot", "Title"), "not a domain in reverse"),
        (lambda: Plugin("ballot.example", "Title"), "not a domain in reverse"),
        (lambda: plugin.kind("ballot.cast"), "cannot name a kind"),
        (lambda: plugin.kind(Body), "cannot name a kind"),
        (lambda: plugin.kind("b")(Body), "registered twice"),
        (lambda: plugin.kind("b")(make_dataclass("Open", [])), "frozen=True"),
        (lambda: plugin.api("/a")(lambda *_: None), "registered twice"),
        (lambda: plugin.api("/../roll")(lambda *_: None), "is not a path"),
        (lambda: plugin.page("/{id}", "a.html")(lambda *_: {}), "is not a path"),
        (lambda: plugin.pending(slow), "must not be async"),
    ):
        with pytest.raises((TypeError, ValueError), match=message):
            attempt()
