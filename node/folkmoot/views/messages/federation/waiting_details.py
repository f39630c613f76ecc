"""Tell the members of the councils below what follows if they endorse a waiting effect.

There are two wordings. The one for people may be improved. The frozen one must not change, since scripts read it and
tellers sign it in ballots. Both use `_CONSEQUENCES` and `_list_warnings`, and they are the same for a charter.
"""

from collections.abc import Iterator
from typing import Final

from msgspec.structs import replace

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.visitor_view import ANY_READER, VisitorView
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.formats.parsing.effect_sheet import EffectSheet, format_sheet
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.federation.majorities import describe_applicant_share
from folkmoot.views.messages.federation.referrals import find_referral
from folkmoot.views.messages.federation.relay_notes import COPY_NOTE
from folkmoot.views.messages.federation.rival_histories import list_rival_warnings
from folkmoot.views.messages.federation.sheet_formats import SheetFormats
from folkmoot.views.messages.federation.waiting_effects import (
    AskedEffect,
    build_whole_sheet,
    fill_in,
    find_asked_effect,
)
from folkmoot.views.messages.motions.charter_prices import warn_of_older_rules
from folkmoot.views.messages.motions.effect_formats import read_charter
from folkmoot.views.messages.motions.effect_lines import list_row_lines
from folkmoot.views.messages.motions.effect_sentences import EffectWording, word_sentence
from folkmoot.views.messages.motions.effect_wording import word_effect
from folkmoot.views.messages.motions.frozen_wording import SHEET_TEXTS, SHEET_TITLES, get_variant, list_sheet_lines
from folkmoot.views.messages.motions.rule_changes import list_new_behaviours
from folkmoot.views.messages.motions.rule_upgrade import list_upgrade_costs
from folkmoot.views.messages.people import PeopleNames, find_name_at_home
from folkmoot.views.messages.tellers.tellers import describe_handover
from folkmoot_protocol.council.charter import Charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import CharterChange, TellersChange
from folkmoot_protocol.council.operations.seats import Believe, Mandated, SeatChild
from folkmoot_protocol.council.voting.ballot import Ballot

_CONSEQUENCES: Final = {
    "admit": gettext_noop("%(name)s votes there like a delegate, but no commune can instruct or recall them."),
    "charter": gettext_noop("These rules change. In them, “we” and “us” mean %(council)s."),
    "tellers": gettext_noop("The counting computers count the votes of %(council)s and the answers of its communes, and sign its decisions."),
    "erase": gettext_noop("%(council)s approved this text. What is deleted cannot be read again."),
    "seat": gettext_noop("%(name)s gets a vote in %(council)s, and is asked about its decisions like the other communes."),
    "join": gettext_noop("%(council)s asks to join %(parent)s. What is decided there can then apply to its communes too."),
    "mandate": gettext_noop("%(name)s votes for %(council)s in %(parent)s, in place of any earlier delegate."),
    "hand-up": gettext_noop("What %(parent)s decides on this subject applies to %(council)s, including its earlier decisions."),
    "take-back": gettext_noop("What %(parent)s decides on this subject no longer applies to %(council)s."),
}  # fmt: skip
"""A variant of a waiting effect -> what it means for the communes, beyond its rows."""


def word_asked_effect(asked: AskedEffect, language: Language) -> EffectWording:
    """Return the title and rows of a waiting effect, for readers in the member councils."""
    if asked.source is None:
        return SheetFormats(asked.sheet, language).word(asked.sheet.council)
    service, council, id = asked.source
    effect = (asked.whole or asked.sheet).effect
    return word_effect(service, council, PeopleNames(service, council), effect, id, elsewhere=True)


def describe_asked_effect(asked: AskedEffect, language: Language) -> str:
    """Describe what a waiting effect does, in one paragraph for each note or row. Terminals get the signed wording."""
    notes = _list_source_notes(asked, language)
    if language.is_precise:
        lines = [*_list_frozen_lines(asked, language), *notes, *_list_term_dates(asked, language)]
    else:
        lines = [*_list_lines_for_people(asked, language), *notes]
    return _format_description(lines, language)


def _list_term_dates(asked: AskedEffect, language: Language) -> list[str]:
    """List the lines that give a mandate's dates, of which the frozen wording has only the length."""
    if not isinstance(asked.sheet.effect, Mandated):
        return []
    label = word_sentence("Term", language)
    term = [row for row in SheetFormats(asked.sheet, language).word().rows if row.label == label]
    return ["The length above is counted from a date that its proposer chose.", *list_row_lines(term, language)]


def list_asked_notes(asked: AskedEffect, language: Language) -> list[str]:
    """List what `describe_asked_effect` tells people apart from the rows."""
    return [*_list_consequences(asked.sheet, language), *_list_source_notes(asked, language)]


def _word_signed_question(sheet: EffectSheet, language: Language) -> tuple[str, str]:
    """Return the title and text that a teller signs. They depend on the sheet alone, never on this node's logs."""
    text = _format_description(_list_frozen_lines(AskedEffect(sheet), language), language)
    title = fill_in(SHEET_TITLES[get_variant(sheet.effect.data())], sheet, language)
    return title, f"{text}\n\n{format_sheet(sheet)}"


