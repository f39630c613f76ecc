"""Find out what this node's teller may have signed and forgotten, by asking the council's other nodes after a start.

If the database was restored from a copy, the others have what the teller signed since. A copy leaves traces (see
`node.home.start_record`), but the image of a whole disk, or of a machine, leaves none. So a teller asks after every
start. Signs of a copy only change how long it waits if no one answers.
"""

import logging
import time
from collections.abc import Callable
from typing import Final, NamedTuple

from node.councils.council_service import CouncilService
from node.storage.store import Store
from protocol.council.teller_tasks.publishing_after_restore import MissingPeers, find_missing_peers, is_recovered

log = logging.getLogger("folkmoot.teller")

RESTORED_TEXT: Final = "was restored from a copy"
RUNNING_COPY_TEXT: Final = "another computer is running a copy of this node"
"""The words by which other nodes recognise that a teller waits because a copy of its node is running."""
_SILENT: Final = "teller-silent:"
_RESTORED: Final = b"restored"
_CUT_OFF: Final = b"cut off"
_AWAY: Final = b"away"
_EVER: Final = float("inf")


class RecoveryTimeouts(NamedTuple):
    """The timeouts, in seconds, of a restarted teller that waits for peers to send it what it signed last.

    ended: the limit if the node was stopped normally.
    cut_off: the limit if the node crashed, or was off for so long that the members may have replaced the teller.
    """

    ended: float = 0.0
    cut_off: float = 0.0


