"""Tests: the library's old module paths still import."""

from importlib import import_module

import pytest

from protocol._former_names import MOVED, RENAMED


@pytest.mark.slow
@pytest.mark.parametrize("old", MOVED)
def test_old_path_gives_the_module_at_its_new_path(old: str) -> None:
    module = import_module(f"protocol.{old}")
    assert module is import_module(f"protocol.{MOVED[old]}")
    assert module.__spec__ is not None
    assert module.__spec__.name == f"protocol.{MOVED[old]}"
    for before, now in RENAMED.get(old, {}).items():
        assert getattr(module, before) is getattr(module, now)


def test_names_can_be_imported_from_an_old_path() -> None:
    from protocol.council.in_turn import Course

    from protocol.council import in_turn

    assert in_turn.Course is Course


def test_unknown_path_is_still_an_error() -> None:
    with pytest.raises(ModuleNotFoundError):
        import_module("protocol.council.no_such_module")
