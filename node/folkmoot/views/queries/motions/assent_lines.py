"""Tell a member what has become of her last answer to a motion or a federation, and what counts instead."""

from collections.abc import Iterable
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.fate_lines import describe_answer_fate
from folkmoot.views.messages.federation.seat_status import translate_choice
from folkmoot.views.queries.federation.question_standing import find_motion_standing
from folkmoot.views.queries.federation.requested_instructions import UNKNOWN_ANSWER, describe_instruct_effect
from folkmoot.views.queries.motions.assent_fate import AssentFate
from folkmoot.views.queries.motions.assent_history import SignedAnswer, get_effect
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Effect
from folkmoot_protocol.council.operations.seats import Instruct

_ELSEWHERE: Final = gettext_noop("You also answered on another device.")
_WITHDRAWN: Final = gettext_noop("You withdrew your agreement.")
_ASSENT_TEXTS: Final = {
    "confirmed": gettext_noop("You agree."),
    "counted": gettext_noop("Your agreement was counted."),
    "late": gettext_noop("This was decided before your agreement was counted."),
    "void": gettext_noop("Your agreement does not count."),
    "lapsed": gettext_noop("This ended without a decision."),
}
_ANSWER_TEXTS: Final = {
    "confirmed": gettext_noop("Your “%(answer)s” stands."),
    "counted": gettext_noop("Your “%(answer)s” was counted."),
    "late": gettext_noop("We decided “%(answer)s” before your answer was counted."),
    "void": gettext_noop("Your “%(answer)s” does not count."),
    "lapsed": gettext_noop("You said “%(answer)s”, but we did not agree on an answer in time."),
}


def describe_assent_fate(service: CouncilSource, council: Council, found: AssentFate, language: Language) -> str:
    """Return a member's line about her last answer."""
    if isinstance(get_effect(council, found.last[0].motion), Instruct):
        return " ".join(_list_answer_sentences(service, council, found, language))
    return " ".join(map(language.gettext, _list_assent_sentences(found)))


def _list_assent_sentences(found: AssentFate) -> Iterable[str]:
    if found.used is not None and found.fate in ("crossed", "late"):
        yield from [_ELSEWHERE] if found.fate == "crossed" else []
        yield gettext_noop("This was decided with your agreement. Your withdrawal did not stop it.")
    elif found.is_asked:
        yield _ELSEWHERE if found.fate == "crossed" else gettext_noop("Your withdrawal does not count.")
        if found.standing:
            yield gettext_noop("For now, your agreement counts.")
        else:
            yield gettext_noop("For now, your withdrawal counts.")
    elif found.fate == "crossed" and found.standing:
        yield from (gettext_noop("Your agreement stands."), gettext_noop("Your withdrawal does not count."))
    elif found.fate == "crossed":
        yield from (gettext_noop("Your withdrawal stands."), _ASSENT_TEXTS["void"])
    else:
        yield _ASSENT_TEXTS[found.fate] if found.last[0].agrees else _WITHDRAWN


def _list_answer_sentences(
    service: CouncilSource, council: Council, found: AssentFate, language: Language
) -> Iterable[str]:
    def name(effect: Effect) -> str:
        assert isinstance(effect, Instruct)
        return translate_choice(describe_instruct_effect(service, effect), language)

    def list_names(answers: Iterable[SignedAnswer]) -> list[str]:
        return sorted({name(get_effect(council, one.motion)) for one in answers if one.agrees})

    decided = name(found.decided.effect) if found.decided else None
    if found.fate == "instructed":
        ours = collapse_spaces(council.charter.name)
        yield language.gettext("%(council)s decided “%(answer)s”. That counts instead.", council=ours, answer=decided)
    elif not found.is_noted:
        answers = list_names(found.last[:1]) or list_names([found.used] if found.used else [])
        yield _describe_plain_answer(found, answers, language)
    else:
        standing = list_names(found.standing)
        can_lead = find_motion_standing(service, council, get_effect(council, found.last[0].motion)) is not None
        yield from _list_counting_sentences(found, standing, decided, language, can_lead=can_lead)
        void = [answer for answer in list_names(found.last) if answer not in (*standing, decided)]
        yield from _list_void_sentences(found, void, language)


def _describe_plain_answer(found: AssentFate, answers: list[str], language: Language) -> str:
    """Return the sentence about an answer that needs no note. Without `answers`, she has withdrawn it."""
    if answers and found.led is not None and found.fate == "lapsed":
        return language.gettext("You said “%(answer)s”, but “%(other)s” led.", answer=answers[0], other=found.led)
    if answers and found.is_tallied and found.fate != "void":
        return describe_answer_fate(found.fate, None if answers == [UNKNOWN_ANSWER] else answers[0], language)
    if answers == [UNKNOWN_ANSWER] and found.fate in ("confirmed", "counted", "void"):
        return language.gettext(_ASSENT_TEXTS[found.fate])
    text = _ANSWER_TEXTS["counted" if found.used and not found.standing else found.fate]
    return language.gettext(text, answer=answers[0]) if answers else language.gettext(_WITHDRAWN)


def _list_counting_sentences(
    found: AssentFate, standing: list[str], decided: str | None, language: Language, *, can_lead: bool
) -> Iterable[str]:
    """Say which of her answers were counted, and which count now.

    standing: the names of her answers that count now.
    decided: the name of the answer that the council has decided, if any.
    can_lead: whether a lead counts, in which a member whose devices disagree has no answer.
    """
    if found.fate == "crossed" and (found.is_asked or found.used):
        yield language.gettext(_ELSEWHERE)
    if found.used:
        yield language.gettext("We decided “%(answer)s”, and your “%(answer)s” helped to decide it.", answer=decided)
    if len(standing) > 1 and can_lead:
        yield language.gettext(
            "Until you answer again, none of these helps an answer to lead: %(answers)s.",
            answers=language.join_parts(standing),
        )
    elif len(standing) > 1:
        yield language.gettext("For now, each of these counts: %(answers)s.", answers=language.join_parts(standing))
    elif standing and decided:
        yield language.gettext("Your “%(answer)s” counts towards changing our answer.", answer=standing[0])
    elif standing:
        text = gettext_noop("For now, “%(answer)s” counts.") if found.is_asked else _ANSWER_TEXTS["confirmed"]
        yield language.gettext(text, answer=standing[0])


def _list_void_sentences(found: AssentFate, void: list[str], language: Language) -> Iterable[str]:
    """Say that the answers named in `void` do not count, nor does a withdrawal of an answer that still counts."""
    for answer in void:
        yield language.gettext(_ANSWER_TEXTS["void"], answer=answer)
    counting = {one.choice for one in (*found.standing, found.used) if one}
    if any(not one.agrees and one.choice in counting for one in found.last):
        yield language.gettext("Your withdrawal does not count.")
