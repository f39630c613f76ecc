"""An effect is applied only with a permit from the door. Python cannot hide a constructor, so these read the source."""

import ast
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest

from folkmoot_protocol.council.epoch import door, effects
from folkmoot_protocol.council.epoch.motions import count_assents
from folkmoot_protocol.council.epoch.state import Motion
from folkmoot_protocol.council.epoch.twins import compute_twin_key
from folkmoot_protocol.council.federation.adopted_texts import PendingEffect
from folkmoot_protocol.council.operations.kinds import Office, Remove
from tests.support.councils.small_councils import World

ROOT = Path(__file__).parents[4]
USERS = {
    "permit_motion": {"open_motions._apply_if_due"},
    "permit_result": {"certificates.apply_certificate"},
    "permit_twin": {"open_motions._decide_motion"},
    "permit_agenda_item": {"certificates._apply_effect"},
    "permit_endorsed": {"draft.apply_now", "draft._apply_released"},
    "permit_chosen_applicant": {"decision_sequence._admit_chosen"},
    "permit_replacement": {"effects.compose_replacement"},
    "permit_under_first_rules": {"transition.compose_epoch", "transition._apply_decision"},
    "permit_unchecked": {"effects.predict_lapse"},
}
"""Each function that creates a permit -> the functions that may call it."""


@cache
def read_sources():
    paths = [ROOT / "cli.py", *ROOT.glob("protocol/**/*.py"), *ROOT.glob("node/**/*.py")]
    return {path.relative_to(ROOT).with_suffix("").as_posix(): path.read_text("utf-8") for path in paths}


def iter_uses(node, name, function=""):
    """Yield the enclosing function of each use of a name, except in annotations and in imports that keep the name."""
    match node:
        case ast.FunctionDef() | ast.AsyncFunctionDef():
            function = node.name
        case ast.Name(id=used, ctx=ast.Load()) | ast.Attribute(attr=used) | ast.alias(name=used, asname=str()):
            if used == name:
                yield function
    annotations = getattr(node, "annotation", None), getattr(node, "returns", None)
    for child in ast.iter_child_nodes(node):
        if child not in annotations:
            yield from iter_uses(child, name, function)


def find_users(name):
    return {
        f"{module.removeprefix('protocol/folkmoot_protocol/council/epoch/')}.{function}"
        for module, source in read_sources().items()
        if name in source
        for function in iter_uses(ast.parse(source), name)
    }


@pytest.mark.parametrize("line", ["Permit(x)", "door.Permit(x)", "map(Permit, x)", "from .door import Permit as P"])
def test_a_forged_permit_is_found(line):
    assert list(iter_uses(ast.parse(f"def forge(x: Permit) -> Permit: {line}"), "Permit")) == ["forge"]


def test_only_the_door_creates_permits():
    assert find_users("Permit") == {f"door.{name}" for name in USERS}


@pytest.mark.slow
@pytest.mark.parametrize("name", USERS)
def test_each_permit_is_used_only_for_its_purpose(name):
    assert find_users(name) == USERS[name]


def test_the_handlers_of_effects_are_reached_only_with_a_permit():
    assert find_users("_EFFECT_HANDLERS") == {"effects.apply_permitted"}
    for table in ("SEAT_HANDLERS", "COMMITTEE_HANDLERS", "ADOPTION_HANDLERS", "REVIEW_HANDLERS"):
        assert find_users(table) == {"effects."}
    names = {handler.__name__ for handler in effects._EFFECT_HANDLERS.values()}
    users = {user for name in names if not name.startswith("_") for user in find_users(name)}
    assert users == {
        "protocol/folkmoot_protocol/council/federation/seats.",  # The table.
        "protocol/folkmoot_protocol/council/federation/entry_into_force._apply_endorsement_reply",  # Another handler.
    }


def test_a_motion_without_support_gets_no_permit():
    state, motion = World().council.head, Motion(b"", 0, Remove(b"a"), {})
    assert door.permit_motion(state, motion, count_assents(state, motion)) is None


def test_a_permit_cannot_be_turned_into_one_for_another_effect():
    permit = door.permit_unchecked(Office("Cook", [b"a", b"b"]))
    twin, other = (
        Motion(b"", 0, effect, {}, twin_key=compute_twin_key(effect))
        for effect in (Office("Cook", [b"b", b"a"]), Office("Cook", [b"a"]))
    )
    assert door.permit_twin(permit, twin).effect is twin.get_effect(Office)
    with pytest.raises(AssertionError):
        door.permit_twin(permit, other)
    with pytest.raises(TypeError):
        replace(permit, effect=other.effect)
    with pytest.raises(AttributeError):
        permit.effect = other.effect


def test_only_a_waiting_effect_gets_the_permit_of_an_endorsed_one():
    effect = Remove(b"a")
    state = replace(World().council.head, pending={b"subject": PendingEffect(effect, 1, b"")})
    assert door.permit_endorsed(state, effect).effect is effect
    with pytest.raises(AssertionError):
        door.permit_endorsed(state, Remove(b"b"))
