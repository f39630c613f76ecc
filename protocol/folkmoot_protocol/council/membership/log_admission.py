"""Check whether an operation can enter the log.

Its position must be valid, and its author must have the right to write there.
"""

from collections.abc import Sequence

from ...errors import Malformed, Refusal
from ...log.dag import Dag
from ...log.operation import Operation
from ..charter import Charter
from ..operation_outcomes import KnownOperation, RefusedOperation, WaitingOperation
from ..operations.kinds import REQUEST_KINDS, Accept, Choose, Invite, parse_body
from .invitations import Invitations
from .write_access import Standing, Standings

__all__ = ["LogAdmission"]


class LogAdmission:
    """Checks operations before they enter a council's log: signature, dependencies, and the right to write."""

    def __init__(
        self, council: bytes, dag: Dag, standings: Standings, invitations: Invitations, charters: Sequence[Charter] = ()
    ) -> None:
        self._charters = charters
        self._council = council
        self._dag = dag
        self._standings = standings
        self._invitations = invitations

    def place(
        self, operation: Operation, *, verified: bool
    ) -> tuple[list[int], int] | KnownOperation | WaitingOperation | RefusedOperation:
        """Return where an operation attaches to the log, or that it is already known, has to wait, or is refused.

        The position is `(indexes in the log of the operations on which it directly builds, epoch number)`. The epoch is
        the latest one on which it builds.

        verified: True to skip the check of its signature.
        """
        if operation.id in self._dag.rows:
            return KnownOperation()
        if operation.council != self._council:
            return RefusedOperation(Refusal("council", "the operation belongs to another council."))
        missing = self._dag.missing(operation)
        if missing:
            return WaitingOperation(missing)
        if not verified and not operation.signed():
            return RefusedOperation(Refusal("signature", "the operation is not signed by its author."))
        placed = self._dag.place(operation)
        return RefusedOperation(placed) if isinstance(placed, Refusal) else placed

    def uninvited(self, operation: Operation) -> Refusal | None:
        """Return why a request to join has no valid invitation, or None."""
        invite = self._invitations.invites.get(operation.deps[0])
        if isinstance(invite, Choose) and len(operation.deps) == 1:
            return None if _is_chosen(operation, invite) else Refusal("standing", "the author was not chosen.")
        if (
            len(operation.deps) != 1
            or not isinstance(invite, Invite)
            or invite.key != operation.author
            or operation.kind != "council.request"
        ):
            return Refusal("standing", "the request is not signed with the key of an invitation.")
        return None

    def standing(self, operation: Operation, epoch: int) -> Standing | Refusal:
        """Return the right (`Standing`) by which an operation's author may write it to the log, or a refusal.

        For example, the author can be a member's device, a teller, or an invitation.

        epoch: the number of the epoch in which the author must have that right.
        """
        if operation.kind in REQUEST_KINDS:
            return self.uninvited(operation) or self._standings.invitation(operation.author, epoch)
        standing = self._standings.at(operation.author, epoch) or self._standings.program(
            operation.author, epoch, operation.kind
        )
        if standing is None and self._may_carry(operation.kind, epoch):
            standing = self._standings.carrier(operation.author, epoch)
        if standing is None:
            return Refusal(
                "standing",
                f"the author could not sign this in epoch {epoch}: it was neither a member's device nor a teller, nor a program that is allowed to.",
            )
        return standing

    def _may_carry(self, kind: str, epoch: int) -> bool:
        if kind == "talk.pass":
            return bool(self._charters) and self._charters[epoch].behaviour.arguments_travel
        return kind in ("seat.carry", "seat.tell")


def _is_chosen(operation: Operation, choice: Choose) -> bool:
    """Return whether an operation validly accepts a personal invitation to join the council (`choice`).

    It must be a `council.accept` by the invited person, signed by one of their devices.
    """
    try:
        body = parse_body(operation)
    except Malformed:
        return False
    return (
        isinstance(body, Accept)
        and (body.person, body.device) == (choice.person, operation.author)
        and body.proven(operation.deps[0])
    )
