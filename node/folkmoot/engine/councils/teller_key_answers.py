"""Keep what other nodes have answered when they were asked for their teller keys.

The log cannot show that a key belongs to a node, since any key can claim any node. An answer can, because it came over
that node's authenticated connection. It is no offer to count, and gives the node no rights.
"""

from collections.abc import Awaitable, Callable, Sequence

from folkmoot.engine.storage.store import Store
from folkmoot_protocol.council.operations.kinds import TellerKeys


class TellerKeyAnswers:
    """The teller key that each node has named as its own. A node has the same one in all councils.

    node: this node's key.
    teller: this node's teller key.
    on_change: called after a new answer.
    """

    def __init__(self, store: Store, node: bytes, teller: bytes | None, on_change: Callable[[], None]) -> None:
        self._store = store
        self._node = node
        self._teller = teller
        self._on_change = on_change
        self.fetch: Callable[[Sequence[TellerKeys], bool], Awaitable[None]] | None = None
        """Does the work of `ask`. None while this node has no network."""

    def find(self, node: bytes) -> bytes | None:
        """Return the teller key of this node, or the one that another node has named. None if it has not answered."""
        return self._teller if node == self._node else self._store.load_fact(_name_fact(node))

    def note(self, node: bytes, key: bytes) -> None:
        """Save a node's answer."""
        if self.find(node) != key:
            self._store.save_fact(_name_fact(node), key)
            self._on_change()

    async def ask(self, tellers: Sequence[TellerKeys], *, is_typed: bool = False) -> None:
        """Ask the nodes of these tellers, and wait some seconds at most. `find` then has the answers that came.

        is_typed: whether the administrator has entered their addresses. Otherwise only public ones are dialled.
        """
        if self.fetch is not None:
            await self.fetch(tellers, is_typed)


def _name_fact(node: bytes) -> str:
    return f"teller key of {node.hex()}"
