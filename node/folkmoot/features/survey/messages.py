"""Describe the results of surveys, in which the members of several councils answer the same questions."""

from typing import Final

from folkmoot.features.survey.schemas import SurveyedCouncil
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.hooks import OperationTexts


def describe_sums(council: SurveyedCouncil, statement: int, language: Language) -> str:
    """Describe how many members of a council answered yes, "if need be" or no to one statement of a survey.

    statement: the statement's index.
    """
    no, accept, yes = council.sums[statement]
    return language.gettext(
        "%(name)s: %(yes)s yes · %(accept)s if need be · %(no)s no or no answer",
        name=council.name,
        yes=language.number(yes),
        accept=language.number(accept),
        no=language.number(no),
    )


SIGNED: Final = hooks.operation_texts.provide({
    "survey.ask": OperationTexts("asked all communes", gettext_noop("You asked all communes")),
    "survey.end": OperationTexts("ended a survey", gettext_noop("You ended a survey")),
    "survey.sum": OperationTexts("passed on how a commune answered", gettext_noop("You passed on how a commune answered")),
})  # fmt: skip
