"""Store which branch of a council this node follows, if the user chose one, and which branches other nodes follow.

A branch is one of several conflicting histories of a council. A node never leaves a branch by itself. A choice is saved
at once, and takes effect when the council is loaded from the disk: at the node's next start, or before with
`CouncilService.switch_branch`. Operations of the branch that was left are moved beside the log, with their attachments;
only copies of what is erased are deleted there (`abandoned_copies.py`).
"""

from collections.abc import Iterable, Mapping, Set
from typing import Final, NamedTuple

import msgspec

from folkmoot.engine.councils.stored_council import StoredCouncil
from folkmoot.engine.storage.store import AttachmentLocation, SavedOperation, Store, StoreBatch
from folkmoot.errors import Refused
from folkmoot_protocol.council import operation_outcomes
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import read_epoch_claim
from folkmoot_protocol.council.epoch.state import list_carriers
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import Content, Envelope, decode_envelope, select_inline_contents

NO_NEWER_COPY: Final = "alone "
"""The prefix of the database key that records a user's confirmation for one council.

The user confirms that no other computer has newer operations than the backup from which this node was restored.
"""
_CHOICES_PREFIX: Final = "branches "
_SEEN_RIVALS_PREFIX: Final = "branches seen "


class PeerBranch(NamedTuple):
    """A history of a council that conflicts with this node's (another branch), as reported by a peer that follows it.

    first, digest: the number and digest of the first epoch in which that branch differs from this node's.
    latest: the number of its latest epoch.
    """

    first: int
    digest: bytes
    latest: int


class PeerBranches:
    """The branch of each council's history that each peer followed at the last contact.

    A history has branches after tellers signed two different epochs with the same number.
    """

    def __init__(self) -> None:
        self._branches: dict[bytes, dict[bytes, PeerBranch | None]] = {}
        self._refusing_peers: dict[bytes, set[bytes]] = {}

    def note(self, council: bytes, peer: bytes, branch: PeerBranch | None) -> None:
        """Record which of a council's conflicting histories (branches) a peer follows.

        branch: that branch, or None if it is the same as this node's.
        """
        self._branches.setdefault(council, {})[peer] = branch
        self._refusing_peers.get(council, set()).discard(peer)

    def note_refusal(self, council: bytes, peer: bytes) -> None:
        """Record that a peer refuses to sync a council, although the council lists it as one of its nodes.

        Usually the peer does not have the council yet.
        """
        self._refusing_peers.setdefault(council, set()).add(peer)

    def list_refusing_peers(self, council: bytes) -> Set[bytes]:
        """Return the keys of the peers that refused to sync a council at the last contact, although it lists them."""
        return self._refusing_peers.get(council, set())

    def get_branches(self, council: bytes) -> Mapping[bytes, PeerBranch | None]:
        """Return the branch that each peer follows, by the peer's key. None means the same branch as this node's.

        A branch is one of several conflicting histories of a council.
        """
        return self._branches.get(council, {})

    def forget_peer(self, peer: bytes) -> None:
        """Forget all about a peer, since a public council can have any number of readers."""
        for branches in self._branches.values():
            branches.pop(peer, None)
        for peers in self._refusing_peers.values():
            peers.discard(peer)

    def forget(self, council: bytes) -> None:
        """Forget which branches of a council the peers follow, because this node now follows another one.

        A branch is one of several conflicting histories of a council.
        """
        self._branches.pop(council, None)


def find_branch_to_follow(council: Council, node: bytes, branches: Mapping[bytes, PeerBranch | None]) -> bytes | None:
    """Return the digest of the branch to which a node should switch, or None to stay.

    A teller's node switches if at least as many others follow the other branch as follow its own. Any other node
    switches only to a branch that a teller and the majority follow, counting itself. Because of this difference, two
    nodes do not switch at the same time and swap branches. All nodes of a member count as one.

    branches: peer -> the branch that it follows, or None for the node's own.
    """
    owners = _map_owners(council)
    tellers = {teller.node for teller in council.head.tellers}
    followers: dict[bytes | None, set[bytes]] = {}
    for peer, branch in branches.items():
        followers.setdefault(None if branch is None else branch.digest, set()).add(owners.get(peer, peer))
    others = [(len(members), digest) for digest, members in followers.items() if digest is not None]
    if not others or not has_heard_enough(council, node, branches.keys()):
        return None
    own = followers.get(None, set())
    (other_count, digest) = max(others)
    if node in tellers:
        return digest if other_count >= len(own) else None
    has_teller = any(
        branch is not None and branch.digest == digest and peer in tellers for peer, branch in branches.items()
    )
    return digest if has_teller and other_count > len(own | {owners.get(node, node)}) else None


