from typing import Any

import pytest

from folkmoot_protocol.council.operations.assemblies import ASSEMBLY_KINDS
from folkmoot_protocol.council.operations.ballots import BALLOT_KINDS
from folkmoot_protocol.council.operations.base import Body
from folkmoot_protocol.council.operations.kinds import (
    OPERATION_KINDS,
    Erasure,
    Move,
    Remove,
    Request,
    TellerKeys,
    is_node_proven,
    parse_body,
)
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import Content, Draft
from tests.support.councils.small_councils import Person, Teller, World, attachment, seed, small_charter
from tests.support.harness.table_tests import for_each_row
from tests.vectors.operation_bodies import build_smallest_body

ID = seed("an id")
SEAL = bytes(64)
ADA = Person("Ada")
TEXT, PART = attachment("text"), Content(b"", b"\x80")
HALL = Teller("hall").keys(ID)
WORLD = World()
FOUND = WORLD.said[0].operation.body

BODIES: list[tuple[str, dict[str, Any]]] = [
    ("council.found", FOUND),
    ("council.invite", {"key": ID, "uses": 50}),
    ("council.invite", {"key": ID, "uses": 1, "expires": 0}),
    ("council.uninvite", {"invitation": ID}),
    (
        "council.request",
        {**ADA.enrolment(ID), **ADA.listing(ID), "addresses": ["/dns4/a/tcp/1"], "name": 0, "letter": 0},
    ),
    ("council.request", ADA.enrolment(ID)),
    ("council.choose", {"person": ID}),
    ("council.accept", {**ADA.enrolment(ID), "context": ID, "name": 0}),
    ("council.epoch", {"number": 1, "record": 1, "signatures": 1}),
    ("motion.move", {"effect": {"kind": "admit", "request": ID}}),
    ("motion.move", {"effect": {"kind": "remove", "membership": ID}, "reason": 0}),
    ("motion.move", {"effect": {"kind": "charter", "charter": small_charter().data(), "replaces": ID}}),
    ("motion.move", {"effect": {"kind": "tellers", "profile": "1", "tellers": [HALL], "replaces": ID}}),
    ("motion.move", {"effect": {"kind": "rekey", "membership": ID, "replaces": ID, **ADA.enrolment(ID)}}),
    ("motion.move", {"effect": {"kind": "adopt", "proposal": ID, "version": ID}}),
    ("motion.move", {"effect": {"kind": "adopt", "proposal": ID, "version": ID, "replaces": ID}}),
    ("motion.move", {"effect": {"kind": "erase", "operation": ID, "attachment": 63}}),
    ("motion.assent", {"motion": ID}),
    ("motion.withdraw", {"assent": ID}),
    ("member.leave", {"grant": SEAL}),
    ("member.absent", {}),
    ("member.return", {}),
    ("device.enrol", {"membership": ID, "device": ID, "grant": SEAL, "possession": SEAL}),
    ("program.enrol", {"membership": ID, "device": ID, "kinds": ["comment.write"], "grant": SEAL, "possession": SEAL}),
    ("device.revoke", {"membership": ID, "device": ID, "grant": SEAL}),
    ("app.say", {"on": ID, "version": ID, "word": "note", "title": 0}),
    ("node.enrol", {"node": ID, "possession": SEAL, "addresses": []}),
    ("node.revoke", {"node": ID}),
    ("proposal.open", {"title": 0, "text": 0, "files": [0, 0]}),
    ("proposal.amend", {"proposal": ID, "replaces": ID, "text": 0, "title": 0, "note": 0, "files": []}),
    ("proposal.withdraw", {"proposal": ID}),
    ("comment.write", {"on": ID, "text": 0}),
    ("talk.erase", {"operation": ID, "attachments": [0, 7]}),
    ("merge", {}),
    ("replacement.offer", {"record": 1}),
    ("replacement.sign", {"offer": ID, "signature": SEAL}),
    ("motion.move", {"effect": {"kind": "join", "parent": ID}}),
    ("motion.move", {"effect": {"kind": "part", "parent": ID}}),
    ("motion.move", {"effect": {"kind": "seat", "application": ID}}),
    ("motion.move", {"effect": {"kind": "suspend", "seat": ID, "suspended": True}}),
    ("motion.move", {"effect": {"kind": "believe", "seat": ID, "epoch": ID}}),
    ("motion.move", {"effect": {"kind": "recall", "parent": ID, "person": ID}}),
    (
        "motion.move",
        {"effect": {"kind": "instruct", "parent": ID, "ballot": ID, "split": [[1, 2, "yes"], [1, 3, [[0]]]]}},
    ),
    ("motion.move", {"effect": {"kind": "instruct", "parent": ID, "ballot": ID, "allowed": ["yes", None]}}),
    ("seat.tell", {"ballot": ID, "seat": ID}),
    ("trace.bring", {"ballot": ID, "trace": 1}),
    (
        "motion.move",
        {
            "effect": {
                "kind": "mandate",
                "parent": ID,
                "delegates": [{"person": ID, "device": ID, "grant": SEAL, "possession": SEAL}],
                "since": 0,
                "until": 1,
            }
        },
    ),
    ("seat.apply", {"founding": 1, "epochs": 1, "letter": 0}),
    ("seat.carry", {"seat": ID, "epochs": 1}),
    ("seat.carry", {"seat": ID, "epochs": 1, "after": ID}),
    ("talk.touch", {"on": ID, "touched": True, "text": 0}),
    ("talk.hide", {"on": ID, "hidden": True, "reason": 0}),
    ("talk.summary", {"on": ID, "text": 0, "replaces": ID}),
    ("talk.deed", {"on": ID, "does": True, "by": "2027-03-01", "again": "2027-06-01", "stands": "going", "text": 0}),
    ("talk.rule", {"on": ID, "rule": True}),
    ("talk.names", {"on": ID, "names": 0}),
    ("talk.edit", {"on": ID, "text": 0}),
    ("proposal.suggest", {"on": ID, "text": 0, "title": 0, "note": 0}),
    ("talk.draft", {"on": ID, "draft": True}),
    ("talk.like", {"on": ID, "likes": True}),
    ("talk.about", {"council": ID, "on": ID}),
    ("talk.pass", {"council": ID, "on": ID, "source": ID, "seat": ID, "name": 0, "text": 0}),
    ("talk.open", {"title": 0, "text": 0, "files": [0]}),
    (
        "book.entry",
        {
            "day": "2027-03-01",
            "unit": "min",
            "lines": [["member", ID, 60], ["ours", b"", -60]],
            "text": 0,
            "files": [0],
            "heading": "repairs",
            "on": ID,
            "mark": ID,
        },
    ),
    ("book.sign", {"entries": [ID], "no": True}),
    (
        "book.bill",
        {"day": "2027-03-01", "unit": "EUR", "paid": 1, "by": ID, "text": 0, "files": [0], "heading": "food", "on": ID},
    ),
    ("book.receipt", {"on": ID, "files": [0]}),
    ("book.mark", {"marks": [[ID, ID]]}),
    ("book.close", {"on": ID, "balances": ID, "after": ID, "entries": [ID]}),
    ("book.until", {"day": "2027-12-31"}),
    ("book.gift", {}),
    ("teller.entries", {"entries": [ID], "at": 1}),
    ("book.even", {"day": "2027-03-01", "unit": "EUR", "gives": [[ID, ID, 1]]}),
    ("order.open", {"title": 0, "until": 1, "money": "EUR", "text": 0, "articles": [["Flour", "kg", 2749, 25, 0]]}),
    ("order.longer", {"order": ID, "until": 2}),
    ("order.say", {"order": ID, "wants": [[0, 5, 8]]}),
    ("order.sent", {"order": ID, "says": [ID], "besides": 500}),
    ("order.came", {"order": ID, "came": [[0, 24, 2800]], "besides": 500}),
    ("quick.ask", {"title": 0, "until": 1, "answers": ["2027-03-01 19:00"], "days": True, "several": True}),
    ("quick.say", {"ask": ID, "says": [[0, "if need be"]]}),
    ("quick.end", {"ask": ID, "back": True}),
    ("topic.ask", {"title": 0, "until": 1, "text": 0, "files": [0], "from": ID}),
    ("topic.idea", {"ask": ID, "title": 0, "text": 0, "files": [0], "from": [ID]}),
    ("topic.mark", {"ask": ID, "marks": [[ID, "if need be"]]}),
    ("topic.end", {"ask": ID, "back": True}),
    ("topic.hide", {"on": ID, "hidden": True, "reason": 0}),
    ("list.add", {"to": "shopping", "title": 0}),
    ("list.mark", {"item": ID, "state": "taken"}),
    ("survey.ask", {"title": 0, "statements": ["The last bus waits", "Bicycles ride free"], "until": 1, "text": 0}),
    ("survey.end", {"ask": ID, "back": True}),
    ("survey.sum", {"ask": ID, "seat": ID, "founding": 1, "epochs": 1, "record": 1, "signatures": 1, "opening": 1}),
    ("meet.call", {"at": 1, "title": 0, "on": ID}),
    ("meet.say", {"on": ID, "at": 1, "says": "from home"}),
    ("meet.point", {"title": 0, "text": 0}),
    ("meet.note", {"on": ID, "text": 0, "about": ID, "replaces": ID}),
    ("meet.hold", {"on": ID, "begun": 1, "ended": 2, "people": [17, 3]}),
    ("meet.attest", {"on": ID, "held": ID, "saw": ID}),
    ("rota.task", {"task": "Cooking", "days": [0, 6], "people": 2, "weeks": 2, "since": "2027-03-01"}),
    ("rota.say", {"task": "Cooking", "was": "heavy", "can": "rather not"}),
    ("rota.part", {"quarters": 2, "away": [["2027-03-01", "2027-03-07"]]}),
    ("rota.week", {"never": [1]}),
    (
        "rota.list",
        {
            "on": ID,
            "day": "2027-03-01",
            "days": 28,
            "tasks": [["Cooking", "heavy"]],
            "people": [[ID, 112]],
            "shifts": [[0, 0, 0], [7, 0]],
        },
    ),
    ("rota.swap", {"list": ID, "shift": 1}),
    ("rota.take", {"swap": ID}),
]
BODIES += [
    (kind, build_smallest_body(sort))
    for kind, sort in OPERATION_KINDS.items()
    if kind not in {*BALLOT_KINDS, *ASSEMBLY_KINDS, *(kind for kind, _ in BODIES)}
]


