"""Keep one author from filling the rest of a disk that is nearly full.

In the disk's reserve, an author who is beyond her storage limit gets a *share* each day: a small part of the space that
is still free. She has further shares for each question on which she can vote or assent, and for each kind of operation
that frees space or shuts out a lost key. So she cannot use up her vote by writing other things.

Only what she brings herself is limited. What another member's node has taken is accepted, since honest members'
operations build on it.
"""

from collections import Counter
from collections.abc import Callable
from typing import Final, NamedTuple

from folkmoot.engine.councils.stored_council import StoredCouncil
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.log.operation import Operation
from folkmoot_protocol.time_units import DAY_MS

SHARE_USED: Final = Refusal(
    "host-disk", "this computer's disk is nearly full, and you have used your share of it. You can still vote."
)
REMEDY_KINDS: Final = frozenset({"council.uninvite", "device.revoke", "node.revoke", "talk.erase"})
"""The kinds of operations that free space, or shut out a lost key."""
_KINDS_WITH_SHARES: Final = REMEDY_KINDS | {"member.leave", "motion.withdraw", "replacement.sign"}
_DAILY_FRACTION: Final = 0.01
"""The part of the free space that the general share has. It shrinks with that space, and so never uses it up."""
_PURPOSE_BYTES: Final = 16 * 1024
"""The size of each further share. The operation that exceeds a share still fits, so the first always does."""


class Share(NamedTuple):
    """What one author may add to a council in a day.

    owner: whose storage quota the author uses.
    kind, question: the only kind of operation for which it is, and its ballot or motion. Empty for the general share.
    """

    council: bytes
    owner: bytes
    kind: str = ""
    question: bytes = b""


class DiskShares:
    """Counts what authors beyond their limit have added to the disk's reserve today, since the node's start.

    node: this node's key.
    measure_free: returns the free space on the disk, in bytes.
    clock: returns the time in ms since 1970.
    """

    def __init__(self, node: bytes, measure_free: Callable[[], float], clock: Callable[[], int]) -> None:
        self._node = node
        self._measure_free = measure_free
        self._clock = clock
        self._day = 0
        self._used_bytes: Counter[Share] = Counter()

    def find_limited_owner(self, stored: StoredCouncil, author: bytes, source: bytes | None) -> bytes | None:
        """Return whose shares an operation by the key `author` has to fit into. None if it is not limited.

        source: the peer that sent it, or None for a local user.
        """
        if source == self._node or not stored.quota.is_straining_disk(author):
            return None
        owner = stored.quota.find_owner(author)
        head = stored.council.head
        if owner is None or any(teller.key == author for teller in head.tellers):
            return None  # Without its tellers, the council could not even remove anyone.
        listers = {id for id, member in head.members.items() if source in member.nodes}
        return None if source in head.entitled() and listers != {owner} else owner

    def find_share(self, council: Council, owner: bytes, operation: Operation) -> Share | None:
        """Return a share of `owner` that still has room for an operation, or None."""
        if (day := self._clock() // DAY_MS) != self._day:
            self._day = day
            self._used_bytes.clear()
        question = _find_question(council, owner, operation)
        if question or operation.kind in _KINDS_WITH_SHARES:
            share = Share(council.id, owner, operation.kind, question)
            if self._used_bytes[share] < _PURPOSE_BYTES:
                return share
        general = Share(council.id, owner)
        return general if self._used_bytes[general] < _DAILY_FRACTION * self._measure_free() else None

    def use_share(self, share: Share, size: int) -> None:
        """Count a stored operation of `size` bytes."""
        self._used_bytes[share] += size


def _find_question(council: Council, owner: bytes, operation: Operation) -> bytes:
    """Return the id of the open ballot or motion that an operation answers. Empty if there is none.

    Tellers limit how many ballots they accept. No one limits motions, so the author's own are left out.
    """
    match operation.kind, operation.body:
        case (("ballot.cast" | "proxy.cast"), {"ballot": bytes(id)}):
            ballot = council.ballot_box.running.get(id)
            return id if ballot is not None and ballot.accepted() else b""
        case "motion.assent", {"motion": bytes(id)}:
            return id if council.membership_of(id) != owner and id in council.pending().motions else b""
    return b""
