"""Tests of streams, the node's log, and the commands that refuse on Windows."""

import logging
import subprocess
import sys
from pathlib import Path

import pytest

from folkmoot import command_line as cli
from folkmoot.engine.home import log_file
from folkmoot.engine.home.config import Config

PREPARE = "import sys; from folkmoot.support.system.windows_streams import prepare_streams; prepare_streams(); "


def test_pipes_get_utf_8_and_the_null_device_is_no_terminal() -> None:
    command = [sys.executable, "-c", f"{PREPARE}print('Ayşe', sys.stdin.isatty())"]
    assert subprocess.check_output(command, stdin=subprocess.DEVNULL) == "Ayşe False\n".encode()


def test_a_command_ends_quietly_if_its_reader_has_ended() -> None:
    command = [sys.executable, "-c", "import cli; input(); cli.main(['--help'])"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
        process.stdout.close()
        process.stdin.write(b"\n")
        process.stdin.close()
        assert process.stderr.read() == b""


@pytest.mark.parametrize("command", ["service install", "key unlock", "demo --host", "node run"])
def test_what_needs_another_system_is_refused_in_one_sentence(
    command: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("MOOT_HOME", str(tmp_path))
    Config(tmp_path).settings_path.write_text('gate = "gate.test"\nlisten = ["/ip4/127.0.0.1/tcp/0"]\nmdns = false\n')
    with pytest.raises(SystemExit, match="1"):
        cli.main(command.split())
    (line,) = capsys.readouterr().err.splitlines()
    assert line.startswith("moot: On Windows, Folkmoot cannot ")


def test_the_log_loses_nothing_while_it_is_being_read(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(log_file, "_MAX_LOG_BYTES", 10)
    config, log = Config(tmp_path), logging.getLogger("folkmoot")
    with log_file.logging_to(config):
        log.error("a")
        log.error("b")
        with config.log_path.open():
            log.error("c")
            log.error("d")
        log.error("e")
    assert [line[-1] for line in log_file.read_last_lines(config, 9)] == list("abcde")
    assert len(config.log_path.read_text().splitlines()) == 1
