"""The reading passes that name this node, and the logs that it has *borrowed* with them."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Set
from typing import Final, Literal

from folkmoot.engine.councils.reading_passes import MAX_AHEAD_MS, NODES_PER_WITNESS, load_passes, save_passes
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.support.reading_pass import ReadingPass, Verdict
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.light_client.mandate import Mandate

_FACT_NAME: Final = "own reading passes"
_CONFIRMATIONS_FACT: Final = "own reading confirmations"


class OwnPasses:
    """The passes that delegates have given to this node.

    clock: returns ms since 1970. on_change: called after a pass was added.
    """

    def __init__(
        self,
        store: Store,
        councils: Mapping[bytes, Council],
        node: bytes,
        clock: Callable[[], int],
        on_change: Callable[[], None],
    ) -> None:
        self._store = store
        self._councils = councils
        self._node = node
        self._clock = clock
        self._on_change = on_change
        self._passes: dict[tuple[bytes, bytes], ReadingPass] = {}
        """(council, delegate's key) -> her latest pass. Ended ones stay, since they mark the log as borrowed."""
        self._confirmations: list[ReadingPass] = []
        self.answers: Final[dict[bytes, dict[bytes, Verdict | Literal["asked", "outdated"]]]] = {}
        """Council -> peer -> how it has answered these passes."""
        self.ask_soon: Callable[[], None] = lambda: None
        """Shows the passes to peers again, because a person is waiting. The network sets it."""

    def load(self) -> None:
        """Load the saved passes."""
        self._passes = {(one.council, one.signer): one for one in load_passes(self._store, _FACT_NAME)}
        self._confirmations = load_passes(self._store, _CONFIRMATIONS_FACT)

    def find(self, council: bytes, key: bytes) -> ReadingPass | None:
        """Return the latest pass of the delegate with this key, even if it has ended.

        One from a clock that was ahead is left out: other nodes ignore it, and no later one could be signed.
        """
        own_pass = self._passes.get((council, key))
        return own_pass if own_pass is not None and own_pass.issued <= self._clock() + MAX_AHEAD_MS else None

    def list_mandates(self) -> Iterator[tuple[Council, bytes, Mandate]]:
        """Yield `(child, parent's id, mandate)` for the running mandates in the logs that this node may read.

        A borrowed log only counts while a mandate beneath it does: no one sends it the epoch that ends the pass.
        """
        now = self._clock()
        reached = [one for one in self._councils.values() if one.entitled(self._node)]
        for child in reached:
            for id, mandate in sorted(child.head.mandates.items()):
                if now <= mandate.until:
                    yield child, id, mandate
                    own_pass = self.find(id, mandate.delegates[0][1])
                    parent = self._councils.get(id)
                    if (
                        own_pass
                        and now <= own_pass.until
                        and parent is not None
                        and all(one is not parent for one in reached)
                    ):
                        reached.append(parent)

    def list_current(self) -> Iterator[tuple[Council, ReadingPass]]:
        """Yield the passes and withdrawals of sitting delegates, each after the council that she represents."""
        for child, id, mandate in self.list_mandates() if self._passes else ():
            if (own_pass := self.find(id, mandate.delegates[0][1])) is not None:
                yield child, own_pass

    def has_pass(self, council: bytes) -> bool:
        """Return whether this node has a valid pass for a council, as far as it can tell by itself."""
        return any(
            own_pass.council == council and self._clock() <= own_pass.until for _, own_pass in self.list_current()
        )

    def may_fetch_from(self, council: bytes, peer: bytes) -> bool:
        """Return whether to ask a peer for a borrowed log. Asking shows it the ids of the operations that are here.

        A copy that does not know the delegate yet may not know the peer either.
        """
        copy = self._councils.get(council)
        if copy is None:
            return True
        for child, own_pass in self.list_current():
            if own_pass.council != council:
                continue
            if peer in child.head.listed() and own_pass.signer not in copy.head.devices_ever:
                return True
            if any(teller.node == peer for teller in child.head.tellers) or copy.entitled(peer):
                return True
        return False

    def list_borrowed(self) -> Set[bytes]:
        """Return the ids of the councils whose logs are only here because of a pass, which may have ended."""
        here = {id for id, _ in self._passes if id in self._councils}
        return {id for id in here if not self._councils[id].entitled(self._node)}

    def add(self, own_pass: ReadingPass) -> None:
        """Save a sitting delegate's pass for this node, or its withdrawal. Raise `Refused` for any other."""
        now = self._clock()
        earlier = self.find(own_pass.council, own_pass.signer)
        keys = {mandate.delegates[0][1] for _, id, mandate in self.list_mandates() if id == own_pass.council}
        if own_pass.node != self._node:
            raise Refused("reading-pass", "This reading pass is for another computer. Sign one for this computer.")
        if own_pass.signer not in keys or not own_pass.is_signed():
            raise Refused("reading-pass", "This reading pass was not signed by a sitting delegate.")
        if (
            own_pass.issued > now + MAX_AHEAD_MS
            or 0 < own_pass.until < now
            or (earlier and own_pass.rank < earlier.rank)
        ):
            raise Refused("reading-pass", "This reading pass is not valid now. Sign a new one.")
        self._passes[own_pass.council, own_pass.signer] = own_pass
        save_passes(self._store, _FACT_NAME, self._passes.values())
        if own_pass != earlier:
            self.answers.pop(own_pass.council, None)
        self._on_change()
        self.ask_soon()

    def list_confirmations(self, council: bytes) -> list[ReadingPass]:
        """List the latest passes of witnesses for this node, which it shows together with its delegate's."""
        return [one for one in self._confirmations if one.council == council]

    def add_confirmations(self, council: bytes, passes: Iterable[ReadingPass]) -> None:
        """Save those of the passes that a witness has signed for this node. A forged one would get it blocked."""
        witnesses = {
            key for child, own_pass in self.list_current() if own_pass.council == council for key in child.head.listed()
        }
        before = self.list_confirmations(council)
        mine = (one for one in passes if (one.council, one.node) == (council, self._node) and one.signer in witnesses)
        new = [one for one in mine if one not in before and one.is_signed()]
        timely = (one for one in (*before, *new) if one.issued <= self._clock() + MAX_AHEAD_MS)
        latest = {one.signer: one for one in sorted(timely, key=lambda one: one.rank)}
        after = sorted(latest.values(), key=lambda one: one.rank)[-NODES_PER_WITNESS:]
        if set(after) != set(before):
            self._confirmations = [one for one in self._confirmations if one.council != council] + after
            save_passes(self._store, _CONFIRMATIONS_FACT, self._confirmations)
