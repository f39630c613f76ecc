"""Define `--encoding`, and ask a person for the encoding of a file that is not UTF-8."""

from collections.abc import Callable
from typing import Final, TypeVar

import click

from folkmoot.cli.terminal.consent import is_typed_by_person
from folkmoot.cli.terminal.context import CommandContext
from folkmoot.cli.terminal.formatting import clean_text, print_notes
from folkmoot.cli.terminal.prompts import ask_number
from folkmoot.errors import Refused
from folkmoot.support.text_decoding import UTF8, UnknownEncoding, split_encodings
from folkmoot_protocol.errors import Malformed

_T = TypeVar("_T")
_META_KEY: Final = "moot.encoding"


def _store_encoding(context: click.Context, _: click.Parameter, encoding: str | None) -> None:
    if encoding is None:
        return
    try:
        split_encodings(encoding)
    except Malformed as error:
        raise click.BadParameter(error.message) from None
    context.meta[_META_KEY] = encoding


encoding_option = click.option(
    "--encoding",
    metavar="NAME",
    expose_value=False,
    callback=_store_encoding,
    help="The text encoding of a file that is not UTF-8, such as windows-1252.",
)


def read_with_encoding(name: str, read: Callable[[str], _T]) -> _T:
    """Return `read(encoding)` with the value of `--encoding`, or with the one that a person picks from the previews.

    Raise `Refused` if the file needs a choice, and no one makes it.

    name: the file's name, for messages.
    """
    context = click.get_current_context()
    named = context.meta.get(_META_KEY, UTF8)
    try:
        return read(named)
    except UnknownEncoding as error:
        cause = error.describe_cause(name) if named == UTF8 else f"{name} is neither UTF-8 nor {named}"
        return read(_ask_encoding(context.ensure_object(CommandContext), cause, error))


def _ask_encoding(caller: CommandContext, cause: str, error: UnknownEncoding) -> str:
    previews = error.previews
    unreadable = Refused(error.rule, f"{cause}. Save it again as UTF-8.")
    if not previews:
        raise unreadable
    if caller.as_json:
        raise Refused(error.rule, f"{error.message}. Add it with --encoding NAME.")
    if not is_typed_by_person():
        print_notes(f"--encoding {one.encoding}: {clean_text(one.text)}" for one in previews)
        raise Refused(error.rule, f"{cause}. Add the --encoding of the line above in which all letters are right.")
    print_notes(f"{cause}. It can be read in these ways:")
    for number, preview in enumerate(previews, 1):
        print_notes(f"{number:2}  {clean_text(preview.text)}  ({preview.encoding.partition(',')[0]})")
    number = ask_number("In which line are all letters right? Type 0 for none, or its number", 0, len(previews))
    if not number:
        raise unreadable
    return previews[number - 1].encoding
