"""Count how much of this disk each member's operations take, compared with the limit in the charter.

Operations themselves are always kept, since nodes that keep different ones would diverge. Most of the space is taken by
attachments, which nodes do not have to agree on. So a node accepts no more of them from a member who has reached the
limit, and fetches them once there is room again. From then on, it also reads slowly from that member's nodes. Filling a
disk then takes days instead of minutes, and the council can remove the member meanwhile.

The charter's limit may be more than a disk has left. So in the disk's reserve, the limit is at most the free space, and
`disk_shares` limits the operations of those beyond it too.
"""

import math
from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from typing import Final

from folkmoot.support.disk_space import RESERVE_BYTES
from folkmoot_protocol.council.assembly.item_ballot import ItemBallot
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.assemblies import CastProxy
from folkmoot_protocol.council.operations.ballots import CastBody
from folkmoot_protocol.council.operations.kinds import parse_body
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.log.operation import ATTACHMENT, Envelope

_REDUCED_SPEED: Final = 16 * 1024  # Bytes per second for a member who has reached the limit.
_CHECK_INTERVAL: Final = 64 * 1024  # A member's limit is checked again after this many new bytes.
_MAX_CROSSED_VOTES: Final = 4
"""How many votes with the same revision fit beyond the limit. Each device that is offline can sign one."""


