"""Tests of what a node tells its administrator: its log, and when it was last backed up and synced."""

import logging
import re
import time
from pathlib import Path
from threading import Event

import pytest
from prometheus_client.parser import text_string_to_metric_families

from tests.support.nodes.homes import PATIENCE, Home, two_members


def read_metrics(home: Home) -> dict[str, float]:
    families = text_string_to_metric_families(b"".join(home.client().read("/metrics")).decode())
    return {sample.name: sample.value for family in families for sample in family.samples}


@pytest.mark.slow
def test_backups_syncs_and_decisions_are_recorded(tmp_path: Path, caplog: pytest.LogCaptureFixture) -> None:
    caplog.set_level(logging.INFO, "folkmoot")
    start = time.time() - 1

    def list_decisions() -> list[str]:
        return [record.getMessage() for record in caplog.records if record.name == "folkmoot.decisions"]

    with two_members(tmp_path) as (ana, ben):
        assert read_metrics(ana)["folkmoot_backup_time_seconds"] == 0
        made = ana.moot("backup", str(tmp_path / "mill.backup"), "--json").json["made"]
        metrics = read_metrics(ana)
        assert metrics["folkmoot_backup_time_seconds"] == pytest.approx(made / 1000, abs=0.001)
        assert metrics["folkmoot_backup_copy_time_seconds"] == 0, "it is on the same disk"
        deadline = time.monotonic() + float(PATIENCE)
        while read_metrics(ben)["folkmoot_council_sync_time_seconds"] < start or "admit" not in str(list_decisions()):
            assert time.monotonic() < deadline
            Event().wait(0.05)
    for line in list_decisions():
        assert re.fullmatch(r"Council bafy\w+, epoch \d+: [a-z-]+( \(\d+\))?(, [a-z-]+( \(\d+\))?)*", line)


def test_logs_shows_the_end_of_the_log_across_its_rotated_files(tmp_path: Path) -> None:
    home = Home(tmp_path)
    assert "There are no messages" in home.moot("node", "logs").err
    (tmp_path / "node.log.1").write_text("one\ntwo\n")
    home.config.log_path.write_bytes(b"three \x1b[2J\nfour \xff\n")
    assert home.moot("node", "logs", "-n", "3").out == "two\nthree [2J\nfour \ufffd\n"
    assert home.moot("node", "logs", "--json").json["lines"][:2] == ["one", "two"]
    (tmp_path / "settings.toml").write_text('log_to = "stderr"\n')
    assert "journalctl" in home.moot("node", "logs").err
