"""Say in one line what a motion would do: by its title for people, and in a frozen phrase for programs."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.federation.waiting_effects import describe_ballot_title
from folkmoot.views.messages.motions.council_formats import find_charter
from folkmoot.views.messages.motions.effect_lines import join_new_sentences
from folkmoot.views.messages.motions.effect_wording import word_effect, word_line
from folkmoot.views.messages.motions.frozen_wording import format_phrase
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.charter import Charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import CharterChange, Effect, Elect
from folkmoot_protocol.council.operations.seats import ElectDelegates


def describe_motion(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    effect: Effect | Elect | ElectDelegates,
    before: Charter | None = None,
) -> str:
    """Return `Let Ana join` for pages and mails, and `admit Ana` for the API. Neither has a full stop.

    before: the charter that was in force when the motion was made; None if that is the present one.
    """
    if not names.language.is_precise:
        return word_line(service, council, names, effect)
    phrase = format_phrase(service, council, names, effect.data(), describe_ballot_title)
    if not isinstance(effect, CharterChange):
        return phrase
    if effect.replaces != (before or council.charter).digest():
        replaced = None if before else find_charter(council, effect.replaces)
        if replaced is None or replaced in council.charters:
            phrase = "change rules that have been replaced since"
    return f"{phrase}: {join_new_sentences(word_effect(service, council, names, effect).rows, names.language)}"