class TellerRecovery:
    """Decides after a start when a teller may sign again, since a restored database may lack what it signed last.

    Any evidence that the database is an older copy is stored until other nodes have answered.

    steady: a monotonic clock, in seconds.
    """

    def __init__(
        self,
        service: CouncilService,
        store: Store,
        patience: RecoveryTimeouts = RecoveryTimeouts(),  # noqa: B008  # it never changes
        steady: Callable[[], float] = time.monotonic,
    ) -> None:
        self._service = service
        self._store = store
        self._patience = patience
        self._steady = steady
        self._synced_peers: dict[bytes, set[bytes]] = {}
        self._deadlines: dict[bytes, float] = {}  # council -> when it signs even if no one answers
        self._incoming: dict[
            bytes, float
        ] = {}  # council whose log has begun to arrive -> when to check who else is there
        self.request_sync: Callable[[bytes, bytes | None], None] = lambda council, peer: None
        """Asks a peer, or all connected ones (None), what they have of a council. The node sets this."""

    def begin(
        self,
        council: bytes,
        *,
        restored: bool = False,
        cut_off: bool = False,
        away: bool = False,
        coming: bool = False,
        known: bool = False,
    ) -> None:
        """Stop this node's teller from signing in a council until other nodes have sent it what it signed last.

        The wait ends after a short timeout, and is skipped if no other node can have missing operations.

        restored: the database is older than something that the teller has signed, so wait without a timeout.
        cut_off: the node was not stopped normally and the database may be that old, so use a longer timeout.
        away: the node was off for so long that the teller may have been replaced, so use the longer timeout too.
        coming: only the beginning of the log has arrived, so wait even if it lists no other node yet.
        known: another node is sending the log, so wait even if the log lists no other node.
        """
        noted = self._store.load_fact(_fact(council))
        restored |= noted == _RESTORED
        if coming:
            self._incoming[council] = self._steady() + self._patience.ended
        elif not known and self._is_alone(council, restored=restored):
            self.finish(council)
            return
        if restored and noted != _RESTORED:
            self.mark_incomplete(council)
            log.warning("This database may be an old copy. The teller signs nothing before it has asked other nodes.")
        elif (cut_off or away) and noted is None:
            self._store.save_fact(_fact(council), _CUT_OFF if cut_off else _AWAY)
        noted = self._store.load_fact(_fact(council))
        wait = _EVER if noted == _RESTORED else self._patience.cut_off if noted else self._patience.ended
        self._synced_peers.pop(council, None)
        self._deadlines[council] = self._steady() + wait
        self.request_sync(council, None)

    def mark_incomplete(self, council: bytes) -> None:
        """Record that this node may lack something that its teller signed in this council.

        The teller then asks other nodes before it signs again.
        """
        self._store.save_fact(_fact(council), _RESTORED)
        self._deadlines[council] = _EVER

    def _is_alone(self, council: bytes, *, restored: bool) -> bool:
        """Return whether no other node can have operations of the council that are missing here.

        restored: whether the database is older than something that the teller has signed.
        """
        others = self._service.get_council(council).head.entitled() - {self._service.node}
        return not others and not (restored and self._may_have_grown(council))

    def _may_have_grown(self, council: bytes) -> bool:
        """Return whether nodes unknown to this one may have joined the council since its latest stored operation.

        Any member could have admitted one, even without an open invitation, so only a person can rule that out. The
        result is False only for a council with a single member and no open invitation.
        """
        known = self._service.get_council(council)
        invitations = known.pending().invitations.values()
        return len(known.head.members) > 1 or any(one.used < one.uses and not one.withdrawn for one in invitations)

    def is_waiting(self, council: bytes) -> bool:
        """Return whether this node's teller may not sign yet, because it waits for peers to send what it signed last.

        Its own database may lack those operations if it was restored from a copy.
        """
        return self._steady() < self._deadlines.get(council, 0.0) or self._store.load_fact(_fact(council)) == _RESTORED

    def describe_wait(self, council: bytes, named: Callable[[bytes], str]) -> str | None:
        """Return a clause that tells the user why this node's teller does not sign yet, and which nodes it waits for.

        Return None if it is not waiting, or only waits for a few seconds after a normal start.

        named: returns the name of a node.
        """
        noted = self._store.load_fact(_fact(council))
        if noted is None or not self.is_waiting(council):
            return None
        known = self._service.get_council(council)
        whom = _describe_nodes(
            find_missing_peers(known.head, self._service.node, self._synced_peers.get(council, set())), named
        )
        if noted == _RESTORED:
            return (
                f"this node's database {RESTORED_TEXT}, or moved, so its teller waits "
                f"to hear from {whom} what it signed since"
            )
        minutes = max(1, round((self._deadlines[council] - self._steady()) / 60))
        if noted == _AWAY:
            return (
                f"this node was off for days, and there may be new tellers by now, so its teller first waits to hear from {whom}, "
                f"for at most {minutes} more minute{'s' * (minutes != 1)}"
            )
        return (
            "this node was not shut down properly the last time, so its teller first waits to hear from "
            f"{whom} what it signed last, for at most {minutes} more minute{'s' * (minutes != 1)}"
        )

    def find_possible_sources(self, council: bytes) -> frozenset[bytes] | None:
        """Return the nodes that may have operations which this one lacks because its database was restored.

        None if the database was not restored. The set is empty if only a person can tell whether there is such a node.
        """
        if self._store.load_fact(_fact(council)) != _RESTORED:
            return None
        head, heard = self._service.get_council(council).head, self._synced_peers.get(council, set())
        left = find_missing_peers(head, self._service.node, heard)
        return left.teller_nodes or left.nodes or frozenset(head.entitled() - {self._service.node} - heard)

    def is_waiting_briefly(self, council: bytes) -> bool:
        """Return whether this node's teller waits, with a timeout, for peers to send it what it signed last.

        After the timeout it signs again, even if no peer has answered.
        """
        return self.is_waiting(council) and self._store.load_fact(_fact(council)) != _RESTORED

    def handle_answered(self, council: bytes, peer: bytes) -> None:
        """Handle a sync that `peer` started: sync in return, if the teller still waits for that peer's operations."""
        if self.is_waiting(council) and peer not in self._synced_peers.get(council, ()):
            self.request_sync(council, peer)

    def handle_synced(self, council: bytes, peer: bytes) -> bool:
        """Record that this node now has all operations of the council that `peer` has.

        Return whether this ends the teller's wait, so that it can sign again.
        """
        if not self.is_waiting(council):
            return False
        heard = self._synced_peers.setdefault(council, set())
        heard.add(peer)
        if not is_recovered(self._service.get_council(council).head, self._service.node, heard):
            return False
        self.finish(council)
        return True

    def finish(self, council: bytes) -> None:
        """Let this node's teller sign in a council again, without waiting for peers to send it what it signed last."""
        self._store.save_fact(_fact(council), None)
        self._deadlines.pop(council, None)
        self._incoming.pop(council, None)
        self._synced_peers.pop(council, None)

    def finish_expired(self) -> float | None:
        """Let the teller sign again in each council in which its wait for other nodes has timed out.

        Return the seconds until the next such timeout, or None if there is none.
        """
        for council in [council for council, at in self._incoming.items() if at <= self._steady()]:
            del self._incoming[council]
            if self._is_alone(council, restored=self._store.load_fact(_fact(council)) == _RESTORED):
                self.finish(council)
        for council, until in list(self._deadlines.items()):
            if until <= self._steady():
                log.info(
                    "No other node knows what this teller signed last, and nothing suggests that the database is an old copy. The teller signs."
                )
                self.finish(council)
        left = [
            until - self._steady() for until in (*self._deadlines.values(), *self._incoming.values()) if until != _EVER
        ]
        return min(left, default=None)


def _describe_nodes(missing: MissingPeers, name_of: Callable[[bytes], str]) -> str:
    """Return the names of the nodes for which a teller waits, as in `2 of Ana, Ben and Cleo`."""
    count, nodes = (missing.tellers, missing.teller_nodes) if missing.tellers else (missing.count, missing.nodes)
    names = sorted({name_of(node) for node in nodes}, key=str.casefold)
    if not names:
        return "someone who has joined since"
    if count == 1 or len(names) == 1:
        return _join_names(names, "or")
    return _join_names(names, "and") if count >= len(names) else f"{count} of {_join_names(names, 'and')}"


def _join_names(names: list[str], last: str) -> str:
    return f"{', '.join(names[:-1])} {last} {names[-1]}" if len(names) > 1 else names[0]


def _fact(council: bytes) -> str:
    return _SILENT + council.hex()