class StorageQuota:
    """Counts the bytes that each member, teller and invitation of one council takes on this disk.

    A member is identified by their membership, a teller or an invitation by its key. Bytes are only attributed to
    authors once the store is so large that someone could exceed the limit.

    sizes: returns `(position in the council's log, bytes)` for each stored operation.
    total_size: returns the total size of the store.
    measure_free: returns the free space on its disk, in bytes.
    """

    def __init__(
        self,
        council: Council,
        sizes: Callable[[], Iterable[tuple[int, int]]],
        total_size: Callable[[], int],
        measure_free: Callable[[], float] = lambda: math.inf,
    ) -> None:
        self._council = council
        self._sizes = sizes
        self._total_size = total_size
        self._measure_free = measure_free
        self._used_bytes: Counter[bytes] = Counter()
        self._first_new_row: int | None = None  # Rows from this one on were counted on arrival.
        self._is_complete = False  # Whether the older rows have been counted too.
        self._new_bytes: Counter[bytes] = Counter()
        self._delayed_until: dict[bytes, float] = {}
        """Owner over the limit -> when all of their data would have arrived at the reduced speed."""

    def measure_limit(self) -> int:
        """Return how many bytes each author may have on this disk."""
        limit = self._council.charter.limits.storage
        free = self._measure_free()
        return int(min(limit, free)) if free < RESERVE_BYTES else limit

    def is_in_reserve(self) -> bool:
        """Return whether only the disk's reserve is still free."""
        return self._measure_free() < RESERVE_BYTES

    def is_straining_disk(self, author: bytes) -> bool:
        """Return whether the disk is in its reserve, and the owner of the key `author` is beyond the limit."""
        if not self.is_in_reserve() or self.get_guaranteed_bytes() > 0:
            return False
        return self.get_author_free_bytes(author) < 0

    def get_free_bytes(self, row: int) -> int:
        """Return how many more bytes the author of an operation may attach. Negative if they exceed the limit.

        row: the operation's position in the council's log.
        """
        return self._get_owner_free_bytes(self._get_row_owner(row))

    def can_store(self, row: int, sizes: Sequence[int]) -> bool:
        """Return whether consecutive operations can be stored without exceeding the limit of any of their authors.

        The check is conservative: each author must have room for the total size of all the operations.

        row: the first operation's position in the council's log.
        sizes: the bytes of each operation.
        """
        size = sum(sizes)
        if size <= self.get_guaranteed_bytes():
            return True
        authors = set(self._council.dag.standing[row : row + len(sizes)])
        return all(self._get_owner_free_bytes(self._get_owner(standing)) >= size for standing in authors)

    def is_exceeded_by(self, envelope: Envelope) -> bool:
        """Return whether the attachments of a new operation would take its author over their storage limit.

        A teller's parts always fit. Without them, the council could decide nothing, not even to raise the limit.
        The encrypted choice of a secret or hidden vote fits too.
        """
        operation = envelope.operation
        size = sum([reference.size for reference in operation.contents])
        if size == 0 or size <= self.get_guaranteed_bytes() or size <= self.get_author_free_bytes(operation.author):
            return False
        standing = self._council.standings.at(operation.author, self._council.head.number)
        if standing is None or any(reference.sort == ATTACHMENT for reference in operation.contents):
            return True
        if standing.role == "teller":
            return False
        return standing.membership is None or not self._is_exempt_vote(envelope, standing.membership)

    def _is_exempt_vote(self, envelope: Envelope, voter: Membership) -> bool:
        """Return whether an operation is a valid vote whose only content is its encrypted choice.

        The rules limit that content's size and a voter's revisions, and tellers limit how many ballots they accept.
        """
        operation = envelope.operation
        if operation.kind not in ("ballot.cast", "proxy.cast") or len(operation.contents) != 1:
            return False
        if self._council.foresee(envelope) is not None:
            return False
        body = parse_body(operation)
        assert isinstance(body, CastBody)
        ballot = self._council.ballot_box.ballots[body.ballot]
        is_running = ballot.id in self._council.ballot_box.running and ballot.accepted()
        if not is_running or not (ballot.secret or ballot.body.hidden):
            return False
        if isinstance(body, CastProxy) and isinstance(ballot, ItemBallot):
            return len(ballot.list_alike_proxy_votes(body, voter)) < _MAX_CROSSED_VOTES
        return len(ballot.alike(body, voter)) < _MAX_CROSSED_VOTES

    def get_guaranteed_bytes(self) -> int:
        """Return how many more bytes can certainly be stored without any author exceeding the storage limit.

        If the result is 0 or less, the caller has to check each author's quota separately.
        """
        return 0 if self._is_complete else self.measure_limit() - self._total_size() - self._used_bytes.total()

    def begin(self, row: int) -> None:
        """Record that new operations start at position `row` in the council's log. Only the first call has an effect.

        The sizes of new operations are counted as they arrive, so only those of older ones are read from the disk.
        """
        if self._first_new_row is None:
            self._first_new_row = row

    def get_author_free_bytes(self, author: bytes) -> float:
        """Return how many more bytes the owner of the key `author` may attach. Infinity if it has none."""
        owner = self.find_owner(author)
        return math.inf if owner is None else self._get_owner_free_bytes(owner)

    def find_owner(self, author: bytes) -> bytes | None:
        """Return whose quota the key `author` uses.

        Programs and revoked keys share their member's. None for other keys that are not those of a device or a teller.
        """
        if (program := self._council.head.programs.get(author)) is not None:
            return program.membership
        standing = self._council.standings.at(author, self._council.head.number)
        if standing is None:  # A revoked key can still sign on an earlier epoch.
            former = (one for one in reversed(self._council.standings.all) if one.key == author and one.membership)
            standing = next(former, None)
        return None if standing is None else standing.membership or standing.key

    def add(self, row: int, size: int) -> None:
        """Add `size` bytes to the disk usage of an operation's author.

        row: the operation's position in the council's log.
        """
        self._add(self._get_row_owner(row), size)

    def _add(self, owner: bytes, size: int) -> None:
        self._new_bytes[owner] += size
        self._used_bytes[owner] += size

    def free(self, row: int, size: int) -> None:
        """Subtract `size` deleted bytes from the disk usage of an operation's author.

        row: the operation's position in the council's log.
        """
        if self._is_complete or (self._first_new_row is not None and row >= self._first_new_row):
            self._used_bytes[self._get_row_owner(row)] -= size

    def add_all(self, row: int, sizes: Sequence[int]) -> None:
        """Add the sizes (bytes) of consecutive operations to the disk usage of their authors.

        row: the first one's position in the council's log.
        """
        sums: Counter[bytes] = Counter()
        self._count(enumerate(sizes, row), sums)
        for owner, size in sums.items():
            self._add(owner, size)

    def _count(self, sizes: Iterable[tuple[int, int]], sums: Counter[bytes]) -> None:
        """Add the sizes of operations, given as `(row, bytes)`, to the sums of their authors."""
        standings = self._council.dag.standing
        by_standing: dict[int, int] = {}  # A `Counter` takes twice as long.
        rows = self._council.dag.rows
        passes = {rows[id]: argument.author for id, argument in self._council.passes.operations.items()}
        for row, size in sizes:
            if row in passes:
                sums[passes[row]] += size
                continue
            standing = standings[row]
            by_standing[standing] = by_standing.get(standing, 0) + size
        for standing, size in by_standing.items():
            sums[self._get_owner(standing)] += size

    def compute_read_delay(self, peer: bytes, now: float) -> float:
        """Return how many seconds to wait before reading more from a peer.

        This is 0, unless the peer is the node of a member or teller who exceeds the storage limit.

        peer: the node's key.
        now: the time in seconds.
        """
        for owner in [owner for owner, size in self._new_bytes.items() if size >= _CHECK_INTERVAL]:
            size = self._new_bytes.pop(owner)
            if self.get_guaranteed_bytes() <= 0 and self._get_owner_free_bytes(owner) < 0:
                self._delayed_until[owner] = max(now, self._delayed_until.get(owner, now)) + size / _REDUCED_SPEED
        self._delayed_until = {owner: until for owner, until in self._delayed_until.items() if until > now}
        return max(
            [until - now for owner, until in self._delayed_until.items() if peer in self._list_nodes(owner)],
            default=0.0,
        )

    def reset(self) -> None:
        """Discard all counts, because operations were deleted. The sizes are read from the disk again when needed."""
        self._used_bytes.clear()
        self._first_new_row = None
        self._is_complete = False

    def _get_owner_free_bytes(self, owner: bytes) -> int:
        if not self._is_complete:
            first_new = math.inf if self._first_new_row is None else self._first_new_row
            self._count(((row, size) for row, size in self._sizes() if row < first_new), self._used_bytes)
            self._is_complete = True
        return self.measure_limit() - self._used_bytes[owner]

    def _list_nodes(self, owner: bytes) -> set[bytes]:
        head = self._council.head
        member = head.members.get(Membership(owner))
        return {
            *(() if member is None else member.nodes),
            *(teller.node for teller in head.tellers if teller.key == owner),
        }

    def _get_row_owner(self, row: int) -> bytes:
        argument = self._council.passes.operations.get(self._council.dag.ids[row])
        return self._get_owner(self._council.dag.standing[row]) if argument is None else argument.author

    def _get_owner(self, right_number: int) -> bytes:
        """Return whose storage quota an author's operations count against: a membership id, or else the author's key.

        The key is used for tellers and invitations.

        right_number: the index in `council.standings.all` of the author's right to write to the log.
        """
        standing = self._council.standings.all[right_number]
        return standing.membership or standing.key
