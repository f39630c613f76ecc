"""*Those who vote decide*: the terms that a council can choose if few of its members take part.

They belong together. With a low quorum alone, a handful could decide overnight, so ballots last longer. Removals and
changes of the charter need only more than half, so that the council can still repair itself when people drift away.
"""

from collections.abc import Mapping
from typing import Any, Final

from folkmoot_protocol.council.charter import Charter
from folkmoot_protocol.time_units import DAY_SECONDS

OFFERED_FROM: Final = 12
"""The number of members from which the choice is offered."""


def build_voters_terms() -> dict[str, Any]:
    """Return what the choice sets, as section of a charter -> field -> value."""
    return {
        "ballots": {"quorum": ["at_least", 1, 5]},
        "durations": {"notice": 4 * DAY_SECONDS},
        "thresholds": {"charter": ["more_than", 1, 2], "removal": ["more_than", 1, 2]},
    }


def let_voters_decide(charter: Mapping[str, Any]) -> dict[str, Any]:
    """Return a charter, as plain data, with the terms of the choice and no other change."""
    return {**charter, **{part: {**charter[part], **terms} for part, terms in build_voters_terms().items()}}


def has_low_quorum(charter: Charter) -> bool:
    """Return whether a ballot counts if fewer than half of the members vote."""
    return 2 * charter.ballots.quorum.a < charter.ballots.quorum.b


def is_choice_suitable(charter: Charter) -> bool:
    """Return whether the choice is meant for a council with this charter.

    Its price is stated in people, so it is not for councils of delegates, shares or classes. Under rules without a
    door, a low quorum would give a few more power than that price says.
    """
    counts_people = charter.shares is None and charter.ballots.classes is None
    is_common = charter.template == "federation" or charter.endorsement is not None
    return counts_people and not is_common and charter.behaviour.one_door


def is_choice_offered(charter: Charter, members: int) -> bool:
    """Return whether to suggest the choice to a council with this many members, present or expected."""
    return is_choice_suitable(charter) and members >= OFFERED_FROM and not has_low_quorum(charter)
