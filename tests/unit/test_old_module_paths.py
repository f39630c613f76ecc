"""Tests: the old module paths of `protocol/` and `node/` still import."""

import pkgutil
import subprocess
import sys
from importlib import import_module
from importlib.util import LazyLoader, find_spec, module_from_spec
from pathlib import Path

import pytest

from node._moved import MOVED as MOVED_IN_NODE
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


@pytest.mark.slow
def test_old_paths_of_the_node_give_the_one_copy_of_their_modules() -> None:
    for old, new in (MOVED_IN_NODE | {"node.api.schemas.ballots": "node.views.schemas.ballots"}).items():
        assert import_module(old) is import_module(new)
        assert import_module(old).__name__ == new


@pytest.mark.slow
def test_installed_systemd_units_can_still_run_their_module(tmp_path) -> None:
    """They take any failure for "do not renew early", so only the error output shows a missing module."""
    command = [sys.executable, "-m", "node.gateway.renewal_info", tmp_path, "https://127.0.0.1:1/directory"]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (1, "")


@pytest.mark.parametrize(
    ("old", "file"),
    [("node.i18n", "catalogues/de.po"), ("protocol.federation", "__init__.py"), ("folkmoot_protocol.log", "dag.py")],
)
def test_an_old_package_is_one_before_its_import(old: str, file: str, monkeypatch: pytest.MonkeyPatch) -> None:
    real = import_module(old)
    monkeypatch.delitem(sys.modules, old)
    assert find_spec(old).submodule_search_locations == real.__path__
    assert pkgutil.get_data(old, file) == Path(real.__path__[0], file).read_bytes()


@pytest.mark.parametrize("is_lazy", [False, True])
@pytest.mark.parametrize(("old", "name"), [("node.home.config", "Config"), ("protocol.council.in_turn", "Course")])
def test_an_old_path_works_with_importlibs_recipes(
    old: str, name: str, is_lazy: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    real = import_module(old)
    monkeypatch.delitem(sys.modules, old)
    spec = find_spec(old)
    assert spec.loader.get_code(old).co_filename == real.__file__
    if is_lazy:
        spec.loader = LazyLoader(spec.loader)
    module = module_from_spec(spec)
    sys.modules[old] = module
    spec.loader.exec_module(module)
    assert getattr(module, name) is getattr(real, name)


def test_unknown_path_is_still_an_error() -> None:
    for name in "protocol.council.no_such_module", "node.home.no_such_module":
        with pytest.raises(ModuleNotFoundError):
            import_module(name)
