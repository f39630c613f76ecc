"""Define and read the options that pass a text to a command: `--text TEXT`, or `--file FILE` (`-` for stdin)."""

import os
import sys
from collections.abc import Callable
from typing import Any, TypeVar

import click

from folkmoot.cli.terminal.encoding_option import encoding_option, read_with_encoding
from folkmoot.errors import Refused
from folkmoot.support.text_decoding import decode_loosely, decode_text

_F = TypeVar("_F", bound=Callable[..., Any])

matter_option = click.option(
    "--matter",
    metavar="MATTER",
    help="In a federation, say which subject the text is about, such as roads. The text then applies only to communes that have handed this subject over. See `moot matter --help`.",
)


def text_options(function: _F) -> _F:
    """Add `--text`, `--file` and `--encoding` to a command."""
    function = encoding_option(function)
    function = click.option(
        "--file",
        metavar="FILE",
        type=click.Path(allow_dash=True),
        help="Read the text from FILE instead. To read from standard input, enter a hyphen (-).",
    )(function)
    return click.option("--text", metavar="TEXT", help="The text, in quotation marks.")(function)


def read_text_option(text: str | None, file: str | None) -> str:
    """Return the text from `--text`, or from the file that `--file` names.

    Raise `UsageError` unless exactly one of the two options was used.
    """
    if (text is None) == (file is None):
        raise click.UsageError("Enter the text with --text TEXT, or name a file with --file FILE.")
    if text is not None and ("." in text or "/" in text) and os.path.isfile(text):
        # The text is signed and goes to all members, so a file name given by mistake could not be taken back.
        raise Refused("text", f"{text!r} is a file. To use the text in it, write --file instead of --text.")
    if text is None:
        assert file is not None
        data = read_file(file)
        text = unify_line_ends(read_with_encoding(file, lambda encoding: decode_text(data, encoding)))
    if not text.strip():
        raise Refused("text", "The text is empty. Write something.")
    return text


def read_pasted_text(argument: str) -> str:
    """Return the invitation or offer that an argument gives: itself, or the text of the file that it names.

    A bare word may be the name of a council or a person, so a file's name needs a dot or a folder.
    """
    is_path = "." in argument or os.path.dirname(argument)
    return read_message(argument) if is_path and os.path.isfile(argument) else argument


def read_message(path: str) -> str:
    """Read a message that contains an invitation or an offer, in any encoding, from a file or from stdin for `-`."""
    lines = decode_loosely(read_file(path)).splitlines()
    return "\n".join(lines).strip()


def unify_line_ends(text: str) -> str:
    """Return a text with newlines for all line ends."""
    return text.replace("\r\n", "\n").replace("\r", "\n")


def read_file(path: str) -> bytes:
    """Read a file, or stdin for `-`. Raise `Refused` with the reason if that fails."""
    try:
        if path == "-":
            return sys.stdin.buffer.read()
        with open(path, "rb") as file:
            return file.read()
    except OSError as fault:
        raise Refused("file", f"{path} cannot be read ({fault.strerror}).") from fault
