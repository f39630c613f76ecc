"""Planted faults that the simulator must detect. Each breaks the protocol in one way."""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from dataclasses import replace
from typing import Any, Final
from unittest.mock import patch

from folkmoot_protocol.council import charter
from folkmoot_protocol.council.teller_tasks import base as deeds
from folkmoot_protocol.council.teller_tasks import close_agreements
from folkmoot_protocol.council.voting import ballot_closing, ballot_result, certificate, decision_record
from folkmoot_protocol.tellers.agreement_steps import AgreementProgress

from .node import Node

__all__ = ["BUGS"]

Bug = Callable[[], AbstractContextManager[Any]]


@contextmanager
def plant_small_quorum() -> Iterator[None]:
    """Plant a fault: a decision needs one teller less than it should."""
    smaller = {name: replace(p, q=p.q - 1) for name, p in charter.TELLER_PROFILES.items() if p.f}
    with patch.dict(charter.TELLER_PROFILES, smaller):
        yield


@contextmanager
def plant_no_lock() -> Iterator[None]:
    """Plant a fault: a teller that has committed itself to a value (a precommit) still votes for other values."""
    recall = AgreementProgress.recall

    def careless(step: AgreementProgress) -> None:
        recall(step)
        step.lock = None

    with patch.object(AgreementProgress, "recall", careless):
        yield


@contextmanager
def plant_forgetting() -> Iterator[None]:
    """Plant a fault: a teller that restarts does not read its earlier operations."""
    start, recall = Node.start, AgreementProgress.recall
    known: dict[bytes, set[bytes]] = {}

    def forget(node: Node) -> None:
        start(node)
        if node.seed is not None:
            known[node.key] = set(node.receipts)

    def careless(step: AgreementProgress) -> None:
        forgotten = known.get(step.key, set())
        messages = step.agreement.messages_by_teller.get(step.key, [])
        step.agreement.messages_by_teller[step.key] = [message for message in messages if message.id not in forgotten]
        recall(step)
        step.agreement.messages_by_teller[step.key] = messages

    with patch.object(Node, "start", forget), patch.object(AgreementProgress, "recall", careless):
        yield


@contextmanager
def plant_mixed_rounds() -> Iterator[None]:
    """Plant a fault: signatures do not contain their round, so that those from several rounds count together."""
    message_of = decision_record.decision_message

    def without_round(record: bytes, round: int) -> bytes:
        return message_of(record, 0)

    with (
        patch.object(ballot_closing, "decision_message", without_round),
        patch.object(ballot_result, "decision_message", without_round),
        patch.object(close_agreements, "decision_message", without_round),
        patch.object(certificate, "decision_message", without_round),
    ):
        yield


@contextmanager
def plant_minimal_proposal() -> Iterator[None]:
    """Plant a fault: a proposal includes the vote lists of only a quorum of tellers, even if the proposer has more."""
    select_closes = close_agreements.select_closes

    def few(instance: Any) -> dict[bytes, bytes]:
        closes = select_closes(instance)
        return {teller: closes[teller] for teller in sorted(closes)[: instance.agreement.context.q]}

    with patch.object(close_agreements, "select_closes", few):
        yield


@contextmanager
def plant_false_attendance() -> Iterator[None]:
    """Plant a fault: a teller always claims that it closed a ballot in time, in contact with enough other tellers."""
    init = deeds.TellerAction.__init__

    def boast(deed: Any, kind: str, body: dict[str, Any], *more: Any, **fields: Any) -> None:
        init(deed, kind, {**body, "attended": True} if kind == "teller.close" else body, *more, **fields)

    with patch.object(deeds.TellerAction, "__init__", boast):
        yield


BUGS: Final[dict[str, Bug]] = {
    "small quorum": plant_small_quorum,
    "no lock": plant_no_lock,
    "forgetting": plant_forgetting,
    "mixed rounds": plant_mixed_rounds,
    "just enough": plant_minimal_proposal,
    "always there": plant_false_attendance,
}
