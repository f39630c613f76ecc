"""Say how many communes and members stand behind a federation's result."""

from collections.abc import Iterator, Sequence
from copy import copy
from typing import Final

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.formats.parsing.head_count_limit import MIN_COUNTED_PEOPLE
from folkmoot.views.messages.federation.shared_votes import describe_shared_vote
from folkmoot.views.schemas.ballots import ResultLine
from folkmoot.views.schemas.head_counts import HeadLine, HeadRow

OWN_FIGURES: Final = gettext_noop("Each commune supplies its own figures. They are minimums.")
HEAD_NOTICE: Final = gettext_noop(
    "If we are ten or more, the federation is told how many gave the answer that counts, without names."
)
WEIGHTS_NOTE: Final = gettext_noop("The figures of this count are the communes’ weights, not numbers of votes.")
TOO_FEW_ANSWERS: Final = gettext_noop("Too few of its members gave the same answer in time.")

_NO_ANSWER_TEXTS: Final = {
    False: gettext_noop("No answer was counted. Perhaps too few of its members answered."),
    True: gettext_noop("No answer was counted. Perhaps too few of its communes answered."),
}
"""Whether the council is a federation -> the words if this node does not know why it has no vote."""
_BEHIND_TEXTS: Final = {
    "yes": gettext_noop("At least %(behind)s of the %(people)s members said yes themselves."),
    "no": gettext_noop("At least %(behind)s of the %(people)s members said no themselves."),
    None: gettext_noop("At least %(behind)s of the %(people)s members gave the answers that counted."),
}
_NO_FIGURE_TEXTS: Final = {
    "yes": gettext_noop("No commune has reported how many said yes."),
    "no": gettext_noop("No commune has reported how many said no."),
    None: gettext_noop("No commune has reported how many gave its answer."),
}
_COUNCIL_TEXTS: Final = {
    ("yes", False): gettext_noop("%(number)s of %(asked)s communes said yes."),
    ("no", False): gettext_noop("%(number)s of %(asked)s communes said no."),
    (None, False): gettext_noop("%(number)s of %(asked)s communes voted."),
    ("yes", True): gettext_noop("%(number)s of %(asked)s federations said yes."),
    ("no", True): gettext_noop("%(number)s of %(asked)s federations said no."),
    (None, True): gettext_noop("%(number)s of %(asked)s federations voted."),
}
"""(the answer, whether only federations were asked) -> how many gave it."""
_OPPOSED_TEXTS: Final = {"yes": gettext_noop("%(number)s said no."), "no": gettext_noop("%(number)s said yes.")}
"""The answer -> how many gave the opposite one."""
_BY_DELEGATES_TEXTS: Final = {
    "yes": gettext_noop("“Yes” answers that delegates gave alone: %(number)s."),
    "no": gettext_noop("“No” answers that delegates gave alone: %(number)s."),
    None: gettext_noop("Answers that delegates gave alone: %(number)s."),
}
_OFFER_TEXTS: Final = {
    False: gettext_noop("%(number)s of %(asked)s communes gave this answer."),
    True: gettext_noop("%(number)s of %(asked)s federations gave this answer."),
}
"""The same for an offered answer that is neither a yes nor a no."""
_SOURCE_TEXTS: Final = {
    ("decision", False): gettext_noop("%(answer)s, its decision."),
    ("lead", False): gettext_noop("%(answer)s, its leading answer."),
    ("delegate", False): gettext_noop("%(answer)s, by its delegate alone."),
    ("decision", True): gettext_noop("%(answer)s, its decision."),
    ("lead", True): gettext_noop("%(answer)s, by its communes’ leading answers."),
    ("delegate", True): gettext_noop("%(answer)s, by delegates alone."),
}
"""(whose answer it was, whether the council is a federation) -> the answer."""
_WEIGHT_TEXTS: Final = {
    "%(yes)s of %(whole)s did.": gettext_noop("By weight, that was %(yes)s of %(whole)s."),
    "%(voted)s of %(people)s did.": gettext_noop("By weight, that was %(voted)s of %(people)s."),
    "%(blocks)s of %(voted)s cannot live with it.": gettext_noop("By weight, %(blocks)s of %(voted)s cannot live with it."),
}  # fmt: skip
"""A sentence about a count of people -> its counterpart for weights."""


def adapt_to_weights(language: Language, result: ResultLine | None) -> Language:
    """Return a language in which the sentences about this result's count say if its figures are weights."""
    if result is None or not result.by_weight:
        return language
    adapted = copy(language)
    adapted.replacements = {**language.replacements, **_WEIGHT_TEXTS}
    return adapted


