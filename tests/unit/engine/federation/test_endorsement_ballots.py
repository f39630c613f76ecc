"""Tests: a federation's tellers automatically ask the member councils to endorse adopted texts."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

import pytest
import trio
import trio.testing

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.federation.endorsement_ballots import EndorsementBallots, find_endorsement_ballot
from folkmoot.engine.federation.teller_messages import compute_turn
from folkmoot.engine.storage.store import Store
from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.federation.endorsements import build_endorsements
from folkmoot.web.notifications.email_digests import format_item_key
from folkmoot.web.notifications.reminders import format_reminder
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, SHARES_RULES
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS
from tests.support.councils.small_councils import Person, Teller, World, wire
from tests.support.federations import leads
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.federations.endorsing_federations import TieredWorld, found_commune, found_federation
from tests.support.federations.federations import VALLEY, build_mandate, found_test_commune
from tests.vectors.council_histories import PunctualWitness, open_ballot, run_tellers

pytestmark = pytest.mark.trio

WEEK = 7 * 86_400
ENDORSEMENT = {"threshold": ["more_than", 1, 2], "notice": WEEK}
JOIN = {"kind": "join", "parent": b"l" * 32}


@contextmanager
def open_service(folder: Path, teller: Teller, *worlds: World) -> Iterator[CouncilService]:
    """Open the database of a teller's node and yield its service, which uses the latest clock of `worlds`."""
    service = CouncilService(
        Store(folder / "node.db"), lambda: max(one.clock for one in worlds), teller.node, teller.key
    )
    yield service
    service.close()


async def open_endorsement_ballots(service: CouncilService, teller: Teller, *worlds: World) -> list[Ballot]:
    """Submit the logs of these councils to the node, and return its open ballots about endorsing a text."""
    for world in worlds:
        known = service.councils.get(world.council.id)
        await service.submit([wire(one) for one in world.said if known is None or one.operation.id not in known])
    async with trio.open_nursery() as nursery:
        nursery.start_soon(EndorsementBallots(service, teller.seed, 0.0).run)
        await trio.testing.wait_all_tasks_blocked()
        nursery.cancel_scope.cancel()
    running: Sequence[Ballot] = [
        ballot for world in worlds for ballot in service.get_council(world.council.id).ballot_box.running.values()
    ]
    return [ballot for ballot in running if ballot.endorsing]


async def test_adopted_texts_are_put_to_the_councils_once_for_the_charters_period(tmp_path: Path) -> None:
    valley = found_federation(found_commune("mill"), found_commune("barn"), endorsement=ENDORSEMENT)
    world, teller = valley.world, valley.world.teller
    with open_service(tmp_path, teller, world) as service:
        assert await open_endorsement_ballots(service, teller, world) == []
        _, version = valley.adopt()
        (ballot,) = await open_endorsement_ballots(service, teller, world)
        assert ballot.body.endorses == version
        assert world.clock + WEEK * 1000 < ballot.body.deadline < world.clock + (WEEK + 3600) * 1000
        (waits,) = build_endorsements(service, service.get_council(valley.id)).waits
        assert (waits.state, waits.deadline) == ("asked", ballot.body.deadline)
        # After a restart, the node finds the ballot that it opened and does not open another.
        assert await open_endorsement_ballots(service, teller, world) == [ballot]


async def test_tellers_that_were_off_for_most_of_a_day_accept_the_ballot(tmp_path: Path) -> None:
    valley = DelegateFederation("mill", "barn", halls=4, endorsement=ENDORSEMENT)
    valley.tellers = [TellerTasks(valley.world.council, one.seed, PunctualWitness()) for one in valley.world.tellers]
    valley.adopt()
    world = valley.world
    with open_service(tmp_path, world.teller, world) as service:
        (ballot,) = await open_endorsement_ballots(service, world.teller, world)
        world.insert(service.find_envelope(valley.id, ballot.id))
    world.clock += 23 * 3_600_000
    run_tellers(world, valley.tellers, 1)
    assert world.council.ballot_box.ballots[ballot.id].accepted()


