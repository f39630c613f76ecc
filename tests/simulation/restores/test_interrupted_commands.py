"""A command may fail at any change of a file: the backups stay good, and typing it again finishes it."""

from itertools import product

import pytest

from tests.support.backups import home_scenes
from tests.support.backups.disk_faults import FAULTS
from tests.support.backups.interruptions import interrupt_everywhere
from tests.support.harness.case_selection import select_cases

pytestmark = pytest.mark.long

SCENES = (
    "backup",
    "backup_after_repair",
    "restore_on_new_computer",
    "restore_after_installing",
    "restore_lost_database",
    "restore_by_merging",
    "restore_only_keys",
    "repair",
    "repair_lost_keys",
    "new_key",
    "new_passphrase",
    "host_backup",
    "host_restore",
    "host_restore_then_nightly_backup",
)
IN_CI = [("backup_after_repair", "full"), ("host_restore_then_nightly_backup", "kill")]


@pytest.mark.parametrize(("name", "fault"), select_cases(product(SCENES, FAULTS), in_ci=IN_CI))
def test_typing_it_again_finishes_it(tmp_path, name, fault):
    template = tmp_path / "template"
    template.mkdir()
    attempts = list(interrupt_everywhere(template, getattr(home_scenes, name)(template), fault))
    assert [attempt for attempt in attempts if attempt.broken] == []
    assert len(attempts) > 1
