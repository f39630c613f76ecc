"""Tests of the page that shows where all communes agree in a survey."""

import re
from pathlib import Path

import pytest

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.light_client.survey_sums import SumProof, SurveyStatements, build_survey_question
from folkmoot_protocol.log.operation import Content
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import wire
from tests.support.federations.certified_surveys import CHOICES, prove
from tests.support.federations.federations import VALLEY, found_parent, found_test_commune, seat_council
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

pytestmark = pytest.mark.trio


async def test_a_page_shows_the_certified_answers_of_each_commune(tmp_path: Path) -> None:
    above = found_parent()
    mill, people = found_test_commune("mill", *(f"Miller {number}" for number in range(5)))
    seat_id = seat_council(above, mill, people)
    statements = ("Bicycles ride free", "The last bus waits")
    body = {"title": 0, "statements": list(statements), "until": 10**13}
    ask = above.say(VALLEY[0], "survey.ask", body, texts=("The bus",))
    async with open_pages(tmp_path, above) as hall:
        page = plain_page_text(await hall.page(VALLEY[1], "/surveys"))
        assert re.search(r"The bus [^.]+ Bicycles ride free The last bus waits No answer yet:", page)
        assert "What all communes think" in plain_page_text(await hall.page(VALLEY[1], "/us?show=tools"))
        tellers = [TellerTasks(mill.council, mill.teller.seed, PunctualWitness())]
        question = build_survey_question(SurveyStatements(ask, "The bus", statements))
        ballot = open_ballot(mill, tellers, question, title="The bus")
        for person, choice in zip(people, CHOICES, strict=True):
            cast_in_ballot(mill, ballot, person, choice[::-1])
        run_tellers(mill, tellers, 1000)
        sums = {"ask": ask, "seat": seat_id, **{name: at for at, name in enumerate(SumProof._fields)}}
        parts = tuple(Content(b"", part) for part in prove(mill, ballot))
        above.insert(above.draft(VALLEY[1].device_seed(), "survey.sum", sums, (ask,), contents=parts))
        await hall.hears()
        page = plain_page_text(await hall.page(VALLEY[1], "/surveys"))
        assert "The last bus waits Mill Lane: 3 yes · 1 if need be · 1 no or no answer Bicycles ride free" in page
        assert "No answer yet" not in page


@pytest.mark.slow
@pytest.mark.parametrize(("notice", "days"), [(1, 3), (3, 4), (4, 5)])
async def test_the_vote_on_a_survey_outlasts_the_charters_notice(notice: int, days: int, tmp_path: Path) -> None:
    above = found_parent()
    mill, people = found_with_members("Ben", durations={"notice": notice * 86_400})
    seat_council(above, mill, people)
    above.say(VALLEY[0], "survey.ask", {"title": 0, "statements": ["A", "B"], "until": 10**13}, texts=("River",))
    async with open_pages(tmp_path, mill) as hall:
        await hall.node.service.submit([*map(wire, above.said)])
        page = await hall.page(people[0], "/surveys")
    assert re.search(f'(?s)data-days="{days}".*Ask all of us, for {days} days', page)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("members", "voters", "reason"), [(14, 6, "Too few of us voted: 6 of 14."), (5, 4, "Fewer than five of us voted")]
)
async def test_a_commune_learns_why_nothing_is_sent_and_can_vote_again(
    members: int, voters: int, reason: str, tmp_path: Path
) -> None:
    above = found_parent()
    mill, people = found_test_commune("mill", *(f"Miller {number}" for number in range(members)))
    seat_council(above, mill, people)
    statements = ("Keep the ferry", "Build a bridge")
    ask = above.say(
        VALLEY[0], "survey.ask", {"title": 0, "statements": [*statements], "until": 10**13}, texts=("River",)
    )
    tellers = [TellerTasks(mill.council, mill.teller.seed, PunctualWitness())]
    question = build_survey_question(SurveyStatements(ask, "River", statements))
    async with open_pages(tmp_path, mill) as hall:
        await hall.node.service.submit([*map(wire, above.said)])

        async def read() -> str:
            await hall.hears()
            return plain_page_text(await hall.page(people[0], "/surveys"))

        for count, expected in ((voters, reason), (members, "Our delegate can now send the result.")):
            ballot = open_ballot(mill, tellers, question, title="River")
            assert "See the vote" in await read()
            for person in people[:count]:
                cast_in_ballot(mill, ballot, person, [0, 2])
            run_tellers(mill, tellers, 1000)
            page = await read()
            assert (expected in page, "Ask all of us again" in page) == (True, count == voters), page
