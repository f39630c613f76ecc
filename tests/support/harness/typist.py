"""Type `moot` commands at an imitated terminal, in the test's own process."""

import contextlib
import io
import re
import shlex
from typing import NamedTuple

import click
import pytest

from folkmoot import command_line as cli
from tests.support.nodes.homes import PASSPHRASE


class AtPassphrase(BaseException):
    """The command has passed its checks, and wants to sign."""


class AtQuestion(BaseException):
    """The command wants a choice or a text."""


class Screen(io.StringIO):
    encoding = "utf-8"

    def isatty(self):
        return True


class Typed(NamedTuple):
    """What came of a typed line.

    end: `done`, `refused`, `usage`, `signs` or `asks`.
    questions: those that take yes or no.
    """

    end: str
    screen: str
    questions: list[str]


def type_line(home, who, line, *, sign=False, agree=lambda question: True):
    """Type a line as `who`. Without `sign`, stop at the passphrase, so that nothing changes."""
    screen = Screen()
    questions = []

    def passphrase(prompt=""):
        if not sign:
            raise AtPassphrase
        return PASSPHRASE

    def confirm(question, abort=False, **_):
        questions.append(question)
        screen.write(f"{question} [y/N]\n")
        if not (answer := agree(question)) and abort:
            raise click.Abort
        return answer

    def prompt(question="", *_, **__):
        screen.write(f"{question}\n")
        raise AtQuestion

    words = shlex.split(line)[1:]
    with pytest.MonkeyPatch.context() as patch, contextlib.redirect_stdout(screen), contextlib.redirect_stderr(screen):
        settings = {"MOOT_HOME": home.path, "COLUMNS": 2000, "NO_COLOR": 1, "TERM": "xterm", "EDITOR": "true"}
        for name, value in settings.items():
            patch.setenv(name, str(value))
        patch.setattr("sys.stdin", Screen())
        patch.setattr("getpass.getpass", passphrase)
        patch.setattr("click.confirm", confirm)
        patch.setattr("click.prompt", prompt)
        patch.setattr("folkmoot.cli.terminal.script_detection.read_parent_command", lambda: ["bash"])
        try:
            cli.main(words if "--as" in words or who is None else ["--as", who, *words])
        except SystemExit as exit:
            end = {0: "done", 2: "usage"}.get(exit.code or 0, "refused")
        except AtPassphrase:
            end = "signs"
        except AtQuestion:
            end = "asks"
    return Typed(end, re.sub(r"\x1b\[[0-9;]*\w|\r", "", screen.getvalue()), questions)
