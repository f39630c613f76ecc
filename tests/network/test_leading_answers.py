"""Real nodes carry a commune's leading answer up through three tiers, and bring the proof of the result back."""

from contextlib import AsyncExitStack, asynccontextmanager
from itertools import pairwise

import pytest
import trio

from folkmoot.engine.councils.passed_questions import list_accepted_answers
from folkmoot.engine.federation.endorsement_ballots import list_running_endorsements
from folkmoot.engine.federation.lead_conditions import does_lead_count, get_lead_question
from folkmoot.engine.federation.tracing import index_brought, read_delivered_trace
from folkmoot.runtime.run import read_clock
from folkmoot.testing import settled
from folkmoot_protocol.council.voting.decision_record import is_decision_adopted, read_decision
from tests.attacks.councils import leave
from tests.support.councils.real_charters import PLAIN
from tests.support.councils.small_councils import default_rules
from tests.support.federations.leads import LEAD_RULES, build_answer
from tests.support.federations.towers import DAY, build_tower
from tests.support.harness.clocks import use_clock

from .councils import HURRIED, all_envelopes, connect_pairs, council_at, run_node_of, submit, write_operation

pytestmark = [pytest.mark.slow, pytest.mark.long]
PEOPLE = ("Ada", "Ben", "Cleo", "Dan", "Eve", "Finn", "Gus")
TOP_DEVICE = 6
PATIENCE = 3600
"""The seconds on the hurrying clock after which a test is stuck."""
WARM_UP = 90_000
"""How long before a deadline the nodes start, in ms. A teller that is off in the last minute extends the ballot."""


def build_asking_tiers():
    """Return the tiers, a text that the top has adopted, and a vote there in which the delegate has said no."""
    with default_rules(LEAD_RULES):
        tiers = build_tower(3, *PEOPLE, start=read_clock() - DAY, ways=())
    top = tiers[-1]
    top.enact(top.build_charter_change(endorsement={"threshold": ["more_than", 1, 2], "notice": 7 * 86_400}))
    text = top.adopt()[1]
    for tier in tiers[1:]:
        for founder in tier.people:
            leave(tier.world, founder)
        tier.world.epoch()
    world = top.world
    delegate = tiers[0].people[0]
    body = {"title": 0, "epoch": world.council.head.digest, "question": PLAIN, "deadline": read_clock() + 8 * DAY}
    vote = world.say(delegate, "ballot.open", body, texts=("Buy a ferry?",), device=TOP_DEVICE)
    world.say(delegate, "ballot.cast", {"ballot": vote, "revision": 0, "choice": "no"}, (vote,), device=TOP_DEVICE)
    return tiers, text, vote


@asynccontextmanager
async def run_tellers(folder, tiers):
    """Start each tier's node, which only knows its neighbours."""
    async with AsyncExitStack() as stack:
        stack.enter_context(trio.fail_after(PATIENCE))
        nodes = []
        for tier in tiers:
            nodes.append(await stack.enter_async_context(run_node_of(folder, tier.world.teller, pace=HURRIED)))
            await submit(nodes[-1], all_envelopes(tier.world))
        await connect_pairs(*pairwise(nodes))
        yield nodes


def list_asking(hall, district, vote):
    """List the district's ballots that ask the commune: the relay, and one on each answer to the vote."""
    council = hall.service.councils.get(district.id)
    if council is None:
        return []
    return [one for one in list_running_endorsements(council) if one.accepted()] + list_accepted_answers(council, vote)


def has_answer(ballot):
    return bool(ballot.standpoints.list_answering_seats())


def is_proved(hall, home, ballot):
    council = council_at(hall, home.id)
    return any(read_delivered_trace(hall.service, council, id) for id in index_brought(council).get(ballot, ()))


async def answer_and_count(folder, clock):
    tiers, text, vote = build_asking_tiers()
    home, district, region = tiers
    async with run_tellers(folder, tiers) as (hall, middle, top):
        await settled(hall, lambda: len(list_asking(hall, district, vote)) == 4)
        asking = list_asking(hall, district, vote)
        assert all(does_lead_count(hall.service, council_at(hall, home.id), one) for one in asking)
        for question in {get_lead_question(one) for one in asking}:
            for person in home.people[1:4]:
                effect = build_answer(district, question, "yes")
                await write_operation(hall, person, home.id, "motion.move", {"effect": effect})
        with clock.hurrying():  # The teller leaves a minute between two epochs of leads.
            await settled(middle, lambda: all(map(has_answer, list_asking(middle, district, vote))))
        (approval,) = list_running_endorsements(council_at(top, region.id))
    asked_above = [approval, region.world.council.ballot_box.ballots[vote]]
    for below, above in zip(asking, asked_above, strict=False):
        clock.reach(below.body.deadline - WARM_UP)
        async with run_tellers(folder, tiers) as (_, _, top):
            with clock.hurrying():
                await settled(top, lambda id=above.id: has_answer(council_at(top, region.id).ballot_box.ballots[id]))
    for above in asked_above:
        clock.reach(above.body.deadline - WARM_UP)
        async with run_tellers(folder, tiers) as (hall, _, top):
            with clock.hurrying():
                await settled(hall, lambda id=above.id: is_proved(hall, home, id))
            council = council_at(top, region.id)
    assert council.head.is_version_in_force(text)
    assert is_decision_adopted(read_decision(council.ballot_box.ballots[vote].final.record))


def test_three_of_seven_approve_a_text_and_overrule_their_delegate_two_tiers_up(tmp_path):
    with use_clock() as clock:
        trio.run(answer_and_count, tmp_path, clock, clock=clock)
