"""Tell members that a ballot's deadline has passed, while its sole teller has not closed it."""

from typing import Final

from folkmoot.engine.councils.count_wait import WaitReason
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.reader_context import Reader, StatusText
from folkmoot.views.schemas.ballots import BallotHead

_WAITS: Final[dict[WaitReason, str]] = {
    "gate": gettext_noop("The count is waiting for the gate that our phones use."),
    "connection": gettext_noop("The count is waiting until the counting computer can be reached from outside."),
    "successors": gettext_noop("The count is waiting for a connection to our new counting computers."),
    "listening": gettext_noop("The counting computer can be reached again, and is waiting a few minutes for votes."),
}


def describe_overtime(ballot: BallotHead, reader: Reader, *, off: bool = False, held: bool = False) -> StatusText:
    """Say that the deadline has passed, what the count waits for, and until when.

    off, held: as for `describe_ballot_status`.
    """
    language = reader.language
    words = language.gettext("The deadline has passed. A vote still counts, but only if it arrives before the count.")
    if held:
        reason = language.gettext("The server is waiting for its administrator.")
    elif off:
        reason = language.gettext("The counting computer cannot be reached from here. It may be off.")
    elif ballot.waits_for is None:
        reason = language.ngettext(
            "The count is waiting for the counting computer.", "The count is waiting for the counting computers.", 1
        )
    else:
        reason = language.gettext(_WAITS[ballot.waits_for])
    until = language.until(ballot.last_moment, reader.now)
    if ballot.missed is None:
        limit = language.gettext("Voting stays open %(until)s at the latest, unless it is extended.", until=until)
    else:
        limit = language.gettext("Voting stays open %(until)s at the latest.", until=until)
    return StatusText("overtime", words, more=(reason, limit))
