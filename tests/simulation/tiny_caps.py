"""Let a seed choose tiny values for the node's internal caps. Those on which nodes must agree stay as they are."""

from random import Random

from tests.support.replication.small_caps import BYTES_BEFORE_GREETING, GREETING_EPOCHS, LIMBO

_P2P = "folkmoot.engine.p2p."
_COUNCILS = "folkmoot.engine.councils."

_ALWAYS_LOWERED = {
    LIMBO: (1, 2, 4),
    GREETING_EPOCHS: (2, 3, 4),
    BYTES_BEFORE_GREETING: (1000, 10_000),
    _COUNCILS + "signature_pool.JOB_SIZE": (2, 4, 8),
    _COUNCILS + "batch_intake.MAX_BATCH": (8, 16),  # It has to be a multiple of `JOB_SIZE`.
}
_SOMETIMES_LOWERED = {
    "folkmoot_protocol.log.dag._MAX_UNLISTED": (2, 5),
    "folkmoot_protocol.log.causal_order._MAX_REMEMBERED": (1, 2),
    "folkmoot_protocol.log.waiting_operations.WaitingQueue.__init__.__defaults__": ((2, 1 << 20, 3, 1 << 20),),
    _P2P + "sync_messages.MAX_IDS": (3, 8),
    _P2P + "sync_messages.MAX_NAMED_IDS": (2, 5),
    _P2P + "sync_messages.MAX_SERVED": (1, 2),
    _P2P + "sync_messages.BATCH_BYTES": (900, 3000),
    _P2P + "sync_session._FIRST_BATCH_BYTES": (300,),
    _P2P + "sync_session._READ_BATCH_SIZE": (2, 5),
    _P2P + "sync_session.MAX_COMPARISON": (4096,),
    _P2P + "sync_initiator._WINDOW": (1, 2),
    _P2P + "sync._MAX_OWN_SESSIONS": (1, 2),
    _P2P + "sync._MAX_SESSIONS": (2, 4),
    _P2P + "push_queue.MAX_QUEUE_BYTES": (1000, 5000),
    _P2P + "push_queue._MAX_KNOWN_IDS": (2, 8),
    _COUNCILS + "council_reader.CouncilReader.list_missing_attachments.__defaults__": ((2,), (3,)),
    _COUNCILS + "event_feed._MAX_WAITING_EVENTS": (1, 3),
    _COUNCILS + "state_cache._MIN_OPERATIONS": (10,),
    _COUNCILS + "replay._CHUNK_SIZE": (7, 16),
    _COUNCILS + "replay_cache._MIN_OPERATIONS": (2,),
    "folkmoot.engine.storage.store._MAX_CACHED_TEXTS": (2,),
}
"""One tiny cap can keep another from being reached, so a seed lowers only about half of these."""


def draw_caps(seed: int) -> dict:
    """Return the caps of a seed, for `lower_caps`."""
    chance = Random(f"caps {seed}")
    chosen = {name: values for name, values in _SOMETIMES_LOWERED.items() if chance.random() < 0.5}
    return {name: chance.choice(values) for name, values in (_ALWAYS_LOWERED | chosen).items()}