def parse(kind: str, body: dict[str, Any]) -> Body | None:
    """Read the body of an operation of this kind. The operation has a text at index 0 and other data at index 1."""
    draft = Draft(WORLD.council.id, ADA.device(), 1, (WORLD.council.id,), 0, kind, body, (TEXT, PART))
    return parse_body(draft.signed(ADA.device_seed()).operation)


@for_each_row(("kind", "body"), BODIES)
def test_bodies_are_restored_from_their_data(kind: str, body: dict[str, Any]) -> None:
    parsed = parse(kind, body)
    assert type(parsed) is OPERATION_KINDS[kind]
    assert parsed.data() == body


def test_an_unknown_kind_has_no_body() -> None:
    assert parse("garden.plan", {"beds": 3}) is None


@for_each_row(("kind", "body"), BODIES)
def test_unknown_and_missing_fields_are_refused(kind: str, body: dict[str, Any]) -> None:
    with pytest.raises(Malformed, match="does not fit its kind") as caught:
        parse(kind, {**body, "more": 1})
    assert caught.value.rule == "body"
    required = [field for field in OPERATION_KINDS[kind].__struct_fields__ if _is_required(kind, field)]
    for field in required:
        with pytest.raises(Malformed):
            parse(kind, {name: value for name, value in body.items() if name != field})


