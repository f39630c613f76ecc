"""Let the user write a text in the editor that `VISUAL` or `EDITOR` names."""

import os
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import click

from folkmoot.cli.terminal.confirmation import is_at_terminal
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.dry_run import is_dry_run
from folkmoot.cli.terminal.formatting import print_notes
from folkmoot.cli.terminal.text_options import unify_line_ends
from folkmoot.errors import Refused
from folkmoot.formats.texts.paragraphs import normalize_line_breaks
from folkmoot.support.text_decoding import decode_text
from folkmoot_protocol.errors import Malformed


def can_open_editor(caller: CommandContext, *, yes: bool = False) -> bool:
    """Return whether the user is at a terminal and has chosen an editor. A dry run would lose what they write."""
    return (
        not is_dry_run()
        and is_at_terminal(caller, yes=yes)
        and bool(os.environ.get("VISUAL") or os.environ.get("EDITOR"))
    )


@contextmanager
def edit_text(text: str) -> Iterator[str]:
    """Open `text` in the editor, and yield the result. Raise `Refused` if it is empty or cannot be read.

    If the user changed the text and the block fails, the file is kept, and its path is printed.
    """
    text = normalize_line_breaks(text)
    descriptor, name = tempfile.mkstemp(prefix="moot-", suffix=".txt")
    path = Path(name)
    original = text.encode()
    with os.fdopen(descriptor, "wb") as file:
        file.write(original)
    try:
        try:
            click.edit(filename=name)
            edited = unify_line_ends(decode_text(path.read_bytes()))
        except click.ClickException as fault:
            raise Refused("text", f"Your editor failed ({fault.message}). Check VISUAL and EDITOR.") from fault
        except (OSError, Malformed) as fault:
            raise Refused("text", "The editor did not leave a file with UTF-8 text, so nothing was done.") from fault
        if not edited.strip():
            raise Refused("text", "The text is empty, so nothing was done.")
        # Most editors end the last line, which is not a change that anyone meant.
        yield edited.rstrip("\n") + text[len(text.rstrip("\n")) :]
    except BaseException:  # also after Ctrl+C, so that what was typed is not lost
        if path.exists() and path.read_bytes().strip() not in (b"", original.strip()):
            print_notes(f"What you wrote is saved in {name}. To use it, add: --file {name}")
        else:
            path.unlink(missing_ok=True)
        raise
    path.unlink()
