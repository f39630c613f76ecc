"""Refuse a founder's batch unless the next epoch would be exactly the planned start."""

from collections.abc import Sequence

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.errors import Refused
from folkmoot.views.messages.effects import describe_effect
from folkmoot.views.messages.failure_reasons import describe_failure
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.federation.federation_start import plan_start
from folkmoot.views.queries.federation.founder_decisions import OWN_ACTS
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.seats import find_applicant
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.kinds import Leave, Move, parse_body
from folkmoot_protocol.council.operations.seats import SeatChild
from folkmoot_protocol.log.operation import Envelope


def check_start(local: NodeContext, council: Council, batch: Sequence[Envelope]) -> None:
    """Raise `Refused` unless a batch is the present plan, and the next epoch would apply all of it and nothing else."""
    _check_plan(local, council, batch)
    trial = _copy_council(local.service, council)
    for envelope in batch:
        if not isinstance(trial.insert(envelope), InsertedOperation):
            raise _build_lapse("one of its steps is not valid here")
    epoch = trial.compose()
    ids = [envelope.operation.id for envelope in batch]
    entries = [entry for entry in (() if epoch is None else epoch.effects) if entry["kind"] not in OWN_ACTS]
    for entry in entries:
        if entry.get("reason") not in ids:
            words = describe_effect(local.service, council, PeopleNames(local.service, council), entry)
            raise Refused(
                "start-further",
                f"Nothing was started, because this would be recorded too: {words}. Withdraw your agreement to that, and start again.",
            )
        if entry["kind"] == "lapse":
            raise _build_lapse(describe_failure(entry["why"]))
    if epoch is None or epoch.state.waiting() or [entry["reason"] for entry in entries] != ids:
        raise _build_lapse("its steps would not all take effect together")


def _check_plan(local: NodeContext, council: Council, batch: Sequence[Envelope]) -> None:
    bodies = [parse_body(envelope.operation) for envelope in batch]
    effects = [body.effect for body in bodies if isinstance(body, Move)]
    links = [find_applicant(council.pending(), one.application) for one in effects if isinstance(one, SeatChild)]
    plan = plan_start(local, council, [link.council for link in links if link is not None])
    has_planned_effects = [encode(effect.data()).hex() for effect in effects] == plan.effects
    has_planned_kinds = [type(body) for body in bodies] == [*(Move for _ in effects), Leave]
    # A storage limit could refuse an operation with attachments after the ones before it were stored.
    has_attachments = any(envelope.operation.contents for envelope in batch)
    if not has_planned_effects or not has_planned_kinds or has_attachments:
        raise Refused("start-changed", "Nothing was started, because the plan has changed. Check it, and start again.")
    if plan.obstacle is not None:
        raise Refused("start-size", f"This federation starts with {plan.minimum} to {plan.maximum} councils.")


def _copy_council(service: CouncilService, council: Council) -> Council:
    founding, *rest = service.list_envelopes(council.id)
    copy = Council.found(founding, verified=True, choices=council.choices)
    assert isinstance(copy, Council), "the same operation founded the original"
    for envelope in rest:
        copy.insert(envelope, verified=True)
    return copy


def _build_lapse(reason: str) -> Refused:
    return Refused("start-lapse", f"Nothing was started: {reason}. You can still let the councils in one by one.")
