"""Say what the members of a council advised their delegate, and how the delegate voted."""

from collections.abc import Iterator, Sequence
from typing import Final

from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.formats.parsing.elections import is_election, read_ticks
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.vote_counts import format_choice
from folkmoot.views.schemas.answer_totals import AnswerTotals, Measure, OptionTotal
from folkmoot_protocol.tellers.question_fields import BallotQuestion

MEASURE_LABELS: Final = {
    "answers": gettext_noop("How many chose each"),
    "first places": gettext_noop("How many put each first"),
    "points": gettext_noop("The points for each"),
    "median": gettext_noop("The middle rating for each"),
}
VOTED_FIRST: Final = gettext_noop("%(name)s voted before our answers, and has not changed it.")
_DECIDED_LATER: Final = gettext_noop("We decided this after %(name)s had voted, by the times that were signed.")
_ARRIVED_LATER: Final = gettext_noop(
    "Our answer arrived there after %(name)s had voted, by the times that were signed."
)


def describe_later_answer(delegate: str | None, language: Language, *, was_decided: bool) -> str:
    """Say that a council's answer came after its delegate's vote.

    was_decided: whether it was also decided later, and did not only arrive later.
    """
    return language.gettext(_DECIDED_LATER if was_decided else _ARRIVED_LATER, name=delegate)


def describe_option_totals(measure: Measure, options: Sequence[OptionTotal], language: Language) -> str:
    """Return a line such as `How many chose each: Birk 8, Adler 2`, without a full stop."""
    figures = language.join_parts(f"{collapse_spaces(one.name)} {language.number(one.total)}" for one in options)
    return language.gettext("%(name)s: %(words)s", name=language.gettext(MEASURE_LABELS[measure]), words=figures)


def describe_totals(
    totals: AnswerTotals, question: BallotQuestion, language: Language, *, counts_leads: bool = False
) -> str:
    """Return `AnswerTotals.summary`, such as `7 of us answered. Our advice: Battery. Cleo voted for Van.`

    counts_leads: whether a member council's answer can be its members' lead, against its delegate's vote.
    """
    if not totals.answered or totals.bound:
        return ""
    return " ".join([_describe_turnout(totals, language, counts_leads), *_list_sentences(totals, question, language)])


def _describe_turnout(totals: AnswerTotals, language: Language, counts_leads: bool) -> str:
    number = totals.answered
    if not totals.of_delegates:
        return language.ngettext("One of us answered.", "%(number)s of us answered.", number, number=number)
    if counts_leads or totals.can_bind:
        return language.ngettext(
            "One of our communes answered.", "%(number)s of our communes answered.", number, number=number
        )
    return language.ngettext(
        "One of our delegates answered.", "%(number)s of our delegates answered.", number, number=number
    )


def _list_sentences(totals: AnswerTotals, question: BallotQuestion, language: Language) -> Iterator[str]:
    if totals.of_delegates:
        # The members of their communes read this too, and may have advised the opposite.
        advice = gettext_noop("Their advice: %(what)s.")
        earlier_advice = gettext_noop("Until then, their advice was: %(what)s.")
    else:
        advice = gettext_noop("Our advice: %(what)s.")
        earlier_advice = gettext_noop("Until then, our advice was: %(what)s.")
    if totals.can_lead or totals.can_bind:
        advice = gettext_noop("Added up, our answers give: %(what)s.")
        earlier_advice = gettext_noop("Until then, they gave: %(what)s.")
    if totals.choice is not None:
        yield language.gettext(advice, what=format_choice(question, totals.choice, language))
    if totals.tied or totals.choice is None:
        yield language.gettext("There was a tie.")
    if totals.can_bind:
        yield language.gettext("If enough of our communes give the same answer in time, that is our vote.")
    if totals.delegate is None:
        return
    ticks = read_ticks(totals.voted, len(question.options)) if is_election(question) else totals.voted
    is_for = question.options and totals.measure == "answers" and ticks
    message = gettext_noop("%(name)s voted for %(what)s.") if is_for else gettext_noop("%(name)s voted: %(what)s.")
    yield language.gettext(message, name=totals.delegate, what=format_choice(question, totals.voted, language))
    if totals.unchanged:
        yield language.gettext(VOTED_FIRST, name=totals.delegate)
    elif totals.voted != totals.choice:
        if totals.later:
            yield language.ngettext(
                "One answer was given or changed after that vote.",
                "%(number)s answers were given or changed after that vote.",
                totals.later,
                number=totals.later,
            )
        if totals.earlier not in (None, totals.choice):
            yield language.gettext(earlier_advice, what=format_choice(question, totals.earlier, language))
