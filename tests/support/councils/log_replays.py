"""Check that a council's state does not depend on how a node came by its log."""

from collections.abc import Sequence
from random import Random

from folkmoot.engine.councils.state_cache import pack_state, unpack_state
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.operation_delivery import build_replica, comparable_state

__all__ = ["assert_replays_agree"]


def assert_replays_agree(log: Sequence[Envelope], order: Random) -> None:
    """Compare three nodes: one extends its previews, one computes them afresh and restarts often, one gets any order.

    log: operations in an order in which they can be inserted, beginning with the founding.
    """
    founding, *rest = log
    running, restarted = build_replica(founding), build_replica(founding)
    for envelope in rest:
        running.insert(envelope, verified=True)
        restarted.insert(envelope, verified=True)
        restarted.fold.unabsorbed.clear_previews()
        if order.random() < 0.1:
            restarted, _ = unpack_state(pack_state(restarted, ()))
        assert _read_preview(running) == _read_preview(restarted)
    shuffled = rest + order.sample(rest, len(rest) // 3)
    order.shuffle(shuffled)
    assert comparable_state(running) == comparable_state(restarted)
    assert comparable_state(running) == comparable_state(build_replica(founding, shuffled))


def _read_preview(council: Council) -> tuple[object, ...]:
    counts = {id: council.count(motion) for id, motion in council.pending().motions.items()}
    return council.digest(), council.coming(), council.coming_effects(), counts
