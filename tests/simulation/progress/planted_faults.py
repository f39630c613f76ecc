"""Faults that are planted in the product, to show that each law of the stories can fail."""

from collections.abc import Callable
from contextlib import AbstractContextManager
from dataclasses import replace
from typing import Any, Final
from unittest.mock import patch

from folkmoot.views.messages.failure_reasons import BALLOT_WITHDRAWN
from folkmoot.views.queries.ballots import ballot_states
from folkmoot_protocol.council import charter
from folkmoot_protocol.council.core import CoreCouncil
from folkmoot_protocol.council.teller_tasks import opening_secret_votes
from folkmoot_protocol.council.teller_tasks.accepting_ballots import AcceptanceTasks
from folkmoot_protocol.council.teller_tasks.close_agreements import CloseAgreements
from folkmoot_protocol.council.teller_tasks.epochs import EpochTasks
from folkmoot_protocol.council.teller_tasks.opening_secret_votes import OpeningTasks
from folkmoot_protocol.council.teller_tasks.votes_in_time import VotesInTime
from folkmoot_protocol.council.voting import ballot_count
from folkmoot_protocol.council.voting.ballot import Ballot
from tests.simulation.count.planted_bugs import plant_forgetting

__all__ = ["FAULTS"]

Patch = AbstractContextManager[Any]


def _wrap(owner: Any, name: str, faulty: Callable[..., Any]) -> Patch:
    """Replace a function or method with `faulty`, which gets the original one before the arguments."""
    original = getattr(owner, name)
    return patch.object(owner, name, lambda *arguments, **options: faulty(original, *arguments, **options))


def _lose_boxes() -> Patch:
    """A teller has lost the boxes of hidden votes when it wants to open them."""

    def open_without_boxes(opened, votes, ballot, *more):
        ballot.boxes.clear()
        return opened(votes, ballot, *more)

    return _wrap(VotesInTime, "opened", open_without_boxes)


def _withhold_certificates() -> Patch:
    """Tellers agree on a result, but do not publish it."""
    return patch.object(CloseAgreements, "certify", lambda *_: None)


def _blame_withdrawal() -> Patch:
    """Every ballot that lapses is said to have been withdrawn."""
    return _wrap(ballot_states, "find_void_reason", lambda find, *arguments: find(*arguments) and BALLOT_WITHDRAWN)


def _ignore_motions() -> Patch:
    """Tellers only sign an epoch while a ballot's result waits for one."""

    def act_for_ballots(deed, tasks, now):
        council = tasks.council
        results = {id for id, ballot in council.ballot_box.ballots.items() if ballot.final is not None}
        return deed(tasks, now) if any(id not in council.head.decided for id in results) else None

    return _wrap(EpochTasks, "deed", act_for_ballots)


def _publish_endless_keys() -> Patch:
    """A teller never has enough keys for secret ballots."""
    return patch.object(opening_secret_votes, "SPARE_KEYS", 1_000_000)


def _digest_arrival_order() -> Patch:
    """A council's state includes the order in which its operations arrived."""
    return _wrap(CoreCouncil, "data", lambda data, council: [data(council), list(council.dag.ids)])


def _keep_dropped_operations() -> Patch:
    """A ballot keeps what it has learned from operations that the log drops."""
    return patch.object(Ballot, "discard", lambda *_: None)


def _publish_one_key_per_start() -> Patch:
    """A teller publishes only one key for secret ballots until it is restarted."""

    def stop_after_first_key(ahead, tasks, passed):
        has_published = bool(tasks._fresh)
        return (action for action in ahead(tasks, passed) if action.kind != "teller.key" or not has_published)

    return _wrap(OpeningTasks, "ahead", stop_after_first_key)


def _halve_quorum() -> Patch:
    """Two of four tellers are a quorum and none is thought to lie, so each half can decrypt its own set of votes."""
    return patch.dict(charter.TELLER_PROFILES, {"4": replace(charter.TELLER_PROFILES["4"], q=2, f=0)})


def _misread_votes() -> Patch:
    """Every decrypted vote is read as a yes."""
    return patch.object(ballot_count, "decode_secret_choice", lambda *_: "yes")


def _offer_void_ballots() -> Patch:
    """A node offers a vote in every ballot that has not ended."""
    return patch.object(ballot_states, "find_void_reason", lambda *_: None)


def _join_any_ballot() -> Patch:
    """A teller joins a ballot once more tellers have accepted it than could lie under the ballot's own profile."""
    return _wrap(
        AcceptanceTasks,
        "joins",
        lambda joins, tasks, ballot, now: joins(tasks, ballot, now) or len(ballot.accepts) > ballot.profile.f,
    )


FAULTS: Final[dict[str, Callable[[], Patch]]] = {
    "lost boxes": _lose_boxes,
    "no certificates": _withhold_certificates,
    "false reason": _blame_withdrawal,
    "motions ignored": _ignore_motions,
    "endless keys": _publish_endless_keys,
    "arrival order": _digest_arrival_order,
    "nothing undone": _keep_dropped_operations,
    "one key per start": _publish_one_key_per_start,
    "forgetting": plant_forgetting,
    "half a quorum": _halve_quorum,
    "misread votes": _misread_votes,
    "void ballots offered": _offer_void_ballots,
    "any ballot joined": _join_any_ballot,
}
"""The name of a fault -> a function that returns a context in which it is planted."""
