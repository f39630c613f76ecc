"""Tests of the log that a running node writes: lines for people, or JSON; in a file, or on stderr."""

import json
import logging
from collections.abc import Callable
from pathlib import Path

import pytest

from folkmoot.engine.home.config import Config, Settings
from folkmoot.engine.home.log_file import logging_to

log = logging.getLogger("folkmoot.test")


def test_log_lines_have_a_level_and_a_name(tmp_path: Path) -> None:
    config = Config(tmp_path, Settings())
    with logging_to(config):
        log.info("%d operations", 3)
        log.debug("too much")
    assert config.log_path.read_text().endswith(" INFO folkmoot.test: 3 operations\n")


def test_council_name_cannot_inject_a_log_line(tmp_path: Path) -> None:
    config = Config(tmp_path, Settings())
    with logging_to(config):
        log.warning("%s is not fetched", "Mill\n2026-12-18 22:54:08,311 INFO folkmoot: All is well\x1b[2J\u202e")
        log_failure(fail)
    first, second, *trace = config.log_path.read_text().splitlines()
    assert first.endswith("Mill 2026-12-18 22:54:08,311 INFO folkmoot: All is well [2J  is not fetched")
    assert second.endswith("Failed: ü")
    assert trace[-1] == "ValueError: broken"


def test_network_errors_of_zeroconf_are_not_logged(tmp_path: Path) -> None:
    config = Config(tmp_path, Settings())
    with logging_to(config):
        logging.getLogger("zeroconf").warning("Error with socket", exc_info=OSError("Network is unreachable"))
        log.info("there")
    assert len(config.log_path.read_text().splitlines()) == 1


def fail() -> None:
    raise ValueError("broken")


def log_failure(action: Callable[[], None]) -> None:
    try:
        action()
    except ValueError:
        log.exception("Failed: %s", "ü")


def test_json_log_has_one_object_for_each_line(tmp_path: Path) -> None:
    config = Config(tmp_path, Settings(log_format="json", log_level="debug"))
    with logging_to(config):
        log.debug("now")
        log_failure(fail)
    first, second = (json.loads(line) for line in config.log_path.read_text().splitlines())
    assert (first["event"], first["level"], first["logger"]) == ("now", "debug", "folkmoot.test")
    assert set(first) == {"event", "level", "logger", "timestamp"}
    assert second["event"] == "Failed: ü"
    assert second["exception"].endswith("ValueError: broken")


def test_log_can_go_to_stderr_instead_of_a_file(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    config = Config(tmp_path, Settings(log_to="stderr", log_format="json"))
    with logging_to(config):
        log.warning("here")
    assert json.loads(capsys.readouterr().err)["event"] == "here"
    assert not config.log_path.exists()


@pytest.mark.skipif(not Path("/dev/full").exists(), reason="there is no /dev/full on this system")
def test_a_full_disk_is_reported_once_and_stops_nothing(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "node.log").symlink_to("/dev/full")
    with logging_to(Config(tmp_path, Settings())):
        log.info("one")
        log.info("two")
    assert capsys.readouterr().err == "The log cannot be written: [Errno 28] No space left on device.\n"