def has_heard_enough(council: Council, node: bytes, heard_peers: Set[bytes]) -> bool:
    """Return whether a node knows the branches of enough peers to say which one most of them follow.

    A teller connects to all nodes. Any other needs more than half of the members that have nodes, counting its own,
    because it may have heard only from those that chose to connect to it.
    """
    if any(node == teller.node for teller in council.head.tellers):
        return True
    owners = _map_owners(council)
    everyone = {owners.get(peer, peer) for peer in council.head.listed()}
    return 2 * len(everyone & {owners.get(peer, peer) for peer in (node, *heard_peers)}) > len(everyone)


def _map_owners(council: Council) -> dict[bytes, bytes]:
    """Map node keys to the member or member council to which they belong. A teller's node may have neither."""
    seats = council.head.seats.items()
    owners = {node: link.council for seat, link in seats for node in list_carriers({seat: link})}
    return owners | {node: member.person for member in council.head.members.values() for node in member.nodes}


def load_choices(store: Store, council: bytes) -> dict[int, bytes]:
    """Return the epochs that identify which of a council's conflicting histories the user chose.

    The result maps number -> digest. It is empty if there was no choice.
    """
    raw = store.load_fact(_CHOICES_PREFIX + council.hex())
    return {} if raw is None else msgspec.msgpack.decode(raw, type=dict[int, bytes])


def save_choice(store: Store, council: bytes, rivals: Iterable[tuple[bytes, bytes]], digest: bytes) -> int:
    """Save which of a council's conflicting histories (branches) the user chose.

    Return the number of the epoch `digest`. Raises `Refused` if that epoch is not among `rivals`.

    rivals: the stored operations of other branches, as `(id, envelope)`.
    digest: identifies the branch by one of its epochs.
    """
    for _, raw in rivals:
        envelope = decode_envelope(raw)
        if envelope.operation.kind != "council.epoch":
            continue
        number = int(envelope.operation.body["number"])
        if read_epoch_claim(number, envelope.get_content("record"), 0, []).digest == digest:
            # Choices for later epochs belong to the branch that is left.
            earlier = {n: choice for n, choice in load_choices(store, council).items() if n < number}
            store.save_fact(_CHOICES_PREFIX + council.hex(), msgspec.msgpack.encode({**earlier, number: digest}))
            return number
    raise Refused(
        "unknown-branch", "This computer has not seen such an epoch. To see those that it has: moot council branch"
    )


def load_seen_rivals(store: Store, council: bytes) -> frozenset[bytes]:
    """Return the ids of the conflicting operations that the user has already acknowledged.

    They belong to other histories (branches) of the council, and were saved when the user last chose to keep this
    node's history. Empty if the user never did.
    """
    raw = store.load_fact(_SEEN_RIVALS_PREFIX + council.hex())
    return frozenset() if raw is None else msgspec.msgpack.decode(raw, type=frozenset[bytes])


def save_seen_rivals(store: Store, council: bytes, rivals: Iterable[tuple[bytes, bytes]]) -> None:
    """Record that the user knows about these operations of other branches, and stays on this branch.

    A branch is one of several conflicting histories of a council.

    rivals: the operations, as `(id, envelope)`.
    """
    store.save_fact(_SEEN_RIVALS_PREFIX + council.hex(), msgspec.msgpack.encode([id for id, _ in rivals]))


def copy_choices(older: Store, newer: Store) -> None:
    """Copy the user's choices of branches from one store to another, except for councils with a choice in `newer`.

    A branch is one of several conflicting histories of a council.
    """
    for council in older.load_council_numbers():
        raw = older.load_fact(_CHOICES_PREFIX + council.hex())
        if raw is not None and not load_choices(newer, council):
            newer.save_fact(_CHOICES_PREFIX + council.hex(), raw)


def move_to_rivals(stored: StoredCouncil, rival_operations: Iterable[SavedOperation], store: Store) -> None:
    """Move operations and their attachments out of a council's log, after the user chose a conflicting history.

    They stay in the store, among the operations of other branches.

    stored: the council's log in the store.
    rival_operations: the operations that do not belong to the chosen branch.
    """
    batch = StoreBatch()
    for saved in rival_operations:
        envelope = decode_envelope(saved.raw)
        contents = [
            content or store.find_attachment(AttachmentLocation(saved.row, index))
            for index, content in enumerate(envelope.contents)
        ]
        batch.rivals.append(
            (stored.number, saved.id, _pack_rival(Envelope(envelope.operation, tuple(contents)), store))
        )
        batch.dropped.append(saved.row)
    if batch:
        store.save(batch)


