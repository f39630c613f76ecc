"""Tests of passphrases read from a file descriptor and from a real terminal."""

import os
import pty
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from folkmoot.cli.terminal import passphrase
from folkmoot.errors import Refused

ROOT = Path(__file__).parents[3]


@pytest.fixture
def pipe() -> Iterator[tuple[int, int]]:
    ends = os.pipe()
    yield ends
    for end in ends:
        try:
            os.close(end)
        except OSError:
            continue  # the test closed it


def fill_pipe(pipe: tuple[int, int], data: bytes) -> int:
    os.write(pipe[1], data)
    os.close(pipe[1])
    return pipe[0]


@pytest.mark.parametrize("line", [b"two words", b"two words\n", b"two words\r\n", b"two words\nmore\n"])
def test_a_line_is_the_passphrase_whatever_its_line_ending(pipe: tuple[int, int], line: bytes) -> None:
    assert passphrase.ask_passphrase("?", fill_pipe(pipe, line)) == b"two words"


def test_two_lines_are_two_passphrases(pipe: tuple[int, int]) -> None:
    descriptor = fill_pipe(pipe, b"old\nnew\n")
    assert passphrase.ask_passphrase("?", descriptor) == b"old"
    assert passphrase.choose_passphrase("?", descriptor) == b"new"


def test_a_passphrase_is_unicode_normalized(pipe: tuple[int, int]) -> None:
    descriptor = fill_pipe(pipe, "zoe\u0308\nzo\u00eb\n".encode())
    assert passphrase.ask_passphrase("?", descriptor) == passphrase.ask_passphrase("?", descriptor)


@pytest.mark.parametrize(
    ("data", "rule"),
    [
        (b"", "passphrase-empty"),
        (b"\n", "passphrase-empty"),
        (b"\xff\n", "passphrase-text"),
        (b"x" * 1025, "passphrase-long"),
    ],
)
def test_an_invalid_passphrase_is_refused(pipe: tuple[int, int], data: bytes, rule: str) -> None:
    with pytest.raises(Refused) as refused:
        passphrase.ask_passphrase("?", fill_pipe(pipe, data))
    assert refused.value.rule == rule


def test_a_closed_descriptor_is_refused_with_advice(pipe: tuple[int, int]) -> None:
    os.close(pipe[0])
    with pytest.raises(Refused, match=r"--passphrase-fd 3 3<FILE"):
        passphrase.ask_passphrase("?", pipe[0])


CODE = """
import sys
import click
from folkmoot.cli.terminal import passphrase
from folkmoot.errors import Refused
try:
    print("GOT", passphrase.choose_passphrase("Passphrase: "))
except Refused as refused:
    print("NO", refused.rule)
except click.Abort:
    print("ABORTED")
"""


AFTER_A_LINE = f"import select; select.select([0], [], [])\n{CODE}"


def run_at_terminal(*typed: bytes, early: bytes = b"") -> str:
    """Run a process at its own terminal, and return its output.

    typed: the answers to the prompts.

    early: input before the first prompt.
    """
    child, terminal = pty.fork()
    if child == 0:
        try:
            os.chdir(ROOT)
            os.execv(sys.executable, [sys.executable, "-Xutf8", "-c", AFTER_A_LINE if early else CODE])
        finally:
            os._exit(127)  # The exec failed, and this fork of the test process must not continue.
    os.write(terminal, early)
    shown = b""
    lines = list(typed)
    while True:
        try:
            chunk = os.read(terminal, 1024)
        except OSError:  # Linux raises this when the other end of a terminal is closed.
            break
        if not chunk:
            break
        shown += chunk
        if chunk.endswith(b": ") and lines:
            os.write(terminal, lines.pop(0) + b"\n")
    os.close(terminal)
    assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 0
    return shown.decode()


def test_a_new_passphrase_is_asked_for_twice_and_not_echoed() -> None:
    shown = run_at_terminal(b"two words", b"two words")
    assert "GOT b'two words'" in shown
    assert shown.count("two words") == 1


@pytest.mark.slow
def test_a_passphrase_typed_before_the_prompt_is_asked_for_again() -> None:
    """A script may type the passphrase too early on a busy computer. Without the message it would wait for an answer
    that is lost.
    """
    shown = run_at_terminal(b"two words", b"two words", early=b"two wrods\n")
    assert "What you typed before this question was ignored. Type it now.\r\nPassphrase: " in shown
    assert "GOT b'two words'" in shown
    assert "was ignored" not in run_at_terminal(b"two words", b"two words", early=b"\n")


@pytest.mark.parametrize(
    ("again", "outcome"),
    [(b"two wrods", "NO passphrase-differs"), (b"gr\xfcn", "NO passphrase-text"), (b"\x04", "ABORTED")],
)
def test_a_confirmation_that_differs_or_cannot_be_read_ends_cleanly(again: bytes, outcome: str) -> None:
    assert outcome in run_at_terminal(b"two words", again)


def test_prompting_without_a_terminal_is_refused() -> None:
    import subprocess

    done = subprocess.run(
        [sys.executable, "-c", CODE],
        cwd=ROOT,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        start_new_session=True,
        check=True,
    )
    assert done.stdout == b"NO no-terminal\n"
