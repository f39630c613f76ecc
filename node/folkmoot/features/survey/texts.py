"""The texts of surveys, for the search and the saved pages."""

from typing import Final

from folkmoot.web import operation_hooks
from folkmoot.web.operation_hooks import MemberTexts
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.surveys import SurveyAsk


def _find_page(council: Council, id: bytes) -> str | None:
    return "surveys" if isinstance(council.surveys.operations[id].body, SurveyAsk) else None


def _is_shown(council: Council, id: bytes) -> bool:
    survey = council.surveys.survey(id)
    return survey is None or not survey.back


TEXTS: Final = operation_hooks.member_texts.provide(
    MemberTexts(lambda council, id: council.surveys.operations.get(id), _find_page, _is_shown)
)
