"""Short sentences about the result of a quick question."""

from datetime import datetime
from typing import Final

from folkmoot.features.quick.schemas import ChoiceAnswer, QuickAnswer
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.hooks import OperationTexts
from folkmoot.views.messages.reader_context import Reader


def format_answer(question: QuickAnswer, choice: ChoiceAnswer, reader: Reader) -> str:
    """Format one of the possible answers to a question: `Soup`, `Yes`, or `Thursday 24 December, 7 pm`.

    Times are in the council's time zone.
    """
    language = reader.language
    if not choice.answer:
        return language.gettext("Yes")
    if not question.days:
        return choice.answer
    day, _, hour = choice.answer.partition(" ")
    if not hour:
        return language.format_weekday_date(day, reader.now)
    moment = datetime.fromisoformat(choice.answer).replace(tzinfo=language.zone)
    return language.gettext(
        "%(day)s, %(hour)s",
        day=language.format_weekday_date(day, reader.now),
        hour=language.hour(round(moment.timestamp() * 1000)),
    )


def _get_rank(choice: ChoiceAnswer) -> tuple[int, int]:
    """Return the sort key of a possible answer: how many people can accept it, then how many like it.

    As a result, a day on which everyone can come ranks above one that most would prefer.
    """
    return len(choice.yes) + len(choice.if_need_be), len(choice.yes)


def list_best_answers(question: QuickAnswer) -> list[ChoiceAnswer]:
    """Return the answers that suit the most people. Empty if no one has agreed to any.

    Always empty for questions about members, so that a mere poll cannot be used to vote someone out.
    """
    if question.of_people:
        return []
    best_rank = max(map(_get_rank, question.choices))
    return [choice for choice in question.choices if _get_rank(choice) == best_rank] if best_rank[0] else []


def sort_answers(question: QuickAnswer) -> list[ChoiceAnswer]:
    """Return the answers, the one that suits most people first. Members keep their order, so as not to be ranked."""
    return question.choices if question.of_people else sorted(question.choices, key=_get_rank, reverse=True)


def describe_own_answers(question: QuickAnswer, reader: Reader) -> str:
    """List the options of a poll that the reader has accepted, as one phrase, or else return `No` or `None of them`."""
    language = reader.language
    if not (question.choices[0].answer or question.choices[0].mine != "no"):
        return language.gettext("No")
    return language.format_list(
        [format_answer(question, choice, reader) for choice in question.choices if choice.mine in ("yes", "if need be")]
    ) or language.gettext("None of them")


def describe_result(question: QuickAnswer, reader: Reader) -> str:
    """Describe which answer leads, such as `Soup: 5 of 6`, or why none does.

    If the possible answers are members, only say how many people have answered.
    """
    language = reader.language
    best = list_best_answers(question)
    if question.of_people:
        number = question.people - len(question.missing)
        return language.gettext(
            "%(number)s of %(people)s have answered.",
            number=language.number(number),
            people=language.number(question.people),
        )
    if not best:
        is_unanswered = len(question.missing) == question.people
        return language.gettext("No one has answered.") if is_unanswered else _describe_no_result(question, language)
    names = language.format_list([format_answer(question, choice, reader) for choice in best])
    number, yes_count = _get_rank(best[0])
    values = {"answer": names, "number": language.number(number), "people": language.number(question.people)}
    if len(best) > 1:
        return language.gettext("%(answer)s: %(number)s of %(people)s each", **values)
    if number == yes_count:
        return language.gettext("%(answer)s: %(number)s of %(people)s", **values)
    return language.gettext(
        "%(answer)s: %(number)s of %(people)s, %(some)s of them if need be",
        **values,
        some=language.number(number - yes_count),
    )


def _describe_no_result(question: QuickAnswer, language: Language) -> str:
    return (
        language.gettext("No one said yes.")
        if len(question.choices) == 1
        else language.gettext("None of these suit anyone.")
    )


SIGNED: Final = hooks.operation_texts.provide({
    "quick.ask": OperationTexts("asked a quick question", gettext_noop("You asked a quick question")),
    "quick.end": OperationTexts("ended a quick question", gettext_noop("You ended a quick question")),
    "quick.say": OperationTexts("answered a quick question", gettext_noop("You answered a quick question")),
})  # fmt: skip
