"""Offer *Those who vote decide* to a council, on any page that uses the macro in voters_decide.html."""

from typing import NamedTuple

from folkmoot.engine.councils.founding_rules import is_founding_charter
from folkmoot.engine.councils.voters_decide import let_voters_decide
from folkmoot.views.messages.motions.charter_prices import ChoicePrices, describe_prices
from folkmoot.views.queries.members.margin import find_margin
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.operations.kinds import CharterChange
from folkmoot_protocol.ids import format_operation_id


class VotersOffer(NamedTuple):
    """The prices of the choice, and the id of the open motion for it, if there is one."""

    prices: ChoicePrices
    motion: str | None


def find_voters_offer(visit: Visit) -> VotersOffer | None:
    """Return the offer, or None if it does not suit the council, or the council is new or cannot change its charter."""
    council = visit.council
    charter = visit.council.coming().charter
    if council.head.forming or council.head.seats or is_founding_charter(charter):
        return None
    if (prices := describe_prices(charter, len(council.head.members), visit.names.language)) is None:
        return None
    margin = find_margin(council, visit.service.clock())
    if margin is not None and "charter" in margin.blocked:
        return None
    effect = CharterChange(let_voters_decide(charter.data()), charter.digest())
    motions = (id for id, motion in council.pending().motions.items() if motion.effect == effect and motion.assents)
    return VotersOffer(prices, next(map(format_operation_id, motions), None))
