"""Surveys in the simulation, with which a council asks the communes that are its members."""

from collections.abc import Iterator, Mapping
from typing import ClassVar

from folkmoot.features.survey.queries import list_surveys
from tests.life.commune import DAY, Commune
from tests.life.feature import Deed, Feature, OfferedAction

__all__ = ["SurveysFeature"]


def survey(c: Commune, who: str, _: bytes, how: int) -> bytes:
    """asks all communes what they think of two statements"""
    body = {"title": 0, "statements": ["The last bus waits", f"Bicycle {how} rides free"], "until": c.world.clock + DAY}
    return c.say(who, "survey.ask", body, texts=("The bus",))


def survey_no_more(c: Commune, who: str, on: bytes, _: int) -> None:
    """withdraws the survey"""
    c.say(who, "survey.end", {"ask": on, "back": True}, on)


class SurveysFeature(Feature):
    """The simulated surveys of member communes. The simulated council has none, so no one answers."""

    of = ("folkmoot.features.survey.queries",)
    usual = ("Ada survey; Ada survey_no_more 1",)
    back: ClassVar[Mapping[Deed, Deed]] = {survey: survey_no_more}

    def can(self, c: Commune, who: str) -> Iterator[OfferedAction]:
        yield OfferedAction(survey)
        for one in c.council.surveys.all():
            if one.by == c.member(who) and not one.back:
                yield OfferedAction(survey_no_more, one.id)

    def shows(self, c: Commune) -> Iterator[str]:
        for one in list_surveys(c.shelf, c.council):
            yield f"{one.title}: {one.statements[1].words}"
