"""What members and former tellers can publish in the place of the tellers, and a node that reads it."""

from contextlib import closing

import msgspec
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.light_client.trace import TRACE_FORMAT, Trace
from folkmoot_protocol.log.operation import MAX_PARTS, Content
from folkmoot_protocol.tellers.signatures import pack_signatures
from tests.attacks.councils import new_tellers
from tests.support.councils.small_councils import Teller, wire
from tests.support.federations.federations import decide

FOUR = tuple(map(Teller, ("barn", "inn", "forge", "school")))


def hand_over(world, people, tellers=FOUR):
    """Give a council four other tellers, and return its first one."""
    former = world.teller
    decide(world, people, new_tellers(world.council, *tellers, profile="4").data())
    world.tellers = tellers
    return former


def sign_result(record, teller, **changes):
    """Return a ballot's record with these fields changed, and the signature of `teller` as a council's only teller."""
    fields = {**decode(record, MAX_PARTS), "tellers": digest(encode(["1", [teller.key]])), **changes}
    forged = encode(fields)
    return forged, pack_signatures(0, [(teller.key, sign(teller.seed, DECISION_DOMAIN, decision_message(forged, 0)))])


def claim_counted_epoch(sham, council):
    """Return a ballot of the chain `sham`, and a valid leg in which its teller claims to have counted `council`."""
    ballot = sham.decide()[0]
    (leg,) = sham.legs(ballot)
    counted = [(digest(encode([bytes(32), council])), bytes(32), 0)]
    teller = sham.floors[0].world.teller
    record, signatures = sign_result(leg.ballot.record, teller, counted=digest(encode([list(counted[0])])))
    forged = msgspec.structs.replace(leg.ballot, record=record, signatures=signatures, counted=counted)
    return ballot, msgspec.structs.replace(leg, ballot=forged)


def pack(*legs):
    return Trace(1, TRACE_FORMAT, list(legs), None).encode()


def bring(world, author, ballot, data):
    """Publish a `trace.bring` that the seed `author` signs."""
    envelope = world.draft(author, "trace.bring", {"ballot": ballot, "trace": 0}, contents=(Content(b"", data),))
    world.insert(envelope)
    assert envelope.operation.id in world.council


async def send_logs(service, *worlds):
    await service.submit([wire(envelope) for world in worlds for envelope in world.said])


def on_a_node(folder, worlds, ask, node=bytes(32)):
    """Return what the coroutine `ask(service)` returns on a node that has the logs of these councils."""

    async def run():
        folder.mkdir(exist_ok=True)
        with closing(Store(folder / "db")) as store:
            service = CouncilService(store, lambda: max(world.clock for world in worlds), node)
            await send_logs(service, *worlds)
            return await ask(service)

    return trio.run(run)