def describe_councils(total: HeadLine, language: Language) -> str:
    """Return a sentence such as `3 of 4 communes said yes.` The other side follows, unless it is the smaller one."""
    message = _COUNCIL_TEXTS[total.answer, total.of_federations]
    if total.offered is not None and total.answer is None:
        message = _OFFER_TEXTS[total.of_federations]
    words = language.gettext(message, number=language.number(total.councils), asked=language.number(total.asked))
    if total.answer is None or total.opposed < max(total.councils, 1):
        return words
    return " ".join([words, language.gettext(_OPPOSED_TEXTS[total.answer], number=language.number(total.opposed))])


def describe_verdict(total: HeadLine, language: Language, *, adopted: bool, is_tie: bool) -> str:
    """Return the headline of a yes-or-no vote, such as `Approved: 3 of 4 communes said yes.`

    is_tie: whether yes and no have the same weight.
    """
    message = gettext_noop("Approved: %(count)s") if adopted else gettext_noop("Not approved: %(count)s")
    if total.offered is not None and adopted:
        message = gettext_noop("The answer is “%(answer)s”: %(count)s")
    elif total.offered is not None:
        message = gettext_noop("The answer is not “%(answer)s”: %(count)s")
    words = language.gettext(message, answer=total.offered, count=describe_councils(total, language))
    if is_tie and total.opposed and not adopted:
        return " ".join([words, language.gettext("A tie is not enough.")])
    return words


def describe_heads(total: HeadLine, language: Language) -> str:
    """Say how many members are behind a result, and which figures are missing. Empty if there is nothing to say."""
    return " ".join(_list_head_sentences(total, language))


def add_reported_heads(words: str, total: HeadLine | None, language: Language) -> str:
    """Return the outcome of a text, followed by `describe_heads` if a figure has arrived."""
    return f"{words} {describe_heads(total, language)}" if total is not None and total.behind else words


def _list_head_sentences(total: HeadLine, language: Language) -> Iterator[str]:
    if total.behind:
        behind = language.number(total.behind)
        yield language.gettext(_BEHIND_TEXTS[total.answer], behind=behind, people=language.number(total.people))
    if total.behind and total.unknown:
        yield _describe_unknown(total.unknown, language)
    elif total.unknown:
        yield language.gettext(_NO_FIGURE_TEXTS[total.answer])
    if total.by_delegates:
        number = language.number(total.by_delegates)
        yield language.gettext(_BY_DELEGATES_TEXTS[total.answer], number=number)
    if total.split:
        yield language.gettext("Votes that were split: %(number)s.", number=language.number(total.split))


def _describe_unknown(people: int, language: Language) -> str:
    return language.ngettext(
        "No figure came from communes with %(people)s member.",
        "No figure came from communes with %(people)s members.",
        people,
        people=language.number(people),
    )


def describe_row(row: HeadRow, language: Language) -> str:
    """Return what follows a council's name, such as `Yes, its decision. At least 6 of 10.`"""
    if row.too_few_answered:
        return language.gettext(TOO_FEW_ANSWERS)
    if row.source == "none":
        return language.gettext(_NO_ANSWER_TEXTS[row.is_federation])
    if row.source == "secret":
        return language.gettext("A secret vote.")
    if row.shared is not None:
        return describe_shared_vote(row.shared, language)
    answer = language.gettext(_SOURCE_TEXTS[row.source, row.is_federation], answer=row.answer)
    if row.source == "delegate":
        return answer
    people = language.number(row.people)
    if row.behind is None and row.people < MIN_COUNTED_PEOPLE:
        figure = language.gettext("With fewer than ten members, it does not report how many.")
    elif row.behind is None:
        figure = language.gettext("No figure came for its %(people)s members.", people=people)
    elif row.behind:
        behind = language.number(row.behind)
        figure = language.gettext("At least %(behind)s of %(people)s members.", behind=behind, people=people)
    else:
        figure = language.gettext("None of its %(people)s members is reported to have given it.", people=people)
    unknown = [_describe_unknown(row.unknown, language)] if row.behind and row.unknown else []
    return " ".join([answer, figure, *unknown])


def list_figure_notes(rows: Sequence[HeadRow], language: Language) -> list[str]:
    """Return the note on the councils' figures, unless only shared votes have any. Those are no minimums."""
    sources = set(_list_sources(rows))
    return [] if "shared" in sources and sources.isdisjoint(("decision", "lead")) else [language.gettext(OWN_FIGURES)]


def _list_sources(rows: Sequence[HeadRow]) -> Iterator[str]:
    for row in rows:
        yield row.source
        yield from _list_sources(row.councils)


def list_row_lines(rows: Sequence[HeadRow], language: Language, depth: int = 0) -> Iterator[tuple[int, str, str]]:
    """Yield `(how many tiers down, name, describe_row)` for each council, followed by its own councils."""
    for row in rows:
        yield depth, row.name, describe_row(row, language)
        yield from list_row_lines(row.councils, language, depth + 1)
