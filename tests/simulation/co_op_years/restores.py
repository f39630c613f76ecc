"""Restore a co-op's server during its year. Phones sign the lost entries again, and the originals come back later."""

from collections.abc import Mapping
from random import Random
from typing import Any

from folkmoot.features.year.duplicates_queries import list_duplicates
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.log.operation import Draft, Envelope
from tests.life.commune import MemoryService
from tests.support.accounts.desks import ADA

from .co_op import BEN, CoOp
from .laws import Breaches, find_differences

_SEEDS = {who.device(): who.device_seed() for who in (ADA, BEN)}


class Restores:
    """Backs up, restores and brings the originals back, again and again. The seed decides between which steps."""

    def __init__(self, co_op: CoOp, seed: int) -> None:
        self._co_op = co_op
        self._world = co_op.world
        self._random = Random(f"restores {seed}")
        self._backup = 0
        self._lost = list[Envelope]()

    def advance(self) -> Breaches:
        """Perhaps take the next turn, and require that the treasurer sees the same accounts afterwards."""
        if self._random.random() < 0.4:
            return
        if self._lost:
            yield from self.finish()
        elif self._backup:
            yield from self._compare_around(self._restore)
        else:
            self._backup = len(self._world.said)
            self._write_merge()  # No phone has the teller's operation, so nothing that builds on it can be resent.

    def finish(self) -> Breaches:
        """Bring back the originals that are still away."""
        yield from self._compare_around(self._bring_back)

    def _compare_around(self, turn) -> Breaches:
        before = self._read_accounts()
        turn()
        if differences := find_differences(self._read_accounts(), before):
            yield "restored", f"{turn.__name__}: {differences}"

    def _read_accounts(self):
        figures = self._co_op.read_balances()
        figures["entries"] = len(self._co_op.list_bookings())
        figures["waiting"] = len(self._world.council.book.waiting())
        figures["duplicates"] = len(list_duplicates(self._world.council, self._co_op.service))
        return figures

    def _restore(self) -> None:
        world = self._world
        founding, *kept = world.said[: self._backup]
        self._lost = world.said[self._backup :]
        self._backup = 0
        world.council = Council.found(founding)
        world.said = [founding]
        self._co_op.service = MemoryService(world)
        for envelope in kept:
            world.insert(envelope)
        for _ in range(self._random.choice((0, 3))):  # This decides whether copies or originals come first.
            self._write_merge()
        for envelope in self._lost:
            if envelope.operation.author in _SEEDS:
                self._sign_again(envelope)

    def _sign_again(self, envelope: Envelope) -> None:
        old = envelope.operation
        body = _rename(old.body, self._co_op.copies)
        named = [body.get("on"), *body.get("entries", ()), *(entry for entry, _ in body.get("marks", ()))]
        heads = self._world.council.draft(tuple(filter(None, named)))
        draft = Draft(old.council, old.author, heads.depth, heads.deps, old.time, old.kind, body, envelope.contents)
        copy = draft.signed(_SEEDS[old.author])
        self._world.insert(copy)
        self._co_op.copies[old.id] = copy.operation.id

    def _bring_back(self) -> None:
        for envelope in self._lost:
            self._world.insert(envelope)
        self._lost = []
        self._write_merge()  # Comparisons are cached by the last operation.

    def _write_merge(self) -> None:
        self._world.insert(self._world.draft(self._world.teller.seed, "merge", {}))


def _rename(value: Any, copies: Mapping[bytes, bytes]) -> Any:
    if isinstance(value, dict):
        return {name: _rename(item, copies) for name, item in value.items()}
    if isinstance(value, list):
        return [_rename(item, copies) for item in value]
    return copies.get(value, value)
