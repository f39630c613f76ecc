"""Tests that tell scripts from typed commands, with real shells and interpreters at a real terminal."""

import shlex
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.nodes.homes import PASSPHRASE, run_in_thread
from tests.walkthroughs.terminal import Step, Terminal

pytestmark = pytest.mark.slow

PROBE = f"""#!{sys.executable}
from folkmoot.cli.terminal.script_detection import is_run_by_script
with open("answers", "a") as file:
    print(is_run_by_script(["assent"]), file=file)
"""
PYTHON_CALL = "import subprocess; subprocess.run(['./probe'])"
FILES = {
    "probe": PROBE,
    "plain": "#!/usr/bin/env bash\n./probe\nexit\n",
    "nested": "(./probe; true)\n./probe | cat\nx=$(./probe)\n./probe\n",
    "launcher": '#!/bin/sh\n./probe "$@"\nexit\n',
    "indirect": "find probe -exec ./probe ';'\n",
    "run.py": PYTHON_CALL,
    "console": PYTHON_CALL,
    "run.pl": "system('./probe');",
}


@pytest.mark.parametrize(
    ("command", "is_script"),
    [
        ("./plain", True),
        ("sh nested", True),
        ("bash -euo pipefail nested", True),
        ("./launcher Soup", True),
        ("python -u run.py", True),
        ("perl run.pl", True),
        ("bash -c './probe; true' plain", False),
        ("bash -ec '. ./plain'", False),
        ("bash --norc -i plain", False),
        ("bash --rcfile plain", False),
        ("sh -c 'sh /dev/stdin < plain'", False),
        ("sh -c 'sh -s plain < plain'", False),
        ("sh indirect", False),
        ("./launcher --as ana assent Soup", False),
        ("python console", False),
        ("python -m run run.py", False),
    ],
)
def test_only_a_file_that_chooses_the_command_is_a_script(tmp_path: Path, command: str, is_script: bool) -> None:
    for name, text in FILES.items():
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o700)
    Terminal(tmp_path, {}, tmp_path).run(Step(f"env HISTFILE= {command}"))
    assert set((tmp_path / "answers").read_text().split()) == {str(is_script)}


def test_the_parent_is_read_only_within_its_job() -> None:
    code = (
        "import os; from folkmoot.support import system; "
        "print(system.read_parent_command()[:2]); os.setpgrp(); print(system.read_parent_command())"
    )
    output = subprocess.check_output(["sh", "-c", f"{shlex.join([sys.executable, '-c', code])}; exit"], text=True)
    assert output.splitlines() == ["['sh', '-c']", "[]"]


def test_a_script_gets_the_summary_and_a_launcher_also_the_question(tmp_path: Path) -> None:
    (tmp_path / "script").write_text("moot motion charter --name Barn\nexit\n")
    (tmp_path / "launcher").write_text('moot "$@"\nexit\n')
    with run_in_thread(tmp_path / "home") as running:
        running.home.person("ana")
        running.home.sign("council", "found", "--name", "Mill", "--people", "3")
        terminal = Terminal(running.home.path, {"ana": PASSPHRASE}, tmp_path)
        terminal.run(Step("sh launcher motion charter --name Barn", ["Sign this? [y/N]: n"]), 1)
        summary = terminal.screen.partition("Sign this?")[0]
        assert "Barn" in summary
        assert "Sign this?" in terminal.screen
        terminal.run(Step("sh script"))
        assert terminal.screen.startswith(summary)
        assert "Sign this?" not in terminal.screen
