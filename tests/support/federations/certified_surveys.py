"""A commune's certified answer to a federation's survey."""

from typing import Any

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.federation.trace_legs import build_first_leg
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.light_client.survey_sums import SumProof, SurveyStatements, build_survey_question
from folkmoot_protocol.light_client.trace_leg import TraceLeg
from tests.support.councils.small_councils import World, seed
from tests.support.federations.federations import found_test_commune
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

SURVEY = SurveyStatements(seed("a survey"), "What about the bus?", ("The last bus waits", "Bicycles ride free"))
CHOICES: list[list[int | None]] = [[2, 0], [2, None], [2, 1], [1, 2], [0, 0]]


def prove(world: World, ballot: bytes) -> SumProof:
    """Return the proof of a survey's result in this council, which a member publishes in the federation that asked.

    ballot: the council's vote on the survey.
    """
    envelopes = {one.operation.id: one for one in world.said}
    leg = build_first_leg(world.council, envelopes.__getitem__, world.council.ballot_box.ballots[ballot])
    assert isinstance(leg, TraceLeg)
    assert leg.ballot is not None
    epochs = encode([list(one) for one in leg.epochs])
    return SumProof(leg.founding, epochs, leg.ballot.record, leg.ballot.signatures, leg.ballot.opening)


def run_survey(
    *choices: list[int | None], title: str = SURVEY.title, question: dict[str, Any] | None = None, **more: Any
) -> tuple[World, SumProof]:
    """Return a council of six and its certified answer to the survey.

    choices: each member's answers.
    title, question, more: other terms of the ballot.
    """
    world, people = found_test_commune("mill", *(f"Miller {number}" for number in range(6)))
    tellers = [TellerTasks(world.council, world.teller.seed, PunctualWitness())]
    asked = build_survey_question(SURVEY) if question is None else question
    ballot = open_ballot(world, tellers, asked, title=title, **more)
    for person, choice in zip(people, choices, strict=False):
        cast_in_ballot(world, ballot, person, choice)
    run_tellers(world, tellers, 1000)
    return world, prove(world, ballot)
