"""Remember since when this node can offer the newest rules, so that this is news to members only once."""

from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.council.rules import NEWEST_RULES

_FACT: Final = f"offers:{NEWEST_RULES}"


def record_rules_offer(store: Store, now: int) -> None:
    """Record the time (ms) of this start, unless the node has started with the newest rules before."""
    if store.load_fact(_FACT) is None:
        store.save_fact(_FACT, b"%d" % now)


def find_offer_time(service: CouncilSource) -> int | None:
    """Return the time (ms) that `record_rules_offer` has recorded, if any."""
    stored = service.load_fact(_FACT)
    return None if stored is None else int(stored)
