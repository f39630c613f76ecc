"""Ask questions on stderr, wrapped to fit a terminal."""

import sys
from typing import Any

import click

from folkmoot.cli.terminal.formatting import fit_text
from folkmoot.support.system import wait_for_typed_input


def ask(question: str, default: str | int | None = None, *, show_default: bool = True, **options: Any) -> Any:
    """Ask until the answer is valid, and return it. The arguments are those of `click.prompt`."""
    ending = f" [{default}]: " if show_default and default is not None else ": "
    return click.prompt(fit_prompt(question, ending), default=default, show_default=show_default, err=True, **options)


def ask_number(question: str, lowest: int, highest: int, default: int | None = None) -> int:
    """Ask until the answer is a whole number within these limits, and return it."""

    def parse(answer: str | int) -> int:
        text = str(answer).strip()
        if not text.isdecimal() or not lowest <= int(text) <= highest:
            raise click.UsageError(f"Type a number from {lowest} to {highest}.")
        return int(text)

    number: int = ask(question, default, value_proc=parse)
    return number


def ask_yes_no(question: str, *, default: bool = False, abort: bool = False) -> bool:
    """Return whether the answer is yes. With `abort`, raise `click.Abort` instead of returning False."""
    return click.confirm(fit_prompt(question, " [y/N]: "), default=default, abort=abort, err=True)


def propose(question: str, seconds: float) -> bool:
    """Return whether a person says yes, or just presses Enter. False if the input ends, or no one answers in `seconds`.

    Use this where an unattended job has to go on. Some have a terminal, as under `ssh -tt` or `docker exec -t`.
    """
    while True:
        click.echo(f"{fit_prompt(question, ' [Y/n]: ')} [Y/n]: ", nl=False, err=True)
        line = sys.stdin.readline() if wait_for_typed_input(seconds) else ""
        if not line:
            click.echo(err=True)
            return False
        answer = line.strip().lower()
        if answer in ("", "y", "yes", "n", "no"):
            return not answer.startswith("n")


def fit_prompt(question: str, ending: str = "") -> str:
    """Wrap a question so that its last line has room for `ending` and a short answer."""
    room = "_" * len(f"{ending}yes")
    words = question.rstrip(" ")
    return fit_text(words + room, sys.stderr).removesuffix(room) + question[len(words) :]