async def test_ballot_is_not_opened_until_the_tellers_log_is_complete(tmp_path: Path) -> None:
    """A teller with an incomplete log might open the ballot twice. No event signals that the log is complete."""
    valley, whole = found_federation(found_commune("mill"), endorsement=ENDORSEMENT), False
    valley.adopt()
    world, teller = valley.world, valley.world.teller
    with open_service(tmp_path, teller, world) as service:
        await service.submit([wire(one) for one in world.said])
        asking = EndorsementBallots(service, teller.seed, 0.0, waits=lambda _: not whole)
        running = service.get_council(valley.id).ballot_box.running
        asking._update_errands()
        await asking._run_due_errands()
        assert not running
        whole = True
        asking._due_times = dict.fromkeys(asking._due_times, 0.0)
        await asking._run_due_errands()
        assert [ballot.endorsing for ballot in running.values()] == [True]


async def test_no_two_tellers_have_the_same_turn_and_each_is_sometimes_first() -> None:
    keys = [Teller(name).key for name in "abcd"]
    orders = [[compute_turn(key, keys, bytes([subject])) for key in keys] for subject in range(40)]
    assert all(sorted(order) == [0, 1, 2, 3] for order in orders)
    assert {order.index(0) for order in orders} == {0, 1, 2, 3}


@pytest.mark.parametrize("counts", ["heads", "shares"])
async def test_commune_with_assemblies_joins_instructs_and_endorses(counts):
    terms = {"assembly": build_assembly_rules(SUGGESTED_RULES["coop-de"]._replace(counts=counts))}
    terms |= {"rules": [NEWEST_RULES, ASSEMBLY_RULES]}
    if counts == "shares":
        terms |= {"shares": 1, "rules": [*terms["rules"], SHARES_RULES]}
    home = TieredWorld(*found_test_commune("coop", **terms))
    top = found_federation(home, found_commune("barn"))
    assert home.decide(build_mandate(home.world, top.world, home.people[0]))["kind"] == "mandate"
    top.answer(0, vote := open_ballot(top.world, top.tellers, {"rule": "majority-simple/1"}), "no")
    assert top.world.council.ballot_box.ballots[vote].standpoints.has_instructions()
    assert top.endorse(top.adopt()[1])["kind"] == "in-force"


async def test_charter_change_opens_an_endorsement_ballot(tmp_path: Path) -> None:
    valley = found_federation(found_commune("mill"), endorsement=ENDORSEMENT)
    world = valley.world
    charter = world.council.charter
    changed = {**charter.data(), "purpose": "to share"}
    valley.decide({"kind": "charter", "charter": changed, "replaces": charter.digest()})
    with open_service(tmp_path, world.teller, world) as service:
        (ballot,) = await open_endorsement_ballots(service, world.teller, world)
        assert ballot.body.endorses in world.council.head.waiting()


async def test_only_tellers_ask_about_a_text_and_at_once_only_where_the_charter_sets_the_period(tmp_path: Path) -> None:
    for number, (valley, teller) in enumerate(
        [
            (found_federation(found_commune("mill"), endorsement=ENDORSEMENT), Teller("mill 0")),
            (free := found_federation(found_commune("mill")), free.world.teller),
        ]
    ):
        valley.adopt()
        (folder := tmp_path / str(number)).mkdir()
        with open_service(folder, teller, valley.world) as service:
            assert await open_endorsement_ballots(service, teller, valley.world) == []


async def test_parent_ballot_is_passed_down_with_its_text(tmp_path: Path) -> None:
    valley: TieredWorld = found_federation(found_commune("mill"), found_commune("barn"), endorsement=ENDORSEMENT)
    region = found_federation(valley, name="The region")
    region.world.clock = valley.world.clock
    _, version = region.adopt()
    with open_service(tmp_path, valley.world.teller, valley.world, region.world) as service:
        long = region.ask(version, deadline=region.world.clock + 30 * 86_400_000)
        (below,) = [
            one
            for one in await open_endorsement_ballots(service, valley.world.teller, valley.world, region.world)
            if one.id != long
        ]
        assert below.council == valley.id
        assert region.world.clock + 19 * 86_400_000 < below.body.deadline < region.world.clock + 21 * 86_400_000
        title, text = (
            service.find_attachment(valley.id, below.id, index)
            for index in (below.body.title, below.body.text)
            if index is not None
        )
        assert title is not None
        assert title.data.startswith(b"The region asks: do we endorse ")
        assert text is not None
        assert text.data