def _is_required(kind: str, field: str) -> bool:
    body_type = OPERATION_KINDS[kind]
    defaults = body_type.__struct_defaults__
    return body_type.__struct_fields__.index(field) < len(body_type.__struct_fields__) - len(defaults)


@for_each_row(
    ("kind", "body"),
    [
        ("council.invite", {"key": ID[:-1], "uses": 1}),
        ("council.invite", {"key": ID + b"a", "uses": 1}),
        ("council.invite", {"key": "a" * 32, "uses": 1}),
        ("council.invite", {"key": ID, "uses": 0}),
        ("council.invite", {"key": ID, "uses": 51}),
        ("council.invite", {"key": ID, "uses": True}),
        ("council.invite", {"key": ID, "uses": "1"}),
        ("council.invite", {"key": ID, "uses": 1, "expires": -1}),
        ("council.invite", {"key": ID, "uses": 1, "expires": 1 << 63}),
        ("council.request", {**ADA.enrolment(ID), "grant": bytes(63)}),
        ("council.request", {**ADA.enrolment(ID), "addresses": [""]}),
        ("council.request", {**ADA.enrolment(ID), "addresses": ["a" * 257]}),
        ("council.request", {**ADA.enrolment(ID), "addresses": ["a"] * 17}),
        ("council.request", {**ADA.enrolment(ID), "addresses": [b"a"]}),
        ("council.epoch", {"number": 0, "record": 1, "signatures": 1}),
        ("council.epoch", {"number": 1 << 32, "record": 1, "signatures": 1}),
        ("motion.move", {"effect": None}),
        ("motion.move", {"effect": {}}),
        ("motion.move", {"effect": {"kind": "crown", "king": ID}}),
        ("motion.move", {"effect": {"kind": "admit"}}),
        ("motion.move", {"effect": {"kind": "admit", "request": ID, "membership": ID}}),
        ("motion.move", {"effect": {"kind": "charter", "charter": [], "replaces": ID}}),
        ("motion.move", {"effect": {"kind": "tellers", "profile": "1", "tellers": [], "replaces": ID}}),
        ("motion.move", {"effect": {"kind": "tellers", "profile": "1", "tellers": [HALL] * 11, "replaces": ID}}),
        ("motion.move", {"effect": {"kind": "erase", "operation": ID, "attachment": 64}}),
        ("node.enrol", {"node": ID, "possession": SEAL, "addresses": None}),
        ("proposal.open", {"title": 0, "text": 0, "files": [0] * 17}),
        ("talk.erase", {"operation": ID, "attachments": []}),
        ("talk.erase", {"operation": ID, "attachments": [-1]}),
        ("merge", {"a": 1}),
    ],
)
def test_bodies_that_do_not_fit_their_kind_are_refused(kind: str, body: dict[str, Any]) -> None:
    with pytest.raises(Malformed) as caught:
        parse(kind, body)
    assert caught.value.rule == "body"


