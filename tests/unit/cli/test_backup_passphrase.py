"""Tests: `moot backup` proposes a passphrase to a person, and never stops a script."""

import os
import pty
import sys
from pathlib import Path

import pytest

from folkmoot.cli.terminal.prompts import propose
from folkmoot.runtime.maintenance.backup_encryption import is_encrypted
from tests.support.backups.home_scenes import ok, used_home
from tests.support.harness.dialogues import CTRL_C, CTRL_D, converse
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.slow


def test_enter_encrypts_a_new_file_and_the_next_backup_too(tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    home, _ = used_home(tmp_path, people=())
    for replies in (["perhaps", ""], []):
        done = converse(warm_moot, home, "backup new.backup", *replies)
        assert done.code == 0, done.screen
        assert is_encrypted(tmp_path / "new.backup")


def test_only_a_person_with_a_new_file_is_asked(tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    home, _ = used_home(tmp_path, people=())
    assert converse(warm_moot, home, "backup a.backup", CTRL_C).code != 0
    assert not (tmp_path / "a.backup").exists()
    for line, *replies in (["a.backup", "n"], ["a.backup"], ["b.backup", CTRL_D], ["c.backup --json"]):
        assert converse(warm_moot, home, f"backup {line}", *replies).code == 0
    ok(home.moot("backup", str(tmp_path / "d.backup")))
    assert [is_encrypted(file) for file in tmp_path.glob("*.backup")] == 4 * [False]


def test_a_job_with_an_unattended_terminal_goes_on(monkeypatch: pytest.MonkeyPatch) -> None:
    terminal, child = pty.openpty()
    with os.fdopen(terminal, "wb"), os.fdopen(child) as stdin:
        monkeypatch.setattr(sys, "stdin", stdin)
        assert not propose("Protect it with a passphrase?", 0)
