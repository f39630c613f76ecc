"""Tests: what only looks like a commune's answer to a survey does not count as one, and an honest answer does."""

import pytest
import trio

from folkmoot.features.survey.queries import find_local_vote, list_surveys
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.light_client.survey_sums import SumProof, SurveyStatements, build_survey_question
from folkmoot_protocol.log.operation import MAX_PARTS, Content
from folkmoot_protocol.time_units import DAY_MS
from tests.support.councils.small_councils import Teller
from tests.support.federations.certified_surveys import prove
from tests.support.federations.false_reports import FOUR, hand_over, on_a_node, sign_result
from tests.support.federations.federations import VALLEY, decide, found_parent, found_test_commune, seat_council
from tests.support.pages.page_client import open_pages
from tests.unit.council.federation.test_epochs_to_carry import bring
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, replace_tellers, run_tellers

STATEMENTS = ("Bicycles ride free", "The last bus waits")
ALL_SAY_NO = [[(6, 0, 0), (6, 0, 0)]]


class Surveyed:
    """A federation asks a commune of six for two weeks."""

    def __init__(self, *, has_handed_over=False):
        self.above = found_parent()
        self.mill, self.people = found_test_commune("mill", *(f"Miller {number}" for number in range(6)))
        self.former = hand_over(self.mill, self.people) if has_handed_over else None
        self.seat = seat_council(self.above, self.mill, self.people)
        body = {"title": 0, "statements": list(STATEMENTS), "until": self.above.clock + 14 * DAY_MS}
        self.ask = self.above.say(VALLEY[0], "survey.ask", body, texts=("The bus",))
        self.question = build_survey_question(SurveyStatements(self.ask, "The bus", STATEMENTS))

    def list_tellers(self):
        return [TellerTasks(self.mill.council, teller.seed, PunctualWitness()) for teller in self.mill.tellers]

    def open(self, title, days):
        deadline = self.mill.clock + days * DAY_MS
        body = {"epoch": self.mill.council.head.digest, "question": self.question, "title": 0, "deadline": deadline}
        ballot = self.mill.say(self.people[5], "ballot.open", body, texts=(title,))
        run_tellers(self.mill, self.list_tellers(), 0)
        assert self.mill.council.ballot_box.ballots[ballot].accepted()
        return ballot

    def answer(self):
        """Let all say no to both statements, and return the proof."""
        tellers = self.list_tellers()
        ballot = open_ballot(self.mill, tellers, self.question, title="The bus")
        for person in self.people:
            cast_in_ballot(self.mill, ballot, person, [0, 0])
        run_tellers(self.mill, tellers, 1000)
        return prove(self.mill, ballot)

    def send(self, proof):
        body = {"ask": self.ask, "seat": self.seat, **{name: at for at, name in enumerate(SumProof._fields)}}
        parts = tuple(Content(b"", part) for part in proof)
        self.above.insert(self.above.draft(VALLEY[1].device_seed(), "survey.sum", body, (self.ask,), contents=parts))

    def carry(self):
        bring(self.above, self.mill, self.seat, VALLEY[0].device_seed())

    def read(self, folder):
        """Return the totals that count, and the commune's progress."""

        async def ask(service):
            council = service.councils[self.above.council.id]
            (survey,) = list_surveys(service, council)
            vote = find_local_vote(service, council, council.surveys.survey(self.ask), self.seat)
            return [one.sums for one in survey.councils], vote

        return on_a_node(folder, [self.above, self.mill], ask)


def test_an_answer_still_counts_after_the_survey_has_ended(tmp_path):
    survey = Surveyed()
    survey.mill.clock = survey.above.clock = survey.above.clock + 15 * DAY_MS
    survey.send(survey.answer())
    assert survey.read(tmp_path)[0] == ALL_SAY_NO


