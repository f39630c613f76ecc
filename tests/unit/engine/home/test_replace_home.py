"""Tests: one data folder replaces another, even if the replacement is interrupted at any step."""

from pathlib import Path

import pytest

from folkmoot.engine.home.config import Config
from folkmoot.engine.home.replace_home import (
    confirm_incoming_home,
    has_incoming_home,
    install_incoming_home,
    prepare_incoming_home,
)

OLD = {
    "folkmoot.db": "old",
    "node.key": "old",
    "people/ana.key": "old",
    "hall/letters.json": "old",
    "before-1/node.key": "older",
}
NEW = {"folkmoot.db": "new", "node.key": "new", "people/ben.key": "new", "hall/keeper": "new"}


def write_files(folder: Path, files: dict[str, str]) -> None:
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def read_files(folder: Path) -> dict[str, str]:
    return {path.relative_to(folder).as_posix(): path.read_text() for path in folder.rglob("*") if path.is_file()}


@pytest.mark.parametrize("steps", range(12))
def test_the_next_start_completes_the_replacement(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, steps: int) -> None:
    config = Config(tmp_path)
    write_files(tmp_path, OLD)
    write_files(prepare_incoming_home(config), {"half": "of an upload that broke off"})
    write_files(prepare_incoming_home(config), {**NEW, "lock": ""})
    assert not has_incoming_home(config)
    confirm_incoming_home(config)
    left, rename = [steps], Path.rename

    def rename_or_fail(path: Path, target: Path) -> Path:
        left[0] -= 1
        if left[0] < 0:
            raise KeyboardInterrupt  # simulates a power failure
        return rename(path, target)

    with monkeypatch.context() as patch:
        patch.setattr(Path, "rename", rename_or_fail)
        try:
            install_incoming_home(config)
        except KeyboardInterrupt:
            assert has_incoming_home(config)
    if has_incoming_home(config):
        install_incoming_home(config)
    assert not has_incoming_home(config)
    aside = {f"before-2/{name}": text for name, text in OLD.items() if not name.startswith("before")}
    assert read_files(tmp_path) == {**NEW, **aside, "before-1/node.key": "older"}
