"""Parts of traces that someone puts together by hand."""

from msgspec.structs import replace

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.light_client.trace import TRACE_FORMAT, Trace
from folkmoot_protocol.log.operation import MAX_PARTS
from folkmoot_protocol.tellers.signatures import pack_signatures
from tests.support.councils.small_councils import Person, Teller, seed
from tests.support.federations.federation_ballots import SIMPLE
from tests.support.federations.federations import epochs_of
from tests.vectors.council_histories import open_ballot

STRANGER = Person("Mallory")
HER_TELLER = Teller("laptop")
HER_ROLL = encode([[seed("anything"), STRANGER.key, 0, [STRANGER.device()], [], False]])


def pack_trace(*legs, own=None):
    return Trace(1, TRACE_FORMAT, list(legs), own).encode()


def get_epoch(floor, number, *, signed=True):
    """Return one of a council's true epochs, as a trace lists it."""
    record, signatures = epochs_of(floor.world.council, floor.world.said)[number - 1]
    return record, signatures if signed else b"", None


def make_up_epoch(council, number, previous, effects):
    """Return the record of an epoch with the stranger's roll and teller."""
    tellers = digest(encode(["1", [[HER_TELLER.key, HER_TELLER.keys(council)["node"]]]]))
    fields = {"version": 1, "council": council, "number": number, "previous": previous, "basis": []}
    return encode({**fields, "effects": effects, "roll": digest(HER_ROLL), "charter": bytes(32), "tellers": tellers})


def take_over(council, number, previous):
    """Return an epoch in which "the members", that is the stranger alone, appoint her teller."""
    change = {"kind": "tellers", "by": "members", "profile": "1", "tellers": [HER_TELLER.keys(council)]}
    record = make_up_epoch(council, number, previous, [change])
    signature = sign_replacement(STRANGER.device_seed(), digest(record))
    return record, pack_signatures(0, [(STRANGER.device(), signature)]), HER_ROLL


def reverse_result(ballot):
    """Return a ballot in which three members voted yes as a rejection, signed by the stranger's teller."""
    fields = decode(ballot.record, MAX_PARTS)
    (first,) = fields["result"]["rounds"]
    rounds = [{**first, "answers": [["yes", 0], ["no", 3], ["abstain", 0]], "outcome": "rejected"}]
    result = {**fields["result"], "elected": [], "rounds": rounds}
    record = encode({**fields, "tellers": digest(encode(["1", [HER_TELLER.key]])), "result": result})
    signature = sign(HER_TELLER.seed, DECISION_DOMAIN, decision_message(record, 0))
    return replace(ballot, record=record, signatures=pack_signatures(0, [(HER_TELLER.key, signature)]))


def let_delegate_vote(chain):
    """Count a ballot at the top of a chain, in which the delegate of the next council votes no. Return its id."""
    top, below, *_ = chain.floors
    ballot = open_ballot(top.world, top.duties, SIMPLE)
    body = {"ballot": ballot, "revision": 0, "choice": "no"}
    top.world.say(below.people[1], "ballot.cast", body, (ballot,), device=5)
    chain.count(0, ballot)
    return ballot