def test_a_communes_former_teller_cannot_answer_for_it(tmp_path):
    survey = Surveyed(has_handed_over=True)
    true = survey.answer()
    result = decode(true.record, MAX_PARTS)["result"]
    rounds = [{**result["rounds"][0], "grades": [[0, 0, 6], [0, 0, 6]]}]
    record, signatures = sign_result(true.record, survey.former, result={**result, "rounds": rounds})
    survey.send(true._replace(epochs=encode([]), record=record, signatures=signatures))
    sums, vote = survey.read(tmp_path / "forged")
    assert (sums, vote.state) == ([], "ready")
    survey.send(true)
    sums, vote = survey.read(tmp_path / "true")
    assert (sums, vote.state, vote.reason) == (ALL_SAY_NO, "sent", None)


def test_an_answer_counts_whenever_the_federation_learns_of_two_handovers(tmp_path):
    survey = Surveyed()
    hand_over(survey.mill, survey.people)
    survey.send(survey.answer())
    assert survey.read(tmp_path / "before")[0] == ALL_SAY_NO
    hand_over(survey.mill, survey.people, (*FOUR[1:], Teller("pier")))
    survey.carry()
    survey.above.epoch()
    assert survey.read(tmp_path / "after")[0] == ALL_SAY_NO


def test_a_rescued_commune_is_told_what_its_answer_waits_for(tmp_path):
    survey = Surveyed()
    replace_tellers(survey.mill, survey.people, Teller("barn"))
    survey.mill.tellers = (Teller("barn"),)
    replacement = survey.mill.council.head.digest
    survey.send(survey.answer())
    sums, vote = survey.read(tmp_path / "waiting")
    assert (sums, vote.state) == ([], "sent")
    assert "has accepted our new counting computers" in vote.reason
    survey.carry()
    decide(survey.above, VALLEY, {"kind": "believe", "seat": survey.seat, "epoch": replacement})
    survey.above.epoch()
    sums, vote = survey.read(tmp_path / "believed")
    assert (sums, vote.state, vote.reason) == (ALL_SAY_NO, "sent", None)


def test_a_commune_can_vote_again_if_the_federation_never_knew_the_tellers_of_its_answer(tmp_path):
    survey = Surveyed()
    replace_tellers(survey.mill, survey.people, Teller("pier"))
    survey.mill.tellers = (Teller("pier"),)
    replacement = survey.mill.council.head.digest
    survey.send(survey.answer())
    hand_over(survey.mill, survey.people)
    survey.carry()
    decide(survey.above, VALLEY, {"kind": "believe", "seat": survey.seat, "epoch": replacement})
    survey.above.epoch()
    assert survey.read(tmp_path / "before")[1].state == "few"
    survey.send(survey.answer())
    assert survey.read(tmp_path / "after")[0] == ALL_SAY_NO


@pytest.mark.parametrize(
    ("title", "days", "state"), [("The bus", 7, "open"), ("The bus.", 7, "unasked"), ("The bus", 3650, "unasked")]
)
def test_only_a_ballot_that_can_give_a_timely_result_is_the_communes_vote(tmp_path, title, days, state):
    survey = Surveyed()
    survey.open(title, days)
    assert survey.read(tmp_path)[1].state == state


def test_members_are_not_led_away_from_the_vote_that_they_have_begun(tmp_path):
    survey = Surveyed()
    true = survey.open("The bus", 7)
    cast_in_ballot(survey.mill, true, survey.people[0], [0, 0])
    survey.open("The bus.", 8)
    survey.open("The bus", 9)
    assert survey.read(tmp_path)[1].ballot == format_operation_id(true)


def test_an_empty_sum_is_not_shown_as_a_communes_answer(tmp_path):
    survey = Surveyed()
    survey.send([b"\x80"] * len(SumProof._fields))

    async def read():
        async with open_pages(tmp_path, survey.above) as client:
            return "".join([await client.page(VALLEY[0], path) for path in ("", "/proposals", "/communes")])

    assert "sent their answers: 0 of 1" in trio.run(read)
