"""What members read while a vote or a decision waits for tellers, and after the tellers have failed to count."""

from html import unescape

import pytest

from folkmoot.engine.p2p.peer_connections import KnownPeer
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.ballots.ballot_events import describe_ballot_operation
from folkmoot.views.messages.federation.binding_decisions import describe_binding_decision
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.ballots.ballots import build_ballot_answer
from folkmoot.views.queries.tellers.teller_waits import list_teller_waits
from folkmoot.views.schemas.endorsements import BindingAnswer
from folkmoot_protocol.council.operations.kinds import parse_body
from folkmoot_protocol.council.teller_tasks.ballots import MAX_MEMBER_BALLOTS
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Content
from tests.attacks.councils import found_with_members
from tests.support.councils.four_tellers import DAY, HALLS, HOUR
from tests.support.councils.small_councils import Teller, wire
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import PunctualWitness, decide, run_tellers

pytestmark = [pytest.mark.trio, pytest.mark.slow]


class LonelyWitness(PunctualWitness):
    """A teller that reaches no other at any deadline, so that it never attends."""

    def in_contact(self):
        return 0


def start_tellers(world, witness=PunctualWitness):
    return [TellerTasks(world.council, one.seed, witness()) for one in world.tellers]


async def read_wait(pages):
    """Return the only wait, which has to be on Now too, and the positions of the tellers that it names."""
    await pages.hears()
    world, service = pages.world, pages.node.service
    council = service.get_council(world.council.id)
    (wait,) = list_teller_waits(pages.hall.local, service, council)
    assert f"{wait.message} {wait.advice}" in unescape(await pages.page(world.founder))
    names = [PeopleNames(service, council).name_computer_briefly(one.node) for one in world.tellers]
    return wait, [place for place, name in enumerate(names) if name in wait.message]


def connect_all(pages, monkeypatch):
    """Let the tellers that run in memory count as connected, so that only the log shows which are missing."""
    nodes = [one.node for one in pages.world.tellers]
    monkeypatch.setattr(pages.hall.local.network, "list_connected_peers", lambda: set(nodes))


async def test_now_names_the_awaited_computers_at_each_step_of_a_vote(tmp_path, monkeypatch):
    world, (ada,) = found_with_members(halls=HALLS, durations={"notice": 0})
    tellers, question = start_tellers(world), {"rule": "majority-simple/1"}
    body = {"epoch": world.council.head.digest, "question": question, "title": 0, "deadline": world.clock + HOUR}
    id = world.say(ada, "ballot.open", body, texts=("A bell?",))
    ballot, path = world.council.ballot_box.ballots[id], f"/b/{format_operation_id(id)}"
    async with open_pages(tmp_path, world) as pages:
        connect_all(pages, monkeypatch)
        service = pages.node.service
        council = service.get_council(world.council.id)
        assert list_teller_waits(pages.hall.local, service, council) == []
        run_tellers(world, tellers[:1], 900)
        assert (await read_wait(pages))[1] == [1, 2, 3]

        run_tellers(world, tellers, 1)
        world.clock = ballot.current.deadline
        await pages.hears()
        assert "ready in a minute" in await pages.page(ada, path)
        run_tellers(world, tellers[:2], 3600)
        wait, named = await read_wait(pages)
        assert (named, wait.overdue) == ([2, 3], False)
        assert "ready in a minute" not in await pages.page(ada, path)

        run_tellers(world, tellers, 600)
        wait, named = await read_wait(pages)
        assert (named, "was extended" in wait.message) == ([2, 3], True)
        assert "may not count unless" in await pages.page(ada, path)

        # Two tellers are on at the new deadline, and a third attends an hour later.
        world.clock = ballot.current.deadline
        run_tellers(world, tellers[:2], 3600)
        close = tellers[2].poll(world.clock)
        fields, parts = {**close.body, "attended": True}, tuple(Content(b"", part) for part in close.parts)
        late = world.draft(tellers[2].seed, close.kind, fields, close.needs, contents=parts)
        world.insert(late)
        wait, named = await read_wait(pages)
        assert (named, wait.overdue) == ([3], True)
        attempt = build_ballot_answer(service, council, council.ballot_box.ballots[id]).instances[1]
        assert (attempt.closes, attempt.attended) == (3, 2)
        signed = (late.operation.id, parse_body(late.operation), late.operation.author)
        assert "was off" in describe_ballot_operation(service, council, PeopleNames(service, council), *signed)


