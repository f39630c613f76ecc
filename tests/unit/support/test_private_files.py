"""Tests of files that only their owner can read, on disks with limited features."""

import errno
import os
import tempfile
from pathlib import Path
from types import ModuleType

import pytest

from folkmoot.errors import Refused
from folkmoot.support import private_files


@pytest.fixture
def no_links(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make hard links fail, as on a USB stick or a network share."""

    def refuse(*_: object, **__: object) -> None:
        raise OSError(errno.EPERM, "Operation not permitted")

    monkeypatch.setattr(os, "link", refuse)


@pytest.mark.usefixtures("no_links")
def test_a_disk_without_hard_links_stores_new_files_completely_and_keeps_existing_ones(tmp_path: Path) -> None:
    path = tmp_path / "ana.key"
    private_files.create(path, b"hers")
    assert private_files.read(path) == b"hers"
    with pytest.raises(FileExistsError):
        private_files.create(path, b"another's")
    assert private_files.read(path) == b"hers"
    assert [file.name for file in tmp_path.iterdir()] == ["ana.key"]


@pytest.mark.usefixtures("no_links")
def test_a_copy_that_fails_leaves_no_empty_file(tmp_path: Path) -> None:
    with pytest.raises(FileNotFoundError):
        private_files.link(tmp_path / "new", tmp_path / "gone")
    assert not list(tmp_path.iterdir())


@pytest.mark.parametrize(("number", "bears"), [(errno.EINVAL, True), (errno.EIO, False)])
def test_folder_sync_ignores_missing_support_but_not_io_errors(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, number: int, bears: bool
) -> None:
    """A file system that cannot sync a folder is tolerated, but a failing disk raises an error.

    number: the errno.
    bears: whether the error is ignored.
    """

    def refuse(_: int) -> None:
        raise OSError(number, os.strerror(number))

    monkeypatch.setattr(os, "fsync", refuse)
    if bears:
        private_files.sync_folder(tmp_path)
    else:
        with pytest.raises(OSError, match="Input/output error"):
            private_files.sync_folder(tmp_path)


@pytest.mark.parametrize(("module", "call"), [(os, "fsync"), (tempfile, "mkstemp")])
def test_a_full_disk_keeps_the_existing_file_and_asks_for_space(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, module: ModuleType, call: str
) -> None:
    """On some full disks creating a file already fails, on others only writing its content."""
    path = tmp_path / "ana.key"
    private_files.write(path, b"old")

    def full(*_: object, **__: object) -> None:
        raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    monkeypatch.setattr(module, call, full)
    with pytest.raises(Refused, match=r"Nothing was changed\. Free some"):
        private_files.write(path, b"new")
    assert [(file.name, file.read_bytes()) for file in tmp_path.iterdir()] == [("ana.key", b"old")]
