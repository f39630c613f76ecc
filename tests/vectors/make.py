"""Write the test vectors: `python -m tests.vectors.make`. The files are the same every time.

After a new kind of operation, `python -m tests.vectors.make shapes` is enough. It also records the fields of the kind.
`python -m tests.vectors.make rules-door rules-waiting` writes only the `rules-` files whose names begin like that.

Byte strings are hexadecimal. In CBOR values a byte string is `{"bytes": hex}`.
"""

import json
import sys
from collections.abc import Callable
from dataclasses import replace
from random import Random
from typing import Any
from unittest import mock

from folkmoot.engine.serialization.invitation_ticket import (
    NEWER_RULES_VERSION,
    Ticket,
    TicketNode,
    format_ticket,
    get_ticket_version,
)
from folkmoot_protocol import keys
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.charter import FIRST_RULES, TEMPLATES, Threshold, create_charter, parse_charter
from folkmoot_protocol.council.teller_tasks.ballots import BallotTasks
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_did_key, format_node_key, format_operation_id
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.small_councils import (
    Person,
    World,
    build_epoch_operation,
    default_rules,
    seed,
    small_charter,
)
from tests.support.federations.federation_ballots import FederationBallot
from tests.support.federations.federations import decide
from tests.support.federations.random_federations import ACTS, run_steps
from tests.vectors import FOLDER
from tests.vectors.accounts import accounts_vector, unconfirmed_vector
from tests.vectors.annotations import annotations_history
from tests.vectors.answer_traces import answer_traces_vector
from tests.vectors.archives import archives_history
from tests.vectors.assemblies import (
    assembly_certificates,
    assembly_charters,
    assembly_history,
    invalid_assembly_history,
    shares_history,
)
from tests.vectors.ballot_rules import ballot_rules_vector
from tests.vectors.bundles import bundles_vector
from tests.vectors.carried_texts import carried_texts_vector
from tests.vectors.certificates import certificates_vector
from tests.vectors.committees import committees_history
from tests.vectors.convened_assemblies import build_convened_vectors
from tests.vectors.council_histories import (
    ballots_history,
    changes_history,
    lapses_history,
    teller_change_history,
    withdrawals_history,
)
from tests.vectors.council_vectors import build_council_vector, jsonable
from tests.vectors.counting import counting_vector, long_lots_vector
from tests.vectors.currency_units import currencies_vector
from tests.vectors.door_assemblies import door_assemblies_vector
from tests.vectors.door_cases import DOOR_RULES
from tests.vectors.door_certificates import door_certificates_vector
from tests.vectors.early_close import early_close_history
from tests.vectors.endorsements import endorsements_history
from tests.vectors.envelopes import envelopes_vector
from tests.vectors.epoch_rules import epoch_rules_vector, group_rules_vector, order_rules_vector
from tests.vectors.forged_certificates import forged_certificates_vector
from tests.vectors.forged_traces import forged_traces_vector
from tests.vectors.foundings import foundings_vector
from tests.vectors.frames import frames_vector
from tests.vectors.idea_questions import ideas_history, surveys_history
from tests.vectors.kind_fields import add_new_kinds
from tests.vectors.lead_traces import lead_traces_vector
from tests.vectors.lists import lists_history
from tests.vectors.meetings import meetings_history
from tests.vectors.member_classes import member_classes_history
from tests.vectors.operation_bodies import (
    assembly_bodies_vector,
    bodies_vector,
    convene_bodies_vector,
    draft_bodies_vector,
    pass_bodies_vector,
    plan_bodies_vector,
    recount_bodies_vector,
    resume_bodies_vector,
    until_bodies_vector,
)
from tests.vectors.operations_without_effect import invalid_ballots, invalid_secret_ballots, refused_openings
from tests.vectors.orders import orders_history
from tests.vectors.passes import passes_vector
from tests.vectors.quick_questions import quick_questions_history
from tests.vectors.recount_edges import recount_edges_vector
from tests.vectors.refused_operations import refusals, refused_programs
from tests.vectors.reviews import reviews_history
from tests.vectors.rota import rota_history
from tests.vectors.rule_councils import RULE_COUNCILS
from tests.vectors.rules_v2 import rules_v2_history
from tests.vectors.rules_v3 import rules_v3_history
from tests.vectors.rules_v4 import rules_v4_history
from tests.vectors.rules_v5 import rules_v5_history
from tests.vectors.seats import light_clients_vector
from tests.vectors.secret_ballot_proofs import secret_ballot_vector
from tests.vectors.secret_ballot_rules import secret_rules_vector
from tests.vectors.secret_ballots import secret_ballots_history
from tests.vectors.signups import signups_history
from tests.vectors.suggestions import suggestions_history
from tests.vectors.tally_rules import TALLY_RULES
from tests.vectors.tally_traces import tally_traces_vector
from tests.vectors.trace_edges import trace_edges_vector
from tests.vectors.traces import door_traces_vector, traces_vector

