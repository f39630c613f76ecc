"""A member at her storage limit can cast encrypted votes, but cannot use them to store anything else."""

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted, Rejected
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.log.operation import Content, decode_envelope
from tests.life.two_devices import TwoDevices
from tests.support.assemblies.assembly_evenings import AssemblyEvening
from tests.support.councils.small_councils import wire

pytestmark = pytest.mark.trio

PEER = b"p" * 32


async def start_full_node(tmp_path, log):
    """Return a node with these encoded operations, on which all their authors have used up their space."""
    service = CouncilService(Store(tmp_path / "store.db"), lambda: 0, bytes(32))
    service.load()
    await service.submit(log)
    (stored,) = service._stored.values()
    for row in range(len(stored.council)):
        stored.quota.add(row, stored.council.charter.limits.storage)
    return service


async def prepare_vote(tmp_path, setting):
    """Return a full node, a vote that it lacks, and a function that signs variants of that vote."""
    play = TwoDevices(setting)
    world = play.c.world
    service = await start_full_node(tmp_path, [wire(one) for one in world.said])
    play._press("Ben", "phone", "vote", "yes")
    vote = world.said[-1]

    def sign(contents=vote.contents, **fields):
        world.clock += 1
        seed = play.c.people["Ben"].person.device_seed()
        body = {**vote.operation.body, **fields}
        return wire(world.draft(seed, "ballot.cast", body, contents=contents, deps=vote.operation.deps))

    return service, vote, sign


@pytest.mark.parametrize("source", [None, PEER])
@pytest.mark.parametrize("setting", ["secret", "hidden"])
async def test_an_encrypted_vote_is_stored_whole(tmp_path, setting, source):
    service, vote, _ = await prepare_vote(tmp_path, setting)
    assert service.predict_outcome(wire(vote)) is None
    await service.submit([wire(vote)], source)
    assert service.load_envelopes(vote.operation.council, [vote.operation.id]) == [wire(vote)]


@pytest.mark.parametrize("setting", ["secret", "hidden", "plain"])
async def test_a_vote_carries_nothing_else(tmp_path, setting):
    service, vote, sign = await prepare_vote(tmp_path, setting)
    padding = Content(b"", bytes(50_000))
    reason = Content(bytes(16), b"Because.")
    variants = [
        sign((padding,)),
        sign((*vote.contents, padding)),
        sign((*vote.contents, reason), reason=len(vote.contents)),
        sign((padding,), ballot=[]),
    ]
    assert [outcome.refusal.rule for outcome in await service.submit(variants)] == ["storage"] * 4


async def test_votes_with_the_same_revision_are_limited(tmp_path):
    service, _, sign = await prepare_vote(tmp_path, "secret")
    outcomes = await service.submit([sign() for _ in range(6)])
    assert [type(outcome) for outcome in outcomes] == [Accepted] * 4 + [Rejected] * 2


async def test_a_proxy_votes_secretly(tmp_path):
    story = [
        "-21 18:00 Ana calls accounts=ordinary",
        "-2 10:00 Olga gives Ben",
        "0 20:05 Ana opens accounts 5 secret",
        "0 20:06 Ben votes accounts no for Olga",
    ]
    log = AssemblyEvening(story)["street"].log
    position = [decode_envelope(one).operation.kind for one in log].index("proxy.cast")
    service = await start_full_node(tmp_path, log[:position])
    (outcome,) = await service.submit([log[position]])
    assert isinstance(outcome, Accepted)
