"""What a node refuses, from its own user and from peers, and what it then says about the council."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted, AlreadyStored, Rejected, WaitingForDependencies
from folkmoot.engine.storage.metadata import PendingJoin
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot_protocol.log.operation import Draft, Envelope, decode_header
from tests.attacks.councils import forge_epoch
from tests.support.councils.real_charters import PLAIN
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Person, Teller, World, broken_rule, small_charter, wire

pytestmark = pytest.mark.trio

ADA = Person("Ada")
HALL = Teller("hall")
PEER = b"p" * 32


@pytest.fixture
def service(tmp_path: Path) -> Iterator[CouncilService]:
    store = Store(tmp_path / "db")
    yield CouncilService(store, lambda: 0, HALL.node, HALL.key)
    store.close()


def forge(envelope: Envelope) -> bytes:
    return Envelope(decode_header(envelope.operation.header, bytes(64)), envelope.contents).encode()


async def test_bad_operations_cannot_follow_a_good_one_into_a_batch(service: CouncilService) -> None:
    world = World()
    council = world.council.id
    service.submit_at_once(world.said)
    for bad, rule in ((forge(world.draft(ADA.device_seed(), "newer.kind", {})), "signature"), (b"garbage", "cbor")):
        good = world.draft(ADA.device_seed(), "newer.kind", {})
        first, second = await service.submit([wire(good), bad], PEER)
        assert isinstance(first, Accepted)
        assert broken_rule(second) == rule

    other = World(Person("Ben"))
    service.submit_at_once(other.said)
    misplaced = Draft(other.council.id, ADA.device(), 1, (council,), 0, "newer.kind", {}).signed(ADA.device_seed())
    await service.submit([wire(world.draft(ADA.device_seed(), "newer.kind", {})), wire(misplaced)], PEER)
    assert misplaced.operation.id not in service.councils[council]


async def test_a_forgery_that_arrives_with_the_founding_is_rejected(service: CouncilService) -> None:
    world = World()
    forged = forge(world.draft(ADA.device_seed(), "newer.kind", {}))
    _, outcome = await service.submit([wire(world.said[0]), forged], PEER)
    assert broken_rule(outcome) == "signature"


@pytest.mark.parametrize("followers", [1, 200])  # The larger number is verified in batches.
async def test_an_authors_later_operations_do_not_excuse_a_bad_signature(
    service: CouncilService, followers: int
) -> None:
    world = World()
    for _ in range(1 + followers):
        world.say(ADA, "newer.kind", {})
    founding, first, *later = world.said
    await service.submit([wire(founding)])
    spoiled, *outcomes = await service.submit([forge(first), *map(wire, later)], ADA.node)
    assert broken_rule(spoiled) == "signature"
    assert spoiled.id == first.operation.id, "an id does not cover the signature"
    assert [type(outcome) for outcome in outcomes] == [WaitingForDependencies] * followers


async def test_a_stranger_cannot_appoint_this_node_without_its_consent(service: CouncilService) -> None:
    class Impostor(Teller):
        node = HALL.node

    (outcome,) = await service.submit([wire(World(tellers=(Impostor("barn"),)).said[0])], PEER)
    assert broken_rule(outcome) == "unasked"

    (genuine,) = World().said
    body = {**genuine.operation.body, "tellers": [HALL.keys(b"another council")]}
    copied = wire(Draft(b"", ADA.device(), 0, (), 0, "council.found", body).signed(ADA.device_seed()))
    (outcome,) = await service.submit([copied], PEER)
    assert broken_rule(outcome) == "unasked"
    (outcome,) = await service.submit([copied])
    assert isinstance(outcome, Rejected)
    assert service.predict_outcome(copied) == outcome
    assert service.predict_outcome(wire(genuine)) is None
    assert not service.councils


async def test_an_unencrypted_secret_vote_is_only_taken_from_a_peer(service: CouncilService) -> None:
    """Once a peer has it, it is no longer secret, and every node needs the same log."""
    lane = SecretCouncil("Ben", profile="1")
    secret = lane.open(PLAIN)
    terms = {"title": 0, "epoch": lane.council.head.digest, "question": PLAIN, "deadline": secret.body.deadline}
    public = lane.world.say(ADA, "ballot.open", terms, texts=("Tea?",))
    lane.vote(secret, lane.people[1], "no")
    assert all(isinstance(outcome, Accepted) for outcome in service.submit_at_once(lane.world.said))

    def vote(ballot: bytes) -> bytes:
        body = {"ballot": ballot, "revision": 0, "choice": "yes"}
        return wire(lane.world.draft(ADA.device_seed(), "ballot.cast", body, (ballot,)))

    assert service.predict_outcome(vote(public)) is None
    readable = vote(secret.id)
    (outcome,) = await service.submit([readable])
    assert broken_rule(outcome) == "cast-secret"
    assert service.predict_outcome(readable) == outcome
    (outcome,) = await service.submit([readable], PEER)
    assert isinstance(outcome, Accepted)


async def test_tellers_are_only_blamed_for_a_baseless_epoch_that_they_signed(service: CouncilService) -> None:
    world = World()
    council = world.council.id
    service.submit_at_once(world.said)
    record = forge_epoch(world, [])
    for signer, number in ((Teller("stranger"), None), (HALL, 1)):
        epoch = wire(signer.seal(world.council, record))
        with pytest.raises(Refused, match="Operations by tellers"):
            service.predict_outcome(epoch)
        await service.submit([epoch], PEER)
        assert service.find_baseless_epoch(council) == number
    world.admit(Person("Ben"), ADA)
    service.submit_at_once(world.said)
    assert service.find_baseless_epoch(council) is None


async def test_an_operation_that_waits_does_not_end_the_advice_to_update(service: CouncilService) -> None:
    world = World()
    service.submit_at_once(world.said)
    service.note_unknown_rules(world.council.id, "folkmoot/99")
    world.admit(Person("Ben"), ADA)
    await service.submit([wire(world.said[-1])], PEER)
    assert service.find_unknown_rules(world.council.id) == "folkmoot/99"
    service.submit_at_once(world.said)
    assert service.find_unknown_rules(world.council.id) is None


async def test_a_stranger_may_only_read_a_public_council(service: CouncilService) -> None:
    assert not service.may_read(World().council, PEER)
    assert service.may_read(World(charter=small_charter(visibility="public")).council, PEER)


async def test_a_repeated_request_to_join_is_only_answered_by_a_listed_node(service: CouncilService) -> None:
    for teller, expected in ((HALL, AlreadyStored), (Teller("barn"), PendingJoin)):
        world = World(tellers=(teller,))
        invitation = world.invite(ADA, uses=2)
        world.request(invitation, Person("Ben"))
        service.submit_at_once(world.said)
        world.request(invitation, Person("Ben"), time=world.clock + 1)
        assert isinstance(await service.request_join(wire(world.said[-1]), []), expected)