__all__ = ["FOLDER", "build_files", "light_clients_vector"]


def codec_vector() -> dict[str, Any]:
    """Return the test vector of the codec: values with their only valid encoding, and bytes
    that a decoder must refuse.
    """
    nested: Any = 1
    for _ in range(16):
        nested = [nested]
    values = [
        0, 23, 24, 255, 256, 65535, 65536, 2**32 - 1, 2**32, 2**64 - 1, -1, -24, -25, -256, -(2**63),
        True, False, None, b"", b"\x00" * 24, "", "a", "ü", "水", [], [1, [2, 3]], {}, {"a": 1, "b": [True, None]},
        {"b": 1, "aa": 2, "a": 3}, {"z": 0, "aa": 1}, nested,
    ]  # fmt: skip
    refused = [
        "", "1801", "190001", "1a00000001", "f90000", "fb3ff0000000000000", "c000", "d81c81d81d00", "c249010000000000000000", "3b8000000000000000", "3bffffffffffffffff", "5f4161ff", "9f01ff", "bf616101ff", "f7", "e0", "f820", "a10101", "a2616101616102", "a2616201616102", "a262616101616202", "0102", "61ff", "62c328", "9b7fffffffffffffff", "ff", "81" * 17 + "01",
    ]  # fmt: skip
    return {
        "what": "Values and their canonical encoding (chapter 1), and bytes that must be refused; `rule` is this program's name for why.",
        "values": [{"value": jsonable(value), "encoded": encode(value).hex()} for value in values],
        "refused": [{"data": data, "rule": _find_refusal_rule(bytes.fromhex(data))} for data in refused],
    }


def _find_refusal_rule(data: bytes) -> str:
    try:
        value = decode(data, 1000)
    except Malformed as error:
        return error.rule
    raise AssertionError(f"{data.hex()} was taken for {value!r}")


def ids_vector() -> dict[str, Any]:
    """Return the test vector of ids, with the texts that represent them."""
    return {
        "what": "32-byte ids and keys, and their text forms (chapter 2).",
        "ids": [
            {
                "id": id.hex(),
                "operation": format_operation_id(id),
                "person": format_did_key(id),
                "peer": format_node_key(id),
            }
            for id in (bytes(32), b"\xff" * 32, seed("id", 1), seed("id", 2))
        ],
    }


def signatures_vector() -> dict[str, Any]:
    """Return the test vector of signatures: valid and invalid ones for each purpose."""
    domains = {name.removesuffix("_DOMAIN"): getattr(keys, name) for name in keys.__all__ if name.isupper()}
    secret, message = seed("signer"), b"what is signed"
    key = keys.derive_public_key(secret)
    good = keys.sign(secret, keys.OPERATION_DOMAIN, message)
    order = 2**252 + 27742317777372353535851937790883648493
    unreduced = good[:32] + (int.from_bytes(good[32:], "little") + order).to_bytes(32, "little")
    cases = [
        {"domain": name, "signature": keys.sign(secret, domain, message).hex(), "valid": True}
        for name, domain in domains.items()
    ]
    wrong = {
        "another domain": keys.sign(secret, keys.EPOCH_DOMAIN, message),
        "one bit changed": bytes([good[0] ^ 1]) + good[1:],
        "S not reduced": unreduced,
        "too short": good[:-1],
    }
    cases += [
        {"domain": "OPERATION", "why": why, "signature": signature.hex(), "valid": False}
        for why, signature in wrong.items()
    ]
    small = {
        "key of small order": (b"\x01" + bytes(31), b"\x01" + bytes(63)),
        "R of small order": (key, b"\xec" + b"\xff" * 30 + b"\x7f" + good[32:]),
        "key that is not canonical": (b"\xee" + b"\xff" * 30 + b"\x7f", b"\x01" + bytes(63)),
    }
    return {
        "what": "Ed25519 with domains (chapter 2). Messages and keys in hexadecimal; domains are ASCII.",
        "domains": {name: domain.decode() for name, domain in domains.items()},
        "seed": secret.hex(),
        "key": key.hex(),
        "message": message.hex(),
        "cases": cases,
        "odd": [
            {"why": why, "key": odd.hex(), "signature": s.hex(), "domain": "OPERATION", "valid": False}
            for why, (odd, s) in small.items()
        ],
    }