async def test_parent_ballot_that_ends_too_soon_is_not_passed_down(tmp_path: Path) -> None:
    valley = found_federation(found_commune("mill"), endorsement=ENDORSEMENT, durations={"notice": 86_400})
    region = found_federation(valley, name="The region")
    region.world.clock = valley.world.clock
    _, version = region.adopt()
    with open_service(tmp_path, valley.world.teller, valley.world, region.world) as service:
        short = region.ask(version)
        (only,) = await open_endorsement_ballots(service, valley.world.teller, valley.world, region.world)
        assert only.id == short


@pytest.mark.parametrize(
    ("terms", "days"),
    [
        ({}, 28),
        ({"least": 6}, 28),
        ({"endorsement": ENDORSEMENT | {"notice": 5 * WEEK}}, 35),
        ({"rules": ["folkmoot/8"]}, 7),
        ({"check": {"council": format_operation_id(b"r" * 32), "stay": 60, "questions": 2}}, 7),
    ],
    ids=["formed", "forming", "longer notice", "older rules", "reviewer"],
)
async def test_an_admission_is_put_to_the_councils_for_four_weeks_if_it_can_end_sooner(tmp_path, terms, days):
    valley = found_federation(found_commune("mill"), **terms)
    world = valley.world
    request = world.request(world.invite(VALLEY[0]), Person("Eve"))
    subject = valley.decide({"kind": "admit", "request": request}, request)["subject"]
    with open_service(tmp_path, world.teller, world) as service:
        (ballot,) = await open_endorsement_ballots(service, world.teller, world)
        assert (ballot.body.endorses, (ballot.body.deadline - world.clock) // 86_400_000) == (subject, days)


async def test_silent_members_are_reminded_of_a_long_question_every_week(tmp_path):
    valley = found_federation(mill := found_commune("mill"), found_commune("barn"))
    world = valley.world
    valley.decide(JOIN)
    valley.ask(next(iter(world.council.head.pending)), deadline=world.clock + 28 * DAY_MS)
    with open_service(tmp_path, world.teller, world, mill.world) as service:
        await open_endorsement_ballots(service, world.teller, world, mill.world)
        home = service.get_council(mill.id)
        days_by_key = {}
        for day in range(28):
            (item,) = list_inbox_items(service, home, next(iter(home.head.members)), only=["endorse"])
            days_by_key.setdefault(format_item_key(item, world.clock) + format_reminder(service, item), day)
            world.clock += DAY_MS
        assert list(days_by_key.values()) == [0, 7, 14, 21, 27]


@pytest.mark.parametrize(("rules", "count"), [("folkmoot/6", 0), ("folkmoot/7", 1)])
async def test_a_teller_asks_about_a_text_if_no_one_has_chosen_a_period(tmp_path, mock_clock, rules, count):
    valley = found_federation(found_commune("mill"), rules=[rules])
    valley.adopt()
    world = valley.world
    with open_service(tmp_path, world.teller, world) as service:
        await service.submit([wire(one) for one in world.said])
        asking = EndorsementBallots(service, world.teller.seed, 0.0)
        asking._update_errands()
        mock_clock.jump(600)
        await asking._run_due_errands()
        assert len(service.get_council(valley.id).ballot_box.running) == count


async def test_the_councils_are_asked_again_if_too_many_were_seated_meanwhile(tmp_path):
    valley = found_federation(found_commune("mill"))
    world, subject = valley.world, valley.decide(JOIN)["subject"]
    first = valley.ask(subject)
    valley.seat(found_commune("barn"))
    assert valley.hear(first)["kind"] == "lapse"
    with open_service(tmp_path, world.teller, world) as service:
        (ballot,) = await open_endorsement_ballots(service, world.teller, world)
        assert (ballot.body.endorses, len(ballot.roll)) == (subject, 2)


async def test_a_middle_tier_has_time_to_answer_if_both_tiers_take_a_week(tmp_path):
    valley = found_federation(found_commune("mill"), endorsement=ENDORSEMENT, durations={"notice": 3 * 86_400})
    region = found_federation(valley, name="The region")
    now = region.world.clock = valley.world.clock
    region.ask(region.adopt()[1], deadline=now + WEEK * 1000)
    with open_service(tmp_path, valley.world.teller, valley.world, region.world) as service:
        relay, asked = await open_endorsement_ballots(service, valley.world.teller, valley.world, region.world)
        assert now + relay.notice * 1000 < relay.body.deadline < asked.body.deadline


@pytest.mark.slow
@pytest.mark.parametrize(("answer", "count"), [("no", 2), ("yes", 1)])
async def test_a_member_can_have_a_parents_question_asked_again_after_a_no(tmp_path, answer, count):
    valley = found_federation(found_commune("mill"))
    region = found_federation(valley, name="The region")
    (_, text), worlds = region.adopt(), (valley.world, region.world)
    effect = {
        "kind": "instruct",
        "parent": region.id,
        "ballot": region.ask(text, deadline=region.world.clock + WEEK * 1000),
    }
    valley.ask(text, who=VALLEY[0].device_seed(), effect=effect)  # The first answer settles this request.
    valley.hear(valley.ask(text, effect=effect), {0: answer})
    with open_service(tmp_path, valley.world.teller, *worlds) as service:
        assert len(await open_endorsement_ballots(service, valley.world.teller, *worlds)) == 1
        valley.ask(text, who=VALLEY[0].device_seed(), effect=effect)
        assert len(await open_endorsement_ballots(service, valley.world.teller, *worlds)) == count


async def test_a_members_ballot_that_no_teller_answers_does_not_replace_the_tellers_own(tmp_path):
    valley = found_federation(found_commune("mill"), endorsement=ENDORSEMENT)
    world, subject = valley.world, valley.decide(JOIN)["subject"]
    valley.tellers = []
    valley.ask(subject, who=VALLEY[0].device_seed())
    with open_service(tmp_path, world.teller, world) as service:
        _, own = await open_endorsement_ballots(service, world.teller, world)
        assert find_endorsement_ballot(service.get_council(valley.id), subject, 0, reliable=True) is own


@pytest.mark.slow
@pytest.mark.parametrize(("halls", "parents_hours", "hours"), [(1, 126, 84), (4, 126, 96), (4, 96, 84)])
async def test_a_relay_gives_several_tellers_a_day_or_half_of_the_spare_time(tmp_path, halls, parents_hours, hours):
    valley = found_federation(halls=halls, durations={"notice": 72 * 3600})
    region = found_federation(valley, name="The region")
    valley.seat(found_commune("mill", 1))
    _, text = region.adopt()
    now = valley.world.clock = region.world.clock + 3_600_000
    region.ask(text, deadline=now + parents_hours * 3_600_000)
    with open_service(tmp_path, valley.world.teller, valley.world, region.world) as service:
        relay, _ = await open_endorsement_ballots(service, valley.world.teller, valley.world, region.world)
        assert (relay.body.deadline - now) // 3_600_000 == hours


async def test_a_parents_duplicate_from_a_later_epoch_is_not_passed_down(tmp_path):
    valley = found_federation(found_commune("mill", 1))
    region = found_federation(valley, name="The region")
    _, text = region.adopt()
    first = region.ask(text, deadline=region.world.clock + WEEK * 1000)
    region.adopt()
    second = region.ask(text, deadline=region.world.clock + WEEK * 1000)
    assert region.world.council.ballot_box.ballots[second].accepted()
    with open_service(tmp_path, valley.world.teller, valley.world, region.world) as service:
        ballots = await open_endorsement_ballots(service, valley.world.teller, valley.world, region.world)
        assert [one.body.effect["ballot"] for one in ballots if one.council == valley.id] == [first]


@pytest.mark.slow
@pytest.mark.parametrize(("subject", "count"), [("charter", 2), ("text", 1)])
async def test_a_member_can_ask_again_after_a_lead_that_does_not_count(tmp_path, subject, count):
    valley = leads.federate(leads.found_commune("Cedar", 7))
    region = leads.federate(valley, name="The region")
    worlds = valley.world, region.world
    change = region.build_charter_change(purpose="To share")
    asked = region.adopt()[1] if subject == "text" else region.decide(change)["charter"]
    question = region.ask(asked, deadline=max(one.clock for one in worlds) + WEEK * 1000)
    effect = {"kind": "instruct", "parent": region.id, "ballot": question}
    assert leads.hear_answers(valley, valley.ask(asked, effect=effect), [3]) == "lead"
    with open_service(tmp_path, valley.world.teller, *worlds) as service:
        assert len(await open_endorsement_ballots(service, valley.world.teller, *worlds)) == 1
        valley.ask(asked, who=VALLEY[0].device_seed(), effect=effect)
        assert len(await open_endorsement_ballots(service, valley.world.teller, *worlds)) == count
    if count == 2:
        assert leads.hear_answers(valley, valley.ask(asked, effect=effect), [4]) == "instruct"
