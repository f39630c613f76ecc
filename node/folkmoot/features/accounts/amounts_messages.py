"""Format times and amounts of money, and explain why an amount could not be read."""

from typing import Final

from folkmoot.features.accounts.amounts import UnclearAmount
from folkmoot.formats.i18n.languages import Language

_HOUR: Final = 60
"""An hour, in minutes."""


def format_duration(minutes: int, language: Language) -> str:
    """Format a duration: `2 hours`, `30 minutes`, `1 hour and 15 minutes`."""
    whole_hours, rest = divmod(minutes, _HOUR)
    hours = language.ngettext("%(number)s hour", "%(number)s hours", whole_hours, number=language.number(whole_hours))
    if not rest:
        return hours
    minutes_text = language.ngettext("%(number)s minute", "%(number)s minutes", rest, number=rest)
    return (
        language.gettext("%(hours)s and %(minutes)s", hours=hours, minutes=minutes_text)
        if whole_hours
        else minutes_text
    )


def describe_amount_error(error: UnclearAmount, language: Language) -> str:
    """Explain why an amount could not be read, and what to write instead."""
    fields = {"typed": error.typed, "instead": " / ".join(error.suggestions)}
    if error.rule == "ways":
        return language.gettext("“%(typed)s” could mean two different amounts. Write: %(instead)s", **fields)
    if error.rule == "small" and error.suggestions:
        return language.gettext("“%(typed)s” has too many decimal places. Write: %(instead)s", **fields)
    if error.rule == "unit":
        return language.gettext(
            "Which currency is “%(typed)s” in? Add its three-letter code, such as 30 EUR.", **fields
        )
    return language.gettext("“%(typed)s” is not a clear amount. Write it like 12.34.", **fields)
