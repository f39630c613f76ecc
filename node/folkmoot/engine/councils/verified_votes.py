"""Cache which encrypted votes are valid, since verifying a hundred old ballots would take a minute at each start.

A vote's validity depends only on the operations in the log, like that of a signature, so the cached result is trusted
in the same way.
"""

from collections.abc import Iterable, Mapping
from typing import Final

from folkmoot.engine.councils.event_feed import FeedEvent
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import OperationAdded

_ENTRY_BYTES: Final = 33  # A 32-byte id, and one byte that says whether the vote is valid.


def _get_fact_name(council: bytes) -> str:
    return f"checked-votes:{council.hex()}"


def load_verified_votes(store: Store, council: Council) -> None:
    """Load into a council which of its encrypted votes are known to be valid, so that they are not verified again."""
    raw = store.load_fact(_get_fact_name(council.id)) or b""
    for offset in range(0, len(raw), _ENTRY_BYTES):
        council.ballot_box.checked[raw[offset : offset + 32]] = raw[offset + 32] == 1


def save_verified_votes(
    store: Store, councils: Mapping[bytes, Council], events: Iterable[tuple[bytes, Iterable[FeedEvent]]]
) -> None:
    """Save which encrypted votes are valid, for each council in which a ballot's result has arrived.

    events: (council id, its new events).
    """
    for council, new_events in events:
        checked = councils[council].ballot_box.checked
        if checked and any(
            isinstance(event, OperationAdded) and event.kind == "teller.certify" for event in new_events
        ):
            store.save_fact(
                _get_fact_name(council), b"".join(id + bytes([is_valid]) for id, is_valid in checked.items())
            )
