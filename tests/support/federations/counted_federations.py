"""Federations whose communes answer in different ways, and whose tellers then report their head counts."""

from contextlib import closing
from functools import partial
from pathlib import Path
from tempfile import mkdtemp

import trio
import trio.testing

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.federation.head_count_delivery import START_FACT, HeadCountCarrier
from folkmoot.engine.storage.store import Store
from folkmoot.views.queries.federation.member_answers import map_answers_to
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.attacks.councils import leave
from tests.support.councils.real_charters import HOUR, EarlyWitness
from tests.support.councils.restored_councils import carry_all
from tests.support.councils.small_councils import seed, wire
from tests.support.federations.federations import build_mandate
from tests.support.federations.leads import build_answer
from tests.support.federations.towers import set_clocks
from tests.vectors.council_histories import run_tellers


def list_tiers(top):
    return [top, *(one for child in top.below for one in list_tiers(child))]


def hand_over(federation):
    """Make the last member of each commune its delegate, and let the federation's founders leave."""
    for place, commune in enumerate(federation.below):
        if not commune.below:
            commune.decide(build_mandate(commune.world, federation.world, commune.people[-1]))
        federation.bring(place)
    for who in federation.people:
        leave(federation.world, who)
    federation.world.epoch()
    federation.tellers = [TellerTasks(federation.world.council, federation.world.teller.seed, EarlyWitness())]


def open_vote(federation, question, place=0, hours=2, **more):
    """Let the delegate of the commune at `place` open a ballot, and return its id."""
    world = federation.world
    deadline = set_clocks(list_tiers(federation)) + hours * HOUR
    body = {"title": 0, "epoch": world.council.head.digest, "question": question, "deadline": deadline, **more}
    id = world.say(federation.below[place].people[-1], "ballot.open", body, texts=("A ferry?",), device=5)
    run_tellers(world, federation.tellers, 0, "teller.accept")
    set_clocks(list_tiers(federation))
    return id


def give_answers(federation, place, ballot, members, choice):
    """Let the members at these positions in a commune answer a question from above."""
    commune = federation.below[place]
    for member in members:
        commune.world.move(commune.people[member], build_answer(federation, ballot, choice))
    commune.world.epoch()


def count_votes(federation, ballots, hours=3):
    """Tell these ballots how each member council stands, and let them end."""
    set_clocks(list_tiers(federation))
    for child, seat in zip(federation.below, federation.seats, strict=True):
        carry_all(federation.world, child.world, seat)
    federation.world.epoch()
    for ballot in ballots:
        for place in range(len(federation.below)):
            federation.tells(place, ballot)
    run_tellers(federation.world, federation.tellers, hours * 3600)
    assert all(federation.world.council.ballot_box.ballots[id].final for id in ballots)


def list_logs(*tiers):
    return [wire(envelope) for tier in tiers for envelope in tier.world.said]


async def write_reports(folder, child, parent, *, known=(), start=0):
    """Run the teller of `child` with its own log and its parent's, and return the envelopes that it signs above.

    known: further envelopes that it has.
    start: when its node first ran a release with head counts (ms), or None if this is the first time.
    """
    teller = child.world.teller
    clock = partial(max, child.world.clock, parent.world.clock)
    store = Store(Path(mkdtemp(dir=folder)) / "log.db")
    with closing(CouncilService(store, clock, teller.node, teller.key)) as service:
        await service.submit([*list_logs(child, parent), *map(wire, known)])
        if start is not None:
            service.save_fact(START_FACT, str(start).encode())
        passes = service.councils[parent.id].passes.operations
        before = set(passes)
        task = HeadCountCarrier(service, seed("node", teller.name), teller.seed, partial(map_answers_to, service), 0.0)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(task.run)
            await trio.testing.wait_all_tasks_blocked(0.05)
            nursery.cancel_scope.cancel()
        return [service.find_envelope(parent.id, id) for id in passes if id not in before]
