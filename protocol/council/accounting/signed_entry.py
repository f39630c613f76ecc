"""`SignedEntry`: an accounting operation, such as a payment or its confirmation, with its id, author and time.

All modules about accounting use this class.
"""

from typing import Generic, TypeVar

import msgspec

from ...ids import Membership
from ..operations.accounts import AccountingBody

__all__ = ["SignedEntry", "get_log_position"]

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