_WORKERS: dict[str, Any] = {
    "name": "workers",
    "members": sorted(format_operation_id(seed("member", n)) for n in range(2)),
}
_CLASSES: list[dict[str, Any]] = [
    {"by": "each", "of": [{"name": "users"}, _WORKERS]},
    {"by": "shares", "of": [{"name": "users", "share": [1, 3]}, {**_WORKERS, "share": [2, 3]}]},
]
_MANDATES: dict[str, Any] = {"term": 31_536_000, "terms": 2, "notice": 3600, "petition": ["at_least", 1, 5]}
_CHECK: dict[str, Any] = {"council": format_operation_id(seed("coalition")), "stay": 1_209_600, "questions": 3}
_REFUSED_CHARTERS: list[tuple[str, dict[str, Any]]] = [
    ("another version", {"version": 2}),
    ("a field too many", {"motto": "onwards"}),
    ("no name", {"name": ""}),
    ("a blank name", {"name": " \u2003\x1f"}),
    ("a name of 81 characters", {"name": "ü" * 81}),
    ("unknown visibility", {"visibility": "secret"}),
    ("a reason that is empty", {"size": {"min": 25, "max": 50, "reason": ""}}),
    ("smallest above largest", {"size": {"min": 40, "max": 30}}),
    ("small without a reason", {"size": {"min": 1, "max": 30}}),
    ("large with a blank reason", {"size": {"min": 30, "max": 51, "reason": " "}}),
    ("a size of 501", {"size": {"min": 30, "max": 501, "reason": "many"}}),
    ("a matter without a threshold", {"thresholds": {"adoption": ["at_least", 1, 2]}}),
    ("a threshold above the whole", {"thresholds.adoption": ["at_least", 3, 2]}),
    ("more than everybody", {"thresholds.adoption": ["more_than", 2, 2]}),
    ("a share of nothing", {"thresholds.adoption": ["at_least", 0, 2]}),
    ("removal by half", {"thresholds.removal": ["at_least", 1, 2]}),
    ("a quorum above everybody", {"ballots": {"supporters": 1, "quorum": ["at_least", 4, 3]}}),
    ("no supporters", {"ballots": {"supporters": 0, "quorum": ["at_least", 1, 2]}}),
    ("an office without a name", {"ballots.openers": ""}),
    ("an office with a long name", {"ballots.openers": "x" * 81}),
    ("an endorsement without a threshold", {"endorsement": {"notice": 0}}),
    ("an endorsement by half", {"endorsement": {"threshold": ["at_least", 1, 2], "notice": 0}}),
    ("an endorsement by more than everybody", {"endorsement": {"threshold": ["more_than", 1, 1], "notice": 0}}),
    ("an endorsement that is null", {"endorsement": None}),
    ("a check where nothing waits", {"check": _CHECK}),
    ("a check by nobody", {"endorsement": {"threshold": ["more_than", 1, 2], "notice": 0}, "check": {**_CHECK, "council": "the coalition"}}),
    ("a check with 17 questions", {"check": {**_CHECK, "questions": 17}}),
    ("classes that say nothing of how", {"ballots.classes": {"of": _CLASSES[0]["of"]}}),
    ("one class", {"ballots.classes": {"by": "each", "of": [{"name": "all"}]}}),
    ("members that are an empty list", {"ballots.classes": {"by": "each", "of": [{"name": "a", "members": []}, {"name": "b"}]}}),
    ("a class without a name", {"ballots.classes": {"by": "each", "of": [{"name": " "}, _WORKERS]}}),
    ("classes out of order", {"ballots.classes": {"by": "each", "of": [_WORKERS, {"name": "users"}]}}),
    ("two classes for everybody else", {"ballots.classes": {"by": "each", "of": [{"name": "a"}, {"name": "b"}]}}),
    ("members of two classes", {"ballots.classes": {"by": "each", "of": [{"name": "a"}, {**_WORKERS, "name": "b"}, _WORKERS]}}),
    ("members out of order", {"ballots.classes": {"by": "each", "of": [{"name": "a"}, {**_WORKERS, "members": _WORKERS["members"][::-1]}]}}),
    ("shares beside a majority in each class", {"ballots.classes": {"by": "each", "of": [{"name": "a", "share": [1, 2]}, _WORKERS]}}),
    ("shares that do not add up to 1", {"ballots.classes": {"by": "shares", "of": [{"name": "a", "share": [1, 2]}, {**_WORKERS, "share": [1, 3]}]}}),
    ("a class without a share", {"ballots.classes": {"by": "shares", "of": [{"name": "a", "share": [1, 1]}, _WORKERS]}}),
    ("a petition above everybody", {"mandates": {**_MANDATES, "petition": ["more_than", 1, 1]}}),
    ("mandates without a term", {"mandates": {**_MANDATES, "term": 0}}),
    ("no mandates, but null", {"mandates": None}),
    ("unknown tellers", {"tellers": "5"}),
    ("no duration for motions", {"durations.motion_epochs": 0}),
    ("extensions without length", {"durations.extension": 0}),
    ("storage below a mebibyte", {"limits.storage": 2**20 - 1}),
    ("no rules", {"rules": []}),
    ("no version among the rules", {"rules": ["folkmoot/secret/1"]}),
    ("longer than 8,192 bytes", {"purpose": "水" * 2000, "size": {"min": 1, "max": 50, "reason": "水" * 500}, "name": "水" * 80, "template": "水" * 40, "rules": ["folkmoot/1"] * 32}),
]  # fmt: skip


