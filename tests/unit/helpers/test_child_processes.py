"""Tests of the helper that runs programs: a program that a test started ends with the test."""

import signal

import pytest

from tests.support.harness.child_processes import run_child


def test_an_error_ends_the_child_process_without_waiting() -> None:
    with pytest.raises(RuntimeError, match="broken"), run_child(["tail", "-f", "/dev/null"]) as listening:
        raise RuntimeError("broken")
    assert listening.returncode == -signal.SIGTERM