def _format_description(lines: list[str], language: Language) -> str:
    heading = language.gettext("What the delegates proposed:")
    return "\n\n".join(collapse_spaces(line) for line in (heading, *lines))


def _list_lines_for_people(asked: AskedEffect, language: Language) -> list[str]:
    rows = word_asked_effect(asked, language).rows
    return [*_list_consequences(asked.sheet, language), *list_row_lines(rows, language)]


def _list_frozen_lines(asked: AskedEffect, language: Language) -> list[str]:
    sheet = asked.sheet
    variant = get_variant(sheet.effect.data())
    if variant == "charter":
        return _list_lines_for_people(asked, language)
    summary = fill_in((_CONSEQUENCES | SHEET_TEXTS)[variant], sheet, language)
    return [summary, *list_sheet_lines(sheet, language), *_list_warnings(sheet, language)]


def _list_consequences(sheet: EffectSheet, language: Language) -> Iterator[str]:
    variant = get_variant(sheet.effect.data())
    if variant in _CONSEQUENCES:
        yield fill_in(_CONSEQUENCES[variant], sheet, language)
    yield from _list_warnings(sheet, language)


def _list_source_notes(asked: AskedEffect, language: Language) -> Iterator[str]:
    """Yield the notes that depend on where this node found the effect: in a log, or in a copy."""
    yield from _list_local_notes(asked)
    if asked.is_copy:
        yield language.gettext(COPY_NOTE)


def _list_local_notes(asked: AskedEffect) -> Iterator[str]:
    """Yield what only this node's logs show. None of it goes into a ballot."""
    if asked.source is None:
        return
    service, council, _ = asked.source
    match asked.sheet.effect:
        case SeatChild(application):
            known = PeopleNames(service, council)
            yield from list_rival_warnings(council, known, application)
            yield from describe_applicant_share(council, known, application)
        case Mandated(delegates=delegates) if not isinstance(service, VisitorView):
            # Pages have the name in the title. A terminal's title may be signed and passed on to other communes.
            for one, role in zip(delegates, asked.sheet.names, strict=True):
                names = (PeopleNames(service, home).find_member_name(one.person) for home in service.councils.values())
                if (name := next(filter(None, names), role)) != role:
                    yield f"{role}: {name}"
        case Mandated(delegates=[first, *_]):
            known = PeopleNames(service, council)
            if not (known.find_member_name(first.person) or find_name_at_home(service, first.person)):
                yield known.language.gettext(
                    "We cannot see this person’s name: only their own commune knows it. Our delegate can ask."
                )


def _list_warnings(sheet: EffectSheet, language: Language) -> Iterator[str]:
    match sheet.effect:
        case CharterChange(charter):
            if (old := read_charter(sheet.before)) and (new := read_charter(charter)):
                yield from _list_charter_notes(old, new, language)
        case TellersChange(profile):
            yield from describe_handover(str((sheet.before or {}).get("tellers")), profile, language)
        case Believe():
            wait = gettext_noop(
                "Even if all other communes agree, this takes the full time for answers, usually a week. That lets %(name)s object if an impostor is using its name."
            )
            yield fill_in(wait, sheet, language)


def _list_charter_notes(old: Charter, new: Charter, language: Language) -> Iterator[str]:
    """Yield what the member councils lose, and what a newer version of the rules changes."""
    if new.endorsement is None:
        yield language.gettext("The communes lose the last word: the delegates decide everything without asking them.")
    elif old.behaviour.delegates_only_propose and not new.behaviour.delegates_only_propose:
        yield language.gettext(
            "The communes are asked only about texts and rules. The delegates decide everything else, including which communes belong."
        )
    yield from warn_of_older_rules(old, new, language)
    yield from list_upgrade_costs(old.behaviour, new.behaviour, language, has_seats=True)
    yield from map(language.gettext, list_new_behaviours(old.rules, new.rules, has_seats=True))


def word_question(
    service: CouncilService, council: Council, subject: bytes, ballot: Ballot | None
) -> tuple[str, str] | None:
    """Return the title of a waiting effect and the text for a teller's ballot about it. None if `subject` is a text.

    ballot: the ballot of `council` that the teller passes on; None if it asks about the council's own decision.
    """
    reader = ANY_READER if council.id in service.own_passes.list_borrowed() else None
    view = VisitorView(service, Language(), reader=reader)  # Petnames must not leave this computer.
    if ballot is not None:
        asked = find_asked_effect(view, council, ballot)
    else:
        referral = find_referral(council, subject)
        asked = None if referral is None else AskedEffect(build_whole_sheet(view, council, referral.effect))
    if asked is None:
        return None
    return _word_signed_question(asked.whole or asked.sheet, view.language)


def write_ballot_sheet(service: CouncilService, council: Council, ballot: Ballot) -> str:
    """Return the sheet with which tellers pass down the effect of a council's yes-or-no vote."""
    view = VisitorView(service, Language())  # Petnames must not leave this computer.
    sheet = build_whole_sheet(view, council, ballot.body.effect or {})
    before = ballot.charter.data() if isinstance(sheet.effect, CharterChange) else sheet.before
    return format_sheet(replace(sheet, council=council.charter.name, before=before))
