"""Keep a teller from signing a rival of an epoch that a parent council has, and this node has lost.

Such a rival would split the seat: the parent would take none of the council's later decisions.
"""

from collections.abc import Callable, Collection

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.lost_epochs import LostEpochs, list_lost_epochs
from folkmoot.engine.storage.store import Store
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id


class ParentGuard:
    """Knows which parents a teller has heard from since it began to wait, and which epochs only they have.

    is_recovering: returns whether the teller still waits for its own operations in a council.
    is_enabled: False if the node has no administrator who could end a wait.
    """

    def __init__(
        self, service: CouncilService, store: Store, is_recovering: Callable[[bytes], bool], *, is_enabled: bool
    ) -> None:
        self._service = service
        self._store = store
        self._is_recovering = is_recovering
        self._is_enabled = is_enabled
        self._synced_parents: set[bytes] = set()

    def _is_guarding(self, council: bytes) -> bool:
        loaded = self._service.councils.get(council)
        return self._is_enabled and loaded is not None and self._service.node in _list_teller_nodes(loaded)

    def _list_parents(self, council: bytes) -> list[bytes]:
        return sorted(self._service.get_council(council).head.parents) if self._is_guarding(council) else []

    def forget_syncs(self, council: bytes) -> None:
        """Require a new sync of each parent of a council."""
        self._synced_parents.difference_update(self._list_parents(council))

    def handle_synced(self, parent: bytes, peer: bytes) -> None:
        """Record that this node has all operations of a council that `peer` has."""
        if peer in _list_teller_nodes(self._service.get_council(parent)):
            self._synced_parents.add(parent)

    def list_unheard(self, council: bytes, *, restored: bool) -> list[bytes]:
        """Return the parents of a council whose logs may be outdated here.

        restored: whether the database is known to be old. Only then do parents count that have not seated the council.
        """
        unheard = []
        for id in self._list_parents(council):
            parent = self._service.councils.get(id)
            if parent is None or not parent.entitled(self._service.node):
                is_awaited = restored and id not in self._synced_parents
            elif _list_teller_nodes(parent) == {self._service.node}:
                is_awaited = self._is_recovering(id)
            else:
                is_awaited = id not in self._synced_parents
            if is_awaited:
                unheard.append(id)
        return unheard

    def list_lost(self, council: bytes) -> list[LostEpochs]:
        """Return the parents' chains that continue the council's own, unless the administrator has given them up.

        Only the present tellers, or the members, can have begun such a chain.
        """
        if not self._is_guarding(council):
            return []
        child = self._service.get_council(council)
        agreed = child.ballot_box.epochs.get(child.head.digest)
        return [
            lost
            for lost in list_lost_epochs(self._service, child)
            if not lost.is_split
            # One of several tellers could show an epoch to the parent alone. The others have to finish it at home.
            and not (agreed is not None and lost.tip.digest in agreed.records)
            and self._store.load_fact(lost.given_up_fact) is None
        ]

    def give_up(self, council: bytes, digests: Collection[bytes]) -> None:
        """Stop waiting for the lost chains that end in these digests."""
        for lost in self.list_lost(council):
            if lost.tip.digest in digests:
                self._store.save_fact(lost.given_up_fact, b"")
                self._service.signal_change()

    def get_name(self, parent: bytes) -> str:
        """Return a parent's name, or its id if its log is not here."""
        loaded = self._service.councils.get(parent)
        return format_operation_id(parent) if loaded is None else collapse_spaces(loaded.charter.name)


def _list_teller_nodes(council: Council) -> set[bytes]:
    return {teller.node for teller in council.head.tellers}
