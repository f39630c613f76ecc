"""Short sentences about the result of a quick question, a poll that decides nothing."""

from datetime import datetime
from typing import Final

from node.api.messages.reader_context import Reader
from node.features import OperationTexts
from node.features.quick.schemas import ChoiceAnswer, QuickAnswer
from node.i18n.languages import Language, gettext_noop


def format_answer(it: QuickAnswer, one: ChoiceAnswer, reader: Reader) -> str:
    """Format one of the possible answers to a question: `Soup`, `Yes`, or `Thursday 24 December, 7 pm`.

    Times are in the council's time zone.
    """
    language = reader.language
    if not one.answer:
        return language.gettext("Yes")
    if not it.days:
        return one.answer
    day, _, hour = one.answer.partition(" ")
    if not hour:
        return language.format_weekday_date(day, reader.now)
    at = datetime.fromisoformat(one.answer).replace(tzinfo=language.zone)
    return language.gettext(
        "%(day)s, %(hour)s",
        day=language.format_weekday_date(day, reader.now),
        hour=language.hour(round(at.timestamp() * 1000)),
    )


def _get_rank(choice: ChoiceAnswer) -> tuple[int, int]:
    """Return the sort key of a possible answer: how many people can accept it, then how many like it.

    So a day on which everyone can come ranks above one that most would prefer.
    """
    return len(choice.yes) + len(choice.if_need_be), len(choice.yes)


def list_best_answers(question: QuickAnswer) -> list[ChoiceAnswer]:
    """Return the answers that suit the most people. Empty if no one has agreed to any.

    Always empty for questions about members, so that a mere poll cannot be used to vote someone out.
    """
    if question.of_people:
        return []
    most = max(map(_get_rank, question.choices))
    return [one for one in question.choices if _get_rank(one) == most] if most[0] else []


def sort_answers(it: QuickAnswer) -> list[ChoiceAnswer]:
    """Return a poll's options, starting with the one that suits the most people.

    If the poll is about members, its options keep their original order, so that people are not ranked.
    """
    return it.choices if it.of_people else sorted(it.choices, key=_get_rank, reverse=True)


def describe_own_answers(it: QuickAnswer, reader: Reader) -> str:
    """Describe what the reader has answered to a quick question."""
    language = reader.language
    if not (it.choices[0].answer or it.choices[0].mine != "no"):
        return language.gettext("No")
    return language.format_list(
        [format_answer(it, one, reader) for one in it.choices if one.mine in ("yes", "if need be")]
    ) or language.gettext("None of them")


def describe_result(it: QuickAnswer, reader: Reader) -> str:
    """Describe which answer leads in a quick question (a poll), such as `Soup: 5 of 6`, or why none does.

    If the possible answers are members, only say how many people have answered.
    """
    language, first = reader.language, list_best_answers(it)
    if it.of_people:
        number = it.people - len(it.missing)
        return language.gettext(
            "%(number)s of %(people)s have answered.", number=language.number(number), people=language.number(it.people)
        )
    if not first:
        nobody = len(it.missing) == it.people
        return language.gettext("No one has answered.") if nobody else _describe_no_result(it, language)
    names = language.format_list([format_answer(it, one, reader) for one in first])
    number, gladly = _get_rank(first[0])
    what = {"answer": names, "number": language.number(number), "people": language.number(it.people)}
    if len(first) > 1:
        return language.gettext("%(answer)s: %(number)s of %(people)s each", **what)
    if number == gladly:
        return language.gettext("%(answer)s: %(number)s of %(people)s", **what)
    return language.gettext(
        "%(answer)s: %(number)s of %(people)s, %(some)s of them if need be",
        **what,
        some=language.number(number - gladly),
    )


def _describe_no_result(it: QuickAnswer, language: Language) -> str:
    return (
        language.gettext("No one said yes.") if len(it.choices) == 1 else language.gettext("None of these suit anyone.")
    )


SIGNED: Final = {
    "quick.ask": OperationTexts("asked a quick question", gettext_noop("You asked a quick question")),
    "quick.end": OperationTexts("ended a quick question", gettext_noop("You ended a quick question")),
    "quick.say": OperationTexts("answered a quick question", gettext_noop("You answered a quick question")),
}  # fmt: skip