def restore_from_rivals(stored: StoredCouncil, store: Store) -> None:
    """Move stored operations of other branches back into the log if they belong to the branch that the user chose.

    Operations of that branch that are missing on this node arrive with the next sync. A branch is one of several
    conflicting histories of a council.
    """
    batch = StoreBatch()
    restored_facts: list[str] = []
    rivals = [_load_rival(stored, id, raw, store) for id, raw in store.list_rivals(stored.number)]
    for envelope in sorted(rivals, key=lambda rival: (rival.operation.depth, rival.operation.id)):
        try:
            outcome = stored.council.insert(envelope)
        except Malformed:
            continue  # It stays among the rivals as evidence.
        if isinstance(outcome, operation_outcomes.InsertedOperation):
            contents = list(envelope.contents)
            for index, content in enumerate(contents):
                saved = (
                    None
                    if content is not None
                    else store.load_fact(_format_attachment_fact(envelope.operation.id, index))
                )
                if saved is not None:
                    contents[index] = Content(*msgspec.msgpack.decode(saved, type=tuple[bytes, bytes]))
                    restored_facts.append(_format_attachment_fact(envelope.operation.id, index))
            complete = Envelope(envelope.operation, tuple(contents))
            # It counts as local, because it passed the storage quota when it first arrived.
            stored.add_operations([(complete, envelope.encode())], outcome.row, batch, is_local=True)
            stored.apply_deletions(outcome.events, batch)
    if batch:
        store.save(batch)
    for name in restored_facts:
        store.save_fact(name, None)
    # An erasure would miss a second copy. Earlier versions left such copies behind.
    store.delete_rivals(stored.number, [rival.operation.id for rival in rivals if rival.operation.id in stored.council])


def delete_rival_attachments(stored: StoredCouncil, envelope: Envelope, indexes: Set[int], store: Store) -> None:
    """Delete attachments of a stored operation of another branch, as far as they are still there."""
    id = envelope.operation.id
    facts = [name for index in indexes if store.load_fact(name := _format_attachment_fact(id, index)) is not None]
    for name in facts:
        store.save_fact(name, None)
    contents = tuple(None if index in indexes else content for index, content in enumerate(envelope.contents))
    if facts or contents != envelope.contents:
        store.replace_rival(stored.number, id, Envelope(envelope.operation, contents).encode())


def decode_rival(raw: bytes) -> Envelope:
    """Decode the stored envelope of an operation from a conflicting history of a council (another branch).

    It can be larger than envelopes from other nodes, since older versions of this program stored all attachments in it.
    """
    return decode_envelope(raw, len(raw))


def _load_rival(stored: StoredCouncil, id: bytes, raw: bytes, store: Store) -> Envelope:
    """Load a stored operation of another branch.

    raw: its stored envelope.

    If this envelope is too large for other nodes, replace it in the store with one that has no large attachments.
    """
    try:
        envelope = decode_rival(raw)
    except Malformed as error:
        raise Refused(
            "store",
            f"The data about an abandoned branch in {store.path} was changed or damaged. To repair it: moot repair ({error})",
        ) from error
    if select_inline_contents(envelope.contents) == envelope.contents:
        return envelope
    packed = _pack_rival(envelope, store)
    store.replace_rival(stored.number, id, packed)
    return decode_envelope(packed)


def _pack_rival(envelope: Envelope, store: Store) -> bytes:
    """Encode an operation from a conflicting history of a council (another branch) for storage, and return the bytes.

    Attachments that do not fit into an envelope are left out, and saved separately in `store`.
    """
    inline = select_inline_contents(envelope.contents)
    for index, (content, inlined) in enumerate(zip(envelope.contents, inline, strict=True)):
        if content is not None and inlined is None:
            store.save_fact(
                _format_attachment_fact(envelope.operation.id, index),
                msgspec.msgpack.encode((content.salt, content.data)),
            )
    return Envelope(envelope.operation, inline).encode()


def _format_attachment_fact(operation: bytes, index: int) -> str:
    """Return the name under which the store keeps a large attachment of an operation of another branch.

    A branch is one of several conflicting histories of a council.
    """
    return f"aside {operation.hex()} {index}"
