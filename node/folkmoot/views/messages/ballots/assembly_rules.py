"""Phrases for an assembly's majorities and notice, and notes on voting shares."""

from typing import Final

from folkmoot.formats.documents.assembly_notice import add_clock_change
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages.motions.motion_status import SHARES_NOTE
from folkmoot_protocol.council.assembly.charter_rules import AssemblyRules, MajoritySettings
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.time_units import DAY_SECONDS, HOUR_SECONDS

_MORE_THAN_HALF: Final = {
    "decided": gettext_noop("more than half of the votes"),
    "cast": gettext_noop("more than half of all answers, including abstentions"),
    "roll": gettext_noop("more than half of all members"),
}
_AT_LEAST: Final = {
    "decided": gettext_noop("at least %(a)s of %(b)s votes"),
    "cast": gettext_noop("at least %(a)s of %(b)s answers, including abstentions"),
    "roll": gettext_noop("at least %(a)s of %(b)s members"),
}
_MORE_THAN: Final = {
    "decided": gettext_noop("more than %(a)s of %(b)s votes"),
    "cast": gettext_noop("more than %(a)s of %(b)s answers, including abstentions"),
    "roll": gettext_noop("more than %(a)s of %(b)s members"),
}
_ALL: Final = {
    "decided": gettext_noop("all votes"),
    "cast": gettext_noop("all answers, without abstentions"),
    "roll": gettext_noop("all members"),
}
"""What a majority refers to -> the phrase for it."""
_MINUTE: Final = 60  # s


def describe_majority(settings: MajoritySettings, language: Language) -> str:
    """Describe how many have to agree, as in `more than half of the votes`."""
    phrase = _describe_threshold(settings, language)
    if settings.of == "shares":
        return language.gettext("%(majority)s, counted by shares", majority=phrase)
    if settings.of == "both":
        return language.gettext("%(majority)s, counted by members and by shares", majority=phrase)
    return phrase


def _describe_threshold(settings: MajoritySettings, language: Language) -> str:
    kind = settings.threshold.sort
    a = settings.threshold.a
    b = settings.threshold.b
    base = settings.base
    if a == b:
        return language.gettext(_ALL[base])
    if kind == "more_than" and a * 2 == b:
        return language.gettext(_MORE_THAN_HALF[base])
    phrases = _AT_LEAST if kind == "at_least" else _MORE_THAN
    return language.gettext(phrases[base], a=language.number(a), b=language.number(b))


def format_span(seconds: int, language: Language) -> str:
    """Format a length of time as whole days, hours or minutes, rounded up: `14 days`."""
    if seconds >= DAY_SECONDS and not seconds % DAY_SECONDS:
        days = seconds // DAY_SECONDS
        return language.ngettext("%(days)s day", "%(days)s days", days, days=days)
    if seconds >= HOUR_SECONDS and not seconds % HOUR_SECONDS:
        hours = seconds // HOUR_SECONDS
        return language.ngettext("%(number)s hour", "%(number)s hours", hours, number=hours)
    minutes = -(-seconds // _MINUTE)
    return language.ngettext("%(number)s minute", "%(number)s minutes", minutes, number=minutes)


def format_notice(rules: AssemblyRules, language: Language) -> str:
    """Format how long before an assembly everyone gets the agenda: `15 days`."""
    return format_span(add_clock_change(rules.notice, rules.notice), language)


def describe_share_risk(council: Council, language: Language) -> str:
    """Warn that a change of shares only needs a majority of the members. Empty if it also needs one of the shares."""
    if council.charter.behaviour.shares_need_majority:
        return ""
    return language.gettext(
        "Under your rules, a majority of the members can change anyone’s shares, however few they hold themselves. The change also applies to assemblies that have already been called."
    )


def describe_share_majority(council: Council, language: Language) -> str:
    """Say that a change of the rules, the shares, the members or their keys also needs shares. Empty if it does not."""
    charter = council.charter
    return (
        language.gettext(SHARES_NOTE) if charter.shares is not None and charter.behaviour.shares_need_majority else ""
    )


def describe_newcomer_shares(council: Council, language: Language) -> str:
    """Say with how many shares a new member starts. Empty if the council has set no one's shares."""
    if council.charter.shares is None or not council.head.shares:
        return ""
    if council.charter.shares:
        return language.gettext("New members have one share until you change that.")
    return language.gettext("They start without shares, and so without a vote. You are asked for their shares next.")
