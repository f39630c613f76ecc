"""Find out what this node's teller may have signed and forgotten, by asking the council's other nodes after a start.

If the database was restored from a copy, the others have what the teller signed since. A copy leaves traces (see
`folkmoot.engine.home.start_record`), but the image of a whole disk, or of a machine, leaves none. So a teller asks
after every start. Signs of a copy only change how long it waits if no one answers.
"""

import logging
import time
from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import Final, NamedTuple

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.parent_guard import ParentGuard
from folkmoot_protocol.council.teller_tasks.publishing_after_restore import MissingPeers, find_missing_peers

log = logging.getLogger("folkmoot.teller")

RESTORED_TEXT: Final = "was restored from a copy"
LOST_TEXT: Final = "has decisions of this council that are missing here"
RUNNING_COPY_TEXT: Final = "another computer is running a copy of this node"
"""The words by which other nodes recognise that a teller waits because a copy of its node is running."""
_WAIT_FACT_PREFIX: Final = "teller-silent:"
_RESTORED: Final = b"restored"
_CUT_OFF: Final = b"cut off"
_AWAY: Final = b"away"
_FOREVER: Final = float("inf")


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

    steady_clock: a monotonic clock, in seconds.
    asks_parents: whether the teller also waits for parent councils.
    """

    def __init__(
        self,
        service: CouncilService,
        store: Store,
        timeouts: RecoveryTimeouts = RecoveryTimeouts(),  # noqa: B008  # The default is immutable.
        steady_clock: Callable[[], float] = time.monotonic,
        *,
        asks_parents: bool = True,
    ) -> None:
        self.parents = ParentGuard(service, store, self._is_recovering, is_enabled=asks_parents)
        self._complete: set[bytes] = set()  # Councils in which the teller only waits for parents.
        self._progress = trio.Event()
        self._service = service
        self._store = store
        self._timeouts = timeouts
        self._steady_clock = steady_clock
        self._synced_peers: dict[bytes, set[bytes]] = {}
        self._deadlines: dict[bytes, float] = {}  # Council -> when the teller signs even if no one answers.
        # Council whose log has begun to arrive -> when to check whether it lists other nodes.
        self._download_deadlines: dict[bytes, float] = {}
        self.request_sync: Callable[[bytes, bytes | None], None] = lambda council, peer: None
        """Asks a peer, or all connected ones (None), what they have of a council. The node sets this."""

    def begin_all(
        self, councils: Sequence[bytes], *, restored: bool = False, cut_off: bool = False, away: bool = False
    ) -> None:
        """Call `begin` for several councils, of which one may be the parent of another."""
        self._deadlines.update(dict.fromkeys(councils, _FOREVER))
        for council in councils:
            self.begin(council, restored=restored, cut_off=cut_off, away=away)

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
        reason = self._store.load_fact(_fact_name(council))
        restored |= reason == _RESTORED
        self._complete.discard(council)
        self.parents.forget_syncs(council)
        parents = self.parents.list_unheard(council, restored=restored)
        if coming:
            self._download_deadlines[council] = self._steady_clock() + self._timeouts.ended
        elif not known and self._is_alone(council, restored=restored):
            if not parents:
                self.finish(council)
                return
            self._complete.add(council)
        if restored and reason != _RESTORED:
            self.mark_incomplete(council)
            log.warning(
                "This database may be an old copy. The teller will not sign anything until it has asked other nodes."
            )
        elif (cut_off and reason is None) or (away and reason != _RESTORED):
            self._store.save_fact(_fact_name(council), _AWAY if away else _CUT_OFF)
        reason = self._store.load_fact(_fact_name(council))
        if reason == _RESTORED:
            timeout = _FOREVER
        elif reason:
            timeout = self._timeouts.cut_off
        else:
            timeout = self._timeouts.ended
        self._synced_peers.pop(council, None)
        self._deadlines[council] = self._steady_clock() + timeout
        for id in (council, *parents):
            self.request_sync(id, None)

    def mark_incomplete(self, council: bytes) -> None:
        """Record that this node may lack something that its teller signed in this council.

        The teller then asks other nodes before it signs again.
        """
        self._store.save_fact(_fact_name(council), _RESTORED)
        self._deadlines[council] = _FOREVER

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
        loaded = self._service.get_council(council)
        invitations = loaded.pending().invitations.values()
        return len(loaded.head.members) > 1 or any(
            invitation.used < invitation.uses and not invitation.withdrawn for invitation in invitations
        )

    def is_waiting(self, council: bytes) -> bool:
        """Return whether this node's teller may not sign yet, because it waits for peers to send what it signed last.

        Its own database may lack those operations if it was restored from a copy.
        """
        return self._is_recovering(council) or bool(self.parents.list_lost(council))

    def _is_recovering(self, council: bytes) -> bool:
        return self._steady_clock() < self._deadlines.get(council, 0.0) or self._is_restored(council)

    def _is_restored(self, council: bytes) -> bool:
        return self._store.load_fact(_fact_name(council)) == _RESTORED

    def _list_unheard(self, council: bytes) -> list[bytes]:
        return self.parents.list_unheard(council, restored=self._is_restored(council))

    def list_required_parents(self, council: bytes) -> list[bytes]:
        """Return the parents of a council for which the teller waits without a timeout, after a restore."""
        return self._list_unheard(council) if self._is_restored(council) else []

    async def wait_for_parents(self, council: bytes) -> None:
        """Give a council's parents some seconds to answer, since the node may have only just started."""
        with trio.move_on_after(3 * self._timeouts.ended):
            while self._is_recovering(council) and self._list_unheard(council):
                await self._progress.wait()

    def describe_wait(self, council: bytes, name_of: Callable[[bytes], str]) -> str | None:
        """Return a clause that tells the user why this node's teller does not sign yet, and which nodes it waits for.

        Return None if it is not waiting, or only waits for a few seconds after a normal start.

        name_of: returns the name of a node.
        """
        if lost := self.parents.list_lost(council):
            return f"{self.parents.get_name(lost[0].parent.id)} {LOST_TEXT}, so this node's teller has stopped"
        reason = self._store.load_fact(_fact_name(council))
        if reason is None or not self.is_waiting(council):
            return None
        missing = self._find_missing(council)
        sources = [self.parents.get_name(parent) for parent in self._list_unheard(council)]
        if not sources or (council not in self._complete and missing.nodes):
            sources.append(_describe_nodes(missing, name_of))
        names = " and from ".join(sources)
        if reason == _RESTORED:
            return (
                f"this node's database {RESTORED_TEXT}, or moved, so its teller waits "
                f"to hear from {names} what it signed since"
            )
        minutes = max(1, round((self._deadlines[council] - self._steady_clock()) / 60))
        if reason == _AWAY:
            return (
                f"this node was off for days, and there may be new tellers by now, so its teller first waits to hear from {names}, "
                f"for at most {minutes} more minute{'s' * (minutes != 1)}"
            )
        return (
            "this node was not shut down properly the last time, so its teller first waits to hear from "
            f"{names} what it signed last, for at most {minutes} more minute{'s' * (minutes != 1)}"
        )

    def find_possible_sources(self, council: bytes) -> frozenset[bytes] | None:
        """Return the nodes that may have operations which this one lacks because its database was restored.

        None if the database was not restored. The set is empty if only a person can tell whether there is such a node.
        """
        if not self._is_restored(council) and not self.parents.list_lost(council):
            return None
        head = self._service.get_council(council).head
        synced = self._synced_peers.get(council, set())
        missing = find_missing_peers(head, self._service.node, synced)
        return missing.teller_nodes or missing.nodes or frozenset(head.entitled() - {self._service.node} - synced)

    def is_waiting_briefly(self, council: bytes) -> bool:
        """Return whether this node's teller waits, with a timeout, for peers to send it what it signed last.

        After the timeout it signs again, even if no peer has answered.
        """
        return self._is_recovering(council) and self.find_possible_sources(council) is None

    def handle_answered(self, council: bytes, peer: bytes) -> None:
        """Handle a sync that `peer` started: sync in return, if the teller still waits for that peer's operations."""
        is_awaited = self._is_recovering(council) and peer not in self._synced_peers.get(council, ())
        is_teller = any(teller.node == peer for teller in self._service.get_council(council).head.tellers)
        if is_awaited or (is_teller and any(council in self._list_unheard(child) for child in self._deadlines)):
            self.request_sync(council, peer)

    def handle_synced(self, council: bytes, peer: bytes) -> bool:
        """Record that this node now has all operations of the council that `peer` has.

        Return whether this ends the teller's wait there, or in a member council.
        """
        self.parents.handle_synced(council, peer)
        if self._is_recovering(council):
            self._synced_peers.setdefault(council, set()).add(peer)
            missing = self._find_missing(council)
            if not missing.count and not missing.tellers:
                self._complete.add(council)
        return self._finish_complete()

    def _find_missing(self, council: bytes) -> MissingPeers:
        """Return the council's nodes that the teller still has to hear from.

        A crash loses nothing that was sent, so the tellers that can decide with this one are then enough, if they are
        at least two. Otherwise a restart would stop the council while another teller is off.
        """
        head = self._service.get_council(council).head
        synced = self._synced_peers.get(council, set())
        missing = find_missing_peers(head, self._service.node, synced)
        if self._store.load_fact(_fact_name(council)) != _CUT_OFF:
            return missing
        needed = max(2, head.charter.profile().q - 1) - len(synced & {teller.node for teller in head.tellers})
        return replace(missing, tellers=max(0, min(missing.tellers, needed)))

    def mark_complete(self, council: bytes) -> None:
        """Stop waiting for a council's own nodes. The teller signs again once the parents have answered too."""
        self._complete.add(council)
        self._finish_complete()

    def _finish_complete(self) -> bool:
        """End each wait for which everyone has answered, and return whether there was one."""
        self._progress.set()
        self._progress = trio.Event()
        ready = [council for council in self._complete if not self._list_unheard(council)]
        for council in ready:
            self.finish(council)
        return bool(ready)

    def finish(self, council: bytes) -> None:
        """Let this node's teller sign in a council again, without waiting for peers to send it what it signed last."""
        self._store.save_fact(_fact_name(council), None)
        self._deadlines.pop(council, None)
        self._download_deadlines.pop(council, None)
        self._synced_peers.pop(council, None)
        self._complete.discard(council)
        self._finish_complete()

    def finish_expired(self) -> float | None:
        """Let the teller sign again in each council in which its wait for other nodes has timed out.

        Return the seconds until the next such timeout, or None if there is none.
        """
        for council in [council for council, at in self._download_deadlines.items() if at <= self._steady_clock()]:
            self._download_deadlines.pop(council, None)
            if self._is_alone(council, restored=self._is_restored(council)):
                self.mark_complete(council)
        for council, until in list(self._deadlines.items()):
            if until <= self._steady_clock():
                log.info(
                    "No other node knows what this teller signed last, and nothing suggests that the database is an old copy. The teller can sign again."
                )
                self.finish(council)
        remaining = [
            until - self._steady_clock()
            for until in (*self._deadlines.values(), *self._download_deadlines.values())
            if until != _FOREVER
        ]
        return min(remaining, default=None)


def _describe_nodes(missing_peers: MissingPeers, name_of: Callable[[bytes], str]) -> str:
    """Return the names of the nodes for which a teller waits, as in `2 of Ana, Ben and Cleo`."""
    count, nodes = (
        (missing_peers.tellers, missing_peers.teller_nodes)
        if missing_peers.tellers
        else (missing_peers.count, missing_peers.nodes)
    )
    names = sorted({name_of(node) for node in nodes}, key=str.casefold)
    if not names:
        return "someone who has joined since"
    if count == 1 or len(names) == 1:
        return _join_names(names, "or")
    return _join_names(names, "and") if count >= len(names) else f"{count} of {_join_names(names, 'and')}"


def _join_names(names: list[str], conjunction: str) -> str:
    return f"{', '.join(names[:-1])} {conjunction} {names[-1]}" if len(names) > 1 else names[0]


def _fact_name(council: bytes) -> str:
    return _WAIT_FACT_PREFIX + council.hex()
