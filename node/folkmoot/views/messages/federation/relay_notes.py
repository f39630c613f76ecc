"""Tell members where a question from further up comes from, and how far they can rely on its words."""

from typing import Final, NamedTuple

from folkmoot.engine.councils.relayed_words import (
    find_instructed_ballot,
    is_relay,
    list_relayed_ballots,
    read_relayed_words,
)
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.audience_language import audience_language
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot

COPY_NOTE: Final = gettext_noop("This is a copy that was passed on. Our computer cannot compare it with the original.")
INCOMPLETE_NOTE: Final = gettext_noop("Part of the wording is missing here. Ask your delegate for the whole text.")
MISSING_NOTE: Final = gettext_noop("You cannot say yes, because the wording has not arrived yet, or was deleted.")


class RelayNotes(NamedTuple):
    """The fields of `EndorsementAnswer` with these names."""

    origin: str | None = None
    caution: str | None = None
    missing: str | None = None


def build_relay_notes(service: CouncilSource, ballot: Ballot | None) -> RelayNotes:
    """Return the notes on a relay. They are empty for any other ballot."""
    if ballot is None or not is_relay(ballot):
        return RelayNotes()
    words = read_relayed_words(service, ballot)
    language = audience_language(service)
    if words.dropped_by is not None:
        missing = language.gettext(
            "You cannot say yes, because %(name)s passed this on without its wording. Ask them to upgrade Folkmoot on their counting computers.",
            name=words.dropped_by,
        )
        return RelayNotes(missing=missing)
    top = list_relayed_ballots(service.councils, ballot)[-1]
    needs_text = is_relay(top) or top.body.endorses in service.councils[top.council].discussion.proposal_of
    if words.is_arriving or (needs_text and words.text is None):
        missing = language.gettext(MISSING_NOTE)
        return RelayNotes(words.origin, missing=missing)
    return RelayNotes(words.origin, None if words.copy is None else language.gettext(COPY_NOTE))


def describe_blind_yes(service: CouncilSource, effect: object) -> str | None:
    """Say why members cannot support an instruction that says yes to a relay without wording. Otherwise return None."""
    if not isinstance(effect, Instruct) or "yes" not in (*effect.allowed, *(part[2] for part in effect.split)):
        return None
    return build_relay_notes(service, find_instructed_ballot(service.councils, effect)).missing
