"""The hook through which features add dates to a member's calendar."""

# mypy: disable-error-code="empty-body"
# The declaration of a hook has types and a docstring, but no code.

from __future__ import annotations

from collections.abc import Iterable
from typing import TYPE_CHECKING, NamedTuple

from folkmoot.support.hook_registry import list_hook

if TYPE_CHECKING:
    from folkmoot.engine.councils.visitor_view import CouncilSource
    from folkmoot.formats.i18n.languages import Language
    from folkmoot_protocol.council.council import Council
    from folkmoot_protocol.ids import Membership


class CalendarEvent(NamedTuple):
    """An event in a member's calendar, such as the end of a vote or a shift.

    words: its title.
    at: its time in ms, or None for an all-day event.
    day: the date of an all-day event, otherwise None.
    note: a text about its current state.
    """

    id: bytes
    """The ballot, proposal or meeting whose page has the details."""
    sort: str
    """The kind of date: `vote`, `meet`, `assembly`, `by`, `again`, or `shift-` followed by the shift's index
    in its list.
    """
    words: str
    at: int | None = None
    day: str | None = None
    note: str = ""


@list_hook("calendar")
def list_events(
    service: CouncilSource, council: Council, me: Membership, language: Language, /
) -> Iterable[CalendarEvent]:
    """List a member's dates, for their calendar."""
