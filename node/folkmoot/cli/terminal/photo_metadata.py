"""Read a file to attach without its location data, and ask a person about one that cannot be cleaned."""

from typing import Final

import click

from folkmoot.cli.terminal.consent import is_typed_by_person
from folkmoot.cli.terminal.formatting import clean_text, print_notes
from folkmoot.cli.terminal.prompts import ask_yes_no
from folkmoot.cli.terminal.text_options import read_file
from folkmoot.errors import Refused

_META_KEY: Final = "moot.allow_location"


def _store_option(context: click.Context, _: click.Parameter, is_allowed: bool) -> None:
    context.meta[_META_KEY] = is_allowed


allow_location_option = click.option(
    "--allow-location",
    is_flag=True,
    expose_value=False,
    callback=_store_option,
    help="If a file may reveal where a photo or video was taken, and cannot be cleaned, attach it as it is.",
)


def read_attachment(path: str) -> bytes:
    """Read a file to attach, and remove its location data.

    Raise `Refused` if that is not possible, unless `--allow-location` is given or a person agrees.
    """
    from folkmoot.formats.locations.cleaning import strip_location

    data = read_file(path)
    context = click.get_current_context(silent=True)
    try:
        return strip_location(data, allow_location=context is not None and context.meta.get(_META_KEY, False))
    except Refused as refused:
        reason = f"{clean_text(path)}: {refused.message}"
        if context is None or not is_typed_by_person():
            raise Refused(refused.rule, f"{reason} To attach it as it is, add --allow-location.") from refused
    print_notes(reason)
    if not ask_yes_no("Attach it as it is?"):
        raise Refused("not-sure", "Nothing was done.")
    return data
