"""Format parts of user-facing sentences: lists of members' names, offices, and delegates' terms."""

from collections.abc import Sequence
from typing import TYPE_CHECKING, Final

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.formats.parsing.durations import format_duration
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.time_units import DAY_SECONDS

if TYPE_CHECKING:
    from folkmoot.views.messages.people import PeopleNames

TASKS: Final = {"treasurer": gettext_noop("treasurer")}
"""The offices whose names in the log are fixed, and not written by members -> the name to translate and show."""
EARLIER_TASK_NAMES: Final = {
    "treasurer": [
        "looks after our money",
        "kümmert sich um unser Geld",
        "cuida nuestro dinero",
        "s’occupe de notre argent",
        "paramıza bakıyor",
        "العناية بأموالنا",
    ]
}
"""Office -> its names on the pages of earlier releases, which people still type."""
_MAX_TERM: Final = 100 * 365 * DAY_SECONDS  # seconds


def format_one_line(text: str) -> str:
    """Put a text on one line, without its final full stop."""
    return collapse_spaces(text).rstrip(".")


def format_member_names(names: "PeopleNames", memberships: Sequence[bytes]) -> str:
    """Join the names of members: `Ana, Ben and Mei`. Empty if there are none."""
    return names.language.format_list([names.person(membership).name for membership in memberships])


def format_task(office: str, language: Language) -> str:
    """Return the display name of an office: `treasurer` is translated, and other names are put on one line."""
    return language.gettext(TASKS[office]) if office in TASKS else collapse_spaces(office)


def is_endless(since: int, until: int) -> bool:
    """Return whether a delegate's term, given in ms, is so long that it is shown without an end."""
    return until - since >= 1000 * _MAX_TERM


def format_term(since: int, until: int, language: Language) -> str:
    """Format how long someone represents a council in another, within a sentence: `for 30 days` or `with no end date`.

    since, until: the beginning and the end of the term, in ms.
    """
    seconds = (until - since) / 1000
    if is_endless(since, until):
        return language.gettext("with no end date")
    if language.is_precise:
        return language.gettext("for %(time)s", time=format_duration(seconds))
    days = max(1, round(seconds / DAY_SECONDS))
    return language.gettext("for %(time)s", time=language.ngettext("%(days)s day", "%(days)s days", days, days=days))


def format_epoch_code(digest: bytes) -> str:
    """Return the code by which people in two councils make sure that they mean the same epoch."""
    return digest[:10].hex("-", 2)