async def test_tellers_that_wait_for_a_quorum_are_not_named(tmp_path, monkeypatch):
    world, (ada,) = found_with_members(halls=HALLS, durations={"notice": 0})
    body = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
    world.say(ada, "ballot.open", {**body, "deadline": world.clock + HOUR}, texts=("A bell?",))
    run_tellers(world, start_tellers(world), 1)
    world.clock += 2 * HOUR
    async with open_pages(tmp_path, world) as pages:
        nodes = {one.node for one in world.tellers[:2]}
        monkeypatch.setattr(pages.hall.local.network, "list_connected_peers", lambda: nodes)
        assert (await read_wait(pages))[1] == [2, 3]
        nodes.add(world.tellers[2].node)
        assert (await read_wait(pages))[1] == [0, 1, 2, 3]


def open_bell_vote(world):
    body = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
    id = world.say(world.founder, "ballot.open", {**body, "deadline": world.clock + HOUR}, texts=("A bell?",))
    return world.council.ballot_box.ballots[id]


def stall_ballot():
    """Return a council and a ballot. One teller was exchanged before accepting it, and the third has broken down."""
    world, people = found_with_members(halls=HALLS, durations={"notice": 0})
    ballot = open_bell_vote(world)
    run_tellers(world, start_tellers(world)[:3], 1)
    successors = (*HALLS[:3], Teller("successor"))
    keys = [one.keys(world.council.id) for one in successors]
    replaces = world.council.head.tellers_digest()
    decide(world, people, {"kind": "tellers", "profile": "4", "tellers": keys, "replaces": replaces})
    run_tellers(world, start_tellers(world)[:3], 600)
    world.tellers = successors
    run_tellers(world, start_tellers(world)[:2], 7200)
    return world, ballot


async def test_a_stuck_ballot_names_only_serving_tellers_and_can_be_opened_again(tmp_path, monkeypatch):
    world, ballot = stall_ballot()
    async with open_pages(tmp_path, world) as pages:
        connect_all(pages, monkeypatch)
        service = pages.node.service
        council = service.get_council(world.council.id)
        broken = PeopleNames(service, council).name_computer_briefly(HALLS[2].node)
        wait, _ = await read_wait(pages)
        assert wait.message == f"The result of a vote is waiting for: {broken}."

        world.clock += DAY
        wait, _ = await read_wait(pages)
        assert wait.message == f"The count of a vote is stuck. It is waiting for: {broken}."
        assert wait.advice.endswith("open the vote again.")
        assert build_ballot_answer(service, council, council.ballot_box.ballots[ballot.id]).phase == "counting"
        page = await pages.page(world.founder, f"/b/{format_operation_id(ballot.id)}")
        assert "can still get a result" in page
        assert 'data-act="reopen"' in page
        _, draft = await pages.press(world.founder, f"/b/{format_operation_id(ballot.id)}/anew", {})
        assert draft["texts"] == ["A bell?"]

    repeated = open_bell_vote(world)
    working = start_tellers(world)
    del working[2]
    run_tellers(world, working, 7200)
    assert repeated.certified
    assert not ballot.certified


