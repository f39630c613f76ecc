"""Say who made a motion and its twins, and which reasons they gave. Twins are equal motions that count together."""

from collections.abc import Sequence

from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.reader_context import join_names
from folkmoot.views.schemas import MotionAnswer, PersonAnswer
from folkmoot.views.schemas.motions import Twin


def _list_moves(answer: MotionAnswer) -> list[MotionAnswer | Twin]:
    return [answer, *answer.twins]


def describe_twins(answer: MotionAnswer, language: Language) -> str | None:
    """Say who made equal motions that are counted together. None unless several of them count in favour."""
    in_favour = {assent.member.membership for assent in answer.assents if assent.counts}
    movers = [one.mover for one in _list_moves(answer) if one.mover.membership in in_favour]
    names = sorted({mover.membership: mover.name for mover in movers}.values(), key=str.casefold)
    if len(names) < 2:
        return None
    return language.gettext(
        "%(people)s asked for the same thing, and are counted together.", people=join_names(names, language)
    )


def list_reasons(answers: Sequence[MotionAnswer]) -> list[tuple[PersonAnswer, str]]:
    """Return the reasons given for these motions and their twins, each with its author.

    Dates are the authors' own claims, so the order is by name. Each author's first reason comes before any second one,
    and those of members who count in favour before the rest, so that no one can push the others' reasons down.
    """
    in_favour = {assent.member.membership for answer in answers for assent in answer.assents if assent.counts}
    by_author: dict[str | None, dict[str, PersonAnswer]] = {}
    for one in sorted((one for answer in answers for one in _list_moves(answer)), key=lambda one: one.time):
        if one.reason:
            by_author.setdefault(one.mover.membership, {})[one.reason] = one.mover
    ranked = [(rank, who, text) for reasons in by_author.values() for rank, (text, who) in enumerate(reasons.items())]
    ranked.sort(key=lambda entry: (entry[0], entry[1].membership not in in_favour, entry[1].name.casefold()))
    return [(who, text) for _, who, text in ranked]


def list_signed_reasons(answers: Sequence[MotionAnswer]) -> list[str]:
    """Return the texts of `list_reasons`. If there are twins, each begins with its author's name."""
    reasons = list_reasons(answers)
    if len(answers) == 1 and not answers[0].twins:
        return [text for _, text in reasons]
    return [f"{who.name}: {text}" for who, text in reasons]
