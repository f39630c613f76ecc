"""Tests that a feature which uses a hook wrongly is an error when it loads."""

from collections.abc import Callable, Iterator
from functools import cache
from pathlib import Path
from uuid import uuid4

import pytest

from folkmoot.support import hook_registry
from folkmoot.support.hook_registry import HookError, ValueHook
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot.web import hooks

Load = Callable[[str, str], object]
ROW = "def list_shared_items(visit):\n    return [visit, 'second']\n"


@pytest.fixture
def load(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Load]:
    """Return a function that makes a module with this name and code the only feature, and loads its part."""
    package = f"seeds_{uuid4().hex}"
    (tmp_path / package).mkdir()
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setattr(hook_registry, "find_feature_packages", lambda: {package: tmp_path / package})
    monkeypatch.setattr(hook_registry, "feature_modules", cache(hook_registry.feature_modules.__wrapped__))

    def load_module(name: str, code: str) -> object:
        (tmp_path / package / f"{name}.py").write_text(f"from folkmoot.web import hooks\n{code}")
        return hook_registry.feature_modules(name.rpartition("_")[2])

    vars(hooks.list_shared_items).pop("by_module", None)
    yield load_module
    vars(hooks.list_shared_items).pop("by_module", None)


def test_registered_function_is_called(load: Load) -> None:
    load("seed_pages", f"@hooks.list_shared_items.implement\n{ROW}")
    assert hooks.list_shared_items.collect(FaultCounter(), "first") == ["first", "second"]
    assert hooks.list_shared_items.collect_first(FaultCounter(), 1, "first") == ["first"]


@pytest.mark.parametrize(
    ("module", "code", "error", "message"),
    [
        ("pages", f"@hooks.list_shard_items.implement\n{ROW}", AttributeError, "list_shard_items"),
        ("pages", "ROUTES = hooks.page_route.provide([])", AttributeError, "page_route"),
        ("pages", ROW, HookError, "defines list_shared_items, but does not register it"),
        ("pages", "ROUTES = []", HookError, "defines ROUTES, but does not register it"),
        ("queries", f"@hooks.list_shared_items.implement\n{ROW}", HookError, "belongs in pages.py"),
        ("pages", f"@hooks.list_day_entries.implement\n{ROW}", HookError, "has to take these: visit, first, days"),
        ("pages", "hooks.page_routes.provide([])\n" * 2, HookError, "registers ROUTES twice"),
    ],
    ids=["misspelt", "misspelt value", "unregistered", "unregistered value", "wrong file", "arguments", "twice"],
)
def test_wrong_use_of_a_hook_is_an_error(
    load: Load, module: str, code: str, error: type[Exception], message: str
) -> None:
    with pytest.raises(error, match=message):
        load(module, code)


def test_hook_that_is_declared_after_its_part_was_loaded_is_checked(load: Load) -> None:
    load("seeds", "SEEDS = []")
    with pytest.raises(HookError, match="defines SEEDS, but does not register it"):
        list(ValueHook[object]("seeds", "SEEDS").values)