def _describe_refused_charter(plain: dict[str, Any], why: str, **changed: Any) -> dict[str, str]:
    data = {**plain}
    for name, value in changed.items():
        field, _, inner = name.partition(".")
        data[field] = {**data[field], inner: value} if inner else value
    try:
        parse_charter(data)
    except Malformed as error:
        return {"why": why, "encoded": encode(data).hex(), "rule": error.rule}
    raise AssertionError(f"taken for a charter: {why}")


def charters_vector() -> dict[str, Any]:
    """Return the vector of charters: the templates and variants of them, invalid charters, and thresholds."""
    valid = [create_charter(kind, "Mill Lane", "to decide together", rules=["folkmoot/1"]) for kind in TEMPLATES]
    valid += [
        create_charter(
            "commune", "Mill Lane", "to decide in classes", ballots={"classes": classes}, rules=["folkmoot/1"]
        )
        for classes in _CLASSES
    ]
    valid.append(create_charter("commune", "Mill Lane", "to send delegates", mandates=_MANDATES, rules=["folkmoot/1"]))
    endorsement = {"threshold": ["more_than", 1, 2], "notice": 1_209_600}
    valid.append(create_charter("federation", "The valley", "to agree", endorsement=endorsement, rules=["folkmoot/1"]))
    valid.append(
        create_charter(
            "federation", "The valley", "to be checked", endorsement=endorsement, check=_CHECK, rules=["folkmoot/1"]
        )
    )
    thresholds = [Threshold("at_least", 2, 3), Threshold("more_than", 1, 2), Threshold("at_least", 1, 1)]
    plain = valid[0].data()
    refused = [_describe_refused_charter(plain, why, **changed) for why, changed in _REFUSED_CHARTERS]
    return {
        "what": "Charters (chapter 6) with their encoding and digest; charters that are refused, and `rule`, the first that they break; and how many are needed of how many.",
        "charters": [
            {"charter": jsonable(c.data()), "encoded": c.encode().hex(), "digest": c.digest().hex()} for c in valid
        ],
        "refused": refused,
        "needed": [
            {"threshold": [t.sort, t.a, t.b], "of": total, "needed": t.needed(total)}
            for t in thresholds
            for total in (1, 2, 3, 25, 50)
        ],
    }


