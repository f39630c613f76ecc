"""Invitations to join a council, the join requests that use them, and which of these requests the log keeps."""

from collections.abc import Iterable
from typing import Any

from sortedcontainers import SortedList

from ...log.dag import Dag
from ...log.operation import Operation
from ..operations.kinds import Choose, Invite
from .write_access import Standing, Standings

__all__ = ["Invitations"]


class Invitations:
    """An index of one council's invitations and the join requests that use each.

    It decides which requests the log keeps: for each invitation, only as many as it has uses.
    """

    def __init__(self, dag: Dag, standings: Standings) -> None:
        self._dag = dag
        self._standings = standings
        self.invites: dict[bytes, Invite | Choose] = {}
        """Every invitation by a member's device, whether the log keeps it or not."""
        self._requests: dict[bytes, Any] = {}  # Maps an invitation to a SortedList of `(request id, row)`.

    def add_request(self, operation: Operation, deps: list[int], epoch: int, standing: Standing) -> int:
        """Insert a request to join and return its row in the log.

        The log keeps only as many requests for an invitation as it has uses: those with the lowest ids.

        deps: the rows of the operations on which the request builds.
        epoch: the number of the latest epoch among these.
        standing: the right to write that the invitation gives.
        """
        invitation = operation.deps[0]
        uses = self.invites[invitation].uses
        requests = self._requests.setdefault(invitation, SortedList())
        rank = requests.bisect_left((operation.id, 0))
        is_root = rank < uses and self._keeps_requests(invitation)
        row = self._dag.add(operation, deps, epoch, standing.number, is_root)
        requests.add((operation.id, row))
        if rank < uses < len(requests):
            self._dag.set_root(requests[uses][1], False)
        return row

    def _keeps_requests(self, invitation: bytes) -> bool:
        """Return whether the log keeps the join requests that use an invitation, even if nothing refers to them.

        False if the invitation's author published it only after losing the right to write to the log. Otherwise a
        removed member could fill the log with any number of invitations and requests.
        """
        row = self._dag.rows[invitation]
        until = self._standings.all[self._dag.standing[row]].until
        return until is None or self._dag.absorbed[row] <= until

    def close(self, ended: Iterable[int]) -> None:
        """Stop keeping the join requests for invitations whose authors have just lost the right to write to the log.

        Nothing is deleted here: the log may drop these requests later, if no operation that it keeps refers to them.
        Requests stay if an epoch included their invitation before the right ended.

        ended: the `Standing.number` of each right to write that has ended, such as that of a removed member's device.
        """
        ended_numbers = set(ended)
        for invitation, requests in self._requests.items():
            row = self._dag.rows.get(invitation)
            if row is not None and self._dag.standing[row] in ended_numbers and not self._keeps_requests(invitation):
                for _, request in requests[: self.invites[invitation].uses]:
                    self._dag.set_root(request, False)

    def forget(self) -> None:
        """Update the index of join requests by invitation: remove the requests that are no longer in the log."""
        for requests in self._requests.values():
            for entry in [entry for entry in requests if entry[0] not in self._dag]:
                requests.remove(entry)