async def test_tellers_are_not_blamed_for_ballots_beyond_a_members_quota(tmp_path):
    world, (ada,) = found_with_members(durations={"notice": 0})
    body = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
    for _ in range(MAX_MEMBER_BALLOTS + 1):
        world.say(ada, "ballot.open", {**body, "deadline": world.clock + DAY}, texts=("A bell?",))
    run_tellers(world, start_tellers(world), 1)
    world.clock += HOUR
    assert not all(one.accepted() for one in world.council.ballot_box.running.values())
    async with open_pages(tmp_path, world) as pages:
        service = pages.node.service
        assert list_teller_waits(pages.hall.local, service, service.get_council(world.council.id)) == []


async def test_overdue_decision_names_connected_tellers_that_do_not_sign(tmp_path, monkeypatch):
    world, (ada,) = found_with_members(halls=HALLS)
    tellers = start_tellers(world)
    world.move(ada, {"kind": "office", "office": "cook", "members": [world.council.id]})
    async with open_pages(tmp_path, world) as pages:
        connect_all(pages, monkeypatch)
        assert "waiting for:" not in await pages.page(ada)
        run_tellers(world, tellers[:2], 900)
        wait, named = await read_wait(pages)
        assert (named, wait.overdue, "after a restore" in wait.advice) == ([2, 3], True, True)
        run_tellers(world, tellers, 900)
        await pages.hears()
        assert "is overdue" not in await pages.page(ada)


@pytest.mark.parametrize(
    ("teller", "problem", "is_told"), [("barn", "no answer", True), ("barn", None, False), ("hall", "no answer", False)]
)
async def test_decision_waits_at_once_if_this_node_failed_to_reach_the_teller(tmp_path, teller, problem, is_told):
    """The pages run on the node `hall`. There is no problem until a first attempt has failed."""
    world, (ada,) = found_with_members(halls=(Teller(teller),))
    async with open_pages(tmp_path, world) as pages:
        peers = [KnownPeer(world.teller.node, (), "heard", False, None, problem)]
        pages.hall.local.network.list_known_peers = lambda: peers
        assert "waiting for:" not in await pages.page(ada)
        world.move(ada, {"kind": "office", "office": "cook", "members": [world.council.id]})
        await pages.hears()
        page = await pages.page(ada)
        assert ("has enough agreement. It is waiting for:" in page, "cannot be reached from here" in page) == (
            is_told,
        ) * 2


async def test_communes_that_answered_are_not_blamed_for_a_lapse(tmp_path):
    valley = DelegateFederation("mill", "barn", "quay", "hill", halls=4)
    world, mill = valley.world, valley.below[0]
    valley.tellers = start_tellers(world, LonelyWitness)
    text = valley.adopt()[1]
    id = valley.ask(text, deadline=world.clock + DAY)
    run_tellers(world, valley.tellers, 1)
    valley.answer(0, id, "yes")
    valley.answer(1, id, "no")
    valley.instruct(2, id, split=[[1, 1, "yes"]])
    valley.bring(2)  # This answer is never reported to the ballot.
    async with open_pages(tmp_path, mill.world) as pages:
        service = pages.node.service

        async def catch_up():
            mill.world.clock = world.clock
            await service.submit([wire(one) for one in world.said])

        world.clock += DAY + HOUR
        await catch_up()
        page = await pages.page(mill.people[1])
        assert "Nothing takes effect in" in page
        assert "The result of a vote is waiting for" not in page
        for _ in range(4):  # the first deadline, and three extensions
            world.clock = world.council.ballot_box.ballots[id].current.deadline + 3 * DAY
            run_tellers(world, valley.tellers, 300)
        await catch_up()
        council = service.get_council(valley.id)
        answer = build_ballot_answer(service, council, council.ballot_box.ballots[id])
        assert (answer.result.outcome, answer.endorsement.state) == ("lapsed", "lapsed")
        states = {one.name: one.state for one in answer.endorsement.councils}
        assert states == {"mill": "yes", "barn": "no", "quay": "yes", "hill": "silent"}
        words = describe_binding_decision(
            BindingAnswer("lapsed", answer.endorsement), Reader(world.clock, None, Language())
        ).words
        assert words.endswith("For: mill and quay. Against: barn.")
