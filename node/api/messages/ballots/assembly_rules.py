"""Describe a charter's rules for general assemblies in sentences."""

from typing import Any, Final

import msgspec

from node.api.messages.status import SHARES_NOTE
from node.documents.assembly_notice import add_clock_change
from node.i18n.languages import Language, gettext_noop
from protocol.council.assembly.charter_rules import AssemblyRules, Majority, MajoritySettings, SecondCall
from protocol.council.charter_thresholds import Threshold
from protocol.council.council import Council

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
_HOUR: Final = 60 * _MINUTE
_DAY: Final = 24 * _HOUR


def describe_majority(settings: MajoritySettings, language: Language) -> str:
    """Describe how many have to agree, as in `more than half of the votes`."""
    phrase = _describe_threshold(settings, language)
    if settings.of == "shares":
        return language.gettext("%(majority)s, counted by shares", majority=phrase)
    if settings.of == "both":
        return language.gettext("%(majority)s, counted by members and by shares", majority=phrase)
    return phrase


def _describe_threshold(settings: MajoritySettings, language: Language) -> str:
    (kind, a, b), base = (settings.threshold.sort, settings.threshold.a, settings.threshold.b), settings.base
    if a == b:
        return language.gettext(_ALL[base])
    if kind == "more_than" and a * 2 == b:
        return language.gettext(_MORE_THAN_HALF[base])
    phrases = _AT_LEAST if kind == "at_least" else _MORE_THAN
    return language.gettext(phrases[base], a=language.number(a), b=language.number(b))


def format_span(seconds: int, language: Language) -> str:
    """Format a length of time as whole days, hours or minutes, rounded up: `14 days`."""
    if seconds >= _DAY and not seconds % _DAY:
        days = seconds // _DAY
        return language.ngettext("%(days)s day", "%(days)s days", days, days=days)
    if seconds >= _HOUR and not seconds % _HOUR:
        hours = seconds // _HOUR
        return language.ngettext("%(number)s hour", "%(number)s hours", hours, number=hours)
    minutes = -(-seconds // _MINUTE)
    return language.ngettext("%(number)s minute", "%(number)s minutes", minutes, number=minutes)


def format_notice(rules: AssemblyRules, language: Language) -> str:
    """Format how long before an assembly everyone gets the agenda: `15 days`."""
    return format_span(add_clock_change(rules.notice, rules.notice), language)


def describe_quorum(rules: AssemblyRules, people: int, language: Language) -> str:
    """Say how many members have to take part in a vote at a general assembly for the vote to count.

    people: the number of members who may vote.
    """
    quorum = rules.quorum
    if rules.of in ("shares", "both"):
        share = _format_share(quorum, language)
        return language.gettext("A vote only counts if people with %(share)s of all shares take part.", share=share)
    needed = quorum.needed(people)
    if needed <= 1:
        return language.gettext("A vote counts however few take part.")
    return language.gettext(
        "A vote only counts if at least %(needed)s of %(people)s members take part.",
        needed=language.number(needed),
        people=language.number(people),
    )


def _format_share(quorum: Threshold, language: Language) -> str:
    share = f"{language.number(quorum.a)}/{language.number(quorum.b)}"
    return share if quorum.sort == "at_least" else language.gettext("more than %(share)s", share=share)


def _describe_second_vote(second: SecondCall, people: int, language: Language) -> str:
    delay = format_span(second.after, language)
    if second.of in ("shares", "both"):
        return language.gettext(
            "If too few take part, the question can be asked again %(time)s later. Then people with %(share)s of all shares have to take part.",
            time=delay,
            share=_format_share(second.quorum, language),
        )
    return language.gettext(
        "If too few take part, the question can be asked again %(time)s later. Members needed then: %(needed)s.",
        time=delay,
        needed=language.number(second.quorum.needed(people)),
    )


def describe_assembly_rules(rules: AssemblyRules, people: int, language: Language) -> list[str]:
    """Return sentences on a council's rules for general assemblies: notice, agenda, quorum, majorities and proxies.

    people: the number of members.
    """
    sentences = [
        language.gettext(
            "Everyone gets the agenda at least %(time)s before the assembly.", time=format_notice(rules, language)
        )
        if rules.notice
        else language.gettext("The agenda can be sent at any time before the assembly."),
        language.gettext("The assembly can only decide what is on the agenda."),
        describe_quorum(rules, people, language),
    ]
    if rules.second is not None:
        sentences.append(_describe_second_vote(rules.second, people, language))
    sentences.append(
        language.gettext(
            "To approve an item, it takes %(majorities)s. The agenda says which applies.",
            majorities=_list_majorities(rules.majorities, language),
        )
        if len(rules.majorities) > 1
        else language.gettext(
            "To approve an item, it takes %(majorities)s.", majorities=_list_majorities(rules.majorities, language)
        )
    )
    sentences.append(
        language.ngettext(
            "Each member can vote for %(number)s other person who asks them to.",
            "Each member can vote for up to %(number)s other people who ask them to.",
            rules.proxies,
            number=language.number(rules.proxies),
        )
        if rules.proxies
        else language.gettext("No one can vote for someone else.")
    )
    return sentences


def _list_majorities(majorities: list[Majority], language: Language) -> str:
    phrases = dict.fromkeys(describe_majority(majority.settings, language) for majority in majorities)
    *first, last = phrases
    if not first:
        return last
    return language.gettext("%(some)s, or %(last)s", some=", ".join(first), last=last)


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


def parse_assembly_rules(data: Any) -> AssemblyRules | None:
    """Return the rules for assemblies in a charter's plain data. None if it has none, or invalid ones."""
    try:
        return None if data is None else msgspec.convert(data, AssemblyRules, strict=True)
    except msgspec.ValidationError:
        return None  # Members can propose invalid rules.


def describe_assembly_change(old_data: Any, new_data: Any, people: int, language: Language) -> list[str]:
    """Describe new rules for assemblies, one sentence for each that changes. Empty if nothing changes.

    old_data, new_data: the charter's part about assemblies before and after, as plain data; None if there is none.
    people: the number of members.
    """
    if old_data == new_data:
        return []
    if new_data is None:
        return [language.gettext("General assemblies can no longer decide anything.")]
    new, old = parse_assembly_rules(new_data), parse_assembly_rules(old_data)
    if new is None:
        return [language.gettext("Another rule changes too: %(rule)s.", rule="assembly")]
    sentences = describe_assembly_rules(new, people, language)
    if old is None:
        return [language.gettext("General assemblies can decide, with short votes on an agenda."), *sentences]
    old_sentences = describe_assembly_rules(old, people, language)
    changed = [sentence for sentence in sentences if sentence not in old_sentences]
    # An invitation is only valid under the rules with which it was sent.
    return [*changed, language.gettext("Invitations to assemblies that were sent before this change become invalid.")]
