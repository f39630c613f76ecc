"""Traces of councils that a stranger has founded at home, so that she can sign any field with any value."""

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import (
    DECISION_DOMAIN,
    ENROLMENT_DOMAIN,
    EPOCH_DOMAIN,
    OPERATION_DOMAIN,
    POSSESSION_DOMAIN,
    REPLACEMENT_DOMAIN,
    sign,
)
from folkmoot_protocol.light_client.mandate import delegate_message
from folkmoot_protocol.tellers.signatures import epoch_message
from tests.support.councils.small_councils import seed
from tests.support.federations.made_up_traces import HER_TELLER, STRANGER

__all__ = ["build_home_made_trace", "build_tallied_trace"]

_SEAT = seed("seat")
_QUESTION = seed("question")


def build_home_made_trace(edit=lambda name, value: value, *, by_delegate=False, by_answer=False, by_lead=None):
    """Return a valid trace through two councils, the lower of which has replaced its teller.

    edit: gets the name and value of each part before it is hashed or signed, and returns the value to use.
    by_answer: whether the ballot is on giving the answer no to a question from above, which the lower council gave too.
    by_lead: if the ballot counted a lead for no, a function that takes that entry and returns the last epoch's effects.
    """
    parent, parents_founding = _found(seed("parent"), lambda name, value: value)
    child, founding = _found(seed("child"), edit)
    question = {"title": 0, "deadline": 0, "question": {"rule": "majority-simple/1"}}
    if by_answer:
        proposed = {"kind": "instruct", "parent": seed("top"), "ballot": _QUESTION, "split": [[1, 1, "no"]], "why": ""}
        question |= {"epoch": parent, "effect": edit("proposed", proposed)}
    ballot, opening = _sign_operation(_build_header(parent, "ballot.open", question))
    cast, spoken = _sign_operation(_build_header(parent, "ballot.cast", {"ballot": ballot, "choice": "no"}))

    roll = encode(edit("roll", [[_SEAT, STRANGER.key, 0, [STRANGER.device()], [[_SEAT, ["here"]]], False]]))
    first = encode(edit("epoch", _build_epoch(child, 1, child, roll, [])))
    change = edit("change", {"kind": "tellers", "by": "members", "profile": "1", "tellers": [_show_teller(child)]})
    second = encode(_build_epoch(child, 2, digest(first), roll, [change]))
    replacement = sign(STRANGER.device_seed(), REPLACEMENT_DOMAIN, digest(second))
    effect = _build_mandate(child, parent) if by_delegate else _build_instruction(parent, ballot)
    if by_answer:
        effect |= {"ballot": _QUESTION, "split": [[1, 1, "no"]]}
    if by_lead:
        effect = {"kind": "lead", "parent": parent, "ballot": effect["ballot"], "choice": "no"}
    effect = edit("effect", {**effect, "assents": [cast]})
    third = encode(_build_epoch(child, 3, digest(second), roll, by_lead(effect) if by_lead else [effect]))
    epochs = [
        [first, encode(edit("signatures", _sign_as_teller(EPOCH_DOMAIN, epoch_message(digest(first), 0)))), None],
        [second, encode({"round": 0, "signatures": [[STRANGER.device(), replacement]]}), roll],
        [third, encode(_sign_as_teller(EPOCH_DOMAIN, epoch_message(digest(third), 0))), None],
    ]

    standpoint = [_SEAT, digest(third), _QUESTION] if by_answer else [_SEAT, digest(third)]
    if by_lead:
        standpoint = [_SEAT, digest(third), _QUESTION if by_answer else b"", "lead"]
    counted = edit("counted", [[cast, _SEAT, 0] if by_delegate else [digest(encode(standpoint)), _SEAT, 3]])
    record = encode(edit("decision", _build_decision(parent, ballot, counted)))
    signatures = encode(_sign_as_teller(DECISION_DOMAIN, decision_message(record, 0)))
    shown = {"record": record, "signatures": signatures, "counted": counted, "opening": opening}
    legs = [
        {"founding": parents_founding, "epochs": [], "spoken": None, "ballot": shown},
        {"founding": founding, "epochs": epochs, "spoken": spoken if by_delegate else None, "ballot": None},
    ]
    return encode(edit("file", {"version": 1, "sort": "folkmoot trace", "legs": legs, "own": None}))


