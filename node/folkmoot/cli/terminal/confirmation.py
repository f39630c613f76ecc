"""Ask for confirmation before signing something that affects others."""

import sys
from collections.abc import Callable, Sequence
from typing import Any, TypeVar

import click

from folkmoot.cli.terminal.context import CommandContext, store_in_context
from folkmoot.cli.terminal.dry_run import is_dry_run
from folkmoot.cli.terminal.formatting import clean_lines, print_notes
from folkmoot.cli.terminal.prompts import ask_yes_no
from folkmoot.errors import Refused

_F = TypeVar("_F", bound=Callable[..., Any])


def yes_option(help_text: str) -> Callable[[_F], _F]:
    """Return a Click decorator that replaces the `--yes` of `signing_options`, for a command where it means more.

    The command gets its value as `yes`.
    """

    def store(ctx: click.Context, option: click.Parameter, value: bool) -> bool:
        store_in_context(ctx, option, value)
        return value

    def add(function: _F) -> _F:
        options = vars(function).get("__click_params__", [])
        options[:] = [option for option in options if option.name != "yes"]
        return click.option("--yes", is_flag=True, callback=store, help=help_text)(function)

    return add


def is_at_terminal(caller: CommandContext, *, yes: bool = False) -> bool:
    """Return whether a person can read and answer: stdin and stderr are terminals, and no option for scripts is used.

    yes: the value of `--yes`.
    """
    is_script = yes or caller.as_json or caller.passphrase_fd is not None
    return not is_script and sys.stdin.isatty() and sys.stderr.isatty()


def confirm(
    lines: Sequence[str], question: str | None, *, unless: str | None = None, refusal: str = "Nothing was done."
) -> None:
    """Print `lines`, and ask at a terminal whether to continue. Raise `Refused` if the answer is no.

    question: the prompt, or None to only print the lines.
    unless: the option, such as `--yes`, that a script has to pass: without a terminal, `Refused` is raised and names
        it. If it is None, a script gets the lines and continues.
    refusal: the message if the answer is no.
    """
    can_prompt = question is not None and sys.stdin.isatty() and sys.stderr.isatty()
    if unless is not None and not can_prompt:
        raise Refused("not-sure", f"{' '.join(lines)} To do it anyway, add {unless}.")
    for line in lines:
        print_notes(clean_lines(line))
    ctx = click.get_current_context(silent=True)
    is_skipped = is_dry_run() or (ctx is not None and ctx.ensure_object(CommandContext).yes)
    if can_prompt and not is_skipped and not ask_yes_no(question or "", default=False):
        raise Refused("not-sure", refusal)
