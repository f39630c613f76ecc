"""Test that follows the README on Windows, and then backs up and restores its council."""

import re
import shlex
from pathlib import Path

from tests.support.nodes.homes import PASSPHRASE
from tests.walkthroughs.test_readme import list_readme_commands

from .wine import WindowsHome, to_windows_path


def run(home: WindowsHome, *args: str) -> str:
    """Return the output of a command, which must succeed."""
    signs = args[0] in ("council", "propose", "assent")
    done = home.moot(*args, passphrase=f"{PASSPHRASE}\r\n{PASSPHRASE}" if signs else None)
    assert done.code == 0, (args, done.out, done.err)
    return done.out


def test_the_readmes_council_decides_and_is_restored_from_a_backup(tmp_path: Path) -> None:
    home, backup = WindowsHome(tmp_path / "Ayşe Yılmaz"), to_windows_path(tmp_path / "backup")
    try:
        # Without a terminal, `moot vote` does not agree to proposals, and names `moot assent` instead.
        lines = [re.sub(r"^moot vote (.*) yes", r"moot assent \1 --yes", line) for line in list_readme_commands()]
        *_, shown, verified = [run(home, *shlex.split(line)[1:]) for line in lines]
        assert "We decided this" in shown
        assert "Every signature and every rule holds" in verified

        # On Windows, click would expand the title to a file's name, and the text to a folder and a variable's value.
        title, text = "Makefil?", "~20 € for %USERNAME%, مرحبا"
        run(home, "propose", title, "--text", text, "--as", "ana")
        shown = run(home, "show", title)
        assert title in shown
        assert text in shown
        run(home, "backup", backup)
        log = to_windows_path(tmp_path / "log")
        run(home, "export", log)
        assert "Every signature and every rule holds" in run(home, "verify", log)
    finally:
        stopped = home.moot("node", "stop")
    assert stopped.code == 0, stopped.err
    assert "The node has stopped." in home.config.log_path.read_text()

    restored = WindowsHome(tmp_path / "restored")
    run(restored, "restore", backup)
    with restored.run_node():
        assert text in run(restored, "show", title)