@for_each_row(
    ("kind", "body"),
    [
        ("comment.write", {"on": ID, "text": 1}),  # a part
        ("comment.write", {"on": ID, "text": 2}),  # out of range
        ("proposal.open", {"title": 0, "text": 0, "files": [0, 1]}),
        ("proposal.amend", {"proposal": ID, "replaces": ID, "text": 0, "note": 5}),
        ("motion.move", {"effect": {"kind": "remove", "membership": ID}, "reason": 1}),
        ("council.epoch", {"number": 1, "record": 0, "signatures": 1}),  # an attachment
        ("council.epoch", {"number": 1, "record": 1, "signatures": 2}),
        ("replacement.offer", {"record": 0}),
    ],
)
def test_an_index_must_refer_to_content_of_the_right_type(kind: str, body: dict[str, Any]) -> None:
    with pytest.raises(Malformed, match="refers to an attachment that does not exist") as caught:
        parse(kind, body)
    assert caught.value.rule == "body"


def test_an_erasure_names_contents_of_another_operation() -> None:
    body = parse("talk.erase", {"operation": ID, "attachments": [40]})
    assert isinstance(body, Erasure)
    assert body.attachments == [40]


def test_effects_are_distinguished_by_their_kind() -> None:
    body = parse("motion.move", {"effect": {"kind": "remove", "membership": ID}})
    assert isinstance(body, Move)
    assert body.effect == Remove(ID)


def test_a_key_proof_is_valid_for_one_context_only() -> None:
    body = parse("council.request", {**ADA.enrolment(ID), **ADA.listing(ID)})
    assert isinstance(body, Request)
    assert body.proven(ID)
    assert not body.proven(seed("another id"))
    keys = TellerKeys(HALL["key"], HALL["node"], HALL["possession"])
    assert keys.proven(ID)
    assert not keys.proven(seed("another id"))


def test_a_node_is_listed_only_with_its_own_proof() -> None:
    proof = ADA.listing(ID)["node_possession"]
    assert is_node_proven(ID, None, None)
    assert is_node_proven(ID, ADA.node, proof)
    assert not is_node_proven(ID, ADA.node, None)
    assert not is_node_proven(ID, None, proof)
    assert not is_node_proven(ID, Person("Ben").node, proof)
