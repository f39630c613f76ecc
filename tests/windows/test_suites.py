"""Run the vectors, and the tests of what differs on Windows, with Python for Windows."""

from pathlib import Path

import pytest

from .wine import run_python, to_windows_path

SUITES = {
    "vectors": ["tests/unit/test_vectors.py", "tests/unit/secret_ballots/test_vectors.py", "-k", "not written_vectors"],
    "system": [
        "tests/windows/inside",
        "tests/unit/engine/home/test_replace_home.py",
        "tests/unit/engine/storage/test_snapshot_store.py",
        # That test fills the disk with a limit on the size of files, which Windows does not have.
        "--deselect=tests/unit/engine/storage/test_snapshot_store.py::test_a_log_without_its_index_is_read_on_a_full_disk",
    ],
}


@pytest.mark.parametrize("suite", SUITES)
def test_suite_passes_on_windows(suite: str, tmp_path: Path) -> None:
    options = [
        "--quiet",
        "--noconftest",
        "--disable-plugin-autoload",
        "-p",
        "no:cacheprovider",
        "-p",
        "pytest_trio.plugin",
    ]
    done = run_python("-m", "pytest", *options, "--basetemp", to_windows_path(tmp_path / "tests"), *SUITES[suite])
    assert done.code == 0, done.out + done.err
    assert "skipped" not in done.out.splitlines()[-1], done.out
