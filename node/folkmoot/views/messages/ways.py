"""Say on which homes and gates a council depends, and which ways in have failed."""

from typing import Final

from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE, Language
from folkmoot.views.messages.reader_context import join_names
from folkmoot.views.schemas.ways import WaysAnswer

_ADD_WAY: Final = "ask another gate's administrator for an invitation (moot gate use INVITATION --meeting), or let the router open a port (moot node port open)"


def describe_single_points(answer: WaysAnswer, language: Language = TERMINAL_LANGUAGE) -> str:
    """Say what would stop a council or cut homes off, or that no single outage would."""
    name = answer.name
    if answer.state == "stopped":
        return language.gettext(
            "%(name)s: too few counting computers can be reached from here, so this computer may be out of date.",
            name=name,
        )
    sentences = []
    if answer.state == "untested":
        sentences.append(
            language.gettext(
                "%(name)s may stop even if every computer is on: no tested way in connects enough of them.", name=name
            )
        )
    elif stopping := list(dict.fromkeys(point.name for point in answer.single_points if point.stops)):
        *others, places = stopping
        if others:
            places = language.gettext("%(first)s or %(last)s", first=", ".join(others), last=places)
        sentences.append(language.gettext("%(name)s stops if %(places)s is off.", name=name, places=places))
    else:
        sentences.append(language.gettext("%(name)s goes on if any one home or gate is off.", name=name))
    sentences += [
        language.gettext(
            "If %(place)s is off, that cuts off %(homes)s.", place=point.name, homes=join_names(point.cut_off, language)
        )
        for point in answer.single_points
        if point.cut_off and not point.stops
    ]
    if answer.absent:
        homes = join_names(answer.absent, language)
        sentences.append(language.gettext("Not reached from here, and counted as off: %(homes)s.", homes=homes))
    return " ".join(sentences)


def describe_untried(answer: WaysAnswer) -> str:
    """Say which proposed tellers were not tested, so that nothing is known of the outages that would stop a council."""
    sentences = [f"Not tested yet: {join_names(answer.untried, TERMINAL_LANGUAGE)}."]
    if absent := [home for home in answer.absent if home not in answer.untried]:
        sentences.append(f"Not reached from here: {join_names(absent, TERMINAL_LANGUAGE)}.")
    sentences.append(f"{answer.name} stops if too few of its counting computers are on and reach each other.")
    sentences.append("After the decision, check with: moot doctor")
    return " ".join(sentences)


def describe_failed_ways(answer: WaysAnswer, language: Language = TERMINAL_LANGUAGE) -> str:
    """Say which ways in failed. Empty if none did, or if none is missed: former addresses stay in the log."""
    if answer.state == "works" and not has_avoidable_points(answer):
        return ""
    failed: dict[str, dict[str, None]] = {}
    for way in answer.ways:
        if not way.works:
            failed.setdefault(way.host, {})[way.home] = None
    answering = {way.host for way in answer.ways if way.answers}
    parts = []
    for host, homes in failed.items():
        names = join_names(list(homes), language)
        parts.append(
            language.gettext("%(host)s answers, but does not lead to %(homes)s", host=host, homes=names)
            if host in answering
            else language.gettext("%(host)s (to %(homes)s) does not answer", host=host, homes=names)
        )
    if not parts:
        return ""
    return language.gettext("%(name)s: these ways in failed: %(ways)s.", name=answer.name, ways="; ".join(parts))


def has_avoidable_points(answer: WaysAnswer) -> bool:
    """Return whether a council depends on more than the home of its only teller."""
    return len(answer.single_points) > (1 if answer.tellers == 1 else 0)


def advise_on_ways(answer: WaysAnswer) -> str | None:
    """Say what to type so that a council depends on less, or None if another way in would not help."""
    if answer.state == "stopped":
        return f"Check this computer's network. Then ask whether those computers and their gate are on. If a way in is gone for good, {_ADD_WAY}."
    open_homes = {way.home for way in answer.ways if way.works}
    if (
        answer.state == "untested"
        or any(point.kind == "gate" for point in answer.single_points)
        or (len(open_homes) == 1 and has_avoidable_points(answer))
    ):
        return f"Two ways in, in different homes, are safer. To add one, {_ADD_WAY}."
    return None