def _build_history() -> tuple[World, list[tuple[str, Envelope]]]:
    """Return a council with a long history, and operations that must not enter its log, each with a description."""
    world = World(charter=small_charter(rules=[FIRST_RULES]))
    ada, ben, cyd, dan = world.founder, Person("Ben"), Person("Cyd"), Person("Dan")
    world.admit(ben, ada)
    cyd_membership = world.admit(cyd, ada, ben)
    world.admit(dan, ada, ben)
    proposal = world.proposal(ben)
    version = world.say(
        cyd, "proposal.amend", {"proposal": proposal, "replaces": proposal, "text": 0}, (proposal,), texts=("Two.",)
    )
    world.say(dan, "comment.write", {"on": version, "text": 0}, (version,), texts=("Why two?",))
    world.say(dan, "an.unknown-kind", {"what": 1})
    world.say(dan, "comment.write", {"on": 5}, (version,))
    motion = world.move(ada, {"kind": "adopt", "proposal": proposal, "version": version}, (version,))
    world.assent(ben, motion)
    taken_back = world.assent(dan, motion)
    world.say(dan, "motion.withdraw", {"assent": taken_back}, (taken_back,))
    world.assent(cyd, motion)
    world.epoch()
    world.say(dan, "member.absent", {})
    world.epoch()
    fork = world.council.heads()[0]
    removal = world.move(ada, {"kind": "remove", "membership": cyd_membership})
    world.assent(ben, removal)
    world.epoch()
    world.say(cyd, "comment.write", {"on": fork, "text": 0}, deps=(fork,), texts=("I was here.",))
    refused = [
        world.draft(seed("a stranger"), "merge", {}),
        world.draft(cyd.device_seed(), "merge", {}),
        _build_unsigned_epoch(world),
    ]
    return world, [
        *[("refused", envelope) for envelope in refused],
        ("waiting", world.draft(ada.device_seed(), "merge", {}, deps=(_write_missing_operation(world),))),
    ]


def _write_missing_operation(world: World) -> bytes:
    """Write an operation that is left out of the vector, and return its id."""
    return world.say(world.founder, "merge", {})


def _build_unsigned_epoch(world: World) -> Envelope:
    """Return the operation that publishes the next epoch, with an invalid teller's signature."""
    motion = world.move(world.founder, {"kind": "remove", "membership": world.council.id})
    world.assent(Person("Ben"), motion)
    world.assent(Person("Dan"), motion)
    record = world.council.compose()
    assert record is not None
    return build_epoch_operation(world.council, record, [(world.teller.key, bytes(64))], world.teller.seed)


def council_vector() -> dict[str, Any]:
    """Return the test vector of a whole council, with the outcome of each operation."""
    world, others = _build_history()
    hidden = set(others[-1][1].operation.deps)
    queue = [("inserted", envelope) for envelope in world.said[1:] if envelope.operation.id not in hidden]
    vector = build_council_vector(
        "A council (chapters 4 to 9): its operations in an order in which they can come, and what becomes of each. Signatures in proofs that are all zero are invalid on purpose.",
        world.said[0],
        [envelope for _, envelope in [*queue, *others]],
    )
    for (expected, _), step in zip([*queue, *others], vector["steps"][1:], strict=True):
        assert step["outcome"] == expected, (expected, step)
    return vector


