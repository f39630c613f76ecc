"""What a stranger can sign with her own keys, and put into the proof of a council to which she never belonged."""

from functools import cache

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import DECISION_DOMAIN, OPERATION_DOMAIN, sign
from folkmoot_protocol.log.operation import decode_envelope
from folkmoot_protocol.tellers.signatures import pack_signatures
from tests.support.councils.small_councils import Person, Teller, World
from tests.support.federations.federations import pack_seals

from .trees import Packed, change_any_leaf, fold, unfold, unpack

STRANGER = Person("Mallory")
HER_TELLER = Teller("laptop")
AUTHOR = 2
BODY = 7
"""The positions of these two in an operation's header."""
_HER_ROLL = encode([[bytes(32), STRANGER.key, 0, [STRANGER.device()], [], False]])
_LATE_EPOCH = 1000


def sign_again(envelope, chance):
    """Return an operation with the stranger as its author, and half of the time with another body."""
    header = unpack(envelope[0])
    header[AUTHOR] = STRANGER.device()
    if chance.random() < 0.5:
        header[BODY] = change_any_leaf(header[BODY], chance)
    data = encode(header)
    return Packed([data, sign(STRANGER.device_seed(), OPERATION_DOMAIN, data), envelope[2]])


def take_over(leg, kept, *, prepares):
    """Return a leg of a trace in which "the members" appoint her teller after `kept` epochs, and it signs the rest.

    prepares: whether an unsigned epoch with her roll comes first.
    """
    leg = fold(leg)
    council = _read_council(leg)
    epochs = leg["epochs"][:kept]
    if prepares:
        epochs.append([_build_record(council, epochs, []), b"", None])
    change = {"kind": "tellers", "by": "members", "profile": "1", "tellers": [HER_TELLER.keys(council)]}
    record = _build_record(council, epochs, [change])
    signature = sign_replacement(STRANGER.device_seed(), digest(record))
    epochs.append([record, pack_signatures(0, [(STRANGER.device(), signature)]), _HER_ROLL])
    return _sign_rest(leg, epochs, leg["epochs"][kept:])


def copy_into_her_council(leg):
    """Return a leg of a trace with the same decisions, in a council that she founded."""
    leg = {**fold(leg), "founding": _found_council()}
    return _sign_rest(leg, [], leg["epochs"])


@cache
def _found_council():
    return World(founder=STRANGER, tellers=(HER_TELLER,)).said[0].bare().encode()


def _read_council(leg):
    return bytes(decode_envelope(leg["founding"]).operation.id)


def _build_record(council, epochs, effects):
    """Return the record of an epoch that follows `epochs`, and has her roll and her teller."""
    last = epochs[-1][0] if epochs else None
    return encode(
        {
            "version": 1,
            "council": council,
            "number": unpack(last)["number"] + 1 if last else 1,
            "previous": digest(last) if last else council,
            "basis": [],
            "effects": effects,
            "roll": digest(_HER_ROLL),
            "charter": bytes(32),
            "tellers": digest(encode(["1", [[HER_TELLER.key, HER_TELLER.node]]])),
        }
    )


def _sign_rest(leg, epochs, copied):
    """Return the leg with `epochs`, after which her teller signs the effects of `copied` and the leg's ballot."""
    council = _read_council(leg)
    for original, *_ in copied:
        effects = [effect for effect in unpack(original)["effects"] if effect["kind"] != "tellers"]
        record = _build_record(council, epochs, effects)
        epochs = [*epochs, [record, pack_seals(record, HER_TELLER), None]]
    ballot = leg["ballot"]
    if ballot:
        hers = {"council": council, "epoch": _LATE_EPOCH, "tellers": digest(encode(["1", [HER_TELLER.key]]))}
        record = encode({**unpack(ballot["record"]), **hers})
        signature = sign(HER_TELLER.seed, DECISION_DOMAIN, decision_message(record, 0))
        ballot = {**ballot, "record": record, "signatures": pack_signatures(0, [(HER_TELLER.key, signature)])}
    return unfold({**leg, "epochs": epochs, "ballot": ballot})
