"""`SignedEntry`: an accounting operation, such as a payment or its confirmation, with its id, author and time.

All modules about accounting use this class.
"""

from typing import Final, Generic, TypeVar

import msgspec

from ...ids import Membership
from ..operations.accounts import AccountingBody, Bill, Entry, Receipt

__all__ = ["SignedEntry", "compute_attachment_keys", "get_log_position", "list_attachment_keys"]

_HASH_BYTES: Final = 32

B = TypeVar("B", bound=AccountingBody, covariant=True)


class SignedEntry(msgspec.Struct, Generic[B], frozen=True, gc=False):
    """One signed accounting operation, such as an entry or its confirmation.

    id: its id.
    time: when it was signed, by its author's clock, ms.
    author: the member who signed it or, if a teller did, the teller's key.
    attached: the hashes of its attachments, joined.
    """

    id: bytes
    depth: int
    time: int
    author: Membership
    body: B
    attached: bytes = b""


def get_log_position(written: SignedEntry[AccountingBody]) -> tuple[int, bytes]:
    """Return the key by which accounting operations are sorted in log order: `(depth, id)`.

    The depth of an operation is 1 more than the highest depth among those on which it builds.
    """
    return written.depth, written.id


def compute_attachment_keys(author: Membership, attached: bytes) -> list[bytes]:
    """Return a key for each of the joined hashes. Attachments with the same key are copies (`copy_erasures.py`)."""
    return [author + attached[start : start + _HASH_BYTES] for start in range(0, len(attached), _HASH_BYTES)]


def list_attachment_keys(written: SignedEntry[AccountingBody]) -> list[bytes]:
    """Return the keys of the attachments of an entry, a bill or a receipt, and none for other operations."""
    has_copies = written.attached and isinstance(written.body, Entry | Bill | Receipt)
    return compute_attachment_keys(written.author, written.attached) if has_copies else []