def history_vectors() -> dict[str, dict[str, Any]]:
    """Return the test vectors of councils with long histories, by subject."""
    histories: dict[str, tuple[str, Callable[[], tuple[Envelope, list[Envelope]]]]] = {
        "changes": ("Every way in which members change a council (chapters 5 to 9), forks, and who was removed and writes on.", changes_history),
        "lapses": ("What is due and does not fit any more: every reason why an effect lapses (chapter 7).", lapses_history),
        "ballots": ("Ballots of several tellers (chapter 10): open, hidden, weighed, with effects, extended, lapsed.", ballots_history),
        "withdrawals": ("Ballots that are withdrawn (chapter 10): by their opener, by most members, and what cannot be.", withdrawals_history),
        "early": ("Ballots that end once all have voted (chapter 10), and words for it that have no effect.", early_close_history),
        "quick": ("Quick questions (chapter 5), with and without effect. `beside` is how they stand in the end.", quick_questions_history),
        "ideas": ("Idea questions (chapter 5), with and without effect. `beside` is which ideas take part, and what members think of them.", ideas_history),
        "lists": ("Lists that all members add to (chapter 5), with and without effect. `beside` is how their items stand in the end.", lists_history),
        "archives": ("Archives (chapter 5), with and without effect. `beside` is which text is at each place in the end.", archives_history),
        "signups": ("Sign-up lists (chapter 5), with and without effect.", signups_history),
        "surveys": ("Surveys (chapter 5), with and without effect.", surveys_history),
        "beside": ("What is said beside the state (chapter 5), with and without effect; a ballot that it changes nothing in. `beside` is what came of it.", annotations_history),
        "suggestions": ("Suggestions, likes and talks (chapter 5), with and without effect, hidden and erased. `beside` is what came of them.", suggestions_history),
        "divisions": ("Ballots with classes, in each of which there must be a majority or which have shares; elections to offices; lots (chapters 7 and 10).", member_classes_history),
        "committees": ("Committees (chapter 16): formed, changed, asked, overruled, dissolved, and what they cannot do.", committees_history),
        "floor": ("A council with the rules `folkmoot/2` (chapter 7.2), most of whose members are absent: each matter that has a floor, just below it and at it.", rules_v2_history),
        "meetings": ("Meetings (chapter 5): called, put off, held, written down and confirmed, with and without effect. `beside` is how they stand in the end.", meetings_history),
        "orders": ("Orders (chapter 5): what is offered, wanted, left open for longer and sent, with and without effect. `beside` is who gets what, and pays what.", orders_history),
        "rota": ("Tasks, lists of shifts and who takes them (chapter 5), with and without effect. `beside` is who does what in the end.", rota_history),
        "turns": ("A council with the rules `folkmoot/3` (chapter 7.6), whose teller sleeps for nights: rivals for an office, votes beside motions, what authors take back, and what an epoch has no room for.", rules_v3_history),
        "here": ("A council with the rules `folkmoot/4` (chapter 7.7): people come, go and come back while votes run, classes die out, somebody is removed; who comes back in the night of a decision, and who is elected after she came back; a close that says of people what is not so, and the way to older rules and back.", rules_v4_history),
        "rare": ("A council with the rules `folkmoot/5` (chapter 7.8), whose only teller is on now and then: votes that are extended once and then counted, texts that are erased while others adopt them, and the way to older rules and back.", rules_v5_history),
        "secret": ("Secret ballots (chapter 17): one whose first quorum falls silent, one with too few votes, a copied vote, false turns, and a result that all tellers signed and no votes say.", secret_ballots_history),
        "invalid": ("Openings, votes and messages of tellers that have no effect (chapter 10), each because of one rule, and the same without the fault.", invalid_ballots),
        "openings": ("Ballots that the charter or the state of the council does not allow (chapter 10), each because of one rule, and the same once it does.", refused_openings),
        "secret-invalid": ("Secret ballots, votes and turns that have no effect (chapter 17), each because of one rule.", invalid_secret_ballots),
        "assembly": ("An assembly (chapter 18): a second call, votes for others, a text that changed, a secret election while two of three tellers are off, and a person who leaves.", assembly_history),
        "assembly-invalid": ("Calls, openings, votes for others and messages of tellers that have no effect (chapter 18), each because of one rule.", invalid_assembly_history),
        "shares": ("A house whose owners have different shares (18.9): majorities of people, of shares and of both.", shares_history),
        "turnover": ("Ballots whose tellers change meanwhile, or whose council (chapters 7 and 10).", teller_change_history),
    }  # fmt: skip
    return {f"council-{name}": build_council_vector(what, *story()) for name, (what, story) in histories.items()}


def refusals_vector() -> dict[str, Any]:
    """Return the vector of a council that receives operations that must not enter its log."""
    what = "Operations that are refused for ever, and a rival epoch (chapters 3, 4, 5 and 7). `breaks` names the one rule that each of them breaks."
    return build_council_vector(what, *refusals())


def programs_vector() -> dict[str, Any]:
    """Return the vector of a council that receives operations from members' programs that may not write them."""
    what = "Operations by members' programs (7.8) that are refused for ever. `breaks` names the one rule that each of them breaks."
    return build_council_vector(what, *refused_programs())


