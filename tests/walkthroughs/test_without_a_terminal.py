"""Tests that follow the README in a real shell that has no terminal."""

import os
import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.nodes.homes import PASSPHRASE, Home

from .test_readme import README, check_first_decision

pytestmark = pytest.mark.long


def run_shell(script, folder):
    variables = {
        "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}",
        "TMPDIR": str(folder),
        "MOOT_HOME": str(folder / "home"),
        "EXAMPLE": str(README.parent / "docs/examples/first-decision.sh"),
    }
    return subprocess.run(
        ["sh", "-ec", script],
        cwd=folder,
        env={**os.environ, **variables},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        start_new_session=True,
        check=False,
    )


def read_advice(command, folder):
    refused = run_shell(command, folder)
    assert refused.returncode == 1
    assert "There is no terminal" in refused.stderr
    return refused.stderr.splitlines()[-1]


def test_the_example_makes_the_readmes_decision_and_leaves_nothing_behind(tmp_path):
    done = run_shell('"$EXAMPLE"', tmp_path)
    assert done.returncode == 0, done.stderr
    check_first_decision(done.stdout)
    assert list(tmp_path.iterdir()) == []
    open_files = run_shell("ls -l /proc/[0-9]*/fd", tmp_path).stdout
    assert " -> " in open_files
    # A stopped node has closed its data folder. Its other files stay open until Python has exited.
    assert re.findall(rf"{re.escape(str(tmp_path))}/\S+/home/(?:lock|folkmoot\.db)", open_files) == [], (
        "the node still runs"
    )


def test_the_advice_for_a_new_key_works_when_pasted(tmp_path):
    command = "moot key new ana"
    done = run_shell(f"{read_advice(command, tmp_path)}\n{command}", tmp_path)
    assert done.returncode == 0, done.stderr
    assert Home(tmp_path / "home").moot("key", "export", passphrase="only a trial").code == 0


def test_the_advice_for_an_existing_key_works_when_pasted(tmp_path):
    Home(tmp_path / "home").person("ana")
    (tmp_path / "passphrase.txt").write_text(PASSPHRASE)
    command = "moot council found --name Mill ana ben"
    done = run_shell(f"{read_advice(command, tmp_path)}\ntrap 'moot node stop' EXIT\n{command}", tmp_path)
    assert "You founded Mill" in done.stdout, done.stderr


def test_the_advice_for_a_change_of_passphrase_works_when_pasted(tmp_path):
    home = Home(tmp_path / "home")
    home.person("ana")
    (tmp_path / "passphrase.txt").write_text(PASSPHRASE)
    (tmp_path / "new-passphrase.txt").write_text("other words")
    command = "moot key passphrase"
    for _ in "old", "new":
        command += read_advice(command, tmp_path)
    assert run_shell(command, tmp_path).returncode == 0
    assert home.moot("key", "export", passphrase="other words").code == 0
