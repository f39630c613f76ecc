"""Walk through all commands of `moot`, for the generated reference and for the tests that check every command."""

from collections.abc import Iterator

import click

from folkmoot import command_line as cli

__all__ = ["walk_commands"]


def walk_commands(width: int = 100) -> Iterator[click.Context]:
    """Yield a context for `moot` and for each visible command below it, every group before its subcommands.

    width: the width of their full help pages in columns, so that they do not depend on the terminal.
    """
    return _walk(cli.moot, "moot", None, width)


def _walk(command: click.Command, name: str, parent: click.Context | None, width: int) -> Iterator[click.Context]:
    # Click applies a command's own settings, such as the option `-h`, only to contexts that parse arguments.
    settings = {**command.context_settings, "terminal_width": width, "max_content_width": width}
    context = command.context_class(command, info_name=name, parent=parent, **settings)
    context.meta[cli.FULL_HELP] = True
    yield context
    if isinstance(command, click.Group):
        for child_name in command.list_commands(context):
            child = command.get_command(context, child_name)
            assert child is not None
            if not child.hidden:
                yield from _walk(child, child_name, context, width)