def tickets_vector(version: int = NEWER_RULES_VERSION) -> dict[str, Any]:
    """Return the test vector of tickets. version: that of the ticket `newer`."""
    node = Person("Ada").node
    ticket = Ticket(
        seed("council"),
        "Mill Lane",
        seed("invitation"),
        seed("secret"),
        7,
        2,
        (TicketNode(node, ("/ip4/192.0.2.7/tcp/4747",)),),
    )
    newer = replace(ticket, version=version)
    text = format_ticket(ticket)
    index = next(i for i in range(40, 80) if text[i] != text[i + 1])
    swapped = text[:index] + text[index + 1] + text[index] + text[index + 2 :]
    return {
        "what": "A ticket (chapter 12), its data and its text, the same to a council with newer rules, other ways to write the text, and texts that must be refused.",
        "data": ticket.encode().hex(),
        "text": text,
        "newer": {"data": newer.encode().hex(), "text": format_ticket(newer)},
        "also": [text.upper(), f"{text[:30]} {text[30:]}", f"{text[:30]}-\n{text[30:]}"],
        "refused": [text[:-1], text + "0", swapped, "moot2" + text[5:], "hello"],
    }


def door_tickets_vector() -> dict[str, Any]:
    """Return the test vector of a ticket to a council under `folkmoot/7`."""
    version = get_ticket_version([DOOR_RULES])
    assert version == 7
    return tickets_vector(version) | {"what": "As `tickets.json`, but `newer` is to a council under `folkmoot/7`."}


def tally_tickets_vector() -> dict[str, Any]:
    """Return the test vector of a ticket to a council under `folkmoot/10`."""
    what = "As `tickets.json`, but `newer` is to a council under `folkmoot/10`."
    return tickets_vector(get_ticket_version([TALLY_RULES])) | {"what": what}


def federation_vector() -> dict[str, Any]:
    """Return the vector of a federation whose member councils join, send epochs, lie, are suspended and leave."""
    rng = Random(23)
    acts = [(rng.randrange(len(ACTS)), rng.randrange(256), rng.randrange(256), rng.randrange(256)) for _ in range(30)]
    valley = run_steps(
        [
            (0, 0, 0, 0),
            (0, 1, 0, 0),
            (2, 0, 1, 0),
            (3, 0, 0, 0),
            (2, 1, 1, 0),
            (3, 0, 1, 0),
            (7, 0, 0, 3),
            (9, 0, 0, 0),
            *acts,
        ]
    )
    what = "A council in which others sit (chapter 15): applications, seats, what was carried by whom, false epochs, replacements, suspensions."
    return build_council_vector(what, valley.parent.said[0], valley.pool.values())


def instructions_vector() -> dict[str, Any]:
    """Return the vector of a federation's ballot in which a council overrules its delegate and recalls her."""
    sitting = FederationBallot()
    sitting.says("no")
    sitting.instruct(allowed=["yes", "abstain"])
    sitting.instruct(split=[[1, 2, "yes"], [1, 4, "no"]])
    recall = {"kind": "recall", "parent": sitting.parent.council.id, "person": sitting.ben.key}
    decide(sitting.child, sitting.people, recall)
    sitting.bring()
    sitting.tells()
    assert sitting.answers() == {"voted": 5, "yes": "1/2", "no": "17/4"}
    what = "A ballot in which another council has a seat (chapter 15): its delegate casts, it instructs its seat twice, recalls her, and its node tells so."
    said = sitting.parent.said
    return build_council_vector(what, said[0], said[1:])


def reviews_vector() -> dict[str, Any]:
    """Return the vector of a federation whose decisions a coalition reviews, including the limits of that review."""
    what = "A council that a coalition checks (15.8): questions, one too many; a second reading, and another that is none; a text that was in force before anything was said of it; a charter that names the coalition no more, and waits for its answer too."
    return build_council_vector(what, *reviews_history())


def endorsement_vector() -> dict[str, Any]:
    """Return the test vector of a federation's texts that wait until the communes endorse them."""
    what = "A council that refers what it adopts to those that sit in it (15.5, 15.6): a text that they endorse, its next version that they do not, one about a matter that one of them handed up, and a charter."
    return build_council_vector(what, *endorsements_history())


# When a teller confirms votes is its own choice. In the published vectors, it always collects them for ten seconds.
_fixed_receipt_time = mock.patch.object(BallotTasks, "_get_receipt_time", lambda self, ballot, oldest: oldest + 10_000)
_fixed_receipt_interval = mock.patch("folkmoot_protocol.council.teller_tasks.ballots.RECEIPT_INTERVAL", 10_000)


