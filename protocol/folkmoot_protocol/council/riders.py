"""Decide whether a rider applies: an operation that takes effect with a text, such as a list of shifts (5)."""

from collections.abc import Mapping
from typing import Any

from .assembly.item_ballot import ItemBallot
from .rules import Rules
from .voting.ballot import Ballot

__all__ = ["list_deciding_operations"]


def list_deciding_operations(adoption: Mapping[str, Any], rules: Rules, ballots: Mapping[bytes, Ballot]) -> list[bytes]:
    """List the operations that must all build on a rider, so that it is adopted with its text.

    adoption: the effect `adopt` in an epoch's record.
    rules: those under which that epoch was made.
    """
    decision = adoption.get("ballot", adoption["reason"])
    if not rules.riders_known_to_all:
        return [decision]
    ballot = ballots.get(decision)
    if isinstance(ballot, ItemBallot) and not ballot.agenda_item.changeable:
        return [ballot.body.call]  # Members rely on the invitation when they stay away or give a proxy.
    # Every vote builds on its ballot, but an assent to a twin need not build on the motion.
    return [decision, *adoption.get("assents", ())]
