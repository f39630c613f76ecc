"""Tell the members of the councils below what follows if they endorse a waiting effect."""

from collections.abc import Iterator, Mapping
from typing import Any, Final

from node.api.messages.federation.referrals import find_referral
from node.api.messages.federation.waiting_effects import (
    AskedEffect,
    build_sheet,
    fill_in,
    find_asked_effect,
    format_effect_title,
    get_variant,
)
from node.api.messages.motions.rule_changes import describe_rule_changes
from node.api.messages.people import short_council, short_key
from node.api.messages.phrases import format_term
from node.api.messages.tellers.tellers import describe_handover
from node.councils.council_service import CouncilService
from node.councils.visitor_view import VisitorView
from node.i18n.languages import Language, gettext_noop
from node.parsing.effect_sheet import EffectSheet, format_sheet
from protocol.council.charter import UnknownRules, parse_charter
from protocol.council.council import Council
from protocol.council.operations.kinds import CharterChange, Rekey, SetShares, TellersChange
from protocol.council.operations.seats import Believe, Instruct, Join, Mandated
from protocol.council.voting.ballot import Ballot
from protocol.errors import Malformed
from protocol.ids import format_did_key
from protocol.tellers.teller_profiles import TELLER_PROFILES

_CONSEQUENCES: Final = {
    "admit": gettext_noop("%(name)s votes there like a delegate, but no commune can instruct or recall them."),
    "remove": gettext_noop("%(name)s stops being a member of %(council)s, and has no say there any more."),
    "rekey": gettext_noop("Whoever has the new keys acts as %(name)s in %(council)s. The old keys stop working."),
    "charter": gettext_noop("These rules change. In them, “we” and “us” mean %(council)s."),
    "tellers": gettext_noop("The counting computers count the votes of %(council)s and the answers of its communes, and sign its decisions."),
    "erase": gettext_noop("%(council)s approved this text. What is deleted cannot be read again."),
    "shares": gettext_noop("These members get a new number of shares:"),
    "seat": gettext_noop("%(name)s gets a vote in %(council)s, and is asked about its decisions like the other communes."),
    "suspend": gettext_noop("%(name)s stays a member, but has no vote and is not asked about decisions."),
    "restore": gettext_noop("%(name)s has a vote again, and is asked about decisions."),
    "believe": gettext_noop("What these computers sign counts as decided by %(name)s. Ask people there whether they really chose them."),
    "join": gettext_noop("%(council)s applies for a seat in %(parent)s. What is decided there can then apply to its communes too."),
    "part": gettext_noop("%(council)s has no say in %(parent)s any more, and what is decided there no longer applies to it."),
    "mandate": gettext_noop("%(name)s votes for %(council)s in %(parent)s, in place of any earlier delegate."),
    "instruct": gettext_noop("The answer of %(council)s: %(answer)s."),
    "hand-up": gettext_noop("What %(parent)s decides on this subject applies to %(council)s, including its earlier decisions."),
    "take-back": gettext_noop("What %(parent)s decides on this subject no longer applies to %(council)s."),
    "resume": gettext_noop("The councils that %(council)s belongs to follow its decisions again. Lost decisions stop counting there, unless they are repeated."),
}  # fmt: skip
"""Each result of `get_variant` for an effect that can wait -> what it does."""


def describe_asked_effect(asked: AskedEffect, language: Language) -> str:
    """Describe what a waiting effect does, in one paragraph for each consequence or changed rule."""
    sheet = asked.sheet
    lines = [
        language.gettext("What the delegates proposed:"),
        fill_in(_CONSEQUENCES[get_variant(sheet.effect)], sheet, language),
        *_list_details(sheet, language),
    ]
    if asked.is_copy:
        lines.append(
            language.gettext(
                "Our computer has checked that this is the decision we are asked about. It cannot check names or earlier rules, which our common council passed on."
            )
        )
    return "\n\n".join(" ".join(line.split()) for line in lines)


def _list_details(sheet: EffectSheet, language: Language) -> Iterator[str]:
    match sheet.effect:
        case CharterChange(charter):
            yield from _list_charter_changes(sheet, charter, language)
        case Mandated(since=since, until=until):
            yield language.gettext("This applies %(time)s.", time=format_term(since, until, language))
            for name, other in zip(sheet.names, sheet.names[1:], strict=False):
                yield language.gettext("If %(name)s cannot, %(other)s stands in.", name=name, other=other)
        case SetShares(shares):
            for name, (_, number) in zip(sheet.names, shares, strict=False):
                yield f"{name}: {language.number(number)}"
        case TellersChange(profile) if profile in TELLER_PROFILES:
            terms = TELLER_PROFILES[profile]
            yield language.gettext("Computers that have to sign: %(needed)s of %(all)s.", needed=terms.q, all=terms.n)
            yield from describe_handover(str((sheet.before or {}).get("tellers")), profile, language)
        case Believe():
            wait = gettext_noop(
                "Even if all other communes agree, this takes the full time for answers, usually a week. That lets %(name)s object if an impostor is using its name."
            )
            yield fill_in(wait, sheet, language)
        case Rekey(person=person):
            yield language.gettext("The new key: %(key)s", key=short_key(format_did_key(person)))
        case Join(parent):
            # Its name comes from an invitation, which any delegate can write.
            yield language.gettext("The id of %(council)s: %(id)s", council=sheet.parent, id=short_council(parent))
        case Instruct(split=[]):
            yield language.gettext("The delegate chooses one of these answers.")


def _list_charter_changes(sheet: EffectSheet, data: Mapping[str, Any], language: Language) -> Iterator[str]:
    """Yield the changed rules, beginning with those that concern the say of the member councils."""
    try:
        old, new = parse_charter(sheet.before), parse_charter(data)
    except (Malformed, UnknownRules):
        yield language.gettext(
            "These rules are invalid, or need a newer version of Folkmoot. Do not agree until you can read them here."
        )
        return
    if new.endorsement is None:
        yield language.gettext("The communes lose the last word: the delegates decide everything without asking them.")
    elif old.behaviour.delegates_only_propose and not new.behaviour.delegates_only_propose:
        yield language.gettext(
            "The communes are asked only about texts and rules. The delegates decide everything else, including who has a seat."
        )
    if old.check != new.check and new.check is None:
        yield language.gettext("No other council reviews the decisions any more.")
    elif old.check != new.check:
        yield fill_in(gettext_noop("%(name)s reviews the decisions, and can delay them."), sheet, language)
    removed = [part for part in ("endorsement", "check") if data.get(part) is None]
    before = {part: value for part, value in old.data().items() if part not in removed}
    yield from describe_rule_changes(before, new.data(), sheet.members, language, with_values=True)


def word_question(
    service: CouncilService, council: Council, subject: bytes, ballot: Ballot | None
) -> tuple[str, str] | None:
    """Return the title of a waiting effect and the text for a teller's ballot about it. None if `subject` is a text.

    ballot: the ballot of `council` that the teller passes on; None if it asks about the council's own decision.
    """
    view = VisitorView(service, Language())  # Petnames must not leave this computer.
    if ballot is not None:
        asked = find_asked_effect(view, council, ballot)
    else:
        referral = find_referral(council, subject)
        asked = None if referral is None else AskedEffect(build_sheet(view, council, referral.effect))
    if asked is None:
        return None
    text = describe_asked_effect(AskedEffect(asked.sheet), view.language)
    return format_effect_title(asked.sheet, view.language), f"{text}\n\n{format_sheet(asked.sheet)}"