@default_rules("folkmoot/1")  # so that a new version of the rules changes no file
@_fixed_receipt_time
@_fixed_receipt_interval
def build_files() -> dict[str, str]:
    """Return the text of each file with test vectors, by file name."""
    builders = {
        "codec": codec_vector, "ids": ids_vector, "keys": signatures_vector, "operations": envelopes_vector, "charter": charters_vector,
        "council": council_vector, "tickets": tickets_vector, "tickets-door": door_tickets_vector, "seats": light_clients_vector, "federation": federation_vector, "federation-ballot": instructions_vector, "federation-endorsement": endorsement_vector, "federation-check": reviews_vector, "counting": counting_vector, "counting-lots": long_lots_vector, "bundles": bundles_vector,
        "traces": traces_vector, "papers": carried_texts_vector, "shapes": bodies_vector, "secret": secret_ballot_vector, "units": currencies_vector, "council-book": accounts_vector, "council-silence": unconfirmed_vector, "council-refused": refusals_vector, "council-programs": programs_vector, "foundings": foundings_vector, "frames": frames_vector,
        "council-ballot-rules": ballot_rules_vector, "council-secret-rules": secret_rules_vector, "council-epoch-rules": epoch_rules_vector, "council-order-rules": order_rules_vector, "council-group": group_rules_vector,
        "shapes-draft": draft_bodies_vector, "shapes-resume": resume_bodies_vector, "shapes-pass": pass_bodies_vector, "shapes-plan": plan_bodies_vector, "shapes-until": until_bodies_vector, "federation-passes": passes_vector, "shapes-convene": convene_bodies_vector, "shapes-assembly": assembly_bodies_vector, "charter-assembly": assembly_charters, "certificates-assembly": assembly_certificates,
        "certificates-door": door_certificates_vector, "certificates-door-forged": forged_certificates_vector, "traces-door": door_traces_vector, "traces-door-forged": forged_traces_vector,
        "certificates-door-assembly": door_assemblies_vector, "certificates-door-edges": recount_edges_vector, "traces-door-edges": trace_edges_vector, "traces-answers": answer_traces_vector, "traces-leads": lead_traces_vector,
        "shapes-recount": recount_bodies_vector, "tickets-tallies": tally_tickets_vector, "traces-tallies": tally_traces_vector,
    }  # fmt: skip
    vectors = {name: make() for name, make in (builders | RULE_COUNCILS).items()} | history_vectors()
    vectors |= build_convened_vectors()
    vectors["certificates"] = certificates_vector(vectors)
    return {f"{name}.json": _to_json(vector) for name, vector in vectors.items()}


def _to_json(vector: dict[str, Any]) -> str:
    return json.dumps({"version": 1, **vector}, indent=1, ensure_ascii=False) + "\n"


@default_rules("folkmoot/1")
@_fixed_receipt_time
@_fixed_receipt_interval
def _build_selected_files(prefixes: tuple[str, ...]) -> dict[str, str]:
    builders = {
        "frames": frames_vector,
        "shapes": bodies_vector,
        "shapes-draft": draft_bodies_vector,
        "shapes-resume": resume_bodies_vector,
        "shapes-pass": pass_bodies_vector,
        "shapes-plan": plan_bodies_vector,
        "shapes-until": until_bodies_vector,
        "federation-passes": passes_vector,
        "tickets-door": door_tickets_vector,
        "certificates-door": door_certificates_vector,
        "traces-door": door_traces_vector,
        "certificates-door-assembly": door_assemblies_vector,
        "certificates-door-edges": recount_edges_vector,
        "certificates-door-forged": forged_certificates_vector,
        "traces-door-edges": trace_edges_vector,
        "traces-door-forged": forged_traces_vector,
        "traces-answers": answer_traces_vector,
        "traces-leads": lead_traces_vector,
        "shapes-recount": recount_bodies_vector,
        "tickets-tallies": tally_tickets_vector,
        "traces-tallies": tally_traces_vector,
        **RULE_COUNCILS,
    }
    files = {f"{name}.json": _to_json(make()) for name, make in builders.items() if name.startswith(prefixes)}
    return files or sys.exit(f"Give no name, or the beginning of one of these: {', '.join(builders)}.")


if __name__ == "__main__":
    add_new_kinds()
    for name, text in (_build_selected_files(tuple(sys.argv[1:])) if sys.argv[1:] else build_files()).items():
        (FOLDER / name).write_text(text)
