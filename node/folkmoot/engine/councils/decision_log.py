"""Write a line to the node's log whenever a council has decided something.

The line has ids and the kinds of changes, but no names or texts: the log is not secret, and nothing is erased from it.
"""

import logging
from collections import Counter

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.event_feed import MissedEvents
from folkmoot_protocol.council.operation_outcomes import EpochEntered
from folkmoot_protocol.ids import format_operation_id

log = logging.getLogger("folkmoot.decisions")


async def log_decisions(service: CouncilService) -> None:
    """Log each new epoch of all councils that changes something, until the node stops."""
    with service.subscribe(subjects={EpochEntered}) as feed:
        async for item in feed:
            if isinstance(item, MissedEvents):
                log.info("Some decisions may be missing from this log. To list all: moot council epochs")
            elif isinstance(item.event, EpochEntered) and item.event.effects:
                kinds = Counter(effect["kind"] for effect in item.event.effects)
                changes = ", ".join(kind if count == 1 else f"{kind} ({count})" for kind, count in kinds.items())
                log.info("Council %s, epoch %d: %s", format_operation_id(item.council), item.event.number, changes)
