"""Tests of operations whose attachments are in an unusual order, or whose bodies name positions that do not exist.

The author of an operation chooses these positions, so no reader may assume them.
"""

from pathlib import Path
from typing import Any

import pytest

from folkmoot.views.queries.councils import list_rival_epochs
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.federation.trace_legs import _build_leg
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.light_client.log_audit import LogAudit
from folkmoot_protocol.light_client.survey_sums import read_certified_sums
from folkmoot_protocol.light_client.trace_leg import read_traced_council
from folkmoot_protocol.log.operation import MAX_PARTS, Content, Draft, Envelope, decode_envelope
from folkmoot_protocol.tellers.signatures import pack_signatures
from tests.support.councils.small_councils import World, attachment
from tests.support.federations.certified_surveys import CHOICES, SURVEY, run_survey
from tests.unit.engine.councils.test_branch_evidence import start_service

from .test_rival_epochs import make_rival_epochs


def rewrite(world: World, envelope: Envelope, contents: tuple[Content, ...], **fields: Any) -> Envelope:
    """Return a copy of an operation with other attachments and fields, signed by the council's teller."""
    old, teller = envelope.operation, world.teller
    draft = Draft(old.council, teller.key, old.depth, old.deps, old.time, old.kind, {**old.body, **fields}, contents)
    return draft.signed(teller.seed)


def reorder_epoch(world: World, epoch: Envelope) -> Envelope:
    """Return a valid copy of an epoch, in which a deleted text and a spare part precede the signatures
    and the record.
    """
    record, signatures = (Content(b"", data) for data in epoch.parts())
    contents = (attachment("deleted"), Content(b"", b"spare"), signatures, record)
    return rewrite(world, epoch, contents, record=3, signatures=2).bare()


@pytest.mark.trio
async def test_a_teller_cannot_hide_a_rival_epoch_by_reordering_its_parts(tmp_path: Path) -> None:
    world, _, first, rival = make_rival_epochs()
    world.insert(first)
    service = start_service(tmp_path / "store.db")
    await service.submit([envelope.encode() for envelope in world.said])
    await service.submit([reorder_epoch(world, rival).encode()], b"s" * 32)
    listed = list_rival_epochs(service, service.get_council(world.council.id))
    assert [epoch.number for epoch in listed] == [world.council.head.number]


@pytest.mark.trio
async def test_an_epoch_with_reordered_parts_can_be_proved_to_other_councils(tmp_path: Path) -> None:
    world, _, usual, _ = make_rival_epochs()
    reordered = reorder_epoch(world, usual)
    assert isinstance(world.insert(reordered), InsertedOperation)
    service = start_service(tmp_path / "store.db")
    await service.submit([envelope.encode() for envelope in world.said])
    assert service.get_epoch_parts(world.council.id, reordered.operation.id) == usual.parts()

    load = {envelope.operation.id: envelope for envelope in world.said}.__getitem__
    leg = _build_leg(world.council, load, {world.council.head.number}, set(), ballot=None)
    assert leg.epochs[-1][:2] == usual.parts()
    assert not isinstance(read_traced_council(leg), Refusal)

    audit = LogAudit(world.said[0])
    assert [audit.take(envelope) for envelope in world.said[1:]] == [None] * (len(world.said) - 1)
    assert audit.chain.tip.digest == world.council.head.digest


@pytest.mark.parametrize("position", [-2, -9, 9, [0], "0", False])
def test_an_audit_refuses_an_epoch_whose_record_has_no_valid_position(position: object) -> None:
    world, _, epoch, _ = make_rival_epochs()
    audit = LogAudit(world.said[0])
    for envelope in world.said[1:]:
        audit.take(envelope)
    parts = tuple(Content(b"", data) for data in epoch.parts())
    assert isinstance(audit.take(rewrite(world, epoch, parts, record=position)), Refusal)
    assert audit.take(epoch) is None


def test_a_survey_result_whose_title_has_a_negative_position_is_refused() -> None:
    world, proof = run_survey(*CHOICES)
    for position in (-1, -9):
        opening = rewrite(world, decode_envelope(proof.opening), (attachment(SURVEY.title),), title=position)
        record = encode({**decode(proof.record, MAX_PARTS), "ballot": opening.operation.id})
        signature = sign(world.teller.seed, DECISION_DOMAIN, decision_message(record, 0))
        signatures = pack_signatures(0, [(world.teller.key, signature)])
        forged = proof._replace(record=record, signatures=signatures, opening=opening.encode())
        refusal = read_certified_sums(SURVEY, world.council.id, forged)
        assert isinstance(refusal, Refusal)
        assert refusal.rule == "survey-question"
        untitled = SURVEY._replace(title="")
        assert read_certified_sums(untitled, world.council.id, forged) == refusal, "a missing title is not an empty one"