def build_tallied_trace(edit=lambda name, value: value, below="tally"):
    """Return a valid trace from a ballot through the tally of a middle tier to a commune's member.

    edit: as in `build_home_made_trace`.
    below: the kind of the commune's entry. With `mandate`, its delegate has answered, and the trace ends there.
    """
    (top, top_founding), (middle, middle_founding), (commune, founding) = (
        _found(seed(name), lambda name, value: value) for name in ("top", "parent", "child")
    )
    question = {"title": 0, "deadline": 0, "question": {"rule": "approval/1", "options": ["Adler", "Birk"]}}
    ballot, opening = _sign_operation(_build_header(top, "ballot.open", question))
    by_delegate = below == "mandate"
    answer = {"kind": "instruct", "parent": top if by_delegate else middle, "ballot": ballot, "split": [[1, 1, [0]]]}
    kind, body = edit("vote", ("motion.move", {"effect": edit("answer", answer)}))
    vote, signed = _sign_operation(_build_header(middle if by_delegate else commune, kind, body))

    ids = edit("ids", sorted([vote, seed("first answer"), seed("second answer")]))
    entries = {
        "tally": _build_tally(middle, ballot, ids),
        "instruct": {**answer, "split": [[1, 1, [0]]], "assents": ids},
        "lead": {"kind": "lead", "parent": middle, "ballot": ballot, "choice": [0], "assents": ids},
        "mandate": {**_build_mandate(commune, middle), "assents": ids},
    }
    epochs = _sign_epochs(commune, edit("effects", [edit("effect", entries[below])]), [], [])
    lowest = {"founding": founding, "epochs": epochs, "spoken": signed if by_delegate else None, "ballot": None}
    if below == "tally":
        lowest["counted"] = ids

    part = [commune, digest(epochs[-1][0])] + ([] if below == "instruct" else [b"", below])
    parts = sorted([vote if by_delegate else digest(encode(edit("part", part))), seed("other part")])
    epochs = _sign_epochs(middle, [edit("middle", _build_tally(top, ballot, parts))])
    counted = edit("rows", [[digest(encode([_SEAT, digest(epochs[-1][0]), b"", "tally"])), _SEAT, 1]])
    record = encode(_build_decision(top, ballot, counted))
    signatures = encode(_sign_as_teller(DECISION_DOMAIN, decision_message(record, 0)))
    shown = {"record": record, "signatures": signatures, "counted": counted, "opening": opening}
    legs = [
        {"founding": top_founding, "epochs": [], "spoken": None, "ballot": shown},
        {"founding": middle_founding, "epochs": epochs, "spoken": None, "ballot": None, "counted": parts},
        lowest,
    ]
    own = None if by_delegate else signed
    return encode(edit("file", {"version": 1, "sort": "folkmoot trace", "legs": legs, "own": own}))


def _build_tally(parent, ballot, ids):
    fields = {"parts": [[2, [0]], [1, [1]]], "of": 3, "counted": digest(encode(ids))}
    return {"kind": "tally", "parent": parent, "ballot": ballot, **fields}


def _sign_epochs(council, *effects):
    """Return the rows of a leg for a council's first epochs, which have these effects."""
    rows = []
    previous = council
    for number, entries in enumerate(effects, 1):
        record = encode(_build_epoch(council, number, previous, b"", entries))
        previous = digest(record)
        rows.append([record, encode(_sign_as_teller(EPOCH_DOMAIN, epoch_message(previous, 0))), None])
    return rows


def _build_header(council, kind, body):
    deps = [council] if council else []
    return [1, council, STRANGER.device(), len(deps), deps, 0, kind, body, []]


def _sign_operation(fields):
    header = encode(fields)
    return digest(header), encode([header, sign(STRANGER.device_seed(), OPERATION_DOMAIN, header), []])


def _show_teller(context):
    return {name: HER_TELLER.keys(context)[name] for name in ("key", "node", "possession")}


def _found(nonce, edit):
    body = {
        "nonce": nonce,
        "charter": {"name": "Home", "tellers": "1"},
        "person": STRANGER.key,
        "grant": sign(STRANGER.seed, ENROLMENT_DOMAIN, encode([nonce, STRANGER.key, STRANGER.device()])),
        "tellers": [_show_teller(nonce)],
        "node": _SEAT,
        "addresses": ["here"],
    }
    return _sign_operation(edit("founding", _build_header(b"", "council.found", body)))


def _build_epoch(council, number, previous, roll, effects):
    tellers = digest(encode(["1", [[HER_TELLER.key, _show_teller(council)["node"]]]]))
    fields = {"version": 1, "council": council, "number": number, "previous": previous, "basis": [council]}
    return {**fields, "effects": effects, "roll": digest(roll), "charter": bytes(32), "tellers": tellers}


def _sign_as_teller(domain, message):
    return {"round": 0, "signatures": [[HER_TELLER.key, sign(HER_TELLER.seed, domain, message)]]}


def _build_mandate(child, parent):
    message = delegate_message(child, parent, STRANGER.key, STRANGER.device())
    delegate = {
        "person": STRANGER.key,
        "device": STRANGER.device(),
        "grant": sign(STRANGER.seed, ENROLMENT_DOMAIN, message),
        "possession": sign(STRANGER.device_seed(), POSSESSION_DOMAIN, message),
    }
    return {"kind": "mandate", "parent": parent, "delegates": [delegate], "since": 0, "until": 1}


def _build_instruction(parent, ballot):
    split = [[1, 2, "no"], [1, 2, "yes"]]
    return {
        "kind": "instruct",
        "parent": parent,
        "ballot": ballot,
        "split": split,
        "allowed": [],
        "why": "",
        "alone": False,
    }


def _build_decision(council, ballot, counted):
    tellers = digest(encode(["1", [HER_TELLER.key]]))
    fields = {"version": 1, "council": council, "epoch": 0, "tellers": tellers, "ballot": ballot}
    return {**fields, "counted": digest(encode(counted)), "people": 3, "voted": 1, "outcome": "no quorum"}
