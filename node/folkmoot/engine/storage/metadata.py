"""Store what a node knows apart from the councils' logs: other nodes, local names, requests to join, single facts.

Nodes and people are given by their public keys.
"""

from collections.abc import Mapping, Sequence
from contextlib import nullcontext
from typing import Final, Literal, NamedTuple, cast

import msgspec

from folkmoot.engine.storage.database import Database, as_bytes, as_int

JoinState = Literal["waiting", "delivered", "refused", "admitted"]
"""The state of a request to join. It is "waiting" until a node that the invitation names has received it."""


class SavedPeer(NamedTuple):
    """Another node that this node knows.

    node: its key.
    source: where its addresses come from.
    seen: when it was last connected (ms since 1970), None if never.
    """

    node: bytes
    addresses: tuple[str, ...]
    source: str
    seen: int | None


class PendingJoin(NamedTuple):
    """A request by a local user to join a council, or a council that is to be fetched without a request.

    request: the id of the request.
    raw: its encoded envelope; empty if no request is needed.
    nodes: the nodes that the invitation names, as `(node key, addresses)`; empty after a final refusal.
    message: explains the state to the user.
    """

    request: bytes
    council: bytes
    raw: bytes
    nodes: tuple[tuple[bytes, tuple[str, ...]], ...]
    state: JoinState
    message: str


_SAVE_FACT: Final = "insert into facts (name, value) values (?, ?) on conflict do update set value = excluded.value"
_Nodes = tuple[tuple[bytes, tuple[str, ...]], ...]


def _decode_addresses(data: bytes) -> tuple[str, ...]:
    return msgspec.json.decode(data, type=tuple[str, ...])


class NodeMetadata(Database):
    """Stores a node's own data in its database: known and blocked peers, nicknames, requests to join, named values.

    None of this is in a council's log. Each change is saved when the call returns.
    """

    # Peers

    def load_peers(self) -> list[SavedPeer]:
        """Return all other nodes that this node knows."""
        return [
            SavedPeer(
                as_bytes(node),
                _decode_addresses(as_bytes(addresses)),
                str(source),
                None if seen is None else as_int(seen),
            )
            for node, addresses, source, seen in self._fetch_all(
                "select node, addresses, source, seen from peers order by node"
            )
        ]

    def remember_peer(self, node: bytes, addresses: Sequence[str], source: str) -> None:
        """Save the network addresses of the peer with the key `node`, and replace earlier ones.

        source: where they come from: `person` if a user gave them, or `met` or `claimed` if they were learned from a
            connection to the peer.
        """
        self._execute(
            "insert into peers (node, addresses, source) values (?, ?, ?)"
            " on conflict do update set addresses = excluded.addresses, source = excluded.source",
            (node, msgspec.json.encode(list(addresses)), source),
        )

    def save_peer_seen(self, node: bytes, now: int, address: str | None = None) -> None:
        """Record that a peer was connected at the time `now` (ms since 1970). A power cut may lose this record.

        address: the address at which this node dialled the peer, or None if the peer dialled this node.
        """
        addresses = msgspec.json.encode([] if address is None else [address])
        with self._translate_errors(), self._without_sync():
            self._db.execute(
                "insert into peers (node, addresses, source, seen) values (?, ?, 'met', ?) on conflict do update"
                " set seen = excluded.seen, addresses ="
                " case when source = 'met' and excluded.addresses != cast('[]' as blob) then excluded.addresses else addresses end",
                (node, addresses, now),
            )

    def forget_peer(self, node: bytes) -> None:
        """Delete the addresses of a node."""
        self._execute("delete from peers where node = ?", (node,))

    def load_blocked_peers(self) -> dict[bytes, tuple[int | None, str]]:
        """Return the blocked nodes: key -> (end of the block in ms since 1970, reason).

        The end is None if it is not limited.
        """
        return {
            as_bytes(node): (None if until is None else as_int(until), str(reason))
            for node, until, reason in self._fetch_all("select node, until, reason from kept_away order by node")
        }

    def block_peer(self, node: bytes, until: int | None, reason: str) -> None:
        """Save that the peer with the key `node` is blocked.

        until: the end of the block in ms since 1970, or None if it has no end.
        reason: a sentence for the user.
        """
        self._execute(
            "insert into kept_away (node, until, reason) values (?, ?, ?)"
            " on conflict do update set until = excluded.until, reason = excluded.reason",
            (node, until, reason),
        )

    def unblock_peer(self, node: bytes) -> None:
        """Save that a node is not blocked any more."""
        self._execute("delete from kept_away where node = ?", (node,))

    # Data of this home

    def petnames(self) -> dict[bytes, str]:
        """Return the names that local users gave to other people, by person key."""
        return {
            as_bytes(person): str(name)
            for person, name in self._fetch_all("select person, name from petnames order by name")
        }

    def set_petname(self, person: bytes, name: str | None) -> None:
        """Save a nickname, known only to this node, for the person with the key `person`. None deletes it."""
        if name is None:
            self._execute("delete from petnames where person = ?", (person,))
        else:
            self._execute(
                "insert into petnames (person, name) values (?, ?) on conflict do update set name = excluded.name",
                (person, name),
            )

    def load_pending_joins(self) -> list[PendingJoin]:
        """Return the requests of local users to join councils, sorted by id."""
        query = "select request, council, raw, nodes, state, message from pending order by request"
        return [
            PendingJoin(
                as_bytes(request),
                as_bytes(council),
                as_bytes(raw),
                msgspec.msgpack.decode(as_bytes(nodes), type=_Nodes),
                cast("JoinState", str(state)),
                str(message),
            )
            for request, council, raw, nodes, state, message in self._fetch_all(query)
        ]

    def save_pending_join(self, pending_join: PendingJoin) -> None:
        """Save a request to join, or its new state."""
        self._execute(
            "insert into pending (request, council, raw, nodes, state, message) values (?, ?, ?, ?, ?, ?)"
            " on conflict do update set nodes = excluded.nodes, state = excluded.state, message = excluded.message",
            pending_join._replace(nodes=msgspec.msgpack.encode(pending_join.nodes)),  # type: ignore[arg-type]  # The tuple is only used as a row.
        )

    def delete_pending_join(self, request: bytes) -> None:
        """Delete a request to join, given its id."""
        self._execute("delete from pending where request = ?", (request,))

    def load_fact(self, name: str) -> bytes | None:
        """Return the value that `save_fact` saved under a name, or None."""
        rows = self._fetch_all("select value from facts where name = ?", (name,))
        return as_bytes(rows[0][0]) if rows else None

    def load_facts(self, prefix: str) -> dict[str, bytes]:
        """Return the stored values whose names begin with `prefix`, by name."""
        rows = self._fetch_all("select name, value from facts where instr(name, ?) = 1", (prefix,))
        return {str(name): as_bytes(value) for name, value in rows}

    def save_fact(self, name: str, value: bytes | None) -> None:
        """Save a value in the node's key-value table, or delete it if `value` is None.

        The table holds state that belongs to no council's log, such as the port on which the node listens.
        """
        if value is None:
            self._execute("delete from facts where name = ?", (name,))
        else:
            self._execute(_SAVE_FACT, (name, value))

    def save_facts(self, facts: Mapping[str, bytes], *, wait_for_disk: bool = True) -> None:
        """Save several named values in one transaction.

        facts: the values by name.
        wait_for_disk: whether to wait until they are on disk. Otherwise, a power cut may lose them.
        """
        with self._translate_errors(), nullcontext() if wait_for_disk else self._without_sync(), self._transaction():
            self._db.executemany(_SAVE_FACT, facts.items())
