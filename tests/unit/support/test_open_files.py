"""Finding out whether a process has a file open, which `moot node stop` does before it sends a signal."""

import os
import sys

import pytest

from folkmoot.support.system import has_file_open


@pytest.mark.skipif(sys.platform != "linux", reason="other systems only give the paths of open files")
def test_open_file_is_found_although_its_path_cannot_be_followed(tmp_path):
    with (tmp_path / "opened").open("w"):
        (tmp_path / "lock").hardlink_to(tmp_path / "opened")
        (tmp_path / "opened").unlink()
        assert has_file_open(os.getpid(), tmp_path / "lock")
    assert not has_file_open(os.getpid(), tmp_path / "lock")
